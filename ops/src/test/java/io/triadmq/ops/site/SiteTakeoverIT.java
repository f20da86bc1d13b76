package io.triadmq.ops.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestNode;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.ops.cli.TriadCli;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cluster.ClusterException;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.ops.site.SiteTakeover.Step;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.identity.GroupIdentity;
import io.triadmq.protocol.internal.site.SealRequest;
import io.triadmq.protocol.internal.site.SiteCode;
import io.triadmq.protocol.internal.site.SiteState;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.raftlog.TermGap;
import io.triadmq.raftlog.jraft.base.DirectoryTrees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code triad site} against real nodes. The chaos profile {@code two-sites} adds load, cut links and power cuts. */
@Tag("system")
final class SiteTakeoverIT {
    private static final String TAKEOVER = "site takeover west --yes";
    private static final String PROOF = "no acknowledged message is lost";

    private TwoSites sites;
    private TriadCli triad;

    @BeforeEach
    void prepare(@TempDir Path root) throws IOException {
        sites = new TwoSites(root);
        triad = sites.triad;
    }

    @AfterEach
    void stop() {
        sites.close();
    }

    @Test
    void lostSite_losesNoMessageOfALaggingSurvivor_andReturnsWithItsStores() throws IOException {
        sites.start(2, 2, Map.of());
        sites.node(2).stop();
        sites.send(20);
        sites.kill("east");
        sites.revive("west");

        triad.await("status", ExitCode.FAILED, "triad site takeover west --dry-run");
        assertFalse(triad.said().contains("lost messages"), triad::said);
        succeeds("site takeover west --dry-run", "a proof is possible");
        assertFalse(sites.hasSeal());
        succeeds(TAKEOVER, PROOF);
        sites.assertVoters("n2", "n3");
        sites.assertServesAll();
        assertFalse(TermGap.isBetween(0, sites.node(2).broker().status().term()));
        succeeds("audit", "site.follow");

        sites.revive("east");
        triad.await("status", ExitCode.FAILED, "triad site return east");
        refuses("site takeover east --yes --accept-loss", "runs a newer generation");
        GroupIdentity before = sites.node(2).broker().status().identity();
        succeeds(TAKEOVER, "already");
        assertEquals(before, sites.node(2).broker().status().identity());
        succeeds("site return east", "broker-a/n0 enters the new generation with its store");
        succeeds("site return east", "the voters are n0, n1, n2, n3");
        sites.awaitHealth();

        succeeds("site takeover east --yes", PROOF);
        sites.kill("west");
        sites.assertVoters("n0", "n1");
        sites.assertServesAll();
    }

    @Test
    void interruptedTakeover_isCancelledBeforeItsForce_andFinishedAfterIt() throws IOException {
        sites.start(1, 2, Map.of());
        sites.dieAfter("west", Step.SEALED);
        sites.node(3).kill();
        triad.await("status", ExitCode.FAILED, "is sealed for a takeover by zone west");
        refuses("site takeover west --cancel", "may have forced n3");
        refuses("site takeover east --yes", "may have forced n3");
        sites.revive("west");
        triad.await("site takeover west --cancel --dry-run", ExitCode.OK, "n3 would be unsealed");
        succeeds("site takeover west --cancel", "is cancelled");
        sites.assertServesAll();
        sites.awaitHealth();

        sites.dieAfter("west", Step.FORCED);
        refuses("site takeover west --cancel", "stays sealed");
        triad.await(TAKEOVER, ExitCode.OK, PROOF);
        sites.assertVoters("n2", "n3");
        sites.assertServesAll();
    }

    @Test
    void restartInsideTheProcess_keepsChangedSettings_alsoOnASingleVoter() throws IOException {
        sites.start(1, 1, Map.of());
        try (RpcClient rpc = RpcClients.create()) {
            Command change = Command.request(RequestCode.UPDATE_BROKER_CONFIG)
                    .withBody("fileReservedTime=720".getBytes(StandardCharsets.UTF_8));
            assertEquals(
                    ResponseCode.SUCCESS,
                    rpc.invoke(sites.node(1).address(), change, Waits.TIMEOUT)
                            .join()
                            .code());
        }
        sites.kill("east");
        succeeds(TAKEOVER + " --single-voter", PROOF);
        sites.assertServesAll();
        try (RpcClient rpc = RpcClients.create()) {
            Command settings = rpc.invoke(
                            sites.node(1).address(), Command.request(RequestCode.GET_BROKER_CONFIG), Waits.TIMEOUT)
                    .join();
            assertTrue(new String(settings.body(), StandardCharsets.UTF_8).contains("fileReservedTime=720"));
        }
    }

