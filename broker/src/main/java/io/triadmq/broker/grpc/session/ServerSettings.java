package io.triadmq.broker.grpc.session;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.CustomizedBackoff;
import apache.rocketmq.v2.ExponentialBackoff;
import apache.rocketmq.v2.Metric;
import apache.rocketmq.v2.RetryPolicy;
import apache.rocketmq.v2.Settings;
import io.triadmq.broker.grpc.base.SdkProfile;
import io.triadmq.broker.grpc.base.SdkTrait;
import io.triadmq.broker.service.catalog.setting.IgnoredRetryPolicies;
import io.triadmq.broker.service.catalog.setting.IgnoredSettings;
import io.triadmq.broker.service.catalog.setting.RetryBackoff;
import io.triadmq.broker.service.catalog.setting.SettingSupport;
import io.triadmq.broker.service.messaging.pop.DeliveryPolicies;
import io.triadmq.broker.service.messaging.pop.DeliveryPolicy;
import io.triadmq.broker.service.messaging.pop.DeliveryPolicy.Asked;
import io.triadmq.broker.service.upkeep.condition.NodeConditions;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.protocol.message.DelayLevels;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.OptionalDouble;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Completes a client's Settings with the values that the server decides. An SDK does not start without them. */
public final class ServerSettings {
    private static final int RECEIVE_BATCH_SIZE = 32;
    private static final Duration LONG_POLL = Duration.ofSeconds(20);

    /** An SDK repeats its Settings every 5 minutes. */
    private static final Duration WARNING_LIFETIME = Duration.ofMinutes(6);

    /** A producer pauses only after TOO_MANY_REQUESTS. It accepts no other kind of policy. */
    private static final RetryPolicy PRODUCER_BACKOFF = RetryPolicy.newBuilder()
            .setMaxAttempts(3)
            .setExponentialBackoff(exponential(Duration.ofMillis(10), Duration.ofSeconds(1), 2))
            .build();

    private final int maxBodyBytes;
    private final GroupTable groups;
    private final Function<String, @Nullable TopicSettings> topics;
    private final DeliveryPolicies policies;
    private final Supplier<DelayLevels> levels;
    private final NodeConditions conditions;

    public ServerSettings(
            int maxBodyBytes,
            GroupTable groups,
            Function<String, @Nullable TopicSettings> topics,
            DeliveryPolicies policies,
            Supplier<DelayLevels> levels,
            NodeConditions conditions) {
        this.conditions = conditions;
        this.maxBodyBytes = maxBodyBytes;
        this.groups = groups;
        this.topics = topics;
        this.policies = policies;
        this.levels = levels;
    }

    /** @param accepted false for a refused client, which must not learn the consumer group's configuration */
    Settings answer(Settings client, boolean accepted) {
        Settings.Builder answer =
                client.toBuilder().setMetric(Metric.newBuilder().setOn(false));
        if (client.hasSubscription()) {
            String name = client.getSubscription().getGroup().getName();
            GroupSettings stored = accepted ? groups.get(name) : null;
            GroupSettings group = stored == null ? GroupSettings.defaults(name) : stored;
            int batch = client.getSubscription().getReceiveBatchSize();
            var poll = client.getSubscription().getLongPollingTimeout();
            boolean shorter = poll.getSeconds() > 0 && poll.getSeconds() < LONG_POLL.toSeconds();
            // A PushConsumer decides once whether it is FIFO, and a refused one may get its right later.
            boolean fifo = !accepted || group.consumeMessageOrderly();
            answer.getSubscriptionBuilder()
                    .setFifo(fifo)
                    .setReceiveBatchSize(batch > 0 ? Math.min(batch, RECEIVE_BATCH_SIZE) : RECEIVE_BATCH_SIZE)
                    .setLongPollingTimeout(shorter ? poll : duration(LONG_POLL))
                    .clearLiteSubscriptionQuota()
                    .clearMaxLiteTopicSize();
            answer.setBackoffPolicy(consumerBackoff(group, retryLimit(group, fifo, client), client));
        } else {
            answer.getPublishingBuilder().setMaxBodySize(maxBodyBytes).setValidateMessageType(false);
            answer.setBackoffPolicy(producerBackoff(client.getBackoffPolicy()));
        }
        return answer.build();
    }

