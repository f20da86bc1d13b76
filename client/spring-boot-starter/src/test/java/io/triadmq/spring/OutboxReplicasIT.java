package io.triadmq.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.client.Message;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcTransaction;
import io.triadmq.database.DatabaseServer;
import io.triadmq.database.DatabaseServer.Kind;
import io.triadmq.database.ReplicatedDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A router with a replica among its targets. The application's user has only SELECT, INSERT, UPDATE and DELETE. */
@Tag("release")
final class OutboxReplicasIT extends OutboxApplications {
    @ParameterizedTest
    @EnumSource
    void replica_isLeftAlone_untilItIsPromoted(Kind kind) throws Exception {
        try (ReplicatedDatabase servers = replicated(kind)) {
            DataSource primary = asApplication(servers.primary());
            DataSource replica = asApplication(servers.replica());
            DataSource router = new LazyConnectionDataSourceProxy(router(primary, replica));
            try (var context = migratedApplication(router, /* outbox= */ false)) {
                assertLeftAlone(context, servers);
            }
            try (var context = migratedApplication(router, /* outbox= */ true)) {
                sendInTransaction(context, "order");
                TransactionTemplate reading =
                        new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
                reading.setReadOnly(true);
                reading.setPropagationBehavior(TransactionTemplate.PROPAGATION_SUPPORTS);
                reading.executeWithoutResult(status -> {
                    new JdbcTemplate(router).execute("SELECT 1");
                    send(context, "while it holds the replica's connection");
                });
                TENANT.set("other");
                send(context, "while it is routed to the replica");
                TENANT.remove();
                awaitBodies("order", "while it holds the replica's connection", "while it is routed to the replica");
                await(() -> gauge(context, "oldest.age") == 0);
                assertLeftAlone(context, servers);

                commitWithoutResolution(primary, "checked");
                servers.awaitReplica();
                servers.failover();
                insertRow(replica, "relayed");
                await(() -> bodies().containsAll(List.of("checked", "relayed")));
                assertEquals(5, bodies().size());
            }
        }
    }

    @Test
    void pausedReplica_staysAlone_untilTheApplicationWritesThere() throws Exception {
        try (ReplicatedDatabase servers = replicated(Kind.MARIADB)) {
            AtomicInteger probes = new AtomicInteger();
            DataSource replica = new DelegatingDataSource(asApplication(servers.replica())) {
                @Override
                public Connection getConnection() throws SQLException {
                    probes.incrementAndGet();
                    return super.getConnection();
                }
            };
            try (var context =
                    migratedApplication(router(asApplication(servers.primary()), replica), /* outbox= */ true)) {
                servers.replica().execute("STOP REPLICA");
                probes.set(0);
                await(() -> probes.get() >= 2);
                servers.replica().execute("START REPLICA");
                assertLeftAlone(context, servers);

                TENANT.set("other");
                sendInTransaction(context, "written");
                awaitBodies("written");
            }
        }
    }

    @Test
    void primaryThatAlsoReplicates_stillRelays() throws Exception {
        try (ReplicatedDatabase servers = replicated(Kind.MARIADB);
                Logs logs = new Logs()) {
            servers.replicateBothWays();
            DataSource primary = asApplication(servers.primary());
            assertRelaysAndAnswersChecks(primary, primary, "single");
            assertEquals(List.of(), logs.containing("cannot tell whether"));
            assertRelaysAndAnswersChecks(router(primary, asApplication(servers.replica())), primary, "default");
            assertEquals(1, logs.containing("cannot tell whether").size());

            // As an idle tenant, the server cannot be told from a replica. Its rows wait, but visibly.
            insertRow(primary, "waits");
            DataSource unrelated = new DriverManagerDataSource(TestApplication.newH2Url());
            try (var context = application(new JdbcTransactionManager(router(unrelated, primary)), Map.of())) {
                await(() -> gauge(context, "rows") == 1 && gauge(context, "oldest.age") > 0);
                assertTrue(detail(context, "outbox").contains("leaves it alone"));
            }
        }
    }

