package io.triadmq.broker.wiring;

import io.triadmq.broker.cluster.catalog.MemberClient;
import io.triadmq.broker.cluster.catalog.PeerStatus;
import io.triadmq.broker.cluster.messaging.nameserver.TopicConfigs;
import io.triadmq.broker.compat.catalog.CatalogExchange;
import io.triadmq.broker.compat.catalog.CatalogImport;
import io.triadmq.broker.compat.catalog.ChangeFreeze;
import io.triadmq.broker.compat.catalog.LegacyChanges;
import io.triadmq.broker.compat.catalog.LegacyChannel;
import io.triadmq.broker.compat.catalog.LegacyHandlers;
import io.triadmq.broker.compat.catalog.LegacySync;
import io.triadmq.broker.compat.catalog.LegacyTasks;
import io.triadmq.broker.compat.catalog.RemoteTopics;
import io.triadmq.broker.compat.layout.LayoutCalls;
import io.triadmq.broker.compat.layout.LayoutCoordinator;
import io.triadmq.broker.compat.layout.LayoutParticipant;
import io.triadmq.broker.compat.layout.LayoutRepair;
import io.triadmq.broker.compat.layout.LegacyFence;
import io.triadmq.broker.compat.layout.LegacyPeers;
import io.triadmq.broker.compat.layout.LostChanges;
import io.triadmq.broker.compat.layout.TopicUpdates;
import io.triadmq.broker.compat.settings.OwnEntry;
import io.triadmq.broker.compat.settings.SettingsSync;
import io.triadmq.broker.compat.settings.StoredSettings;
import io.triadmq.broker.compat.store.LegacyCatalog;
import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.service.catalog.copy.CatalogFailure;
import io.triadmq.broker.service.catalog.layout.LayoutReports;
import io.triadmq.broker.service.catalog.topic.TopicUpdater;
import io.triadmq.broker.service.upkeep.drain.DrainState;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.store.state.TermHistory;
import io.triadmq.protocol.cluster.ClusterClaim;
import io.triadmq.protocol.cluster.ClusterSetting;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.TriadCode.ClaimField;
import io.triadmq.protocol.env.Environment;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Assembles the {@code compat} packages, which manage the cluster's shared metadata (the catalog) as older releases
 * did. They serve until one broker group becomes the catalog's owner and decides all its changes.
 */
final class LegacyAssembly implements LegacyTasks.Node {

    /** The log runs a moment before the node notes its start, and the founder's clock may differ from this node's. */
    private static final long START_MILLIS = 3_000;

    final LegacySync sync;
    final LegacyTasks tasks;
    final LegacyChanges changes;
    final LegacyHandlers handlers;
    final CatalogImport upgrade;
    final SettingsSync settings;
    final LegacyPeers layoutPeers;
    final LayoutParticipant participant;
    final LayoutCoordinator coordinator;
    final LayoutRepair layoutRepair;
    final TopicUpdater topicUpdater;
    final LegacyFence fence;

    private final NodeBase node;
    private final ClusterLayer cluster;
    private final MemberClient memberClient;
    private final DrainState drain;
    private final Supplier<NodeStatus> status;
    private final ChangeFreeze freeze;
    private final RemoteTopics remoteTopics;

