package io.triadmq.broker.store.entry;

import io.triadmq.broker.store.bytes.ByteCursor;
import io.triadmq.broker.store.bytes.ByteSink;
import io.triadmq.broker.store.model.FailureKind;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.protocol.deadletter.DeadLetterState;
import java.util.List;

/** A replicated command that changes consumer offsets, queue locks or the states of dead letters. */
public sealed interface ConsumerCommand extends GroupCommand {
    /**
     * Commits consumer offsets. Only {@code reset} can lower an offset. Except in a reset, a locked queue accepts only
     * its owner's offset.
     *
     * @param whileConsumed whether a reset affects running members. Their commits are ignored until a member commits
     *     the new offset. Clients that send reset numbers are ignored until they send this reset's number
     */
    record SaveOffsets(List<Offset> offsets, boolean reset, boolean whileConsumed) implements ConsumerCommand {
        public SaveOffsets(List<Offset> offsets, boolean reset) {
            this(offsets, reset, false);
        }

        /**
         * A consumer group's next offset in one queue.
         *
         * @param savedBy the consumer's client id; empty if unknown, which skips the check of the lock's owner
         * @param lockEpoch the epoch of the consumer's queue lock; 0 if not given
         * @param lastReset the last reset number that the consumer has seen, 0 for none, or {@link #NOT_SAID}. A reset
         *     gets a number only if this is not {@code NOT_SAID}, because resets of earlier versions had none
         */
        public record Offset(String group, QueueId queue, long offset, String savedBy, long lockEpoch, long lastReset) {
            /** The {@link #lastReset} of clients that do not track resets, such as stock clients. */
            public static final long NOT_SAID = -1;

            /** Creates an offset that does not come from a consumer. */
            public Offset(String group, QueueId queue, long offset) {
                this(group, queue, offset, "", 0, NOT_SAID);
            }
        }
    }

    /**
     * Takes or renews locks for a client, lease counted in log time from this entry.
     *
     * @param request number among the owner's requests about locks, which may arrive late and out of order; 0: it does not
     *     count them
     */
    record LockQueues(String group, String owner, List<QueueId> queues, long leaseMillis, long request)
            implements ConsumerCommand {}

    /** @param request as of {@link LockQueues} */
    record UnlockQueues(String group, String owner, List<QueueId> queues, long request) implements ConsumerCommand {}

    /**
     * Releases the locks of a departed client. A lock that the client has renewed since the proposal stays.
     *
     * @param expiresBy only locks that expire by this log time are released
     */
    record ReleaseLocks(String group, String owner, long expiresBy) implements ConsumerCommand {}

    /**
     * Lets a stock client that has lost a queue's lock commit offsets again, because it now consumes that queue without
     * a lock.
     */
    record ForgetFormerOwner(String group, String client, QueueId queue) implements ConsumerCommand {}

    /** Deletes a consumer group's offsets, locks, leases and barrier releases in one topic. */
    record DropSubscription(String group, int topicId) implements ConsumerCommand {}

    /**
     * Records where a consumer group has subscribed to a topic; see {@code GroupStarts.Start}.
     *
     * @param sinceCreation whether the start is the consumer group's creation instead, provided that it has never had offsets
     */
    record RecordStart(
            String group, String topic, long position, long passedLoss, boolean sinceCreation, boolean mayReadOlder)
            implements ConsumerCommand {}

    /** Moves a consumer group's creation back to a log position, in a broker group that has learnt of the creation late. */
    record BackdateCreation(String group, long position) implements ConsumerCommand {}

    /**
     * A client that sends no reset numbers continues in a queue after the broker group has lost the end of its log; see
     * {@code Losses.Resumption}.
     */
    record ResumeAfterLoss(String group, String client, QueueId queue, long loss, long from, long staleUpTo)
            implements ConsumerCommand {}

    /** Records that another store has had this broker group's name, so consumers may hold its offsets. A repeat changes nothing. */
    record RecordWipe() implements ConsumerCommand {}

    /**
     * Stores a {@code BroadcastPosition}.
     *
     * @param reader a hash of the names that the position belongs to
     */
    record MarkBroadcaster(long reader, int topicId, long lastStale, long highestStale) implements ConsumerCommand {
        byte[] encode() {
            return new ByteSink(32)
                    .putLong(reader)
                    .putVarint(topicId)
                    .putVarint(lastStale)
                    .putVarint(highestStale)
                    .toArray();
        }

        static MarkBroadcaster decode(byte[] fields) {
            ByteCursor cursor = new ByteCursor().over(fields);
            return new MarkBroadcaster(cursor.getLong(), cursor.getCount(), cursor.getVarint(), cursor.getVarint());
        }
    }

    /**
     * Commits the offset of a queue, and replaces the later messages that its owner has finished.
     *
     * @param finished the runs of a {@code FinishedOffsets}
     */
    record SaveProgress(SaveOffsets.Offset commit, String finished) implements ConsumerCommand {}

