package io.triadmq.chaos.run.injection;

import io.triadmq.chaos.checker.fault.Recovers;
import io.triadmq.chaos.nemesis.base.FaultContext;
import io.triadmq.chaos.nemesis.base.Injection;
import io.triadmq.chaos.nemesis.base.Nemesis;
import io.triadmq.chaos.run.profile.Schedule;
import io.triadmq.chaos.run.result.Histories;
import io.triadmq.chaos.run.result.RunLog;
import io.triadmq.ops.cluster.ClusterException;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.text.Texts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Drives the fault phase of a run: injects each fault of a schedule, heals it, and waits until the cluster has
 * recovered.
 */
public final class FaultRound {
    /** How long nodes may take to come back, on a machine that is far too busy. */
    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(2);
    /** Acknowledgements of each load that show that the cluster serves again. */
    private static final long PROOF_OF_LIFE = 10;

    private static final long POLL_MILLIS = 100;

    private final FaultContext context;
    private final Supervisor supervisor;
    private final Histories histories;
    private final AckMeter acks;
    private final RunScreen screen;

    private final Set<String> skipped = new HashSet<>();
    private volatile String current = "";

    public FaultRound(
            FaultContext context, Supervisor supervisor, Histories histories, AckMeter acks, RunScreen screen) {
        this.context = context;
        this.supervisor = supervisor;
        this.histories = histories;
        this.acks = acks;
        this.screen = screen;
    }

    /** The active fault, or the fault from which the cluster is recovering; empty between faults. */
    public String current() {
        return current;
    }

    /**
     * Injects faults for {@code length}, and heals the last one before it returns. If the run falls behind its target
     * of {@code least} faults, it uses the minimum hold times and skips the pauses. A run that has too few faults
     * or fewer than {@code leastAcks} acknowledgements continues for up to 3 times {@code length}.
     *
     * @param nemeses all faults that the schedule can choose
     * @return false if the cluster did not recover, which ends the injection
     */
    public boolean run(Schedule schedule, Duration length, int least, long leastAcks, List<Nemesis> nemeses)
            throws InterruptedException {
        noteSkipped(nemeses);
        long begin = System.nanoTime();
        long end = begin + length.toNanos();
        int inflicted = 0;
        int skippedInARow = 0;
        while (System.nanoTime() - end < (inflicted < least || acks.now() < leastAcks ? 2 * length.toNanos() : 0)) {
            Schedule.Turn turn = schedule.next();
            if (isSkipped(turn.nemesis())) {
                if (++skippedInARow > nemeses.size()) {
                    trouble("no fault of this profile can be injected here");
                    return true;
                }
                continue;
            }
            skippedInARow = 0;
            long due = length.toNanos() / least * inflicted;
            boolean late = inflicted < least && System.nanoTime() - begin > due;
            Schedule.Turn now = late ? turn.hurried() : turn;
            long before = effective();
            if (!inflict(now)) {
                return false;
            }
            inflicted += effective() > before ? 1 : 0;
            TimeUnit.MILLISECONDS.sleep(now.calm().toMillis());
        }
        return true;
    }

    /** Counts the faults that have had an effect. */
    private long effective() {
        return context.log().injections().stream().filter(Injection::hadEffect).count();
    }

    /**
     * Records all faults that this machine cannot inject, even if the schedule never reaches them, because the verdict
     * depends on the list.
     */
    private void noteSkipped(List<Nemesis> nemeses) {
        Map<String, List<String>> byReason = new LinkedHashMap<>();
        for (Nemesis nemesis : nemeses) {
            nemesis.whyNot(context).ifPresent(why -> byReason.computeIfAbsent(why, reason -> new ArrayList<>())
                    .add(nemesis.name()));
        }
        byReason.forEach(this::noteSkipped);
    }

    /** Records each skipped fault only once. */
    private void noteSkipped(String why, List<String> names) {
        List<String> fresh = names.stream().filter(skipped::add).toList();
        if (!fresh.isEmpty()) {
            screen.note("skipped: " + String.join(", ", fresh) + ": " + why);
            fresh.forEach(name -> histories.nemesis(RunLog.SKIPPED, List.of(name, why), Map.of()));
        }
    }

