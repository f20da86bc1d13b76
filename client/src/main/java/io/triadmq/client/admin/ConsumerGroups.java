package io.triadmq.client.admin;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.RequestFailedException;
import io.triadmq.protocol.attribute.GroupAttributes;
import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.ClientConnection;
import io.triadmq.protocol.body.ConsumeStats;
import io.triadmq.protocol.body.KVTable;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.body.RequestModeRequest;
import io.triadmq.protocol.body.ResetOffsetTable;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.body.SubscriptionGroupTable;
import io.triadmq.protocol.catalog.DroppedTopics;
import io.triadmq.protocol.catalog.FieldChange;
import io.triadmq.protocol.catalog.ObjectFields;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.deadletter.BlockingMessage;
import io.triadmq.protocol.deadletter.DeadLetterCode;
import io.triadmq.protocol.deadletter.SkipResult;
import io.triadmq.protocol.internal.PermittedField;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Administers consumer groups: their members, progress and offsets. Every call blocks and throws
 * {@link RequestFailedException} when it fails. Thread-safe.
 */
public final class ConsumerGroups {
    /** The prefix of a node's runtime statistic; the consumer group's name follows it. */
    private static final String FILTERED_OUT = "messagesFilteredOut_";

    private final AdminCalls calls;

    ConsumerGroups(AdminCalls calls) {
        this.calls = calls;
    }

    /** The names of all consumer groups with settings. Every consumer group that has ever consumed has them. */
    public Set<String> names() {
        return names(group -> true);
    }

    /** The names of the consumer groups that are paused at one or more brokers. */
    public Set<String> paused() {
        return names(group -> !group.consumeEnable());
    }

    /**
     * By consumer group, the number of messages that its tags or its SQL92 expression filtered out. Each node counts what
     * it has served since its start, and reports its top 100 consumer groups. A node that does not answer is left out.
     */
    public SortedMap<String, Long> filteredOut() {
        SortedMap<String, Long> sums = new TreeMap<>();
        for (GroupMembers brokers : calls.groups()) {
            for (String address : brokers.addresses().values()) {
                numbersIfAlive(address).forEach((name, value) -> {
                    if (name.startsWith(FILTERED_OUT)) {
                        sums.merge(name.substring(FILTERED_OUT.length()), Long.parseLong(value), Long::sum);
                    }
                });
            }
        }
        return sums;
    }

    private Map<String, String> numbersIfAlive(String address) {
        try {
            Command answer = calls.askNode(
                    address, calls.listing(RequestCode.GET_BROKER_RUNTIME_INFO), "the statistics of " + address);
            return BodyCodec.decode(answer.body(), KVTable.class).table();
        } catch (RequestFailedException e) { // a node that has just died counts nothing
            return Map.of();
        }
    }

    private Set<String> names(Predicate<SubscriptionGroupConfig> wanted) {
        Set<String> names = new TreeSet<>();
        for (Map<String, SubscriptionGroupConfig> all :
                calls.catalog().readEach(this::allAt).values()) {
            all.values().stream()
                    .filter(wanted)
                    .map(SubscriptionGroupConfig::groupName)
                    .forEach(names::add);
        }
        return names;
    }

    /** All settings of the consumer groups that a broker group knows, by name. */
    public SortedMap<String, SubscriptionGroupConfig> settings(String brokerName) {
        calls.requireKnown(List.of(brokerName));
        return allAt(brokerName);
    }

    SortedMap<String, SubscriptionGroupConfig> allAt(String brokerName) {
        Command answer = calls.ask(brokerName, () -> calls.listing(RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG));
        if (!calls.needsSingleReads(answer)) {
            return tableIn(answer, brokerName);
        }
        SortedMap<String, SubscriptionGroupConfig> permitted = new TreeMap<>();
        for (String group : new Users(calls).permittedGroups()) {
            at(brokerName, group).ifPresent(settings -> permitted.put(group, settings));
        }
        return permitted;
    }

