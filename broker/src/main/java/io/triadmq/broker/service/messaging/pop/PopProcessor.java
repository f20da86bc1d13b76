package io.triadmq.broker.service.messaging.pop;

import io.triadmq.broker.service.messaging.group.ClientSession;
import io.triadmq.broker.service.messaging.pull.PullWaiters;
import io.triadmq.broker.service.messaging.pull.SlowReaders;
import io.triadmq.broker.service.messaging.stats.TrafficMeter;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.archived.ArchiveReadException;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.SharedQueues;
import io.triadmq.broker.threads.PullPool;
import io.triadmq.protocol.budget.Budget;
import io.triadmq.protocol.env.Environment;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves validated pops: leases messages to consumers, and holds long polls. Runs on the leader, which decides from its
 * applied state and proposes the leases as log entries, many at a time. Thread-safe.
 *
 * <p>A lease is a consumer's time-limited hold on one POP message. With order per key, only the oldest unfinished
 * message of each sharding key is delivered.
 */
public final class PopProcessor {
    private static final Logger LOG = LoggerFactory.getLogger(PopProcessor.class);

    /**
     * The longest interval at which a long poll checks its queues, because a lease may be shortened during the wait.
     */
    private static final long LOOK_AGAIN_MILLIS = 1_000;

    /**
     * The check interval of ordered pops, whose next message becomes available when the previous one is acknowledged.
     */
    private static final long LOOK_AGAIN_IN_ORDER_MILLIS = 100;

    /** Consumers that may wait for messages on one node; each costs some hundred bytes. */
    private static final int MAX_WAITING = 100_000;

    private final DeliveryPolicies policies;
    private final ConsumeQueueIndex index;
    private final SharedQueues sharedQueues;
    private final Leadership leadership;
    private final PopCollector collector;
    private final PopWaiters waiters;
    private final PrefetchBalancer balancer;

    /** Counts the calls of {@link #wakeIfDue} that found a message, so that a pop notices one between its look and its wait. */
    private final AtomicLong wakeUps = new AtomicLong();

    private final PullPool pool;
    private final SlowReaders slowReaders;
    private final TrafficMeter traffic;
    private final LongSupplier logTime;
    private final LongSupplier nanoClock;

    /**
     * @param arrivals signals new messages
     * @param logTime the clock by which leases expire
     */
    public PopProcessor(
            DeliveryPolicies policies,
            ConsumeQueueIndex index,
            SharedQueues sharedQueues,
            Leadership leadership,
            PopCollector collector,
            LeaseProposer proposer,
            PullWaiters arrivals,
            PullPool pool,
            TrafficMeter traffic,
            LongSupplier logTime,
            LongSupplier nanoClock) {
        this.policies = policies;
        this.index = index;
        this.sharedQueues = sharedQueues;
        this.leadership = leadership;
        this.balancer = new PrefetchBalancer(sharedQueues, nanoClock);
        this.waiters = new PopWaiters(index, arrivals, nanoClock, pop -> pool.execute(() -> serve(pop)), MAX_WAITING);
        this.pool = pool;
        this.slowReaders = new SlowReaders(pool, nanoClock);
        this.traffic = traffic;
        this.logTime = logTime;
        this.nanoClock = nanoClock;
        this.collector = collector;
        proposer.onSettled(this::wakeIfDue);
    }

    /** Members of a group that wait for messages of a topic. */
    public int waiting(String group, int topicId) {
        return waiters.count(group, topicId);
    }

    /**
     * Ends the consumer group's long polls on a connection, because a member leaves. Other members on that connection,
     * for example behind a proxy, poll again.
     */
    public void leave(ClientSession connection, String group) {
        waiters.leave(connection, group);
    }

    /** Wakes the ordered pops for which an acknowledgement has freed a queue or a key. Never blocks. */
    public void finished(String group, QueueId queue) {
        wakeIfDue(new Offers.Key(group, queue));
        if (sharedQueues.leased(group, queue) == sharedQueues.undelivered(group, queue)) {
            waiters.wakeOrdered(group, queue);
        }
    }

    private boolean hasCurrentPolicy(ValidatedPop validated) {
        return policies.of(
                        validated.group().name(),
                        validated.topic(),
                        validated.policy().asked())
                .equals(validated.policy());
    }

    private void wakeIfDue(Offers.Key key) {
        if (sharedQueues.firstDue(key.group(), key.queue()) <= logTime.getAsLong()) {
            wakeUps.incrementAndGet();
            waiters.wakeOne(key.group(), key.queue());
        }
    }

    /** Resumes the long polls that have timed out or are due for a check. Call it several times a second. */
    public void sweep() {
        waiters.sweep();
        balancer.sweep();
    }

