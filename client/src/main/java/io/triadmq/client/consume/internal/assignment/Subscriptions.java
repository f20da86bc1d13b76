package io.triadmq.client.consume.internal.assignment;

import io.triadmq.client.Filter;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.StartPosition;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.Namespace;
import io.triadmq.client.route.TopicRoute;
import io.triadmq.protocol.body.CheckClientRequest;
import io.triadmq.protocol.body.ConsumeFromWhere;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.ConsumerData;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.body.SubscriptionData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.message.NameRules;
import io.triadmq.protocol.message.TagExpression;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Validates subscriptions, and converts them to the wire format of heartbeats. */
public final class Subscriptions {
    private static final Logger LOG = LoggerFactory.getLogger(Subscriptions.class);

    /** For each of two steps: finding the topic, and asking its broker. */
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(3);

    private Subscriptions() {}

    /**
     * Builds a consumer's entry in a heartbeat.
     *
     * @param topics the filter of each topic
     * @param version the timestamp of the subscriptions
     */
    public static ConsumerData member(
            Namespace namespace,
            String group,
            ConsumeType type,
            MessageModel model,
            StartPosition start,
            Map<String, Filter> topics,
            long version) {
        Set<SubscriptionData> subscriptions = new HashSet<>();
        topics.forEach((topic, filter) -> subscriptions.add(data(namespace.onWire(topic), filter, version)));
        return new ConsumerData(
                namespace.onWire(group),
                type,
                model,
                switch (start.kind()) {
                    case FIRST -> ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET;
                    case LAST -> ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET;
                    case TIME -> ConsumeFromWhere.CONSUME_FROM_TIMESTAMP;
                },
                subscriptions,
                false);
    }

    /** @param version time stamp of the subscription */
    private static SubscriptionData data(String topic, Filter filter, long version) {
        return filter.isSql()
                ? new SubscriptionData(
                        topic, filter.expression(), Set.of(), Set.of(), version, SubscriptionData.SQL92, false)
                : SubscriptionData.ofTags(topic, TagExpression.parse(filter.expression()), version);
    }

    /** @throws IllegalArgumentException when no topic can have this name */
    public static void requireName(String topic) {
        String problem = NameRules.topicProblem(topic);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
    }

    /**
     * Has the brokers validate the SQL92 filters, so that a wrong filter fails at once instead of delivering nothing.
     * Skips unreachable brokers, because a consumer may start before them. Warns of tag filters that look mistyped.
     *
     * @throws IllegalArgumentException if a broker rejects a filter
     */
    public static void check(ClientRuntime runtime, String group, Map<String, Filter> filters) {
        filters.forEach((topic, filter) -> {
            if (filter.isSql()) {
                check(runtime, group, topic, filter);
            } else {
                MistypedTags.warn(group, topic, filter);
            }
        });
    }

    private static void check(ClientRuntime runtime, String group, String topic, Filter filter) {
        try {
            TopicRoute route = runtime.routes().find(topic, CHECK_TIMEOUT.toMillis());
            if (route == null || route.readQueues().isEmpty()) {
                return;
            }
            Namespace namespace = runtime.namespace();
            byte[] question = new CheckClientRequest(
                            runtime.clientId(), namespace.onWire(group), data(namespace.onWire(topic), filter, 0))
                    .toJson();
            Command answer = runtime.calls()
                    .callAndWait(
                            runtime.routes().group(route.readQueues().get(0).brokerName()),
                            () -> Command.request(RequestCode.CHECK_CLIENT_CONFIG)
                                    .withBody(question),
                            CHECK_TIMEOUT);
            if (answer.code() != ResponseCode.SUCCESS) {
                throw new IllegalArgumentException(
                        "topic " + topic + " cannot be filtered by " + filter + ": " + answer.remark());
            }
        } catch (RequestFailedException e) {
            LOG.info("the filter of topic {} could not be checked: {}", topic, e.getMessage());
        }
    }
}
