package io.triadmq.client;

import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.internal.LaneNames;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.StoredMessage;
import io.triadmq.protocol.message.SysFlag;
import java.lang.ref.WeakReference;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A received message. Immutable for applications, and thread-safe. It may keep the other messages of its response in
 * memory, so copy any data that you keep for long.
 *
 * <p>A message has two ids. {@code msgId()} is the sender's {@code UNIQ_KEY}, which stays the same in every retry of a
 * send, in every delivery and after a failover; use it to deduplicate. {@code offsetMsgId()} names one stored copy, and
 * serves to look a message up. A retried or delayed message gets a new one, and so does a copy that a repeated send
 * leaves.
 */
public final class ReceivedMessage {
    /** Limits the size of a decompressed body. Brokers accept 4 MiB by default. */
    private static final int MAX_BODY_BYTES = 64 << 20;

    private static final long NO_DEADLINE = Long.MAX_VALUE;

    private final StoredMessage stored;
    private final MessageQueue queue;
    private final int localAttempts;
    private final boolean lanesInUse;

    /** By {@link Environment#nanoTime}. */
    private final long deadlineNanos;

    /** The topic without its namespace; null to use the brokers' name. */
    private final @Nullable String topic;

    /** Set only if the stored body is not compressed. */
    private byte @Nullable [] body;

    /**
     * Weak, because the consumers' memory limits count stored sizes. One response or one poll of small records could otherwise fill
     * the heap with bodies that the application has finished with.
     */
    private @Nullable WeakReference<byte[]> decompressedBody;

    /**
     * Wraps a stored record.
     *
     * @param queue the queue that it was read from
     */
    public ReceivedMessage(StoredMessage stored, MessageQueue queue) {
        this(stored, queue, 0, null, NO_DEADLINE, /* lanesInUse= */ false);
    }

    private ReceivedMessage(
            StoredMessage stored,
            MessageQueue queue,
            int localAttempts,
            @Nullable String topic,
            long deadlineNanos,
            boolean lanesInUse) {
        this.lanesInUse = lanesInUse;
        this.deadlineNanos = deadlineNanos;
        this.stored = stored;
        this.queue = queue;
        this.localAttempts = localAttempts;
        this.topic = topic;
    }

    /** The same message with the topic name that the application uses. */
    public ReceivedMessage sentTo(String name) {
        return new ReceivedMessage(stored, queue, localAttempts, name, deadlineNanos, lanesInUse);
    }

    /** The same message, from a cluster in which some consumer group has lanes. */
    public ReceivedMessage withLanesInUse() {
        return new ReceivedMessage(stored, queue, localAttempts, topic, deadlineNanos, /* lanesInUse= */ true);
    }

    /** The same message after one more attempt by the same consumer. */
    public ReceivedMessage afterLocalAttempt() {
        return afterLocalAttempts(localAttempts + 1);
    }

    /** The same message after this number of attempts by the same consumer. */
    public ReceivedMessage afterLocalAttempts(int attempts) {
        return new ReceivedMessage(stored, queue, attempts, topic, deadlineNanos, lanesInUse);
    }

    /** The same message, which expires after this time. */
    public ReceivedMessage expiringIn(Duration time) {
        return new ReceivedMessage(
                stored, queue, localAttempts, topic, Environment.current().nanoTime() + time.toNanos(), lanesInUse);
    }

    /**
     * Whether the message's {@linkplain Message#withTimeToLive time to live} has passed. A consumer checks that before each call, so only a
     * long call needs to ask. Always false for a message that no consumer has received.
     */
    public boolean isExpired() {
        return deadlineNanos != NO_DEADLINE && Environment.current().nanoTime() - deadlineNanos >= 0;
    }

    /** The time until the message {@linkplain #isExpired expires}, at least zero; null if it never expires. */
    public @Nullable Duration timeLeft() {
        return deadlineNanos == NO_DEADLINE
                ? null
                : Duration.ofNanos(
                        Math.max(0, deadlineNanos - Environment.current().nanoTime()));
    }

    /** The topic it was sent to, for a retried message too. */
    public String topic() {
        if (topic != null) {
            return topic;
        }
        String original = stored.property(PropertyName.RETRY_TOPIC);
        return original == null ? queue.topic() : original;
    }

    /** The queue it was read from; for a retried message one of the group's retry topic. */
    public MessageQueue queue() {
        return queue;
    }

    /** Its offset in {@link #queue()}, from 0. */
    public long queueOffset() {
        return stored.queueOffset();
    }

    /**
     * The body as it was sent. It is the same array for as long as the application holds it; do not change it.
     *
     * @throws TriadClientException if the body is marked as compressed and cannot be decompressed
     */
    public byte[] body() {
        WeakReference<byte[]> decompressed = decompressedBody;
        byte[] value = decompressed == null ? body : decompressed.get();
        if (value == null) {
            try {
                value = stored.body(MAX_BODY_BYTES);
            } catch (RuntimeException e) {
                throw new TriadClientException("cannot read the body of " + this + ": " + e.getMessage(), e);
            }
            if (isCompressed()) {
                decompressedBody = new WeakReference<>(value);
            } else {
                body = value;
            }
        }
        return value;
    }

