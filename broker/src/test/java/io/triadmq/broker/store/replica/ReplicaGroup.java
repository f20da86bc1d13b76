package io.triadmq.broker.store.replica;

import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.entry.SendResult;
import io.triadmq.broker.store.sequencer.GroupClock;
import io.triadmq.broker.testing.Records;
import io.triadmq.broker.testing.TableDump;
import io.triadmq.raftlog.AppendOutcome;
import io.triadmq.raftlog.CommitLogConfig;
import io.triadmq.raftlog.CommitLogConfig.FlushMode;
import io.triadmq.raftlog.CommitLogConfig.Peer;
import io.triadmq.raftlog.jraft.JRaftCommitLog;
import io.triadmq.testing.TestPorts;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the real replicas of one broker group in the test's process. Only one thread may start and stop nodes, while
 * other threads may send.
 */
final class ReplicaGroup implements AutoCloseable {
    /** Generous: the machines that run tests are small and shared. */
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final String name = "b" + Long.toHexString(System.nanoTime());
    private final Path root;
    private final List<Peer> peers = new ArrayList<>();
    private final @Nullable Replica[] nodes;
    private final FlushMode flushMode;
    private final LogOpener logs;

    /** By node, how many milliseconds its clock is ahead. */
    final Map<Integer, Long> clockOffsets = new ConcurrentHashMap<>();

    /** Receives a replica's fatal error. A test that expects one replaces this callback. */
    volatile Consumer<Throwable> onBroken = cause -> {
        throw new AssertionError("a replica is broken", cause);
    };

    ReplicaGroup(Path root, int size, FlushMode flushMode) throws IOException {
        this(root, size, flushMode, JRaftCommitLog::start);
    }

    ReplicaGroup(Path root, int size, FlushMode flushMode, LogOpener logs) throws IOException {
        this.logs = logs;
        this.root = root;
        this.flushMode = flushMode;
        this.nodes = new Replica[size];
        for (int i = 0; i < size; i++) {
            peers.add(new Peer("n" + i, TestPorts.OWN_HOST, TestPorts.ownPort()));
        }
        for (int i = 0; i < size; i++) {
            start(i);
        }
    }

    Path directory(int node) {
        return root.resolve("n" + node);
    }

    void start(int node) throws IOException {
        CommitLogConfig log = new CommitLogConfig(
                name,
                "n" + node,
                peers,
                directory(node).resolve("commitlog"),
                1 << 20,
                flushMode,
                Duration.ofMillis(50),
                Duration.ofMillis(2_000),
                32 << 20,
                true);
        nodes[node] = Replica.start(
                ReplicaConfig.of(log, directory(node).resolve("state"), "127.0.0.1:" + (10911 + node)),
                logs,
                new GroupClock(
                        "n" + node,
                        log.directory(),
                        () -> System.currentTimeMillis() + clockOffsets.getOrDefault(node, 0L),
                        System::nanoTime,
                        0),
                cause -> onBroken.accept(cause));
    }

    void stop(int node) {
        Replica replica = nodes[node];
        nodes[node] = null;
        if (replica != null) {
            replica.close();
        }
    }

    Replica node(int node) {
        Replica replica = nodes[node];
        if (replica == null) {
            throw new AssertionError("n" + node + " does not run");
        }
        return replica;
    }

    /** The node that leads now; -1 when none does. */
    int leader() {
        for (int i = 0; i < nodes.length; i++) {
            Replica replica = nodes[i];
            if (replica != null && replica.state().leadership().current().leading()) {
                return i;
            }
        }
        return -1;
    }

    int awaitLeader() {
        return Waiter.within(TIMEOUT).everyMillis(5).await().until(this::leader, node -> node >= 0);
    }

    static void await(String what, BooleanSupplier condition) {
        Waiter.within(TIMEOUT).everyMillis(5).until(what, condition::getAsBoolean);
    }

    /** Retries the request until it is applied, so the request must be idempotent. */
    SendResult send(SendRequest request) throws Exception {
        return untilApplied((replica, done) -> replica.proposals().send(request, done));
    }

    CommandResult propose(GroupCommand command) throws Exception {
        return untilApplied((replica, done) -> replica.proposals().propose(command, done));
    }

    private interface Attempt<T> {
        void make(Replica replica, Consumer<AppendOutcome<T>> done);
    }

    private <T> T untilApplied(Attempt<T> attempt) throws Exception {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (System.nanoTime() - deadline < 0) {
            int leader = leader();
            Replica replica = leader < 0 ? null : nodes[leader];
            if (replica == null) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
                continue;
            }
            CompletableFuture<AppendOutcome<T>> outcome = new CompletableFuture<>();
            attempt.make(replica, outcome::complete);
            try {
                if (outcome.get(10, TimeUnit.SECONDS) instanceof AppendOutcome.Applied<T> applied) {
                    return applied.result();
                }
            } catch (TimeoutException e) {
                // The outcome is unknown: retry, as a client does.
                continue;
            }
        }
        throw new AssertionError("not applied within " + TIMEOUT);
    }

    int createTopic(String topic, int queues) throws Exception {
        CommandResult result = propose(new MetadataCommand.PutTopic(Records.topic(topic, queues), true));
        return ((CommandResult.Topic) result).settings().id();
    }

    /** Waits until all running nodes have equal tables, and returns their rows. */
    TreeMap<String, String> awaitEqualStates() {
        List<TreeMap<String, String>> dumps = new ArrayList<>();
        await("equal states", () -> {
            dumps.clear();
            for (Replica replica : nodes) {
                if (replica != null) {
                    dumps.add(TableDump.of(replica.store()));
                }
            }
            return dumps.stream().distinct().count() == 1;
        });
        return dumps.get(0);
    }

    @Override
    public void close() {
        for (int i = 0; i < nodes.length; i++) {
            stop(i);
        }
    }
}
