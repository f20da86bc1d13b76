package io.triadmq.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.sim.kernel.SimBucket.Fault;
import io.triadmq.sim.kernel.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three nodes keep 64 KiB of a log that is more than 10 times as large, in simulated time. */
@Tag("system")
final class ArchivedLogIT extends ClusterFixture {
    private static final MessageQueue ORDERS = new MessageQueue("Orders", "broker-a", 0);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int OLD = 400;

    private final List<String> sent = new ArrayList<>();
    private Cluster.Group group;
    private SimProcess client;
    private Producer producer;

    private void run(SimProcess.Action script) {
        simulate(new History.Setup(List.of(3), 1, false, History.Archive.SMALL_DISKS), () -> {
            sim.setTimerSlack(Duration.ofMillis(500));

            group = cluster.groups.get(0);
            cluster.start();
            sim.sleep(Duration.ofSeconds(10));
            triad("topic create Orders --queues 1");
            triad("topic create Live --queues 1");
            sim.sleep(Duration.ofSeconds(3));
            client = sim.newProcess("client", Cluster.PRODUCER_HOST);
            producer = client.call(() -> Producer.builder("shop")
                    .nameServers(cluster.addresses())
                    .sendTimeout(TIMEOUT)
                    .build());
            script.run();
        });
    }

    private String triad(String line) {
        Cluster.Result result = cluster.triad("triad " + line);
        assertTrue(result.ok(), result::output);
        return result.output();
    }

    private static Message message(String topic, String text) {
        return new Message(topic, (text + " ".repeat(2_000)).getBytes(UTF_8));
    }

    private static String text(ReceivedMessage message) {
        return new String(message.body(), UTF_8).strip();
    }

    /** Returns when every node has deleted all but its newest segments. */
    private void fill(int count) {
        for (int i = 0; i < count; i++) {
            String text = Integer.toString(sent.size());
            client.run(() -> producer.send(message("Orders", text)));
            sent.add(text);
        }
        await(() -> group.nodes.stream()
                .map(Cluster.Node::status)
                .allMatch(it -> it.endPosition() - it.minPosition() <= 65_536));
    }

    private void await(BooleanSupplier condition) {
        assertTrue(
                Run.await(sim, Duration.ofSeconds(150), condition),
                () -> cluster.triad("triad status").output());
    }

    private void awaitStatus(String text) {
        await(() -> {
            Cluster.Result status = cluster.triad("triad status");
            return !status.ok() && status.output().contains(text);
        });
    }

    /** Starts a consumer group at offset 0. A concurrent one fails each tenth message once. */
    private List<String> consume(Consumers.Style style, String topic) {
        List<String> got = new ArrayList<>();
        Set<String> failed = new HashSet<>();
        Predicate<ReceivedMessage> retrying =
                it -> !(text(it).endsWith("7") && failed.add(text(it))) && got.add(text(it));
        String name = style + "-" + topic + "-" + sim.nanos();
        sim.newProcess(name, Cluster.CONSUMER_HOST).run(() -> {
            PushConsumerBuilder push = PushConsumer.builder(name)
                    .nameServers(cluster.addresses())
                    .subscribe(topic, "*")
                    .startPosition(StartPosition.first());
            var _ = switch (style) {
                case SHARED ->
                    SharedConsumer.builder(name)
                            .nameServers(cluster.addresses())
                            .subscribe(topic, "*")
                            .startPosition(StartPosition.first())
                            .start(it -> retrying.test(it)
                                    ? SharedListener.Result.SUCCESS
                                    : SharedListener.Result.later(Duration.ofSeconds(1)));
                case CONCURRENT ->
                    push.startConcurrent(all -> all.stream().allMatch(retrying)
                            ? ConcurrentListener.Result.SUCCESS
                            : ConcurrentListener.Result.retryLater(Duration.ofSeconds(1)));
                case ORDERLY ->
                    push.startOrderly(all -> {
                        all.forEach(it -> got.add(text(it)));
                        return OrderlyListener.Result.SUCCESS;
                    });
                case BROADCASTING ->
                    push.broadcasting(sim.directory().resolve(name)).startConcurrent(all -> {
                        all.forEach(it -> got.add(text(it)));
                        return ConcurrentListener.Result.SUCCESS;
                    });
            };
        });
        return got;
    }

    private List<String> browse(MessageQueue queue) {
        List<String> found = new ArrayList<>();
        cluster.ask(admin -> {
            admin.messages()
                    .browse(queue, 0, admin.content(queue.topic()).get(0).endOffset(), it -> found.add(text(it)));
            return true;
        });
        return found;
    }

    private void restartLeader() {
        Cluster.Node leader = group.leader().orElseThrow();
        leader.crash();
        sim.sleep(Duration.ofSeconds(5));
        leader.start();
    }

    @Test
    void everyKindOfConsumer_waitsOutErrorsAHangAndCorruption_andSkipsNothing_whileSendsGoOn() {
        run(() -> {
            fill(OLD);
            sim.bucket().fault = Fault.ERRORS;
            Map<Consumers.Style, List<String>> readers = new EnumMap<>(Consumers.Style.class);
            Stream.of(Consumers.Style.values()).forEach(style -> readers.put(style, consume(style, "Orders")));
            List<String> live = consume(Consumers.Style.SHARED, "Live");
            Map<Fault, String> causes = new EnumMap<>(
                    Map.of(Fault.ERRORS, "status 503", Fault.HANG, "does not answer", Fault.CORRUPTION, "is corrupt"));
            causes.forEach((fault, cause) -> {
                sim.bucket().fault = fault;
                restartLeader();
                for (int minute = fault == Fault.HANG ? 5 : 1; minute > 0; minute--) {
                    int before = live.size();
                    client.run(() -> producer.send(message("Live", "live")));
                    await(() -> live.size() > before);
                    sim.sleep(Duration.ofSeconds(fault == Fault.HANG ? 60 : 10));
                }
                awaitStatus("cannot read older messages");
                awaitStatus(cause);
                readers.values().forEach(got -> assertEquals(List.of(), got));
            });
            sim.bucket().fault = Fault.NONE;
            readers.values().forEach(got -> await(() -> got.containsAll(sent)));
            assertEquals(sent, readers.get(Consumers.Style.ORDERLY));
            await(() -> cluster.triad("triad status").ok());
        });
    }

