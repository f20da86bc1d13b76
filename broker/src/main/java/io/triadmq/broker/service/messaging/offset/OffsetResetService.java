package io.triadmq.broker.service.messaging.offset;

import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.start.RecordedStarts;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.ProposalOutcomes;
import io.triadmq.broker.service.upkeep.condition.UnreadableQueues;
import io.triadmq.broker.store.entry.ConsumerCommand.SaveOffsets;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.Lanes;
import io.triadmq.broker.store.state.SharedQueues;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.message.SystemTopic;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Resets and clones the offsets of a consumer group. Each operation is one log entry, so it changes all queues or none.
 * {@link WorkResets} adds the waiting retries. Runs on the leader. Thread-safe.
 *
 * <p>A Raft read confirms that this node still leads and has applied every committed log entry.
 */
public final class OffsetResetService {
    /**
     * @param queueId negative for all queues
     * @param offset the target; negative to use the time
     * @param timeMillis the target if no offset is given; negative for the queue's end
     * @param force whether a time may move the consumer group forward
     */
    public record Reset(String group, String topic, int queueId, long offset, long timeMillis, boolean force) {}

    /** Learns of each reset after it is applied. Must not block. */
    public interface Listener {
        /** @param offsets the new offsets by queue number */
        void offsetsReset(String group, String topic, Map<Integer, Long> offsets);
    }

    private final TopicTable topics;
    private final Lanes lanes;
    private final ConsumeQueueIndex index;
    private final ConsumerOffsets offsets;
    private final RecordedStarts recorded;
    private final SharedQueues sharedQueues;
    private final GroupMembership membership;
    private final GroupDirectory directory;
    private final OffsetBuffer buffer;
    private final ProposalOutcomes outcomes;
    private final Listener listener;

    public OffsetResetService(
            TopicTable topics,
            Lanes lanes,
            ConsumeQueueIndex index,
            ConsumerOffsets offsets,
            RecordedStarts recorded,
            SharedQueues sharedQueues,
            GroupMembership membership,
            GroupDirectory directory,
            OffsetBuffer buffer,
            ProposalOutcomes outcomes,
            Listener listener) {
        this.topics = topics;
        this.lanes = lanes;
        this.index = index;
        this.offsets = offsets;
        this.recorded = recorded;
        this.sharedQueues = sharedQueues;
        this.membership = membership;
        this.directory = directory;
        this.buffer = buffer;
        this.outcomes = outcomes;
        this.listener = listener;
    }

    /**
     * Moves a consumer group back or forward in a topic. Running members learn the new offset from their next pull; until then
     * their progress is not saved. Call it after a Raft read; reads from disk.
     *
     * @param done gets the new offsets by queue number
     */
    public void reset(Reset reset, Consumer<Outcome<Map<Integer, Long>>> done) {
        move(reset.group(), reset.topic(), topic -> targets(reset, topic), done);
    }

    /** As {@link #reset}, to an offset for each of some queues. A queue that is further back stays there. */
    public void rewind(
            String group,
            String topicName,
            Map<Integer, Long> firstOffsets,
            Consumer<Outcome<Map<Integer, Long>>> done) {
        move(
                group,
                topicName,
                topic -> {
                    Map<Integer, Long> targets = new TreeMap<>(firstOffsets);
                    targets.replaceAll((number, first) -> {
                        QueueId queue = new QueueId(topic.id(), number);
                        return Math.max(
                                index.range(queue).min(),
                                Math.min(
                                        first,
                                        recorded.knownPosition(group, queue).orElse(first)));
                    });
                    return targets;
                },
                done);
    }

    void move(
            String group,
            String topicName,
            Function<TopicSettings, Map<Integer, Long>> findTargets,
            Consumer<Outcome<Map<Integer, Long>>> done) {
        TopicSettings topic = topics.get(topicName);
        Optional<List<ConsumerMember>> members = membership.members(group);
        if (topic == null) {
            done.accept(noSuchTopic(topicName));
            return;
        }
        if (lanes.isDeletedLane(group)) {
            done.accept(deletedLane(group));
            return;
        }
        if (members.isEmpty()) {
            // Tools retry this cause, and a new leader knows the members within seconds.
            done.accept(Outcome.refused(
                    Cause.OVERLOADED, "the leader does not know all members of consumer group " + group + " yet"));
            return;
        }
        Map<Integer, Long> targets = findTargets.apply(topic);
        List<SaveOffsets.Offset> wanted = new ArrayList<>();
        targets.forEach(
                (number, offset) -> wanted.add(new SaveOffsets.Offset(group, new QueueId(topic.id(), number), offset)));
        var unused = buffer.reset(wanted, !members.get().isEmpty()).thenAccept(appended -> {
            Outcome<Map<Integer, Long>> outcome = outcomes.of(appended).map(result -> targets);
            if (outcome instanceof Outcome.Done) {
                listener.offsetsReset(group, topicName, targets);
            }
            done.accept(outcome);
        });
    }

