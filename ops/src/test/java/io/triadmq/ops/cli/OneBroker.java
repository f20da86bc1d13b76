package io.triadmq.ops.cli;

import static io.triadmq.testing.TestPorts.freePort;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.ops.cli.output.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** A {@link TestCluster} of broker groups with one node each, and the {@code triad} commands against it. */
public final class OneBroker implements AutoCloseable {
    private final TestCluster cluster;
    private final TriadCli triad;
    private final boolean grpc;
    private final Map<String, String> moreSettings;

    public OneBroker(Path directory) throws IOException {
        this(directory, false);
    }

    /** @param grpc whether the brokers also serve gRPC, on free ports */
    public OneBroker(Path directory, boolean grpc) throws IOException {
        this(directory, grpc, Map.of());
    }

    /** @param moreSettings are added to those of each broker */
    public OneBroker(Path directory, boolean grpc, Map<String, String> moreSettings) throws IOException {
        this.grpc = grpc;
        this.moreSettings = moreSettings;
        cluster = new TestCluster(directory);
        triad = new TriadCli(cluster);
        join("broker-a", directory);
        cluster.group(0).awaitFounding();
    }

    /** Starts a broker that is a group of its own. */
    public void join(String brokerName, Path directory) throws IOException {
        Map<String, String> settings = new HashMap<>(moreSettings);
        settings.put("grpcPort", Integer.toString(grpc ? freePort() : 0));
        settings.put("storePathRootDir", directory.toString());
        cluster.addEmpty(brokerName)
                .addWithoutPeers("n0", "127.0.0.1", settings)
                .start();
    }

    /** Stops the broker that was started first. */
    public void stopFirst() {
        cluster.running().get(0).stop();
    }

    public int grpcPort() {
        return cluster.running().get(0).broker().grpcPort();
    }

    public String nameServers() {
        return cluster.nameServers();
    }

    /** Runs a command, and returns its exit code. Its output replaces that of the previous command. */
    public int run(String... arguments) {
        return triad.runWords((Object[]) arguments);
    }

    /** Retries a command until it succeeds. */
    public void runUntilDone(String... arguments) throws InterruptedException {
        triad.until(String.join(" ", arguments), () -> run(arguments) == ExitCode.OK);
    }

    /** Returns the last command's standard output. */
    public String out() {
        return triad.printed();
    }

    /** Returns the last command's standard error. */
    public String err() {
        return triad.errors();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
