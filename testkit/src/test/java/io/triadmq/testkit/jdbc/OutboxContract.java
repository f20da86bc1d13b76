package io.triadmq.testkit.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcTransaction;
import io.triadmq.protocol.internal.ExpiryStamp;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.transaction.TransactionFilter;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the outbox mode promises on every database, beyond {@link JdbcContract}. */
abstract class OutboxContract extends OutboxFixture {
    @Test
    void message_keepsAllItsFields() throws Exception {
        List<Message> sent = List.of(
                message("a")
                        .withTag("bezahlt ü😀")
                        .withKeys(List.of("k1", "k2"))
                        .withFlag(-7)
                        .withPriority(3)
                        .putUserProperty("quote\"\\", "{line\n\0'}:😀"),
                new Message(topic, "t\0", "k\0", new byte[] {0, -1}).withShardingKey("nul\0"));
        producer.run(tx -> {
            for (Message message : sent) {
                tx.send(message);
            }
        });

        await("both messages", () -> messages(topic).size() == 2);
        for (Message message : sent) {
            ReceivedMessage received = messages(topic).stream()
                    .filter(each -> each.flag() == message.flag())
                    .findAny()
                    .orElseThrow();
            assertArrayEquals(message.body(), received.body());
            message.properties().forEach((name, value) -> assertEquals(value, received.property(name), name));
        }
    }

    @Test
    void rowThatHasWaitedPastItsTimeToLive_isStoredAsExpired() throws Exception {
        cluster.admin()
                .putTopic(TopicSpec.permission(topic, TopicSpec.READ_WRITE).withAttribute("message.ttl", "10m"));
        long old = System.currentTimeMillis() - Duration.ofMinutes(20).toMillis();
        try (JdbcProducer relay = relay()) {
            insert("key", "own", "created_at", old, "properties", "{\"TRIAD_TTL\": \"30s\"}");
            insert("key", "topic's", "created_at", old);
            insert("key", "longer", "created_at", old, "properties", "{\"TRIAD_TTL\": \"1h\"}");
            insert(
                    "key",
                    "delayed",
                    "created_at",
                    old,
                    "delay_millis",
                    Duration.ofMinutes(15).toMillis());
            insert("bad", "bad", "properties", "{\"TRIAD_TTL\": \"30\"}");
            await("four messages", () -> messages(topic).size() == 4);
            awaitError("bad", "TRIAD_TTL must be a duration");
        }

        Map<String, Long> minutesLeft = new HashMap<>();
        for (ReceivedMessage message : messages(topic)) {
            ExpiryStamp stamp = Objects.requireNonNull(ExpiryStamp.parse(message.property(PropertyName.EXPIRY)));
            long left = stamp.wasExpired() ? 0 : Math.ceilDiv(stamp.expiresAt() - stamp.readAt(), 300_000) * 5;
            minutesLeft.put(new String(message.body(), UTF_8), left);
            assertNull(message.property(PropertyName.WAITED_MILLIS));
        }
        assertEquals(Map.of("own", 0L, "topic's", 0L, "longer", 40L, "delayed", 5L), minutesLeft);
    }

    /** These inserts are format 1. Every later release must send them alike. */
    @Test
    void plainInsert_isSent() throws Exception {
        try (JdbcProducer relay = relay()) {
            insert("key", "a");
            insert(
                    "key",
                    "b",
                    "tag",
                    "paid",
                    "index_keys",
                    "k1 k2",
                    "properties",
                    "{\"region\": \"eu\"}",
                    "flag",
                    5,
                    "priority",
                    0,
                    "message_id",
                    "order-17");
            awaitBodies("a", "b");
        }

        assertTrue(messages(topic).get(0).msgId().matches("[0-9A-F]{32}"));
        ReceivedMessage full = messages(topic).get(1);
        assertEquals(
                List.of("paid", "k1 k2", "eu", 5, "order-17"),
                List.of(full.tag(), full.property("KEYS"), full.property("region"), full.flag(), full.msgId()));
        assertEquals(0, rows());
    }

