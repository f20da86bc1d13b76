package io.triadmq.broker.wiring;

import io.triadmq.broker.cluster.catalog.ClusterIdentity;
import io.triadmq.broker.cluster.messaging.forward.ForwardingLimits;
import io.triadmq.broker.cluster.messaging.forward.LeaderLink;
import io.triadmq.broker.cluster.messaging.forward.LeaderRpcClient;
import io.triadmq.broker.cluster.messaging.forward.OffsetForwarder;
import io.triadmq.broker.cluster.messaging.forward.RequestForwarder;
import io.triadmq.broker.cluster.messaging.migration.AssignmentRoutes;
import io.triadmq.broker.cluster.messaging.migration.RocketMqRegistrar;
import io.triadmq.broker.cluster.messaging.nameserver.ClaimCommands;
import io.triadmq.broker.cluster.messaging.nameserver.ClaimService;
import io.triadmq.broker.cluster.messaging.nameserver.NameServerDiscovery;
import io.triadmq.broker.cluster.messaging.nameserver.ReusedQueues;
import io.triadmq.broker.cluster.messaging.nameserver.RouteEligibility;
import io.triadmq.broker.cluster.peer.FollowerKeys;
import io.triadmq.broker.cluster.peer.FollowerStates;
import io.triadmq.broker.cluster.peer.MembershipReporter;
import io.triadmq.broker.cluster.peer.NodeSecretRotation;
import io.triadmq.broker.cluster.peer.OffsetHandoff;
import io.triadmq.broker.cluster.peer.SettingComparison;
import io.triadmq.broker.cluster.peer.SettingForwarder;
import io.triadmq.broker.cluster.upkeep.join.GroupLookup;
import io.triadmq.broker.cluster.upkeep.join.Rejoin;
import io.triadmq.broker.cluster.upkeep.join.SlaveJoiner;
import io.triadmq.broker.config.AccessConfig;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.remoting.RequestTable;
import io.triadmq.broker.service.catalog.setting.SharedSettings;
import io.triadmq.broker.service.messaging.group.GroupMembership;
import io.triadmq.broker.service.messaging.pull.OffsetCommitter;
import io.triadmq.broker.service.upkeep.drain.DrainState;
import io.triadmq.broker.service.upkeep.migration.MemberArrival;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.state.LiveIdentity;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.state.ReplicaState;
import io.triadmq.protocol.body.TopicRouteData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.tls.ClientEngines;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.NettyRpcClient;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.RequestRouter;
import io.triadmq.protocol.transport.Responder;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.protocol.transport.RpcClient.DisconnectListener;
import io.triadmq.protocol.transport.SigningRpcClient;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Assembles the cluster layer: this node's calls to the leader and to the NameServers. */
final class ClusterLayer implements ServiceLayer.OtherNodes {
    final RequestForwarder requestForwarder;
    final OffsetHandoff offsetHandoff;
    final ClaimService claims;
    final ClusterIdentity clusterIdentity;
    final ReusedQueues reusedQueues;
    final NameServerDiscovery discovery;
    final FollowerStates followers;
    private final GroupMembership membership;
    final NodeSecretRotation secrets;
    final SettingForwarder settings;
    final SettingComparison comparison;
    final SlaveJoiner joiner;
    final LiveIdentity own;
    final Rejoin rejoin;
    final MemberArrival arrival;
    final RocketMqRegistrar registrar;
    private final AssignmentRoutes assignmentRoutes;

    /** For an address that only a NameServer vouches for. Its owner could reuse a signature with another request code. */
    final RpcClient unsignedRpc;

    private final NodeBase node;
    private final RpcClient rpc;
    private final LeaderRpcClient toLeader;
    private final MembershipReporter reporter;
    private final LeaderLink link;

    private volatile List<String> nameServers = List.of();

    /** Set by {@link #serve}, before this node opens a connection. */
    private volatile RequestHandler fromLeader = RequestRouter.builder().build();

