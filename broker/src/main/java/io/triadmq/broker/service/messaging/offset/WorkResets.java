package io.triadmq.broker.service.messaging.offset;

import io.triadmq.broker.service.messaging.lane.LaneScans;
import io.triadmq.broker.service.messaging.offset.OffsetResetService.Reset;
import io.triadmq.broker.service.messaging.start.RecordedStarts;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.store.entry.ConsumerCommand.SaveOffsets;
import io.triadmq.broker.store.model.LaneRule;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.Lanes;
import io.triadmq.broker.store.state.MessageLookup;
import io.triadmq.broker.store.state.SharedQueues;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.body.FinishedOffsets;
import io.triadmq.protocol.internal.LaneNames;
import io.triadmq.protocol.internal.ResetEffect;
import io.triadmq.protocol.message.SystemTopic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plans, resets and clones all of a consumer group's work in a topic: its offsets, and its {@linkplain WaitingRetries waiting retries}.
 *
 * <p>A reset to the end and a skip to a time also drop the retries of the earlier messages. Any other reset keeps all retries, even if it
 * delivers their messages again, because a running member of RocketMQ's can miss a reset. The offsets change first, in one log entry.
 *
 * <p>Runs on the leader, after a Raft read. Thread-safe; reads from disk.
 */
public final class WorkResets {
    private final TopicTable topics;
    private final Lanes lanes;
    private final LaneScans scans;
    private final ConsumeQueueIndex index;
    private final ConsumerOffsets offsets;
    private final RecordedStarts recorded;
    private final SharedQueues shared;
    private final OffsetResetService resets;
    private final WaitingRetries retries;
    private final RetryChanges changes;
    private final SkipListener skips;

    /** Learns of the queues in which a reset has skipped messages that a running member may have fetched. Must not block. */
    public interface SkipListener {
        /** @param offsets the new offsets by queue number */
        void skipped(String group, String topic, Map<Integer, Long> offsets);
    }

    public WorkResets(
            TopicTable topics,
            Lanes lanes,
            LaneScans scans,
            ConsumeQueueIndex index,
            ConsumerOffsets offsets,
            RecordedStarts recorded,
            SharedQueues shared,
            OffsetResetService resets,
            WaitingRetries retries,
            RetryChanges changes,
            SkipListener skips) {
        this.topics = topics;
        this.lanes = lanes;
        this.scans = scans;
        this.index = index;
        this.offsets = offsets;
        this.recorded = recorded;
        this.shared = shared;
        this.resets = resets;
        this.retries = retries;
        this.changes = changes;
        this.skips = skips;
    }

    /**
     * A reset, as decided from one reading of the state.
     *
     * @param moves the new offsets by queue number
     * @param forward the part of {@code moves} that may skip messages
     * @param skipsBefore by queue number, the offset before which the reset drops retries
     * @param skipsBornBefore the same as a time, for a retry whose message is in no queue
     */
    private record Decision(
            TopicSettings topic,
            Map<Integer, Long> moves,
            Map<Integer, Long> forward,
            Map<Integer, Long> skipsBefore,
            long skipsBornBefore) {
        boolean drops(WaitingRetries.Original original) {
            MessageLookup.Located row = original.row();
            if (!original.topic().equals(topic.name())) {
                return false;
            }
            if (row == null) {
                return original.bornMillis() < skipsBornBefore;
            }
            // A running member may already have failed a message that came after the reset.
            return row.row().queueOffset()
                    < skipsBefore.getOrDefault(row.queue().number(), skipsAll() ? Long.MAX_VALUE : 0);
        }

        boolean skipsAll() {
            return skipsBornBefore == Long.MAX_VALUE;
        }
    }

