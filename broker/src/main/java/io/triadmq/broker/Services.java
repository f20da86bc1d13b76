package io.triadmq.broker;

import io.triadmq.broker.access.AccessGate;
import io.triadmq.broker.access.Accounts;
import io.triadmq.broker.claim.ClaimService;
import io.triadmq.broker.config.AccessConfig;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.LiveConfig;
import io.triadmq.broker.config.NameServerList;
import io.triadmq.broker.config.NodeIdentity;
import io.triadmq.broker.filter.PropertyFilters;
import io.triadmq.broker.forward.LeaderLink;
import io.triadmq.broker.forward.Relay;
import io.triadmq.broker.forward.RelayLimits;
import io.triadmq.broker.group.ReplyDelivery;
import io.triadmq.broker.handler.FollowerStates;
import io.triadmq.broker.handler.GroupProgress;
import io.triadmq.broker.handler.HandlerParts;
import io.triadmq.broker.handler.Handlers;
import io.triadmq.broker.log.ClientSends;
import io.triadmq.broker.metrics.NodeReadings;
import io.triadmq.broker.metrics.TrafficReadings;
import io.triadmq.broker.offset.OffsetBuffer;
import io.triadmq.broker.offset.OffsetCourier;
import io.triadmq.broker.pop.HeldMessages;
import io.triadmq.broker.pop.MessageKeeper;
import io.triadmq.broker.pull.PullPool;
import io.triadmq.broker.pull.PullService;
import io.triadmq.broker.pull.PullWaiters;
import io.triadmq.broker.pull.QueueReader;
import io.triadmq.broker.pull.ReplicaChoice;
import io.triadmq.broker.pull.SharedBarrier;
import io.triadmq.broker.pull.YoungQueues;
import io.triadmq.broker.replica.Replica;
import io.triadmq.broker.retention.DiskRoom;
import io.triadmq.broker.retention.FollowerDisks;
import io.triadmq.broker.retention.UnreadMessages;
import io.triadmq.broker.retention.UnreadTally;
import io.triadmq.broker.schedule.Expiring;
import io.triadmq.broker.schedule.LastingTimer;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.state.ReplicaState;
import io.triadmq.broker.stats.TrafficMeter;
import io.triadmq.broker.timer.OldRecords;
import io.triadmq.broker.timer.TimerService;
import io.triadmq.broker.transaction.CheckService;
import io.triadmq.broker.transaction.ProducerAsking;
import io.triadmq.metrics.MetricsServer;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.message.DelayLevels;
import io.triadmq.protocol.message.HostAddress;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.ConnectionListener;
import io.triadmq.protocol.transport.NettyRpcClient;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.protocol.transport.SigningRpcClient;
import java.lang.management.ManagementFactory;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a broker does besides replicating: built around a replica, with one timer thread for all that is periodic. */
final class Services implements ConnectionListener {
    private static final Logger LOG = LoggerFactory.getLogger(Services.class);

    /** Pulls that may wait for messages on one node; each costs some hundred bytes. */
    private static final int MAX_WAITING_PULLS = 100_000;
    /** Requests that may wait for a thread: more than that would be answered too late to be of use. */
    private static final int MAX_QUEUED = 10_000;

    /** Searches by key that may wait for a thread. One runs at a time, and takes a millisecond at least. */
    private static final int MAX_SEARCHES = 1_000;

    /** So many take turns, each with what it has found so far, which may be 4 MiB. */
    private static final int SEARCH_THREADS = 8;

    private static final long SILENT_PEERS_MILLIS = 1_000;
    private static final long SUBSCRIPTIONS_MILLIS = 5_000;
    private static final long DISKS_MILLIS = 2_000;

    private static final Duration BARRIER_TIMEOUT = Duration.ofMillis(1500);

    private final BrokerConfig config;
    private final LiveConfig live;
    private final Replica replica;
    private final ReplicaState state;
    private final String clientAddress;
    private final ScheduledExecutorService timer = new LastingTimer("timer");
    private final RpcClient rpc;
    private final Consumers consumers;
    private final LeaderLink link;
    private final Relay relay;
    private final ClientSends sends;
    private final OffsetBuffer offsets;
    private final PullPool pullPool;
    private final PullPool queryPool;
    private final PullPool searchPool;
    private final PullPool clientPool;
    private final PullPool sendBackPool;
    private final PullWaiters waiters;
    private final TimerService timers;
    private final AtomicReference<@Nullable ProducerAsking> askingHolder = new AtomicReference<>();
    private final CheckService checks;
    private final Handover handover;
    private final Handlers handlers;
    private final HeldMessages held;
    private final MessageKeeper keeper;
    private final ClaimService claims;
    private final Upkeep upkeep;
    private final TrafficMeter traffic = new TrafficMeter();
    private final UnreadTally unreadTally = new UnreadTally();
    private final long startMillis = System.currentTimeMillis();
    private final FollowerStates followers;
    private final FollowerDisks followerDisks;
    private volatile DiskRoom room = DiskRoom.ENOUGH;

