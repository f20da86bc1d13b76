package io.triadmq.broker.grpc.send;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.RecallMessageRequest;
import apache.rocketmq.v2.RecallMessageResponse;
import io.triadmq.broker.grpc.base.Call;
import io.triadmq.broker.grpc.base.CallRefusal;
import io.triadmq.broker.grpc.base.CallTable;
import io.triadmq.broker.grpc.base.ForwardRetry;
import io.triadmq.broker.grpc.base.Forwarder;
import io.triadmq.broker.grpc.base.Rpc;
import io.triadmq.broker.grpc.base.Statuses;
import io.triadmq.broker.service.access.Need;
import io.triadmq.broker.service.access.Resources;
import io.triadmq.broker.service.messaging.produce.LeaderCheck;
import io.triadmq.broker.service.messaging.produce.RecallService;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.protocol.message.MessageFormatException;
import io.triadmq.protocol.message.RecallHandle;
import java.util.concurrent.CompletableFuture;

/**
 * RecallMessage: cancels the delivery of a delayed message. An SDK calls its access point, and the handle names the
 * broker group.
 *
 * <p>A recall succeeds only if the message will not be delivered, and fails with 40000 otherwise.
 */
public final class RecallCall {
    private static final Rpc<RecallMessageRequest, RecallMessageResponse> RPC = Rpc.unary(
            MessagingServiceGrpc.getRecallMessageMethod(),
            RecallMessageResponse::getStatus,
            (request, status) ->
                    RecallMessageResponse.newBuilder().setStatus(status).build());

    private final Forwarder forwarder;
    private final LeaderCheck leader;
    private final RecallService recalls;

    public RecallCall(Forwarder forwarder, LeaderCheck leader, RecallService recalls) {
        this.forwarder = forwarder;
        this.leader = leader;
        this.recalls = recalls;
    }

    public void addTo(CallTable table) {
        table.add(RPC, request -> Resources.topic(request.getTopic().getName(), Need.Action.PUB), this::handle);
    }

    private CompletableFuture<Outcome<RecallMessageResponse>> handle(Call call, RecallMessageRequest request) {
        MessageLimits.checkTopic(request.getTopic().getName());
        RecallHandle handle;
        try {
            handle = RecallHandle.parse(request.getRecallHandle());
        } catch (MessageFormatException malformed) {
            throw new CallRefusal(Code.BAD_REQUEST, String.valueOf(malformed.getMessage()));
        }
        return forwarder.onLeader(
                call, handle.brokerName(), RPC, request, ForwardRetry.SAFE, (same, unused) -> recall(request));
    }

    private CompletableFuture<Outcome<RecallMessageResponse>> recall(RecallMessageRequest request) {
        CompletableFuture<Outcome<String>> recalled = new CompletableFuture<>();
        leader.confirm(request, confirmed -> {
            try {
                if (confirmed instanceof Outcome.Done<RecallMessageRequest>) {
                    recalls.recall(request.getTopic().getName(), request.getRecallHandle(), recalled::complete);
                } else {
                    recalled.complete(confirmed.failure());
                }
            } catch (RuntimeException e) {
                recalled.completeExceptionally(e);
            }
        });
        return recalled.thenApply(outcome -> outcome.map(messageId -> RecallMessageResponse.newBuilder()
                .setStatus(Statuses.OK)
                .setMessageId(messageId)
                .build()));
    }
}
