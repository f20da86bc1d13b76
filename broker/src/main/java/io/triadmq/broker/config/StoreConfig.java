package io.triadmq.broker.config;

import io.triadmq.raftlog.CommitLogConfig.FlushMode;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The settings of a node's store and of its replication.
 *
 * <p>Under {@code SYNC_FLUSH} a node has a message once it has fsynced it, and concurrent sends share one fsync. Under
 * {@code ASYNC_FLUSH} the operating system's copy is enough, and the node fsyncs every 500 ms.
 *
 * <p>In both modes, a broker group of three loses nothing when any number of processes crash, or when one node loses
 * its power or its store, even while another is down. Under {@code ASYNC_FLUSH}, the last 500 ms can be lost if two
 * nodes lose power, or if one loses power while another loses its disk. A node that lost power in that mode does not
 * vote until it knows what it may have lost, so if the leader is down too, the broker group waits for the leader's
 * node.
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
