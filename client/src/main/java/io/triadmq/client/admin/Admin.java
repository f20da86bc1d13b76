package io.triadmq.client.admin;

import io.triadmq.client.Credentials;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.Tls;
import io.triadmq.client.route.NameServers;
import io.triadmq.client.route.OrderConf;
import io.triadmq.client.route.TopicRoute;
import io.triadmq.protocol.body.AllProducers;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.BrokerStats;
import io.triadmq.protocol.body.ConsumerList;
import io.triadmq.protocol.body.GroupList;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.body.TopicList;
import io.triadmq.protocol.body.TopicRouteData;
import io.triadmq.protocol.body.TopicStatsTable;
import io.triadmq.protocol.catalog.TopicUpdate;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.OffsetField;
import io.triadmq.protocol.env.Environment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Administers a cluster's topics, consumer groups, users and nodes. Every call blocks up to the timeout and throws
 * {@link RequestFailedException} when it fails; all may be repeated. Thread-safe.
 *
 * <p>The cluster's shared metadata is its {@linkplain ClusterCatalog catalog}. One broker group, the <i>owner</i>,
 * decides all its changes, so a change needs only that one. NameServers learn of it within about a second. A topic's
 * <i>order entry</i> is its fixed queue list in {@link KeyValues#ORDERED_TOPICS}.
 *
 * <p>{@code putTopic} makes a change at once, even one that hides messages. {@code planTopic(TopicChange)} first
 * returns a {@code TopicPlan}, with the settings before and after, the keys that move, the messages that would be
 * hidden, and the {@code refusals()}. Its {@code apply(accepted)} makes the change in all broker groups or in none, and
 * refuses a problem that is not in {@code accepted}. {@link #planTopicDeletion} previews a deletion.
 */
public final class Admin implements AutoCloseable {
    private static final long POLL_NANOS = 100_000_000;

    private final AdminCalls calls;
    private final TopicSettings topicSettings;

    private final ConsumerGroups consumerGroups;
    private final Messages messages;
    private final DeadLetters deadLetters;
    private final Nodes nodes;
    private final BrokerMembers members;
    private final Users users;
    private final Quotas quotas;
    private final KeyValues keyValues;
    private final LiveConsumers liveConsumers;

    /**
     * Uses the NameServers in the system property {@code rocketmq.namesrv.addr}, or else in the variable {@code
     * NAMESRV_ADDR}.
     *
     * @param timeout of each call
     * @throws IllegalArgumentException if the NameServer list is empty or malformed, or the TLS settings are unusable
     */
    public Admin(Duration timeout) {
        this(NameServers.fromEnvironment(), timeout);
    }

    /**
     * Creates a client with the credentials and TLS settings of the environment.
     *
     * @param nameServers {@code host:port}, several separated by {@code ;}
     * @param timeout of each call
     * @throws IllegalArgumentException if the NameServer list is empty or malformed, or the TLS settings are unusable
     */
    public Admin(String nameServers, Duration timeout) {
        this(nameServers, timeout, Credentials.fromEnvironment());
    }

    /**
     * Creates a client with the TLS settings of the environment.
     *
     * @param nameServers {@code host:port}, several separated by {@code ;}
     * @param timeout of each call
     * @param credentials sign every request; null: requests are not signed
     * @throws IllegalArgumentException if the NameServer list is empty or malformed, or the TLS settings are unusable
     */
    public Admin(String nameServers, Duration timeout, @Nullable Credentials credentials) {
        this(nameServers, timeout, credentials, Tls.fromEnvironment());
    }

    /**
     * As {@link #Admin(String, Duration, Credentials)}, with TLS settings other than those of the environment.
     *
     * @throws IllegalArgumentException if the NameServer list is empty or malformed, or the TLS settings are unusable
     */
    public Admin(String nameServers, Duration timeout, @Nullable Credentials credentials, Tls tls) {
        this.calls = new AdminCalls(nameServers, timeout, credentials, tls);
        this.topicSettings = new TopicSettings(calls);
        this.consumerGroups = new ConsumerGroups(calls);

        this.messages = new Messages(calls);
        this.deadLetters = new DeadLetters(this, calls);
        this.nodes = new Nodes(calls);
        this.members = new BrokerMembers(calls);
        this.users = new Users(calls);
        this.quotas = new Quotas(calls);
        this.keyValues = new KeyValues(calls);
        this.liveConsumers = new LiveConsumers(calls);
    }

    /** All broker groups, by name. */
    public List<GroupMembers> groups() {
        return calls.groups();
    }

    /** Consumer groups: their settings, members and progress. */
    public ConsumerGroups consumerGroups() {
        return consumerGroups;
    }

    /** Finds and shows messages. */
    public Messages messages() {
        return messages;
    }

    /** Explains what has happened to the messages of a key. */
    public Stories stories() {
        return new Stories(this, calls);
    }

    /** The dead letters of consumer groups. */
    public DeadLetters deadLetters() {
        return deadLetters;
    }

    /** Transactional messages that are open, waiting or parked. */
    public Transactions transactions() {
        return new Transactions(calls);
    }

    /** Delayed messages and retries that are not delivered yet. */
    public ScheduledMessages scheduled() {
        return new ScheduledMessages(calls);
    }

    /** The record of who changed what. */
    public AuditLog audit() {
        return new AuditLog(calls);
    }

    /** The statistics and settings of single nodes. */
    public Nodes nodes() {
        return nodes;
    }

    /** The members of broker groups: lists, adds and removes them. */
    public BrokerMembers brokerMembers() {
        return members;
    }

    /** The topics of broker groups that are down, and the broker groups that have yet to get a change. */
    public ClusterCatalog catalog() {
        return new ClusterCatalog(calls);
    }

    /** Deleted topics and consumer groups: lists, undeletes and purges them. */
    public ClusterTrash trash() {
        return new ClusterTrash(calls);
    }

    /** Moves a topic's keys to other queues or broker groups, in order. */
    public Layouts layouts() {
        return new Layouts(calls);
    }

    /** Adding, draining and forgetting broker groups. */
    public BrokerGroups brokerGroups() {
        return new BrokerGroups(calls);
    }

    /** Users and their rights, for brokers with authentication. */
    public Users users() {
        return users;
    }

    /** What this client's user may see. */
    public Permissions permissions() {
        return new Permissions(calls);
    }

    /** Rate limits of users and topics. */
    public Quotas quotas() {
        return quotas;
    }

    /** The NameServers' key-value store. */
    public KeyValues keyValues() {
        return keyValues;
    }

    /** The running consumers. */
    public LiveConsumers liveConsumers() {
        return liveConsumers;
    }

    /**
     * Creates a topic in every running broker group, or changes it. An existing topic keeps the settings that {@code
     * spec} leaves out. While all of an existing topic's broker groups are down, it is only changed there.
     */
    public void putTopic(TopicSpec spec) {
        awaitAnyGroup();
        Map<String, Boolean> running = calls.catalog()
                .readEach(name -> topicSettings.get(spec.name(), name).isPresent());
        Set<String> targets = new TreeSet<>(catalog().offline(spec.name()).keySet());
        if (targets.isEmpty() || running.containsValue(true)) {
            targets.addAll(running.keySet());
        }
        if (targets.isEmpty()) {
            throw new RequestFailedException(
                    RequestFailedException.NO_ANSWER,
                    "creating topic " + spec.name() + ": the NameServers know no broker group");
        }
        putTopic(spec, targets);
    }

    /**
     * Creates a topic in every running broker group, and waits for its route. An existing topic stays as it is, even if its broker
     * groups are down.
     *
     * @return the topic's actual settings by broker group
     */
    public SortedMap<String, TopicConfig> createTopicIfAbsent(TopicSpec spec) {
        awaitAnyGroup();
        SortedMap<String, TopicConfig> existing = catalog().placement(spec.name());
        if (!existing.isEmpty()) {
            return existing;
        }
        Set<String> running = calls.catalog()
                .readEach(name -> topicSettings.get(spec.name(), name))
                .keySet();
        if (!running.isEmpty()) {
            planTopic(TopicChange.of(spec, running).withOrderEntry(Boolean.TRUE.equals(spec.ordered())))
                    .applyIfAbsent();
        }
        SortedMap<String, TopicConfig> created = catalog().placement(spec.name());
        if (created.isEmpty()) {
            throw new RequestFailedException(
                    RequestFailedException.NO_ANSWER,
                    "creating topic " + spec.name() + ": no broker group has confirmed it");
        }
        awaitRoute(spec.name(), created.keySet());
        return created;
    }

    /** A broker group that has just started registers a moment later. */
    private void awaitAnyGroup() {
        long deadline = Environment.current().nanoTime() + calls.timeout().toNanos();
        while (calls.groups().isEmpty()
                && Environment.current().nanoTime() - deadline < 0
                && !Thread.currentThread().isInterrupted()) {
            Environment.current().park(POLL_NANOS);
        }
    }

    /**
     * Creates a topic in these groups, or changes it there. An existing topic keeps the settings that {@code spec}
     * leaves out. A broker group that gets a topic which others have also gets the topic's consumer groups, which start
     * with its first message. The ordered mark and the attributes are copied too, unless {@code spec} names them. A
     * broker group that has the topic may be down. While all of those are down, no other one gets the topic. For a
     * topic that {@linkplain Layouts#isOrdered is ordered}, the brokers keep each key's order or refuse the change.
     */
    public void putTopic(TopicSpec spec, Collection<String> brokerNames) {
        put(TopicChange.of(spec, brokerNames).withKeyOrder(TopicUpdate.KeyOrder.IF_ORDERED, null));
    }

    /** As {@link #putTopic(TopicSpec, Collection)}, but newer messages may overtake older ones with the same sharding key. */
    public void putTopicUnordered(TopicSpec spec, Collection<String> brokerNames) {
        put(TopicChange.of(spec, brokerNames).withKeyOrder(TopicUpdate.KeyOrder.NEVER, null));
    }

    private void put(TopicChange change) {
        planTopic(change).apply(EnumSet.of(TopicPlan.Problem.HIDES_QUEUES, TopicPlan.Problem.UNREADABLE_QUEUES));
    }

    /** Finds out what a change would do. Unlike {@link #putTopic}, the plan refuses to hide messages unless the caller accepts that. */
    public TopicPlan planTopic(TopicChange change) {
        return new TopicPlan(this, calls, change);
    }

    /** A topic's entry in {@link KeyValues#ORDERED_TOPICS}; {@code OrderConf.NONE} if it has no entry or no route. */
    public OrderConf orderEntry(String topic) {
        return topicSettings.orderEntry(topic);
    }

    /** A topic's settings in one broker group; empty if that has no such topic. */
    public Optional<TopicConfig> topicSettings(String topic, String brokerName) {
        calls.requireKnown(List.of(brokerName));
        return topicSettings.get(topic, brokerName);
    }

    /** All topics of a broker group by name, including the system topics. */
    public SortedMap<String, TopicConfig> topicSettings(String brokerName) {
        calls.requireKnown(List.of(brokerName));
        return topicSettings.all(brokerName);
    }

    /** Reads the teams of all topics and consumer groups. {@link TopicSpec#withTeam} and {@link GroupSpec#withTeam} set them. */
    public Teams teams() {
        return Teams.read(calls);
    }

    /**
     * Waits until the NameServers' routes show a topic's queues in these broker groups. Skips broker groups that are
     * down.
     *
     * @throws RequestFailedException if a broker group lacks the topic, or its queues do not appear within 10 s
     */
    public void awaitRoute(String topic, Collection<String> brokerNames) {
        Set<String> running = new TreeSet<>(brokerNames);
        if (!calls.catalog().registered().containsAll(running)
                || running.stream().anyMatch(calls.catalog()::isSilent)) {
            running.removeAll(catalog().offline(topic).keySet());
            calls.requireKnown(running);
        }
        running.forEach(brokerName -> topicSettings.awaitRoute(topic, brokerName));
    }

    /** A topic's route; empty if the NameServers do not know the topic. */
    public Optional<TopicRouteData> route(String topic) {
        return topicSettings.route(topic);
    }

    /** A topic's route at each NameServer that answers. */
    public List<TopicRouteData> routes(String topic) {
        return topicSettings.routes(topic);
    }

    /** What {@link #deleteTopic} would delete; empty if there is no such topic. */
    public Optional<TopicDeletion> planTopicDeletion(String topic) {
        List<String> all = List.copyOf(catalog().placement(topic).keySet());
        if (all.isEmpty()) {
            return Optional.empty();
        }
        Set<String> offline = catalog().offline(topic).keySet();
        List<String> running =
                all.stream().filter(group -> !offline.contains(group)).toList();
        long messages = content(topic, running).stream()
                .mapToLong(queue -> queue.endOffset() - queue.beginOffset())
                .sum();
        return Optional.of(new TopicDeletion(
                all,
                offline,
                messages,
                transactions().anyPendingIn(topic, running),
                catalog().idsOf(topic)));
    }

    /** Deletes a topic with its messages and its order entry in every group, also in those that are down. See {@link #trash}. */
    public void deleteTopic(String topic) {
        delete(topic, Set.of());
    }

    /** As {@link #deleteTopic(String)}, but never deletes a topic that was created after the plan was made. */
    public void deleteTopic(String topic, TopicDeletion plan) {
        delete(topic, plan.ids());
    }

    private void delete(String topic, Set<String> ids) {
        // Brokers with a trash remove the entry themselves. Elsewhere a later topic of this name would inherit it.
        boolean leavesEntry = !trash().accepts(topic)
                && (!orderEntry(topic).equals(OrderConf.NONE)
                        || !catalog().offline(topic).isEmpty());
        topicSettings.delete(topic, ids);
        if (leavesEntry) {
            keyValues.delete(KeyValues.ORDERED_TOPICS, topic);
        }
    }

    /** Names of all topics, including those of the system and of broker groups that are down. */
    public Set<String> topics() {
        Command answer = calls.askNameServer(
                () -> Command.request(RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER), "the list of topics");
        Set<String> names =
                new TreeSet<>(BodyCodec.decode(answer.body(), TopicList.class).topicList());
        catalog().offlineTopics().values().forEach(topics -> names.addAll(topics.keySet()));
        if (calls.listsOnlyPermitted()) {
            permissions().retainListed(names);
        }
        return names;
    }

    /** A topic's queues; empty if the NameServers do not know the topic. The result is not cached. */
    public Optional<TopicLayout> topic(String topic) {
        calls.forgetIfUnknown(topic);
        Optional<TopicRoute> route = calls.route(topic);
        return route.map(found -> {
            Set<String> names = new TreeSet<>();
            found.readQueues().forEach(queue -> names.add(queue.brokerName()));
            found.writeQueues().forEach(queue -> names.add(queue.brokerName()));
            List<GroupMembers> groups = groups().stream()
                    .filter(group -> names.contains(group.brokerName()))
                    .toList();
            // An ordered topic's entry may name broker groups that are not registered.
            List<MessageQueue> writeQueues = found.writeQueues().stream()
                    .filter(queue -> hasKnownNodes(queue.brokerName()))
                    .toList();
            return new TopicLayout(topic, writeQueues, found.readQueues(), groups);
        });
    }

    private boolean hasKnownNodes(String brokerName) {
        return !calls.runtime().routes().group(brokerName).members().isEmpty();
    }

    /** The offset range of each queue of a topic. */
    public List<QueueContent> content(String topic) {
        return content(topic, calls.requireRoute(topic).groups());
    }

    /** The offset range of each queue of a topic in these broker groups. */
    public List<QueueContent> content(String topic, Collection<String> brokerNames) {
        List<QueueContent> content = new ArrayList<>();
        for (String brokerName : brokerNames) {
            if (!hasKnownNodes(brokerName)) {
                continue; // only an ordered topic's entry names it
            }
            Command answer = calls.call(
                    brokerName,
                    () -> Command.request(RequestCode.GET_TOPIC_STATS_INFO).with("topic", topic),
                    "the queue offsets of " + topic);
            BodyCodec.decode(answer.body(), TopicStatsTable.class)
                    .offsetTable()
                    .forEach((queue, offsets) -> content.add(new QueueContent(
                            new MessageQueue(topic, brokerName, queue.queueId()),
                            offsets.minOffset(),
                            offsets.maxOffset(),
                            offsets.lastUpdateTimestamp())));
        }
        content.sort(Comparator.comparing(QueueContent::queue));
        return content;
    }

    /**
     * A consumer group's progress.
     *
     * @param topic null for all topics in which it has committed offsets or members
     */
    public List<QueueProgress> progress(String consumerGroup, @Nullable String topic) {
        return consumerGroups.progress(consumerGroup, topic);
    }

    /** The client ids of a consumer group's connected members. */
    public Set<String> members(String consumerGroup) {
        Set<String> members = new TreeSet<>();
        for (GroupMembers group : groups()) {
            Command answer = calls.ask(
                    group.brokerName(),
                    () -> Command.request(RequestCode.GET_CONSUMER_LIST_BY_GROUP)
                            .with("consumerGroup", consumerGroup));
            if (answer.code() == ResponseCode.SUCCESS) {
                members.addAll(
                        BodyCodec.decode(answer.body(), ConsumerList.class).consumerIdList());
            }
        }
        return members;
    }

    /** Moves a consumer group's committed offsets, backwards or forwards. Its members must not be running. */
    public void setOffsets(String consumerGroup, Map<MessageQueue, Long> nextOffsets) {
        calls.requireKnown(nextOffsets.keySet().stream()
                .map(MessageQueue::brokerName)
                .distinct()
                .toList());
        List<AdminCalls.Call> changes = new ArrayList<>();
        nextOffsets.forEach((queue, offset) -> changes.add(new AdminCalls.Call(
                queue.brokerName(),
                () -> Command.request(RequestCode.UPDATE_CONSUMER_OFFSET)
                        .with("consumerGroup", consumerGroup)
                        .with("topic", queue.topic())
                        .with("queueId", queue.queueId())
                        .with("commitOffset", offset)
                        .with(OffsetField.RESET, "true"),
                "offset of " + queue.describe())));
        calls.callAll(changes);
    }

    /** The connected producers, sorted by producer group and client id. */
    public List<ConnectedProducer> producers() {
        Set<ConnectedProducer> producers = new LinkedHashSet<>();
        for (GroupMembers group : groups()) {
            Command answer = calls.call(
                    group.brokerName(), () -> Command.request(RequestCode.GET_ALL_PRODUCER_INFO), "the producers");
            BodyCodec.decode(answer.body(), AllProducers.class)
                    .data()
                    .forEach((name, members) -> members.forEach(member -> producers.add(new ConnectedProducer(
                            name, member.clientId(), member.remoteIP().replace("/", ""), member.language()))));
        }
        return producers.stream()
                .sorted(Comparator.comparing(ConnectedProducer::group).thenComparing(ConnectedProducer::clientId))
                .toList();
    }

    /**
     * A topic's throughput.
     *
     * @param consumerGroup counts the messages that this consumer group consumes; null counts the sent ones
     */
    public Traffic traffic(String topic, @Nullable String consumerGroup) {
        Traffic sum = Traffic.NONE;
        for (GroupMembers group : groups()) {
            Command answer = calls.ask(
                    group.brokerName(),
                    () -> calls.listing(RequestCode.VIEW_BROKER_STATS_DATA)
                            .with("statsName", consumerGroup == null ? "TOPIC_PUT_NUMS" : "GROUP_GET_NUMS")
                            .with("statsKey", consumerGroup == null ? topic : topic + "@" + consumerGroup));
            if (answer.code() == ResponseCode.SUCCESS) {
                BrokerStats stats = BodyCodec.decode(answer.body(), BrokerStats.class);
                sum = sum.and(
                        new Traffic(stats.statsMinute().tps(), stats.statsDay().sum()));
            }
        }
        return sum;
    }

    /** Names of the consumer groups that consume a topic now, or have. */
    public Set<String> consumersOf(String topic) {
        Set<String> names = new TreeSet<>();
        for (GroupMembers group : groups()) {
            Command answer = calls.call(
                    group.brokerName(),
                    () -> Command.request(RequestCode.QUERY_TOPIC_CONSUME_BY_WHO)
                            .with("topic", topic),
                    "the consumer groups of " + topic);
            names.addAll(BodyCodec.decode(answer.body(), GroupList.class).groupList());
        }
        return names;
    }

    /** The status of one node. */
    public NodeStatus nodeStatus(String address) {
        Command answer = calls.askNode(address, Command.request(TriadCode.NODE_STATUS), "status of " + address);
        byte[] body = answer.body();
        if (body == null) {
            throw new RequestFailedException(answer.code(), address + " answered without a status");
        }
        return NodeStatus.fromJson(body);
    }

    /**
     * Transfers a broker group's leadership.
     *
     * @param nodeId for example {@code n1}; null chooses the best node
     * @throws RequestFailedException if the leader refuses, or gives no definite answer in time; the message says which
     */
    public void transferLeader(String brokerName, @Nullable String nodeId) {
        calls.requireKnown(List.of(brokerName));
        Command answer;
        try {
            answer = calls.ask(
                    brokerName, () -> Command.request(TriadCode.TRANSFER_LEADER).with("target", nodeId));
        } catch (RequestFailedException e) {
            // A node may have got the request, and may yet act on it.
            RequestFailedException unknown = new RequestFailedException(
                    e.code(),
                    "the outcome is unknown: the leadership of " + brokerName + " may have moved, or may still move ("
                            + e.getMessage() + "); see the leader with: triad status");
            unknown.initCause(e.getCause());
            throw unknown;
        }
        AdminCalls.require(answer, "handing over leadership of " + brokerName);
    }

    /** Closes the connections, which all parts of this client share. */
    @Override
    public void close() {
        calls.close();
    }
}
