package io.triadmq.broker.wiring;

import io.triadmq.broker.archive.Archiver;
import io.triadmq.broker.cluster.upkeep.join.Rejoin;
import io.triadmq.broker.cluster.upkeep.join.SetAsideStores;
import io.triadmq.broker.cluster.upkeep.join.SlaveJoiner;
import io.triadmq.broker.config.AccessConfig;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.BrokerSecurity;
import io.triadmq.broker.config.ClusterKeyFile;
import io.triadmq.broker.config.ConfigKey;
import io.triadmq.broker.config.DevelopmentMode;
import io.triadmq.broker.config.HeapBudget;
import io.triadmq.broker.config.LiveConfig;
import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.lifecycle.Advice;
import io.triadmq.broker.lifecycle.ClusterNameWatch;
import io.triadmq.broker.lifecycle.Gate;
import io.triadmq.broker.lifecycle.OneWayRequests;
import io.triadmq.broker.lifecycle.RosterWatch;
import io.triadmq.broker.lifecycle.SecurityCheck;
import io.triadmq.broker.lifecycle.StartCheck;
import io.triadmq.broker.metrics.ArchiveReadings;
import io.triadmq.broker.metrics.ConditionReadings;
import io.triadmq.broker.metrics.NodeReadiness;
import io.triadmq.broker.metrics.NodeReadings;
import io.triadmq.broker.metrics.StateReadings;
import io.triadmq.broker.metrics.TrafficReadings;
import io.triadmq.broker.remoting.RequestTable;
import io.triadmq.broker.remoting.members.SiteHandlers;
import io.triadmq.broker.service.access.Accounts;
import io.triadmq.broker.service.catalog.setting.AgreedSettings;
import io.triadmq.broker.service.upkeep.condition.Budgets;
import io.triadmq.broker.service.upkeep.condition.CertificateConditions;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.state.LiveRoster;
import io.triadmq.broker.store.kv.StorePlatform;
import io.triadmq.broker.store.replica.LogOpener;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.broker.threads.BrokerThreads;
import io.triadmq.broker.threads.EventLoopCounts;
import io.triadmq.metrics.BudgetReadings;
import io.triadmq.metrics.MetricsServer;
import io.triadmq.metrics.TlsReadings;
import io.triadmq.protocol.audit.RefusalAuditor;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.internal.access.LoopbackGate;
import io.triadmq.protocol.internal.access.StartRule;
import io.triadmq.protocol.internal.access.StartVerdict;
import io.triadmq.protocol.message.HostAddress;
import io.triadmq.protocol.tls.CipherWarmUp;
import io.triadmq.protocol.tls.NodeTls;
import io.triadmq.protocol.transport.ConnectionGate;
import io.triadmq.protocol.transport.RequestRouter;
import io.triadmq.protocol.transport.RpcServer;
import io.triadmq.protocol.transport.RpcServerConfig;
import io.triadmq.raftlog.LogStatus;
import io.triadmq.raftlog.PeerSecurity;
import io.triadmq.raftlog.jraft.JRaftCommitLog;
import io.triadmq.raftlog.jraft.admission.DiscardedLog;
import io.triadmq.raftlog.jvm.UnsafeAccess;
import io.triadmq.raftlog.segment.StoppedLog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds, starts and stops all layers of one node, behind the public {@code Broker}. A restart replaces this object with
 * a new one. Thread-safe.
 *
 * <p>Closing first transfers leadership, and keeps forwarding requests meanwhile, so a planned stop causes clients only
 * a short delay. It then finishes the requests that the node has received; see {@link RequestDrain}.
 */
public final class BrokerNode implements AutoCloseable {
    /** Logging configurations know the start and stop lines by the name of the public class. */
    private static final Logger LOG = LoggerFactory.getLogger("io.triadmq.broker.Broker");

    private static final Duration SUCCESSOR_TIMEOUT = Duration.ofMillis(500);

