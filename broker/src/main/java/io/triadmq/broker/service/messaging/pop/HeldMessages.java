package io.triadmq.broker.service.messaging.pop;

import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.Lease;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.SharedQueues;
import io.triadmq.protocol.internal.ExpiryStamp;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.PropertyName;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the log positions of POP messages that are leased and not acknowledged. Retention must keep these records,
 * however old they are. Thread-safe; reads from disk.
 *
 * <p>A lease is a consumer's time-limited hold on one POP message. The trash keeps deleted topics and consumer groups
 * until they are undeleted or purged.
 */
public final class HeldMessages {
    /** The index rows per scan. Leases usually cover adjacent messages. */
    private static final int ROWS = 256;

    private final SharedQueues shared;
    private final ConsumeQueueIndex index;
    private final LongSupplier logStart;

    /** @param logStart retention may have passed a lease while it was in the trash; such a lease holds nothing */
    public HeldMessages(SharedQueues shared, ConsumeQueueIndex index, LongSupplier logStart) {
        this.logStart = logStart;
        this.shared = shared;
        this.index = index;
    }

    /**
     * A leased message with its index row.
     *
     * @param unusedSince see {@link SharedQueues#unusedSince}
     */
    public record Held(String group, QueueId queue, Lease lease, IndexRow row, long unusedSince) {}

    /** Returns a leased message's index row, or null if retention has deleted the message. */
    static @Nullable IndexRow rowOf(ConsumeQueueIndex index, QueueId queue, Lease lease) {
        IndexRow kept = lease.kept();
        return kept != null ? kept : index.get(queue, lease.offset());
    }

    /** Whether a leased message is expired. The row of a {@linkplain Lease#kept kept} copy has no deadline, but its record has. */
    static boolean isExpired(ConsumeQueueIndex index, IndexRow row, byte[] record) {
        if (row.expires() || row.move() == null || record.length == 0) {
            return index.isExpired(row);
        }
        ExpiryStamp stamp =
                ExpiryStamp.parse(MessageProperties.get(MessageRecord.properties(record, 0), PropertyName.EXPIRY));
        return stamp != null && stamp.expiresAt() <= index.expiryTime().nowMillis();
    }

    /** Returns the position of the oldest leased record, or {@link Long#MAX_VALUE} if there is none. */
    public long oldestPosition() {
        long[] eldest = {Long.MAX_VALUE};
        shared.forEach((group, queue, leases) ->
                forEachRow(queue, leases, (lease, row) -> eldest[0] = Math.min(eldest[0], row.position())));
        return eldest[0];
    }

    /** Visits the leased messages whose records are below a log position. */
    public void forEachBelow(long position, Consumer<Held> visitor) {
        shared.forEach((group, queue, leases) -> forEachRow(queue, leases, (lease, row) -> {
            if (row.position() < position) {
                visitor.accept(new Held(group, queue, lease, row, shared.unusedSince(group, queue, lease)));
            }
        }));
    }

    private void forEachRow(QueueId queue, Collection<Lease> leases, BiConsumer<Lease, IndexRow> visitor) {
        long start = logStart.getAsLong();
        BiConsumer<Lease, IndexRow> visit = (lease, row) -> {
            // A copy does not free the lease: its index row goes once a later row of the queue has no copy.
            if (row.position() >= start || index.placeOf(row.position()) >= start) {
                visitor.accept(lease, row);
            }
        };
        List<IndexRow> rows = List.of();
        int at = 0;
        for (Lease lease : leases) {

            IndexRow kept = lease.kept();
            if (kept != null) {
                visit.accept(lease, kept);
                continue;
            }
            while (at < rows.size() && rows.get(at).queueOffset() < lease.offset()) {
                at++;
            }
            if (at == rows.size()) {
                rows = index.scan(queue, lease.offset(), ROWS);
                at = 0;
            }
            if (at < rows.size() && rows.get(at).queueOffset() == lease.offset()) {
                visit.accept(lease, rows.get(at));
            }
        }
    }
}
