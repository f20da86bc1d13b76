package io.triadmq.broker.store.apply;

import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.history.FailureTable;
import io.triadmq.broker.store.history.ReadHistory;
import io.triadmq.broker.store.history.ReadHistoryTable;
import io.triadmq.broker.store.history.Rereads;
import io.triadmq.broker.store.index.IndexWriter;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.QueueId;
import java.util.function.IntSupplier;

/**
 * Records the starts, reads, resets and failures of consumer groups, from which {@code explain} tells what has happened to a message.
 * It changes no consumer offset. Deterministic; owned by the apply thread.
 */
final class HistoryApplier {
    private static final CommandResult DONE = new CommandResult.Done();

    private final TopicRegistry topics;
    private final OffsetTable offsets;
    private final SharedQueueTable shared;
    private final IndexWriter index;
    private final ReadHistoryTable reads;
    private final FailureTable failures;
    private final IntSupplier featureLevel;

    HistoryApplier(
            TopicRegistry topics,
            OffsetTable offsets,
            SharedQueueTable shared,
            IndexWriter index,
            ReadHistoryTable reads,
            FailureTable failures,
            IntSupplier featureLevel) {
        this.topics = topics;
        this.offsets = offsets;
        this.shared = shared;
        this.index = index;
        this.reads = reads;
        this.failures = failures;
        this.featureLevel = featureLevel;
    }

    CommandResult noteRead(ConsumerCommand.NoteRead read, long position, long logTime, StoreBatch batch) {
        String group = read.group();
        QueueId queue = read.queue();
        if (!topics.hasQueue(queue) || read.lastReset() != offsets.lastReset(group, queue)) {
            return DONE;
        }
        noteStartIfFirst(group, queue, read.offset(), logTime, batch);
        if (allows(Feature.DELIVERY_ENDINGS)) {
            reads.restartedIfFirst(read, position, logTime, batch);
            // A pop never goes back by itself.
            if (shared.find(group, queue) == null) {
                long saved = offsets.get(group, queue).orElse(Long.MAX_VALUE);
                reads.rereadIfOverlapping(read, saved, index.next(queue), batch);
            }
        }
        reads.read(read, logTime, batch);
        return DONE;
    }

    CommandResult noteReread(ConsumerCommand.NoteReread reread, StoreBatch batch) {
        if (topics.hasQueue(reread.queue())) {
            reads.reread(reread, batch);
        }
        return DONE;
    }

    CommandResult noteExpired(ConsumerCommand.NoteExpired note, long position, StoreBatch batch) {
        if (topics.hasQueue(note.queue())) {
            reads.expired(note, position, batch);
        }
        return DONE;
    }

    CommandResult noteFailure(ConsumerCommand.NoteFailure failure, long position, StoreBatch batch) {
        failures.put(failure, position, batch);
        return DONE;
    }

    CommandResult countFailure(ConsumerCommand.CountFailure count, long position, StoreBatch batch) {
        failures.count(count, position, batch);
        return DONE;
    }

    /** Records a start if the consumer group has no offset in the queue. Call it before the offset is saved. */
    void noteStartIfFirst(String group, QueueId queue, long offset, long logTime, StoreBatch batch) {
        if (allows(Feature.CONSUMPTION_HISTORY) && offsets.get(group, queue).isEmpty()) {
            reads.started(group, queue, offset, logTime, batch);
        }
    }

    /**
     * Records a reset. Call it before the consumer offset and the leases change.
     *
     * @param seek whether the reset is a pull consumer's first commit after a seek
     */
    void noteReset(
            ConsumerCommand.SaveOffsets.Offset target, boolean seek, long position, long logTime, StoreBatch batch) {
        if (!allows(Feature.CONSUMPTION_HISTORY) || target.offset() < 0) {
            return;
        }
        String group = target.group();
        QueueId queue = target.queue();
        long from = offsets.get(group, queue).orElse(0);
        if (seek && allows(Feature.DELIVERY_ENDINGS)) {
            reads.sought(group, queue, from, target.offset(), logTime, batch);
        } else {
            reads.reset(group, queue, from, target.offset(), logTime, batch);
        }
        if (allows(Feature.DELIVERY_ENDINGS)) {
            reads.restarted(group, queue, new ReadHistory.Restart(target.offset(), from, position, logTime), batch);
            // Pops may have finished messages beyond the consumer offset.
            long popped = shared.next(group, queue).orElse(0);
            reads.reread(group, queue, new Rereads.Span(from, popped, /* otherFilter= */ true), batch);
        }
    }

    /** See {@link ReadHistoryTable#erased}. */
    void noteErasure(String group, int topicId, long position, StoreBatch batch) {
        if (allows(Feature.DELIVERY_ENDINGS)) {
            reads.erased(group, topicId, position, batch);
        }
    }

    private boolean allows(Feature feature) {
        return featureLevel.getAsInt() >= feature.level();
    }
}
