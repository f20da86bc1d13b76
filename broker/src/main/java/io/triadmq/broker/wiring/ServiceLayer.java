package io.triadmq.broker.wiring;

import io.triadmq.broker.config.AccessConfig;
import io.triadmq.broker.config.ClusterKeyFile;
import io.triadmq.broker.config.DevelopmentMode;
import io.triadmq.broker.config.HeapBudget;
import io.triadmq.broker.config.LiveConfig;
import io.triadmq.broker.metrics.TeamReadings;
import io.triadmq.broker.oldformat.LegacyRules;
import io.triadmq.broker.service.access.Accounts;
import io.triadmq.broker.service.access.AclService;
import io.triadmq.broker.service.access.SessionUsers;
import io.triadmq.broker.service.access.UserService;
import io.triadmq.broker.service.access.quota.QuotaLimiter;
import io.triadmq.broker.service.access.quota.QuotaService;
import io.triadmq.broker.service.access.sealing.KeyRing;
import io.triadmq.broker.service.catalog.owner.OwnedProposals;
import io.triadmq.broker.service.catalog.topic.BrokerGroupLimits;
import io.triadmq.broker.service.catalog.topic.GroupSettingsService;
import io.triadmq.broker.service.catalog.topic.RouteAnnouncer;
import io.triadmq.broker.service.catalog.topic.TopicMaker;
import io.triadmq.broker.service.catalog.topic.TopicService;
import io.triadmq.broker.service.messaging.history.FailureNotes;
import io.triadmq.broker.service.messaging.pull.CoalescedCall;
import io.triadmq.broker.service.messaging.pull.OffsetCommitter;
import io.triadmq.broker.service.messaging.query.QueryService;
import io.triadmq.broker.service.messaging.query.SearchPace;
import io.triadmq.broker.service.messaging.query.SearchTurns;
import io.triadmq.broker.service.messaging.stats.TrafficMeter;
import io.triadmq.broker.service.messaging.timer.OldRecords;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.ProposalOutcomes;
import io.triadmq.broker.service.upkeep.condition.Budgets;
import io.triadmq.broker.service.upkeep.condition.NodeConditions;
import io.triadmq.broker.service.upkeep.condition.TeamLookup;
import io.triadmq.broker.service.upkeep.members.LeaderTransfer;
import io.triadmq.broker.service.upkeep.members.LearnerKeyCheck;
import io.triadmq.broker.service.upkeep.members.MembershipService;
import io.triadmq.broker.service.upkeep.members.StopPreparation;
import io.triadmq.broker.service.upkeep.time.ClockService;
import io.triadmq.broker.state.SurvivorMode;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.store.replica.StateBudget;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.metrics.MetricSources;
import io.triadmq.protocol.body.TopicRouteData;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.env.Environment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Assembles the service layer: the messaging rules, which know no frame and no connection. A protocol front calls these. */
final class ServiceLayer {
    private static final Duration RAFT_READ_TIMEOUT = Duration.ofMillis(1500);

    final TrafficMeter traffic = new TrafficMeter();
    final NodeConditions conditions;
    final MetricSources metrics = new MetricSources();
    final Budgets budgets;
    final Consumers consumers;
    final MembershipReactions reactions;
    final LeaderTransfer leaderTransfer;
    final StopPreparation stopPreparation;
    final ClockService clocks;
    final SurvivorMode survivor;
    final CoalescedCall raftRead;
    final CommandProposer proposer;
    final TopicMaker topicMaker;
    final RouteAnnouncer announcer;
    final TopicService topics;
    final GroupSettingsService groupSettings;
    final Accounts accounts;
    final SessionUsers sessionUsers;
    final QuotaLimiter limiter;
    final QuotaService quotas;
    final CatalogServices catalog;
    final LegacyRules legacyRules;
    final UserService users;
    /** Creates the configured first user, which is no operator's change. */
    final UserService firstUser;

    final AclService acls;
    final QueryService queries;
    final SearchTurns searchTurns;
    final FailureNotes failures;
    final MembershipService members;
    final LayoutAssembly.Base layouts;
    final ProducerServices producing;
    final ConsumerServices consuming;

