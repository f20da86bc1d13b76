package io.triadmq.ops.cli.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.broker.Broker;
import io.triadmq.broker.config.syntax.PropertiesFile;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.TestNameServer;
import io.triadmq.broker.fixture.TestNode;
import io.triadmq.client.Credentials;
import io.triadmq.client.Message;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.StartPosition;
import io.triadmq.client.Tls;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.nameserver.NameServer;
import io.triadmq.nameserver.NameServerConfig;
import io.triadmq.nameserver.access.AccessSettings;
import io.triadmq.ops.cli.MonitoredGroup;
import io.triadmq.ops.cli.Triad;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.security.ClientAccess;
import io.triadmq.ops.security.ClusterSecrets;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.tls.TlsKey;
import io.triadmq.protocol.tls.TlsSettings;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows "Secure a running cluster" while a producer sends. The settings of each round are read from that page. */
@Tag("system")
final class SecureRolloutIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Waiter WAIT = Waiter.within(TIMEOUT).everyMillis(10);
    private static final int NAME_SERVERS = 2;
    private static final int BROKERS = 3;
    /** A loopback address of this JVM alone, so that no other test takes the port of a stopped node. */
    private static final String HOST = MonitoredGroup.HOST;

    @TempDir
    Path directory;

    private final NameServer[] nameServers = new NameServer[NAME_SERVERS];
    /** By node name: its security settings so far. */
    private final Map<String, Map<String, String>> applied = new HashMap<>();

    private final AtomicInteger acknowledged = new AtomicInteger();
    private volatile boolean sending;
    private CompletableFuture<Void> sender = CompletableFuture.completedFuture(null);
    private final List<Integer> nameServerPorts = MonitoredGroup.freePorts(NAME_SERVERS);
    private TestGroup group;

    @AfterEach
    void stop() throws Exception {
        sending = false;
        group.kill();
        for (NameServer nameServer : nameServers) {
            if (nameServer != null) {
                nameServer.close();
            }
        }
    }

    @Test
    void threeRoundsOfRestarts_secureThePlainCluster_andNoSendFails() throws Exception {
        group = TestGroup.configure(directory, BROKERS, this::brokerSettings);
        for (int i = 0; i < NAME_SERVERS; i++) {
            startNameServer(i);
        }
        group.nodes().forEach(SecureRolloutIT::assertNoMistake);
        group.found();
        awaitGroup();
        try (Admin admin = new Admin(addresses(), TIMEOUT, null, Tls.off())) {
            WAIT.until(() -> !admin.groups().isEmpty());
            admin.putTopic(TopicSpec.of("Orders", 1));
            admin.awaitRoute("Orders", List.of("broker-a"));
        }
        startProducer(Tls.off(), new Credentials("unknown", "so far"));
        ClientAccess access = makeFiles();

        round(1);
        round(2);
        stopProducer();
        startProducer(access.tls(), access.credentials());
        round(3);
        stopProducer();

        for (String node : applied.keySet()) {
            assertEquals(generated(node), applied.get(node), "the rounds end at the generated settings");
        }
        assertEquals(IntStream.range(0, acknowledged.get()).boxed().toList(), readAll(access));
        try (Admin plain = new Admin(addresses(), TIMEOUT, access.credentials(), Tls.off());
                Admin unsigned = new Admin(addresses(), TIMEOUT, null, access.tls())) {
            assertThrows(RequestFailedException.class, plain::groups);
            assertThrows(RequestFailedException.class, () -> unsigned.putTopic(TopicSpec.of("Other", 1)));
        }
    }

    private ClientAccess makeFiles() throws IOException {
        triad("cert", "init");
        for (int i = 0; i < NAME_SERVERS + BROKERS; i++) {
            String node = i < NAME_SERVERS ? "namesrv-" + i : "n" + (i - NAME_SERVERS);
            String holder = i < NAME_SERVERS ? "namesrv" : "broker";
            triad("cert", "issue", node, "--for", holder, "--hosts", HOST, "--conf-dir=" + issued(node));
        }
        return ClientAccess.of(ClusterSecrets.read(directory), directory);
    }

    private void triad(String... words) {
        List<String> arguments = new ArrayList<>(List.of(words));
        arguments.add("--dir=" + directory);
        StringWriter output = new StringWriter();
        int exitCode = Triad.run(
                Triad.commandLineFor(words).setOut(new PrintWriter(output)).setErr(new PrintWriter(output)),
                arguments.toArray(String[]::new));
        assertEquals(ExitCode.OK, exitCode, output::toString);
    }

    private Path issued(String node) {
        return directory.resolve("issued").resolve(node);
    }

    private Map<String, String> generated(String node) throws IOException {
        return PropertiesFile.read(issued(node).resolve(node + ".security.properties"));
    }

    private void round(int number) throws Exception {
        String page = Files.readString(Path.of("..", "docs/operate/security.md"));
        String section = page.split("## Round " + number, -1)[1];
        List<String> lines = section.split("```(properties)?\n", -1)[1].lines().toList();
        for (int i = 0; i < NAME_SERVERS; i++) {
            apply(lines, "namesrv-" + i);
            nameServers[i].close();
            startNameServer(i);
            awaitSends();
        }
        for (int i = 0; i < BROKERS; i++) {
            apply(lines, "n" + i);
            assertNoMistake(group.node(i));
            group.node(i).restart();
            awaitGroup();
            awaitSends();
        }
    }

    private void apply(List<String> lines, String node) throws IOException {
        Map<String, String> generated = generated(node);
        for (String line : lines) {
            String[] pair = line.split("=", 2);
            if (generated.containsKey(pair[0])) {
                settings(node).put(pair[0], pair[1].equals("...") ? generated.get(pair[0]) : pair[1]);
            }
        }
    }

    private Map<String, String> settings(String node) {
        return applied.computeIfAbsent(node, name -> new HashMap<>());
    }

    private String addresses() {
        return HOST + ":" + nameServerPorts.get(0) + ";" + HOST + ":" + nameServerPorts.get(1);
    }

    private void startNameServer(int index) throws IOException {
        Map<String, String> settings = settings("namesrv-" + index);
        Map<TlsKey, String> tls = new EnumMap<>(TlsKey.class);
        for (TlsKey key : TlsKey.values()) {
            tls.put(key, settings.getOrDefault(key.key(), ""));
        }
        AccessSettings access = AccessSettings.OPEN.withEnabled(settings.containsKey(AccessSettings.ENABLED_KEY));
        String credentials = settings.get(AccessSettings.CREDENTIALS_KEY);
        NameServerConfig usual =
                new NameServerConfig(HOST, nameServerPorts.get(index), TestNameServer.NODE_SILENCE_MILLIS);
        nameServers[index] = NameServer.start(
                new NameServerConfig(
                        HOST,
                        usual.listenPort(),
                        usual.nodeSilenceMillis(),
                        usual.maxConnections(),
                        usual.metrics(),
                        usual.disclosure(),
                        usual.externalListenPort(),
                        credentials == null ? access : access.withCredentials(credentials)),
                TlsSettings.read(tls, "the test", new Properties(), Assertions::fail));
    }

    private Map<String, String> brokerSettings(int index) {
        Map<String, String> settings = new HashMap<>(settings("n" + index));
        settings.put("brokerName", "broker-a");
        settings.put("namesrvAddr", addresses());
        return settings;
    }

    private static void assertNoMistake(TestNode node) {
        assertEquals(List.of(), node.config().mistakes());
    }

    /** As {@code triad node safe-to-stop} would: every node follows one leader and has what was committed. */
    private void awaitGroup() throws Exception {
        WAIT.until(() -> {
            List<NodeStatus> statuses = group.nodes().stream()
                    .map(TestNode::broker)
                    .map(Broker::status)
                    .toList();
            return statuses.stream().anyMatch(NodeStatus::serving)
                    && statuses.stream()
                            .allMatch(status -> status.term() == statuses.get(0).term() && status.leaderId() != null);
        });
        long committed = group.nodes().stream()
                .map(TestNode::broker)
                .mapToLong(each -> each.status().committedIndex())
                .max()
                .orElseThrow();
        WAIT.until(() -> group.nodes().stream()
                .map(TestNode::broker)
                .allMatch(each -> each.status().appliedIndex() >= committed));
    }

    private void awaitSends() throws Exception {
        int before = acknowledged.get();
        WAIT.until(() -> acknowledged.get() > before + 3 || sender.isDone());
        if (sender.isDone()) {
            sender.get();
        }
    }

    private void startProducer(Tls tls, Credentials user) {
        sending = true;
        sender = CompletableFuture.runAsync(() -> {
            try (Producer producer = Producer.builder("shop")
                    .nameServers(addresses())
                    .tls(tls)
                    .credentials(user)
                    .sendTimeout(TIMEOUT)
                    .build()) {
                while (sending) {
                    producer.send(new Message("Orders", acknowledged.toString().getBytes(StandardCharsets.UTF_8)));
                    acknowledged.incrementAndGet();
                    Thread.sleep(10);
                }
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });
    }

    private void stopProducer() throws Exception {
        sending = false;
        sender.get();
    }

    private List<Integer> readAll(ClientAccess access) throws Exception {
        List<Integer> read = new ArrayList<>();
        try (PullConsumer consumer = PullConsumer.builder("billing")
                .nameServers(addresses())
                .tls(access.tls())
                .credentials(access.credentials())
                .startPosition(StartPosition.first())
                .build()) {
            consumer.assign(consumer.queues("Orders"));
            WAIT.until(() -> {
                consumer.poll(Duration.ofMillis(200))
                        .forEach(each -> read.add(Integer.valueOf(new String(each.body(), StandardCharsets.UTF_8))));
                return read.size() >= acknowledged.get();
            });
        }
        return read;
    }
}
