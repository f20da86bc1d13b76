package io.triadmq.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.SendResult;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/** Log collection: an agent ships lines in atomic batches, and an indexer takes many lines in each call. */
public final class BatchedLogs {
    private static final String TOPIC = "ExampleLogs";
    private static final int BATCHES = 5;
    private static final int LINES_PER_BATCH = 100;

    private BatchedLogs() {}

    public static void main(String[] arguments) throws InterruptedException {
        Setup.prepare(TOPIC, 2, "example-indexer");

        try (Producer producer = Producer.builder("example-log-agent")
                .sendTimeout(Duration.ofSeconds(30))
                .build()) {
            for (int batch = 0; batch < BATCHES; batch++) {
                List<Message> lines = new ArrayList<>();
                for (int line = 0; line < LINES_PER_BATCH; line++) {
                    lines.add(new Message(TOPIC, ("GET /items/" + line + " 200").getBytes(UTF_8)));
                }
                // The broker stores all of them next to each other in one queue, or none.
                List<SendResult> stored = producer.send(lines);
                SendResult first = stored.get(0);
                System.out.println("stored " + stored.size() + " lines in queue "
                        + first.messageQueue().queueId() + " from offset " + first.queueOffset());
            }
        }

        AtomicInteger indexed = new AtomicInteger();
        AtomicInteger calls = new AtomicInteger();
        CountDownLatch missing = new CountDownLatch(BATCHES * LINES_PER_BATCH);
        try (PushConsumer consumer = PushConsumer.builder("example-indexer")
                .subscribe(TOPIC, "*")
                .batchMessages(32)
                .startConcurrent(lines -> {
                    indexed.addAndGet(lines.size()); // one bulk insert in a real indexer
                    calls.incrementAndGet();
                    lines.forEach(line -> missing.countDown());
                    return ConcurrentListener.Result.SUCCESS;
                })) {
            Setup.await(missing);
        }
        System.out.println("indexed " + indexed + " lines in " + calls + " calls");
    }
}
