package io.triadmq.client.jdbc.internal.database;

import io.triadmq.client.internal.sql.DriverConnection;
import io.triadmq.client.internal.sql.SqlDialect;
import io.triadmq.client.internal.sql.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The part that a database server has in replication. The queries write nothing, and need no privilege. */
public enum ServerRole {
    /** Nothing shows that the server replicates now. A replica whose replication is stopped looks the same. */
    PRIMARY,

    READ_ONLY,

    /** The server applies another server's changes, and also accepts writes. A write can stop its replication. */
    WRITABLE_REPLICA,

    /** A writable MariaDB replica that has replicas itself. It may be one of two primaries that follow each other. */
    REPLICA_AND_SOURCE;

    private static final Logger LOG = LoggerFactory.getLogger(ServerRole.class);

    private static final String POSTGRES_SUBSCRIBES = "SELECT 1 FROM pg_subscription_rel r JOIN pg_stat_subscription s"
            + " ON s.subid = r.srsubid WHERE s.pid IS NOT NULL AND r.srrelid IN (to_regclass(?), to_regclass(?))";

    /**
     * MySQL shows its replication status only to privileged users. But any user may wait for a position that has long passed. The
     * result is NULL unless the applier runs and the source's binary log has that name. So this tries the server's own name, and the
     * usual ones.
     */
    private static final String MYSQL_APPLIES = "SELECT 1 FROM DUAL WHERE coalesce("
            + "master_pos_wait(concat(substring_index(@@log_bin_basename, '/', -1), '.000001'), 4, 1),"
            + " master_pos_wait('binlog.000001', 4, 1), master_pos_wait('mysql-bin.000001', 4, 1)) IS NOT NULL";

    public static ServerRole of(Connection connection, String prefix) throws SQLException {
        SqlDialect dialect = SqlDialect.of(connection);
        if (isReadOnly(connection, dialect)) {
            return READ_ONLY;
        }
        boolean replicates =
                switch (dialect) {
                    case POSTGRESQL -> shows(connection, POSTGRES_SUBSCRIBES, prefix + "metadata", prefix + "outbox");
                    case MARIADB -> hasPositiveStatus(connection, "Slaves_running");
                    case MYSQL -> shows(connection, MYSQL_APPLIES);
                    case STANDARD -> false;
                };
        if (!replicates) {
            return PRIMARY;
        }
        return dialect == SqlDialect.MARIADB && hasPositiveStatus(connection, "Slaves_connected")
                ? REPLICA_AND_SOURCE
                : WRITABLE_REPLICA;
    }

    private static boolean isReadOnly(Connection connection, SqlDialect dialect) throws SQLException {
        return switch (dialect) {
            case POSTGRESQL -> Statements.number(connection, "SELECT 1 WHERE pg_is_in_recovery()") != null;
            case MYSQL, MARIADB ->
                Statements.number(connection, "SELECT 1 FROM DUAL WHERE concat(@@read_only) IN ('0', 'OFF')") == null;
            case STANDARD -> false;
        };
    }

    private static boolean hasPositiveStatus(Connection connection, String variable) throws SQLException {
        return shows(connection, "SHOW GLOBAL STATUS WHERE Variable_name = '" + variable + "' AND Value > 0");
    }

    /** Whether the query returns a row; false if a proxy or a hosted service refuses the query. */
    private static boolean shows(Connection connection, String query, Object... values) throws SQLException {
        try {
            return Statements.text(DriverConnection.of(connection), query, values) != null;
        } catch (SQLException refused) {
            LOG.debug("the database does not answer {}", query, refused);
            connection.rollback(); // Throws if the connection is broken.
            return false;
        }
    }
}
