package io.triadmq.client.jdbc.internal.database;

import io.triadmq.client.internal.sql.DriverConnection;
import io.triadmq.client.internal.sql.SqlDialect;
import io.triadmq.client.internal.sql.Statements;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The part that a database server has in replication. The queries write nothing. Only MySQL needs a right for a certain answer. */
public enum ServerRole {
    /** The server does not replicate now. A stopped replica of PostgreSQL or MariaDB looks the same. */
    PRIMARY,

    READ_ONLY,

    /** The server applies another server's changes, and also accepts writes. A write can stop its replication. */
    WRITABLE_REPLICA,

    /** A writable MariaDB replica that has replicas itself. It may be one of two primaries that follow each other. */
    REPLICA_AND_SOURCE,

    /** A writable MySQL server whose replication is configured, but stopped. It is a paused replica, or a promoted one. */
    STOPPED_REPLICA,

    /** A writable server that does not show the user whether it replicates. */
    UNKNOWN;

    private static final Logger LOG = LoggerFactory.getLogger(ServerRole.class);

    private static final String POSTGRES_SUBSCRIBES = "SELECT 1 FROM pg_subscription_rel r JOIN pg_stat_subscription s"
            + " ON s.subid = r.srsubid WHERE s.pid IS NOT NULL AND r.srrelid IN (to_regclass(?), to_regclass(?))";

    /**
     * Finds some replicas for a user who may not read MySQL's replication status. Any user may wait for a position that has long
     * passed. The result is NULL unless the applier runs and the source's binary log has that name. So a row proves a replica, and
     * no row proves nothing.
     */
    private static final String MYSQL_APPLIES = "SELECT 1 FROM DUAL WHERE coalesce("
            + "master_pos_wait(concat(substring_index(@@log_bin_basename, '/', -1), '.000001'), 4, 1),"
            + " master_pos_wait('binlog.000001', 4, 1), master_pos_wait('mysql-bin.000001', 4, 1)) IS NOT NULL";

    /** The answer to a query, which a missing right, a proxy or a hosted service may refuse. */
    private enum Answer {
        ROW,
        NO_ROW,
        REFUSED
    }

    public static ServerRole of(Connection connection, String prefix) throws SQLException {
        SqlDialect dialect = SqlDialect.of(connection);
        if (isReadOnly(connection, dialect)) {
            return READ_ONLY;
        }
        return switch (dialect) {
            case POSTGRESQL -> replicaIf(ask(connection, POSTGRES_SUBSCRIBES, prefix + "metadata", prefix + "outbox"));
            case MARIADB -> ofMariaDb(connection);
            case MYSQL -> ofMySql(connection, prefix);
            case STANDARD -> PRIMARY;
        };
    }

    /** Whether the server is known to apply another server's changes now, although it accepts writes. */
    public boolean isWritableReplica() {
        return this == WRITABLE_REPLICA || this == REPLICA_AND_SOURCE;
    }

    /** Returns why the server may be a replica, and how an operator ends the doubt; null if the role is certain. */
    public @Nullable String doubt() {
        return switch (this) {
            case UNKNOWN ->
                "the server does not show this user its replication status (on MySQL, grant REPLICATION CLIENT)";
            case STOPPED_REPLICA ->
                "the server has a replication source, but its replication is stopped"
                        + " (on a new primary, run RESET REPLICA ALL)";
            case PRIMARY, READ_ONLY, WRITABLE_REPLICA, REPLICA_AND_SOURCE -> null;
        };
    }

    private static ServerRole ofMySql(Connection connection, String prefix) throws SQLException {
        // A prefix with a dot names another database than the connection's.
        String database = prefix.contains(".") ? null : Statements.text(connection, "SELECT DATABASE()");
        ServerRole role = ofChannels(connection, "SHOW REPLICA STATUS", "Replica", database);
        if (role == UNKNOWN) {
            // The statement's name before MySQL 8.0.22.
            role = ofChannels(connection, "SHOW SLAVE STATUS", "Slave", database);
        }
        return role == UNKNOWN && ask(connection, MYSQL_APPLIES) == Answer.ROW ? WRITABLE_REPLICA : role;
    }

    /** Every user may read these counters. The full status needs a right, and MariaDB's driver logs a refusal as a warning. */
    private static ServerRole ofMariaDb(Connection connection) throws SQLException {
        ServerRole role = replicaIf(askForPositiveStatus(connection, "Slaves_running"));
        return role == WRITABLE_REPLICA && askForPositiveStatus(connection, "Slaves_connected") == Answer.ROW
                ? REPLICA_AND_SOURCE
                : role;
    }

    /** Reads a replication status, which has a row for each source. The names of its columns start with the prefix. */
    private static ServerRole ofChannels(
            Connection connection, String show, String columnPrefix, @Nullable String database) throws SQLException {
        try (Statement statement = DriverConnection.of(connection).createStatement();
                ResultSet channels = statement.executeQuery(show)) {
            ServerRole role = PRIMARY;
            while (channels.next()) {
                if (leavesOut(channels, database)) {
                    continue;
                }
                boolean applies = "Yes".equals(channels.getString(columnPrefix + "_SQL_Running"));
                boolean receives = "Yes".equals(channels.getString(columnPrefix + "_IO_Running"));
                if (applies || receives) {
                    return WRITABLE_REPLICA;
                }
                role = STOPPED_REPLICA;
            }
            return role;
        } catch (SQLException refused) {
            recover(connection, show, refused);
            return UNKNOWN;
        }
    }

    /** Whether a channel's database filters exclude the database. The server's rule for the case of names is unknown here. */
    private static boolean leavesOut(ResultSet channel, @Nullable String database) throws SQLException {
        if (database == null) {
            return false;
        }
        List<String> only = names(channel.getString("Replicate_Do_DB"));
        return only.isEmpty()
                ? names(channel.getString("Replicate_Ignore_DB")).contains(database)
                : only.stream().noneMatch(database::equalsIgnoreCase);
    }

    private static List<String> names(@Nullable String list) {
        return list == null || list.isEmpty() ? List.of() : List.of(list.split(",", -1));
    }

    private static ServerRole replicaIf(Answer answer) {
        return switch (answer) {
            case ROW -> WRITABLE_REPLICA;
            case NO_ROW -> PRIMARY;
            case REFUSED -> UNKNOWN;
        };
    }

    private static boolean isReadOnly(Connection connection, SqlDialect dialect) throws SQLException {
        return switch (dialect) {
            case POSTGRESQL -> Statements.number(connection, "SELECT 1 WHERE pg_is_in_recovery()") != null;
            case MYSQL, MARIADB ->
                Statements.number(connection, "SELECT 1 FROM DUAL WHERE concat(@@read_only) IN ('0', 'OFF')") == null;
            case STANDARD -> false;
        };
    }

    private static Answer askForPositiveStatus(Connection connection, String variable) throws SQLException {
        return ask(connection, "SHOW GLOBAL STATUS WHERE Variable_name = '" + variable + "' AND Value > 0");
    }

    private static Answer ask(Connection connection, String query, Object... values) throws SQLException {
        try {
            return Statements.text(DriverConnection.of(connection), query, values) == null ? Answer.NO_ROW : Answer.ROW;
        } catch (SQLException refused) {
            recover(connection, query, refused);
            return Answer.REFUSED;
        }
    }

    /** Throws if the connection is broken. */
    private static void recover(Connection connection, String query, SQLException refusal) throws SQLException {
        LOG.debug("the database does not answer {}", query, refusal);
        connection.rollback();
    }
}