    /** @param mayKnowDeletedUsers while true, no request is forwarded */
    ClusterLayer(NodeBase node, @Nullable ClientEngines tls, Consumers consumers, BooleanSupplier mayKnowDeletedUsers) {
        this.node = node;
        BrokerConfig config = node.config();
        NodeIdentity identity = node.identity();
        Leadership leadership = node.leadership();
        ScheduledExecutorService timer = node.threads().timer();
        unsignedRpc = Environment.current()
                .newRpcClient(NettyRpcClient.DEFAULT_CONNECT_TIMEOUT, this::received, this::disconnected, tls);
        secrets = new NodeSecretRotation(config.access(), identity.nodeId(), unsignedRpc);
        AccessConfig.Login login = config.access().node();
        rpc = login == null
                ? unsignedRpc
                : new SigningRpcClient(
                        unsignedRpc, login.name(), () -> Objects.requireNonNull(secrets.signingSecret()));
        toLeader = new LeaderRpcClient(node.roster(), leadership, rpc);
        reporter = new MembershipReporter(
                identity.nodeId(), timer, toLeader, leadership, consumers.clients(), consumers.directory());
        link = new LeaderLink(toLeader, timer, node.replica().log()::suspectLeader, reporter::connectionLost);
        ForwardingLimits limits = ForwardingLimits.of(
                config.store().electionTimeout(), config.sends().outcomeTimeout());
        requestForwarder = new RequestForwarder(
                leadership,
                toLeader,
                node.threads().heldRequests(),
                Environment.current()::nanoTime,
                limits,
                RequestTable::retrySafety,
                mayKnowDeletedUsers);
        offsetHandoff = new OffsetHandoff(
                leadership, node.state().topics(), toLeader, node.clientAddress(), requestForwarder::isElectionOverdue);
        membership = consumers.membership();
        followers = new FollowerStates(consumers.membership());
        settings = new SettingForwarder(node.roster(), consumers.membership(), config.access(), secrets::signingSecret);
        comparison = new SettingComparison(
                node.replica().proposals(),
                node.state().leadership(),
                node.roster(),
                followers,
                node.agreed(),
                node::sharedSettings,
                timer);
        ReplicaState state = node.state();
        RouteEligibility eligibility = new RouteEligibility(
                node.roster(), leadership, () -> node.replica().log().readBarrier(Duration.ofMillis(900)));
        own = LiveIdentity.of(node.replica().log(), node.roster(), state.terms()::founded);
        rejoin = new Rejoin(identity, own, new GroupLookup(rpc, identity.group()), () -> nameServers);
        reusedQueues = new ReusedQueues(
                state.topics(),
                state.leadership(),
                state.terms(),
                state.losses(),
                node.replica().proposals());
        clusterIdentity = new ClusterIdentity(
                identity,
                state.catalog(),
                state.terms(),
                this::configuredNameServers,
                () -> own.group().groupId());
        ClaimCommands commands = new ClaimCommands(
                node.roster(),
                node.clientAddress(),
                config.network().aliases(),
                leadership,
                own,
                state.topics(),
                new DrainState(state.settings(), node.clock())::isOrdered,
                clusterIdentity,
                reusedQueues);
        claims = new ClaimService(
                node.roster(),
                eligibility,
                commands,
                rpc,
                leadership,
                own,
                state.topics(),
                node.clock().outside(),
                node.replica().log().elections(),
                node.threads().registration());

        arrival = MigrationAssembly.arrival(node);
        registrar = MigrationAssembly.registrar(node, arrival, commands::permissionMask);
        assignmentRoutes = new AssignmentRoutes(MigrationAssembly.stateOf(node), arrival, registrar, this::route);
        discovery = new NameServerDiscovery(
                config.discovery(),
                InetAddress::getAllByName,
                addresses -> {
                    nameServers = addresses;
                    node.clock().outside().expect(StoreLayer.nameServerCount(config, addresses));
                    claims.setNameServers(addresses);
                },
                node.threads().discovery());
        joiner = new SlaveJoiner(node.roster(), leadership, node.replica().log(), rpc, toLeader, () -> nameServers);
    }

    /** A client that signs with the node credentials, if there are any. */
    static RpcClient newClient(
            BrokerConfig config,
            @Nullable ClientEngines tls,
            RequestHandler requests,
            DisconnectListener disconnected) {
        RpcClient plain =
                Environment.current().newRpcClient(NettyRpcClient.DEFAULT_CONNECT_TIMEOUT, requests, disconnected, tls);
        AccessConfig.Login login = config.access().node();
        return login == null ? plain : new SigningRpcClient(plain, login.name(), login.secret());
    }

