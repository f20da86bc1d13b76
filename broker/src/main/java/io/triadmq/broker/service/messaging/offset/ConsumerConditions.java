package io.triadmq.broker.service.messaging.offset;

import io.triadmq.broker.config.LiveConfig;
import io.triadmq.broker.service.messaging.consume.WaitReasons;
import io.triadmq.broker.service.messaging.filter.PropertyFilters;
import io.triadmq.broker.service.messaging.group.ConsumerMember;
import io.triadmq.broker.service.messaging.group.GroupDirectory;
import io.triadmq.broker.service.upkeep.condition.UnreadableQueues;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ConsumeQueueIndex;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.condition.Severity;
import io.triadmq.protocol.internal.ShellWords;
import io.triadmq.protocol.internal.WaitCause;
import io.triadmq.protocol.message.NameRules;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.text.internal.Plurals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Finds the settings of topics and consumer groups that keep messages from consumers. Only the leader reports them,
 * because it knows the members of all nodes and its state is the newest. Thread-safe; never touches the disk.
 *
 * <p>Each finding becomes a condition: a problem that the node shows in its status, log and metrics.
 */
public final class ConsumerConditions {
    /** A refused consumer asks again within 3 s, so one that is silent for this long has stopped. */
    static final Duration REFUSAL_LIFETIME = Duration.ofSeconds(30);

    private static final int MAX_REFUSALS = 1_000;

    private record Refusal(String group, String topic) {}

    private final TopicTable topics;
    private final GroupTable groups;
    private final ConsumeQueueIndex index;
    private final Leadership leadership;
    private final GroupDirectory directory;
    private final GroupProgress progress;
    private final PropertyFilters filters;
    private final LiveConfig config;
    private final WaitReasons waits;
    private final LongSupplier nanoClock;
    private final UnreadableQueues unreadable;

    /** When each was last refused. Consumers with assigned queues send no heartbeat, so only their pulls show them. */
    private final Map<Refusal, Long> missingGroups = new ConcurrentHashMap<>();

    public ConsumerConditions(
            TopicTable topics,
            GroupTable groups,
            ConsumeQueueIndex index,
            UnreadableQueues unreadable,
            Leadership leadership,
            GroupDirectory directory,
            GroupProgress progress,
            PropertyFilters filters,
            LiveConfig config,
            WaitReasons waits,
            LongSupplier nanoClock) {
        this.topics = topics;
        this.groups = groups;
        this.index = index;
        this.leadership = leadership;
        this.directory = directory;
        this.progress = progress;
        this.filters = filters;
        this.config = config;
        this.waits = waits;
        this.nanoClock = nanoClock;
        this.unreadable = unreadable;
    }

    /** Notes that a consumer of an existing topic was refused because its consumer group does not exist here. */
    public void groupIsMissing(String group, String topic) {
        Refusal refusal = new Refusal(group, topic);
        boolean fits = missingGroups.size() < MAX_REFUSALS || missingGroups.containsKey(refusal);
        if (fits && NameRules.oldGroupProblem(group) == null) {
            missingGroups.put(refusal, nanoClock.getAsLong());
        }
    }

    public List<NodeCondition> current() {
        long now = nanoClock.getAsLong();
        missingGroups.values().removeIf(refusedAt -> now - refusedAt > REFUSAL_LIFETIME.toNanos());
        List<NodeCondition> found = new ArrayList<>();
        if (leadership.current().leading()) {
            Set<String> broadcastTopics = new HashSet<>();
            for (String group : directory.groups()) {
                directory.members(group).forEach(member -> checkMember(member, broadcastTopics, found));
            }
            addUnreadableQueues(broadcastTopics, found);
            addMissingGroups(found);
            addPausedGroups(found);
        }
        return found;
    }

    private void addUnreadableQueues(Set<String> broadcastTopics, List<NodeCondition> found) {
        List<TopicSettings> suspects =
                topics.all().stream().filter(unreadable::mayHaveCondition).toList();
        Map<String, Set<String>> sharing = suspects.isEmpty() ? Map.of() : clusteringGroupsByTopic();
        for (TopicSettings topic : suspects) {
            List<String> readers = List.copyOf(sharing.getOrDefault(topic.name(), Set.of()));
            unreadable
                    .condition(
                            topic,
                            readers,
                            broadcastTopics.contains(topic.name()),
                            group -> report(group, topic.name(), WaitCause.UNREADABLE))
                    .ifPresent(found::add);
        }
    }

