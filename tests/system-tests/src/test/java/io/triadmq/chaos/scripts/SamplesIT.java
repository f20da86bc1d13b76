package io.triadmq.chaos.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.compatibility.Chapter;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cluster.NodeProbe;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.testing.TestPorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every sample in conf/ boots with the scripts as it is, but for its port numbers, and takes and gives messages. */
@Tag("release")
final class SamplesIT {
    private static final Duration PATIENCE = Duration.ofSeconds(120);
    private static final int MESSAGES = 20;
    private static final String TOPIC = "Smoke";
    private static final String GROUP = "smoke";
    /** The ports of a sample lie within so many above the NameServer's, once moved together. */
    private static final int PORT_SPAN = 120;

    private static final Pattern GRPC_PORT = Pattern.compile("(?<=grpcPort=)\\d+");

    /** Port numbers stand after a colon or after listenPort= or grpcPort=. */
    private static final Pattern PORT = Pattern.compile("(?<=:|listenPort=|grpcPort=)(9876|109\\d\\d)");

    private static final int NAME_SERVER_PORT = 9876;
    private static final int FIRST_BROKER_PORT = 10_900;

    @TempDir
    Path directory;

    private final List<Process> processes = new ArrayList<>();

    @AfterEach
    void stop() throws InterruptedException {
        processes.forEach(Process::destroyForcibly);
        for (Process process : processes) {
            process.waitFor();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"dev", "3n-raft"})
    @Tag("long")
    void sample_bootsAndTakesAndGivesMessages(String name) throws Exception {
        assertMessagesArrive(
                boot(Installation.at(directory.resolve("home")), name).nameServer());
    }

    @ParameterizedTest
    @ValueSource(strings = {"2x3n-raft", "2m-noslave"})
    @Tag("long")
    void sampleWithTwoGroups_bootsToo(String name) throws Exception {
        sample_bootsAndTakesAndGivesMessages(name);
    }

    @Test
    @Tag("long")
    void masterAndSlaveSamples_workWithTwoFilesPerGroup() throws Exception {
        Installation installation = Installation.at(directory.resolve("home"));
        StringBuilder table = new StringBuilder(Chapter.head(List.of("sample", "the slave", "`triad status`")));
        for (String name : List.of("2m-2s-sync", "2m-2s-async")) {
            Booted booted = boot(installation, name);
            assertMessagesArrive(booted.nameServer());
            Installation.Result status = booted.status();
            assertTrue(status.output().contains("broker-b is a pair and cannot fail over"), status.output());
            String slave = status.output().contains("both nodes vote") ? "joins and votes" : "joins as a learner";
            table.append(
                    Chapter.row(List.of("`" + name + "`", slave, "passes, and warns that a pair cannot fail over")));
            stop();
            processes.clear();
        }
        new Chapter("Master and slave files")
                .requireSaying(
                        "Two broker groups of two nodes, with the keys of RocketMQ's samples and with ports and paths"
                                + " for one machine.\nSee [Migrating](../start/migrating.md#master-and-slave-files).\n\n"
                                + table);
    }

    @Test
    void productionSample_takesMessagesOfTopicsThatWereMade_andOfNoOthers() throws Exception {
        Installation installation = Installation.at(directory.resolve("home"));
        String nameServer = boot(installation, "prod").nameServer();
        SendRefusedException refused = assertThrows(SendRefusedException.class, () -> assertMessagesArrive(nameServer));
        assertTrue(refused.toString().contains("triad topic create " + TOPIC), refused::toString);
        for (List<String> made : List.of(List.of("topic", TOPIC), List.of("group", GROUP))) {
            Installation.Result result = Installation.run(
                    Map.of("NAMESRV_ADDR", nameServer),
                    installation.script("triad").toString(),
                    made.get(0),
                    "create",
                    made.get(1));
            assertEquals(0, result.exitCode(), result.output());
        }
        assertMessagesArrive(nameServer);
    }

    /** @param status the run of {@code triad status} that passed */
    private record Booted(String nameServer, Installation.Result status) {}

    /** Starts the nodes of a sample. */
    private Booted boot(Installation installation, String name) throws Exception {
        int base = TestPorts.freeRange(PORT_SPAN);
        Path sample = moved(installation.home().resolve("conf").resolve(name), base);
        start(installation, "mqnamesrv", sample.resolve("namesrv.properties"));
        // The third node of a pair is optional.
        List<Path> brokers = brokerFiles(sample).stream()
                .filter(file -> !file.toString().endsWith("-s2.properties"))
                .toList();
        for (Path broker : brokers) {
            start(installation, "mqbroker", broker);
        }
        String nameServer = "127.0.0.1:" + base;
        return new Booted(nameServer, awaitLeaders(installation, nameServer, brokers));
    }

    @Test
    void everySample_passesTheCheck() throws Exception {
        Installation installation = Installation.at(directory.resolve("home"));
        List<String> command =
                new ArrayList<>(List.of(installation.script("triad").toString(), "config", "check"));
        try (Stream<Path> samples = Files.list(installation.home().resolve("conf"))) {
            for (Path sample : samples.filter(Files::isDirectory).sorted().toList()) {
                brokerFiles(sample).forEach(file -> command.add(file.toString()));
            }
        }
        Installation.Result result = Installation.run(Map.of(), command.toArray(String[]::new));
        assertEquals(0, result.exitCode(), result.output());
    }

