package io.triadmq.broker.service.messaging.lane;

import io.triadmq.broker.service.messaging.filter.PropertyKey;
import io.triadmq.broker.service.messaging.filter.RecordProperties;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.LaneRule;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.GroupStarts;
import io.triadmq.broker.store.state.Lanes;
import io.triadmq.broker.store.state.Losses;
import io.triadmq.broker.store.state.MessageReader;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.internal.LaneNames;
import io.triadmq.protocol.message.MessageRecord;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the messages that name a lane. The index lacks that property, so each node reads the topics of the consumer groups with lanes
 * once, and keeps the offsets in memory. After a restart it reads them again. Thread-safe; reads from disk.
 *
 * <p>Lag and retention treat every message that is not scanned yet as waiting for each lane. So a scan that is behind, or that has
 * stopped at its limit, loses nothing.
 */
public final class LaneScans implements Share.Source {
    private static final Logger LOG = LoggerFactory.getLogger(LaneScans.class);

    /** How often to call {@link #scan}. */
    public static final long SCAN_MILLIS = 1_000;

    /** Limits one {@link #scan}, whose thread has other work. */
    private static final long BYTES_PER_SCAN = 256L << 20;

    private static final int BYTES_PER_STEP = 1 << 20;
    private static final int ROWS_PER_STEP = 1_024;

    /** Limits {@link #othersAmongPassed}, for which an operator waits. */
    private static final long BYTES_PER_COUNT = 8L << 20;

    private static final PropertyKey LANE = new PropertyKey(LaneNames.PROPERTY);

    /** Stands for all values that no lane can have as its name. */
    static final String INVALID_NAME = "(invalid)";

    private record Key(String parent, QueueId queue) {}

    /**
     * The unfinished messages of a parent's lanes in one topic.
     *
     * @param byLane by the lane's name and the queue, the offsets in order; without the lanes that only other parents know
     * @param unscannedFrom by queue, the first offset that the scan has not reached
     */
    public record Waiting(
            String parent,
            TopicSettings topic,
            SortedMap<String, Map<QueueId, List<Long>>> byLane,
            Map<QueueId, Long> unscannedFrom) {
        /** As {@link #byLane}, without the messages whose name no lane can have. Nothing waits for those. */
        public SortedMap<String, Map<QueueId, List<Long>>> deliverable() {
            SortedMap<String, Map<QueueId, List<Long>>> valid = new TreeMap<>(byLane);
            valid.remove(INVALID_NAME);
            return valid;
        }
    }

    private final Lanes lanes;
    private final TopicTable topics;
    private final ConsumeQueueIndex index;
    private final MessageReader messages;
    private final ConsumerOffsets offsets;
    private final GroupStarts starts;
    private final Losses losses;

    /** For all queues together. Producers choose how many messages name a lane. */
    private final int maxMarked = Environment.current().tableSize(1_000_000, 80);

    /** Each value is guarded by its own lock, which is never held during a read of the log. */
    private final Map<Key, MarkedMessages> scans = new ConcurrentHashMap<>();

    /** As of the last {@link #scan}, plus the later finds. */
    private final AtomicLong marked = new AtomicLong();

    public LaneScans(
            Lanes lanes,
            TopicTable topics,
            ConsumeQueueIndex index,
            MessageReader messages,
            ConsumerOffsets offsets,
            GroupStarts starts,
            Losses losses) {
        this.lanes = lanes;
        this.topics = topics;
        this.index = index;
        this.messages = messages;
        this.offsets = offsets;
        this.starts = starts;
        this.losses = losses;
    }

    /** Reads the new messages of all queues in turns. */
    public void scan() {
        Map<Key, LaneRule> wanted = new LinkedHashMap<>();
        for (LaneRule parent : lanes.parents()) {
            topicsOf(parent)
                    .forEach(topic ->
                            queuesOf(topic).forEach(queue -> wanted.put(new Key(parent.parent(), queue), parent)));
        }
        scans.keySet().retainAll(wanted.keySet());
        marked.set(wanted.entrySet().stream()
                .mapToLong(each ->
                        with(each.getValue(), each.getKey().queue(), scan -> forgetDeleted(each.getKey(), scan)))
                .sum());
        Deque<Key> turns = new ArrayDeque<>(wanted.keySet());
        for (long bytes = 0; bytes < BYTES_PER_SCAN && !turns.isEmpty(); ) {
            Key key = turns.removeFirst();
            MarkedMessages scan = scans.get(key);
            long read = scan == null ? 0 : step(Objects.requireNonNull(wanted.get(key)), key.queue(), scan);
            if (read > 0) {
                bytes += read;
                turns.addLast(key);
            }
        }
    }

