package io.triadmq.protocol.transport;

import io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Reports when a connection has read nothing for about 200 ms. It counts checks instead of time. The event loop reads
 * its sockets between two checks, so a stalled event loop does not mistake unread bytes for silence. Owned by the event
 * loop.
 */
final class SilenceWatch {
    private static final long CHECK_MILLIS = 20;
    private static final int SILENT_CHECKS = 10;

    private final EventLoop loop;
    private final LongSupplier lastReadNanos;
    private final Runnable onSilence;

    private long seenReadNanos;
    private int silentChecks;

    /** @param onSilence runs once, on the event loop */
    SilenceWatch(EventLoop loop, LongSupplier lastReadNanos, Runnable onSilence) {
        this.loop = loop;
        this.lastReadNanos = lastReadNanos;
        this.onSilence = onSilence;
    }

    void start() {
        seenReadNanos = lastReadNanos.getAsLong();
        checkLater();
    }

    private void checkLater() {
        var unused = loop.schedule(this::check, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void check() {
        long readNanos = lastReadNanos.getAsLong();
        silentChecks = readNanos == seenReadNanos ? silentChecks + 1 : 0;
        seenReadNanos = readNanos;
        if (silentChecks < SILENT_CHECKS) {
            checkLater();
        } else {
            onSilence.run();
        }
    }
}
