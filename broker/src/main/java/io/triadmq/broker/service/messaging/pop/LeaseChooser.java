package io.triadmq.broker.service.messaging.pop;

import io.triadmq.broker.store.model.Lease;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.SharedQueues;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Locks one queue for a pop, and lets the taker of the pop's mode choose the messages to lease. The modes are no order,
 * order per queue, order per key, and retry queues.
 *
 * <p>Thread-safe. It reads from disk, so it must not run on an event loop.
 */
public final class LeaseChooser {
    private final NewMessageReader newMessages;
    private final LeaseProposer proposer;
    private final UnorderedTaker unordered;
    private final QueueOrderTaker queueOrder;
    private final KeyOrderTaker keyOrder;
    private final RetryTaker retried;

    public LeaseChooser(
            ConsumeQueueIndex index,
            SharedQueues shared,
            DueLeases dueLeases,
            NewMessageReader newMessages,
            RedeliveryReader redeliveries,
            RetryQueues retries,
            LeaseLimit limit,
            LeaseProposer proposer) {
        this.newMessages = newMessages;
        this.proposer = proposer;
        BatchOffers batches = new BatchOffers(newMessages, redeliveries, limit, proposer);
        this.unordered = new UnorderedTaker(dueLeases, batches);
        this.queueOrder = new QueueOrderTaker(shared, dueLeases, batches);
        this.keyOrder = new KeyOrderTaker(index, shared, dueLeases, newMessages, redeliveries, limit, proposer);
        this.retried = new RetryTaker(shared, retries, dueLeases, batches, limit, proposer);
    }

    /**
     * Returns null if the queue has no message for this pop.
     *
     * @param popTime the log time at which the leases begin. The pop gets no message that another consumer held at that
     *     time, so the leases of one message never overlap.
     * @param allowed asked after the offset is read, because the consumer group may have been deleted just before
     */
    @Nullable
    Offer take(ValidatedPop validated, QueueId queue, long popTime, int max, BooleanSupplier allowed)
            throws IOException {
        Offers.Key key = new Offers.Key(validated.group().name(), queue);
        return proposer.withLock(key, open -> {
            if (open.isIdle()) {
                open.beginAt(newMessages.beginning(validated, queue));
            }
            validated.gate().asksFor(queue, open.next());
            return allowed.getAsBoolean() && !open.isBroken() ? takeByMode(validated, key, open, popTime, max) : null;
        });
    }

    /** Returns the staged messages of a retry queue that {@link #take} would deliver, and proposes nothing. */
    List<Lease> dueRetries(ValidatedPop validated, QueueId queue, long now, int max) throws IOException {
        Offers.Key key = new Offers.Key(validated.group().name(), queue);
        List<Lease> due = new ArrayList<>();
        var _ = proposer.withLock(key, open -> {
            due.addAll(retried.peek(validated, key, open, now, max));
            return null;
        });
        return due;
    }

    private @Nullable Offer takeByMode(ValidatedPop validated, Offers.Key key, Offers open, long popTime, int max)
            throws IOException {
        if (validated.isRetryQueue(key.queue())) {
            return retried.take(validated, key, open, popTime, max);
        }
        if (validated.byKey()) {
            return keyOrder.take(validated, key, open, popTime, max);
        }
        return validated.inOrder()
                ? queueOrder.take(validated, key, open, popTime, max)
                : unordered.take(validated, key, open, popTime, max);
    }
}
