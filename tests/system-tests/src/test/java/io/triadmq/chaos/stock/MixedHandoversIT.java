package io.triadmq.chaos.stock;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.upgrade.Release;
import io.triadmq.client.Message;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.testing.Waiter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Concurrent members with a few slow calls replace each other, while a producer sends 100 numbers per second. */
@Tag("interop")
@Tag("long")
final class MixedHandoversIT {
    private static final String TOPIC = "Orders";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Waiter WAIT = Waiter.within(TIMEOUT).everyMillis(20);
    private static final int MAX_MESSAGES = 30_000;

    /** So many messages are sent between two steps of a deployment. A slow call is over by then. */
    private static final int STEP_MESSAGES = 300;

    private final ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger sent = new AtomicInteger();

    @TempDir
    Path directory;

    private LocalCluster cluster;
    private Admin admin;
    private Producer producer;

    @BeforeEach
    void start() throws Exception {
        cluster = LocalCluster.start(
                ClusterSpec.in(directory.resolve("cluster")).nodesPerGroup(1).build());
        cluster.awaitReady(TIMEOUT);
        admin = new Admin(cluster.nameServerAddresses(), TIMEOUT);
        admin.putTopic(TopicSpec.of(TOPIC, TopicSpec.DEFAULT_QUEUES));
        admin.awaitRoute(TOPIC, List.of("broker-a"));
        producer = Producer.builder("shop")
                .nameServers(cluster.nameServerAddresses())
                .sendTimeout(TIMEOUT)
                .build();
    }

    @AfterEach
    void stop() {
        sender.shutdownNow();
        producer.close();
        admin.close();
        cluster.close();
    }

    @Test
    void membersOfThreeClientsThatReplaceEachOther_skipNothing_alsoAfterAReset() throws Exception {
        try (SlowMembers current = members(null, "billing");
                SlowMembers released = members(Release.LAST, "billing");
                StockClient stock = StockClient.start(StockVersion.V4_9_8, cluster.nameServerAddresses(), directory)) {
            current.add();
            startLoad();
            List<Runnable> steps = List.of(current::add, released::add, current::closeOldest);
            steps.forEach(this::takeStep);
            Set<Integer> ofStock = new HashSet<>();
            stock.consume("concurrent", "billing", TOPIC, "*", MAX_MESSAGES, Duration.ofSeconds(6))
                    .forEach(message -> ofStock.add(Integer.parseInt(message.body())));
            assertFalse(ofStock.isEmpty(), "RocketMQ's member has got no queue");
            takeStep(current::add);
            awaitAll(sent.get(), () -> List.of(current.calls(), released.calls(), List.copyOf(ofStock)));

            // The reset meets a handover, and calls from before it are still running.
            current.add();
            current.forgetCalls();
            released.forgetCalls();
            var offsets = admin.consumerGroups().reset("billing", TOPIC, 0);
            assertEquals(Set.of(0L), Set.copyOf(offsets.values()));
            current.closeOldest();
            takeStep(released::closeOldest);
            awaitAll(stopLoad(), () -> List.of(current.calls(), released.calls()));
        }
    }

    /** Prints the redeliveries of two consumer groups that get the same messages. Their number depends on the machine's timing. */
    @Test
    void threeMembersThatAreReplacedInTurn_skipNothing() throws Exception {
        try (SlowMembers current = members(null, "current");
                SlowMembers released = members(Release.LAST, "released")) {
            for (int member = 0; member < 3; member++) {
                current.add();
                released.add();
            }
            startLoad();
            for (int member = 0; member < 9; member++) {
                takeStep(() -> List.of(current, released).parallelStream().forEach(SlowMembers::add));
                takeStep(() -> List.of(current, released).parallelStream().forEach(SlowMembers::closeOldest));
            }
            int count = stopLoad();
            awaitAll(count, () -> List.of(current.calls()));
            awaitAll(count, () -> List.of(released.calls()));
            System.out.println("redelivered of " + count + " messages: "
                    + (current.calls().size() - count) + " with this client, "
                    + (released.calls().size() - count) + " with " + Release.LAST);
        }
    }

    private SlowMembers members(@Nullable Release release, String group) throws Exception {
        return new SlowMembers(release, cluster.nameServerAddresses(), group, TOPIC, directory);
    }

    private void startLoad() {
        var unused = sender.scheduleAtFixedRate(this::sendNext, 0, 10, TimeUnit.MILLISECONDS);
    }

    private void sendNext() {
        if (sent.get() < MAX_MESSAGES) {
            producer.send(new Message(TOPIC, Integer.toString(sent.get()).getBytes(UTF_8)).withTag("paid"));
            sent.incrementAndGet();
        }
    }

    /** Returns the number of messages. */
    private int stopLoad() throws InterruptedException {
        sender.shutdown();
        assertTrue(sender.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        return sent.get();
    }

    private void takeStep(Runnable step) {
        int due = Math.min(MAX_MESSAGES, sent.get() + STEP_MESSAGES);
        WAIT.until("more messages", () -> sent.get() >= due);
        step.run();
    }

    private static void awaitAll(int count, Supplier<List<List<Integer>>> calls) {
        Set<Integer> missing = new TreeSet<>(IntStream.range(0, count).boxed().toList());
        WAIT.until(() -> "the messages " + missing, () -> {
            calls.get().forEach(numbers -> numbers.forEach(missing::remove));
            return missing.isEmpty();
        });
    }
}
