package io.triadmq.ops.outbox;

import io.triadmq.client.internal.sql.SqlDialect;
import io.triadmq.client.jdbc.internal.database.Schema;
import io.triadmq.client.jdbc.internal.database.ServerRole;
import io.triadmq.client.jdbc.internal.outbox.RowSecurity;
import java.sql.Connection;
import java.sql.SQLException;

/** Finds the tables of an outbox without writing to them, which a producer's start would do. */
public final class OutboxDatabase {
    private OutboxDatabase() {}

    /**
     * Throws unless the server is known to be a primary. On a replica, a relay would send the primary's rows a second time, and any
     * write can stop the replication. For a replica, the SQLSTATE is that of a read-only server, because a failover can end either
     * state. A missing right needs an operator.
     *
     * @param allowsReplica whether to accept any writable server
     */
    public static void requirePrimary(Connection connection, String prefix, boolean allowsReplica) throws SQLException {
        ServerRole role = ServerRole.of(connection, prefix);
        if (role == ServerRole.READ_ONLY) {
            throw new SQLException("the server is read-only; give --url the primary", "25006");
        }
        if (allowsReplica) {
            return;
        }
        if (role.isWritableReplica()) {
            throw new SQLException(
                    "the server is a replica; give --url the primary, or add --allow-replica if your programs insert the rows on this server",
                    "25006");
        }
        String doubt = role.doubt();
        if (doubt != null) {
            throw new SQLException(
                    "--url may lead to a replica: " + doubt
                            + ". On a replica, a relay sends each row a second time, and a write can stop the replication."
                            + " Add --allow-replica if your programs insert the rows on this server",
                    role == ServerRole.UNKNOWN ? "42000" : "25006");
        }
    }

    public static void requireAllRowsVisible(Connection connection, String prefix) throws SQLException {
        RowSecurity.requireAllRowsVisible(connection, SqlDialect.of(connection), prefix + "outbox");
    }

    public static void requireAllRowsReadable(Connection connection, String prefix) throws SQLException {
        RowSecurity.requireAllRowsReadable(connection, SqlDialect.of(connection), prefix + "outbox");
    }

    /** Throws if a failed restore has corrupted the metadata. The schema's database id is 0 until a producer has used the tables. */
    public static Schema schemaOf(Connection connection, String prefix) throws SQLException {
        Long id = Schema.readId(connection, prefix);
        Schema schema = new Schema(prefix, SqlDialect.of(connection), id == null ? 0 : id, /* hasOutbox= */ true);
        schema.requireUniqueMetadata(connection);
        return schema;
    }
}
