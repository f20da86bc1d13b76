package io.triadmq.broker.handler;

import io.triadmq.broker.config.AccessConfig;
import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.log.GroupCommand;
import io.triadmq.broker.model.GroupSettings;
import io.triadmq.broker.model.TopicSettings;
import io.triadmq.broker.pop.DeadLetters;
import io.triadmq.broker.pop.PopService;
import io.triadmq.broker.state.ReplicaState;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.command.BadRequestException;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.HeaderFields;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.RequestRouter;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the handlers and says where each runs: on any node, on the leader (followers relay it there), or on the leader
 * once it is certain to be up to date; on the event loop, or on the query threads when it reads from disk.
 */
public final class Handlers {
    /** How often to call {@link #sweep}. */
    public static final long SWEEP_MILLIS = SendDeadlines.SWEEP_MILLIS;

    /** RocketMQ's tools give up soon after; and what is left of a flood of searches must not keep others waiting for minutes. */
    private static final Duration SEARCH_WAIT = Duration.ofSeconds(15);

    private static final Logger LOG = LoggerFactory.getLogger(Handlers.class);

    /**
     * Less than any client waits for the answer (ours 2 s at first, RocketMQ's 5 s). Else a long queue would keep itself
     * alive: all that is executed was given up already, and stands at its end again.
     */
    private static final Duration SEND_BACK_WAIT = Duration.ofSeconds(1);

    private final HandlerParts parts;
    private final ReplicaState state;
    private final Outcomes outcomes;
    private final TopicMaker topics;
    private final Announcement announcement;
    private final GroupMaker groups;
    private final SendDeadlines deadlines;
    private final DeadLetters deadLetters;
    private final PopService pops;
    private final SoughtBack soughtBack = new SoughtBack();
    private final RequestHandler config;
    private final RequestHandler settingsOfLeader;

    public Handlers(HandlerParts parts) {
        this.parts = parts;
        this.state = parts.state();
        this.outcomes = new Outcomes(state.leadership(), parts.handingOver());
        this.topics = new TopicMaker(
                state.topics(), state.groups(), parts.directory(), parts.live()::topics, parts.proposals());
        this.announcement = new Announcement(parts.announceTopics());
        this.groups =
                new GroupMaker(state.groups(), state.leadership(), parts.proposals(), topics, parts.live()::topics);
        this.deadlines = new SendDeadlines(parts.config().sends().outcomeTimeout(), System::nanoTime);
        this.deadLetters = new DeadLetters(parts.proposals(), parts.old(), this::deadLetterTopic);
        this.pops = new PopService(
                state,
                parts.reader(),
                parts.proposals(),
                deadLetters,
                parts.young(),
                parts.waiters(),
                parts.pools().pulls(),
                parts.traffic(),
                parts.logClock()::millis,
                System::nanoTime);
        NodeIdentity identity = parts.config().identity();
        SettingCourier courier =
                new SettingCourier(identity, parts.membership(), parts.config().access());
        this.config = pooled(new ConfigHandler(
                parts.config(),
                parts.changeable(),
                parts.levels(),
                leader(new DelayLevelHandler(parts.proposals(), outcomes)),
                identity.replicated() ? leader(courier) : courier));
        this.settingsOfLeader = courier.receiver(config);
    }

    /** Takes changes of settings that the leader passes on. */
    public RequestHandler settingsOfLeader() {
        return settingsOfLeader;
    }

    private @Nullable TopicSettings deadLetterTopic(String group) {
        String name = SystemTopic.deadLetterTopic(group);
        topics.createIfAbsent(TopicMaker.retryTopic(name, 1));
        return topics.find(name);
    }

    /** Where messages of shared consumption end that cannot be consumed. */
    public DeadLetters deadLetters() {
        return deadLetters;
    }

    /** Answers sends whose time is up; to be called every {@link #SWEEP_MILLIS}. */
    public void sweep() {
        deadlines.sweep();
    }

    /** Goes on with consumers that have waited for shared messages for long enough; to be called some times a second. */
    public void sweepPops() {
        pops.sweep();
    }

    /** No send waits for its outcome; exact once nothing new comes in. */
    public boolean isIdle() {
        return deadlines.isIdle();
    }

