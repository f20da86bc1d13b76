package io.triadmq.broker.service.messaging.timer;

import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.DelayCommand;
import io.triadmq.broker.store.state.CommitOrder;
import io.triadmq.broker.store.state.Timers;
import io.triadmq.protocol.env.Environment;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Brings all delayed messages and retries forward, for the tests of applications. No clock moves, so leases, locks, transaction
 * checks, retention and the comparison of clocks go on as before. Runs on the leader, and blocks its caller. Thread-safe.
 */
public final class TimerAdvance {
    private static final long TIMEOUT_SECONDS = 60;
    private static final long POLL_MILLIS = 5;

    /** Longer than any delay, and too short for an overflow. */
    private static final Duration LONGEST = Duration.ofDays(10_000);

    private final InstantSource clock;
    private final Leadership leadership;
    private final Timers timers;
    private final CommitOrder order;
    private final CommandProposer proposer;

    public TimerAdvance(
            InstantSource clock, Leadership leadership, Timers timers, CommitOrder order, CommandProposer proposer) {
        this.clock = clock;
        this.leadership = leadership;
        this.timers = timers;
        this.order = order;
        this.proposer = proposer;
    }

    /**
     * Makes every pending delayed message and retry due earlier by this time, and waits until the due ones are in their
     * queues.
     */
    public void advance(Duration time) throws InterruptedException {
        if (time.isNegative()) {
            throw new IllegalArgumentException("time cannot go back, got " + time);
        }
        long millis = (time.compareTo(LONGEST) > 0 ? LONGEST : time).toMillis();
        await("leadership", () -> leadership.current().leading());
        CompletableFuture<Outcome<CommandResult>> ended = new CompletableFuture<>();
        proposer.propose(new DelayCommand.AdvanceTimers(millis), ended::complete);
        await("the log", ended::isDone);
        Outcome<CommandResult> outcome = Environment.current().join(ended);
        if (!(outcome instanceof Outcome.Done<CommandResult>)) {
            throw new IllegalStateException("advancing the delayed messages has failed: " + outcome);
        }
        long now = clock.millis();
        await(
                "the delivery of the due messages",
                () -> timers.due(now, 1, order::holds).isEmpty());
    }

    private static void await(String what, BooleanSupplier condition) throws InterruptedException {
        Environment environment = Environment.current();
        long deadline = environment.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (!condition.getAsBoolean()) {
            if (environment.nanoTime() - deadline > 0) {
                throw new IllegalStateException("waited " + TIMEOUT_SECONDS + " s for " + what);
            }
            environment.sleep(POLL_MILLIS);
        }
    }
}
