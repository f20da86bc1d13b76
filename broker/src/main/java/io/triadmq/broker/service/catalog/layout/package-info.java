/**
 * Keeps the order of each sharding key when a topic's layout changes. The layout is the list of queues over which the
 * keys are hashed. This package does a member's part; {@code owner.LayoutChanger} decides the changes.
 *
 * <p>Begin at {@link SendFence}, which refuses keyed sends during a change and under an old layout.
 * {@link LayoutAdoption} then records the end of each queue as a barrier. {@link BarrierGate} stops a consumer group at
 * the barrier, until {@link BarrierReleases} finds that the consumer group has consumed the older messages in all
 * broker groups.
 *
 * <p>A layout is written like {@code broker-a:4;broker-b:4}. Another layout moves most keys to other queues, so a key's
 * newer messages could be consumed before its older ones. A fence on the sends and a barrier on the reads prevent that.
 *
 * <h2>The fence</h2>
 *
 * <p>The leader checks each send against the layout ({@code SendFence}), so a stale or frozen producer cannot use an
 * old one.
 *
 * <table>
 *   <caption>The fence</caption>
 *   <tr><th>send<th>what it carries<th>the leader's check
 *   <tr><td>TriadMQ's client, by key or selector
 *       <td>the layout that it chose from
 *       <td>refuses another layout, and names the right one
 *   <tr><td>gRPC, with a message group<td>the key<td>the same; the node that received the call follows the refusal
 *   <tr><td>either of them, without a key<td>nothing<td>none
 *   <tr><td>RocketMQ's remoting clients
 *       <td>only a queue number
 *       <td>refuses it for a queue outside the layout, and from the start of a change to the end of its pause, if it
 *           has one
 * </table>
 *
 * <p>The right layout is in the topic's record in the catalog, so an outage moves no key. A broker group that was
 * restored, recovered or wiped refuses keyed sends until its copy is known to be current.
 *
 * <p>When TriadMQ's producer learns of another layout, it holds the topic's new keyed sends ({@code KeyRouter}). It
 * settles the sends in flight, with a producer fence where an attempt had no answer. It then sends those that were not
 * stored to their new queues, in their original order.
 *
 * <p>A producer that starts while a broker group is down can get a route without it, and learns the layout from the
 * first refusal. If a second broker group is in the route without a leader, a key that the route puts there gets no
 * refusal. Its sends fail until the producer learns the layout through another key, or one of the two broker groups
 * returns.
 *
 * <h2>A change</h2>
 *
 * <p>A layout follows from the topic's settings, its order entry, and its members' bans and drains
 * ({@code Topic.wantedLayout}). The catalog's owner makes every change of it in the same way ({@code LayoutChanger}).
 *
 * <p>The change has 4 steps, which the faults below refer to:
 *
 * <ol>
 *   <li>It asks all the topic's broker groups whether they can take part. If one is down, nothing changes.
 *   <li>It logs a <em>pause</em>, which the code calls a seal. Each broker group copies that, and answers keyed sends
 *       with "busy", which clients retry.
 *   <li>It logs the new layout.
 *   <li>Each broker group copies that, logs the end of each queue as a <em>barrier</em>, and accepts the new layout
 *       ({@code LayoutAdoption}).
 * </ol>
 *
 * <p>No broker group accepts the new layout before all refuse the old one. So a key's later message never lies before a
 * barrier while an earlier one lies behind it, also with several producers.
 *
 * <p>A topic needs no pause and no barrier until it has had a keyed send or an orderly consumer. The leader logs a
 * marker before a topic's first keyed send ({@code KeyedTopics}). It cannot recognise the keyed sends of RocketMQ's
 * remoting clients. No leader recorded keyed sends before the catalog had an owner, so an imported topic counts as
 * keyed while it has a message from before the import, or from the day after.
 *
 * <table>
 *   <caption>Faults during a change</caption>
 *   <tr><th>fault<th>result
 *   <tr><td>A broker group does not confirm the pause within 1.5 s.<td>The owner aborts the change.
 *   <tr><td>The owner's leader dies before step 3.<td>The next one ends the pause ({@code OwnerReconciler}).
 *   <tr><td>A broker group misses step 3, or is restored from before it.
 *       <td>It records the barrier when it copies the record. A restored backlog counts as older than the change.
 *   <tr><td>The owner's whole broker group is down after step 2.
 *       <td>The topic's keyed sends wait until it returns or is forgotten.
 * </table>
 *
 * <p>No timeout can end that last wait. The owner may be cut off instead of dead, and may already accept either layout.
 * A broker group that guessed the other one would put a key into two queues with no barrier between them.
 *
 * <h2>Barriers</h2>
 *
 * <p>Every node ends pulls and ordered pops at the first barrier that the consumer group may not pass
 * ({@code BarrierGate}). While a consumer reads before a barrier, its leader asks all broker groups for their progress
 * every 250 ms. When all have nothing left before the barrier, it logs a release for that consumer group
 * ({@code BarrierReleases}).
 *
 * <table>
 *   <caption>Special cases of barriers</caption>
 *   <tr><th>case<th>rule
 *   <tr><td>several changes<td>Consumer groups pass the barriers one by one.
 *   <tr><td>a follower
 *       <td>It obeys the logged releases, and forwards a held pull to the leader. Before it serves messages, it waits
 *           for a Raft read, so it misses no reset ({@code BarrierConfirmation}).
 *   <tr><td>a leader that has not noticed its replacement
 *       <td>It may have missed a reset. So every leader waits for a Raft read before it serves RocketMQ's orderly or
 *           pull consumers. TriadMQ's client names its last reset, and waits only if the leader lacks that reset.
 *   <tr><td>a node without a leader
 *       <td>It serves the topic only as a survivor ({@code SurvivorMode}). It may have missed a lock, so it also holds
 *           concurrent consumer groups that have no release. It may have missed a reset, so it holds a pull that names
 *           a newer reset or is below the saved offset.
 *   <tr><td>a reset<td>It voids the release. The leader waits 3 s for the reset to reach the other broker groups.
 *   <tr><td>a filter
 *       <td>Messages that the consumer has pulled past and does not want count as consumed, also without a commit.
 *   <tr><td>a pull consumer without locks that has never committed
 *       <td>Its first pull at the leader counts as its offset, unless the log has an earlier read ({@code ReadNotes}).
 *           Only a commit or an operator releases it.
 *   <tr><td>the first read of a consumer group without an offset
 *       <td>No node serves it before the log has it ({@code LoggedFirstRead}), because a barrier may come later. Exempt
 *           are broadcasting consumers after their heartbeat, tools' consumer groups such as {@code TOOLS_CONSUMER},
 *           and pulls that name a replica.
 *   <tr><td>an orderly consumer that has never committed
 *       <td>It has consumed nothing. A Go client counts as a pull consumer without locks, because it commits no idle
 *           start up to version 2.1.0.
 *   <tr><td>a reader without a heartbeat or an offset
 *       <td>The leader treats it as a pull consumer for 35 s, in which RocketMQ's clients send a heartbeat. Until then,
 *           a held pull gets {@code PULL_RETRY_IMMEDIATELY} after a short pause. Without a heartbeat in that time, it
 *           counts as a tool, and passes.
 *   <tr><td>a new consumer group that starts at the end
 *       <td>Its start offsets count as its progress. It waits for a broker group that does not answer, because its
 *           start there may precede the barrier.
 *   <tr><td>retention<td>Deleted messages count as consumed. A barrier is dropped when no message before it is left.
 *   <tr><td>a drained broker group
 *       <td>Barriers wait for it until no node of it answers and the NameServers no longer list it.
 *   <tr><td>a forgotten broker group<td>No barrier waits for it once it stops answering.
 * </table>
 *
 * <h2>Limits of barriers</h2>
 *
 * <p>A survivor that has missed a reset can serve RocketMQ's remoting consumers beyond a barrier, in a queue whose
 * offset has not moved back.
 *
 * <p>Until its first commit in a queue, a Go consumer or a pull consumer without locks depends on the log's record of
 * its reads. If the log has none of them, another node can let the consumer pass early. Commit the start offsets first
 * to rule this out. A read can lack its record if:
 *
 * <ul>
 *   <li>a survivor served it without a majority;
 *   <li>the leader's disk was too full even for internal writes;
 *   <li>a release before 0.6.0 served it.
 * </ul>
 *
 * <h2>Pending half messages</h2>
 *
 * <p>A half message that commits after the change must come before its key's newer messages. In step 2, each broker
 * group therefore names the keys that have pending half messages. The new layout carries them as <em>held keys</em>.
 * Their new messages wait in the log or are answered with "busy", and all other keys go on.
 *
 * <p>When a held key's half messages are resolved, the owner logs another barrier and releases the key. The committed
 * message lies before that barrier, and the waiting ones behind it.
 *
 * <p>The brokers refuse a keyed send whose route lacks one of the topic's broker groups. No outage then moves a key of
 * TriadMQ's producer.
 */
@NullMarked
package io.triadmq.broker.service.catalog.layout;

import org.jspecify.annotations.NullMarked;
