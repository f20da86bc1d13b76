package io.triadmq.client.micrometer;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.Tracing;
import io.triadmq.client.jdbc.OutboxStatus;
import io.triadmq.client.route.Settings;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Records sends and listener calls in a Micrometer registry. Pass it to {@code tracing(…)} of producers and consumers. Needs
 * the library {@code io.micrometer:micrometer-core}.
 *
 * <p>Meter names start with {@code triadmq.producer} and {@code triadmq.consumer}, and every meter has the tags {@code
 * group} and {@code topic}. Thread-safe; one instance can serve all clients of an application.
 *
 * <p>Producers have these meters:
 *
 * <ul>
 *   <li>The counter {@code triadmq.producer.messages} counts the messages whose send has ended, with the tag
 *       {@code outcome}: {@code stored}, {@code refused}, {@code unknown} or {@code one_way}. A half message counts as
 *       stored, however it is resolved.
 *   <li>The timer {@code triadmq.producer.latency} has the same tag, and measures the time from the choice of a queue
 *       to the outcome, with all retries.
 *   <li>The summary {@code triadmq.producer.body.size} has the bytes before compression of the messages that got a
 *       queue.
 * </ul>
 *
 * <p>Consumers have these meters:
 *
 * <ul>
 *   <li>The counter {@code triadmq.consumer.messages} counts the messages that a listener or a poll got,
 *       {@code triadmq.consumer.retries} the deliveries of messages that failed before, and
 *       {@code triadmq.consumer.expired} the messages that expired in the consumer before their turn.
 *   <li>The timer {@code triadmq.consumer.message.age} measures the time from the broker's store timestamp to the
 *       delivery, without retries, and so compares two machines' clocks.
 *   <li>The timer {@code triadmq.consumer.calls} measures listener calls, with the outcome {@code success} or
 *       {@code failure}; a poll counts as one instant success per queue.
 * </ul>
 *
 * <p>A meter appears with the first message of its group and topic. The gauges of {@code watchOutbox} have only the tag
 * {@code group}.
 */
public final class MicrometerMetrics implements Tracing {
    private record Key(String group, String topic) {
        Tags tags() {
            return Tags.of("group", group, "topic", topic);
        }
    }

    private final MeterRegistry registry;
    private final Map<Key, ProducerMeters> producers = new ConcurrentHashMap<>();
    private final Map<Key, ConsumerMeters> consumers = new ConcurrentHashMap<>();

    /**
     * Creates metrics whose meters are registered at their first use.
     *
     * @throws IllegalArgumentException if the registry is null
     */
    public MicrometerMetrics(MeterRegistry registry) {
        this.registry = Settings.given("registry", registry);
    }

    /** Records the body's size now, and the outcome and latency when the send ends. */
    @Override
    public Sending sending(Send send, BiConsumer<String, String> properties) {
        return producer(send.group(), send.message()).begin(send.message().body().length);
    }

    /** Counts a refused message, without a latency. */
    @Override
    public void refused(String group, Message message, SendRefusedException refusal) {
        producer(group, message).refusedEarly();
    }

    /** Records nothing, because only the relay has an outcome. */
    @Override
    public void writingToOutbox(Send send, BiConsumer<String, String> properties) {}

    /** Records the attempt as a send. */
    @Override
    public Sending relaying(Send send) {
        return sending(send, (name, value) -> {});
    }

    @Override
    public boolean supportsBatches() {
        return true;
    }

    /** Records the deliveries now, and the call's duration when the listener returns. */
    @Override
    public Consuming consuming(Consumption consumption) {
        return consumer(consumption.group(), consumption.messages().get(0)).begin(consumption.messages());
    }

    @Override
    public void expired(String group, ReceivedMessage message) {
        consumer(group, message).expired();
    }

    /**
     * Registers the gauges {@code triadmq.outbox.rows}, {@code triadmq.outbox.held} and {@code triadmq.outbox.oldest.age}.
     *
     * @param group the value of the tag {@code group}
     * @param status usually {@code producer::outboxTableStatus}; the gauges show NaN while it returns null, and for an unknown count
     */
    public void watchOutbox(String group, Supplier<@Nullable OutboxStatus> status) {
        Settings.given("status", status);
        Tags tags = Tags.of("group", Settings.given("group", group));
        Gauge.builder("triadmq.outbox.rows", () -> valueOf(status.get(), OutboxStatus::rows))
                .description(
                        "Committed messages that the brokers have not stored yet, counted up to 10,000 per database")
                .tags(tags)
                .register(registry);
        Gauge.builder("triadmq.outbox.held", () -> valueOf(status.get(), OutboxStatus::heldRows))
                .description(
                        "Rows that have failed, or wait for a failed row of their key, counted up to 10,000 per database")
                .tags(tags)
                .register(registry);
        TimeGauge.builder(
                        "triadmq.outbox.oldest.age",
                        () -> valueOf(status.get(), known -> known.oldestAge().toMillis()),
                        TimeUnit.MILLISECONDS)
                .description("Time since the oldest row was inserted")
                .tags(tags)
                .register(registry);
    }

    private static double valueOf(@Nullable OutboxStatus status, ToLongFunction<OutboxStatus> figure) {
        long value = status == null ? OutboxStatus.UNKNOWN : figure.applyAsLong(status);
        return value == OutboxStatus.UNKNOWN ? Double.NaN : (double) value;
    }

    private ConsumerMeters consumer(String group, ReceivedMessage message) {
        return consumers.computeIfAbsent(
                new Key(group, message.topic()), absent -> new ConsumerMeters(registry, absent.tags()));
    }

    private ProducerMeters producer(String group, Message message) {
        return producers.computeIfAbsent(
                new Key(group, message.topic()), absent -> new ProducerMeters(registry, absent.tags()));
    }
}
