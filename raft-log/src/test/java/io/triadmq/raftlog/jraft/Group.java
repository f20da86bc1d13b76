package io.triadmq.raftlog.jraft;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.triadmq.raftlog.AppendOutcome;
import io.triadmq.raftlog.CommitLogConfig;
import io.triadmq.raftlog.CommitLogConfig.FlushMode;
import io.triadmq.raftlog.CommitLogConfig.Peer;
import io.triadmq.raftlog.LogStatus.Role;
import io.triadmq.raftlog.PeerCompression;
import io.triadmq.raftlog.PeerSecurity;
import io.triadmq.raftlog.jraft.admission.AdmissionState;
import io.triadmq.raftlog.jraft.admission.AdmissionStateFile;
import io.triadmq.raftlog.jraft.base.FatalErrorLatch;
import io.triadmq.raftlog.jraft.node.GroupNode;
import io.triadmq.raftlog.jraft.storage.VoteFile;
import io.triadmq.testing.TestPorts;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A group of real replicas in this process, for tests. Not thread-safe. */
final class Group implements AutoCloseable {
    /** Generous: the machines that run tests are small and shared. */
    static final Duration PATIENCE = Duration.ofSeconds(60);

    /** Longer than a busy machine stalls a thread. */
    private static final Duration TOLERATED_STALL = Duration.ofSeconds(5);

    private final String name;
    private final Path root;
    private final List<Peer> peers = new ArrayList<>();
    private final List<@Nullable JRaftCommitLog<Long>> logs = new ArrayList<>();
    private final List<LedgerMachine> machines = new ArrayList<>();

    long segmentBytes = 64 * 1024;
    FlushMode flushMode = FlushMode.ASYNC;
    Duration electionTimeout = Duration.ofMillis(1000);
    long maxInFlightBytes = 16 << 20;
    String listenHost = "";
    IntFunction<@Nullable PeerCompression> compression = node -> null;
    int ballastBytes = 1000;
    Set<Integer> notPreferred = Set.of();
    Set<Integer> neverFounding = Set.of();

    /** Whether a leader outlasts a stall of the machine. False in tests of what does or does not depose a running leader. */
    boolean toleratesStalls = true;

    private boolean hasStarted;

    /** The configured peers of the nodes that do not list all. */
    private final Map<Integer, List<Peer>> seeds = new HashMap<>();