    private Decision decide(Reset reset, boolean forwardOnly, TopicSettings topic) {
        boolean byTime = reset.offset() < 0 && reset.force() && reset.queueId() < 0;
        boolean toEnd = byTime && reset.timeMillis() < 0;
        Map<Integer, Long> moves = new LinkedHashMap<>();
        Map<Integer, Long> forward = new HashMap<>();
        Map<Integer, Long> skipsBefore = new HashMap<>();
        resets.targets(reset, topic).forEach((number, target) -> {
            QueueId queue = new QueueId(topic.id(), number);
            long position = offsets.get(reset.group(), queue)
                    .orElseGet(() -> recorded.get(reset.group(), queue).orElse(-1));
            if (!forwardOnly || target > position) {
                moves.put(number, target);
            }
            // The leader that stored an earlier reset to the end may have died before it told the members.
            if (target > Math.max(0, position) || toEnd) {
                forward.put(number, target);
            }
            if (forwardOnly || toEnd) {
                skipsBefore.put(number, target);
            }
        });
        long skipsBornBefore = forwardOnly ? reset.timeMillis() : Long.MIN_VALUE;
        return new Decision(topic, moves, forward, skipsBefore, toEnd ? Long.MAX_VALUE : skipsBornBefore);
    }

    /**
     * @param forwardOnly whether a queue that has passed the target keeps its offset; its older retries are still dropped
     * @param done gets the new offsets by queue number
     */
    public void reset(Reset reset, boolean forwardOnly, Consumer<Outcome<Map<Integer, Long>>> done) {
        TopicSettings topic = topics.get(reset.topic());
        if (topic == null) {
            done.accept(OffsetResetService.noSuchTopic(reset.topic()));
            return;
        }
        String group = reset.group();
        Decision decision = decide(reset, forwardOnly, topic);
        resets.move(group, topic.name(), same -> decision.moves(), moved -> {
            if (moved instanceof Outcome.Done<?> && !decision.forward().isEmpty()) {
                skips.skipped(group, topic.name(), decision.forward());
            }
            Consumer<Outcome<?>> dropped = outcome -> done.accept(outcome.then(result -> moved));
            if (!(moved instanceof Outcome.Done<?>) || (decision.skipsBefore().isEmpty() && !decision.skipsAll())) {
                done.accept(moved);
            } else if (isOwnRetryTopic(reset)) {
                changes.dropScheduled(group, original -> decision.skipsAll(), dropped);
            } else {
                changes.drop(group, decision::drops, dropped);
            }
        });
    }

    /** The offsets in that topic cover its rows, so only its timers count as retries. */
    private static boolean isOwnRetryTopic(Reset reset) {
        return reset.topic().equals(SystemTopic.retryTopic(reset.group()));
    }

    /** What {@link #reset} would do now. */
    public Outcome<ResetEffect> plan(Reset reset, boolean forwardOnly) {
        TopicSettings topic = topics.get(reset.topic());
        if (topic == null) {
            return OffsetResetService.noSuchTopic(reset.topic());
        }
        String group = reset.group();
        if (lanes.isDeletedLane(group)) {
            return OffsetResetService.deletedLane(group);
        }
        Decision decision = decide(reset, forwardOnly, topic);
        List<ResetEffect.Queue> queues = new ArrayList<>();
        decision.moves()
                .forEach((number, target) -> queues.add(effect(group, topic, new QueueId(topic.id(), number), target)));
        try {
            if (isOwnRetryTopic(reset)) {
                long scheduled = retries.scheduled(group).size();
                long dropped = decision.skipsAll() ? scheduled : 0;
                return Outcome.done(new ResetEffect(queues, dropped, scheduled - dropped));
            }
            List<WaitingRetries.Waiting> waiting = retriesOf(group, topic.name());
            long dropped = waiting.stream()
                    .filter(retry -> decision.drops(retry.original()))
                    .count();
            return Outcome.done(new ResetEffect(queues, dropped, waiting.size() - dropped));
        } catch (IOException e) {
            return RetryChanges.unreadable(e);
        }
    }

    /**
     * Counts the waiting retries, as those that are kept.
     *
     * @param topic null for all topics
     */
    public Outcome<ResetEffect> countRetries(String group, @Nullable String topic) {
        try {
            return Outcome.done(
                    new ResetEffect(List.of(), 0, retriesOf(group, topic).size()));
        } catch (IOException e) {
            return RetryChanges.unreadable(e);
        }
    }

    private List<WaitingRetries.Waiting> retriesOf(String group, @Nullable String topic) throws IOException {
        return retries.all(group).stream()
                .filter(retry -> topic == null || retry.original().topic().equals(topic))
                .toList();
    }

