package io.triadmq.broker.wiring;

import io.triadmq.broker.lifecycle.OneWayRequests;
import io.triadmq.broker.service.messaging.offset.OffsetBuffer;
import io.triadmq.broker.service.messaging.zone.ZoneFollower;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.transport.RpcServer;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finishes the requests that a stopping node has received. Each wait ends as soon as its work is done, and has a
 * timeout for a frozen peer, a missing majority, or a client that never stops sending. Runs on the thread that stops
 * the node, after the gate has closed.
 *
 * <p>No client retries a one-way request, so the node first stores each one that it has received, or passes it to the
 * leader. It waits at most 5 s for a majority, and then logs {@code stopping with unconfirmed one-way requests}. A
 * client can still lose a request that it writes just as the node closes its connection. The node therefore closes
 * after 200 ms without a one-way request, and waits at most 1 s for that pause. {@code triad node prepare-stop} adds a
 * safeguard: a leader's clients have moved to the next leader before the stop, so they write nothing to the node.
 */
final class RequestDrain {
    private static final Logger LOG = LoggerFactory.getLogger(RequestDrain.class);

    private static final Duration SENDS_TIMEOUT = Duration.ofSeconds(2);

    /**
     * A client loses the one-way request that it writes at the moment when its connection closes. The commits of the
     * last half messages are still to come when the gate closes, so the connections stay open until such a pause.
     */
    private static final Duration PAUSE = Duration.ofMillis(200);

    private static final Duration PAUSE_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    /** Long enough to replace a frozen leader, with the default election timeout. */
    private static final Duration ONE_WAY_TIMEOUT = Duration.ofSeconds(5);

    /** Covers the report that tells the leader, and one more pull of each consumer. */
    private static final Duration ZONE_READERS_PAUSE = Duration.ofMillis(4 * ZoneFollower.REPORT_MILLIS);

    private static final long POLL_MILLIS = 5;

    private final RpcServer server;
    private final OneWayRequests oneWays;
    private final ServiceLayer services;
    private final ClusterLayer cluster;

    RequestDrain(RpcServer server, OneWayRequests oneWays, ServiceLayer services, ClusterLayer cluster) {
        this.server = server;
        this.oneWays = oneWays;
        this.services = services;
        this.cluster = cluster;
    }

    /**
     * Sends the consumers of this follower's zone back to the leader. RocketMQ's clients would retry a stopped follower until their next
     * route refresh. Unlike the other steps, this one needs the open gate.
     */
    void sendZoneReadersBack() {
        ZoneFollower follower = services.consuming.readServices.zones.follower;
        boolean serves = follower.isCurrent() && follower.hasReaders();
        follower.beginStop();
        if (serves) {
            await(() -> false, ZONE_READERS_PAUSE);
        }
    }

    /** Answers the waiting pulls, and waits for the sends in flight. */
    void answerClients() {
        services.consuming.readServices.waiters.giveUpAll();
        await(services.producing.deadlines::isIdle, SENDS_TIMEOUT);
    }

    /** Closes the remoting port, and waits until each one-way request is in the log or at the leader. */
    void finishOneWayRequests() {
        await(() -> oneWays.noneArrivedFor(PAUSE), PAUSE_TIMEOUT);
        server.drain(CLOSE_TIMEOUT);
        if (!await(() -> oneWays.areFinished() && flushOffsets(), ONE_WAY_TIMEOUT)) {
            LOG.warn(
                    "stopping with unconfirmed one-way requests, which may be lost: no majority stored them within {} s",
                    ONE_WAY_TIMEOUT.toSeconds());
        }
    }

    /** Returns whether all buffered offsets are saved, or were sent to the new leader. */
    private boolean flushOffsets() {
        OffsetBuffer offsets = services.consuming.offsetServices.offsetBuffer;
        offsets.flush();
        return offsets.isEmpty() && cluster.offsetHandoff.isIdle();
    }

    /** Returns false after the timeout or an interrupt. */
    private static boolean await(BooleanSupplier condition, Duration timeout) {
        long end = Environment.current().nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (Environment.current().nanoTime() - end >= 0) {
                return false;
            }
            try {
                Environment.current().sleep(POLL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return true;
    }
}
