package io.triadmq.client.route;

import io.triadmq.protocol.transport.RpcClient;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Slows down periodic requests to nodes that have been unreachable for longer than a failover. Such requests address one
 * node, so they cannot take turns in a {@link RetryGate}. A node that a probe has connected to is due at once. Thread-safe.
 */
final class UnreachableNodes {
    private static final long RETRY_MILLIS = 5_000;

    private record Failures(long firstAt, long lastAt) {}

    private final RpcClient rpc;
    private final LongSupplier clock;
    private final Map<String, Failures> byAddress = new ConcurrentHashMap<>();

    /** @param clock monotonic milliseconds */
    UnreachableNodes(RpcClient rpc, LongSupplier clock) {
        this.rpc = rpc;
        this.clock = clock;
    }

    /** Returns whether a request may go to the node now. Only one caller gets an unreachable node's turn. */
    boolean tryAcquire(String address) {
        Failures known = byAddress.get(address);
        if (known == null || known.lastAt - known.firstAt < RetryGate.ELECTION_MILLIS || rpc.isConnected(address)) {
            return true;
        }
        long now = clock.getAsLong();
        return now - known.lastAt >= RETRY_MILLIS
                && byAddress.replace(address, known, new Failures(known.firstAt, now));
    }

    /** Records a request's result. Nodes often return together, so the return of one makes all of them due. */
    void record(String address, boolean answered) {
        if (!answered) {
            long now = clock.getAsLong();
            byAddress.compute(address, (key, known) -> new Failures(known == null ? now : known.firstAt, now));
        } else if (byAddress.containsKey(address)) {
            clear();
        }
    }

    void retainAll(Set<String> addresses) {
        byAddress.keySet().retainAll(addresses);
    }

    void clear() {
        byAddress.clear();
    }
}