    /**
     * Forgets the messages that did not wait, and that retention has deleted. Their index rows stay while an older message waits, and
     * would count as the lag of a later lane.
     *
     * @return the number of marked messages that are left
     */
    private int forgetDeleted(Key key, MarkedMessages scan) {
        long start = messages.minPosition();
        if (scan.noteLogStart(start)) {
            scan.forget(index.firstOffsetAtOrAfterPosition(key.queue(), start), (offset, lane) -> {
                boolean waits = !lane.equals(INVALID_NAME) && !lanes.isOnlyOfOthers(key.parent(), lane);
                IndexRow row = waits ? null : index.get(key.queue(), offset);
                return row != null && index.placeOf(row.position()) < start;
            });
        }
        return scan.lanes().size();
    }

    /** Scans a piece of the queue, and returns its size; 0 if the scan cannot go on now. */
    private long step(LaneRule parent, QueueId queue, MarkedMessages scan) {
        long from;
        synchronized (scan) {
            from = scan.next();
        }
        List<IndexRow> rows = new ArrayList<>();
        long bytes = 0;
        for (IndexRow row : marked.get() < maxMarked ? index.scan(queue, from, ROWS_PER_STEP) : List.<IndexRow>of()) {
            if (bytes >= BYTES_PER_STEP) {
                break;
            }
            rows.add(row);
            bytes += row.size();
        }
        Map<Long, String> found = rows.isEmpty() ? null : lanesIn(parent, queue, rows);
        if (found == null) {
            return 0;
        }
        synchronized (scan) {
            if (scan.next() == from) {
                scan.add(found, rows.getLast().queueOffset() + 1);
                marked.addAndGet(found.size());
            }
        }
        return bytes;
    }

    /** By offset, the lanes that the messages name; null if they cannot be read now. */
    private @Nullable Map<Long, String> lanesIn(LaneRule parent, QueueId queue, List<IndexRow> rows) {
        byte[] records;
        try {
            records = messages.read(queue, rows);
        } catch (IOException e) {
            LOG.debug("cannot scan {} for lanes now", queue, e); // A fetch from the archive ends here too.
            return null;
        }
        Map<Long, String> found = new HashMap<>();
        RecordProperties properties = new RecordProperties();
        for (int at = 0; at < records.length; at += MessageRecord.totalSize(records, at)) {
            String lane = properties.moveTo(records, at).get(LANE);
            if (lane != null && !parent.takes(MessageRecord.physicalOffset(records, at), lane)) {
                found.put(
                        MessageRecord.queueOffset(records, at), LaneNames.isValid(lane) ? lane.intern() : INVALID_NAME);
            }
        }
        return found;
    }

    private MarkedMessages scanOf(LaneRule parent, QueueId queue) {
        long since = parent.switches().getLast();
        long loss = losses.last();
        Key key = new Key(parent.parent(), queue);
        MarkedMessages known = scans.get(key);
        if (known == null || known.since != since || known.loss != loss) {
            known = new MarkedMessages(since, loss, index.firstOffsetAtOrAfterPosition(queue, since));
            scans.put(key, known);
        }
        return known;
    }

    /** Reads a scan that has followed the present offsets. */
    private <T> T with(LaneRule parent, QueueId queue, Function<MarkedMessages, T> reader) {
        MarkedMessages scan = scanOf(parent, queue);
        synchronized (scan) {
            scan.follow(index.range(queue).min(), lane -> positionOf(parent, lane, queue));
            return reader.apply(scan);
        }
    }

    /** The first offset that a lane, or the parent, has not finished. The lane need not exist. */
    private long positionOf(LaneRule parent, String lane, QueueId queue) {
        if (lane.equals(MarkedMessages.PARENT)) {
            TopicSettings topic = topics.get(queue.topicId());
            boolean willRead = topic != null && starts.get(parent.parent(), topic.name()) != null;
            return offsets.get(parent.parent(), queue).orElse(willRead ? 0 : Long.MAX_VALUE);
        }
        String group = lanes.lanesOf(parent.parent()).get(lane);
        OptionalLong saved = group == null ? OptionalLong.empty() : offsets.get(group, queue);
        return saved.orElseGet(
                () -> lanes.startOf(new LaneRule(parent.parent(), lane, parent.switches()), queue, index));
    }

    @Override
    public Share of(String group, TopicSettings topic, QueueId queue) {
        LaneRule rule = lanes.ruleOf(group, topic.name());
        if (rule == null || !rule.isOn()) {
            return Share.ALL;
        }
        LaneRule parent = parentOf(rule);
        step(parent, queue, with(parent, queue, scan -> scan));
        return with(parent, queue, scan -> {
            long first = positionOf(parent, rule.lane(), queue);
            List<Long> found = scan.lanes().entrySet().stream()
                    .filter(message -> !rule.isLane()
                            || (message.getValue().equals(rule.lane())
                                    && message.getKey() >= first
                                    && !isExpired(queue, message.getKey())))
                    .map(Map.Entry::getKey)
                    .toList();
            return new Share(rule.isLane(), found, scan.next());
        });
    }

