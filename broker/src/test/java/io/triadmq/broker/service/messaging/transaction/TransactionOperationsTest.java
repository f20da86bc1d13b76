package io.triadmq.broker.service.messaging.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.ProposalOutcomes;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.entry.SendResult;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.sequencer.Proposals;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.testing.MemoryCommitLog;
import io.triadmq.broker.testing.Records;
import io.triadmq.broker.testing.TestReplica;
import io.triadmq.protocol.transaction.Resolutions;
import io.triadmq.protocol.transaction.TransactionFilter;
import io.triadmq.raftlog.AppendOutcome;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commit of 3 half messages with one request, against a log whose answers the test gives. */
final class TransactionOperationsTest implements Proposals {
    private static final AppendOutcome<CommandResult> BUSY =
            new AppendOutcome.Refused<>(AppendOutcome.Reason.BUSY, "full", null);
    private static final AppendOutcome<CommandResult> UNKNOWN = new AppendOutcome.Unknown<>(1, "lost the lead");

    private final List<Consumer<AppendOutcome<CommandResult>>> proposed = new ArrayList<>();
    private final CompletableFuture<Outcome<?>> result = new CompletableFuture<>();
    private int refusedAtOnce = -1;
    private TestReplica replica;
    private TransactionOperations operations;
    private List<Resolutions.Item> items;

    @BeforeEach
    @SuppressWarnings("NullAway") // A commit does not use the check service.
    void start(@TempDir Path directory) throws Exception {
        replica = TestReplica.start(directory, new MemoryCommitLog.Stored());
        QueueId queue = new QueueId(replica.createTopic("orders", 1), 0);
        for (int i = 0; i < 3; i++) {
            SendRequest plain = Records.request("orders", queue, null, 0, "half");
            replica.send(new SendRequest(queue, plain.messages(), null, new SendRequest.Half("producers", 60_000)));
        }
        ReplicaState state = replica.state();
        operations = new TransactionOperations(
                state.topics(),
                state.index(),
                state.halves(),
                replica.replica().lookup(),
                new CommandProposer(this, new ProposalOutcomes(state.leadership(), () -> false)),
                null,
                "broker-a");
        items = operations.list(new TransactionFilter(null, null, null, null), 0, 3, _ -> true).messages().stream()
                .map(message -> new Resolutions.Item(message.position(), message.messageId()))
                .toList();
    }

    @AfterEach
    void stop() {
        replica.close();
    }

    @Override
    public void send(SendRequest request, Consumer<AppendOutcome<SendResult>> done) {
        throw new AssertionError("a commit sends no message");
    }

    @Override
    public void propose(GroupCommand command, Consumer<AppendOutcome<CommandResult>> done) {
        proposed.add(done);
        if (proposed.size() - 1 == refusedAtOnce) {
            done.accept(BUSY);
        }
    }

    @Test
    void messageAfterARefusedOne_isNotProposed() {
        refusedAtOnce = 0;

        operations.resolveAll(items, TransactionOperations.Action.COMMIT, result::complete);

        assertEquals(1, proposed.size());
        assertInstanceOf(Outcome.Refused.class, result.getNow(null));
    }

    @Test
    void messageAfterOneThatIsNotPending_isNotProposed() {
        Resolutions.Item wrongId = new Resolutions.Item(items.get(1).position(), "another");

        operations.resolveAll(
                List.of(items.get(0), wrongId, items.get(2)), TransactionOperations.Action.COMMIT, result::complete);

        assertEquals(1, proposed.size());
    }

    @Test
    void earlierRefusal_doesNotHideAnUnknownOutcome() {
        operations.resolveAll(items, TransactionOperations.Action.COMMIT, result::complete);

        proposed.get(0).accept(BUSY);
        proposed.get(1).accept(UNKNOWN);
        proposed.get(2).accept(BUSY);

        assertInstanceOf(Outcome.Unknown.class, result.getNow(null));
    }
}
