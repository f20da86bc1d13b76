package io.triadmq.broker.remoting.catalog;

import io.triadmq.broker.cluster.catalog.CatalogConditions;
import io.triadmq.broker.cluster.catalog.CatalogCopier;
import io.triadmq.broker.cluster.catalog.MemberClient;
import io.triadmq.broker.cluster.catalog.PeerStatus;
import io.triadmq.broker.cluster.messaging.nameserver.TopicConfigList;
import io.triadmq.broker.cluster.messaging.nameserver.TopicConfigs;
import io.triadmq.broker.remoting.base.Responses;
import io.triadmq.broker.remoting.base.SettingWarnings;
import io.triadmq.broker.service.catalog.copy.CatalogFailure;
import io.triadmq.broker.service.catalog.copy.MembershipState;
import io.triadmq.broker.service.catalog.copy.PeerCall;
import io.triadmq.broker.service.catalog.owner.DeletionDecisions;
import io.triadmq.broker.service.catalog.owner.LayoutChanger;
import io.triadmq.broker.service.catalog.owner.MemberDecisions;
import io.triadmq.broker.service.catalog.owner.OwnerReconciler;
import io.triadmq.broker.service.catalog.owner.TopicDecisions;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.catalog.Version;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.catalog.CatalogDelivery;
import io.triadmq.protocol.catalog.DroppedTopics;
import io.triadmq.protocol.catalog.FieldChange;
import io.triadmq.protocol.catalog.GroupDeletions;
import io.triadmq.protocol.catalog.TopicUpdate;
import io.triadmq.protocol.catalog.TopicUpdates;
import io.triadmq.protocol.catalog.TrashParts;
import io.triadmq.protocol.cluster.ClusterSetting;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.HeaderFields;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.TopicField;
import io.triadmq.protocol.layout.QueueLayout;
import io.triadmq.protocol.message.NameRules;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes the requests that change the catalog, the cluster-wide metadata. Runs on the leader of the "owner", the one
 * broker group that decides those changes. The other broker groups ("members") forward their clients' requests here.
 * After a change, the owner waits briefly for the members to copy the change, and then answers. Thread-safe; never
 * blocks.
 */
public final class OwnerRequests {

    /** Field that a member adds to a topic's deletion: the id of the topic in its copy. */
    static final String TOPIC_ID = "catalogTopicId";

    /** The kind of CHANGE_ROUTE_RULE that switches the separation of gRPC namespaces. */
    static final String NAMESPACES = "NAMESPACES";

    /**
     * The requests that the owner passes to their ordinary handlers, whose commands {@code OwnedProposals} turns into
     * decisions. The handlers read and then write, so only one request runs at a time.
     */
    private static final Set<Integer> ORDINARY = Set.of(
            RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
            RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST,
            RequestCode.SET_MESSAGE_REQUEST_MODE,
            RequestCode.AUTH_CREATE_USER,
            RequestCode.AUTH_UPDATE_USER,
            TriadCode.ROTATE_PASSWORD,
            TriadCode.DROP_PREVIOUS_PASSWORD,
            RequestCode.AUTH_DELETE_USER,
            RequestCode.AUTH_CREATE_ACL,
            RequestCode.AUTH_UPDATE_ACL,
            RequestCode.AUTH_DELETE_ACL,
            ClusterCode.PUT_ACCOUNTS,
            TriadCode.PUT_QUOTA,
            TriadCode.DELETE_QUOTA);

    /** The requests that can take a user's rights away, or that every node must know before an application relies on them. */
    public static final Set<Integer> REVOKING = Set.of(
            ClusterCode.PUT_ACCOUNTS,
            TriadCode.ROTATE_PASSWORD,
            TriadCode.DROP_PREVIOUS_PASSWORD,
            RequestCode.AUTH_UPDATE_USER,
            RequestCode.AUTH_DELETE_USER,
            RequestCode.AUTH_CREATE_ACL,
            RequestCode.AUTH_UPDATE_ACL,
            RequestCode.AUTH_DELETE_ACL);

