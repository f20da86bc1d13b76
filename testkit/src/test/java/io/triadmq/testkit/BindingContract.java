package io.triadmq.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.testing.TestPorts;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Instances of several clusters share one database, and the rows reach only the cluster to which they are bound. */
abstract class BindingContract extends BindingFixture {
    private EmbeddedCluster laptop;
    private EmbeddedCluster otherLaptop;

    @BeforeAll
    void startDevelopmentClusters() {
        laptop = EmbeddedCluster.start(1, Map.of());
        otherLaptop = EmbeddedCluster.start(1, Map.of());
    }

    @AfterAll
    void stopDevelopmentClusters() {
        laptop.close();
        otherLaptop.close();
    }

    @BeforeEach
    void createDevelopmentTopics() {
        laptop.createTopic(topic, 1);
        otherLaptop.createTopic(topic, 1);
    }

    @Test
    void strayInstances_takeNoRows_evenWhileNoOtherInstanceRuns() throws Exception {
        try (JdbcProducer first = instanceOf(production)) {
            send(first, "1");
            awaitBodies(production, "1");
        }
        try (JdbcProducer stray = instanceOf(staging);
                JdbcProducer developer = instanceOf(laptop)) {
            String error = sendAndAwaitRefusal(stray, "2");
            assertTrue(
                    error.contains("triad outbox bind --url JDBC_URL --group shop -n '" + staging.nameServers()),
                    error);
            sendAndAwaitRefusal(developer, "3");
            try (JdbcProducer next = instanceOf(production)) {
                send(next, "4");
                awaitBodies(production, "1", "2", "3", "4");
            }
        }
        assertEquals(List.of(), bodies(staging));
        assertEquals(List.of(), bodies(laptop));
    }

    @Test
    void statementInTheError_movesTheNextRow_underRunningRelays() throws Exception {
        try (JdbcProducer old = instanceOf(production)) {
            send(old, "before");
            awaitBodies(production, "before");
            try (JdbcProducer moved = instanceOf(staging)) {
                runStatementIn(awaitError(moved, "UPDATE"));
                send(old, "after");
                awaitBodies(staging, "after");
                awaitError(old, "is bound to");
                await("no error", () -> moved.outboxStatus().error() == null);
            }
        }
        assertEquals(List.of("before"), bodies(production));
    }

    @Test
    @Tag("release")
    void errorOnACopy_countsTheRows_andItsDeleteSparesLaterRowsAndOtherProducerGroups() throws Exception {
        try (JdbcProducer original = instanceOf(production)) {
            send(original, "sent");
            awaitBodies(production, "sent");
        }
        update("INSERT INTO triad_outbox (producer_group, topic, body) VALUES ('other', ?, ?)", topic, new byte[1]);
        insertRow("copied 1");
        insertRow("copied 2");
        update("UPDATE triad_outbox SET created_at = 1000");
        insertRow("own");
        try (JdbcProducer copy = instanceOf(staging)) {
            String error = awaitError(copy, "A move would send 3 waiting rows");
            assertTrue(error.contains(" --dry-run`"), error);
            Matcher delete = Pattern.compile("`(DELETE [^`]+)`").matcher(error);
            assertTrue(delete.find(), error);
            assertThrows(SQLException.class, () -> update(delete.group(1)));
            assertEquals(2, update(delete.group(1).replace("RESTORE_TIME", "2000")));
            assertEquals(1, update("DELETE FROM triad_outbox WHERE producer_group = 'other'"));
            runStatementIn(error);
            awaitBodies(staging, "own");
        }
    }

    @Test
    void developmentBinding_yieldsToARegularCluster() throws Exception {
        try (JdbcProducer developer = instanceOf(laptop)) {
            send(developer, "first");
            awaitBodies(laptop, "first");
            try (JdbcProducer unused = instanceOf(production)) {
                awaitError(developer, "is bound to cluster");
                send(developer, "second");
                awaitBodies(production, "second");
            }
        }
    }

    @Test
    void developmentBinding_yieldsToAnotherDevelopmentCluster_whenItsInstancesHaveClosed() throws Exception {
        JdbcProducer second;
        try (JdbcProducer first = instanceOf(laptop)) {
            send(first, "1");
            awaitBodies(laptop, "1");
            second = instanceOf(otherLaptop);
            awaitError(second, "is bound to development cluster");
            send(second, "2");
            awaitBodies(laptop, "1", "2");
        }
        try (second) {
            // Only the clean close can free the binding, because the heartbeats stay fresh.
            update("UPDATE triad_metadata SET content = content + 3600000 WHERE name LIKE 'beat:%'");
            send(second, "3");
            awaitBodies(otherLaptop, "3");
        }
    }

    @Test
    void developmentCluster_leavesAnUnboundTableAlone_untilAnOlderReleasesHeartbeatExpires() throws Exception {
        builder(production.nameServers()).outbox(false).build().close();
        String heartbeat = "beat:70b0c50123456789:shop";
        update("INSERT INTO triad_metadata VALUES (?, ?)", heartbeat, System.currentTimeMillis() + 3_600_000);
        try (JdbcProducer developer = instanceOf(laptop)) {
            sendAndAwaitRefusal(developer, "row");
            update(
                    "UPDATE triad_metadata SET content = ? WHERE name = ?",
                    System.currentTimeMillis() - 20_000,
                    heartbeat);
            awaitBodies(laptop, "row");
        }
    }