    private static SortedMap<String, SubscriptionGroupConfig> tableIn(Command answer, String brokerName) {
        AdminCalls.require(answer, "the consumer groups in group " + brokerName);
        return new TreeMap<>(
                BodyCodec.decode(answer.body(), SubscriptionGroupTable.class).subscriptionGroupTable());
    }

    /** One consumer group's settings, by the broker groups that have it. Needs Get on the consumer group or on the cluster. */
    public SortedMap<String, SubscriptionGroupConfig> settingsOf(String group) {
        SortedMap<String, SubscriptionGroupConfig> present = new TreeMap<>();
        calls.catalog()
                .readEach(brokerName -> find(brokerName, group))
                .forEach((brokerName, found) -> found.ifPresent(settings -> present.put(brokerName, settings)));
        return present;
    }

    /** Reads the list first: Get on the cluster allows only that, and RocketMQ creates a consumer group that is read by name. */
    private Optional<SubscriptionGroupConfig> find(String brokerName, String group) {
        Command list = calls.ask(brokerName, () -> calls.partial(RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG));
        boolean whole =
                list.code() != ResponseCode.NO_PERMISSION && !list.fields().booleanOr(PermittedField.PARTIAL, false);
        return whole ? Optional.ofNullable(tableIn(list, brokerName).get(group)) : at(brokerName, group);
    }

    /**
     * Creates a consumer group at these brokers, or replaces all its settings there. The {@link ClusterCatalog} passes them
     * on. The team stays unless the attributes name one, or an empty one.
     */
    public void put(SubscriptionGroupConfig settings, Collection<String> brokerNames) {
        calls.requireKnown(brokerNames);
        calls.catalog().changeIn(brokerNames, brokerName -> putAt(brokerName, settings));
    }

    /**
     * As {@link #put(SubscriptionGroupConfig, Collection)}, but changes only the settings that differ from {@code known}.
     *
     * @param known the settings that the caller has read; null for a new consumer group
     */
    public void update(
            @Nullable SubscriptionGroupConfig known, SubscriptionGroupConfig wanted, Collection<String> brokerNames) {
        calls.requireKnown(brokerNames);
        calls.catalog().changeIn(brokerNames, brokerName -> changeAt(brokerName, wanted, difference(known, wanted)));
    }

    /** The settings of a consumer group in one broker group; empty if it does not exist there. */
    Optional<SubscriptionGroupConfig> at(String brokerName, String group) {
        Command answer = calls.ask(
                brokerName,
                () -> Command.request(RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG).with("group", group));
        return answer.code() == ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST
                ? Optional.empty()
                : Optional.of(BodyCodec.decode(
                        AdminCalls.require(answer, "consumer group " + group + " in group " + brokerName)
                                .body(),
                        SubscriptionGroupConfig.class));
    }

    /** An older release would store a lane as an ordinary consumer group, which reads everything. */
    private void requireLaneSupport(SubscriptionGroupConfig settings) {
        if (GroupAttributes.LANE_OF.isDefault(settings.attributes())
                && GroupAttributes.LANES.isDefault(settings.attributes())) {
            return;
        }
        calls.catalog()
                .readEach(brokerName -> calls.ask(
                        brokerName,
                        () -> Command.request(TriadCode.CHECK_LANE)
                                .with("group", settings.groupName())
                                .with("lane", "")))
                .forEach((brokerName, answer) -> {
                    if (answer.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
                        throw new RequestFailedException(
                                answer.code(),
                                "broker group " + brokerName
                                        + " does not support lanes, so nothing is changed; upgrade it first");
                    }
                });
    }

    Command putAt(String brokerName, SubscriptionGroupConfig settings) {
        requireLaneSupport(settings);
        return calls.call(brokerName, () -> putting(settings), "group " + settings.groupName());
    }

    private Command changeAt(String brokerName, SubscriptionGroupConfig settings, FieldChange fields) {
        requireLaneSupport(settings);
        return calls.call(brokerName, () -> fields.addTo(putting(settings)), "group " + settings.groupName());
    }

