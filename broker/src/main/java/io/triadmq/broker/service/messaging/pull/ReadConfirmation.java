package io.triadmq.broker.service.messaging.pull;

import java.util.concurrent.CompletableFuture;

/** Makes a pull wait for the broker group's majority if this node must not decide alone to serve it. Thread-safe. */
public interface ReadConfirmation {
    ReadConfirmation NONE = new ReadConfirmation() {};

    /** Whether the pull needs {@link #confirm} before it gets messages. Never blocks. */
    default boolean isNeeded(Pull pull) {
        return false;
    }

    /** Completes, on any thread, with whether this node may serve the pull. May read from disk. */
    default CompletableFuture<Boolean> confirm(Pull pull) {
        return CompletableFuture.completedFuture(true);
    }
}
