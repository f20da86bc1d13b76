package io.triadmq.testkit.jdbc;

import static io.triadmq.testkit.jdbc.UnrelatedTransactions.CONSUMER_GROUP;
import static io.triadmq.testkit.jdbc.UnrelatedTransactions.KEYS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.consume.dedup.BatchDedupStore;
import io.triadmq.client.consume.dedup.DedupKey;
import io.triadmq.client.consume.dedup.JdbcDedupStore;
import io.triadmq.client.consume.dedup.MarkBatch;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcTransaction;
import io.triadmq.database.ConnectionPool;
import io.triadmq.database.DatabaseServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.transaction.annotation.Isolation;

/**
 * Freezes each path of the library at each of its statements. Unrelated transactions must commit meanwhile.
 *
 * <p>InnoDB locks a gap only if the row is the first of its page. So the tables get rows of which only two fit in a page, and each path
 * runs after an even and an odd number of rows.
 */
abstract class FrozenTransactionContract extends JdbcFixture {
    private static final DedupKey KEY = new DedupKey(KEYS.get(1), "first content");
    private static final List<DedupKey> BATCH =
            List.of(DedupKey.of(KEYS.get(0)), KEY, new DedupKey(KEYS.get(2), "first content"));

    private interface Step {
        void run() throws Exception;
    }

    /** @param before runs before anything freezes */
    private record Path(String name, boolean outbox, Step before, Step work) {
        @Override
        public String toString() {
            return name + (outbox ? " in outbox mode" : "");
        }
    }

    private final DatabaseServer.Kind kind;
    private DatabaseServer server;
    private DataSource freezingPool;
    private JdbcProducer frozen;

    FrozenTransactionContract(DatabaseServer.Kind kind) {
        this.kind = kind;
    }

    @Override
    String createDatabase(String name) {
        server = DatabaseServer.start(kind);
        return server.createDatabase(name);
    }

    @Override
    void stopDatabase() {
        server.close();
    }

    @BeforeAll
    void widenRows() throws SQLException {
        if (kind != DatabaseServer.Kind.POSTGRESQL) {
            String columns = IntStream.range(0, 24)
                    .mapToObj(i -> "ADD pad" + i + " CHAR(255) CHARACTER SET latin1 NOT NULL DEFAULT ''")
                    .collect(Collectors.joining(", "));
            update("ALTER TABLE triad_outcomes " + columns);
            update("ALTER TABLE triad_consumed " + columns);
        }
    }

    Stream<Arguments> cases() {
        Step nothing = () -> {};
        List<Path> paths = List.of(
                new Path("run", false, nothing, this::run),
                new Path("run with a savepoint", false, nothing, () -> frozen.run(this::sendAndUndo)),
                new Path("run with a continuation row", false, nothing, this::undoContinuationRow),
                new Path("join", false, nothing, this::join),
                new Path("join with a savepoint", false, nothing, this::joinWithSavepoint),
                new Path("join that goes on after a rollback", false, nothing, this::joinAfterRollback),
                new Path("once", false, nothing, () -> assertTrue(once(frozen, KEY))),
                new Path("once with a savepoint", false, nothing, this::onceWithSavepoint),
                new Path("once with a duplicate", false, this::markKey, () -> assertFalse(once(frozen, KEY))),
                new Path("once with a reused id", false, this::markOldKey, this::reuseId),
                new Path("a batch", false, nothing, () -> batch(3)),
                new Path("a batch with a duplicate", false, this::markKey, () -> batch(2)),
                new Path("a store without a producer", false, this::markKey, this::storeAlone),
                new Path("a check", false, nothing, this::check),
                new Path("the clean-ups", false, this::insertOldRows, this::cleanUp),
                new Path("run and the relay", true, nothing, this::runAndRelay),
                new Path("join with a savepoint", true, nothing, this::joinWithSavepoint),
                new Path("once", true, nothing, () -> assertTrue(once(frozen, KEY))));
        // READ COMMITTED is PostgreSQL's default.
        List<Isolation> levels = kind == DatabaseServer.Kind.POSTGRESQL
                ? List.of(Isolation.DEFAULT)
                : List.of(Isolation.DEFAULT, Isolation.READ_COMMITTED);
        return paths.stream().flatMap(path -> levels.stream().map(level -> Arguments.of(path, level)));
    }

    @ParameterizedTest(name = "{0}, {1}")
    @MethodSource("cases")
    void unrelatedTransactions_commitWhileOneIsFrozen(Path path, Isolation level) throws Exception {
        Message unrelatedMessage = new Message(newTopic(), "unrelated".getBytes(UTF_8));
        for (int earlierRows : List.of(4, 5)) {
            refillTables(earlierRows);
            path.before().run();
            try (ConnectionPool.Open connections = ConnectionPool.HIKARI.open(url, POOL_SIZE, level);
                    UnrelatedTransactions others = new UnrelatedTransactions(connections, unrelatedMessage)) {
                freezingPool = others.freezingPool();
                try (JdbcProducer sender =
                        builder(topic, freezingPool).outbox(path.outbox()).build()) {
                    frozen = sender;
                    int freezes = others.commitDuring(sender, () -> {
                        path.work().run();
                        return null;
                    });
                    assertTrue(freezes >= 3, "the path has run only " + freezes + " statements");
                }
            }
        }
    }

