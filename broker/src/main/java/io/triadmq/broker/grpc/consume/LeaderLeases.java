package io.triadmq.broker.grpc.consume;

import apache.rocketmq.v2.Status;
import io.triadmq.broker.grpc.base.Statuses;
import io.triadmq.broker.service.messaging.pop.PopService;
import io.triadmq.broker.service.messaging.pop.PopService.TimeChange;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Changes and renews the leases of POP messages on the leader.
 *
 * <p>A lease is a consumer's time-limited hold on one received message, which is invisible to other consumers
 * meanwhile. The node that a PushConsumer is connected to renews its leases periodically.
 *
 * <p>A renewal must not overwrite the back-off that a consumer has set. Such a renewal may already be in flight, or
 * come from a node that the consumer's call did not pass. So the leader remembers for a while which leases must no
 * longer be renewed. Thread-safe.
 */
final class LeaderLeases {
    /** Several renewal periods: by then the renewing node has asked, and has been refused. */
    private static final long MEMORY_NANOS = TimeUnit.MILLISECONDS.toNanos(2 * ReceiptHandle.MAX_RENEW_MILLIS);

    private static final int MAX_REMEMBERED = 50_000;

    private final PopService pops;

    /** When the renewal of each lease ended, oldest first. Guarded by this, which also orders the proposals. */
    private final Map<PopService.Receipt, Long> ended = new LinkedHashMap<>();

    LeaderLeases(PopService pops) {
        this.pops = pops;
    }

    /** Whether the refusal is final, because the lease or its topic is gone. */
    static boolean hasEnded(Outcome<?> outcome) {
        return outcome instanceof Outcome.Refused<?> refused
                && (refused.cause() == Cause.NOT_LEASED || refused.cause() == Cause.NO_SUCH_TOPIC);
    }

    /**
     * Sets when the message becomes visible, and ends the renewal. The status is OK, or INVALID_RECEIPT_HANDLE if the
     * lease has ended.
     *
     * @param suspend whether this delivery should not count as an attempt
     */
    CompletableFuture<Outcome<Status>> change(
            ConsumedTopic consumed, ReceiptHandle handle, long millis, boolean suspend) {
        PopService.Receipt receipt = consumed.receipt(handle);
        if (handle.isRenewed()) {
            endRenewal(receipt);
        }
        // A consumer whose leases a node renews changes the time only after a failure.
        return propose(receipt, millis, TimeChange.of(suspend, /* failed= */ handle.isRenewed()));
    }

    /** Extends the lease by its length. Only checks that the lease exists if the handle asks for no renewal. */
    CompletableFuture<Outcome<Status>> renew(ConsumedTopic consumed, ReceiptHandle handle) {
        PopService.Receipt receipt = consumed.receipt(handle);
        if (!handle.isRenewed()) {
            return CompletableFuture.completedFuture(
                    Outcome.done(pops.isLeased(receipt) ? Statuses.OK : ConsumeStatuses.NOT_LEASED));
        }
        synchronized (this) {
            return ended.containsKey(receipt)
                    ? CompletableFuture.completedFuture(Outcome.done(ConsumeStatuses.NOT_LEASED))
                    : propose(receipt, handle.renewMillis(), TimeChange.UNSTATED);
        }
    }

    private synchronized void endRenewal(PopService.Receipt receipt) {
        ended.putIfAbsent(receipt, System.nanoTime());
        sweep();
    }

    /** Forgets the oldest entries. */
    synchronized void sweep() {
        long now = System.nanoTime();
        Iterator<Long> oldest = ended.values().iterator();
        while (oldest.hasNext() && (now - oldest.next() > MEMORY_NANOS || ended.size() > MAX_REMEMBERED)) {
            oldest.remove();
        }
    }

    private CompletableFuture<Outcome<Status>> propose(PopService.Receipt receipt, long millis, TimeChange change) {
        CompletableFuture<Outcome<Status>> answer = new CompletableFuture<>();
        pops.changeInvisibleTime(
                receipt,
                millis,
                change,
                outcome -> answer.complete(
                        hasEnded(outcome)
                                ? Outcome.done(ConsumeStatuses.NOT_LEASED)
                                : outcome.map(renewal -> Statuses.OK)));
        return answer;
    }
}