    /**
     * How long a request waits for the {@link OwnerReconciler}. The keys of the remaining topics move in the
     * background.
     */
    private static final long RECONCILE_MILLIS = 1_500;

    /**
     * A client's request that a member forwards to the owner.
     *
     * @param group the broker group that received the request
     */
    @SuppressWarnings("ArrayRecordComponent") // The record is only encoded, never compared.
    public record Forward(String group, int code, Map<String, String> fields, byte @Nullable [] body)
            implements PeerCall<Reply> {

        static Forward of(String group, Command request) {
            return new Forward(group, request.code(), fieldsOf(request), request.body());
        }

        @Override
        public Class<Reply> answerType() {
            return Reply.class;
        }
    }

    /** The owner's response. None of these requests has a body in its response. */
    public record Reply(int code, @Nullable String remark, Map<String, String> fields) {

        Command to(Command request) {
            Command response = Command.response(request, code, remark);
            fields.forEach(response::with);
            return response;
        }
    }

    /** The classes that make the owner's decisions. */
    public record Decisions(
            TopicDecisions topics,
            DeletionDecisions deletions,
            MemberDecisions members,
            OwnerReconciler reconciler,
            ConditionalChanges conditional,
            LaneRequests lanes) {}

    /** Executes one kind of request. Blocks, and returns the remark for the response. */
    private interface Change {
        @Nullable
        String run(String group, Command request);
    }

    private final MembershipState membershipState;
    private final Decisions owner;
    private final MemberClient memberClient;
    private final CatalogCopier copier;
    private final CatalogConditions conditions;
    private final boolean authenticate;
    private final Executor pool;
    private final Map<Integer, Change> changes = new HashMap<>();
    private final Map<Integer, RequestHandler> ordinaryHandlers = new ConcurrentHashMap<>();

    /** Completes when the last queued request with an ordinary handler has ended. Guarded by this. */
    private CompletableFuture<?> turn = CompletableFuture.allOf();

    /** @param pool runs the changes, which block */
    public OwnerRequests(
            MembershipState membershipState,
            Decisions owner,
            MemberClient memberClient,
            CatalogCopier copier,
            CatalogConditions conditions,
            boolean authenticate,
            Executor pool) {
        this.membershipState = membershipState;
        this.owner = owner;
        this.memberClient = memberClient;
        this.copier = copier;
        this.conditions = conditions;
        this.authenticate = authenticate;
        this.pool = pool;
        on(RequestCode.UPDATE_AND_CREATE_TOPIC, this::putTopic);
        on(
                ClusterCode.PLACE_TOPIC,
                (group, request) -> putTopic(request.fields().required("brokerName"), request));
        on(RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, this::putTopics);
        on(ClusterCode.CHANGE_TOPIC, (group, request) -> changeTopic(request));
        on(ClusterCode.CHANGE_TOPICS, (group, request) -> changeTopics(request));
        on(
                ClusterCode.CHANGE_LAYOUT,
                (group, request) -> owner.topics()
                        .changeLayout(
                                request.fields().required("topic"),
                                        QueueLayout.parse(request.fields().required("layout")),
                                request.fields().requiredLong("pauseMillis"),
                                        request.fields().booleanOr("drain", false)));
        on(RequestCode.DELETE_TOPIC_IN_BROKER, this::deleteTopic);
        on(ClusterCode.DELETE_CLUSTER_TOPIC, (group, request) -> deleteTopic(null, request));
        on(
                ClusterCode.DELETE_CLUSTER_GROUP,
                (group, request) -> owner.deletions()
                        .deleteGroup(
                                request.fields().required("groupName"),
                                request.fields().booleanOr("cleanOffset", false),
                                request.fields().get(FieldChange.REQUEST_ID)));
        on(
                ClusterCode.FORGET_SUBSCRIPTION,
                (group, request) -> owner.deletions()
                        .forgetSubscriptions(List.of(new DroppedTopics.Item(
                                request.fields().required("group"),
                                request.fields().required("topic")))));
        on(
                ClusterCode.FORGET_SUBSCRIPTIONS,
                (group, request) -> owner.deletions()
                        .forgetSubscriptions(BodyCodec.decode(request.body(), DroppedTopics.class)
                                .droppedTopics()));
        on(
                ClusterCode.DELETE_CLUSTER_GROUPS,
                (group, request) -> owner.deletions()
                        .deleteGroups(
                                BodyCodec.decode(request.body(), GroupDeletions.class)
                                        .groupNames(),
                                request.fields().required(FieldChange.REQUEST_ID)));
        on(ClusterCode.UNDELETE, (group, request) -> undelete(request.fields()));
        on(ClusterCode.CHANGE_ROUTE_RULE, (group, request) -> changeRule(request.fields()));
        on(ClusterCode.MOVE_OWNER, (group, request) -> owner.members().handOver(group));
        on(ClusterCode.FORGET_CATALOG_MEMBER, (group, request) -> {
            owner.members().forget(request.fields().required("brokerName"));
            awaitReconciler();
        });
        changes.put(
                ClusterCode.ADD_MEMBER,
                (group, request) -> owner.members()
                        .add(
                                request.fields().required("brokerName"),
                                request.fields().required("address")));
    }