    @Test
    void replacedNode_getsOnlyTheLocalSegments_andServesViewsTimesAndTheTrash() {
        run(() -> {
            fill(OLD);
            Cluster.Node replaced = group.nodes.stream()
                    .filter(it -> it != group.leader().orElseThrow())
                    .findFirst()
                    .orElseThrow();
            replaced.crash();
            replaced.wipe();
            replaced.start();
            await(() -> cluster.logs.votes(replaced.host));
            assertTrue(replaced.status().archivedOnlyBytes() > 10 * 65_536);
            triad("broker lead broker-a " + replaced.status().nodeId());
            sim.sleep(Duration.ofSeconds(15));
            assertEquals(replaced, group.leader().orElseThrow());

            ReceivedMessage found =
                    cluster.ask(admin -> admin.messages().at(ORDERS, 3)).orElseThrow();
            assertEquals(
                    "3",
                    text(cluster.ask(admin -> admin.messages().byId(found.offsetMsgId(), "Orders"))
                            .orElseThrow()));
            assertEquals(0, (long) cluster.ask(admin -> admin.messages().firstOffsetAt(ORDERS, 1)));
            triad("topic delete Orders");
            sim.sleep(Duration.ofSeconds(25));
            triad("topic undelete Orders");
            sim.sleep(Duration.ofSeconds(3));
            assertEquals(sent, browse(ORDERS));
            assertTrue(triad("status").contains("ARCHIVED BYTES"));
        });
    }

    private void restartWithArchive(int number) {
        group.stop();
        group.archives = number;
        group.start();
        sim.sleep(Duration.ofSeconds(5));
    }

    @Test
    void misspeltUrl_getsNoSegment_soTheRightOneStaysComplete() {
        run(() -> {
            fill(100);
            restartWithArchive(1);
            for (int i = 0; i < 100; i++) {
                client.run(() -> producer.send(message("Orders", "later")));
                sent.add("later");
            }
            sim.sleep(Duration.ofSeconds(30));
            String status = cluster.triad("triad status").output();
            restartWithArchive(0);
            fill(1);

            assertEquals(sent, browse(ORDERS));
            assertTrue(status.contains("correct archiveUrl"), status);
            await(() -> cluster.triad("triad status").ok());
        });
    }

    @Test
    void archiveThatIsLostForGood_beginsAgain_onceItsMessagesHaveExpired() {
        run(() -> {
            fill(100);
            group.stop();
            sim.bucket().deleteAll(group.archiveUrl());
            sim.sleep(Duration.ofMinutes(70));
            restartWithArchive(0);
            awaitStatus("lower fileReservedTime");

            String leader = group.leader().orElseThrow().address();
            triad("broker config " + leader + " fileReservedTime=1");
            triad("broker clean " + leader);
            await(() -> cluster.triad("triad status").ok());
            assertTrue(cluster.triad(Cluster.OPERATOR_HOST, "triad backup verify " + group.archiveUrl())
                    .ok());
        });
    }

    @Test
    void delayedAndHalfMessages_stayOnTheDisks_soTheyNeedNoBucket() {
        run(() -> {
            boolean[] decided = {false};
            client.run(() -> {
                producer.send(message("Live", "delayed").withDelay(Duration.ofSeconds(90)));
                TransactionProducer.builder("payers")
                        .nameServers(cluster.addresses())
                        .check((half, id) -> decided[0] ? Resolution.COMMIT : Resolution.UNKNOWN)
                        .build()
                        .send(message("Live", "half"), (half, id) -> Resolution.UNKNOWN);
            });
            for (int round = 0; round < 6; round++) {
                fill(30);
            }
            assertTrue(group.leader().orElseThrow().status().minPosition() > 4 * 65_536);
            sim.bucket().fault = Fault.ERRORS;
            group.stop(); // empties the caches
            group.start();
            decided[0] = true;
            List<String> live = consume(Consumers.Style.ORDERLY, "Live");
            await(() -> live.containsAll(List.of("delayed", "half")));
        });
    }

    @Test
    void restoreToATime_fitsSmallDisks_andItsNewArchiveNeedsTheOldOneNoLonger() {
        run(() -> {
            fill(OLD);
            sim.sleep(Duration.ofSeconds(50));
            long moment = sim.millis();
            List<String> then = List.copyOf(sent);
            sim.sleep(Duration.ofSeconds(1));
            fill(50);
            for (String options : List.of(" --time " + moment, "")) {
                String url = group.archiveUrl();
                group.nodes.forEach(Cluster.Node::crash);
                group.archives++;
                for (Cluster.Node node : group.nodes) {
                    assertTrue(node.restore(url, " --replace" + options), cluster.output::toString);
                }
                assertTrue(cluster.output.toString().contains("stay in " + url));
                group.start();
                await(() -> cluster.triad("triad status").ok() && group.leader().isPresent());
                assertTrue(group.leader().orElseThrow().status().archivedOnlyBytes() > 10 * 65_536);
                assertEquals(then, browse(ORDERS));
                await(() -> cluster.triad(Cluster.OPERATOR_HOST, "triad backup verify " + group.archiveUrl())
                        .ok());
                sim.bucket().deleteAll(url);
            }
        });
    }
}
