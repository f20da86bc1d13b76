package io.triadmq.broker.service.messaging.lane;

import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import java.util.Collections;
import java.util.List;

/**
 * Tells which messages of a queue belong to one consumer group. A message that is not scanned yet counts as its own, so a lag is never
 * too low.
 *
 * @param isLane whether {@code marked} has the consumer group's own messages; for a parent it has all the others
 * @param marked sorted offsets
 * @param scannedTo the first offset that is not scanned
 */
public record Share(boolean isLane, List<Long> marked, long scannedTo) {
    /** For a consumer group without lanes. */
    public static final Share ALL = new Share(/* isLane= */ false, List.of(), 0);

    /** The number of messages from offset {@code from} to before {@code to} that belong to others. */
    public long others(long from, long to) {
        long end = Math.min(to, scannedTo);
        if (from >= end) {
            return 0;
        }
        long count = (long) indexOf(end) - indexOf(from);
        return isLane ? end - from - count : count;
    }

    /** The first offset from {@code from} on that may belong to the consumer group. */
    public long firstOwn(long from) {
        int at = indexOf(from);
        if (isLane) {
            return at < marked.size() ? marked.get(at) : Math.max(from, scannedTo);
        }
        long own = from;
        while (at < marked.size() && marked.get(at) == own) {
            at++;
            own++;
        }
        return own;
    }

    private int indexOf(long offset) {
        int found = Collections.binarySearch(marked, offset);
        return found >= 0 ? found : -found - 1;
    }

    /** Finds the shares of consumer groups. */
    public interface Source {
        Source NONE = new Source() {};

        /** May read from disk. */
        default Share of(String group, TopicSettings topic, QueueId queue) {
            return ALL;
        }

        /** For a lane, the topics in which messages wait for it, whether it has subscribed to them or not. */
        default List<TopicSettings> awaitedIn(String group) {
            return List.of();
        }
    }
}