    /**
     * Sets the state of the dead letters from {@code begin} to {@code end}, exclusive.
     *
     * @param firstKept the queue's first offset at the leader; apply may forget the states before it
     */
    record MarkDeadLetters(QueueId queue, long begin, long end, DeadLetterState state, long firstKept)
            implements ConsumerCommand {
        /** By their numbers in the log and in RocksDB. */
        private static final List<DeadLetterState> STATES =
                List.of(DeadLetterState.OPEN, DeadLetterState.RESENT, DeadLetterState.DISCARDED);

        public static int numberOf(DeadLetterState state) {
            return STATES.indexOf(state);
        }

        public static DeadLetterState stateOf(int number) {
            return STATES.get(number);
        }

        byte[] encode() {
            return new ByteSink(32)
                    .putVarint(queue.packed())
                    .putVarint(begin)
                    .putVarint(end)
                    .putByte(numberOf(state))
                    .putVarint(firstKept)
                    .toArray();
        }

        static MarkDeadLetters decode(byte[] fields) {
            ByteCursor cursor = new ByteCursor().over(fields);
            return new MarkDeadLetters(
                    QueueId.unpack(cursor.getVarint()),
                    cursor.getVarint(),
                    cursor.getVarint(),
                    stateOf(cursor.getByte()),
                    cursor.getVarint());
        }
    }

    /**
     * Records that a consumer group reads a queue from an offset on. It changes no delivery.
     *
     * @param lastReset the reset number at the time of the read; apply ignores the command after a later reset
     * @param filter the type and the expression of the members' filter, separated by a space; empty if it is unknown.
     *     U+0001 separates conflicting filters
     */
    record NoteRead(String group, QueueId queue, long offset, long lastReset, String filter)
            implements ConsumerCommand {
        byte[] encode() {
            return new ByteSink(64)
                    .putText(group)
                    .putVarint(queue.packed())
                    .putVarint(offset)
                    .putLong(lastReset)
                    .putText(filter)
                    .toArray();
        }

        static NoteRead decode(byte[] fields) {
            ByteCursor cursor = new ByteCursor().over(fields);
            return new NoteRead(
                    cursor.getText(),
                    QueueId.unpack(cursor.getVarint()),
                    cursor.getVarint(),
                    cursor.getLong(),
                    cursor.getText());
        }
    }

    /**
     * Records why a consumer group has failed on a message, or how its attempts have ended. It changes no delivery.
     *
     * @param origin the position that identified the message at its first delivery
     * @param forgetBefore apply deletes the notes of messages before this position, which the leader's retention has deleted
     */
    record NoteFailure(String group, long origin, int failures, String error, FailureKind kind, long forgetBefore)
            implements ConsumerCommand {
        byte[] encode() {
            return new ByteSink(128)
                    .putText(group)
                    .putVarint(origin)
                    .putVarint(failures)
                    .putText(error)
                    .putByte(kind.code())
                    .putVarint(forgetBefore)
                    .toArray();
        }

        static NoteFailure decode(byte[] fields) {
            ByteCursor cursor = new ByteCursor().over(fields);
            return new NoteFailure(
                    cursor.getText(),
                    cursor.getVarint(),
                    cursor.getCount(),
                    cursor.getText(),
                    FailureKind.of(cursor.getByte()),
                    cursor.getVarint());
        }
    }

    /**
     * Records that a consumer group has pulled offsets again, as after a crash, a rebalance or a seek. It changes no delivery.
     *
     * @param until the offset after the last one that it had pulled
     */
    record NoteReread(String group, QueueId queue, long from, long until) implements ConsumerCommand {
        byte[] encode() {
            return new ByteSink(64)
                    .putText(group)
                    .putLong(queue.packed())
                    .putVarint(from)
                    .putVarint(until)
                    .toArray();
        }

        static NoteReread decode(byte[] fields) {
            ByteCursor cursor = new ByteCursor().over(fields);
            return new NoteReread(
                    cursor.getText(), QueueId.unpack(cursor.getLong()), cursor.getVarint(), cursor.getVarint());
        }
    }

    /**
     * Records that a read has passed expired messages. It changes no delivery.
     *
     * @param until the offset after the read
     * @param millis the read has left out each message of these offsets that was expired at this time
     */
    record NoteExpired(String group, QueueId queue, long from, long until, long millis) implements ConsumerCommand {
        byte[] encode() {
            return new ByteSink(64)
                    .putText(group)
                    .putLong(queue.packed())
                    .putVarint(from)
                    .putVarint(until)
                    .putLong(millis)
                    .toArray();
        }

        static NoteExpired decode(byte[] fields) {
            ByteCursor cursor = new ByteCursor().over(fields);
            return new NoteExpired(
                    cursor.getText(),
                    QueueId.unpack(cursor.getLong()),
                    cursor.getVarint(),
                    cursor.getVarint(),
                    cursor.getLong());
        }
    }

    /**
     * Records a further failure with the error of the message's last {@link NoteFailure}. It changes no delivery.
     *
     * @param failures all failed attempts so far
     */
    record CountFailure(String group, long origin, int failures) implements ConsumerCommand {
        byte[] encode() {
            return new ByteSink(64)
                    .putText(group)
                    .putVarint(origin)
                    .putVarint(failures)
                    .toArray();
        }

        static CountFailure decode(byte[] fields) {
            ByteCursor cursor = new ByteCursor().over(fields);
            return new CountFailure(cursor.getText(), cursor.getVarint(), cursor.getCount());
        }
    }
}
