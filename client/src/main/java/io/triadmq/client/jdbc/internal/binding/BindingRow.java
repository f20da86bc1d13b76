package io.triadmq.client.jdbc.internal.binding;

import io.triadmq.client.internal.sql.SqlConflicts;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.internal.database.Schema;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes a producer group's binding, the metadata row {@code cluster:GROUP}. A missing row means {@link Binding#NONE}.
 *
 * @param group the producer group as the outbox table names it
 */
public record BindingRow(Schema schema, String group) {
    public Binding read(Connection connection) throws SQLException {
        Long content = Statements.number(
                connection, "SELECT content FROM " + schema.metadataTable() + " WHERE name = ?", name());
        return content == null ? Binding.NONE : new Binding(content);
    }

    /**
     * Commits the next binding, unless another process has changed the expected one. Returns whether the next binding is stored
     * now. The connection must be at READ COMMITTED.
     */
    public boolean replace(Connection connection, Binding expected, Binding next) throws SQLException {
        String table = schema.metadataTable();
        try {
            if (schema.needsMetadataRow(connection, name())) {
                Statements.update(
                        connection, "INSERT INTO " + table + " (name, content) VALUES (?, ?)", name(), next.content());
            } else {
                Statements.update(
                        connection,
                        "UPDATE " + table + " SET content = ? WHERE name = ? AND content = ?",
                        next.content(),
                        name(),
                        expected.content());
            }
            connection.commit();
        } catch (SQLException e) {
            if (!SqlConflicts.isWrittenByAnother(e)) {
                throw e;
            }
            connection.rollback();
        }
        return read(connection).equals(next);
    }

    /**
     * Returns the sentences that tell an operator how to keep a copy's rows from moving; null if the outbox table is empty. No row
     * says where it was committed, so the statement fails until the operator has filled in the time of the restore.
     */
    public @Nullable String adviceForCopy(Connection connection) throws SQLException {
        String table = schema.outboxTable();
        return Statements.number(connection, "SELECT id FROM " + table + " ORDER BY id DESC LIMIT 1") == null
                ? null
                : "If this database is a copy of another environment's, delete the copied rows first: `DELETE FROM "
                        + table + " WHERE producer_group = " + literal(group) + " AND created_at < RESTORE_TIME`."
                        + " Replace RESTORE_TIME with the time at which the restore began, in milliseconds since 1970.";
    }

    /** Returns the statement with which an operator replaces a binding. */
    String statementFor(Binding binding) {
        return "UPDATE " + schema.metadataTable() + " SET content = " + binding.content() + " WHERE name = "
                + literal(name());
    }

    private static String literal(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    private String name() {
        return "cluster:" + group;
    }
}
