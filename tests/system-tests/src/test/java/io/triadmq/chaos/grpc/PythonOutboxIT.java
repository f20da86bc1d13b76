package io.triadmq.chaos.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.chaos.outbox.OutboxScripts;
import io.triadmq.chaos.outbox.RelayProcess;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.QueueContent;
import io.triadmq.database.DatabaseServer;
import io.triadmq.ops.cli.InProcessTriad;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs {@code examples/grpc/python/outbox} with two relays and three brokers. {@code -Dtriad.kills} sets the rounds of kills. */
@Tag("long")
final class PythonOutboxIT {
    private static final Path EXAMPLE =
            Path.of("../../examples/grpc/python/outbox").toAbsolutePath();
    private static final Path LOAD =
            Path.of("../../chaos-tests/clients/grpc-python/order_load.py").toAbsolutePath();
    private static final int ROUNDS = Integer.getInteger("triad.kills", 2);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @TempDir
    Path directory;

    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private DatabaseServer database;
    private LocalCluster cluster;
    private Process billing;

    @AfterEach
    void stop() throws Exception {
        while (!started.isEmpty()) {
            started.pop().close();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void eachCommit_hasOneEffectInKeyOrder_throughKillsOfRelaysAndBrokers(DatabaseServer.Kind kind) throws Exception {
        startServers(kind);
        Deque<RelayProcess> relays = new ArrayDeque<>(List.of(startRelay(), startRelay()));
        assertEquals(0, python(EXAMPLE.resolve("shop.py"), "17", "1250").waitFor(), this::output);
        billing = python(EXAMPLE.resolve("billing.py"));
        Process load = startLoad();
        awaitCharges(50);

        for (int round = 0; round < ROUNDS; round++) {
            relays.remove().close();
            relays.add(startRelay());
            String leader =
                    cluster.awaitLeader(cluster.groups().get(0), TIMEOUT).name();
            cluster.kill(leader);
            relays.remove().close();
            relays.add(startRelay());
            awaitMoreCommits(load);
            // On a busy machine billing is slower than the load, so its backlog would grow with each round.
            stopLoad(load);
            awaitCharges(commits());
            load = startLoad();
            cluster.startNode(leader);
            cluster.awaitReady(TIMEOUT);
        }
        relays.forEach(RelayProcess::close);
        stopLoad(load);
        startRelay("--drain").assertExit(0);
        awaitCharges(commits());
        deliverOneAgain();

        assertEquals(commits(), charges());
        assertEquals(
                0,
                number(
                        "SELECT count(*) FROM (SELECT item, row_number() OVER (PARTITION BY order_id ORDER BY id) AS turn FROM charges) c WHERE item <> turn"),
                "charges out of order");
        assertEquals(
                0,
                number(
                        "SELECT count(*) FROM orders WHERE cents <> (SELECT sum(cents) FROM charges WHERE order_id = orders.id)"),
                "orders with a wrong total");
        try (Admin admin = new Admin(cluster.nameServerAddresses(), TIMEOUT)) {
            assertEquals(
                    commits() + 1,
                    admin.content("Orders").stream()
                            .mapToLong(QueueContent::endOffset)
                            .sum(),
                    "the inbox must not hide a duplicate of a relay");
        }
        triad("outbox", "status", "--url=" + database.url(), "--group=shop", "--key=17");
        System.out.println(kind + ": " + commits() + " commits, each charged once and in order");
    }

    private void startServers(DatabaseServer.Kind kind) throws Exception {
        Sdk.PYTHON.assumeInstalled();
        assumeTrue(kind.isInstalled(), kind + " is not installed");
        cluster = LocalCluster.start(ClusterSpec.in(directory.resolve("cluster"))
                .nameServers(1)
                .grpc(true)
                .build());
        started.push(cluster);
        database = DatabaseServer.start(kind);
        started.push(database);
        if (kind == DatabaseServer.Kind.POSTGRESQL) {
            OutboxScripts.createTables(database);
        } else {
            OutboxScripts.createTables(database);
        }
        OutboxScripts.run(database, Files.readString(EXAMPLE.resolve("tables.sql")));
        InboxRecipe.createTable(database);
        cluster.awaitReady(TIMEOUT);
        String nameServers = "--namesrv=" + cluster.nameServerAddresses();
        triad("topic", "create", "Orders", nameServers);
        triad("group", "create", "billing", "--orderly", "--topic=Orders", "--from=begin", nameServers);
    }

    /** The kills need not cause a redelivery, so this sends a row with an id that billing has seen. */
    private void deliverOneAgain() throws Exception {
        String key =
                database.kind() == DatabaseServer.Kind.POSTGRESQL ? "convert_from(message_key, 'UTF8')" : "message_key";
        String id = database.execute("SELECT " + key + " FROM inbox LIMIT 1");
        database.execute(
                "INSERT INTO triad_outbox (producer_group, topic, sharding_key, message_id, body) VALUES ('shop', 'Orders', '17', '"
                        + id + "', 'again')");
        triad(
                "outbox",
                "relay",
                "--drain",
                "--group=shop",
                "--url=" + database.url(),
                "--namesrv=" + cluster.nameServerAddresses());
        await(() -> output().contains("skipped a duplicate of message " + id));
    }

    private RelayProcess startRelay(String... options) throws IOException {
        RelayProcess relay = new RelayProcess(
                directory,
                Map.of("TRIAD_JDBC_URL", database.url(), "NAMESRV_ADDR", cluster.nameServerAddresses()),
                Stream.concat(Stream.of("--group=shop"), Stream.of(options)).toArray(String[]::new));
        started.push(relay);
        relay.awaitOutput("the relay has started");
        return relay;
    }

    /** The script's network namespace reaches only the brokers and the database. */
    private Process python(Path script, String... arguments) throws IOException {
        URI url = URI.create(database.url().substring("jdbc:".length()));
        List<String> command =
                new ArrayList<>(Sdk.python(directory, cluster.grpcEndpoints() + ";" + url.getAuthority(), script));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("python.txt").toFile()));
        builder.environment().put("DATABASE_URL", url.getScheme() + "://test@" + url.getAuthority() + url.getPath());
        builder.environment().put("GRPC_ENDPOINTS", cluster.grpcEndpoints());
        builder.environment().put("PYTHONPATH", EXAMPLE + ":" + InboxRecipe.DIRECTORY);
        Process process = builder.start();
        started.push(() -> process.destroyForcibly().waitFor());
        return process;
    }

