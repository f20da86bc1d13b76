package io.triadmq.broker.service.messaging.offset;

import io.triadmq.broker.store.history.ReadHistoryTable;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.QueueId;

/** Tells from the logged reads where a consumer group without an offset has begun in a queue. Thread-safe; reads from disk. */
public final class FirstReads {
    private final ReadHistoryTable reads;
    private final FeatureLevel featureLevel;

    public FirstReads(ReadHistoryTable reads, FeatureLevel featureLevel) {
        this.reads = reads;
        this.featureLevel = featureLevel;
    }

    /** False also while the broker group logs no reads. */
    boolean isUnread(String group, QueueId queue) {
        return featureLevel.allows(Feature.CONSUMPTION_HISTORY)
                && reads.get(group, queue).firstRead().isEmpty();
    }

    /** Lowers a start to the first read. The member that made that read may have lost the queue before it committed. */
    long limit(String group, QueueId queue, long start) {
        return Math.min(start, reads.get(group, queue).firstRead().orElse(start));
    }
}