    LegacyAssembly(
            NodeBase node,
            ClusterLayer cluster,
            ServiceLayer services,
            CatalogAssembly owned,
            DrainState drain,
            Supplier<NodeStatus> status) {
        this.node = node;
        this.cluster = cluster;
        this.memberClient = owned.memberClient;
        this.drain = drain;
        this.status = status;
        Environment environment = Environment.current();
        ReplicaState state = node.state();
        NodeIdentity identity = node.identity();
        String own = identity.group();
        LegacyCatalog catalog = state.legacyCatalog();
        LayoutAssembly.Base layouts = services.layouts;
        StoredSettings stored = layouts.legacySettings();
        Executor pool = node.threads().pools().queries();
        ScheduledExecutorService timer = node.threads().timer();
        Clock clock = environment.clock();

        CatalogExchange exchange = new CatalogExchange(
                identity,
                catalog,
                services.legacyCatalog,
                services.catalogUpkeep,
                new LegacyChannel(identity.cluster(), node.config().access()),
                cluster.unsignedRpc,
                pool);
        sync = new LegacySync(own, catalog, owned.lookup, exchange, clock, environment::nanoTime);
        freeze = new ChangeFreeze(
                state.settings(),
                services.proposer,
                () -> cluster.claims.admissions().outsider() != null);
        upgrade = new CatalogImport(
                state.catalog(),
                state.legacyCatalog(),
                state.leadership(),
                state.featureLevel(),
                layouts.membershipState(),
                services.catalog.writer,
                memberClient,
                new CatalogImport.Parts(
                        services.legacyCatalog, sync, freeze, stored, layouts.legacyRules(), layouts.store()),
                owned.founder,
                owned::addInitialLocalRecords);
        tasks = new LegacyTasks(
                identity,
                state.legacyCatalog(),
                state.leadership(),
                state.featureLevel(),
                this,
                new LegacyTasks.Parts(
                        services.legacyCatalog,
                        services.catalogUpkeep,
                        owned.lookup,
                        sync,
                        owned.catchUp,
                        upgrade,
                        freeze),
                timer,
                pool,
                environment::nanoTime);
        changes = new LegacyChanges(catalog, freeze, sync, services.catalogUpkeep, pool);

        remoteTopics = new RemoteTopics(catalog, sync, environment::currentTimeMillis);

        settings = new SettingsSync(
                own,
                state.levels(),
                state.catalog(),
                state.leadership(),
                state.terms(),
                stored,
                new OwnEntry(identity, state.topics(), drain, clock),
                cluster.rpc(),
                node.threads().registration(),
                clock);

        LayoutReports reports = services.catalog.layoutReports;
        participant = new LayoutParticipant(
                own,
                state.topics(),
                state.index(),
                layouts.store(),
                layouts.admission(),
                reports,
                services.topics,
                (topic, entry, done) ->
                        stored.replace(ClusterSetting.Kind.ORDERED_TOPIC, topic, entry, clock.instant(), done));
        layoutPeers = new LayoutCalls(
                own,
                topic -> CompletableFuture.supplyAsync(
                        () -> reports.status(topic), node.threads().pools().clients()),
                cluster.rpc(),
                sync::addressOf,
                cluster::route);
        coordinator = new LayoutCoordinator(
                own,
                topic -> Optional.ofNullable(state.topics().get(topic))
                        .map(TopicConfigs::of)
                        .orElse(null),
                layouts.legacy(),
                participant,
                layoutPeers);
        layoutRepair = new LayoutRepair(
                state.topics(),
                state.catalog(),
                state.leadership(),
                layouts.store(),
                layouts.legacy(),
                services.catalog.lateQueues,
                coordinator,
                layoutPeers);
        TopicUpdates updates = new TopicUpdates(
                own,
                state.topics(),
                state.catalog(),
                state.legacyCatalog(),
                layouts.store(),
                layouts.legacy(),
                coordinator,
                layoutPeers);
        topicUpdater = new TopicUpdater(
                services.topics,
                wanted -> state.catalog().hasOwner()
                        ? CompletableFuture.completedFuture(wanted)
                        : updates.prepare(wanted));
        handlers = new LegacyHandlers(
                catalog, services.legacyCatalog, services.topics, topicUpdater, services.groupSettings, exchange, sync);
        LostChanges lost = new LostChanges(state.losses(), layouts.legacy(), coordinator, layoutPeers);
        fence = new LegacyFence(own, layouts.store(), layouts.legacy(), lost::holds);
        services.conditions.watch(() ->
                state.catalog().hasOwner() || !state.leadership().current().leading()
                        ? List.of()
                        : Stream.of(lost.conditions(), sync.conditions(), upgrade.conditions())
                                .flatMap(List::stream)
                                .toList());
    }

    /** @throws RefusedException if a send must not create this topic here */
    void checkMayCreate(String topic) {
        String refusal = freeze.refusal();
        if (refusal != null) {
            throw CatalogFailure.retryable(refusal);
        }
        remoteTopics.checkMayCreate(topic);
    }

    @Override
    public boolean isNewGroup() {
        List<TermHistory.Term> terms = node.state().terms().terms();
        boolean foundedNow = node.state().terms().founded() >= cluster.own.startedMillis() - START_MILLIS
                || (terms.size() == 1 && node.leadership().current().leading());
        return foundedNow && !cluster.own.group().groupId().startsWith(ClaimField.RESTORED_PREFIX);
    }

    @Override
    public boolean isDrained() {
        return drain.isDrained();
    }

    @Override
    public long logEnd() {
        return node.logEnd();
    }

    @Override
    public boolean isOwnersMember() {
        return ClusterClaim.MEMBER.equals(cluster.claims.admissions().outsider());
    }

    @Override
    public CompletableFuture<?> rejoinOwner() {
        int level = Feature.OWNED_CATALOG.level();
        return memberClient
                .registered()
                .thenCompose(registered -> memberClient.syncAll(registered.orElse(Set.of()), PeerStatus.Depth.COPY))
                .thenCombine(
                        cluster.followers.levels(status.get()),
                        (answers, levels) -> levels.obstacles(level).isEmpty()
                                && answers.values().stream()
                                        .anyMatch(hello -> hello.head() != null
                                                && hello.head()
                                                        .members()
                                                        .contains(
                                                                node.identity().group())))
                .thenAccept(confirmed -> {
                    if (confirmed) {
                        node.replica().proposals().propose(new GroupCommand.RaiseFeatureLevel(level), outcome -> {});
                    }
                });
    }
}
