package io.triadmq.broker.service.messaging.pop;

import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.Lease;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.SharedQueues;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Finds the leased messages that a pop may get again: those whose lease has expired, and those of a response that the
 * consumer did not receive. Thread-safe.
 *
 * <p>A lease is a consumer's time-limited hold on one POP message. A client repeats a request with the same attempt id,
 * which reveals a lost response. A message is offered while its next lease is proposed to the log but not yet applied.
 */
public final class DueLeases {
    /** How many due messages a pop looks past because they are reserved for a member with a wider filter. */
    private static final int RESERVED_LEASES_SKIPPED = 256;

    private final ConsumeQueueIndex index;
    private final SharedQueues shared;

    public DueLeases(ConsumeQueueIndex index, SharedQueues shared) {
        this.index = index;
        this.shared = shared;
    }

    /** The messages of a lost response to the same attempt. */
    List<Lease> repeatable(ValidatedPop validated, QueueId queue) {
        String group = validated.group().name();
        return !validated.inOrder() || (validated.byKey() && !validated.isRetryQueue(queue))
                ? shared.ofAttempt(group, queue, validated.attempt())
                : shared.repeatable(group, queue, validated.attempt());
    }

    /** As {@link #repeatable}, without the messages of commands in flight. */
    List<Lease> unheard(ValidatedPop validated, Offers.Key key, Offers open, int max) {
        return repeatable(validated, key.queue()).stream()
                .filter(lease -> !open.isOffered(lease.offset()))
                .limit(max)
                .toList();
    }

    /** The first unfinished messages of a queue; none while a consumer holds any of its messages. */
    List<Lease> dueInOrder(String group, QueueId queue, long now, int max) {
        if (shared.lastDue(group, queue) > now) {
            return List.of();
        }
        List<Lease> first = shared.first(group, queue, max);
        // The check above misses a lease that apply is renewing at this moment.
        return first.stream().allMatch(lease -> lease.acknowledged() || shared.dueAt(lease) <= now) ? first : List.of();
    }

    /** The expired leases that this member may take, in the order of their offsets. */
    List<Lease> due(ValidatedPop validated, Offers.Key key, Offers open, long now, int max) throws IOException {
        boolean restricted = validated.gate().restricts();
        int candidates = max + (restricted ? RESERVED_LEASES_SKIPPED : 0);
        List<Lease> due = new ArrayList<>();
        for (Lease lease : firstTakeable(validated, key, open, now, candidates)) {
            if (due.size() < max && !(restricted && isReserved(validated, key, lease))) {
                due.add(lease);
            }
        }
        due.sort(Comparator.comparingLong(Lease::offset));
        return due;
    }

    /** Looks past the due messages that are offered already, and the last attempts that the member may not take now. */
    private List<Lease> firstTakeable(ValidatedPop validated, Offers.Key key, Offers open, long now, int max) {
        Predicate<Lease> takeable = takeable(validated, key, open, now);
        for (int window = max + open.offered(); ; window *= 4) {
            List<Lease> due = shared.due(key.group(), key.queue(), now, window);
            List<Lease> found = due.stream().filter(takeable).limit(max).toList();
            if (found.size() == max || due.size() < window) {
                return found;
            }
        }
    }

    static Predicate<Lease> takeable(ValidatedPop validated, Offers.Key key, Offers open, long now) {
        AttemptLimit attempts = validated.attempts();
        return lease ->
                !open.isOffered(lease.offset()) && !(attempts.covers(key.queue(), lease) && attempts.isReached(now));
    }

    private boolean isReserved(ValidatedPop validated, Offers.Key key, Lease lease) throws IOException {
        IndexRow row = HeldMessages.rowOf(index, key.queue(), lease);
        return row != null && validated.gate().isReserved(key.queue(), row);
    }
}