    /**
     * Creates the topics and settings that must exist, on a new leader.
     *
     * @return true when all of them exist; else call again
     */
    public boolean createDefaults() {
        List<TopicSettings> wanted =
                DefaultTopics.of(parts.config().identity(), parts.config().topics());
        wanted.forEach(topics::createIfAbsent);
        List<String> groupsWanted = SystemTopic.TOOL_GROUPS.stream()
                .filter(group -> state.groups().get(group) == null)
                .toList();
        groupsWanted.forEach(group -> parts.proposals()
                .propose(new GroupCommand.PutGroup(GroupSettings.defaults(group), true), outcome -> {}));
        if (state.levels().get() == null) {
            String levels = parts.config().delayLevels().format();
            parts.proposals().propose(new GroupCommand.PutDelayLevels(levels, true), outcome -> {});
        }
        return state.levels().get() != null
                && groupsWanted.isEmpty()
                && wanted.stream().allMatch(topic -> topics.find(topic.name()) != null);
    }

    /**
     * Creates the user that the configuration names, on a new leader of a group that has none.
     *
     * @return true when there is a user or none is named; else call again
     */
    public boolean createFirstUser() {
        AccessConfig.Login user = parts.config().access().firstUser();
        return user == null || new UserHandlers(state.settings(), parts.proposals(), outcomes).createFirst(user);
    }

    public RequestRouter router() {
        RequestRouter.Builder router = RequestRouter.builder();
        addMessages(router);
        new PopHandlers(parts, outcomes, topics, checks(), pops, retryFilters()).addTo(router);
        addOffsets(router);
        addGroups(router);
        addTopics(router);
        addNode(router);
        new AdminHandlers(parts, outcomes).addTo(router);
        return router.build();
    }

    private void addMessages(RequestRouter.Builder router) {
        String brokerName = parts.config().identity().group();
        DelayedSends delays = new DelayedSends(parts.logClock().wall(), parts.levels(), brokerName);
        SendHandler send = new SendHandler(
                parts.clients(),
                topics,
                announcement,
                new RetriedSends(state.groups(), state.locks(), parts.logClock()::millis),
                parts.sends(),
                outcomes,
                deadlines,
                parts.config().topics(),
                parts.config().sends(),
                parts.config().transactions(),
                delays,
                parts.traffic(),
                parts.storeHost(),
                new MessageIds(parts.storeHost(), parts.reader(), parts.pools().clients()),
                parts.config().identity().cluster());
        SendBackHandler sendBack = new SendBackHandler(
                parts.reader(),
                state.groups(),
                topics,
                parts.proposals(),
                outcomes,
                parts.live()::topics,
                delays,
                parts.old(),
                parts.traffic(),
                certain(SendBackHandler::absent));
        RequestHandler view =
                pooled(asOfLeader(new ViewMessageHandler(parts.reader(), leader(certain(ViewMessageHandler::absent)))));
        RequestHandler pull = pull();
        RequestHandler reply = new ReplyHandler(
                parts.clients(), parts.membership(), parts.relay(), parts.storeHost(), Clock.systemUTC());
        RequestHandler search = new QueryMessageHandler(
                state.keys(),
                parts.reader(),
                () -> parts.log().status().endPosition(),
                new SearchTurns(() -> new SearchPace(deadlines::isSending, LockSupport::parkNanos), System::nanoTime),
                Clock.systemUTC());
        RequestHandler noting = new HalfSenderNote(state.leadership(), parts.clients(), leader(send));
        router.on(RequestCode.SEND_MESSAGE, noting)
                .on(RequestCode.SEND_MESSAGE_V2, noting)
                .on(RequestCode.SEND_BATCH_MESSAGE, leader(send))
                .on(RequestCode.SEND_REPLY_MESSAGE, reply)
                .on(RequestCode.SEND_REPLY_MESSAGE_V2, reply)
                .on(
                        RequestCode.CONSUMER_SEND_MSG_BACK,
                        leader(new PooledHandler(
                                parts.pools().sendBacks(), sendBack, SEND_BACK_WAIT, System::nanoTime)))
                .on(
                        RequestCode.RECALL_MESSAGE,
                        leader(certain(new RecallHandler(
                                state.topics(), state.timers(), parts.proposals(), outcomes, brokerName))))
                .on(
                        RequestCode.END_TRANSACTION,
                        leader(new EndTransactionHandler(
                                parts.clients(),
                                parts.proposals(),
                                outcomes,
                                parts.config().transactions())))
                .on(TriadCode.MAKE_TOPIC, leader(new MakeTopicHandler(topics, outcomes, announcement)))
                .on(
                        TriadCode.FENCE_PRODUCER,
                        leader(new FenceProducerHandler(state.topics(), parts.proposals(), outcomes)))
                .onQuestion(RequestCode.PULL_MESSAGE, pull)
                .onQuestion(RequestCode.LITE_PULL_MESSAGE, pull)
                .onQuestion(RequestCode.VIEW_MESSAGE_BY_ID, view)
                .onQuestion(
                        RequestCode.QUERY_MESSAGE,
                        new UpToDateHandler(
                                parts.barrier(),
                                new PooledHandler(
                                        parts.pools().searches(), asOfLeader(search), SEARCH_WAIT, System::nanoTime)));
    }

