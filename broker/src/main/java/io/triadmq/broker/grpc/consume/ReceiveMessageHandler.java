package io.triadmq.broker.grpc.consume;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import io.triadmq.broker.grpc.base.Call;
import io.triadmq.broker.grpc.base.CallHandler;
import io.triadmq.broker.grpc.base.CallRefusal;
import io.triadmq.broker.grpc.base.SdkTrait;
import io.triadmq.broker.grpc.session.GrpcSession;
import io.triadmq.broker.grpc.session.GrpcSessions;
import io.triadmq.broker.service.access.Resources;
import io.triadmq.broker.service.messaging.pop.PopService;
import io.triadmq.broker.service.messaging.pull.SlowReaders;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.upkeep.condition.NodeConditions;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Handles the gRPC call ReceiveMessage on every node that it passes on its way to the leader. The node that the client
 * is connected to enforces the limits per client, and tracks the client's leases. A lease is a consumer's time-limited
 * hold on one received message, which is invisible to other consumers meanwhile. A node that cannot pass messages on
 * releases their leases, so that they are delivered again at once.
 *
 * <p>The limits of a consumer's calls, with their status codes:
 *
 * <ul>
 *   <li>A batch size is at least 1 (40000), and a response has at most 256 messages for a SimpleConsumer, and 32 for a
 *       PushConsumer.
 *   <li>The polling time is at least 0 (40018), and the broker waits at most 20 s and answers before the deadline. Old
 *       SDKs send none, and the broker then waits for the deadline minus the SDK's request timeout.
 *   <li>The invisible duration is 1 ms to 12 h, and a change may also be to 0 (40011).
 *   <li>The filter is valid (40010), in a request of at most 64 KiB (41300).
 *   <li>A receipt handle is valid until another receive takes the message (40013), and a repeated acknowledgement
 *       succeeds.
 *   <li>An acknowledgement has 1 to 1,024 entries (40000).
 *   <li>Once a node's unacknowledged messages exceed 500,000, or 1 per 3,200 bytes of its heap, each client may hold
 *       only one batch (42900).
 * </ul>
 *
 * <p>An empty response has the status 20000, or 40401 for C++. A SimpleConsumer gets messages from every broker group,
 * whichever one it has asked. Members of one consumer group may read different topics, but those of one topic should
 * use the same filter, except during a deployment. Tools list a consumer with its SDK's version, or with 5.0.0 if
 * RocketMQ has no number for it. A request for its running information, or to consume a message directly, gets "not
 * supported".
 */
final class ReceiveMessageHandler implements CallHandler<ReceiveMessageRequest, List<ReceiveMessageResponse>> {
    /** A request stays in memory while it waits. Only its filter can be long. */
    private static final int MAX_REQUEST_BYTES = 64 << 10;

    private final PopService pops;
    private final GrpcSessions sessions;
    private final BrokerGroupPolls brokerGroups;
    private final PendingReceives pending;
    private final ClientLeases leases;
    private final RenewalCalls renewalCalls;
    private final NodeConditions conditions;

    ReceiveMessageHandler(
            PopService pops,
            GrpcSessions sessions,
            BrokerGroupPolls brokerGroups,
            PendingReceives pending,
            ClientLeases leases,
            RenewalCalls renewalCalls,
            NodeConditions conditions) {
        this.pops = pops;
        this.sessions = sessions;
        this.brokerGroups = brokerGroups;
        this.pending = pending;
        this.leases = leases;
        this.renewalCalls = renewalCalls;
        this.conditions = conditions;
    }

    @Override
    public CompletableFuture<Outcome<List<ReceiveMessageResponse>>> handle(Call call, ReceiveMessageRequest request) {
        ConsumedTopic consumed =
                ConsumedTopic.of(request.getGroup(), request.getMessageQueue().getTopic());
        validate(request);
        try {
            CompletableFuture<Outcome<List<ReceiveMessageResponse>>> answer = receive(call, request, consumed);
            return call.forwarded() || !call.sdk().has(SdkTrait.NEEDS_NOT_FOUND_STATUS)
                    ? answer
                    : answer.thenApply(outcome ->
                            outcome.equals(ConsumeStatuses.NO_MESSAGE) ? ConsumeStatuses.NOT_FOUND : outcome);
        } catch (CallRefusal refusal) {
            if (refusal.code() == Code.TOO_MANY_REQUESTS) {
                RefusedReceives.ofClient(
                        conditions,
                        consumed.group(),
                        call.clientId(),
                        refusal.status().getMessage());
            }
            throw refusal;
        }
    }

