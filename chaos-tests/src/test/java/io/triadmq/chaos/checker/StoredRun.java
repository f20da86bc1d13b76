package io.triadmq.chaos.checker;

import io.triadmq.chaos.checker.consensus.LeaderIsKnown;
import io.triadmq.chaos.checker.consensus.ReplicasIdentical;
import io.triadmq.chaos.checker.delivery.NeverEarly;
import io.triadmq.chaos.checker.delivery.NotBeforeCommit;
import io.triadmq.chaos.checker.delivery.TriedAgain;
import io.triadmq.chaos.checker.facts.LogFacts;
import io.triadmq.chaos.checker.fault.FaultWindows;
import io.triadmq.chaos.checker.fault.Recovers;
import io.triadmq.chaos.checker.node.Damages;
import io.triadmq.chaos.checker.node.NodeLogs;
import io.triadmq.chaos.history.Keyword;
import io.triadmq.chaos.history.MicroOp;
import io.triadmq.chaos.history.OpType;
import io.triadmq.chaos.history.Operation;
import io.triadmq.chaos.nemesis.base.Detail;
import io.triadmq.chaos.nemesis.store.DamageStore;
import io.triadmq.chaos.run.result.Judgement;
import io.triadmq.chaos.run.result.RunSpec;
import io.triadmq.chaos.workload.Workloads;
import io.triadmq.chaos.workload.base.LoadSpec;
import io.triadmq.ops.cluster.FlushMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Builds the files of a chaos run that violates no guarantee. Tests alter its histories to introduce violations. */
public final class StoredRun {
    public static final String LOG = "log";
    static final String QUEUE = "queue";
    static final String TRANSACTIONS = "transactions";
    static final String DELAYS = "delays";
    static final String RETRIES = "retries";
    static final String POP = "pop";
    public static final String OFFSETS = "offsets";
    static final String TERMS = "terms";

    private static final long SEED = 11;
    private static final int SENDS = 400;

    public static final RunSpec SPEC = new RunSpec(
            "smoke",
            Duration.ofSeconds(10),
            SEED,
            new LoadSpec(1000, LoadSpec.LARGEST_BODY_BYTES, SEED, LoadSpec.ClientKind.OWN),
            FlushMode.SYNC,
            1);

    private static final long NANOS_PER_OPERATION = 50_000_000L;

    private final Path directory;
    private final Map<String, List<Operation>> histories = new LinkedHashMap<>();

    public StoredRun(Path directory) throws IOException {
        this.directory = directory;
        histories.put(LOG, log(SEED));
        histories.put(QUEUE, withAFollowerPaused(QueueHistories.good(SEED, SENDS)));
        histories.put(TRANSACTIONS, transactions(SEED + 1));
        histories.put(DELAYS, QueueHistories.withDeliveries(SEED + 2, SENDS, Map.of(NeverEarly.LATE, 3L)));
        histories.put(RETRIES, rejected(QueueHistories.good(SEED + 3, SENDS, false)));
        histories.put(POP, PopHistories.good(SEED, SENDS));
        histories.put(OFFSETS, RegisterHistories.good(SEED, SENDS));
        histories.put(
                TERMS,
                List.of(
                        observed(0, "n0", 3),
                        observed(2, "n1", 3),
                        observed(4, "n0", 4),
                        told(5_000_000_000L, "n0"),
                        observed(10_000_000_000L, "n0", 4)));
        histories.put(
                Judgement.CLUSTER,
                List.of(
                        nemesis(0, 0, NodeLogs.LENGTHS, Map.of("broker-a-n0/broker.log", 0L), Map.of()),
                        fault(0, FaultWindows.BEGIN),
                        fault(0, FaultWindows.END),
                        fault(0, FaultWindows.BEGIN),
                        fault(0, FaultWindows.END),
                        fault(0, FaultWindows.BEGIN),
                        fault(0, FaultWindows.END),
                        nemesis(0, 0, Recovers.RECOVERED, 812L, Map.of()),
                        nemesis(0, 0, "acknowledged", 5000L, Map.of()),
                        damaged("torn-raft-meta", "commitlog/vote"),
                        nemesis(0, 0, Damages.AWAITED, 0L, Map.of()),
                        digest(0, "n0", "aa"),
                        digest(0, "n1", "aa")));
        // Every client operation needs an invocation before its completion.
        histories.replaceAll((name, history) ->
                name.equals(TERMS) || name.equals(Judgement.CLUSTER) ? withBegins(history) : history);
        append("namesrv-0/namesrv.log", "event=leader group=broker-a term=3 node=n0 address=a");
        append("broker-a-n0/broker.log", "INFO fine");
        append("broker-a-n0/broker.log", "WARN store/commitlog/vote is corrupt or gone; this node asks the other ones");
    }