    /**
     * Warns about the client's values that the answer has replaced.
     *
     * @param first false for the repeated Settings of a stream, which are not logged again
     */
    void warn(Settings client, Settings answer, String clientId, boolean first) {
        warn(client, ReplacedSettings.of(client, answer, SettingSupport.Treatment.CONDITION), "gRPC");
        if (first) {
            IgnoredSettings.log(
                    "gRPC client " + clientId, ReplacedSettings.of(client, answer, SettingSupport.Treatment.LOGGED));
        }
    }

    private void warn(Settings client, List<String> warnings, String kind) {
        if (!warnings.isEmpty()) {
            String group = client.getSubscription().getGroup().getName();
            conditions.report(
                    IgnoredSettings.condition(kind + " consumers of " + group, warnings)
                            .withConsumerGroup(group),
                    WARNING_LIFETIME);
        }
    }

    /** Keeps a producer's own number of attempts, and its own pauses if it has any. */
    private static RetryPolicy producerBackoff(RetryPolicy own) {
        RetryPolicy.Builder policy = PRODUCER_BACKOFF.toBuilder();
        if (own.getMaxAttempts() > 0) {
            policy.setMaxAttempts(own.getMaxAttempts());
        }
        if (!own.getExponentialBackoff().getInitial().equals(duration(Duration.ZERO))) {
            policy.setExponentialBackoff(own.getExponentialBackoff());
        }
        return policy.build();
    }

    /** A FIFO PushConsumer counts its own attempts, with one limit for all its topics. So it gets the highest of their limits. */
    private int retryLimit(GroupSettings group, boolean fifo, Settings client) {
        Asked asked = Asked.of(fifo, /* grpc= */ true);
        return client.getSubscription().getSubscriptionsList().stream()
                .map(entry -> policies.of(group, topics.apply(entry.getTopic().getName()), asked))
                .mapToInt(DeliveryPolicy::retryLimit)
                .max()
                .orElseGet(() -> policies.of(group, null, asked).retryLimit());
    }

    /** The pauses are the consumer group's, or else the delay levels. */
    private RetryPolicy consumerBackoff(GroupSettings group, int retryLimit, Settings client) {
        if (client.getClientType() == ClientType.SIMPLE_CONSUMER) {
            warn(client, IgnoredRetryPolicies.warnings(group), "simple gRPC");
        }
        SdkProfile sdk = SdkProfile.of(client.getUserAgent());
        RetryBackoff own = RetryBackoff.of(group);
        List<Duration> pauses = (own == null ? new RetryBackoff(levels.get().delays()) : own).pauses();
        RetryPolicy.Builder policy =
                RetryPolicy.newBuilder().setMaxAttempts((int) Math.min(Integer.MAX_VALUE, retryLimit + 1L));
        if (!sdk.has(SdkTrait.EXPONENTIAL_BACKOFF_ONLY)) {
            return policy.setCustomizedBackoff(CustomizedBackoff.newBuilder()
                            .addAllNext(pauses.stream()
                                    .map(ServerSettings::duration)
                                    .toList()))
                    .build();
        }
        OptionalDouble growth = own == null ? OptionalDouble.empty() : own.growth();
        if (own != null
                && !own.isRocketMqDefault()
                && growth.isEmpty()
                && client.getClientType() == ClientType.PUSH_CONSUMER) {
            warn(
                    client,
                    List.of("the SDK takes only an exponential groupRetryPolicy, so it doubles the shortest pause"),
                    "Node");
        }
        int scale = sdk.has(SdkTrait.READS_SECONDS_AS_MILLIS) ? 1000 : 1;
        Duration shortest = pauses.stream()
                .filter(pause -> !pause.isZero())
                .min(Duration::compareTo)
                .orElse(Duration.ZERO);
        return policy.setExponentialBackoff(exponential(
                        shortest.multipliedBy(scale), Collections.max(pauses).multipliedBy(scale), growth.orElse(2)))
                .build();
    }

    private static ExponentialBackoff exponential(Duration initial, Duration max, double multiplier) {
        return ExponentialBackoff.newBuilder()
                .setInitial(duration(initial))
                .setMax(duration(max))
                .setMultiplier((float) multiplier)
                .build();
    }

    private static com.google.protobuf.Duration duration(Duration time) {
        return com.google.protobuf.Duration.newBuilder()
                .setSeconds(time.toSeconds())
                .setNanos(time.toNanosPart())
                .build();
    }
}
