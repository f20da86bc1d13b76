package io.triadmq.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.testing.Waiter;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** Runs {@code triad} commands in this JVM against a {@link TestCluster}, and keeps the last command's output. Not thread-safe. */
public final class TriadCli {
    private final TestCluster cluster;
    private String printed = "";
    private String errors = "";

    public TriadCli(TestCluster cluster) {
        this.cluster = cluster;
    }

    public TestCluster cluster() {
        return cluster;
    }

    /** Runs a command line whose words have no spaces, and returns its exit code. */
    public int run(String line) {
        Object[] words = line.split(" ", -1);
        boolean usesOnlyAFile = line.startsWith("config check") || line.startsWith("backup restore");
        return usesOnlyAFile ? runLocally(words) : runWords(words);
    }

    /** Runs a command with the cluster's NameServers, and returns its exit code. */
    public int runWords(Object... words) {
        return runLocally(Stream.concat(Stream.of(words), Stream.of("-n", cluster.nameServers()))
                .toArray());
    }

    /** Runs a command without the option {@code -n}, and returns its exit code. */
    public int runLocally(Object... words) {
        String[] line = Stream.of(words).map(Object::toString).toArray(String[]::new);
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = Triad.commandLineFor(line)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(line);
        printed = out.toString();
        errors = err.toString();
        return code;
    }

    public void ok(String line) {
        assertEquals(ExitCode.OK, run(line), () -> line + ": " + said());
    }

    /** Repeats a command until it ends with the code and says the text. */
    public void await(String line, int code, String text) {
        until(
                line + " to end with " + code + " and say '" + text + "'",
                () -> run(line) == code && said().contains(text));
    }

    /** Waits for a condition, and shows the last command's output at the timeout. */
    public void until(String what, Callable<Boolean> condition) {
        Waiter.within(Waits.TIMEOUT).everyMillis(100).until(() -> what + "; last output: " + said(), condition);
    }

    /** Both streams of the last command. */
    public String said() {
        return printed + errors;
    }

    /** The standard output of the last command. */
    public String printed() {
        return printed;
    }

    /** The standard error of the last command. */
    public String errors() {
        return errors;
    }
}
