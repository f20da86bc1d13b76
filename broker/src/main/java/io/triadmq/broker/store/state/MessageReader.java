package io.triadmq.broker.store.state;

import io.triadmq.broker.store.model.HalfMessage;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.Timer;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads message records of applied entries. Thread-safe; reads from disk, so not for event loops. */
public interface MessageReader {
    /**
     * A message that can be consumed.
     *
     * @param record as {@link #read} gives it
     */
    record Found(QueueId queue, IndexRow row, byte[] record) {}

    /** A message that can be consumed, without its record. */
    record Located(QueueId queue, IndexRow row) {}

    /**
     * The records of a queue's {@code rows}, back to back in the stock layout (docs/reference/protocol.md#message-records), with queue offset and
     * physical offset filled in, and with what else a message has that came here from elsewhere. Rows whose bytes are
     * gone by retention are left out.
     */
    byte[] read(QueueId queue, List<IndexRow> rows) throws IOException;

    /** As {@link #read}, but null unless all of the records are in memory. Never touches the disk. */
    default byte @Nullable [] readRecent(QueueId queue, List<IndexRow> rows) {
        return null;
    }

    /** Records that stand before it are gone by retention, unless they were appended again. */
    long minPosition();

    /** Whether retention has left this position of the log. */
    default boolean holds(long position) {
        return position >= minPosition();
    }

    /** The message whose physical offset a consumer was told; null when there is none or it is gone. */
    @Nullable
    Found find(long position) throws IOException;

    /** As {@link #find}, also if the record is gone. */
    @Nullable
    Located locate(long position) throws IOException;

    /** The bytes of a record as they are stored; null when it is gone. */
    byte @Nullable [] readIntact(long position) throws IOException;

    /**
     * As {@link #find}, for a message that its queue has no more, because its topic keeps them for a short time, while the
     * log still has it. To be asked only by a consumer that was given it: what never became visible may be found too.
     */
    @Nullable
    Found findExpired(long position) throws IOException;

    /**
     * The record of the message whose position a sender or consumer was told, with its queue offset filled in; null when
     * there is none or it is gone. A message that still waits for its time is shown too, with its position for an offset.
     */
    byte @Nullable [] readAt(long position) throws IOException;

    /** The record of a half message; null when it is gone. */
    byte @Nullable [] readHalf(HalfMessage half) throws IOException;

    /** The record of a message that waits, as it is to be delivered but for its place; null when it is gone. */
    byte @Nullable [] readTimer(Timer timer) throws IOException;

    /** Whether the command at a position has made a message visible in a topic that is deleted. False if that cannot be read. */
    default boolean movedIntoDeletedTopic(long position) {
        return false;
    }

    /** Whether an undelete has given the topic this name, so that its older records hold another one. */
    default boolean isRenamed(String topic) {
        return false;
    }
}
