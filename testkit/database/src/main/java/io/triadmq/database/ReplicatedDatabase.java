package io.triadmq.database;

import io.triadmq.database.DatabaseServer.Kind;
import io.triadmq.testing.TcpRelay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A primary and an asynchronous replica behind one address, with the steps that an operator or a failover tool takes. MariaDB and
 * MySQL replicate with GTIDs. One thread uses it at a time.
 */
public final class ReplicatedDatabase implements AutoCloseable {
    private final Kind kind;
    private final TcpRelay address;
    private final List<DatabaseServer> servers = new ArrayList<>();

    /** The replication streams, whose delay is the lag. */
    private final List<TcpRelay> links = new ArrayList<>();

    private DatabaseServer primary;
    private @Nullable DatabaseServer replica;

    /** Starts the primary only. */
    public ReplicatedDatabase(Kind kind) {
        this.kind = kind;
        primary = DatabaseServer.startPrimary(kind);
        servers.add(primary);
        address = new TcpRelay(primary.port());
    }

    /** The JDBC URL of the address in front. It never changes. */
    public String url() {
        return primary.urlAt(address.port());
    }

    public DatabaseServer primary() {
        return primary;
    }

    public DatabaseServer replica() {
        return Objects.requireNonNull(replica, "there is no replica; call newReplica()");
    }

    /** Removes all servers but the primary, and points the address at it. */
    public void reset() {
        cutReplication();
        routeTo(primary);
        servers.stream().filter(server -> !server.equals(primary)).forEach(DatabaseServer::close);
        servers.retainAll(List.of(primary));
        replica = null;
        if (kind != Kind.POSTGRESQL) {
            primary.execute("STOP REPLICA", "RESET REPLICA ALL");
        }
    }

    /** Replaces all servers but the primary with a read-only replica, and waits until it streams without lag. */
    public void newReplica() {
        reset();
        int port = newLink(primary);
        DatabaseServer copy = primary.startReplica(port);
        servers.add(copy);
        replica = copy;
        if (kind == Kind.POSTGRESQL) {
            copy.awaitResult("SELECT status FROM pg_stat_wal_receiver", "streaming");
        } else {
            copy.execute("SET GLOBAL read_only = 1");
            follow(copy, port, primary);
        }
    }

    /** Makes the replica of MariaDB or MySQL writable, and the primary its replica too. */
    public void replicateBothWays() {
        replica().execute("SET GLOBAL read_only = 0");
        awaitReplica();
        follow(primary, newLink(replica()), replica());
    }

    /** Makes the primary and the replica of MySQL a single-primary group of Group Replication. */
    public void formGroup() {
        awaitReplica();
        replica().execute("STOP REPLICA", "RESET REPLICA ALL");
        cutReplication();
        String name = UUID.randomUUID().toString();
        for (DatabaseServer member : List.of(primary, replica())) {
            // The communication stack MYSQL uses the server's own loopback port.
            member.execute(
                    "INSTALL PLUGIN group_replication SONAME 'group_replication.so'",
                    "SET GLOBAL group_replication_group_name = '" + name + "'",
                    "SET GLOBAL group_replication_communication_stack = 'MYSQL'",
                    "SET GLOBAL group_replication_local_address = '127.0.0.1:" + member.port() + "'",
                    "SET GLOBAL group_replication_advertise_recovery_endpoints = '127.0.0.1:" + member.port() + "'",
                    "SET GLOBAL group_replication_group_seeds = '127.0.0.1:" + primary.port() + "'",
                    "SET GLOBAL group_replication_bootstrap_group = " + member.equals(primary),
                    "CHANGE REPLICATION SOURCE TO SOURCE_USER = 'admin' FOR CHANNEL 'group_replication_recovery'",
                    "START GROUP_REPLICATION",
                    "SET GLOBAL group_replication_bootstrap_group = OFF");
        }
        String online =
                "SELECT COUNT(*) FROM performance_schema.replication_group_members WHERE member_state = 'ONLINE'";
        replica().awaitResult(online, "2");
    }

