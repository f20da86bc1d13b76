package io.triadmq.chaos.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.QueueContent;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.database.DatabaseServer;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.testing.TcpRelay;
import io.triadmq.testing.TestPorts;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs relay processes through changed passwords, wrong settings, outages and connectors. Each test has its own tables and user. */
@Tag("release")
final class RelayOperationIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Waiter WAITER = Waiter.within(TIMEOUT).everyMillis(100);
    private static final String REFUSAL = "password authentication failed";
    private static final String STARTED = "/healthz?started";
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final AtomicInteger TESTS = new AtomicInteger();

    @TempDir
    static Path directory;

    private static DatabaseServer database;
    private static LocalCluster cluster;
    private static Admin admin;

    /** The name of the user and of the topic, and the start of the tables' names. */
    private final String name = "t" + TESTS.incrementAndGet();

    private final String url = database.url().replace("user=test", "user=" + name);
    private final int port = TestPorts.freePort();

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(DatabaseServer.Kind.POSTGRESQL.isInstalled(), "PostgreSQL is not installed");
        cluster = LocalCluster.start(ClusterSpec.in(directory.resolve("cluster"))
                .nodesPerGroup(1)
                .nameServers(1)
                .build());
        database = DatabaseServer.start(DatabaseServer.Kind.POSTGRESQL);
        Files.writeString(
                Path.of(database.execute("SHOW hba_file")),
                "host all test 127.0.0.1/32 trust\nhost all all 127.0.0.1/32 scram-sha-256\n");
        database.execute(
                "SELECT pg_reload_conf()",
                "ALTER DEFAULT PRIVILEGES GRANT SELECT, INSERT, UPDATE, DELETE ON TABLES TO PUBLIC");
        cluster.awaitReady(TIMEOUT);
        admin = new Admin(cluster.nameServerAddresses(), TIMEOUT);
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
    void createUserAndTopic() {
        database.execute("CREATE USER " + name + " PASSWORD 'old-s3cret'");
        createTablesWithARow(database);
        admin.putTopic(new TopicSpec(name, 1, 1, null, null, Map.of()));
        admin.awaitRoute(name, cluster.groups());
    }

    /** The test restarts the relay as systemd and Kubernetes do, with the current environment. */
    @Test
    void changedPassword_endsARelayThatHasItInAVariable_butNotOneWithAFile() throws Exception {
        Path file = Files.writeString(directory.resolve(name), "old-s3cret");
        try (RelayProcess withFile = relay(url, "--password-file=" + file, "--metrics-port=" + port);
                RelayProcess withVariable = relay(url)) {
            withFile.awaitOutput("the relay has started");
            withVariable.awaitOutput("the relay has started");
            awaitStored(1, withFile);

            database.execute(
                    "ALTER USER " + name + " PASSWORD 'new-s3cret'",
                    "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = '" + name + "'");
            withVariable.assertExit(1);
            assertTrue(withVariable.output().contains("refuses the login: FATAL: " + REFUSAL), withVariable::output);
            awaitPage("/readyz", 503, REFUSAL);
            withFile.awaitOutput(REFUSAL);

            insert(database);
            Files.writeString(file, "new-s3cret");
            awaitStored(2, withFile);
            assertFalse((withFile.output() + withVariable.output()).contains("s3cret"));
        }
        insert(database);
        try (RelayProcess restarted = relayWith("new-s3cret", cluster.nameServerAddresses(), url)) {
            awaitStored(3, restarted);
        }
    }

    @Test
    void relayWithAWrongPort_hasNotStarted_andAnOutageNeitherUndoesAStartNorEndsTheRelay() throws Exception {
        try (TcpRelay proxy = new TcpRelay(TestPorts.freePort());
                RelayProcess relay =
                        relay(url.replace(":" + databasePort(), ":" + proxy.port()), "--metrics-port=" + port)) {
            awaitPage(STARTED, 503, "the database is unavailable");
            awaitPage("/healthz", 200, "alive");

            proxy.forwardTo(databasePort());
            awaitPage(STARTED, 200, "ready");
            awaitStored(1, relay);

            proxy.forwardTo(TestPorts.freePort());
            proxy.disconnect();
            awaitPage("/readyz", 503, "caused by");
            // The outage lasts longer than the refusals that end a relay.
            WAITER.await()
                    .during(Duration.ofSeconds(8))
                    .until(() -> page(STARTED).statusCode() == 200);

            proxy.forwardTo(databasePort());
            insert(database);
            awaitStored(2, relay);
        }
    }

    @Test
    void relayWithoutBrokers_hasNotStarted_warns_andShowsTheRowsAge() throws Exception {
        database.execute("UPDATE " + name + "_outbox SET created_at = created_at - 3600000");
        String nobody = "127.0.0.1:" + TestPorts.freePort();
        try (RelayProcess relay = relayWith("old-s3cret", nobody, url, "--metrics-port=" + port)) {
            relay.awaitOutput("no NameServer");
            awaitPage(STARTED, 503, "no NameServer");
            awaitPage("/metrics", 200, "triadmq_outbox_oldest_age_seconds{group=\"shop\"} 36");
        }
    }

    @Test
    void relayWithoutBrokersAndRows_isNotReady_andNamesTheAddress() throws Exception {
        database.execute("DELETE FROM " + name + "_outbox");
        String nobody = "127.0.0.1:" + TestPorts.freePort();
        try (RelayProcess relay = relayWith("old-s3cret", nobody, url, "--metrics-port=" + port)) {
            relay.awaitOutput("no broker has answered yet; the NameServers' address is " + nobody);
            awaitPage("/readyz", 503, nobody);
        }
    }

    @Test
    void slowFirstRoute_logsNoWarning() throws Exception {
        String address = cluster.nameServerAddresses();
        try (TcpRelay nameServer = new TcpRelay(TestPorts.freePort());
                RelayProcess relay =
                        relayWith("old-s3cret", "127.0.0.1:" + nameServer.port(), url, "--metrics-port=" + port)) {
            awaitPage("/readyz", 503, "no NameServer");
            nameServer.forwardTo(Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)));

            awaitStored(1, relay);
            assertFalse(relay.output().contains("of producer group shop (rows"), relay::output);
        }
    }

    @Test
    void socketFactory_reachesTheIncludedDriver_withItsOwnLibraries() throws Exception {
        String throughConnector = url.replace(":" + databasePort(), ":" + TestPorts.freePort())
                + "&socketFactory=standin.Connector&instance=" + databasePort();
        try (RelayProcess withoutJar = relay(throughConnector)) {
            withoutJar.awaitOutput("ClassNotFoundException: standin.Connector");
        }
        assertDrains(throughConnector, "--driver=" + StandInJars.connector(directory));
    }

    @Test
    void wrapper_reachesTheIncludedDriver() throws Exception {
        assertDrains(url.replace("jdbc:", "jdbc:stand-in:"), "--driver=" + StandInJars.wrapper(directory));
    }

    @Test
    void mariaDbsDriver_namesTheRemedyForMySqlsLogin_andTheRemedyWorksThroughAWrapper() throws Exception {
        assumeTrue(DatabaseServer.Kind.MYSQL.isInstalled(), "MySQL is not installed");
        try (DatabaseServer mysql = DatabaseServer.start(DatabaseServer.Kind.MYSQL)) {
            createTablesWithARow(mysql);
            mysql.execute(
                    "CREATE USER relay IDENTIFIED BY 'old-s3cret'",
                    "GRANT SELECT, INSERT, UPDATE, DELETE ON test.* TO relay",
                    "GRANT REPLICATION CLIENT ON *.* TO relay");
            String plain = mysql.url().replace("jdbc:mysql:", "jdbc:mariadb:").replaceFirst("[?].*", "?user=relay");
            // The defaults of the driver's versions 4 and 3.
            for (String address : List.of(plain, plain + "&sslMode=disable")) {
                try (RelayProcess refused = relay(address)) {
                    refused.awaitOutput("docs/develop/outbox-any-language.md#mysql");
                }
            }
            assertDrains(
                    plain.replace("jdbc:", "jdbc:stand-in:") + "&sslMode=disable&allowPublicKeyRetrieval=true",
                    "--driver=" + StandInJars.wrapper(directory));
        }
    }

    private void assertDrains(String address, String driver) throws Exception {
        try (RelayProcess relay = relay(address, driver, "--drain", "--wait=60")) {
            relay.assertExit(0);
            awaitStored(1, relay);
        }
    }

    private RelayProcess relay(String address, String... more) throws IOException {
        return relayWith("old-s3cret", cluster.nameServerAddresses(), address, more);
    }

    private RelayProcess relayWith(String password, String nameServers, String address, String... more)
            throws IOException {
        List<String> options =
                new ArrayList<>(List.of("--group=shop", "--table-prefix=" + name + "_", "--namesrv=" + nameServers));
        options.addAll(List.of(more));
        return new RelayProcess(
                directory,
                Map.of("TRIAD_JDBC_URL", address, "TRIAD_JDBC_PASSWORD", password),
                options.toArray(String[]::new));
    }

    private static int databasePort() {
        return URI.create(database.url().substring("jdbc:".length())).getPort();
    }

    private void createTablesWithARow(DatabaseServer server) {
        OutboxScripts.createTables(server, "--table-prefix=" + name + "_");
        insert(server);
    }

    private void insert(DatabaseServer server) {
        server.execute(
                "INSERT INTO " + name + "_outbox (producer_group, topic, body) VALUES ('shop', '" + name + "', 'x')");
    }

    private void awaitStored(long count, RelayProcess relay) {
        WAITER.until(relay::output, () -> stored() >= count);
        assertEquals(count, stored());
    }

    private long stored() {
        return admin.content(name).stream().mapToLong(QueueContent::endOffset).sum();
    }

    private void awaitPage(String path, int code, String text) {
        WAITER.await().ignoreExceptionsInstanceOf(IOException.class).untilAsserted(() -> {
            HttpResponse<String> page = page(path);
            assertTrue(page.statusCode() == code && page.body().contains(text), page::body);
        });
    }

    private HttpResponse<String> page(String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    }
}
