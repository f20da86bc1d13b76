package io.triadmq.chaos.nemesis.process;

import io.triadmq.chaos.nemesis.base.Detail;
import io.triadmq.chaos.nemesis.base.FaultContext;
import io.triadmq.chaos.nemesis.base.FaultKind;
import io.triadmq.chaos.nemesis.base.FaultLog;
import io.triadmq.chaos.nemesis.base.RecordedNemesis;
import io.triadmq.chaos.nemesis.base.RelayProgram;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Kills or pauses the application instance that is relaying the outbox. A round takes milliseconds, so a signal at a random time
 * would rarely hit one. The first relay that reaches the chosen step therefore waits there for the signal.
 *
 * <p>The faults are {@code kill-relay-STEP} and {@code pause-relay-STEP}. Before the commit, the harness also checks in
 * the database that the relay's turn is locked, and records that in the history.
 *
 * <ul>
 *   <li>At {@code before-send}, the relay has the turn, and has read the rows.
 *   <li>At {@code before-commit}, the brokers have the half messages, and the deletion of the rows is not committed.
 *   <li>At {@code after-commit}, the rows are deleted, and the brokers do not know the outcome.
 * </ul>
 *
 * <p>The profile {@code pipeline} injects all six faults. It also kills all brokers for 2 minutes, and restarts an
 * instance meanwhile. A pause begins between two transactions of the application, whose own row locks would stop the
 * other instances. The harness injects no fault into the database. {@code .ci/long PipelineOutageIT} runs the profile
 * in outbox mode on PostgreSQL and on MariaDB.
 */
public final class InterruptRelay extends RecordedNemesis {
    /** Includes the start of the brokers, for a fault that follows an outage. */
    private static final Duration ROUND_TIMEOUT = Duration.ofMinutes(2);

    private final boolean kills;
    private final RelayProgram.Step step;
    private @Nullable RelayProgram target;

    private InterruptRelay(boolean kills, RelayProgram.Step step) {
        super(
                (kills ? "kill" : "pause") + "-relay-"
                        + step.name().toLowerCase(Locale.ROOT).replace('_', '-'),
                FaultKind.CLIENT);
        this.kills = kills;
        this.step = step;
    }

    public static InterruptRelay kill(RelayProgram.Step step) {
        return new InterruptRelay(/* kills= */ true, step);
    }

    public static InterruptRelay pause(RelayProgram.Step step) {
        return new InterruptRelay(/* kills= */ false, step);
    }

    @Override
    public Optional<String> whyNot(FaultContext context) {
        return relays(context).isEmpty() ? Optional.of("it needs the workload pipeline-outbox") : Optional.empty();
    }

    @Override
    protected String choose(FaultContext context) throws Exception {
        List<RelayProgram> others = new ArrayList<>(relays(context));
        CompletableFuture<RelayProgram> first = new CompletableFuture<>();
        try {
            for (RelayProgram relay : others) {
                var unused = relay.holdRelayAt(step).thenRun(() -> first.complete(relay));
            }
            RelayProgram chosen = first.get(ROUND_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            others.remove(chosen);
            target = chosen;
            return chosen.name();
        } catch (TimeoutException e) {
            throw new IOException("no relay ran a round within " + ROUND_TIMEOUT.toSeconds() + " s", e);
        } finally {
            others.forEach(RelayProgram::releaseRelay);
        }
    }

    @Override
    protected boolean leavesMajority(FaultContext context) {
        return true;
    }

    @Override
    protected void inject(FaultContext context, FaultLog.Entry record) throws Exception {
        RelayProgram relay = Objects.requireNonNull(target);
        if (kills) {
            recordTurn(relay, record);
            relay.kill();
        } else {
            relay.pause();
            recordTurn(relay, record);
        }
    }

    private void recordTurn(RelayProgram relay, FaultLog.Entry record) throws SQLException {
        String backlog = ", and the outbox had " + relay.outboxRows() + " rows";
        if (step == RelayProgram.Step.AFTER_COMMIT) {
            record.detail(Detail.OUTCOME, "the relay had committed its round" + backlog);
        } else if (relay.isTurnLocked()) {
            record.detail(Detail.OUTCOME, "the relay held the turn" + backlog);
        } else {
            record.detail(Detail.NO_EFFECT, "the relay had already lost the turn");
        }
    }

    @Override
    protected void undo(FaultContext context, FaultLog.Entry record) throws Exception {
        RelayProgram relay = Objects.requireNonNull(target);
        relay.releaseRelay();
        if (kills) {
            relay.start();
        } else {
            relay.resume();
        }
    }

    private static List<RelayProgram> relays(FaultContext context) {
        return context.clients().stream()
                .filter(RelayProgram.class::isInstance)
                .map(RelayProgram.class::cast)
                .toList();
    }
}
