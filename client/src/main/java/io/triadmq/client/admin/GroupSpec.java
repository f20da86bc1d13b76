package io.triadmq.client.admin;

import static io.triadmq.protocol.attribute.GroupAttributes.ORDER_PER_KEY;

import io.triadmq.protocol.attribute.Attribute;
import io.triadmq.protocol.attribute.GroupAttributes;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.internal.GroupChoices;
import io.triadmq.protocol.internal.LaneNames;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The desired settings of a consumer group. Immutable.
 *
 * <p><b>Order for consumers that lease messages.</b> By default, FIFO topics are delivered in order per key, and gRPC
 * consumers also get the keyed messages of other topics in order. With {@code withOrderly(true)}, gRPC consumers get
 * order per queue, so one consumer reads a queue at a time and a failing message stops it; {@code SharedConsumer} and
 * RocketMQ's POP consumers get order per key. {@code withOrderPerKey(true)} gives all of them order per key, and
 * {@code withOrderly(false)} gives none of them any order. {@code mqadmin} sets order per key with the attribute
 * {@code order.per.key=true}.
 *
 * <p><b>Order per key.</b> With order per key, the keys of a dead or frozen consumer go on when their leases end. A
 * consumer that wakes up may still process its copies; the broker refuses their acknowledgements. Messages without a
 * key count as one key per queue. With the default order in a topic that is not FIFO, they come in any order and keep
 * the retry limit. Waiting messages use no attempts, and count as backlog and not as in flight. A reset ends all
 * leases, and every key starts again at the new offset.
 *
 * <p>To serve the other keys, the broker reads past a key's backlog by up to 400,000 messages, or 68,000 with a heap of
 * 256 MiB, and retention keeps those messages. The queues share this limit. If a failing key exhausts it, {@code triad
 * status} fails with {@code lease-limit}. After a change of the topic's queues, new messages wait until all earlier
 * ones are finished, including those of a failing key. A key's next message takes 2 commits: the acknowledgement and
 * the new lease. With order per key, a gRPC PushConsumer gets one message per receive, with 8 or more receives at a
 * time.
 *
 * <p><b>Changing the order.</b> You can change the order while consumers run, and messages in flight stay with their
 * consumers. A gRPC PushConsumer learns only at its start whether its consumer group is orderly. If you make it orderly
 * later, the consumer gets single messages, which keeps the order. Restart it soon: a node that it connects to
 * afterwards does not know that, and gives it batches. Order per key needs no restart.
 *
 * @param name 1 to 255 characters of {@code A-Za-z0-9_-%|}
 * @param consumes whether it may consume
 * @param broadcasts whether its members may use broadcasting
 * @param retries how often a message is retried before it becomes a dead letter. {@link #DEFAULT_RETRIES} does not limit ordered
 *     delivery, unless {@link #withRetries} has set it.
 * @param orderly whether it is a FIFO group, whose gRPC and shared consumers get every topic in order; null keeps the current
 *     setting, which is false for a new consumer group. With false, a FIFO topic is still ordered, unless {@link #withOrderly} has set it.
 * @param attributes the attributes to set, by name; see {@link GroupAttributes}. An empty value removes an attribute. The others stay,
 *     except that a spec that switches {@code orderly} off also ends the order per key.
 */
public record GroupSpec(
        String name,
        boolean consumes,
        boolean broadcasts,
        int retries,
        @Nullable Boolean orderly,
        Map<String, String> attributes) {
    /** The default limit of unordered delivery. Ordered delivery has no default limit. */
    public static final int DEFAULT_RETRIES = GroupChoices.DEFAULT_RETRIES;

    /** Copies the attributes. */
    public GroupSpec {
        attributes = Collections.unmodifiableMap(new TreeMap<>(attributes));
    }

    /** A spec that sets no attribute. */
    public GroupSpec(String name, boolean consumes, boolean broadcasts, int retries, @Nullable Boolean orderly) {
        this(name, consumes, broadcasts, retries, orderly, Map.of());
    }

    /** A spec that keeps the group's {@code orderly} setting. */
    public GroupSpec(String name, boolean consumes, boolean broadcasts, int retries) {
        this(name, consumes, broadcasts, retries, null);
    }

    /** The same spec with a retry limit, which applies to ordered delivery too. */
    public GroupSpec withRetries(int limit) {
        Map<String, String> chosen =
                limit == DEFAULT_RETRIES ? with(attributes, GroupChoices.RETRIES, "true") : attributes;
        return new GroupSpec(name, consumes, broadcasts, limit, orderly, chosen);
    }

    /** The same spec with the default retries: 16, and no limit for ordered delivery. */
    public GroupSpec withDefaultRetries() {
        return new GroupSpec(
                name, consumes, broadcasts, DEFAULT_RETRIES, orderly, with(attributes, GroupChoices.RETRIES, ""));
    }

    /** Whether the spec sets a retry limit, which applies to ordered delivery too. */
    public boolean hasRetryLimit() {
        return GroupChoices.hasRetryLimit(retries, attributes);
    }

    /** The same spec for a FIFO group, or for one that gets even a FIFO topic's messages in any order. */
    public GroupSpec withOrderly(boolean value) {
        Map<String, String> chosen = value ? attributes : with(withoutOrderPerKey(), GroupChoices.UNORDERED, "true");
        return new GroupSpec(name, consumes, broadcasts, retries, value, chosen);
    }

    /** The same spec with the default order: shared consumers get only FIFO topics in order, and gRPC consumers also all keyed messages. */
    public GroupSpec withDefaultOrder() {
        Map<String, String> unset = with(withoutOrderPerKey(), GroupChoices.UNORDERED, "");
        return new GroupSpec(name, consumes, broadcasts, retries, Boolean.FALSE, unset);
    }

    /** Whether the spec switches order off, also for FIFO topics. */
    public boolean declinesOrder() {
        return GroupChoices.declinesOrder(Boolean.TRUE.equals(orderly), attributes);
    }

    private static Map<String, String> with(Map<String, String> attributes, String attribute, String value) {
        Map<String, String> changed = new HashMap<>(attributes);
        changed.put(attribute, value);
        return changed;
    }

    private Map<String, String> withoutOrderPerKey() {
        Map<String, String> others = new TreeMap<>(attributes);
        others.remove(ORDER_PER_KEY.name());
        return others;
    }

    /**
     * The same spec with or without order per key. With it, {@code SharedConsumer} and the gRPC SDKs get one message of each key at
     * a time, and a failing key blocks no other. Switching it on makes the group a FIFO group; switching it off leaves it one.
     */
    public GroupSpec withOrderPerKey(boolean value) {
        return new GroupSpec(
                name,
                consumes,
                broadcasts,
                retries,
                value ? Boolean.TRUE : orderly,
                with(attributes, ORDER_PER_KEY.name(), Boolean.toString(value)));
    }

    /** Whether the spec asks for order per key. */
    public boolean orderPerKey() {
        return attributes.containsKey(ORDER_PER_KEY.name()) && ORDER_PER_KEY.read(attributes);
    }

    /** The same spec with the team that owns the consumer group's problems and alerts. An empty name removes the team. */
    public GroupSpec withTeam(String team) {
        return new GroupSpec(
                name, consumes, broadcasts, retries, orderly, with(attributes, GroupAttributes.TEAM.name(), team));
    }

    /**
     * The same spec for a new consumer group that is a lane of another one. The lane gets the messages with this
     * {@linkplain io.triadmq.client.Message#withLane lane}, and the parent then gets only those without a lane.
     *
     * @throws IllegalArgumentException if the lane's name is invalid
     */
    public GroupSpec asLaneOf(String parent, String lane) {
        Map<String, String> declared = with(
                with(attributes, GroupAttributes.LANE_OF.name(), parent),
                GroupAttributes.LANE.name(),
                LaneNames.require(lane));
        return new GroupSpec(name, consumes, broadcasts, retries, orderly, declared);
    }

    /** The team that the spec names; empty if it names none. */
    public String team() {
        return GroupAttributes.TEAM.read(attributes);
    }

    /** The spec of a consumer group's stored settings. */
    public static GroupSpec from(SubscriptionGroupConfig stored) {
        Map<String, String> declared = new HashMap<>();
        for (Attribute<?> attribute : GroupAttributes.ALL) {
            String text = stored.attributes().get(attribute.name());
            if (text != null
                    && attribute.problem(stored.attributes()).isEmpty()
                    && !attribute.isDefault(stored.attributes())) {
                declared.put(attribute.name(), text);
            }
        }
        for (String choice : GroupChoices.ATTRIBUTES) {
            if (Boolean.parseBoolean(stored.attributes().get(choice))) {
                declared.put(choice, "true");
            }
        }
        GroupSpec spec = new GroupSpec(
                stored.groupName(),
                stored.consumeEnable(),
                stored.consumeBroadcastEnable(),
                stored.retryMaxTimes(),
                stored.consumeMessageOrderly(),
                declared);
        return spec.orderPerKey() ? spec.withOrderPerKey(true) : spec;
    }

    /** The stored attributes as this spec changes them. */
    Map<String, String> attributes(Map<String, String> stored) {
        Map<String, String> changed = new HashMap<>(stored);
        withoutOrderPerKey().forEach((attribute, value) -> {
            if (attribute.equals(GroupAttributes.LANES.name()) && value.equals("false")) {
                changed.replace(attribute, value); // Brokers store no false.
            } else if (!value.isEmpty()) {
                changed.put(attribute, value);
            } else if (attribute.equals(GroupAttributes.TEAM.name())) {
                changed.replace(attribute, ""); // Brokers keep a team that the request leaves out.
            } else if (attribute.equals(GroupAttributes.READ_IN_ZONE.name())) {
                changed.replace(attribute, "false"); // Brokers keep it if the request has no attributes.
            } else {
                changed.remove(attribute);
            }
        });
        // Order per key depends on the setting orderly, and is stored as false only where it was set before.
        if (orderPerKey()) {
            changed.put(ORDER_PER_KEY.name(), "true");
        } else if (attributes.containsKey(ORDER_PER_KEY.name()) || Boolean.FALSE.equals(orderly)) {
            changed.replace(ORDER_PER_KEY.name(), "false");
        }
        return changed;
    }

    /** Returns the default spec: the consumer group may consume and broadcast, and has the default retries and order. */
    public static GroupSpec of(String name) {
        return new GroupSpec(name, /* consumes= */ true, /* broadcasts= */ true, DEFAULT_RETRIES);
    }
}
