package io.triadmq.chaos.workload.client;

import io.triadmq.chaos.history.TestBody;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The {@link MessageReceiver} that uses TriadMQ's push consumer in this JVM. */
final class OwnReceiver implements MessageReceiver {
    private static final int THREADS = 4;

    /**
     * An orderly call that starts in the first 10 ms of a period lasts until their end. All members wait at the same moments, so
     * two members with the same queue overlap there.
     */
    private static final long HOLD_MILLIS = 10;

    private static final long PERIOD_MILLIS = 100;

    private final String topic;
    private final Listener listener;
    private final PushConsumer consumer;

    /** @param scratch a broadcasting member saves its offsets below this directory */
    OwnReceiver(String nameServers, ReceiverSpec spec, Path scratch, Listener listener) {
        this.topic = spec.topic();
        this.listener = listener;
        PushConsumerBuilder builder = PushConsumer.builder(spec.group())
                .nameServers(nameServers)
                .subscribe(topic, "*")
                .startPosition(StartPosition.first())
                .threads(THREADS);
        this.consumer = switch (spec.style()) {
            case CONCURRENT -> builder.startConcurrent(this::consume);
            case BROADCAST -> builder.broadcasting(scratch.resolve(spec.name())).startConcurrent(this::consume);
            case ORDERLY -> builder.startOrderly(inOrder(OwnReceiver::queueOf));
            case KEYS_IN_PARALLEL -> builder.keysInParallel().startOrderly(inOrder(OwnReceiver::keyOf));
        };
    }

    private static String queueOf(ReceivedMessage message) {
        return message.queue().brokerName() + ":" + message.queue().queueId();
    }

    /** Messages without a key, such as the workload's probes, are ordered only within their queue. */
    private static String keyOf(ReceivedMessage message) {
        String key = message.shardingKey();
        return key != null ? key : queueOf(message);
    }

    private ConcurrentListener.Result consume(List<ReceivedMessage> messages) {
        messages.forEach(this::report);
        return ConcurrentListener.Result.SUCCESS;
    }

    private OrderlyListener inOrder(Function<ReceivedMessage, String> unit) {
        return messages -> {
            long begin = System.nanoTime();
            messages.forEach(this::report);
            long hold = HOLD_MILLIS - System.currentTimeMillis() % PERIOD_MILLIS;
            if (hold > 0) {
                TimeUnit.MILLISECONDS.sleep(hold);
                listener.held(unit.apply(messages.get(0)), begin, System.nanoTime());
            }
            return OrderlyListener.Result.SUCCESS;
        };
    }

    private void report(ReceivedMessage message) {
        byte[] body = message.body();
        boolean intact = TestBody.isIntact(body);
        listener.received(intact ? TestBody.writer(body) : 0, intact ? TestBody.sequence(body) : 0, intact);
    }

    @Override
    public OptionalInt queues() {
        return OptionalInt.of((int) consumer.assignment().stream()
                .filter(queue -> queue.topic().equals(topic))
                .count());
    }

    @Override
    public void close() {
        consumer.close();
    }
}