    /** What the services need from other nodes. The cluster layer implements it. */
    interface OtherNodes {
        /** Takes buffered offsets to the new leader after this node has lost leadership. */
        Predicate<ConsumerCommand.SaveOffsets.Offset> offsetCourier();

        /** Saves offsets on whichever node leads, with {@code local} if that is this node. */
        OffsetCommitter onLeader(OffsetCommitter local);

        /** Registers the current topics at the NameServers. Completes soon, and never with an error. */
        CompletableFuture<@Nullable Void> announceTopics();

        /** Whether at least one NameServer answers, and none of those that answer knows a leader. Any thread. */
        default boolean nameServersKnowNoLeader() {
            return false;
        }

        /** Whether a NameServer knows of a topic that was created again, and this node has missed its deletion. */
        default boolean mayHoldReplacedTopic() {
            return false;
        }

        /** Asks the NameServers for the queues of a topic that a broker-side rebalance divides. */
        CompletableFuture<TopicRouteData> routeToAssign(String topic);

        /** Asks the connected followers for the ids of their cluster keys, by node id. */
        default CompletableFuture<Map<String, List<String>>> followerKeys() {
            return CompletableFuture.completedFuture(Map.of());
        }

        /** The zone that a follower has last reported to this leader; empty if it is unknown. */
        default String zoneOf(String followerId) {
            return "";
        }

        /** Asks the followers that are connected to this leader for their status. */
        default CompletableFuture<List<NodeStatus>> followerStatuses() {
            return CompletableFuture.completedFuture(List.of());
        }
    }

    /** The parts that the services of producers and of consumers have in common. */
    record Shared(
            Consumers consumers,
            TopicMaker topicMaker,
            CommandProposer proposer,
            CommandProposer throughOwner,
            CoalescedCall raftRead,
            SurvivorMode survivor,
            OldRecords oldRecords,
            FailureNotes failures,
            TrafficMeter traffic,
            NodeConditions conditions,
            MetricSources metrics,
            QuotaLimiter limiter,
            SessionUsers sessionUsers,
            LayoutAssembly.Base layouts) {}