    /** Position before which this node would delete its log for want of room. */
    private final Expiring<Long> ownWish = new Expiring<>(Duration.ofSeconds(30), System::nanoTime);

    private final NodeReadings nodeReadings;
    private final TrafficReadings trafficReadings;
    private volatile @Nullable MetricsServer metrics;
    private volatile long endPosition;
    private volatile Runnable deleteExpired = () -> {};

    // Timer thread only.
    private boolean led;

    Services(BrokerConfig config, Replica replica, String clientAddress, HostAddress storeHost) {
        this.config = config;
        this.live = new LiveConfig(config);
        this.replica = replica;
        this.state = replica.state();
        this.clientAddress = clientAddress;
        NodeIdentity identity = config.identity();
        Leadership leadership = state.leadership();
        AtomicReference<LeaderLink> linkHolder = new AtomicReference<>();
        this.rpc = signed(
                config.access().node(),
                new NettyRpcClient(1, NettyRpcClient.DEFAULT_CONNECT_TIMEOUT, this::fromNode, address -> {
                    LeaderLink known = linkHolder.get();
                    if (known != null) {
                        known.disconnected(address);
                    }
                }));
        this.consumers =
                new Consumers(identity, config.topics().rejectsConflicts(), state, replica.proposals(), rpc, timer);
        this.followers = new FollowerStates(consumers.membership());
        this.followerDisks = new FollowerDisks(identity.peers().size());
        this.link = new LeaderLink(rpc, timer, replica.log()::suspectLeader, consumers::leaderLost);
        linkHolder.set(link);
        this.relay = new Relay(
                leadership,
                rpc,
                timer,
                System::nanoTime,
                RelayLimits.of(config.store().electionTimeout(), config.sends().outcomeTimeout()));
        this.sends = new ClientSends(replica.proposals());
        this.offsets = new OffsetBuffer(
                replica.proposals(),
                state.offsets(),
                queue -> state.index().range(queue).next(),
                new OffsetCourier(leadership, state.topics(), rpc, clientAddress, relay::isHopeless));
        this.pullPool = new PullPool("pull", config.pulls().threads(), MAX_QUEUED);
        this.queryPool = new PullPool("query", config.pulls().queryThreads(), MAX_QUEUED);
        this.searchPool = new PullPool("search", SEARCH_THREADS, MAX_SEARCHES);
        this.clientPool = new PullPool("client", config.pulls().clientThreads(), MAX_QUEUED);
        this.sendBackPool = new PullPool("send-back", config.pulls().clientThreads(), MAX_QUEUED);
        this.waiters = new PullWaiters(state.index(), pullPool, System::nanoTime, MAX_WAITING_PULLS);
        this.handover = new Handover(replica.log());
        SharedBarrier barrier = new SharedBarrier(() -> replica.log().readBarrier(BARRIER_TIMEOUT));
        long farBytes = (long) (physicalMemory() * config.pulls().memoryShare());
        ReplicaChoice choice = new ReplicaChoice(
                leadership, identity.number(), consumers::connectedFollowers, () -> endPosition, farBytes);
        YoungQueues young =
                new YoungQueues(state.index(), () -> replica.log().status().endPosition(), farBytes);
        PullService pulls = new PullService(
                new QueueReader(state.index(), replica.reader()),
                waiters,
                pullPool,
                barrier,
                leadership,
                choice,
                System::nanoTime,
                traffic,
                state.offsets()::get);
        Supplier<DelayLevels> levels =
                () -> Objects.requireNonNullElse(state.levels().get(), config.delayLevels());
        OldRecords old = new OldRecords(replica.log(), live::keep, Clock.systemUTC());
        this.timers = new TimerService(
                replica.logClock().wall(),
                leadership,
                state.topics(),
                state.timers(),
                replica.reader(),
                replica.proposals(),
                old);
        ProducerAsking asking = new ProducerAsking(
                consumers.clients(), consumers.membership(), replica.reader(), storeHost, identity.group());
        this.checks = new CheckService(
                replica.logClock(),
                config.transactions(),
                live::keep,
                leadership,
                state.topics(),
                state.halves(),
                replica.proposals(),
                asking);
        askingHolder.set(asking);
        this.claims = new ClaimService(identity, clientAddress, rpc, leadership, state.terms(), state.topics(), timer);
        PropertyFilters filters = new PropertyFilters(config.pulls().propertyFilter());
        Map<String, Consumer<String>> changeable = new HashMap<>();
        changeable.put("namesrvAddr", text -> claims.setNameServers(NameServerList.parse(text)));
        changeable.put("enablePropertyFilter", filters::enable);
        LiveConfig.KEYS.forEach(key -> changeable.put(key, text -> live.change(key, text)));
        this.handlers = new Handlers(new HandlerParts(
                config,
                live,
                state,
                replica.proposals(),
                sends,
                replica.reader(),
                replica.log(),
                consumers.clients(),
                consumers.directory(),
                consumers.membership(),
                consumers.subscriptions(),
                relay,
                offsets,
                pulls,
                waiters,
                pullPool,
                queryPool,
                searchPool,
                clientPool,
                sendBackPool,
                young,
                barrier,
                traffic,
                filters,
                levels,
                old,
                replica.logClock(),
                storeHost,
                handover::start,
                handover::isRunning,
                this::status,
                claims::announce,
                claims::route,
                () -> deleteExpired.run(),
                changeable));
        this.held = new HeldMessages(state.shared(), state.index());
        this.keeper = new MessageKeeper(
                leadership,
                held,
                replica.reader(),
                replica.proposals(),
                handlers.deadLetters(),
                replica.logClock()::millis,
                live::keep);
        this.upkeep = new Upkeep(replica, handlers, claims, timer);
        this.nodeReadings = new NodeReadings(
                identity, config.store(), replica.log(), state, unreadTally, waiters::size, relay::heldCount);
        this.trafficReadings = new TrafficReadings(
                traffic,
                new GroupProgress(state, consumers.directory(), pulls.pulled(), identity.group()),
                consumers.subscriptions(),
                leadership);
    }

