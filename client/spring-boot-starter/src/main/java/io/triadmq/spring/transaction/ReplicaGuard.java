package io.triadmq.spring.transaction;

import io.triadmq.client.internal.sql.ConnectionLease;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.internal.database.ServerRole;
import io.triadmq.spring.internal.ProducerTables;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a producer may start on one database. On a replica, its relay would send the primary's rows a second time, and its
 * writes can stop the replication. One thread at a time calls {@link #allowsStart}; the other methods are thread-safe.
 *
 * <p>If the application has several databases, such as the targets of a read/write router, the starter therefore leaves
 * each replica alone: it writes nothing there, and runs no relay. A PostgreSQL database counts as a replica if it is a
 * standby, or if a running subscription covers the starter's tables. A MySQL or MariaDB database counts as one if it
 * has {@code read_only} on, or its replication runs. On MariaDB, a writable default target that has replicas itself
 * counts as a primary, with a warning. On MySQL, the user needs {@code REPLICATION CLIENT}. Without that right, the
 * starter recognizes only a replica with one source, whose binary log is named {@code binlog}, {@code mysql-bin}, or
 * like the replica's.
 *
 * <p>The starter begins to use a replica when a transaction sends there or runs a {@code once} listener there. It also
 * does so within about 20 s of a promotion: the replica is writable and no longer replicates, and its old primary is
 * down, read-only or a replica. A writable replica whose replication is stopped at the application's start looks like a
 * tenant that was made from a template. The starter warns, and uses it. The starter also keeps using a primary that
 * becomes a writable replica later. To exclude a router's targets yourself, list only the primaries in a {@code
 * TenantDataSources} bean.
 */
final class ReplicaGuard {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaGuard.class);

    private final String name;
    private final DataSource source;
    private final ProducerTables tables;
    private final DatabaseProducers all;

    private volatile @Nullable TableLocation location;
    private volatile @Nullable Replica replica;

    /** The {@link ServerRole#doubt} of the last attempt to start. */
    private volatile @Nullable String doubt;

    /** Whether a transaction of the application has asked for the producer. */
    private volatile boolean applicationWrites;

    ReplicaGuard(String name, DataSource source, ProducerTables tables, DatabaseProducers all) {
        this.name = name;
        this.source = source;
        this.tables = tables;
        this.all = all;
    }

    /** Returns false for a replica that accepts writes, and throws for a read-only server. Writes nothing. */
    boolean allowsStart() throws SQLException {
        try (ConnectionLease lease = ConnectionLease.from(source)) {
            Connection connection = lease.get();
            location = TableLocation.of(connection, tables.prefix());
            ServerRole role = ServerRole.of(connection, tables.prefix());
            doubt = role.doubt();
            if (all.hasSeveral() && isReplica(role)) {
                if (replica == null) {
                    LOG.info("database '{}': {}", name, Replica.LEFT_ALONE);
                }
                replica = Replica.read(
                        connection, tables, tables.outbox() && primaries().isEmpty());
            } else {
                replica = null;
            }
            // MySQL lets a privileged user write to a read-only server.
            if (role == ServerRole.READ_ONLY) {
                applicationWrites = false;
                throw new SQLException("the server is read-only");
            }
            return replica == null;
        }
    }

    private boolean isReplica(ServerRole role) {
        if (applicationWrites && role != ServerRole.READ_ONLY) {
            return false;
        }
        return switch (role) {
            case READ_ONLY, WRITABLE_REPLICA -> true;
            case REPLICA_AND_SOURCE -> {
                boolean mayBePrimary = all.isDefault(source);
                if (mayBePrimary) {
                    warnOfDoubt("both follows another server and has replicas");
                }
                yield !mayBePrimary;
            }
            // While its primary takes writes, a known replica has only paused, as for a backup.
            case PRIMARY, STOPPED_REPLICA, UNKNOWN ->
                primaries().stream().anyMatch(primary -> primary.guard().isWritablePrimary());
        };
    }

    private boolean isWritablePrimary() {
        try (ConnectionLease connection = ConnectionLease.readCommitted(source)) {
            ServerRole role = ServerRole.of(connection.get(), tables.prefix());
            return role != ServerRole.READ_ONLY && role != ServerRole.WRITABLE_REPLICA;
        } catch (SQLException | RuntimeException e) {
            LOG.debug("database '{}' does not answer", name, e);
            return false;
        }
    }

    /** Returns the running databases that this replica may be a copy of. Empty unless this database is left alone. */
    List<DatabaseProducer> primaries() {
        Replica known = replica;
        return known == null ? List.of() : inSameSchema(known::hasDatabaseIdOf);
    }

    /** A replica whose replication is stopped or hidden looks like a tenant that was made from a template. */
    void warnIfCopy(JdbcProducer started) {
        String cause = doubt == null ? "" : ", and " + doubt;
        inSameSchema(other -> other.producerGroup().equals(started.producerGroup())).stream()
                .filter(other -> !applicationWrites && !other.guard().location().equals(location()))
                .findFirst()
                .ifPresent(other -> warnOfDoubt("has the same name and id as database '" + other.name() + "'" + cause));
    }

    private List<DatabaseProducer> inSameSchema(Predicate<JdbcProducer> hasSameId) {
        return all.running(hasSameId).stream()
                .filter(other ->
                        other.guard().location().schema().equals(location().schema()))
                .toList();
    }

    private void warnOfDoubt(String finding) {
        LOG.warn(
                "database '{}' {}. TriadMQ cannot tell whether that is a replica, and writes there."
                        + " To exclude a replica, list only the primaries in a TenantDataSources bean",
                name,
                finding);
    }

    void noteApplicationWrite() {
        applicationWrites = true;
    }

    boolean applicationWrites() {
        return applicationWrites;
    }

    /** Null unless the database is left alone. A replica that stops answering stays a replica. */
    @Nullable
    Replica replica() {
        return replica;
    }

    /** Known once the producer runs, or the database is left alone. */
    TableLocation location() {
        return Objects.requireNonNull(location);
    }
}