    /** Makes the group's other member the primary. The old primary stays in the group, and the address closes its connections. */
    public void changePrimaryOfGroup() {
        DatabaseServer next = replica();
        primary.execute("SELECT group_replication_set_as_primary('" + next.execute("SELECT @@server_uuid") + "')");
        replica = primary;
        primary = next;
        routeTo(primary);
        address.disconnect();
    }

    private int newLink(DatabaseServer source) {
        TcpRelay link = new TcpRelay(source.port());
        links.add(link);
        return link.port();
    }

    private void follow(DatabaseServer follower, int port, DatabaseServer source) {
        if (kind == Kind.MARIADB) {
            follower.execute(
                    "SET GLOBAL gtid_slave_pos = @@gtid_binlog_pos",
                    "CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_USER = 'admin', MASTER_USE_GTID = slave_pos,"
                            + " MASTER_PORT = " + port);
        } else {
            follower.execute("CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_USER = 'admin',"
                    + " SOURCE_AUTO_POSITION = 1, SOURCE_PORT = " + port);
        }
        follower.execute("START REPLICA");
        // Only a new transaction shows that the stream is connected.
        source.execute("CREATE DATABASE IF NOT EXISTS test");
        awaitCaughtUp(follower, source);
    }

    /** Delays the replication streams from now on. */
    public void lag(Duration lag) {
        links.forEach(link -> link.delayResponses(lag));
    }

    /** Ends replication, as a network partition does. The bytes in flight are lost. */
    public void cutReplication() {
        links.forEach(TcpRelay::close);
        links.clear();
    }

    /** Waits until the replica has applied all that the primary has written so far. */
    public void awaitReplica() {
        awaitCaughtUp(replica(), primary);
    }

    /** Waits until the follower has applied all that the source has written so far. */
    public void awaitCaughtUp(DatabaseServer follower, DatabaseServer source) {
        String query =
                switch (kind) {
                    // The commit flushes the WAL of open transactions too.
                    case POSTGRESQL ->
                        "SELECT (pg_last_wal_replay_lsn() >= '%s')::int"
                                .formatted(source.execute("SELECT pg_logical_emit_message(true, 'test', '')"));
                    case MARIADB ->
                        "SELECT MASTER_GTID_WAIT('%s', 0) + 1".formatted(source.execute("SELECT @@gtid_binlog_pos"));
                    case MYSQL ->
                        "SELECT GTID_SUBSET('%s', @@gtid_executed)".formatted(source.execute("SELECT @@gtid_executed"));
                };
        follower.awaitResult(query, "1");
    }

    /**
     * A planned change of the primary, which loses no commit. The old PostgreSQL shuts down. The old MariaDB or MySQL continues as a
     * read-only server, and the address closes its connections.
     */
    public void switchover() {
        if (kind == Kind.POSTGRESQL) {
            primary.stop();
        } else {
            primary.execute("SET GLOBAL read_only = 1");
            awaitReplica();
        }
        promote();
        address.disconnect();
    }

    /** Kills the primary and promotes the replica. The commits that the replica has not received are lost. */
    public void failover() {
        primary.kill();
        promote();
    }

    /** Makes the replica the primary for new connections. The old primary stays as it is, and keeps its connections. */
    public void promote() {
        cutReplication();
        if (kind == Kind.POSTGRESQL) {
            replica().execute("SELECT pg_promote()");
        } else {
            replica().execute("STOP REPLICA", "RESET REPLICA ALL", "SET GLOBAL read_only = 0");
        }
        primary = replica();
        replica = null;
        routeTo(primary);
    }

    /** Starts a server from a disk snapshot of the primary. The address does not change. */
    public DatabaseServer startSnapshot() {
        DatabaseServer copy = primary.startSnapshot();
        servers.add(copy);
        return copy;
    }

    /** Sends new connections to this server. Existing connections stay. */
    public void routeTo(DatabaseServer server) {
        address.forwardTo(server.port());
    }

    @Override
    public void close() {
        address.close();
        cutReplication();
        servers.forEach(DatabaseServer::close);
    }
}