    @Test
    void rowsWithAnEmptyMessageId_getIdsOfTheirOwn_whichARestoreKeeps() throws Exception {
        for (int i = 0; i < 2; i++) {
            insert("key", "a", "message_id", "", "created_at", 1_000L);
        }
        long first = number("SELECT min(id) FROM triad_outbox WHERE producer_group = ?", topic);
        try (JdbcProducer relay = relay()) {
            awaitBodies("a", "a");
        }
        // Druid's filter cannot parse OVERRIDING.
        try (Connection restore = DriverManager.getConnection(url)) {
            Statements.update(
                    restore,
                    "INSERT INTO triad_outbox (id, producer_group, topic, sharding_key, body, message_id, created_at)"
                            + (url.matches("jdbc:(mysql|mariadb):.*") ? "" : " OVERRIDING SYSTEM VALUE")
                            + " VALUES (?, ?, ?, 'key', ?, '', 1000)",
                    first,
                    topic,
                    topic,
                    new byte[] {'a'});
        }
        try (JdbcProducer relay = relay()) {
            awaitBodies("a", "a", "a");
        }

        List<String> ids = messages(topic).stream().map(ReceivedMessage::msgId).toList();
        assertTrue(ids.get(0).matches("[0-9A-F]{32}"), ids::toString);
        assertNotEquals(ids.get(0), ids.get(1));
        assertEquals(ids.get(0), ids.get(2));
    }

    @Test
    void sendBeforeTheRowLock_keepsTheCommitOrder() throws Exception {
        try (JdbcProducer sender = builder(topic, pool).closeTimeout(TIMEOUT).build();
                Connection connection = begin();
                JdbcTransaction second = sender.join(connection)) {
            second.send(message("second"));
            assertEquals(
                    0,
                    Statements.number(connection, "SELECT count(*) FROM triad_outbox WHERE producer_group = ?", topic));
            sender.run(tx -> {
                tx.send(message("first"));
                increment(tx.connection(), 1);
            });
            second.commit();
        }

        expectDelivered("first", "second");
    }

    @Test
    void openInsert_blocksNoRound_andIsSentAfterItsCommit() throws Exception {
        insert("key", "a");
        try (Connection slow = begin()) {
            insertOn(slow, "slow", "late");
            insert("key", "b");
            try (JdbcProducer relay = relay()) {
                awaitBodies("a", "b");
                slow.commit();
                awaitBodies("a", "b", "late");
            }
        }
    }

    @Test
    @Tag("release")
    void lockedRow_isNotOvertaken() throws Exception {
        insert("key", "a");
        insert("key", "b");
        long first = number("SELECT min(id) FROM triad_outbox WHERE producer_group = ?", topic);
        try (Connection operator = begin()) {
            Statements.number(operator, "SELECT id FROM triad_outbox WHERE id = ? FOR UPDATE", first);
            try (JdbcProducer relay = relay()) {
                TransactionFilter ofTopic = new TransactionFilter(null, topic, null, null);
                await(
                        "both half messages",
                        () -> cluster.admin()
                                        .transactions()
                                        .list(ofTopic, 5)
                                        .messages()
                                        .size()
                                == 2);
                operator.rollback();
                awaitBodies("a", "b");
            }
        }
    }

