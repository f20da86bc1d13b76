package io.triadmq.testkit.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.zaxxer.hikari.HikariDataSource;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.database.DatabaseServer;
import io.triadmq.database.PgBouncer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs behind PgBouncer if that is installed. */
@Tag("system")
final class OutboxOnPostgresIT extends OutboxServerContract {
    private PgBouncer bouncer;

    OutboxOnPostgresIT() {
        super(DatabaseServer.Kind.POSTGRESQL);
    }

    @Override
    String createDatabase(String name) {
        String direct = super.createDatabase(name);
        if (!PgBouncer.isInstalled()) {
            return direct;
        }
        if (bouncer == null) {
            bouncer = PgBouncer.start(server);
        }
        return bouncer.inFrontOf(direct);
    }

    @Override
    void stopDatabase() {
        try (PgBouncer pooler = bouncer) {
            super.stopDatabase();
        }
    }

    @Test
    void sequenceWithACache_isRefused() throws Exception {
        builder(topic, pool).tablePrefix("cached_").build().close();
        try (Connection connection = DriverManager.getConnection(url)) {
            Statements.execute(connection, "ALTER TABLE cached_outbox ALTER id SET CACHE 20");
        }

        JdbcContract.expectError(
                "SET CACHE 1", () -> builder(topic, pool).tablePrefix("cached_").build());
    }

    @Test
    void rowsThatAreInsertedBeforeTheLock_followTheCommits_alsoInATableOfAnOlderRelease() throws Exception {
        insertBeforeTheLock("c1", "c2");
        try (JdbcProducer relay = relay()) {
            awaitBodies("c1", "c2");
        }

        try (Connection connection = DriverManager.getConnection(url)) {
            Statements.execute(connection, "DROP FUNCTION triad_outbox_order CASCADE");
        }
        relay().close();
        insertBeforeTheLock("c3", "c4");
        try (JdbcProducer relay = relay()) {
            awaitBodies("c1", "c2", "c3", "c4");
        }
    }

    private void insertBeforeTheLock(String committedFirst, String committedSecond) throws Exception {
        try (Connection first = begin();
                Connection second = begin()) {
            insertOn(second, "key", committedSecond);
            insertOn(first, "key", committedFirst);
            increment(first, 1);
            first.commit();
            increment(second, 1);
            second.commit();
        }
    }

    @Test
    void runInATenantsSchema_withACopyOfTheTables_fails() throws Exception {
        expectDelivered();
        try (Connection connection = DriverManager.getConnection(url)) {
            Statements.execute(connection, "CREATE SCHEMA tenant");
            for (String table : List.of("triad_outbox", "triad_outcomes", "triad_metadata")) {
                Statements.execute(connection, "CREATE TABLE tenant." + table + " (LIKE " + table + " INCLUDING ALL)");
            }
            Statements.execute(connection, "INSERT INTO tenant.triad_metadata SELECT * FROM triad_metadata");
        }

        JdbcContract.expectError(
                "another database",
                () -> producer.run(tx -> {
                    Statements.text(tx.connection(), "SELECT set_config('search_path', 'tenant', true)");
                    tx.send(message("a"));
                }));
        assertEquals(0, number("SELECT count(*) FROM tenant.triad_outbox"));
    }

    @Test
    void run_commitsDurably_alsoIntoATableThatItHasChecked() throws Exception {
        Thread application = Thread.currentThread();
        List<String> settings = new ArrayList<>();
        DataSource watched = intercept(DataSource.class, pool, "getConnection", () -> {
            Connection real = pool.getConnection();
            return intercept(Connection.class, real, "commit", () -> {
                if (Thread.currentThread().equals(application)) {
                    settings.add(Statements.text(real, "SELECT current_setting('synchronous_commit')"));
                }
                real.commit();
                return null;
            });
        });
        try (JdbcProducer sender = builder(topic, watched).build()) {
            settings.clear();
            for (String setting : List.of("on", "off", "off")) {
                sender.run(tx -> {
                    Statements.text(tx.connection(), "SELECT set_config('synchronous_commit', ?, true)", setting);
                    tx.send(message(setting));
                });
            }
            assertEquals(List.of("on", "on", "on"), settings);
        }
    }

