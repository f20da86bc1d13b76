package io.triadmq.broker.cluster.messaging.migration;

import io.triadmq.broker.cluster.messaging.nameserver.RouteQuery;
import io.triadmq.broker.service.upkeep.migration.MemberArrival;
import io.triadmq.broker.service.upkeep.migration.MigrationState;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.state.LiveRoster;
import io.triadmq.protocol.body.TopicRouteData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.migration.MigrationSource;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node registered at the NameServers of the RocketMQ cluster that is being migrated. Without a migration it
 * has no thread and no connection, and looks up one setting each second. All work runs on the registration thread.
 *
 * <p>Every voter sends RocketMQ's {@code REGISTER_BROKER} to each NameServer within 1 s of a change, and every 10 s.
 * The leader has broker id 0, and its term is the {@code stateVersion}, so a NameServer of version 5 ignores a deposed
 * leader. A broker group that was restored from a backup does not register.
 *
 * <p>RocketMQ's NameServers get only a node's {@code brokerIP1}. They apply {@code brokerPermission} and a drain, but
 * not {@code triad topic writes} and {@code triad broker writes}. They keep the route of a topic that is deleted in
 * TriadMQ, until {@code mqadmin deleteTopic} removes it there.
 */
public final class RocketMqRegistrar {
    private static final Logger LOG = LoggerFactory.getLogger(RocketMqRegistrar.class);

    private static final long CHECK_MILLIS = 1_000;

    /** A NameServer of version 4 believes a deposed leader. The next registration of the real leader corrects that. */
    private static final Duration REPEAT = Duration.ofSeconds(10);

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** One request at a time goes to a NameServer, so that an older one cannot overtake a newer one. */
    private static final class Link {
        boolean inFlight;

        @Nullable
        Command accepted;

        long acceptedNanos;
    }

    private final MigrationState migration;
    private final MemberArrival arrival;
    private final RegistrationFrames frames;
    private final LiveRoster roster;
    private final Leadership leadership;
    private final Supplier<RpcClient> clients;
    private final ScheduledExecutorService timer;

    /** Why a NameServer does not have this node, by address. */
    private final Map<String, String> failures = new ConcurrentSkipListMap<>();

    // Registration thread only.
    private final Map<String, Link> links = new HashMap<>();
    private boolean knewLeader;

    // Guarded by this.
    private @Nullable RpcClient rpc;
    private boolean closed;

    /** @param clients makes the client, at most once; it must not sign with the node credentials */
    public RocketMqRegistrar(
            MigrationState migration,
            MemberArrival arrival,
            RegistrationFrames frames,
            LiveRoster roster,
            Leadership leadership,
            Supplier<RpcClient> clients,
            ScheduledExecutorService timer) {
        this.migration = migration;
        this.arrival = arrival;
        this.frames = frames;
        this.roster = roster;
        this.leadership = leadership;
        this.clients = clients;
        this.timer = timer;
    }

    public void start() {
        leadership.addListener(view -> execute(this::check));
        var unused = timer.scheduleWithFixedDelay(this::check, 0, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void check() {
        // Until it has heard of a leader, a node may still be replaying an older state.
        knewLeader |= leadership.current().leaderId() != null;
        MigrationSource source = knewLeader && roster.isVoter() ? migration.source() : null;
        if (source == null && links.isEmpty()) {
            return;
        }
        RpcClient client = client();
        if (client == null) {
            return;
        }
        List<String> wanted = source == null ? List.of() : source.nameServers();
        for (String address : List.copyOf(links.keySet())) {
            if (!wanted.contains(address)) {
                links.remove(address);
                failures.remove(address);
                // The NameServer unregisters a broker when its connection closes.
                client.disconnect(address, "the migration no longer needs this registration");
                LOG.info("left RocketMQ's NameServer {}", address);
            }
        }
        if (!links.keySet().containsAll(wanted)) {
            arrival.begin();
        }
        wanted.forEach(address -> register(client, address, links.computeIfAbsent(address, added -> new Link())));
    }

    @SuppressWarnings("ReferenceEquality") // a changed frame is another object
    private void register(RpcClient client, String address, Link link) {
        Command frame = frames.current();
        boolean current = link.accepted == frame
                && client.isConnected(address)
                && Environment.current().nanoTime() - link.acceptedNanos < REPEAT.toNanos();
        if (link.inFlight || current) {
            return;
        }
        link.inFlight = true;
        var unused = client.invoke(address, frame.copy(), TIMEOUT)
                .whenComplete((answer, failure) -> execute(() -> {
                    link.inFlight = false;
                    if (links.get(address) != link) {
                        return;
                    }
                    if (answer != null && answer.code() == ResponseCode.SUCCESS) {
                        accepted(address, link, frame);
                    } else {
                        link.accepted = null;
                        failed(address, answer, failure);
                    }
                }));
    }

    private void accepted(String address, Link link, Command frame) {
        if (link.accepted == null) {
            LOG.info("registered with RocketMQ's NameServer {}", address);
        }
        link.accepted = frame;
        link.acceptedNanos = Environment.current().nanoTime();
        failures.remove(address);
    }

    private void failed(String address, @Nullable Command answer, @Nullable Throwable failure) {
        String reason = answer == null ? "does not answer" : "refuses this node with code " + answer.code();
        if (!reason.equals(failures.put(address, reason))) {
            LOG.warn(
                    "RocketMQ's NameServer {} {}, trying every second: {}",
                    address,
                    reason,
                    answer == null ? String.valueOf(failure) : answer.remark());
        }
    }

    /** A warning for each NameServer that does not have this node. Any thread. */
    public List<NodeCondition> conditions() {
        return failures.entrySet().stream()
                .map(failure -> ConditionKind.MIGRATION_UNREGISTERED.of(
                        failure.getKey(),
                        "RocketMQ's NameServer " + failure.getKey() + " " + failure.getValue()
                                + ", so its clients may not find this node",
                        "check the network; if no application uses it any more, run triad migrate finish --detach"))
                .toList();
    }

    /** Asks RocketMQ's NameServers for a route, over the connections of the registrations. Any thread. */
    CompletableFuture<TopicRouteData> route(List<String> nameServers, String topic) {
        RpcClient client = client();
        return client == null
                ? CompletableFuture.failedFuture(new IllegalStateException("the node is stopping"))
                : new RouteQuery(client, topic).ask(nameServers);
    }

    private synchronized @Nullable RpcClient client() {
        if (rpc == null && !closed) {
            rpc = clients.get();
        }
        return rpc;
    }

    /** Closes the connections, which unregisters this node. Any thread. */
    public synchronized void close() {
        closed = true;
        if (rpc != null) {
            rpc.close();
            rpc = null;
        }
    }

    private void execute(Runnable work) {
        try {
            timer.execute(work);
        } catch (RejectedExecutionException e) {
            LOG.debug("stopping: no more registrations are sent");
        }
    }
}
