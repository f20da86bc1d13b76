package io.triadmq.client.jdbc.internal.outbox;

import io.triadmq.client.Message;
import org.jspecify.annotations.Nullable;

/**
 * A row of the outbox table, as the relay has read it. Any program can write a row, so the row may describe no valid message.
 *
 * @param heldKey 0 for a ready row
 * @param orderKey a positive hash that is equal for the rows that must keep their order. A held row stores it as its held key.
 * @param message null if the row is invalid
 * @param problem why the row is invalid; null if it is valid
 * @param lastError the error that the row shows
 */
record OutboxRow(
        long id,
        long heldKey,
        long orderKey,
        String messageId,
        @Nullable Message message,
        @Nullable String problem,
        @Nullable String lastError) {
    /** Whether an operator has changed the topic or the key of this held row. */
    boolean isHeldUnderOldKey() {
        return heldKey != 0 && heldKey != orderKey;
    }
}
