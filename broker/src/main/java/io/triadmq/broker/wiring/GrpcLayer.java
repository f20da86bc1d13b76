package io.triadmq.broker.wiring;

import io.triadmq.broker.cluster.peer.StatusProof;
import io.triadmq.broker.cluster.upkeep.groups.NamespaceSwitch;
import io.triadmq.broker.config.AccessConfig;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.BrokerSecurity;
import io.triadmq.broker.config.GrpcConfig;
import io.triadmq.broker.config.NetworkConfig;
import io.triadmq.broker.grpc.base.CallTable;
import io.triadmq.broker.grpc.base.Forwarder;
import io.triadmq.broker.grpc.consume.RefusedReceives;
import io.triadmq.broker.grpc.forward.LeaderForwarder;
import io.triadmq.broker.grpc.forward.LeaderLocator;
import io.triadmq.broker.grpc.forward.PeerChannels;
import io.triadmq.broker.grpc.namespace.Namespaces;
import io.triadmq.broker.grpc.route.OtherGroups;
import io.triadmq.broker.grpc.route.OwnMembers;
import io.triadmq.broker.grpc.route.QueryRouteHandler;
import io.triadmq.broker.grpc.route.Routes;
import io.triadmq.broker.grpc.route.TopicRoutes;
import io.triadmq.broker.grpc.send.CheckCommands;
import io.triadmq.broker.grpc.server.CallAuthenticator;
import io.triadmq.broker.grpc.server.CallLimits;
import io.triadmq.broker.grpc.server.GrpcServer;
import io.triadmq.broker.grpc.session.CheckRelays;
import io.triadmq.broker.grpc.session.GrpcSessions;
import io.triadmq.broker.grpc.session.ServerSettings;
import io.triadmq.broker.grpc.session.SessionCalls;
import io.triadmq.broker.grpc.session.UnsupportedCalls;
import io.triadmq.broker.grpc.transport.GrpcTransport;
import io.triadmq.broker.lifecycle.Gate;
import io.triadmq.broker.metrics.GrpcReadings;
import io.triadmq.broker.service.access.Logins;
import io.triadmq.broker.service.upkeep.condition.Budgets;
import io.triadmq.broker.state.Leadership;
import io.triadmq.metrics.Readings;
import io.triadmq.protocol.audit.RefusalAuditor;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.GrpcMember;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.tls.NodeTls;
import io.triadmq.protocol.transport.RpcClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles the gRPC front end. A node without a gRPC port never loads this class, and so loads nothing of the gRPC
 * libraries.
 */