    private final long startMillis = Environment.current().currentTimeMillis();
    private final @Nullable Boolean stoppedCleanly;
    private final NodeBase node;
    private final Gate gate;
    private final OneWayRequests oneWays = new OneWayRequests(Environment.current()::nanoTime);
    private final RpcServer server;
    private final NodeTls tls;
    private final Replica replica;
    private final ClusterLayer cluster;
    private final ServiceLayer services;
    private final SeveralGroups groups;
    private final SendServices sending;
    private final RetentionTasks retention;
    private final Optional<Archiver> archiver;
    private final RosterWatch rosterWatch;
    private final CompletableFuture<Restart> restartDue = new CompletableFuture<>();
    private volatile @Nullable MetricsServer metrics;
    private volatile @Nullable GrpcLayer grpc;
    private volatile Supplier<Map<String, String>> settingChanges = Map::of;
    private boolean closed;

    /** Why a node restarts inside its process. */
    public enum Restart {
        /** See {@link Rejoin}. */
        REJOIN,
        /** A site takeover has lifted the node's seal, or has moved the node into a new generation. */
        TAKEOVER
    }

    private BrokerNode(NodeBase node, Gate gate, RpcServer server, NodeTls tls, @Nullable Boolean stoppedCleanly) {
        this.stoppedCleanly = stoppedCleanly;
        this.tls = tls;
        this.node = node;
        this.gate = gate;
        this.server = server;
        this.replica = node.replica();
        Consumers consumers = new Consumers(node);
        this.cluster = new ClusterLayer(node, tls.client(), consumers, this::mayKnowDeletedUsers);
        this.services = new ServiceLayer(node, consumers, cluster);
        this.archiver = ArchiveAssembly.of(node, services, cluster.followers, this::status);
        this.retention = new RetentionTasks(node, services, cluster.followers, archiver);
        this.rosterWatch = new RosterWatch(
                node.config(),
                node.roster(),
                node.threads().timer(),
                gate,
                cluster.own,
                services.consuming.readServices.waiters);
        this.groups = new SeveralGroups(node, cluster, services, this::status);
        this.sending = new SendServices(node, services, groups.catalog::createTopic);
        sending.creation.addListener(retention.backlogs.unreadTopics::created);
    }

    private boolean mayKnowDeletedUsers() {
        return groups.gates.mayKnowDeletedUsers();
    }

