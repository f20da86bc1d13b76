package io.triadmq.raftlog;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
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
 * @param extensions the fields of later releases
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
        Extensions extensions) {
    /** A replica without compression. */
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
            boolean mayLead,
            String listenHost,
            boolean mayFound,
            PeerSecurity security) {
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
                listenHost,
                mayFound,
                security,
                Extensions.NONE);
    }

    /** A replica without TLS. */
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
            boolean mayLead,
            String listenHost,
            boolean mayFound) {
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
                listenHost,
                mayFound,
                PeerSecurity.NONE);
    }

    /** A replica that founds a group if all its peers are empty. */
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
            boolean mayLead,
            String listenHost) {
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
                listenHost,
                true);
    }

    /** A replica that listens on its own host in {@code peers}. */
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
                "");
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
                extensions);
    }

    /** This configuration with other extensions. */
    public CommitLogConfig withExtensions(Extensions other) {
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

    /** The fields that this record has gained since 0.3.0. Start from {@link #NONE}. Immutable. */
    public static final class Extensions {
        public static final Extensions NONE = new Extensions(null);

        private final @Nullable PeerCompression compression;

        private Extensions(@Nullable PeerCompression compression) {
            this.compression = compression;
        }

        public @Nullable PeerCompression getCompression() {
            return compression;
        }

        public Extensions withCompression(@Nullable PeerCompression changed) {
            return new Extensions(changed);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Extensions that && Objects.equals(compression, that.compression);
        }

        @Override
        public int hashCode() {
            return Objects.hashCode(compression);
        }

        @Override
        public String toString() {
            return "[compression=" + compression + "]";
        }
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
