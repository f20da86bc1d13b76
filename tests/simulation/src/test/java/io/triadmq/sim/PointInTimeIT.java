package io.triadmq.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.QueueContent;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.protocol.transaction.TransactionFilter;
import io.triadmq.sim.Cluster.Group;
import io.triadmq.sim.kernel.SimProcess;
import io.triadmq.sim.kernel.Simulation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Restores an archive to random moments of a history with leader crashes and a storage outage. -Darchive.seeds=N runs more. */
@Tag("system")
final class PointInTimeIT {
    private static final int MOMENTS = Integer.getInteger("archive.moments", 20);
    private static final MessageQueue ORDERS = new MessageQueue("Orders", "broker-a", 0);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** What a broker group holds once all its timers have fired. */
    private record Content(List<String> orders, List<String> reminders, long offset, int openTransactions) {}

    private final List<String> orders = new ArrayList<>();
    private final List<String> reminders = new ArrayList<>();
    private final Map<Long, Content> moments = new TreeMap<>();
    private long offset = -1;
    private int open;
    private Cluster cluster;
    private Path archive;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Integer.getInteger("archive.seeds", 1));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void restoreToAnyMoment_equalsTheModelOfThatMoment(long seed) {
        Simulation.run(seed, sim -> {
            sim.setTimerSlack(Duration.ofMillis(500));
            archive = sim.directory().resolve("archive");
            cluster = new Cluster(sim, new History.Setup(List.of(3), 1, false));
            cluster.moreSettings.putAll(Map.of("archiveUrl", archive.toString(), "archiveCheckpointInterval", "20000"));
            cluster.start();
            sim.sleep(Duration.ofSeconds(10));
            for (String line : List.of(
                    "topic create Orders --queues 1", "topic create Reminders --queues 1", "group create billing")) {
                assertTrue(cluster.triad("triad " + line).ok(), cluster.output::toString);
            }
            sim.sleep(Duration.ofSeconds(10));
            play(new Random(seed));
            assertTrue(Run.await(sim, Duration.ofSeconds(90), () -> !cluster.triad("triad status")
                    .output()
                    .contains("the archive")));
            sim.sleep(Duration.ofSeconds(15));
            assertTrue(cluster.triad("triad status").output().contains("ARCHIVE LAG MS"));
            assertTrue(
                    cluster.triad(Cluster.OPERATOR_HOST, "triad backup verify " + archive)
                            .ok(),
                    cluster.output::toString);
            cluster.nodes().forEach(Cluster.Machine::crash);
            cluster.nameServers.forEach(Cluster.Machine::crash);
            cluster.moreSettings.clear();
            sim.sleep(Duration.ofHours(2));
            int subnet = 10;
            for (Map.Entry<Long, Content> moment : moments.entrySet()) {
                assertEquals(moment.getValue(), restore(moment.getKey(), subnet++), "at " + moment.getKey());
            }
        });
    }

    private void play(Random random) throws IOException {
        Simulation sim = cluster.sim;
        SimProcess client = sim.newProcess("client", Cluster.PRODUCER_HOST);
        Admin admin = client.call(() -> new Admin(cluster.addresses(), TIMEOUT));
        Producer producer = client.call(() -> Producer.builder("shop")
                .nameServers(cluster.addresses())
                .sendTimeout(TIMEOUT)
                .build());
        TransactionProducer payer = client.call(() -> TransactionProducer.builder("payers")
                .nameServers(cluster.addresses())
                .sendTimeout(TIMEOUT)
                .check((message, id) -> Resolution.UNKNOWN)
                .build());
        for (int round = 0; round < MOMENTS; round++) {
            if (round == MOMENTS / 2) {
                Files.move(archive, archive.resolveSibling("unreachable"));
                Files.createFile(archive);
            }
            for (int left = 1 + random.nextInt(12); left > 0; left--) {
                String text = round + "-" + left;
                byte[] body = (text + " ".repeat(random.nextInt(3_000))).getBytes(UTF_8);
                int kind = random.nextInt(8);
                client.run(() -> {
                    if (kind == 0) {
                        producer.send(new Message("Reminders", body).withDelay(Duration.ofHours(1)));
                        reminders.add(text);
                    } else if (kind == 1) {
                        payer.send(new Message("Orders", body), (message, id) -> Resolution.UNKNOWN);
                        open++;
                    } else if (kind == 2) {
                        offset = orders.size();
                        admin.setOffsets("billing", Map.of(ORDERS, offset));
                    } else if (kind == 3) {
                        payer.send(new Message("Orders", body), (message, id) -> Resolution.COMMIT);
                        orders.add(text);
                    } else {
                        producer.send(new Message("Orders", body));
                        orders.add(text);
                    }
                });
                sim.sleep(Duration.ofMillis(100));
            }
            sim.sleep(Duration.ofMillis(600));
            moments.put(
                    client.currentTimeMillis(),
                    new Content(List.copyOf(orders), reminders.stream().sorted().toList(), offset, open));
            sim.sleep(Duration.ofMillis(600 + random.nextInt(4_000)));
            if (round == MOMENTS / 2) {
                sim.sleep(Duration.ofSeconds(70));
                Cluster.Result status = cluster.triad("triad status");
                assertFalse(status.ok());
                assertTrue(status.output().contains("s behind"), status::output);
            }
            if (round == MOMENTS / 2 || random.nextInt(4) == 0) {
                Cluster.Node leader = cluster.groups.get(0).leader().orElseThrow();
                if (random.nextBoolean()) {
                    leader.crash();
                } else {
                    leader.process.pause(Duration.ofSeconds(4));
                }
                sim.sleep(Duration.ofSeconds(5));
                leader.start();
                sim.sleep(Duration.ofSeconds(5));
            }
            if (round == MOMENTS / 2 + 1) {
                Files.delete(archive);
                Files.move(archive.resolveSibling("unreachable"), archive);
            }
        }
        client.crash();
    }

    private Content restore(long millis, int subnet) throws IOException {
        Cluster.Machine nameServer = cluster.new Machine("lab", "127.1." + subnet + ".9");
        Cluster.Node node = cluster.new Group("broker-a", subnet, 1, nameServer.host + ":9876").nodes.get(0);
        assertTrue(node.restore(archive, " --time " + millis), cluster.output::toString);
        nameServer.start();
        node.start();
        cluster.sim.sleep(Duration.ofSeconds(10));
        SimProcess reader = cluster.sim.newProcess("reader", Cluster.OPERATOR_HOST);
        Content found = reader.call(() -> {
            try (Admin admin = new Admin(nameServer.host + ":9876", TIMEOUT)) {
                return new Content(
                        read(admin, "Orders"),
                        read(admin, "Reminders").stream().sorted().toList(),
                        admin.progress("billing", "Orders").stream()
                                .mapToLong(it -> it.savedOffset())
                                .max()
                                .orElse(-1),
                        admin.transactions()
                                .list(TransactionFilter.ALL, 1_000)
                                .messages()
                                .size());
            }
        });
        reader.crash();
        node.crash();
        nameServer.crash();
        return found;
    }

    private static List<String> read(Admin admin, String topic) {
        List<String> texts = new ArrayList<>();
        for (QueueContent queue : admin.content(topic)) {
            admin.messages()
                    .browse(queue.queue(), 0, queue.endOffset(), it -> texts.add(new String(it.body(), UTF_8).strip()));
        }
        return texts;
    }
}
