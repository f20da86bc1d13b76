package io.triadmq.ops.cli.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.sql.Sql;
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
    private static final String NODE = "broker-a.n0";

    @TempDir
    Path root;

    private String url;

    /** Keeps the in-memory database open. */
    private Connection database;

    private EditableCluster production;
    private EditableCluster lab;
    private String bind;
    private String restore;

    @BeforeEach
    void bindToProductionAndBackUp() throws Exception {
        url = "jdbc:h2:mem:" + root.getFileName() + ";LOCK_TIMEOUT=60000";
        database = DriverManager.getConnection(url);
        production = new EditableCluster(root.resolve("production"));
        lab = new EditableCluster(root.resolve("lab"));
        bind = "outbox bind --url " + url + " --group shop";
        restore = "backup restore " + root.resolve("backup") + " -c ";
        production.start(production.configure("broker-a", 1));
        production.createTopic();
        try (JdbcProducer shop = instanceOf(production)) {
            send(shop);
            awaitMessages(production, 1);
        }
        production.ok("backup create broker-a --to " + root.resolve("backup"));
    }

    @AfterEach
    void stop() throws SQLException {
        lab.close();
        production.close();
        database.close();
    }

    @Test
    void rehearsalCopy_takesNoRow_untilTheCommandHasRun() throws Exception {
        assertEquals(1, lab.run(bind), lab::output);
        assertEquals(1, production.run(bind + "-misspelt"), production::output);
        assertEquals(2, production.run(bind + " --cluster 0"), production::output);
        production.await(bind, 0, "is already bound to cluster");

        lab.configure("broker-x", 1);
        lab.ok(restore + lab.file("broker-x.n0") + " --rename");
        assertNeedsTheCommand(lab, "broker-x.n0");
    }

    @Test
    @Tag("release")
    void restoreAsASeparateCluster_needsTheCommand() throws Exception {
        production.stop(NODE);
        lab.configure("broker-a", 1);
        lab.ok(restore + lab.file(NODE));
        assertNeedsTheCommand(lab, NODE);
    }

    @Test
    @Tag("release")
    void renamedCluster_needsTheCommand() throws Exception {
        production.restart(NODE, "brokerClusterName=Live", "previousClusterName=Prod");
        production.await(bind + " --dry-run", 0, "would move");
        production.stop(NODE);
        assertNeedsTheCommand(production, NODE);
    }

    @Test
    @Tag("release")
    void restoreAtTheSameNameServers_getsTheRowsOfARunningRelay() throws Exception {
        try (JdbcProducer shop = instanceOf(production)) {
            production.stop(NODE);
            send(shop);
            production.edit(NODE, "storePathRootDir=" + root.resolve("new"), "listenPort=" + TestPorts.freePort());
            production.await(restore + production.file(NODE), 0, "");
            production.start(NODE);
            awaitMessages(production, 2);
        }
    }

    @Test
    @Tag("release")
    void replacementAtAnotherSite_getsTheRows() throws Exception {
        production.stop(NODE);
        lab.configure("broker-a", 1);
        lab.ok(restore + lab.file(NODE) + " --replace");
        try (JdbcProducer shop = instanceOf(lab)) {
            send(shop);
            lab.start(NODE);
            awaitMessages(lab, 2);
        }
    }

    @Test
    @Tag("release")
    void clustersThatShareNameServers_allGetRows_unlessOneIsChosen() throws Exception {
        lab.start(lab.configure("broker-b", 1, "brokerClusterName=Other"));
        lab.awaitHealthy();
        lab.await("topic create Invoices --queues 1", 0, "");
        lab.restart("broker-b.n0", "namesrvAddr=" + production.nameServer());
        production.await(bind, 2, "choose with --cluster");
        Matcher id = Pattern.compile("cluster (\\S+) \\(Prod\\)").matcher(production.output());
        assertTrue(id.find(), production::output);

        Sql.update(database, "DELETE FROM triad_metadata WHERE name = 'cluster:shop'");
        try (JdbcProducer shop = instanceOf(production)) {
            production.await(bind + " --cluster any --dry-run", 0, "is already bound to any");
            production.ok(bind + " --cluster " + id.group(1));
            shop.run(tx -> tx.send(new Message("Invoices", new byte[1])));
            send(shop);
            production.until("the bound cluster's row", () -> production.storedMessages() == 2);
            awaitError(shop, "but broker group broker-b belongs to");

            production.ok(bind + " --cluster any");
            awaitMessages(production, 2);
        }
    }

    /** The relay runs before the broker, so it also sees the broker's first moments. */
    private void assertNeedsTheCommand(EditableCluster cluster, String node) throws Exception {
        try (JdbcProducer shop = instanceOf(cluster)) {
            send(shop);
            cluster.start(node);
            cluster.awaitHealthy();
            cluster.await(bind + " --dry-run", 0, " to cluster ");
            awaitError(shop, "triad outbox bind");
            assertEquals(1, shop.countOutboxRows());

            cluster.ok(bind);
            assertTrue(cluster.output().startsWith("moved producer group shop from cluster "), cluster::output);
            awaitMessages(cluster, 2);
        }
    }

    private JdbcProducer instanceOf(EditableCluster cluster) throws SQLException {
        return JdbcProducer.builder("shop", new JdbcUrl(url))
                .nameServers(cluster.nameServer())
                .outbox(true)
                .build();
    }

    private static void send(JdbcProducer shop) throws SQLException {
        shop.run(tx -> tx.send(new Message(EditableCluster.TOPIC, new byte[1]).withShardingKey("key")));
    }

    private void awaitError(JdbcProducer shop, String part) throws Exception {
        production.until(
                "the error " + part,
                () -> String.valueOf(shop.outboxStatus().error()).contains(part));
    }

    private void awaitMessages(EditableCluster cluster, int count) throws Exception {
        cluster.until("an empty outbox", () -> Sql.number(database, "SELECT count(*) FROM triad_outbox") == 0);
        cluster.until(count + " messages", () -> cluster.storedMessages() == count);
    }
}
