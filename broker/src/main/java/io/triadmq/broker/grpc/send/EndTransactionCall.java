package io.triadmq.broker.grpc.send;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.EndTransactionRequest;
import apache.rocketmq.v2.EndTransactionResponse;
import apache.rocketmq.v2.MessagingServiceGrpc;
import io.triadmq.broker.grpc.base.Call;
import io.triadmq.broker.grpc.base.CallHandler;
import io.triadmq.broker.grpc.base.CallRefusal;
import io.triadmq.broker.grpc.base.CallTable;
import io.triadmq.broker.grpc.base.ForwardRetry;
import io.triadmq.broker.grpc.base.Forwarder;
import io.triadmq.broker.grpc.base.Rpc;
import io.triadmq.broker.grpc.base.Statuses;
import io.triadmq.broker.grpc.session.GrpcSession;
import io.triadmq.broker.grpc.session.GrpcSessions;
import io.triadmq.broker.service.access.HalfTopics;
import io.triadmq.broker.service.access.Need;
import io.triadmq.broker.service.access.Resources;
import io.triadmq.broker.service.messaging.transaction.TransactionResult;
import io.triadmq.broker.service.messaging.transaction.TransactionService;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.protocol.message.SysFlag;
import java.util.concurrent.CompletableFuture;

/**
 * EndTransaction: commits or rolls back the half message that a {@link TransactionId} names. A repeated request
 * succeeds. A request that contradicts the first resolution fails, because the response has no field for that
 * resolution.
 *
 * <p>Any node accepts the call. A repetition succeeds for 15 minutes, and a contradiction gets 40008. A topic's name is
 * also the producer group of its gRPC producers, so a check goes to any producer that names the topic in its settings
 * or has sent a half message to it.
 */
public final class EndTransactionCall {
    private static final Rpc<EndTransactionRequest, EndTransactionResponse> RPC = Rpc.unary(
            MessagingServiceGrpc.getEndTransactionMethod(),
            EndTransactionResponse::getStatus,
            (request, status) ->
                    EndTransactionResponse.newBuilder().setStatus(status).build());

    private static final EndTransactionResponse ENDED =
            EndTransactionResponse.newBuilder().setStatus(Statuses.OK).build();

    private final Forwarder forwarder;
    private final GrpcSessions sessions;
    private final HalfTopics halves;
    private final TransactionService transactions;

    public EndTransactionCall(
            Forwarder forwarder, GrpcSessions sessions, HalfTopics halves, TransactionService transactions) {
        this.forwarder = forwarder;
        this.sessions = sessions;
        this.halves = halves;
        this.transactions = transactions;
    }

    public void addTo(CallTable table) {
        table.add(RPC, request -> Resources.topic(request.getTopic().getName(), Need.Action.PUB), this::handle);
    }

    private CompletableFuture<Outcome<EndTransactionResponse>> handle(Call call, EndTransactionRequest request) {
        String topic = request.getTopic().getName();
        MessageLimits.checkTopic(topic);
        TransactionId id = TransactionId.parse(request.getTransactionId());
        int resolution = resolutionOf(request);
        return forwarder.onLeader(
                call,
                id.brokerGroup(),
                RPC,
                request,
                ForwardRetry.SAFE,
                (same, unused) -> call.isRestricted()
                        ? endIfPermitted(call, topic, id.position(), request.getMessageId(), resolution)
                        : end(call, topic, id.position(), request.getMessageId(), resolution));
    }

    private static int resolutionOf(EndTransactionRequest request) {
        return switch (request.getResolution()) {
            case COMMIT -> SysFlag.TRANSACTION_COMMIT;
            case ROLLBACK -> SysFlag.TRANSACTION_ROLLBACK;
            case TRANSACTION_RESOLUTION_UNSPECIFIED -> SysFlag.TRANSACTION_NONE;
            case UNRECOGNIZED ->
                throw new CallRefusal(
                        Code.BAD_REQUEST,
                        "the resolution is " + request.getResolutionValue() + ", expected COMMIT or ROLLBACK");
        };
    }

    /**
     * Ends the transaction if the user may publish to the stored half message's topic. The topic in the request proves
     * nothing: it is only compared with the producer group, which a remoting producer names freely.
     */
    private CompletableFuture<Outcome<EndTransactionResponse>> endIfPermitted(
            Call call, String topic, long position, String messageId, int resolution) {
        return halves.find(position)
                .handle((found, failure) -> {
                    if (failure != null) {
                        throw new CallRefusal(
                                Code.INTERNAL_SERVER_ERROR,
                                "cannot look up the half message now; nothing was executed: "
                                        + CallHandler.causeOf(failure).getMessage());
                    }
                    switch (found) {
                        case HalfTopics.Open open -> call.require(Resources.topic(open.topic(), Need.Action.PUB));
                        case HalfTopics.Closed _ -> {}
                        // Not proposed: another producer's half message could be stored there before the command.
                        case HalfTopics.Absent _ ->
                            throw new CallRefusal(Code.INVALID_TRANSACTION_ID, HalfTopics.Absent.describe(position));
                    }
                    return position;
                })
                .thenCompose(permitted -> end(call, topic, permitted, messageId, resolution));
    }

    private CompletableFuture<Outcome<EndTransactionResponse>> end(
            Call call, String topic, long position, String messageId, int resolution) {
        GrpcSession producer = sessions.of(call);
        CompletableFuture<Outcome<TransactionResult>> ended = new CompletableFuture<>();
        transactions.end(
                producer == null ? call.asSession() : producer,
                topic,
                position,
                messageId,
                resolution,
                ended::complete);
        return ended.thenApply(outcome -> {
            // INVALID_REQUEST means that apply found no such half message.
            if (outcome instanceof Outcome.Refused<TransactionResult> refused
                    && refused.cause() == Cause.INVALID_REQUEST) {
                throw new CallRefusal(Code.INVALID_TRANSACTION_ID, refused.detail());
            }
            return outcome.map(result -> response(result, resolution));
        });
    }

    private static EndTransactionResponse response(TransactionResult result, int resolution) {
        return switch (result) {
            case TransactionResult.Resolved first
            when first.committed() != (resolution == SysFlag.TRANSACTION_COMMIT) ->
                EndTransactionResponse.newBuilder()
                        .setStatus(Statuses.of(
                                Code.INVALID_TRANSACTION_ID,
                                "the transaction was " + (first.committed() ? "committed" : "rolled back") + " before"))
                        .build();
            case TransactionResult.Resolved _, TransactionResult.Accepted _ -> ENDED;
        };
    }
}
