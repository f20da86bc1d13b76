package io.triadmq.client.consume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.internal.fetch.ReadAheadBudget;
import io.triadmq.client.testing.FakeCluster;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests consumers under the JVM's budget for prefetched messages. */
final class TotalBufferTest extends PushConsumerFixture {
    private static final int BODY_BYTES = 10_000;
    private static final long BUDGET = 400_000;
    private static final MessageQueue FIRST_QUEUE = new MessageQueue(TOPIC, FakeCluster.GROUP, 0);

    /** Gives each message a sharding key of its own, and a body that does not compress. */
    private void storeLarge(int count, int queues) {
        byte[] body = new byte[BODY_BYTES];
        new Random(1).nextBytes(body);
        IntStream.range(0, count)
                .mapToObj(i -> producer.sendAsync(
                        new Message(TOPIC, body).withShardingKey("key" + i),
                        new MessageQueue(TOPIC, FakeCluster.GROUP, i % queues)))
                .toList()
                .forEach(send -> send.join());
    }

    private PullConsumerBuilder polling(String group) {
        return PullConsumer.builder(group).nameServers(cluster.nameServers());
    }

    private static List<MessageQueue> queuesOf(String topic, int count) {
        return IntStream.range(0, count)
                .mapToObj(id -> new MessageQueue(topic, FakeCluster.GROUP, id))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void busyConsumer_usesAllItsThreads_besideAPausedConsumerAndIdleQueues(boolean keysInParallel) {
        int threads = 20;
        storeLarge(400, QUEUES);
        cluster.createTopic("quiet", 1_000);
        CountDownLatch allThreadsWork = new CountDownLatch(threads);
        try (PullConsumer idle = polling("idle").maxTotalBufferedBytes(BUDGET).build();
                PullConsumer paused =
                        polling("paused").maxTotalBufferedBytes(BUDGET).build()) {
            idle.assign(queuesOf("quiet", 1_000));
            await(() -> idle.assignment().stream().allMatch(queue -> idle.position(queue) == 0));
            paused.assign(queuesOf(TOPIC, QUEUES));
            paused.pause(paused.assignment());
            await(() -> cluster.pulledBytes("paused") > BUDGET / 4);
            PushConsumerBuilder busy = builder().threads(threads).maxTotalBufferedBytes(BUDGET);
            ConcurrentListener listener = messages -> {
                allThreadsWork.countDown();
                allThreadsWork.await();
                return take(messages);
            };
            try (PushConsumer consumer = keysInParallel
                    ? busy.keysInParallel().startOrderly(messages -> {
                        listener.consume(messages);
                        return OrderlyListener.Result.SUCCESS;
                    })
                    : busy.start(listener)) {
                await(() -> received.size() == 400);
            }
            assertTrue(cluster.pulledBytes("paused") <= BUDGET, cluster.pulledBytes("paused") + " bytes");
        }
    }

    /** The budget holds one batch for each queue of the batch listeners. */
    @ParameterizedTest
    @ValueSource(ints = {0, 20})
    void batchListener_getsFullBatches_whenOtherConsumersHaveUsedUpTheBudget(int otherBatchQueues) {
        storeLarge(40, 1);
        long budget = 10 * BUDGET;
        List<ReadAheadBudget.Share> others = IntStream.range(0, 100)
                .mapToObj(i -> i < otherBatchQueues
                        ? ReadAheadBudget.ofThisProcess().newBatchShare(budget)
                        : ReadAheadBudget.ofThisProcess().newShare(budget))
                .toList();
        others.forEach(ReadAheadBudget.Share::open);
        others.get(0).update(budget);
        List<Integer> batchSizes = new CopyOnWriteArrayList<>();
        try (PushConsumer consumer = builder()
                .maxTotalBufferedBytes(budget)
                .batchMessages(10)
                .pullBatch(10, 512 << 10)
                .startConcurrent(messages -> {
                    batchSizes.add(messages.size());
                    return take(messages);
                })) {
            await(() -> received.size() == 40);
            assertEquals(List.of(10, 10, 10, 10), batchSizes);
        } finally {
            others.forEach(ReadAheadBudget.Share::close);
        }
    }

    @Test
    void failingMessageBeyondTheBudget_blocksOnlyItsKey() {
        storeLarge(4, 1);
        try (PushConsumer consumer = builder()
                .maxTotalBufferedBytes(1)
                .keysInParallel()
                .startOrderly(messages -> {
                    if (messages.get(0).queueOffset() == 0) {
                        return OrderlyListener.Result.SUSPEND;
                    }
                    received.addAll(messages);
                    return OrderlyListener.Result.SUCCESS;
                })) {
            await(() -> received.size() == 3);
        }
    }

    @Test
    void failingKeysThatFillTheBudget_blockNoOtherKey() {
        long failing = 3 * BUDGET / 2 / BODY_BYTES;
        storeLarge(100, 1);
        try (PushConsumer consumer = builder()
                .maxTotalBufferedBytes(BUDGET)
                .keysInParallel()
                .startOrderly(messages -> {
                    if (messages.get(0).queueOffset() < failing) {
                        return OrderlyListener.Result.SUSPEND;
                    }
                    received.addAll(messages);
                    return OrderlyListener.Result.SUCCESS;
                })) {
            await(() -> received.size() == 100 - failing);
        }
    }

    @Test
    void orderlyConsumer_readsNoFurtherAheadThanTheBudget() {
        storeLarge(400, QUEUES);
        AtomicInteger farAhead = new AtomicInteger();
        try (PushConsumer consumer = builder().maxTotalBufferedBytes(BUDGET).startOrderly(messages -> {
            long pulled = cluster.pulledBytes("g");
            received.addAll(messages);
            if (pulled - (long) received.size() * messages.get(0).storeSize() > 2 * BUDGET) {
                farAhead.incrementAndGet();
            }
            return OrderlyListener.Result.SUCCESS;
        })) {
            await(() -> received.size() == 400);
            assertEquals(0, farAhead.get());
        }
    }

    @Test
    void exhaustedBudget_sparesAnExplicitLimit_andHoldsOthersUntilItHasRoom() {
        storeLarge(50, 1);
        long backlog = 50L * BODY_BYTES;
        List<ReadAheadBudget.Share> others = Stream.generate(
                        () -> ReadAheadBudget.ofThisProcess().newShare(1))
                .limit(100_000)
                .toList();
        others.forEach(ReadAheadBudget.Share::open);
        others.get(0).update(ReadAheadBudget.defaultBytes());
        try (PullConsumer byDefault = polling("default").build();
                PullConsumer explicit =
                        polling("explicit").maxBufferedBytes(2 * backlog).build()) {
            byDefault.assign(List.of(FIRST_QUEUE));
            await(() -> cluster.pulledBytes("default") > 0);
            explicit.assign(List.of(FIRST_QUEUE));
            await(() -> cluster.pulledBytes("explicit") > backlog);
            assertTrue(cluster.pulledBytes("default") < backlog / 10);

            others.forEach(ReadAheadBudget.Share::close);
            await(() -> cluster.pulledBytes("default") > backlog);
        } finally {
            others.forEach(ReadAheadBudget.Share::close);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"poll", "seek", "revocation", "reset", "close"})
    void bytes_returnToTheBudget(String event) {
        storeLarge(100, 1);
        ReadAheadBudget.Share probe = ReadAheadBudget.ofThisProcess().newShare(BUDGET);
        PullConsumer consumer =
                polling("g").maxTotalBufferedBytes(BUDGET).maxPollMessages(1).build();
        try (consumer) {
            consumer.assign(List.of(FIRST_QUEUE));
            await(() -> probe.update(0) < BUDGET / 2);
            switch (event) {
                case "poll" ->
                    await(() -> consumer.poll(Duration.ZERO).stream().anyMatch(message -> message.queueOffset() == 99));
                case "seek" -> consumer.seek(FIRST_QUEUE, 100);
                case "revocation" -> consumer.assign(List.of());
                case "reset" -> {
                    cluster.resetOffset("g", TOPIC, 0, 100);
                    await(() -> consumer.poll(Duration.ZERO).isEmpty() && consumer.position(FIRST_QUEUE) == 100);
                }
                default -> consumer.close();
            }
            await(() -> probe.update(0) > BUDGET * 3 / 4);
        }
    }

    @Test
    void sharedConsumerBeyondTheBudget_leasesOnlyForFreeThreads() {
        storeLarge(40, 1);
        AtomicInteger mostLeased = new AtomicInteger();
        try (SharedConsumer consumer = SharedConsumer.builder("g")
                .nameServers(cluster.nameServers())
                .startPosition(StartPosition.first())
                .subscribe(TOPIC, "*")
                .threads(1)
                .takeBatch(8)
                .maxTotalBufferedBytes(1)
                .start(message -> {
                    mostLeased.accumulateAndGet(cluster.taken("g", TOPIC, 0), Math::max);
                    received.add(message);
                    return SharedListener.Result.SUCCESS;
                })) {
            await(() -> received.size() == 40);
            assertEquals(8, mostLeased.get());
        }
    }
}
