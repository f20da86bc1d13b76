package io.triadmq.broker.service.catalog.topic;

import static io.triadmq.protocol.attribute.GroupAttributes.ORDER_PER_KEY;
import static io.triadmq.protocol.attribute.GroupAttributes.TEAM;

import io.triadmq.broker.service.catalog.setting.RetryBackoff;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.protocol.attribute.Attribute;
import io.triadmq.protocol.attribute.GroupAttributes;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.internal.GroupChoices;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.protocol.message.NameRules;
import io.triadmq.protocol.message.SystemTopic;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Validates the names and settings of consumer groups. Every method throws {@link RefusedException} for an invalid value. */
public final class GroupValidator {
    private static final int MAX_RETRY_QUEUES = 1024;

    /** The attributes that stay if a request leaves them out, as mqadmin and older programs do. */
    private static final List<Attribute<?>> KEPT =
            List.of(TEAM, GroupAttributes.LANE_OF, GroupAttributes.LANE, GroupAttributes.LANES);

    private GroupValidator() {}

    /** The rules that need no other consumer group. The catalog's owner checks the rest. */
    private static void checkLane(String group, Map<String, String> attributes) {
        String parent = GroupAttributes.LANE_OF.read(attributes);
        if (parent.isEmpty() != GroupAttributes.LANE.read(attributes).isEmpty()) {
            throw RefusedException.invalid(
                    "a lane needs both --lane-of and --lane (the attributes lane.of and lane.name)");
        }
        if (parent.equals(group)) {
            throw RefusedException.invalid("consumer group " + group + " cannot be its own lane");
        }
        if (!parent.isEmpty() && GroupAttributes.LANES.read(attributes)) {
            throw RefusedException.invalid("consumer group " + group + " is a lane, and a lane cannot have lanes");
        }
        if (SystemTopic.TOOL_GROUPS.contains(parent)
                || (SystemTopic.TOOL_GROUPS.contains(group)
                        && (!parent.isEmpty() || GroupAttributes.LANES.read(attributes)))) {
            throw RefusedException.invalid("the consumer groups of tools can neither have lanes nor be lanes");
        }
    }

    public static void checkName(String group) {
        // "Old" means the length limit of RocketMQ 4's clients, 255. The broker allows it for new consumer groups too.
        String problem = NameRules.oldGroupProblem(group);
        if (problem != null) {
            throw RefusedException.invalid(problem);
        }
    }

    /**
     * Returns the settings to store.
     *
     * @param before the current settings; null for a new consumer group
     */
    public static GroupSettings checked(@Nullable GroupSettings before, SubscriptionGroupConfig config) {
        checkName(config.groupName());
        if (config.retryQueueNums() < 0 || config.retryQueueNums() > MAX_RETRY_QUEUES) {
            throw RefusedException.invalid(
                    "retryQueueNums is " + config.retryQueueNums() + ", expected 0 to " + MAX_RETRY_QUEUES);
        }
        if (config.retryMaxTimes() < 0 && (before == null || before.retryMaxTimes() != config.retryMaxTimes())) {
            throw RefusedException.invalid("retryMaxTimes is " + config.retryMaxTimes()
                    + ", which would allow no retry; expected 0 or more, and " + Integer.MAX_VALUE + " for no limit");
        }
        JsonNode retryPolicy = config.groupRetryPolicy() == null ? null : JsonMappers.tree(config.groupRetryPolicy());
        // Check the policy only if it changes. Earlier releases stored policies without validation, and tools send the
        // stored policy back with every update. A malformed old policy must not block a change of another setting.
        if (retryPolicy != null && (before == null || !retryPolicy.toString().equals(before.retryPolicy()))) {
            String problem = RetryBackoff.problemOf(retryPolicy);
            if (problem != null) {
                throw RefusedException.invalid(problem);
            }
        }
        Map<String, String> attributes = attributes(before, config.attributes());
        // mqadmin sends no attributes when it changes other settings. That must not switch off the order per key.
        if (before != null
                && before.ordersPerKey()
                && config.consumeMessageOrderly()
                && config.attributes().isEmpty()) {
            attributes.put(ORDER_PER_KEY.name(), "true");
        }
        if (before != null && config.attributes().isEmpty() && GroupAttributes.READ_IN_ZONE.read(before.attributes())) {
            attributes.put(GroupAttributes.READ_IN_ZONE.name(), "true"); // nor the reads in the consumer's zone
        }
        for (Attribute<?> attribute : attributesToCheck(before, attributes)) {
            attribute.problem(attributes).ifPresent(problem -> {
                throw RefusedException.invalid(problem);
            });
        }
        checkLane(config.groupName(), attributes);
        boolean orderly = config.consumeMessageOrderly() || ORDER_PER_KEY.read(attributes);
        // A recorded choice ends with its value, or it would return when mqadmin next sends its default.
        if (orderly) {
            attributes.remove(GroupChoices.UNORDERED);
        }
        if (config.retryMaxTimes() != GroupChoices.DEFAULT_RETRIES) {
            attributes.remove(GroupChoices.RETRIES);
        }
        return new GroupSettings(
                config.groupName(),
                config.consumeEnable(),
                config.consumeFromMinEnable(),
                config.consumeBroadcastEnable(),
                orderly,
                config.retryQueueNums(),
                config.retryMaxTimes(),
                config.consumeTimeoutMinute(),
                config.notifyConsumerIdsChangedEnable(),
                retryPolicy == null ? null : retryPolicy.toString(),
                config.brokerId(),
                config.whichBrokerWhenConsumeSlowly(),
                attributes);
    }

