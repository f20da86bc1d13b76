package io.triadmq.broker.remoting.send;

import static io.triadmq.broker.cluster.messaging.forward.RetrySafety.IDEMPOTENT;
import static io.triadmq.broker.remoting.base.Placement.LEADER_LINEARIZABLE;
import static io.triadmq.broker.remoting.base.Placement.LEADER_QUERY_POOL;
import static io.triadmq.broker.remoting.base.Placement.QUERY_POOL;
import static io.triadmq.broker.remoting.base.RequestType.change;
import static io.triadmq.broker.remoting.base.RequestType.query;

import io.triadmq.broker.remoting.access.AccessRule;
import io.triadmq.broker.remoting.access.Rights;
import io.triadmq.broker.remoting.base.Audits;
import io.triadmq.broker.remoting.base.RemotingSession;
import io.triadmq.broker.remoting.base.RequestType;
import io.triadmq.broker.remoting.base.Responses;
import io.triadmq.broker.service.access.Need;
import io.triadmq.broker.service.access.Resources;
import io.triadmq.broker.service.messaging.explain.Viewer;
import io.triadmq.broker.service.messaging.transaction.AbandonedHalves;
import io.triadmq.broker.service.messaging.transaction.TransactionOperations;
import io.triadmq.broker.service.messaging.transaction.TransactionResult;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.HeaderFields;
import io.triadmq.protocol.command.OffsetRuns;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.message.OffsetMessageId;
import io.triadmq.protocol.transaction.AbandonedPage;
import io.triadmq.protocol.transaction.Resolutions;
import io.triadmq.protocol.transaction.TransactionFilter;
import io.triadmq.protocol.transaction.TransactionPage;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.Responder;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the requests with which operators list and resolve open transactions, and two queries of producers. One
 * returns the queue offsets of sends that had to wait behind an open transaction. The other lists the transactions that
 * earlier producers have left open.
 */
public final class TransactionHandlers {
    public static final List<RequestType<TransactionHandlers>> TYPES = List.of(
            query(TriadCode.LIST_TRANSACTIONS)
                    .requires(AccessRule.users(Rights.cluster(Need.Action.GET).orClusterUpdate())
                            .orPart(Rights.topicIfNamed("topic", Need.Action.GET)))
                    .retry(IDEMPOTENT)
                    .runs(LEADER_LINEARIZABLE)
                    .listedBy(it -> it::list),
            change(Audits.RESOLVE_TRANSACTION, TriadCode.RESOLVE_TRANSACTION, RequestCode.RESUME_CHECK_HALF_MESSAGE)
                    .requires(Rights.cluster(Need.Action.UPDATE))
                    .retry(IDEMPOTENT)
                    .runs(LEADER_LINEARIZABLE)
                    .handledBy(it -> it::handle),
            change(Audits.RESOLVE_TRANSACTIONS, TriadCode.RESOLVE_TRANSACTIONS)
                    .requires(Rights.cluster(Need.Action.UPDATE))
                    .retry(IDEMPOTENT)
                    .runs(LEADER_LINEARIZABLE)
                    .handledBy(it -> it::handle),
            query(TriadCode.GET_SEND_OFFSETS)
                    .requires(Rights.topic("topic", Need.Action.PUB))
                    .retry(IDEMPOTENT)
                    .runs(LEADER_QUERY_POOL)
                    .handledBy(it -> it::sendOffsets),
            query(TriadCode.LIST_ABANDONED_TRANSACTIONS)
                    .requires(Rights.NONE)
                    .retry(IDEMPOTENT)
                    .runs(QUERY_POOL) // Not forwarded, because the rights of the caller's own session filter the list.
                    .handledBy(it -> it::listAbandoned));

    private static final Logger LOG = LoggerFactory.getLogger(TransactionHandlers.class);

    private final TransactionOperations operations;
    private final AbandonedHalves abandoned;

    public TransactionHandlers(TransactionOperations operations, AbandonedHalves abandoned) {
        this.operations = operations;
        this.abandoned = abandoned;
    }

