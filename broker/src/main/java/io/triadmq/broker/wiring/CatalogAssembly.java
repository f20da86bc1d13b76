package io.triadmq.broker.wiring;

import io.triadmq.broker.cluster.catalog.CatalogChannel;
import io.triadmq.broker.cluster.catalog.CatalogConditions;
import io.triadmq.broker.cluster.catalog.CatalogCopier;
import io.triadmq.broker.cluster.catalog.CatalogLeaderLoop;
import io.triadmq.broker.cluster.catalog.CatalogTicker;
import io.triadmq.broker.cluster.catalog.CatchUp;
import io.triadmq.broker.cluster.catalog.ClusterFounder;
import io.triadmq.broker.cluster.catalog.ClusterJoiner;
import io.triadmq.broker.cluster.catalog.DisplacementPoll;
import io.triadmq.broker.cluster.catalog.FollowerProbe;
import io.triadmq.broker.cluster.catalog.Importer;
import io.triadmq.broker.cluster.catalog.MemberClient;
import io.triadmq.broker.cluster.catalog.OwnerClient;
import io.triadmq.broker.cluster.catalog.PeerLink;
import io.triadmq.broker.cluster.catalog.PeerLookup;
import io.triadmq.broker.cluster.catalog.PeerStatus;
import io.triadmq.broker.cluster.catalog.ReplyRelay;
import io.triadmq.broker.cluster.catalog.RolloutRelay;
import io.triadmq.broker.cluster.catalog.Takeover;
import io.triadmq.broker.cluster.upkeep.groups.GroupReporter;
import io.triadmq.broker.config.AccessConfig;
import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.config.TopicPolicy;
import io.triadmq.broker.remoting.catalog.CatalogHandlers;
import io.triadmq.broker.remoting.catalog.ConditionalChanges;
import io.triadmq.broker.remoting.catalog.LaneRequests;
import io.triadmq.broker.remoting.catalog.OwnerRequests;
import io.triadmq.broker.remoting.catalog.OwnerRouter;
import io.triadmq.broker.service.catalog.copy.CatalogCopy;
import io.triadmq.broker.service.catalog.copy.CatalogWriter;
import io.triadmq.broker.service.catalog.copy.Draft;
import io.triadmq.broker.service.catalog.copy.MembershipState;
import io.triadmq.broker.service.catalog.copy.PeerCall;
import io.triadmq.broker.service.catalog.copy.ReportBuilder;
import io.triadmq.broker.service.catalog.owner.AttributeChecks;
import io.triadmq.broker.service.catalog.owner.DeletionDecisions;
import io.triadmq.broker.service.catalog.owner.LayoutChanger;
import io.triadmq.broker.service.catalog.owner.MemberDecisions;
import io.triadmq.broker.service.catalog.owner.OwnerReconciler;
import io.triadmq.broker.service.catalog.owner.TopicDecisions;
import io.triadmq.broker.service.catalog.setting.AgreedSettings;
import io.triadmq.broker.service.catalog.setting.SharedSettings;
import io.triadmq.broker.service.catalog.topic.TopicCreation;
import io.triadmq.broker.service.catalog.topic.TopicUpdater;
import io.triadmq.broker.service.messaging.group.ReplyDelivery;
import io.triadmq.broker.service.upkeep.drain.DrainState;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.Member;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.threads.BrokerThreads;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.message.SystemTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Assembles the services that share the catalog (the cluster's broker groups, topics, consumer groups and users). One
 * broker group, the owner, decides every change. The others forward requests to it, and copy the result.
 *
 * <p>This class also implements the callbacks through which those services reach the rest of the node.
 */
final class CatalogAssembly implements CatalogCopier.Node, ClusterJoiner.Node, CatalogTicker.Node {

    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(10);

    final PeerLookup lookup;
    final CatchUp catchUp;
    final MemberClient memberClient;
    final ReplyRelay replies;
    final DisplacementPoll displacements;
    final RolloutRelay rollouts;
    final ClusterFounder founder;
    final Importer importer;
    final TopicUpdater topicUpdater;
    final ClusterJoiner joiner;
    final CatalogLeaderLoop leaderLoop;
    final CatalogTicker ticker;
    final OwnerRouter router;
    final CatalogHandlers handlers;

    private final NodeBase node;
    private final ClusterLayer cluster;
    private final ServiceLayer services;
    private final Catalog catalog;
    private final MembershipState membershipState;
    private final DrainState drain;
    private final Supplier<GroupReporter> reporter;
    private final FollowerProbe followerProbe;
    private final OwnerReconciler reconciler;
    private final OwnerClient owner;

    /**
     * Completes when the barriers of all topic changes so far are recorded. A barrier holds the queues' end offsets at
     * a change of the queues, which orderly consumers must reach first. Only the catalog writer's thread replaces this
     * future.
     */
    private volatile CompletableFuture<?> adopted = CompletableFuture.allOf();

    CatalogAssembly(
            NodeBase node,
            ClusterLayer cluster,
            ServiceLayer services,
            DrainState drain,
            Supplier<GroupReporter> reporter) {
        this.node = node;
        this.cluster = cluster;
        this.services = services;
        this.drain = drain;
        this.reporter = reporter;
        ReplicaState state = node.state();
        NodeIdentity identity = node.identity();
        AccessConfig access = node.config().access();
        BrokerThreads threads = node.threads();
        CatalogWriter writer = services.catalog.writer;
        catalog = state.catalog();
        membershipState = services.layouts.membershipState();
        lookup = new PeerLookup(identity, node.clientAddress(), cluster.unsignedRpc, cluster::nameServers);
        catchUp = new CatchUp(
                cluster.requestForwarder::isElectionOverdue,
                () -> access.authenticate() || !catalog.hasOwner() || hasPeers(),
                Environment.current()::nanoTime);
        followerProbe = new FollowerProbe(node.roster(), node.clientAddress(), cluster.followers, threads.timer());
        PeerLink link = new PeerLink(
                identity.group(),
                new CatalogChannel(identity.cluster(), access, cluster.secrets::signingSecret),
                cluster.unsignedRpc,
                node.leadership(),
                threads.pools().queries());
        CatalogCopier copier = new CatalogCopier(
                state.catalog(), state.leadership(), state.featureLevel(), membershipState, writer, link, this);
        memberClient = new MemberClient(catalog, membershipState, link, lookup, copier, this);
        replies = new ReplyRelay(
                memberClient, link, new ReplyDelivery(services.consumers.clients(), services.consumers.membership()));
        displacements = new DisplacementPoll(memberClient, link, services.consuming.rollouts.monitor);
        rollouts = new RolloutRelay(
                memberClient,
                link,
                membershipState,
                node.leadership(),
                services.consumers.membership(),
                services.consuming.rollouts::reported);
        services.consuming.rollouts.afterUpdate(rollouts::update);
        LayoutAssembly.Base layouts = services.layouts;
        founder = new ClusterFounder(
                state.topics(),
                state.groups(),
                catalog,
                membershipState,
                layouts.store(),
                writer,
                this::member,
                services.legacyRules::ofEmptyGroup);
        importer = ImportAssembly.create(node, services, this, link);
        topicUpdater = new TopicUpdater(services.topics);
        joiner = new ClusterJoiner(
                state.topics(),
                state.catalog(),
                cluster.clusterIdentity,
                state::store,
                membershipState,
                writer,
                copier,
                memberClient,
                lookup,
                this,
                importer);

        LayoutChanger layoutChanger =
                new LayoutChanger(catalog, writer, memberClient, node.replica().stateBudget());
        MemberDecisions members = new MemberDecisions(catalog, writer, memberClient);
        reconciler = new OwnerReconciler(
                catalog, membershipState, writer, layoutChanger, members, memberClient, threads.catalogOwner());
        Takeover takeover = new Takeover(catalog, membershipState, writer, memberClient, lookup, this::member);
        ReportBuilder reports = new ReportBuilder(
                state.topics(),
                state.groups(),
                state.offsets(),
                state.catalog(),
                membershipState,
                services.catalog.effects,
                services.consumers.directory(),
                services.catalog.orderedReads::topicIds);
        leaderLoop = new CatalogLeaderLoop(
                state.catalog(),
                state.leadership(),
                state.terms(),
                membershipState,
                new CatalogLeaderLoop.Parts(
                        writer,
                        joiner,
                        importer,
                        memberClient,
                        takeover,
                        services.catalog.checkpoint,
                        reports,
                        reconciler,
                        catchUp),
                this,
                threads.catalogRounds());
        ticker = new CatalogTicker(
                state.catalog(), state.leadership(), catchUp, leaderLoop, memberClient, importer, this);

        owner = new OwnerClient(catalog, membershipState, memberClient, leaderLoop, threads.timer());
        CatalogConditions conditions = new CatalogConditions(
                state.catalog(), state.leadership(), membershipState, memberClient, copier, takeover, leaderLoop);
        OwnerRequests requests = new OwnerRequests(
                membershipState,
                new OwnerRequests.Decisions(
                        new TopicDecisions(
                                catalog, writer, layoutChanger, memberClient, new AttributeChecks(memberClient)),
                        new DeletionDecisions(
                                catalog, state.groups(), membershipState, writer, layoutChanger, memberClient),
                        members,
                        reconciler,
                        new ConditionalChanges(catalog, state.groups(), services.accounts.records(), services.acls),
                        new LaneRequests(catalog, memberClient)),
                memberClient,
                copier,
                conditions,
                access.authenticate(),
                threads.catalogOwner());
        router = new OwnerRouter(
                catalog,
                membershipState,
                new OwnerRouter.Parts(ticker, importer, owner, memberClient, leaderLoop, requests),
                topicUpdater);
        handlers = new CatalogHandlers(
                catalog, membershipState, services.layouts.placements(), link, owner, catchUp.gate(), joiner, importer);

        answerCalls(link, requests, state.featureLevel());
        writer.listen(this::changed);

        services.conditions.watch(conditions::current);
        services.conditions.watch(() -> node.leadership().current().leading() ? reconciler.conditions() : List.of());
    }

    private void answerCalls(PeerLink link, OwnerRequests requests, FeatureLevel level) {
        CatalogServices own = services.catalog;
        link.onLeader(
                PeerCall.Probe.class,
                call -> current()
                        .thenApplyAsync(
                                passed -> own.adoption.answer(call),
                                node.threads().pools().queries()));
        link.onLeader(
                PeerCall.OrderedTopics.class,
                call -> CompletableFuture.completedFuture(
                        own.layoutReports.orderedTopics().toArray(String[]::new)));
        link.onLeader(PeerCall.AllowsLanes.class, _ -> CompletableFuture.completedFuture(level.allows(Feature.LANES)));
        link.onLeader(PeerCall.CheckAttributes.class, call -> {
            services.topics.checkAttributes(call.settings());
            return CompletableFuture.completedFuture(true);
        });
        link.onLeader(PeerCall.PendingKeys.class, own.adoption::answer);
        link.onLeader(PeerCall.Trashed.class, call -> CompletableFuture.completedFuture(own.trash.answer(call)));
        link.onLeader(PeerCall.UndeleteLocal.class, own.trash::answer);
        link.onLeader(PeerCall.Invite.class, call -> joiner.answer(call, founder::inventory));
        link.onLeader(PeerCall.CreateTopic.class, requests::answer);
        link.onLeader(PeerCall.Report.class, requests::answer);
        link.onLeader(OwnerRequests.Forward.class, requests::answer);
    }

    /** Fails on a leader that has been deposed. */
    private CompletableFuture<Void> current() {
        return services.raftRead.await();
    }

    /**
     * Passes a change of these catalog keys on to the barriers, the NameServers and, on the owner, the other broker
     * groups.
     */
    private void changed(Set<String> keys) {
        List<CompletableFuture<?>> adoptions = new ArrayList<>(adopted.isDone() ? List.of() : List.of(adopted));
        keys.stream()
                .filter(key -> key.startsWith(Topic.PREFIX))
                .forEach(key -> adoptions.add(services.catalog.adoption.adopt(key.substring(Topic.PREFIX.length()))));
        adopted = CompletableFuture.allOf(adoptions.toArray(CompletableFuture<?>[]::new))
                .handle((done, failure) -> true);
        cluster.claims.topicsChanged();
        reporter.get().changed();
        if (membershipState.isOwner() && hasPeers()) {
            var unused = memberClient.deliver(PeerStatus.Depth.COPY, /* waitForAll= */ false);
        }
    }

    /** See {@link TopicCreation.Cluster#create}. */
    CompletableFuture<Boolean> createTopic(TopicSettings wanted, int queuesElsewhere) {
        return !membershipState.isCatalogTopic(wanted.name())
                ? CompletableFuture.completedFuture(false)
                : ticker.withOwner(() -> owner.create(wanted, queuesElsewhere).thenApply(created -> true));
    }

    boolean hasPeers() {
        return catalog.hasOwner()
                && catalog.cluster().members().keySet().stream()
                        .anyMatch(group -> !group.equals(membershipState.group()) && membershipState.isMember(group));
    }

    /** Ends a drained broker group's membership. The result says whether it may be switched off. */
    CompletableFuture<Boolean> leave() {
        return !catalog.hasOwner()
                ? CompletableFuture.completedFuture(false)
                : leaderLoop
                        .report()
                        .thenCompose(reported -> reconciler.run())
                        .thenCompose(handedOver ->
                                memberClient.sync(catalog.cluster().owner()))
                        .thenApply(synced -> membershipState.hasState(membershipState.group(), Member.State.DRAINED)
                                && (!membershipState.isOwner()
                                        || catalog.cluster().active().isEmpty()));
    }

    @Override
    public CompletableFuture<List<String>> reach(PeerStatus.Depth depth) {
        CompletableFuture<?> reached = depth == PeerStatus.Depth.COPY ? CompletableFuture.allOf() : current();
        if (depth == PeerStatus.Depth.CURRENT) {
            reached = reached.thenCompose(passed -> leaderLoop.scanIfDue());
        } else if (depth != PeerStatus.Depth.COPY) {
            reached = reached.thenCompose(passed -> adopted)
                    .thenCompose(recorded -> CompletableFuture.allOf(
                            cluster.claims.announce(), reporter.get().flush()));
        }
        return depth == PeerStatus.Depth.EVERY_NODE
                ? reached.thenCombine(
                        followerProbe.lacking(node.replica().log().status().appliedIndex()),
                        (routed, lacking) -> lacking)
                : reached.thenApply(done -> List.of());
    }

    /** Builds this broker group's up-to-date record for the catalog's list of members. */
    @Override
    public Member member() {
        Member known = catalog.hasOwner() ? catalog.cluster().members().get(membershipState.group()) : null;
        // If the catalog lists another store for this broker group, the group has lost its data and started again.
        // Check that now, because the owner will overwrite the listed record with the one returned here.
        cluster.reusedQueues.listedAs(known == null ? 0 : known.store().founded());
        TopicPolicy policy = node.live().topics();
        TopicSettings template = node.state().topics().get(SystemTopic.TEMPLATE);
        return new Member(
                drain.isDrained()
                        ? Member.State.DRAINED
                        : drain.isOrdered() ? Member.State.DRAINING : Member.State.SERVING,
                Member.Ban.NONE,
                node.state().store(),
                followerProbe.addresses(known == null ? List.of() : known.addresses()),
                // The most queues for a topic that a send creates; 0 if sends create no topics.
                !policy.autoCreateTopics() ? 0 : template == null ? policy.defaultQueues() : template.writeQueues());
    }

    @Override
    public CompletableFuture<?> awaitLeader(String address) {
        return cluster.toLeader()
                .invoke(address, Command.request(ClusterCode.AWAIT_CATALOG), LEADER_TIMEOUT)
                .thenCompose(answer -> current());
    }

    @Override
    public String address() {
        return node.clientAddress();
    }

    @Override
    public boolean hasUnreported() {
        return leaderLoop.hasUnreported();
    }

    @Override
    public void addInitialLocalRecords(Draft draft) {
        joiner.addInitialLocalRecords(draft);
    }

    @Override
    public List<String> nameServers() {
        return cluster.discovery.configured();
    }

    @Override
    public boolean isRegistered() {
        return cluster.claims.admissions().accept(cluster.clusterIdentity.claim());
    }

    @Override
    public long logEnd() {
        return node.logEnd();
    }

    /**
     * Builds the catalog of a cluster whose only member is this broker group.
     *
     * @param used false if the broker group may still abandon that cluster to join another one
     */
    @Override
    public CatalogCopy alone(boolean used) {
        return founder.alone(used, node.state().featureLevel().current());
    }

    @Override
    public AgreedSettings agreed() {
        return node.agreed();
    }

    @Override
    public String previousClusterName() {
        return node.config().effective().getOrDefault(SharedSettings.PREVIOUS_CLUSTER_NAME, "");
    }

    OwnerClient owner() {
        return owner;
    }
}