    /** Inserts 2 delivery attempts before each message is read as a dead letter. */
    private static List<Operation> rejected(List<Operation> history) {
        List<Operation> all = new ArrayList<>();
        for (Operation operation : history) {
            if (operation.f().equals("dequeue") && operation.type() == OpType.INVOKE) {
                all.addAll(attempts(history.get((int) operation.index() + 1)));
            }
            all.add(operation);
        }
        return renumbered(all);
    }

    private static List<Operation> attempts(Operation delivery) {
        List<Operation> both = new ArrayList<>();
        for (long attempt = 0; attempt < 2; attempt++) {
            both.add(attempt(delivery, OpType.INVOKE, attempt));
            both.add(attempt(delivery, OpType.OK, attempt));
        }
        return both;
    }

    private static Operation attempt(Operation delivery, OpType type, long attempt) {
        Map<String, Object> extras = Map.of(TriedAgain.ATTEMPT, attempt);
        return new Operation(0, delivery.time(), 900, type, TriedAgain.TRY, delivery.value(), null, extras);
    }

    private static List<Operation> log(long seed) {
        List<Operation> history = new ArrayList<>();
        for (Operation operation : LogHistories.good(seed, SENDS)) {
            history.add(at(operation, operation.index() * NANOS_PER_OPERATION));
        }
        for (String node : LogHistories.NODES) {
            long time = history.get(history.size() - 1).time();
            history.add(new Operation(0, time, 700, OpType.INVOKE, "poll", MicroOp.poll(), null, Map.of()));
            Map<String, Object> extras = Map.of(
                    LogFacts.NODE,
                    node,
                    ReplicasIdentical.GROUP,
                    "broker-a",
                    ReplicasIdentical.DIGESTS,
                    Map.of("messages of queue 0", "aa"));
            history.add(new Operation(0, time, 700, OpType.OK, "poll", MicroOp.polled(Map.of()), null, extras));
        }
        history.add(10, fault(history.get(10).time(), FaultWindows.BEGIN));
        history.add(SENDS, fault(history.get(SENDS).time(), FaultWindows.END));
        history.add(SENDS + 1, nemesis(0, history.get(SENDS).time(), Recovers.RECOVERED, 0L, Map.of()));
        return renumbered(history);
    }

    /**
     * Builds a history in which every message is read in time, and each acknowledgement has the time of the commit
     * decision.
     */
    private static List<Operation> transactions(long seed) {
        return log(seed).stream()
                .map(operation -> at(operation, operation.time() / 10))
                .map(operation -> operation.f().equals("send") && operation.type() == OpType.OK
                        ? new Operation(
                                operation.index(),
                                operation.time(),
                                operation.process(),
                                operation.type(),
                                operation.f(),
                                operation.value(),
                                null,
                                Map.of(NotBeforeCommit.DECIDED, operation.time()))
                        : operation)
                .toList();
    }

    /** Replaces the history of a workload. */
    public void change(String workload, UnaryOperator<List<Operation>> change) {
        histories.compute(workload, (name, history) -> change.apply(history == null ? List.of() : history));
    }

    /** Adds a line to a node's log. */
    void append(String log, String line) throws IOException {
        Path file = directory.resolve(Judgement.NODES).resolve(log);
        Files.createDirectories(file.getParent());
        String before = Files.exists(file) ? Files.readString(file) : "";
        Files.writeString(file, before + line + "\n");
    }

    /** Writes the run's specification and histories to its directory. */
    public void write() throws IOException {
        SPEC.write(directory, Workloads.all());
        for (Map.Entry<String, List<Operation>> history : histories.entrySet()) {
            Path file = directory.resolve(history.getKey()).resolve("history.edn");
            Files.createDirectories(file.getParent());
            Files.write(file, history.getValue().stream().map(Operation::toEdn).toList());
        }
    }

    /** Writes the run, and checks it as {@code triad chaos check} does. */
    List<Result> judge() throws IOException {
        write();
        return Judgement.of(directory, SPEC).all();
    }

    // ---- changes of a history

    /** Alters one message in the result of a poll. */
    public interface Reading {
        /**
         * Returns the message to put in the result, or null to drop it.
         *
         * @param reader the node whose copy was read, or null for a consumer during the run
         */
        MicroOp.@Nullable Polled change(@Nullable String reader, MicroOp.Polled message);
    }

    public static List<Operation> withReadings(List<Operation> history, Reading reading) {
        return history.stream()
                .map(operation -> isRead(operation) ? withReading(operation, reading) : operation)
                .toList();
    }

    static boolean isRead(Operation operation) {
        return operation.f().equals("poll") && operation.type() == OpType.OK;
    }

    private static Operation withReading(Operation operation, Reading reading) {
        Map<Long, List<List<Long>>> queues = new TreeMap<>();
        for (MicroOp.Polled message : MicroOp.of(operation).get(0).polled()) {
            MicroOp.Polled changed = reading.change(operation.text(LogFacts.NODE), message);
            if (changed != null) {
                queues.computeIfAbsent(changed.key(), key -> new ArrayList<>())
                        .add(List.of(changed.offset(), changed.value()));
            }
        }
        return operation.withValue(MicroOp.polled(queues));
    }

