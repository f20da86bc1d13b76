package io.triadmq.broker.service.messaging.pop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.service.messaging.consume.YoungQueues;
import io.triadmq.broker.service.messaging.pull.ReadGate;
import io.triadmq.broker.service.messaging.pull.Selection;
import io.triadmq.broker.service.upkeep.retention.RetentionService;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.entry.LeaseCommand;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.LeaseId;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.testing.MemoryCommitLog;
import io.triadmq.broker.testing.Records;
import io.triadmq.broker.testing.TestClock;
import io.triadmq.broker.testing.TestReplica;
import io.triadmq.broker.testing.TestRetention;
import io.triadmq.protocol.message.StoredMessage;
import io.triadmq.testing.Waiter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how retention treats leased POP messages, on one replica with a manual clock. */
final class HeldMessagesTest {
    private static final String GROUP = "g";

    /** The hour in which retention deletes expired segments. */
    private static final Instant START = Instant.parse("2026-05-01T04:00:00Z");

    private volatile Instant now = START;
    private final MemoryCommitLog.Stored stored = new MemoryCommitLog.Stored();
    private TestReplica replica;
    private LeaseChooser chooser;
    private RetentionService retention;
    private TestRetention assembled;
    private QueueId queue;
    private QueueId dead;
    private long popTime;
    private GroupSettings settings = GroupSettings.defaults(GROUP);