    /**
     * See {@code Broker.start}.
     *
     * @param changedSettings the {@link #changedSettings} of the node that this one replaces
     */
    public static BrokerNode start(
            BrokerConfig config,
            Map<String, String> changedSettings,
            LogOpener plainOpener,
            Consumer<Throwable> onBroken)
            throws IOException {
        if (!DevelopmentMode.isOn(config)) {
            StorePlatform.requireDurable();
        }
        UnsafeAccess.require();
        StorePlatform.require();
        HeapBudget.require(config);
        ClusterKeyFile.read(config.access().keyFile()); // fails before a port or the store is opened
        StartVerdict.Starts security = SecurityCheck.require(config);
        if (security.isLoopbackOnly()) {
            LOG.info(StartRule.LOOPBACK_NOTICE);
        }
        config.warnings().forEach(LOG::warn);
        StartCheck.warnings(config).forEach(LOG::warn);
        config.remarks().forEach(LOG::info);
        LOG.info(
                "settings other than the defaults (triad broker config shows all): {}",
                ConfigKey.withoutDefaults(config.effective()));
        LOG.info(
                "the log is in {}, the index and all other state in {}",
                config.store().logDirectory().toAbsolutePath().normalize(),
                config.store().stateDirectory().toAbsolutePath().normalize());
        NodeTls tls = NodeTls.load(config.tls());
        RaftCredentials raftCredentials = new RaftCredentials(config, security);
        LogOpener opener =
                StoreLayer.secured(raftCredentials.addTo(StoreLayer.inOwnCluster(plainOpener, config)), config, tls);
        if (tls.needsJdk() || config.store().raftTls().mode() == PeerSecurity.Mode.PERMISSIVE) {
            CipherWarmUp.run();
        }
        Gate gate = new Gate();
        ConnectionEvents events = new ConnectionEvents();
        ConnectionLimits limits = new ConnectionLimits(config);
        ConnectionGate port = limits.remotingGate(gate, events);
        RpcServer server = Environment.current()
                .startRpcServer(
                        serverConfig(config),
                        tls.server(),
                        LoopbackGate.before(port, security, ResponseCode.NO_PERMISSION),
                        port);
        try {
            String address =
                    config.network().advertisedHost() + ":" + server.ports().get(0);
            new SetAsideStores(config).setAsideForTakeover();
            NodeIdentity identity = Rejoin.atStart(
                    config,
                    () -> ClusterLayer.newClient(
                            config, tls.client(), RequestRouter.builder().build(), unused -> {}));
            Boolean stoppedCleanly =
                    StoppedLog.wasClosed(config.store().logDirectory().resolve(DiscardedLog.LOG_DIRECTORY));
            Replica replica = StoreLayer.start(config, !identity.joins(), address, opener, onBroken);
            replica.completeIn(server::coalesce);
            try {
                HostAddress storeHost =
                        StartCheck.storeHost(config, server.ports().get(0));
                LiveRoster roster = LiveRoster.of(identity, replica.log());
                RosterWatch.requireCredentials(config, roster);
                // The store may have members that the configuration does not name.
                BrokerSecurity.require(config, roster.replicated(), List.of());
                if (!roster.replicated() && roster.isVoter() && !identity.joins()) {
                    LOG.warn(
                            "broker group {} has one member: messages are not replicated. {}",
                            config.identity().group(),
                            Advice.HOW_TO_REPLICATE);
                }
                BrokerThreads threads = new BrokerThreads(config.pulls());
                AgreedSettings agreed = new AgreedSettings(
                        replica.state().settings(),
                        replica.state().leadership(),
                        replica.state().terms(),
                        () -> !roster.replicated());
                LiveConfig live = new LiveConfig(config, agreed::current);
                BrokerNode broker = new BrokerNode(
                        new NodeBase(config, live, replica, threads, address, storeHost, roster, agreed),
                        gate,
                        server,
                        tls,
                        stoppedCleanly);
                broker.services.budgets.watch(port.connections().budget(), Budgets.MORE_CONNECTIONS);
                broker.serve(events, limits, changedSettings);
                SealingTasks.start(broker.node, broker.services, broker::status, onBroken);
                RotationTasks.start(broker.node, broker.cluster, broker.services);
                broker.watchClusterName(onBroken);
                broker.watchSecurity(security, raftCredentials);
                return broker;
            } catch (IOException | RuntimeException e) {
                replica.close();
                throw e;
            }
        } catch (IOException | RuntimeException e) {
            server.close();
            throw e;
        }
    }

    private void serve(ConnectionEvents events, ConnectionLimits limits, Map<String, String> changedSettings)
            throws IOException {
        cluster.rejoin.due().thenRun(() -> restartDue.complete(Restart.REJOIN));
        SiteHandlers site =
                SiteAssembly.start(node, services, archiver, gate, () -> restartDue.complete(Restart.TAKEOVER));
        RemotingLayer remoting =
                new RemotingLayer(node, cluster, services, sending, groups, site, this::status, retention);
        events.forwardTo(remoting);
        cluster.serve(groups.before(remoting.leaderRequests));
        rosterWatch.start();
        watchAccessChecks();
        startGrpc(remoting.refusals, limits);
        boolean asksFirst = mayServeUnnoticed();
        if (asksFirst) {
            cluster.start(groups.reporter::claimAccepted);
            cluster.claims.awaitFirstAnswer();
        }
        gate.open(oneWays.before(RequestTable::executesOnLeader, groups.gates.before(remoting.clientRequests)));
        if (!asksFirst) {
            cluster.start(groups.reporter::claimAccepted);
        }
        // Before retention starts: with the value of the first start, it could delete messages early.
        remoting.config.restore(changedSettings);
        settingChanges = remoting.config::changes;
        groups.start();
        services.conditions.watch(cluster.claims::conditions);
        services.conditions.watch(cluster::settingConditions);
        services.conditions.watch(cluster.joiner::conditions);
        services.conditions.watch(cluster.registrar::conditions);
        SetAsideStores setAside = new SetAsideStores(node.config());
        setAside.watch(node.threads().checks());
        services.conditions.watch(setAside::conditions);
        SiteAssembly.watchAftermath(node, services, setAside);
        server.budgets().forEach(services.budgets::watchPort);
        var unused = node.threads().timer().scheduleWithFixedDelay(() -> measure(limits), 0, 1, TimeUnit.SECONDS);
        watchCertificates();
        new PeriodicTasks(
                        node, services, cluster, groups.catalog.leaderLoop::isPermanentOwner, this::status, startMillis)
                .start();
        services.consuming.health.monitor.start();
        metrics = startMetrics();
        retention.start();
        archiver.ifPresent(Archiver::start);
    }

