package io.triadmq.chaos.members;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.client.Message;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cluster.ClusterException;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.JvmSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.cluster.NodePlan;
import io.triadmq.ops.members.MemberChanges;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.testing.Waiter;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Follows {@code docs/operate/nodes.md} with real processes. */
@Timeout(600)
final class MembershipIT {
    private static final String GROUP = "broker-a";
    private static final String TOPIC = "Numbers";
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private LocalCluster cluster;
    private Admin admin;
    private Producer producer;
    private MemberChanges changes;

    private void start(int nodes) throws Exception {
        cluster = LocalCluster.start(
                ClusterSpec.in(directory).nameServers(1).nodesPerGroup(nodes).build());
        cluster.awaitReady(TIMEOUT);
        admin = new Admin(cluster.nameServerAddresses(), Duration.ofSeconds(20));
        changes = new MemberChanges(admin, TIMEOUT);
        admin.putTopic(TopicSpec.of(TOPIC, 2));
        producer = Producer.builder("writers")
                .nameServers(cluster.nameServerAddresses())
                .sendTimeout(Duration.ofSeconds(30))
                .build();
        await("the feature level", () -> status(leader()).featureLevel() == FeatureLevel.KNOWN);
    }

    @AfterEach
    void stop() {
        try {
            if (producer != null) {
                producer.close();
                admin.close();
            }
        } finally {
            cluster.close();
        }
    }

    @Test
    @Tag("release")
    void deadNodeIsReplaced_andGroupGoesFrom3To5To3_withoutALostOrFailedSend() throws Exception {
        start(3);
        try (NumberedLoad load = new NumberedLoad(producer, TOPIC)) {
            awaitSends(load, "start");
            NodePlan dead = leader();
            cluster.discardNode(dead.name());
            awaitSends(load, "kill the leader");
            removalThatCostsTheMajority_isRefused();

            NodePlan replacement = cluster.addNode(GROUP);
            await("the new node", () -> status(replacement).voters().contains(dead.nodeId()));
            assertFalse(route().contains(replacement.address()), "a node that is no member is in no route");
            changes.replace(GROUP, dead.nodeId(), replacement.peer());
            changes.replace(GROUP, dead.nodeId(), replacement.peer());
            assertMembersAreThePlannedNodes(3);
            awaitSends(load, "replace it");

            changes.add(
                    GROUP,
                    List.of(
                            cluster.addNode(GROUP).peer(),
                            cluster.addNode(GROUP).peer()));
            assertMembersAreThePlannedNodes(5);
            awaitSends(load, "3 to 5");

            removeRunning(leader());
            awaitSends(load, "remove the leader");
            removeRunning(follower());
            assertMembersAreThePlannedNodes(3);
            awaitSends(load, "remove a follower");

            assertNothingLostOrFailed(load);
        }
    }

    @Test
    @Tag("release")
    void wipedVoter_joinsAfterTheCommandThatItPrintsForALostVoter() throws Exception {
        start(5);
        send(0);
        NodePlan lost = follower();
        cluster.discardNode(lost.name());
        NodePlan wiped = follower();
        cluster.kill(wiped.name());
        Files.move(wiped.storeDirectory(), directory.resolve("replaced-disk"));
        cluster.startNode(wiped.name());
        String command = "node remove " + GROUP + " " + lost.nodeId();
        await(
                "the advice",
                () -> status(wiped).conditions().stream()
                        .anyMatch(condition -> condition.advice().contains("`triad " + command + "`")));
        send(1);

        Ended removed = triad("", command.split(" "));
        assertEquals(0, removed.code(), removed.err());
        assertMembersAreThePlannedNodes(4);
        cluster.awaitReady(TIMEOUT);
        assertStored(2);
    }

    private void removalThatCostsTheMajority_isRefused() throws Exception {
        String follower = follower().nodeId();
        ClusterException refusal = assertThrows(ClusterException.class, () -> changes.remove(GROUP, follower));
        assertTrue(refusal.getMessage().contains("majority"), refusal.getMessage());
        assertTrue(changes.list(GROUP).voters().contains(follower));
    }

