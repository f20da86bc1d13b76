package io.triadmq.client.route;

import io.triadmq.protocol.transport.RpcClient;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Backs off periodic requests to unreachable nodes: each pause is as long as the node has been failing. Such requests address one
 * node, so they cannot take turns in a {@link RetryGate}. A node that a probe has connected to is due at once. Thread-safe.
 */
final class UnreachableNodes {
    /** A shorter interruption delays no request. */
    private static final long GRACE_MILLIS = 1_000;

    private static final long LONGEST_PAUSE_MILLIS = 5_000;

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
        if (known == null || known.lastAt - known.firstAt < GRACE_MILLIS || rpc.isConnected(address)) {
            return true;
        }
        long now = clock.getAsLong();
        return now - known.lastAt >= Math.min(known.lastAt - known.firstAt, LONGEST_PAUSE_MILLIS)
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
