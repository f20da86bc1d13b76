package io.triadmq.broker.service.messaging.rollout;

import io.triadmq.broker.service.messaging.rollout.ReservedMessages.Difference;
import io.triadmq.broker.service.messaging.rollout.ReservedMessages.Matcher;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.protocol.message.SystemTopic;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Searches the unfinished messages of one consumer group for the first reserved message of a queue. A long backlog takes several
 * calls, each of which goes on where the last one stopped. Not thread-safe; reads from disk.
 */
final class ReservedSearch {
    /** As for one pull. */
    private static final int MAX_ROWS_SCANNED = 16 * 1024;

    /** A retry queue is searched once for each original topic. */
    private record Key(QueueId queue, String originalTopic) {}

    /** With the consumer group at {@code position}, no unfinished message before offset {@code next} was reserved. */
    private record Searched(List<Difference> differences, long position, long next) {}

    private final String group;
    private final GroupQueues queues;
    private final ReservedMessages reserved;
    private final Map<Key, Searched> searched = new HashMap<>();

    ReservedSearch(String group, GroupQueues queues, ReservedMessages reserved) {
        this.group = group;
        this.queues = queues;
        this.reserved = reserved;
    }

    /**
     * @param topic of the queue; may be the retry topic
     * @param differences at least one, and all of one topic
     * @return null if the search has found none so far
     */
    @Nullable
    IndexRow first(String topic, QueueId queue, long position, List<Difference> differences) throws IOException {
        Key key = new Key(queue, differences.get(0).topic());
        Searched known = searched.get(key);
        long next = known != null && known.differences().equals(differences) && known.position() <= position
                ? known.next()
                : 0;
        Matcher matcher = SystemTopic.isRetry(topic)
                ? reserved.inRetries(group, differences)
                : reserved.inTopic(group, differences);
        try {
            int scanned = 0;
            List<IndexRow> rows;
            do {
                rows = queues.unfinished(group, queue, position, next);
                for (IndexRow row : rows) {
                    if (matcher.isReserved(queue, row)) {
                        return row;
                    }
                    next = row.queueOffset() + 1;
                }
                scanned += rows.size();
            } while (!rows.isEmpty() && scanned < MAX_ROWS_SCANNED);
            return null;
        } finally {
            searched.put(key, new Searched(differences, position, next));
        }
    }
}