    Map<Integer, Long> targets(Reset reset, TopicSettings topic) {
        // A reset can skip the backlog in an unreadable queue. It never adds to it, since no consumer could drain it.
        IntStream skipped = new UnreadableQueues(index, offsets, sharedQueues)
                .withBacklog(reset.group(), topic)
                .filter(number -> movesForward(reset, new QueueId(topic.id(), number)));
        Map<Integer, Long> targets = new LinkedHashMap<>();
        for (int number : IntStream.concat(IntStream.range(0, topic.readQueues()), skipped)
                .toArray()) {
            if (reset.queueId() < 0 || reset.queueId() == number) {
                targets.put(number, target(reset, new QueueId(topic.id(), number)));
            }
        }
        return targets;
    }

    private boolean movesForward(Reset reset, QueueId queue) {
        return target(reset, queue)
                > offsets.get(reset.group(), queue).orElse(index.range(queue).min());
    }

    private long target(Reset reset, QueueId queue) {
        if (reset.offset() >= 0) {
            // A member that is sent beyond the queue's end would get "offset moved" on every pull.
            QueueRange range = index.range(queue);
            return Math.max(range.min(), Math.min(range.next(), reset.offset()));
        }
        long found = reset.timeMillis() < 0
                ? index.range(queue).next()
                : Math.max(
                        index.firstOffsetAtOrAfter(queue, reset.timeMillis()),
                        index.range(queue).min());
        long saved = recorded.knownPosition(reset.group(), queue).orElse(Long.MAX_VALUE);
        return reset.force() ? found : Math.min(found, saved);
    }

    /**
     * Saves the result of {@link #offsetsToCopy}. Refused while the target has members, because they would overwrite the copy.
     *
     * @param topicName null for all topics
     */
    void copy(List<SaveOffsets.Offset> wanted, String to, @Nullable String topicName, Consumer<Outcome<?>> done) {
        TopicSettings topic = topicName == null ? null : topics.get(topicName);
        if (topicName != null && topic == null) {
            done.accept(noSuchTopic(topicName));
            return;
        }
        if (lanes.isDeletedLane(to)) {
            done.accept(deletedLane(to));
            return;
        }
        if (!directory.members(to).isEmpty()) {
            done.accept(Outcome.refused(
                    Cause.INVALID_REQUEST,
                    "group " + to + " has members that would overwrite its offsets; stop them first"));
            return;
        }
        var unused = buffer.reset(wanted).thenAccept(outcome -> done.accept(outcomes.of(outcome)));
    }

    /** The saved offsets and the recorded starts of one consumer group, for another one. That one never reads the source's retry topic. */
    List<SaveOffsets.Offset> offsetsToCopy(String from, String to, @Nullable String topicName) {
        String retryTopic = SystemTopic.retryTopic(from);
        List<SaveOffsets.Offset> wanted = new ArrayList<>();
        offsets.ofGroup(from).forEach((queue, offset) -> {
            TopicSettings topic = topics.get(queue.topicId());
            String name = topic == null ? "" : topic.name();
            if (topicName == null ? !name.equals(retryTopic) : name.equals(topicName)) {
                wanted.add(new SaveOffsets.Offset(to, queue, offset));
            }
        });
        for (String name : topicName == null ? recorded.topicsOf(from) : Set.of(topicName)) {
            TopicSettings started = topicName == null && name.equals(retryTopic) ? null : topics.get(name);
            for (int number = 0; started != null && number < started.readQueues(); number++) {
                QueueId queue = new QueueId(started.id(), number);
                if (offsets.get(from, queue).isEmpty()) {
                    recorded.knownPosition(from, queue)
                            .ifPresent(start -> wanted.add(new SaveOffsets.Offset(to, queue, start)));
                }
            }
        }
        return wanted;
    }

    /** Apply stores no offsets under that name. */
    static <T> Outcome<T> deletedLane(String group) {
        return Outcome.refused(
                Cause.INVALID_REQUEST,
                "consumer group " + group + " was a lane, and is deleted; create or undelete it first");
    }

    static <T> Outcome<T> noSuchTopic(String name) {
        return Outcome.refused(Cause.NO_SUCH_TOPIC, "topic[" + name + "] not exist");
    }
}
