package io.triadmq.broker.service.messaging.pop;

import io.triadmq.broker.service.messaging.pull.QueueReader;
import io.triadmq.broker.store.entry.LeaseCommand.TakeMessages;
import io.triadmq.broker.store.model.Lease;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.SharedQueues;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses messages for a consumer group with order per key, which gets only the oldest unfinished message of each
 * sharding key. Thread-safe; the caller holds the queue's lock.
 */
final class KeyOrderTaker {
    /** One log entry lists the keys of this many messages. */
    private static final int KEYS_PER_ENTRY = 256;

    private final ConsumeQueueIndex index;
    private final SharedQueues shared;
    private final DueLeases dueLeases;
    private final NewMessageReader newMessages;
    private final RedeliveryReader redeliveries;
    private final LeaseLimit limit;
    private final LeaseProposer proposer;

    KeyOrderTaker(
            ConsumeQueueIndex index,
            SharedQueues shared,
            DueLeases dueLeases,
            NewMessageReader newMessages,
            RedeliveryReader redeliveries,
            LeaseLimit limit,
            LeaseProposer proposer) {
        this.index = index;
        this.shared = shared;
        this.dueLeases = dueLeases;
        this.newMessages = newMessages;
        this.redeliveries = redeliveries;
        this.limit = limit;
        this.proposer = proposer;
    }

    /** Offers the free messages that are the oldest of their keys. If they are too few, it reads on in the queue. */
    @Nullable
    Offer take(ValidatedPop validated, Offers.Key key, Offers open, long popTime, int max) throws IOException {
        String group = key.group();
        QueueId queue = key.queue();
        List<Lease> withoutKey = shared.withoutKey(group, queue, KEYS_PER_ENTRY);
        if (!withoutKey.isEmpty()) {
            return open.isIdle() ? addKeys(validated, key, open, popTime, withoutKey) : null;
        }
        boolean isNew = dueLeases.repeatable(validated, queue).isEmpty();
        List<Lease> leases = isNew
                ? dueLeases.due(validated, key, open, popTime, max)
                : dueLeases.unheard(validated, key, open, max);
        RedeliveryCause cause = isNew ? RedeliveryCause.LEASE_ENDED : RedeliveryCause.RESPONSE_LOST;
        RedeliveryReader.Redelivery again = redeliveries.readAgain(validated, key, open, popTime, leases, cause);
        KeyedBatch offered = new KeyedBatch(validated.policy().order(), again.leases(), again.records());
        // New messages in a repeated response could crowd out the lost leases of other queues.
        boolean readsOn = isNew
                && again.leases().size() < max
                && again.records().length < Offer.MAX_BYTES / 2
                && !limit.stopsLookahead(group, queue);
        QueueReader.Batch read = readsOn ? newMessages.readNew(validated, key, open, KEYS_PER_ENTRY) : null;
        long next = open.next();
        if (read == null) {
            return again.leases().isEmpty()
                    ? null
                    : proposer.offer(
                            key, open, offered.command(validated, queue, popTime, next, next), offered.records(), 0, 0);
        }
        offered.addNew(read.records(), hash -> shared.hasKey(group, queue, hash), max);
        TakeMessages command = offered.command(validated, queue, popTime, next, read.nextOffset());
        return proposer.offer(key, open, command, offered.records(), read.passedOver(), read.filterNanos());
    }

    /** Stores the keys of leases from before order per key was switched on. The pop looks again afterwards. */
    private Offer addKeys(ValidatedPop validated, Offers.Key key, Offers open, long popTime, List<Lease> leases)
            throws IOException {
        KeyedBatch keys = new KeyedBatch(validated.policy().order(), List.of(), new byte[0]);
        for (Lease lease : leases) {
            byte[] record = redeliveries.readLeased(
                    key, HeldMessages.rowOf(index, key.queue(), lease), lease.equals(leases.get(0)));
            if (record == null) {
                break;
            }
            keys.addKeyOf(lease, record);
        }
        return proposer.offer(
                key, open, keys.command(validated, key.queue(), popTime, open.next(), open.next()), new byte[0], 0, 0);
    }
}
