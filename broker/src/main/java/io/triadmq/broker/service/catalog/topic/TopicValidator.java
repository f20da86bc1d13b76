package io.triadmq.broker.service.catalog.topic;

import io.triadmq.broker.service.catalog.setting.SettingSupport;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.protocol.attribute.Attribute;
import io.triadmq.protocol.attribute.TopicAttributes;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.message.NameRules;
import io.triadmq.protocol.message.SystemTopic;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Validates topic names and settings. Every method throws {@link RefusedException} for an invalid value. */
public final class TopicValidator {
    /** Each queue costs a row and a cache entry on every node. */
    public static final int MAX_QUEUES = 16_384;

    /** The attributes of RocketMQ 5.5 and TriadMQ's own. */
    private static final Set<String> ATTRIBUTES = SettingSupport.of(SettingSupport.Scope.TOPIC_ATTRIBUTE).stream()
            .map(SettingSupport::name)
            .collect(Collectors.toUnmodifiableSet());

    private TopicValidator() {}

    /**
     * Returns a topic's settings after a requested change.
     *
     * @param before the current settings; null for a new topic
     * @param config the new settings. Its attributes are changes: {@code +name} or {@code name} sets one, {@code -name} removes it
     * @param logHours the retention time of the log
     */
    public static TopicSettings changed(@Nullable TopicSettings before, TopicConfig config, long logHours) {
        TopicSettings settings = changed(before, config);
        BrokerGroupLimits.checkReserveTime(settings, logHours);
        return settings;
    }

    /** As {@link #changed(TopicSettings, TopicConfig, long)}, with only the rules that are the same in every broker group. */
    public static TopicSettings changed(@Nullable TopicSettings before, TopicConfig config) {
        String problem = NameRules.topicProblem(config.topicName());
        if (problem != null) {
            throw RefusedException.invalid(problem);
        }
        checkQueues("readQueueNums", config.readQueueNums());
        // Check only a changed count. It is 0 in a broker group from which the topic's keys have been moved away.
        if (before == null || before.writeQueues() != config.writeQueueNums()) {
            checkQueues("writeQueueNums", config.writeQueueNums());
        }
        if (config.perm() < 0 || config.perm() > 7) {
            throw RefusedException.invalid("perm is " + config.perm() + ", expected 0 to 7 (4 read, 2 write)");
        }
        TopicSettings settings = new TopicSettings(
                0,
                config.topicName(),
                config.readQueueNums(),
                config.writeQueueNums(),
                config.perm(),
                config.topicSysFlag(),
                config.order(),
                changed(before == null ? Map.of() : before.attributes(), config.attributes()));
        for (Attribute<?> attribute : TopicAttributes.ALL) {
            if (!attribute.isCheckedOnlyWhenSet() && attribute.limitingSetting().isEmpty()) {
                checkValue(attribute, settings.attributes());
            }
        }
        BrokerGroupLimits.checkTimeToLive(settings);
        checkMayHaveTeam(settings);
        return settings;
    }

    private static void checkMayHaveTeam(TopicSettings topic) {
        if (!TopicAttributes.TEAM.isDefault(topic.attributes())) {
            SystemTopic.consumerGroupOf(topic.name()).ifPresent(group -> {
                throw RefusedException.invalid(
                        "topic " + topic.name() + " has the team of consumer group " + group + "; set the team there");
            });
        }
    }

    private static void checkQueues(String field, int queues) {
        if (queues < 1 || queues > MAX_QUEUES) {
            throw RefusedException.invalid(field + " is " + queues + ", expected 1 to " + MAX_QUEUES);
        }
    }

    private static Map<String, String> changed(Map<String, String> before, Map<String, String> changes) {
        Map<String, String> attributes = new HashMap<>(before);
        changes.forEach((name, value) -> {
            if (name.startsWith("-")) {
                attributes.remove(name.substring(1));
            } else {
                String attribute = known(name.startsWith("+") ? name.substring(1) : name);
                TopicAttributes.ALL.stream()
                        .filter(Attribute::isCheckedOnlyWhenSet)
                        .forEach(declared -> checkValue(declared, Map.of(attribute, value)));
                attributes.put(attribute, value);
            }
        });
        attributes.remove(TopicAttributes.TEAM.name(), "");
        attributes.remove(TopicAttributes.TIME_TO_LIVE.name(), "off");
        return attributes;
    }

    private static void checkValue(Attribute<?> attribute, Map<String, String> attributes) {
        attribute.problem(attributes).ifPresent(problem -> {
            throw RefusedException.invalid("attribute " + problem);
        });
    }

    /** Refuses unknown attributes, as RocketMQ does: a misspelled name would silently have no effect. */
    private static String known(String attribute) {
        if (!ATTRIBUTES.contains(attribute)) {
            throw RefusedException.invalid("there is no topic attribute '" + attribute + "', only "
                    + ATTRIBUTES.stream().sorted().collect(Collectors.joining(", ")));
        }
        return attribute;
    }

    /** Refuses a change to a topic that the system relies on. */
    public static void checkNotReserved(String topic) {
        if (SystemTopic.isForbiddenForSends(topic) || topic.equals(SystemTopic.TEMPLATE)) {
            throw RefusedException.invalid("The topic[" + topic + "] is conflict with system reserved words.");
        }
    }

    /** Refuses a name that producers may not send to. */
    public static void checkSendable(String topic) {
        String problem = NameRules.topicProblem(topic);
        if (problem != null) {
            throw new RefusedException(Cause.INVALID_PARAMETER, problem);
        }
        if (SystemTopic.isForbiddenForSends(topic)) {
            throw new RefusedException(
                    Cause.FORBIDDEN, "the topic[" + topic + "] is conflict with system reserved words.");
        }
    }
}
