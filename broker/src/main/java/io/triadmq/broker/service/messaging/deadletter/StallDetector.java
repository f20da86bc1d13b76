package io.triadmq.broker.service.messaging.deadletter;

import io.triadmq.broker.service.messaging.offset.StalledListeners;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.model.Lease;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.QueueLocks;
import io.triadmq.broker.store.state.SharedQueues;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.body.ListenerStall;
import io.triadmq.protocol.env.Environment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Finds the blocked queues and keys of consumers that do not report stalls themselves: RocketMQ's orderly consumers,
 * and ordered POP and gRPC consumers. Only the leader looks. Owned by the timer thread; never touches the disk.
 *
 * <p>A stall is a message that has stayed the first unfinished one of its queue for {@link #STALL}. For POP, the leases
 * (consumers' time-limited holds on single messages) show it. A stock consumer, meaning RocketMQ's own, is asked for
 * the message once its offset stops moving.
 */
public final class StallDetector {
    /** How often to call {@link #look}. */
    public static final long LOOK_MILLIS = 3_000;

    /** As the default member timeout, after which TriadMQ's consumer reports a stall. */
    static final Duration STALL = Duration.ofSeconds(15);

    /** A consumer group's first unfinished message in a queue. */
    private record Position(String group, QueueId queue, long offset) {}

    private record Member(String group, String clientId) {}

    /** A queue whose offset has not moved for so many seconds, although it has a backlog. */
    private record Suspect(MemberCalls.Queue queue, long seconds, HeadTimer timer) {}

    /** When the detector first saw a position. Only RocketMQ's orderly consumers use the timer. */
    private record Standstill(long sinceNanos, HeadTimer timer) {
        long seconds() {
            return TimeUnit.NANOSECONDS.toSeconds(Environment.current().nanoTime() - sinceNanos);
        }
    }

    private final TopicTable topics;
    private final ConsumeQueueIndex index;
    private final ConsumerOffsets offsets;
    private final QueueLocks locks;
    private final SharedQueues shared;
    private final Leadership leadership;
    private final MemberCalls members;
    private final SkippedBatches batches;
    private final StalledListeners stalls;
    private final LongSupplier logTime;

    /** Holds only the positions of the last look. */
    private Map<Position, Standstill> standstills = new HashMap<>();

    public StallDetector(
            TopicTable topics,
            ConsumeQueueIndex index,
            ConsumerOffsets offsets,
            QueueLocks locks,
            SharedQueues shared,
            Leadership leadership,
            MemberCalls members,
            SkippedBatches batches,
            StalledListeners stalls,
            LongSupplier logTime) {
        this.topics = topics;
        this.index = index;
        this.offsets = offsets;
        this.locks = locks;
        this.shared = shared;
        this.leadership = leadership;
        this.members = members;
        this.batches = batches;
        this.stalls = stalls;
        this.logTime = logTime;
    }

    public void look() {
        Map<Position, Standstill> before = standstills;
        standstills = new HashMap<>();
        if (leadership.current().leading()) {
            shared.forEach((group, queue, leases) -> lookAtLeases(group, queue, leases, before));
            stockSuspects(before).forEach(this::askStockConsumer);
        }
    }

    /**
     * Reports a stall if a consumer has held the queue's oldest ordered message for too long. An expired lease does not
     * count: the consumers have stopped, which is only a backlog.
     */
    private void lookAtLeases(String group, QueueId queue, Collection<Lease> leases, Map<Position, Standstill> before) {
        Lease first = leases.stream().findFirst().orElse(null);
        TopicSettings topic = topics.get(queue.topicId());
        if (first == null || topic == null || first.deliveries() == 0 || !first.holdsBackOthers()) {
            return;
        }
        long seconds =
                standstillAt(new Position(group, queue, first.offset()), before).seconds();
        if (seconds >= STALL.toSeconds() && shared.dueAt(first) > logTime.getAsLong()) {
            stalls.reportLease(
                    group,
                    new ListenerStall(topic.name(), queue.number(), first.offset(), seconds, first.deliveries() - 1),
                    batches.holds(group, queue, first));
        }
    }

    private Map<Member, List<Suspect>> stockSuspects(Map<Position, Standstill> before) {
        Map<Member, List<Suspect>> suspects = new LinkedHashMap<>();
        locks.byGroup().forEach((group, queues) -> {
            for (long packed : queues.keySet()) {
                QueueId queue = QueueId.unpack(packed);
                QueueLocks.Lock lock = locks.hasStockOwner(group, queue) ? locks.get(group, queue) : null;
                TopicSettings topic = topics.get(queue.topicId());
                long offset = offsets.get(group, queue).orElse(0);
                if (lock == null
                        || topic == null
                        || offset >= index.range(queue).next()) {
                    continue;
                }
                Standstill standstill = standstillAt(new Position(group, queue, offset), before);
                long seconds = standstill.seconds();
                if (seconds >= STALL.toSeconds()) {
                    suspects.computeIfAbsent(new Member(group, lock.owner()), member -> new ArrayList<>())
                            .add(new Suspect(
                                    new MemberCalls.Queue(topic.name(), queue.number()), seconds, standstill.timer()));
                }
            }
        });
        return suspects;
    }

    /**
     * Asks the consumer which message blocks it. An unmoved offset is no proof: the backlog may be filtered out, wait for a
     * thread, or be held back to keep key order after a change of the topic's queues.
     */
    private void askStockConsumer(Member member, List<Suspect> suspects) {
        var unused = members.heads(member.group(), member.clientId()).thenAccept(heads -> {
            for (Suspect suspect : suspects) {
                MemberCalls.Queue queue = suspect.queue();
                MemberCalls.Head head = heads.byQueue().get(queue);
                if (head == null) {
                    continue;
                }
                long seconds = suspect.timer().update(head, heads.busy(), suspect.seconds());
                if (seconds >= STALL.toSeconds()) {
                    stalls.reportStockConsumer(
                            member.group(),
                            member.clientId(),
                            new ListenerStall(queue.topic(), queue.queueId(), head.offset(), seconds, 0));
                }
            }
        });
    }

    private Standstill standstillAt(Position position, Map<Position, Standstill> before) {
        Standstill known = before.get(position);
        return standstills.computeIfAbsent(
                position,
                unused -> known != null
                        ? known
                        : new Standstill(Environment.current().nanoTime(), new HeadTimer()));
    }
}
