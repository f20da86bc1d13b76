package io.triadmq.broker.service.messaging.pop;

import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.model.Lease;
import io.triadmq.broker.store.state.SharedQueues;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses messages from a consumer group's retry queue, which mixes the messages of all its topics. A pop gets only
 * those of the topic that it has requested. Thread-safe; the caller holds the queue's lock.
 *
 * <p>The retry queue holds resent dead letters and the retries that remoting consumers have left. They arrive under
 * their original topic, and the filter does not apply to them. In an ordered consumer group they keep their order among
 * themselves, but not relative to newer messages.
 */
final class RetryTaker {
    /** An ordered consumer holds one batch, from the front of its topic's retries. No batch is longer than this. */
    private static final int ORDERED_RETRIES_CHECKED = 1_024;

    private final SharedQueues shared;
    private final RetryQueues retries;
    private final DueLeases dueLeases;
    private final BatchOffers batches;
    private final LeaseLimit limit;
    private final LeaseProposer proposer;

    RetryTaker(
            SharedQueues shared,
            RetryQueues retries,
            DueLeases dueLeases,
            BatchOffers batches,
            LeaseLimit limit,
            LeaseProposer proposer) {
        this.shared = shared;
        this.retries = retries;
        this.dueLeases = dueLeases;
        this.batches = batches;
        this.limit = limit;
        this.proposer = proposer;
    }

    @Nullable
    Offer take(ValidatedPop validated, Offers.Key key, Offers open, long popTime, int max) throws IOException {
        if (validated.inOrder() && !open.isIdle()) {
            return null;
        }
        Offer retry = takeRetries(validated, key, open, popTime, max);
        return retry != null ? retry : stageRetries(key, open, popTime);
    }

    /** The leases that {@link #take} would renew. A receive for any topic stages the new messages. */
    List<Lease> peek(ValidatedPop validated, Offers.Key key, Offers open, long now, int max) throws IOException {
        Predicate<Lease> isDue = isDue(validated, key, open, now);
        List<Lease> own = leasesOfTopic(validated, key, isDue, max);
        return own == null ? List.of() : deliverable(validated, own, isDue, max);
    }

    /** Takes the requested topic's messages from a retry queue. Each original topic has its own order there. */
    private @Nullable Offer takeRetries(ValidatedPop validated, Offers.Key key, Offers open, long popTime, int max)
            throws IOException {
        Predicate<Lease> isDue = isDue(validated, key, open, popTime);
        List<Lease> own = leasesOfTopic(validated, key, isDue, max);
        if (own == null) {
            // The pop looks again after an offer without messages.
            return new Offer(0, 0, CompletableFuture.completedFuture(PopBatch.seen(key.queue(), new byte[0], popTime)));
        }
        if (validated.inOrder() && retries.hasBatch(key, popTime)) {
            // Apply would join the two batches, and one topic's acknowledgements would wait for the other's.
            return null;
        }
        List<Lease> unheard = dueLeases.repeatable(validated, key.queue()).stream()
                .filter(own::contains)
                .limit(max)
                .toList();
        if (!unheard.isEmpty()) {
            return batches.offerAgain(validated, key, open, popTime, unheard, RedeliveryCause.RESPONSE_LOST);
        }
        List<Lease> due = deliverable(validated, own, isDue, max);
        return due.isEmpty()
                ? null
                : batches.offerAgain(validated, key, open, popTime, due, RedeliveryCause.LEASE_ENDED);
    }

    private Predicate<Lease> isDue(ValidatedPop validated, Offers.Key key, Offers open, long now) {
        return DueLeases.takeable(validated, key, open, now)
                .and(lease -> lease.acknowledged() ? validated.inOrder() : shared.dueAt(lease) <= now);
    }

    private @Nullable List<Lease> leasesOfTopic(ValidatedPop validated, Offers.Key key, Predicate<Lease> isDue, int max)
            throws IOException {
        return validated.inOrder()
                ? retries.leasesOf(key, validated.topic().name(), lease -> true, ORDERED_RETRIES_CHECKED)
                : retries.leasesOf(key, validated.topic().name(), isDue, max);
    }

    private static List<Lease> deliverable(ValidatedPop validated, List<Lease> own, Predicate<Lease> isDue, int max) {
        List<Lease> due = own.stream().filter(isDue).toList();
        if (due.isEmpty()
                || (validated.inOrder()
                        && (due.size() < own.size() || due.get(0).acknowledged()))) {
            return List.of();
        }
        return due.subList(0, Math.min(max, due.size()));
    }

    /**
     * Gives new messages of a retry queue leases that are due at once, so that they can be taken by original topic. The
     * offer has no messages, so the pop looks again after it.
     */
    private @Nullable Offer stageRetries(Offers.Key key, Offers open, long now) {
        GroupCommand staging = open.isIdle() && !limit.isReached(key.group(), key.queue())
                ? retries.staging(key, open.next(), now)
                : null;
        if (staging == null) {
            return null;
        }
        return proposer.stage(key, open, staging);
    }
}
