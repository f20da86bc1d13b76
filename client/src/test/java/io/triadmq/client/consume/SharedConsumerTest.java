package io.triadmq.client.consume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.testing.FakeCluster;
import io.triadmq.client.testing.FakeNode;
import io.triadmq.protocol.command.RequestCode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests shared (POP) consumers under lost requests and responses. {@code OwnSharedConsumerIT} tests them against real
 * brokers.
 */
@Timeout(60)
class SharedConsumerTest {
    private static final String TOPIC = "jobs";

    private FakeCluster cluster;
    private final List<ReceivedMessage> received = new CopyOnWriteArrayList<>();

    @BeforeEach
    void start() throws Exception {
        cluster = new FakeCluster(3);
        cluster.createTopic(TOPIC, 1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private SharedConsumerBuilder builder() {
        return SharedConsumer.builder("g")
                .nameServers(cluster.nameServers())
                .startPosition(StartPosition.first())
                .invisibleTime(Duration.ofSeconds(1))
                .subscribe(TOPIC, "*");
    }

    /** For tests in which no lease may end, even if the machine stalls. */
    private SharedConsumerBuilder withLongLeases() {
        return builder().invisibleTime(Duration.ofSeconds(30));
    }

    /** For tests of renewals, which begin when half of the lease is left. */
    private SharedConsumerBuilder withRenewedLeases() {
        return builder().invisibleTime(Duration.ofSeconds(3));
    }

    private void send(int count) {
        try (Producer producer =
                Producer.builder("p").nameServers(cluster.nameServers()).build()) {
            for (int i = 0; i < count; i++) {
                producer.send(new Message(TOPIC, new byte[] {(byte) i}), Duration.ofSeconds(20));
            }
        }
    }

    private SharedListener.Result take(ReceivedMessage message) {
        received.add(message);
        return SharedListener.Result.SUCCESS;
    }

    @Test
    void attemptId_isRepeatedAfterALostResponse_andThenReplaced() {
        send(2);
        List<String> attempts = new CopyOnWriteArrayList<>();
        for (int node = 0; node < 3; node++) {
            cluster.node(node)
                    .loseAnswersOf(request -> request.code() == RequestCode.POP_MESSAGE
                            && TOPIC.equals(request.fields().get("topic"))
                            && attempts.add(request.fields().required("attemptId"))
                            && attempts.size() == 1);
        }
        try (SharedConsumer consumer = withLongLeases().takeBatch(1).start(this::take)) {
            await(() -> !received.isEmpty()
                    && attempts.stream().distinct().count() > 1
                    && attempts.lastIndexOf(attempts.get(0)) > 0);
        }
        assertEquals(1, received.get(0).queueOffset());
    }

    @Test
    void acknowledgementWithoutAnswer_isRepeated() {
        send(1);
        AtomicInteger lost = new AtomicInteger();
        cluster.leaderNode()
                .loseAnswersOf(request -> request.code() == RequestCode.ACK_MESSAGE && lost.getAndIncrement() == 0);
        try (SharedConsumer consumer = withLongLeases().start(this::take)) {
            await(() -> acknowledgements() == 2);
        }
        assertEquals(1, received.size());
    }

    @Test
    void nextLease_doesNotWaitForAcknowledgements_untilAsManyAreInFlightAsTheConsumerHolds() {
        send(10);
        FakeNode leader = cluster.leaderNode();
        leader.answerLate(RequestCode.ACK_MESSAGE);
        try (SharedConsumer consumer = withLongLeases().threads(1).takeBatch(2).start(this::take)) {
            await(() -> acknowledgements() >= 6);
            assertEquals(6, received.size());

            leader.giveLateAnswers();
            await(() -> received.size() == 10);
        }
    }

    @Test
    void messagesInALostAnswer_comeWhenTheirTimeIsUp() {
        send(3);
        AtomicInteger lost = new AtomicInteger();
        cluster.leaderNode()
                .loseAnswersOf(request -> request.code() == RequestCode.POP_MESSAGE
                        && TOPIC.equals(request.fields().get("topic"))
                        && lost.getAndIncrement() == 0);
        try (SharedConsumer consumer = builder().start(this::take)) {
            await(() -> received.size() == 3);
        }
        assertEquals(
                List.of(1, 1, 1),
                received.stream().map(ReceivedMessage::reconsumeTimes).toList());
    }

    /** This happens when the leader dies just after it has renewed the lease. */
    @Test
    void messageWhoseRenewalHasNoAnswer_isAcknowledgedAllTheSame() {
        send(1);
        AtomicInteger lost = new AtomicInteger();
        cluster.leaderNode()
                .loseAnswersOf(request ->
                        request.code() == RequestCode.CHANGE_MESSAGE_INVISIBLETIME && lost.getAndIncrement() == 0);
        SharedListener slow = message -> {
            received.add(message);
            await(() -> cluster.leaderNode().seen(RequestCode.CHANGE_MESSAGE_INVISIBLETIME) >= 3);
            return SharedListener.Result.SUCCESS;
        };
        try (SharedConsumer consumer = withRenewedLeases().start(slow)) {
            await(() -> acknowledgements() == 1);
            send(1);
            await(() -> received.size() == 2);
        }
        assertEquals(
                List.of(0L, 1L),
                received.stream().map(ReceivedMessage::queueOffset).toList());
    }

    @Test
    void messageThatTakesLong_staysWithItsMember_andIsAcknowledged() {
        send(1);
        CountDownLatch end = new CountDownLatch(1);
        SharedListener slow = message -> {
            received.add(message);
            end.await();
            return SharedListener.Result.SUCCESS;
        };
        try (SharedConsumer busy = withRenewedLeases().start(slow)) {
            await(() -> received.size() == 1);
            try (SharedConsumer idle = builder().start(this::take)) {
                await(() -> cluster.leaderNode().seen(RequestCode.CHANGE_MESSAGE_INVISIBLETIME) >= 3);
                end.countDown();
                await(() -> acknowledgements() == 1);
            }
        }
        try (SharedConsumer heir = builder().start(this::take)) {
            send(1);
            await(() -> received.size() == 2);
        }
        assertEquals(
                List.of(0L, 1L),
                received.stream().map(ReceivedMessage::queueOffset).toList());
    }

    @Test
    void messageThatWaitsTooLongForAThread_isLeftToOthers_asIfItHadNotBeenTaken() {
        send(2);
        CountDownLatch end = new CountDownLatch(1);
        SharedListener hanging = message -> {
            end.await();
            return SharedListener.Result.SUCCESS;
        };
        SharedConsumerBuilder impatient = builder()
                .threads(1)
                .takeBatch(1)
                .invisibleTime(Duration.ofSeconds(4))
                .consumeTimeout(Duration.ofMillis(100));
        try (SharedConsumer busy = impatient.start(hanging)) {
            // The lease of the message in the hung listener is not renewed either.
            await(() -> cluster.leaderNode().seen(RequestCode.CHANGE_MESSAGE_INVISIBLETIME) >= 1);
            try (SharedConsumer other = builder().start(this::take)) {
                await(() -> received.stream()
                        .anyMatch(message -> message.queueOffset() == 1 && message.reconsumeTimes() == 0));
            }
            end.countDown();
        }
    }

    @Test
    void messageThatAnotherMemberHasConsumedMeanwhile_isNoDeadLetter() {
        send(1);
        SharedListener late = message -> {
            received.add(message);
            await(() -> acknowledgements() == 1);
            return SharedListener.Result.DEAD_LETTER;
        };
        try (SharedConsumer slow =
                builder().threads(1).consumeTimeout(Duration.ofMillis(100)).start(late)) {
            await(() -> received.size() == 1);
            slow.suspend(); // or it might get the message again itself
            try (SharedConsumer other = builder().start(this::take)) {
                await(() -> received.size() == 2);
            }
        }
        assertEquals(
                0,
                IntStream.range(0, 3)
                        .map(node -> cluster.node(node).seen(RequestCode.CONSUMER_SEND_MSG_BACK))
                        .sum());
    }

    @Test
    void messageThatComesWhenItsMemberLeaves_isLeftToOthers_asIfItHadNotBeenTaken() throws Exception {
        send(1);
        FakeNode leader = cluster.leaderNode();
        leader.answerLate(RequestCode.POP_MESSAGE);
        int farewells = leader.seen(RequestCode.UNREGISTER_CLIENT);
        SharedConsumer leaving = withLongLeases().start(this::take);
        await(() -> cluster.taken("g", TOPIC, 0) == 1);
        Thread closing = new Thread(leaving::close);
        closing.start();
        await(() -> leader.seen(RequestCode.UNREGISTER_CLIENT) > farewells);
        cluster.timerAfter(100, leader::giveLateAnswers);
        closing.join();
        assertEquals(List.of(), received);
        try (SharedConsumer heir = builder().start(this::take)) {
            await(() -> received.size() == 1);
        }
        assertEquals(0, received.get(0).reconsumeTimes());
    }

    @Test
    void secondClose_returnsWhenTheFirstHasFinished() throws Exception {
        send(1);
        CountDownLatch end = new CountDownLatch(1);
        SharedListener slow = message -> {
            received.add(message);
            end.await();
            return SharedListener.Result.SUCCESS;
        };
        SharedConsumer consumer = withLongLeases().start(slow);
        await(() -> received.size() == 1);
        AtomicInteger acknowledged = new AtomicInteger();
        Runnable close = () -> {
            consumer.close();
            acknowledged.addAndGet(acknowledgements());
        };
        List<Thread> closing = List.of(new Thread(close), new Thread(close));
        closing.forEach(Thread::start);
        await(() -> closing.stream().allMatch(SharedConsumerTest::waitsOrHasEnded));
        end.countDown();
        for (Thread each : closing) {
            each.join();
        }
        assertEquals(2, acknowledged.get());
    }

    @Test
    void suspendedMember_leavesMessagesToOthers_untilItGoesOn() {
        List<ReceivedMessage> others = new CopyOnWriteArrayList<>();
        SharedListener other = message -> {
            others.add(message);
            return SharedListener.Result.SUCCESS;
        };
        try (SharedConsumer consumer = withLongLeases().start(this::take)) {
            consumer.suspend();
            try (SharedConsumer second = withLongLeases().start(other)) {
                send(20);
                await(() -> others.size() == 20);
            }
            assertEquals(List.of(), received);
            consumer.resume();
            send(1);
            await(() -> received.size() == 1);
        }
        assertTrue(others.stream().allMatch(message -> message.reconsumeTimes() == 0));
    }

    private static boolean waitsOrHasEnded(Thread thread) {
        return switch (thread.getState()) {
            case WAITING, TIMED_WAITING, TERMINATED -> true;
            default -> false;
        };
    }

    private int acknowledgements() {
        return IntStream.range(0, 3)
                .map(node -> cluster.node(node).seen(RequestCode.ACK_MESSAGE))
                .sum();
    }

    @Test
    void settingsThatCannotWork_areRefused() {
        assertThrows(IllegalArgumentException.class, () -> builder().invisibleTime(Duration.ofMillis(999)));
        assertThrows(IllegalArgumentException.class, () -> SharedListener.Result.later(Duration.ofDays(4)));
        IllegalArgumentException nothing = assertThrows(
                IllegalArgumentException.class,
                () -> SharedConsumer.builder("g").start(this::take));
        assertTrue(nothing.getMessage().contains("subscribe"), nothing.getMessage());
    }

    private static void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) { // bounded by the test's timeout, which interrupts it
            assertFalse(Thread.currentThread().isInterrupted(), "waited in vain");
            LockSupport.parkNanos(1_000_000);
        }
    }

    @Test
    void callThatOutlastsClose_keepsItsLease_andIsAcknowledged() {
        send(1);
        CountDownLatch release = new CountDownLatch(1);
        try (SharedConsumer consumer = withLongLeases()
                .closeTimeout(Duration.ofMillis(1))
                .start(message -> {
                    received.add(message);
                    release.await();
                    return SharedListener.Result.SUCCESS;
                })) {
            await(() -> received.size() == 1);
        }

        assertEquals(1, cluster.taken("g", TOPIC, 0));
        release.countDown();
        await(() -> acknowledgements() > 0);
    }
}
