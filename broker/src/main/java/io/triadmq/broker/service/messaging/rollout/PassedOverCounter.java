package io.triadmq.broker.service.messaging.rollout;

import io.triadmq.broker.service.messaging.filter.FilterSyntaxException;
import io.triadmq.broker.service.messaging.filter.RecordProperties;
import io.triadmq.broker.service.messaging.group.TopicFilter;
import io.triadmq.broker.service.messaging.pull.PullSelections;
import io.triadmq.broker.service.messaging.pull.Selection;
import io.triadmq.broker.service.messaging.stats.TrafficMeter;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.LaneRule;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.MessageReader;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Finds the messages that a reader has left out although another member wanted them, and records them. Thread-safe;
 * reads from disk.
 *
 * <p>Such messages are called passed over. They arise when the members of a consumer group have different filters, and
 * the record lets an operator have them delivered later.
 */
public final class PassedOverCounter {
    private final ConsumeQueueIndex index;
    private final MessageReader messages;
    private final PullSelections selections;
    private final RolloutTracker tracker;
    private final TrafficMeter traffic;
    private final LongSupplier logMillis;

    public PassedOverCounter(
            ConsumeQueueIndex index,
            MessageReader messages,
            PullSelections selections,
            RolloutTracker tracker,
            TrafficMeter traffic,
            LongSupplier logMillis) {
        this.index = index;
        this.messages = messages;
        this.selections = selections;
        this.tracker = tracker;
        this.traffic = traffic;
        this.logMillis = logMillis;
    }

    /** Looks at the messages from offset {@code from} to before {@code to}. */
    void count(String group, String topic, QueueId queue, long from, long to, Selection reader) throws IOException {
        TopicRollout rollout = tracker.of(group).get(topic);
        if (rollout == null || from >= to) {
            return;
        }
        Map<TopicFilter, Selection> wanted = compile(rollout.wanted());
        Set<TopicFilter> missedBy = new LinkedHashSet<>();
        PassedOver.InQueue found = null;
        for (IndexRow row : index.scan(queue, from, Math.toIntExact(to - from))) {
            if (row.queueOffset() < to
                    && !takes(reader, queue, row)
                    && belongs(reader, queue, row)
                    && addTakers(wanted, queue, row, missedBy)) {
                PassedOver.InQueue one =
                        new PassedOver.InQueue(row.queueOffset(), row.queueOffset() + 1, 1, row.storeTime());
                found = found == null ? one : found.plus(one);
            }
        }
        if (found != null) {
            PassedOver.InQueue more = found;
            long now = logMillis.getAsLong();
            traffic.passedOver(topic, group, more.count());
            tracker.change(
                    group,
                    topic,
                    known -> known.with(known.passedOver().plus(queue.number(), more, missedBy, now)),
                    outcome -> {});
        }
    }

    private Map<TopicFilter, Selection> compile(List<TopicRollout.Wanted> wanted) {
        Map<TopicFilter, Selection> compiled = new LinkedHashMap<>();
        for (TopicRollout.Wanted each : wanted) {
            try {
                compiled.put(
                        each.filter(),
                        selections.of(each.filter().type(), each.filter().expression()));
            } catch (FilterSyntaxException e) {
                // Its member gets an error with every request, and would get no message.
            }
        }
        return compiled;
    }

    /** Adds the filters that take a message, and returns whether there are any. */
    private boolean addTakers(Map<TopicFilter, Selection> wanted, QueueId queue, IndexRow row, Set<TopicFilter> takers)
            throws IOException {
        boolean any = false;
        for (Map.Entry<TopicFilter, Selection> each : wanted.entrySet()) {
            if (takes(each.getValue(), queue, row)) {
                takers.add(each.getKey());
                any = true;
            }
        }
        return any;
    }

    private boolean belongs(Selection reader, QueueId queue, IndexRow row) throws IOException {
        LaneRule lane = reader.lanes().get();
        if (lane == null) {
            return true;
        }
        byte[] record = messages.read(queue, List.of(row));
        return record.length > 0 && Selection.belongs(lane, row.visibleAt(), new RecordProperties().moveTo(record, 0));
    }

    private boolean takes(Selection selection, QueueId queue, IndexRow row) throws IOException {
        if (!selection.tags().takes(row.tagHash()) || index.isExpired(row)) {
            return false;
        }
        if (selection.properties() == null) {
            return true;
        }
        byte[] record = messages.read(queue, List.of(row));
        return record.length > 0 && selection.properties().takes(new RecordProperties().moveTo(record, 0));
    }
}
