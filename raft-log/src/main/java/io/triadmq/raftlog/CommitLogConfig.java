package io.triadmq.raftlog;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * @param group name of the Raft group, {@code [A-Za-z0-9_-]+}
 * @param selfId node id of this replica; one of {@code peers}
 * @param peers the founders of a new group, or nodes to ask for an existing one; an edited address moves that member
 * @param directory directory of this replica; created when absent, locked against a second process
 * @param segmentBytes size of a segment file; part of the positions, so equal on all replicas and never changed
 * @param flushMode when an entry counts as durable
 * @param flushInterval ASYNC: how often the log is fsynced
 * @param electionTimeout how long a silent leader is tolerated
 * @param maxInFlightBytes payload bytes proposed and not yet applied; above it appends are refused as BUSY
 * @param mayLead false: this node leads only while no other node can, and then transfers leadership
 * @param listenHost address that the Raft port listens on; empty: this node's own host in {@code peers}
 * @param mayFound false: with an empty store this node only joins an existing group
 * @param security TLS on the Raft port
 * @param compression of the entries that this replica sends on the Raft port; null for none
 */
public record CommitLogConfig(
        String group,
        String selfId,
        List<Peer> peers,
        Path directory,
        long segmentBytes,
        FlushMode flushMode,
        Duration flushInterval,
        Duration electionTimeout,
        long maxInFlightBytes,
        boolean mayLead,
        String listenHost,
        boolean mayFound,
        PeerSecurity security,
        @Nullable PeerCompression compression) {

    /** A replica that may found a group, and listens on its own host in {@code peers}, without TLS or compression. */
    public CommitLogConfig(
            String group,
            String selfId,
            List<Peer> peers,
            Path directory,
            long segmentBytes,
            FlushMode flushMode,
            Duration flushInterval,
            Duration electionTimeout,
            long maxInFlightBytes,
            boolean mayLead) {
        this(
                group,
                selfId,
                peers,
                directory,
                segmentBytes,
                flushMode,
                flushInterval,
                electionTimeout,
                maxInFlightBytes,
                mayLead,
                "",
                /* mayFound= */ true,
                PeerSecurity.NONE,
                null);
    }

    /** This configuration with other TLS on the Raft port. */
    public CommitLogConfig withSecurity(PeerSecurity other) {
        return new CommitLogConfig(
                group,
                selfId,
                peers,
                directory,
                segmentBytes,
                flushMode,
                flushInterval,
                electionTimeout,
                maxInFlightBytes,
                mayLead,
                listenHost,
                mayFound,
                other,
                compression);
    }

    /** This configuration with other compression on the Raft port. */
    public CommitLogConfig withCompression(@Nullable PeerCompression other) {
        return new CommitLogConfig(
                group,
                selfId,
                peers,
                directory,
                segmentBytes,
                flushMode,
                flushInterval,
                electionTimeout,
                maxInFlightBytes,
                mayLead,
                listenHost,
                mayFound,
                security,
                other);
    }

    /** When an entry counts as durable on a node, and so towards the quorum. */
    public enum FlushMode {
        /** After an fsync; concurrent entries share one. */
        SYNC,
        /** After it was written to the operating system; fsynced every flush interval. */
        ASYNC
    }

    /**
     * @param id node id, for example {@code n0}
     * @param host host or address of the Raft port
     * @param port the Raft port
     */
    public record Peer(String id, String host, int port) {}
}
