package io.triadmq.testkit.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.OutboxStatus;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** After one mistake, no row is lost or reordered, and the status shows each waiting row's age and cause. */
abstract class OutboxMistakesContract extends OutboxContract {
    private static final String WRONG_TOPIC = "wrong topic";
    private static final String NO_BROKERS = "127.0.0.1:1";

    @Test
    void runOnARoutedDatabase_withTablesOfItsOwn_fails() throws Exception {
        Thread application = Thread.currentThread();
        AtomicBoolean routed = new AtomicBoolean();
        try (HikariDataSource tenant = pool(createDatabase("routed"), 4)) {
            builder(topic, tenant).build().close();
            DataSource router = intercept(
                    DataSource.class,
                    pool,
                    "getConnection",
                    () -> routed.get() && Thread.currentThread().equals(application)
                            ? tenant.getConnection()
                            : pool.getConnection());
            try (JdbcProducer sender = builder(topic, router).build();
                    Connection observer = tenant.getConnection()) {
                sender.run(tx -> tx.send(message("not routed")));
                routed.set(true);
                for (List<String> bodies : List.of(List.of("a"), List.of("a", "b"))) {
                    JdbcContract.expectError(
                            "another database",
                            () -> sender.run(tx -> {
                                for (String body : bodies) {
                                    tx.send(message(body));
                                }
                            }));
                }
                assertEquals(0, Statements.number(observer, "SELECT count(*) FROM triad_outbox"));
            }
        }
    }

    @Test
    void heldRowsWithACorrectedTopic_areNotOvertaken() throws Exception {
        insert("key", "a", "topic", WRONG_TOPIC);
        insert("key", "b", "topic", WRONG_TOPIC);
        try (JdbcProducer relay = relay()) {
            awaitError("key", WRONG_TOPIC);
            relay.run(tx -> {
                Statements.update(
                        tx.connection(), "UPDATE triad_outbox SET topic = ? WHERE topic = ?", topic, WRONG_TOPIC);
                tx.send(message("c"));
            });
            awaitBodies("a", "b", "c");
        }
    }

    /** Follows "Correcting a topic or a key" in the manual, with more held rows than a round checks by itself. */
    @Test
    @Tag("release")
    void repairOfTheManual_keepsTheOrder_whileTheCorrectedWriterInserts() throws Exception {
        int keys = 20;
        try (Connection connection = begin()) {
            for (int i = 0; i < 1_000; i++) {
                insertOn(connection, "bad" + i, "bad", "priority", -1);
            }
            for (int key = 0; key < keys; key++) {
                insertOn(connection, "k" + key, "old" + key, "topic", WRONG_TOPIC);
            }
            connection.commit();
        }
        try (JdbcProducer first = relay();
                JdbcProducer second = relay();
                Connection operator = begin()) {
            awaitError("k" + (keys - 1), WRONG_TOPIC);
            pauseRelays(operator);
            for (int key = 0; key < keys; key++) {
                insert("k" + key, "new" + key);
            }
            Statements.update(
                    operator,
                    "UPDATE triad_outbox SET topic = ?, held_key = 0, last_error = NULL WHERE producer_group = ? AND topic IN (?, ?)",
                    topic,
                    topic,
                    topic,
                    WRONG_TOPIC);
            operator.commit();
            await("all messages", () -> bodies(topic).size() == 2 * keys);
        }

        List<String> bodies = bodies(topic);
        for (int key = 0; key < keys; key++) {
            assertTrue(bodies.indexOf("old" + key) < bodies.indexOf("new" + key), bodies::toString);
        }
    }

    private void pauseRelays(Connection operator) throws SQLException {
        Statements.update(
                operator,
                "UPDATE triad_metadata SET content = content + 1 WHERE name IN (?, ?)",
                "outbox:" + topic,
                "outbox-held:" + topic);
    }

    @Test
    void countThatTimesOut_stopsNoRow_andDoesNotReadAsZero() throws Exception {
        AtomicBoolean slow = new AtomicBoolean(true);
        DataSource timingOut = beforeStatements(sql -> {
            if (slow.get() && sql.contains("count(") && sql.contains("triad_outbox")) {
                throw new SQLException("canceling statement due to statement timeout", "57014");
            }
        });
        insert("key", "a", "priority", -1);
        try (JdbcProducer relay = builder(topic, timingOut).build()) {
            awaitError("key", "negative");
            update("UPDATE triad_outbox SET priority = NULL WHERE producer_group = ?", topic);
            awaitBodies("a");

            OutboxStatus status = relay.outboxStatus();
            assertFalse(status.isKnown() || status.oldestAge().isZero(), status::toString);
            assertTrue(status.error().contains("statement timeout"), status::toString);
            slow.set(false);
            awaitHealthy(relay);
        }
    }