    Group(Path root, int size) throws IOException {
        this.root = root;
        this.name = "g" + Long.toHexString(System.nanoTime());
        List<ServerSocket> sockets = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            ServerSocket socket = TestPorts.bindOwnPort();
            sockets.add(socket);
            peers.add(new Peer("n" + i, TestPorts.OWN_HOST, socket.getLocalPort()));
            logs.add(null);
            machines.add(machine(i));
        }
        for (ServerSocket socket : sockets) {
            socket.close();
        }
    }

    private LedgerMachine machine(int node) throws IOException {
        return new LedgerMachine(stateDirectory(node), ballastBytes);
    }

    CommitLogConfig config(int node) {
        return new CommitLogConfig(
                name,
                peers.get(node).id(),
                seeds.getOrDefault(node, peers),
                directory(node),
                segmentBytes,
                flushMode,
                Duration.ofMillis(50),
                electionTimeout,
                maxInFlightBytes,
                !notPreferred.contains(node),
                listenHost,
                !neverFounding.contains(node),
                PeerSecurity.NONE,
                compression.apply(node));
    }

    Peer peer(int node) {
        return peers.get(node);
    }

    /** From its next start on, the node's configuration lists these nodes at their present addresses. */
    Group list(int node, int... listed) {
        seeds.put(node, Arrays.stream(listed).mapToObj(peers::get).toList());
        return this;
    }

    /** Gives a node another port; the configurations that {@link #list} has made keep the old one. */
    void move(int node) throws IOException {
        try (ServerSocket socket = TestPorts.bindOwnPort()) {
            moveTo(node, socket.getLocalPort());
        }
    }

    void moveTo(int node, int port) {
        peers.set(node, new Peer("n" + node, TestPorts.OWN_HOST, port));
    }

    Path directory(int node) {
        return root.resolve("n" + node);
    }

    Path stateDirectory(int node) {
        return root.resolve("n" + node + "-state");
    }

    int size() {
        return peers.size();
    }

    /** A node that misses a new group's first election counts as one that has lost its store, until it has caught up. */
    Group startAll() throws IOException {
        boolean isNew = !hasStarted;
        for (int i = 0; i < peers.size(); i++) {
            start(i);
        }
        if (isNew) {
            awaitTrue(
                    "all founders are members",
                    () -> IntStream.range(0, size()).allMatch(node -> admissionState(node) == AdmissionState.MEMBER));
        }
        return this;
    }

    /** Starts a node with the state that its directory holds. */
    JRaftCommitLog<Long> start(int node) throws IOException {
        hasStarted = true;
        machines.set(node, machine(node));
        JRaftCommitLog<Long> log = JRaftCommitLog.start(config(node), machines.get(node));
        logs.set(node, log);
        return log;
    }

    /** Starts a node as a founder of the group, although the others are not there. */
    void startAlone(int node) throws IOException {
        Files.createDirectories(directory(node));
        new AdmissionStateFile(directory(node)).found();
        VoteFile votes = new VoteFile(directory(node).resolve("vote"), new FatalErrorLatch(name, cause -> {}));
        if (votes.term() == 0) {
            votes.setTerm(0); // an unwritten file beside a founder counts as lost
        }
        votes.close();
        start(node);
        awaitTrue("n" + node + " is a member", () -> admissionState(node) == AdmissionState.MEMBER);
    }

    AdmissionState admissionState(int node) {
        return ((GroupNode) log(node).node()).admissionState();
    }

    /** Leaves a leader without a successor, for a test that stalls it on purpose. */
    void declineHandovers() {
        logs.stream().filter(Objects::nonNull).forEach(log -> log.declineLeadership(true));
    }

    void crash(int node) {
        end(node, JRaftCommitLog::crash);
    }

    void stop(int node) {
        end(node, JRaftCommitLog::close);
    }

    private void end(int node, Consumer<JRaftCommitLog<Long>> how) {
        boolean led = term(node) > 0;
        how.accept(log(node));
        logs.set(node, null);
        if (led || logs.stream().filter(Objects::nonNull).count() <= size() / 2) {
            setLeaderLease(electionTimeout);
        }
    }

    /** Sets how long the running nodes trust a silent leader. JRaft's heartbeats and timers keep their periods. */
    private void setLeaderLease(Duration lease) {
        logs.stream()
                .filter(Objects::nonNull)
                .forEach(log -> log.node().getOptions().setElectionTimeoutMs((int) lease.toMillis()));
    }

    boolean runs(int node) {
        return logs.get(node) != null;
    }

    JRaftCommitLog<Long> log(int node) {
        JRaftCommitLog<Long> log = logs.get(node);
        assertNotNull(log, "n" + node + " does not run");
        return log;
    }

    LedgerMachine machineOf(int node) {
        return machines.get(node);
    }

    int index(String nodeId) {
        return Integer.parseInt(nodeId.substring(1));
    }

    /** A node that leads and was told so. */
    int awaitLeader() {
        return await("a leader", () -> {
            for (int i = 0; i < peers.size(); i++) {
                if (runs(i) && term(i) > 0 && log(i).status().role() == Role.LEADER) {
                    if (toleratesStalls) {
                        setLeaderLease(TOLERATED_STALL);
                    }
                    return i;
                }
            }
            return null;
        });
    }

    /** The term a node leads in, as its state machine knows it; 0 when it does not. */
    long term(int node) {
        return machines.get(node).leadingTerm;
    }

    int other(int... not) {
        for (int i = 0; i < peers.size(); i++) {
            boolean excluded = false;
            for (int n : not) {
                excluded |= n == i;
            }
            if (!excluded) {
                return i;
            }
        }
        throw new IllegalArgumentException("no other node");
    }

    CompletableFuture<AppendOutcome<Long>> append(int node, String payload) {
        return append(node, payload.getBytes(StandardCharsets.UTF_8), term(node));
    }

    CompletableFuture<AppendOutcome<Long>> append(int node, byte[] payload, long term) {
        CompletableFuture<AppendOutcome<Long>> outcome = new CompletableFuture<>();
        log(node).append(payload, term, done -> {
            if (!outcome.complete(done)) {
                throw new IllegalStateException("second outcome " + done + " after " + outcome.join());
            }
        });
        return outcome;
    }

    /** Appends and expects it to be applied; retries on another leader when refused. */
    AppendOutcome.Applied<Long> mustAppend(String payload) {
        return await("append of " + payload, () -> {
            int leader = awaitLeader();
            AppendOutcome<Long> outcome = get(append(leader, payload));
            return outcome instanceof AppendOutcome.Applied<Long> applied ? applied : null;
        });
    }

    void mustAppend(String prefix, int count) {
        for (int i = 0; i < count; i++) {
            mustAppend(prefix + i);
        }
    }

    /** Waits until all running nodes have applied the same entries at the same positions. */
    String awaitEqual() {
        return await("equal replicas", () -> {
            String state = null;
            for (int i = 0; i < peers.size(); i++) {
                if (runs(i)) {
                    if (state != null && !state.equals(machines.get(i).state())) {
                        return null;
                    }
                    state = machines.get(i).state();
                }
            }
            return state;
        });
    }

    static <T> T get(CompletableFuture<T> future) {
        try {
            return future.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        } catch (Exception e) {
            throw new AssertionError("no result in time", e);
        }
    }

    static void awaitTrue(String what, BooleanSupplier condition) {
        await(what, () -> condition.getAsBoolean() ? Boolean.TRUE : null);
    }

    static <T> T await(String what, Supplier<@Nullable T> condition) {
        AtomicReference<T> value = new AtomicReference<>();
        Waiter.within(PATIENCE).everyMillis(2).until(what, () -> {
            value.set(condition.get());
            return value.get() != null;
        });
        return value.get();
    }

    @Override
    public void close() {
        for (int i = 0; i < peers.size(); i++) {
            if (runs(i)) {
                stop(i);
            }
        }
    }
}
