package io.triadmq.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SendResult;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.protocol.explain.GroupState;
import io.triadmq.protocol.explain.GroupStory;
import io.triadmq.protocol.internal.ExpiryStamp;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.testing.Waiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Measures expiry on real nodes, in real time. */
@Tag("long")
final class ExpiryBarsIT {
    private static final int OFFERS = 1_000;
    private static final Duration LIFE = Duration.ofSeconds(30);

    /** The consumer checks a moment before its listener reads the clock. */
    private static final long TOLERANCE_MILLIS = 50;

    private record Call(ExpiryStamp stamp, long at) {}

    /** The offers are sent during 20 s, in the middle of which the leader is killed. One consumer starts after 20 s, and one after 40 s. */
    @Test
    void offers_areNeverLate_neverExpireEarly_andAreExplained() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(3, Map.of());
                Producer producer = Producer.builder("dispatch")
                        .nameServers(cluster.nameServers())
                        .sendTimeout(LIFE)
                        .build()) {
            cluster.createTopic("Offers", 1);
            MessageQueue queue = producer.queues("Offers").getFirst();
            Map<String, Map<Long, Call>> calls =
                    Map.of("after-20s", new ConcurrentHashMap<>(), "after-40s", new ConcurrentHashMap<>());
            long begin = System.currentTimeMillis();
            List<CompletableFuture<SendResult>> sends = new ArrayList<>();
            for (int i = 0; i < OFFERS; i++) {
                awaitTime(begin + i * 20L);
                sends.add(producer.sendAsync(new Message("Offers", new byte[100]).withTimeToLive(LIFE)));
                if (i == OFFERS / 2) {
                    cluster.killLeader();
                }
            }
            sends.forEach(CompletableFuture::join);
            consumeAll(cluster, "after-20s", Objects.requireNonNull(calls.get("after-20s")));
            awaitTime(begin + 40_000);
            consumeAll(cluster, "after-40s", Objects.requireNonNull(calls.get("after-40s")));

            Map<String, Integer> verdicts = new TreeMap<>();
            cluster.admin().messages().browse("Offers", 0, message -> {
                long offset = message.queueOffset();
                for (GroupStory story : cluster.admin()
                        .stories()
                        .at(queue, offset)
                        .orElseThrow()
                        .groups()) {
                    Map<Long, Call> ofGroup = Objects.requireNonNull(calls.get(story.group()));
                    judge(message, ofGroup, story);
                    verdicts.merge(
                            story.group() + (ofGroup.containsKey(offset) ? " handled " : " left out ") + story.state(),
                            1,
                            Integer::sum);
                }
                return true;
            });
            System.out.println("verdicts: " + verdicts);
            assertEquals(
                    2 * OFFERS,
                    verdicts.values().stream().mapToInt(Integer::intValue).sum());
            assertTrue(verdicts.containsKey("after-40s left out TTL_EXPIRED"), verdicts::toString);
        }
    }

    private static void judge(ReceivedMessage message, Map<Long, Call> calls, GroupStory story) {
        long deadline = message.storeTimestamp() + LIFE.toMillis();
        Call call = calls.get(message.queueOffset());
        if (call == null) {
            long nextCall = calls.entrySet().stream()
                    .filter(each -> each.getKey() > message.queueOffset())
                    .mapToLong(each -> each.getValue().at())
                    .min()
                    .orElseThrow();
            assertTrue(nextCall >= deadline - TOLERANCE_MILLIS, () -> "expired early: " + message);
            assertTrue(
                    Set.of(GroupState.TTL_EXPIRED, GroupState.DONE_OR_EXPIRED).contains(story.state()),
                    story::toString);
        } else {
            assertTrue(call.stamp().readAt() < deadline, () -> "handed out late: " + message);
            assertTrue(call.at() < deadline + TOLERANCE_MILLIS, () -> "called late: " + message);
            assertTrue(Set.of(GroupState.DONE, GroupState.DONE_OR_EXPIRED).contains(story.state()), story::toString);
        }
    }

    private static void consumeAll(EmbeddedCluster cluster, String group, Map<Long, Call> calls) {
        try (var _ = PushConsumer.builder(group)
                .nameServers(cluster.nameServers())
                .subscribe("Offers", "*")
                .startPosition(StartPosition.first())
                .startOrderly(messages -> {
                    long now = System.currentTimeMillis();
                    messages.forEach(message -> calls.put(
                            message.queueOffset(),
                            new Call(
                                    Objects.requireNonNull(ExpiryStamp.parse(message.property(PropertyName.EXPIRY))),
                                    now)));
                    return OrderlyListener.Result.SUCCESS;
                })) {
            Waiter.within(LIFE).until(() -> calls.containsKey(OFFERS - 1L));
        }
    }

    private static void awaitTime(long millis) {
        Waiter.within(Duration.ofMinutes(1)).everyMillis(5).until(() -> System.currentTimeMillis() >= millis);
    }

    /** {@code -Dexpiry.messages} sets the size of the backlog. The shortest of three reads counts, but only the first pass, which no cache helps. */
    @Test
    void liveMessageBehindExpiredOnes_arrivesInATenthOfTheTimeOfReadingThem() throws Exception {
        int count = Integer.getInteger("expiry.messages", 1_000_000);
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1, Map.of())) {
            fill(cluster, "Live", count, null);
            fill(cluster, "WarmUp", 1_000, Duration.ofMillis(1));
            fill(cluster, "Expired", count, Duration.ofMillis(1));
            millisUntil(cluster, "WarmUp", 1_000);
            double reading = Stream.generate(() -> millisUntil(cluster, "Live", count))
                    .limit(3)
                    .min(Double::compare)
                    .orElseThrow();
            double passing = millisUntil(cluster, "Expired", count);

            String result = String.format(
                    Locale.ROOT,
                    "%d messages: read in %.0f ms, passed in %.0f ms, ratio %.3f",
                    count,
                    reading,
                    passing,
                    passing / reading);
            System.out.println(result);
            assertTrue(passing <= reading / 10, result);
        }
    }

    /** Sends messages of 1 KiB in batches of 100, and then one that does not expire. */
    private static void fill(EmbeddedCluster cluster, String topic, int count, @Nullable Duration life) {
        cluster.createTopic(topic, 1);
        try (Producer producer = Producer.builder("dispatch")
                .nameServers(cluster.nameServers())
                .sendTimeout(LIFE)
                .build()) {
            Message message = new Message(topic, new byte[1024]);
            if (life != null) {
                message.withTimeToLive(life);
            }
            for (int sent = 0; sent < count; sent += 100) {
                producer.send(Collections.nCopies(Math.min(100, count - sent), message));
            }
            producer.send(new Message(topic, new byte[1]));
        }
    }

    private static double millisUntil(EmbeddedCluster cluster, String topic, long offset) {
        try (PullConsumer consumer = PullConsumer.builder("reader-" + System.nanoTime())
                .nameServers(cluster.nameServers())
                .startPosition(StartPosition.first())
                .build()) {
            List<MessageQueue> queues = consumer.queues(topic);
            consumer.endOffset(queues.getFirst()); // connects
            long begin = System.nanoTime();
            consumer.assign(queues);
            consumer.seek(queues.getFirst(), 0);
            List<ReceivedMessage> polled;
            do {
                polled = consumer.poll(LIFE);
            } while (polled.getLast().queueOffset() < offset);
            return (System.nanoTime() - begin) / 1e6;
        }
    }
}