    /** The first check runs before the gate opens. */
    private void watchAccessChecks() {
        AccessConfig access = node.config().access();
        if (!access.authorize()) {
            Runnable check = () -> gate.requireChecks(access, node.agreed().current());
            check.run();
            var unused = node.threads().timer().scheduleWithFixedDelay(check, 500, 500, TimeUnit.MILLISECONDS);
        }
    }

    private void watchSecurity(StartVerdict.Starts security, RaftCredentials raftCredentials) {
        if (!security.gaps().isEmpty()) {
            String nodeId = node.identity().nodeId();
            List<NodeCondition> gaps = List.of(ConditionKind.SECURITY_HALF_OPEN.of(
                    nodeId, "node " + nodeId + " " + String.join(", and ", security.gaps())));
            services.conditions.watch(() -> gaps);
        }
        services.conditions.watch(() -> node.roster().replicated()
                ? raftCredentials.conditions(node.state().featureLevel())
                : List.of());
        AccessConfig access = node.config().access();
        if (access.authenticate() && !access.authorize()) {
            String nodeId = node.identity().nodeId();
            List<NodeCondition> ignored = List.of(ConditionKind.SECURITY_HALF_OPEN.of(
                    nodeId + "/rules",
                    "node " + nodeId + " stores access rules but applies none, so every user may read and change every"
                            + " topic; set authorizationEnabled=true"));
            services.conditions.watch(() -> Accounts.hasRules(node.state().settings()) ? ignored : List.of());
        }
    }

    private void watchClusterName(Consumer<Throwable> onBroken) {
        ClusterNameWatch watch = new ClusterNameWatch(
                node.config(),
                replica,
                replica.state().terms(),
                replica.state().catalog(),
                services.raftRead::await,
                onBroken);
        var unused = node.threads().timer().scheduleWithFixedDelay(watch::check, 0, 1, TimeUnit.SECONDS);
    }

    /** Updates the budgets whose use is not counted as it changes. */
    private void measure(ConnectionLimits limits) {
        LogStatus log = replica.log().status();
        limits.setSegments(
                (log.endPosition() - log.minPosition()) / node.config().store().segmentBytes());
        replica.stateBudget().measure();
        services.producing.halves.measure();
    }

    /**
     * Whether this node must ask a NameServer before it serves. A sole voter elects itself at once, although its store
     * may have been superseded while it was down.
     */
    private boolean mayServeUnnoticed() {
        boolean hasNameServers = !node.config().nameServers().isEmpty()
                || node.config().discovery().addressServer() != null;
        return hasNameServers
                && node.roster().isVoter()
                && !node.roster().hasOtherVoter()
                && cluster.own.group().founded() != 0;
    }

    /** Before the gate opens, so that a node that answers for its status also listens for gRPC. */
    private void startGrpc(RefusalAuditor refusals, ConnectionLimits limits) throws IOException {
        if (node.config().grpc().enabled()) {
            try {
                grpc = GrpcLayer.start(node, cluster, services, sending, groups, gate, tls, refusals, limits);
            } catch (IOException e) {
                stopServing();
                throw e;
            }
        }
    }

    private void watchCertificates() {
        services.conditions.watch(() -> CertificateConditions.of(
                node.identity().nodeId(),
                tls.certificates().values(),
                Environment.current().clock().instant()));
        long millis = NodeTls.RELOAD_PERIOD.toMillis();
        // Reading the files may block, as that thread's DNS look-ups do.
        var unused = discoveryThread().scheduleWithFixedDelay(tls::reload, millis, millis, TimeUnit.MILLISECONDS);
    }

