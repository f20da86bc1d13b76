package io.triadmq.ops.cli.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.client.Message;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.ops.cli.TriadCli;
import io.triadmq.ops.jdbc.JdbcUrl;
import io.triadmq.testing.TestPorts;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shows which restores and renames keep an outbox's cluster, and moves the rows with {@code triad outbox bind} after the others. */
@Tag("system")
final class OutboxBindIT {
    private static final String NODE = "broker-a/n0";

    @TempDir
    Path root;

    private String url;

    /** Keeps the in-memory database open. */
    private Connection database;

    private TestCluster production;
    private TriadCli atProduction;
    private TestCluster lab;
    private TriadCli atLab;
    private String bind;
    private String restore;

    @BeforeEach
    void bindToProductionAndBackUp() throws Exception {
        url = "jdbc:h2:mem:" + root.getFileName() + ";LOCK_TIMEOUT=60000";
        database = DriverManager.getConnection(url);
        production = new TestCluster(root.resolve("production"));
        atProduction = new TriadCli(production);
        lab = new TestCluster(root.resolve("lab"));
        atLab = new TriadCli(lab);
        bind = "outbox bind --url " + url + " --group shop";
        restore = "backup restore " + root.resolve("backup") + " -c ";
        ProdSteps.configure(production, "broker-a", 1).start();
        ProdSteps.createTopic(atProduction);
        try (JdbcProducer shop = instanceOf(production)) {
            send(shop);
            awaitMessages(production, 1);
        }
        atProduction.ok("backup create broker-a --to " + root.resolve("backup"));
    }

    @AfterEach
    void stop() throws SQLException {
        lab.close();
        production.close();
        database.close();
    }

    @Test
    void rehearsalCopy_takesNoRow_untilTheCommandHasRun() throws Exception {
        assertEquals(1, atLab.run(bind), atLab::said);
        assertEquals(1, atProduction.run(bind + "-misspelt"), atProduction::said);
        assertEquals(2, atProduction.run(bind + " --cluster 0"), atProduction::said);
        atProduction.await(bind, 0, "is already bound to cluster");

        ProdSteps.configure(lab, "broker-x", 1);
        atLab.ok(restore + lab.node("broker-x/n0").file() + " --rename");
        assertNeedsTheCommand(atLab, "broker-x/n0");
    }

    @Test
    @Tag("release")
    void restoreAsASeparateCluster_needsTheCommand() throws Exception {
        production.node(NODE).stop();
        ProdSteps.configure(lab, "broker-a", 1);
        atLab.ok(restore + lab.node(NODE).file());
        assertNeedsTheCommand(atLab, NODE);
    }

    @Test
    @Tag("release")
    void renamedCluster_needsTheCommand() throws Exception {
        production.node(NODE).restart("brokerClusterName=Live", "previousClusterName=Prod");
        atProduction.await(bind + " --dry-run", 0, "would move");
        production.node(NODE).stop();
        assertNeedsTheCommand(atProduction, NODE);
    }

    @Test
    @Tag("release")
    void restoreAtTheSameNameServers_getsTheRowsOfARunningRelay() throws Exception {
        try (JdbcProducer shop = instanceOf(production)) {
            production.node(NODE).stop();
            send(shop);
            production.node(NODE).file("storePathRootDir=" + root.resolve("new"), "listenPort=" + TestPorts.ownPort());
            atProduction.await(restore + production.node(NODE).file(), 0, "");
            production.node(NODE).start();
            awaitMessages(production, 2);
        }
    }

    @Test
    @Tag("release")
    void replacementAtAnotherSite_getsTheRows() throws Exception {
        production.node(NODE).stop();
        ProdSteps.configure(lab, "broker-a", 1);
        atLab.ok(restore + lab.node(NODE).file() + " --replace");
        try (JdbcProducer shop = instanceOf(lab)) {
            send(shop);
            lab.node(NODE).start();
            awaitMessages(lab, 2);
        }
    }

    @Test
    @Tag("release")
    void clustersThatShareNameServers_allGetRows_unlessOneIsChosen() throws Exception {
        ProdSteps.configure(lab, "broker-b", 1, "brokerClusterName=Other").start();
        ProdSteps.awaitHealthy(atLab);
        atLab.await("topic create Invoices --queues 1", 0, "");
        lab.node("broker-b/n0").restart("namesrvAddr=" + production.nameServers());
        atProduction.await(bind, 2, "choose with --cluster");
        Matcher id = Pattern.compile("cluster (\\S+) \\(Prod\\)").matcher(atProduction.said());
        assertTrue(id.find(), atProduction::said);

        Statements.update(database, "DELETE FROM triad_metadata WHERE name = 'cluster:shop'");
        try (JdbcProducer shop = instanceOf(production)) {
            atProduction.await(bind + " --cluster any --dry-run", 0, "is already bound to any");
            atProduction.ok(bind + " --cluster " + id.group(1));
            shop.run(tx -> tx.send(new Message("Invoices", new byte[1])));
            send(shop);
            atProduction.until("the bound cluster's row", () -> ProdSteps.storedMessages(production) == 2);
            awaitError(shop, "but broker group broker-b belongs to");

            atProduction.ok(bind + " --cluster any");
            awaitMessages(production, 2);
        }
    }

    /** The relay runs before the broker, so it also sees the broker's first moments. */
    private void assertNeedsTheCommand(TriadCli triad, String node) throws Exception {
        TestCluster cluster = triad.cluster();
        try (JdbcProducer shop = instanceOf(cluster)) {
            send(shop);
            cluster.node(node).start();
            ProdSteps.awaitHealthy(triad);
            triad.await(bind + " --dry-run", 0, " to cluster ");
            awaitError(shop, "triad outbox bind");
            assertEquals(1, shop.countOutboxRows());

            triad.ok(bind);
            assertTrue(triad.said().startsWith("moved producer group shop from cluster "), triad::said);
            awaitMessages(cluster, 2);
        }
    }

    private JdbcProducer instanceOf(TestCluster cluster) throws SQLException {
        return JdbcProducer.builder("shop", new JdbcUrl(url))
                .nameServers(cluster.nameServers())
                .outbox(true)
                .build();
    }

    private static void send(JdbcProducer shop) throws SQLException {
        shop.run(tx -> tx.send(new Message(ProdSteps.TOPIC, new byte[1]).withShardingKey("key")));
    }

    private void awaitError(JdbcProducer shop, String part) throws Exception {
        atProduction.until(
                "the error " + part,
                () -> String.valueOf(shop.outboxStatus().error()).contains(part));
    }

    private void awaitMessages(TestCluster cluster, int count) throws Exception {
        Waits.until("an empty outbox", () -> Statements.number(database, "SELECT count(*) FROM triad_outbox") == 0);
        Waits.until(count + " messages", () -> ProdSteps.storedMessages(cluster) == count);
    }
}
