package io.triadmq.broker.service.messaging.pull;

import io.triadmq.broker.service.messaging.consume.GroupReads;
import io.triadmq.broker.service.messaging.consume.ReadListener;
import io.triadmq.broker.service.messaging.group.ClientSession;
import io.triadmq.broker.service.messaging.stats.TrafficMeter;
import io.triadmq.broker.service.messaging.zone.ReadSpan;
import io.triadmq.broker.service.messaging.zone.ZoneRoute;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.protocol.internal.WaitCause;
import io.triadmq.protocol.message.MessageRecord;

/** Records what a pull has read: in the traffic statistics, as a note in the log, and in {@link GroupReads}. Thread-safe; never blocks. */
public final class PullRecorder {
    /** Learns of each pull that gets messages which its consumer group has pulled before. It must not block. */
    public interface RepeatListener {
        void pulledAgain(ClientSession session, String group, QueueId queue);
    }

    private final TrafficMeter traffic;
    private final ReadListener notes;
    private final GroupReads reads;
    private final RepeatListener repeats;

    public PullRecorder(TrafficMeter traffic, ReadListener notes, GroupReads reads, RepeatListener repeats) {
        this.traffic = traffic;
        this.notes = notes;
        this.reads = reads;
        this.repeats = repeats;
    }

    /** Records a pull that ends without having read anything. */
    void recordEmpty(Pull pull) {
        reads.recordPosition(pull.consumerGroup(), pull.queue(), pull.offset());
        ZoneRoute route = pull.origin().zoneRoute();
        if (route != null) {
            route.read(ReadSpan.empty(pull.offset(), pull.wanted().takesAll()));
        }
        if (!pull.wanted().isUnrestricted() && reads.pulled(pull.consumerGroup(), pull.queue()) == 0) {
            recordFilteredFromStart(pull, pull.offset());
        }
    }

    /** Records a pull that this node is too busy for, or whose messages it cannot read. */
    void recordFailure(Pull pull, String detail) {
        reads.waits().refused(pull.consumerGroup(), pull.topic(), WaitCause.OVERLOADED, detail);
        ZoneRoute route = pull.origin().zoneRoute();
        if (route != null) {
            route.refused(WaitCause.OVERLOADED, detail);
        }
    }

    /**
     * @param batch read from the pull's offset; it has no messages if the filter has left all out
     * @param nextNode the broker id that the response suggests; 0 is the leader
     * @param beganMillis see {@link QueueReader#expiryMillis}
     */
    void record(Pull pull, QueueReader.Batch batch, long nextNode, long beganMillis) {
        String group = pull.consumerGroup();
        traffic.delivered(
                pull.topic(), group, batch.count(), batch.records().length, batch.passedOver(), batch.filterNanos());
        traffic.expired(pull.topic(), group, batch.expired());
        traffic.leftToOtherLanes(pull.topic(), group, batch.ofOtherLanes());

        notes.read(
                group,
                pull.queue(),
                pull.offset(),
                batch.nextOffset(),
                pull.wanted().takesAll());
        if (batch.passedOver() > 0 || batch.expired() > 0 || batch.ofOtherLanes() > 0) {
            recordFiltered(pull, batch);
        }
        if (batch.count() > 0) {
            long pulledBefore = reads.recordPulled(group, pull.queue(), batch.nextOffset());
            if (pull.offset() < pulledBefore) {
                notes.reread(group, pull.queue(), pull.offset(), pulledBefore);
                repeats.pulledAgain(pull.session(), group, pull.queue());
            }
        }
        if (batch.expired() > 0) {
            recordExpired(pull, batch, beganMillis);
        }
        ZoneRoute route = pull.origin().zoneRoute();
        if (route != null) {
            route.read(spanOf(pull, batch, beganMillis));
        }
        if (nextNode != 0) {
            reads.recordPosition(group, pull.queue(), 0);
        } else if (batch.count() == 0) {
            reads.recordPosition(group, pull.queue(), batch.nextOffset());
        }
    }

    /** The note of a reread comes first, so that the log never shows a delivered message as only passed. */
    private void recordExpired(Pull pull, QueueReader.Batch batch, long beganMillis) {
        long from = pull.offset();
        String group = pull.consumerGroup();
        long pulled = reads.pulled(group, pull.queue());
        if (batch.count() == 0 && from < pulled) {
            notes.reread(group, pull.queue(), from, pulled);
        }
        notes.expired(group, pull.queue(), from, batch.nextOffset(), beganMillis);
    }

    private void recordFiltered(Pull pull, QueueReader.Batch batch) {
        String group = pull.consumerGroup();
        long first = firstOffset(batch);
        if (reads.pulled(group, pull.queue()) == 0) {
            recordFilteredFromStart(pull, first);
        } else {
            reads.recordFiltered(group, pull.queue(), pull.offset(), first);
        }
        if (batch.count() > 0) {
            reads.recordFiltered(group, pull.queue(), afterLastOffset(batch), batch.nextOffset());
        }
    }

    private static ReadSpan spanOf(Pull pull, QueueReader.Batch batch, long beganMillis) {
        boolean hasGaps = batch.count() < batch.nextOffset() - pull.offset();
        return new ReadSpan(
                pull.offset(),
                hasGaps ? firstOffset(batch) : pull.offset(),
                hasGaps ? afterLastOffset(batch) : batch.nextOffset(),
                batch.nextOffset(),
                batch.count(),
                batch.records().length,
                batch.passedOver(),
                pull.wanted().takesAll(),
                batch.expired() > 0 ? beganMillis : 0);
    }

    private static long firstOffset(QueueReader.Batch batch) {
        return batch.records().length == 0 ? batch.nextOffset() : MessageRecord.queueOffset(batch.records(), 0);
    }

    private static long afterLastOffset(QueueReader.Batch batch) {
        byte[] records = batch.records();
        if (records.length == 0) {
            return batch.nextOffset();
        }
        // A batch lacks the records that retention has deleted on this node, so it may hold fewer than its count.
        int last = 0;
        while (last + MessageRecord.totalSize(records, last) < records.length) {
            last += MessageRecord.totalSize(records, last);
        }
        return MessageRecord.queueOffset(records, last) + 1;
    }

    /** Until its first delivery, a new leader assumes that the consumer has committed all that the former leader has delivered. */
    private void recordFilteredFromStart(Pull pull, long to) {
        reads.recordFiltered(pull.consumerGroup(), pull.queue(), 0, to);
    }
}
