package io.triadmq.client.jdbc;

import io.triadmq.client.jdbc.sql.Postgres;
import io.triadmq.client.jdbc.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.OptionalInt;

/**
 * Counts a PostgreSQL transaction's messages in a custom setting. A rollback undoes a setting as it undoes a row, but SET and SHOW do
 * not start the snapshot of REPEATABLE READ and SERIALIZABLE. Not thread-safe.
 *
 * <p>The value is {@code ID:COUNT}, and ends with {@code :open} until the transaction ends. It outlives the transaction only after a
 * commit without {@code prepare()}, as the evidence of that commit.
 */
final class SessionCounter {
    private static final String NAME = "triadmq.sent";

    private final Connection connection;
    private final String prefix;
    private boolean set;

    SessionCounter(Connection connection, String id) {
        this.connection = connection;
        this.prefix = id + ":";
    }

    /** Returns the new count. */
    int add(int messages) throws SQLException {
        int count = (set ? countIn(show()) : 0) + messages;
        String assignment = NAME + " = '" + prefix + count;
        Sql.execute(connection, "SET " + assignment + "'; SET LOCAL " + assignment + ":open'");
        set = true;
        return count;
    }

    /** Returns the count, and removes it from the session. */
    int finish() throws SQLException {
        int count = countIn(show());
        Sql.execute(connection, "RESET " + NAME);
        return count;
    }

    /** The count that a commit has left, or 0. It is empty if the connection cannot tell any more. */
    OptionalInt committed() {
        try {
            boolean idle = Postgres.isIdle(connection);
            try {
                String value = show();
                return OptionalInt.of(value.endsWith(":open") || countIn(value) == 0 ? 0 : finish());
            } finally {
                if (idle) {
                    connection.commit();
                }
            }
        } catch (SQLException e) {
            boolean aborted = "25P02".equals(e.getSQLState());
            return aborted ? OptionalInt.of(0) : OptionalInt.empty();
        }
    }

    private String show() throws SQLException {
        return String.valueOf(Sql.text(connection, "SHOW " + NAME));
    }

    private int countIn(String value) {
        return value.startsWith(prefix) ? Integer.parseInt(value.split(":", -1)[1]) : 0;
    }
}
