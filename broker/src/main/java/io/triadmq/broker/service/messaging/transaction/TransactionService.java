package io.triadmq.broker.service.messaging.transaction;

import io.triadmq.broker.config.TransactionConfig;
import io.triadmq.broker.service.messaging.group.ClientRegistry;
import io.triadmq.broker.service.messaging.group.ClientSession;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.ProducerCommand;
import io.triadmq.protocol.message.SysFlag;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Begins, commits and rolls back the transactions of half messages. Runs on the leader and never blocks. Each method calls its
 * callback exactly once, either directly or on an internal thread. Thread-safe.
 */
public final class TransactionService {
    private final ClientRegistry clients;
    private final CommandProposer proposer;
    private final ReusedHalfPositions positions;
    private final TransactionConfig config;

    /** @param clients learns which sessions can answer transaction checks */
    public TransactionService(
            ClientRegistry clients, CommandProposer proposer, ReusedHalfPositions positions, TransactionConfig config) {
        this.clients = clients;
        this.proposer = proposer;
        this.positions = positions;
        this.config = config;
    }

    /**
     * Records that the producer starts its local transaction now. If a check was sent already, the message is rolled back and
     * the result is {@link TransactionResult.Resolved}; the producer must not start the transaction then.
     *
     * @param position of the half message in the log
     * @param messageId the producer's id of that message; null if the position alone counts
     * @param firstCheckMillis the time until the first check; 0 for the broker's transaction timeout
     */
    public void begin(
            ClientSession session,
            String producerGroup,
            long position,
            @Nullable String messageId,
            long firstCheckMillis,
            Consumer<Outcome<TransactionResult>> done) {
        clients.reportedTransactionState(producerGroup, session);
        long millis = firstCheckMillis == 0 ? config.timeout().toMillis() : firstCheckMillis;
        positions.check(
                position,
                messageId,
                done,
                () -> propose(new ProducerCommand.BeginTransaction(position, producerGroup, millis), done));
    }

    /**
     * Commits or rolls back a half message. A duplicate or late request succeeds and reports the first resolution.
     *
     * @param position of the half message in the log
     * @param messageId the producer's id of that message; null if the position alone counts
     * @param resolution {@link SysFlag#TRANSACTION_COMMIT}, {@link SysFlag#TRANSACTION_ROLLBACK}, or {@link SysFlag#TRANSACTION_NONE} if
     *     the producer does not know yet and is to be asked again
     */
    public void end(
            ClientSession session,
            String producerGroup,
            long position,
            @Nullable String messageId,
            int resolution,
            Consumer<Outcome<TransactionResult>> done) {
        clients.reportedTransactionState(producerGroup, session);
        positions.check(position, messageId, done, () -> resolve(producerGroup, position, resolution, done));
    }

    private void resolve(
            String producerGroup, long position, int resolution, Consumer<Outcome<TransactionResult>> done) {
        switch (resolution) {
            case SysFlag.TRANSACTION_NONE -> done.accept(Outcome.done(new TransactionResult.Accepted()));
            case SysFlag.TRANSACTION_COMMIT ->
                propose(new ProducerCommand.ResolveHalf(position, /* commit= */ true, producerGroup), done);
            case SysFlag.TRANSACTION_ROLLBACK ->
                propose(new ProducerCommand.ResolveHalf(position, /* commit= */ false, producerGroup), done);
            default ->
                done.accept(Outcome.refused(
                        Cause.INVALID_PARAMETER,
                        "commitOrRollback is 8 (commit), 12 (rollback) or 0 (unknown), got " + resolution));
        }
    }

    private void propose(GroupCommand command, Consumer<Outcome<TransactionResult>> done) {
        proposer.propose(command, outcome -> done.accept(outcome.map(TransactionService::resultOf)));
    }

    static TransactionResult resultOf(CommandResult result) {
        return result instanceof CommandResult.Resolved resolved
                ? new TransactionResult.Resolved(resolved.committed(), resolved.queueOffset())
                : new TransactionResult.Accepted();
    }
}
