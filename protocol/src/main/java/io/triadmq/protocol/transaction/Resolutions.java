package io.triadmq.protocol.transaction;

import io.triadmq.protocol.body.Body;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The body of RESOLVE_TRANSACTIONS. */
public record Resolutions(List<Item> messages) implements Body {
    /** The most messages in one request. The audit trail reads the old and new states of this many. */
    public static final int MAX_MESSAGES = 100;

    /** As the fields of RESOLVE_TRANSACTION. */
    public record Item(long position, String msgId) {
        public Item {
            Objects.requireNonNull(msgId, "msgId is missing");
        }
    }

    public Resolutions(@Nullable List<Item> messages) {
        this.messages = messages == null ? List.of() : List.copyOf(messages);
    }
}