    @Test
    void rowLevelSecurity_makesTheCountsUnknown_unlessThePoliciesAllowEveryRow() throws Exception {
        String direct = server.createDatabase("row_security");
        try (Connection admin = DriverManager.getConnection(direct)) {
            Statements.execute(admin, "CREATE ROLE application");
            Statements.execute(admin, "GRANT ALL ON SCHEMA public TO application");
            try (HikariDataSource restricted = pool(direct + "&options=-c%20role%3Dapplication", 5);
                    JdbcProducer relay = builder(topic, restricted).build()) {
                Statements.execute(
                        admin, "ALTER TABLE triad_outbox ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY");
                Statements.execute(admin, "CREATE POLICY tenant ON triad_outbox USING (sharding_key = 'visible')");
                insertOn(admin, "hidden", "a");
                insertOn(admin, "visible", "b");

                awaitStatus(relay, "row-level security");
                assertFalse(relay.outboxStatus().isKnown());
                awaitBodies("b");

                Statements.execute(admin, "CREATE POLICY triad_relay ON triad_outbox TO application USING (true)");
                awaitBodies("b", "a");
                awaitHealthy(relay);

                Statements.execute(admin, "CREATE POLICY kept ON triad_outbox AS RESTRICTIVE FOR DELETE USING (false)");
                awaitStatus(relay, "row-level security");
            }
        }
    }

    @Test
    void run_underARoleThatMayOnlyInsertRows_sends() throws Exception {
        try (JdbcProducer sender = builder(topic, pool).tablePrefix("roles_").build();
                Connection owner = DriverManager.getConnection(url)) {
            Statements.execute(owner, "CREATE ROLE web");
            Statements.execute(owner, "GRANT SELECT ON roles_metadata TO web");
            Statements.execute(owner, "GRANT INSERT ON roles_outbox TO web");
            Statements.execute(owner, "ALTER TABLE roles_outbox ENABLE ROW LEVEL SECURITY");
            Statements.execute(owner, "CREATE POLICY writers ON roles_outbox FOR INSERT WITH CHECK (true)");

            sender.run(tx -> {
                Statements.text(tx.connection(), "SELECT set_config('role', 'web', true)");
                tx.send(message("a"));
            });
            awaitBodies("a");
        }
    }

    @Test
    void keyThatIsNotUtf8_holdsOnlyItsRow() throws Exception {
        server.execute("CREATE DATABASE ascii ENCODING 'SQL_ASCII' LOCALE 'C' TEMPLATE template0");
        try (HikariDataSource ascii = pool(server.url().replace("/postgres?", "/ascii?"), 5);
                JdbcProducer relay = builder(topic, ascii).build();
                Connection connection = ascii.getConnection()) {
            Statements.update(
                    connection,
                    "INSERT INTO triad_outbox (producer_group, topic, sharding_key, body) VALUES (?, ?, E'caf\\xe9', 'bad')",
                    topic,
                    topic);
            insertOn(connection, "订单", "good");

            awaitBodies("good");
            assertEquals("订单", messages(topic).get(0).property("__SHARDINGKEY"));
            awaitStatus(relay, "sharding_key is not valid UTF-8");
        }
    }

    @Test
    void sequenceThatRestartsBelowWaitingRows_reordersNoKey() throws Exception {
        long next = number("SELECT nextval('triad_outbox_id_seq')");
        number("SELECT setval('triad_outbox_id_seq', ?)", next + 100_000);
        List<String> expected = new ArrayList<>();
        try (Connection connection = begin()) {
            for (int i = 0; i < 520; i++) {
                expected.add("old" + i);
                insertOn(connection, "key", "old" + i, "created_at", i);
            }
            connection.commit();
        }
        number("SELECT setval('triad_outbox_id_seq', ?)", next);
        insert("key", "new");
        expected.add("new");

        try (JdbcProducer relay = relay()) {
            awaitBodies(expected.toArray(String[]::new));
        }
    }

    @Test
    void clockThatStepsBack_isNoRestartOfTheSequence() throws Exception {
        insert("key", "a");
        insert("key", "b", "created_at", 1);
        try (JdbcProducer relay = relay()) {
            awaitBodies("a", "b");
        }
        assertEquals(0, rows());
    }

    /** The planner takes the table for empty, and an old snapshot keeps the deleted rows. */
    @Test
    @Tag("release")
    void drainingUnderAnOldSnapshot_neverScansTheTable() throws Exception {
        String direct = server.createDatabase("dead_rows");
        String statistics = " FROM pg_stat_user_tables WHERE relname = 'triad_outbox'";
        try (Connection observer = DriverManager.getConnection(direct);
                Connection old = DriverManager.getConnection(direct)) {
            try (HikariDataSource own = pool(direct, 4);
                    JdbcProducer relay = builder(topic, own).build()) {
                Statements.execute(observer, "VACUUM ANALYZE triad_outbox");
                old.setAutoCommit(false);
                old.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
                Statements.number(old, "SELECT 1");
                Statements.update(
                        observer,
                        "INSERT INTO triad_outbox (producer_group, topic, body) SELECT ?, ?, 'x' FROM generate_series(1, 3000)",
                        topic,
                        topic);
                await("the deletions", () -> Statements.number(observer, "SELECT n_tup_del" + statistics) >= 3_000);
            }
            assertEquals(0, Statements.number(observer, "SELECT seq_tup_read" + statistics));
        }
    }
}
