package io.triadmq.ops.outbox;

import io.triadmq.client.internal.sql.SqlDialect;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.internal.database.Schema;
import java.sql.Connection;
import java.sql.SQLException;

/** Finds the tables of an outbox without writing to them, which a producer's start would do. */
public final class OutboxDatabase {
    private OutboxDatabase() {}

    /** The schema's database id is 0 until a producer has used the tables. */
    public static Schema schemaOf(Connection connection, String prefix) throws SQLException {
        Long id = Statements.number(connection, "SELECT content FROM " + prefix + "metadata WHERE name = 'database'");
        return new Schema(prefix, SqlDialect.of(connection), id == null ? 0 : id, /* hasOutbox= */ true);
    }
}