    private void on(int code, BiConsumer<String, Command> change) {
        changes.put(code, (group, request) -> {
            change.accept(group, request);
            return null;
        });
    }

    private static Map<String, String> fieldsOf(Command command) {
        Map<String, String> fields = new TreeMap<>();
        command.fields().forEach(fields::put);
        return fields;
    }

    boolean executes(int code) {
        return changes.containsKey(code) || ORDINARY.contains(code);
    }

    /** Registers the ordinary handler of a request code. */
    void register(int code, RequestHandler handler) {
        ordinaryHandlers.put(code, handler);
    }

    public CompletableFuture<Reply> answer(Forward call) {
        Command request = Command.request(call.code()).withBody(call.body());
        call.fields().forEach(request::with);
        boolean lanes = owner.lanes().needsAllBrokerGroups(request);
        Runnable delivered = copier.awaitFromNow();
        return execute(call.group(), request)
                .exceptionally(failure -> Responses.of(request, CatalogFailure.outcomeOf(failure)))
                .thenCompose(response -> response.code() == ResponseCode.SUCCESS
                        ? deliver(request, response, lanes)
                        : CompletableFuture.completedFuture(response))
                .whenComplete((response, failure) -> delivered.run())
                .thenApply(response -> new Reply(response.code(), response.remark(), fieldsOf(response)));
    }

    private CompletableFuture<Command> execute(String group, Command request) {
        Change change = changes.get(request.code());
        if (!membershipState.isOwner()) {
            return CompletableFuture.failedFuture(CatalogFailure.retryable(
                    "broker group " + membershipState.group() + " is not ready to own the catalog; see triad status"));
        }
        if (change != null) {
            return CompletableFuture.allOf()
                    .thenApplyAsync(
                            none -> Command.response(request, ResponseCode.SUCCESS, change.run(group, request)), pool);
        }
        if (!ORDINARY.contains(request.code())) {
            return CompletableFuture.failedFuture(
                    RefusedException.invalid("the catalog's owner does not execute request " + request.code()));
        }
        CompletableFuture<Command> response = new CompletableFuture<>();
        CompletableFuture<?> earlier;
        synchronized (this) {
            earlier = turn;
            turn = response;
        }
        var unused = earlier.handle((done, failure) -> true)
                .thenRunAsync(() -> handleOrdinary(request, response::complete), pool)
                .exceptionally(failure -> {
                    response.completeExceptionally(failure);
                    return null;
                });
        return response;
    }

