package io.triadmq.broker.service.catalog.setting;

import io.triadmq.protocol.attribute.Attribute;
import io.triadmq.protocol.attribute.GroupAttributes;
import io.triadmq.protocol.attribute.TopicAttributes;
import io.triadmq.protocol.internal.GroupChoices;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Declares how the broker treats one field of RocketMQ's settings. {@link #ALL} has a row for every field and attribute
 * of consumer groups and topics, and for every field of the gRPC SDKs' Settings.
 *
 * <p>Some fields of a consumer group need more than their row. {@code consumeMessageOrderly} orders gRPC and POP
 * consumers, while a pull consumer chooses by its listener. {@code retryMaxTimes} applies unless a remoting consumer
 * sets its own limit; a new negative number is refused, and only a stored one counts as 0. {@code retryQueueNums}
 * applies when the retry topic is created; with 0, RocketMQ drops failed messages, and TriadMQ retries them.
 *
 * <p>Of the SDKs' settings, a {@code client_type} of a pull or lite consumer is refused. With {@code backoff_policy}, a
 * producer keeps its own attempts and exponential pauses. The broker, not the SDK, checks a message's type. The SDK
 * sends {@code request_timeout} as the deadline of each call, and tools show the language and the version of
 * {@code user_agent}.
 *
 * @param harmless a pattern of the values that ask for what the broker does anyway
 * @param instead what happens with any other value
 */
public record SettingSupport(Scope scope, String name, Treatment treatment, String harmless, String instead) {
    public enum Scope {
        GROUP,
        GROUP_ATTRIBUTE,
        TOPIC,
        TOPIC_ATTRIBUTE,
        SDK
    }

    public enum Treatment {
        /** The broker obeys the value, or refuses it. */
        HONOURED,
        /** The value has no effect. The broker logs a warning, and raises a condition. */
        CONDITION,
        /** The value has no effect, and no delivery depends on it. The broker logs a warning. */
        LOGGED,
        /** The field describes the client, and asks for nothing. */
        DESCRIPTIVE
    }

    private static final String NO_LITE = "there are no lite topics";
    private static final String NO_UNITS = "there is no unit mode";