    private ResetEffect.Queue effect(String group, TopicSettings topic, QueueId queue, long target) {
        QueueRange range = index.range(queue);
        OptionalLong known = recorded.knownPosition(group, queue);
        if (known.isEmpty()) {
            return new ResetEffect.Queue(queue.number(), -1, target, range.next(), 0, 0);
        }
        long position = known.getAsLong();
        long finishedAtTarget = finishedBefore(group, queue, position, target);
        long again = finishedBefore(group, queue, position, range.next()) - finishedAtTarget;
        long first = Math.max(position, range.min());
        long skipped = target <= first
                ? 0
                : target - first - (finishedAtTarget - finishedBefore(group, queue, position, first));
        // The consumer group has passed the messages of other lanes up to here, and they count as finished.
        long passed = Math.max(
                position,
                shared.next(group, queue)
                        .orElseGet(
                                () -> new FinishedOffsets(position, offsets.finished(group, queue, position)).end()));
        again -= scans.othersAmongPassed(group, topic.name(), queue, target, passed);
        skipped -= scans.of(group, topic, queue).others(Math.max(first, passed), target);
        return new ResetEffect.Queue(
                queue.number(), position, target, range.next(), Math.max(0, again), Math.max(0, skipped));
    }

    /** Counts the finished offsets before {@code end}. The consumer offset waits at the first unfinished message, and later ones may be finished. */
    private long finishedBefore(String group, QueueId queue, long position, long end) {
        if (end <= position) {
            return end;
        }
        OptionalLong popped = shared.next(group, queue);
        if (popped.isPresent()) {
            long until = Math.clamp(popped.getAsLong(), position, end);
            return until
                    - shared.byOffset(group, queue).subMap(position, until).values().stream()
                            .filter(lease -> !lease.acknowledged())
                            .count();
        }
        FinishedOffsets finished = new FinishedOffsets(position, offsets.finished(group, queue, position));
        long until = Math.min(finished.end(), end);
        LongStream.Builder unfinished = LongStream.builder();
        finished.forEachUnfinished(unfinished);
        return until - unfinished.build().filter(offset -> offset < until).count();
    }

    /**
     * Copies the saved offsets and the recorded starts of one consumer group to another. The source's waiting retries replace the
     * target's, because the copied offsets have passed their messages. A target with a {@link LaneRule} gets only the retries of its own
     * messages, because no rule applies to a retry topic.
     *
     * @param topic null for all topics
     */
    public void copy(String from, String to, @Nullable String topic, Consumer<Outcome<?>> done) {
        if (!from.equals(to) && crossesLanes(lanes.ruleOf(from), lanes.ruleOf(to))) {
            done.accept(Outcome.refused(Cause.INVALID_REQUEST, LaneNames.cloneRefusal(from, to)));
            return;
        }
        // A consumer sends a message back before it commits. So the retries that are read after the offsets cover all
        // passed messages.
        List<SaveOffsets.Offset> wanted = resets.offsetsToCopy(from, to, topic);
        Set<String> copiedTopics = new HashSet<>();
        List<WaitingRetries.Waiting> copied = new ArrayList<>();
        try {
            for (WaitingRetries.Waiting retry : retriesOf(from, topic)) {
                copiedTopics.add(retry.original().topic());
                LaneRule rule = lanes.ruleOf(to, retry.original().topic());
                if (rule == null || retries.isTakenBy(rule, retry)) {
                    copied.add(retry);
                }
            }
        } catch (IOException e) {
            done.accept(RetryChanges.unreadable(e));
            return;
        }
        wanted.stream()
                .flatMap(offset -> Stream.ofNullable(topics.get(offset.queue().topicId())))
                .forEach(each -> copiedTopics.add(each.name()));
        Runnable addCopies = () -> changes.add(to, copied, done);
        Runnable replaceRetries = () -> changes.drop(
                to, original -> copiedTopics.contains(original.topic()), RetryChanges.then(addCopies, done));
        resets.copy(wanted, to, topic, from.equals(to) ? done : RetryChanges.then(replaceRetries, done));
    }

    /** Whether the rules are those of two lanes, or of a parent and its lane. The source's offsets have passed the target's messages. */
    private static boolean crossesLanes(@Nullable LaneRule from, @Nullable LaneRule to) {
        return from != null
                && to != null
                && ((from.isLane() && to.isLane()) || from.parent().equals(to.parent()));
    }
}