    @Test
    void countsOfALargeTable_stopAtTheCap_andTheAgeIsOfTheOldestHeldRow() throws Exception {
        insert("key", "oldest", "held_key", Long.MAX_VALUE, "last_error", "its cause", "created_at", anHourAgo());
        while (rows() <= OutboxStatus.MAX_COUNT) {
            update(
                    "INSERT INTO triad_outbox (producer_group, topic, body, held_key)"
                            + " SELECT producer_group, topic, body, 1 FROM triad_outbox WHERE producer_group = ?",
                    topic);
        }

        try (JdbcProducer relay = builder(topic, pool)
                .nameServers(NO_BROKERS)
                .closeTimeout(Duration.ofMillis(1))
                .build()) {
            OutboxStatus status = relay.outboxStatus();
            assertEquals(
                    List.of(OutboxStatus.MAX_COUNT, OutboxStatus.MAX_COUNT), List.of(status.rows(), status.heldRows()));
            assertTrue(status.isCapped() && status.error().contains("its cause"), status::toString);
            assertShowsAnOldRow(relay);
            assertEquals(rows(), relay.countOutboxRows());
        }
    }

    @Test
    void defaultMode_showsTheRowsThatItDoesNotSend() throws Exception {
        insert("key", "a", "created_at", anHourAgo());
        try (JdbcProducer direct = builder(topic, pool).outbox(false).build();
                JdbcProducer withoutTable =
                        builder(topic, pool).outbox(false).tablePrefix("plain_").build()) {
            awaitStatus(direct, "this producer is not in outbox mode");
            assertShowsAnOldRow(direct);
            assertNull(direct.outboxStatus());
            assertNull(withoutTable.outboxTableStatus());
        }
    }

    @Test
    @Tag("release")
    void rowsOfAFormerName_showInBothModes_butThoseOfALiveRelayDoNot() throws Exception {
        relay().close();
        try (JdbcProducer neighbour = builder("neighbour", pool).build();
                JdbcProducer renamed = builder("renamed", pool).build();
                JdbcProducer direct = builder("direct", pool).outbox(false).build()) {
            insert("key", "held", "producer_group", "neighbour", "priority", -1, "created_at", 1);
            insert("key", "a", "created_at", anHourAgo());
            for (JdbcProducer instance : List.of(renamed, direct)) {
                awaitStatus(instance, "'" + topic + "', but no producer of that name runs");
                assertShowsAnOldRow(instance);
            }

            relay().close();
            awaitBodies("a");
            awaitHealthy(renamed);
        } finally {
            update("DELETE FROM triad_outbox WHERE producer_group = ?", "neighbour");
        }
    }

    @Test
    @Tag("release")
    void strayInstanceOfAFormerName_hidesNoRow() throws Exception {
        try (JdbcProducer stray = builder(topic, pool).nameServers(NO_BROKERS).build();
                JdbcProducer renamed = builder("renamed", pool).build()) {
            insert("key", "a", "created_at", anHourAgo());
            awaitStatus(renamed, "'" + topic + "', but its relays do not send them");
            assertShowsAnOldRow(renamed);
        }
    }

    @Test
    @Tag("release")
    void turnThatStaysTaken_isReported() throws Exception {
        try (JdbcProducer relay = relay();
                Connection frozen = begin()) {
            pauseRelays(frozen);
            insert("key", "a", "created_at", anHourAgo());
            awaitStatus(relay, "turn stays taken");
            assertShowsAnOldRow(relay);

            frozen.rollback();
            awaitBodies("a");
            awaitHealthy(relay);
        }
    }

    @Test
    void roundsOfManySizes_shareFewStatementTexts() throws Exception {
        Set<String> texts = ConcurrentHashMap.newKeySet();
        try (JdbcProducer sender = builder(topic, beforeStatements(texts::add)).build()) {
            for (int size : List.of(5, 6, 7, 8)) {
                sender.run(tx -> {
                    for (int i = 0; i < size; i++) {
                        tx.send(message("a"));
                    }
                });
                await("the round", () -> rows() == 0);
            }
        }
        assertEquals(
                1, texts.stream().filter(text -> text.contains("small_body")).count());
    }

    private static long anHourAgo() {
        return System.currentTimeMillis() - Duration.ofHours(1).toMillis();
    }

    private static void assertShowsAnOldRow(JdbcProducer instance) {
        OutboxStatus status = instance.outboxTableStatus();
        assertEquals(1, status.oldestAge().plusMinutes(1).toHours(), status::toString);
    }

    static void awaitHealthy(JdbcProducer instance) throws Exception {
        await(
                "a healthy status",
                () -> new OutboxStatus(0, 0, Duration.ZERO, null).equals(instance.outboxTableStatus()));
    }
}
