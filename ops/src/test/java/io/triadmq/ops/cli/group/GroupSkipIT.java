package io.triadmq.ops.cli.group;

import static io.triadmq.ops.cli.MonitoredGroup.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.OrderlyListener;
import io.triadmq.client.OrderlyListener.Result;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.ops.cli.OneBrokerFixture;
import io.triadmq.ops.cli.output.ExitCode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Skips for TriadMQ's consumers. A body's first letter is its key, and the listeners fail on bodies that end in "!". */
@Tag("system")
final class GroupSkipIT extends OneBrokerFixture {
    private static final Duration NEVER = Duration.ofHours(1);

    private final List<String> consumed = new CopyOnWriteArrayList<>();
    private final AtomicInteger failures = new AtomicInteger();

    /** Of the topic and of the consumer group. */
    private String name;

    @BeforeEach
    void createTopic(TestInfo test) {
        name = test.getTestMethod().orElseThrow().getName();
        done("topic", "create", name, "--queues", "1");
        consumed.clear();
        failures.set(0);
    }

    private void send(String... bodies) {
        for (String body : bodies) {
            producer.send(message(name, body).withShardingKey(body.substring(0, 1)));
        }
    }

    private PushConsumerBuilder member() {
        return PushConsumer.builder(name)
                .nameServers(cluster.nameServers())
                .startPosition(StartPosition.first())
                .suspendTime(NEVER)
                .subscribe(name, "*");
    }

    private Result listen(List<ReceivedMessage> batch) {
        List<String> bodies = batch.stream().map(GroupSkipIT::text).toList();
        if (bodies.stream().anyMatch(body -> body.endsWith("!"))) {
            failures.incrementAndGet();
            return Result.SUSPEND;
        }
        consumed.addAll(bodies);
        return Result.SUCCESS;
    }

    private static String text(ReceivedMessage message) {
        return new String(message.body(), StandardCharsets.UTF_8);
    }

    private String[] skip(long offset) {
        return new String[] {"group", "skip", name, "--topic", name, "--queue", "0", "--offset", Long.toString(offset)};
    }

    private void assertRefused(long offset, String why) {
        assertEquals(ExitCode.FAILED, cluster.run(skip(offset)), cluster.out());
        assertTrue(cluster.err().contains(why), cluster.err());
    }

    private void await(int failed, String... bodies) throws Exception {
        until(() -> consumed + " and " + failures, () -> failures.get() >= failed && consumed.size() >= bodies.length);
        assertEquals(List.of(bodies), consumed);
    }

    private void assertDeadLetters(String... bodies) throws Exception {
        List<String> letters = new ArrayList<>();
        until(letters::toString, () -> {
            letters.clear();
            admin.deadLetters().browse(name, letter -> letters.add(text(letter)));
            return letters.size() >= bodies.length;
        });
        assertEquals(List.of(bodies), letters);
    }

    @Test
    void blockedQueue_continues_andARepeatSkipsNothingElse() throws Exception {
        send("a0", "a1!", "a2!", "a3");
        try (PushConsumer unused = member().startOrderly(this::listen)) {
            await(1, "a0");
            assertRefused(2, "no orderly listener");
            assertRefused(4, "the queue ends at 4");

            cluster.runUntilDone(skip(1));
            await(2, "a0");
            done(skip(1));
            assertSaid("nothing to skip");
            assertDeadLetters("a1!");

            cluster.runUntilDone(skip(2));
            await(2, "a0", "a3");
        }
        until(
                cluster::out,
                () -> cluster.run("audit", "--action", "message.skip") == ExitCode.OK
                        && cluster.out().contains("Group:" + name));
    }

    @Test
    void failedBatch_losesOnlyTheNamedMessage() throws Exception {
        send("a0", "a1", "a2!", "a3", "a4");
        try (PushConsumer unused = member().batchMessages(5).startOrderly(this::listen)) {
            await(1);

            cluster.runUntilDone(skip(2));

            await(1, "a0", "a1", "a3", "a4");
            assertDeadLetters("a2!");
        }
    }

    @Test
    void blockedKey_continues_andFinishedMessagesOfOtherKeysAreNotRepeated() throws Exception {
        send("a0!", "b1!", "c2", "b3", "a4");
        try (PushConsumer unused = member().keysInParallel().startOrderly(this::listen)) {
            await(2, "c2");

            cluster.runUntilDone(skip(1));
            await(2, "c2", "b3");
        }

        cluster.runUntilDone(skip(0)); // The consumers have stopped.
        try (PushConsumer unused = member().keysInParallel().startOrderly(this::listen)) {
            await(2, "c2", "b3", "a4");
        }
        assertEquals(List.of("c2", "b3", "a4"), consumed);
        assertDeadLetters("b1!", "a0!");
    }

    @Test
    void runningCall_isRefused_andTheOrderDoesNotLinger() throws Exception {
        send("a0!", "a1");
        CountDownLatch entered = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        OrderlyListener hanging = batch -> {
            entered.countDown();
            release.await();
            return listen(batch);
        };
        try (PushConsumer unused = member().suspendTime(Duration.ofMillis(10)).start(hanging)) {
            entered.await();
            assertRefused(0, "is still running");

            release.countDown();
            await(3);
            assertDeadLetters();
        }
    }

    @Test
    void stoppedConsumerGroup_skipsOnlyTheMessageAtItsOffset() throws Exception {
        send("a0", "a1!", "a2");
        try (PushConsumer unused = member().startOrderly(this::listen)) {
            await(1, "a0");
        }

        cluster.runUntilDone(skip(1));
        send("a3");
        assertRefused(3, "is at offset 2");

        try (PushConsumer unused = member().startOrderly(this::listen)) {
            await(1, "a0", "a2", "a3");
        }
        assertDeadLetters("a1!");
    }

    @Test
    void sharedConsumerWithOrderPerKey_isRefusedDuringTheCall_andContinuesAfterTheSkip() throws Exception {
        admin.consumerGroups().put(GroupSpec.of(name).withOrderPerKey(true));
        send("a0!", "a1");
        CountDownLatch entered = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        try (SharedConsumer unused = SharedConsumer.builder(name)
                .nameServers(cluster.nameServers())
                .startPosition(StartPosition.first())
                .subscribe(name, "*")
                .start(message -> {
                    entered.countDown();
                    release.await();
                    return listen(List.of(message)).equals(Result.SUCCESS)
                            ? SharedListener.Result.SUCCESS
                            : SharedListener.Result.later(NEVER);
                })) {
            entered.await();
            assertRefused(0, "is still running");
            assertRefused(1, "only waits for the message at offset 0");
            release.countDown();

            cluster.runUntilDone(skip(0));

            await(1, "a1");
            assertDeadLetters("a0!");
        }
    }
}
