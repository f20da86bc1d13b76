package io.triadmq.broker.service.messaging.timer;

import io.triadmq.broker.store.model.NameChange;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.CommitOrder;
import io.triadmq.broker.store.state.MessageLookup;
import io.triadmq.broker.store.state.Timers;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.internal.timer.TimerCounts;
import io.triadmq.protocol.internal.timer.TimerPage;
import io.triadmq.protocol.internal.timer.TimerPosition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts and lists the scheduled messages for tools. Those are the pending delayed messages, and the retries that wait for a
 * retry topic. Reads from disk. Thread-safe.
 *
 * <p>Timers have no index by topic, because every delayed send would pay for it. A request therefore scans a bounded range of
 * the index by due time, and tells the client where to continue.
 */
public final class TimerListing {
    /** A scan of this many rows holds a query thread and the store's read lock for tens of milliseconds. */
    private static final int ROWS_PER_REQUEST = 50_000;

    private static final Logger LOG = LoggerFactory.getLogger(TimerListing.class);
    private static final int MAX_MESSAGES = 1_000;

    /** A page ends with the record that reaches this size. */
    private static final int PAGE_BYTES = 1 << 20;

    private final TopicTable topics;
    private final Timers timers;
    private final CommitOrder order;
    private final MessageLookup messages;

    public TimerListing(TopicTable topics, Timers timers, CommitOrder order, MessageLookup messages) {
        this.topics = topics;
        this.timers = timers;
        this.order = order;
        this.messages = messages;
    }

    /**
     * @param topicName may be {@link TimerCounts#ALL_TOPICS}
     * @param visible whether the result may name a topic
     */
    public TimerCounts count(String topicName, TimerPosition from, Predicate<String> visible) {
        boolean all = topicName.equals(TimerCounts.ALL_TOPICS);
        if (!all && topics.get(topicName) == null) {
            return new TimerCounts(Map.of(), 0, null);
        }
        CountScan scan = new CountScan();
        Timer next = timers.forEachFrom(from.due(), from.id(), scan::accept);

        Map<String, TimerCounts.OfTopic> counts = new TreeMap<>();
        scan.byTopicId.forEach((id, count) -> {
            TopicSettings topic = topics.get(id); // null for a deleted topic
            if (topic != null && (all || topicName.equals(topic.name())) && visible.test(topic.name())) {
                counts.put(topic.name(), count);
            }
        });
        return new TimerCounts(counts, scan.examined, next == null ? null : positionOf(next));
    }

    /** Returns an empty last page if this broker group lacks the topic. */
    public TimerPage list(String topicName, TimerPosition from, int max) {
        TopicSettings topic = topics.get(topicName);
        if (topic == null) {
            return new TimerPage(List.of(), 0, null);
        }
        PageScan scan = new PageScan(topic.id(), Math.min(max, MAX_MESSAGES));
        Timer next = timers.forEachFrom(from.due(), from.id(), scan::accept);
        return new TimerPage(
                scan.found.stream().map(this::rowOf).toList(), scan.examined, next == null ? null : positionOf(next));
    }

    private static TimerPosition positionOf(Timer timer) {
        return new TimerPosition(timer.due(), timer.id());
    }

    private TimerPage.Row rowOf(Timer timer) {
        String name = timer.name();
        boolean held = name != null && order.sizeOfName(timer.queue().topicId(), name) > 0;
        return new TimerPage.Row(
                positionOf(timer),
                timer.queue().number(),
                name == null ? null : NameChange.withoutLane(name),
                held,
                recordOf(timer));
    }

    /** One unreadable record must not hide the other messages, so its row has no record. */
    private byte @Nullable [] recordOf(Timer timer) {
        try {
            return NamedMessages.pendingRecord(messages, timer);
        } catch (IOException e) {
            LOG.warn("the scheduled message at position {} cannot be read: {}", timer.position(), e.getMessage());
            return null;
        }
    }

    private static final class CountScan {
        final Map<Integer, TimerCounts.OfTopic> byTopicId = new HashMap<>();
        int examined;

        boolean accept(Timer timer) {
            if (examined == ROWS_PER_REQUEST) {
                return false;
            }
            examined++;
            if (!timer.isRecalled()) {
                byTopicId.merge(
                        timer.queue().topicId(),
                        new TimerCounts.OfTopic(1, timer.due()),
                        (earlier, one) -> new TimerCounts.OfTopic(earlier.messages() + 1, earlier.firstDue()));
            }
            return true;
        }
    }

    private static final class PageScan {
        final List<Timer> found = new ArrayList<>();
        int examined;

        private final int topicId;
        private final int max;
        private long bytes;

        PageScan(int topicId, int max) {
            this.topicId = topicId;
            this.max = max;
        }

        boolean accept(Timer timer) {
            boolean wanted = timer.queue().topicId() == topicId && !timer.isRecalled();
            boolean full = found.size() >= max || bytes >= PAGE_BYTES;
            if (examined == ROWS_PER_REQUEST || (wanted && full)) {
                return false;
            }
            examined++;
            if (wanted) {
                found.add(timer);
                bytes += timer.size();
            }
            return true;
        }
    }
}
