package io.triadmq.ops.backup;

import static io.triadmq.ops.backup.BackupFixture.await;
import static io.triadmq.testing.TestPorts.freePort;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.broker.Broker;
import io.triadmq.broker.archive.objects.ObjectStore;
import io.triadmq.broker.archive.objects.StoreUrl;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.QueueContent;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.ops.cli.MonitoredGroup;
import io.triadmq.ops.cluster.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Loses every store of two broker groups under load, and restores them from a real S3 server. */
@Tag("release")
final class SeaweedArchiveIT {
    private static final Path WEED =
            Path.of(System.getenv().getOrDefault("TRIAD_WEED", "../target/ci-tools/seaweedfs/bin/weed"));
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String HOST = MonitoredGroup.HOST;
    private static final String TOPIC = "Orders";

    @TempDir
    Path directory;

    private final Map<MessageQueue, List<String>> sent = new HashMap<>();
    private Process server;

    @AfterEach
    void stopServer() throws InterruptedException {
        if (server != null) {
            server.destroyForcibly().waitFor();
        }
    }

    @Test
    void lostSite_comesBackFromTheBucketAlone_andConsumersSkipNothingNew() throws Exception {
        assumeTrue(Files.isExecutable(WEED), "needs SeaweedFS; .ci/install gets it");
        String options = startServer();
        String url = "s3://bucket/prod" + options;
        Path conf = Files.createDirectory(directory.resolve("conf"));
        Set<String> received = ConcurrentHashMap.newKeySet();
        List<Integer> ports = MonitoredGroup.freePorts(3);
        try (BackupFixture site = new BackupFixture(directory);
                Admin admin = new Admin(site.nameServers(), TIMEOUT);
                Producer producer = Producer.builder("shop")
                        .nameServers(site.nameServers())
                        .sendTimeout(TIMEOUT)
                        .build();
                TransactionProducer payer = TransactionProducer.builder("payers")
                        .nameServers(site.nameServers())
                        .sendTimeout(TIMEOUT)
                        .check((message, id) -> Resolution.COMMIT)
                        .build()) {
            List<Broker> brokers = start(site, configure(site, conf, ports, url));
            admin.putTopic(TopicSpec.of(TOPIC, 2));
            admin.awaitRoute(TOPIC, List.of("broker-a", "broker-b"));
            await(() -> brokers.stream().allMatch(it -> it.status().archiveLagMillis() == 0));
            List<MessageQueue> queues =
                    admin.content(TOPIC).stream().map(QueueContent::queue).toList();
            try (PushConsumer consumer = PushConsumer.builder("billing")
                    .nameServers(site.nameServers())
                    .subscribe(TOPIC, "*")
                    .start((ConcurrentListener) messages -> {
                        messages.forEach(it -> received.add(text(it.body())));
                        return ConcurrentListener.Result.SUCCESS;
                    })) {
                for (int i = 0; i < 400; i++) {
                    if (i == 200) {
                        await(() -> brokers.stream().allMatch(it -> it.status().archiveLagMillis() == 0));
                    }
                    MessageQueue queue = queues.get(i % queues.size());
                    Message message = new Message(TOPIC, ("old-" + i + " ".repeat(3_000)).getBytes(UTF_8));
                    if (queue.queueId() == 0) {
                        producer.send(message, queue);
                    } else {
                        payer.send(message, queue, (half, id) -> Resolution.COMMIT);
                    }
                    sent.computeIfAbsent(queue, key -> new ArrayList<>()).add("old-" + i);
                }
                brokers.forEach(Broker::kill);
                for (String node : List.of("a0", "a1", "a2", "b")) {
                    DirectoryTree.delete(site.store(node));
                }

                List<Path> files = configure(site, conf, ports, "s3://bucket/after" + options);
                assertEquals(0, site.run("backup", "restore", url, "-c", conf, "--replace"), site::output);
                assertTrue(site.output().contains("A restore does not undo"), site::output);
                List<Broker> restored = start(site, files);
                await(() -> site.run("status", "-n", site.nameServers()) == 0);
                assertPrefixes(admin);

                List<String> fresh = new ArrayList<>();
                for (MessageQueue queue : queues) {
                    fresh.add("new-" + fresh.size());
                    producer.send(new Message(TOPIC, fresh.get(fresh.size() - 1).getBytes(UTF_8)), queue);
                }
                await(() -> received.containsAll(fresh));
                await(() -> restored.stream().allMatch(it -> it.status().archiveLagMillis() == 0));
                assertEquals(0, site.run("backup", "verify", "s3://bucket/after" + options), site::output);
            }
        }
    }

