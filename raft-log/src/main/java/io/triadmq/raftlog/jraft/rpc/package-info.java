/**
 * JRaft's use of the Raft port: request processors, the client, and flow control of replication. Internal to raft-log.
 *
 * <h2>The spare follower</h2>
 *
 * <p>Of two followers, a commit needs only the faster one. The other one is <em>spare</em>, and {@code FollowerLinger}
 * holds new entries for it, so that several entries share a request and an fsync. The leader never holds entries for a
 * follower that is behind.
 *
 * <table>
 *   <caption>The spare follower</caption>
 *   <tr><th>the held entries leave when<th>reason
 *   <tr><td>they are 8 entries, or 512 KiB
 *       <td>A larger batch saves little, and the leader still has these entries in memory.
 *   <tr><td>the leader has appended nothing for a <em>pause</em>: 3 times the follower's last latency, but at least 2
 *           ms
 *       <td>The load has ended, or the commits have stalled and need this follower.
 *   <tr><td>the previous request is 20 ms old
 *       <td>It bounds the follower's lag, and the pause after a slow acknowledgement.
 * </table>
 *
 * <p>A batch leaves after the requests that the commit waits for. If the faster follower stalls, one commit takes up to
 * a pause longer, and the two followers swap roles. With 2+2 nodes, a commit needs two followers, so the slower node of
 * the other site is normally the spare one. A learner counts as spare by the same rule.
 *
 * <p>A spare follower is thus up to 20 ms further behind than its link makes it. A Raft read on that follower can wait
 * that long. After the leader's crash, the follower with the longer log wins the election.
 */
@NullMarked
package io.triadmq.raftlog.jraft.rpc;

import org.jspecify.annotations.NullMarked;