    private final Clock clock = new TestClock(() -> now);

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        replica = TestReplica.start(directory, stored, clock::millis);
        queue = new QueueId(replica.createTopic("orders", 1), 0);
        dead = new QueueId(replica.createTopic("%DLQ%" + GROUP, 1), 0);
        Replica whole = replica.replica();
        ReplicaState state = replica.state();
        assembled = new TestRetention(replica, clock, () -> 0.1);
        chooser = new TestPops(
                        whole,
                        new YoungQueues(
                                state.index(), () -> whole.log().status().endPosition(), 0),
                        assembled.deadLetters,
                        Runnable::run)
                .chooser;
        retention = assembled.service;
        assembled.timers.start();
    }

    @AfterEach
    void stop() {
        assembled.close();
        replica.close();
    }

    /** Seals a segment, advances the clock by a day, and runs retention. */
    private void nextDay() throws Exception {
        replica.send(Records.request("orders", queue, null, 0, "another day"));
        TestRetention.appendGarbage(replica);
        stored.seal(now);
        now = now.plus(Duration.ofDays(1));
        for (int i = 0; i < 4; i++) {
            retention.check();
            awaitOldDeadLetters();
        }
    }

    /** Waits until the timer thread has rewritten the dead letters of old records. */
    private void awaitOldDeadLetters() {
        Waiter.within(Duration.ofSeconds(30))
                .everyMillis(1)
                .until("a dead letter", () -> replica.state().timers().count(1) <= 0);
    }

    private List<StoredMessage> take(int max, Duration invisible) throws Exception {
        ValidatedPop validated = new ValidatedPop(
                settings,
                Objects.requireNonNull(replica.state().topics().get("orders")),
                0,
                max,
                invisible.toMillis(),
                false,
                false,
                DeliveryPolicy.of(settings, DeliveryPolicy.TopicKind.PLAIN, DeliveryPolicy.Asked.NOTHING),
                "",
                Selection.ALL,
                null,
                ReadGate.OPEN,
                AttemptLimit.NONE);
        popTime = Math.max(popTime + 1, replica.replica().logClock().millis());
        Offer offer = chooser.take(validated, queue, popTime, max, () -> true);
        return offer == null
                ? List.of()
                : StoredMessage.decodeAll(
                        offer.popBatch().get(30, TimeUnit.SECONDS).records());
    }

    private static List<String> bodies(List<StoredMessage> messages) {
        return messages.stream()
                .map(message -> new String(message.storedBody(), StandardCharsets.UTF_8))
                .toList();
    }

    private long minPosition() {
        return replica.replica().log().minPosition();
    }

    @Test
    void heldMessage_outlivesTheLogThatItWasIn_andComesAgainAsItWas() throws Exception {
        replica.send(Records.request("orders", queue, null, 7, "first", "second", "third"));
        List<StoredMessage> first = take(3, Duration.ofDays(3));
        assertEquals(List.of("first", "second", "third"), bodies(first));
        replica.propose(new LeaseCommand.FinishMessages(GROUP, List.of(new LeaseId(queue, 1, popTime))));

        for (int day = 0; day < 5; day++) {
            nextDay();
            assertTrue(replica.replica().log().segments().size() <= 5, "the log grows, day " + day);
        }
        assertTrue(minPosition() > first.get(2).position(), "their segment is gone");
        assertNull(replica.state().index().get(queue, 0));

        List<StoredMessage> again = take(2, Duration.ofDays(3));
        assertEquals(List.of("first", "third"), bodies(again));
        for (StoredMessage message : again) {
            StoredMessage before = first.get((int) message.queueOffset());
            assertEquals(before.position(), message.position());
            assertEquals(before.storeTimestamp(), message.storeTimestamp());
            assertEquals(1, message.reconsumeTimes());
        }
        // Retention later deletes the segment of the copies too.
        long before = minPosition();
        for (int day = 0; day < 5; day++) {
            nextDay();
        }
        assertTrue(minPosition() > before);
        assertEquals(List.of("first", "third"), bodies(take(2, Duration.ofDays(3))));

        CommandResult result = replica.propose(new LeaseCommand.FinishMessages(
                GROUP, List.of(new LeaseId(queue, 0, popTime), new LeaseId(queue, 2, popTime))));
        assertEquals(new CommandResult.Finished(2, List.of()), result);
        assertEquals(0, replica.state().shared().leased(GROUP, queue));
    }

    @Test
    void messageThatNobodyAsksForAnyMore_endsInTheDeadLetters_andHoldsNothing() throws Exception {
        replica.send(Records.request("orders", queue, null, 7, "abandoned"));
        assertEquals(List.of("abandoned"), bodies(take(1, Duration.ofHours(1))));
        for (int day = 0; day < 6; day++) {
            nextDay();
            assertTrue(replica.replica().log().segments().size() <= 5, "the log grows, day " + day);
        }
        assertEquals(0, replica.state().shared().leased(GROUP, queue));
        IndexRow row = deadLetter();
        List<StoredMessage> letters =
                StoredMessage.decodeAll(replica.replica().reader().read(dead, List.of(row)));
        assertEquals(List.of("abandoned"), bodies(letters));
        assertEquals("orders", letters.get(0).property("RETRY_TOPIC"));
    }

    @Test
    void messagesBehindAFailingKey_areKept_untilTheConsumerGroupIsGone() throws Exception {
        settings = Records.orderedPerKey(GROUP, 16);
        replica.send(Records.request("orders", queue, null, 7, "failing", "second", "third"));
        for (int day = 0; day < 7; day++) {
            assertEquals(List.of("failing"), bodies(take(1, Duration.ofHours(1))));
            nextDay();
        }
        replica.propose(new LeaseCommand.FinishMessages(GROUP, List.of(new LeaseId(queue, 0, popTime)), true));
        nextDay();
        nextDay();
        assertNull(replica.state().index().get(queue, 1), "its segment is gone");
        assertEquals(0, replica.state().index().range(dead).next());
        assertEquals(List.of("second"), bodies(take(1, Duration.ofHours(1))));

        for (int day = 0; day < 9; day++) {
            nextDay();
        }
        assertEquals(0, replica.state().shared().leased(GROUP, queue));
        assertEquals(2, replica.state().index().range(dead).next());
    }

    /** A pull consumer finds no message at that offset, and commits an offset beyond it. */
    @Test
    void keptMessage_isNotFinishedByWhoPullsInstead() throws Exception {
        replica.send(Records.request("orders", queue, null, 7, "failing"));
        take(1, Duration.ofDays(30));
        for (int day = 0; day < 5; day++) {
            nextDay();
        }
        assertNull(replica.state().index().get(queue, 0), "its segment is gone");
        replica.propose(new ConsumerCommand.SaveOffsets(
                List.of(new ConsumerCommand.SaveOffsets.Offset(
                        GROUP, queue, replica.state().index().range(queue).next())),
                false));
        assertEquals(1, replica.state().shared().leased(GROUP, queue));
    }

    private IndexRow deadLetter() {
        IndexRow row = replica.state().index().get(dead, 0);
        assertNotNull(row, "no dead letter");
        return row;
    }
}
