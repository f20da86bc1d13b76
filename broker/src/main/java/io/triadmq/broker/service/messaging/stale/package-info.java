/**
 * Answers one question: is this consumer's offset from an earlier life of the queue?
 *
 * <p>Offsets are reused when a broker group loses the end of its log, when a topic is deleted and created again, and
 * when a broker group starts without its data. A consumer that kept its old offset would then skip new messages. This
 * package moves such a consumer back, and ignores its commits until then. In doubt, the consumer gets duplicates. The
 * only move that can go forward is an offset reset.
 *
 * <p>Begin at {@link StaleOffsetGuard}, the only entry point. The cases differ by client. TriadMQ's client is
 * <em>tracked</em>: each request names the last loss or reset that the client has followed, and the topic's epoch.
 * RocketMQ's clients are <em>untracked</em>: they send only the offset. A <em>loss</em> is the log's record that
 * committed entries may be gone, after a restore, a recovery, or a power cut without fsync. Losses and resets draw
 * their numbers from one rising sequence.
 *
 * <table>
 *   <caption>The cases, in the order in which a pull is checked</caption>
 *   <tr><th>case<th>what happened<th>how it is recognised<th>where the consumer is moved
 *   <tr><td>1. tracked client, {@link StaleOffsetGuard#needsLeader}
 *       <td>The topic was created again, or the broker group was wiped.
 *       <td>The request's epoch differs from the topic's epoch. A restore changes the epoch too, but a restore is also
 *           a loss. A request that has not followed that loss belongs to case 2.
 *       <td>A follower leaves the pull to the leader. The response names the new epoch, and the client moves itself to
 *           the queue's start.
 *   <tr><td>2. tracked client, {@link NumberedOffsetGuard}
 *       <td>The log lost its end, or the consumer has read another history.
 *       <td>The request's number is below the last loss's number, or this log has not issued it. The consumer group was
 *           not reset since that loss.
 *       <td>To the lowest of the consumer's offset, the queue's end at the loss, and the consumer group's saved offset.
 *           With a number from another history and no saved offset, to the queue's start.
 *   <tr><td>3. any client, {@link NumberedOffsetGuard}
 *       <td>The consumer group's offset was reset.
 *       <td>A tracked request names an older reset. An untracked request is not at the offset of a reset that no
 *           consumer has followed yet.
 *       <td>To the consumer group's saved offset.
 *   <tr><td>4. untracked client, {@link StaleOffsetGuard#admitPull}
 *       <td>This follower may still hold a deleted topic of this name.
 *       <td>A NameServer knows a deletion that this node has not applied.
 *       <td>Nowhere. The leader serves the pull.
 *   <tr><td>5. untracked broadcasting consumer, {@link BroadcastGuard}
 *       <td>The topic was created again, or the broker group was wiped.
 *       <td>The log has recorded another topic id for this consumer. Or the log does not know the consumer, cannot
 *           trust new consumers, and the consumer has not looked its offset up.
 *       <td>To the queue's start.
 *   <tr><td>6. untracked client, {@link LossGuard}
 *       <td>The log recorded a loss or a wipe, or a topic that the consumer group had read was created again. The
 *           consumer group has not passed that event, or the event is at most 3 days old.
 *       <td>The first pull of the queue on a connection is above the highest safe offset, and the client has not looked
 *           that offset up.
 *       <td>A clustering push consumer to its consumer group's saved offset; without one, to the start from
 *           {@code StartChooser}, or far enough back to cover the messages that it had prefetched. A pull consumer to
 *           the higher of that offset and the queue's end at the loss. A broadcasting consumer to the queue's end at
 *           the loss.
 *   <tr><td>7. untracked clustering consumer, {@link UnrecordedWipeGuard}, only if case 6 has no such record
 *       <td>The whole cluster may have been wiped, which leaves no record.
 *       <td>A consumer group pulls above offset 0 without having asked for its offset, and the queue is young: it is
 *           empty, or its first message is near the log's end.
 *       <td>The consumer group's offset in this queue is reset to 0.
 * </table>
 *
 * <p>After both sites have taken over, {@link CommonForks} lowers the queue's end at the loss to where the two
 * histories parted.
 *
 * <p>The guards remember nothing themselves. They decide from the log, and from the tables {@code GroupReads} and
 * {@code ConnectionReads}.
 *
 * <p>Only a reset can move a consumer below the queue's first offset. A long poll that outlasts a loss is answered
 * without messages, so the next pull is checked again. POP and gRPC consumers need no check, because the broker keeps
 * their offsets in its own log.
 *
 * <h2>How a loss is recorded</h2>
 *
 * <p>The node that accepts a loss raises its Raft term above the newest entry ({@code TermGap}): by 1,000 after a power
 * cut, and by 100,000 if fsynced entries may be lost too. Terms are fsynced and spread with every vote, so the gap
 * reaches whichever node leads next, also through another power cut. Only the wide gap can have taken a change of the
 * catalog.
 *
 * <p>A restore and {@code node recover} raise it with the forced roster, admission raises it before the node votes
 * ({@code LossRule}), and an only voter at its start after a power cut.
 *
 * <p>A leader serves only after its first entry, {@code StartTerm}, is applied. A {@code StartTerm} at least 500 terms
 * after the previous one records a loss. {@code LossTable} stores the loss's <em>number</em> and the end of every
 * queue. It keeps 8 losses, and merges older ones.
 *
 * <p>A loss's number is the log time in microseconds, or higher if the surviving log requires that. Every queue lock
 * gets it as its epoch. Later epochs and reset numbers count up from it. They thus exceed all numbers that the lost log
 * gave out before, unless the clock was set back. A site that a takeover has abandoned can still run, and give out
 * higher ones.
 *
 * <h2>TriadMQ's client after a loss</h2>
 *
 * <p>A loss counts as a reset of every consumer group, including unknown ones, but it only moves consumers back. The
 * client sends the number that its offset follows with each pull and commit. A broadcasting consumer keeps the number
 * in its offset file.
 *
 * <p>The client's commit with an older number is ignored. A consumer group without an offset then gets one, at most the
 * queue's end at the loss. A pull returns no further than the consumer group's offset, because that offset precedes
 * every lost retry.
 *
 * <p>The broker never compares the numbers of two histories. It looks the consumer's number up
 * ({@code Losses.hasIssued}), and a number that this log has not given out is <em>foreign</em>. The same rule thus
 * covers takeovers, recoveries, restores and power cuts, with every released client.
 *
 * <p>A foreign number does not tell where the two histories parted. So a commit or a seek with such a number raises no
 * offset, and a consumer group without an offset gets the queue's start.
 *
 * <p>A follower leaves a foreign number to the leader, which may know it. The log does not keep the numbers of resets
 * before the last loss, or of merged losses. Those count as foreign, which costs only duplicates.
 *
 * <p>An application's stored {@code QueuePosition} has the number and the queue's epoch. Before a {@code seek} or
 * {@code commit} there, the client asks the leader up to which offset that position is valid.
 *
 * <p>If the loss took the consumer group's offset, a push consumer returns to where a new member would start
 * ({@code StartChooser}). That is the queue's first message, unless all members start at the end. The heartbeat tells
 * the start position, so the first pull waits for it.
 *
 * <h2>RocketMQ's clients after a loss</h2>
 *
 * <p>These clients send no number. A loss is <em>pending</em> for a consumer group in a queue until its saved offset
 * lies beyond the queue's end at the loss, and beyond every stale offset that a member has shown. It also stays pending
 * for 72 hours, because a member that was cut off may return after the others have gone on. A reset could not do this:
 * the first pull at its offset ends it, and it covers no unknown consumer group.
 *
 * <p>{@code LossGuard} checks these clients while a loss is pending. It moves a clustering consumer with
 * {@code PULL_OFFSET_MOVED}. It moves a broadcasting push consumer with {@code PULL_RETRY_IMMEDIATELY}, which keeps its
 * prefetched messages. A pull consumer always gets {@code PULL_OFFSET_MOVED}.
 *
 * <p>An offset that the broker has told on the same connection is safe too. Pull and broadcasting consumers may keep a
 * stale offset in their own store. The log therefore keeps the range that they were moved over, and a new connection
 * inside it is moved again.
 *
 * <p>Pull consumers without a client id share one record per consumer group, and so do new client ids. For 72 hours,
 * that record admits only offsets up to the consumer group's furthest pull on this node. A second stale consumer is
 * thus moved back too. After a change of leader, such a consumer gets duplicates unless it has committed.
 *
 * <p>A one-way commit before the first heartbeat saves no offset for a lost consumer group, because its members may
 * have to return to the first message. The log records it as a provisional start, for members that start at the end.
 *
 * <p>After a takeover without a proof, the leader serves all pulls of these clients itself for 72 hours, so that
 * {@code LossGuard} can compare each with what the leader has served. A change of the leader in that time repeats the
 * messages since the last commit.
 *
 * <p>An anonymous offset update counts as a reset only if it moves back, or to an offset that the broker has told on
 * that connection.
 *
 * <h2>Two histories that both took over</h2>
 *
 * <p>Two proven takeovers record no loss, so their numbers can be equal. The takeover that ends the split records a
 * loss, but with the queue ends of that later moment. Its fork therefore also has the time of the <em>common fork</em>,
 * the last entry that both histories may share.
 *
 * <p>{@code CommonForks} looks up each queue's end one minute before that time. The minute covers entries that only one
 * site had when it lost its majority. The guards use those ends for every consumer with a number below that loss. The
 * leader also resets all higher offsets to them, because a consumer of the other site may have committed here during
 * the split. It refuses pulls until it has tried that once, and marks the work as done with the setting
 * {@code fork/TERM}.
 *
 * <h2>Other clients</h2>
 *
 * <table>
 *   <caption>Other clients</caption>
 *   <tr><th>subject<th>why it is safe
 *   <tr><td>POP and gRPC consumers
 *       <td>Their position is in the log. A receipt names the time of its lease, so it matches no new lease.
 *   <tr><td>idempotent producers
 *       <td>The broker reports a gap in the sequence, and the producer begins a new epoch. If the broker lacks a
 *           message that it has acknowledged, a failed send with an unanswered attempt is reported as unknown.
 *   <tr><td>transactions
 *       <td>For 1 hour, the leader reads the half message, and refuses a begin or a resolution with another message id
 *           ({@code ReusedHalfPositions}).
 *   <tr><td>long polls on a surviving node<td>A pull that waited through the record is answered without messages.
 * </table>
 *
 * <h2>A topic that is created again</h2>
 *
 * <p>A new topic of the same name starts at offset 0, and resets the consumer groups that the brokers know at that
 * moment. A broadcasting consumer, or a member that was cut off, still holds its old offsets.
 *
 * <table>
 *   <caption>A topic that is created again</caption>
 *   <tr><th>client<th>what moves it to the start of the new queue
 *   <tr><td>TriadMQ's
 *       <td>Each response names the queue's epoch: the topic's id and the broker group's founding time. The client
 *           sends it with each pull and commit. A broadcasting consumer also stores it with the offset.
 *   <tr><td>RocketMQ's, clustering
 *       <td>The deletion counts as a loss for the consumer groups that had offsets in the topic
 *           ({@code FormerReaderTable}).
 *   <tr><td>RocketMQ's, broadcasting
 *       <td>The log records the topic's id at a member's first pull ({@code BroadcastGuard}). A member that comes from
 *           another id is moved to the start.
 * </table>
 *
 * <p>RocketMQ's broadcasting consumer keeps the old offset in its file until it has passed it. A new connection at that
 * offset, or up to 3,024 below it, is therefore moved to the start again, and gets duplicates. The log keeps the newest
 * 30,000 records of members. Beyond that, a member without a record is moved to the start of a topic that was created
 * again, unless it has looked its offset up.
 *
 * <p>A node that is behind may still have the deleted topic. It leaves a pull with another epoch to the leader.
 * RocketMQ's clients send no epoch, so the leader sends none of them to a follower for 72 hours after the creation.
 * Each node also flushes its state after a deletion, so that a restart does not bring the topic back.
 *
 * <p>A node that was down may have missed both the deletion and the creation. So each registration names the last such
 * deletion, and the NameServers repeat the highest one in their answers ({@code NameHistory}). A node that lacks it
 * serves none of RocketMQ's pulls, and does not answer as a survivor, until it has caught up ({@code ReusedQueues}).
 * This needs one of its NameServers to have heard another node since the creation.
 *
 * <h2>A wiped broker group</h2>
 *
 * <p>A broker group that starts again without any store has no record of its earlier topics. TriadMQ's client notices
 * the new epoch.
 *
 * <p>The NameServers remember the earlier store until they restart, and the catalog of the other broker groups lists
 * it. If the leader learns of it from either in its first 72 hours, it records the wipe in the log. For RocketMQ's
 * clients, the record counts as a loss that has emptied every queue. For 72 hours, a broadcasting member must also
 * begin each queue at its start, or at an offset that it has looked up. For 1 hour, the leader checks the message id of
 * each resolution.
 *
 * <p>If all stores are wiped and all NameServers restart, the result is a new cluster. The leader can then only infer
 * the wipe from an offset that it cannot have given out.
 *
 * <table>
 *   <caption>The signs of a wipe without a record</caption>
 *   <tr><th>consumer<th>sign<th>result
 *   <tr><td>clustering
 *       <td>In a young queue, a consumer group without an offset pulls beyond 0, and has not asked for its offset.
 *       <td>The consumer group is reset to 0 ({@code UnrecordedWipeGuard}). The leader saves the start of one that
 *           asks, for the next leader.
 *   <tr><td>broadcasting
 *       <td>The first member of a consumer group pulls beyond the queue's start, at an offset that it has not looked
 *           up.
 *       <td>That member, and each later one that does so, is moved to the start.
 * </table>
 *
 * <p>Without such a sign, the request equals that of a consumer with its own offset store, and the broker trusts it.
 * That is the case when a new member of the consumer group arrives first, or when the queue is no longer young.
 *
 * <h2>Limits</h2>
 *
 * <p>After a loss, these consumers can still skip new messages until an operator resets them:
 *
 * <ul>
 *   <li>an application that passes an old bare offset to {@code seek} or {@code commit};
 *   <li>a RocketMQ remoting consumer that returns with an old offset after more than 72 hours, when the rest of its
 *       consumer group has gone on;
 *   <li>some consumers that have read from two histories of a broker group, above all RocketMQ's broadcasting and pull
 *       consumers.
 * </ul>
 *
 * <p>After a wipe without a record, the clients must be restarted, because the signs above can be missing.
 */
@NullMarked
package io.triadmq.broker.service.messaging.stale;

import org.jspecify.annotations.NullMarked;
