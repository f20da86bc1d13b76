package io.triadmq.broker.store.entry;

import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The result of applying a send. For a duplicate, the fields describe the original if its location is still known.
 *
 * @param firstQueueOffset the first message's offset, or the log position of a half message; -1 if not stored or
 *     unknown
 * @param positions the CommitLog position of each record; empty if not stored or unknown
 * @param storeTime log time in milliseconds
 * @param detail the expected sequence for SEQUENCE_GAP, the current epoch for FENCED, the queue number for DUPLICATE;
 *     else 0
 * @param waiting the indexes of the messages that were stored as waiting for their key. {@code firstQueueOffset} is
 *     that of the first other message, or -1
 * @param lookup null, unless apply had no time to locate the original of this duplicate. It then returns the complete
 *     result. It reads from disk, and may run on any thread
 */
@SuppressWarnings("ArrayRecordComponent") // Boxed positions would cost an object per message.
public record SendResult(
        Status status,
        long firstQueueOffset,
        long[] positions,
        long storeTime,
        long detail,
        List<Integer> waiting,
        @Nullable Supplier<SendResult> lookup) {
    public SendResult(
            Status status,
            long firstQueueOffset,
            long[] positions,
            long storeTime,
            long detail,
            List<Integer> waiting) {
        this(status, firstQueueOffset, positions, storeTime, detail, waiting, null);
    }

    public SendResult(Status status, long firstQueueOffset, long[] positions, long storeTime, long detail) {
        this(status, firstQueueOffset, positions, storeTime, detail, List.of());
    }

    public SendResult withLookup(Supplier<SendResult> pending) {
        return new SendResult(status, firstQueueOffset, positions, storeTime, detail, waiting, pending);
    }

    /** How apply judged the send. */
    public enum Status {
        STORED,
        /** Had been stored by an earlier attempt; offsets and positions are those of the original. */
        DUPLICATE,
        /**
         * The request does not begin at the expected sequence; nothing stored. Its predecessor is missing, or it
         * begins with messages that are stored and goes on with others that are not (a retry must repeat a request as
         * it was): the part from {@code detail} on can be sent as a request of its own.
         */
        SEQUENCE_GAP,
        /** A newer epoch exists; nothing stored. */
        FENCED,
        /** The topic is gone or has no such queue; nothing stored. */
        NO_SUCH_QUEUE,
        /** The timer whose message this is was fired or recalled; nothing stored. */
        NO_SUCH_TIMER,
        /** The dead letter that the send resends is not open; nothing stored. */
        LETTER_CLOSED,
        /** The dead letter that the send resends is purged, or its queue can store no further state; nothing stored. */
        LETTER_NOT_MARKED
    }
}
