package io.triadmq.broker.store.sequencer;

import io.triadmq.broker.store.entry.EntryAnswer;
import io.triadmq.protocol.env.Environment;
import io.triadmq.raftlog.AppendOutcome;
import io.triadmq.raftlog.CommitLog;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends the sequencer's entries to the log, provides their timestamps, and updates the in-flight window when they
 * end. Owned by the thread that holds the {@link Sequencer}'s turn (the exclusive right to build entries), unless a
 * method states otherwise.
 */
final class Appender {
    private static final Logger LOG = LoggerFactory.getLogger(Appender.class);

    private final LogClock clock;
    private final Window window;
    private final AdaptiveLinger linger;
    private final ReturningSenders returning;
    private final IntSupplier waiting;
    private final Runnable roomMade;
    private volatile Consumer<Runnable> together = Runnable::run;
    private @Nullable CommitLog<EntryAnswer> log;
    private long logTime;

    /**
     * @param waiting the number of queued requests; any thread
     * @param roomMade called when an entry left the window and others wait to get in; any thread
     */
    Appender(
            LogClock clock,
            Window window,
            AdaptiveLinger linger,
            ReturningSenders returning,
            IntSupplier waiting,
            Runnable roomMade) {
        this.returning = returning;
        this.waiting = waiting;
        this.clock = clock;
        this.window = window;
        this.linger = linger;
        this.roomMade = roomMade;
    }

    /** Before the sequencer thread starts. */
    void attach(CommitLog<EntryAnswer> commitLog) {
        log = commitLog;
    }

    /** Any thread. */
    void completeIn(Consumer<Runnable> runner) {
        together = runner;
    }

    /**
     * The log time for the next entry.
     *
     * @param leastMillis log time when the term began
     */
    long stamp(long leastMillis) {
        logTime = clock.atLeast(leastMillis);
        return logTime;
    }

    /** Returns the log time for a term's first entry, at which time may jump forward. */
    long stampFirst(long leastMillis) {
        logTime = clock.leap(leastMillis);
        return logTime;
    }

    /** Whether the term has to begin again, because the clock was set forward. */
    boolean clockWasSet() {
        return clock.isBehind();
    }

    /** @param entry counted in the window */
    void append(long term, BatchBuilder.Entry entry) {
        byte[] payload = entry.payload();
        returning.left();
        InFlight inFlight = new InFlight(entry, nanos -> ended(entry, nanos), answers -> together.accept(answers));
        try {
            CommitLog<EntryAnswer> to = Objects.requireNonNull(log);
            window.spaceNext(linger.spacingNanos(to.roundTripNanos()));
            to.append(payload, term, inFlight);
        } catch (RuntimeException e) {
            LOG.error("the log threw on append; the outcome of the entry's requests is unknown", e);
            inFlight.accept(new AppendOutcome.Unknown<>(term, e.toString()));
        }
    }

    /**
     * Runs on any thread, usually the apply thread, and before the callbacks, so that the sequencer works in parallel
     * with them.
     */
    private void ended(BatchBuilder.Entry entry, long nanos) {
        int messages = 0;
        for (Pending.Send send : entry.sends()) {
            messages += send.request.messages().size();
        }
        returning.answered(
                messages,
                entry.sends().size() + waiting.getAsInt(),
                nanos,
                Environment.current().nanoTime());
        linger.answered(nanos);
        window.ended(entry.payload().length);
        if (window.anyWaiting()) {
            roomMade.run();
        }
    }
}