    private @Nullable MetricsServer startMetrics() {
        NodeReadings ofNode = new NodeReadings(
                node.clock(),
                node.roster(),
                node.config().store(),
                replica.log(),
                node.state().leadership(),
                retention.unreadTally,
                services.consuming.readServices.waiters::size,
                cluster.requestForwarder::heldCount);
        ReplicaState state = node.state();
        StateReadings ofState = new StateReadings(
                node.clock(),
                state.topics(),
                state.groups(),
                state.halves(),
                state.timers(),
                state.producers(),
                state.forgottenKeys());
        TrafficReadings ofTraffic = new TrafficReadings(
                services.traffic,
                services.consuming.readServices.progress,
                state.groups(),
                services.consuming.health.states,
                services.consumers.subscriptions(),
                leadership());
        return MetricsServer.start(
                node.config().metrics(),
                readings -> {
                    ofNode.read(readings);
                    ofState.read(readings);
                    ofTraffic.read(readings, node.clock().millis());
                    TlsReadings ofTls =
                            new TlsReadings(readings, server.tlsConnectionCount(), server.plainConnectionCount());
                    tls.certificates()
                            .forEach((use, certificate) ->
                                    ofTls.certificate(use, certificate.expiry(), certificate.reloadFailure() != null));
                    services.metrics.read(readings);
                    BudgetReadings budgets = new BudgetReadings(readings);
                    services.budgets
                            .all()
                            .forEach(each -> budgets.add(each.name(), each.used(), each.limit(), each.refusals()));
                    GrpcLayer front = grpc;
                    if (front != null) {
                        front.readMetrics(readings);
                    }
                    archiver.ifPresent(archive -> ArchiveReadings.read(archive, replica.wholeLog(), readings));
                    ConditionReadings.read(services.conditions.current(), readings);
                },
                new NodeReadiness(replica.log()));
    }

    private static RpcServerConfig serverConfig(BrokerConfig config) {
        List<Integer> ports = new ArrayList<>();
        ports.add(config.network().listenPort());
        if (config.network().vipPort() > 0) {
            ports.add(config.network().vipPort());
        }
        return new RpcServerConfig(
                config.network().bindAddress(),
                ports,
                RpcServerConfig.DEFAULT_MAX_FRAME_BYTES,
                Duration.ofSeconds(120),
                EventLoopCounts.ofThisProcess().remoting(),
                Integer.MAX_VALUE,
                RpcServerConfig.DEFAULT_MAX_PENDING_BYTES);
    }

    /** Address for clients, {@code host:port}. */
    public String clientAddress() {
        return node.clientAddress();
    }

    /** The port for clients. */
    public int port() {
        return server.ports().get(0);
    }

    /** The port for gRPC clients; 0 when they are not served. */
    public int grpcPort() {
        return grpc == null ? 0 : node.config().grpc().port();
    }

    /** The port that metrics are served on; 0 when they are not. */
    public int metricsPort() {
        MetricsServer served = metrics;
        return served == null ? 0 : served.port();
    }

    public Leadership leadership() {
        return replica.state().leadership();
    }

    public NodeStatus status() {
        NodeStatus status = NodeStatuses.of(
                node.config(),
                node.roster(),
                cluster.own,
                replica,
                retention.disks.room(),
                retention.compactor.ownWish(),
                clientAddress(),
                startMillis,
                stoppedCleanly,
                archiver.orElse(null),
                services.conditions.current());
        GrpcLayer front = grpc;
        return front == null ? status : front.describe(status);
    }

    /** Replaces the NameServers at which this node registers. */
    public void setNameServers(List<String> addresses) {
        cluster.setNameServers(addresses);
    }

    /** Completes, with the reason, when a NameServer first refuses this node because its name is taken. */
    public CompletionStage<String> nameTaken() {
        return cluster.claims.nameTaken();
    }

    /** Completes, with a line for the operator, when this node learns that it was removed from its broker group. */
    public CompletionStage<String> removal() {
        return rosterWatch.removal();
    }

