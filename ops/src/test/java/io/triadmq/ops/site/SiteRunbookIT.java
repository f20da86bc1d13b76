package io.triadmq.ops.site;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.TestNode;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.ops.cli.TriadCli;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cluster.ClusterException;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.ops.site.SiteTakeover.Step;
import io.triadmq.protocol.body.ConsumeFromWhere;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.ConsumerData;
import io.triadmq.protocol.body.HeartbeatData;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.body.SubscriptionData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.internal.ShellWords;
import io.triadmq.protocol.message.TagExpression;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.raftlog.TermGap;
import io.triadmq.raftlog.jraft.base.DirectoryTrees;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Walks through the states of {@code docs/operate/site-takeover.md}, and checks the code and the remedy that status gives in each. */
@Tag("release")
final class SiteRunbookIT {
    private static final String TAKEOVER = "site takeover west --yes";
    private static final String PROOF = "no acknowledged message is lost";
    private static final String FORGET = "broker forget";

    @TempDir
    Path root;

    private TwoSites sites;
    private TriadCli triad;

    @BeforeEach
    void prepare() throws IOException {
        sites = new TwoSites(root);
        triad = sites.triad;
    }

    @AfterEach
    void stop() {
        sites.close();
    }

    @Test
    void standbyThatIsNotAdded_isListedWithItsCommand() throws IOException {
        sites.found("broker-a", 3, "east", "east", "east", "west");
        sites.revive("west");

        String add = "node add --learner broker-a ";
        awaitProblem("node-not-added", "triad " + add + ShellWords.quote(sites.entry(3)));
        assertSaid("Healthy, with 1 warning", "4 of 4", "not added");
        triad.await("node list", ExitCode.OK, "not added");
        triad.ok(add + sites.entry(3));
        triad.await("status", ExitCode.OK, "Healthy. ");
    }

    @Test
    void lostSite_leadsToTheTakeover_andItsOldNodesToTheReturn() throws IOException {
        sites.start(1, 2, Map.of());
        sites.kill("east");
        awaitProblem("no-leader", "triad site takeover west --dry-run");
        triad.ok(TAKEOVER);
        assertSaid("no other takeover");
        awaitProblem("zone-at-risk", "triad site return");

        sites.revive("east");
        awaitProblem("superseded", "triad site return east");
        triad.await("status", ExitCode.FAILED, "4 of 4");
        assertNotSaid("node-unreachable", "not-registered");
        triad.await("node list", ExitCode.OK, "refused: superseded");

        sites.kill("west");
        awaitProblem("no-leader", "start the nodes of the newer generation");
        assertNotSaid(FORGET, "is gone");
        sites.revive("west");
        triad.await("site return east", ExitCode.OK, "the voters are n0, n1, n2, n3");
        triad.await("status", ExitCode.OK, "Healthy. ");
    }

    @Test
    void interruptedCommand_isTheRemedyOfTheMissingLeader_andOffersNoCancelAfterItsForce() throws IOException {
        sites.start(1, 2, Map.of());
        sites.dieAfter("west", Step.SEALED);
        // Each node refreshes its conditions by its own timer.
        triad.until("all nodes report their seal", () -> {
            triad.run("status");
            return triad.said().split("ERROR sealed", -1).length - 1
                    == sites.nodes("east").size() + sites.nodes("west").size();
        });
        awaitProblem("sealed", "--cancel");
        awaitProblem("no-leader", "triad site takeover west again");
        assertNotSaid("zone-at-risk", "node-without-vote");

        sites.dieAfter("west", Step.FORCED);
        awaitProblem("no-leader", "triad site takeover west again to finish it");
        awaitProblem("sealed", "triad site takeover west again to finish it");
        assertNotSaid("--cancel", FORGET);
        triad.await(TAKEOVER, ExitCode.OK, "serving");
    }

    /** A NameServer also omits a running node for a moment: between the new generation's first claim and that node's next one. */
    @Test
    void voterThatTheSurveyMissed_joinsTheNewGeneration_whileTheCommandWaits() throws Exception {
        sites.start(1, 2, Map.of());
        sites.dieAfter("west", Step.FORCED);
        awaitProblem("sealed", "triad site takeover west again to finish it");
        TestNode late = sites.nodes("west").stream()
                .filter(node -> node.broker().status().role().equals("SEALED"))
                .findFirst()
                .orElseThrow();
        late.kill();

        sites.takeOver("west", Step.FOLLOWED, () -> assertDoesNotThrow(() -> late.start()));

        sites.assertServesAll();
    }