    private void removeRunning(NodePlan node) throws Exception {
        changes.remove(GROUP, node.nodeId());
        await(
                node.name() + " to say so",
                () -> Files.readString(node.outputFile()).contains("was removed from broker group"));
        assertEquals("REMOVED", status(node).role());
        RequestFailedException refusal =
                assertThrows(RequestFailedException.class, () -> admin.nodes().numbers(node.address()));
        assertTrue(refusal.getMessage().contains("was removed"), refusal.getMessage());
        await("a route without " + node.name(), () -> !route().contains(node.address()));
        cluster.discardNode(node.name());
    }

    @Test
    @Tag("long")
    void oneNodeGrowsToThree_andStartsAgainAtNewAddresses() throws Exception {
        start(1);
        NodePlan founder = leader();
        try (NumberedLoad load = new NumberedLoad(producer, TOPIC)) {
            awaitSends(load, "start");
            NodePlan second = cluster.addNode(GROUP);
            NodePlan third = cluster.addNode(GROUP);
            changes.addLearners(GROUP, List.of(second.peer()));
            await("the learner's route", () -> route().contains(second.address()));
            assertEquals(List.of(founder.nodeId()), status(second).voters());
            assertEquals("LEARNER", status(second).role());

            Ended added = triad("", "node", "add", GROUP, second.peer(), third.peer(), "-o", "json");
            assertEquals(0, added.code(), added.err());
            JsonNode rows = JsonMappers.plain().readTree(added.out());
            assertEquals(List.of("leader", "voter", "voter"), rows.findValuesAsString("role"), added.out());
            assertMembersAreThePlannedNodes(3);
            awaitSends(load, "1 to 3");
            assertNothingLostOrFailed(load);

            cluster.moveGroup(GROUP);
            cluster.awaitReady(TIMEOUT);
            assertMembersAreThePlannedNodes(3);
            send(load.acknowledged());
            assertStored(load.acknowledged() + 1);
        }
    }

    @Test
    @Tag("long")
    void survivorOfALostMajority_goesOnAlone_onlyWhenTheOperatorConfirms() throws Exception {
        start(3);
        NodePlan survivor = leader();
        String file = survivor.configFile().toString();
        for (int i = 0; i < 20; i++) {
            send(i);
        }
        assertRefused(triad("", "node", "recover", GROUP), "has a majority");

        for (NodePlan node : cluster.brokersOf(GROUP)) {
            if (!node.equals(survivor)) {
                cluster.discardNode(node.name());
            }
        }
        await("the leader to step down", () -> !status(survivor).serving());
        Ended survey = triad("", "node", "recover", GROUP);
        assertEquals(0, survey.code(), survey.err());
        assertTrue(survey.out().contains("To recover from " + survivor.nodeId()), survey.out());

        cluster.stopNode(survivor.name());
        Ended declined = triad("no\n", "node", "recover", "-c", file);
        assertRefused(declined, "the answer was not " + GROUP);
        assertRefused(declined, "Cluster: ");
        assertTrue(declined.out().contains("acknowledged messages"), declined.out());
        Ended recovered = triad(GROUP + "\n", "node", "recover", "-c", file);
        assertEquals(0, recovered.code(), recovered.err());
        assertTrue(recovered.out().contains("is now the only member"), recovered.out());

        cluster.startNode(survivor.name());
        NodePlan added = cluster.addNode(GROUP);
        await("the route", () -> route().contains(survivor.address()));
        send(20);
        changes.add(GROUP, List.of(added.peer()));
        assertMembersAreThePlannedNodes(2);
        admin.transferLeader(GROUP, added.nodeId());
        assertNotEquals(survivor, leader());
        assertStored(21);
    }

    private static void assertRefused(Ended ended, String reason) {
        assertEquals(1, ended.code(), ended.out() + ended.err());
        assertTrue(ended.err().contains(reason), ended.err());
    }

