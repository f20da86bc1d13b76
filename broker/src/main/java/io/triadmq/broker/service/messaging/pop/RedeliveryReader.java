package io.triadmq.broker.service.messaging.pop;

import io.triadmq.broker.service.messaging.consume.ReadListener;
import io.triadmq.broker.service.messaging.stats.TrafficMeter;
import io.triadmq.broker.store.archived.ArchiveReadException;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.Lease;
import io.triadmq.broker.store.model.LeaseId;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.MessageReader;
import io.triadmq.protocol.message.MessageRecord;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads leased messages for another delivery. It moves a message that has used up its attempts to the dead letters, and
 * finishes a message that is expired, or that the consumer group no longer wants. Thread-safe; reads from disk.
 *
 * <p>A lease is a consumer's time-limited hold on one POP message. The archive is the copy of the log in a bucket or a
 * shared directory.
 */
public final class RedeliveryReader {
    private final ConsumeQueueIndex index;
    private final MessageReader messages;
    private final LeaseProposer proposer;
    private final DeadLetters deadLetters;
    private final TrafficMeter traffic;
    private final ReadListener reads;

    /** Gets the consumer group and the row before the lease of an unwanted message ends. It must not block. */
    private final BiConsumer<String, IndexRow> noteUnwanted;

    public RedeliveryReader(
            ConsumeQueueIndex index,
            MessageReader messages,
            LeaseProposer proposer,
            DeadLetters deadLetters,
            TrafficMeter traffic,
            ReadListener reads,
            BiConsumer<String, IndexRow> noteUnwanted) {
        this.noteUnwanted = noteUnwanted;
        this.index = index;
        this.messages = messages;
        this.proposer = proposer;
        this.deadLetters = deadLetters;
        this.traffic = traffic;
        this.reads = reads;
    }

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Redelivery(List<LeaseId> leases, byte[] records) {}

    /** Reads leased messages. Ends those that are unwanted or out of attempts, and returns the others. */
    Redelivery readAgain(
            ValidatedPop validated, Offers.Key key, Offers open, long popTime, List<Lease> due, RedeliveryCause cause)
            throws IOException {
        List<LeaseId> again = new ArrayList<>();
        List<LeaseId> unwanted = new ArrayList<>();
        ByteArrayOutputStream records = new ByteArrayOutputStream();
        for (Lease lease : due) {
            LeaseId id = lease.idIn(key.queue());
            int failures = validated.inOrder() && lease.follows(due.get(0)) ? 0 : cause.failuresOf(lease);
            IndexRow row = HeldMessages.rowOf(index, key.queue(), lease);
            byte[] record = readLeased(key, row, again.isEmpty() && unwanted.isEmpty());
            if (record == null || (row != null && validated.gate().isReserved(key.queue(), row))) {
                break;
            }
            if (row != null && HeldMessages.isExpired(index, row, record)) {
                traffic.expired(validated.topic().name(), key.group(), 1);
                reads.expired(
                        key.group(),
                        key.queue(),
                        lease.offset(),
                        lease.offset() + 1,
                        index.expiryTime().nowMillis());
                if (!lease
                        .isUndelivered()) { // The lease may have ended after a success whose acknowledgement was lost.
                    reads.reread(key.group(), key.queue(), lease.offset(), lease.offset() + 1);
                }
                unwanted.add(id);
            } else if (row == null
                    || record.length == 0
                    || !RedeliveryFilter.isWanted(validated, record)
                    || (lease.isWaiting() && !validated.wanted().takes(row, record))) {
                // Retention took it, or nobody of the group wants such messages any more.
                validated.gate().dropped(key.queue(), lease.offset(), validated.wanted());
                if (row != null) {
                    noteUnwanted.accept(key.group(), row);
                }
                unwanted.add(id);
            } else if (failures > validated.policy().retryLimitOf(lease)) {
                List<Long> held = List.of(lease.offset());
                open.hold(held);
                deadLetters.bury(key.group(), id, row, failures, done -> {
                    if (done) {
                        traffic.sentBack(validated.topic().name(), key.group(), /* first= */ failures == 1);
                    }
                    proposer.release(key, open, held, done);
                });
                if (validated.inOrder()) {
                    break; // later messages wait until the dead letter is stored
                }
            } else if (records.size() == 0 || records.size() + record.length <= Offer.MAX_BYTES) {
                boolean limited = failures > 0
                        && cause == RedeliveryCause.LEASE_ENDED
                        && validated.attempts().covers(key.queue(), lease);
                if (limited && !validated.attempts().tryTake(key.queue(), lease, popTime)) {
                    break;
                }
                int before = MessageRecord.reconsumeTimes(record, 0);
                MessageRecord.setReconsumeTimes(record, 0, before + failures);
                records.writeBytes(record);
                again.add(id);
                if (failures > 0 && cause == RedeliveryCause.LEASE_ENDED) {
                    // A POP or gRPC consumer may fail by silence, so a failure is counted when its message comes again.
                    traffic.leasedAgain(validated.topic().name(), key.group(), /* first= */ before + failures == 1);
                }
                if (limited && validated.inOrder()) {
                    break; // the message that ends the process may be a later one of this batch
                }
            } else {
                break; // the response is full, and later messages must not overtake this one
            }
        }
        if (!unwanted.isEmpty()) {
            proposer.finish(key, open, unwanted);
        }
        return new Redelivery(again, records.toByteArray());
    }

    /** Empty if retention has taken the message. Null if it has to come from the archive, and the batch may end before it. */
    byte @Nullable [] readLeased(Offers.Key key, @Nullable IndexRow row, boolean first) throws IOException {
        try {
            return row == null ? new byte[0] : messages.read(key.queue(), List.of(row));
        } catch (ArchiveReadException e) {
            if (first) {
                throw e;
            }
            return null;
        }
    }
}
