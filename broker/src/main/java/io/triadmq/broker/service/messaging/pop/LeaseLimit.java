package io.triadmq.broker.service.messaging.pop;

import io.triadmq.broker.service.messaging.consume.WaitReasons;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.Lease;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.broker.store.state.SharedQueues;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.budget.Budget;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.condition.Severity;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.internal.WaitCause;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the heap that unacknowledged messages take, and reports the queues that the bound stops. A message that waits
 * for a retry costs as much as one in flight. Thread-safe; never touches the disk.
 *
 * <p>Each such POP message has a lease in memory. With order per key, only the oldest unfinished message of each
 * sharding key is delivered. The leader then reads ahead to find other keys, and each message that it passes takes a
 * lease too.
 */
public final class LeaseLimit {
    /** A consumer group can lease this many in a queue, or its share if that is less. So one failing consumer group does not stop the others. */
    static final int GUARANTEED_PER_QUEUE = 10_000;

    /** An estimate: the lease, its boxed offset and its nodes in two skip lists. */
    private static final int LEASE_BYTES = 176;

    /** Caps the limit on large heaps, because an offset reset must delete a queue's leases within one log entry. */
    private static final int MAX_IN_ALL = 500_000;

    /** With order per key, a healthy backlog also takes leases. So each queue is guaranteed fewer of them. */
    static final int GUARANTEED_LOOKAHEAD = 256;

    /** A queue may have 4 times the leases that are still free. So one long backlog leaves a fifth to the other queues. */
    private static final int LOOKAHEAD_PER_FREE = 4;

    /** A push consumer retries in memory, so only the age of its lease shows that a message fails. */
    private static final long STUCK_MILLIS = 60_000;

    private static final long COUNT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final TopicTable topics;
    private final GroupTable groups;
    private final ConsumeQueueIndex index;
    private final SharedQueues sharedQueues;
    private final Leadership leadership;
    private final Budget budget;

    /**
     * The result of a visit of all queues. Pops share it for {@link #COUNT_NANOS}, because a visit is too slow for each pop.
     *
     * @param balance the {@link SharedQueues#leaseBalance} at the visit
     * @param share the limit divided by the queues with leases
     */
    private record Count(long leases, long balance, long share, long nanos) {}

    private volatile @Nullable Count lastCount;

    /** Gives the leases at most an eighth of this JVM's heap. */
    public LeaseLimit(
            TopicTable topics,
            GroupTable groups,
            ConsumeQueueIndex index,
            SharedQueues sharedQueues,
            Leadership leadership) {
        this(
                topics,
                groups,
                index,
                sharedQueues,
                leadership,
                Math.min(MAX_IN_ALL, Environment.current().maxHeapBytes() / 8 / LEASE_BYTES));
    }

    LeaseLimit(
            TopicTable topics,
            GroupTable groups,
            ConsumeQueueIndex index,
            SharedQueues sharedQueues,
            Leadership leadership,
            long limit) {
        this.topics = topics;
        this.groups = groups;
        this.index = index;
        this.sharedQueues = sharedQueues;
        this.leadership = leadership;
        this.budget = new Budget("lease", limit);
    }

    /** As of the last call of {@link #conditions}. */
    public Budget budget() {
        return budget;
    }

    /** Whether the consumer group gets only redeliveries from the queue. */
    boolean isReached(String group, QueueId queue) {
        return isReached(group, queue, this::leasedInAll);
    }

    private boolean isReached(String group, QueueId queue, LongSupplier leasedInAll) {
        return sharedQueues.leased(group, queue) >= guaranteed(GUARANTEED_PER_QUEUE)
                && leasedInAll.getAsLong() >= budget.limit();
    }

    /** The guarantees of all queues together stay within the limit, so the leases take at most twice that. */
    private long guaranteed(int most) {
        return Math.min(most, count().share());
    }

    /** Follows pops and acknowledgements at once, and a deletion or an undelete with the next count. */
    private long leasedInAll() {
        Count count = count();
        return count.leases() + sharedQueues.leaseBalance() - count.balance();
    }

    private Count count() {
        long now = Environment.current().nanoTime();
        Count count = lastCount;
        if (count == null || now - count.nanos() > COUNT_NANOS) {
            long limit = budget.limit();
            long[] queues = {0};
            sharedQueues.forEach((group, queue, leases) -> queues[0]++);
            long balance = sharedQueues.leaseBalance();
            long leased = sharedQueues.leasedInAll();
            // Far from the limit, every queue keeps its whole guarantee.
            long share = leased < limit / 2 ? limit : Math.max(1, limit / Math.max(1, queues[0]));
            count = new Count(leased, balance, share, now);
            lastCount = count;
        }
        return count;
    }

    /** With order per key: whether the leader reads no further in the queue to find other keys. */
    boolean stopsLookahead(String group, QueueId queue) {
        return stopsLookahead(group, queue, this::leasedInAll);
    }

    private boolean stopsLookahead(String group, QueueId queue, LongSupplier leasedInAll) {
        int leased = sharedQueues.leased(group, queue);
        return leased >= guaranteed(GUARANTEED_LOOKAHEAD)
                && leased >= LOOKAHEAD_PER_FREE * (budget.limit() - leasedInAll.getAsLong());
    }

    /** With order per key, a backlog that drains may reach the limit too. Only a failing message at its front is an error. */
    private boolean isStopped(String group, QueueId queue, long now, long leasedInAll) {
        GroupSettings settings = groups.get(group);
        List<Lease> first = sharedQueues.first(group, queue, 1);
        boolean byKey =
                (settings != null && settings.ordersPerKey()) || first.stream().anyMatch(Lease::hasKey);
        if (!byKey) {
            return isReached(group, queue, () -> leasedInAll);
        }
        return stopsLookahead(group, queue, () -> leasedInAll)
                && first.stream()
                        .anyMatch(lease -> lease.deliveries() > 1
                                || (lease.deliveries() == 1 && now - lease.popTime() > STUCK_MILLIS));
    }

    /** On the leader: an error for each queue in which new messages wait because of the limit. */
    public List<NodeCondition> conditions(long logTime, WaitReasons waits) {
        long leasedInAll = sharedQueues.leasedInAll(); // The count visits every queue.
        budget.set(leasedInAll);
        List<NodeCondition> found = new ArrayList<>();
        if (leadership.current().leading()) {
            sharedQueues.forEach((group, queue, leases) -> {
                TopicSettings topic = topics.get(queue.topicId());
                if (topic != null
                        && isStopped(group, queue, logTime, leasedInAll)
                        && sharedQueues.next(group, queue).orElse(0)
                                < index.range(queue).next()) {
                    NodeCondition condition = condition(group, topic, queue);
                    waits.report(group, topic.name(), WaitCause.LEASE_LIMIT, condition.problem(), "");
                    found.add(condition);
                }
            });
        }
        return found;
    }

    private NodeCondition condition(String group, TopicSettings topic, QueueId queue) {
        return ConditionKind.LEASE_LIMIT
                .of(
                        group,
                        Severity.ERROR,
                        "consumer group " + group + " gets no new messages of queue " + queue.number() + " of topic "
                                + topic.name() + ", because " + sharedQueues.leased(group, queue)
                                + " are unacknowledged there and the broker group has reached its limit of "
                                + budget.limit(),
                        "start the consumers that are stopped, repair those that fail, or lower the consumer group's retries")
                .withConsumerGroup(group);
    }
}
