package io.triadmq.chaos.workload.rollout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.triadmq.chaos.program.LineProcess;
import io.triadmq.chaos.stock.GrpcSdkProgram;
import io.triadmq.chaos.stock.StockProcess;
import io.triadmq.chaos.stock.StockVersion;
import io.triadmq.chaos.workload.client.Programs;
import io.triadmq.client.Message;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cli.InProcessTriad;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.testing.Waiter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Rolling deployments of RocketMQ's orderly consumers that change a subscription. Servers and clients are processes. */
@Tag("interop")
@Tag("long")
final class SubscriptionChangesIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String GROUP = "billing";
    private static final String ORDERS = "Orders";
    private static final String REFUNDS = "Refunds";
    private static final Map<String, String> VERSION_1 = Map.of(ORDERS, "paid");
    private static final Map<String, String> VERSION_2 = Map.of(ORDERS, "paid||refunded", REFUNDS, "*");
    private static final int KEYS = 8;

    enum Client {
        REMOTING_5_5_1,
        REMOTING_4_9_8,
        REMOTING_4_3_2,
        GRPC_JAVA
    }

    private record Sent(int key, int sequence) {}

    private final List<Sent> received = new CopyOnWriteArrayList<>();
    private LocalCluster cluster;
    private Admin admin;
    private Application application;
    private int sequence;

    @TempDir
    Path directory;

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : new AutoCloseable[] {application, admin, cluster}) {
            if (each != null) {
                each.close();
            }
        }
    }

    @Test
    void addedTagAndTopic_arriveInKeyOrder_andARemovedTopicCanBeDropped() throws Exception {
        start(Client.REMOTING_5_5_1, 1);
        addTagAndTopic();
        await(application.leave("v2"));
        dropRefunds();
    }

    @Test
    void canaryWithAnotherTag_takesNoMessageFromProduction_alsoAfterProductionIsRolled() throws Exception {
        start(Client.REMOTING_5_5_1, 1);
        join("canary", Map.of(ORDERS, "test"));
        until("the advice to stop the canary", () -> status().contains("refuses"));
        awaitAll(send(ORDERS, "paid", 40));

        join("v1-next", VERSION_1);
        await(application.leave("v1"));

        awaitAll(send(ORDERS, "paid", 40));
    }

    @ParameterizedTest
    @EnumSource
    void rollback_stallsNothing_andTheReplayBringsWhatWasPassedOver(Client client) throws Exception {
        start(client, 2);
        addTagAndTopic();

        await(application.leave("v2"));
        dropRefunds();
        List<Sent> refunded = send(ORDERS, "refunded", 2 * KEYS);
        awaitAll(send(ORDERS, "paid", KEYS));
        until("the count in the status", () -> passedOverInStatus() == refunded.size());
        assertEquals(0, triad("status").exitCode());

        join("v2-repaired", VERSION_2);
        until("a failing status", () -> triad("status").exitCode() != 0);
        assertEquals(
                "Replaying 16 message(s) of Orders that billing had skipped",
                run("group replay billing --topic Orders"));
        awaitAll(refunded);
        until("a passing status", () -> triad("status").exitCode() == 0);
    }

    @ParameterizedTest
    @EnumSource(names = {"REMOTING_5_5_1", "REMOTING_4_3_2", "GRPC_JAVA"})
    void refusedMember_getsItsAddedTopicsMessages_whenTheOldMemberHasLeft(Client client) throws Exception {
        start(client, 1, Map.of("subscription.rejectConflicts", "true"));
        join("v2", VERSION_2);
        List<Sent> refunds = send(REFUNDS, "any", 40);

        await(application.leave("v1"));

        awaitAll(refunds);
    }

    private void addTagAndTopic() throws Exception {
        join("v2", VERSION_2);
        // RocketMQ's consumer also starts if its first heartbeat has timed out.
        until("both members", () -> admin.consumerGroups().members(GROUP).size() == 2);
        List<Sent> refunds = send(REFUNDS, "any", 40);
        List<Sent> orders = Stream.of(send(ORDERS, "refunded", 48), send(ORDERS, "paid", 52))
                .flatMap(List::stream)
                .toList();

        awaitAll(refunds);
        awaitAll(orders);
        for (int key = 0; key < KEYS; key++) {
            assertEquals(
                    ofKey(orders, key),
                    ofKey(received.stream().filter(orders::contains).toList(), key));
        }
        until("the wider member in the status", () -> status().contains("but other members want"));
    }

    private void dropRefunds() throws Exception {
        send(REFUNDS, "any", 3);
        until(
                "the old member alone",
                () -> admin.consumerGroups().members(GROUP).size() == 1);
        until("the drop", () -> triad("group delete billing --topic Refunds").exitCode() == 0);
        assertFalse(run("group show billing").contains(REFUNDS));
        awaitAll(send(ORDERS, "paid", KEYS));
    }

    private static List<Sent> ofKey(List<Sent> messages, int key) {
        return messages.stream().filter(it -> it.key() == key).distinct().toList();
    }

    private void start(Client client, int brokerGroups) throws Exception {
        start(client, brokerGroups, Map.of());
    }

    /** Starts version 1 on a cluster whose topic {@code Refunds} is old. */
    private void start(Client client, int brokerGroups, Map<String, String> settings) throws Exception {
        ClusterSpec.Builder spec = ClusterSpec.in(directory.resolve("cluster"))
                .groups(brokerGroups)
                .nodesPerGroup(1)
                .grpc(client == Client.GRPC_JAVA)
                .brokerProperty("subscription.restartGrace", "500")
                // A new consumer group starts at 0 in a young queue. This makes a queue old after some 100 KB.
                .brokerProperty("accessMessageInMemoryMaxRatio", "0.000001");
        settings.forEach(spec::brokerProperty);
        cluster = LocalCluster.start(spec.build());
        cluster.awaitReady(TIMEOUT);
        admin = new Admin(cluster.nameServerAddresses(), TIMEOUT);
        run("topic create Orders --queues 4");
        run("topic create Refunds --queues 4");
        run("group create billing --orderly");
        try (Producer producer = Producer.builder("history")
                .nameServers(cluster.nameServerAddresses())
                .sendTimeout(TIMEOUT)
                .build()) {
            await(CompletableFuture.allOf(
                    Stream.generate(() -> producer.sendAsync(new Message(REFUNDS, new byte[3_000])))
                            .limit(1_000)
                            .toArray(CompletableFuture[]::new)));
        }
        application = new ProgramApplication(programs(client), GROUP, List.of(ORDERS, REFUNDS));
        join("v1", VERSION_1);
        awaitAll(send(ORDERS, "paid", KEYS));
    }

    private void join(String name, Map<String, String> subscriptions) throws Exception {
        await(application.join(
                Member.orderly(name, GROUP, Member.Health.HEALTHY, subscriptions),
                (key, number, intact) -> received.add(new Sent(key, number))));
    }

    private Programs programs(Client client) {
        return switch (client) {
            case REMOTING_5_5_1 -> remoting(StockVersion.V5_5_1);
            case REMOTING_4_9_8 -> remoting(StockVersion.V4_9_8);
            case REMOTING_4_3_2 -> remoting(StockVersion.V4_3_2);
            case GRPC_JAVA ->
                (name, listener) -> LineProcess.start(
                        GrpcSdkProgram.command(directory.resolve(name), "sdk.ChaosLoad", cluster.grpcEndpoints()),
                        directory.resolve(name + ".txt"),
                        listener);
        };
    }

    /** By default a member asks only every 20 s for a lock that another member held. */
    private Programs remoting(StockVersion version) {
        return (name, listener) -> StockProcess.start(
                version,
                cluster.nameServerAddresses(),
                directory,
                name,
                listener,
                "-Drocketmq.client.rebalance.waitInterval=1000",
                "-Drocketmq.client.rebalance.lockInterval=1000");
    }

    private List<Sent> send(String topic, String tag, int count) throws Exception {
        List<Sent> messages = IntStream.range(0, count)
                .mapToObj(i -> new Sent(i % KEYS, ++sequence))
                .toList();
        for (Sent message : messages) {
            await(application.send(topic, tag, message.key(), message.sequence()));
        }
        return messages;
    }

    private void awaitAll(List<Sent> messages) throws Exception {
        until(messages.size() + " messages", () -> received.containsAll(messages));
    }

    /** Each broker group reports its own count. */
    private int passedOverInStatus() {
        return Pattern.compile("has skipped (\\d+) message")
                .matcher(status())
                .results()
                .mapToInt(match -> Integer.parseInt(match.group(1)))
                .sum();
    }

    private String status() {
        InProcessTriad.Result result = triad("status");
        return result.out() + result.err();
    }

    private InProcessTriad.Result triad(String line) {
        return InProcessTriad.run((line + " -n " + cluster.nameServerAddresses()).split(" "));
    }

    private String run(String line) {
        InProcessTriad.Result result = triad(line);
        assertEquals(0, result.exitCode(), result::toString);
        return result.out().strip();
    }

    private static void await(CompletableFuture<?> step) throws Exception {
        step.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private void until(String what, Callable<Boolean> condition) throws Exception {
        Waiter.within(TIMEOUT).everyMillis(200).until(() -> what + "\n" + status(), condition);
    }
}