    @Test
    void developmentCluster_leavesAnUnboundTableAlone_whileAnOlderReleaseRestarts() throws Exception {
        builder(production.nameServers()).outbox(false).build().close();
        String heartbeat = "beat:70b0c50123456789:shop";
        update("INSERT INTO triad_metadata VALUES (?, ?)", heartbeat, System.currentTimeMillis() + 3_600_000);
        try (JdbcProducer developer = instanceOf(laptop)) {
            sendAndAwaitRefusal(developer, "1");
            // A refused relay reads the heartbeats between any two measurements.
            update("UPDATE triad_metadata SET content = content + 1 WHERE name = ?", heartbeat);
            sendAndAwaitMeasurements(developer, "2", "3");
            update("UPDATE triad_metadata SET content = 1 WHERE name = ?", heartbeat);
            sendAndAwaitMeasurements(developer, "4", "5");
            try (JdbcProducer upgraded = instanceOf(production)) {
                awaitBodies(production, "1", "2", "3", "4", "5");
            }
        }
    }

    private void sendAndAwaitMeasurements(JdbcProducer refused, String... bodies) throws Exception {
        for (String body : bodies) {
            send(refused, body);
            await("a measurement", () -> refused.outboxStatus().rows() == rows());
            assertTrue(rows() > 0, "the rows were sent");
        }
    }

    @Test
    void developmentCluster_leavesAnUnboundTableAlone_besideAnInstanceWithoutBrokers() throws Exception {
        try (JdbcProducer cutOff = builder("127.0.0.1:" + TestPorts.freePort()).build();
                JdbcProducer developer = instanceOf(laptop)) {
            send(cutOff, "1");
            sendAndAwaitRefusal(developer, "2");
            try (JdbcProducer unused = instanceOf(production)) {
                awaitBodies(production, "1", "2");
            }
        }
    }

    @Test
    void emptiedOrDroppedTables_areBoundAgain() throws Exception {
        String bindings = "SELECT count(*) FROM triad_metadata WHERE name = 'cluster:shop'";
        try (JdbcProducer test = instanceOf(laptop);
                Connection connection = DriverManager.getConnection(url)) {
            send(test, "1");
            awaitBodies(laptop, "1");
            Statements.update(connection, "DELETE FROM triad_metadata");
            send(test, "2");
            awaitBodies(laptop, "1", "2");
            assertEquals(1, number(bindings));

            Statements.update(connection, "DROP TABLE triad_metadata");
            await("a transaction to commit", () -> trySend(test, "3"));
            awaitBodies(laptop, "1", "2", "3");
            assertEquals(1, number(bindings));

            Statements.update(connection, "DROP TABLE triad_outcomes");
            await("a transaction to commit", () -> trySend(test, "4"));
            awaitBodies(laptop, "1", "2", "3", "4");
        }
    }

    @Test
    @Tag("release")
    void relayThatMayNotCreateTables_refillsNone_andGoesOnWhenItsRowsAreRestored() throws Exception {
        instanceOf(production).close();
        try (JdbcProducer relay =
                builder(production.nameServers()).createTables(false).build()) {
            insertRow("1");
            awaitBodies(production, "1");
            update("CREATE TABLE dump AS SELECT * FROM triad_metadata");
            update("DELETE FROM triad_metadata");
            insertRow("2");
            awaitError(relay, "triad_metadata was emptied");
            relay.cleanUp();
            assertEquals(0, number("SELECT count(*) FROM triad_metadata"));
            assertEquals(1, rows());

            update("INSERT INTO triad_metadata SELECT * FROM dump");
            awaitBodies(production, "1", "2");
        }
    }

    @Test
    @Tag("release")
    void applicationThatMayNotCreateTables_refillsThemForItsNextTransaction() throws Exception {
        instanceOf(laptop).close();
        try (JdbcProducer test =
                builder(laptop.nameServers()).createTables(false).build()) {
            update("DELETE FROM triad_metadata");
            awaitError(test, "triad_metadata was emptied");
            send(test, "1");
            awaitBodies(laptop, "1");

            update("DELETE FROM triad_metadata");
            send(test, "2");
            awaitBodies(laptop, "1", "2");
        }
    }

    private void insertRow(String body) throws SQLException {
        update(
                "INSERT INTO triad_outbox (producer_group, topic, body) VALUES ('shop', ?, ?)",
                topic,
                body.getBytes(UTF_8));
    }

    private boolean trySend(JdbcProducer producer, String body) {
        try {
            send(producer, body);
            return true;
        } catch (SQLException tableIsMissing) {
            return false;
        }
    }

    @Test
    void strayInstance_deletesNoOutcomesOrMarks() throws Exception {
        for (EmbeddedCluster cluster : List.of(production, staging)) {
            cluster.admin().consumerGroups().put(GroupSpec.of("billing"));
            cluster.admin().setOffsets("billing", Map.of(new MessageQueue(topic, "broker-a", 0), 0L));
        }
        try (JdbcProducer bound = instanceOf(production)) {
            send(bound, "1");
            awaitBodies(production, "1");
            update("INSERT INTO triad_outcomes VALUES ('shop', '0000000000001', 'COMMIT', 1, 1)");
            update("INSERT INTO triad_consumed VALUES ('billing', 'old', 1)");
            try (JdbcProducer stray = instanceOf(staging)) {
                var unused = stray.dedupStore("billing");
                assertEquals(0, stray.cleanUp());
            }
            var unused = bound.dedupStore("billing");
            assertEquals(2, bound.cleanUp());
        }
    }
}