    long deadlineAfter(long millis) {
        return nanoClock.getAsLong() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** Starts a pop. Called on an event loop. */
    public void start(Pop pop) {
        if (!pool.tryExecute(() -> serve(pop))) {
            pop.failed(pool.fullness());
        }
    }

    /** Leases messages and responds, or parks the pop as a long poll. Runs on the pool. */
    private void serve(Pop pop) {
        if (!pop.isWanted()) {
            waiters.passOn(pop);
            return;
        }
        String group = pop.validated().group().name();
        if (!leadership.current().leading() || !pop.isAllowed() || !hasCurrentPolicy(pop.validated())) {
            // The consumer asks again at once, and gets the new leader, the new setting or the reason of the refusal.
            pop.nothing();
            waiters.passOn(pop);
            return;
        }
        if (slowReaders.defer(pop.connection(), pop.deadlineNanos(), () -> serve(pop), pop::nothing)) {
            waiters.passOn(pop);
            return;
        }
        List<QueueId> queues = pop.validated().queues();
        // Record the queue ends first, so that any later message wakes the pop.
        Map<QueueId, Long> ends = new HashMap<>();
        queues.forEach(queue -> ends.put(queue, index.range(queue).next()));
        try {
            int room = collector.admitResponse(pop, queues);
            if (room == 0) {
                pop.failed(SlowReaders.NO_ROOM);
                waiters.passOn(pop);
                return;
            }
            if (collector.unanswered.isExceeded()) {
                // The memory is free again as soon as the leases in flight are applied.
                await(pop, ends, /* yields= */ true);
                waiters.passOn(pop);
                return;
            }
            if (pop.onlyLooks()) {
                List<PopBatch> seen = collector.peek(pop, queues);
                if (seen.isEmpty()) {
                    await(pop, ends, /* yields= */ false);
                } else {
                    pop.found(seen);
                }

                return;
            }
            String prefetcher = pop.prefetcher();
            if (prefetcher != null && balancer.mustYield(new Offers.Key(group, queues.get(0)), prefetcher)) {
                waiters.passOn(pop);
                await(pop, ends, /* yields= */ true);
                return;
            }
            long wakeUpsBefore = wakeUps.get();
            List<CompletableFuture<PopBatch>> popBatches = collector.take(pop, queues, room);
            if (popBatches.isEmpty() && isRestricted(pop.validated())) {
                // Another member may find a message where this one has found none.
                waiters.passOn(pop);
                await(pop, ends, /* yields= */ true);
            } else if (popBatches.isEmpty()) {
                if (prefetcher != null) {
                    balancer.foundNothing(new Offers.Key(group, queues.get(0)), prefetcher);
                }
                await(pop, ends, /* yields= */ false);
                if (pop.validated().byKey()
                        && wakeUps.get() != wakeUpsBefore
                        && queues.stream()
                                .anyMatch(queue -> sharedQueues.firstDue(group, queue) <= logTime.getAsLong())) {
                    waiters.passOn(pop);
                }
            } else {
                waiters.passOn(pop);
                CompletableFuture.allOf(popBatches.toArray(CompletableFuture[]::new))
                        .thenRun(() -> answer(
                                pop,
                                popBatches.stream()
                                        .map(Environment.current()::join)
                                        .toList()));
            }
        } catch (ArchiveReadException e) {
            if (!e.retryOn(pool, nanoClock.getAsLong() - pop.deadlineNanos(), () -> serve(pop))) {
                pop.failed("cannot read messages: " + e.getMessage());
            }
            waiters.passOn(pop);
        } catch (IOException | RuntimeException e) {
            LOG.error(
                    "reading messages of {} for {} failed: {}",
                    pop.validated().topic().name(),
                    pop.validated().group().name(),
                    e.toString(),
                    e);
            pop.failed("cannot read messages: " + e.getMessage());
        }
    }

    private boolean isRestricted(ValidatedPop validated) {
        return validated.gate().restricts() || validated.attempts().isReached(logTime.getAsLong());
    }

    private void answer(Pop pop, List<PopBatch> popBatches) {
        popBatches.forEach(popBatch -> count(pop.validated(), popBatch));
        List<PopBatch> found = popBatches.stream()
                .filter(popBatch -> popBatch.records().length > 0)
                .toList();
        if (!found.isEmpty()) {
            String prefetcher = pop.prefetcher();
            if (prefetcher != null) {
                found.forEach(batch -> balancer.delivered(
                        new Offers.Key(pop.validated().group().name(), batch.queue()),
                        prefetcher,
                        batch.offsets(),
                        batch.popTime()));
            }
            found.forEach(pop.validated().attempts()::delivered);
            pop.found(found);
        } else if (popBatches.stream().noneMatch(PopBatch::applied)) {
            pop.failed(popBatches.get(0).outcome());
        } else if (pop.deadlineNanos() - nanoClock.getAsLong() <= 0) {
            // The log records how far the filter has scanned, so the next request continues there.
            pop.nothing();
        } else {
            pool.execute(() -> serve(pop));
        }
    }

    private void count(ValidatedPop validated, PopBatch popBatch) {
        traffic.delivered(
                validated.topic().name(),
                validated.group().name(),
                popBatch.offsets().size(),
                popBatch.records().length,
                popBatch.passedOver(),
                popBatch.filterNanos());
    }

    private void await(Pop pop, Map<QueueId, Long> ends, boolean yields) {
        long now = nanoClock.getAsLong();
        if (pop.deadlineNanos() - now <= 0) {
            pop.nothing();
            return;
        }
        long millis =
                pop.validated().inOrder() || pop.validated().byKey() ? LOOK_AGAIN_IN_ORDER_MILLIS : LOOK_AGAIN_MILLIS;
        for (QueueId queue : ends.keySet()) {
            long due = sharedQueues.firstDue(pop.validated().group().name(), queue) - logTime.getAsLong();
            millis = Math.max(1, Math.min(millis, due));
        }
        if (!waiters.add(pop, ends, now + TimeUnit.MILLISECONDS.toNanos(millis), yields)) {
            pop.full();
        }
    }

    public Budget waitingPops() {
        return waiters.budget;
    }

    public Budget unanswered() {
        return collector.unanswered;
    }
}
