package io.triadmq.ops.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.Broker;
import io.triadmq.broker.archive.Sha256;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.raftlog.jraft.base.DirectoryTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A broker group goes on from a backup, and the export brings back what its old store took after that backup. */
final class StoreExportIT {
    private static final String TOPIC = "Orders";

    @TempDir
    Path directory;

    private BackupFixture fixture;
    private final Instant due = Instant.ofEpochSecond(Instant.now().getEpochSecond() + 3_600);

    @BeforeEach
    void start() throws IOException {
        fixture = new BackupFixture(directory);
    }

    @AfterEach
    void stop() {
        fixture.close();
    }

    @Test
    void export_hasExactlyTheLostMessages_inOrder_andTheImportKeepsTheirDelays() throws Exception {
        Path old = fixture.configure("old");
        Path file = directory.resolve("lost.jsonl");
        Path backup = directory.resolve("backup");
        Broker broker = fixture.start(old);
        fixture.send(12);
        run(0, "restore point", "backup", "create", BackupFixture.GROUP, "--to", backup, "-n", fixture.nameServers());
        fixture.send(11); // into the next segment
        sendEachKind();
        run(1, "its node runs", "store", "export", "-c", old, "--file", file);
        broker.close();
        DirectoryTrees.delete(fixture.load(old).store().stateDirectory()); // no entry counts as applied
        Map<Path, String> before = contentOf(fixture.store("old"));
        run(1, "no leader", "store", "export", "-c", old, "--file", file);
        Path next = fixture.configure("new");
        run(0, "", "backup", "restore", backup, "-c", next);
        fixture.start(next);
        fixture.send(10);

        run(0, "wrote 17 message(s)", "store", "export", "-c", old, "--file", file);

        List<String> lines = Files.readAllLines(file);
        List<String> keys = new ArrayList<>();
        for (String line : lines.subList(11, lines.size())) {
            JsonNode fields = JsonMappers.plain().readTree(line);
            keys.add(fields.path("keys").asString(""));
        }
        assertEquals(List.of("plain", "delayed", "replacement", "", "committed", "open"), keys);
        assertEquals(before, contentOf(fixture.store("old")));
        run(2, "exists", "store", "export", "-c", old, "--file", file);
        run(
                0,
                "wrote 29 message(s)",
                "store",
                "export",
                fixture.store("old"),
                "--since",
                "2020-01-01T00:00:00Z",
                "--file",
                directory.resolve("all"));

        run(2, "still waiting", "message", "import", file, "-n", fixture.nameServers());
        Files.write(file, lines.subList(0, 16));
        run(0, "imported 16", "message", "import", file, "-n", fixture.nameServers());
        assertEquals(12 + 10 + 11 + 2, fixture.readAll());
        run(0, "reminder", "message", "scheduled", TOPIC, "-n", fixture.nameServers());
        assertTrue(fixture.output().contains("delayed"), fixture::output);
        assertFalse(fixture.output().contains("timeout"), fixture::output);
    }

    @Test
    void importedQueues_equalTheOldOnes_alsoWithTheProducersOwnChoice_andOverlappingTransactions() throws Exception {
        Path file = directory.resolve("lost.jsonl");
        Broker broker = fixture.start(fixture.configure("old"));
        try (Producer producer = Producer.builder("writers")
                        .nameServers(fixture.nameServers())
                        .build();
                TransactionProducer payer = TransactionProducer.builder("payers")
                        .nameServers(fixture.nameServers())
                        .check((message, id) -> Resolution.UNKNOWN)
                        .build()) {
            for (int i = 0; i < 48; i++) {
                producer.send(text("row-" + i), (queues, message, row) -> queues.get((int) row % 16 / 4), i);
            }
            MessageQueue queue = producer.queues(TOPIC).get(0);
            for (Resolution outcome : List.of(Resolution.COMMIT, Resolution.ROLLBACK)) {
                String key = outcome.name();
                payer.send(text("slow " + key).withShardingKey(key), queue, (slow, slowId) -> {
                    payer.send(text("waits " + key).withShardingKey(key), queue, (next, id) -> Resolution.COMMIT);
                    producer.send(text("held " + key).withShardingKey(key), queue);
                    payer.send(text("fast " + key), queue, (next, id) -> Resolution.COMMIT);
                    producer.send(text("plain " + key), queue);
                    return outcome;
                });
            }
        }
        BackupFixture.await(
                () -> queues(fixture).values().stream().mapToInt(List::size).sum() == 48 + 5 + 4);
        Map<Integer, List<String>> before = queues(fixture);
        broker.close();
        run(0, "wrote 57", "store", "export", fixture.store("old"), "--since", "2020-01-01T00:00:00Z", "--file", file);

        try (BackupFixture other = new BackupFixture(directory)) {
            other.start(other.configure("new"));
            run(0, "", "topic", "create", TOPIC, "--queues", "4", "-n", other.nameServers());
            run(0, "imported 57", "message", "import", file, "-n", other.nameServers());

            assertEquals(before, queues(other));
        }
        assertTrue(Files.readAllLines(file).stream().allMatch(line -> line.contains("\"broker\":\"broker-a\"")));
    }

    private static Message text(String body) {
        return new Message(TOPIC, body.getBytes(UTF_8));
    }

    private static Map<Integer, List<String>> queues(BackupFixture cluster) {
        Map<Integer, List<String>> bodies = new TreeMap<>();
        try (Admin admin = new Admin(cluster.nameServers(), Duration.ofSeconds(30))) {
            admin.messages()
                    .browse(
                            TOPIC,
                            0,
                            found -> bodies.computeIfAbsent(found.queue().queueId(), id -> new ArrayList<>())
                                    .add(new String(found.body(), UTF_8)));
        }
        return bodies;
    }

    private void sendEachKind() {
        try (Producer producer = Producer.builder("writers")
                        .nameServers(fixture.nameServers())
                        .build();
                TransactionProducer payer = TransactionProducer.builder("payers")
                        .nameServers(fixture.nameServers())
                        .check((message, id) -> Resolution.UNKNOWN)
                        .build()) {
            producer.send(message("plain"));
            producer.send(message("delayed").withDeliverAt(due));
            assertTrue(producer.recall(producer.send(message("recalled").withDeliverAt(due))));
            producer.send(message("replaced").withDeliverAt(due).withName("reminder"));
            producer.send(message("replacement").withDeliverAt(due).withName("reminder"));
            producer.send(message("cancelled").withDeliverAt(due).withName("timeout"));
            producer.cancel(TOPIC, "timeout");
            payer.send(message("committed"), (message, id) -> Resolution.COMMIT);
            payer.send(message("rolled-back"), (message, id) -> Resolution.ROLLBACK);
            payer.send(message("open"), (message, id) -> Resolution.UNKNOWN);
        }
    }

    /** The producer compresses such a body. */
    private static Message message(String key) {
        return new Message(TOPIC, new byte[BackupFixture.MESSAGE_BYTES]).withKeys(List.of(key));
    }

    private void run(int exitCode, String text, Object... arguments) {
        assertEquals(exitCode, fixture.run(arguments), fixture::output);
        assertTrue(fixture.output().contains(text), fixture::output);
    }

    private static Map<Path, String> contentOf(Path store) throws IOException {
        Map<Path, String> hashes = new TreeMap<>();
        for (Path file : BackupFixture.files(store)) {
            hashes.put(file, Sha256.of(Files.readAllBytes(file)));
        }
        return hashes;
    }
}