    ServiceLayer(NodeBase node, Consumers consumers, OtherNodes others) {
        this.consumers = consumers;
        Replica replica = node.replica();
        ReplicaState state = node.state();
        LiveConfig live = node.live();
        conditions = new NodeConditions(
                Environment.current()::nanoTime, new TeamLookup(state.topics(), state.groups())::teamOf);
        metrics.add(new TeamReadings(state.topics(), state.groups(), state.leadership())::read);
        leaderTransfer = new LeaderTransfer(replica.log());
        stopPreparation = new StopPreparation(
                node.identity().group(),
                node.identity().nodeId(),
                declines -> replica.declineLeadership("prepared stop", declines),
                Environment.current()::nanoTime);
        conditions.watch(stopPreparation::conditions);
        raftRead = new CoalescedCall(() -> replica.log().readBarrier(RAFT_READ_TIMEOUT));
        proposer = new CommandProposer(
                replica.proposals(), new ProposalOutcomes(node.leadership(), leaderTransfer::isRunning));
        announcer = new RouteAnnouncer(others::announceTopics);
        topicMaker = new TopicMaker(
                state.topics(), state.groups(), consumers.directory(), live::topics, replica.proposals());
        topics = new TopicService(
                state.topics(),
                state.groups(),
                state.index(),
                state.offsets(),
                state.levels(),
                topicMaker,
                proposer,
                announcer,
                node.config(),
                new BrokerGroupLimits(live::keep, state.featureLevel()));
        OldRecords old = new OldRecords(replica.wholeLog(), live::keep, node.clock());
        AccessConfig access = node.config().access();
        accounts = new Accounts(state.settings(), new KeyRing(ClusterKeyFile.read(access.keyFile())));
        sessionUsers = new SessionUsers(access, accounts);
        limiter = new QuotaLimiter(state.settings(), access.authenticate(), Environment.current()::nanoTime);
        CommandProposer throughOwner = throughOwner(node, /* requested= */ true);
        quotas = new QuotaService(state.settings(), throughOwner);
        survivor = new SurvivorMode(
                node.leadership(),
                () -> others.nameServersKnowNoLeader() && !others.mayHoldReplacedTopic(),
                node.config().store().electionTimeout(),
                Environment.current()::nanoTime,
                () -> {
                    consumers.membership().forgetReports();
                    // Without a leader, a restarted node cannot tell which entries after its last flush are committed.
                    replica.flushSoon();
                });
        reactions = new MembershipReactions(node, consumers, survivor);
        consumers.directory().addListener(reactions);
        layouts = LayoutAssembly.Base.of(node, proposer);
        failures = new FailureNotes(
                state.topics(),
                state.index(),
                replica.reader(),
                replica.failures(),
                proposer,
                node.threads().pools().sendBacks());
        Shared shared = new Shared(
                consumers,
                topicMaker,
                proposer,
                throughOwner,
                raftRead,
                survivor,
                old,
                failures,
                traffic,
                conditions,
                metrics,
                limiter,
                sessionUsers,
                layouts);
        producing = new ProducerServices(node, shared);
        consuming = new ConsumerServices(node, shared, others);
        groupSettings =
                new GroupSettingsService(state.groups(), throughOwner, consuming.offsetServices.offsetBuffer::settle);
        catalog = new CatalogServices(node, shared, topics, consuming, accounts.records());
        legacyRules = new LegacyRules(state.settings(), state.terms(), state.levels());
        users = new UserService(accounts, throughOwner, access.authenticate());
        firstUser = new UserService(accounts, throughOwner(node, /* requested= */ false));
        acls = new AclService(state.settings(), throughOwner, node.identity().cluster());
        members = new MembershipService(
                node.roster(),
                replica.log(),
                node.leadership(),
                state.featureLevel(),
                node.config().access(),
                others::followerStatuses,
                new LearnerKeyCheck(accounts.records()::keysInUse, others::followerKeys),
                leaderTransfer::during);
        searchTurns = new SearchTurns(
                () -> new SearchPace(producing.deadlines::isSending, Environment.current()::park),
                Environment.current()::nanoTime);
        queries = new QueryService(
                state.keys(),
                replica.lookup(),
                replica.waitingLookup(),
                () -> replica.log().status().endPosition(),
                searchTurns,
                node.clock());
        clocks = new ClockService(
                replica,
                replica.state().leadership(),
                node.identity(),
                DevelopmentMode.isOn(node.config()),
                live::keep,
                () -> {
                    var unused = leaderTransfer.start("");
                });
        conditions.watch(clocks::conditions);
        conditions.watch(() -> Stream.ofNullable(node.tooFewCopies())
                .map(why -> ConditionKind.TOO_FEW_COPIES.of(
                        node.identity().group(),
                        "sends are refused, because " + why,
                        "add voters, or lower that setting"))
                .toList());
        replica.addAppliedListener(consuming.readServices.waiters);
        budgets =
                new Budgets(node.identity().nodeId(), HeapBudget.plan(node.config()), Environment.current()::nanoTime);
        conditions.watch(budgets::conditions);
        Stream.of(consuming.readServices.waiters.budget(), consuming.popServices.popProcessor.waitingPops())
                .forEach(budget -> budgets.watch(budget, Budgets.FEWER_POLLS));
        budgets.watch(producing.halves.budget(), "resolve the open transactions, or give all nodes more heap");
        budgets.watch(consuming.popServices.popProcessor.unanswered(), Budgets.MORE_MEMORY);
        budgets.watch(
                consuming.popServices.leaseLimit.budget(),
                "repair the consumers that do not acknowledge, or give all nodes more heap");
        budgets.watch(consumers.clients().budget(), "stop unused consumers, or give the node more heap");
        replica.stateBudget()
                .all()
                .forEach(budget -> budgets.watch(budget, StateBudget.advice(budget) + ", or give all nodes more heap"));
    }

    private CommandProposer throughOwner(NodeBase node, boolean requested) {
        return new CommandProposer(
                new OwnedProposals(
                        node.replica().stateBudget(),
                        node.state().catalog(),
                        node.state().groups(),
                        () -> catalog.writer,
                        requested),
                proposer.outcomes());
    }
}