    /** Inserts a minority fault that begins while a send is in flight, and during which no operation completes. */
    static List<Operation> pausedInAFault(List<Operation> history, Duration pause) {
        List<Operation> changed = new ArrayList<>();
        int middle = history.size() / 4;
        while (!history.get(middle).f().equals("send") || history.get(middle).type() != OpType.OK) {
            middle++;
        }
        long begin = history.get(middle).time();
        long end = begin + pause.toNanos();
        changed.addAll(history.subList(0, middle));
        changed.add(fault(begin, FaultWindows.BEGIN));
        changed.add(fault(end, FaultWindows.END));
        history.subList(middle, history.size())
                .forEach(operation -> changed.add(at(operation, operation.time() + pause.toNanos())));
        return renumbered(changed);
    }

    /** The history with a pause before an operation. */
    static List<Operation> pausedBefore(List<Operation> history, Operation operation, Duration pause) {
        return history.stream()
                .map(each -> each.index() < operation.index() ? each : at(each, each.time() + pause.toNanos()))
                .toList();
    }

    static List<Operation> with(List<Operation> history, Operation more) {
        List<Operation> longer = new ArrayList<>(history);
        longer.add(more.withIndex(history.size()));
        return longer;
    }

    static List<Operation> replaced(List<Operation> history, Operation old, Operation other) {
        return history.stream()
                .map(operation -> operation.index() == old.index() ? other : operation)
                .toList();
    }

    // ---- operations

    static Operation observed(long index, String node, long term) {
        Map<Keyword, Object> said = new HashMap<>();
        said.put(Keyword.of("node"), node);
        said.put(Keyword.of("group"), "broker-a");
        said.put(Keyword.of("term"), term);
        said.put(Keyword.of("leader"), "n0");
        said.put(Keyword.of("serving"), node.equals("n0"));
        return new Operation(index, index, 1, OpType.OK, "observe", said, null, Map.of());
    }

    static Operation told(long time, String leader) {
        return new Operation(
                0,
                time,
                2,
                OpType.OK,
                LeaderIsKnown.TELL,
                LeaderIsKnown.told("namesrv-0", "broker-a", leader),
                null,
                Map.of());
    }

    static Operation digest(long index, String node, String digest) {
        Map<String, Object> extras = Map.of(
                LogFacts.NODE,
                node,
                ReplicasIdentical.GROUP,
                "broker-a",
                ReplicasIdentical.DIGESTS,
                Map.of("log from 0", digest));
        return new Operation(index, index, 1, OpType.OK, "digest", node, null, extras);
    }

    public static Operation nemesis(long index, long time, String f, Object value, Map<String, Object> extras) {
        return new Operation(index, time, Operation.NEMESIS, OpType.INFO, f, value, null, extras);
    }

    /** The end of a fault that damaged a file, after which the node runs. */
    static Operation damaged(String fault, String file) {
        return nemesis(
                0,
                0,
                "stop-truncate",
                "broker-a-n0",
                Map.of(FaultWindows.FAULT, fault, Detail.FILE.word(), file, Detail.OUTCOME.word(), DamageStore.RUNS));
    }

    /** Adds a follower pause that starts after the history's own fault, and lasts to the end. */
    private static List<Operation> withAFollowerPaused(List<Operation> history) {
        Operation middle = history.stream()
                .filter(operation ->
                        operation.type() == OpType.INVOKE && operation.f().equals("enqueue"))
                .toList()
                .get(SENDS / 2 + 10);
        List<Operation> changed = new ArrayList<>(history);
        changed.add((int) middle.index(), fault("pause-follower", middle.time(), FaultWindows.BEGIN));
        changed.add(fault("pause-follower", history.get(history.size() - 1).time(), FaultWindows.END));
        return renumbered(changed);
    }

    private static Operation fault(long time, String phase) {
        return fault("kill-leader", time, phase);
    }

    private static Operation fault(String name, long time, String phase) {
        return nemesis(
                0,
                time,
                "kill",
                "n0",
                Map.of(FaultWindows.FAULT, name, FaultWindows.PHASE, phase, FaultWindows.MINORITY, true));
    }

    private static Operation at(Operation operation, long time) {
        return new Operation(
                operation.index(),
                time,
                operation.process(),
                operation.type(),
                operation.f(),
                operation.value(),
                operation.error(),
                operation.extras());
    }

    private static List<Operation> withBegins(List<Operation> history) {
        List<Operation> all = new ArrayList<>();
        for (Operation operation : history) {
            if (!operation.isNemesis()) {
                all.add(new Operation(
                        0, operation.time(), operation.process(), OpType.INVOKE, operation.f(), null, null, Map.of()));
            }
            all.add(operation);
        }
        return renumbered(all);
    }

    private static List<Operation> renumbered(List<Operation> history) {
        List<Operation> numbered = new ArrayList<>();
        history.forEach(operation -> numbered.add(operation.withIndex(numbered.size())));
        return numbered;
    }
}
