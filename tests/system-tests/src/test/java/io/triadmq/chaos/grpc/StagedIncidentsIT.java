package io.triadmq.chaos.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.program.LineProcess;
import io.triadmq.chaos.stock.StockProcess;
import io.triadmq.chaos.stock.StockVersion;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cli.InProcessTriad;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.cluster.NodePlan;
import io.triadmq.ops.console.Console;
import io.triadmq.ops.console.ConsoleConfig;
import io.triadmq.testing.TestPorts;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Stages ten incidents at once on two broker groups, with TriadMQ's client, RocketMQ's and a gRPC SDK. Each consumer group has a topic of
 * its own name, whose last message has that name as its key too.
 */
@Tag("release")
final class StagedIncidentsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration AGREEMENT_TIMEOUT = Duration.ofSeconds(30);
    private static final String ERROR = "wrong database password";

    private record Incident(String name, String tag, int messages, String state, String cause) {
        String words() {
            return state + " in " + name + " (" + cause + ")";
        }
    }

    private static final List<Incident> INCIDENTS = List.of(
            new Incident("ours-blocked", "bad", 4, "stuck", "blocked"),
            new Incident("ours-failing", "bad", 30, "failing", "failing"),
            new Incident("ours-throttled", "good", 800, "behind", "quota"),
            new Incident("stock-hung", "hang", 4, "stuck", "blocked"),
            new Incident("stock-missing", "good", 4, "stuck", "group-missing"),
            new Incident("stock-failing", "bad", 30, "failing", "failing"),
            new Incident("grpc-paused", "good", 4, "stuck", "paused"),
            new Incident("grpc-unreadable", "good", 4, "stuck", "unreadable"),
            new Incident("grpc-dead", "good", 4, "stopped", "no-member"),
            new Incident("grpc-failing", "bad", 30, "failing", "failing"));

    @TempDir
    Path directory;

    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private final List<String> metricsPages = new ArrayList<>();
    private LocalCluster cluster;
    private Console console;

    @AfterEach
    void stop() throws Exception {
        while (!started.isEmpty()) {
            started.pop().close();
        }
    }

    @Test
    void everyTool_givesTheSameStateAndCause() throws Exception {
        startServers();
        startConsumers();
        succeed("quota set topic ours-throttled --consume-messages 1");
        succeed("group create grpc-paused --paused");
        succeed("topic create grpc-unreadable --existing --permission 2");
        sendMessages();

        Waiter.within(TIMEOUT).everyMillis(3_000).until(() -> succeed("group list"), () -> {
            String status = triad("status").out();
            return INCIDENTS.stream().allMatch(each -> status.contains(each.name() + " is " + each.words()));
        });

        assertAll(INCIDENTS.stream().map(incident -> () -> awaitAgreement(incident)));
        assertContains(succeed("group show ours-blocked"), ERROR);
        assertContains(page("/groups/ours-blocked"), ERROR);
        assertContains(succeed("group show healthy"), "\nState: ok.");
        assertFalse(succeed("group show grpc-dead").contains(" in healthy "));
    }

    /** The second broker group may get to its verdict a moment after the first. */
    private void awaitAgreement(Incident incident) {
        Waiter.within(AGREEMENT_TIMEOUT).await().untilAsserted(() -> check(incident));
        System.out.println("all tools agree on " + incident);
    }

    private void check(Incident incident) throws IOException {
        String name = incident.name();
        assertContains(succeed("group show " + name), "It is " + incident.words());
        assertContains(succeed("explain " + name), "the consumer group is " + incident.words());
        assertContains(page("/groups/" + name), "is " + incident.words());
        String timeline = page("/explain?q=" + name);
        assertContains(timeline, "is " + incident.words());
        assertFalse(timeline.contains("nothing stuck"), timeline);

        List<String> series = new ArrayList<>();
        for (String address : metricsPages) {
            read(address)
                    .lines()
                    .filter(line -> line.startsWith("triad_consumer_group_state{"))
                    .filter(line -> line.contains("topic=\"" + name + "\""))
                    .forEach(series::add);
        }
        assertEquals(
                Set.of(incident.state() + " " + incident.cause()),
                series.stream()
                        .map(line -> label(line, "state") + " " + label(line, "cause"))
                        .collect(Collectors.toSet()),
                series::toString);
    }

    private static String label(String series, String name) {
        return series.replaceFirst(".*[{,]" + name + "=\"([^\"]*)\".*", "$1");
    }

    private void startServers() throws Exception {
        cluster = keep(LocalCluster.start(ClusterSpec.in(directory.resolve("cluster"))
                .groups(2)
                .nodesPerGroup(1)
                .grpc(true)
                .brokerProperty("autoCreateSubscriptionGroup", "false")
                .build()));
        cluster.awaitReady(TIMEOUT);
        for (String brokerGroup : cluster.groups()) {
            NodePlan node = cluster.brokersOf(brokerGroup).getFirst();
            int port = TestPorts.freePort();
            String settings = "metricsExporterType=PROM\nmetricsPromExporterHost=127.0.0.1\nmetricsPromExporterPort="
                    + port + "\n";
            Files.writeString(node.configFile(), settings, StandardOpenOption.APPEND);
            cluster.restart(node.name());
            metricsPages.add("http://127.0.0.1:" + port + "/metrics");
        }
        cluster.awaitReady(TIMEOUT);
        Admin admin = keep(new Admin(cluster.nameServerAddresses(), TIMEOUT));
        console = keep(Console.start(new ConsoleConfig("127.0.0.1", 0, null, cluster.nameServerAddresses())));
        for (String name : Stream.concat(INCIDENTS.stream().map(Incident::name), Stream.of("healthy"))
                .toList()) {
            admin.putTopic(TopicSpec.of(name, 1));
            if (!name.equals("stock-missing")) {
                succeed("group create " + name + " --topic " + name);
            }
        }
    }

    private void startConsumers() throws Exception {
        stock("stock-hung", "blocked");
        stock("stock-missing", "sick");
        stock("stock-failing", "sick");
        keep(push("healthy").startConcurrent(messages -> ConcurrentListener.Result.SUCCESS));
        keep(push("ours-throttled").startConcurrent(messages -> ConcurrentListener.Result.SUCCESS));
        keep(push("ours-blocked").startOrderly(messages -> {
            throw new IllegalStateException(ERROR);
        }));
        keep(push("ours-failing").startConcurrent(messages -> {
            throw new IllegalStateException(ERROR);
        }));
        SdkDriver sdk = keep(new SdkDriver(Sdk.JAVA, Files.createDirectories(directory.resolve("grpc"))));
        for (String group : List.of("grpc-paused", "grpc-unreadable", "grpc-failing", "grpc-dead")) {
            // The only member of grpc-dead reads another topic.
            sdk.start(
                    "push",
                    Fields.of("failTag", "bad")
                            .with("endpoints", cluster.grpcEndpoints())
                            .with("group", group)
                            .with("topic", group.equals("grpc-dead") ? "healthy" : group));
        }
    }

    private void sendMessages() {
        try (Producer producer = Producer.builder("shop")
                .nameServers(cluster.nameServerAddresses())
                .sendTimeout(TIMEOUT)
                .build()) {
            producer.send(new Message("healthy", "good", new byte[1]));
            for (Incident incident : INCIDENTS) {
                Message message = new Message(incident.name(), incident.tag(), new byte[1]);
                for (int i = 1; i < incident.messages(); i++) {
                    producer.send(message);
                }
                producer.send(message.withKeys(List.of(incident.name())));
            }
        }
    }

    private PushConsumerBuilder push(String name) {
        return PushConsumer.builder(name)
                .nameServers(cluster.nameServerAddresses())
                .subscribe(name, "*");
    }

    private void stock(String name, String mode) throws IOException {
        LineProcess process =
                StockProcess.start(StockVersion.V5_5_1, cluster.nameServerAddresses(), directory, name, line -> {});
        started.push(process::kill);
        process.say("listen " + name + " " + name + " " + mode);
    }

    private String page(String path) throws IOException {
        return read(console.address().resolve(path).toString());
    }

    private static String read(String address) throws IOException {
        try (InputStream body = URI.create(address).toURL().openStream()) {
            return new String(body.readAllBytes(), UTF_8);
        }
    }

    private String succeed(String command) {
        InProcessTriad.Result result = triad(command);
        assertEquals(0, result.exitCode(), result.err());
        return result.out();
    }

    private InProcessTriad.Result triad(String command) {
        return InProcessTriad.run((command + " -n " + cluster.nameServerAddresses()).split(" ", -1));
    }

    private static void assertContains(String text, String part) {
        assertTrue(text.contains(part), () -> "expected " + part + " in " + text);
    }

    private <T extends AutoCloseable> T keep(T resource) {
        started.push(resource);
        return resource;
    }
}