    private void handleOrdinary(Command request, Responder responder) {
        if (owner.lanes().addsLanes(request)) {
            owner.lanes().requireAllReady();
        }
        Objects.requireNonNull(ordinaryHandlers.get(request.code()))
                .handle(NoConnection.INSTANCE, owner.conditional().resolve(request), responder);
    }

    private CompletableFuture<Command> deliver(Command request, Command response, boolean lanes) {

        boolean revokes = REVOKING.contains(request.code());
        boolean everyNode = authenticate && (revokes || request.code() == RequestCode.AUTH_CREATE_USER);
        boolean awaited = request.fields().booleanOr(CatalogDelivery.AWAIT, false);
        Version version = membershipState.version();
        return memberClient
                .deliver(
                        everyNode ? PeerStatus.Depth.EVERY_NODE : PeerStatus.Depth.ROUTED,
                        awaited || everyNode || lanes)
                .thenApply(delivery -> {
                    SortedSet<String> pending = new TreeSet<>(delivery.pending());
                    if (revokes) {
                        conditions.revoked(delivery, version);
                    } else {
                        pending.removeIf(name -> name.contains("/"));
                    }
                    if (lanes && !pending.isEmpty()) {
                        return LaneRequests.notEverywhere(request, pending);
                    }
                    return awaited ? new CatalogDelivery(delivery.reached(), pending).addTo(response) : response;
                });
    }

    private void changeTopic(Command request) {
        String name = request.fields().required("topic");
        TopicUpdate update = BodyCodec.decode(request.body(), TopicUpdate.class);
        FieldChange change = FieldChange.in(request);
        owner.topics()
                .update(
                        name,
                        now -> change == null ? update : ConditionalChanges.resolve(name, now, update, change),
                        List.of(),
                        request.fields().booleanOr("ifAbsent", false));
    }

    private void changeTopics(Command request) {
        TopicUpdates updates = BodyCodec.decode(request.body(), TopicUpdates.class);
        if (updates.topics().size() > TopicUpdates.MAX_TOPICS
                || !updates.topics().stream().allMatch(membershipState::isCatalogTopic)) {
            throw RefusedException.invalid("expected at most " + TopicUpdates.MAX_TOPICS
                    + " topics, and none that is local to a broker group");
        }
        owner.topics()
                .updateAll(updates.topicUpdates().stream()
                        .map(item -> new TopicDecisions.Update(
                                item.topic(),
                                now -> ConditionalChanges.resolve(item.topic(), now, item.update(), item.fields())))
                        .toList());
    }

    private void putTopic(String group, Command request) {
        HeaderFields fields = request.fields();
        TopicConfig config = TopicConfigs.requested(fields);
        String awaitedBy = fields.get(TopicField.AWAITED_BY);
        SettingWarnings.TOPICS.log(config.toJson());
        owner.topics()
                .update(
                        config.topicName(),
                        updateOf(group, config, fields.booleanOr(TopicField.KEEP_ORDER, true)),
                        awaitedBy == null ? List.of() : List.of(awaitedBy.split(";")));
    }

    private static TopicUpdate updateOf(String group, TopicConfig config, boolean keepOrder) {
        return new TopicUpdate(
                Map.of(group, config),
                keepOrder ? TopicUpdate.KeyOrder.IF_ORDERED : TopicUpdate.KeyOrder.NEVER,
                LayoutChanger.DEFAULT_PAUSE_MILLIS,
                /* orderEntry= */ false);
    }

    /** Validates all topics before it changes the first. */
    private void putTopics(String group, Command request) {
        List<TopicConfig> configs =
                BodyCodec.decode(request.body(), TopicConfigList.class).topicConfigList();
        SettingWarnings.TOPICS.log(request.body());
        owner.topics()
                .updateAll(configs.stream()
                        .map(config -> new TopicDecisions.Update(
                                config.topicName(), _ -> updateOf(group, config, /* keepOrder= */ true)))
                        .toList());
    }

