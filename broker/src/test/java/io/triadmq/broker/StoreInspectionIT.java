package io.triadmq.broker;

import static io.triadmq.broker.WireClient.bodies;
import static io.triadmq.broker.WireClient.ok;
import static io.triadmq.broker.WireClient.property;
import static io.triadmq.broker.WireClient.pull;
import static io.triadmq.broker.WireClient.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.StoreConfig;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.broker.store.inspection.CheckedRow;
import io.triadmq.broker.store.inspection.StoreInspection;
import io.triadmq.broker.store.inspection.StorePart;
import io.triadmq.broker.store.inspection.StorePart.Kind;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.protocol.command.ResponseCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link StoreInspection} on the files of a stopped broker. */
final class StoreInspectionIT {
    private static final String TOPIC = "orders";
    private static final int MESSAGES = 20;

    @TempDir
    private Path root;

    private StoreConfig store() {
        return BrokerConfig.of(Map.of("storePathRootDir", root.resolve("n0").toString()), root)
                .store();
    }

    /** Runs a broker that stores tagged messages and one delayed message, and stops it. */
    private void runBroker() throws Exception {
        try (TestGroup group = TestGroup.found(root, 1, Map.of());
                WireClient client = new WireClient()) {
            group.leader();
            String broker = group.address(0);
            Waits.until("the template of new topics, and the first message", () -> {
                try {
                    return client.ask(broker, send(TOPIC, 1, "message 0", property("TAGS", "tag0")))
                                    .code()
                            == ResponseCode.SUCCESS;
                } catch (Exception e) {
                    throw new AssertionError(e);
                }
            });
            for (int i = 1; i < MESSAGES; i++) {
                ok(client.ask(broker, send(TOPIC, 1, "message " + i, property("TAGS", "tag" + i))));
            }
            ok(client.ask(broker, send(TOPIC, 1, "later", property("DELAY", "1"))));
            Waits.until("the delayed message", () -> {
                try {
                    return bodies(client.ask(broker, pull("G", TOPIC, 1, MESSAGES, 1_000)))
                            .equals(List.of("later"));
                } catch (Exception e) {
                    throw new AssertionError(e);
                }
            });
            IOException refusal = assertThrows(
                    IOException.class, () -> StoreInspection.open(store().logDirectory(), store().stateDirectory()));
            assertTrue(String.valueOf(refusal.getMessage()).contains("its node runs"), refusal::toString);
        }
    }

    private TreeMap<String, Integer> files() throws IOException {
        TreeMap<String, Integer> files = new TreeMap<>();
        try (Stream<Path> tree = Files.walk(root)) {
            for (Path file : tree.filter(Files::isRegularFile).toList()) {
                files.put(file.toString(), Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return files;
    }

    private static List<StorePart> all(StoreInspection inspection) throws IOException {
        List<StorePart> parts = new ArrayList<>(inspection.checkLog());
        parts.addAll(inspection.checkIndex());
        return parts;
    }

    private static StorePart queue(List<StorePart> parts) {
        return parts.stream()
                .filter(part -> part.kind() == Kind.QUEUE && part.name().equals(TOPIC))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void intactStore_isFoundIntact_andLeftAsItIs() throws Exception {
        runBroker();
        TreeMap<String, Integer> before = files();
        try (StoreInspection inspection = StoreInspection.open(store().logDirectory(), store().stateDirectory())) {
            List<StorePart> parts = all(inspection);
            assertTrue(parts.stream().allMatch(part -> part.problem() == null), parts::toString);
            assertTrue(parts.stream().anyMatch(part -> part.kind() == Kind.SEGMENT && part.intact() > MESSAGES));
            assertEquals(new StorePart(Kind.QUEUE, TOPIC, 1, 0, MESSAGES + 1, MESSAGES + 1, null), queue(parts));

            List<CheckedRow> rows = inspection.rows(TOPIC, 1, 5, 3);
            assertEquals(
                    List.of(5L, 6L, 7L),
                    rows.stream().map(row -> row.row().queueOffset()).toList());
            assertEquals("tag5".hashCode(), rows.get(0).row().tagHash());
            assertNotNull(inspection.rows(TOPIC, 1, MESSAGES, 1).get(0).row().move());
            assertThrows(IllegalArgumentException.class, () -> inspection.rows("none", 0, 0, 1));
        }
        assertEquals(before, files());
    }

    @Test
    void damagedMessage_isFoundInTheLog_andInItsQueue() throws Exception {
        runBroker();
        IndexRow row;
        try (StoreInspection inspection = StoreInspection.open(store().logDirectory(), store().stateDirectory())) {
            row = inspection.rows(TOPIC, 1, 7, 1).get(0).row();
        }
        flip(root.resolve("n0/commitlog/log/%020d".formatted(0)), row.position() + row.size() - 24);
        try (StoreInspection inspection = StoreInspection.open(store().logDirectory(), store().stateDirectory())) {
            List<StorePart> parts = all(inspection);
            assertNotNull(parts.get(0).problem(), parts::toString);
            StorePart queue = queue(parts);
            assertEquals(MESSAGES, queue.intact(), parts::toString);
            assertTrue(String.valueOf(queue.problem()).startsWith("offset 7: "), queue::toString);
            assertNotNull(inspection.rows(TOPIC, 1, 7, 1).get(0).problem());
            assertNull(inspection.rows(TOPIC, 1, 8, 1).get(0).problem());
        }
    }

    private static void flip(Path file, long at) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            channel.read(one, at);
            one.put(0, (byte) (one.get(0) ^ 0x10)).rewind();
            channel.write(one, at);
        }
    }
}
