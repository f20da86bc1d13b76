package io.triadmq.broker.service.messaging.pop;

import io.triadmq.broker.store.model.Lease;
import io.triadmq.broker.store.state.SharedQueues;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses messages for a pop with order per queue. The queue has one batch in flight, so new messages follow only after
 * every earlier one is finished. Thread-safe; the caller holds the queue's lock.
 *
 * <p>If the consumer stops at a message that fails, that message and the rest of the batch come again, and only that
 * one uses up an attempt. If it fails a message and acknowledges later ones of the same message group, they all come
 * again in order. Acknowledged messages of another message group do not. The Go SDK's PushConsumer gets one message per
 * response, because it would let the rest of a batch overtake a failed message.
 */
final class QueueOrderTaker {
    private final SharedQueues shared;
    private final DueLeases dueLeases;
    private final BatchOffers batches;

    QueueOrderTaker(SharedQueues shared, DueLeases dueLeases, BatchOffers batches) {
        this.shared = shared;
        this.dueLeases = dueLeases;
        this.batches = batches;
    }

    @Nullable
    Offer take(ValidatedPop validated, Offers.Key key, Offers open, long popTime, int max) throws IOException {
        if (!open.isIdle()) {
            return null;
        }
        List<Lease> unheard = shared.repeatable(key.group(), key.queue(), validated.attempt());
        if (!unheard.isEmpty()) {
            return batches.offerAgain(
                    validated,
                    key,
                    open,
                    popTime,
                    unheard.subList(0, Math.min(max, unheard.size())),
                    RedeliveryCause.RESPONSE_LOST);
        }
        if (shared.leased(key.group(), key.queue()) > 0) {
            List<Lease> due = dueLeases.dueInOrder(key.group(), key.queue(), popTime, max);
            return batches.offerAgain(validated, key, open, popTime, due, RedeliveryCause.LEASE_ENDED);
        }
        return batches.offerNew(validated, key, open, popTime, max);
    }
}
