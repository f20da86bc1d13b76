package io.triadmq.spring.differential;

import static io.triadmq.spring.differential.Interleaving.execute;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.database.ConnectionPool;
import io.triadmq.database.DatabaseServer;
import io.triadmq.database.DatabaseServer.Kind;
import io.triadmq.testing.Waiter;
import io.triadmq.testkit.EmbeddedCluster;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.transaction.annotation.Isolation;

/**
 * Random transactions leave the rows, marks and messages that a model predicts. {@code -Dprograms.seed} chooses other programs.
 *
 * <p>The programs have SQL, sends, marks, savepoints, rollbacks and exceptions, and use the library in 10 ways. The
 * test runs 168 programs. The {@code long} case runs 2,016, through every pool at every isolation level on PostgreSQL
 * and MariaDB.
 */
@Tag("system")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RandomProgramsIT {
    private static final long SEED = Long.getLong("programs.seed", 1);
    private static final int PROGRAMS_PER_DATABASE = 42;

    private final Map<Kind, DatabaseServer> servers = new EnumMap<>(Kind.class);
    private EmbeddedCluster cluster;
    private int databases;

    @BeforeAll
    void start() {
        cluster = EmbeddedCluster.start(1, Map.of("transactionTimeOut", "1000", "transactionCheckInterval", "500"));
    }

    @AfterAll
    void stop() {
        try (EmbeddedCluster broker = cluster) {
            servers.values().forEach(DatabaseServer::close);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "POSTGRESQL, DRUID, REPEATABLE_READ",
        "POSTGRESQL, LAZY_WITH_READ_ONLY, SERIALIZABLE",
        "POSTGRESQL, TOMCAT, READ_COMMITTED",
        "MARIADB, HIKARI, REPEATABLE_READ"
    })
    @Tag("release")
    void programs_equalTheModel(Kind kind, ConnectionPool pool, Isolation level) throws Exception {
        compare(kind, pool, level, /* outbox= */ false);
    }

    @ParameterizedTest
    @CsvSource({
        "POSTGRESQL, LAZY_WITH_READ_ONLY, SERIALIZABLE",
        "POSTGRESQL, TOMCAT, READ_COMMITTED",
        "MARIADB, DBCP2, REPEATABLE_READ"
    })
    @Tag("release")
    void programsInOutboxMode_equalTheSameModel(Kind kind, ConnectionPool pool, Isolation level) throws Exception {
        compare(kind, pool, level, /* outbox= */ true);
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("allSetups")
    void programsOfEveryPoolAndLevel_equalTheModel(Kind kind, ConnectionPool pool, Isolation level) throws Exception {
        compare(kind, pool, level, /* outbox= */ false);
        compare(kind, pool, level, /* outbox= */ true);
    }

    static Stream<Arguments> allSetups() {
        return Stream.of(Kind.POSTGRESQL, Kind.MARIADB)
                .flatMap(kind -> Stream.of(ConnectionPool.values())
                        .flatMap(pool -> ConnectionPool.LEVELS.stream().map(level -> Arguments.of(kind, pool, level))));
    }

    private void compare(Kind kind, ConnectionPool poolKind, Isolation level, boolean outbox) throws Exception {
        assumeTrue(kind.isInstalled(), kind + " is not installed");
        String name = "programs" + ++databases;
        String url = servers.computeIfAbsent(kind, DatabaseServer::start).createDatabase(name);
        String setup = SEED + " " + kind + " " + poolKind + " " + level;
        Random random = new Random(setup.hashCode());
        ProgramModel model = new ProgramModel();
        try (Connection observer = DriverManager.getConnection(url);
                ConnectionPool.Open pool = poolKind.open(url, 10, level);
                Shop shop = new Shop(cluster, name, pool, outbox);
                // A producer that has seen a commit without prepare() counts differently from then on.
                JdbcProducer misused = JdbcProducer.builder(name + "-misused", pool)
                        .nameServers(cluster.nameServers())
                        .sendTimeout(Duration.ofMinutes(1))
                        .outbox(outbox)
                        .build()) {
            execute(observer, "CREATE TABLE entry (label VARCHAR(20) PRIMARY KEY)");
            List<Program> programs = new ArrayList<>();
            while (programs.size() < PROGRAMS_PER_DATABASE) {
                Program program = Program.random(random, programs.size());
                programs.add(program);
                JdbcProducer producer = program.way().skipsPrepare() ? misused : shop.producer;

                assertEquals(
                        model.run(program), new ProgramRun(shop, pool, producer, program).run(), program::toString);
                assertEquals(
                        model.rows, new TreeSet<>(execute(observer, "SELECT label FROM entry")), program::toString);
                assertEquals(
                        model.marks,
                        new TreeSet<>(execute(
                                observer, "SELECT message_key FROM triad_consumed WHERE scope = '" + name + "'")),
                        program::toString);
            }
            if (outbox) {
                Waiter.within(Duration.ofMinutes(1))
                        .until(
                                "an empty outbox",
                                () -> execute(observer, "SELECT id FROM triad_outbox")
                                        .isEmpty());
            }
            Map<String, List<String>> expected = byProgram(model.messages);
            Map<String, List<String>> delivered = byProgram(awaitDelivered(shop, misused, model.messages.size()));
            for (Program program : programs) {
                assertEquals(expected.get(program.name()), delivered.get(program.name()), program::toString);
            }
            System.out.println("seed " + setup + ": " + programs.size() + " programs, " + model.rows.size() + " rows, "
                    + model.marks.size() + " marks and " + model.messages.size() + " messages equal the model");
        }
    }

    /** Late messages are sent in the background, and closing their producer waits for any that the model does not expect. */
    private static List<String> awaitDelivered(Shop shop, JdbcProducer misused, int count) throws InterruptedException {
        Waiter.within(Duration.ofMinutes(1)).reaches(() -> shop.delivered().size() >= count);
        misused.close();
        return shop.delivered();
    }

    private static Map<String, List<String>> byProgram(List<String> bodies) {
        return bodies.stream().collect(Collectors.groupingBy(body -> body.split(" ", 2)[0]));
    }
}
