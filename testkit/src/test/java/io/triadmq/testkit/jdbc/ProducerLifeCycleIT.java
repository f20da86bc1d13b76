package io.triadmq.testkit.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.triadmq.client.Message;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.ConnectedProducer;
import io.triadmq.client.admin.Transactions;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcProducerBuilder;
import io.triadmq.client.jdbc.JdbcTransaction;
import io.triadmq.client.produce.SharedConnections;
import io.triadmq.database.DatabaseServer;
import io.triadmq.protocol.transaction.PendingMessage;
import io.triadmq.protocol.transaction.TransactionFilter;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Producers that live briefly, that are retired, that serve copies of one database, or whose tables are dropped. */
@Tag("release")
class ProducerLifeCycleIT extends JdbcFixture {
    /** No check comes during a test. */
    private static final Duration LATE = Duration.ofHours(1);

    private DatabaseServer server;

    @Override
    String createDatabase(String name) {
        if (server == null) {
            assumeTrue(DatabaseServer.Kind.POSTGRESQL.isInstalled(), "PostgreSQL is not installed");
            server = DatabaseServer.start(DatabaseServer.Kind.POSTGRESQL);
        }
        return server.createDatabase(name);
    }

    @Override
    void stopDatabase() {
        if (server != null) {
            server.close();
        }
    }

    @Test
    void transaction_takesEachMessageAsItIsAtTheSend() throws Exception {
        Message notice = new Message(topic, new byte[1]);
        producer.run(tx -> {
            for (char user : "abc".toCharArray()) {
                notice.body()[0] = (byte) user;
                tx.send(notice.withShardingKey("user-" + user));
            }
        });

        await("three messages", () -> messages(topic).size() == 3);
        assertEquals(
                List.of("user-a a", "user-b b", "user-c c"),
                messages(topic).stream()
                        .map(message -> message.shardingKey() + " " + new String(message.body(), UTF_8))
                        .sorted()
                        .toList());
    }

    @Test
    void shortJob_resolvesWhatEarlierRunsLeft() throws Exception {
        crash(pool, LATE, true, message("committed"));
        crash(pool, LATE, false, message("rolled back"));

        try (JdbcProducer job = job(pool).build()) {
            job.run(tx -> tx.send(message("next run")));
        }

        await("both messages", () -> bodies(topic).size() == 2);
        assertEquals(List.of("committed", "next run"), bodies(topic));
    }

    @Test
    void closingProducer_leavesARunningTransactionOfAnotherProducerAlone() throws Exception {
        try (JdbcProducer running = job(pool).firstCheckAfter(LATE).build();
                Connection connection = begin();
                JdbcTransaction tx = running.join(connection)) {
            tx.send(message("slow"));
            tx.prepare();
            job(pool).build().close();
            connection.commit();
        }

        expectDelivered("slow");
    }