    /**
     * The arguments of {@link #update} for one consumer group.
     *
     * @param known the settings that the caller has read; null for a new consumer group
     */
    public record Update(@Nullable SubscriptionGroupConfig known, SubscriptionGroupConfig wanted) {}

    /**
     * Creates or changes different consumer groups in order, up to the first failure. They share one request if the brokers accept that.
     *
     * @param stored gets each update once it is stored
     */
    public void updateAll(List<Update> updates, Collection<String> brokerNames, Consumer<Update> stored) {
        calls.requireKnown(brokerNames);
        boolean together = updates.size() > 1
                && calls.answersUnknownRequests()
                && updates.stream().map(Update::wanted).noneMatch(ConsumerGroups::declaresLanes)
                && putTogether(updates, brokerNames);
        for (Update each : updates) {
            if (!together) {
                update(each.known(), each.wanted(), brokerNames);
            }
            stored.accept(each);
        }
    }

    /** Such a request can fail after its change is stored, and a repeat would hide that failure. */
    private static boolean declaresLanes(SubscriptionGroupConfig group) {
        return Stream.of(GroupAttributes.LANE_OF.name(), GroupAttributes.LANES.name())
                .anyMatch(name -> group.attributes().containsKey(name)
                        || group.attributes().containsKey("+" + name));
    }

    /** The body of UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST. */
    record GroupList(List<SubscriptionGroupConfig> groupConfigList) implements Body {}

