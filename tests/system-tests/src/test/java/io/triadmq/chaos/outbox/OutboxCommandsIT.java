package io.triadmq.chaos.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.chaos.program.OwnProgram;
import io.triadmq.client.Message;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.QueueContent;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcTransaction;
import io.triadmq.database.DatabaseServer;
import io.triadmq.database.PgBouncer;
import io.triadmq.database.ReplicatedDatabase;
import io.triadmq.ops.cli.InProcessTriad;
import io.triadmq.ops.cli.InProcessTriad.Result;
import io.triadmq.ops.cli.Triad;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.jdbc.JdbcUrl;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.testing.TestPorts;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Runs {@code triad outbox relay} and {@code status} on PostgreSQL and one broker. Each test has its own tables. */
final class OutboxCommandsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Waiter WAITER = Waiter.within(TIMEOUT).everyMillis(100);
    private static final String PASSWORD = "grün & s3cret";
    private static final AtomicInteger TESTS = new AtomicInteger();

    @TempDir
    static Path directory;

    private static DatabaseServer database;
    private static LocalCluster cluster;
    private static Admin admin;

    private final String prefix = "t" + TESTS.incrementAndGet() + "_";
    private final String topic = prefix + "Orders";

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(DatabaseServer.Kind.POSTGRESQL.isInstalled(), "PostgreSQL is not installed");
        cluster = LocalCluster.start(oneBroker("cluster").build());
        database = DatabaseServer.start(DatabaseServer.Kind.POSTGRESQL);
        Path logins = Path.of(database.execute("SHOW hba_file"));
        Files.writeString(logins, "host all relay 127.0.0.1/32 scram-sha-256\n" + Files.readString(logins));
        database.execute(
                "SELECT pg_reload_conf()",
                "CREATE USER relay PASSWORD '" + PASSWORD + "'",
                "CREATE USER reader",
                "ALTER USER reader SET default_transaction_read_only = on",
                "ALTER DEFAULT PRIVILEGES GRANT SELECT, INSERT, UPDATE, DELETE ON TABLES TO relay",
                "ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO reader");
        Files.writeString(directory.resolve("password"), "\uFEFF" + PASSWORD + "\r\n");
        cluster.awaitReady(TIMEOUT);
        admin = new Admin(cluster.nameServerAddresses(), TIMEOUT);
    }

    private static ClusterSpec.Builder oneBroker(String name) {
        return ClusterSpec.in(directory.resolve(name))
                .nodesPerGroup(1)
                .nameServers(1)
                .brokerProperty("autoCreateTopicEnable", "false");
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable started : new AutoCloseable[] {admin, cluster, database}) {
            if (started != null) {
                started.close();
            }
        }
    }

    @BeforeEach
    void createTables() {
        OutboxScripts.createTables(database, "--table-prefix=" + prefix, "--commit-order-trigger");
    }

    @Test
    void relay_waitsForItsDatabase_reportsHeldRows_andStopsOnSigterm() throws Exception {
        insert("eu%shop", "17", 2);
        int port = TestPorts.freePort();
        database.stop();
        try (RelayProcess relay =
                new RelayProcess(directory, Map.of(), options(cluster, "--namespace=eu", "--metrics-port=" + port))) {
            relay.awaitOutput("the relay keeps trying");
            awaitPage(port, "/readyz", 503, "the database is unavailable");
            awaitPage(port, "/healthz", 200, "alive");
            awaitPage(port, "/metrics", 200, "triadmq_outbox_rows{group=\"shop\"} NaN");

            database.restart();
            awaitPage(port, "/metrics", 200, "triadmq_outbox_held{group=\"shop\"} 2.0");
            awaitPage(port, "/readyz", 503, topic);
            JsonNode held = status(1, "--group=shop", "--namespace=eu");
            assertEquals("held", held.at("/groups/0/state").asString(""));
            assertTrue(held.at("/rows/0/error").asString("").contains(topic), held::toString);

            createTopic("eu%" + topic);
            awaitPage(port, "/readyz", 200, "0 row(s)");
            awaitPage(port, "/metrics", 200, "triadmq_outbox_oldest_age_seconds{group=\"shop\"} 0.0");
            insert("eu%shop", "17", 1);
            assertEquals(
                    "ok", status(0, "--group=eu%shop").at("/groups/0/state").asString(""));
            relay.terminate();
            assertTrue(
                    relay.output().contains("the relay has stopped")
                            && !relay.output().contains("s3cret"),
                    relay::output);
            assertEquals(3, stored("eu%" + topic));
        } finally {
            database.restart();
        }
    }

    @Test
    void drain_failsWhileRowsRemain_andSucceedsWhenTheyAreStored() {
        insert("shop", "17", 700);
        assertFails(drain(cluster, "--wait=1"), "not drained after 1 s");

        createTopic(topic);
        assertDrained();
        assertEquals(700, stored(topic));
    }

    @Test
    void drain_failsOnAnEmptyTable_whileAMessageIsUnresolved() throws SQLException {
        createTopic(topic);
        JdbcUrl source = new JdbcUrl(database.url());
        try (JdbcProducer producer = JdbcProducer.builder("shop", source)
                        .tablePrefix(prefix)
                        .nameServers(cluster.nameServerAddresses())
                        .firstCheckAfter(TIMEOUT)
                        .build();
                Connection connection = source.getConnection()) {
            connection.setAutoCommit(false);
            try (JdbcTransaction transaction = producer.join(connection)) {
                transaction.send(new Message(topic, new byte[1]));
                transaction.prepare();
                assertFails(drain(cluster, "--wait=1"), "has unresolved messages");
                connection.commit();
            }
        }
        assertDrained();
    }

    @Test
    @Tag("release")
    void brokersThatAreDown_failADrain_andOnlyDelayARelay() throws Exception {
        createTopic(topic);
        String broker = cluster.brokersOf(cluster.groups().get(0)).get(0).name();
        cluster.kill(broker);
        try (RelayProcess relay = new RelayProcess(directory, Map.of(), options(cluster))) {
            try {
                assertFails(drain(cluster, "--wait=1"), "the brokers do not confirm");
                relay.awaitOutput("the relay has started");
                insert("shop", "17", 1);
                assertTrue(status(1).at("/groups/0/state").asString("").matches("stalled|held"));
            } finally {
                cluster.startNode(broker);
                cluster.awaitReady(TIMEOUT);
            }
            WAITER.until(relay::output, () -> stored(topic) == 1);
        }
        insert("shop", "17", 1);
        assertEquals("no-relay", status(1).at("/groups/0/state").asString(""));
    }

    @Test
    @Tag("release")
    void drain_succeedsOnItsSecureCluster_andFailsOnAnotherCluster() throws Exception {
        try (LocalCluster secure =
                LocalCluster.start(oneBroker("secure").secure(true).build())) {
            secure.awaitReady(TIMEOUT);
            Map<String, String> access = secure.clientAccess().orElseThrow().environment();
            ProcessBuilder create = new ProcessBuilder(
                    OwnProgram.command(Triad.class, "topic", "create", topic, "-n", secure.nameServerAddresses()));
            create.environment().putAll(access);
            assertEquals(0, create.start().waitFor());
            insert("shop", "17", 1);
            try (RelayProcess relay = new RelayProcess(directory, access, options(secure, "--drain"))) {
                relay.assertExit(0);
            }
        }
        assertTrue(
                status(0, "--group=shop").at("/groups/0/boundTo").asString("").startsWith("cluster "));
        assertFails(drain(cluster, "--wait=1"), "is bound to cluster");
    }

    @Test
    void status_capsItsCounts_findsAKey_andShowsEachHeldKeysError() throws IOException {
        assertEquals(0, status(0).get("groups").size());
        insert("shop", "17", 10_050);
        insert("shop", "订单", 2);
        database.execute("UPDATE " + prefix
                + "outbox SET held_key = octet_length(sharding_key), last_error = 'of ' || sharding_key");

        JsonNode all = status(1, "--limit=2");
        assertEquals("no-relay", all.at("/groups/0/state").asString(""));
        assertEquals(10_000, all.at("/groups/0/rows").asInt());
        assertTrue(all.at("/groups/0/capped").asBoolean() && all.get("more").asBoolean());
        assertEquals(List.of("of 17", "of 订单"), all.get("rows").findValuesAsString("error"));
        assertEquals(List.of("订单", "订单"), status(1, "--key=订单").get("rows").findValuesAsString("key"));
        assertEquals(0, status(1, "--key=' OR ''='").get("rows").size());
        assertFails(
                outbox("status", "--url=" + urlOf("reader"), "--table-prefix=" + prefix, "--group=shpo"),
                "no row and no relay");
    }

    @Test
    void refusedLoginOrMissingTable_endsTheRelay_withoutThePassword() {
        String nameServers = "--namesrv=" + cluster.nameServerAddresses();
        Result refused = outbox("relay", "--group=shop", nameServers, "--url=" + urlOf("relay") + "&password=s3cret");
        assertFails(refused, "authentication failed");
        assertFalse(refused.toString().contains("s3cret"), refused::toString);
        assertFails(outbox("relay", "--group=shop", nameServers, "--url=" + urlOf("relay")), "no password");
        assertFails(outbox("relay", "--group=shop", nameServers, "--url=" + database.url()), "triad outbox schema");
    }

    @Test
    void drainOfAMisspelledProducerGroup_fails() {
        insert("shops", "17", 1);
        assertFails(drain(cluster, "--wait=60"), "check --group");
    }

    @Test
    void drain_worksBehindPgBouncer_withAPlainUrl() {
        assumeTrue(PgBouncer.isInstalled(), "PgBouncer is not installed");
        createTopic(topic);
        try (PgBouncer bouncer = PgBouncer.start(database)) {
            String url = bouncer.inFrontOf(database.url()).replace("&prepareThreshold=0", "");
            for (int run = 1; run <= 3; run++) {
                insert("shop", "17", 2);
                Result result = outbox("relay", optionsFor(url, "--drain", "--wait=60"));
                assertEquals(0, result.exitCode(), result::toString);
                assertEquals(2L * run, stored(topic));
            }
        }
    }

    @Test
    @Tag("release")
    void writableReplica_isLeftAlone_unlessTheOperatorAllowsIt() {
        assumeTrue(DatabaseServer.Kind.MARIADB.isInstalled(), "MariaDB is not installed");
        createTopic(topic);
        try (ReplicatedDatabase servers = new ReplicatedDatabase(DatabaseServer.Kind.MARIADB)) {
            servers.newReplica();
            OutboxScripts.createTables(servers.primary(), "--table-prefix=" + prefix);
            servers.primary()
                    .execute("INSERT INTO " + prefix + "outbox (producer_group, topic, body) VALUES ('shop', '" + topic
                            + "', 'x')");
            servers.awaitReplica();
            servers.replica().execute("SET GLOBAL read_only = 0");
            String url = servers.replica().url();

            assertFails(outbox("relay", optionsFor(url, "--drain", "--wait=1")), "is a replica");
            assertFails(outbox("bind", optionsFor(url)), "is a replica");
            assertEquals("0", servers.replica().execute("SELECT count(*) FROM " + prefix + "metadata"));

            Result allowed = outbox("relay", optionsFor(url, "--drain", "--allow-replica"));
            assertEquals(0, allowed.exitCode(), allowed::toString);
            assertEquals(1, stored(topic));
        }
    }

    @Test
    void rowLevelSecurity_failsADrainAndTheStatus_insteadOfHidingRows() throws IOException {
        createTopic(topic);
        insert("shop", "17", 2);
        database.execute("ALTER TABLE " + prefix + "outbox ENABLE ROW LEVEL SECURITY");

        assertFails(drain(cluster, "--wait=60"), "row-level security");
        assertFails(outbox("status", "--url=" + urlOf("reader"), "--table-prefix=" + prefix), "row-level security");

        database.execute("CREATE POLICY readers ON " + prefix + "outbox FOR SELECT USING (true)");
        assertEquals(2, status(1).at("/groups/0/rows").asInt());
        assertFails(drain(cluster, "--wait=60"), "row-level security");

        database.execute("ALTER USER relay BYPASSRLS");
        try {
            assertDrained();
            assertEquals(2, stored(topic));
        } finally {
            database.execute("ALTER USER relay NOBYPASSRLS");
        }
    }

    @Test
    @Tag("release")
    void relay_followsASwitchover_thatLeavesItsConnectionsOpen() throws IOException {
        assumeTrue(DatabaseServer.Kind.MARIADB.isInstalled(), "MariaDB is not installed");
        createTopic(topic);
        String insert =
                "INSERT INTO " + prefix + "outbox (producer_group, topic, body) VALUES ('shop', '" + topic + "', 'x')";
        try (ReplicatedDatabase servers = new ReplicatedDatabase(DatabaseServer.Kind.MARIADB)) {
            servers.newReplica();
            OutboxScripts.createTables(servers.primary(), "--table-prefix=" + prefix);
            try (RelayProcess relay = new RelayProcess(directory, Map.of(), optionsFor(servers.url()))) {
                servers.primary().execute(insert);
                WAITER.until(relay::output, () -> stored(topic) == 1);

                servers.primary().execute("SET GLOBAL read_only = 1");
                servers.awaitReplica();
                servers.promote();
                servers.primary().execute(insert);
                WAITER.until(relay::output, () -> stored(topic) == 2);
            }
        }
    }

    private String[] optionsFor(String url, String... more) {
        return concat(
                List.of(
                        "--url=" + url,
                        "--table-prefix=" + prefix,
                        "--group=shop",
                        "--namesrv=" + cluster.nameServerAddresses()),
                more);
    }

    private void insert(String group, String key, int count) {
        database.execute("INSERT INTO " + prefix + "outbox (producer_group, topic, sharding_key, body) SELECT '" + group
                + "', '" + topic + "', '" + key + "', 'x' FROM generate_series(1, " + count + ")");
    }

    private static void createTopic(String name) {
        admin.putTopic(new TopicSpec(name, 1, 1, null, null, Map.of()));
        admin.awaitRoute(name, cluster.groups());
    }

    private static long stored(String name) {
        return admin.content(name).stream().mapToLong(QueueContent::endOffset).sum();
    }

    private static String urlOf(String user) {
        return database.url().replace("user=test", "user=" + user);
    }

    private String[] options(LocalCluster brokers, String... more) {
        return concat(
                List.of(
                        "--url=" + urlOf("relay"),
                        "--password-file=" + directory.resolve("password"),
                        "--table-prefix=" + prefix,
                        "--group=shop",
                        "--namesrv=" + brokers.nameServerAddresses()),
                more);
    }

    private Result drain(LocalCluster brokers, String wait) {
        return outbox("relay", options(brokers, "--drain", wait));
    }

    private void assertDrained() {
        Result result = drain(cluster, "--wait=120");
        assertEquals(0, result.exitCode(), result::toString);
    }

    private JsonNode status(int exitCode, String... more) throws IOException {
        Result result = outbox(
                "status",
                concat(List.of("--url=" + urlOf("reader"), "--table-prefix=" + prefix, "--output=json"), more));
        assertEquals(exitCode, result.exitCode(), result::toString);
        assertFalse(result.out().isEmpty(), result::toString);
        return JsonMappers.plain().readTree(result.out());
    }

    private static Result outbox(String verb, String... options) {
        return InProcessTriad.run(concat(List.of("outbox", verb), options));
    }

    private static String[] concat(List<String> first, String... more) {
        return Stream.concat(first.stream(), Stream.of(more)).toArray(String[]::new);
    }

    private static void assertFails(Result result, String cause) {
        assertTrue(result.exitCode() == 1 && result.err().contains(cause), result::toString);
    }

    private static void awaitPage(int port, String path, int code, String text) {
        HttpClient client = HttpClient.newHttpClient();
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .build();
        WAITER.await().untilAsserted(() -> {
            HttpResponse<String> page = client.send(request, HttpResponse.BodyHandlers.ofString());
            assertTrue(page.statusCode() == code && page.body().contains(text), page::body);
        });
    }
}
