package io.triadmq.broker.service.messaging.group;

import io.triadmq.protocol.env.Environment;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Knows the clients that ask for queue locks on a connection without a heartbeat. After a reconnect, a renewal can come before the
 * next heartbeat. The client is then no member, but it trusts its locks. Thread-safe.
 */
public final class UnregisteredLockers {
    /** Clients choose their ids, so the oldest entries of {@link #behindFollowers} go beyond this number. */
    private final int maxBehindFollowers = Environment.current().tableSize(10_000, 160);

    private final ClientRegistry registry;

    /** The client id of each such connection's latest request. */
    private final Map<ClientSession, String> clientIds = new HashMap<>();

    /** The clients whose latest request came from such a connection to a follower. This node does not see that connection close. */
    private final Set<String> behindFollowers = new LinkedHashSet<>();

    public UnregisteredLockers(ClientRegistry registry) {
        this.registry = registry;
    }

    /** Call before the lock is granted, and only for the client's own connection. */
    public synchronized void lockRequested(ClientSession session, String clientId) {
        behindFollowers.remove(clientId);
        if (session.isOpen() && !registry.hasHeartbeat(session)) {
            clientIds.put(session, clientId);
        }
    }

    /** Call before the lock is granted, for a request that a follower has forwarded. */
    public synchronized void lockForwarded(String clientId, boolean unregistered) {
        behindFollowers.remove(clientId);
        if (unregistered) {
            behindFollowers.add(clientId);
        }
        if (behindFollowers.size() > maxBehindFollowers) {
            behindFollowers.remove(behindFollowers.iterator().next());
        }
    }

    public synchronized void closed(ClientSession session) {
        clientIds.remove(session);
    }

    synchronized boolean contains(String clientId) {
        clientIds.keySet().removeIf(registry::hasHeartbeat);
        return clientIds.containsValue(clientId) || behindFollowers.contains(clientId);
    }
}
