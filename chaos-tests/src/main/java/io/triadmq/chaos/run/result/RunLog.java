package io.triadmq.chaos.run.result;

import io.triadmq.chaos.checker.OutsideLoad;
import io.triadmq.chaos.checker.fault.FaultWindows;
import io.triadmq.chaos.checker.fault.Recovers;
import io.triadmq.chaos.checker.node.Damages;
import io.triadmq.chaos.checker.node.NodeLogs;
import io.triadmq.chaos.history.HistoryFile;
import io.triadmq.chaos.history.Operation;
import io.triadmq.chaos.nemesis.base.Detail;
import io.triadmq.chaos.run.load.LoadRecorder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Reads a run's metadata from the cluster-wide history: its phases, faults, harness errors and totals. The constants
 * name the events that the runner records there. Not thread-safe.
 */
public final class RunLog implements Consumer<Operation> {
    /** Event: a fault could not be injected here. The value has its name and the reason. */
    public static final String SKIPPED = "skipped";
    /** Event: the harness itself had an error. */
    public static final String TROUBLE = "trouble";
    /** Event at the end: the value is the number of acknowledgements over all workloads. */
    public static final String ACKED = "acknowledged";

    /** Event at the start: the value is one line that describes the cluster or the machine. */
    public static final String STAGE = "stage";

    /** Event: a phase starts. The value is its name. */
    public static final String PHASE = Recovers.PHASE_STARTS;

    /** Event at the start: the value is the time in UTC, as ISO 8601. */
    public static final String STARTED = "started";

    /** Event at the start: the value is the commit under test. */
    public static final String COMMIT = "commit";

    /** Event at the start: the value is the version of the harness. */
    public static final String VERSION = "version";

    /** The phase after the warm-up. A run on a running cluster has no such phase. */
    public static final String FAULTS = "faults";

    /** The phase in which clients start no more operations. */
    public static final String LOAD_ENDS = "end of the load";

    /** The phase that starts when all nodes are up. Before it, errors about unreachable peers are expected. */
    public static final String ALL_UP = "start of the load";

    /** The phase in which the nodes are stopped, so errors about unreachable peers are expected again. */
    public static final String ENDING = "end of the nodes";

    /**
     * An extra of {@link Recovers#RECOVERED} in runs that have no {@link LoadRecorder#FILE}. It holds the other processes'
     * CPU use in percent, in the busiest second since the previous recovery.
     */
    private static final String OTHERS = "others";

    private final FaultWindows faults = new FaultWindows();
    private final Damages damaged = new Damages();
    private List<Damages.Damage> damages = List.of();
    private final List<String> stage = new ArrayList<>();
    /** The start time of each phase, in nanoseconds. */
    private final Map<String, Long> phases = new LinkedHashMap<>();

    private final Map<String, String> skipped = new LinkedHashMap<>();
    private final List<String> troubles = new ArrayList<>();
    private final List<String> tried = new ArrayList<>();
    private String started = Origin.UNKNOWN;
    private String commit = Origin.UNKNOWN;
    private String version = Origin.UNKNOWN;
    private int withoutEffect;
    private final List<OutsideLoad.Sample> loadByRecovery = new ArrayList<>();
    private OutsideLoad outsideLoad = new OutsideLoad(List.of());
    private boolean stuck;
    private boolean incomplete;
    private boolean leaderless;
    private boolean recoveryUnseen;
    private boolean slowElections;
    private long acknowledged;
    private long endNanos;

    /** @param directory of the run */
    public static RunLog of(Path directory) throws IOException {
        RunLog runLog = new RunLog();
        Path history = Histories.fileOf(directory, Judgement.CLUSTER);
        if (Files.exists(history)) {
            HistoryFile.read(history, runLog);
            runLog.damages = runLog.damaged.all(new NodeLogs(directory.resolve(Judgement.NODES)));
        }
        runLog.outsideLoad = LoadRecorder.read(directory).orElseGet(() -> new OutsideLoad(runLog.loadByRecovery));
        return runLog;
    }

