package io.triadmq.protocol.command;

/** Optional header fields that control how a queue passes from one consumer to the next. Older brokers ignore them. */
public final class TakeoverField {
    /**
     * Of HEART_BEAT: milliseconds of silence that end the sender's memberships. The sender trusts a queue lock for at most 2/3 of
     * that.
     */
    public static final String MEMBER_TIMEOUT = "memberTimeout";

    /** Of a failed HEART_BEAT: {@code true} if the sender is a member, but members with a wider subscription get its queues. */
    public static final String DISPLACED = "displaced";

    /** Of LOCK_BATCH_MQ: {@code true} if the sender skips finished offsets. For any other owner, the broker deletes them. */
    public static final String SKIPS_FINISHED = "skipsFinished";

    /** Of LOCK_BATCH_MQ: the sender's longest {@code ListenerStall} in this broker group. */
    public static final String STALL = "stall";

    /** Of LOCK_BATCH_MQ: a {@code ListenerStall} for each further queue that the sender's listener blocks, separated by commas. */
    public static final String OTHER_STALLS = "otherStalls";

    /**
     * Of QUERY_CONSUMER_OFFSET and UPDATE_CONSUMER_OFFSET: {@code true} if the offset travels with {@code FinishedOffsets} as the
     * body. The response has the field only if the broker group stores them.
     */
    public static final String WITH_FINISHED = "withFinished";

    private TakeoverField() {}
}
