package io.triadmq.broker.service.upkeep.condition;

import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.QueueRange;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.ConsumerOffsets;
import io.triadmq.broker.store.state.SharedQueues;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.condition.Severity;
import io.triadmq.protocol.internal.ShellWords;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.text.internal.Plurals;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Finds unconsumed messages in queues that routes do not offer to consumers: queues beyond a topic's read queues, and
 * all queues of a topic without read permission. Thread-safe; never touches the disk.
 *
 * <p>Messages in unreadable queues count as backlog in {@code triad group show} and {@code list}, the console,
 * {@code mqadmin consumerProgress} and {@code triad_consumer_backlog}. A queue beyond the read queues is listed only
 * while the consumer group has a backlog in it. A removed queue is no backlog for a consumer group that drained it
 * before, or that started later while another consumer group has an offset there. If the topic has no consumer group,
 * every stored message counts. With only broadcasting consumers there is a warning while one is connected, because
 * brokers do not know their offsets.
 *
 * <p>When the queue becomes readable, each consumer group without an offset there starts with its first message.
 * {@code triad group reset GROUP --topic TOPIC --to now} skips the messages, along with the rest of the backlog.
 */
public final class UnreadableQueues {
    private static final int MAX_NAMED_GROUPS = 3;

    private final ConsumeQueueIndex index;
    private final ConsumerOffsets offsets;
    private final SharedQueues shared;

    public UnreadableQueues(ConsumeQueueIndex index, ConsumerOffsets offsets, SharedQueues shared) {
        this.index = index;
        this.offsets = offsets;
        this.shared = shared;
    }

    /** The numbers of the queues beyond the read queues in which a consumer group has a backlog. */
    public IntStream withBacklog(String group, TopicSettings topic) {
        List<QueueId> filled = filled(topic, topic.readQueues());
        Set<String> readers = filled.isEmpty() ? Set.of() : offsets.groupsOf(topic.id());
        return filled.stream()
                .filter(queue -> backlog(group, topic, queue, readers) > 0)
                .mapToInt(QueueId::number);
    }

    /**
     * @param members consumer groups that share the topic's queues now; they may have saved no offset yet
     * @param broadcast whether a broadcasting consumer subscribes to the topic; brokers do not know its offsets
     * @param onBacklog gets each consumer group that has messages which it cannot read
     */
    public Optional<NodeCondition> condition(
            TopicSettings topic, List<String> members, boolean broadcast, Consumer<String> onBacklog) {
        List<QueueId> filled = filled(topic, firstUnreadable(topic));
        Set<String> readers = offsets.groupsOf(topic.id());
        Set<String> groups = new TreeSet<>(readers);
        groups.addAll(members);
        long most = groups.isEmpty() ? filled.stream().mapToLong(this::size).sum() : 0;
        Set<String> waiting = new TreeSet<>();
        for (String group : groups) {
            long backlog = filled.stream()
                    .mapToLong(queue -> backlog(group, topic, queue, readers))
                    .sum();
            if (backlog > 0) {
                waiting.add(group);
                onBacklog.accept(group);
                most = Math.max(most, backlog);
            }
        }
        if (most > 0) {
            boolean mayBeConsumed = groups.isEmpty() && broadcast && !sendsGoAstray(topic);
            return Optional.of(ConditionKind.UNREADABLE_QUEUES.of(
                    topic.name(),
                    mayBeConsumed ? Severity.WARNING : Severity.ERROR,
                    "topic " + topic.name() + " has " + Plurals.count(most, "message") + " that " + named(waiting)
                            + " cannot read, because " + cause(topic),
                    advice(topic)));
        }
        return sendsGoAstray(topic)
                ? Optional.of(ConditionKind.UNREADABLE_QUEUES.of(
                        topic.name(),
                        Severity.WARNING,
                        "topic " + topic.name() + " accepts messages that consumers cannot read, because "
                                + cause(topic),
                        advice(topic)))
                : Optional.empty();
    }

    /** A cheap test that is false for nearly all topics, and then {@link #condition} is not needed. */
    public boolean mayHaveCondition(TopicSettings topic) {
        // Consumers are not meant to read these; RocketMQ makes dead-letter topics write-only.
        boolean exempt = SystemTopic.isSystem(topic.name()) || SystemTopic.isDeadLetter(topic.name());
        return !exempt
                && (sendsGoAstray(topic)
                        || !filled(topic, firstUnreadable(topic)).isEmpty());
    }

    private long backlog(String group, TopicSettings topic, QueueId queue, Set<String> readers) {
        QueueRange range = index.range(queue);
        OptionalLong saved = offsets.get(group, queue);
        // Others have read this queue and it was then removed: a group without an offset came later and missed nothing.
        boolean cameLater = saved.isEmpty()
                && queue.number() >= topic.queueCount()
                && readers.stream().anyMatch(other -> offsets.get(other, queue).isPresent());
        long first = Math.max(range.min(), saved.orElse(0));
        return cameLater ? 0 : Math.max(0, range.next() - first - shared.acknowledgedAhead(group, queue, first));
    }

    private List<QueueId> filled(TopicSettings topic, int first) {
        return IntStream.range(first, index.usedQueues(topic.id()))
                .mapToObj(number -> new QueueId(topic.id(), number))
                .filter(queue -> size(queue) > 0)
                .toList();
    }

    private long size(QueueId queue) {
        QueueRange range = index.range(queue);
        return range.next() - range.min();
    }

    private static int firstUnreadable(TopicSettings topic) {
        return topic.readable() ? topic.readQueues() : 0;
    }

    private static boolean sendsGoAstray(TopicSettings topic) {
        return topic.writable() && topic.writeQueues() > firstUnreadable(topic);
    }

    private static String named(Set<String> groups) {
        if (groups.isEmpty()) {
            return "consumers";
        }
        String first = String.join(", ", groups.stream().limit(MAX_NAMED_GROUPS).toList());
        int more = groups.size() - MAX_NAMED_GROUPS;
        return (groups.size() == 1 ? "consumer group " : "consumer groups ")
                + first
                + (more > 0 ? " and " + more + " more" : "");
    }

    private int neededQueues(TopicSettings topic) {
        return Math.max(topic.queueCount(), index.usedQueues(topic.id()));
    }

    private String cause(TopicSettings topic) {
        return topic.readable()
                ? "only " + topic.readQueues() + " of its " + neededQueues(topic) + " queues are read queues"
                : "it has no read permission";
    }

    private String advice(TopicSettings topic) {
        int needed = neededQueues(topic);
        return "run triad topic create " + ShellWords.quote(topic.name()) + " --existing"
                + (needed > topic.readQueues() ? " --read-queues " + needed : "")
                + (topic.readable() ? "" : " --permission " + (topic.writable() ? 6 : 4));
    }
}
