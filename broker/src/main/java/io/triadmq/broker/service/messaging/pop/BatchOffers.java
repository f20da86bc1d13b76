package io.triadmq.broker.service.messaging.pop;

import io.triadmq.broker.service.messaging.filter.PropertyKey;
import io.triadmq.broker.service.messaging.filter.RecordProperties;
import io.triadmq.broker.service.messaging.pull.QueueReader;
import io.triadmq.broker.store.entry.LeaseCommand.TakeMessages;
import io.triadmq.broker.store.model.Lease;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.PropertyName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads a batch of new or of leased messages, and proposes their leases. Order per key mixes both kinds in one command,
 * and uses {@link KeyedBatch} instead. Thread-safe; the caller holds the queue's lock.
 */
final class BatchOffers {
    private static final PropertyKey MESSAGE_GROUP = new PropertyKey(PropertyName.SHARDING_KEY);

    private final NewMessageReader newMessages;
    private final RedeliveryReader redeliveries;
    private final LeaseLimit limit;
    private final LeaseProposer proposer;

    BatchOffers(NewMessageReader newMessages, RedeliveryReader redeliveries, LeaseLimit limit, LeaseProposer proposer) {
        this.newMessages = newMessages;
        this.redeliveries = redeliveries;
        this.limit = limit;
        this.proposer = proposer;
    }

    /** Offers leased messages again. Returns null if none of them is left to deliver. */
    @Nullable
    Offer offerAgain(
            ValidatedPop validated, Offers.Key key, Offers open, long popTime, List<Lease> due, RedeliveryCause cause)
            throws IOException {
        RedeliveryReader.Redelivery again = redeliveries.readAgain(validated, key, open, popTime, due, cause);
        if (again.leases().isEmpty()) {
            return null;
        }
        byte[] bytes = again.records();
        TakeMessages command = new TakeMessages(
                key.group(),
                key.queue(),
                popTime,
                validated.invisibleMillis(),
                open.next(),
                open.next(),
                List.of(),
                again.leases(),
                validated.attempt(),
                orderKeys(validated, bytes));
        return proposer.offer(key, open, command, bytes, 0, 0);
    }

    /** Offers new messages. Returns null if there are none, or if the consumer group has too many leases. */
    @Nullable
    Offer offerNew(ValidatedPop validated, Offers.Key key, Offers open, long popTime, int max) throws IOException {
        QueueReader.Batch batch =
                limit.isReached(key.group(), key.queue()) ? null : newMessages.readNew(validated, key, open, max);
        if (batch == null) {
            return null;
        }
        TakeMessages command = new TakeMessages(
                key.group(),
                key.queue(),
                popTime,
                validated.invisibleMillis(),
                open.next(),
                batch.nextOffset(),
                PopBatch.offsetsOf(batch.records()),
                List.of(),
                validated.attempt(),
                orderKeys(validated, batch.records()));
        return proposer.offer(key, open, command, batch.records(), batch.passedOver(), batch.filterNanos());
    }

    /** Messages without a message group share one key. A collision of hashes only causes duplicates. */
    private List<Integer> orderKeys(ValidatedPop validated, byte[] records) {
        if (!validated.inOrder()) {
            return List.of();
        }
        List<Integer> keys = new ArrayList<>();
        RecordProperties properties = new RecordProperties();
        for (int at = 0; at < records.length; at += MessageRecord.totalSize(records, at)) {
            int hash = Objects.hashCode(properties.moveTo(records, at).get(MESSAGE_GROUP));
            keys.add(hash == Lease.UNORDERED ? 1 : hash);
        }
        return keys;
    }
}
