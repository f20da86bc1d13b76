package io.triadmq.ops.cli;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.TestNameServer;
import io.triadmq.broker.fixture.TestNode;
import io.triadmq.metrics.MetricsConfig;
import io.triadmq.nameserver.NameServerConfig;
import io.triadmq.nameserver.access.AccessSettings;
import io.triadmq.nameserver.handler.Disclosure;
import io.triadmq.testing.TestPorts;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A NameServer and a broker group of three in this JVM, all with metrics. A node keeps its ports when it restarts. */
public final class MonitoredGroup implements AutoCloseable {
    public static final Duration TIMEOUT = Duration.ofSeconds(60);
    static final int NODES = 3;

    /** A loopback address of this JVM alone, so that no other test takes a port of a stopped node. */
    public static final String HOST = TestPorts.OWN_HOST;

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final int nameServerMetricsPort = TestPorts.ownPort();
    private final List<Integer> metricsPorts = freePorts(NODES);
    private final List<Path> configFiles = new ArrayList<>();
    private final TestNameServer nameServer;
    private final TestGroup group;

    private String output = "";

    /** @param advertisedHost the nodes' brokerIP1; they listen on {@link #HOST} */
    public MonitoredGroup(Path directory, String advertisedHost, String... moreSettings) throws IOException {
        assumeTrue(System.getProperty("os.name").equals("Linux"), "needs all of 127.0.0.0/8");
        nameServer = new TestNameServer(usual -> new NameServerConfig(
                HOST,
                TestPorts.ownPort(),
                usual.nodeSilenceMillis(),
                100,
                new MetricsConfig(true, "", nameServerMetricsPort),
                Disclosure.ALL,
                0,
                AccessSettings.OPEN));
        group = TestGroup.configure(
                directory,
                NODES,
                node -> Map.of(
                        "brokerName",
                        "broker-a",
                        "brokerIP1",
                        advertisedHost,
                        "namesrvAddr",
                        nameServers(),
                        "metricsExporterType",
                        "PROM",
                        "metricsPromExporterPort",
                        metricsPorts.get(node).toString()));
        for (TestNode node : group.nodes()) {
            configFiles.add(node.file(moreSettings));
        }
        group.start();
    }

    public static List<Integer> freePorts(int count) {
        return Stream.generate(TestPorts::ownPort).limit(count).toList();
    }

    public void start(int node) throws IOException {
        group.node(node).start();
    }

    public void stop(int node) {
        if (group.node(node).isRunning()) {
            group.node(node).stop();
        }
    }

    /** Waits until every running node is ready, and returns the leader. */
    public int awaitReady() throws Exception {
        int[] leader = {-1};
        until(() -> "a leader, and every running node ready", () -> {
            leader[0] = -1;
            for (int node = 0; node < NODES; node++) {
                if (group.node(node).isRunning()) {
                    if (get(metricsAddress(node), "/readyz").statusCode() != 200) {
                        return false;
                    }
                    leader[0] = group.broker(node).status().serving() ? node : leader[0];
                }
            }
            return leader[0] >= 0;
        });
        return leader[0];
    }

    /** Runs a triad command and returns its exit code. */
    public int triad(String... arguments) {
        StringWriter text = new StringWriter();
        int exitCode = Triad.commandLineFor(arguments)
                .setOut(new PrintWriter(text))
                .setErr(new PrintWriter(text))
                .execute(arguments);
        output = text.toString();
        return exitCode;
    }

    /** Both streams of the last command. */
    public String output() {
        return output;
    }

    public static HttpResponse<String> get(String address, String path) throws IOException, InterruptedException {
        return HTTP.send(
                HttpRequest.newBuilder(URI.create("http://" + address + path))
                        .timeout(TIMEOUT)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    public static void until(Supplier<String> what, Callable<Boolean> condition) throws Exception {
        Waiter.within(TIMEOUT).everyMillis(100).until(what, condition);
    }

    public String nameServers() {
        return nameServer.address();
    }

    public String nameServerMetricsAddress() {
        return HOST + ":" + nameServerMetricsPort;
    }

    public String innerAddress(int node) {
        return group.address(node);
    }

    public String advertisedAddress(int node) {
        return group.broker(node).clientAddress();
    }

    public String metricsAddress(int node) {
        return HOST + ":" + metricsPorts.get(node);
    }

    public Path configFile(int node) {
        return configFiles.get(node);
    }

    public Path store(int node) {
        return group.node(node).store();
    }

    @Override
    public void close() {
        group.close();
        nameServer.close();
    }
}