    /** A copy of the body as it is stored, which may be {@linkplain #isCompressed() compressed}. */
    public byte[] storedBody() {
        return stored.storedBody();
    }

    /** Returns the tag, or null if there is none. */
    public @Nullable String tag() {
        return stored.tag();
    }

    /** The index keys, separated by spaces. */
    public @Nullable String keys() {
        return stored.property(PropertyName.KEYS);
    }

    /** The keys one by one. */
    public List<String> keyList() {
        String keys = keys();
        return keys == null ? List.of() : List.of(keys.split(" ", -1));
    }

    /** Returns the sharding key, or null if there is none. */
    public @Nullable String shardingKey() {
        return stored.property(PropertyName.SHARDING_KEY);
    }

    /** The name that its sender gave a delayed message; see {@link Message#withName}. */
    public @Nullable String name() {
        return stored.property(PropertyName.MESSAGE_NAME);
    }

    /**
     * The lane to pass on to the messages that this one causes; see {@link Message#withLane}. Null if it has none, or if no consumer
     * group of the cluster has lanes: the property {@code lane} is then the application's own.
     */
    public @Nullable String lane() {
        String lane = lanesInUse ? stored.property(LaneNames.PROPERTY) : null;
        return lane == null || lane.isEmpty() ? null : lane;
    }

    /** Returns a user or system property, or null if the message lacks it. */
    public @Nullable String property(String name) {
        return stored.property(name);
    }

    /** All properties, including the system properties; unmodifiable. */
    public Map<String, String> properties() {
        return stored.properties();
    }

    /** The sender's number, unchanged. */
    public int flag() {
        return stored.flag();
    }

    /** The id that the sender's client gave it; the {@link #offsetMsgId()} when it gave none. */
    public String msgId() {
        String unique = stored.uniqueKey();
        return unique == null ? offsetMsgId() : unique;
    }

    /** Id of the transaction that it was sent in; null when it was not. Equals {@link #msgId()}. */
    public @Nullable String transactionId() {
        return stored.property(PropertyName.TRANSACTION_ID);
    }

    /** Whether its sender waits for a reply, see {@code Producer.reply}. */
    public boolean expectsReply() {
        return stored.property(PropertyName.CORRELATION_ID) != null
                && stored.property(PropertyName.REPLY_TO_CLIENT) != null
                && stored.property(PropertyName.CLUSTER) != null;
    }

    /** An id that consists of the storing node's address and the message's position. */
    public String offsetMsgId() {
        return stored.offsetMessageId();
    }

    /** The byte position in its broker group's CommitLog. */
    public long commitLogOffset() {
        return stored.position();
    }

    /** How often this consumer group has failed to consume it before. */
    public int reconsumeTimes() {
        return stored.reconsumeTimes() + localAttempts;
    }

    /** Milliseconds since 1970, the sender's clock. */
    public long bornTimestamp() {
        return stored.bornTimestamp();
    }

    /** Returns the producer's address, as the broker saw it. */
    public InetSocketAddress bornHost() {
        return stored.bornHost().toSocketAddress();
    }

    /** Milliseconds since 1970, the broker's clock. */
    public long storeTimestamp() {
        return stored.storeTimestamp();
    }

    /** Returns the address of the node that stored the message. */
    public InetSocketAddress storeHost() {
        return stored.storeHost().toSocketAddress();
    }

    /** Bytes of the whole record as stored. */
    public int storeSize() {
        return stored.recordSize();
    }

    /** Returns RocketMQ's system flags, which include the compression and the transaction type. */
    public int sysFlag() {
        return stored.sysFlag();
    }

    /** Whether the sender compressed the body. */
    public boolean isCompressed() {
        return SysFlag.isCompressed(stored.sysFlag());
    }

    /** Returns the field of this name in RocketMQ's record format, which is meant for a half message's position. */
    public long preparedTransactionOffset() {
        return stored.preparedTransactionOffset();
    }

    @Override
    public String toString() {
        return "ReceivedMessage [topic=" + topic() + ", queue=" + queue + ", queueOffset=" + queueOffset()
                + ", msgId=" + msgId() + ", offsetMsgId=" + offsetMsgId() + ", commitLogOffset=" + commitLogOffset()
                + ", storeSize=" + storeSize() + ", sysFlag=" + sysFlag() + ", bornTimestamp=" + bornTimestamp()
                + ", bornHost=" + bornHost() + ", storeTimestamp=" + storeTimestamp() + ", storeHost=" + storeHost()
                + ", reconsumeTimes=" + reconsumeTimes() + ", flag=" + flag() + ", properties=" + properties() + "]";
    }
}