    private void addOffsets(RequestRouter.Builder router) {
        RequestHandler query = new CertainHandler(
                state.leadership(),
                parts.offsets()::settle,
                parts.barrier(),
                parts.pools().clients(),
                new QueryOffsetHandler(state.topics(), state.offsets(), parts.young()));
        RequestHandler begin =
                new FormerOwnerReturns(state.topics(), state.locks(), parts.proposals(), outcomes, query);
        router.onQuestion(RequestCode.QUERY_CONSUMER_OFFSET, new SaverStamp(parts.clients(), leader(begin)))
                .on(RequestCode.UPDATE_CONSUMER_OFFSET, updateOffset())
                .on(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, leader(certain(resetOffset())))
                .onQuestion(
                        RequestCode.GET_MAX_OFFSET,
                        leader(certain(new MaxOffsetHandler(state.topics(), state.index()))))
                .on(RequestCode.GET_MIN_OFFSET, leader(new MinOffsetHandler(state.topics(), state.index())))
                .onQuestion(
                        RequestCode.SEARCH_OFFSET_BY_TIMESTAMP,
                        leader(certain(new SearchOffsetHandler(state.topics(), state.index()))))
                .on(
                        RequestCode.GET_EARLIEST_MSG_STORETIME,
                        leader(pooled(new EarliestTimeHandler(state.topics(), state.index()))))
                .on(
                        RequestCode.LOCK_BATCH_MQ,
                        leader(new LockHandler(
                                state.topics(), state.locks(), parts.offsets()::settle, parts.proposals(), outcomes)))
                .on(
                        RequestCode.UNLOCK_BATCH_MQ,
                        leader(new UnlockHandler(state.topics(), parts.proposals(), outcomes)));
    }

    private void addGroups(RequestRouter.Builder router) {
        router.on(RequestCode.HEART_BEAT, new HeartbeatHandler(parts.clients(), parts.membership(), groups))
                .on(RequestCode.UNREGISTER_CLIENT, new UnregisterHandler(parts.clients(), pops))
                .on(RequestCode.CHECK_CLIENT_CONFIG, new CheckClientHandler(parts.filters()))
                .on(
                        RequestCode.GET_CONSUMER_LIST_BY_GROUP,
                        leader(new ConsumerListHandler(state.leadership(), parts.membership())))
                .on(TriadCode.MEMBERSHIP_REPORT, new MembershipReportHandler(state.leadership(), parts.membership()))
                .on(
                        RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                        command(request -> new GroupCommand.PutGroup(
                                GroupConfigs.checked(BodyCodec.decode(request.body(), SubscriptionGroupConfig.class)),
                                false)))
                .on(
                        RequestCode.DELETE_SUBSCRIPTIONGROUP,
                        leader(new CommandHandler(
                                parts.proposals(),
                                outcomes,
                                Handlers::deleteGroup,
                                parts.offsets()::settle))) // saved after the deletion, they would be its successor's
                .on(RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG, leader(new GroupTableHandler(state.groups())))
                .on(RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG, leader(new GetGroupHandler(state.groups())))
                .on(RequestCode.GET_CONSUMER_CONNECTION_LIST, leader(new ConsumerConnectionsHandler(parts.directory())))
                .on(RequestCode.GET_PRODUCER_CONNECTION_LIST, leader(new ProducerConnectionsHandler(parts.clients())))
                .on(
                        RequestCode.QUERY_TOPICS_BY_CONSUMER,
                        leader(new GroupTopicsHandler(state.topics(), state.offsets(), parts.directory())));
    }