    @Test
    @Tag("release")
    void lateRequests_neitherSealNorForce() throws Exception {
        sites.start(1, 2, Map.of());
        try (RpcClient rpc = RpcClients.create()) {
            SiteClient client = new SiteClient(rpc);
            client.send(
                    SiteSurvey.take(client, sites.cluster.eachNameServer(), SiteSurvey.THOROUGH)
                            .nodes(),
                    node -> Command.request(SiteCode.SEAL)
                            .withBody(new SealRequest(
                                            new SiteState.Run(1, "west", List.of()),
                                            0,
                                            node.state().ticket() - SiteCode.TICKET_LIFE.toNanos())
                                    .toJson()));
            assertTrue(client.failure("").getMessage().contains("came too late"));
        }
        assertFalse(sites.hasSeal());

        ClusterException late = assertThrows(
                ClusterException.class,
                () -> sites.takeOver("west", Step.PROVED, () -> triad.ok("site takeover west --cancel")));
        assertTrue(late.getMessage().contains("voided"), late.getMessage());
        sites.assertVoters("n0", "n1", "n2", "n3");
        sites.assertServesAll();
    }

    @Test
    @Tag("release")
    void voterThatIsDownWipedOrWithoutItsTail_leavesNoProofAndNoSeal() throws Exception {
        sites.start(1, 2, Map.of("flushDiskType", "ASYNC_FLUSH"));
        sites.kill("east");
        TestNode voter = sites.node(3);
        assertThrows(ClusterException.class, () -> sites.takeOver("west", Step.SURVEYED, voter::kill));
        Waits.until("no seal", () -> !sites.hasSeal());
        refuses(TAKEOVER, "n3 does not answer");
        refuses(TAKEOVER + " --accept-loss", "--single-voter");

        Files.writeString(voter.store().resolve("commitlog/unsynced"), "an earlier boot");
        voter.start();
        refuses(TAKEOVER, "n3 may have lost the end of its log");

        voter.kill();
        DirectoryTrees.delete(voter.store());
        voter.start();
        refuses(TAKEOVER, "n3 has lost its store");
        assertFalse(sites.hasSeal());
        sites.revive("east");
        sites.assertServesAll();
    }

    @Test
    @Tag("release")
    void twoSitesThatBothTookOver_stopUntilTheOperatorNamesOne() throws IOException {
        sites.start(1, 2, Map.of());
        sites.kill("east");
        succeeds(TAKEOVER, PROOF);
        sites.send(3);
        sites.kill("west");
        sites.cluster.restartNameServers();
        sites.revive("east");
        triad.await("site takeover east --yes", ExitCode.OK, PROOF);

        sites.revive("west");
        Waits.until("both sites to stop", () -> sites.cluster.running().stream()
                .allMatch(node ->
                        node.broker().status().conditions().stream().anyMatch(ConditionKind.SITES_DIVERGED::matches)));
        refuses(TAKEOVER, "another generation began");
        succeeds(TAKEOVER + " --accept-loss", "may be lost");
        succeeds("site return east", "sets its store aside");
        sites.assertVoters("n0", "n1", "n2", "n3");
        sites.assertServesAll();
        triad.await("status", ExitCode.FAILED, "has set aside a store");
    }

    @Test
    @Tag("release")
    void standby_provesOnlyAPlannedSwitch_andTheFormerSiteReturnsAsLearners() throws IOException {
        sites.start(1, 2, Map.of());
        sites.makeStandby();
        sites.send(5);
        succeeds(TAKEOVER, PROOF);
        succeeds("site return east", "the voters are n2, n3, and the learners n0, n1");
        assertTrue(triad.said().contains("triad site takeover east"), triad::said);
        sites.assertServesAll();

        sites.cluster.group(0).awaitApplied();
        sites.kill("east");
        sites.send(1);
        sites.sent.remove(sites.sent.size() - 1);
        sites.kill("west");
        sites.revive("east");
        triad.await("site takeover east --yes", ExitCode.FAILED, "there is no proof");
        triad.await("site takeover east --yes --accept-loss", ExitCode.OK, "may be lost");
        sites.revive("west");
        succeeds("site return west", "sets its store aside");
        sites.assertVoters("n0", "n1");
        sites.assertServesAll();
    }

    private void succeeds(String line, String text) {
        assertEnds(line, ExitCode.OK, text);
    }

    private void refuses(String line, String text) {
        assertEnds(line, ExitCode.FAILED, text);
    }

    private void assertEnds(String line, int code, String text) {
        assertEquals(code, triad.run(line), triad::said);
        assertTrue(triad.said().contains(text), triad::said);
    }
}
