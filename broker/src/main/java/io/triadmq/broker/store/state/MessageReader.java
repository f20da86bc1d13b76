package io.triadmq.broker.store.state;

import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records that a queue's index rows name. {@link MessageLookup} finds a message by its position instead.
 * Thread-safe; reads from disk, so not for event loops.
 */
public interface MessageReader {
    /**
     * Returns the records of a queue's {@code rows}, back to back in RocketMQ's layout
     * (protocol/PROTOCOL.md#message-records). Fills in the queue offset, the physical offset, and the fields of a
     * commit or retry. Omits records that retention has deleted.
     */
    byte[] read(QueueId queue, List<IndexRow> rows) throws IOException;

    /** As {@link #read}, but null unless all of the records are in memory. Never touches the disk. */
    default byte @Nullable [] readRecent(QueueId queue, List<IndexRow> rows) {
        return null;
    }

    /** Consecutive rows of a queue. */
    record QueueRows(QueueId queue, List<IndexRow> rows) {}

    /** Whether {@link #readTogether} can read the log from this position on. */
    default boolean canReadTogether(long position) {
        return false;
    }

    /**
     * As {@link #read} for each part, but with few large reads if the parts' records alternate in the log. It repairs no corrupt
     * record, and reads neither the archive nor a record's copy.
     *
     * @return the records of each part, in the parts' order; null for a part that needs {@link #read}
     */
    default List<byte @Nullable []> readTogether(List<QueueRows> parts) throws IOException {
        return Collections.nCopies(parts.size(), null);
    }

    /** Records that stand before it are gone by retention, unless they were appended again. */
    long minPosition();

    /** Whether the log still has this position. */
    default boolean holds(long position) {
        return position >= minPosition();
    }
}
