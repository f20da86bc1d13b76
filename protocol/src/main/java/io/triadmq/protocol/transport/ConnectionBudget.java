package io.triadmq.protocol.transport;

import io.triadmq.protocol.budget.Budget;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the connections of a port, and reserves a tenth of them for other nodes and for tools.
 *
 * <p>At the limit, a new connection replaces the oldest one that has sent nothing, or else the oldest tool. A client
 * beyond the other nine tenths is refused, unless another host has more connections than its own; that host then loses
 * its newest.
 *
 * <p>Thread-safe. Only a connection's first request takes the lock. Not for applications.
 *
 * <p>A broker's remoting and gRPC ports together take 1 connection per 12 KiB of their part of the heap, and each keeps
 * an eighth of them. A broker reserves 640 files for its store, Raft and the JVM, one for each segment of the log, and
 * 1/32 of the limit, and never has room for fewer than 64 connections. A NameServer takes 1 connection per 2,300 bytes
 * of its part, and reserves 300 files and 1/64 of the limit. The gRPC port does not tell other nodes from clients, so
 * at its limit a follower competes like any other host.
 *
 * <p>The Raft port takes 64 connections that have sent no frame and 64 others, and closes the oldest silent one, or
 * else the new one. The metrics port takes 64, with 4 unread responses, and closes an old one, so a health probe always
 * gets through.
 *
 * @param <C> a connection; identity is equality
 */
public final class ConnectionBudget<C> {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionBudget.class);

    private static final int RESERVE_PART = 10;

    /** A connection's first request decides its role. A later one can only make a tool a node. */
    public enum Role {
        SILENT,
        CLIENT,
        TOOL,
        NODE
    }

    private final Budget budget;
    private final LongSupplier limit;
    private final Function<C, SocketAddress> address;
    private final Consumer<C> close;
    private final LogThrottle refusals = new LogThrottle(1);
    private final Map<C, Role> roles = new ConcurrentHashMap<>();

    // Guarded by this. Oldest first.
    private final Set<C> silent = new LinkedHashSet<>();
    private final Set<C> tools = new LinkedHashSet<>();
    private final Map<C, String> hostOfClient = new HashMap<>();
    private final Map<String, Deque<C>> clientsOfHost = new LinkedHashMap<>();

    /**
     * @param limit may change; must not block
     * @param close must not block
     */
    public ConnectionBudget(String name, LongSupplier limit, Function<C, SocketAddress> address, Consumer<C> close) {
        this.budget = new Budget(name, limit.getAsLong());
        this.limit = limit;
        this.address = address;
        this.close = close;
    }

    public Budget budget() {
        return budget;
    }

    public synchronized void opened(C connection) {
        budget.setLimit(limit.getAsLong());
        roles.put(connection, Role.SILENT);
        silent.add(connection);
        budget.add(1);
        if (budget.isExceeded()) {
            // Newcomers need time for their first request, so tools cannot take all of the reserve.
            boolean manySilent = silent.size() > Math.max(1, budget.limit() / RESERVE_PART / 2);
            evict((manySilent || tools.isEmpty() ? silent : tools).iterator().next());
        }
    }

    /**
     * Whether a connection may make a request. If not, the caller tells the client so, and closes it.
     *
     * @param roleOf the role that the request shows
     */
    public <R> boolean admit(C connection, R request, Function<R, Role> roleOf) {
        Role known = roles.get(connection);
        if (known == Role.CLIENT || known == Role.NODE) {
            return true;
        }
        Role shown = roleOf.apply(request);
        return (known == Role.TOOL && shown != Role.NODE) || settle(connection, shown);
    }

    private synchronized boolean settle(C connection, Role role) {
        if (!silent.remove(connection) && !tools.remove(connection)) {
            return roles.containsKey(connection);
        }
        if (role == Role.TOOL) {
            tools.add(connection);
        } else if (role == Role.CLIENT) {
            String host = address.apply(connection) instanceof InetSocketAddress peer ? peer.getHostString() : "";
            if (hostOfClient.size() >= budget.limit() - budget.limit() / RESERVE_PART
                    && !evictFromHostAbove(
                            clientsOfHost.getOrDefault(host, new ArrayDeque<>()).size() + 1)) {
                refuse(connection);
                return false;
            }
            hostOfClient.put(connection, host);
            clientsOfHost.computeIfAbsent(host, unused -> new ArrayDeque<>(2)).add(connection);
        }
        roles.put(connection, role);
        return true;
    }

    /** Closes connections while there are more than the limit, which has fallen. */
    public synchronized void shrink() {
        budget.setLimit(limit.getAsLong());
        boolean possible = true;
        while (possible && budget.isExceeded()) {
            if (silent.isEmpty()) {
                possible = evictFromHostAbove(0);
            } else {
                evict(silent.iterator().next());
            }
        }
    }

    private boolean evictFromHostAbove(int connections) {
        Deque<C> largest = clientsOfHost.values().stream()
                .max(Comparator.comparingInt(Deque::size))
                .orElse(null);
        if (largest == null || largest.size() <= connections) {
            return false;
        }
        evict(largest.getLast());
        return true;
    }

    private void evict(C connection) {
        refuse(connection);
        close.accept(connection);
    }

    private void refuse(C connection) {
        if (refusals.permits()) {
            LOG.warn("closing a connection from {}: {} are in use", address.apply(connection), budget);
        }
        budget.refuse();
        closed(connection);
    }

    /** Idempotent. */
    public synchronized void closed(C connection) {
        if (roles.remove(connection) != null) {
            budget.add(-1);
        }
        silent.remove(connection);
        tools.remove(connection);
        String host = hostOfClient.remove(connection);
        if (host != null) {
            clientsOfHost.computeIfPresent(
                    host, (unused, own) -> own.removeLastOccurrence(connection) && own.isEmpty() ? null : own);
        }
    }
}
