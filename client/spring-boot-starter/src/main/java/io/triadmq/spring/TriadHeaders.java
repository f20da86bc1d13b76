package io.triadmq.spring;

/**
 * The headers of a Spring {@code Message} that have a meaning for TriadMQ. Every other header is a user property. A send ignores the
 * headers that only listeners get, so a received message can be sent on.
 *
 * <p>A listener can read each of them with {@code @Header}. A received {@code Message} lacks {@link #DELAY}, {@link #NAME} and
 * {@link #TIME_TO_LIVE}, because sending it on would otherwise schedule it again, or let it expire.
 */
public final class TriadHeaders {
    /** The tag. */
    public static final String TAG = "TAGS";

    /** The index keys, separated by spaces. A send also takes a collection. */
    public static final String KEYS = "KEYS";

    /** The sharding key. For a named message, {@code @Header} gives the name, which chooses its queue. */
    public static final String SHARDING_KEY = "triad_shardingKey";

    /** A {@code Duration} by which the delivery is delayed, or the {@code Instant} of the delivery. */
    public static final String DELAY = "triad_delay";

    /** With a {@link #DELAY}: the name by which a later send replaces the message, or a cancel removes it. */
    public static final String NAME = "triad_name";

    /** A {@code Duration}, or a text such as {@code 30s}, after which no listener gets the message. */
    public static final String TIME_TO_LIVE = "TRIAD_TTL";

    /** The start of the names of the headers that only listeners get. */
    static final String RECEIVED = "triad_received";

    /** The topic that the message was sent to. */
    public static final String RECEIVED_TOPIC = RECEIVED + "Topic";

    /** The {@link #NAME} under which the message was scheduled; absent if it has none. */
    public static final String RECEIVED_NAME = RECEIVED + "Name";

    /** The message id. */
    public static final String RECEIVED_ID = RECEIVED + "Id";

    /** The {@code MessageQueue} from which it was read. */
    public static final String RECEIVED_QUEUE = RECEIVED + "Queue";

    /** Its offset in that queue, a {@code Long}. */
    public static final String RECEIVED_OFFSET = RECEIVED + "Offset";

    /** The {@code Instant} of the send, by the sender's clock. */
    public static final String RECEIVED_SENT_AT = RECEIVED + "SentAt";

    /** The number of failed deliveries before this one, an {@code Integer}. */
    public static final String RECEIVED_RETRIES = RECEIVED + "Retries";

    private TriadHeaders() {}
}
