package io.triadmq.broker.store.model;

/** What a stored note says about a consumer group's attempt on a message. */
public enum FailureKind {
    /** The listener has failed. */
    ERROR(0),

    /** An operator has skipped the message. */
    SKIP(1),

    /** The listener has failed again with its last error, which the note leaves out. Needs {@link Feature#FAILURE_COUNTS}. */
    COUNT(2),

    /** The listener has failed, and the application has dropped the message. Needs {@link Feature#DELIVERY_ENDINGS}. */
    DROP(3),

    /** RocketMQ's POP consumer has acknowledged a redelivery, perhaps unseen. Needs {@link Feature#DELIVERY_ENDINGS}. */
    UNCONFIRMED_ACK(4),

    /**
     * A listener's call may have succeeded unseen: it has outlasted its timeout or its lease, or an operator has made it. Needs
     * {@link Feature#DELIVERY_ENDINGS}.
     */
    OVERDUE(5),

    /** The leader has ended the message's lease, because the members' filter has changed. Needs {@link Feature#DELIVERY_ENDINGS}. */
    UNWANTED(6),

    /** A reset has dropped the message's scheduled retry. Needs {@link Feature#DROPPED_RETRIES}. */
    RESET(7);

    private final int code;

    FailureKind(int code) {
        this.code = code;
    }

    /** The number in commands and rows. */
    public int code() {
        return code;
    }

    public static FailureKind of(int code) {
        for (FailureKind kind : values()) {
            if (kind.code == code) {
                return kind;
            }
        }
        throw new IllegalArgumentException("unknown kind of failure note: " + code);
    }
}
