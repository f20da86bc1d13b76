package io.triadmq.broker.service.messaging.group;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the connections that sent half messages, by producer group, as targets for transaction checks. A stock
 * producer sends a heartbeat only every 30 s, and only to the leader, so a new leader learns of it sooner from its
 * messages.
 *
 * <p>Forgetting a connection too early only delays checks until its next message or heartbeat. Keeping it too long is
 * worse, because each unanswered check counts towards a half message's limit. Thread-safe.
 */
final class TransactionSenders {
    /** Bounds the memory, because producers choose the group names. */
    private static final int MAX_GROUPS = 10_000;

    /** By producer group. Changes take the lock; reads do not, because every half message reads. */
    private final Map<String, Set<ClientSession>> connections = new ConcurrentHashMap<>();

    /** The reverse of {@link #connections}, so that a heartbeat need not visit all producers. Guarded by this. */
    private final Map<ClientSession, Set<String>> groupsByConnection = new HashMap<>();

    /** Returns false if too many producer groups are known. */
    boolean sent(String group, ClientSession connection) {
        Set<ClientSession> known = connections.get(group);
        if (known == null ? connections.size() >= MAX_GROUPS : known.contains(connection)) {
            return known != null;
        }
        add(group, connection);
        if (!connection.isOpen()) {
            forget(connection); // No second close event will come.
        }
        return true;
    }

    private synchronized void add(String group, ClientSession connection) {
        connections
                .computeIfAbsent(group, name -> ConcurrentHashMap.newKeySet())
                .add(connection);
        groupsByConnection.computeIfAbsent(connection, added -> new HashSet<>()).add(group);
    }

    Set<ClientSession> of(String group) {
        return connections.getOrDefault(group, Set.of());
    }

    Set<String> groups() {
        return connections.keySet();
    }

    /** Forgets a connection that has closed, or whose heartbeat has just listed its producer groups. */
    synchronized void forget(ClientSession connection) {
        List.copyOf(groupsByConnection.getOrDefault(connection, Set.of())).forEach(group -> forget(group, connection));
    }

    /**
     * Forgets the producer group's connections from the host of a producer that unregisters. Old clients send messages
     * on a second connection, which only the host identifies.
     */
    void left(String group, ClientSession connection) {
        for (ClientSession sender : of(group)) {
            if (isOfSameHost(sender.remoteAddress(), connection.remoteAddress())) {
                forget(group, sender);
            }
        }
    }

    private static boolean isOfSameHost(InetSocketAddress one, InetSocketAddress other) {
        return Objects.equals(one.getAddress(), other.getAddress());
    }

    synchronized void forget(String group, ClientSession connection) {
        remove(connections, group, connection);
        remove(groupsByConnection, connection, group);
    }

    private static <K, V> void remove(Map<K, Set<V>> index, K key, V value) {
        index.computeIfPresent(key, (same, values) -> {
            values.remove(value);
            return values.isEmpty() ? null : values;
        });
    }
}
