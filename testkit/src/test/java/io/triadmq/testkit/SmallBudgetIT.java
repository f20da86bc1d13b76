package io.triadmq.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.consume.dedup.JdbcDedupStore;
import io.triadmq.client.consume.dedup.OnceListener;
import io.triadmq.client.produce.Producer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs consumers whose backlogs are several times their shared budget for prefetched messages. */
@Timeout(120)
final class SmallBudgetIT {
    private static final String TOPIC = "Orders";
    private static final int MESSAGES = 1_000;
    private static final int KEYS = 20;

    @RegisterExtension
    static final TriadMqExtension MQ = TriadMqExtension.singleBroker();

    @Test
    void batchedConsumerAtABarrier_holdsUpNoOtherConsumer_andThenContinuesInOrder() throws Exception {
        MQ.admin().putTopic(TopicSpec.of(TOPIC, 2).withAttribute("message.type", "FIFO"));
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:small-budget;DB_CLOSE_DELAY=-1");
        JdbcDedupStore marks = new JdbcDedupStore(database, "marks", "billing");
        marks.createTable();
        CountDownLatch auditIsDone = new CountDownLatch(MESSAGES);
        CountDownLatch billingIsDone = new CountDownLatch(MESSAGES);
        Queue<Integer> billed = new ConcurrentLinkedQueue<>();
        OnceListener<?> billing = OnceListener.byMessageId(marks, (message, connection) -> {
            auditIsDone.await();
            billed.add(message.flag());
            billingIsDone.countDown();
        });

        try (Producer producer =
                        Producer.builder("shop").nameServers(MQ.nameServers()).build();
                PushConsumer waiting =
                        consumer("billing").start(billing.batched().orderly())) {
            send(producer, 0, MESSAGES / 2);
            String brokerName =
                    MQ.admin().layouts().of(TOPIC).keySet().iterator().next();
            MQ.admin().layouts().change(TOPIC, Map.of(brokerName, 4), Duration.ZERO);
            send(producer, MESSAGES / 2, MESSAGES);
            try (PushConsumer busy = consumer("audit").startConcurrent(messages -> {
                auditIsDone.countDown();
                return ConcurrentListener.Result.SUCCESS;
            })) {
                billingIsDone.await();
            }
        }

        // A batch that has waited too long rolls back, and its effects run again.
        assertEquals(
                byKey(IntStream.range(0, MESSAGES).boxed()),
                byKey(billed.stream().distinct()));
    }

    private static PushConsumerBuilder consumer(String group) {
        return PushConsumer.builder(group)
                .nameServers(MQ.nameServers())
                .startPosition(StartPosition.first())
                .subscribe(TOPIC, "*")
                .saveInterval(Duration.ofMillis(100))
                .maxTotalBufferedBytes(200_000);
    }

    private static void send(Producer producer, int from, int to) {
        IntStream.range(from, to)
                .mapToObj(number -> producer.sendAsync(
                        new Message(TOPIC, new byte[2_000]).withFlag(number).withShardingKey("key" + number % KEYS)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private static Map<Integer, List<Integer>> byKey(Stream<Integer> numbers) {
        return numbers.collect(Collectors.groupingBy(number -> number % KEYS));
    }
}