    private void assertMembersAreThePlannedNodes(int count) throws Exception {
        List<NodePlan> nodes = cluster.brokersOf(GROUP);
        assertEquals(count, nodes.size());
        Set<String> planned = nodes.stream().map(NodePlan::peer).collect(Collectors.toSet());
        await(
                "the voters " + planned,
                () -> planned.equals(changes.list(GROUP).nodes().stream()
                        .filter(node -> node.voter())
                        .map(node -> node.id() + "-" + node.raftAddress())
                        .collect(Collectors.toSet())));
        assertEquals(count, changes.list(GROUP).nodes().size());
        Set<String> addresses = nodes.stream().map(NodePlan::address).collect(Collectors.toSet());
        await("a route with " + addresses, () -> route().equals(addresses));
    }

    private void assertNothingLostOrFailed(NumberedLoad load) throws Exception {
        load.finish(TIMEOUT);
        assertEquals(List.of(), load.failures());
        assertStored(load.acknowledged());
        System.out.println("membership: " + load.acknowledged() + " sends, 0 failed, 0 lost");
    }

    /** The numbers below {@code count}, each once. */
    private void assertStored(int count) {
        List<Integer> stored = new ArrayList<>();
        admin.messages().browse(TOPIC, 0, message -> stored.add(Integer.valueOf(new String(message.body(), UTF_8))));
        assertEquals(
                IntStream.range(0, count).boxed().toList(),
                stored.stream().sorted().toList());
    }

    private void send(int number) {
        producer.send(new Message(TOPIC, Integer.toString(number).getBytes(UTF_8)));
    }

    private void awaitSends(NumberedLoad load, String step) throws Exception {
        int goal = load.acknowledged() + 30;
        await(
                "sends after: " + step,
                () -> load.acknowledged() >= goal || !load.failures().isEmpty());
        assertEquals(List.of(), load.failures(), step);
        System.out.println(
                "membership: " + step + ": longest gap " + load.takeLongestGap().toMillis() + " ms");
    }

    private NodePlan leader() throws InterruptedException {
        return cluster.awaitLeader(GROUP, TIMEOUT);
    }

    private NodePlan follower() throws InterruptedException {
        NodePlan leader = leader();
        return cluster.brokersOf(GROUP).stream()
                .filter(node -> !node.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    private NodeStatus status(NodePlan node) {
        return admin.nodeStatus(node.address());
    }

    private Set<String> route() {
        return admin.groups().stream()
                .flatMap(group -> group.addresses().values().stream())
                .collect(Collectors.toSet());
    }

    private void await(String what, Callable<Boolean> condition) throws Exception {
        Waiter.within(TIMEOUT)
                .everyMillis(50)
                .await()
                .alias(what + "; logs are below " + directory)
                .ignoreExceptionsInstanceOf(RequestFailedException.class)
                .until(condition);
    }

    private record Ended(int code, String out, String err) {}

    private Ended triad(String input, String... arguments) throws Exception {
        JvmSpec jvm = JvmSpec.likeThisOne();
        List<String> command = new ArrayList<>(List.of(
                jvm.javaHome().resolve("bin/java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                jvm.classPath(),
                "io.triadmq.ops.cli.Triad"));
        command.addAll(1, JvmSpec.ACCESS_OPTIONS);
        command.addAll(List.of(arguments));
        command.addAll(List.of("-n", cluster.nameServerAddresses()));
        Path out = directory.resolve("triad.out");
        Path err = directory.resolve("triad.err");
        Process process = new ProcessBuilder(command)
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            try (OutputStream in = process.getOutputStream()) {
                in.write(input.getBytes(UTF_8));
            }
            assertTrue(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "triad did not end");
        } finally {
            process.destroyForcibly();
        }
        Ended ended = new Ended(process.exitValue(), Files.readString(out), Files.readString(err));
        System.out.print("$ triad " + String.join(" ", arguments) + "\n" + ended.out() + ended.err());
        return ended;
    }
}