    @Test
    void copiesOfATemplate_getTheirOwnChecks() throws Exception {
        try (HikariDataSource template = pool(createDatabase("tenant"), 3)) {
            job(template).build().close();
        }
        List<AutoCloseable> opened = new ArrayList<>();
        try {
            List<HikariDataSource> tenants = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                server.execute("CREATE DATABASE tenant" + i + " TEMPLATE tenant");
                tenants.add(pool(url.replace("/shop?", "/tenant" + i + "?"), 3));
            }
            opened.addAll(tenants);
            // The first check comes when all tenants run again.
            Message[] messages =
                    IntStream.range(0, 10).mapToObj(i -> message("m" + i)).toArray(Message[]::new);
            List<String> asked = new CopyOnWriteArrayList<>();
            for (HikariDataSource tenant : tenants.subList(1, tenants.size())) {
                opened.add(0, job(watched(tenant, asked)).build());
            }
            JdbcProducer survivor = job(tenants.get(0)).build();
            opened.add(0, survivor);
            survivor.run(tx -> tx.send(message("connected")));
            await("all producers", () -> producersOf(survivor) == tenants.size());
            crash(tenants.get(0), Duration.ofSeconds(3), true, messages);

            await("all messages", () -> bodies(topic).size() == 11);
            assertEquals(List.of(), asked);
        } finally {
            for (AutoCloseable each : opened) {
                each.close();
            }
        }
    }

    private long producersOf(JdbcProducer member) {
        return cluster.admin().producers().stream()
                .filter(each -> each.group().equals(member.producerGroup()))
                .count();
    }

    /** Notes each statement that reads outcomes by their ids. */
    private static DataSource watched(DataSource source, List<String> reads) {
        return intercept(DataSource.class, source, "getConnection", () -> {
            Connection real = source.getConnection();
            return Proxy.newProxyInstance(
                    Connection.class.getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, values) -> {
                        if (values != null && String.valueOf(values[0]).contains("transaction_id IN")) {
                            reads.add(real.getCatalog());
                        }
                        try {
                            return method.invoke(real, values);
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    });
        });
    }

    @Test
    void idleTenants_shareTheirConnectionsToTheCluster_andHoldNoneOfTheirPools() throws Exception {
        SharedConnections shared = new SharedConnections();
        try (HikariDataSource first = pool(createDatabase("first"), 3);
                HikariDataSource second = pool(createDatabase("second"), 3);
                JdbcProducer staying = job(second).sharedConnections(shared).build()) {
            try (JdbcProducer leaving = job(first).sharedConnections(shared).build()) {
                await("both tenants", () -> producersOf(leaving) == 1 && producersOf(staying) == 1);
                assertEquals(
                        1,
                        cluster.admin().producers().stream()
                                .filter(each -> each.group().startsWith(topic + "-db"))
                                .map(ConnectedProducer::clientId)
                                .distinct()
                                .count());
                await("an idle pool", () -> first.getHikariPoolMXBean().getActiveConnections() == 0);
                crash(first, Duration.ofSeconds(1), true, message("first"));
                await("the check of an idle tenant", () -> bodies(topic).size() == 1);
            }

            crash(second, Duration.ofSeconds(1), true, message("second"));
            staying.run(tx -> tx.send(message("third")));
            expectDelivered("first", "second", "third");
        }
    }

    @Test
    void droppedTables_areCreatedAgain() throws Exception {
        try (HikariDataSource own = pool(createDatabase("cleaned"), 4);
                JdbcProducer sender = job(own).build()) {
            sender.run(tx -> tx.send(message("before")));
            await("the first message", () -> bodies(topic).contains("before"));
            dropTables(own);
            // PostgreSQL aborts the transaction that finds the tables missing.
            assertThrows(SQLException.class, () -> sender.run(tx -> tx.send(message("aborted"))));
            sender.run(tx -> tx.send(message("after")));
            await("the second message", () -> bodies(topic).contains("after"));
            dropTables(own);
            sender.expectMissingTables();
            sender.run(tx -> tx.send(message("announced")));
        }

        expectDelivered("before", "after", "announced");
    }

    /** The dropped rows were the only record of the commit, so a missing row proves no rollback. */
    @ParameterizedTest
    @ValueSource(strings = {"triad_outcomes", "triad_outcomes, triad_metadata"})
    void droppedOutcomes_leaveUnresolvedTransactionsOpen(String tables) throws Exception {
        try (HikariDataSource own = pool(createDatabase("dropped" + tables.length()), 6)) {
            String group;
            try (JdbcProducer running =
                    job(own).closeTimeout(Duration.ofSeconds(5)).build()) {
                group = running.producerGroup();
                crash(own, LATE, true, message("committed"));
                try (Connection connection = own.getConnection()) {
                    Statements.update(connection, "DROP TABLE " + tables);
                }
                running.expectMissingTables();
                // It has no key, so it does not wait behind the open transaction.
                running.run(tx -> tx.send(new Message(topic, "after".getBytes(UTF_8))));
                await("the next message", () -> bodies(topic).contains("after"));
            } // A closing producer resolves the transactions that other producers have left open, if it can.

            assertEquals(List.of("after"), bodies(topic));
            Transactions transactions = cluster.admin().transactions();
            List<PendingMessage> open = transactions.list(TransactionFilter.ALL, 100).messages().stream()
                    .filter(message -> message.producerGroup().equals(group))
                    .toList();
            assertEquals(1, open.size());
            transactions.commit(open);
            await("the operator's commit", () -> bodies(topic).contains("committed"));
        }
    }

    private static void dropTables(DataSource source) throws SQLException {
        try (Connection connection = source.getConnection()) {
            Statements.update(
                    connection, "DROP TABLE IF EXISTS triad_metadata, triad_outcomes, triad_consumed, triad_outbox");
        }
    }

    @Test
    void shortJobs_deleteTheirOldRows() throws Exception {
        for (int run = 0; run < 3; run++) {
            try (JdbcProducer job = job(pool).retention(Duration.ofMillis(1)).build()) {
                job.run(tx -> tx.send(message("run")));
            }
        }

        assertEquals(0, number("SELECT COUNT(*) FROM triad_outcomes WHERE producer_group = ?", topic));
    }

    @Test
    void rowsOfARetiredGroup_areDeletedByAnotherGroup_unlessATransactionNeedsThem() throws Exception {
        Duration retention = Duration.ofSeconds(3);
        String needed = topic + "-crashed";
        for (String group : List.of(topic, needed)) {
            try (JdbcProducer retired =
                    builder(group, pool).retention(retention).build()) {
                retired.run(tx -> tx.send(new Message(topic, new byte[1])));
            }
        }
        crash(builder(needed, pool).retention(retention), pool, LATE, true, message("open"));

        await("the clean-up", () -> {
            producer.cleanUp();
            return number("SELECT COUNT(*) FROM triad_outcomes WHERE producer_group = ?", topic) == 0;
        });
        builder(needed, pool).build().close();
        expectDelivered("\0", "\0", "open");
    }

    @Test
    void marksOfARetiredConsumerGroup_stayUntilTheGroupIsDeleted() throws Exception {
        String marks = "SELECT COUNT(*) FROM triad_consumed WHERE scope = ?";
        producer.run(tx -> tx.send(message("order")));
        try (JdbcProducer retired = job(pool).retention(Duration.ofMillis(1)).build();
                PushConsumer consumer = PushConsumer.builder(topic)
                        .nameServers(cluster.nameServers())
                        .startPosition(StartPosition.first())
                        .subscribe(topic, "*")
                        .start(retired.once(topic, (message, tx) -> {}).orderly())) {
            await("the mark", () -> number(marks, topic) == 1);
        }
        producer.cleanUp();
        assertEquals(1, number(marks, topic));

        cluster.admin().consumerGroups().delete(topic, true);
        producer.cleanUp();
        assertEquals(0, number(marks, topic));
    }

    private JdbcProducerBuilder job(DataSource source) {
        return builder(topic, source).closeTimeout(TIMEOUT);
    }

    private void crash(DataSource source, Duration firstCheck, boolean commits, Message... messages)
            throws SQLException {
        crash(job(source), source, firstCheck, commits, messages);
    }

    /** The producer disappears between its half messages and the end of the transaction. */
    private void crash(
            JdbcProducerBuilder builder, DataSource source, Duration firstCheck, boolean commits, Message... messages)
            throws SQLException {
        AtomicBoolean built = new AtomicBoolean();
        DataSource checks = intercept(DataSource.class, source, "getConnection", () -> {
            if (built.get()) {
                throw new SQLException("the process has ended", "08001");
            }
            return source.getConnection();
        });
        try (Connection connection = source.getConnection()) {
            connection.setAutoCommit(false);
            try (JdbcProducer crashing = builder.checkDataSource(checks)
                    .outbox(false) // Its half messages stand for those of a crashed relay.
                    .firstCheckAfter(firstCheck)
                    .closeTimeout(Duration.ofMillis(1))
                    .build()) {
                built.set(true);
                JdbcTransaction transaction = crashing.join(connection);
                for (Message message : messages) {
                    transaction.send(message);
                }
                transaction.prepare();
            }
            if (commits) {
                connection.commit();
            } else {
                connection.rollback();
            }
        }
    }
}
