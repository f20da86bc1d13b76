package io.triadmq.spring.differential;

import static io.triadmq.spring.differential.Interleaving.execute;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.client.jdbc.JdbcTransaction;
import io.triadmq.database.ConnectionPool;
import io.triadmq.database.DatabaseServer;
import io.triadmq.database.DatabaseServer.Kind;
import io.triadmq.database.PgBouncer;
import io.triadmq.spring.differential.Interleaving.Result;
import io.triadmq.spring.differential.Interleaving.SetOn;
import io.triadmq.spring.differential.Interleaving.Variant;
import io.triadmq.spring.differential.Shop.Api;
import io.triadmq.testkit.EmbeddedCluster;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.transaction.annotation.Isolation;

/**
 * Tests that the application's SQL gives the same results with and without the library.
 *
 * <p>It runs 7 interleavings of two transactions at each isolation level, through each API, on each server and behind
 * PgBouncer. The pools take turns; the {@code long} cases use every pool on PostgreSQL and MariaDB.
 */
@Tag("release")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DifferentialIT {
    private static final int POOL_SIZE = 10;
    private static final Result REFUSED =
            new Result(List.of("error 25001"), List.of("error 25001"), List.of("10", "20"));

    enum Setup {
        POSTGRESQL(Kind.POSTGRESQL),
        PGBOUNCER(Kind.POSTGRESQL),
        MARIADB(Kind.MARIADB),
        MYSQL(Kind.MYSQL);

        final Kind kind;

        Setup(Kind kind) {
            this.kind = kind;
        }
    }

    private final Map<Kind, DatabaseServer> servers = new EnumMap<>(Kind.class);
    private PgBouncer bouncer;
    private EmbeddedCluster cluster;
    private int databases;

    @BeforeAll
    void start() {
        cluster = EmbeddedCluster.start(1, Map.of("transactionTimeOut", "1000", "transactionCheckInterval", "500"));
    }

    @AfterAll
    void stop() {
        try (EmbeddedCluster broker = cluster;
                PgBouncer pooler = bouncer) {
            servers.values().forEach(DatabaseServer::close);
        }
    }

    /** Each isolation level gets another pool, and each server starts with another one. */
    @ParameterizedTest
    @EnumSource
    void interleavings_giveTheSameResultsWithAndWithoutTheLibrary(Setup setup) throws Exception {
        ConnectionPool[] pools = ConnectionPool.values();
        int first = 3 + List.of(Setup.values()).indexOf(setup); // PostgreSQL gets the lazy proxy at REPEATABLE READ.
        compare(setup, round -> pools[(first + round) % pools.length]);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void interleavingsOnPostgres_giveTheSameResultsThroughEveryPool(ConnectionPool pool) throws Exception {
        compare(Setup.POSTGRESQL, round -> pool);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void interleavingsOnMariaDb_giveTheSameResultsThroughEveryPool(ConnectionPool pool) throws Exception {
        compare(Setup.MARIADB, round -> pool);
    }

    /** @param poolOfRound the pool for each of the four isolation levels, and then the pool without a level of its own */
    private void compare(Setup setup, IntFunction<ConnectionPool> poolOfRound) throws Exception {
        Comparison comparison = new Comparison();
        Set<Isolation> levels = EnumSet.copyOf(ConnectionPool.LEVELS);
        int round = 0;
        for (Isolation level : levels) {
            try (Database database = new Database(setup, poolOfRound.apply(round++), level)) {
                comparison.run(database, Set.of(level), SetOn.POOL);
            }
        }
        try (Database database = new Database(setup, poolOfRound.apply(round), Isolation.DEFAULT)) {
            // The driver sets the level for the session, which PgBouncer shares among its clients.
            comparison.run(
                    database,
                    levels,
                    setup == Setup.PGBOUNCER ? new SetOn[] {SetOn.SQL} : new SetOn[] {SetOn.SQL, SetOn.CONNECTION});
        }

        String summary = setup + ": " + comparison.differences.size() + " differences in " + comparison.runs + " runs";
        System.out.println(summary);
        assertTrue(comparison.differences.isEmpty(), summary + "\n" + String.join("\n", comparison.differences));
        assertNotEquals(
                comparison.references.get(List.of(Script.REPEATED_READ, Isolation.READ_COMMITTED)),
                comparison.references.get(List.of(Script.REPEATED_READ, Isolation.REPEATABLE_READ)));
    }

    private final class Comparison {
        final Map<List<?>, Result> references = new HashMap<>();
        final List<String> differences = new ArrayList<>();
        int runs;

        void run(Database database, Set<Isolation> levels, SetOn... places) throws Exception {
            List<String> committed = new ArrayList<>();
            try (Shop shop = database.newShop()) {
                for (Variant variant : variants(levels, places)) {
                    for (Script script : Script.values()) {
                        Interleaving run = new Interleaving(shop, database.kind, database.observer, variant);
                        Result result = run.run(script);
                        Result reference = references.computeIfAbsent(List.of(script, variant.level()), key -> result);
                        Result expected = isRefused(variant, database.kind) ? REFUSED : reference;
                        if (!result.equals(expected)) {
                            differences.add(database.poolKind + " " + script + " " + variant + ": " + result
                                    + " instead of " + expected);
                        }
                        if (variant.api() != Api.NONE) {
                            runs++;
                            committed.addAll(run.committedMessages);
                        }
                    }
                }
                assertEquals(committed.stream().sorted().toList(), delivered(shop));
            }
        }

        /**
         * The starter marks the message before it calls the listener, and does not see the listener's SQL. So the database refuses to
         * change the level, and the listener must use {@code @Transactional}.
         */
        private static boolean isRefused(Variant variant, Kind kind) {
            boolean unchanged = kind == Kind.POSTGRESQL && variant.level() == Isolation.READ_COMMITTED;
            return variant.api() == Api.SPRING_ONCE && variant.setOn() == SetOn.SQL && !unchanged;
        }

        /** The first variant of each level is without the library. */
        private static List<Variant> variants(Set<Isolation> levels, SetOn... places) {
            List<Variant> variants = new ArrayList<>();
            for (Api api : Api.values()) {
                for (Isolation level : levels) {
                    for (SetOn place : places) {
                        variants.add(new Variant(api, level, place, true));
                        if (api != Api.NONE) {
                            variants.add(new Variant(api, level, place, false));
                        }
                    }
                }
            }
            return variants;
        }
    }

    @ParameterizedTest
    @EnumSource
    void eightBuyersWhoSendBeforeTheyLock_sellTenOfTenSeats(Setup setup) throws Exception {
        ExecutorService buyers = Executors.newFixedThreadPool(8);
        try (Database database = new Database(setup, ConnectionPool.HIKARI, Isolation.DEFAULT);
                Shop shop = database.newShop()) {
            for (Api api : Api.values()) {
                execute(database.observer, "DELETE FROM ticket");
                Callable<Api> purchase = () -> {
                    shop.transaction(api, Isolation.DEFAULT, DifferentialIT::buy);
                    return api;
                };
                for (Future<Api> done : buyers.invokeAll(Collections.nCopies(24, purchase))) {
                    done.get();
                }

                assertEquals(List.of("10"), execute(database.observer, "SELECT COUNT(*) FROM ticket"), api.name());
            }
        } finally {
            buyers.shutdownNow();
        }
    }

    @Test
    void onceListenerThatRollsItsConnectionBack_commitsNoMark() throws Exception {
        try (Database database = new Database(Setup.POSTGRESQL, ConnectionPool.DRUID, Isolation.REPEATABLE_READ);
                Shop shop = database.newShop()) {
            assertThrows(
                    ExecutionException.class,
                    () -> shop.transaction(Api.SPRING_ONCE, Isolation.DEFAULT, (connection, sender) -> {
                        execute(connection, "INSERT INTO ticket (seat) VALUES (1)");
                        connection.rollback();
                    }));

            assertEquals(List.of("0"), execute(database.observer, "SELECT COUNT(*) FROM triad_consumed"));
        }
    }

    private static void buy(Connection connection, Shop.Sender sender) throws SQLException {
        sender.send("requested");
        execute(connection, "SELECT amount FROM item WHERE id = 1 FOR UPDATE");
        if (Integer.parseInt(execute(connection, "SELECT COUNT(*) FROM ticket").get(0)) < 10) {
            execute(connection, "INSERT INTO ticket (seat) VALUES (1)");
        }
    }

    @ParameterizedTest
    @EnumSource
    void sendsChecksAndCleanUp_leaveNoStateOnAnyConnection(Setup setup) throws Exception {
        try (Database database = new Database(setup, ConnectionPool.HIKARI, Isolation.SERIALIZABLE)) {
            Set<String> before = database.sessionStates();
            try (Shop shop = database.newShop()) {
                // A later step may undo the change of an earlier one.
                Set<String> changed = database.sessionStates();
                for (Api api : Api.values()) {
                    shop.transaction(api, Isolation.DEFAULT, DifferentialIT::buy);
                }
                try (Connection connection = database.pool.getConnection()) {
                    connection.setAutoCommit(false);
                    try (JdbcTransaction tx = shop.producer.join(connection)) {
                        tx.send(shop.message("rolled back"));
                        tx.prepare();
                        connection.rollback();
                    }
                }
                assertEquals(Collections.nCopies(Api.values().length - 1, "requested"), delivered(shop));
                changed.addAll(database.sessionStates());
                shop.producer.cleanUp();
                changed.addAll(database.sessionStates());

                changed.removeAll(before);
                assertEquals(Set.of(), changed);
            }
        }
    }

    private static List<String> delivered(Shop shop) throws InterruptedException {
        return shop.delivered().stream().sorted().toList();
    }

    /** A new database with the shop's tables, and a pool whose connections have the given level. */
    private final class Database implements AutoCloseable {
        final String name = "shop" + ++databases;
        final ConnectionPool poolKind;
        final ConnectionPool.Open pool;
        final Kind kind;
        final Connection observer;

        Database(Setup setup, ConnectionPool poolKind, Isolation level) throws SQLException {
            this.poolKind = poolKind;
            kind = setup.kind;
            assumeTrue(kind.isInstalled(), kind + " is not installed");
            DatabaseServer server = servers.computeIfAbsent(kind, DatabaseServer::start);
            String url = server.createDatabase(name);
            observer = DriverManager.getConnection(url);
            execute(observer, "CREATE TABLE item (id INT PRIMARY KEY, amount INT)");
            execute(observer, "INSERT INTO item VALUES (1, 10), (2, 20)");
            execute(observer, "CREATE TABLE ticket (id SERIAL PRIMARY KEY, seat INT)");
            if (kind == Kind.POSTGRESQL) {
                execute(observer, "ALTER DATABASE " + name + " SET deadlock_timeout = '1min'");
            }
            if (setup == Setup.PGBOUNCER) {
                assumeTrue(PgBouncer.isInstalled(), "pgbouncer is not installed");
                bouncer = bouncer == null ? PgBouncer.start(server) : bouncer;
                url = bouncer.inFrontOf(url);
            }
            if (level != Isolation.DEFAULT && setup == Setup.PGBOUNCER) {
                execute(
                        observer,
                        "ALTER DATABASE %s SET default_transaction_isolation = '%s'"
                                .formatted(name, level.name().replace('_', ' ')));
            }
            pool = poolKind.open(url, POOL_SIZE, setup == Setup.PGBOUNCER ? Isolation.DEFAULT : level);
        }

        Shop newShop() throws SQLException {
            return new Shop(cluster, name, pool);
        }

        /** The settings and variables of all sessions, but for the two that the shop's producers may hold. */
        Set<String> sessionStates() throws SQLException {
            Set<String> state = new TreeSet<>();
            List<Connection> held = new ArrayList<>();
            try {
                while (held.size() < POOL_SIZE - 2) {
                    Connection connection = pool.getConnection();
                    held.add(connection);
                    connection.setAutoCommit(false); // PgBouncer then needs another server connection for the next one.
                    for (String query : stateQueries()) {
                        state.addAll(execute(connection, query));
                    }
                }
            } finally {
                for (Connection connection : held) {
                    connection.close();
                }
            }
            state.removeIf(line -> line.matches(
                    "(timestamp|pseudo_thread_id|rand_seed.|statement_id|identity|last_insert_id|last_gtid) .*"));
            // MySQL lists this variable for a session, but it counts the transactions of the whole server.
            state.removeIf(line -> line.startsWith("gtid_executed "));
            return state;
        }

        private List<String> stateQueries() {
            return switch (kind) {
                case POSTGRESQL ->
                    List.of(
                            // A session lists PL/pgSQL's settings only after its first use, as by a trigger.
                            "DO 'BEGIN END'",
                            "SHOW ALL",
                            "SELECT objid FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid()");
                case MARIADB ->
                    List.of(
                            "SHOW SESSION VARIABLES",
                            "SELECT * FROM information_schema.user_variables WHERE variable_value IS NOT NULL");
                case MYSQL ->
                    List.of(
                            "SHOW SESSION VARIABLES",
                            "SELECT * FROM performance_schema.user_variables_by_thread"
                                    + " WHERE variable_value IS NOT NULL AND thread_id = PS_CURRENT_THREAD_ID()");
            };
        }

        @Override
        public void close() throws SQLException {
            try (observer) {
                pool.close();
            }
        }
    }
}
