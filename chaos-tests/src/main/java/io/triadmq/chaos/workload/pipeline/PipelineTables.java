package io.triadmq.chaos.workload.pipeline;

import io.triadmq.chaos.history.Values;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.ops.jdbc.JdbcUrl;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Runs the SQL of a pipeline workload. All its tables, also those of {@code JdbcProducer}, have a random prefix, so the workload
 * touches no other table of the database.
 */
record PipelineTables(JdbcUrl url, String prefix) {
    static final int KEYS = 8;

    private static final int DROP_TIMEOUT_SECONDS = 30;
    private static final List<String> PRODUCER_TABLES = List.of("outcomes", "consumed", "metadata", "outbox");

    /** A table that lists message values. A counter row for each key numbers them, and its lock makes that the commit order. */
    enum Journal {
        /** Written by the transaction that sends the message. */
        SENT,
        /** Written by the {@code once} listener. */
        APPLIED
    }

    static PipelineTables withRandomPrefix(JdbcUrl url) {
        return new PipelineTables(
                url, "triad_chaos_" + HexFormat.of().toHexDigits(new SecureRandom().nextLong()) + "_");
    }

    private String rows(Journal journal) {
        return prefix + journal.name().toLowerCase(Locale.ROOT);
    }

    private String counters(Journal journal) {
        return rows(journal) + "_counters";
    }

    void create() throws SQLException {
        try (Connection connection = connect()) {
            for (Journal journal : Journal.values()) {
                // The value is not unique, because a constraint would hide a message that is applied twice.
                Statements.execute(
                        connection,
                        "CREATE TABLE " + rows(journal)
                                + " (key_id INT, ordinal BIGINT, message_value BIGINT NOT NULL, PRIMARY KEY (key_id, ordinal))");
                Statements.execute(
                        connection,
                        "CREATE TABLE " + counters(journal) + " (key_id INT PRIMARY KEY, ordinal BIGINT NOT NULL)");
                for (int key = 0; key < KEYS; key++) {
                    Statements.update(connection, "INSERT INTO " + counters(journal) + " VALUES (?, 0)", key);
                }
            }
        }
    }

    /** Appends a value in the caller's transaction, which then holds the lock of the value's key. */
    void append(Connection connection, Journal journal, long value) throws SQLException {
        int key = Values.producer(value);
        Statements.update(
                connection, "UPDATE " + counters(journal) + " SET ordinal = ordinal + 1 WHERE key_id = ?", key);
        Statements.update(
                connection,
                "INSERT INTO " + rows(journal) + " SELECT key_id, ordinal, ? FROM " + counters(journal)
                        + " WHERE key_id = ?",
                value,
                key);
    }

    /** Returns the values by key, and those of one key in commit order. */
    List<Long> read(Journal journal) throws SQLException {
        List<Long> values = new ArrayList<>();
        try (Connection connection = connect();
                PreparedStatement select = connection.prepareStatement(
                        "SELECT message_value FROM " + rows(journal) + " ORDER BY key_id, ordinal");
                ResultSet rows = select.executeQuery()) {
            while (rows.next()) {
                values.add(rows.getLong(1));
            }
        }
        return values;
    }

    long count(Journal journal) throws SQLException {
        return count(rows(journal));
    }

    private long count(String table) throws SQLException {
        try (Connection connection = connect()) {
            return Objects.requireNonNull(Statements.number(connection, "SELECT count(*) FROM " + table));
        }
    }

    long outboxRows() throws SQLException {
        return count(prefix + "outbox");
    }

    /** Whether a session has locked the row that gives a relay its turn. */
    boolean isTurnLocked(String producerGroup) throws SQLException {
        String select = "SELECT content FROM " + prefix + "metadata WHERE name = ?";
        String turn = "outbox:" + producerGroup;
        try (Connection connection = connect()) {
            return Statements.number(connection, select, turn) != null
                    && Statements.number(connection, select + " FOR UPDATE SKIP LOCKED", turn) == null;
        }
    }

    void drop() throws SQLException {
        List<String> tables = Stream.concat(
                        PRODUCER_TABLES.stream().map(prefix::concat),
                        Stream.of(Journal.values()).flatMap(journal -> Stream.of(rows(journal), counters(journal))))
                .toList();
        try (Connection connection = connect();
                PreparedStatement drop =
                        connection.prepareStatement("DROP TABLE IF EXISTS " + String.join(", ", tables))) {
            drop.setQueryTimeout(DROP_TIMEOUT_SECONDS);
            drop.execute();
        }
    }

    private Connection connect() throws SQLException {
        Connection connection = url.getConnection();
        connection.setAutoCommit(true); // The URL may have turned it off.
        return connection;
    }
}
