package io.triadmq.ops.cli.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SharedListener;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.ops.cli.OneBroker;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.testing.Waiter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Tests that {@code triad group show} lists the consumers of each queue, with real consumers. */
final class GroupShowIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final ConcurrentListener CONTENT = messages -> ConcurrentListener.Result.SUCCESS;

    private static OneBroker cluster;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new OneBroker(directory);
        cluster.runUntilDone("topic", "create", "Orders", "--queues", "2");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void eachQueue_isShownWithTheMemberThatHasIt_andWithoutOneWhenAllHaveLeft() throws Exception {
        try (PushConsumer one = member();
                PushConsumer other = member()) {
            List<String> ids =
                    Stream.of(one.clientId(), other.clientId()).sorted().toList();
            awaitClients("billing", List.of(List.of(ids.get(0)), List.of(ids.get(1))));

            assertEquals(ExitCode.OK, cluster.run("group", "show", "billing", "-t", "Orders", "--clients=true"));
            assertTrue(cluster.out().endsWith("  " + ids.get(1) + "\n\nState: ok.\n"), cluster.out());
        }
        cluster.runUntilDone("group", "reset", "billing", "--topic", "Orders", "--to", "now");
        awaitClients("billing", List.of(List.of(), List.of()));
    }

    @Test
    void memberThatSharesMessages_hasAllQueues_alsoWhileTheyAreEmpty() throws Exception {
        try (SharedConsumer member = SharedConsumer.builder("packing")
                .nameServers(cluster.nameServers())
                .subscribe("Orders", "*")
                .start(message -> SharedListener.Result.SUCCESS)) {
            awaitClients("packing", List.of(List.of(member.clientId()), List.of(member.clientId())));
        }
    }

    @Test
    void topicThatDoesNotExist_isNotShownAsOneWithoutBacklog() throws Exception {
        cluster.runUntilDone("group", "create", "watched");
        assertEquals(ExitCode.OK, cluster.run("group", "show", "watched", "--topic", "Orders"));
        assertEquals(ExitCode.FAILED, cluster.run("group", "show", "watched", "--topic", "Odrers"));
        assertTrue(cluster.err().contains("there is no topic Odrers"), cluster.err());
    }

    @Test
    void advice_quotesNamesForTheShell() throws Exception {
        cluster.runUntilDone("group", "create", "a|b");
        cluster.runUntilDone("group", "show", "a|b");
        String printed = cluster.out() + cluster.err();
        assertTrue(printed.contains("triad group reset 'a|b' --topic TOPIC"), printed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"concurrent", "orderly", "shared"})
    @Tag("system")
    void memberWhoseThreadsAllHang_reportsItsQueuesAndItsLongestCall(String kind) throws Exception {
        cluster.runUntilDone("topic", "create", kind, "--queues", "1");
        cluster.runUntilDone("group", "create", kind);
        cluster.runUntilDone("group", "reset", kind, "--topic", kind, "--to", "begin");
        CountDownLatch quick = new CountDownLatch(1);
        CountDownLatch hanging = new CountDownLatch(1);
        CompletableFuture<Void> release = new CompletableFuture<>();
        AutoCloseable member = singleThreaded(kind, message -> {
            quick.countDown();
            if (message.queueOffset() == 1) {
                hanging.countDown();
                release.join();
            }
        });
        try {
            cluster.runUntilDone("message", "send", kind, "quick");
            assertTrue(quick.await(60, TimeUnit.SECONDS));
            cluster.runUntilDone("message", "send", kind, "hangs");
            assertTrue(hanging.await(60, TimeUnit.SECONDS));

            Waiter.within(TIMEOUT)
                    .everyMillis(250)
                    .until(
                            () -> cluster.out() + cluster.err(),
                            () -> firstRow("group load " + kind)
                                            .get("longestCallMs")
                                            .asLong()
                                    >= 1_100);
            JsonNode load = firstRow("group load " + kind);
            assertEquals(1, load.get("busy").asInt(), cluster.out());
            assertEquals(1, load.get("threads").asInt(), cluster.out());
            assertTrue(load.get("msPerCall").isNumber(), cluster.out());
            assertEquals(kind + " broker-a 0 1", load.get("longestCallAt").asString(""));

            JsonNode queue = firstRow("group show " + kind + " --clients --topic " + kind);
            assertEquals(load.get("client"), queue.get("clients").get(0));
            assertTrue(queue.get("lagSeconds").asLong() >= 1, cluster.out());

            // The lag is unknown if the leader takes 2 s to answer.
            Waiter.within(TIMEOUT).await().untilAsserted(() -> {
                cluster.run("status");
                assertTrue(
                        cluster.out().matches("(?s).*Consumer lag: .*" + kind + " [1-9]\\d* s, [12] message.*"),
                        cluster.out());
            });
        } finally {
            release.complete(null);
            member.close();
        }
    }

    private static JsonNode firstRow(String line) throws Exception {
        cluster.runUntilDone((line + " -o json").split(" ", -1));
        return JsonMappers.plain().readTree(cluster.out()).get(0);
    }

    /** The kind of consumer is also the name of its consumer group and of its topic. */
    private static AutoCloseable singleThreaded(String kind, Consumer<ReceivedMessage> work) {
        if (kind.equals("shared")) {
            return SharedConsumer.builder(kind)
                    .nameServers(cluster.nameServers())
                    .subscribe(kind, "*")
                    .threads(1)
                    .start(message -> {
                        work.accept(message);
                        return SharedListener.Result.SUCCESS;
                    });
        }
        PushConsumerBuilder builder = PushConsumer.builder(kind)
                .nameServers(cluster.nameServers())
                .subscribe(kind, "*")
                .threads(1);
        ConcurrentListener concurrent = messages -> {
            messages.forEach(work);
            return ConcurrentListener.Result.SUCCESS;
        };
        OrderlyListener orderly = messages -> {
            messages.forEach(work);
            return OrderlyListener.Result.SUCCESS;
        };
        return kind.equals("orderly") ? builder.startOrderly(orderly) : builder.start(concurrent);
    }

    private static PushConsumer member() {
        return PushConsumer.builder("billing")
                .nameServers(cluster.nameServers())
                .subscribe("Orders", "*")
                .start(CONTENT);
    }

    private static void awaitClients(String group, List<List<String>> byQueue) throws Exception {
        Waiter.within(TIMEOUT)
                .until(
                        () -> "expected " + byQueue + ": " + cluster.out() + cluster.err(),
                        () -> clients(group).equals(byQueue));
    }

    private static List<List<String>> clients(String group) throws Exception {
        cluster.runUntilDone("group", "show", group, "--topic", "Orders", "--clients", "-o", "json");
        List<List<String>> byQueue = new ArrayList<>();
        for (JsonNode queue : JsonMappers.plain().readTree(cluster.out())) {
            byQueue.add(
                    queue.get("clients").valueStream().map(JsonNode::asString).toList());
        }
        return byQueue;
    }
}
