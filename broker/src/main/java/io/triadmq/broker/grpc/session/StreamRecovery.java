package io.triadmq.broker.grpc.session;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Decides when a client without a Telemetry stream gets a new alias of its endpoint. Thread-safe. */
final class StreamRecovery {
    /** An SDK needs less to open a stream, or to refresh the routes of all its topics. It refreshes every 30 s. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(8);

    private long sinceNanos;
    private boolean started;
    private int alias;

    StreamRecovery(long nowNanos) {
        sinceNanos = nowNanos;
    }

    /** The client has sent a heartbeat, so it is past the point where it opens its first stream. */
    synchronized void clientHasStarted() {
        started = true;
    }

    /** The number of the alias for the client's routes; 0 for none. */
    synchronized int alias(boolean needsStream, long nowNanos) {
        if (needsStream && ((started && alias == 0) || nowNanos - sinceNanos > GRACE_NANOS)) {
            // The first number is random, because the client remembers the aliases from before this node's restart.
            alias = alias == 0 ? ThreadLocalRandom.current().nextInt(1, 1 << 30) : alias + 1;
            sinceNanos = nowNanos;
        }
        return alias;
    }
}
