package io.triadmq.broker.service.messaging.offset;

import io.triadmq.broker.service.messaging.consume.GroupQueue;
import io.triadmq.broker.service.messaging.consume.WaitReasons;
import io.triadmq.broker.service.messaging.group.ClientSession;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.pull.PullRecorder;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.condition.Severity;
import io.triadmq.protocol.internal.WaitCause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Finds the queues that one consumer after another pulls again, without ever advancing the consumer offset. A message that ends the
 * consumer's process causes this. Pulls count no attempts, so that message never becomes a dead letter. Thread-safe; never touches the disk.
 */
public final class CrashLoops implements PullRecorder.RepeatListener {
    /** The repeats that count as a loop. An ordinary deployment may interrupt a long listener call once or twice. */
    private static final int MIN_REPEATS = 3;

    private static final Duration ERROR_AFTER = Duration.ofMinutes(5);

    /**
     * How long a loop is remembered after its last repeat. Kubernetes waits up to 5 minutes before it restarts a
     * container.
     */
    private static final Duration LIFETIME = Duration.ofMinutes(10);

    private static final int MAX_QUEUES = 10_000;

    /**
     * @param offset the consumer offset during all repeats
     * @param session of the latest repeat
     * @param push false for a pull consumer, whose application may keep its offsets elsewhere
     */
    private record Loop(
            long offset, int repeats, ClientSession session, boolean push, long firstNanos, long lastNanos) {
        static Loop begin(long offset, ClientSession session, boolean push, long now) {
            return new Loop(offset, 1, session, push, now, now);
        }

        /** While the previous consumer is still connected, the queue has only moved in a rebalance. */
        Loop repeatedOn(ClientSession next, long now) {
            return session.isOpen()
                    ? new Loop(offset, repeats, next, push, firstNanos, lastNanos)
                    : new Loop(offset, repeats + 1, next, push, firstNanos, now);
        }
    }

    private final TopicTable topics;
    private final ConsumerOffsets offsets;
    private final GroupMembership membership;
    private final WaitReasons waits;
    private final LongSupplier nanoClock;
    private final Map<GroupQueue, Loop> loops = new ConcurrentHashMap<>();

    public CrashLoops(
            TopicTable topics,
            ConsumerOffsets offsets,
            GroupMembership membership,
            WaitReasons waits,
            LongSupplier nanoClock) {
        this.topics = topics;
        this.offsets = offsets;
        this.membership = membership;
        this.waits = waits;
        this.nanoClock = nanoClock;
    }

    @Override
    public void pulledAgain(ClientSession session, String group, QueueId queue) {
        ConsumerMember member = membership.memberOn(session, group);
        GroupQueue key = new GroupQueue(group, queue);
        boolean fits = loops.size() < MAX_QUEUES || loops.containsKey(key);
        if (member == null || member.messageModel() != MessageModel.CLUSTERING || !fits) {
            return;
        }
        long offset = offsetOf(key);
        long now = nanoClock.getAsLong();
        boolean push = member.consumeType() == ConsumeType.CONSUME_PASSIVELY;
        loops.compute(
                key,
                (same, loop) -> loop == null || loop.offset() != offset
                        ? Loop.begin(offset, session, push, now)
                        : loop.repeatedOn(session, now));
    }

    /** Call it every second, because it also drops the loops that have ended. */
    public List<NodeCondition> conditions() {
        long now = nanoClock.getAsLong();
        List<NodeCondition> found = new ArrayList<>();
        loops.forEach((key, loop) -> {
            TopicSettings topic = topics.get(key.queue().topicId());
            if (topic == null || offsetOf(key) != loop.offset() || now - loop.lastNanos() > LIFETIME.toNanos()) {
                loops.remove(key, loop);
            } else if (loop.repeats() >= MIN_REPEATS) {
                NodeCondition condition =
                        condition(key.group(), topic.name(), key.queue().number(), loop);
                waits.report(key.group(), topic.name(), WaitCause.CRASH_LOOP, condition.problem(), "");
                found.add(condition);
            }
        });
        return found;
    }

    private long offsetOf(GroupQueue key) {
        return offsets.get(key.group(), key.queue()).orElse(0);
    }

    private static NodeCondition condition(String group, String topic, int queue, Loop loop) {
        boolean lasting = loop.lastNanos() - loop.firstNanos() >= ERROR_AFTER.toNanos();
        return ConditionKind.CONSUMER_CRASH_LOOP.of(
                group + "/" + topic + "/" + queue,
                loop.push() && lasting ? Severity.ERROR : Severity.WARNING,
                (loop.repeats() + 1) + " consumers of consumer group " + group + " in a row have read queue " + queue
                        + " of topic " + topic + " from offset " + loop.offset() + " without saving any progress",
                "look in the consumer's log for why its process ends; a message at or after that offset may be the cause");
    }
}
