package io.triadmq.broker.grpc.consume;

import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import io.triadmq.broker.grpc.base.Call;
import io.triadmq.broker.grpc.base.ForwardRetry;
import io.triadmq.broker.grpc.base.Forwarder;
import io.triadmq.broker.grpc.route.Routes;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.protocol.body.QueueData;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Takes a receive to the leader of the broker group that it names.
 *
 * <p>A SimpleConsumer waits at one broker group at a time, and would miss the messages of the others. So its receive asks the
 * topic's other broker groups too, between short waits at the named one. It asks one at a time, so no response is thrown away.
 */
final class BrokerGroupPolls {
    /** The longest time for which a message in another broker group goes unnoticed. */
    private static final long ROUND_MILLIS = 500;

    /** A broker group that takes longer, for example during an election, is left out for the rest of the receive. */
    private static final long OTHER_GROUP_TIMEOUT_MILLIS = 1_500;

    private final Forwarder forwarder;
    private final Routes routes;
    private final LeaderReceives leader;

    BrokerGroupPolls(Forwarder forwarder, Routes routes, LeaderReceives leader) {
        this.forwarder = forwarder;
        this.routes = routes;
        this.leader = leader;
    }

    /** @param answered whether the client no longer waits for this receive */
    CompletableFuture<Outcome<List<ReceiveMessageResponse>>> poll(
            Call call, ReceiveMessageRequest request, long waitMillis, BooleanSupplier answered) {
        String name = request.getMessageQueue().getBroker().getName();
        String named = name.isEmpty() ? forwarder.ownGroup() : name;
        if (request.getAutoRenew() || call.forwarded()) {
            return ask(call, named, request);
        }
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
        return routes.queueData(request.getMessageQueue().getTopic().getName())
                .exceptionally(failure -> List.of())
                .thenCompose(route -> {
                    List<String> others = readableExcept(named, route);
                    return others.isEmpty()
                            ? ask(call, named, request)
                            : new Rounds(call, request, named, others, endNanos, answered).askNamed(0);
                })
                .thenApply(outcome -> outcome.equals(ConsumeStatuses.OTHER_TOPIC_HAS_MESSAGES)
                        ? ConsumeStatuses.NO_MESSAGE
                        : outcome);
    }

    private static List<String> readableExcept(String named, List<QueueData> route) {
        List<String> names = new ArrayList<>();
        for (QueueData data : route) {
            if ((data.perm() & TopicSettings.PERM_READ) != 0
                    && data.readQueueNums() > 0
                    && !data.brokerName().equals(named)) {
                names.add(data.brokerName());
            }
        }
        return names;
    }

    private CompletableFuture<Outcome<List<ReceiveMessageResponse>>> ask(
            Call call, String brokerGroup, ReceiveMessageRequest request) {
        return forwarder.onLeader(call, brokerGroup, ConsumeRpcs.RECEIVE, request, ForwardRetry.SAFE, leader);
    }

    /** One receive from several broker groups. Each step starts when the one before has ended. */
    private final class Rounds {
        private final Call call;
        private final ReceiveMessageRequest request;
        private final String named;
        private final List<String> others;
        private final long endNanos;
        private final BooleanSupplier answered;

        /** Whether a leader has messages of the client's other topics. The receive then ends with the current round. */
        private volatile boolean otherTopicHasMessages;

        Rounds(
                Call call,
                ReceiveMessageRequest request,
                String named,
                List<String> others,
                long endNanos,
                BooleanSupplier answered) {
            this.call = call;
            this.request = request;
            this.named = named;
            this.others = others;
            this.endNanos = endNanos;
            this.answered = answered;
            Collections.shuffle(others, ThreadLocalRandom.current());
        }

        /** A failure of the named broker group is the receive's failure. */
        CompletableFuture<Outcome<List<ReceiveMessageResponse>>> askNamed(long waitMillis) {
            long startNanos = System.nanoTime();
            return ask(call, named, addressedTo(named, waitMillis)).thenCompose(outcome -> {
                otherTopicHasMessages = outcome.equals(ConsumeStatuses.OTHER_TOPIC_HAS_MESSAGES);
                // A leader that stops or steps down answers early, and would do so again at once.
                boolean early = System.nanoTime() - startNanos < TimeUnit.MILLISECONDS.toNanos(waitMillis) / 2;
                return early || ConsumeStatuses.hasMessages(outcome) || !(outcome instanceof Outcome.Done<?>)
                        ? CompletableFuture.completedFuture(outcome)
                        : askOther(0);
            });
        }

        private CompletableFuture<Outcome<List<ReceiveMessageResponse>>> askOther(int index) {
            long usableMillis = ReceiveTimes.usableMillis(call);
            if (answered.getAsBoolean() || usableMillis == 0) {
                return CompletableFuture.completedFuture(ConsumeStatuses.NO_MESSAGE);
            }
            if (index == others.size()) {
                long leftMillis = TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime());
                return leftMillis > 0 && !otherTopicHasMessages
                        ? askNamed(Math.min(leftMillis, ROUND_MILLIS))
                        : CompletableFuture.completedFuture(ConsumeStatuses.NO_MESSAGE);
            }
            String other = others.get(index);
            Call limited = call.detached(Duration.ofMillis(Math.min(usableMillis, OTHER_GROUP_TIMEOUT_MILLIS)));
            return ask(limited, other, addressedTo(other, 0))
                    .exceptionally(failure -> new Outcome.Unknown<>(String.valueOf(failure)))
                    .thenCompose(outcome -> {
                        if (ConsumeStatuses.hasMessages(outcome)) {
                            return CompletableFuture.completedFuture(outcome);
                        }
                        if (outcome.equals(ConsumeStatuses.OTHER_TOPIC_HAS_MESSAGES)) {
                            otherTopicHasMessages = true;
                        }
                        if (outcome instanceof Outcome.Done<?>) {
                            return askOther(index + 1);
                        }
                        others.remove(other);
                        return askOther(index);
                    });
        }

        private ReceiveMessageRequest addressedTo(String brokerGroup, long waitMillis) {
            ReceiveMessageRequest.Builder copy =
                    request.toBuilder().setLongPollingTimeout(ReceiveTimes.duration(waitMillis));
            copy.getMessageQueueBuilder().getBrokerBuilder().setName(brokerGroup);
            return copy.build();
        }
    }
}
