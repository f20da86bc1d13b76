package io.triadmq.chaos.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.triadmq.chaos.program.LineProcess;
import io.triadmq.chaos.program.OwnProgram;
import io.triadmq.client.Message;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcTransaction;
import io.triadmq.database.DatabaseServer;
import io.triadmq.database.DatabaseServer.Kind;
import io.triadmq.database.ReplicatedDatabase;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.testing.Waiter;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Only the database server that ran a transaction, or its proven successor, may say that it did not commit. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SuccessionIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Map<Kind, ReplicatedDatabase> databases = new EnumMap<>(Kind.class);
    private final Deque<AutoCloseable> ofThisTest = new ArrayDeque<>();
    private Path directory;
    private LocalCluster cluster;
    private Admin admin;
    private ReplicatedDatabase database;
    private int tests;

    /** Also the producer group. */
    private String topic;

    private TopicWatch messages;

    /** Whether the producers in this JVM run in outbox mode. A {@link Sender}'s half messages then stand for those of a relay. */
    boolean outbox() {
        return false;
    }

    @ParameterizedTest
    @EnumSource
    void crashedSender_isResolvedAfterARestart(Kind kind) throws Exception {
        use(kind);
        new Sender().crashWithTwoTransactions();
        database.primary().kill();
        database.primary().restart();

        producer(database.url());
        expectResolved("committed");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("release")
    void crashedSender_isResolvedAfterASwitchoverToALaggingReplica(Kind kind) throws Exception {
        use(kind).newReplica();
        Sender sender = new Sender();
        database.lag(Duration.ofSeconds(1));
        sender.crashWithTwoTransactions();
        database.switchover();

        producer(database.url());
        expectResolved("committed");
    }

    @ParameterizedTest
    @EnumSource
    void crashedSender_isResolvedAfterAFailoverToAReplicaThatHasTheStart(Kind kind) throws Exception {
        use(kind).newReplica();
        new Sender().crashWithTwoTransactions();
        database.awaitReplica();
        database.failover();

        producer(database.url());
        expectResolved("committed");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("release")
    void successorThatLacksTheStart_leavesTheTransactionsOpenAndStatusNamesThem(Kind kind) throws Exception {
        use(kind).newReplica();
        Sender sender = new Sender();
        database.awaitReplica();
        database.cutReplication();
        write(database.primary(), 1);
        Set<String> ids = sender.crashWithTwoTransactions();
        database.failover();
        write(database.primary(), 200);

        producer(database.url());
        assertEquals(ids, messages.openAfterChecks());
        messages.awaitNamedByStatus();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("release")
    void replicaPromotedBesideALivePrimary_leavesItsSendersTransactionOpen(Kind kind) throws Exception {
        use(kind).newReplica();
        HikariDataSource pool = pool(database.url());
        JdbcProducer sender = producer(pool, /* outbox= */ false); // It stands for a relay in a slow commit.
        try (Connection real = pool.getConnection()) {
            real.setAutoCommit(false);
            Object slow = Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                        if (method.getName().equals("commit")) {
                            database.awaitReplica();
                            database.promote();
                            pool.getHikariPoolMXBean().softEvictConnections();
                            producer(database.url());
                            assertEquals(1, messages.openAfterChecks().size());
                        }
                        return method.invoke(real, arguments);
                    });
            try (JdbcTransaction tx = sender.join((Connection) slow)) {
                tx.send(message("committed"));
                tx.commit();
            }
        }

        expectResolved("committed");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("release")
    void snapshots_neverRollBackWhatTheOriginalCommits(Kind kind) throws Exception {
        use(kind);
        Sender sender = new Sender();
        DatabaseServer earlier = database.startSnapshot();
        write(database.primary(), 1);
        String id = sender.ask("prepare committed");
        DatabaseServer meanwhile = database.startSnapshot();
        sender.ask("commit committed");
        sender.process.kill();

        database.routeTo(earlier);
        if (kind != Kind.POSTGRESQL) {
            // GTIDs do not show where a server started. A clone that writes before any producer looks like a restart.
            JdbcProducer.builder("other", pool(database.url()))
                    .nameServers(cluster.nameServerAddresses())
                    .build()
                    .close();
        }
        write(earlier, 200);
        try (JdbcProducer atTheSameUrl = producer(database.url())) {
            assertEquals(Set.of(id), messages.openAfterChecks());
        }
        try (JdbcProducer atAnotherUrl = producer(meanwhile.url())) {
            assertEquals(Set.of(id), messages.openAfterChecks());
        }
        database.routeTo(database.primary());
        producer(database.url());
        expectResolved("committed");
    }

    @ParameterizedTest
    @EnumSource(names = {"MARIADB", "MYSQL"})
    @Tag("release")
    void moveBetweenServersThatReplicateToEachOther_losesNoMessage(Kind kind) throws Exception {
        use(kind).newReplica();
        database.replicateBothWays();
        HikariDataSource pool = pool(database.url());
        JdbcProducer sender = producer(pool);
        if (outbox()) {
            // The relay writes its binding in the background, and must not move to a server that lacks its writes.
            String bindings = "SELECT COUNT(*) FROM triad_metadata WHERE name = 'cluster:" + topic + "'";
            database.primary().awaitResult(bindings, "1");
        }
        database.awaitReplica();
        database.lag(Duration.ofSeconds(1));
        database.routeTo(database.replica());
        pool.getHikariPoolMXBean().softEvictConnections(); // As their maxLifetime does.

        String[] bodies = IntStream.range(0, 100).mapToObj(Integer::toString).toArray(String[]::new);
        for (String body : bodies) {
            try (Connection connection = pool.getConnection()) {
                connection.setAutoCommit(false);
                try (JdbcTransaction tx = sender.join(connection)) {
                    tx.send(message(body));
                    tx.prepare();
                    connection.commit();
                }
            }
        }

        expectResolved(bodies);
        database.awaitCaughtUp(database.primary(), database.replica());
        database.awaitReplica();
    }

    @Test
    void transactionsWithMessages_surviveACrashOfPostgresWithAsynchronousCommits() throws Exception {
        DatabaseServer server = use(Kind.POSTGRESQL).primary();
        server.execute(
                "CREATE TABLE sale (id INT)", "ALTER SYSTEM SET wal_writer_delay = '10s'", "SELECT pg_reload_conf()");
        HikariDataSource pool = pool(database.url());
        pool.setConnectionInitSql("SET synchronous_commit = off");
        JdbcProducer sender = producer(pool);
        String[] bodies = IntStream.range(0, 50).mapToObj(Integer::toString).toArray(String[]::new);
        for (String body : bodies) {
            sender.run(tx -> {
                Statements.update(tx.connection(), "INSERT INTO sale VALUES (1)");
                tx.send(message(body));
            });
        }
        server.kill();
        server.restart();

        expectResolved(bodies);
        assertEquals("50", server.execute("SELECT COUNT(*) FROM sale"));
    }

    private void expectResolved(String... delivered) throws Exception {
        if (outbox()) {
            Waiter.within(TIMEOUT).until("the relay", () -> messages.delivered().size() >= delivered.length);
        }
        messages.awaitNoneOpen(message -> true);
        assertEquals(
                Stream.of(delivered).sorted().toList(),
                messages.delivered().stream().sorted().toList());
    }

    /** Advances the server's WAL or GTIDs with commits of the application. */
    private static void write(DatabaseServer server, int commits) {
        server.execute("CREATE TABLE IF NOT EXISTS filler (id SERIAL PRIMARY KEY, words TEXT)");
        server.execute(Stream.generate(() -> "INSERT INTO filler (words) VALUES (REPEAT('x', 1000))")
                .limit(commits)
                .toArray(String[]::new));
    }

    private Message message(String body) {
        return new Message(topic, body.getBytes(UTF_8)).withShardingKey(body);
    }

    private HikariDataSource pool(String url) {
        HikariDataSource pool = LedgerProcess.pool(url);
        ofThisTest.push(pool);
        return pool;
    }

    private JdbcProducer producer(String url) throws SQLException {
        return producer(pool(url));
    }

    private JdbcProducer producer(HikariDataSource pool) throws SQLException {
        return producer(pool, outbox());
    }

    private JdbcProducer producer(HikariDataSource pool, boolean outbox) throws SQLException {
        JdbcProducer producer = JdbcProducer.builder(topic, pool)
                .nameServers(cluster.nameServerAddresses())
                .outbox(outbox)
                .sendTimeout(TIMEOUT)
                .build();
        ofThisTest.push(producer);
        return producer;
    }

    private ReplicatedDatabase use(Kind kind) {
        assumeTrue(kind.isInstalled(), kind + " is not installed");
        topic = "T" + ++tests;
        admin.putTopic(TopicSpec.of(topic, 1));
        admin.awaitRoute(topic, cluster.groups());
        messages = new TopicWatch(admin, cluster.nameServerAddresses(), topic);
        database = databases.computeIfAbsent(kind, ReplicatedDatabase::new);
        database.reset();
        return database;
    }

    @BeforeAll
    void start(@TempDir Path temporary) throws InterruptedException {
        directory = temporary;
        cluster = LocalCluster.start(ClusterSpec.in(directory.resolve("cluster"))
                .groups(1)
                .nodesPerGroup(1)
                .nameServers(1)
                .brokerProperty("transactionTimeOut", "200")
                .brokerProperty("transactionCheckInterval", "200")
                .build());
        cluster.awaitReady(TIMEOUT);
        admin = new Admin(cluster.nameServerAddresses(), TIMEOUT);
    }

    @AfterEach
    void endTest() throws Exception {
        while (!ofThisTest.isEmpty()) {
            ofThisTest.pop().close();
        }
    }

    @AfterAll
    void stop() {
        try (LocalCluster brokers = cluster;
                Admin client = admin) {
            databases.values().forEach(ReplicatedDatabase::close);
        }
    }

    /** A {@link SenderProcess} at the database's address. */
    private final class Sender {
        final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
        final LineProcess process;

        Sender() throws Exception {
            List<String> command =
                    OwnProgram.command(SenderProcess.class, cluster.nameServerAddresses(), database.url(), topic);
            process = LineProcess.start(command, directory.resolve(topic + ".log"), line -> {
                if (line.startsWith("ok ") || line.equals(LineProcess.ENDED)) { // The rest is from the logger.
                    answers.add(line);
                }
            });
            ofThisTest.push(process::kill);
            answer();
        }

        /** Returns their ids. One of them has committed. */
        Set<String> crashWithTwoTransactions() throws Exception {
            Set<String> ids = Set.of(ask("prepare committed"), ask("prepare abandoned"));
            ask("commit committed");
            process.kill();
            return ids;
        }

        String ask(String line) throws Exception {
            process.say(line);
            return answer();
        }

        private String answer() throws Exception {
            String line = String.valueOf(answers.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
            assertTrue(line.startsWith("ok "), line + "\n" + Files.readString(process.errors()));
            return line.substring("ok ".length());
        }
    }
}