    /** See {@link SlaveJoiner#onWait}. */
    public void onJoinWait(Consumer<String> listener) {
        cluster.joiner.onWait(listener);
    }

    /** The settings that operators have changed while the process runs. */
    public Map<String, String> changedSettings() {
        return settingChanges.get();
    }

    /** Completes when this node must be replaced by a new one on the same directories. */
    public CompletionStage<Restart> restartDue() {
        return restartDue.minimalCompletionStage();
    }

    /** Stops, and empties the store for a rejoin. Returns false, and does nothing, if this node was closed before. */
    public synchronized boolean stopFor(Restart cause) throws IOException {
        if (closed) {
            return false;
        }
        if (cause == Restart.TAKEOVER) {
            // A sealed node has no leadership to hand over, and cannot finish any request.
            LOG.info("restarting for a site takeover");
            end();
            return true;
        }
        SetAsideStores stores = new SetAsideStores(node.config());
        boolean keep =
                stores.mayHoldMessages(node.state().topics(), node.state().index());
        LOG.warn(
                "broker group {} existed before and has this node as a member: this node sets its store aside and rejoins it",
                node.identity().group());
        close();
        stores.setAside(keep);
        return true;
    }

    public LiveRoster roster() {
        return node.roster();
    }

    /** The thread that finds NameServers. */
    public ScheduledExecutorService discoveryThread() {
        return node.threads().discovery();
    }

    /** Hands over, drains and stops. Takes some seconds at most. Idempotent. */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        LOG.info("stopping");
        handOverAndWait();
        RequestDrain drain = new RequestDrain(server, oneWays, services, cluster);
        drain.sendZoneReadersBack();
        GrpcLayer front = grpc;
        if (front != null) {
            front.beginStop();
        }
        gate.close();
        drain.answerClients();
        if (front != null) {
            front.awaitCalls();
        }
        cluster.claims.leave();
        // The drain closes the consumers' connections, which must not look like a change of their deployment.
        services.consuming.rollouts.tracker.stop();
        drain.finishOneWayRequests();
        archiver.ifPresent(Archiver::finish);
        end();
        LOG.info("stopped");
    }

    /** Stops like a killed process, without notifying other nodes or NameServers. For tests. */
    public synchronized void crash() {
        if (!closed) {
            end();
        }
    }

    /**
     * Stops without a drain or a handover, and cuts the Raft connections first, so the other nodes must detect the failure.
     * The store is still closed properly. For tests of applications. Idempotent.
     */
    public synchronized void kill() {
        if (closed) {
            return;
        }
        stopServing();
        if (replica.log() instanceof JRaftCommitLog<?> log) {
            log.crash();
        }
        replica.close();
    }

    /** See {@code Broker.advanceTimers}. */
    public void advanceTimers(Duration time) throws InterruptedException {
        services.producing.advance.advance(time);
    }

    private void end() {
        stopServing();
        replica.close();
    }

    private void stopServing() {
        closed = true;
        services.consuming.rollouts.tracker.stop();
        node.threads().stopBackgroundWork();
        archiver.ifPresent(Archiver::stop);
        GrpcLayer front = grpc;
        if (front != null) {
            front.close();
        }
        server.close();
        MetricsServer served = metrics;
        if (served != null) {
            served.close();
        }
        cluster.close();
        node.threads().close();
    }

    private void handOverAndWait() {
        node.replica().declineLeadership("stop", /* holds= */ true);
        if (!leadership().current().leading() || !node.roster().hasOtherVoter()) {
            return;
        }
        try {
            Environment.current().get(services.leaderTransfer.start(""), 10, TimeUnit.SECONDS);
            // Followers forward to this node until they hear of the election. Closing now would leave those outcomes
            // unknown.
            long end = Environment.current().nanoTime() + SUCCESSOR_TIMEOUT.toNanos();
            while (leadership().current().leaderAddress() == null
                    && Environment.current().nanoTime() - end < 0) {
                Environment.current().sleep(5);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("stopping as leader: the other nodes will elect a new leader");
        }
    }
}
