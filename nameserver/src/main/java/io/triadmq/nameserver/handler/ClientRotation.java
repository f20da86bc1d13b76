package io.triadmq.nameserver.handler;

import io.triadmq.nameserver.route.Registry;
import io.triadmq.protocol.cluster.RouteRules;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.Language;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Sends RocketMQ's clients on to their next NameServer while this one does not hear the leader of a broker group that hosts their topics.
 * Those clients change their NameServer only when its connection has closed, whatever it responds. Other clients stay, because the next
 * NameServer in their list may be down.
 *
 * <p>A NameServer cannot tell whether it is cut off, or whether the leaders are really down. So it always answers first: a consumer needs
 * the route to read from a broker group without a majority. It closes the connection {@link #DELAY} later, if the route is still
 * in doubt. An ordinary election thus moves no client to a NameServer that may have failed with the leader's machine.
 *
 * <p>The C++ client, which the older Python and Node clients wrap, reconnects to the same NameServer unless a request has failed. So its
 * connection closes during its next request.
 *
 * <p>Thread-safe.
 */
final class ClientRotation implements RequestHandler {
    /** Longer than an election, and than the requests of one route poll. RocketMQ's clients poll every 30 s by default. */
    static final Duration DELAY = Duration.ofSeconds(5);

    private static final String REASON = "another NameServer may hear the leaders that this one lacks";

    /** A connection's first request for a route that is in doubt. */
    private record Doubt(String topic, long askedNanos, boolean needsFailedRequest) {
        boolean isDue(long now) {
            return now - askedNanos >= DELAY.toNanos();
        }
    }

    private final Registry registry;
    private final Supplier<Set<String>> expectedGroups;
    private final Audiences audiences;
    private final LongSupplier nanoTime;
    private final RequestHandler routeHandler;

    /** Has at most one entry for each open connection. Guarded by this. */
    private final Map<Connection, Doubt> doubts = new LinkedHashMap<>();

    /** As of the last check. */
    private volatile UnheardGroups unheard;

    /** @param expectedGroups the broker groups that host topics, also while they are not registered */
    ClientRotation(
            Registry registry,
            Supplier<Set<String>> expectedGroups,
            Audiences audiences,
            LongSupplier nanoTime,
            RequestHandler routeHandler) {
        this.registry = registry;
        this.expectedGroups = expectedGroups;
        this.audiences = audiences;
        this.nanoTime = nanoTime;
        this.routeHandler = routeHandler;
        this.unheard = UnheardGroups.atStart(registry.routes());
    }

    @Override
    public void handle(Connection connection, Command request, Responder responder) {
        // TriadMQ's client asks the other NameServers by itself.
        if (audiences.ofRoute(connection, request).followsLeader()) {
            routeHandler.handle(connection, request, responder);
            return;
        }
        String topic = request.fields().get("topic");
        if (topic != null && unheard.mayHost(topic)) {
            Doubt first = firstDoubt(connection, topic, request.language());
            if (first.needsFailedRequest() && first.isDue(nanoTime.getAsLong())) {
                connection.close(REASON);
                return;
            }
        }
        routeHandler.handle(
                connection,
                request,
                response -> responder.respond(
                        response.with(RouteRules.LACKS_GROUPS, unheard.lacksGroups() ? "true" : null)));
    }

    private synchronized Doubt firstDoubt(Connection connection, String topic, Language language) {
        return doubts.computeIfAbsent(
                connection, unused -> new Doubt(topic, nanoTime.getAsLong(), language == Language.CPP));
    }

    /** Closes the connections whose time is up; to be called about once a second. */
    void check() {
        unheard = unheard.next(registry.routes(), expectedGroups.get());
        List<Connection> due = takeDue();
        if (due.isEmpty()) {
            return;
        }
        // A node asks for routes on the connection that holds its registration.
        due.removeAll(Set.copyOf(registry.connections()));
        due.forEach(connection -> connection.close(REASON));
    }

    private synchronized List<Connection> takeDue() {
        long now = nanoTime.getAsLong();
        List<Connection> due = new ArrayList<>();
        doubts.entrySet()
                .removeIf(entry -> !entry.getKey().isOpen()
                        || !unheard.mayHost(entry.getValue().topic()));
        doubts.forEach((connection, doubt) -> {
            if (doubt.isDue(now) && !doubt.needsFailedRequest()) {
                due.add(connection);
            }
        });
        due.forEach(doubts::remove);
        return due;
    }
}
