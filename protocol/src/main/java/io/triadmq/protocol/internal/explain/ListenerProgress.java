package io.triadmq.protocol.internal.explain;

import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.explain.Attempts;

/**
 * A consumer's own view of one message, which is newer than its committed offset.
 *
 * @param offset of the message that the listener has, if that is this message or one that it waits for; else -1
 * @param attempts on the message at {@code offset}
 * @param orderly whether the message at {@code offset} holds up later ones
 * @param inBatch whether the attempts have failed for several messages together
 */
public record ListenerProgress(boolean finished, long offset, Attempts attempts, boolean orderly, boolean inBatch)
        implements Body {
    public static final ListenerProgress FINISHED = new ListenerProgress(true, -1, Attempts.NONE, false);
    public static final ListenerProgress NOT_BEGUN = new ListenerProgress(false, -1, Attempts.NONE, false);

    public ListenerProgress(boolean finished, long offset, Attempts attempts, boolean orderly) {
        this(finished, offset, attempts, orderly, /* inBatch= */ false);
    }

    /** The progress of a message in a batch that an orderly listener fails on. */
    public static ListenerProgress ofFailedBatch(long offset, Attempts attempts) {
        return new ListenerProgress(/* finished= */ false, offset, attempts, /* orderly= */ true, /* inBatch= */ true);
    }
}
