package io.triadmq.client.micrometer;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.Tracing;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The meters of one consumer group and topic. */
final class ConsumerMeters {
    private final MeterRegistry registry;
    private final Counter delivered;
    private final Counter retried;
    private final Counter expired;
    private final Timer age;
    private final Timer successes;
    private final Timer failures;

    ConsumerMeters(MeterRegistry registry, Tags tags) {
        this.registry = registry;
        this.delivered = Counter.builder("triadmq.consumer.messages")
                .description("Messages delivered to a listener or returned by a poll")
                .tags(tags)
                .register(registry);
        this.retried = Counter.builder("triadmq.consumer.retries")
                .description("Deliveries of messages that failed before")
                .tags(tags)
                .register(registry);
        this.expired = Counter.builder("triadmq.consumer.expired")
                .description("Messages that expired in the consumer, before a listener or a poll got them")
                .tags(tags)
                .register(registry);
        this.age = Timer.builder("triadmq.consumer.message.age")
                .description("Time from the broker's store timestamp to the delivery, without retries")
                .tags(tags)
                .register(registry);
        this.successes = calls(registry, tags.and("outcome", "success"));
        this.failures = calls(registry, tags.and("outcome", "failure"));
    }

    private static Timer calls(MeterRegistry registry, Tags tags) {
        return Timer.builder("triadmq.consumer.calls")
                .description("Duration of listener calls")
                .tags(tags)
                .register(registry);
    }

    void expired() {
        expired.increment();
    }

    Tracing.Consuming begin(List<ReceivedMessage> messages) {
        long now = registry.config().clock().wallTime();
        for (ReceivedMessage message : messages) {
            if (message.reconsumeTimes() > 0) {
                retried.increment();
            } else {
                // The broker's clock may be ahead, and a timer drops negative values.
                age.record(Math.max(0, now - message.storeTimestamp()), TimeUnit.MILLISECONDS);
            }
        }
        delivered.increment(messages.size());
        Timer.Sample sample = Timer.start(registry);
        return consumed -> sample.stop(consumed ? successes : failures);
    }
}