final class GrpcLayer {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcLayer.class);

    /** Forwarded long polls do not end by themselves, so a stop waits only this long for the calls in flight. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);

    private final NodeBase node;
    private final Gate gate;
    private final GrpcTransport transport;
    private final OwnMembers members;
    private final TopicRoutes topicRoutes;
    private final OtherGroups otherGroups;
    /**
     * The broker groups that have proven the node credentials. Only they get forwarded calls, which carry the client's
     * and this node's signatures.
     */
    private final OtherGroups provenGroups;

    private final PeerChannels channels;
    private final LeaderForwarder forwarder;
    private final GrpcSessions sessions;
    private final GrpcServer server;
    private final Parts parts;

    /** Null until the setting is known. Timer thread only. */
    private @Nullable Boolean separated;

    /** What the assemblies of the messaging calls build on. */
    record Parts(
            NodeBase node,
            ClusterLayer cluster,
            ServiceLayer services,
            SendServices sending,
            SeveralGroups groups,
            CallTable table,
            Forwarder forwarder,
            GrpcSessions sessions,
            Routes routes,
            List<Runnable> drainTasks) {

        /** The task runs when a planned stop begins, while answers can still be written. */
        void onDrain(Runnable task) {
            drainTasks.add(task);
        }
    }

    private GrpcLayer(
            NodeBase node,
            ClusterLayer cluster,
            ServiceLayer services,
            SendServices sending,
            SeveralGroups groups,
            Gate gate,
            NodeTls tls,
            RefusalAuditor refusals,
            ConnectionLimits limits) {
        this.node = node;
        this.gate = gate;
        BrokerConfig config = node.config();
        AccessConfig access = config.access();
        String group = node.identity().group();
        int maxConnections = config.network().maxConnections();
        int maxMessageBytes = config.sends().maxMessageBytes();
        ScheduledExecutorService timer = node.threads().timer();

        transport = new GrpcTransport(tls, limits::grpcLimit, () -> !gate.isRefusing());
        limits.setGrpc(transport.connections());
        members = new OwnMembers(self(node), node.roster(), node.leadership(), () -> statusOfOthers(node, cluster));
        topicRoutes = new TopicRoutes(
                group,
                cluster::route,
                cluster::hasNameServers,
                node.state().topics(),
                topic -> !services.layouts.membershipState().isCatalogTopic(topic)
                        ? List.of()
                        : services.layouts.placements().placement(topic).keySet().stream()
                                .filter(other -> !other.equals(group))
                                .toList());
        otherGroups = new OtherGroups(topicRoutes, address -> statusAt(cluster.unsignedRpc, address));
        Routes routes = new Routes(group, topicRoutes, members, otherGroups);
        StatusProof proof = new StatusProof(access.nodeSecrets());
        provenGroups = access.authenticate()
                ? new OtherGroups(topicRoutes, address -> provenStatusAt(cluster, address, proof))
                : otherGroups;
        LeaderLocator locator = new LeaderLocator(group, node.leadership(), cluster.toLeader(), members, provenGroups);
        channels = new PeerChannels(transport, cluster.secrets::signingSecret);
        forwarder = new LeaderForwarder(
                locator, channels, cluster.requestForwarder::holdTime, groups.gates::mayKnowDeletedUsers, timer);

        sessions = new GrpcSessions(
                services.consuming.clients,
                services.consumers.clients(),
                services.sessionUsers,
                CheckCommands::encode,
                maxConnections,
                GrpcSessions.settingsBytesFor(Runtime.getRuntime().maxMemory()),
                System::nanoTime);
        CheckRelays relays = new CheckRelays(routes, locator, channels, timer);
        sessions.onClose(relays::refresh);
        sessions.onRefresh(relays::refresh);
        SessionCalls sessionCalls = new SessionCalls(
                sessions,
                new ServerSettings(
                        maxMessageBytes,
                        node.state().groups(),
                        node.state().topics()::get,
                        PopServices.deliveryPolicies(node.state()),
                        node::delayLevels,
                        services.conditions),
                relays,
                services.raftRead::await);
        Namespaces namespaces = new Namespaces(groups.namespaces::isKnown, groups.namespaces::isOn);
        services.conditions.watch(namespaces::conditions);
        server = new GrpcServer(
                CallLimits.of(maxMessageBytes, Runtime.getRuntime().maxMemory()),
                new CallAuthenticator(
                        access,
                        BrokerSecurity.require(config).isLoopbackOnly(),
                        new Logins(access, services.accounts),
                        group,
                        refusals::refused),
                () -> groups.gates.grpcRefusal(gate.unavailable()),
                sessionCalls,
                namespaces,
                timer);

        services.budgets.watch(transport.connections().budget(), Budgets.MORE_CONNECTIONS);
        server.budgets().forEach(services.budgets::watchPort);
        server.onRefusedReceive(reason ->
                RefusedReceives.ofNode(services.conditions, node.identity().nodeId(), reason));

        CallTable table = new CallTable();
        sessionCalls.addTo(table);
        new QueryRouteHandler(
                        routes,
                        forwarder,
                        sending.creation,
                        services.layouts.placements(),
                        node.live()::topics,
                        groups.catalog.catchUp.gate(),
                        sessions::endpointAlias)
                .addTo(table);
        UnsupportedCalls.addTo(table);
        parts = new Parts(
                node,
                cluster,
                services,
                sending,
                groups,
                table,
                forwarder,
                sessions,
                routes,
                new CopyOnWriteArrayList<>());
    }

    private static void addMessagingCalls(Parts parts) {
        GrpcSendAssembly.register(parts);

        GrpcConsumeAssembly.register(parts);
    }

    /**
     * Returns null when the default port is taken, and raises a condition then.
     *
     * @throws IOException the port was set and cannot be opened
     */
    static @Nullable GrpcLayer start(
            NodeBase node,
            ClusterLayer cluster,
            ServiceLayer services,
            SendServices sending,
            SeveralGroups groups,
            Gate gate,
            NodeTls tls,
            RefusalAuditor refusals,
            ConnectionLimits limits)
            throws IOException {
        GrpcConfig config = node.config().grpc();
        String host = node.config().network().bindAddress();
        GrpcLayer layer = new GrpcLayer(node, cluster, services, sending, groups, gate, tls, refusals, limits);
        try {
            addMessagingCalls(layer.parts);
            layer.server.start(layer.transport, new InetSocketAddress(host, config.port()), layer.parts.table());
        } catch (IOException e) {
            layer.close();
            String problem = "cannot listen for gRPC on " + host + ":" + config.port() + ": "
                    + Objects.requireNonNullElse(e.getCause(), e).getMessage();
            String advice = "set grpcPort to a free port, or to 0 to turn gRPC off";
            if (config.required()) {
                throw new IOException(problem + "; " + advice, e);
            }
            String nodeId = node.identity().nodeId();
            List<NodeCondition> taken = List.of(ConditionKind.GRPC_PORT_TAKEN.of(
                    nodeId, "node " + nodeId + " serves no gRPC clients: it " + problem, advice));
            services.conditions.watch(() -> taken);
            LOG.warn("starting without gRPC: {}; {}", problem, advice);
            return null;
        }
        layer.startTasks();
        LOG.info("serving gRPC on {}:{}", host, config.port());
        return layer;
    }

    private void startTasks() {
        ScheduledExecutorService timer = node.threads().timer();
        members.start(timer);
        forwarder.start();
        var unused = timer.scheduleWithFixedDelay(this::expire, 1, 1, TimeUnit.SECONDS);
    }

    /** Sessions hold the stored names of their Settings, so the clients must send those again after a switch. */
    private void followNamespaceSwitch() {
        NamespaceSwitch setting = parts.groups().namespaces;
        if (setting.isKnown()) {
            boolean now = setting.isOn();
            if (separated != null && separated != now) {
                server.endStreams();
            }
            separated = now;
        }
    }

    private void expire() {
        followNamespaceSwitch();
        sessions.expire();
        topicRoutes.expire();
        otherGroups.expire();
        provenGroups.expire();
        channels.expire();
        server.makeRoom(transport);
        if (gate.isRefusing()) {
            transport.disconnect(any -> true); // an SDK leaves an address only when its connection breaks
        }
    }

    private static GrpcMember self(NodeBase node) {
        NetworkConfig network = node.config().network();
        String external = network.aliases().external();
        return new GrpcMember(
                node.identity().nodeId(),
                network.advertisedHost(),
                node.storeHost().ip().getHostAddress(),
                external.substring(0, Math.max(0, external.lastIndexOf(':'))),
                network.grpc().port());
    }

    private static CompletableFuture<List<NodeStatus>> statusOfOthers(NodeBase node, ClusterLayer cluster) {
        Leadership.View view = node.leadership().current();
        String leader = view.leaderAddress();
        return view.leading() || leader == null
                ? cluster.followerStatuses()
                : statusAt(cluster.toLeader(), leader).thenApply(List::of);
    }

    private static CompletableFuture<NodeStatus> statusAt(RpcClient rpc, String address) {
        return rpc.invoke(address, Command.request(TriadCode.NODE_STATUS), STATUS_TIMEOUT)
                .thenApply(GrpcLayer::statusIn);
    }

    private CompletableFuture<NodeStatus> provenStatusAt(ClusterLayer cluster, String address, StatusProof proof) {
        Command request = StatusProof.newRequest(cluster.secrets.signingSecret());
        return cluster.unsignedRpc.invoke(address, request, STATUS_TIMEOUT).thenApply(answer -> {
            if (!proof.isProven(request, answer)) {
                throw new IllegalStateException(address + " does not hold the node credentials");
            }
            return statusIn(answer);
        });
    }

    private static NodeStatus statusIn(Command answer) {
        return NodeStatus.fromJson(Objects.requireNonNull(answer.body(), answer.remark()));
    }

    NodeStatus describe(NodeStatus status) {
        return status.withGrpc(members.self().address(), members.all());
    }

    void readMetrics(Readings readings) {
        new GrpcReadings(server, transport, sessions, forwarder).read(readings);
    }

    /** Sends the clients to other nodes, and answers their long polls. */
    void beginStop() {
        server.beginStop();
        parts.drainTasks().forEach(Runnable::run);
    }

    void awaitCalls() {
        server.awaitCalls(STOP_TIMEOUT);
    }

    void close() {
        server.stopNow();
        channels.close();
        transport.close();
    }
}