    private void start(Installation installation, String script, Path config) throws IOException {
        Process process = Installation.prepare(
                        // The second compiler would cost more than it saves in the seconds that a sample runs.
                        Map.of("MAX_POSSIBLE_HEAP", "128m", "JAVA_OPT_EXT", "-XX:TieredStopAtLevel=1"),
                        installation.script(script).toString(),
                        "-c",
                        config.toString())
                .directory(directory.toFile())
                .redirectOutput(directory.resolve(config.getFileName() + ".txt").toFile())
                .start();
        processes.add(process);
    }

    /** {@code triad status} exits with 0 when every group that the NameServer knows has a leader. */
    private Installation.Result awaitLeaders(Installation installation, String nameServer, List<Path> brokers)
            throws Exception {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        awaitClaims(nameServer, brokers.size(), deadline);
        while (true) {
            Installation.Result status =
                    Installation.run(Map.of(), installation.script("triad").toString(), "status", "-n", nameServer);
            boolean allShown = status.lines().stream()
                            .filter(line -> line.startsWith("broker-"))
                            .count()
                    >= brokers.size();
            if (status.exitCode() == 0 && allShown && isSettled(status, brokers)) {
                return status;
            }
            assertTrue(System.nanoTime() - deadline < 0, "not ready: " + status.output());
        }
    }

    /** A slave under a {@code SYNC_MASTER} gets its vote a moment after it has joined, and the warnings follow. */
    private static boolean isSettled(Installation.Result status, List<Path> brokers) throws IOException {
        String master = Files.readString(brokers.get(brokers.size() - 1));
        String output = status.output();
        if (brokers.stream().noneMatch(file -> file.toString().endsWith("-s.properties"))) {
            return true;
        }
        return output.contains("broker-a is a pair")
                && output.contains("broker-b is a pair")
                && !(master.contains("=SYNC_MASTER") && output.contains("writes stop when n0 is down"));
    }

    /** Asks from here, because a JVM for each question would take the processor from the brokers that start. */
    private void awaitClaims(String nameServer, int brokers, long deadline) throws InterruptedException {
        try (RpcClient rpc = RpcClients.create()) {
            NodeProbe probe = new NodeProbe(rpc);
            Map<String, Map<Long, String>> groups = Map.of();
            while (groups.values().stream().mapToInt(Map::size).sum() < brokers
                    || !groups.values().stream().allMatch(nodes -> nodes.containsKey(0L))) {
                assertTrue(System.nanoTime() - deadline < 0, "the NameServer knows " + groups);
                for (Process process : processes) {
                    assertTrue(process.isAlive(), "a process has ended; its output is in " + directory);
                }
                TimeUnit.MILLISECONDS.sleep(50);
                groups = probe.groupsKnownTo(nameServer).orElse(Map.of());
            }
        }
    }

    private static void assertMessagesArrive(String nameServer) {
        TreeSet<String> sent = new TreeSet<>();
        try (Producer producer = Producer.builder(GROUP).nameServers(nameServer).build()) {
            for (int i = 0; i < MESSAGES; i++) {
                producer.send(new Message(TOPIC, ("m" + i).getBytes(StandardCharsets.UTF_8)), PATIENCE);
                sent.add("m" + i);
            }
        }
        TreeSet<String> received = new TreeSet<>();
        try (PullConsumer consumer =
                PullConsumer.builder(GROUP).nameServers(nameServer).build()) {
            List<MessageQueue> queues = consumer.queues(TOPIC);
            consumer.assign(queues);
            while (received.size() < sent.size()) {
                List<ReceivedMessage> messages = consumer.poll(PATIENCE);
                assertTrue(!messages.isEmpty(), "only " + received + " came");
                messages.forEach(message -> received.add(new String(message.body(), StandardCharsets.UTF_8)));
            }
        }
        assertEquals(sent, received);
    }

    private static List<Path> brokerFiles(Path sample) throws IOException {
        try (Stream<Path> files = Files.list(sample)) {
            return files.filter(file -> file.getFileName().toString().startsWith("broker"))
                    .sorted()
                    .toList();
        }
    }

    /** A copy of a sample whose ports are moved to {@code base} and above. */
    private Path moved(Path sample, int base) throws IOException {
        Path copy = Files.createDirectories(
                directory.resolve("moved").resolve(sample.getFileName().toString()));
        try (Stream<Path> files = Files.list(sample)) {
            for (Path file : files.toList()) {
                // Two above the listen port, which is free in every sample, and is moved with it.
                Matcher ports = PORT.matcher(GRPC_PORT
                        .matcher(Files.readString(file))
                        .replaceAll(match -> Integer.toString(Integer.parseInt(match.group()) - 8081 + 10_913)));
                String text = ports.replaceAll(match -> Integer.toString(moved(Integer.parseInt(match.group()), base)));
                Files.writeString(copy.resolve(file.getFileName().toString()), text);
            }
        }
        return copy;
    }

    private static int moved(int port, int base) {
        return port == NAME_SERVER_PORT ? base : base + port - FIRST_BROKER_PORT;
    }
}