    private static RpcClient signed(AccessConfig.@Nullable Login node, RpcClient client) {
        return node == null ? client : new SigningRpcClient(client, node.name(), node.secret());
    }

    LiveConfig live() {
        return live;
    }

    RequestHandler router() {
        return new AccessGate(
                config.access(),
                new Accounts(state.settings()),
                config.identity().cluster(),
                handlers.router());
    }

    void start() {
        replica.addAppliedListener(waiters);
        consumers.start();
        state.leadership().addListener(this::leadershipChanged);
        leadershipChanged(state.leadership().current());
        claims.start(config.nameServers());
        timers.start();
        checks.start();
        upkeep.start(offsets, waiters, consumers.clients(), traffic);
        upkeep.every(SILENT_PEERS_MILLIS, consumers.membership()::closeSilentPeers);
        upkeep.every(DISKS_MILLIS, this::askForDisks);
        upkeep.every(SUBSCRIPTIONS_MILLIS, () -> {
            if (state.leadership().current().leading()) {
                consumers.subscriptions().look();
            } else {
                consumers.subscriptions().rest();
            }
        });
        upkeep.every(1000, () -> endPosition = replica.log().status().endPosition());
        metrics = MetricsServer.start(config.metrics(), readings -> {
            nodeReadings.read(readings);
            trafficReadings.read(readings);
        });
    }

    /** What another member sends over a connection that this node opened: the leader's checks, questions and settings. */
    private void fromNode(Connection connection, Command request, Responder responder) {
        ProducerAsking known = askingHolder.get();
        if (request.code() == RequestCode.CHECK_TRANSACTION_STATE && known != null) {
            known.passOn(request);
        } else if (request.code() == RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT) {
            ReplyDelivery.give(consumers.clients(), request)
                    .thenAccept(given -> responder.respond(Command.response(
                            request, given ? ResponseCode.SUCCESS : ResponseCode.CONSUMER_NOT_ONLINE)));
        } else if (request.code() == RequestCode.UPDATE_BROKER_CONFIG) {
            handlers.settingsOfLeader().handle(connection, request, responder);
        } else if (request.code() == TriadCode.NODE_STATUS) {
            responder.respond(Command.response(request, ResponseCode.SUCCESS).withBody(status().toJson()));
        } else {
            responder.respond(Command.response(
                    request, ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "requests go to the server's port"));
        }
    }

