package io.triadmq.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.Message;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;

/** Binlog sync: the changes of each database row reach a replica in order, while different rows proceed in parallel. */
public final class OrderedBinlog {
    private static final String TOPIC = "ExampleBinlog";
    private static final List<String> ROWS = List.of("order-1", "order-2", "order-3");
    private static final List<String> STATES = List.of("created", "paid", "shipped", "delivered");

    private OrderedBinlog() {}

    public static void main(String[] arguments) throws InterruptedException {
        Setup.prepare(TOPIC, 4, "example-replica");

        try (Producer producer = Producer.builder("example-binlog")
                .sendTimeout(Duration.ofSeconds(30))
                .build()) {
            for (String state : STATES) {
                for (String row : ROWS) {
                    // Messages with the same sharding key go to one queue, in the order of their sends.
                    producer.send(new Message(TOPIC, state.getBytes(UTF_8)).withShardingKey(row));
                }
            }
        }

        Map<String, String> replica = new ConcurrentHashMap<>();
        CountDownLatch applied = new CountDownLatch(ROWS.size() * STATES.size());
        // An orderly listener gets one call per queue at a time.
        try (PushConsumer consumer = PushConsumer.builder("example-replica")
                .subscribe(TOPIC, "*")
                .startOrderly(changes -> {
                    for (ReceivedMessage change : changes) {
                        String state = new String(change.body(), UTF_8);
                        replica.merge(change.shardingKey(), state, (before, now) -> before + " -> " + now);
                        applied.countDown();
                    }
                    return OrderlyListener.Result.SUCCESS;
                })) {
            Setup.await(applied);
        }
        ROWS.forEach(row -> System.out.println(row + ": " + replica.get(row)));
    }
}
