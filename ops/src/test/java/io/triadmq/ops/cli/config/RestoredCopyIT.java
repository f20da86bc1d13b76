package io.triadmq.ops.cli.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.ops.cli.TriadCli;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restored copy reaches production's NameServer while production is down, and that NameServer has forgotten it. */
@Tag("system")
final class RestoredCopyIT {
    private static final String COPY = "broker-x/n0";

    private TestCluster production;
    private TriadCli atProduction;
    private TestCluster lab;
    private TriadCli atLab;
    private Path backup;

    @BeforeEach
    void backUpAndStopProduction(@TempDir Path root) throws Exception {
        production = new TestCluster(root.resolve("production"));
        atProduction = new TriadCli(production);
        lab = new TestCluster(root.resolve("lab"));
        atLab = new TriadCli(lab);
        backup = root.resolve("backup");
        ProdSteps.configure(production, "broker-a", 1).start();
        ProdSteps.createTopic(atProduction);
        ProdSteps.send(production, 16);
        atProduction.ok("backup create broker-a --to " + backup);
        production.node("broker-a/n0").stop();
        production.restartNameServers();
    }

    @AfterEach
    void stop() {
        lab.close();
        production.close();
    }

    @Test
    void renamedCopy_isInNoRouteOfOtherNameServers_untilItIsPromoted() throws Exception {
        ProdSteps.configure(lab, "broker-x", 1);
        atLab.ok("backup restore " + backup + " --rename -c " + lab.node(COPY).file());
        lab.node(COPY).start();
        ProdSteps.awaitHealthy(atLab);

        lab.node(COPY).restart("namesrvAddr=" + lab.nameServers() + ";" + production.nameServers());
        assertWaitsForPromotion();
        assertEquals(16, ProdSteps.storedMessages(lab));

        lab.node(COPY).restart("namesrvAddr=" + production.nameServers());
        assertWaitsForPromotion();
        atProduction.await("broker promote broker-x", 0, "");
        atProduction.await("status", 0, "broker-x");
        ProdSteps.send(production, 16);
        assertEquals(32, ProdSteps.storedMessages(production));
    }

    @Test
    @Tag("long")
    void renamedCopy_thatStartsAtItsOriginalsNameServer_waitsToo_andCanBeAdded() throws Exception {
        ProdSteps.configure(production, "broker-x", 1);
        atProduction.ok("backup restore " + backup + " --rename -c "
                + production.node(COPY).file());
        production.node(COPY).start();
        assertWaitsForPromotion();

        production.node("broker-a/n0").start();
        atProduction.await("broker add broker-x", 0, "");
        atProduction.await("status", 0, "broker-x");
    }

    @Test
    @Tag("long")
    void restoreThatBecameProduction_movesWithoutACommand() throws Exception {
        TestGroup group = ProdSteps.configure(lab, "broker-a", 1);
        atLab.ok("backup restore " + backup + " -c " + group.node(0).file());
        group.start();
        ProdSteps.awaitHealthy(atLab);

        group.node(0).restart("namesrvAddr=" + production.nameServers());
        atProduction.await("status", 0, "broker-a");
        ProdSteps.send(production, 16);
        assertEquals(32, ProdSteps.storedMessages(production));
    }

    private void assertWaitsForPromotion() throws Exception {
        atProduction.await("status", 1, "triad broker promote broker-x");
        assertNotEquals(0, atProduction.run("topic route " + ProdSteps.TOPIC), atProduction::said);
    }
}