    public static final List<SettingSupport> ALL = Stream.of(
                    honoured(Scope.GROUP, "groupName consumeEnable consumeBroadcastEnable consumeMessageOrderly"),
                    honoured(Scope.GROUP, "groupRetryPolicy notifyConsumerIdsChangedEnable attributes"),
                    condition(Scope.GROUP, "retryMaxTimes", "[0-9]+", "a negative number counts as 0"),
                    condition(Scope.GROUP, "retryQueueNums", "[1-9][0-9]*", "failed messages are retried in 1 queue"),
                    condition(Scope.GROUP, "brokerId", "0", "consumers read from the leader"),
                    condition(Scope.GROUP, "whichBrokerWhenConsumeSlowly", "1", "the leader chooses the follower"),
                    condition(Scope.GROUP, "consumeTimeoutMinute", "15", "the consumer's own timeout applies"),
                    logged(Scope.GROUP, "consumeFromMinEnable", "true", "the consumer chooses where it starts"),
                    logged(Scope.GROUP, "groupSysFlag", "0", "the flag is not stored"),
                    logged(Scope.GROUP, "subscriptionDataSet", "\\[]", "the consumers' subscriptions are used"),
                    declared(Scope.GROUP_ATTRIBUTE, GroupAttributes.ALL),
                    honoured(Scope.GROUP_ATTRIBUTE, String.join(" ", GroupChoices.ATTRIBUTES)),
                    condition(
                            Scope.GROUP_ATTRIBUTE, "priority.factor", "100", "the highest priority always comes first"),
                    condition(
                            Scope.GROUP_ATTRIBUTE,
                            "lite.bind.topic lite.sub.model lite.sub.wildcard lite.sub.client.quota"
                                    + " lite.sub.client.max.event.cnt lite.sub.reset.offset.exclusive"
                                    + " lite.sub.reset.offset.unsubscribe",
                            "",
                            NO_LITE),
                    honoured(Scope.TOPIC, "topicName readQueueNums writeQueueNums perm order attributes"),
                    logged(Scope.TOPIC, "topicFilterType", "SINGLE_TAG", "a message has one tag"),
                    condition(Scope.TOPIC, "topicSysFlag", "0", NO_UNITS),
                    declared(Scope.TOPIC_ATTRIBUTE, TopicAttributes.ALL),
                    condition(Scope.TOPIC_ATTRIBUTE, "queue.type", "SimpleCQ", "each message of a batch is indexed"),
                    condition(Scope.TOPIC_ATTRIBUTE, "lite.topic.expiration", "-1", NO_LITE),
                    honoured(Scope.SDK, "client_type access_point request_timeout publishing.topics"),
                    honoured(Scope.SDK, "subscription.group subscription.subscriptions"),
                    honoured(Scope.SDK, "user_agent.language user_agent.version"),
                    rows(
                            Scope.SDK,
                            "user_agent.platform user_agent.hostname client_properties",
                            Treatment.DESCRIPTIVE,
                            "",
                            ""),
                    condition(
                            Scope.SDK,
                            "subscription.fifo",
                            "false",
                            "the consumer group decides; by default, only message groups and FIFO topics keep the order"),
                    logged(Scope.SDK, "backoff_policy", "", "the consumer group's retry policy applies"),
                    logged(Scope.SDK, "publishing.max_body_size", "", "maxMessageSize applies"),
                    honoured(Scope.SDK, "publishing.validate_message_type"),
                    logged(
                            Scope.SDK,
                            "subscription.receive_batch_size",
                            "0",
                            "a response has at most 256 messages for a SimpleConsumer, and 32 for a PushConsumer"),
                    logged(Scope.SDK, "subscription.long_polling_timeout", "", "a receive waits at most 20 s"),
                    logged(
                            Scope.SDK,
                            "subscription.lite_subscription_quota subscription.max_lite_topic_size",
                            "0",
                            NO_LITE),
                    logged(Scope.SDK, "metric.on metric.endpoints", "", "the broker collects no client metrics"))
            .flatMap(List::stream)
            .toList();

    private static List<SettingSupport> declared(Scope scope, List<Attribute<?>> attributes) {
        return attributes.stream()
                .map(attribute -> new SettingSupport(scope, attribute.name(), Treatment.HONOURED, "", ""))
                .toList();
    }

    private static List<SettingSupport> honoured(Scope scope, String names) {
        return rows(scope, names, Treatment.HONOURED, "", "");
    }

    private static List<SettingSupport> condition(Scope scope, String names, String harmless, String instead) {
        return rows(scope, names, Treatment.CONDITION, harmless, instead);
    }

    private static List<SettingSupport> logged(Scope scope, String names, String harmless, String instead) {
        return rows(scope, names, Treatment.LOGGED, harmless, instead);
    }

    private static List<SettingSupport> rows(
            Scope scope, String names, Treatment treatment, String harmless, String instead) {
        return Stream.of(names.split(" "))
                .map(name -> new SettingSupport(scope, name, treatment, harmless, instead))
                .toList();
    }

    public static List<SettingSupport> of(Scope scope) {
        return ALL.stream().filter(row -> row.scope == scope).toList();
    }

    /** The row of an attribute, also of an unknown one. */
    static SettingSupport ofAttribute(Scope scope, String name) {
        return of(scope).stream()
                .filter(row -> row.name.equals(name))
                .findFirst()
                .orElseGet(
                        () -> new SettingSupport(scope, name, Treatment.CONDITION, "", "there is no such attribute"));
    }

    /** Names the setting if this value has no effect. */
    public Optional<String> warning(String value) {
        return instead.isEmpty() || value.isEmpty() || value.equals(harmless) || value.matches(harmless)
                ? Optional.empty()
                : Optional.of(name + "=" + value + " has no effect: " + instead);
    }
}