    @Override
    public List<TopicSettings> awaitedIn(String group) {
        LaneRule rule = lanes.ruleOf(group);
        if (rule == null || !rule.isLane() || !rule.isOn()) {
            return List.of();
        }
        return topicsOf(rule).stream()
                .filter(topic -> queuesOf(topic).stream()
                        .anyMatch(queue -> !of(group, topic, queue).marked().isEmpty()))
                .toList();
    }

    /** Counts the messages that wait for a missing lane, and those that are not scanned yet. */
    public long countUnclaimed(Waiting waiting) {
        Map<String, Map<QueueId, List<Long>>> missing = waiting.deliverable();
        missing.keySet().removeAll(lanes.lanesOf(waiting.parent()).keySet());
        return missing.values().stream()
                        .flatMap(byQueue -> byQueue.values().stream())
                        .mapToLong(List::size)
                        .sum()
                + waiting.unscannedFrom().entrySet().stream()
                        .mapToLong(
                                from -> Math.max(0, index.range(from.getKey()).next() - from.getValue()))
                        .sum();
    }

    /** Reads messages, and counts those that the consumer group's lane rule does not take. */
    public int countOthers(String group, String topic, QueueId queue, List<IndexRow> rows) throws IOException {
        LaneRule rule = lanes.ruleOf(group, topic);
        if (rule == null || rows.isEmpty()) {
            return 0;
        }
        byte[] records = messages.read(queue, rows);
        RecordProperties properties = new RecordProperties();
        int others = 0;
        for (int at = 0; at < records.length; at += MessageRecord.totalSize(records, at)) {
            if (!rule.takes(
                    MessageRecord.physicalOffset(records, at),
                    properties.moveTo(records, at).get(LANE))) {
                others++;
            }
        }
        return others;
    }

    /**
     * As {@link Share#others}, for offsets that the consumer group has passed and that a scan may have forgotten. Reads only the first
     * {@link #BYTES_PER_COUNT} bytes, so the count can be too low.
     */
    public long othersAmongPassed(String group, String topic, QueueId queue, long from, long to) {
        if (from >= to || lanes.ruleOf(group, topic) == null) {
            return 0;
        }
        List<IndexRow> rows = new ArrayList<>();
        long bytes = 0;
        List<IndexRow> page = index.scan(queue, from, ROWS_PER_STEP);
        while (!page.isEmpty()) {
            int before = rows.size();
            for (IndexRow row : page) {
                bytes += row.size();
                if (row.queueOffset() < to && bytes <= BYTES_PER_COUNT) {
                    rows.add(row);
                }
            }
            page = rows.size() - before < page.size()
                    ? List.of()
                    : index.scan(queue, page.getLast().queueOffset() + 1, ROWS_PER_STEP);
        }
        try {
            return countOthers(group, topic, queue, rows);
        } catch (IOException e) {
            LOG.debug("cannot count the messages of other lanes in {} now", queue, e);
            return 0;
        }
    }

    /** One element for each topic of each consumer group with lanes. Reads the index, but not the log. */
    public List<Waiting> waiting() {
        return lanes.parents().stream()
                .flatMap(parent -> topicsOf(parent).stream().map(topic -> waitingIn(parent, topic)))
                .toList();
    }

    private Waiting waitingIn(LaneRule parent, TopicSettings topic) {
        SortedMap<String, Map<QueueId, List<Long>>> byLane = new TreeMap<>();
        Map<QueueId, Long> unscannedFrom = new LinkedHashMap<>();
        for (QueueId queue : queuesOf(topic)) {
            Map<String, Long> positions = new HashMap<>();
            unscannedFrom.put(queue, with(parent, queue, scan -> {
                scan.lanes().forEach((offset, lane) -> {
                    if (!lanes.isOnlyOfOthers(parent.parent(), lane)
                            && offset >= positions.computeIfAbsent(lane, _ -> positionOf(parent, lane, queue))
                            && !isExpired(queue, offset)) {
                        byLane.computeIfAbsent(lane, _ -> new LinkedHashMap<>())
                                .computeIfAbsent(queue, _ -> new ArrayList<>())
                                .add(offset);
                    }
                });
                return scan.next();
            }));
        }
        return new Waiting(parent.parent(), topic, byLane, unscannedFrom);
    }

    private boolean isExpired(QueueId queue, long offset) {
        IndexRow row = index.hasExpiring(queue) ? index.get(queue, offset) : null;
        return row != null && index.expiryTime().isExpired(row);
    }

    private static LaneRule parentOf(LaneRule rule) {
        return new LaneRule(rule.parent(), MarkedMessages.PARENT, rule.switches());
    }

    private List<TopicSettings> topicsOf(LaneRule rule) {
        return lanes.topicsOf(rule.parent(), topics, offsets, starts).stream()
                .flatMap(id -> Stream.ofNullable(topics.get(id)))
                .toList();
    }

    private static List<QueueId> queuesOf(TopicSettings topic) {
        return IntStream.range(0, topic.queueCount())
                .mapToObj(number -> new QueueId(topic.id(), number))
                .toList();
    }
}
