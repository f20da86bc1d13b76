package io.triadmq.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.Message;
import io.triadmq.client.SendResult;
import io.triadmq.client.SharedListener;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.produce.Producer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;

/**
 * Peak shaving: the topic absorbs a burst of purchases, and three workers process them at their own pace. The workers share
 * messages, not queues, so one queue is enough for all of them.
 */
public final class SharedFlashSale {
    private static final String TOPIC = "ExampleFlashSale";
    private static final String GROUP = "example-checkout";
    private static final int PURCHASES = 60;

    private final Map<String, Integer> handled = new ConcurrentHashMap<>();
    private final CountDownLatch waiting = new CountDownLatch(PURCHASES);

    private SharedFlashSale() {}

    public static void main(String[] arguments) throws InterruptedException {
        Setup.prepare(TOPIC, 1, GROUP);

        SharedFlashSale sale = new SharedFlashSale();
        try (SharedConsumer first = sale.worker("worker-1");
                SharedConsumer second = sale.worker("worker-2");
                SharedConsumer third = sale.worker("worker-3");
                Producer producer = Producer.builder("example-storefront")
                        .sendTimeout(Duration.ofSeconds(30))
                        .build()) {
            List<CompletableFuture<SendResult>> burst = new ArrayList<>();
            for (int i = 0; i < PURCHASES; i++) {
                burst.add(producer.sendAsync(new Message(TOPIC, ("purchase-" + i).getBytes(UTF_8))));
            }
            burst.forEach(CompletableFuture::join);
            System.out.println(PURCHASES + " purchases accepted, " + sale.waiting.getCount() + " still waiting");
            Setup.await(sale.waiting);
        }
        new TreeMap<>(sale.handled).forEach((worker, count) -> System.out.println(worker + " handled " + count));
    }

    private SharedConsumer worker(String name) {
        return SharedConsumer.builder(GROUP)
                .subscribe(TOPIC, "*")
                .threads(1)
                .takeBatch(1) // a slow worker should not hold messages that an idle one could take
                .start(purchase -> {
                    Thread.sleep(50); // the slow checkout
                    handled.merge(name, 1, Integer::sum);
                    waiting.countDown();
                    return SharedListener.Result.SUCCESS;
                });
    }
}
