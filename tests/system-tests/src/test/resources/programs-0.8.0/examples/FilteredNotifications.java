package io.triadmq.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Filter;
import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** Decoupling: the shop publishes each event once, and the SMS and e-mail services each select their own events. */
public final class FilteredNotifications {
    private static final String TOPIC = "ExampleOrderEvents";

    private FilteredNotifications() {}

    public static void main(String[] arguments) throws InterruptedException {
        Setup.prepare(TOPIC, 1, "example-sms", "example-email");

        try (Producer producer = Producer.builder("example-shop")
                .sendTimeout(Duration.ofSeconds(30))
                .build()) {
            producer.send(event("order-1", "paid", 20));
            producer.send(event("order-2", "paid", 900));
            producer.send(event("order-1", "shipped", 20));
            producer.send(event("order-2", "refunded", 900));
        }

        // The broker applies the filters, so a service never downloads the other events.
        CountDownLatch notified = new CountDownLatch(3);
        try (PushConsumer sms = PushConsumer.builder("example-sms")
                        .subscribe(TOPIC, Filter.tags("shipped"))
                        .start(notifier("SMS", notified));
                PushConsumer email = PushConsumer.builder("example-email")
                        .subscribe(TOPIC, Filter.sql("amount >= 500"))
                        .start(notifier("e-mail", notified))) {
            Setup.await(notified);
        }
    }

    private static Message event(String order, String tag, int amount) {
        return new Message(TOPIC, tag, order.getBytes(UTF_8)).putUserProperty("amount", Integer.toString(amount));
    }

    private static ConcurrentListener notifier(String channel, CountDownLatch notified) {
        return events -> {
            for (ReceivedMessage event : events) {
                System.out.println(channel + ": " + new String(event.body(), UTF_8) + " " + event.tag());
                notified.countDown();
            }
            return ConcurrentListener.Result.SUCCESS;
        };
    }
}
