package io.triadmq.chaos.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.chaos.program.LineProcess;
import io.triadmq.chaos.stock.StockProcess;
import io.triadmq.chaos.stock.StockVersion;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SharedListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.consume.SharedConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cli.InProcessTriad;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.ConsumerSurvey;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.cluster.NodePlan;
import io.triadmq.ops.cluster.Overview;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.internal.ConsumerState;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.testing.TestPorts;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures how soon sick consumers get their states and alerts, with default settings and all three kinds of clients. Healthy consumers
 * that look alike run beside them for 10 minutes. A message's tag tells a listener to succeed, to fail or to hang. It takes about
 * 11 minutes, and almost no CPU.
 */
@Tag("long")
final class ConsumerStatesInTimeIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String ERROR = "wrong database password";

    private static final List<String> FAILING =
            List.of("failing-ours", "failing-shared", "failing-stock", "failing-grpc");
    private static final List<String> HUNG = List.of("hung-ours", "hung-stock", "hung-grpc");

    @TempDir
    Path directory;

    private final ScheduledExecutorService background = Executors.newScheduledThreadPool(2);
    private final CountDownLatch end = new CountDownLatch(1);
    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private final List<String> healthy = new CopyOnWriteArrayList<>();
    private final Set<String> falseAlarms = ConcurrentHashMap.newKeySet();

    /** By topic: the tag of the message that it gets every 2 s. */
    private final Map<String, String> traffic = new ConcurrentHashMap<>();

    private volatile boolean repaired;
    private LocalCluster cluster;
    private Admin admin;
    private RpcClient rpc;
    private Producer producer;
    private SdkDriver grpc;
    private String prometheus;

    @AfterEach
    void stop() throws Exception {
        end.countDown();
        background.shutdownNow();
        while (!started.isEmpty()) {
            started.pop().close();
        }
    }

    @Test
    void sickConsumers_getTheirStatesInTime_andHealthyOnesGetNoWarning() throws Exception {
        startServers();
        startLookAlikes();
        long healthySince = System.nanoTime();
        ScheduledFuture<?> sending =
                background.scheduleAtFixedRate(() -> traffic.forEach(this::send), 0, 2, TimeUnit.SECONDS);
        ScheduledFuture<?> watching = background.scheduleWithFixedDelay(this::watchLookAlikes, 0, 3, TimeUnit.SECONDS);

        PushConsumer ours = keep(push("failing-ours", "Failing", "*").startConcurrent(this::listen));
        keep(SharedConsumer.builder("failing-shared")
                .nameServers(cluster.nameServerAddresses())
                .subscribe("Failing", "*")
                .start(message -> {
                    handle(message);
                    return SharedListener.Result.SUCCESS;
                }));
        LineProcess stock = stock("failing-stock", "Failing", "sick");
        SdkClient overGrpc = grpc("failing-grpc", "Failing", Fields.of("failTag", "bad"));
        keep(push("hung-ours", "Hung", "*").startConcurrent(this::listen));
        stock("hung-stock", "Hung", "sick");
        grpc("hung-grpc", "Hung", Fields.of("holdTag", "hang"));
        awaitReading(Stream.concat(FAILING.stream(), HUNG.stream()).toList(), "Failing", "Hung");

        long failingSince = System.nanoTime();
        traffic.put("Failing", "bad");
        awaitState(FAILING, ConsumerState.FAILING, failingSince, Duration.ofMinutes(3));
        awaitFailingInStatus();

        long failover = System.nanoTime();
        String leader = cluster.awaitLeader("broker-a", TIMEOUT).name();
        cluster.kill(leader);
        cluster.awaitLeader("broker-a", TIMEOUT);
        long hungSince = System.nanoTime();
        traffic.put("Hung", "hang");
        System.out.println("after a failover:");
        awaitState(FAILING, ConsumerState.FAILING, failover, Duration.ofMinutes(3));
        cluster.startNode(leader);
        awaitFailingInStatus();
        awaitAlerts("TriadConsumerFailing", FAILING, failingSince);

        long repair = System.nanoTime();
        repaired = true;
        stock.kill();
        stock = stock("failing-stock", "Failing", "plain");
        overGrpc.call("close", Fields.NONE);
        overGrpc = grpc("failing-grpc", "Failing", Fields.NONE);

        awaitState(HUNG, ConsumerState.STUCK, hungSince, Duration.ofMinutes(6));
        assertTrue(status().startsWith("STUCK: "), this::status);
        awaitAlerts("TriadConsumerStuck", HUNG, hungSince);
        await(
                "the retries",
                () -> FAILING.stream().allMatch(group -> survey().entry(group).waitingRetries() == 0));
        awaitState(FAILING, ConsumerState.OK, repair, Duration.ofMinutes(10));

        long stop = System.nanoTime();
        ours.close();
        stock.kill();
        overGrpc.call("close", Fields.NONE);
        awaitState(List.of("failing-ours", "failing-stock", "failing-grpc"), ConsumerState.STOPPED, stop, TIMEOUT);
        assertTrue(
                status().contains("Consumer groups failing-grpc, failing-ours, failing-stock are stopped."),
                this::status);

        TimeUnit.NANOSECONDS.sleep(healthySince + Duration.ofMinutes(10).toNanos() - System.nanoTime());
        assertFalse(sending.isDone() || watching.isDone());
        ConsumerSurvey survey = survey();
        healthy.forEach(group -> System.out.println(
                group + " is " + survey.label(group) + " after " + secondsSince(healthySince) + " s"));
        assertEquals(Set.of(), falseAlarms);
    }

    private void startServers() throws Exception {
        cluster = keep(LocalCluster.start(ClusterSpec.in(directory.resolve("cluster"))
                .nameServers(1)
                .grpc(true)
                .build()));
        cluster.awaitReady(TIMEOUT);
        List<String> targets = new ArrayList<>();
        for (NodePlan node : cluster.brokersOf("broker-a")) {
            int port = TestPorts.freePort();
            String settings = "metricsExporterType=PROM\nmetricsPromExporterHost=127.0.0.1\nmetricsPromExporterPort="
                    + port + "\n";
            Files.writeString(node.configFile(), settings, StandardOpenOption.APPEND);
            cluster.restart(node.name());
            cluster.awaitReady(TIMEOUT);
            targets.add("127.0.0.1:" + port);
        }
        startPrometheus(targets);
        admin = keep(new Admin(cluster.nameServerAddresses(), TIMEOUT));
        rpc = keep(RpcClients.create());
        List.of("Failing", "Hung").forEach(topic -> admin.putTopic(TopicSpec.of(topic, 4)));
        // With one queue, a slow call pins the only offset.
        List.of("Busy", "Quiet", "Throttled").forEach(topic -> admin.putTopic(TopicSpec.of(topic, 1)));
        producer = keep(Producer.builder("shop")
                .nameServers(cluster.nameServerAddresses())
                .sendTimeout(TIMEOUT)
                .build());
        grpc = keep(new SdkDriver(Sdk.JAVA, Files.createDirectories(directory.resolve("grpc"))));
    }

    /** With the shipped rules as they are. */
    private void startPrometheus(List<String> targets) throws Exception {
        Path config = Files.writeString(directory.resolve("prometheus.yml"), """
                global: {scrape_interval: 15s, evaluation_interval: 15s}
                rule_files: ['%s']
                scrape_configs:
                  - job_name: triadmq
                    static_configs: [{targets: ['%s']}]
                """.formatted(
                        Path.of("../../ops/deploy/monitoring/alerts.yml").toRealPath(), String.join("', '", targets)));
        prometheus = "127.0.0.1:" + TestPorts.freePort();
        ProcessBuilder command = new ProcessBuilder(
                        "prometheus",
                        "--config.file=" + config,
                        "--storage.tsdb.path=" + directory.resolve("tsdb"),
                        "--web.listen-address=" + prometheus)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("prometheus.log").toFile());
        try {
            Process process = command.start();
            started.push(() -> process.destroyForcibly().waitFor());
        } catch (IOException notInstalled) {
            assumeTrue(false, "needs prometheus");
        }
    }

    /** The topics Busy and Quiet each get one bad message and one whose call never returns, and only Busy goes on. */
    private void startLookAlikes() throws Exception {
        for (String topic : List.of("Busy", "Quiet")) {
            keep(push(healthy("bad-ours-" + topic), topic, "good || bad")
                    .startConcurrent(messages -> "bad".equals(messages.get(0).tag())
                            ? ConcurrentListener.Result.RETRY_LATER
                            : ConcurrentListener.Result.SUCCESS));
            keep(push(healthy("slow-ours-" + topic), topic, "good || hang").startConcurrent(this::listen));
            stock(healthy("bad-and-slow-stock-" + topic), topic, "sick");
            grpc(
                    healthy("bad-and-slow-grpc-" + topic),
                    topic,
                    Fields.of("failTag", "bad").with("holdTag", "hang"));
            keep(push(healthy("no-match-" + topic), topic, "other").startConcurrent(this::listen));
            PullConsumer puller = keep(PullConsumer.builder(healthy("never-commits-" + topic))
                    .nameServers(cluster.nameServerAddresses())
                    .startPosition(StartPosition.first())
                    .subscribe(topic, "*")
                    .build());
            var unused = background.scheduleWithFixedDelay(() -> puller.poll(Duration.ZERO), 1, 1, TimeUnit.SECONDS);
        }
        assertEquals(
                0,
                triad("quota", "set", "topic", "Throttled", "--consume-messages", "1")
                        .exitCode());
        keep(push(healthy("throttled"), "Throttled", "*").startConcurrent(this::listen));
        awaitReading(
                healthy.stream()
                        .filter(group -> !group.startsWith("never-commits"))
                        .toList(),
                "Busy",
                "Quiet",
                "Throttled");
        for (String topic : List.of("Busy", "Quiet")) {
            List.of("bad", "hang", "good", "good", "good").forEach(tag -> send(topic, tag));
        }
        producer.send(IntStream.range(0, 900)
                .mapToObj(i -> new Message("Throttled", "good", new byte[1]))
                .toList());
        traffic.put("Busy", "good");
    }

    private String healthy(String group) {
        healthy.add(group);
        return group;
    }

    /** A long call of our client is a warning of its own, which does not block. */
    private void watchLookAlikes() {
        ConsumerSurvey survey = survey();
        for (String group : healthy) {
            ConsumerState state = survey.state(group);
            if (state == ConsumerState.FAILING || state == ConsumerState.STUCK) {
                falseAlarms.add(group + " is " + state.label());
            }
        }
        try {
            Overview.of(rpc, cluster.nameServerAddresses()).all().stream()
                    .filter(problem -> healthy.contains(problem.subject().split("/", 2)[0]))
                    .filter(problem -> !problem.subject().startsWith("slow-ours")
                            || !problem.kind().equals("listener-stalled"))
                    .forEach(problem -> falseAlarms.add(problem.subject() + " has " + problem.kind()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Sends messages that succeed, until each consumer group has got past one. */
    private void awaitReading(List<String> groups, String... topics) {
        await("the start of " + groups, () -> {
            Stream.of(topics).forEach(topic -> send(topic, "good"));
            return groups.stream()
                    .allMatch(group -> admin.progress(group, null).stream().anyMatch(queue -> queue.savedOffset() > 0)
                            && !admin.consumerGroups().members(group).isEmpty());
        });
    }

    private void awaitState(List<String> groups, ConsumerState state, long since, Duration limit) {
        Set<String> left = new TreeSet<>(groups);
        Waiter.within(limit.minusNanos(System.nanoTime() - since).plusSeconds(2))
                .everyMillis(1_000)
                .until(
                        () -> left + " to be " + state.label() + ": "
                                + triad("group", "list").out(),
                        () -> {
                            ConsumerSurvey survey = survey();
                            for (String group : List.copyOf(left)) {
                                if (survey.state(group) == state) {
                                    System.out.println(group + " is " + state.label() + " after " + secondsSince(since)
                                            + " s: " + survey.entry(group));
                                    left.remove(group);
                                }
                            }
                            return left.isEmpty();
                        });
    }

    private void awaitFailingInStatus() {
        await("the warnings", () -> {
            String status = status();
            return status.startsWith("FAILING: ")
                    && FAILING.stream()
                            .allMatch(group -> status.matches("(?s).*" + group
                                    + " is failing: it has retried \\d+ waiting messages 3 times or more"
                                    + (group.matches(".*-(ours|shared)") ? ", last with [^\n]*" + ERROR : "\n")
                                    + ".*"));
        });
        System.out.println(status());
    }

    private void awaitAlerts(String name, List<String> groups, long since) {
        String query = "ALERTS{alertstate='firing', alertname='" + name + "'}";
        URI uri = URI.create("http://" + prometheus + "/api/v1/query?query=" + URLEncoder.encode(query, UTF_8));
        await(query, () -> {
            try (InputStream answer = uri.toURL().openStream()) {
                return Set.copyOf(JsonMappers.plain().readTree(answer).findValuesAsString("consumer_group"))
                        .equals(Set.copyOf(groups));
            }
        });
        System.out.println(name + " fires for " + groups + " after " + secondsSince(since) + " s");
    }

    private void await(String description, Callable<Boolean> condition) {
        Waiter.within(Duration.ofMinutes(3)).everyMillis(2_000).until(() -> description + "; " + status(), condition);
    }

    private ConsumerSurvey survey() {
        try {
            return ConsumerSurvey.of(rpc, admin, null);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private ConcurrentListener.Result listen(List<ReceivedMessage> messages) throws InterruptedException {
        handle(messages.get(0));
        return ConcurrentListener.Result.SUCCESS;
    }

    private void handle(ReceivedMessage message) throws InterruptedException {
        if ("hang".equals(message.tag())) {
            end.await();
        } else if ("bad".equals(message.tag()) && !repaired) {
            throw new IllegalStateException(ERROR);
        }
    }

    private PushConsumerBuilder push(String group, String topic, String tags) {
        return PushConsumer.builder(group)
                .nameServers(cluster.nameServerAddresses())
                .startPosition(StartPosition.first())
                .subscribe(topic, tags);
    }

    private LineProcess stock(String group, String topic, String mode) throws IOException {
        LineProcess process = StockProcess.start(
                StockVersion.V5_5_1, cluster.nameServerAddresses(), directory, group + "-" + mode, line -> {});
        started.push(process::kill);
        process.say("listen " + group + " " + topic + " " + mode);
        return process;
    }

    private SdkClient grpc(String group, String topic, Fields settings) throws InterruptedException {
        return grpc.start(
                "push",
                settings.with("endpoints", cluster.grpcEndpoints())
                        .with("group", group)
                        .with("topic", topic));
    }

    private void send(String topic, String tag) {
        producer.send(new Message(topic, tag, new byte[1]));
    }

    private String status() {
        InProcessTriad.Result result = triad("status");
        return result.out() + result.err();
    }

    private InProcessTriad.Result triad(String... arguments) {
        return InProcessTriad.run(Stream.concat(Stream.of(arguments), Stream.of("-n", cluster.nameServerAddresses()))
                .toArray(String[]::new));
    }

    private <T extends AutoCloseable> T keep(T resource) {
        started.push(resource);
        return resource;
    }

    private static long secondsSince(long nanos) {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - nanos);
    }
}