    /** An older release stores an unknown attribute with any value, which must not block a change of another setting. */
    private static List<Attribute<?>> attributesToCheck(@Nullable GroupSettings before, Map<String, String> wanted) {
        Map<String, String> stored = before == null ? Map.of() : before.attributes();
        return GroupAttributes.ALL.stream()
                .filter(attribute -> !attribute.isCheckedOnlyWhenSet()
                        || !Objects.equals(stored.get(attribute.name()), wanted.get(attribute.name())))
                .toList();
    }

    /**
     * RocketMQ's tools send changes, {@code +name} and {@code -name}. Names without a sign replace all attributes except the
     * {@link #KEPT} ones. Only {@code -name} or an empty value removes those.
     */
    private static Map<String, String> attributes(@Nullable GroupSettings before, Map<String, String> given) {
        Map<String, String> attributes = new HashMap<>();
        if (before != null && given.keySet().stream().anyMatch(name -> name.startsWith("+") || name.startsWith("-"))) {
            apply(before.attributes(), attributes);
            GroupChoices.ATTRIBUTES.forEach(attributes::remove); // such a request replaces both settings
        }
        for (Attribute<?> kept : KEPT) {
            String value = before == null ? null : before.attributes().get(kept.name());
            if (value != null) {
                attributes.put(kept.name(), value);
            }
        }
        apply(given, attributes);
        KEPT.forEach(kept -> attributes.remove(kept.name(), ""));
        attributes.remove(GroupAttributes.LANES.name(), "false");
        return attributes;
    }

    private static void apply(Map<String, String> changes, Map<String, String> attributes) {
        // Sorted, so that a name without a sign wins. The method requested relies on that.
        new TreeMap<>(changes).forEach((name, value) -> {
            if (name.startsWith("-")) {
                attributes.remove(name.substring(1));
            } else {
                attributes.put(name.startsWith("+") ? name.substring(1) : name, value);
            }
        });
    }

    /** The value that a request sets; empty if it sets none. RocketMQ's tools put a plus before the name. */
    public static String requested(SubscriptionGroupConfig config, Attribute<?> attribute) {
        Map<String, String> given = config.attributes();
        return given.getOrDefault(attribute.name(), given.getOrDefault("+" + attribute.name(), ""));
    }

    /** The refusal to delete a consumer group, or to switch its lanes off. */
    public static RefusedException stillHasLanes(String group, Collection<String> lanes) {
        return RefusedException.invalid(
                "consumer group " + group + " still has lanes; first delete " + String.join(", ", lanes));
    }
}