    @Test
    void sitesThatBothTookOver_areDiverged_andNotGone() throws IOException {
        sites.start(1, 2, Map.of());
        sites.kill("east");
        triad.ok(TAKEOVER);
        sites.kill("west");
        sites.cluster.restartNameServers();
        sites.revive("east");
        triad.await("site takeover east --yes", ExitCode.OK, PROOF);
        sites.revive("west");

        awaitProblem("sites-diverged", "triad site takeover ZONE --accept-loss");
        awaitProblem("no-leader", "triad site takeover ZONE --accept-loss");
        assertNotSaid(FORGET, "is gone", "start the brokers");
        triad.await("doctor", ExitCode.FAILED, "--accept-loss");
        assertNotSaid(FORGET);
        triad.await("node list", ExitCode.FAILED, "refused: sites-diverged");
        assertNotSaid("node recover");
        triad.await(FORGET + " broker-a", ExitCode.FAILED, "has running nodes");

        triad.ok(TAKEOVER + " --accept-loss");
        awaitProblem("superseded", "triad site return east");
        triad.ok("site return east");
        awaitProblem("store-set-aside", "triad store export");
        try (RpcClient rocketMq = RpcClients.create()) {
            heartbeat(rocketMq, consumer("caches", ConsumeType.CONSUME_PASSIVELY, MessageModel.BROADCASTING));
            awaitProblem("consumer-may-skip", "move their offsets back");
        }
    }

    @Test
    void standbyBehindACutRaftLink_hasNoProofInItsPlan_andTakesOverWithTheLoss() throws Exception {
        startStandby();
        sites.cutRaftLink(2);
        sites.cutRaftLink(3);
        sites.send(3);
        sites.sent.subList(5, 8).clear();

        assertEquals(ExitCode.OK, triad.run(TAKEOVER + " --accept-loss"), triad::said);
        assertSaid("does not catch up", "may be lost");
        assertNotSaid("a proof is possible", "proved:");
        sites.assertServesAll();
    }

    @Test
    void standbyThatFallsBehindAfterThePlan_leavesTheServingSiteUnsealed() throws Exception {
        startStandby();
        long started = sites.node(0).broker().status().startMillis();

        ClusterException refusal = assertThrows(
                ClusterException.class,
                () -> sites.takeOver("west", Step.SURVEYED, () -> {
                    assertDoesNotThrow(() -> sites.cutRaftLink(2));
                    assertDoesNotThrow(() -> sites.cutRaftLink(3));
                    sites.send(1);
                }));

        assertTrue(refusal.getMessage().contains("check the Raft link"), refusal::getMessage);
        assertEquals(started, sites.node(0).broker().status().startMillis());
        sites.send(1);
    }

    @Test
    void takeoverOfADestroyedSite_isRecordedAsALoss_andNamesTheConsumersThatMaySkip() throws Exception {
        sites.start(1, 2, Map.of());
        sites.kill("east");
        assertEquals(ExitCode.USAGE, triad.run(TAKEOVER + " --other-site-took-over"));
        triad.ok(TAKEOVER + " --accept-loss --dry-run");
        assertSaid("--other-site-took-over");

        triad.ok(TAKEOVER + " --accept-loss --other-site-took-over");
        assertSaid("may be lost");
        assertNotSaid(PROOF, "proved:");
        assertTrue(TermGap.isBetween(0, sites.node(2).broker().status().term()));

        try (RpcClient rocketMq = RpcClients.create();
                PullConsumer own = PullConsumer.builder("protected")
                        .nameServers(sites.cluster.nameServers())
                        .build()) {
            own.assign(sites.queues());
            Waits.until("a message", () -> !own.poll(Duration.ofMillis(200)).isEmpty());
            heartbeat(
                    rocketMq,
                    consumer("caches", ConsumeType.CONSUME_PASSIVELY, MessageModel.BROADCASTING),
                    consumer("batches", ConsumeType.CONSUME_ACTIVELY, MessageModel.CLUSTERING),
                    consumer("billing", ConsumeType.CONSUME_PASSIVELY, MessageModel.CLUSTERING));
            awaitProblem("consumer-may-skip", "site-takeover.md#accepting-a-loss");
            assertSaid("consumer group caches", "consumer group batches");
            assertNotSaid("consumer group billing", "consumer group protected");

            sites.revive("east");
            triad.await("site return east", ExitCode.OK, "the voters are n0, n1, n2, n3");
            triad.until("the end of the warning", () -> {
                triad.run("status");
                return !triad.said().contains("consumer-may-skip");
            });
        }
    }

    @Test
    void brokerGroupThatIsLeftBehind_isNamed_andNothingIsCalledProved() throws IOException {
        sites.found("broker-a", 4, "east", "east", "west", "west");
        sites.found("broker-b", 1, "east");
        sites.createTopic();

        assertEquals(ExitCode.FAILED, triad.run(TAKEOVER + " --accept-loss"), triad::said);
        assertNotSaid("proved:", "start the zone's nodes");
        assertSaid("left behind: broker-b");
    }

    @Test
    void nodeThatWasAddedMeanwhile_isNamedAtTheReturn_withTheRepair() throws IOException {
        sites.found("broker-a", 4, "east", "east", "west", "west", "west");
        sites.kill("east");
        triad.await(TAKEOVER, ExitCode.OK, PROOF);
        sites.revive("west");
        triad.ok("node add broker-a " + sites.entry(4));
        sites.revive("east");

        triad.ok("site return east");
        assertSaid("zone west has 3 of the 5 voters", "triad node remove broker-a n4");
        awaitProblem("zone-at-risk", "evenly");
        triad.ok("node remove broker-a n4");
        triad.await("status", ExitCode.OK, "Healthy. ");
    }

