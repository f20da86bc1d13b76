package io.triadmq.client.jdbc;

import io.triadmq.client.jdbc.sql.Dialect;
import io.triadmq.client.jdbc.sql.Sql;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/**
 * Tells the database that ran a transaction from a copy of it, where a missing outcome proves nothing. Thread-safe.
 *
 * <p>Each producer commits a growing heartbeat to a metadata row of its own, and each transaction id names a recent heartbeat.
 * A replica receives the heartbeats, but a copy keeps the last one. The row's name also has the table's location, so the copied
 * rows do not count at all in a copy that the server can tell from a replica.
 *
 * <p>A disk snapshot has the same data as a replica. So a producer writes one row for the JDBC URL and one for the server, and a
 * reader must match either: a restart or a failover keeps the URL, and a second URL of the primary keeps the server.
 */
final class HeartbeatRows {
    /** On the row with the database's id. A restored dump has another table id and another inserting transaction. */
    static final String POSTGRES_LOCATION = "concat_ws(':', current_database(), tableoid, xmin)";

    private static final String POSTGRES_SERVER =
            "SELECT CAST(extract(epoch FROM pg_postmaster_start_time()) * 1000000 AS BIGINT)";
    private static final String MYSQL_SERVER =
            "SELECT crc32(concat_ws(':', @@hostname, @@port, @@datadir, @@server_id))";
    private static final String PREFIX = "alive:";

    /** A producer's last heartbeat is older than its last transaction, by much if its connection for checks was broken. */
    private static final Duration EXTRA_RETENTION = Duration.ofDays(1);

    private final Schema schema;
    private final String table;
    private final String suffix;
    private volatile String lastLocation = "";

    HeartbeatRows(Schema schema, String group) {
        this.schema = schema;
        this.table = schema.metadata();
        this.suffix = ":" + group;
    }

    /** Commits a producer's next heartbeat. One thread per producer calls this. */
    void write(Connection connection, TransactionIds ids) throws SQLException {
        String location = location(connection);
        long heartbeat = ids.nextHeartbeat();
        for (String name : rowNames(connection, location, ids.instance())) {
            if (Sql.update(connection, "UPDATE " + table + " SET content = ? WHERE name = ?", heartbeat, name) == 0) {
                schema.requireSameDatabase(connection);
                Sql.update(connection, "INSERT INTO " + table + " (name, content) VALUES (?, ?)", name, heartbeat);
            }
        }
        connection.commit();
        ids.heartbeatCommitted(heartbeat);
        lastLocation = location;
    }

    /** Where this producer's last heartbeat went, and so where its outcomes are read. */
    String lastLocation() {
        return lastLocation;
    }

    /** Whether this database has the heartbeat that the transaction names, or a later one. */
    boolean cover(Connection connection, String id) throws SQLException {
        for (String name : rowNames(connection, location(connection), TransactionIds.instanceOf(id))) {
            Long heartbeat = Sql.number(connection, "SELECT content FROM " + table + " WHERE name = ?", name);
            if (heartbeat != null && heartbeat >= TransactionIds.heartbeatOf(id)) {
                return true;
            }
        }
        return false;
    }

    /** Deletes by key, because a range would wait in InnoDB for the locks that transactions hold on the database's id. */
    void deleteBefore(Connection connection, long millis) throws SQLException {
        List<String> names = new ArrayList<>();
        try (PreparedStatement query =
                connection.prepareStatement("SELECT name FROM " + table + " WHERE content < ?")) {
            Sql.bind(query, millis - EXTRA_RETENTION.toMillis());
            try (ResultSet rows = query.executeQuery()) {
                while (rows.next()) {
                    names.add(rows.getString(1));
                }
            }
        }
        for (String name : names) {
            if (name.startsWith(PREFIX) && name.endsWith(suffix)) {
                Sql.update(connection, "DELETE FROM " + table + " WHERE name = ?", name);
            }
        }
        connection.commit();
    }

    private List<String> rowNames(Connection connection, String location, String instance) throws SQLException {
        String url = String.valueOf(connection.getMetaData().getURL()).replaceFirst("[?;].*", "");
        String byUrl = rowName(location + " " + url, instance);
        if (schema.dialect() == Dialect.STANDARD) {
            return List.of(byUrl);
        }
        Long server = Sql.number(connection, schema.dialect() == Dialect.POSTGRESQL ? POSTGRES_SERVER : MYSQL_SERVER);
        return List.of(byUrl, rowName(location + " " + server, instance));
    }

    private String rowName(String location, String instance) {
        return PREFIX + instance + ":" + HexFormat.of().toHexDigits(location.hashCode()) + suffix;
    }

    /** Equal on a primary and its replicas. */
    String location(Connection connection) throws SQLException {
        if (schema.dialect() != Dialect.POSTGRESQL) {
            return (table.contains(".") ? table : connection.getCatalog() + "." + table).toLowerCase(Locale.ROOT);
        }
        try (PreparedStatement query =
                        connection.prepareStatement("SELECT " + POSTGRES_LOCATION + schema.fromThisDatabase());
                ResultSet rows = query.executeQuery()) {
            if (!rows.next()) {
                throw schema.otherDatabase();
            }
            return rows.getString(1);
        }
    }
}
