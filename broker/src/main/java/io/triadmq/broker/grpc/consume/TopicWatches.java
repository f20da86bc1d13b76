package io.triadmq.broker.grpc.consume;

import io.triadmq.broker.grpc.base.Call;
import io.triadmq.broker.grpc.consume.PolledTopics.Client;
import io.triadmq.broker.grpc.consume.PolledTopics.Subscription;
import io.triadmq.broker.service.access.Resources;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.pop.PopRequest;
import io.triadmq.broker.service.messaging.pop.PopResult;
import io.triadmq.broker.service.messaging.pop.PopService;
import io.triadmq.broker.service.messaging.pop.ValidatedPop;
import io.triadmq.broker.service.outcome.Outcome;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Watches a SimpleConsumer's other topics while it waits at an idle one. An SDK polls its topics in turn, so one idle
 * topic would hold up all others for a whole long poll. A watch is a waiting peek with the client's filter, so it
 * ignores filtered and leased messages. A resent dead letter or a retry ends the idle topic's poll within about 2 s.
 * Runs on the leader. Thread-safe; never blocks.
 *
 * <p>Three rules keep needless receives low:
 *
 * <ul>
 *   <li>A topic that the client polls in parallel is not watched.
 *   <li>A topic at which another member waits is watched only after that wait, because that member takes the next
 *       message.
 *   <li>{@link PolledTopics} pauses the watches of a client whose early ends lead to no delivery.
 * </ul>
 *
 * <p>An idle topic's poll still lasts its whole time in these cases:
 *
 * <ul>
 *   <li>After 16 early ends per subscribed topic without a message, the watches pause for 20 s.
 *   <li>A topic that the application subscribed to after its start is unknown until the SDK polls or reports it. Naming
 *       all topics when building the consumer avoids that.
 *   <li>A message in a broker group that lacks the idle topic ends no poll, so both topics should be in the same broker
 *       groups.
 *   <li>At most 32 other topics are watched, first those that delivered last. An application with more than 33 should
 *       divide them among several consumers.
 * </ul>
 */
final class TopicWatches {
    /** Each watched topic costs a read for every empty receive. */
    private static final int MAX_PER_RECEIVE = 32;

    /** Leaves most of the node's budget for waiting pops to the pops themselves. */
    private static final int MAX_WATCHED = 20_000;

    private final PopService pops;
    private final GroupMembership membership;
    private final PolledTopics polled = new PolledTopics(System::nanoTime);
    private final Semaphore room = new Semaphore(MAX_WATCHED);

    /** The number of watching receives that wait at each topic. */
    private final Map<ConsumedTopic, Integer> waiting = new ConcurrentHashMap<>();

    private final Set<Watch> withDeferredTopics = ConcurrentHashMap.newKeySet();

    TopicWatches(PopService pops, GroupMembership membership) {
        this.pops = pops;
        this.membership = membership;
    }

    /** Records the start of a receive, and returns the client's other topics. Call {@link #ended} afterwards. */
    List<Subscription> began(Call call, PopRequest pop) {
        Map<String, Subscription> others = new LinkedHashMap<>();
        polled.began(clientOf(call, pop), pop).forEach(other -> others.put(other.topic(), other));
        ConsumerMember member = membership.member(pop.group(), call.clientId());
        if (member != null) {
            member.subscriptions()
                    .forEach((topic, data) -> others.putIfAbsent(
                            topic, new Subscription(topic, data.expressionType(), data.subString())));
        }
        others.remove(pop.topic());
        return others.values().stream()
                .filter(other -> call.isAllowed(Resources.consume(pop.group(), other.topic())))
                .limit(MAX_PER_RECEIVE)
                .toList();
    }

    void ended(Call call, PopRequest pop, boolean delivered) {
        polled.ended(clientOf(call, pop), pop.topic(), delivered);
    }

