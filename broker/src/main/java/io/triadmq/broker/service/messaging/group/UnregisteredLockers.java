package io.triadmq.broker.service.messaging.group;

import java.util.HashMap;
import java.util.Map;

/**
 * Knows the clients that ask for queue locks on a connection without a heartbeat. After a reconnect, a renewal can come before the
 * next heartbeat. The client is then no member, but it trusts its locks. Thread-safe.
 */
public final class UnregisteredLockers {
    private final ClientRegistry registry;

    /** The client id of each such connection's latest request. */
    private final Map<ClientSession, String> clientIds = new HashMap<>();

    public UnregisteredLockers(ClientRegistry registry) {
        this.registry = registry;
    }

    /** Call before the lock is granted, and only for the client's own connection. */
    public synchronized void lockRequested(ClientSession session, String clientId) {
        if (session.isOpen() && !registry.hasHeartbeat(session)) {
            clientIds.put(session, clientId);
        }
    }

    public synchronized void closed(ClientSession session) {
        clientIds.remove(session);
    }

    synchronized boolean contains(String clientId) {
        clientIds.keySet().removeIf(registry::hasHeartbeat);
        return clientIds.containsValue(clientId);
    }
}
