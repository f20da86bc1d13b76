package io.triadmq.client.jdbc.internal.outcome;

import io.triadmq.client.internal.sql.DriverConnection;
import io.triadmq.client.internal.sql.SqlDialect;
import io.triadmq.client.jdbc.internal.database.ServerInfo;
import io.triadmq.client.jdbc.internal.database.ServerInfo.LogPosition;
import io.triadmq.client.jdbc.internal.database.TransactionOrigin;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a server may answer ROLLBACK for a transaction whose outcome row is missing. Thread-safe.
 *
 * <p>A transaction that sends messages writes that row in the application's database. Its <i>origin</i> names the
 * <i>incarnation</i> that ran it: one run of a database server, from a start to the next shutdown.
 *
 * <p>A missing row proves a rollback only on a server that would have the row after a commit. A lagging replica or a
 * copy of the database may lack the row of a committed transaction, and a ROLLBACK from there would lose messages. Two
 * kinds of server qualify:
 *
 * <ul>
 *   <li>the incarnation that ran the transaction;
 *   <li>a server that took over from that incarnation by a restart or a failover. Its log must reach the transaction's
 *       start, and the sender must be unable to commit on the old server.
 * </ul>
 *
 * <p>The caller must apply these rules first, and look for the row afterwards. In the other order, replication could
 * deliver the row between the two steps. "The proof of a rollback" in the package comment has the rules.
 *
 * @param urlHash the hash of this producer's JDBC URL
 */
record RollbackRules(SqlDialect dialect, int urlHash, HeartbeatRows heartbeats) {
    // Error codes of MySQL and MariaDB.
    private static final int ACCESS_DENIED = 1227;
    private static final int SYNTAX_ERROR = 1064;

    /** Whether a MySQL or MariaDB server is set up to receive another server's commits. */
    private enum ReplicationSource {
        NONE,
        /** The server is a replica, even if its replication is paused. */
        CONFIGURED,
        /** The user lacks the privilege to ask, or the server does not know the statement. */
        UNKNOWN
    }

    /**
     * Returns null if the server may answer ROLLBACK. Otherwise returns the reason for the log.
     *
     * @param server the server that the connection leads to
     * @param senderMayCommit whether the sender is alive, and may still commit the transaction on the former primary
     */
    @Nullable
    String reasonToRefuse(Connection connection, ServerInfo server, TransactionOrigin origin, boolean senderMayCommit)
            throws SQLException {
        boolean idRowRewritten = origin.idRowXmin() != 0 && origin.idRowXmin() != server.idRowXmin();
        if (origin.tablesHash() != server.tablesHash() || idRowRewritten) {
            return "these tables are a copy of the transaction's, such as another tenant's, or were emptied";
        }
        boolean sameIncarnation = origin.incarnation() == server.incarnation();
        boolean mustHaveHeartbeat = !sameIncarnation || origin.heartbeatOnSameServer();
        if (mustHaveHeartbeat && !heartbeats.contains(connection, origin.heartbeat())) {
            return "this database lacks commits from before the transaction";
        }
        boolean ranInReplicationGroup =
                dialect == SqlDialect.MYSQL && origin.position().replicationGroup() != 0;
        if (ranInReplicationGroup && server.readOnly()) {
            // A replication group can commit a transaction that an expelled member has rolled back.
            // Only the group's conflict detection reveals such a commit, and it needs a write:
            // the insert of the ROLLBACK row.
            return "it ran in a replication group, and this server is not the primary";
        }
        if (sameIncarnation) {
            return null;
        }
        if (origin.urlHash() != urlHash) {
            return "it ran on another server at another JDBC URL";
        }
        if (senderMayCommit) {
            return "it ran on another server, where its sender may still commit it";
        }
        return reasonToRefuseOnOtherServer(connection, server, origin);
    }

    /** Applies the rules for another incarnation than the origin's: it must have taken over with a long enough log. */
    private @Nullable String reasonToRefuseOnOtherServer(
            Connection connection, ServerInfo server, TransactionOrigin origin) throws SQLException {
        LogPosition start = origin.position();
        String behind = "this server's history ends before the transaction's start";
        Long takeoverPosition = heartbeats.takeoverPositionAfter(connection, origin);
        if (takeoverPosition != null) {
            // The metadata table shows that a later incarnation has continued the origin's log. A restart
            // keeps the whole durable log, and a commit would have been durable. A promoted replica may
            // have received any part of the log, so it must have the transaction's own writes.
            boolean restarted = dialect == SqlDialect.POSTGRESQL
                    && start.timeline() == server.position().timeline();
            return takeoverPosition >= (restarted ? start.durable() : start.written()) ? null : behind;
        }
        // A promoted MySQL or MariaDB replica writes a log of its own, so its GTIDs must prove the takeover.
        boolean mayBePromotedMySqlReplica = dialect.isMySqlFamily()
                && !start.logName().equals(server.position().logName())
                && !server.readOnly();
        if (!mayBePromotedMySqlReplica) {
            return "this server has not taken over from the server that ran it";
        }
        ReplicationSource replicationSource = replicationSource(connection);
        if (replicationSource != ReplicationSource.NONE) {
            return describe(replicationSource);
        }
        boolean sameGroup = start.replicationGroup() != 0
                && start.replicationGroup() == server.position().replicationGroup();
        if (start.replicationGroup() != 0 && !sameGroup) {
            return "it ran in a replication group that this server is not a member of";
        }
        if (start.written() == 0 && !sameGroup) {
            return "it ran on another server, which had no GTID to prove this server's history by";
        }
        boolean hasOwnGtids = server.lastGtids().getOrDefault(start.logName(), 0L) >= start.written();
        boolean hasGtidsOfGroup =
                !sameGroup || server.position().groupTransactionCount() >= start.groupTransactionCount();
        return hasOwnGtids && hasGtidsOfGroup ? null : behind;
    }

    private String describe(ReplicationSource replicationSource) {
        return replicationSource == ReplicationSource.CONFIGURED
                ? "this server still has a replication source, which may have committed it; a new primary needs RESET REPLICA ALL"
                : "it may have run on another server, and the user cannot see whether this one is a replica; grant "
                        + (dialect == SqlDialect.MARIADB ? "SLAVE MONITOR" : "REPLICATION CLIENT");
    }

    private ReplicationSource replicationSource(Connection connection) throws SQLException {
        String show = dialect == SqlDialect.MARIADB ? "SHOW ALL SLAVES STATUS" : "SHOW REPLICA STATUS";
        try (Statement statement = DriverConnection.of(connection).createStatement();
                ResultSet sources = statement.executeQuery(show)) {
            return sources.next() ? ReplicationSource.CONFIGURED : ReplicationSource.NONE;
        } catch (SQLException e) {
            if (e.getErrorCode() == ACCESS_DENIED || e.getErrorCode() == SYNTAX_ERROR) {
                return ReplicationSource.UNKNOWN;
            }
            throw e;
        }
    }
}
