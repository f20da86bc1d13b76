package io.triadmq.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.store.replica.Replica;
import io.triadmq.sim.Cluster.Group;
import io.triadmq.sim.Cluster.Node;
import io.triadmq.sim.kernel.Servers;
import io.triadmq.sim.kernel.SimProcess;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs a test's script against a simulated {@link Cluster}.
 *
 * <p>The script is a simulated process, so the clients that it creates run in virtual time and end with it. It must block only through
 * {@link Simulation#join}, {@link Simulation#sleep} or the methods of this class, never through a future or a lock of the JDK.
 */
public abstract class ClusterFixture {
    /** In virtual time. */
    public static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Another seed gives other latencies, and another order of the tasks. */
    private static final long SEED = Long.getLong("script.seed", 1);

    private static final long FIRST_POLL_MILLIS = 20;
    private static final long LONGEST_POLL_MILLIS = 1_000;

    protected Simulation sim;
    protected Cluster cluster;

    private Cluster.Result last = new Cluster.Result(0, "", "");

    /** Starts no server, so the script can still change settings and clocks. */
    void simulate(History.Setup setup, SimProcess.Action script) {
        Simulation.run(SEED, started -> {
            sim = started;
            cluster = new Cluster(sim, setup);
            script.run();
        });
    }

    /** Starts only the NameServers. The script {@linkplain #add adds} the broker groups. */
    protected void simulate(int nameServers, SimProcess.Action script) {
        simulate(new History.Setup(List.of(), nameServers, false), () -> {
            cluster.start();
            script.run();
        });
    }

    /** Adds a broker group without starting it. Its nodes create topics at the first send, as they do by default. */
    protected Group configure(String name, int size, String... lines) {
        Group group = cluster.addGroup(name, size);
        for (Node node : group.nodes) {
            node.edit("autoCreateTopicEnable=true");
            node.edit(lines);
        }
        return group;
    }

    /** Starts a new broker group, and waits until it has the newest feature level. */
    protected Group add(String name, int size, String... lines) throws Exception {
        Group group = configure(name, size, lines);
        group.start();
        until("the feature level of " + name, () -> group.nodes.stream()
                .map(Node::status)
                .allMatch(status -> status != null && status.featureLevel() == status.knownLevel()));
        return group;
    }

    protected Group group(String name) {
        return cluster.group(name).orElseThrow();
    }

    protected static Replica replicaOf(Node node) {
        return node.call(broker -> (Replica) Servers.part(broker, "node", "replica"));
    }

    /** Runs a command such as {@code triad topic list} against the cluster's NameServers, and returns its exit code. */
    protected int exitCode(String command) {
        last = cluster.triad(command);
        return last.exitCode();
    }

    /** As {@link #exitCode}, without adding the cluster's NameServers. */
    protected int localExitCode(String command) {
        last = cluster.triad(Cluster.OPERATOR_HOST, command);
        return last.exitCode();
    }

    /** Returns the command's output. */
    protected String succeed(String command) {
        assertEquals(0, exitCode(command), () -> command + ": " + output());
        return output();
    }

    protected void assertPrints(String command, int exitCode, String text) {
        assertEquals(exitCode, exitCode(command), () -> command + ": " + output());
        assertContains(output(), text);
    }

    /** Repeats a command until it ends with the code and prints the text. */
    protected void awaitOutput(String command, int exitCode, String text) throws Exception {
        until(
                command + " to end with " + exitCode + " and print '" + text + "'",
                () -> exitCode(command) == exitCode && output().contains(text));
    }

    /** Both streams of the last command. */
    protected String output() {
        return last.output();
    }

    protected String standardOutput() {
        return last.standardOutput();
    }

    protected static void assertContains(String output, String text) {
        assertTrue(output.contains(text), output);
    }

    /** Waits for up to {@link #TIMEOUT}. The condition may block. Each check costs CPU time, so the pauses between checks grow. */
    protected void until(String description, Callable<Boolean> condition) throws Exception {
        long deadline = sim.nanos() + TIMEOUT.toNanos();
        for (long pause = FIRST_POLL_MILLIS; !condition.call(); pause = Math.min(2 * pause, LONGEST_POLL_MILLIS)) {
            assertTrue(sim.nanos() < deadline, () -> "timed out: " + description + "; last output: " + output());
            sim.sleep(Duration.ofMillis(pause));
        }
    }

    /** Waits for up to {@link #TIMEOUT}. */
    protected static <T> T get(CompletableFuture<T> future) throws Exception {
        return SimProcess.current().get(future, TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Runs an action beside the script. {@link Simulation#join} waits for its end, and throws its failure. */
    public static CompletableFuture<?> inBackground(SimProcess.Action action) {
        return SimProcess.current().spawn(() -> {
            action.run();
            return true;
        });
    }
}