    /** Returns false after a refusal. Single requests then find the refused consumer group. */
    private boolean putTogether(List<Update> updates, Collection<String> brokerNames) {
        Map<String, FieldChange> fields = new TreeMap<>();
        updates.forEach(each -> fields.put(each.wanted().groupName(), difference(each.known(), each.wanted())));
        List<SubscriptionGroupConfig> groups =
                updates.stream().map(Update::wanted).toList();
        Command request = FieldChange.ofAll(fields)
                .addTo(CatalogCalls.awaiting(Command.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST)))
                .withBody(new GroupList(groups).toJson());
        return CatalogCalls.isAccepted(
                () -> calls.catalog()
                        .changeIn(
                                brokerNames,
                                brokerName -> calls.call(brokerName, request::copy, "the consumer groups")),
                "consumer groups " + groups.getFirst().groupName() + " to "
                        + groups.getLast().groupName());
    }

    private static Command putting(SubscriptionGroupConfig settings) {
        return CatalogCalls.awaiting(Command.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP))
                .withBody(settings.toJson());
    }

    private static FieldChange difference(@Nullable SubscriptionGroupConfig before, SubscriptionGroupConfig after) {
        return FieldChange.between(ObjectFields.ofGroup(before), ObjectFields.ofGroup(after));
    }

    /**
     * Sets how a consumer group consumes a topic, for clients that let the brokers assign the queues.
     *
     * @param shared true for POP, where each member leases single messages; false gives each queue to one member
     * @param others the number of other members that share a member's queues; 0 for all
     */
    public void share(String group, String topic, boolean shared, int others) {
        calls.catalog()
                .changeWith(
                        brokerName -> shareAt(brokerName, group, topic, shared, others),
                        "the consume mode of " + group);
    }

    Command shareAt(String brokerName, String group, String topic, boolean shared, int others) {
        RequestModeRequest mode = new RequestModeRequest(group, topic, shared ? "POP" : "PULL", others);
        return calls.call(
                brokerName,
                () -> CatalogCalls.awaiting(Command.request(RequestCode.SET_MESSAGE_REQUEST_MODE))
                        .withBody(mode.toJson()),
                "the consume mode of " + group + " for " + topic);
    }

    /** Creates or changes a consumer group at all brokers. Settings that {@code spec} does not name keep their values. */
    public void put(GroupSpec spec) {
        change(spec.name(), known -> spec);
    }

    /**
     * Changes a group at all brokers, or creates it. A setting that {@code change} leaves as it is keeps its current
     * value, also if somebody changes it meanwhile.
     *
     * @param change gets the group as a broker has it; if that does not know it, as another one has it, or else {@link
     *     GroupSpec#of}
     */
    public void change(String group, UnaryOperator<GroupSpec> change) {
        Map<String, SubscriptionGroupConfig> present = settingsOf(group);
        SubscriptionGroupConfig elsewhere =
                present.values().stream().findFirst().orElse(SubscriptionGroupConfig.defaults(group));
        calls.catalog()
                .changeWith(
                        brokerName -> {
                            SubscriptionGroupConfig known = present.getOrDefault(brokerName, elsewhere);
                            SubscriptionGroupConfig wanted = changed(known, change);
                            return changeAt(brokerName, wanted, difference(known, wanted));
                        },
                        "consumer group " + group);
    }

    /**
     * Makes a change that a person has reviewed. The brokers refuse it if a setting that it changes no longer has its
     * value in {@code seen}, or if the consumer group has been created or deleted since.
     *
     * @param seen from {@link #settingsOf}; null for a new consumer group
     */
    public void putIfUnchanged(@Nullable SubscriptionGroupConfig seen, GroupSpec spec) {
        SubscriptionGroupConfig wanted =
                changed(seen == null ? SubscriptionGroupConfig.defaults(spec.name()) : seen, known -> spec);
        FieldChange fields = difference(seen, wanted).ifStill(ObjectFields.ofGroup(seen));
        calls.catalog().changeWith(brokerName -> changeAt(brokerName, wanted, fields), "consumer group " + spec.name());
    }

    private static SubscriptionGroupConfig changed(SubscriptionGroupConfig known, UnaryOperator<GroupSpec> change) {
        GroupSpec wanted = change.apply(GroupSpec.from(known));
        return new SubscriptionGroupConfig(
                known.groupName(),
                wanted.consumes(),
                known.consumeFromMinEnable(),
                wanted.broadcasts(),
                Objects.requireNonNullElse(wanted.orderly(), known.consumeMessageOrderly()),
                known.retryQueueNums(),
                wanted.retries(),
                known.groupRetryPolicy(),
                known.brokerId(),
                known.whichBrokerWhenConsumeSlowly(),
                known.notifyConsumerIdsChangedEnable(),
                known.groupSysFlag(),
                known.consumeTimeoutMinute(),
                wanted.attributes(known.attributes()));
    }

    /**
     * Deletes a consumer group and its pending retries. See {@link Admin#trash}.
     *
     * @param withOffsets false keeps the offsets, so that a later consumer group of this name continues at them
     */
    public void delete(String group, boolean withOffsets) {
        new GroupRemoval(calls).delete(group, withOffsets);
    }

    /**
     * Deletes consumer groups with their offsets, as {@link #delete} does, if they pass {@link #requireNoMembers} right before. Up to 100
     * share a request. A refused one does not stop the others, but an outage does.
     *
     * @return the failure of each consumer group whose deletion is not confirmed. With the code {@link TriadCode#OUTCOME_UNKNOWN} it may
     *     be deleted, wholly or partly. With any other code it is unchanged.
     */
    public Map<String, RequestFailedException> deleteAll(List<String> groups) {
        return new GroupRemoval(calls).deleteAll(groups);
    }

    /**
     * Makes a consumer group forget one topic, while its members keep reading the others. Its offsets, leases and waiting retries
     * there are deleted, so the topic no longer counts as lag or holds back retention. Dead letters stay. Nothing changes if a member
     * still subscribes to the topic. If a broker group fails or is down, repeat the call later.
     */
    public void dropTopic(String group, String topic) {
        new GroupRemoval(calls).drop(new DroppedTopics.Item(group, topic));
    }

    /** As {@link #dropTopic} for several, which share requests. The result and the failures are as in {@link #deleteAll}. */
    public Map<DroppedTopics.Item, RequestFailedException> dropTopics(List<DroppedTopics.Item> items) {
        return new GroupRemoval(calls).dropAll(items);
    }

    /** Throws the refusal that {@link #dropTopic} would get, and changes nothing. */
    public void checkDropTopic(String group, String topic) {
        new GroupRemoval(calls).checkDrop(new DroppedTopics.Item(group, topic));
    }

    /**
     * Throws if the consumer group has connected members, or if the brokers refuse to tell. Needs Get or Delete on the consumer group;
     * brokers before 0.9.0 accept only Get.
     */
    public void requireNoMembers(String group) {
        RequestFailedException refusal =
                new MemberGuard(calls).check(List.of(group)).get(group);
        if (refusal != null) {
            throw refusal;
        }
    }

    /**
     * A consumer group's connected members, sorted by client id. Empty also if the user may not see them, so guard a change with {@link
     * #requireNoMembers} instead.
     */
    public List<GroupMember> members(String group) {
        Map<String, GroupMember> members = new TreeMap<>();
        Map<String, Command> answers =
                calls.catalog().readEach(brokerName -> calls.ask(brokerName, () -> MemberGuard.lookup(group)));
        for (Command answer : answers.values()) {
            CatalogCalls.ifPermitted(() -> MemberGuard.connectionsIn(answer, group))
                    .ifPresent(connected -> connected
                            .connectionSet()
                            .forEach(client ->
                                    members.putIfAbsent(client.clientId(), member(client, connected.messageModel()))));
        }
        return List.copyOf(members.values());
    }

    /** @param ofGroup the consumer group's model, used if the broker reports none for the client */
    private static GroupMember member(ClientConnection client, MessageModel ofGroup) {
        MessageModel model = client.messageModel() == null ? ofGroup : client.messageModel();
        return new GroupMember(
                client.clientId(),
                client.clientAddr(),
                client.language(),
                model.name(),
                client.subscriptions(),
                client.pops());
    }

    /**
     * A consumer group's progress.
     *
     * @param topic null for all topics in which it has committed offsets or members
     */
    public List<QueueProgress> progress(String group, @Nullable String topic) {
        return progressIn(calls.groups().stream()
                .map(brokers -> askProgress(brokers.brokerName(), group, topic))
                .toList());
    }

    /** As {@link #progress}, but leaves out the {@linkplain ClusterCatalog#offlineGroups broker groups that do not answer}. */
    public List<QueueProgress> availableProgress(String group, @Nullable String topic) {
        return progressIn(calls.catalog()
                .readEach(brokerName -> askProgress(brokerName, group, topic))
                .values());
    }

    private Command askProgress(String brokerName, String group, @Nullable String topic) {
        return calls.call(
                brokerName,
                () -> Command.request(RequestCode.GET_CONSUME_STATS)
                        .with("consumerGroup", group)
                        .with("withLagTime", "true")
                        .with("topic", topic),
                "progress of " + group);
    }

    private static List<QueueProgress> progressIn(Collection<Command> answers) {
        List<QueueProgress> progress = new ArrayList<>();
        for (Command answer : answers) {
            BodyCodec.decode(answer.body(), ConsumeStats.class)
                    .offsetTable()
                    .forEach((queue, offsets) -> progress.add(new QueueProgress(
                            new MessageQueue(queue.topic(), queue.brokerName(), queue.queueId()),
                            offsets.brokerOffset(),
                            offsets.consumerOffset(),
                            offsets.lastTimestamp(),
                            offsets.acknowledgedAhead(),
                            offsets.lagMillis(),
                            offsets.expiredUnread())));
        }
        progress.sort(Comparator.comparing(QueueProgress::queue));
        return progress;
    }

    /**
     * The offset that a reset to this time would give each queue of a topic. Changes nothing.
     *
     * @param millis milliseconds since 1970; {@link Long#MAX_VALUE} is the end
     */
    public Map<MessageQueue, Long> offsetsAt(String topic, long millis) {
        Map<MessageQueue, Long> offsets = new TreeMap<>();
        for (MessageQueue queue : calls.requireRoute(topic).readQueues()) {
            offsets.put(queue, offsetAt(queue, millis));
        }
        return offsets;
    }

    private long offsetAt(MessageQueue queue, long millis) {
        Command answer = calls.call(
                queue.brokerName(),
                () -> Command.request(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP)
                        .with("topic", queue.topic())
                        .with("queueId", queue.queueId())
                        .with("timestamp", millis),
                "offset of " + queue.describe());
        return answer.fields().requiredLong("offset");
    }

    /**
     * Resets a consumer group's offsets to a point in time, whether its members run or not. A reset to a time skips nothing: a queue
     * whose offset is before that time keeps it. A reset to the end skips the backlog, and drops the topic's waiting retries. In each
     * broker group, all queues change or none. Nothing changes unless every broker group has a leader at the start. If a
     * broker group fails later, the error names it and those that are already reset; a retry with the same time completes
     * the reset.
     *
     * @param millis milliseconds since 1970; {@link Long#MAX_VALUE} is the end
     * @return the new offsets
     */
    public Map<MessageQueue, Long> reset(String group, String topic, long millis) {
        return resetAll(group, topic, millis, millis == Long.MAX_VALUE ? Direction.EITHER : Direction.BACK, null);
    }

    /** As {@link #reset}, but it skips nothing even for the end. */
    public Map<MessageQueue, Long> rewind(String group, String topic, long millis) {
        return resetAll(group, topic, millis, Direction.BACK, null);
    }

    /**
     * As {@link #reset}, but it only skips: it gives up the messages before a time, and their waiting retries. A queue that has passed
     * the time keeps its offset.
     *
     * @param brokerName null for all broker groups
     * @return the new offsets of the queues that have moved
     */
    public Map<MessageQueue, Long> skipTo(String group, String topic, long millis, @Nullable String brokerName) {
        return resetAll(group, topic, millis, Direction.FORWARD, brokerName);
    }

    /** What {@link #reset} would do now. Changes nothing. */
    public ResetPlan planReset(String group, String topic, long millis) {
        return new ResetPlans(this, calls).plan(group, topic, millis, /* forwardOnly= */ false, brokerGroupsOf(topic));
    }

    /** What {@link #skipTo} would do now. Changes nothing. */
    public ResetPlan planSkipTo(String group, String topic, long millis, @Nullable String brokerName) {
        List<String> brokerNames = List.copyOf(oneQueueOfEach(topic, brokerName).keySet());
        return new ResetPlans(this, calls).plan(group, topic, millis, /* forwardOnly= */ true, brokerNames);
    }

    /**
     * Counts the retries that wait for their time or in the retry topic, including resent dead letters. A failed message of a POP or
     * gRPC consumer stays in its queue, and counts as lag instead. Leaves out the broker groups that do not answer or cannot count.
     *
     * @param topic null for all topics
     */
    public long waitingRetries(String group, @Nullable String topic) {
        return new ResetPlans(this, calls).waitingRetries(group, topic);
    }

    /** The broker groups that can neither count, drop nor copy waiting retries, because their leaders run an older release. */
    public List<String> brokerGroupsWithoutRetryCounts(String group) {
        return new ResetPlans(this, calls).uncounted(group);
    }

    /**
     * As {@link #reset}, for one queue and to an offset. It keeps all waiting retries.
     *
     * @throws IllegalArgumentException if the offset is negative
     */
    public void resetQueue(String group, MessageQueue queue, long offset) {
        if (offset < 0) {
            throw new IllegalArgumentException("offset is " + offset + ", expected 0 or more");
        }
        calls.call(
                queue.brokerName(),
                () -> Command.request(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET)
                        .with("group", group)
                        .with("topic", queue.topic())
                        .with("queueId", queue.queueId())
                        .with("offset", offset),
                "resetting " + group);
    }

    /** Which way a reset may move a queue. */
    private enum Direction {
        BACK,
        FORWARD,
        EITHER
    }

    /** @param only null for all broker groups */
    private Map<String, MessageQueue> oneQueueOfEach(String topic, @Nullable String only) {
        Map<String, MessageQueue> oneOfEach = new TreeMap<>();
        calls.requireRoute(topic).readQueues().stream()
                .filter(queue -> only == null || queue.brokerName().equals(only))
                .forEach(queue -> oneOfEach.putIfAbsent(queue.brokerName(), queue));
        if (only != null && oneOfEach.isEmpty()) {
            throw new RequestFailedException(
                    ResponseCode.TOPIC_NOT_EXIST,
                    topic + " has no readable queue in broker group " + only + ", so nothing is changed");
        }
        return oneOfEach;
    }

    private Map<MessageQueue, Long> resetAll(
            String group, String topic, long millis, Direction direction, @Nullable String only) {
        Map<String, MessageQueue> oneOfEach = oneQueueOfEach(topic, only);
        oneOfEach.values().forEach(queue -> offsetAt(queue, millis)); // only a leader that has its majority answers
        Map<MessageQueue, Long> offsets = new TreeMap<>();
        Set<String> done = new TreeSet<>();
        for (String brokerName : oneOfEach.keySet()) {
            try {
                offsets.putAll(resetIn(brokerName, group, topic, millis, direction));
            } catch (RequestFailedException e) {
                throw done.isEmpty()
                        ? e
                        : new RequestFailedException(e.code(), e.getMessage() + "; already reset in " + done);
            }
            done.add(brokerName);
        }
        return offsets;
    }

    private Map<MessageQueue, Long> resetIn(
            String brokerName, String group, String topic, long millis, Direction direction) {
        int code = direction == Direction.FORWARD ? TriadCode.SKIP_TO_TIME : RequestCode.INVOKE_BROKER_TO_RESET_OFFSET;
        Command answer = calls.ask(
                brokerName,
                () -> Command.request(code)
                        .with("group", group)
                        .with("topic", topic)
                        .with("timestamp", ResetPlans.timestampOf(millis))
                        .with("isForce", Boolean.toString(direction != Direction.BACK)));
        Map<MessageQueue, Long> offsets = new TreeMap<>();
        if (direction == Direction.FORWARD && answer.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
            for (ResetPlan.Queue queue : new ResetPlans(this, calls)
                    .fromOffsets(group, topic, millis, /* forwardOnly= */ true, brokerName)) {
                resetQueue(group, queue.queue(), queue.after());
                offsets.put(queue.queue(), queue.after());
            }
            return offsets;
        }
        AdminCalls.require(answer, "resetting " + group + " in " + brokerName);
        BodyCodec.decode(answer.body(), ResetOffsetTable.class)
                .offsetTable()
                .forEach((queue, offset) ->
                        offsets.put(new MessageQueue(queue.topic(), queue.brokerName(), queue.queueId()), offset));
        return offsets;
    }

    /**
     * Delivers the messages that one member's filter left out although another member wanted them, as after a rollback. Each affected
     * queue goes back to its first such message, so the later messages of that queue come again too. If a broker group fails, a
     * retry completes the replay.
     *
     * @return the number of messages that were passed over
     */
    public long replayPassedOver(String group, String topic) {
        return changePassedOver(TriadCode.REPLAY_PASSED_OVER, group, topic, "replaying messages for " + group);
    }

    /**
     * Gives up the messages that {@link #replayPassedOver} would deliver. The brokers also stop counting for members that have left.
     *
     * @return the number of messages that were passed over
     */
    public long dismissPassedOver(String group, String topic) {
        return changePassedOver(TriadCode.DISMISS_PASSED_OVER, group, topic, "dismissing messages of " + group);
    }

    /**
     * As {@link #dismissPassedOver}, but spares later messages. The call fails at the first broker group that has passed over a message
     * since {@code before}. That broker group dismisses nothing.
     *
     * @return the number of messages that were passed over
     */
    public long dismissPassedOverBefore(String group, String topic, Instant before) {
        long messages = 0;
        for (String brokerName : brokerGroupsOf(topic)) {
            Command answer = calls.ask(
                    brokerName,
                    () -> Command.request(TriadCode.DISMISS_PASSED_OVER_BEFORE)
                            .with("group", group)
                            .with("topic", topic)
                            .with("before", before.toEpochMilli()));
            messages += AdminCalls.require(answer, "dismissing messages by time in " + brokerName)
                    .fields()
                    .requiredLong("messages");
        }
        return messages;
    }

    private long changePassedOver(int code, String group, String topic, String what) {
        long messages = 0;
        for (String brokerName : brokerGroupsOf(topic)) {
            Command answer = calls.ask(
                    brokerName, () -> Command.request(code).with("group", group).with("topic", topic));
            // RocketMQ's brokers count nothing.
            if (answer.code() != ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
                messages += AdminCalls.require(answer, what).fields().requiredLong("messages");
            }
        }
        return messages;
    }

    private List<String> brokerGroupsOf(String topic) {
        return calls.requireRoute(topic).readQueues().stream()
                .map(MessageQueue::brokerName)
                .distinct()
                .toList();
    }

    /**
     * The messages that have blocked a queue or a key of the consumer group for 15 s or more. The list leaves out the broker groups
     * that do not answer, and RocketMQ's.
     */
    public List<BlockingMessage> blockingMessages(String group) {
        return calls
                .catalog()
                .readEach(brokerName -> calls.ask(
                        brokerName,
                        () -> Command.request(DeadLetterCode.LIST_BLOCKING_MESSAGES)
                                .with("group", group)))
                .values()
                .stream()
                .filter(answer -> answer.code() != ResponseCode.REQUEST_CODE_NOT_SUPPORTED)
                .map(answer -> AdminCalls.require(answer, "the blocking messages of " + group))
                .flatMap(answer -> BodyCodec.decodeList(answer.body(), BlockingMessage.class).stream())
                .toList();
    }

    /**
     * Moves the message that blocks a queue or a key to the consumer group's dead letters. Later messages of its key are then consumed
     * without it. Repeating the call is harmless, also after a failure: it never skips another message.
     *
     * @throws RequestFailedException also if the message blocks nothing, or while a listener call has it
     */
    public SkipResult skip(String group, MessageQueue queue, long offset) {
        Command answer = calls.ask(
                queue.brokerName(),
                () -> Command.request(DeadLetterCode.SKIP_MESSAGE)
                        .with("group", group)
                        .with("topic", queue.topic())
                        .with("queueId", queue.queueId())
                        .with("queueOffset", offset));
        if (answer.code() == ResponseCode.ILLEGAL_OPERATION) {
            throw new RequestFailedException(answer.code(), "nothing was skipped: " + answer.remark());
        }
        return BodyCodec.decode(
                AdminCalls.require(answer, "skipping a message in " + queue.brokerName())
                        .body(),
                SkipResult.class);
    }

    /**
     * Copies the committed offsets and the waiting retries of one consumer group to another, which must have no members. They replace
     * the target's own. Dead letters are not copied.
     *
     * @param topic null for all topics
     */
    public void cloneOffsets(String from, String to, @Nullable String topic) {
        List<GroupMembers> all = calls.groups();
        if (all.isEmpty()) {
            throw new RequestFailedException(
                    RequestFailedException.NO_ANSWER, "cloning offsets: the NameServers know no broker group");
        }
        for (GroupMembers brokers : all) {
            calls.call(
                    brokers.brokerName(),
                    () -> Command.request(RequestCode.CLONE_GROUP_OFFSET)
                            .with("srcGroup", from)
                            .with("destGroup", to)
                            .with("topic", topic),
                    "offsets of " + from);
        }
    }
}
