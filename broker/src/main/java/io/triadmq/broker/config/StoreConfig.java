package io.triadmq.broker.config;

import io.triadmq.raftlog.CommitLogConfig.FlushMode;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * @param logDirectory where the replicated log lives
 * @param stateDirectory where RocksDB lives
 * @param segmentBytes size of a log segment; equal on all members and never changed
 * @param flushMode when an entry counts as durable
 * @param flushInterval ASYNC: how often the log is forced
 * @param electionTimeout how long a silent leader is tolerated
 * @param maxInFlightBytes bytes of sends proposed and not yet applied; above it sends are answered "busy"
 * @param maxInstallBytesPerSecond what this node may take from the leader while it is filled with a copy of it
 * @param raftTls TLS between the nodes that replicate the log
 * @param extensions the fields of later releases
 */
public record StoreConfig(
        Path logDirectory,
        Path stateDirectory,
        long segmentBytes,
        FlushMode flushMode,
        Duration flushInterval,
        Duration electionTimeout,
        long maxInFlightBytes,
        long maxInstallBytesPerSecond,
        RaftTlsConfig raftTls,
        Extensions extensions) {
    /** Without compression on the Raft port. */
    public StoreConfig(
            Path logDirectory,
            Path stateDirectory,
            long segmentBytes,
            FlushMode flushMode,
            Duration flushInterval,
            Duration electionTimeout,
            long maxInFlightBytes,
            long maxInstallBytesPerSecond,
            RaftTlsConfig raftTls) {
        this(
                logDirectory,
                stateDirectory,
                segmentBytes,
                flushMode,
                flushInterval,
                electionTimeout,
                maxInFlightBytes,
                maxInstallBytesPerSecond,
                raftTls,
                Extensions.NONE);
    }

    /** Without TLS on the Raft port. */
    public StoreConfig(
            Path logDirectory,
            Path stateDirectory,
            long segmentBytes,
            FlushMode flushMode,
            Duration flushInterval,
            Duration electionTimeout,
            long maxInFlightBytes,
            long maxInstallBytesPerSecond) {
        this(
                logDirectory,
                stateDirectory,
                segmentBytes,
                flushMode,
                flushInterval,
                electionTimeout,
                maxInFlightBytes,
                maxInstallBytesPerSecond,
                RaftTlsConfig.OFF);
    }

    /** The fields that this record has gained since 0.3.0. Start from {@link #NONE}. Immutable. */
    public static final class Extensions {
        public static final Extensions NONE = new Extensions(false);

        private final boolean raftCompressed;

        private Extensions(boolean raftCompressed) {
            this.raftCompressed = raftCompressed;
        }

        public boolean isRaftCompressed() {
            return raftCompressed;
        }

        public Extensions withRaftCompressed(boolean changed) {
            return new Extensions(changed);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Extensions that && raftCompressed == that.raftCompressed;
        }

        @Override
        public int hashCode() {
            return Boolean.hashCode(raftCompressed);
        }

        @Override
        public String toString() {
            return "[raftCompressed=" + raftCompressed + "]";
        }
    }
}
