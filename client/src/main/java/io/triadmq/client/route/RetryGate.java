package io.triadmq.client.route;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Paces the retries to one broker group in an outage, so that their rate does not depend on the number of queues.
 *
 * <p>An <i>outage</i> begins when requests have found no node or no leader for {@link #ELECTION_MILLIS}. Retries then
 * wait in line, and one of them runs as a <i>probe</i> every {@link #PROBE_MILLIS}. All of them run when a node serves a
 * request code that was failing. Codes are tracked separately, because a node without a majority still serves pulls.
 * A first attempt never waits, so a failing queue cannot delay a healthy one.
 *
 * <p>Thread-safe; never blocks. Retries run on the timer, without the lock.
 */
final class RetryGate {
    private static final Logger LOG = LoggerFactory.getLogger(RetryGate.class);

    /** Longer than an ordinary failover, whose retries are therefore never paced. */
    static final long ELECTION_MILLIS = 4_000;

    /** A node without a leader holds a request for this long, so a probe is already there when the election ends. */
    static final long PROBE_MILLIS = 500;

    /** The interval while no node could hold a probe, and a NameServer would report the outage's end. */
    private static final long SLOW_PROBE_MILLIS = 1_000;

    /** An outage also ends after this time without a failure, because a failing code may never be sent again. */
    private static final long QUIET_MILLIS = 10_000;

    private record Retry(Runnable attempt, long notBefore) {}

    private final ScheduledExecutorService timer;
    private final LongSupplier clock;

    /** Shows whether a probe has sent a request. The retry of a revoked queue or of an expired call sends none. */
    private final AtomicLong attempts = new AtomicLong();

    /** Whether {@link #failingCodes} has an entry. It spares healthy requests the lock. */
    private volatile boolean failing;

    // Guarded by this.
    private final Set<Integer> failingCodes = new HashSet<>();
    private final Deque<Retry> waiting = new ArrayDeque<>();
    private long firstFailureAt;
    private long lastFailureAt;
    private long nextProbeAt = Long.MIN_VALUE;
    private long probeMillis = PROBE_MILLIS;
    private boolean inOutage;
    private boolean pacing;

    /** Numbers the timer tasks, so that only the latest runs a probe. */
    private long round;

    /** @param clock monotonic milliseconds */
    RetryGate(ScheduledExecutorService timer, LongSupplier clock) {
        this.timer = timer;
        this.clock = clock;
    }

    void attempted() {
        if (failing) {
            attempts.incrementAndGet();
        }
    }

    /** Records that a request found no node or no leader. */
    synchronized void failed(int code) {
        if (!hasRecentFailure()) {
            failingCodes.clear();
            firstFailureAt = clock.getAsLong();
            inOutage = false;
            pacing = false;
            releaseAll();
        }
        lastFailureAt = clock.getAsLong();
        inOutage |= lastFailureAt - firstFailureAt >= ELECTION_MILLIS;
        failingCodes.add(code);
        failing = true;
        probeMillis = PROBE_MILLIS;
    }

    /**
     * As {@link #failed}, when no node is connected and a NameServer reports the changes of the route. The outage then
     * begins sooner, because in a failover the client reaches a follower.
     */
    synchronized void failedWhileWatched(int code) {
        failed(code);
        probeMillis = SLOW_PROBE_MILLIS;
        inOutage |= lastFailureAt - firstFailureAt >= SLOW_PROBE_MILLIS;
    }

    /** Records that a node has served a request, with any result. */
    void served(int code) {
        if (!failing) {
            return;
        }
        synchronized (this) {
            if (failingCodes.remove(code)) {
                failing = !failingCodes.isEmpty();
                releaseAll();
            }
        }
    }

    private boolean hasRecentFailure() {
        return failing && clock.getAsLong() - lastFailureAt < QUIET_MILLIS;
    }

    /** Whether a retry of this request code has to wait in line. */
    boolean paces(int code) {
        if (!failing) {
            return false;
        }
        synchronized (this) {
            return hasRecentFailure() && inOutage && failingCodes.contains(code);
        }
    }

    /** Whether any retry has waited in line in the current outage. */
    synchronized boolean isPacing() {
        return pacing && hasRecentFailure();
    }

    /**
     * Runs a retry after the pause, or later in an outage.
     *
     * @return whether the retry waits in line
     * @throws RejectedExecutionException if the client is closed
     */
    synchronized boolean retry(int code, long pauseMillis, Runnable attempt) {
        if (!paces(code) || timer.isShutdown()) {
            var unused = timer.schedule(attempt, pauseMillis, TimeUnit.MILLISECONDS);
            return false;
        }
        pacing = true;
        waiting.add(new Retry(attempt, clock.getAsLong() + pauseMillis));
        if (waiting.size() == 1) {
            scheduleProbe();
        }
        return true;
    }

    /** Runs all waiting retries. Each keeps its own pause, so frequent releases cause no busy loop. */
    synchronized void releaseAll() {
        waiting.forEach(retry -> runAt(retry.notBefore(), retry.attempt()));
        waiting.clear();
    }

    /** Runs the next probe without waiting for its interval. */
    synchronized void probeNow() {
        nextProbeAt = Long.MIN_VALUE;
        scheduleProbe();
    }

    private synchronized void scheduleProbe() {
        Retry first = waiting.peek();
        if (first != null) {
            long scheduledRound = ++round;
            runAt(Math.max(nextProbeAt, first.notBefore()), () -> probe(scheduledRound));
        }
    }

    private void probe(long scheduledRound) {
        Retry probe = takeProbe(scheduledRound);
        if (probe == null) {
            return;
        }
        long before = attempts.get();
        probe.attempt().run();
        if (attempts.get() == before) {
            probeNow();
        }
    }

    private synchronized @Nullable Retry takeProbe(long scheduledRound) {
        if (!hasRecentFailure()) {
            releaseAll();
        }
        if (scheduledRound != round || waiting.isEmpty()) {
            return null;
        }
        Retry probe = waiting.remove();
        nextProbeAt = clock.getAsLong() + probeMillis;
        scheduleProbe();
        return probe;
    }

    private void runAt(long time, Runnable task) {
        try {
            var unused = timer.schedule(task, Math.max(0, time - clock.getAsLong()), TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.trace("a retry is dropped, because the client is closed");
        }
    }
}