    @Test
    void idleTenantFromATemplate_stillRelays_withAWarning() throws Exception {
        try (ReplicatedDatabase servers = replicated(Kind.MARIADB);
                Logs logs = new Logs()) {
            DataSource tenant = asApplication(servers.startSnapshot());
            assertRelaysAndAnswersChecks(router(asApplication(servers.primary()), tenant), tenant, "tenant");
            assertFalse(logs.containing("has the same name and id").isEmpty());
        }
    }

    @Test
    void logicalReplicaOfPostgres_isLeftAlone() throws Exception {
        assumeTrue(Kind.POSTGRESQL.isInstalled(), "needs PostgreSQL");
        try (DatabaseServer primary = DatabaseServer.start(Kind.POSTGRESQL);
                DatabaseServer replica = DatabaseServer.start(Kind.POSTGRESQL)) {
            migrate(primary);
            migrate(replica);
            primary.execute("ALTER SYSTEM SET wal_level = logical", "CREATE PUBLICATION shop FOR ALL TABLES");
            primary.stop();
            primary.restart();
            replica.execute(
                    "TRUNCATE triad_metadata",
                    "CREATE SUBSCRIPTION shop CONNECTION '" + primary.url().replace("jdbc:", "")
                            + "' PUBLICATION shop");
            await(() -> !replica.execute("SELECT name FROM triad_metadata").isEmpty());

            try (var context =
                    migratedApplication(router(asApplication(primary), asApplication(replica)), /* outbox= */ true)) {
                assertTrue(detail(context, "databases").startsWith("{other=it is a replica"));
            }
        }
    }

    /** A producer's start writes rows into the metadata table. */
    private static void assertLeftAlone(ApplicationContext context, ReplicatedDatabase servers) {
        servers.awaitReplica();
        String count = "SELECT count(*) FROM triad_metadata WHERE name LIKE 'server:%'";
        assertEquals(servers.primary().execute(count), servers.replica().execute(count));
        assertTrue(detail(context, "databases").startsWith("{other=it is a replica"), detail(context, "databases"));
        await(() -> health(context).getStatus().equals(Status.UP));
    }

    private void assertRelaysAndAnswersChecks(DataSource ofApplication, DataSource database, String text)
            throws SQLException {
        commitWithoutResolution(database, text + " checked");
        insertRow(database, text + " relayed");
        try (var unused = migratedApplication(ofApplication, /* outbox= */ true)) {
            await(() -> bodies().containsAll(List.of(text + " checked", text + " relayed")));
        }
    }

    /** Leaves a half message, as a process does that dies after its commit. */
    private void commitWithoutResolution(DataSource source, String text) throws SQLException {
        try (Connection connection = source.getConnection()) {
            connection.setAutoCommit(false);
            try (JdbcProducer dying = JdbcProducer.builder(name, source)
                    .nameServers(cluster.nameServers())
                    .sendTimeout(Duration.ofSeconds(60))
                    .firstCheckAfter(Duration.ofSeconds(3))
                    .closeTimeout(Duration.ofMillis(1))
                    .build()) {
                JdbcTransaction transaction = dying.join(connection);
                transaction.send(new Message(name, text.getBytes(UTF_8)));
                transaction.prepare();
            }
            connection.commit();
        }
    }

    /** The replica of MariaDB or MySQL accepts writes, as it does by default. */
    private ReplicatedDatabase replicated(Kind kind) throws SQLException {
        assumeTrue(kind.isInstalled(), kind + " is not installed");
        ReplicatedDatabase servers = new ReplicatedDatabase(kind);
        try {
            migrate(servers.primary());
            servers.newReplica();
            if (kind != Kind.POSTGRESQL) {
                servers.replica().execute("SET GLOBAL read_only = 0");
            }
            return servers;
        } catch (SQLException | RuntimeException e) {
            servers.close();
            throw e;
        }
    }

    private void migrate(DatabaseServer server) throws SQLException {
        createTables(new DriverManagerDataSource(server.url()), /* outbox= */ true);
        if (server.kind() == Kind.POSTGRESQL) {
            server.execute(
                    "CREATE USER app", "GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO app");
        } else {
            server.execute(
                    "CREATE USER app@'127.0.0.1'", "GRANT SELECT, INSERT, UPDATE, DELETE ON test.* TO app@'127.0.0.1'");
        }
    }

    private static DataSource asApplication(DatabaseServer server) {
        return new DriverManagerDataSource(server.url().replace("user=test", "user=app"));
    }
}