    private void assertPrefixes(Admin admin) {
        for (QueueContent queue : admin.content(TOPIC)) {
            List<String> found = new ArrayList<>();
            admin.messages().browse(queue.queue(), 0, queue.endOffset(), it -> found.add(text(it.body())));
            assertEquals(sent.get(queue.queue()).subList(0, found.size()), found);
            assertTrue(found.size() >= 200 / sent.size(), queue::toString);
        }
    }

    private static String text(byte[] body) {
        return new String(body, UTF_8).strip();
    }

    private static List<Path> configure(BackupFixture site, Path conf, List<Integer> ports, String url)
            throws IOException {
        List<Path> files = new ArrayList<>();
        String peers =
                "n0-%1$s:%2$d;n1-%1$s:%3$d;n2-%1$s:%4$d".formatted(HOST, ports.get(0), ports.get(1), ports.get(2));
        for (int node = 0; node < 3; node++) {
            files.add(site.configure(
                    "a" + node,
                    "archiveUrl=" + url,
                    "archiveInterval=2000",
                    "bindAddress=" + HOST,
                    "brokerIP1=" + HOST,
                    "raftPort=" + ports.get(node),
                    "dLegerPeers=" + peers,
                    "dLegerSelfId=n" + node));
        }
        files.add(site.configure("b", "archiveUrl=" + url, "archiveInterval=2000", "brokerName=broker-b"));
        for (Path file : files) {
            Files.write(conf.resolve(file.getFileName()), Files.readAllBytes(file));
        }
        Files.writeString(conf.resolve("namesrv.properties"), "listenPort=9876\n");
        return files;
    }

    private static List<Broker> start(BackupFixture site, List<Path> files) throws Exception {
        List<Broker> brokers = new ArrayList<>();
        for (Path file : files) {
            brokers.add(site.launch(file));
        }
        await(() -> brokers.stream().filter(it -> it.status().serving()).count() == 2
                && site.run("status", "-n", site.nameServers()) == 0
                && site.output().contains("broker-a")
                && site.output().contains("broker-b"));
        return brokers;
    }

    /** Returns the options of its URLs. An administrator's first upload creates the bucket. */
    private String startServer() throws Exception {
        Path data = Files.createDirectory(directory.resolve("seaweed"));
        Path users = Files.writeString(data.resolve("s3.json"), """
                {"identities": [{"name": "tester", "credentials": [{"accessKey": "tester", "secretKey": "%s"}],
                                 "actions": ["Admin", "Read", "List", "Write"]}]}""".formatted(MemoryBucket.SECRET));
        List<String> command = new ArrayList<>(List.of(
                WEED.toAbsolutePath().toString(),
                "server",
                "-dir=" + data,
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-s3",
                "-s3.config=" + users,
                "-s3.port.iceberg=0",
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=64",
                "-volume.max=20"));
        int port = 0;
        for (String part : List.of("master", "volume", "filer", "s3")) {
            port = freePort();
            command.addAll(List.of("-" + part + ".port=" + port, "-" + part + ".port.grpc=" + freePort()));
        }
        Path log = data.resolve("weed.log");
        server = new ProcessBuilder(command)
                .directory(data.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        String options = MemoryBucket.options(directory, port);
        Exception[] last = {null};
        try (ObjectStore store = StoreUrl.ofBucket("s3://bucket" + options).open()) {
            MonitoredGroup.until(() -> "SeaweedFS: " + last[0], () -> {
                assertTrue(server.isAlive(), Files.readString(log));
                try {
                    store.put("ready", users);
                    store.delete("ready");
                    return true;
                } catch (IOException e) {
                    last[0] = e;
                    return false;
                }
            });
        }
        return options;
    }
}
