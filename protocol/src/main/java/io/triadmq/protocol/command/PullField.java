package io.triadmq.protocol.command;

/** Optional header fields of a pull. */
public final class PullField {
    /**
     * A node id. Only that node serves the pull, from its own copy, and it echoes the field in the response. Brokers before
     * 0.3.0 ignore the field.
     */
    public static final String REPLICA = "replica";

    /** The consumer's zone. RocketMQ's Java client sends its property {@code rocketmq.zone} under this name, with every request. */
    public static final String ZONE = "__ZONE_NAME";

    /** In the response to a pull or a pop with messages: for how many milliseconds the broker has had the request, if that was long. */
    public static final String HELD_MILLIS = "heldMillis";

    /** A response omits a shorter {@link #HELD_MILLIS}, which is not worth a field. */
    public static final long MIN_HELD_MILLIS = 100;

    /** In a pull or a pop: how many messages of its topic have expired in the consumer since its last report. Absent for none. */
    public static final String EXPIRED_IN_CONSUMER = "expiredInConsumer";

    private PullField() {}
}
