package io.triadmq.ops.cli.outbox;

import picocli.CommandLine.Option;

/**
 * The option of the commands that write to the database.
 *
 * <p>If the server is a replica, the relay writes nothing and waits for its promotion. It checks that only at its
 * start. Add {@code --allow-replica} for the active one of two primaries that follow each other. Add it also if
 * replication leaves the relay's tables out. The relay sees that by itself only on PostgreSQL, and from MySQL's {@code
 * replicate-do-db} and {@code replicate-ignore-db}, for which it assumes {@code binlog_format=ROW} at the source.
 *
 * <p>On MySQL, only a user with {@code REPLICATION CLIENT} can tell a writable replica from a primary, so the relay
 * exits with an error without that right. If you cannot grant it, or a proxy refuses {@code SHOW REPLICA STATUS}, check
 * the URL yourself, and add {@code --allow-replica}. The relay also waits while a MySQL server has a replication source
 * whose replication is stopped; after a promotion, run {@code RESET REPLICA ALL}. On MariaDB and PostgreSQL, a writable
 * replica whose replication is stopped looks like a primary. A relay on it would send each row a second time.
 */
final class ReplicaOption {
    @Option(
            names = "--allow-replica",
            description =
                    "Write to a server that replicates from another, such as the active one of two primaries, or that"
                            + " does not show whether it replicates.")
    private boolean allowed;

    boolean isAllowed() {
        return allowed;
    }
}
