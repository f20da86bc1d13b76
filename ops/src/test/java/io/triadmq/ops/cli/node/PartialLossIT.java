package io.triadmq.ops.cli.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cluster.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Destroys parts of real stores on all nodes, and recovers what the remaining files hold. */
@Tag("system")
final class PartialLossIT extends StoreLossScenario {
    private static final String SEGMENTS = "mappedFileSizeCommitLog=65536";
    private static final Pattern BODY = Pattern.compile("<(\\d+)x{4000}>");
    private static final int MESSAGES = 100;
    private static final int CONSUMED = 40;

    @ParameterizedTest
    @ValueSource(strings = {"oldest", "middle bytes newest", "oldest state metadata", "middle stale-state"})
    void loneNode_keepsWhatIsLeft(String losses) throws Exception {
        loseAndRecover(List.of("n0"), losses);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "middle",
                "newest",
                "oldest newest",
                "middle state",
                "log",
                "oldest middle newest state",
                "oldest discarded state",
                "metadata",
                "state metadata"
            })
    void loneNode_keepsWhatIsLeft_afterOtherLosses(String losses) throws Exception {
        loseAndRecover(List.of("n0"), losses);
    }

    /** The first segment is still there, and a new node must not apply the log from it. */
    @ParameterizedTest
    @ValueSource(strings = {"middle metadata"})
    void threeNodes_keepWhatIsLeft_andFillANewNode(String losses) throws Exception {
        Set<Integer> kept = loseAndRecover(List.of("n0", "n1", "n2"), losses);

        wipe("n1");
        start("n1");
        triad.until(
                "n1 is filled",
                () -> status("n1").appliedIndex() >= status("n0").appliedIndex());
        kill("n0", "n1");
        assertEquals(0, triad.runLocally("node", "recover", "-c", node("n1").file(), "--yes"), triad::said);
        start("n1");
        assertEquals(kept, consume("auditors", kept));
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"oldest", "metadata", "oldest state metadata"})
    void threeNodes_keepWhatIsLeft_afterOtherLosses(String losses) throws Exception {
        loseAndRecover(List.of("n0", "n1", "n2"), losses);
    }

    private Set<Integer> loseAndRecover(List<String> ids, String losses) throws Exception {
        start("n0", SEGMENTS);
        awaitFeatureLevel();
        send("n0", "first");
        for (String id : ids.subList(1, ids.size())) {
            start(id, SEGMENTS, "brokerRole=SLAVE", "brokerId=" + id.substring(1));
        }
        triad.until("all vote", () -> status("n0").voters().size() == ids.size());
        if (losses.contains("stale-state")) {
            node("n0").stop();
            copy("n0", "stale");
            start("n0");
        }
        awaitHealthy();
        try (Producer producer = Producer.builder("writers")
                        .nameServers(cluster.nameServers())
                        .sendTimeout(Duration.ofSeconds(60))
                        .build();
                Admin admin = new Admin(cluster.nameServers(), Duration.ofSeconds(30))) {
            for (int i = 0; i < MESSAGES; i++) {
                producer.send(new Message(TOPIC, body(i).getBytes(ISO_8859_1)));
                if (i % 20 == 0) {
                    producer.send(new Message(TOPIC, new byte[1]).withDelay(Duration.ofDays(1)));
                }
            }
            admin.setOffsets("readers", Map.of(new MessageQueue(TOPIC, GROUP, 0), 1L + CONSUMED));
        }
        kill(ids.subList(1, ids.size()).toArray(String[]::new));
        kill("n0");
        for (String id : ids) {
            destroy(node(id).store(), losses);
        }
        Set<Integer> left = new TreeSet<>();
        for (Path segment : segments(node("n0").store())) {
            BODY.matcher(Files.readString(segment, ISO_8859_1))
                    .results()
                    .forEach(it -> left.add(Integer.parseInt(it.group(1))));
        }
        boolean logIsWhole = losses.matches("(state|metadata| )+");
        assertEquals(logIsWhole, left.size() == MESSAGES);

        assertEquals(0, triad.runLocally("node", "recover", "-c", node("n0").file(), "--yes"), triad::said);
        assertTrue(
                logIsWhole
                        || triad.said()
                                .contains(losses.contains("state") ? "get messages again" : " of topic " + TOPIC),
                triad.said());
        assertTrue(
                logIsWhole
                        || triad.runLocally("store", "verify", "-c", node("n0").file()) == 0,
                triad::said);
        start("n0");
        send("n0", body(MESSAGES));
        left.add(MESSAGES);

        assertEquals(left, consume("newcomers", left));
        Set<Integer> unread = new TreeSet<>(left);
        unread.removeIf(number -> number < CONSUMED);
        assertEquals(losses.contains("state") && !logIsWhole ? left : unread, consume("readers", unread));
        assertEquals(0, triad.runWords("status"), triad::said);
        return left;
    }

    private static String body(int number) {
        return "<" + number + "x".repeat(4_000) + ">";
    }

    private void destroy(Path store, String losses) throws IOException {
        List<Path> all = segments(store);
        Path log = all.get(0).getParent();
        for (String loss : losses.split(" ", -1)) {
            switch (loss) {
                case "oldest" -> all.subList(0, 2).forEach(DirectoryTree::delete);
                case "middle" -> DirectoryTree.delete(all.get(3));
                case "newest" -> all.subList(5, all.size()).forEach(DirectoryTree::delete);
                case "log" -> DirectoryTree.delete(log);
                case "discarded" -> Files.move(log, log.resolveSibling("log-discarded"));
                case "state" -> DirectoryTree.delete(store.resolve("state"));
                case "stale-state" -> {
                    DirectoryTree.delete(store.resolve("state"));
                    Files.move(node("stale").store().resolve("state"), store.resolve("state"));
                }
                case "bytes" -> {
                    byte[] bytes = Files.readAllBytes(all.get(1));
                    int[] bodies = BODY.matcher(new String(bytes, ISO_8859_1))
                            .results()
                            .mapToInt(it -> it.start() + 100)
                            .toArray();
                    Arrays.fill(bytes, 0, bodies[1], (byte) 0);
                    Arrays.fill(bytes, bodies[5], bodies[7], (byte) 0);
                    Files.write(all.get(1), bytes);
                }
                default -> {
                    for (Path directory : List.of(log, log.getParent())) {
                        try (Stream<Path> files = Files.list(directory)) {
                            files.filter(file -> Files.isRegularFile(file) && !all.contains(file))
                                    .forEach(DirectoryTree::delete);
                        }
                    }
                }
            }
        }
    }

    private static List<Path> segments(Path store) throws IOException {
        try (Stream<Path> files = Files.walk(store.resolve("commitlog"))) {
            return files.filter(file -> file.getFileName().toString().matches("[0-9]{20}"))
                    .sorted()
                    .toList();
        }
    }

    /** "readers" starts at the end, so it needs its offset. */
    private Set<Integer> consume(String group, Set<Integer> awaited) throws Exception {
        Set<Integer> received = new ConcurrentSkipListSet<>();
        awaitHealthy();
        try (PushConsumer unused = PushConsumer.builder(group)
                .nameServers(cluster.nameServers())
                .subscribe(TOPIC, "*")
                .startPosition(group.equals("readers") ? StartPosition.last() : StartPosition.first())
                .startOrderly(all -> {
                    all.forEach(it -> BODY.matcher(new String(it.body(), ISO_8859_1))
                            .results()
                            .forEach(match -> received.add(Integer.parseInt(match.group(1)))));
                    return OrderlyListener.Result.SUCCESS;
                })) {
            triad.until(
                    group + " gets the last message",
                    () -> received.containsAll(awaited) || received.contains(MESSAGES));
        }
        return received;
    }
}
