package io.triadmq.client;

import io.triadmq.protocol.internal.LaneNames;
import io.triadmq.protocol.internal.TimeToLive;
import io.triadmq.protocol.message.MessageNames;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.NameRules;
import io.triadmq.protocol.message.PropertyName;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A message to send. A send takes a copy, so the application may change the message or its body afterwards. Sending it again
 * creates another message with another id. Not thread-safe.
 *
 * <p><b>Named messages.</b> A {@linkplain #withName name} is free again after the delivery. A named message can have no
 * selector or queue, because the name chooses the queue. A cancel succeeds also if nothing is pending. It counts as a
 * send for rights and quotas. Like any send, it creates a misspelt topic on a development cluster, and a cluster from
 * {@code triad init} refuses it.
 *
 * <p>The changes of a name take effect in the order in which the brokers stored them. For transactions that lock a
 * common row, such as the order's, that is their commit order. A transaction stores its change of a name when it begins
 * to commit; a {@code TransactionProducer} does so before the local transaction. From then until the outcome is known,
 * the name's message waits, even if it is due. The metric {@code triad_timers_held} counts such messages, and
 * {@code triad transaction list} shows the transactions. The metric {@code triad_timers_named} counts the names.
 *
 * <p>After {@code topic expand} or during a drain, a change also needs the name's former broker group. If the send's
 * outcome is unknown, send it again. RocketMQ's clients have no names, and cancel by {@code TIMER_DEL_UNIQKEY} instead.
 *
 * <p><b>Delays in a database transaction.</b> A delay counts from when the broker stores the message, just before the
 * commit. If the commit comes after the due time, the message is delivered at once. It waits for no other message of
 * its key, and none waits for it.
 *
 * <p><b>Priorities.</b> A message with a higher priority does not overtake those that a shared consumer has already
 * taken, and each broker group sorts only its own messages.
 */
public final class Message {
    private static final String KEY_SEPARATOR = " ";

    private final String topic;
    private final byte[] body;
    private final Map<String, String> properties = new LinkedHashMap<>();
    private int flag;

    /**
     * Creates a message without a tag or keys.
     *
     * @param topic 1 to 127 characters of {@code A-Za-z0-9_-%|}
     * @param body not copied until the message is sent
     * @throws IllegalArgumentException if the topic's name is invalid, or the body is null
     */
    public Message(String topic, byte[] body) {
        String problem = NameRules.topicProblem(topic);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
        this.topic = topic;
        this.body = given("body", body);
    }

    /**
     * As {@link #Message(String, byte[])}, followed by {@link #withTag}.
     *
     * @param tag consumers may subscribe to messages with certain tags; empty: none
     */
    public Message(String topic, String tag, byte[] body) {
        this(topic, body);
        withTag(tag);
    }

    /**
     * As {@link #Message(String, String, byte[])}, with index keys.
     *
     * @param keys the index keys for finding the message, separated by spaces
     */
    public Message(String topic, String tag, String keys, byte[] body) {
        this(topic, tag, body);
        put(PropertyName.KEYS, given("keys", keys));
    }

    private Message(Message original) {
        this.topic = original.topic;
        this.body = original.body.clone();
        this.flag = original.flag;

        this.properties.putAll(original.properties);
    }

    /** Returns a message with the same content that shares nothing with this one, not even the body's array. */
    public Message copy() {
        return new Message(this);
    }

    /**
     * Sets the tag by which consumers can filter. An empty tag removes it.
     *
     * @throws IllegalArgumentException if the tag is null, or contains U+0001 or U+0002
     */
    public Message withTag(String tag) {
        return put(PropertyName.TAGS, given("tag", tag));
    }

    /**
     * Sets the index keys for finding the message. A key must not contain spaces.
     *
     * @throws IllegalArgumentException if a key is null or blank, or contains a space, U+0001 or U+0002
     */
    public Message withKeys(List<String> keys) {
        for (String key : given("keys", keys)) {
            if (given("a key", key).isBlank() || key.contains(KEY_SEPARATOR)) {
                throw new IllegalArgumentException("a key must not be empty or contain blanks: '" + key + "'");
            }
        }
        return put(PropertyName.KEYS, String.join(KEY_SEPARATOR, keys));
    }

    /**
     * Messages with equal sharding keys go to the same queue, in the order in which they are sent.
     *
     * @throws IllegalArgumentException if the key is null, or contains U+0001 or U+0002
     */
    public Message withShardingKey(String key) {
        return put(PropertyName.SHARDING_KEY, given("the sharding key", key));
    }

    /**
     * Sends the message to the queue with this number, or to the last queue if there are fewer. A sharding key, a
     * selector or a named queue takes precedence. In a topic with {@code message.type=PRIORITY}, POP consumers get the
     * messages of higher queues first.
     *
     * @param priority 0 or more; higher is more urgent
     * @throws IllegalArgumentException if the value is negative
     */
    public Message withPriority(int priority) {
        if (priority < 0) {
            throw new IllegalArgumentException("a priority must not be negative, got " + priority);
        }
        return put(PropertyName.PRIORITY, Integer.toString(priority));
    }

    /** Sets a number that consumers get back unchanged. */
    public Message withFlag(int value) {
        flag = value;
        return this;
    }

    /**
     * Delays delivery by a level of the broker's table, by default 1 (a second) to 18 (two hours).
     *
     * @throws IllegalArgumentException if the level is below 1
     */
    public Message withDelayLevel(int level) {
        if (level < 1) {
            throw new IllegalArgumentException("a delay level must be at least 1, got " + level);
        }
        return delay(PropertyName.DELAY, level);
    }

    /**
     * Delays delivery; the time counts from when a broker accepts the message. Brokers accept up to 366 days.
     *
     * @throws IllegalArgumentException if the value is negative
     */
    public Message withDelay(Duration delay) {
        if (given("the delay", delay).isNegative()) {
            throw new IllegalArgumentException("a delay must not be negative, got " + delay);
        }
        return delay(PropertyName.TIMER_DELAY_MS, millis(delay, delay::toMillis));
    }

    /**
     * Delivers at a time, by the brokers' clock; at once when it has passed. Brokers accept up to 366 days from now.
     *
     * @throws IllegalArgumentException if the time is null, or overflows a long in milliseconds
     */
    public Message withDeliverAt(Instant time) {
        return delay(PropertyName.TIMER_DELIVER_MS, millis(time, given("the time", time)::toEpochMilli));
    }

    /**
     * Gives a delayed message a name. The message replaces the pending message of that name in its topic and {@linkplain #withLane
     * lane}, and a {@link #cancellation} removes it. The name chooses the queue as a sharding key does, so the message may have no
     * other key.
     *
     * @param name 1 to 255 bytes in UTF-8, without control characters
     * @throws IllegalArgumentException if a name is invalid
     */
    public Message withName(String name) {
        String problem = MessageNames.problem(given("the name", name));
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
        return put(PropertyName.MESSAGE_NAME, name);
    }

    /**
     * Returns a message whose send removes the pending message of a {@linkplain #withName name}, if there is one. No
     * consumer receives it. A transaction check does, with the properties that the application has added.
     *
     * @throws IllegalArgumentException if a name is invalid
     */
    public static Message cancellation(String topic, String name) {
        return new Message(topic, new byte[0])
                .withName(name)
                .withDelay(Duration.ZERO)
                .put(PropertyName.CANCELS_NAME, "true");
    }

    /**
     * Lets the message expire. No listener gets an expired message, also not as a retry. The time counts from when the message becomes
     * deliverable: when a broker stores it, when its delay ends, or when its transaction commits. It replaces the topic's time to live.
     *
     * @param timeToLive 1 ms to 365 days
     * @throws IllegalArgumentException if the value is null or outside these limits
     */
    public Message withTimeToLive(Duration timeToLive) {
        return put(PropertyName.TIME_TO_LIVE, TimeToLive.format(given("the time to live", timeToLive)));
    }

    private static long millis(Object time, LongSupplier inMillis) {
        try {
            return inMillis.getAsLong();
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException("a delay must be at most 366 days, got " + time, e);
        }
    }

    /** Sets one kind of delay, and removes any earlier delay. */
    private Message delay(String property, long value) {
        PropertyName.DELAYS.forEach(properties::remove);
        return put(property, Long.toString(value));
    }

    /** Whether the message has a delay, a delay level or a delivery time. */
    public boolean isDelayed() {
        for (String name : PropertyName.DELAYS) { // every send asks, and a stream would cost 1 % of its time
            if (properties.containsKey(name)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Adds a user property.
     *
     * @throws IllegalArgumentException if the name is reserved, or if the name or value is null, is empty, or contains
     *     U+0001 or U+0002
     */
    public Message putUserProperty(String name, String value) {
        if (given("a property's name", name).isEmpty()
                || given("the value of property " + name, value).isEmpty()) {
            throw new IllegalArgumentException("a property's name and value must not be empty");
        }
        if (PropertyName.RESERVED.contains(name)) {
            throw new IllegalArgumentException("the property name " + name + " is reserved");
        }
        return put(name, value);
    }

    /**
     * Marks the message for a lane, in the user property {@code lane}. A consumer group with lanes leaves it to its lane of that name.
     * Any other consumer group gets it as usual.
     *
     * @throws IllegalArgumentException unless the name has 1 to 63 characters of {@code A-Za-z0-9._-}, the first a letter or digit
     */
    public Message withLane(String lane) {
        return put(LaneNames.PROPERTY, LaneNames.require(lane)).put(PropertyName.LANE_IS_STATED, "true");
    }

    /** Rejects null with an error that names the parameter. */
    private static <T> T given(String name, T value) {
        if (value == null) {
            throw new IllegalArgumentException(name + " must not be null");
        }
        return value;
    }

    private Message put(String name, String value) {
        if (hasSeparator(name) || hasSeparator(value)) {
            throw new IllegalArgumentException("property " + name + " must not contain the control characters 1 and 2");
        }
        if (value.isEmpty()) {
            properties.remove(name);
        } else {
            properties.put(name, value);
        }
        return this;
    }

    private static boolean hasSeparator(String text) {
        return text.indexOf(MessageProperties.NAME_SEPARATOR) >= 0
                || text.indexOf(MessageProperties.PAIR_SEPARATOR) >= 0;
    }

    /** Returns the topic that the message is sent to. */
    public String topic() {
        return topic;
    }

    /** Returns the array that the constructor got, not a copy. */
    public byte[] body() {
        return body;
    }

    /** Returns the number set by {@link #withFlag}; 0 by default. */
    public int flag() {
        return flag;
    }

    /** Returns the tag, or null if there is none. */
    public @Nullable String tag() {
        return properties.get(PropertyName.TAGS);
    }

    /** Returns the index keys, separated by spaces, or null if there are none. */
    public @Nullable String keys() {
        return properties.get(PropertyName.KEYS);
    }

    /** Returns the sharding key, or null if there is none. */
    public @Nullable String shardingKey() {
        return properties.get(PropertyName.SHARDING_KEY);
    }

    /** Returns the {@linkplain #withName name}, or null if there is none. */
    public @Nullable String name() {
        return properties.get(PropertyName.MESSAGE_NAME);
    }

    /** Whether it is a {@link #cancellation}. */
    public boolean isCancellation() {
        return properties.containsKey(PropertyName.CANCELS_NAME);
    }

    /** Returns the {@linkplain #withPriority priority}, or -1 if there is none. */
    public int priority() {
        String priority = properties.get(PropertyName.PRIORITY);
        return priority == null ? -1 : Integer.parseInt(priority);
    }

    /** An unmodifiable view of all properties, including the system properties. */
    public Map<String, String> properties() {
        return Collections.unmodifiableMap(properties);
    }

    @Override
    public String toString() {
        return "Message [topic=" + topic + ", flag=" + flag + ", properties=" + properties + ", body=" + body.length
                + " bytes]";
    }
}
