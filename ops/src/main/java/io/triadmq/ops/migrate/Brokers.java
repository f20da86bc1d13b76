package io.triadmq.ops.migrate;

import io.triadmq.client.admin.Layouts;
import io.triadmq.ops.cluster.ClusterException;
import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.body.BrokerData;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.body.SubscriptionGroupTable;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.body.TopicStatsTable;
import io.triadmq.protocol.body.TopicStatsTable.TopicOffset;
import io.triadmq.protocol.catalog.FieldChange;
import io.triadmq.protocol.catalog.ObjectFields;
import io.triadmq.protocol.catalog.TopicUpdate;
import io.triadmq.protocol.catalog.TopicUpdates;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.message.SystemTopic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Reads and changes the topics, consumer groups and settings of the broker groups on one side (cluster) of a migration.
 * RocketMQ gets only requests that its versions 4 and 5 both support. Caches topics and consumer groups until
 * {@link #refresh}. Not thread-safe.
 */
final class Brokers {
    /** The audit trail reads the new settings of this many. */
    private static final int GROUPS_PER_REQUEST = 100;

    static final int READ = 4;
    static final int WRITE = 2;
    static final int CLOSED = 0;

    /**
     * The answer to GET_ALL_TOPIC_CONFIG.
     *
     * @param topicQueueMappingDetailMap RocketMQ 5's static topics
     */
    record TopicTable(
            Map<String, TopicConfig> topicConfigTable,
            @Nullable JsonNode topicQueueMappingDetailMap) implements Body {}

    private final ClusterCalls calls;
    private final SortedMap<String, BrokerData> groups;
    private final Map<String, TopicTable> topics = new HashMap<>();
    private final Map<String, SubscriptionGroupTable> consumerGroups = new HashMap<>();
    private final Map<String, Map<String, String>> settings = new HashMap<>();

    Brokers(ClusterCalls calls, SortedMap<String, BrokerData> groups) {
        this.calls = calls;
        this.groups = groups;
    }

    ClusterCalls calls() {
        return calls;
    }

    String title() {
        return calls.title();
    }

    Set<String> names() {
        return groups.keySet();
    }

    Collection<BrokerData> all() {
        return groups.values();
    }

    void refresh() {
        topics.clear();
        consumerGroups.clear();
    }

    private TopicTable table(String group) {
        return topics.computeIfAbsent(
                group,
                name -> calls.decode(
                        calls.call(name, Command.request(RequestCode.GET_ALL_TOPIC_CONFIG), "the list of topics"),
                        TopicTable.class));
    }

    SortedSet<String> topicNames() {
        return names().stream()
                .flatMap(group -> table(group).topicConfigTable().keySet().stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The topic's settings in each broker group that has it. */
    SortedMap<String, TopicConfig> topic(String topic) {
        SortedMap<String, TopicConfig> found = new TreeMap<>();
        for (String group : names()) {
            TopicConfig config = table(group).topicConfigTable().get(topic);
            if (config != null) {
                found.put(group, config);
            }
        }
        return found;
    }

    boolean isStatic(String topic) {
        return names().stream()
                .map(group -> table(group).topicQueueMappingDetailMap())
                .anyMatch(mappings -> mappings != null && mappings.has(topic));
    }

    /** The broker groups whose settings let producers write the topic. */
    SortedSet<String> writers(String topic) {
        SortedMap<String, TopicConfig> configs = topic(topic);
        configs.values().removeIf(config -> !isWritable(config));
        return new TreeSet<>(configs.keySet());
    }

    private static boolean isWritable(TopicConfig config) {
        return (config.perm() & WRITE) != 0 && config.writeQueueNums() > 0;
    }

    /** Gives the topic the write permission in these broker groups, and takes it away in all others. */
    void setWriters(String topic, Collection<String> writers) {
        topic(topic).forEach((group, now) -> {
            int perm = writers.contains(group) ? now.perm() | WRITE : now.perm() & ~WRITE;
            if (perm != now.perm()) {
                setPermission(group, now, perm);
            }
        });
    }

    /** Lets consumers read the topic in every broker group. Returns the broker groups in which they could not. */
    Set<String> allowReads(String topic) {
        SortedMap<String, TopicConfig> unreadable = topic(topic);
        unreadable.values().removeIf(config -> (config.perm() & READ) != 0);
        unreadable.forEach((group, now) -> setPermission(group, now, now.perm() | READ));
        return unreadable.keySet();
    }

    void setPermission(String group, TopicConfig now, int perm) {
        put(group, with(now, now.readQueueNums(), now.writeQueueNums(), perm), Map.of());
    }

    static TopicConfig with(TopicConfig topic, int readQueues, int writeQueues, int perm) {
        return new TopicConfig(
                topic.topicName(),
                readQueues,
                writeQueues,
                perm,
                topic.topicFilterType(),
                topic.topicSysFlag(),
                topic.order(),
                topic.attributes());
    }

    /** @param newAttributes added to those that the topic has */
    void put(String group, TopicConfig topic, Map<String, String> newAttributes) {
        String attributes = newAttributes.entrySet().stream()
                .map(each -> "+" + each.getKey() + "=" + each.getValue())
                .collect(Collectors.joining(","));
        calls.call(
                group,
                Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                        .with("topic", topic.topicName())
                        .with("defaultTopic", SystemTopic.TEMPLATE)
                        .with("readQueueNums", topic.readQueueNums())
                        .with("writeQueueNums", topic.writeQueueNums())
                        .with("perm", topic.perm())
                        // A migration keeps order itself, and a stored layout would prevent its rollback.
                        .with(TriadCode.TopicField.KEEP_ORDER, "false")
                        .with("topicFilterType", topic.topicFilterType())
                        .with("topicSysFlag", topic.topicSysFlag())
                        .with("order", Boolean.toString(topic.order()))
                        .with("attributes", attributes.isEmpty() ? null : attributes),
                "the change of topic " + topic.topicName());
        table(group).topicConfigTable().put(topic.topicName(), topic);
    }

    /**
     * Stores topics with their attributes in a TriadMQ broker group. New topics share requests. After a refusal, as by 0.8.0,
     * each gets a request of its own.
     */
    void putAll(String group, List<TopicConfig> wanted) {
        Map<String, TopicConfig> present = table(group).topicConfigTable();
        List<TopicConfig> singles = new ArrayList<>(wanted.stream()
                .filter(topic -> present.containsKey(topic.topicName()))
                .toList());
        List<List<TopicConfig>> parts = wanted.stream()
                .filter(topic -> !present.containsKey(topic.topicName()))
                .gather(Gatherers.windowFixed(TopicUpdates.MAX_TOPICS))
                .toList();
        for (List<TopicConfig> part : parts) {
            Command request = Command.request(ClusterCode.CHANGE_TOPICS)
                    .withBody(new TopicUpdates(part.stream()
                                    .map(topic -> creation(group, topic))
                                    .toList())
                            .toJson());
            if (part.size() > 1 && calls.changeTogether(group, request).isPresent()) {
                part.forEach(topic -> present.put(topic.topicName(), topic));
            } else {
                singles.addAll(part);
            }
        }
        singles.forEach(topic -> put(group, topic, topic.attributes()));
    }

    /** As in {@link #put}, the brokers keep no key order. */
    private static TopicUpdates.Item creation(String group, TopicConfig topic) {
        Map<String, String> added = new TreeMap<>();
        topic.attributes().forEach((name, value) -> added.put("+" + name, value));
        Map<String, TopicConfig> part = Map.of(
                group,
                new TopicConfig(
                        topic.topicName(),
                        topic.readQueueNums(),
                        topic.writeQueueNums(),
                        topic.perm(),
                        topic.topicFilterType(),
                        topic.topicSysFlag(),
                        topic.order(),
                        added));
        return new TopicUpdates.Item(
                topic.topicName(),
                new TopicUpdate(
                        part, TopicUpdate.KeyOrder.NEVER, Layouts.DEFAULT_PAUSE.toMillis(), /* orderEntry= */ false),
                FieldChange.of(ObjectFields.ofTopic(Map.of(group, topic)).keySet()));
    }

    /** The slaves on which a topic is still writable, by topic. A slave that takes over would open the topic again. */
    Map<String, String> writableOnSlaves(Collection<String> wanted) {
        Map<String, String> found = new HashMap<>();
        SortedMap<String, BrokerData> now = calls.lookUpGroups();
        for (String group : names()) {
            BrokerData nodes = now.get(group);
            if (nodes == null) {
                throw new ClusterException(title() + "'s broker group " + group + " is down");
            }
            for (String slave : nodes.brokerAddrs().tailMap(1L).values()) {
                Command answer =
                        calls.callNode(slave, Command.request(RequestCode.GET_ALL_TOPIC_CONFIG), "the list of topics");
                Map<String, TopicConfig> table =
                        calls.decode(answer, TopicTable.class).topicConfigTable();
                for (String topic : wanted) {
                    TopicConfig config = table.get(topic);
                    if (config != null && isWritable(config)) {
                        found.put(topic, slave);
                    }
                }
            }
        }
        return found;
    }

    /** The first and next offset of the topic's queues in one broker group, by queue id. */
    Map<Integer, TopicOffset> ranges(String group, String topic) {
        Command answer = calls.call(
                group,
                Command.request(RequestCode.GET_TOPIC_STATS_INFO).with("topic", topic),
                "the offsets of " + topic);
        Map<Integer, TopicOffset> ranges = new TreeMap<>();
        calls.decode(answer, TopicStatsTable.class)
                .offsetTable()
                .forEach((queue, range) -> ranges.put(queue.queueId(), range));
        return ranges;
    }

    private List<TopicOffset> ranges(String topic) {
        return topic(topic).keySet().stream()
                .flatMap(group -> ranges(group, topic).values().stream())
                .toList();
    }

    /** The number of messages ever written to the topic. */
    long written(String topic) {
        return ranges(topic).stream().mapToLong(TopicOffset::maxOffset).sum();
    }

    /** How many messages the topic holds. */
    long stored(String topic) {
        return ranges(topic).stream()
                .mapToLong(range -> range.maxOffset() - range.minOffset())
                .sum();
    }

    SubscriptionGroupTable consumerGroups(String group) {
        return consumerGroups.computeIfAbsent(
                group,
                name -> calls.decode(
                        calls.call(
                                name,
                                Command.request(RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG),
                                "the list of consumer groups"),
                        SubscriptionGroupTable.class));
    }

    /** The consumer groups of applications. Where broker groups differ, the first by name counts. */
    NavigableMap<String, SubscriptionGroupConfig> consumerGroups() {
        NavigableMap<String, SubscriptionGroupConfig> found = new TreeMap<>();
        names().forEach(group -> consumerGroups(group).subscriptionGroupTable().forEach(found::putIfAbsent));
        found.keySet().removeIf(SystemNames::isSystemGroup);
        return found;
    }

    /** The body of UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST. */
    record GroupList(List<SubscriptionGroupConfig> groupConfigList) implements Body {}

    /** Creates the consumer groups in each broker group that lacks them. Give RocketMQ one at a time: version 4 takes no list. */
    void addConsumerGroups(Collection<SubscriptionGroupConfig> wanted) {
        for (String group : names()) {
            Set<String> present = consumerGroups(group).subscriptionGroupTable().keySet();
            wanted.stream()
                    .filter(config -> !present.contains(config.groupName()))
                    .gather(Gatherers.windowFixed(GROUPS_PER_REQUEST))
                    .forEach(part -> addConsumerGroups(group, part));
        }
    }

    private void addConsumerGroups(String group, List<SubscriptionGroupConfig> part) {
        Command list = Command.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST)
                .withBody(new GroupList(part).toJson());
        Optional<Set<String>> reached = part.size() > 1 ? calls.changeTogether(group, list) : Optional.empty();
        if (reached.isPresent()) {
            reached.get().forEach(consumerGroups::remove);
            return;
        }
        for (SubscriptionGroupConfig config : part) {
            calls.change(
                            group,
                            Command.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP)
                                    .withBody(config.toJson()),
                            "consumer group " + config.groupName())
                    .forEach(consumerGroups::remove);
        }
    }

    /** A setting of the broker group's leader; empty if it has none of this name. */
    String setting(String group, String key) {
        Map<String, String> all = settings.computeIfAbsent(
                group,
                name -> ClusterCalls.properties(
                        calls.call(name, Command.request(RequestCode.GET_BROKER_CONFIG), "the settings")));
        return Objects.requireNonNullElse(all.get(key), "").strip();
    }

    /** Whether a setting is {@code true} in any broker group. */
    boolean isOn(String key) {
        return names().stream().anyMatch(group -> Boolean.parseBoolean(setting(group, key)));
    }
}
