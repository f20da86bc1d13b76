package io.triadmq.nameserver.handler;

import io.triadmq.nameserver.route.Audience;
import io.triadmq.nameserver.route.Registry;
import io.triadmq.nameserver.route.RouteChange;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.internal.WatchedRoute;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Handles a WATCH_ROUTES that lists the client's routes. The long poll returns when one of those routes differs from
 * this server's. The watches are indexed by topic, so a change costs nothing for the clients that do not use the topic.
 *
 * <p>A connection has one such watch; a new one ends the previous one. Thread-safe.
 */
final class TopicWatchHandler implements RequestHandler {
    // Estimates of the heap. The transport's budget counts the request itself.
    private static final int WATCH_BYTES = 200;
    private static final int ROUTE_BYTES = 140;
    private static final int TOPIC_BYTES = 200;

    /** An open long poll. Equality is identity. */
    private static final class Watch {
        final Connection connection;
        final Command request;
        final Responder responder;
        final long deadlineNanos;
        final List<WatchedRoute> routes;
        final long bytes;

        Watch(Connection connection, Command request, Responder responder, long nowNanos) {
            this.connection = connection;
            this.request = withoutBody(request);
            this.responder = responder;
            this.deadlineNanos = nowNanos + WatchHandler.waitNanos(request);
            this.routes = WatchedRoute.decode(request.body());
            this.bytes = WATCH_BYTES + (long) ROUTE_BYTES * routes.size() + request.weight();
        }
    }

    private record RouteKey(String topic, Audience audience) {}

    private final RouteHandler routes;
    private final Audiences audiences;
    private final RequestHandler byRevision;
    private final RequestHandler whenReady;
    private final LongSupplier nanoTime;
    private final long maxBytes;

    // Guarded by this.
    private final Map<Connection, Watch> byConnection = new LinkedHashMap<>();
    private final Map<String, Set<Watch>> byTopic = new HashMap<>();
    private long bytes;

    /** @param byRevision serves the watches that list no routes, and those that would exceed {@code maxBytes} */
    TopicWatchHandler(
            Registry registry,
            RouteHandler routes,
            Audiences audiences,
            RequestHandler byRevision,
            LongSupplier nanoTime,
            long maxBytes) {
        this.routes = routes;
        this.audiences = audiences;
        this.byRevision = byRevision;
        this.whenReady = new ReadinessGate(registry, this::open);
        this.nanoTime = nanoTime;
        this.maxBytes = maxBytes;
        registry.onChange(this::changed);
    }

    @Override
    public void handle(Connection connection, Command request, Responder responder) {
        if (request.isOneWay()) {
            return;
        }
        if (request.fields().booleanOr(WatchedRoute.LISTED, false)) {
            whenReady.handle(connection, request, responder);
        } else {
            byRevision.handle(connection, withoutBody(request), responder);
        }
    }

    /** A waiting request does not need its body. */
    private static Command withoutBody(Command request) {
        return request.copy().withBody(null);
    }

    private void open(Connection connection, Command request, Responder responder) {
        Watch watch = new Watch(connection, request, responder, nanoTime.getAsLong());
        Watch previous = watchOf(connection);
        if (previous != null) {
            answer(previous, new BitSet());
        }
        if (!add(watch)) {
            byRevision.handle(connection, watch.request, responder);
            return;
        }
        // Compare after adding, so that any later change finds the watch in the index.
        BitSet outdated = outdated(watch, topic -> true, new HashMap<>());
        boolean clientKnowsMode = WatchedRoute.BY_TOPIC.equals(request.fields().get("rev"));
        if (!outdated.isEmpty() || !clientKnowsMode) {
            answer(watch, outdated);
        }
    }

    private void changed(RouteChange change) {
        Map<RouteKey, Long> digests = new HashMap<>();
        for (Watch watch : affectedBy(change)) {
            BitSet outdated = outdated(watch, change::includes, digests);
            if (!outdated.isEmpty()) {
                answer(watch, outdated);
            }
        }
    }

    /**
     * Returns the positions of the watch's routes that differ from this server's.
     *
     * @param digests the digests computed so far, which the watches of one change share
     */
    private BitSet outdated(Watch watch, Predicate<String> mayDiffer, Map<RouteKey, Long> digests) {
        Audience audience = audiences.ofWatch(watch.connection);
        BitSet outdated = new BitSet();
        for (int position = 0; position < watch.routes.size(); position++) {
            WatchedRoute held = watch.routes.get(position);
            if (mayDiffer.test(held.topic())) {
                long current = digests.computeIfAbsent(
                        new RouteKey(held.topic(), audience), key -> routes.digest(key.topic(), key.audience()));
                outdated.set(position, current != held.digest());
            }
        }
        return outdated;
    }

    /** Ends the expired long polls, and those of closed connections. Call it about once a second. */
    void expire() {
        long now = nanoTime.getAsLong();
        for (Watch watch : all()) {
            if (!watch.connection.isOpen()) {
                remove(watch);
            } else if (watch.deadlineNanos - now <= 0) {
                answer(watch, new BitSet());
            }
        }
    }

    private void answer(Watch watch, BitSet outdated) {
        if (remove(watch)) {
            watch.responder.respond(Command.response(watch.request, ResponseCode.SUCCESS)
                    .with("rev", WatchedRoute.BY_TOPIC)
                    .withBody(outdated.toByteArray()));
        }
    }

    private synchronized @Nullable Watch watchOf(Connection connection) {
        return byConnection.get(connection);
    }

    private synchronized List<Watch> all() {
        return List.copyOf(byConnection.values());
    }

    private synchronized Collection<Watch> affectedBy(RouteChange change) {
        if (change.everyTopic()) {
            return all();
        }
        Set<Watch> affected = new LinkedHashSet<>();
        change.topics().forEach(topic -> affected.addAll(byTopic.getOrDefault(topic, Set.of())));
        return affected;
    }

    private synchronized boolean add(Watch watch) {
        long topicBytes = (long) TOPIC_BYTES * (byTopic.size() + watch.routes.size());
        if (bytes + watch.bytes + topicBytes > maxBytes || byConnection.putIfAbsent(watch.connection, watch) != null) {
            return false;
        }
        bytes += watch.bytes;
        for (WatchedRoute route : watch.routes) {
            byTopic.computeIfAbsent(route.topic(), topic -> new LinkedHashSet<>(2))
                    .add(watch);
        }
        return true;
    }

    /** Returns false if the watch has already ended. */
    private synchronized boolean remove(Watch watch) {
        if (!byConnection.remove(watch.connection, watch)) {
            return false;
        }
        bytes -= watch.bytes;
        for (WatchedRoute route : watch.routes) {
            Set<Watch> watches = byTopic.get(route.topic());
            if (watches != null && watches.remove(watch) && watches.isEmpty()) {
                byTopic.remove(route.topic());
            }
        }
        return true;
    }
}
