package io.triadmq.chaos.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.QueueContent;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.database.DatabaseServer;
import io.triadmq.database.DatabaseServer.Kind;
import io.triadmq.database.ReplicatedDatabase;
import io.triadmq.ops.cli.InProcessTriad;
import io.triadmq.ops.cli.InProcessTriad.Result;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.testing.TestPorts;
import io.triadmq.testing.Waiter;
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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the commands of {@code triad outbox} on replicas and on copies of a database. Each test has its own topic. */
@Tag("long")
final class OutboxCopiesIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Waiter WAITER = Waiter.within(TIMEOUT).everyMillis(100);
    private static final AtomicInteger TESTS = new AtomicInteger();

    @TempDir
    static Path directory;

    private static LocalCluster cluster;
    private static Admin admin;

    private final String topic = "Orders" + TESTS.incrementAndGet();

    @BeforeAll
    static void start() throws Exception {
        cluster = LocalCluster.start(ClusterSpec.in(directory.resolve("cluster"))
                .nodesPerGroup(1)
                .nameServers(1)
                .build());
        cluster.awaitReady(TIMEOUT);
        admin = new Admin(cluster.nameServerAddresses(), TIMEOUT);
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable started : new AutoCloseable[] {admin, cluster}) {
            if (started != null) {
                started.close();
            }
        }
    }

    @BeforeEach
    void createTopic() {
        admin.putTopic(new TopicSpec(topic, 1, 1, null, null, Map.of()));
        admin.awaitRoute(topic, cluster.groups());
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL", "MARIADB"})
    void writableReplica_isRefused_andSoIsAServerWhoseRoleIsUnknown(Kind kind) {
        assumeTrue(kind.isInstalled(), kind + " is not installed");
        try (ReplicatedDatabase servers = new ReplicatedDatabase(kind)) {
            DatabaseServer primary = servers.primary();
            OutboxScripts.createTables(primary);
            primary.execute(
                    "CREATE USER app@'127.0.0.1'", "GRANT SELECT, INSERT, UPDATE, DELETE ON test.* TO app@'127.0.0.1'");
            servers.newReplica();
            DatabaseServer replica = servers.replica();
            replica.execute("SET GLOBAL read_only = 0");
            if (kind == Kind.MYSQL) {
                primary.restartWithBinaryLog("db1-bin");
                replica.execute("STOP REPLICA", "START REPLICA");
            }
            primary.execute(insert(1));
            servers.awaitReplica();

            assertFails(outbox("relay", replica.url(), "--drain", "--wait=1"), "is a replica");
            assertFails(outbox("bind", replica.url()), "is a replica");
            String withoutRight = replica.url().replace("user=test", "user=app");
            String cause = kind == Kind.MYSQL ? "grant REPLICATION CLIENT" : "is a replica";
            assertFails(outbox("bind", withoutRight), cause);
            assertFails(outbox("relay", withoutRight, "--drain", "--wait=1"), cause);
            if (kind == Kind.MYSQL) {
                replica.execute("STOP REPLICA");
                assertFails(outbox("relay", replica.url(), "--drain", "--wait=1"), "RESET REPLICA ALL");
            }
            assertEquals("0", replica.execute("SELECT count(*) FROM triad_metadata"));
            assertEquals(0, stored());

            // The user has exactly the rights that the manual names.
            String asApp = primary.url().replace("user=test", "user=app");
            if (kind == Kind.MYSQL) {
                assertFails(outbox("relay", asApp, "--drain"), "--allow-replica");
                assertSucceeds(outbox("relay", asApp, "--drain", "--allow-replica"));
                primary.execute("GRANT REPLICATION CLIENT ON *.* TO app@'127.0.0.1'");
            }
            primary.execute(insert(1));
            Result certain = assertSucceeds(outbox("relay", asApp, "--drain"));
            assertFalse(certain.err().contains("--allow-replica"), certain::toString);
            assertEquals(2, stored());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"REPLICATE_DO_DB = (legacy, other)", "REPLICATE_IGNORE_DB = (other, test)"})
    void mySqlThatReplicatesOnlyOtherDatabases_isAPrimary(String filter) {
        assumeTrue(Kind.MYSQL.isInstalled(), "MySQL is not installed");
        try (ReplicatedDatabase servers = new ReplicatedDatabase(Kind.MYSQL)) {
            OutboxScripts.createTables(servers.primary());
            servers.newReplica();
            servers.awaitReplica();
            DatabaseServer server = servers.replica();
            server.execute("SET GLOBAL read_only = 0");
            filterReplication(server, "REPLICATE_DO_DB = (legacy, test)");
            assertFails(outbox("bind", server.url()), "is a replica");

            filterReplication(server, "REPLICATE_DO_DB = ()");
            filterReplication(server, filter);
            server.execute(insert(1));

            assertSucceeds(outbox("relay", server.url(), "--drain", "--wait=20"));
            assertEquals(1, stored());
        }
    }

    private static void filterReplication(DatabaseServer server, String filter) {
        server.execute("STOP REPLICA", "CHANGE REPLICATION FILTER " + filter, "START REPLICA");
    }

    /** The restore pauses where the tables are empty, and where they have their rows but no keys. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restoreBesideARunningRelay_succeeds_andTheRelayNamesTheRepair(boolean createsTables) throws Exception {
        assumeTrue(Kind.POSTGRESQL.isInstalled(), "PostgreSQL is not installed");
        try (DatabaseServer staging = DatabaseServer.start(Kind.POSTGRESQL)) {
            String dump = dumpOfProduction(staging);
            int rows = dump.indexOf("\nCOPY ");
            int keys = dump.indexOf("\nALTER TABLE ONLY", dump.lastIndexOf("\nCOPY "));
            OutboxScripts.createTables(staging);
            int port = TestPorts.freePort();
            List<String> options = new ArrayList<>(List.of(options(staging.url())));
            options.add("--metrics-port=" + port);
            if (createsTables) {
                options.add("--create-tables");
            }
            try (RelayProcess relay = new RelayProcess(directory, Map.of(), options.toArray(String[]::new))) {
                staging.execute(insert(1));
                WAITER.until(relay::output, () -> stored() == 1);

                restore(staging.url(), dump.substring(0, rows));
                awaitProblem(port, "triad_metadata was emptied");
                assertEquals("0", staging.execute("SELECT count(*) FROM triad_metadata"));
                restore(staging.url(), dump.substring(rows, keys));
                awaitProblem(port, "Restart this instance");
                restore(staging.url(), dump.substring(keys));
                assertFails(status(staging.url()), "Restart a relay that was running");
            }
            assertFails(outbox("relay", staging.url(), "--drain", "--wait=10"), "is bound to cluster");
            assertEquals(1, stored());
        }
    }

    @Test
    void metadataThatARestoreHasLeftWithDuplicates_failsEachCommandWithTheRepair() {
        assumeTrue(Kind.POSTGRESQL.isInstalled(), "PostgreSQL is not installed");
        try (DatabaseServer staging = DatabaseServer.start(Kind.POSTGRESQL)) {
            OutboxScripts.createTables(staging);
            staging.execute("ALTER TABLE triad_metadata DROP CONSTRAINT triad_metadata_pkey");
            for (String name : List.of("cluster:shop", "database")) {
                staging.execute("INSERT INTO triad_metadata VALUES ('" + name + "', 7), ('" + name + "', 8)");
                assertFails(status(staging.url()), "restore it again");
                assertFails(outbox("bind", staging.url()), "restore it again");
            }
            assertFails(outbox("relay", staging.url()), "restore it again");
        }
    }

    @Test
    void bindOnACopy_countsTheRows_andItsDeleteKeepsThemFromTheCluster() throws Exception {
        assumeTrue(Kind.POSTGRESQL.isInstalled(), "PostgreSQL is not installed");
        try (DatabaseServer staging = DatabaseServer.start(Kind.POSTGRESQL)) {
            OutboxScripts.createTables(staging);
            String dump = dumpOfProduction(staging);
            String restoreTime = Long.toString(System.currentTimeMillis());
            restore(staging.url(), dump);
            staging.execute("CREATE USER operator", "GRANT SELECT, UPDATE ON triad_metadata TO operator");
            Result blind =
                    assertSucceeds(outbox("bind", staging.url().replace("user=test", "user=operator"), "--dry-run"));
            assertTrue(blind.err().contains("cannot count"), blind::toString);

            String advice =
                    assertSucceeds(outbox("bind", staging.url(), "--dry-run")).err();
            Matcher delete = Pattern.compile("would send 20 waiting rows .*`(DELETE [^`]+)`")
                    .matcher(advice);
            assertTrue(delete.find(), advice);
            staging.execute(insert(1), delete.group(1).replace("RESTORE_TIME", restoreTime));

            Result moved = assertSucceeds(outbox("bind", staging.url()));
            assertTrue(moved.err().contains("sends 1 waiting row "), moved::toString);
            assertSucceeds(outbox("relay", staging.url(), "--drain"));
            assertEquals(1, stored());
        }
    }

    /** Returns the dump of another database of the server. It has 20 waiting rows, and is bound to another cluster. */
    private String dumpOfProduction(DatabaseServer server) throws Exception {
        String url = server.createDatabase("production");
        assertSucceeds(outbox("relay", url, "--drain", "--create-tables"));
        restore(
                url,
                "DELETE FROM triad_metadata WHERE name = 'cluster:shop';"
                        + "INSERT INTO triad_metadata VALUES ('cluster:shop', 12345);" + insert(20));
        // Recent versions enclose a dump in two commands of psql, which do not work in separate runs.
        return run("", "pg_dump", "--clean", url.replace("jdbc:", "")).replaceAll("(?m)^\\\\(un)?restrict .*$", "");
    }

    private static void restore(String url, String script) throws Exception {
        run(script, "psql", "--no-psqlrc", "--set=ON_ERROR_STOP=1", url.replace("jdbc:", ""));
    }

    private static String run(String input, String... command) throws Exception {
        Path in = Files.writeString(Files.createTempFile(directory, "input", ".sql"), input);
        Process process = new ProcessBuilder(command)
                .redirectInput(in.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), output);
        return output;
    }

    private static void awaitProblem(int port, String text) {
        HttpClient client = HttpClient.newHttpClient();
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/readyz"))
                .build();
        WAITER.await().untilAsserted(() -> {
            String page =
                    client.send(request, HttpResponse.BodyHandlers.ofString()).body();
            assertTrue(page.contains(text), page);
        });
    }

    private static Result status(String url) {
        return InProcessTriad.run("outbox", "status", "--url=" + url);
    }

    private String insert(int rows) {
        String row = "('shop', '" + topic + "', 'x')";
        return "INSERT INTO triad_outbox (producer_group, topic, body) VALUES " + row + (", " + row).repeat(rows - 1);
    }

    private long stored() {
        return admin.content(topic).stream().mapToLong(QueueContent::endOffset).sum();
    }

    private static String[] options(String url) {
        return new String[] {"--url=" + url, "--group=shop", "--namesrv=" + cluster.nameServerAddresses()};
    }

    private static Result outbox(String verb, String url, String... more) {
        return InProcessTriad.run(Stream.of(new String[] {"outbox", verb}, options(url), more)
                .flatMap(Stream::of)
                .toArray(String[]::new));
    }

    private static Result assertSucceeds(Result result) {
        assertEquals(0, result.exitCode(), result::toString);
        return result;
    }

    private static void assertFails(Result result, String cause) {
        assertTrue(result.exitCode() == 1 && result.err().contains(cause), result::toString);
    }
}