    /**
     * Watches the other topics for as long as the pop may wait. The result is true as soon as one has a message for the
     * client, and false when all peeks have ended without one. The caller must complete it to end the watch sooner.
     */
    CompletableFuture<Boolean> watch(Call call, PopRequest pop, List<Subscription> others) {
        if (!polled.mayEndEarly(clientOf(call, pop)) || !room.tryAcquire(others.size())) {
            return CompletableFuture.completedFuture(false);
        }
        Watch watch = new Watch(call, pop, others.size());
        watch.start(others);
        return watch.found;
    }

    /** Looks again at the topics that were left to a waiting member. */
    void sweep() {
        withDeferredTopics.forEach(Watch::resume);
    }

    private static Client clientOf(Call call, PopRequest pop) {
        return new Client(pop.group(), call.clientId());
    }

    private final class Watch {
        final CompletableFuture<Boolean> found = new CompletableFuture<>();

        private final Client client;
        private final PopRequest pop;
        private final int topics;

        /** The session of the peeks, which can end while the receive goes on. */
        private final Call peeks;

        /** The topics that may still end the watch. */
        private final AtomicInteger open;

        private final Queue<Subscription> deferred = new ConcurrentLinkedQueue<>();

        Watch(Call call, PopRequest pop, int topics) {
            this.client = clientOf(call, pop);
            this.pop = pop;
            this.topics = topics;
            this.peeks = call.detached(Duration.ofMillis(pop.waitMillis()));
            this.open = new AtomicInteger(topics);
        }

        void start(List<Subscription> others) {
            ConsumedTopic own = new ConsumedTopic(pop.group(), pop.topic());
            if (pop.waitMillis() > 0) {
                waiting.merge(own, 1, Integer::sum);
            }
            var _ = found.whenComplete((result, failure) -> {
                if (pop.waitMillis() > 0) {
                    waiting.computeIfPresent(own, (same, count) -> count == 1 ? null : count - 1);
                }
                peeks.cancel();
                pops.endPolls(peeks.asSession(), pop.group());
                room.release(topics);
            });
            others.forEach(this::peek);
        }

        void resume() {
            withDeferredTopics.remove(this);
            for (int left = deferred.size(); left > 0; left--) {
                peek(deferred.remove());
            }
        }

        private void peek(Subscription other) {
            if (!found.isDone() && !leaveToAnotherReceive(other)) {
                pops.awaitMessage(peeks.asSession(), requestFor(other), outcome -> peeked(other, outcome));
            }
        }

        private void peeked(Subscription other, Outcome<PopResult> outcome) {
            if (!(outcome instanceof Outcome.Done<PopResult> done)
                    || done.value().status() != PopResult.Status.FOUND) {
                giveUpTopic();
            } else if (!leaveToAnotherReceive(other) && open.getAndSet(0) > 0 && !found.isDone()) {
                polled.endedEarly(client, topics + 1);
                found.complete(true);
            }
        }

        /** Returns false if no other receive would take the topic's next message. */
        private boolean leaveToAnotherReceive(Subscription other) {
            if (polled.isPolling(client, other.topic())) {
                giveUpTopic();
            } else if (!waiting.containsKey(new ConsumedTopic(pop.group(), other.topic()))) {
                return false;
            } else if (pop.waitMillis() == 0) {
                giveUpTopic();
            } else {
                deferred.add(other);
                withDeferredTopics.add(this);
            }
            return true;
        }

        private void giveUpTopic() {
            if (open.decrementAndGet() == 0) {
                found.complete(false);
            }
        }

        private PopRequest requestFor(Subscription other) {
            return new PopRequest(
                    pop.group(),
                    other.topic(),
                    ValidatedPop.ANY,
                    /* maxMessages= */ 1,
                    pop.invisibleMillis(),
                    pop.fromEnd(),
                    pop.ordered(),
                    /* attemptId= */ null,
                    other.expressionType(),
                    other.expression(),
                    peeks.remainingMillis(),
                    pop.forwarded(),
                    pop.clientId(),
                    pop.user(),
                    pop.selfContained());
        }
    }
}
