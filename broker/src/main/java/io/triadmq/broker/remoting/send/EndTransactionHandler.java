package io.triadmq.broker.remoting.send;

import io.triadmq.broker.remoting.access.BatchedResolution;
import io.triadmq.broker.remoting.base.RemotingSession;
import io.triadmq.broker.remoting.base.Responses;
import io.triadmq.broker.service.messaging.group.ClientSession;
import io.triadmq.broker.service.messaging.transaction.TransactionResult;
import io.triadmq.broker.service.messaging.transaction.TransactionService;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.HeaderFields;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.TransactionField;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * END_TRANSACTION: a producer begins, commits or rolls back the transaction of a half message. The field {@code commitOrRollback} of
 * the response holds the resolution that came first in the log. END_TRANSACTIONS resolves several.
 *
 * <p>RocketMQ's clients send this request one-way. The handler responds anyway: the response is not sent, but "not leader" makes the
 * relay forward the request.
 */
final class EndTransactionHandler implements RequestHandler {
    private final TransactionService transactions;

    EndTransactionHandler(TransactionService transactions) {
        this.transactions = transactions;
    }

    @Override
    public void handle(Connection connection, Command request, Responder responder) {
        if (request.code() == TriadCode.END_TRANSACTIONS) {
            endAll(new RemotingSession(connection), request, responder);
            return;
        }
        HeaderFields fields = request.fields();
        String group = fields.required("producerGroup");
        long position = fields.requiredLong("commitLogOffset");
        int resolution = fields.requiredInt("commitOrRollback");
        long firstCheckMillis = fields.longOr(TransactionField.BEGINS, -1);
        ClientSession session = new RemotingSession(connection);
        if (firstCheckMillis >= 0) {
            transactions.begin(
                    session,
                    group,
                    position,
                    fields.get("msgId"),
                    firstCheckMillis,
                    outcome -> responder.respond(Responses.of(request, outcome, result -> begun(request, result))));
        } else {
            transactions.end(
                    session,
                    group,
                    position,
                    // The id guards against a position that was reused after a loss of data. The answer to a check
                    // needs no such guard, because its position comes from the current log.
                    fields.booleanOr("fromTransactionCheck", false) ? null : fields.get("msgId"),
                    resolution,
                    outcome -> responder.respond(Responses.of(
                            request,
                            outcome,
                            result -> ended(request, result).with(TransactionField.BATCHES, "true"))));
        }
    }

    private void endAll(ClientSession session, Command request, Responder responder) {
        String group = request.fields().required("producerGroup");
        CompletableFuture<Outcome<List<TransactionResult.Resolved>>> all =
                CompletableFuture.completedFuture(Outcome.done(new ArrayList<>()));
        for (BatchedResolution one : BatchedResolution.decodeAll(request)) {
            CompletableFuture<Outcome<TransactionResult>> ended = new CompletableFuture<>();
            transactions.end(session, group, one.position(), one.messageId(), one.resolution(), ended::complete);
            all = all.thenCombine(
                    ended,
                    (earlier, next) -> earlier.then(results -> next.map(result -> {
                        results.add((TransactionResult.Resolved) result);
                        return results;
                    })));
        }
        var _ = all.thenAccept(outcome -> responder.respond(Responses.of(
                request,
                outcome,
                results -> Command.response(request, ResponseCode.SUCCESS)
                        .with("commitOrRollback", join(results, TransactionResult.Resolved::sysFlag))
                        .with("queueOffset", join(results, TransactionResult.Resolved::queueOffset)))));
    }

    private static String join(
            List<TransactionResult.Resolved> results, ToLongFunction<TransactionResult.Resolved> field) {
        return results.stream().mapToLong(field).mapToObj(Long::toString).collect(Collectors.joining(","));
    }

    private static Command begun(Command request, TransactionResult result) {
        return switch (result) {
            case TransactionResult.Accepted _ -> Command.response(request, ResponseCode.SUCCESS);
            case TransactionResult.Resolved _ ->
                Command.response(request, TriadCode.TRANSACTION_ENDED, "a check came before the transaction began");
        };
    }

    static Command ended(Command request, TransactionResult result) {
        Command response = Command.response(request, ResponseCode.SUCCESS);
        return switch (result) {
            case TransactionResult.Accepted _ -> response;
            case TransactionResult.Resolved resolved ->
                response.with("commitOrRollback", resolved.sysFlag()).with("queueOffset", resolved.queueOffset());
        };
    }
}
