/**
 * The broker's own schedulers, pools and threads.
 *
 * <p>A broker's threads have four main owners: the network, {@code BrokerThreads}, the store's {@code Replica} and
 * {@code JRaftCommitLog}. The archive adds a few. Each owner starts and stops its own threads, and other classes only
 * borrow them. Two threads matter most: the sequencer alone decides the order of the log, and the apply thread alone
 * writes the replicated state.
 *
 * <p>The network threads belong to the server, the RPC client, the gRPC transport and the metrics server that the
 * broker creates.
 *
 * <h2>Adding work</h2>
 *
 * <p>Borrow a scheduler or a pool from {@code BrokerThreads} by how long the work may block. A remoting request handler
 * gets its thread from the {@code Placement} in its declaration. {@code HouseRulesTest} fails when {@code remoting},
 * {@code grpc}, {@code cluster} or {@code service} creates a thread or an executor.
 *
 * <h2>All threads</h2>
 *
 * <p>The names below are those of a thread dump. A pool starts its threads when work arrives.
 *
 * <table>
 *   <caption>The threads of a broker</caption>
 *   <tr><th>owner<th>thread name<th>count<th>work<th>may block<th>why it is separate
 *   <tr><td>network<td>{@code rpc-server-*}<td>1 to 16, by the number of processors
 *       <td>Decodes frames, checks rights, validates sends, writes responses. Appends a lone send.
 *       <td>no
 *       <td>Netty event loops.
 *   <tr><td>network<td>{@code rpc-client-*}<td>1<td>Calls to the leader and to NameServers.<td>no<td>Netty event loop.
 *   <tr><td>network<td>{@code grpc-*}<td>half of the processors, 1 to 16
 *       <td>The gRPC port and the gRPC calls to other nodes: decodes, checks rights, starts handlers. Only with a
 *           {@code grpcPort}.
 *       <td>no
 *       <td>Netty event loops.
 *   <tr><td>network<td>{@code grpc-default-executor-*}, {@code grpc-timer-*}<td>on demand, and 1
 *       <td>Host name lookups for those calls; gRPC's deadlines.
 *       <td>DNS
 *       <td>gRPC defines them.
 *   <tr><td>network<td>{@code rpc-tls-*}<td>on demand
 *       <td>Reads certificates and computes the signatures of TLS handshakes.
 *       <td>files
 *       <td>A burst of handshakes must not delay open connections.
 *   <tr><td>network<td>{@code rpc-resolver-*}<td>on demand
 *       <td>Host name lookups for those calls.
 *       <td>DNS
 *       <td>An event loop must not wait for DNS.
 *   <tr><td>network<td>{@code metrics-port}, {@code metrics-scrape}, {@code metrics-probe}<td>1, 1 and up to 4
 *       <td>{@code /metrics}, {@code /healthz} and {@code /readyz}.
 *       <td>briefly
 *       <td>Probes must work while the pools are full.
 *   <tr><td>{@code BrokerThreads}<td>{@code timer}<td>1
 *       <td>Timeouts of sends and long polls, offset flushes, membership, conditions.
 *       <td>no
 *       <td>Timeouts must fire while the disk hangs.
 *   <tr><td>{@code BrokerThreads}<td>{@code held-requests}<td>1
 *       <td>Executes or forwards the requests that have waited for a leader.
 *       <td>no
 *       <td>New requests queue behind them, and a new leader's timer is busy.
 *   <tr><td>{@code BrokerThreads}<td>{@code registration}<td>1
 *       <td>Registers at the NameServers, sends them topics and reports, and follows their advice on spreading leaders.
 *       <td>no
 *       <td>A NameServer drops a node after 5 s of silence, and the timer's work grows with the topics and consumer
 *           groups.
 *   <tr><td>{@code BrokerThreads}<td>{@code timers}<td>1
 *       <td>Delivers delayed messages.
 *       <td>disk
 *       <td>On the leader it runs every 20 ms, and must not wait for other reads.
 *   <tr><td>{@code BrokerThreads}<td>{@code checks}<td>1
 *       <td>Transaction checks and the disk space check.
 *       <td>disk, bounded
 *       <td>A disk can fill up while retention blocks.
 *   <tr><td>{@code BrokerThreads}<td>{@code retention}<td>1
 *       <td>Deletes old segments and index rows.
 *       <td>up to a minute
 *       <td>
 *   <tr><td>{@code BrokerThreads}<td>{@code nameserver-discovery}<td>1
 *       <td>Finds NameServers in DNS, at an address server or in a changed configuration file. Reloads certificates.
 *       <td>network
 *       <td>
 *   <tr><td>{@code BrokerThreads}<td>{@code catalog-writer-*}<td>1
 *       <td>Stores one change of the catalog after the other.
 *       <td>on the log
 *       <td>Each change starts from the result of the last.
 *   <tr><td>{@code BrokerThreads}<td>{@code catalog-rounds-*}<td>1
 *       <td>The leader's round with the other broker groups.
 *       <td>network
 *       <td>
 *   <tr><td>{@code BrokerThreads}<td>{@code catalog-owner}<td>up to 16
 *       <td>The owner's changes.
 *       <td>network
 *       <td>A silent member must not delay changes of other topics.
 *   <tr><td>{@code BrokerThreads}<td>{@code pull-*}<td>{@code pullMessageThreadPoolNums}
 *       <td>Reads messages for pulls and POP.
 *       <td>disk
 *       <td>Each pool has its own queue limit, so a flood of one kind delays no other kind.
 *   <tr><td>{@code BrokerThreads}<td>{@code backlog-*}<td>{@code pullMessageThreadPoolNums}
 *       <td>Reads messages for pulls that are far behind.
 *       <td>disk
 *       <td>Other pulls must not queue behind reads from a cold disk.
 *   <tr><td>{@code BrokerThreads}<td>{@code client-*}<td>{@code consumerManageThreadPoolNums}
 *       <td>Offset queries and other client requests after a Raft read.
 *       <td>disk
 *       <td>The pool has its own queue limit.
 *   <tr><td>{@code BrokerThreads}<td>{@code send-back-*}<td>{@code consumerManageThreadPoolNums}
 *       <td>Messages that consumers send back for a retry.
 *       <td>disk
 *       <td>Consumers send back thousands at once when their database is down.
 *   <tr><td>{@code BrokerThreads}<td>{@code query-*}<td>{@code queryMessageThreadPoolNums}
 *       <td>Administration and lookups by id.
 *       <td>disk
 *       <td>Tools must not delay clients.
 *   <tr><td>{@code BrokerThreads}<td>{@code search-*}<td>8
 *       <td>Searches by key, which take turns.
 *       <td>disk
 *       <td>A search can read 20,000 records.
 *   <tr><td>store {@code Replica}<td>{@code sequencer-*}<td>1
 *       <td>Batches sends and commands into log entries.
 *       <td>no
 *       <td>Only the holder of its permit decides the order of the log.
 *   <tr><td>{@code Archiver}<td>{@code archive-tail}, {@code archive-checkpoint}, {@code archive-segment}<td>3
 *       <td>Upload the log, the checkpoints and the finished segments, if {@code archiveUrl} is set.
 *       <td>disk, network
 *       <td>Nothing else may wait for the bucket, and none of the three must delay another.
 *   <tr><td>{@code BlockCache}<td>{@code archive-read}<td>up to 16
 *       <td>Fetch blocks of archived segments.
 *       <td>network
 *       <td>A bucket that hangs must hold no thread of the pulls.
 *   <tr><td>{@code BlockCache}<td>{@code archive-spill}<td>1, from the first spilled block on
 *       <td>Deletes the file of spilled blocks when it is idle or the disk fills up.
 *       <td>disk
 *       <td>A bucket that hangs holds all {@code archive-read} threads.
 *   <tr><td>store {@code Replica}<td>{@code state-flush-*}<td>1
 *       <td>Flushes RocksDB.
 *       <td>disk
 *       <td>The flush interval bounds the replay after a restart.
 *   <tr><td>store {@code Replica}<td>{@code key-merge-*}<td>1<td>Merges the key index.<td>for a long time<td>
 *   <tr><td>store {@code Replica}<td>{@code state-check-*}<td>1
 *       <td>Verifies RocksDB's files after the start and weekly.
 *       <td>for a long time
 *       <td>
 *   <tr><td>{@code JRaftCommitLog}<td>{@code JRaft-FSMCaller-*}<td>1
 *       <td>The apply thread: the only writer of the state. Answers long polls from memory.
 *       <td>disk
 *       <td>
 *   <tr><td>{@code JRaftCommitLog}<td>other {@code JRaft-*}, {@code raft-GROUP-*}<td>pools
 *       <td>JRaft's log writes, replication and elections.
 *       <td>disk, network
 *       <td>SOFAJRaft defines them.
 *   <tr><td>{@code JRaftCommitLog}<td>{@code raft-server-*}, {@code raft-client-control-*},
 *           {@code raft-client-data-*}<td>1 each
 *       <td>The sockets of the Raft transport, and the steps of replication that cannot block.
 *       <td>no
 *       <td>Netty event loops.
 *   <tr><td>{@code JRaftCommitLog}<td>{@code raft-entries-*}, {@code raft-heartbeats-*}<td>1 each
 *       <td>Pass heartbeats to JRaft, and entries when that might block.
 *       <td>disk
 *       <td>A heartbeat must not queue behind entries.
 *   <tr><td>{@code JRaftCommitLog}<td>{@code raft-replicator-*}<td>1 per follower, on demand
 *       <td>Sends old entries, and handles failed requests.
 *       <td>disk
 *       <td>A follower that is behind must not delay the others.
 *   <tr><td>{@code JRaftCommitLog}<td>{@code raft-rpc-*}<td>up to 8
 *       <td>Votes, read-index, snapshot ranges and installs.
 *       <td>disk, network
 *       <td>
 *   <tr><td>{@code JRaftCommitLog}<td>{@code raft-dial-*}, {@code raft-handshake-*}<td>on demand, and 1
 *       <td>Host name lookups and TLS handshakes.
 *       <td>DNS, disk
 *       <td>An event loop must not wait for them.
 *   <tr><td>{@code JRaftCommitLog}<td>{@code raft-progress-*}<td>1
 *       <td>Checks that entries make progress.
 *       <td>no
 *       <td>It must act while any other thread hangs.
 *   <tr><td>{@code JRaftCommitLog}<td>{@code raft-timer-*}<td>1<td>Watches the leader and the followers.<td>no<td>
 *   <tr><td>{@code JRaftCommitLog}<td>{@code raft-log-flush}<td>1
 *       <td>Fsyncs the log at each interval under {@code ASYNC_FLUSH}.
 *       <td>disk
 *       <td>An fsync must not wait for a segment allocation.
 *   <tr><td>{@code JRaftCommitLog}<td>{@code raft-log-files}<td>1
 *       <td>Finishes segments and allocates the next one.
 *       <td>disk
 *       <td>
 *   <tr><td>{@code JRaftCommitLog}<td>{@code raft-log-check-*}<td>1
 *       <td>Verifies the checksums of stored entries.
 *       <td>for a long time
 *       <td>
 *   <tr><td>{@code JRaftCommitLog}<td>{@code raft-admission-*}, {@code raft-install-*}<td>1 each, temporary
 *       <td>Decides whether a starting node may vote; downloads a snapshot.
 *       <td>network
 *       <td>
 * </table>
 */
@NullMarked
package io.triadmq.broker.threads;

import org.jspecify.annotations.NullMarked;