    @Override
    public void accept(Operation operation) {
        faults.accept(operation);
        damaged.accept(operation);
        endNanos = operation.time();
        if (!operation.isNemesis()) {
            return;
        }
        withoutEffect += operation.text(Detail.NO_EFFECT.word()) == null ? 0 : 1;
        switch (operation.f()) {
            case SKIPPED -> {
                List<?> said = (List<?>) operation.value();
                if (said != null) {
                    skipped.put(String.valueOf(said.get(0)), String.valueOf(said.get(1)));
                }
            }
            case TROUBLE -> troubles.add(String.valueOf(operation.value()));
            case RunningCluster.INCOMPLETE -> {
                incomplete = true;
                troubles.add(String.valueOf(operation.value()));
            }
            case RunningCluster.LEADERLESS -> {
                leaderless = true;
                troubles.add(String.valueOf(operation.value()));
            }
            case RunningCluster.TRIED -> tried.add(String.valueOf(operation.value()));
            case RunningCluster.RECOVERY_UNSEEN -> recoveryUnseen = true;
            case RunningCluster.SLOW_ELECTIONS -> slowElections = true;
            case Recovers.STUCK -> stuck = true;
            case Recovers.RECOVERED -> noteLoadUntil(operation);
            case VERSION -> version = String.valueOf(operation.value());
            case ACKED -> acknowledged = operation.value() instanceof Long count ? count : 0;
            case PHASE -> phases.put(String.valueOf(operation.value()), operation.time());
            case STARTED -> started = String.valueOf(operation.value());
            case COMMIT -> commit = String.valueOf(operation.value());
            case STAGE -> stage.add(String.valueOf(operation.value()));
            default -> {}
        }
    }

    private void noteLoadUntil(Operation recovery) {
        if (recovery.extras().get(OTHERS) instanceof Long percent) {
            long from = loadByRecovery.isEmpty()
                    ? 0
                    : loadByRecovery.get(loadByRecovery.size() - 1).to();
            loadByRecovery.add(new OutsideLoad.Sample(from, recovery.time(), percent.intValue()));
        }
    }

    /** The load from outside the run, as far as it was measured. */
    public OutsideLoad outsideLoad() {
        return outsideLoad;
    }

    /** Whether the cluster did not recover, or did not answer the final read. */
    boolean wasStuck() {
        return stuck;
    }

    /** Whether the load ended without the phase {@link #FAULTS}. */
    boolean endedInWarmUp() {
        return phases.containsKey(LOAD_ENDS) && !phases.containsKey(FAULTS);
    }

    /** The injected file corruptions, in the order in which their faults ended. */
    public List<Damages.Damage> damages() {
        return damages;
    }

    /** The lines that describe the cluster and the machine. */
    public List<String> stage() {
        return stage;
    }

    /** Whether the run was aborted, as by a kill, so that its final read is missing. */
    public boolean wasCutShort() {
        return !phases.isEmpty() && !phases.containsKey(ENDING);
    }

    /** The injected faults, in order. */
    public List<FaultWindows.Window> faults() {
        return faults.all();
    }

    /** Whether the fault at this index of {@link #faults} overlapped with no other. */
    public boolean cameAlone(int number) {
        return faults.isAlone(number);
    }

    /** The number of injected faults that had no effect. */
    public int withoutEffect() {
        return withoutEffect;
    }

    /** The faults that could not be injected, with the reasons. */
    public Map<String, String> skipped() {
        return skipped;
    }

    /** The errors of the harness itself. */
    public List<String> troubles() {
        return troubles;
    }

    /** The kinds of faults that a run on a running cluster has recognized, in order. */
    public List<String> tried() {
        return tried;
    }

    boolean isIncomplete() {
        return incomplete;
    }

    boolean isRecoveryUnseen() {
        return recoveryUnseen;
    }

    boolean hasSlowElections() {
        return slowElections;
    }

    boolean endedLeaderless() {
        return leaderless;
    }

    public long acknowledged() {
        return acknowledged;
    }

    /** The average over the time in which clients were sending; empty when the history does not say how long that was. */
    public OptionalLong acknowledgedPerSecond() {
        Long from = phases.get(ALL_UP);
        Long to = phases.get(LOAD_ENDS);
        return from == null || to == null || to <= from
                ? OptionalLong.empty()
                : OptionalLong.of(Math.round(acknowledged * 1e9 / (to - from)));
    }

    /** When the run began, as ISO 8601 in UTC; "unknown" for runs of former versions. */
    public String started() {
        return started;
    }

    /** The commit that was tested, or "unknown". */
    public String commit() {
        return commit;
    }

    /** The commit in words, or the version for a run from a release archive. */
    public String origin() {
        return commit.equals(Origin.UNKNOWN) && !version.equals(Origin.UNKNOWN)
                ? "version " + version
                : "commit " + commit;
    }

    /** The duration of each phase in milliseconds, in order. */
    public Map<String, Long> phaseMillis() {
        Map<String, Long> lengths = new LinkedHashMap<>();
        List<Long> begins = new ArrayList<>(phases.values());
        begins.add(endNanos);
        int next = 1;
        for (Map.Entry<String, Long> phase : phases.entrySet()) {
            lengths.put(phase.getKey(), (begins.get(next++) - phase.getValue()) / 1_000_000);
        }
        return lengths;
    }

    /** Length of the whole run. */
    public long endNanos() {
        return endNanos;
    }
}