    private Process startLoad() throws IOException {
        Process load = python(LOAD);
        awaitMoreCommits(load);
        return load;
    }

    private void awaitMoreCommits(Process load) {
        long goal = commits() + 20;
        await(() -> !load.isAlive() || commits() >= goal);
        assertTrue(load.isAlive(), this::output);
    }

    private void stopLoad(Process load) throws Exception {
        load.getOutputStream().close();
        assertEquals(0, load.waitFor(), this::output);
    }

    /** The timeout applies to each 50 charges, so it does not depend on the backlog. */
    private void awaitCharges(long count) {
        for (long seen = charges(); seen < count; seen = charges()) {
            long step = Math.min(count, seen + 50);
            await(() -> charges() >= step);
        }
    }

    private void await(Callable<Boolean> condition) {
        Waiter.within(TIMEOUT).everyMillis(500).until(this::output, () -> !billing.isAlive() || condition.call());
        assertTrue(billing.isAlive(), this::output);
    }

    private long charges() {
        return number("SELECT count(*) FROM charges");
    }

    private long commits() {
        return number("SELECT sum(items) FROM orders");
    }

    private long number(String query) {
        return Long.parseLong(database.execute(query));
    }

    private String output() {
        try {
            return Files.readString(directory.resolve("python.txt"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void triad(String... arguments) {
        InProcessTriad.Result result = InProcessTriad.run(arguments);
        assertEquals(0, result.exitCode(), result::toString);
    }
}