    private CompletableFuture<Outcome<List<ReceiveMessageResponse>>> receive(
            Call call, ReceiveMessageRequest request, ConsumedTopic consumed) {
        Outcome<List<ReceiveMessageResponse>> restricted = pops.readRestriction();
        if (restricted != null) {
            return CompletableFuture.completedFuture(restricted);
        }
        GrpcSession session = sessions.of(call);
        ReceiveMessageRequest timed = ReceiveTimes.withPollingTime(
                call, keepingOrder(request, session), session == null ? null : session.settings());
        long waitMillis = ReceiveTimes.waitMillis(call, timed);
        if (session != null) {
            leases.receiving(session, call, request);
            leases.requireRoom(session);
        }
        CompletableFuture<Outcome<List<ReceiveMessageResponse>>> answer = pending.add(session);
        if (answer.isDone()) {
            return answer;
        }
        call.onCancel(() -> answer.complete(ConsumeStatuses.NO_MESSAGE));
        var unused = brokerGroups
                .poll(call, withAttemptId(timed), waitMillis, answer::isDone)
                .whenComplete((outcome, failure) -> {
                    if (failure == null) {
                        deliver(call, session, consumed, request, outcome, answer);
                    } else {
                        answer.completeExceptionally(failure);
                    }
                });
        return answer;
    }

    /** A PushConsumer that started before its consumer group became orderly would reorder a batch, so it gets single messages. */
    private ReceiveMessageRequest keepingOrder(ReceiveMessageRequest request, @Nullable GrpcSession session) {
        boolean reorders = session != null
                && session.isToldConcurrent()
                && request.getAutoRenew()
                && pops.isOrdered(request.getGroup().getName());
        return reorders ? request.toBuilder().setBatchSize(1).build() : request;
    }

    private static void validate(ReceiveMessageRequest request) {
        if (request.getSerializedSize() > MAX_REQUEST_BYTES) {
            throw new CallRefusal(
                    Code.PAYLOAD_TOO_LARGE,
                    "the request has " + request.getSerializedSize() + " bytes, at most " + MAX_REQUEST_BYTES
                            + "; shorten the filter expression");
        }
        if (request.getBatchSize() <= 0) {
            throw new CallRefusal(
                    Code.BAD_REQUEST, "the batch size is " + request.getBatchSize() + ", expected 1 or more");
        }
        if (request.getFilterExpression().getType() == FilterType.UNRECOGNIZED) {
            throw new CallRefusal(
                    Code.ILLEGAL_FILTER_EXPRESSION,
                    "the filter has type " + request.getFilterExpression().getTypeValue() + ", expected TAG or SQL");
        }
        var unused = ReceiveTimes.leaseMillis(request); // refuses an illegal duration
    }

    /**
     * SimpleConsumers send no attempt id. With one, a retry at a new leader gets the messages of a lost response, which would
     * otherwise stay invisible until their leases end.
     */
    private static ReceiveMessageRequest withAttemptId(ReceiveMessageRequest request) {
        if (!request.getAttemptId().isEmpty()) {
            return request;
        }
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return request.toBuilder()
                .setAttemptId(new UUID(random.nextLong(), random.nextLong()).toString())
                .build();
    }

    private void deliver(
            Call call,
            @Nullable GrpcSession session,
            ConsumedTopic consumed,
            ReceiveMessageRequest request,
            Outcome<List<ReceiveMessageResponse>> outcome,
            CompletableFuture<Outcome<List<ReceiveMessageResponse>>> answer) {
        List<ReceiptHandle> handles = handlesOf(outcome);
        if (handles.isEmpty()) {
            answer.complete(outcome);
            return;
        }
        try {
            call.requireNow(Resources.consume(consumed.group(), consumed.topic()));
        } catch (CallRefusal withdrawn) {
            renewalCalls.release(call, consumed, handles);
            answer.completeExceptionally(withdrawn);
            return;
        }
        // The leader does not see the client's connection of a forwarded receive, and pops that have begun do not wait.
        boolean behind = call.asSession().isBehind();
        if (behind || call.asSession().admitResponse(() -> sizeOf(outcome), 1) == 0) {
            renewalCalls.release(call, consumed, handles);
            answer.complete(
                    behind ? ConsumeStatuses.NO_MESSAGE : Outcome.refused(Cause.OVERLOADED, SlowReaders.NO_ROOM));
            return;
        }
        Runnable release = () -> {
            if (session != null) {
                handles.forEach(handle -> leases.remove(session, consumed, handle));
            }
            renewalCalls.release(call, consumed, handles);
        };
        // Before the response leaves, because the first acknowledgement may arrive at once.
        if (session != null) {
            leases.add(session, call, request, consumed, handles);
        }
        if (answer.complete(outcome)) {
            call.onCancel(release);
        } else {
            release.run();
        }
    }

    /** The total size of the message bodies, which is also what the leader counts against its response budget. */
    private static int sizeOf(Outcome<List<ReceiveMessageResponse>> outcome) {
        return outcome instanceof Outcome.Done<List<ReceiveMessageResponse>> done
                ? done.value().stream()
                        .mapToInt(each -> each.getMessage().getBody().size())
                        .sum()
                : 0;
    }

    private static List<ReceiptHandle> handlesOf(Outcome<List<ReceiveMessageResponse>> outcome) {
        List<ReceiptHandle> handles = new ArrayList<>();
        if (outcome instanceof Outcome.Done<List<ReceiveMessageResponse>> done) {
            for (ReceiveMessageResponse response : done.value()) {
                ReceiptHandle handle = response.hasMessage()
                        ? ReceiptHandle.parse(
                                response.getMessage().getSystemProperties().getReceiptHandle())
                        : null;
                if (handle != null) {
                    handles.add(handle);
                }
            }
        }
        return handles;
    }
}
