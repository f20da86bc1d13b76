package io.triadmq.chaos.stock;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.Broker;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.client.Message;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.produce.Producer;
import io.triadmq.nameserver.NameServer;
import io.triadmq.nameserver.NameServerConfig;
import io.triadmq.ops.cluster.JvmSpec;
import io.triadmq.testing.TestPorts;
import io.triadmq.testing.Waiter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** RocketMQ's consumers run while their queue begins again. The queue has passed their offsets when they reach the broker again. */
@Tag("interop")
@Tag("long")
final class StockRestoreIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final String TOPIC = "Orders";

    @TempDir
    Path directory;

    private final List<StockClient> clients = new ArrayList<>();
    private final Map<String, StockClient.Ongoing> consumers = new TreeMap<>();

    enum Way {
        RESTORE,
        DELETE_TOPIC,
        WIPE
    }

    @ParameterizedTest
    @EnumSource
    void runningConsumers_getEveryNewMessage(Way way) throws Exception {
        int port = TestPorts.freeRange(8) + 2;
        String backup = directory.resolve("backup").toString();
        try (NameServer usual = NameServer.start(new NameServerConfig("127.0.0.1", 0, 5000));
                NameServer hidden = NameServer.start(new NameServerConfig("127.0.0.1", 0, 5000))) {
            try (Broker unused = start(config("old", usual, port));
                    Admin admin = new Admin(address(usual), TIMEOUT)) {
                send(usual, "Warmup", "", 1);
                admin.putTopic(TopicSpec.of(TOPIC, 1));
                send(usual, TOPIC, "kept", 10);
                for (StockVersion version : StockVersion.values()) {
                    admin.setOffsets(
                            "known" + version,
                            Map.of(admin.content(TOPIC).get(0).queue(), 0L));
                }
                backup("create", "broker-a", "--to", backup, "-n", address(usual));
                send(usual, TOPIC, "lost", 50);
                for (StockVersion version : StockVersion.values()) {
                    startConsumers(version, usual);
                }
                await("lost", 50);
                if (way == Way.DELETE_TOPIC) {
                    awaitOffsets(admin);
                }
            }
            String store = way == Way.DELETE_TOPIC ? "old" : "new";
            Path unseen = config(store, hidden, port + 4);
            if (way == Way.RESTORE) {
                backup("restore", backup, "-c", unseen.toString());
            }
            try (Broker unused = start(unseen);
                    Admin admin = new Admin(address(hidden), TIMEOUT)) {
                send(hidden, "Warmup", "", 1);
                if (way == Way.DELETE_TOPIC) {
                    admin.deleteTopic(TOPIC);
                }
                admin.putTopic(TopicSpec.of(TOPIC, 1));
                send(hidden, TOPIC, "new", 200);
            }
            try (Broker unused = start(config(store, usual, port))) {
                await("new", 200);
            }
        } finally {
            for (StockClient client : clients) {
                client.kill();
            }
        }
    }

    private void startConsumers(StockVersion version, NameServer nameServer) throws Exception {
        StockClient client = StockClient.start(version, address(nameServer), directory.resolve(version.name()));
        clients.add(client);
        // A cold client may miss its 3 s limit for the first route, and a consumer does not try again.
        client.send("sync", "Warmup", "A", "first", 1);
        String limits = " 10000 " + TIMEOUT.toMillis();
        for (String kind : List.of("concurrent known", "concurrent unknown", "orderly orderly", "broadcast all")) {
            consumers.put(kind + version, client.begin("consume " + kind + version + " " + TOPIC + " *" + limits));
        }
        if (version != StockVersion.V4_3_2) {
            consumers.put("lite" + version, client.begin("lite lite" + version + " " + TOPIC + limits));
        }
    }

    private static void awaitOffsets(Admin admin) throws InterruptedException {
        for (String group : admin.consumersOf(TOPIC)) {
            Waiter.within(TIMEOUT)
                    .everyMillis(200)
                    .until(
                            () -> group + " commits nothing",
                            () -> group.startsWith("all")
                                    || admin.progress(group, TOPIC).stream()
                                            .anyMatch(queue -> queue.savedOffset() > 0));
        }
    }

    private void await(String prefix, int count) {
        consumers.forEach((name, consumer) -> {
            Set<String> bodies = new HashSet<>();
            while (bodies.size() < count) {
                String body = assertDoesNotThrow(
                        () -> consumer.next(1).get(0).body(),
                        name + " has " + bodies.size() + " " + prefix + " messages");
                if (body.startsWith(prefix)) {
                    bodies.add(body);
                }
            }
        });
    }

    private static void send(NameServer nameServer, String topic, String prefix, int count) {
        try (Producer producer = Producer.builder("shop")
                .nameServers(address(nameServer))
                .sendTimeout(TIMEOUT)
                .build()) {
            for (int i = 0; i < count; i++) {
                producer.send(new Message(topic, (prefix + i).getBytes(StandardCharsets.UTF_8)));
            }
        }
    }

    private Path config(String store, NameServer nameServer, int port) throws Exception {
        return Files.write(
                directory.resolve(store + ".properties"),
                List.of(
                        "brokerName=broker-a",
                        "brokerIP1=127.0.0.1",
                        "bindAddress=127.0.0.1",
                        "listenPort=" + port,
                        "mappedFileSizeCommitLog=1048576",
                        "namesrvAddr=" + address(nameServer),
                        "storePathRootDir=" + directory.resolve(store)));
    }

    private Broker start(Path config) throws Exception {
        return Broker.start(BrokerConfig.load(config, Map.of(), Map.of(), directory), Throwable::printStackTrace);
    }

    private static String address(NameServer nameServer) {
        return "127.0.0.1:" + nameServer.port();
    }

    private void backup(String... arguments) throws Exception {
        JvmSpec jvm = JvmSpec.likeThisOne();
        List<String> command = new ArrayList<>(List.of(
                jvm.javaHome().resolve("bin/java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                jvm.classPath(),
                "io.triadmq.ops.cli.Triad",
                "backup"));
        command.addAll(1, JvmSpec.ACCESS_OPTIONS);
        command.addAll(List.of(arguments));
        Path output = directory.resolve("triad.out");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "triad did not end");
        } finally {
            process.destroyForcibly();
        }
        assertEquals(0, process.exitValue(), Files.readString(output));
    }
}