    private void addTopics(RequestRouter.Builder router) {
        String brokerName = parts.config().identity().group();
        CutQueues cut = new CutQueues(state.index(), LOG::warn);
        LongSupplier logHours = () -> parts.live().keep().toHours();
        router.on(
                        RequestCode.UPDATE_AND_CREATE_TOPIC,
                        leader(new PutTopicHandler(topics, parts.proposals(), outcomes, announcement, cut, logHours)))
                .on(
                        RequestCode.UPDATE_AND_CREATE_TOPIC_LIST,
                        leader(new PutTopicListHandler(
                                topics, parts.proposals(), outcomes, announcement, cut, logHours)))
                .on(RequestCode.DELETE_TOPIC_IN_BROKER, command(this::deleteTopic))
                .on(RequestCode.GET_TOPIC_CONFIG, leader(new GetTopicHandler(state.topics())))
                .on(RequestCode.GET_ALL_TOPIC_CONFIG, leader(new TopicTableHandler(state.topics())))
                .on(
                        RequestCode.GET_TOPIC_STATS_INFO,
                        leader(pooled(new TopicStatsHandler(
                                state.topics(), state.index(), parts.traffic().named(), brokerName))))
                .on(
                        RequestCode.QUERY_TOPIC_CONSUME_BY_WHO,
                        leader(new TopicConsumersHandler(state.topics(), state.offsets(), parts.directory())));
    }

    private void addNode(RequestRouter.Builder router) {
        router.on(
                        RequestCode.GET_BROKER_RUNTIME_INFO,
                        pooled(new RuntimeInfoHandler(
                                parts.log(),
                                state.leadership(),
                                parts.traffic(),
                                parts.pools().pulls(),
                                () -> parts.pools().queries().waiting()
                                        + parts.pools().searches().waiting(),
                                parts.waiters(),
                                parts.relay(),
                                state.producers(),
                                state.timers(),
                                parts.subscriptions(),
                                new OldestMessage(
                                        state.topics(),
                                        state.index(),
                                        Clock.systemUTC(),
                                        parts.pools().queries()),
                                System.currentTimeMillis())))
                .on(RequestCode.GET_BROKER_CONFIG, config)
                .on(RequestCode.UPDATE_BROKER_CONFIG, config)
                .on(TriadCode.NODE_STATUS, new NodeStatusHandler(parts.status()))
                .on(TriadCode.TRANSFER_LEADER, leader(new TransferLeaderHandler(parts.handOver())));
    }

    private ConsumeChecks checks() {
        return new ConsumeChecks(state.groups(), groups, parts.live()::topics);
    }

    private RetryFilters retryFilters() {
        return new RetryFilters(
                parts.filters(),
                parts.directory(),
                parts.membership(),
                parts.config().pulls().filterRetries());
    }

    private RequestHandler pull() {
        PullHandler pull = new PullHandler(
                state,
                parts.clients(),
                parts.membership(),
                checks(),
                new PullSelections(parts.filters(), retryFilters()),
                parts.filters(),
                parts.pulls(),
                updateOffset(),
                soughtBack,
                parts.relay(),
                parts.config().pulls(),
                System::nanoTime);
        return new SubscribedPull(parts.clients(), new SubscriptionQuestions(), pull);
    }

    private GroupCommand deleteTopic(Command request) {
        String topic = request.fields().required("topic");
        boolean needed = SystemTopic.isSystem(topic)
                || DefaultTopics.of(parts.config().identity(), parts.config().topics()).stream()
                        .anyMatch(each -> each.name().equals(topic));
        if (needed) {
            throw new BadRequestException("The topic[" + topic + "] is conflict with system topic.");
        }
        return new GroupCommand.DeleteTopic(topic);
    }

    private static GroupCommand deleteGroup(Command request) {
        HeaderFields fields = request.fields();
        boolean withOffsets = fields.booleanOr("cleanOffset", false) || fields.booleanOr("removeOffset", false);
        return new GroupCommand.DeleteGroup(fields.required("groupName"), withOffsets);
    }

    private RequestHandler updateOffset() {
        return new SaverStamp(
                parts.clients(), leader(new UpdateOffsetHandler(state, parts.offsets(), soughtBack, outcomes)));
    }

    private RequestHandler resetOffset() {
        return new ResetOffsetHandler(
                state,
                parts.membership(),
                parts.offsets(),
                outcomes,
                parts.config().identity().group());
    }

    private RequestHandler command(Function<Command, GroupCommand> read) {
        return leader(new CommandHandler(parts.proposals(), outcomes, read));
    }

    private RequestHandler leader(RequestHandler handler) {
        return parts.relay().leaderOnly(handler);
    }

    private RequestHandler asOfLeader(RequestHandler messages) {
        return new LeaderAsStoreHost(state.leadership(), parts.storeHost(), messages);
    }

    private RequestHandler pooled(RequestHandler handler) {
        return new PooledHandler(parts.pools().queries(), handler);
    }

    private RequestHandler certain(RequestHandler handler) {
        return new CertainHandler(
                state.leadership(),
                () -> CompletableFuture.completedFuture(null),
                parts.barrier(),
                parts.pools().clients(),
                handler);
    }
}
