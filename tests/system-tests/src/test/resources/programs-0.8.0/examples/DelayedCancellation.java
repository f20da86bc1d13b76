package io.triadmq.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SendResult;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** Timeouts: a delayed message cancels an unpaid order, and a payment recalls that message. */
public final class DelayedCancellation {
    private static final String TOPIC = "ExampleOrderTimeouts";

    private DelayedCancellation() {}

    public static void main(String[] arguments) throws InterruptedException {
        Setup.prepare(TOPIC, 1, "example-canceller");

        CountDownLatch cancelled = new CountDownLatch(1);
        try (Producer producer = Producer.builder("example-orders")
                        .sendTimeout(Duration.ofSeconds(30))
                        .build();
                PushConsumer consumer = PushConsumer.builder("example-canceller")
                        .subscribe(TOPIC, "*")
                        .startConcurrent(messages -> {
                            for (ReceivedMessage message : messages) {
                                long waited = System.currentTimeMillis() - message.bornTimestamp();
                                System.out.println(
                                        new String(message.body(), UTF_8) + " is cancelled after " + waited + " ms");
                                cancelled.countDown();
                            }
                            return ConcurrentListener.Result.SUCCESS;
                        })) {
            SendResult first = producer.send(timeout("order-1", Duration.ofMinutes(30)));
            producer.send(timeout("order-2", Duration.ofSeconds(2)));

            System.out.println("order-1 is paid; its timeout is recalled: " + producer.recall(first));
            Setup.await(cancelled);
        }
    }

    private static Message timeout(String order, Duration delay) {
        System.out.println(order + " must be paid within " + delay.toSeconds() + " s");
        return new Message(TOPIC, order.getBytes(UTF_8)).withDelay(delay);
    }
}
