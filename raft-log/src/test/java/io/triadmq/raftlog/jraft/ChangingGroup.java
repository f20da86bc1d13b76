package io.triadmq.raftlog.jraft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.raftlog.AppendOutcome;
import io.triadmq.raftlog.LogStatus;
import io.triadmq.raftlog.Roster;
import io.triadmq.raftlog.RosterChangeException;
import io.triadmq.raftlog.RosterChangeException.Reason;
import io.triadmq.raftlog.jraft.base.DirectoryTrees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A {@link Group} whose members a test changes as an operator would, while a thread appends. */
final class ChangingGroup implements AutoCloseable {
    final Group nodes;

    private record Running(JRaftCommitLog<Long> log, LedgerMachine machine) {}

    private final Map<Integer, Running> running = new ConcurrentHashMap<>();
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Thread writer = new Thread(this::write, "writer");
    private volatile boolean writes = true;

    /** @param size all nodes that the test will ever use */
    ChangingGroup(Path root, int size) throws IOException {
        nodes = new Group(root, size);
        nodes.electionTimeout = Duration.ofMillis(500);
    }

    /** Starts the first nodes as a group. */
    ChangingGroup found(int founders) throws IOException {
        int[] all = IntStream.range(0, founders).toArray();
        for (int node : all) {
            nodes.list(node, all);
            start(node);
        }
        nodes.mustAppend("first");
        awaitVoters(all);
        return this;
    }

    ChangingGroup underLoad() {
        writer.start();
        return this;
    }

    private void write() {
        for (int i = 0; writes; i++) {
            for (Map.Entry<Integer, Running> node : running.entrySet()) {
                String payload = "w" + i + "-" + node.getKey();
                long term = node.getValue().machine().leadingTerm;
                if (term > 0) {
                    node.getValue().log().append(payload.getBytes(StandardCharsets.UTF_8), term, outcome -> {
                        if (outcome instanceof AppendOutcome.Applied) {
                            acknowledged.add(payload);
                        }
                    });
                }
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }

    void start(int... started) throws IOException {
        for (int node : started) {
            running.put(node, new Running(nodes.start(node), nodes.machineOf(node)));
        }
    }

    void crash(int... crashed) {
        for (int node : crashed) {
            assertNull(nodes.machineOf(node).brokenBy.get());
            running.remove(node);
            nodes.crash(node);
        }
    }

    void wipe(int node) throws IOException {
        DirectoryTrees.delete(nodes.directory(node));
        DirectoryTrees.delete(nodes.stateDirectory(node));
    }

    /** Repeats a call on whichever node leads until it succeeds; a final refusal fails the test. */
    void change(Function<JRaftCommitLog<Long>, CompletableFuture<Void>> call) {
        Group.awaitTrue("the change", () -> {
            try {
                call.apply(nodes.log(nodes.awaitLeader())).join();
                return true;
            } catch (CompletionException e) {
                RosterChangeException failure = assertInstanceOf(RosterChangeException.class, e.getCause());
                assertTrue(failure.reason() != Reason.INVALID, failure::getMessage);
                return false;
            }
        });
    }

    void add(int... added) {
        Arrays.stream(added).forEach(node -> change(leader -> leader.addLearner(nodes.peer(node))));
    }

    void promote(int... promoted) {
        change(leader -> leader.promote(ids(promoted)));
    }

    void remove(int... removed) {
        Arrays.stream(removed).forEach(node -> change(leader -> leader.remove("n" + node)));
    }

    static void assertRefused(Reason reason, String words, CompletableFuture<?> call) {
        Throwable cause = assertThrows(CompletionException.class, call::join).getCause();
        RosterChangeException refusal = assertInstanceOf(RosterChangeException.class, cause);
        assertEquals(reason, refusal.reason(), refusal::getMessage);
        assertTrue(String.valueOf(refusal.getMessage()).contains(words), refusal::getMessage);
    }

    /** Waits until each of these nodes that runs is a full member and knows exactly them as the voters. */
    void awaitVoters(int... voters) {
        for (int node : voters) {
            Group.awaitTrue("n" + node + " knows the voters " + ids(voters), () -> {
                if (!nodes.runs(node)) {
                    return true;
                }
                Roster roster = nodes.log(node).roster();
                return !roster.changing()
                        && nodes.log(node).status().role() != LogStatus.Role.LEARNER
                        && roster.voters().stream()
                                .map(Roster.Member::id)
                                .collect(Collectors.toSet())
                                .equals(ids(voters));
            });
        }
    }

    /** A node writes its roster file in the background, and then tells its listeners. A crash does not wait for that. */
    void awaitRosterFile(int node) {
        Roster current = nodes.log(node).roster();
        AtomicReference<Roster> written = new AtomicReference<>();
        nodes.log(node).onRosterChange(written::set);
        Group.awaitTrue("n" + node + " has written its roster file", () -> current.equals(written.get()));
    }

    void awaitWait(int node, String words) {
        Group.awaitTrue("n" + node + " says: " + words, () -> {
            LogStatus.Wait wait = nodes.log(node).status().waiting();
            return wait != null && wait.problem().contains(words);
        });
    }

    /** Ends the load. Every running node must have replayed its whole log. */
    void assertNothingLost() throws InterruptedException {
        writes = false;
        writer.join();
        nodes.mustAppend("last");
        nodes.awaitEqual();
        assertTrue(acknowledged.size() > 10, "the load ran");
        for (Running node : running.values()) {
            assertNull(node.machine().brokenBy.get());
            Set<String> applied = Set.copyOf(node.machine().payloads());
            assertEquals(
                    List.of(),
                    acknowledged.stream().filter(one -> !applied.contains(one)).toList());
        }
    }

    private static Set<String> ids(int... indexes) {
        return Arrays.stream(indexes).mapToObj(node -> "n" + node).collect(Collectors.toSet());
    }

    @Override
    public void close() {
        writes = false;
        running.clear();
        nodes.close();
    }
}