    private void deleteTopic(@Nullable String group, Command request) {
        String topic = request.fields().required("topic");
        String problem = NameRules.topicProblem(topic);
        if (problem != null
                || !(membershipState.isCatalogTopic(topic)
                        || SystemTopic.isRetry(topic)
                        || SystemTopic.isDeadLetter(topic))
                || membershipState.isMember(topic)) {
            throw RefusedException.invalid(
                    problem != null ? problem : "The topic[" + topic + "] is conflict with system topic.");
        }
        String seenIds = request.fields().get(FieldChange.TOPIC_IDS);
        OptionalLong toDelete = seenIds == null
                ? OptionalLong.of(request.fields().longOr(TOPIC_ID, 0))
                : owner.conditional().topicToDelete(topic, seenIds);
        toDelete.ifPresent(id -> owner.topics().delete(topic, group, id));
    }

    private void undelete(HeaderFields fields) {
        owner.deletions()
                .undelete(
                        new PeerCall.Trashed(
                                !TrashParts.GROUP.equals(fields.get("kind")),
                                fields.required("name"),
                                fields.requiredLong("id")),
                        fields.required("as"),
                        fields.booleanOr("force", false),
                        fields.booleanOr("dryRun", false));
    }

    private void changeRule(HeaderFields fields) {
        String kind = fields.required("kind");
        String name = fields.required("name");
        String value = fields.get("value");
        if (kind.equals(NAMESPACES)) {
            owner.members().separateNamespaces(Boolean.parseBoolean(value));
        } else if (kind.equals(ClusterSetting.Kind.ORDERED_TOPIC.name())) {
            owner.topics().putOrderEntry(name, value);
        } else if (kind.equals(ClusterSetting.Kind.CLOSED_TOPIC.name())) {
            owner.topics().ban(name, value != null);
        } else if (kind.equals(ClusterSetting.Kind.CLOSED_GROUP.name())) {
            owner.members().ban(name, value != null);
            awaitReconciler();
        } else {
            throw RefusedException.invalid("kind is " + kind + ", expected a write ban or an order entry");
        }
    }

    /**
     * Runs after this broker group has replaced a lost owner: moves the sharding keys away from the members that were
     * declared lost, and delivers the result to the other members.
     */
    CompletableFuture<CatalogDelivery> finishTakeover() {
        return CatalogFailure.succeedsWithin(
                        RECONCILE_MILLIS, owner.reconciler().run())
                .thenCompose(done -> memberClient.deliver(PeerStatus.Depth.ROUTED, /* waitForAll= */ true));
    }

    private void awaitReconciler() {
        CatalogFailure.await(CatalogFailure.succeedsWithin(
                RECONCILE_MILLIS, owner.reconciler().run()));
    }

    /** Creates the topic of a first send. Completes when the members have the topic, or 1 s after the decision. */
    public CompletableFuture<Version> answer(PeerCall.CreateTopic call) {
        return CompletableFuture.runAsync(() -> owner.topics().create(call), pool)
                .thenCompose(created -> memberClient.deliver(PeerStatus.Depth.ROUTED, /* waitForAll= */ false))
                .thenApply(delivery -> membershipState.version());
    }

    /**
     * Applies a member's report. If the member's state has changed, as in a drain, the answer waits up to 1.5 s for the
     * keys to move.
     */
    public CompletableFuture<Version> answer(PeerCall.Report report) {
        boolean same = membershipState.hasState(report.group(), report.member().state());
        return owner.members()
                .applyReport(report)
                .thenCompose(taken -> same
                        ? CompletableFuture.completedFuture(true)
                        : CatalogFailure.succeedsWithin(
                                RECONCILE_MILLIS, owner.reconciler().run()))
                .thenApply(done -> membershipState.version());
    }
}
