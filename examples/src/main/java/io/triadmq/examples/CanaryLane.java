package io.triadmq.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** A canary: the new version of the billing service gets the test orders, and production gets only the real ones. */
public final class CanaryLane {
    private static final String TOPIC = "ExampleLaneOrders";

    private CanaryLane() {}

    public static void main(String[] arguments) throws InterruptedException {
        Setup.prepare(TOPIC, 1, "example-billing");
        try (Admin admin = new Admin(Duration.ofSeconds(30))) {
            admin.consumerGroups().put(GroupSpec.of("example-billing-test").asLaneOf("example-billing", "test"));
        }

        CountDownLatch billed = new CountDownLatch(3);
        try (Producer producer = Producer.builder("example-shop")
                        .sendTimeout(Duration.ofSeconds(30))
                        .build();
                PushConsumer production = PushConsumer.builder("example-billing")
                        .subscribe(TOPIC, "*")
                        .start(biller("production", billed));
                PushConsumer canary = PushConsumer.builder("example-billing-test")
                        .lane("test")
                        .subscribe(TOPIC, "*")
                        .start(biller("canary", billed))) {
            producer.send(new Message(TOPIC, "order-1".getBytes(UTF_8)));
            producer.send(new Message(TOPIC, "order-2".getBytes(UTF_8)).withLane("test"));
            producer.send(new Message(TOPIC, "order-3".getBytes(UTF_8)));
            Setup.await(billed);
        }
    }

    private static ConcurrentListener biller(String version, CountDownLatch billed) {
        return orders -> {
            for (ReceivedMessage order : orders) {
                System.out.println(version + " bills " + new String(order.body(), UTF_8));
                billed.countDown();
            }
            return ConcurrentListener.Result.SUCCESS;
        };
    }
}
