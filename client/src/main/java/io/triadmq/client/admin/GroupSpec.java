package io.triadmq.client.admin;

import static io.triadmq.protocol.attribute.GroupAttributes.ORDER_PER_KEY;

import io.triadmq.protocol.attribute.Attribute;
import io.triadmq.protocol.attribute.GroupAttributes;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The desired settings of a consumer group. Immutable.
 *
 * @param name 1 to 255 characters of {@code A-Za-z0-9_-%|}
 * @param consumes whether it may consume
 * @param broadcasts whether its members may use broadcasting
 * @param retries how often a message is retried before it becomes a dead letter
 * @param orderly whether it is a FIFO group, whose gRPC consumers get each queue's messages in order; null keeps the
 *     current setting, which is false for a new consumer group
 */
public record GroupSpec(
        String name,
        boolean consumes,
        boolean broadcasts,
        int retries,
        @Nullable Boolean orderly,
        GroupSpecExtensions extensions) {
    /** The default of a consumer group that is created automatically. */
    public static final int DEFAULT_RETRIES = 16;

    /** Creates a spec without extensions. */
    public GroupSpec(String name, boolean consumes, boolean broadcasts, int retries, @Nullable Boolean orderly) {
        this(name, consumes, broadcasts, retries, orderly, GroupSpecExtensions.NONE);
    }

    /** A spec that keeps the group's {@code orderly} setting. */
    public GroupSpec(String name, boolean consumes, boolean broadcasts, int retries) {
        this(name, consumes, broadcasts, retries, null);
    }

    /** The same spec for a FIFO group, or for a concurrent one. */
    public GroupSpec withOrderly(boolean value) {
        return new GroupSpec(
                name, consumes, broadcasts, retries, value, value ? extensions : extensions.withOrderPerKey(null));
    }

    /**
     * The same spec with or without order per key. With it, {@code SharedConsumer} and the gRPC SDKs get one message of each key at
     * a time, and a failing key blocks no other. Switching it on makes the group a FIFO group; switching it off leaves it one.
     */
    public GroupSpec withOrderPerKey(boolean value) {
        return new GroupSpec(
                name, consumes, broadcasts, retries, value ? Boolean.TRUE : orderly, extensions.withOrderPerKey(value));
    }

    /** Whether the spec asks for order per key. */
    public boolean orderPerKey() {
        return Boolean.TRUE.equals(extensions.getOrderPerKey());
    }

    /** The same spec with the team that owns the consumer group's problems and alerts. An empty name removes the team. */
    public GroupSpec withTeam(String team) {
        Map<String, String> attributes = new HashMap<>(extensions.getAttributes());
        attributes.put(GroupAttributes.TEAM.name(), team);
        return new GroupSpec(name, consumes, broadcasts, retries, orderly, extensions.withAttributes(attributes));
    }

    /** The team that the spec names; empty if it names none. */
    public String team() {
        return GroupAttributes.TEAM.read(extensions.getAttributes());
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
        GroupSpec spec = new GroupSpec(
                stored.groupName(),
                stored.consumeEnable(),
                stored.consumeBroadcastEnable(),
                stored.retryMaxTimes(),
                stored.consumeMessageOrderly(),
                GroupSpecExtensions.NONE.withAttributes(declared));
        return spec.orderPerKey() ? spec.withOrderPerKey(true) : spec;
    }

    /** The stored attributes as this spec changes them. */
    Map<String, String> attributes(Map<String, String> stored) {
        Map<String, String> attributes = new HashMap<>(stored);
        extensions.withOrderPerKey(null).getAttributes().forEach((attribute, value) -> {
            if (!value.isEmpty()) {
                attributes.put(attribute, value);
            } else if (attribute.equals(GroupAttributes.TEAM.name())) {
                attributes.replace(attribute, ""); // Brokers keep a team that the request leaves out.
            } else {
                attributes.remove(attribute);
            }
        });
        // Order per key depends on the setting orderly, and is stored as false only where it was set before.
        if (orderPerKey()) {
            attributes.put(ORDER_PER_KEY.name(), "true");
        } else if (extensions.getOrderPerKey() != null || Boolean.FALSE.equals(orderly)) {
            attributes.replace(ORDER_PER_KEY.name(), "false");
        }
        return attributes;
    }

    /** Returns the default spec: the consumer group may consume and broadcast, and retries 16 times. */
    public static GroupSpec of(String name) {
        return new GroupSpec(name, /* consumes= */ true, /* broadcasts= */ true, DEFAULT_RETRIES);
    }
}
