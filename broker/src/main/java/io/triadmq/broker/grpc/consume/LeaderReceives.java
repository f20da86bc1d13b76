package io.triadmq.broker.grpc.consume;

import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import io.triadmq.broker.grpc.base.Call;
import io.triadmq.broker.grpc.base.CallHandler;
import io.triadmq.broker.grpc.base.CallRefusal;
import io.triadmq.broker.grpc.base.SdkTrait;
import io.triadmq.broker.service.messaging.group.ClientSession;
import io.triadmq.broker.service.messaging.pop.PopRequest;
import io.triadmq.broker.service.messaging.pop.PopResult;
import io.triadmq.broker.service.messaging.pop.PopService;
import io.triadmq.broker.service.messaging.pop.PopService.TimeChange;
import io.triadmq.broker.service.messaging.pop.ValidatedPop;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.protocol.body.SubscriptionData;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** ReceiveMessage, on the leader: pops messages, and encodes them on the pool thread that has read them. */
final class LeaderReceives implements CallHandler<ReceiveMessageRequest, List<ReceiveMessageResponse>> {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderReceives.class);

    private final PopService pops;
    private final TopicWatches watches;
    private final String brokerGroup;

    LeaderReceives(PopService pops, TopicWatches watches, String brokerGroup) {
        this.pops = pops;
        this.watches = watches;
        this.brokerGroup = brokerGroup;
    }

    @Override
    public CompletableFuture<Outcome<List<ReceiveMessageResponse>>> handle(Call call, ReceiveMessageRequest request) {
        PopRequest pop = decode(call, request, ReceiveTimes.waitMillis(call, request));
        if (request.getAutoRenew()) {
            return pop(call, request, pop);
        }
        List<PolledTopics.Subscription> others = watches.began(call, pop);
        var answer = others.isEmpty() ? pop(call, request, pop) : popOneOfSeveralTopics(call, request, pop, others);
        return answer.whenComplete((outcome, failure) ->
                watches.ended(call, pop, failure == null && ConsumeStatuses.hasMessages(outcome)));
    }

    /** The first pop does not wait, so the topic's own messages come first, and a busy topic costs no watch. */
    private CompletableFuture<Outcome<List<ReceiveMessageResponse>>> popOneOfSeveralTopics(
            Call call, ReceiveMessageRequest request, PopRequest pop, List<PolledTopics.Subscription> others) {
        return pop(call, request, decode(call, request, 0)).thenCompose(first -> {
            if (!(first instanceof Outcome.Done<?>) || ConsumeStatuses.hasMessages(first) || call.isCancelled()) {
                return CompletableFuture.completedFuture(first);
            }
            PopRequest rest = decode(call, request, Math.min(pop.waitMillis(), ReceiveTimes.usableMillis(call)));
            CompletableFuture<Boolean> found = watches.watch(call, rest, others);
            if (rest.waitMillis() == 0) {
                call.onCancel(() -> found.complete(false));
                return found.thenApply(isFound -> isFound ? ConsumeStatuses.OTHER_TOPIC_HAS_MESSAGES : first);
            }
            var answer = pop(call, request, rest);
            var _ = found.thenAccept(isFound -> {
                if (isFound && answer.complete(ConsumeStatuses.OTHER_TOPIC_HAS_MESSAGES)) {
                    pops.endPolls(call.asSession(), pop.group());
                }
            });
            return answer.whenComplete((outcome, failure) -> found.complete(false));
        });
    }

    /** If the caller completes the answer first, the messages that the pop still finds are released. */
    private CompletableFuture<Outcome<List<ReceiveMessageResponse>>> pop(
            Call call, ReceiveMessageRequest request, PopRequest pop) {
        ClientSession session = call.asSession();
        CompletableFuture<Outcome<List<ReceiveMessageResponse>>> answer = new CompletableFuture<>();
        pops.pop(session, pop, outcome -> {
            if (outcome instanceof Outcome.Done<PopResult> done) {
                ReceiveResponses built = new ReceiveResponses(pop, brokerGroup, request.getAutoRenew(), call.sdk());
                complete(answer, done.value(), built);
            } else {
                answer.complete(outcome.failure());
            }
        });
        call.onCancel(() -> {
            if (answer.complete(ConsumeStatuses.NO_MESSAGE)) {
                pops.endPolls(session, pop.group());
            }
        });
        return answer;
    }

    private PopRequest decode(Call call, ReceiveMessageRequest request, long waitMillis) {
        String group = request.getGroup().getName();
        boolean fifo = pops.isOrdered(group);
        FilterExpression filter = request.getFilterExpression();
        // A SimpleConsumer names the queues in turn, and must not wait at an empty one.
        boolean namesQueue = fifo && request.getAutoRenew();
        boolean oneAtATime = fifo && request.getAutoRenew() && call.sdk().has(SdkTrait.OVERTAKES_FAILED_MESSAGE);
        int batchSize = request.getAutoRenew()
                ? Math.min(request.getBatchSize(), PopService.MAX_MESSAGES)
                : request.getBatchSize();
        return new PopRequest(
                group,
                request.getMessageQueue().getTopic().getName(),
                namesQueue ? QueryAssignmentHandler.numberOf(request.getMessageQueue()) : ValidatedPop.ANY,
                oneAtATime ? 1 : batchSize,
                ReceiveTimes.leaseMillis(request),
                /* fromEnd= */ true,
                fifo,
                request.getAttemptId(),
                filter.getType() == FilterType.SQL ? SubscriptionData.SQL92 : SubscriptionData.TAG,
                filter.getExpression(),
                waitMillis,
                call.forwarded(),
                call.clientId(),
                call.user(),
                /* selfContained= */ true);
    }

    private void complete(
            CompletableFuture<Outcome<List<ReceiveMessageResponse>>> answer, PopResult result, ReceiveResponses built) {
        if (result.status() == PopResult.Status.POLLING_FULL) {
            answer.complete(Outcome.refused(Cause.OVERLOADED, "too many receives wait for messages on this broker"));
            return;
        }
        try {
            result.popBatches().forEach(built::add);
        } catch (RuntimeException e) {
            answer.completeExceptionally(e);
            return;
        }
        release(built.surplus());
        CallRefusal problem = built.problem();
        if (problem != null) {
            LOG.warn("event=message-not-delivered {}", problem.getMessage());
        }
        if (problem != null && built.delivered().isEmpty()) {
            answer.completeExceptionally(problem);
        } else if (!answer.complete(Outcome.done(built.responses()))) {
            release(built.delivered());
        }
    }

    /**
     * Makes the messages visible again at once, without counting an attempt. If this fails, they come again when their
     * invisible time ends.
     */
    private void release(List<PopService.Receipt> receipts) {
        receipts.forEach(receipt -> pops.changeInvisibleTime(receipt, 0, TimeChange.GIVE_BACK, outcome -> {}));
    }
}
