package io.triadmq.ops.cli.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.ScheduledMessages;
import io.triadmq.client.produce.Compression;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cli.OneBroker;
import io.triadmq.ops.cli.Triad;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.testing.Waiter;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code triad message scheduled} and {@code triad message tail} on two broker groups. */
@Tag("system")
final class ScheduledAndTailIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final long TOMORROW =
            System.currentTimeMillis() + Duration.ofDays(1).toMillis();

    private static OneBroker cluster;
    private static Admin admin;
    private static Producer producer;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new OneBroker(directory.resolve("a"));
        cluster.runUntilDone("status");
        cluster.join("broker-b", directory.resolve("b"));
        admin = new Admin(cluster.nameServers(), TIMEOUT);
        Waiter.within(TIMEOUT)
                .until(() -> "two broker groups", () -> admin.groups().size() == 2);
        cluster.runUntilDone("status");
        for (String topic : List.of("Paged", "Named", "Large", "Crowd", "Few", "Live")) {
            cluster.runUntilDone("topic", "create", topic, "--queues", "1", "-g", "broker-a", "-g", "broker-b");
            admin.awaitRoute(topic, List.of("broker-a", "broker-b"));
        }
        producer = Producer.builder("shop")
                .nameServers(cluster.nameServers())
                .compression(Compression.NONE)
                .sendTimeout(TIMEOUT)
                .build();
    }

    @AfterAll
    static void stop() {
        producer.close();
        admin.close();
        cluster.close();
    }

    @Test
    void pagesOfAnySize_haveEachMessageOnce_byDueTime() {
        List<String> expected = new ArrayList<>();
        for (int second = 3; second > 0; second--) {
            List<String> dueTogether = new ArrayList<>();
            for (String broker : List.of("broker-a", "broker-a", "broker-b", "broker-b")) {
                dueTogether.add(schedule("Paged", broker, second, 1));
            }
            expected.addAll(0, dueTogether);
        }

        for (int limit : new int[] {1, 2, 3, 5, 12, 13}) {
            assertEquals(expected, ids("Paged", null, limit), "pages of " + limit);
        }
        assertEquals(expected.subList(4, 12), ids("Paged", ScheduledMessages.cursorAt(TOMORROW + 2_000), 3));
        assertEquals(
                new ScheduledMessages.Count(12, TOMORROW + 1_000),
                admin.scheduled().count(null).topics().get("Paged"));
    }

    @Test
    void largeMessages_shortenAPage_andAnotherBrokerGroupDoesNotOvertakeThem() {
        List<String> expected = new ArrayList<>();
        for (int second = 0; second < 12; second++) {
            expected.add(schedule("Large", "broker-a", second, 600_000));
        }
        expected.add(schedule("Large", "broker-b", 20, 1));

        assertEquals(8, admin.scheduled().list("Large", null, 100).messages().size());
        assertEquals(expected, ids("Large", null, 100));
    }

    @Test
    @Tag("release")
    void fewMessages_areFoundBehindMoreTimersThanOneRequestScans() {
        for (int round = 0; round < 51; round++) {
            IntStream.range(0, 1_000)
                    .mapToObj(
                            i -> producer.sendAsync(delayed("Crowd", 100, 1), new MessageQueue("Crowd", "broker-a", 0)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        String id = schedule("Few", "broker-a", 200, 1);

        assertEquals(List.of(id), ids("Few", null, 10));
        assertEquals(51_000, admin.scheduled().count("Crowd").of("Crowd"));
        assertFalse(admin.scheduled().count("Few", 1).complete());
    }

    @Test
    void command_leavesOutReplacedCancelledAndDeletedMessages() throws Exception {
        for (String name : List.of("order-1", "order-2", "order-3", "order-1")) {
            long hours = Long.parseLong(name.substring("order-".length()));
            producer.send(new Message("Named", new byte[1]).withName(name).withDelay(Duration.ofHours(hours)));
        }
        cluster.runUntilDone("message", "cancel", "Named", "order-2");

        assertEquals(List.of("order-1"), names("message scheduled Named --max 1"));
        String cursor = cluster.err().strip().replaceAll("(?s).*--cursor |'", "");
        assertEquals(List.of("order-3"), names("message scheduled Named --cursor " + cursor));
        assertFalse(cluster.err().contains("--cursor"), cluster.err());

        cluster.runUntilDone("message", "scheduled");
        assertTrue(cluster.out().matches("(?s).*Named +2 .*"), cluster.out());
        cluster.runUntilDone("topic", "delete", "Named");
        assertTrue(cluster.out().contains("0 message(s), and 2 pending delayed message(s)"), cluster.out());
        Waiter.within(TIMEOUT)
                .until(() -> "no count", () -> admin.scheduled().count(null).of("Named") == 0);
    }

    @Test
    void badInput_getsOneClearError() {
        Map.of(
                        "message scheduled Absent", "there is no topic Absent",
                        "message tail Absent", "there is no topic Absent",
                        "message scheduled Paged --cursor x", "expected the cursor of an earlier page",
                        "message scheduled --from now", "need a topic",
                        "message tail Live --max 0", "--max must be 1 or more")
                .forEach((line, error) -> {
                    assertTrue(cluster.run(line.split(" ", -1)) != ExitCode.OK, line);
                    assertTrue(cluster.err().contains(error), cluster.err());
                    assertEquals(1, cluster.err().lines().count(), cluster.err());
                });
    }

    @Test
    void tail_printsOnlyNewMatchingMessages_alsoOfNewQueues_andConsumesNothing() throws Exception {
        sendLive("old", "order-1", "broker-a:0");
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        String[] line = ("message tail Live --key order-1 --max 2 -o json -n " + cluster.nameServers()).split(" ", -1);
        CompletableFuture<Integer> tail = CompletableFuture.supplyAsync(() -> Triad.commandLineFor(line)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(line));
        Waiter.within(TIMEOUT).until(err::toString, () -> err.toString().contains("Following Live"));

        sendLive("other", "order-11", "broker-a:0");
        sendLive("first", "order-1", "broker-a:0");
        Waiter.within(TIMEOUT).until(err::toString, () -> out.toString().contains("first"));
        cluster.runUntilDone("topic", "create", "Live", "--queues", "2");
        sendLive("second", "order-1", "broker-b:1");

        assertEquals(ExitCode.OK, tail.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        List<String> bodies = new ArrayList<>();
        for (String printed : out.toString().lines().toList()) {
            bodies.add(JsonMappers.plain().readTree(printed).get("body").asString(""));
        }
        assertEquals(List.of("first", "second"), bodies);
        assertEquals(Set.of(), admin.consumersOf("Live"));

        cluster.runUntilDone("message", "tail", "Live", "--from", "begin", "--max", "1");
        assertTrue(cluster.out().matches("\\S+  broker-a:0@0  \\w+  keys=order-1  old\\R"), cluster.out());
    }

    private static void sendLive(String body, String key, String queue) throws InterruptedException {
        cluster.runUntilDone("message", "send", "Live", body, "--key", key, "--queue", queue);
    }

    private static List<String> names(String line) throws Exception {
        cluster.runUntilDone((line + " -o json").split(" ", -1));
        return JsonMappers.plain().readTree(cluster.out()).findValuesAsString("name");
    }

    private static Message delayed(String topic, int second, int bytes) {
        return new Message(topic, new byte[bytes])
                .withDeliverAt(Instant.ofEpochMilli(TOMORROW).plusSeconds(second));
    }

    private static String schedule(String topic, String broker, int second, int bytes) {
        return producer.send(delayed(topic, second, bytes), new MessageQueue(topic, broker, 0))
                .msgId();
    }

    private static List<String> ids(String topic, @Nullable String start, int limit) {
        List<String> ids = new ArrayList<>();
        String cursor = start;
        do {
            ScheduledMessages.Page page = admin.scheduled().list(topic, cursor, limit);
            assertEquals(Map.of(), page.failures());
            assertTrue(page.messages().size() <= limit);
            page.messages()
                    .forEach(each ->
                            ids.add(Objects.requireNonNull(each.message()).msgId()));
            cursor = page.next();
        } while (cursor != null);
        return ids;
    }
}
