package io.triadmq.broker.service.messaging.deadletter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.ProposalOutcomes;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.testing.MemoryCommitLog;
import io.triadmq.broker.testing.Records;
import io.triadmq.broker.testing.TestReplica;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.deadletter.DeadLetterState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DeadLetterConditionsTest {
    private static final String TOPIC = "%DLQ%billing";

    private final AtomicLong now = new AtomicLong(1_800_000_000_000L);
    private final AtomicBoolean kept = new AtomicBoolean(true);

    @Test
    void openLetter_warns_andOfItsExpiryIfRetentionIgnoresConsumers_untilItIsDiscarded(@TempDir Path directory)
            throws Exception {
        try (TestReplica replica = TestReplica.start(directory, new MemoryCommitLog.Stored(), now::get)) {
            ReplicaState state = replica.state();
            replica.propose(new GroupCommand.RaiseFeatureLevel(FeatureLevel.KNOWN));
            QueueId queue = new QueueId(replica.createTopic(TOPIC, 1), 0);
            replica.send(Records.request(TOPIC, queue, null, 0, "letter"));
            CommandProposer proposer = new CommandProposer(
                    replica.replica().proposals(), new ProposalOutcomes(state.leadership(), () -> false));
            DeadLetterConditions conditions = new DeadLetterConditions(
                    new DeadLetterTracker(state.topics(), state.index(), state.deadLetters(), proposer),
                    state.index(),
                    state.offsets(),
                    state.leadership(),
                    () -> Duration.ofDays(3),
                    kept::get,
                    now::get,
                    Runnable::run);

            now.addAndGet(Duration.ofHours(35).toMillis());
            assertEquals("dead-letters-open", conditions.current().get(0).kind());

            now.addAndGet(Duration.ofMinutes(90).toMillis());
            assertEquals("dead-letters-open", conditions.current().get(0).kind());

            kept.set(false);
            NodeCondition expiring = conditions.current().get(0);
            assertEquals("dead-letters-expiring", expiring.kind());
            assertTrue(expiring.problem().endsWith("may delete the oldest in 17 h"), expiring.problem());
            assertFalse(expiring.fails());

            replica.propose(new ConsumerCommand.MarkDeadLetters(queue, 0, 1, DeadLetterState.DISCARDED, 0));
            assertEquals(List.of(), conditions.current());
        }
    }
}
