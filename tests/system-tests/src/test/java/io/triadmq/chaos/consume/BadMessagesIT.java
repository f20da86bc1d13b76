package io.triadmq.chaos.consume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.program.LineProcess;
import io.triadmq.chaos.stock.StockProcess;
import io.triadmq.chaos.stock.StockVersion;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cli.Triad;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.protocol.deadletter.DeadLetterState;
import io.triadmq.testing.TestPorts;
import io.triadmq.testing.Waiter;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Blocking messages and dead letters on real processes. A topic and its consumer group have one name. */
final class BadMessagesIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** More than RocketMQ's consumer caches, so that it stops pulling. */
    private static final int BACKLOG = 1_200;

    private static final long BAD_OFFSET = 2;

    /** The default number of listener threads in RocketMQ's consumer. */
    private static final int STOCK_THREADS = 20;

    @TempDir
    Path directory;

    private LocalCluster cluster;
    private Admin admin;
    private String output = "";

    private void start(ClusterSpec.Builder spec) throws InterruptedException {
        cluster = LocalCluster.start(spec.build());
        cluster.awaitReady(PATIENCE);
        admin = new Admin(cluster.nameServerAddresses(), PATIENCE);
    }

    @AfterEach
    void stop() {
        if (admin != null) {
            admin.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void deadLettersAreReported_andRocketMqsConsumerContinuesAfterASkip() throws Exception {
        int metricsPort = TestPorts.freePort();
        start(ClusterSpec.in(directory.resolve("cluster"))
                .nodesPerGroup(1)
                .nameServers(1)
                .brokerProperty("metricsExporterType", "PROM")
                .brokerProperty("metricsPromExporterHost", "127.0.0.1")
                .brokerProperty("metricsPromExporterPort", Integer.toString(metricsPort)));

        failAll("billing", 30);
        await(() -> triad("status") == 0 && output.contains("consumer group billing has 30 open dead letters"));
        assertTrue(metrics(metricsPort).contains("triad_dead_letters_total{consumer_group=\"billing\"} 30"), output);
        assertTrue(output.contains("triad_dead_letters_open{consumer_group=\"billing\"} 30"), output);

        skipInStockConsumer(StockVersion.V5_5_1, false);
    }

    @Test
    @Tag("long")
    void statusPrintsTheSkip_forEachVersionOfRocketMqsConsumer() throws Exception {
        start(ClusterSpec.in(directory.resolve("cluster")).nodesPerGroup(1).nameServers(1));
        for (StockVersion version : List.of(StockVersion.V4_3_2, StockVersion.V4_9_8, StockVersion.V5_5_1)) {
            skipInStockConsumer(version, true);
        }
    }

    /** The consumer has fetched the whole backlog, so it already pulls from the reset's offset. */
    @Test
    @Tag("long")
    void resetToNow_freesEachVersionOfRocketMqsBlockedConsumer() throws Exception {
        start(ClusterSpec.in(directory.resolve("cluster")).nodesPerGroup(1).nameServers(1));
        int backlog = 10;
        for (StockVersion version : StockVersion.values()) {
            String name = "reset-" + version.name();
            fill(name, backlog);
            List<String> lines = new CopyOnWriteArrayList<>();
            try (LineProcess consumer =
                            StockProcess.start(version, cluster.nameServerAddresses(), directory, name, lines::add);
                    Producer producer = newProducer()) {
                consumer.say("listen " + name + " " + name + " blocked");
                await(() -> lines.stream().anyMatch(line -> line.startsWith("FAILED ")));

                assertEquals(0, triad("group", "reset", name, "--topic", name, "--to", "now"), output);
                producer.send(new Message(name, "good", new byte[1]));

                await(() -> lines.contains("CONSUMED " + backlog));
                assertEquals(
                        List.of("CONSUMED 0", "CONSUMED 1", "CONSUMED " + backlog),
                        lines.stream()
                                .filter(line -> line.startsWith("CONSUMED "))
                                .distinct()
                                .toList());
                consumer.kill();
            }
        }
    }

    @Test
    @Tag("long")
    void explain_blamesNoMessageOfAQueueThatWaitsForAThread() throws Exception {
        start(ClusterSpec.in(directory.resolve("cluster")).nodesPerGroup(1).nameServers(1));
        admin.putTopic(TopicSpec.of("busy", STOCK_THREADS + 1));
        try (Producer producer = newProducer()) {
            for (MessageQueue queue : producer.queues("busy")) {
                producer.send(new Message("busy", "hang", "first-" + queue.queueId(), new byte[1]), queue);
                producer.send(new Message("busy", "good", "second-" + queue.queueId(), new byte[1]), queue);
            }
        }
        List<Integer> hungQueues = new CopyOnWriteArrayList<>();
        try (LineProcess consumer =
                StockProcess.start(StockVersion.V5_5_1, cluster.nameServerAddresses(), directory, "busy", line -> {
                    if (line.startsWith("HANGS ")) {
                        hungQueues.add(Integer.parseInt(line.substring("HANGS ".length())));
                    }
                })) {
            consumer.say("listen busy busy blocked");
            await(() -> hungQueues.size() == STOCK_THREADS);
            await(() -> triad("explain", "second-" + hungQueues.get(0), "--topic", "busy") == 0
                    && output.contains("busy: blocked behind offset 0"));
            int waitingQueue = IntStream.rangeClosed(0, STOCK_THREADS)
                    .filter(id -> !hungQueues.contains(id))
                    .findFirst()
                    .orElseThrow();

            for (String key : List.of("second-" + waitingQueue, "first-" + waitingQueue)) {
                // A fetched message is in progress if the consumer does not answer in time.
                await(() -> triad("explain", key, "--topic", "busy") == 0 && !output.contains("busy: in progress"));
                assertTrue(output.contains("busy: waiting: not committed yet"), output);
            }
            consumer.kill();
        }
    }

    @Test
    @Tag("long")
    void skipAndStates_surviveTheLeadersDeath_andARestart() throws Exception {
        start(ClusterSpec.in(directory.resolve("cluster")));
        failAll("billing", 30);
        assertEquals(0, triad("dlq", "discard", "billing", "--all"), output);
        fill("orders", 10);
        List<Long> consumed = new CopyOnWriteArrayList<>();
        try (PushConsumer unused = member("orders").startOrderly(messages -> {
            if ("bad".equals(messages.get(0).tag())) {
                return OrderlyListener.Result.SUSPEND;
            }
            consumed.add(messages.get(0).queueOffset());
            return OrderlyListener.Result.SUCCESS;
        })) {
            String[] skip = advisedSkip("orders");
            CompletableFuture<Integer> first = CompletableFuture.supplyAsync(() -> triad(skip));
            cluster.kill(cluster.awaitLeader("broker-a", PATIENCE).name());
            first.get();
            await(() -> triad(skip) == 0);
            await(() -> consumed.contains(9L));
        }
        assertEquals(allButTheBad(10), consumed.stream().distinct().toList());

        cluster.stopAll();
        cluster.nodes().forEach(node -> cluster.startNode(node.name()));
        cluster.awaitReady(PATIENCE);
        await(() -> admin.deadLetters().queues("orders").size() == 1
                && admin.deadLetters().queues("billing").size() == 1);
        assertEquals(1, admin.deadLetters().queues("orders").get(0).count(DeadLetterState.OPEN));
        assertEquals(30, admin.deadLetters().queues("billing").get(0).count(DeadLetterState.DISCARDED));
    }

    private void skipInStockConsumer(StockVersion version, boolean asAdvised) throws Exception {
        String name = "stock-" + version.name();
        fill(name, BACKLOG);
        List<Long> consumed = new CopyOnWriteArrayList<>();
        AtomicBoolean failed = new AtomicBoolean();
        try (LineProcess consumer =
                StockProcess.start(version, cluster.nameServerAddresses(), directory, name, line -> {
                    if (line.startsWith("CONSUMED ")) {
                        consumed.add(Long.parseLong(line.substring("CONSUMED ".length())));
                    } else if (line.startsWith("FAILED ")) {
                        failed.set(true);
                    }
                })) {
            consumer.say("listen " + name + " " + name + " blocked");
            await(failed::get);
            await(() -> triad("explain", "key", "--topic", name) == 0
                    && output.contains(name + ": blocked behind offset " + BAD_OFFSET));
            String[] skip = asAdvised
                    ? advisedSkip(name)
                    : new String[] {"group", "skip", name, "--topic", name, "--queue", "0", "--offset", "" + BAD_OFFSET
                    };

            await(() -> triad(skip) == 0);

            await(() -> consumed.contains(BACKLOG - 1L));
            assertEquals(0, triad(skip), output);
            consumer.kill();
        }
        assertEquals(allButTheBad(BACKLOG), consumed);
        assertEquals(1, admin.deadLetters().counts().get(name));
    }

    /** The arguments of the command that {@code triad status} prints. */
    private String[] advisedSkip(String group) throws Exception {
        Pattern advice = Pattern.compile("triad (group skip " + group + " .* --broker broker-a)");
        await(() -> triad("status") == 0 && advice.matcher(output).find());
        Matcher found = advice.matcher(output);
        assertTrue(found.find());
        return found.group(1).split(" ", -1);
    }

    private void failAll(String name, int messages) throws Exception {
        fill(name, messages);
        try (PushConsumer unused =
                member(name).maxReconsumeTimes(0).startConcurrent(batch -> ConcurrentListener.Result.RETRY_LATER)) {
            await(() -> admin.deadLetters().counts().getOrDefault(name, 0L) == messages);
        }
    }

    private PushConsumerBuilder member(String name) {
        return PushConsumer.builder(name)
                .nameServers(cluster.nameServerAddresses())
                .startPosition(StartPosition.first())
                .subscribe(name, "*");
    }

    private Producer newProducer() {
        return Producer.builder("writers")
                .nameServers(cluster.nameServerAddresses())
                .sendTimeout(PATIENCE)
                .build();
    }

    private void fill(String topic, int messages) {
        admin.putTopic(TopicSpec.of(topic, 1));
        try (Producer producer = newProducer()) {
            IntStream.range(0, messages)
                    .mapToObj(i -> producer.sendAsync(
                            new Message(topic, i == BAD_OFFSET ? "bad" : "good", new byte[1]).withShardingKey("key")))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private static List<Long> allButTheBad(int messages) {
        return LongStream.range(0, messages)
                .filter(offset -> offset != BAD_OFFSET)
                .boxed()
                .toList();
    }

    private int triad(String... arguments) {
        StringWriter text = new StringWriter();
        String[] all = Stream.concat(Stream.of(arguments), Stream.of("-n", cluster.nameServerAddresses()))
                .toArray(String[]::new);
        int exitCode = Triad.commandLineFor(all)
                .setOut(new PrintWriter(text))
                .setErr(new PrintWriter(text))
                .execute(all);
        output = text.toString();
        return exitCode;
    }

    private String metrics(int port) throws Exception {
        try (InputStream page =
                URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
            output = new String(page.readAllBytes(), StandardCharsets.UTF_8);
        }
        return output;
    }

    private void await(Callable<Boolean> condition) throws Exception {
        Waiter.within(PATIENCE).everyMillis(200).until(() -> "the last output was: " + output, condition);
    }
}
