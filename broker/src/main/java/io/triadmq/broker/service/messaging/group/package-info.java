/**
 * Tracks the connected members of consumer groups and producer groups, across the nodes of a broker group.
 *
 * <h2>Members</h2>
 *
 * <p>Offsets and queue locks are log entries. Membership is not: the leader builds it from its own connections and the
 * followers' reports.
 *
 * <p>When a consumer's connections close, the leader notifies the other members at once, 100 every 50 ms
 * ({@code MemberNotifier}). After 1 s it releases the consumer's queue locks, unless the consumer is back, and notifies
 * them again. If the consumer died together with the leader, that takes 3 s more, because one node does not report. The
 * consumers of a silent follower leave the list after at most 8 s.
 *
 * <h2>Silent members</h2>
 *
 * <p>A member can hang without closing its connections. So TriadMQ's consumer states a member timeout T in its
 * heartbeats, 15 s by default, and sends one to every node each T/6. A node drops a member after T of silence; a pause
 * of the node itself counts as at most 1 s ({@code MemberTimeouts}). The member leaves the list when all nodes have
 * dropped it. Other clients get 120 s. A node recognizes an unchanged heartbeat by its digest, and registers it again
 * without decoding it.
 *
 * <p>The leader releases a silent member's locks 5/6 T after their last renewal at the earliest, when the client has
 * stopped trusting them. A closed consumer keeps the queue of a running call: it leaves the consumer group, but
 * continues its heartbeats and renewals. The lease stays at 60 s, so a shorter pause of the broker ends no lock.
 *
 * <h2>Queue locks</h2>
 *
 * <p>An orderly consumer works on a queue only while it trusts the queue's lock. Order rests on one relation: the
 * client stops trusting a lock before the leader gives it to another member. Both sides take their times from
 * {@code LockTimes}, whose test checks that relation.
 *
 * <table>
 *   <caption>The life of a lock</caption>
 *   <tr><th>step<th>code<th>what happens
 *   <tr><td>1
 *       <td>{@code QueueLocks}
 *       <td>The client asks for the lock, and renews it. After a disconnect it trusts no grant until a node has
 *           accepted its heartbeat.
 *   <tr><td>2<td>{@code LockService}<td>The leader proposes the request.
 *   <tr><td>3
 *       <td>{@code LockTable}
 *       <td>Apply grants a lease of 60 s. A new owner gets a higher epoch, which fences the former owner's offset
 *           commits.
 *   <tr><td>4
 *       <td>{@code LockedQueue}
 *       <td>The client starts listener calls only while it trusts the lock. It unlocks a queue that it gives up.
 *   <tr><td>5
 *       <td>{@code LockReleaser}
 *       <td>If the holder leaves without unlocking, the leader gathers the facts about it every 100 ms, and proposes
 *           the release when the rule allows it.
 *   <tr><td>6<td>{@code LockReleaseRule}<td>Makes the one decision, as a pure function of the facts and the time.
 * </table>
 *
 * <p>{@code LockReleaseRule} takes the first row that applies:
 *
 * <table>
 *   <caption>When the leader releases a departed holder's lock</caption>
 *   <tr><th>fact<th>source<th>decision
 *   <tr><td>A site takeover began less than 30 s ago.<td>{@code TakeoverTime}<td>wait
 *   <tr><td>The holder is not a member, but is connected and may still trust its last renewal.
 *       <td>{@code MemberTimeouts}, {@code UnregisteredLockers}
 *       <td>wait, and restart the grace
 *   <tr><td>The client left less than 1 s ago: the grace.<td>{@code LockReleaser}<td>wait
 *   <tr><td>The member list is incomplete.<td>{@code GroupMembership}<td>wait
 *   <tr><td>The client is a member again, even a refused one, or holds no lock.
 *       <td>{@code GroupMembership}, {@code LockTable}
 *       <td>forget the departure
 *   <tr><td>None of these.<td><td>release
 * </table>
 *
 * <p>The lease runs in log time, and the time between two leaders does not count. Each change of owner raises the
 * lock's <em>epoch</em>. In the table, T is the member timeout.
 *
 * <table>
 *   <caption>The times of a lock</caption>
 *   <tr><th>time<th>meaning
 *   <tr><td>60 s<td>the lease at the broker
 *   <tr><td>2/9 T, at most 10 s<td>TriadMQ's client renews the lock this often
 *   <tr><td>2/3 T, at most 30 s<td>it stops trusting a lock this long after it sent the request
 *   <tr><td>1 s<td>the leader releases the locks of TriadMQ's client when no node is connected to it
 *   <tr><td>31 s
 *       <td>it releases those of RocketMQ's client this long after their last renewal. That client ignores a
 *           disconnect, and does not number its lock requests.
 *   <tr><td>0.9 s
 *       <td>TriadMQ's client starts no new message this long after its last connection to the broker group closed,
 *           until a node has accepted a heartbeat and the lock is renewed
 * </table>
 *
 * <p>A client that renews its lock at the leader counts as connected, also before its first heartbeat on that
 * connection. A follower marks such a renewal when it forwards it. The leader does not see that connection close. So if
 * the client dies before its next renewal, its locks last until the lease expires.
 *
 * <p>After a disconnect, TriadMQ's client renews only once until a node accepts a heartbeat. If its heartbeats keep
 * failing, another member gets the queues when that lease ends, at the latest.
 *
 * <p>The client also stops at once if a renewal's response omits the queue. Another member owns it then, whatever the
 * lease says.
 *
 * <p>For 30 s after a site takeover, the leader releases no lock of a departed member, because a consumer at the
 * cut-off site still trusts it. The time counts from the generation's first term, also after a leader change. An owner
 * can renew or unlock at once, and a lease ends as usual. A proven takeover keeps the epochs. A lossy one raises them,
 * because the lost log may have had other owners.
 *
 * <h2>Fencing</h2>
 *
 * <ul>
 *   <li>TriadMQ's client sends the epoch with each offset commit, and gives it to the listener as a fencing token.
 *   <li>It numbers its lock requests. Apply ignores a request that is older than the client's latest, because a
 *       recovering connection can deliver one late.
 *   <li>A RocketMQ client's commit is checked by client id. The node that holds its heartbeat connection adds that id
 *       to the request.
 *   <li>A lock remembers its last 8 RocketMQ owners, so they stay fenced when the queue is free again. A former owner
 *       that asks for the offset without a lock has stopped consuming orderly, and is forgotten
 *       ({@code ForgetFormerOwner}).
 *   <li>Buffered offset commits enter the log before a lock changes its owner. A RocketMQ client that leaves commits
 *       its last offsets after it has unlocked.
 * </ul>
 *
 * <h2>What fencing does not cover</h2>
 *
 * <table>
 *   <caption>What fencing does not cover</caption>
 *   <tr><th>case<th>result
 *   <tr><td>A process pauses inside its listener for longer than its member timeout.
 *       <td>It continues beside the new owner. Its offset is refused, but its side effects happen unless their target
 *           compares the token.
 *   <tr><td>A RocketMQ client commits on another connection than its heartbeats (the VIP port of old clients).
 *       <td>The commit is accepted.
 *   <tr><td>A RocketMQ client loses all connections for more than 1 s.
 *       <td>It trusts its lock for up to 30 s, while the next owner consumes too.
 * </table>
 */
@NullMarked
package io.triadmq.broker.service.messaging.group;

import org.jspecify.annotations.NullMarked;
