/**
 * Leader failure detection, leader preference, and leadership transfer. Internal to raft-log.
 *
 * <h2>Failover</h2>
 *
 * <ol>
 *   <li>A follower notices that the leader's connection has closed and its Raft port refuses new ones
 *       ({@code LeaderWatch}). If the leader is only silent, the follower waits for the election timeout.
 *   <li>The followers run for election one after the other, so that they do not split the vote
 *       ({@code LeaderSuspicion}).
 *   <li>The winner commits an entry of its term and applies everything before it. Only then does it serve as leader.
 *   <li>The broker registers its term and address with every NameServer, where the higher term wins.
 *   <li>Clients that were refused or disconnected refresh their route. TriadMQ's producer resends its unanswered
 *       requests with the same producer id and sequence numbers, so that they are stored once.
 * </ol>
 *
 * <p>In a planned handover, the leader holds new entries back until it has applied those in its log, for at most 500 ms
 * ({@code LeadershipTransfer}). It then tells its successor to lead, and refuses the held entries. A handover thus
 * leaves no outcome unknown.
 *
 * <p>A restarted node opens its log, presents its RocksDB state to Raft as a snapshot, and gets the missing entries
 * from the leader. If it may have lost acknowledged entries, it must pass admission before it votes; see the package
 * {@code admission}.
 *
 * <h2>Stalled leaders</h2>
 *
 * <p>Raft replaces a silent leader. It keeps a leader whose heartbeats pass while its disk hangs or its link is
 * throttled. So each node measures how long its entries wait, and a leader with an overdue entry resigns if another
 * node would do better. {@code ProgressRule} decides, and {@code ProgressMonitor} samples every 200 ms and acts.
 *
 * <table>
 *   <caption>The stages of an entry</caption>
 *   <tr><th>stage<th>the entry waits for<th>overdue after<th>typical cause
 *   <tr><td>{@code append}
 *       <td>the sequencer and JRaft, although the log is idle
 *       <td>3 s
 *       <td>a thread that hangs or has failed
 *   <tr><td>{@code write}
 *       <td>this node's log disk
 *       <td>3 s; a leader resigns after 1.5 s without any write if a majority has the entry
 *       <td>a hung disk; on a leader, apply then waits too
 *   <tr><td>{@code commit}
 *       <td>a majority
 *       <td>4.5 s; 7.5 s if no other write waits behind it
 *       <td>slow links, slow followers, lack of CPU
 *   <tr><td>{@code apply}<td>the apply thread<td>3 s<td>a hung state disk, lack of CPU
 * </table>
 *
 * <p>An {@code electionTimeout} above 1 s scales these limits. A pause of the whole process counts as 1 s at most. An
 * idle broker group has no entry to measure, so it notices a fault with the next write.
 *
 * <h2>Choosing a successor</h2>
 *
 * <p>An election helps only if the fault is the leader's own. Without a successor the leader stays, and asks again
 * after a second.
 *
 * <table>
 *   <caption>Choosing a successor</caption>
 *   <tr><th>overdue stage<th>the successor must
 *   <tr><td>any<td>hold all committed entries, have disk space, and have no entry that has waited for half its limit
 *   <tr><td>{@code apply}<td>also have applied at least as much as the leader
 *   <tr><td>{@code commit}<td>also pass a link probe
 * </table>
 *
 * <p>In a link probe, the follower sends as many bytes as the leader has in flight (1 to 16 MiB) to a majority without
 * the leader, within 1 s. A node that has lagged in the last 4.5 s refuses to take part. So a broker group keeps its
 * leader when all links or all disks are slow.
 *
 * <h2>Resigning</h2>
 *
 * <ol>
 *   <li>The leader stops sending heartbeats and entries of its term, and drops those in flight. This needs no disk and
 *       no lock of JRaft.
 *   <li>It tells the successor to run for election. If that request is lost, the election timeout starts the election.
 *   <li>It ends its sends in flight as <em>unknown</em>, registers as a follower, and logs
 *       {@code event=leader-resigned}.
 * </ol>
 *
 * <p>For the next minute the node runs for election only after 1.5 election timeouts without a leader. Neither
 * preferred leaders nor leader spreading move leadership back to it. The time doubles with each further resignation, up
 * to 32 minutes. A node that still lags waits 3 election timeouts. It runs for election in the end, because it may have
 * the only complete log.
 *
 * <h2>Clients of a stalled node</h2>
 *
 * <p>RocketMQ's clients keep a route for 30 s, so a stalled node must forward their requests. It cannot apply the entry
 * that holds the new leader's address. Each heartbeat therefore carries that address, and the node reads it before
 * JRaft sees the heartbeat. The node forwards writes and pulls until it has recovered. It still authenticates clients
 * by the users that it has applied.
 *
 * <p>A node with slow links forwards over those links. No response makes a RocketMQ client refresh its route, so its
 * sends stay slow until its next route poll ({@code pollNameServerInterval}).
 */
@NullMarked
package io.triadmq.raftlog.jraft.leadership;

import org.jspecify.annotations.NullMarked;
