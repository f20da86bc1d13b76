package io.triadmq.broker.store.model;

import org.jspecify.annotations.Nullable;

/**
 * A transactional message that is stored and not in its queue yet, so no consumer sees it. A keyed send that waits behind such a
 * message has the same form: see {@link #isPlainSend}.
 *
 * @param position byte position of its record in the CommitLog; what producers resolve it by
 * @param queue where it becomes visible when it is committed
 * @param size bytes of the record
 * @param tagHash {@code String.hashCode()} of the tag, 0 without tag
 * @param storeTime milliseconds, log time
 * @param checks the number of transaction checks so far
 * @param nextCheck log time of the next check, in milliseconds; a leader change postpones it.
 *     For a parked message, when it was parked
 * @param begun its producer has said that the transaction runs
 * @param producerGroup receives the transaction checks
 * @param previous position of the half message that the same idempotent producer stored before it for the same queue;
 *     -1 when there is none
 * @param untilResolved the broker never parks or rolls back this message by itself
 * @param orderKey hash of the sharding key if the message keeps commit order; else {@link #UNORDERED}
 * @param due milliseconds since 1970 before which the message is not delivered; else {@link #NOT_DELAYED}
 * @param relative whether the due time comes from a delay, and so follows a step of the broker group's time
 * @param named null unless the commit sets or cancels a named message; the order key is then the hash of that name
 * @param timeToLive milliseconds for which the message lives once it is deliverable; 0 if it never expires
 */
public record HalfMessage(
        long position,
        QueueId queue,
        int size,
        int tagHash,
        long storeTime,
        int checks,
        long nextCheck,
        boolean begun,
        String producerGroup,
        long previous,
        State state,
        boolean untilResolved,
        long orderKey,
        long due,
        boolean relative,
        @Nullable NameChange named,
        long timeToLive) {
    /** {@link #previous} of a message without predecessor. */
    public static final long NONE = -1;

    public static final long UNORDERED = 0;

    public static final long NOT_DELAYED = -1;

    /** An open message is {@linkplain #isUndecided undecided} after so many checks. RocketMQ gives a message up then. */
    public static final int UNDECIDED_CHECKS = 15;

    /** Rows store the ordinal. */
    public enum State {
        /** Waits for its resolution. */
        OPEN,
        /** Open, and an operator has reset the count of its checks. */
        REOPENED,
        /** Committed; waits for an earlier message with its order key. */
        WAITING,
        /** Has run out of checks; stays until an operator or a producer resolves it. */
        PARKED
    }

    /**
     * A send without a transaction that waits behind an earlier message of its key. It counts as committed from the start.
     *
     * @param previous the {@code ProducerChain} reference to the producer's message before it
     */
    public static HalfMessage waitingSend(
            long position,
            QueueId queue,
            int size,
            int tagHash,
            long storeTime,
            long previous,
            long orderKey,
            long timeToLive) {
        return new HalfMessage(
                position,
                queue,
                size,
                tagHash,
                storeTime,
                0,
                0,
                /* begun= */ false,
                "",
                previous,
                State.WAITING,
                /* untilResolved= */ true,
                orderKey,
                NOT_DELAYED,
                /* relative= */ false,
                null,
                timeToLive);
    }

    /** This {@link #waitingSend} as one that sets or cancels a named message. */
    public HalfMessage changing(NameChange change, long dueMillis, boolean relativeDue) {
        return new HalfMessage(
                position,
                queue,
                size,
                tagHash,
                storeTime,
                checks,
                nextCheck,
                begun,
                producerGroup,
                previous,
                state,
                untilResolved,
                orderKey,
                dueMillis,
                relativeDue,
                change,
                timeToLive);
    }

    /** Whether it is a {@link #waitingSend}. Every transactional message has a producer group. */
    public boolean isPlainSend() {
        return producerGroup.isEmpty();
    }

    public boolean isDelayed() {
        return due != NOT_DELAYED;
    }

    /** Whether the message gets transaction checks. */
    public boolean isOpen() {
        return state == State.OPEN || state == State.REOPENED;
    }

    /** Whether the message is still open after so many checks that it may stay open for ever. */
    public boolean isUndecided() {
        return isOpen() && checks >= UNDECIDED_CHECKS;
    }

    /** Whether no check was sent yet, and the message still waits for the first. */
    public boolean isUnchecked() {
        return state == State.OPEN && checks == 0;
    }

    public HalfMessage waiting() {
        return with(checks, nextCheck, begun, State.WAITING);
    }

    public HalfMessage parked(long now) {
        return with(checks, now, begun, State.PARKED);
    }

    public HalfMessage reopened(long now) {
        return with(0, now, begun, State.REOPENED);
    }

    /** Marks the local transaction as begun, and postpones the first check. */
    public HalfMessage begunWithFirstCheckAt(long next) {
        return with(checks, next, /* runs= */ true, state);
    }

    public HalfMessage withNextCheck(long next) {
        return with(checks, next, begun, state);
    }

    /** This message after one more check. */
    public HalfMessage checked(long next) {
        return with(checks + 1, next, begun, state);
    }

    public HalfMessage withDue(long millis) {
        return with(checks, nextCheck, begun, state, millis);
    }

    private HalfMessage with(int asked, long next, boolean runs, State changed) {
        return with(asked, next, runs, changed, due);
    }

    private HalfMessage with(int asked, long next, boolean runs, State changed, long dueMillis) {
        return new HalfMessage(
                position,
                queue,
                size,
                tagHash,
                storeTime,
                asked,
                next,
                runs,
                producerGroup,
                previous,
                changed,
                untilResolved,
                orderKey,
                dueMillis,
                relative,
                named,
                timeToLive);
    }
}