    private void report(String group, String topic, WaitCause cause) {
        waits.report(group, topic, cause, cause.meaning(), "");
    }

    private Map<String, Set<String>> clusteringGroupsByTopic() {
        Map<String, Set<String>> byTopic = new HashMap<>();
        for (String group : directory.groups()) {
            directory.members(group).stream()
                    .filter(member -> member.messageModel() == MessageModel.CLUSTERING)
                    .flatMap(member -> member.subscriptions().keySet().stream())
                    .forEach(topic -> byTopic.computeIfAbsent(topic, name -> new HashSet<>())
                            .add(group));
        }
        return byTopic;
    }

    private void addMissingGroups(List<NodeCondition> found) {
        for (Refusal refusal : missingGroups.keySet()) {
            TopicSettings topic = topics.get(refusal.topic());
            if (topic != null
                    && groups.get(refusal.group()) == null
                    && !config.topics().autoCreateGroups()) {
                found.add(refused(
                        ConditionKind.CONSUMER_GROUP_MISSING,
                        refusal.group(),
                        topic,
                        "the group does not exist here",
                        "run triad group create " + ShellWords.quote(refusal.group())));
            }
        }
    }

    private void checkMember(ConsumerMember member, Set<String> broadcastTopics, List<NodeCondition> found) {
        GroupSettings group = groups.get(member.group());
        boolean broadcasts = member.messageModel() == MessageModel.BROADCASTING;
        member.subscriptions().forEach((name, subscription) -> {
            TopicSettings topic = topics.get(name);
            // Clients send their heartbeats to brokers that hold none of their topics, too.
            if (topic == null || SystemTopic.isRetry(name)) {
                return;
            }
            if (!config.restrictions().readable()) {
                report(member.group(), name, WaitCause.UNREADABLE);
            }
            if (broadcasts) {
                broadcastTopics.add(name);
            }
            if (broadcasts && group != null && !group.consumeBroadcastEnable()) {
                found.add(refused(
                        ConditionKind.BROADCAST_FORBIDDEN,
                        member.group(),
                        topic,
                        "they broadcast and the group forbids that",
                        "stop broadcasting, or set the group's consumeBroadcastEnable with triad config import"));
            }
            String unsupported = filters.refusal(subscription.expressionType());
            if (unsupported != null) {
                found.add(refused(
                        ConditionKind.FILTER_REFUSED,
                        member.group(),
                        topic,
                        "this broker group does not accept their " + subscription.expressionType() + " filter",
                        "filter by tag, or set enablePropertyFilter=true for SQL92"));
            }
        });
    }

    private void addPausedGroups(List<NodeCondition> found) {
        for (GroupSettings group : groups.all()) {
            Map<String, Long> left = group.consumeEnable() ? Map.of() : progress.left(group.name());
            left.keySet().forEach(topic -> report(group.name(), topic, WaitCause.PAUSED));
            long backlog = left.values().stream().mapToLong(Long::longValue).sum();
            if (backlog > 0) {
                found.add(ConditionKind.CONSUMPTION_DISABLED.of(
                        group.name(),
                        "consumer group " + group.name() + " may not consume and has a backlog of "
                                + Plurals.count(backlog, "message"),
                        "to resume it, run triad group create " + ShellWords.quote(group.name()) + " --no-paused"));
            }
        }
    }

    /**
     * Builds the condition for refused consumers. It is only a warning while the topic is empty, because they miss
     * nothing yet.
     */
    private NodeCondition refused(ConditionKind kind, String group, TopicSettings topic, String cause, String advice) {
        boolean holdsMessages = IntStream.range(0, index.usedQueues(topic.id()))
                .mapToObj(number -> index.range(new QueueId(topic.id(), number)))
                .anyMatch(range -> range.next() > range.min());
        String problem =
                "consumers of group " + group + " get no messages of topic " + topic.name() + ", because " + cause;
        WaitCause waitCause =
                kind == ConditionKind.CONSUMER_GROUP_MISSING ? WaitCause.GROUP_MISSING : WaitCause.REFUSED;
        waits.report(group, topic.name(), waitCause, problem, "");
        return kind.of(group, holdsMessages ? Severity.ERROR : Severity.WARNING, problem, advice);
    }
}