    /** The table has one page, so only an undone insert could lock a gap. */
    @Test
    void joinedBatchWithADuplicate_blocksNoNeighbouringKey() throws Exception {
        JdbcDedupStore store = new JdbcDedupStore(pool, "narrow_marks", CONSUMER_GROUP);
        store.createTable();
        assertTrue(store.runOnce("z", connection -> {}));
        List<String> keys = List.of("a", "z");
        try (Connection open = begin()) {
            MarkBatch marks = store.markAll(open, keys, keys, /* mayPostpone= */ false);

            assertEquals(List.of(true, false), List.of(marks.isNew(0), marks.isNew(1)));
            assertTrue(store.runOnce("b", connection -> {}));
            open.rollback();
        }
    }

    private void refillTables(int rows) throws SQLException {
        update("TRUNCATE TABLE triad_outcomes");
        update("TRUNCATE TABLE triad_consumed");
        long now = System.currentTimeMillis();
        for (int i = 0; i < rows; i++) {
            insertOutcome("0" + i, now);
            insertMark("a" + i, now);
        }
    }

    private void insertOutcome(String id, long time) throws SQLException {
        update(
                "INSERT INTO triad_outcomes (producer_group, transaction_id, outcome, steps, created_at)"
                        + " VALUES (?, ?, 'COMMIT', 1, ?)",
                topic,
                id,
                time);
    }

    private void insertMark(String key, long time) throws SQLException {
        update(
                "INSERT INTO triad_consumed (scope, message_key, marked_at) VALUES (?, ?, ?)",
                CONSUMER_GROUP,
                key,
                time);
    }

    private void work(JdbcTransaction transaction) throws SQLException {
        increment(transaction.connection(), 1);
        transaction.send(message("kept"));
    }

    private void sendAndUndo(JdbcTransaction transaction) throws SQLException {
        Connection connection = transaction.connection();
        increment(connection, 1);
        Savepoint savepoint = connection.setSavepoint();
        transaction.send(message("undone"));
        connection.rollback(savepoint);
        work(transaction);
    }

    private void run() throws SQLException {
        frozen.run(this::work);
    }

    private void runAndRelay() throws Exception {
        int before = bodies(topic).size();
        run();
        await("the relay", () -> bodies(topic).size() > before);
    }

    private void undoContinuationRow() throws SQLException {
        frozen.run(transaction -> {
            for (int i = 0; i < 98; i++) {
                transaction.send(message("early"));
            }
            sendAndUndo(transaction);
        });
    }

    private void joined(JoinedWork work) throws SQLException {
        try (Connection connection = freezingPool.getConnection()) {
            connection.setAutoCommit(false);
            try (JdbcTransaction transaction = frozen.join(connection)) {
                work.run(transaction, connection);
                transaction.commit();
            }
        }
    }

    private interface JoinedWork {
        void run(JdbcTransaction transaction, Connection connection) throws SQLException;
    }

    private void join() throws SQLException {
        joined((transaction, connection) -> {
            work(transaction);
            assertTrue(transaction.markOnce(CONSUMER_GROUP, KEY.id()));
            work(transaction);
        });
    }

    private void joinWithSavepoint() throws SQLException {
        joined((transaction, connection) -> sendAndUndo(transaction));
    }

    private void joinAfterRollback() throws SQLException {
        joined((transaction, connection) -> {
            work(transaction);
            connection.rollback();
            work(transaction);
        });
    }

    private boolean once(JdbcProducer sender, DedupKey key) throws Exception {
        return sender.dedupStore(CONSUMER_GROUP).runOnce(key, this::work);
    }

    private void onceWithSavepoint() throws Exception {
        assertTrue(frozen.dedupStore(CONSUMER_GROUP).runOnce(KEY, this::sendAndUndo));
    }

    private void markKey() throws Exception {
        assertTrue(new JdbcDedupStore(pool, "triad_consumed", CONSUMER_GROUP).runOnce(KEY, connection -> {}));
    }

    /** Another content then updates the time of the id's rows. */
    private void markOldKey() throws Exception {
        markKey();
        update("UPDATE triad_consumed SET marked_at = marked_at - 7200000 WHERE message_key LIKE ?", KEY.id() + "%");
    }

    private void reuseId() throws Exception {
        DedupKey other = new DedupKey(KEY.id(), "second content");
        assertTrue(once(frozen, other));
        assertFalse(once(frozen, other));
    }

    private void batch(int expectedEffects) throws Exception {
        ((BatchDedupStore<JdbcTransaction>) frozen.dedupStore(CONSUMER_GROUP))
                .runBatchOf(BATCH, (marks, transaction) -> {
                    assertEquals(
                            expectedEffects,
                            IntStream.range(0, BATCH.size())
                                    .filter(marks::isNew)
                                    .count());
                    work(transaction);
                });
    }

    private void storeAlone() throws Exception {
        JdbcDedupStore store = new JdbcDedupStore(freezingPool, "triad_consumed", CONSUMER_GROUP);
        assertFalse(store.runOnce(KEY, connection -> increment(connection, 1)));
        assertTrue(store.runOnce(KEYS.get(2), connection -> increment(connection, 1)));
    }

    private void check() throws Exception {
        try (Connection connection = begin()) {
            prepareAndCrash(connection, "never");
            connection.rollback();
        }
        await("the check", () -> number("SELECT COUNT(*) FROM triad_outcomes WHERE outcome = 'ROLLBACK'") > 0);
    }

    private void insertOldRows() throws SQLException {
        for (String key : KEYS) {
            insertOutcome("1" + "0".repeat(12) + key, 1);
            insertMark(key, 1);
        }
    }

    private void cleanUp() throws SQLException {
        assertEquals(KEYS.size(), frozen.cleanUp());
        assertEquals(
                KEYS.size(),
                new JdbcDedupStore(freezingPool, "triad_consumed", CONSUMER_GROUP).forget(Instant.ofEpochMilli(2)));
    }
}