    @Test
    void mainSiteThatIsRebuiltEmptyBehindTheCut_isAConflict_whoseRemedyKeepsTheSurvivor() throws IOException {
        startStandby();
        sites.kill("east");
        triad.await(TAKEOVER + " --accept-loss", ExitCode.OK, "may be lost");
        sites.kill("west");
        try (TestCluster atMain = new TestCluster(root.resolve("main"))) {
            rebuildEast(atMain.nameServers());
            sites.cluster.group(0).awaitFounding();
            sites.revive("west");
            String both = atMain.nameServers() + ";" + sites.cluster.nameServers();
            triad.until("the conflict at two NameServers", () -> {
                triad.runLocally("status", "-n", both);
                return hasProblem("identity-conflict", "stop n0");
            });
            sites.kill("east");
        }
        for (TestNode node : sites.nodes("east")) {
            node.start("namesrvAddr=" + sites.cluster.nameServers());
        }

        awaitProblem("identity-conflict", "site-takeover.md#a-site-was-rebuilt-too-early");
        assertNotSaid(FORGET, "stop n2", "stop n3");
        triad.await("site takeover east --yes --accept-loss", ExitCode.FAILED, "a second broker group");
        triad.await("site return east", ExitCode.FAILED, "a second broker group");

        sites.kill("east");
        rebuildEast(sites.cluster.nameServers());
        triad.await("site return east", ExitCode.OK, "the voters are n2, n3, and the learners n0, n1");
        sites.awaitHealth();
        sites.assertServesAll();
    }

    @Test
    void nameServerThatHearsOnlyTheStandby_isNamed_inEitherOrder() throws IOException {
        startStandby();
        sites.kill("west");
        try (TestCluster atStandby = new TestCluster(root.resolve("standby"))) {
            String cutOff = atStandby.nameServers();
            for (TestNode node : sites.nodes("west")) {
                node.start("namesrvAddr=" + cutOff);
            }
            String main = sites.cluster.nameServers();
            for (String both : List.of(main + ";" + cutOff, cutOff + ";" + main)) {
                triad.until("the NameServer without a leader", () -> {
                    triad.runLocally("status", "-n", both);
                    return hasProblem("node-unreachable", "repair the link")
                            && triad.said().contains("NameServer " + cutOff + ", which does not hear the leader")
                            && triad.said().contains("4 of 4");
                });
                assertNotSaid("is not running", "no-leader", "refused");
            }
            sites.kill("west");
        }
    }

    @Test
    void newGeneration_electsItsLeader_withoutWaitingForAnElectionTimeout() throws IOException {
        sites.start(1, 2, Map.of());
        sites.cluster.group(0).kill();
        for (TestNode node : sites.nodes("west")) {
            node.start("electionTimeout=60000");
        }

        sites.dieAfter("west", Step.FOLLOWED);

        Waiter.within(Duration.ofSeconds(40))
                .until("a leader", () -> !sites.cluster.group(0).leaderId().isEmpty());
    }

    private void startStandby() throws IOException {
        sites.found("broker-a", 2, "east", "east", "west", "west");
        sites.revive("west");
        triad.ok("node add --learner broker-a " + sites.entry(2) + " " + sites.entry(3));
        sites.createTopic();
        sites.cluster.group(0).awaitApplied();
    }

    private void rebuildEast(String nameServers) throws IOException {
        for (TestNode node : sites.nodes("east")) {
            DirectoryTrees.delete(node.store());
            node.start("namesrvAddr=" + nameServers);
        }
    }

    private static ConsumerData consumer(String group, ConsumeType type, MessageModel model) {
        return new ConsumerData(
                group,
                type,
                model,
                ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET,
                Set.of(SubscriptionData.ofTags(TwoSites.TOPIC, TagExpression.parse("*"), 1)),
                false);
    }

    private void heartbeat(RpcClient client, ConsumerData... consumers) {
        for (TestNode node : sites.cluster.running()) {
            Command request = Command.request(RequestCode.HEART_BEAT)
                    .withBody(new HeartbeatData("rocketmq", List.of(), List.of(consumers)).toJson());
            Command answer =
                    client.invoke(node.address(), request, Waits.TIMEOUT).join();
            assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        }
    }

    private void awaitProblem(String code, String remedy) {
        triad.until(code + " with the remedy " + remedy, () -> {
            triad.run("status");
            return hasProblem(code, remedy);
        });
    }

    private boolean hasProblem(String code, String remedy) {
        return Pattern.compile("(ERROR|Warning) " + code + "\\R  Problem: .*\\R  Remedy: .*" + Pattern.quote(remedy))
                .matcher(triad.said())
                .find();
    }

    private void assertSaid(String... texts) {
        for (String text : texts) {
            assertTrue(triad.said().contains(text), () -> text + " is missing in: " + triad.said());
        }
    }

    private void assertNotSaid(String... texts) {
        for (String text : texts) {
            assertFalse(triad.said().contains(text), () -> text + " is in: " + triad.said());
        }
    }
}