    /** @param leaderRequests handles what the leader sends over the connections that this node opens */
    void serve(RequestHandler leaderRequests) {
        fromLeader = leaderRequests;
    }

    /** The client that sends this node's registrations (claims) to the NameServers. */
    RpcClient rpc() {
        return rpc;
    }

    LeaderRpcClient toLeader() {
        return toLeader;
    }

    List<String> nameServers() {
        return nameServers;
    }

    /** Whether NameServers are configured or discovered. */
    boolean hasNameServers() {
        return !nameServers.isEmpty();
    }

    private List<String> configuredNameServers() {
        return discovery.configured();
    }

    void start(ClaimService.AfterClaim afterClaim) {
        reporter.start();
        node.leadership().addListener(link::changed);
        link.changed(node.leadership().current());
        claims.setPermission(node.config().restrictions().permission());
        claims.start(List.of(), afterClaim);
        registrar.start();
        discovery.start(node.config().nameServers());
        joiner.start(node.threads().discovery());
        rejoin.start(node.threads().discovery());
    }

    private void received(Connection connection, Command request, Responder responder) {
        fromLeader.handle(connection, request, responder);
    }

    private void disconnected(String dialledAddress) {
        link.disconnected(toLeader.advertisedAddress(dialledAddress));
    }

    @Override
    public Predicate<ConsumerCommand.SaveOffsets.Offset> offsetCourier() {
        return offsetHandoff;
    }

    @Override
    public OffsetCommitter onLeader(OffsetCommitter local) {
        return new OffsetForwarder(local, node.leadership(), requestForwarder);
    }

    @Override
    public CompletableFuture<@Nullable Void> announceTopics() {
        return claims.announce();
    }

    @Override
    public boolean nameServersKnowNoLeader() {
        return claims.nameServersKnowNoLeader();
    }

    @Override
    public boolean mayHoldReplacedTopic() {
        return reusedQueues.hasMissedTopicDeletion();
    }

    @Override
    public CompletableFuture<TopicRouteData> routeToAssign(String topic) {
        return assignmentRoutes.of(topic);
    }

    /** Asks the NameServers for the queues of a topic in all broker groups. */
    CompletableFuture<TopicRouteData> route(String topic) {
        return claims.route(topic);
    }

    @Override
    public String zoneOf(String followerId) {
        return followers.zoneOf(followerId);
    }

    @Override
    public CompletableFuture<List<NodeStatus>> followerStatuses() {
        return followers.ask();
    }

    @Override
    public CompletableFuture<Map<String, List<String>>> followerKeys() {
        return FollowerKeys.ask(membership);
    }

    void close() {
        registrar.close();
        link.close();
        requestForwarder.close();
        toLeader.close();
        rpc.close();
    }

    /** Replaces the configured NameServers. */
    void setNameServers(List<String> addresses) {
        discovery.setConfigured(addresses);
        node.live().noteChange(SharedSettings.NAME_SERVERS, String.join(";", addresses));
    }

    /** On the leader: passes changed settings to the followers, and answers when the broker group has agreed on them. */
    void shareSettings(Connection connection, Command request, Responder responder) {
        settings.handle(connection, request, answer -> {
            var unused = comparison.compare().whenComplete((compared, failure) -> responder.respond(answer));
        });
    }

    /** The addresses of the servers that check this node's credentials: the NameServers, and the nodes of the broker groups in use. */
    Set<String> servers() {
        Set<String> servers = new TreeSet<>(nameServers);
        Optional.ofNullable(node.leadership().current().leaderAddress()).ifPresent(servers::add);
        Catalog catalog = node.state().catalog();
        if (catalog.hasOwner()) {
            catalog.cluster().members().forEach((group, member) -> {
                if (member.active() || group.equals(node.identity().group())) {
                    servers.addAll(member.addresses());
                }
            });
        }
        return servers;
    }

    /** The settings in which this node differs from its broker group. Timer thread only. */
    List<NodeCondition> settingConditions() {
        boolean hasCredentials = node.config().access().node() != null;
        return Stream.concat(comparison.conditions().stream(), reporter.conditions(hasCredentials).stream())
                .toList();
    }
}
