package io.triadmq.broker.service.messaging.pop;

import io.triadmq.broker.service.messaging.consume.WaitReasons;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.condition.Severity;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.internal.ShellWords;
import io.triadmq.protocol.internal.WaitCause;
import io.triadmq.protocol.message.SystemTopic;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Reports the messages in a retry topic that no running member of its consumer group reads. Thread-safe; never reads the disk. */
public final class UnreadRetries {
    /** An application may pull the retry topic without a subscription. It commits its offset every 5 s. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Position(QueueId queue, long consumerOffset) {}

    private final TopicTable topics;
    private final ConsumeQueueIndex index;
    private final ConsumerOffsets offsets;
    private final Leadership leadership;
    private final GroupDirectory directory;
    private final RetryQueues retries;
    private final WaitReasons waits;
    private final LongSupplier nanoClock;

    /** Since when each backlog has not moved. Guarded by this. */
    private Map<Position, Long> stalledSince = new HashMap<>();

    public UnreadRetries(
            TopicTable topics,
            ConsumeQueueIndex index,
            ConsumerOffsets offsets,
            Leadership leadership,
            GroupDirectory directory,
            RetryQueues retries,
            WaitReasons waits,
            LongSupplier nanoClock) {
        this.topics = topics;
        this.index = index;
        this.offsets = offsets;
        this.leadership = leadership;
        this.directory = directory;
        this.retries = retries;
        this.waits = waits;
        this.nanoClock = nanoClock;
    }

    /** Call it every second on every node, because it also frees the cache of original topics. Only the leader reports. */
    public synchronized List<NodeCondition> current() {
        retries.forgetFinished();
        Map<Position, Long> before = stalledSince;
        stalledSince = new HashMap<>();
        List<NodeCondition> found = new ArrayList<>();
        if (leadership.current().leading()) {
            for (String group : directory.groups()) {
                stalledQueues(group, before).stream()
                        .flatMap(queue -> condition(queue).stream())
                        .findFirst()
                        .ifPresent(condition -> {
                            waits.report(
                                    group,
                                    SystemTopic.retryTopic(group),
                                    WaitCause.RETRIES_UNREAD,
                                    condition.problem(),
                                    "");
                            found.add(condition);
                        });
            }
        }
        return found;
    }

    private List<Offers.Key> stalledQueues(String group, Map<Position, Long> before) {
        TopicSettings topic = topics.get(SystemTopic.retryTopic(group));
        long now = nanoClock.getAsLong();
        List<Offers.Key> stalled = new ArrayList<>();
        for (int number = 0; topic != null && number < topic.readQueues(); number++) {
            QueueId queue = new QueueId(topic.id(), number);
            QueueRange range = index.range(queue);
            long offset = Math.max(range.min(), offsets.get(group, queue).orElse(0));
            if (offset < range.next()) {
                long since = stalledSince.computeIfAbsent(
                        new Position(queue, offset), position -> before.getOrDefault(position, now));
                if (now - since >= GRACE_NANOS) {
                    stalled.add(new Offers.Key(group, queue));
                }
            }
        }
        return stalled;
    }

    private Optional<NodeCondition> condition(Offers.Key queue) {
        String group = queue.group();
        String retryTopic = SystemTopic.retryTopic(group);
        List<ConsumerMember> members = directory.members(group);
        if (members.isEmpty()) {
            return Optional.empty();
        }
        boolean pops = members.stream().anyMatch(ConsumerMember::pops);
        if (members.stream().anyMatch(member -> member.subscriptions().containsKey(retryTopic))) {
            return pops ? Optional.empty() : unsubscribedOwner(group, members);
        }
        Set<String> unread = new TreeSet<>(retries.topicsIn(queue));
        members.stream()
                .filter(ConsumerMember::pops)
                .forEach(member -> unread.removeAll(member.subscriptions().keySet()));
        if (pops && unread.isEmpty()) {
            return Optional.empty();
        }
        // A topic whose consumers are stopped has only a backlog.
        return Optional.of(ConditionKind.RETRIES_UNREAD.of(
                group,
                pops ? Severity.WARNING : Severity.ERROR,
                "no member of consumer group " + group + " reads the messages " + (pops ? "of " + unread + " " : "")
                        + "in " + retryTopic,
                // A reset would also skip the retries of the topics that the POP members do read.
                pops
                        ? "subscribe a member to " + unread
                        : "subscribe the members to " + retryTopic + ", or skip the retries so far with "
                                + skipCommand(group)));
    }

    /** Names the present time and one direction, so that a late run neither skips nor repeats later retries. */
    private static String skipCommand(String group) {
        return "triad group reset " + ShellWords.quote(group) + " --topic "
                + ShellWords.quote(SystemTopic.retryTopic(group)) + " --to "
                + Instant.ofEpochMilli(Environment.current().currentTimeMillis()) + " --forward-only";
    }

    /** A rebalance divides the retry queues among all members, including those that do not subscribe to the retry topic. */
    private static Optional<NodeCondition> unsubscribedOwner(String group, List<ConsumerMember> members) {
        String retryTopic = SystemTopic.retryTopic(group);
        return members.stream()
                .filter(member -> !member.subscriptions().containsKey(retryTopic))
                .findFirst()
                .map(member -> ConditionKind.RETRIES_UNREAD.of(
                        group,
                        Severity.ERROR,
                        "the backlog in " + retryTopic + " does not move, and member " + member.clientId()
                                + " does not read that topic",
                        "subscribe all members of consumer group " + group + " to " + retryTopic));
    }
}