    /** Any thread of the log: only hands over. */
    private void leadershipChanged(Leadership.View view) {
        link.changed(view);
        try {
            timer.execute(() -> afterChange(view));
        } catch (RejectedExecutionException e) {
            LOG.debug("stopping, the change of leadership needs no attention");
        }
    }

    private void afterChange(Leadership.View view) {
        if (view.leading()) {
            consumers.leaderStarted(view.term());
            upkeep.createDefaults(view);
        } else if (led) {
            // They would be woken here too, but a node that lost its leadership may be cut off from the rest.
            waiters.giveUpAll();
        }
        led = view.leading();
    }

    private static long physicalMemory() {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof com.sun.management.OperatingSystemMXBean machine) {
            return machine.getTotalMemorySize();
        }
        return Runtime.getRuntime().maxMemory() * 4;
    }

    /** @param order begins to delete what is too old, whatever the hour */
    void onDeleteExpired(Runnable order) {
        deleteExpired = order;
    }

    NodeStatus status() {
        return NodeStatuses.of(config, replica, room, ownWish.get(), clientAddress, startMillis);
    }

    /** Unresolved half messages, undelivered and unfinished ones are needed, however old they are. */
    long logNeededFrom() {
        return Math.min(
                held.eldestPosition(),
                Math.min(state.halves().eldestPosition(), state.timers().eldestPosition()));
    }

    void setRoom(DiskRoom now) {
        room = now;
        refuseSendsWithoutRoom();
        replica.setDiskFull(now == DiskRoom.NOTHING);
        replica.log().declineLeadership(now != DiskRoom.ENOUGH);
    }

    private void refuseSendsWithoutRoom() {
        sends.setDiskFull(room != DiskRoom.ENOUGH || followerDisks.areFull());
    }

    private void askForDisks() {
        if (state.leadership().current().leading()) {
            followers.ask().thenAccept(this::disksAre);
        } else {
            disksAre(List.of());
        }
    }

    private void disksAre(List<NodeStatus> told) {
        followerDisks.told(told);
        refuseSendsWithoutRoom();
    }

    UnreadTally unreadTally() {
        return unreadTally;
    }

    UnreadMessages unread() {
        return new UnreadMessages(
                state.topics(), state.groups(), state.offsets(), state.shared(), state.index(), state.keys());
    }

    /** The log before a position is to be deleted as soon as no message needs it; may block for some seconds. */
    void releaseLog(long position, boolean forWantOfRoom) {
        ownWish.set(forWantOfRoom ? position : null);
        release(position, forWantOfRoom);
    }

    private void release(long position, boolean forWantOfRoom) {
        timers.release(position);
        keeper.release(position);
        if (forWantOfRoom) {
            checks.release(position);
        }
    }

    /** Does the same for followers that need it, since only the leader can; may block for some seconds. */
    void releaseLogForFollowers() {
        long position = followerDisks.wantedBefore();
        if (position > 0 && state.leadership().current().leading()) {
            release(position, true);
        }
    }

    ClaimService claims() {
        return claims;
    }

    Handover handover() {
        return handover;
    }

    /** The port that metrics are served on; 0 when they are not. */
    int metricsPort() {
        MetricsServer served = metrics;
        return served == null ? 0 : served.port();
    }

    @Override
    public void closed(Connection connection) {
        consumers.closed(connection);
        waiters.clientLeft();
    }

    @Override
    public void answeredWithout(int responseCode) {
        traffic.answeredWithout(responseCode);
    }

    /** Answers what waits and lets what is in flight end. */
    void drain(Duration longest) {
        waiters.giveUpAll();
        offsets.flush();
        long end = System.nanoTime() + longest.toNanos();
        while (!handlers.isIdle() && System.nanoTime() - end < 0) {
            try {
                Thread.sleep(5);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    void close() {
        MetricsServer served = metrics;
        if (served != null) {
            served.close();
        }
        timers.close();
        checks.close();
        link.close();
        relay.close();
        rpc.close();
        timer.shutdownNow();
        pullPool.close();
        queryPool.close();
        searchPool.close();
        clientPool.close();
        sendBackPool.close();
    }

    static Thread daemon(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }
}