    @Test
    @Tag("release")
    void openRound_blocksNoInsert() throws Exception {
        insert("key", "a");
        insert("key", "b");
        DataSource inserting = atFirstRound(real -> {
            insert("key", "c");
            real.commit();
        });
        try (JdbcProducer relay = builder(topic, inserting).build()) {
            awaitBodies("a", "b", "c");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void roundWhoseCommitThrows_deliversEachRowOnce(boolean tookEffect) throws Exception {
        insert("key", "a");
        insert("key", "b");
        DataSource unreliable = atFirstRound(real -> {
            if (tookEffect) {
                real.commit();
            }
            throw new SQLException("connection reset", "08006");
        });
        try (JdbcProducer relay = builder(topic, unreliable).build()) {
            await("an empty table", () -> rows() == 0);
            expectDelivered("a", "b");
        }
    }

    @Test
    void badRows_showTheirErrors_andHoldOnlyTheirKeys() throws Exception {
        List<List<Object>> cases = List.of(
                List.of("no spaces", "topic", "no spaces"),
                List.of("retry topic", "topic", "%RETRY%billing"),
                List.of("takes no sends", "topic", "SCHEDULE_TOPIC_XXXX"),
                List.of("has 2000 bytes", "body", new byte[2_000]),
                List.of("control characters", "tag", "a\1b"),
                List.of("JSON object", "properties", "region=eu"),
                List.of("JSON object", "properties", "{} {\"a\": \"b\"}"),
                List.of("JSON object", "properties", "{".repeat(50_000)),
                List.of("JSON object", "properties", "[".repeat(50_000)),
                List.of("is no string", "properties", "{\"a\\u0000\": null}"),
                List.of("is reserved", "properties", "{\"UNIQ_KEY\": \"1\"}"),
                List.of("properties have more", "properties", "x".repeat(300_000)),
                List.of("properties have more", "tag", "x".repeat(32_000)),
                List.of("must not be negative", "priority", -1),
                List.of("must not be negative", "delay_millis", -1L),
                List.of("366 days", "deliver_at", Long.MAX_VALUE),
                List.of("366 days", "delay_millis", Long.MAX_VALUE),
                List.of("at least 1", "delay_level", 0),
                List.of("only one of", "delay_level", 1, "deliver_at", 1L),
                List.of("needs a delay", "message_name", "n"),
                List.of("needs a message_name", "cancels", true),
                List.of("message_id must", "message_id", "a,b"));
        for (int i = 0; i < cases.size(); i++) {
            insert("bad" + i, "bad", cases.get(i).stream().skip(1).toArray());
        }
        insert(null, "bad without a key", "priority", -1);
        insert(null, "good");

        try (JdbcProducer relay = builder(topic, pool).maxMessageBytes(1_000).build()) {
            awaitBodies("good");
            for (int i = 0; i < cases.size(); i++) {
                awaitError("bad" + i, (String) cases.get(i).get(0));
            }
            await("the status", () -> relay.outboxStatus().heldRows() == cases.size() + 1);
            assertTrue(relay.outboxStatus().error().contains("row "), relay.outboxStatus()::toString);
        }
        assertEquals(cases.size() + 1, rows());
    }

    @Test
    @Tag("release")
    void moreHeldRowsThanARound_blockNoOtherKey_andFollowTheRepairInOrder() throws Exception {
        List<String> expected = new ArrayList<>(List.of("other", "repaired"));
        try (Connection connection = begin()) {
            insertOn(connection, "key", "repaired", "priority", -1);
            for (int i = 0; i < 520; i++) {
                expected.add("m" + i);
                insertOn(connection, "key", "m" + i);
                insertOn(connection, "bad" + i, "bad", "priority", -2);
            }
            insertOn(connection, "other", "other");
            connection.commit();
        }
        try (JdbcProducer first = relay();
                JdbcProducer second = relay()) {
            awaitBodies("other");
            update(
                    "UPDATE triad_outbox SET priority = NULL WHERE id = ?",
                    number("SELECT id FROM triad_outbox WHERE priority = -1"));
            second.run(tx -> tx.send(message("last")));
            expected.add("last");
            await("the key's rows", () -> rows() == 520);
            awaitBodies(expected.toArray(String[]::new));
        }
    }

    @Test
    @Tag("release")
    void rowThatOnlyTheBrokerRefuses_isNotOvertaken_untilAnOperatorDeletesIt() throws Exception {
        byte[] tooLarge = new byte[(4 << 20) + 1];
        new Random(1).nextBytes(tooLarge);
        insert("key", "", "body", tooLarge);
        insert("key", "behind");
        insert("other", "other");
        try (JdbcProducer relay = builder(topic, pool).maxMessageBytes(5 << 20).build()) {
            awaitError("key", "code 13");
            awaitBodies("other");
            update(
                    "DELETE FROM triad_outbox WHERE id = ?",
                    number("SELECT min(id) FROM triad_outbox WHERE producer_group = ?", topic));
            awaitBodies("other", "behind");
        }
    }

    @Test
    @Tag("release")
    void delay_countsFromTheInsert_andNamesKeepTheirOrder() throws Exception {
        Duration hour = Duration.ofHours(1);
        insert(null, "overdue", "delay_millis", hour.toMillis());
        long created = number("SELECT created_at FROM triad_outbox WHERE producer_group = ?", topic);
        assertTrue(Math.abs(created - System.currentTimeMillis()) < hour.toMillis() / 2, "created_at is " + created);
        update("UPDATE triad_outbox SET created_at = created_at - ? WHERE producer_group = ?", hour.toMillis(), topic);
        try (JdbcProducer sender = relay()) {
            awaitBodies("overdue");
            sender.run(tx -> {
                tx.send(new Message(topic, "replaced".getBytes(UTF_8))
                        .withName("a")
                        .withDelay(hour));
                tx.send(new Message(topic, "cancelled".getBytes(UTF_8))
                        .withName("b")
                        .withDelay(hour));
                tx.send(new Message(topic, "kept".getBytes(UTF_8)).withName("a").withDelay(hour.plusMinutes(1)));
            });
            sender.run(tx -> tx.cancel(topic, "b"));
            await("an empty table", () -> rows() == 0);
            TransactionFilter ofTopic = new TransactionFilter(null, topic, null, null);
            await(
                    "the commits",
                    () -> cluster.admin()
                            .transactions()
                            .list(ofTopic, 1)
                            .messages()
                            .isEmpty());
        }
        assertEquals(List.of("overdue"), bodies(topic));

        cluster.advanceTime(hour.multipliedBy(2));
        awaitBodies("overdue", "kept");
    }

    @Test
    @Tag("release")
    void rowThatARestoreBringsBack_takesEffectOnce() throws Exception {
        try (JdbcProducer sender = relay();
                Connection connection = begin()) {
            String id;
            try (JdbcTransaction tx = sender.join(connection)) {
                tx.send(message("a"));
                tx.prepare();
                id = Statements.text(connection, "SELECT message_id FROM triad_outbox WHERE producer_group = ?", topic);
                connection.commit();
            }
            awaitBodies("a");
            insert("key", "a", "message_id", id);
            awaitBodies("a", "a");
            sender.once(topic, (message, tx) -> increment(tx.connection(), 1)).consume(messages(topic));
        }

        assertEquals(1, increments());
    }

    @Test
    @Tag("release")
    void rowOfAnUnknownProducerGroup_showsAnError() throws Exception {
        insert("typo", "a", "producer_group", "shpo");
        try (JdbcProducer relay = relay()) {
            awaitError("typo", "no producer of that name");
            update("UPDATE triad_outbox SET producer_group = ? WHERE producer_group = ?", topic, "shpo");
            awaitBodies("a");
        }
    }

    @Test
    @Tag("release")
    void onlyTheOutboxMode_needsTheTable_andCreatesItAgain() throws Exception {
        builder(topic, pool).tablePrefix("own_").outbox(false).build().close();
        JdbcContract.expectError(
                "io/triadmq/client/jdbc/outbox-",
                () -> builder(topic, pool)
                        .tablePrefix("own_")
                        .createTables(false)
                        .build());

        try (JdbcProducer sender = builder(topic, pool).tablePrefix("own_").build()) {
            for (String table : List.of("outbox", "metadata")) {
                update("DROP TABLE own_" + table);
            }
            sender.expectMissingTables();
            sender.run(tx -> tx.send(message("a")));
            awaitBodies("a");
        }
    }

    /** Rows become held and are repaired while three producers write and relay, so both relays work on the same keys. */
    @Test
    @Tag("release")
    void keys_keepTheirOrder_whileTheyAreHeldAndRepaired() throws Exception {
        List<Callable<Boolean>> instances = new ArrayList<>();
        for (int seed = 0; seed < 3; seed++) {
            Random random = new Random(seed);
            instances.add(() -> {
                try (JdbcProducer instance = relay()) {
                    for (int i = 0; i < 60; i++) {
                        int account = 1 + random.nextInt(2);
                        boolean bad = random.nextInt(15) == 0;
                        instance.run(tx -> {
                            String body = account + ":" + increment(tx.connection(), account);
                            if (bad) {
                                insertOn(tx.connection(), "k" + account, body, "priority", -1);
                            } else {
                                tx.send(message(body).withShardingKey("k" + account));
                            }
                        });
                        repairOneHeldRow();
                    }
                    await("an empty table", () -> !repairOneHeldRow() && rows() == 0);
                }
                return true;
            });
        }
        inParallel(instances);

        await("all messages", () -> bodies(topic).size() >= 180);
        for (int account : List.of(1, 2)) {
            long count = number("SELECT version FROM account WHERE id = ?", account);
            assertEquals(
                    LongStream.rangeClosed(1, count)
                            .mapToObj(version -> account + ":" + version)
                            .toList(),
                    bodies(topic).stream()
                            .filter(body -> body.startsWith(account + ":"))
                            .toList());
        }
    }

    private boolean repairOneHeldRow() throws SQLException {
        long id = number("SELECT min(id) FROM triad_outbox WHERE priority = -1 AND held_key > 0");
        if (id > 0) {
            update("UPDATE triad_outbox SET priority = NULL WHERE id = ?", id);
        }
        return id > 0;
    }
}