    /** Whether the fault cannot be injected here. Records the reason if so. */
    boolean isSkipped(Nemesis nemesis) {
        Optional<String> why = nemesis.whyNot(context);
        why.ifPresent(reason -> noteSkipped(reason, List.of(nemesis.name())));
        return why.isPresent();
    }

    /** Injects, holds and heals one fault. Returns whether the cluster recovered. */
    public boolean inflict(Schedule.Turn turn) throws InterruptedException {
        Nemesis nemesis = turn.nemesis();
        FaultContext chances = context.with(turn.random());
        try {
            if (inflict(nemesis, chances)) {
                TimeUnit.MILLISECONDS.sleep(turn.hold().toMillis());
            }
        } finally {
            heal(nemesis, chances);
        }
        return awaitRecovery(nemesis.name());
    }

    /** Returns whether the injection succeeded. The caller must heal the fault in either case. */
    boolean inflict(Nemesis nemesis, FaultContext chances) throws InterruptedException {
        current = nemesis.name();
        try {
            nemesis.inflict(chances);
            return true;
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            trouble(nemesis.name() + " could not be injected: " + Texts.reason(e));
            return false;
        }
    }

    void heal(Nemesis nemesis, FaultContext chances) throws InterruptedException {
        try {
            nemesis.heal(chances);
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            trouble(nemesis.name() + " could not be healed: " + Texts.reason(e));
        } finally {
            current = "";
        }
    }

    /** Returns whether all nodes came back and every workload gets acknowledgements. */
    boolean awaitRecovery(String fault) throws InterruptedException {
        long healed = System.nanoTime();
        current = "recovering from " + fault;
        try {
            supervisor.awaitReady(RECOVERY_TIMEOUT);
            awaitPreferredLeaders();
            List<String> waiting = acks.awaitMore(PROOF_OF_LIFE, RECOVERY_TIMEOUT);
            if (waiting.isEmpty()) {
                long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - healed);
                screen.note(fault + " ended, all nodes recovered after " + millis + " ms");
                histories.nemesis(Recovers.RECOVERED, millis, Map.of());
                // A node that has discarded its store meanwhile cannot vote yet, so the next fault would take out a
                // majority.
                supervisor.awaitReady(RECOVERY_TIMEOUT);
                return true;
            }
            stuck(fault, "all nodes are up, but nothing is acknowledged to " + String.join(", ", waiting));
        } catch (ClusterException e) {
            stuck(fault, String.valueOf(e.getMessage()));
        } finally {
            current = "";
        }
        return false;
    }

    /**
     * Waits until no slave leads. A slave must hand leadership back when all members are up, and the next fault must not
     * be blamed for that change of leader.
     */
    private void awaitPreferredLeaders() throws InterruptedException {
        LocalCluster cluster = context.cluster().nodes();
        long deadline = System.nanoTime() + RECOVERY_TIMEOUT.toNanos();
        for (String group : cluster.groups()) {
            while (cluster.brokersOf(group).stream().anyMatch(context.cluster()::isSlave)
                    && context.cluster().isSlave(cluster.awaitLeader(group, RECOVERY_TIMEOUT))) {
                if (System.nanoTime() - deadline >= 0) {
                    throw new ClusterException("a node with brokerRole=SLAVE still leads " + group + " after "
                            + RECOVERY_TIMEOUT.toSeconds() + " s, although all members are up");
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        }
    }

    /** Shows a line on the screen. */
    void note(String line) {
        screen.note(line);
    }

    private void stuck(String fault, String how) {
        String what = "after " + fault + ": " + how;
        screen.note("stuck " + what);
        histories.nemesis(Recovers.STUCK, what, Map.of());
    }

    private void trouble(String what) {
        screen.note("trouble: " + what);
        histories.nemesis(RunLog.TROUBLE, what, Map.of());
    }
}
