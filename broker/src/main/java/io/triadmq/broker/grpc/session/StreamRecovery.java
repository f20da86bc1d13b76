package io.triadmq.broker.grpc.session;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Makes a gRPC producer replace a broken Telemetry stream, without which it gets no transaction checks. Some SDKs open
 * a stream only to an endpoint that is new to them. So the broker puts an "alias" into the producer's routes: another
 * spelling of the same address. This class decides when the producer gets the next alias. Thread-safe.
 *
 * <p>After a node's restart, the Java and Node SDKs get checks again after about 1 s, those for Python and C# within
 * about a minute, that for Go within 5 minutes, and that for Rust only when the application starts a new producer with
 * the topic in its options. Until a producer of the topic has a stream, its open transactions wait and use up no
 * checks, and a Rust producer's half messages get 42800. The SDK's log shows an alias as {@code %310.0.0.1:8081}, or
 * with {@code stream-7.invalid}.
 */
final class StreamRecovery {
    /**
     * How long a client has to open a stream before it gets another alias. An SDK needs less for that, and for one
     * refresh of all its routes, which it starts every 30 s.
     */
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
