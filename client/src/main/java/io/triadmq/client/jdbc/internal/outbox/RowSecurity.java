package io.triadmq.client.jdbc.internal.outbox;

import io.triadmq.client.internal.sql.DriverConnection;
import io.triadmq.client.internal.sql.SqlDialect;
import io.triadmq.client.internal.sql.Statements;
import java.sql.Connection;
import java.sql.SQLException;

/** Detects PostgreSQL's row-level security on an outbox table. The database hides rows without an error, so the table would look empty. */
public final class RowSecurity {
    /** Finds a command (SELECT, UPDATE or DELETE) for which the user's policies do not plainly allow every row. Role 0 is PUBLIC. */
    private static final String RESTRICTED_COMMAND = """
        SELECT 1 FROM (VALUES ('r'), ('w'), ('d')) commands (letter)
        WHERE (
            SELECT bool_or(polpermissive AND pg_get_expr(polqual, polrelid) = 'true')
                AND bool_and(polpermissive OR pg_get_expr(polqual, polrelid) = 'true')
            FROM pg_policy
            WHERE polrelid = to_regclass(?) AND CAST(polcmd AS text) IN (letter, '*')
                AND EXISTS (SELECT 1 FROM unnest(polroles) roles (id) WHERE CASE WHEN id = 0 THEN true ELSE pg_has_role(id, 'USAGE') END)
        ) IS NOT TRUE
        LIMIT 1""";

    private RowSecurity() {}

    /** Throws if a policy can hide rows from the connection's user. A missing table passes. */
    public static void requireAllRowsVisible(Connection connection, SqlDialect dialect, String table)
            throws SQLException {
        if (dialect == SqlDialect.POSTGRESQL
                && Statements.number(connection, "SELECT 1 WHERE row_security_active(to_regclass(?))", table) != null
                && Statements.number(DriverConnection.of(connection), RESTRICTED_COMMAND, table) != null) {
            throw new SQLException(
                    "row-level security can hide rows of " + table
                            + " from this user; run CREATE POLICY triad_relay ON " + table
                            + " TO <user> USING (true), and exempt the user from the table's restrictive policies",
                    "42501");
        }
    }
}