    private void listAbandoned(Connection connection, Command request, Responder responder) {
        HeaderFields fields = request.fields();
        AbandonedPage page = abandoned.list(
                new RemotingSession(connection), fields.required("producerGroup"), fields.longOr("fromPosition", 0));
        responder.respond(Command.response(request, ResponseCode.SUCCESS).withBody(page.toJson()));
    }

    private void handle(Connection connection, Command request, Responder responder) {
        HeaderFields fields = request.fields();
        Consumer<Outcome<TransactionResult>> done = outcome -> {
            LOG.info(
                    "an operator's {} of the transactional message {}: {}",
                    Objects.requireNonNullElse(fields.get("action"), "recheck"),
                    fields.get("msgId"),
                    outcome);
            responder.respond(Responses.of(request, outcome, result -> EndTransactionHandler.ended(request, result)));
        };
        try {
            switch (request.code()) {
                case TriadCode.RESOLVE_TRANSACTION ->
                    operations.resolve(
                            fields.requiredLong("position"),
                            fields.required("msgId"),
                            action(fields.required("action")),
                            done);
                case TriadCode.RESOLVE_TRANSACTIONS -> resolveAll(request, responder);
                default ->
                    operations.resume(
                            OffsetMessageId.parse(fields.required("msgId")).position(), done);
            }
        } catch (IllegalArgumentException e) {
            responder.respond(Responses.refusal(request, Cause.INVALID_PARAMETER, String.valueOf(e.getMessage())));
        } catch (IOException e) {
            responder.respond(Responses.refusal(request, Cause.READ_FAILED, String.valueOf(e.getMessage())));
        }
    }

    private void resolveAll(Command request, Responder responder) {
        List<Resolutions.Item> items =
                BodyCodec.decode(request.body(), Resolutions.class).messages();
        String action = request.fields().required("action");
        operations.resolveAll(items, action(action), outcome -> {
            LOG.info("an operator's {} of {} transactional messages: {}", action, items.size(), outcome);
            responder.respond(Responses.of(request, outcome));
        });
    }

    private void sendOffsets(Connection connection, Command request, Responder responder) {
        HeaderFields fields = request.fields();
        String topic = fields.required("topic");
        int queueId = fields.requiredInt("queueId");
        long[] offsets = Arrays.stream(OffsetRuns.parse(fields.required("positions"), SendField.MAX_PLACES))
                .map(position -> operations.offsetOfSend(topic, queueId, position))
                .toArray();
        responder.respond(Command.response(request, ResponseCode.SUCCESS).with("offsets", OffsetRuns.format(offsets)));
    }

    private void list(Command request, Viewer viewer, Responder responder) {
        HeaderFields fields = request.fields();
        try {
            TransactionPage page = operations.list(
                    new TransactionFilter(
                            fields.get("id"), fields.get("topic"), fields.get("producerGroup"), fields.get("state")),
                    Math.max(0, fields.longOr("fromPosition", 0)),
                    fields.intOr("maxRows", Integer.MAX_VALUE),
                    topic -> viewer.meets(Resources.topic(topic, Need.Action.GET)));
            responder.respond(Command.response(request, ResponseCode.SUCCESS).withBody(page.toJson()));
        } catch (IllegalArgumentException e) {
            responder.respond(Responses.refusal(request, Cause.INVALID_PARAMETER, String.valueOf(e.getMessage())));
        } catch (IOException e) {
            responder.respond(Responses.refusal(request, Cause.READ_FAILED, String.valueOf(e.getMessage())));
        }
    }

    private static TransactionOperations.Action action(String name) {
        return switch (name) {
            case "commit" -> TransactionOperations.Action.COMMIT;
            case "rollback" -> TransactionOperations.Action.ROLLBACK;
            case "recheck" -> TransactionOperations.Action.RECHECK;
            default -> throw new IllegalArgumentException("the action is commit, rollback or recheck, got " + name);
        };
    }
}
