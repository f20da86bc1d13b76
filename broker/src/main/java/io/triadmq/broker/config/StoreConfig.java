package io.triadmq.broker.config;

import io.triadmq.raftlog.CommitLogConfig.FlushMode;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The settings of a node's store and of its replication.
 *
 * @param logDirectory the CommitLog's directory
 * @param stateDirectory RocksDB's directory
 * @param segmentBytes the size of a log segment; equal on all members, and never changed
 * @param flushMode when an entry counts as durable
 * @param flushInterval the interval between fsyncs in ASYNC mode
 * @param electionTimeout how long a follower tolerates a silent leader
 * @param maxInFlightBytes the limit on sends that are proposed but not yet applied; further sends are refused as busy
 * @param maxInstallBytesPerSecond the rate limit for receiving a snapshot from the leader
 * @param raftTls TLS between the nodes that replicate the log
 * @param raftCompressed whether this node compresses the entries that it sends on the Raft port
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
        boolean raftCompressed) {}
