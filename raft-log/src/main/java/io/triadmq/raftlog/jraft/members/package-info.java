/**
 * Changes the members of a running or stopped group, and keeps each node informed of them. Internal to raft-log.
 *
 * <p>The members of a broker group change while it serves. The Raft log says who the members are. {@code dLegerPeers}
 * only founds a new broker group, tells a new node where to ask, and moves members to new addresses.
 *
 * <h2>Names, ids and addresses</h2>
 *
 * <p>Raft knows each member by a <em>name</em> that never changes. The transport dials the member's current address.
 *
 * <p>A founder's name is its founding address. A later member's is {@code id@tag@host:port:number}, such as
 * {@code n3@1042.5e0f1c2a@10.0.0.4:40911:4}.
 *
 * <p>An added member's id is part of the configuration entry, so no separate table can disagree with Raft. The tag is
 * the log index at the time of the addition and a hash of the group id, followed by the generation after a recovery. A
 * node that is removed and added again is therefore a new member to Raft. Its number, which is its broker id as a
 * follower, is the highest number in the group plus 1.
 *
 * <p>The founding list and the group id are constant. They are not in the log: each node keeps them in its
 * {@code roster} file, and an empty node takes them from a member before it accepts any entry.
 *
 * <h2>The roster of a node</h2>
 *
 * <p>Raft counts votes and acknowledgements by the last configuration in the node's own log. Everything else uses the
 * <em>roster</em> ({@code Peers}): the configuration of the newest log that the node has or has heard of. That covers
 * admission, log repair, early elections and leadership transfers.
 *
 * <p>Nodes exchange a report ({@code PeerReport}) in every probe. It has the sender's id and name, the founding list,
 * the last entry and configuration of its log, and the addresses that it knows. A member probes the others every
 * second.
 *
 * <p>A node's <em>seat</em> says how it relates to the roster.
 *
 * <table>
 *   <caption>The seats</caption>
 *   <tr><th>seat<th>meaning
 *   <tr><td>{@code SEEKING}<td>the store is empty, and the node has found no group
 *   <tr><td>{@code WAITING}<td>the node has found its group and is not in the roster
 *   <tr><td>{@code MEMBER}<td>the node is a voter or a learner
 *   <tr><td>{@code REMOVED}
 *       <td>the node has entries and is not in the roster, or is fenced; it must be wiped before it is added again
 * </table>
 *
 * <h2>An empty node</h2>
 *
 * <p>An empty node probes the nodes in its {@code dLegerPeers}, and then the members that their answers name.
 *
 * <table>
 *   <caption>An empty node</caption>
 *   <tr><th>situation<th>what the node does
 *   <tr><td>all listed nodes answer, are empty and have the same list
 *       <td>founds the group, unless {@code CommitLogConfig.mayFound} is false
 *   <tr><td>a listed node is silent, and no answer has a log
 *       <td>waits; a group of one is silent until its first {@code addLearner}
 *   <tr><td>the roster lacks its id<td>waits to be added
 *   <tr><td>the roster has its id, and the group expects it at this address
 *       <td>takes that name and goes through admission
 *   <tr><td>the roster has its id at another address
 *       <td>waits, and asks for a new id: two nodes with one name would vote twice
 * </table>
 *
 * <p>A new learner takes its name only after its addition is committed. An addition that a leader change undoes can so
 * be repeated.
 *
 * <h2>Changes</h2>
 *
 * <p>{@code RosterChanges} runs on the leader. Each call starts from the committed configuration and succeeds if its
 * result already holds.
 *
 * <p>A <em>learner</em> is a member that gets the log and does not vote. The leader refuses a learner that does not
 * answer, has another id or {@code brokerName}, has entries, is too old, or takes a used id. It refuses to promote a
 * learner that has not caught up, to remove the only voter, and any change after which fewer than a majority of the
 * voters are up and current.
 *
 * <p>A node is <em>current</em> if it has completed admission and reaches the leader's commit index within 500 ms.
 * Voters change by joint consensus, and appends continue meanwhile. A leader that is to be removed hands leadership
 * over, and the caller repeats the call on the new leader. A new leader completes a joint configuration by itself.
 * Every node fsyncs a changed configuration before it acknowledges it, also with asynchronous flush.
 *
 * <p>A group of one opens its Raft port at its first successful {@code addLearner}, and at every start from then on.
 *
 * <h2>Elections while a voter leaves</h2>
 *
 * <p>A leader sends entries before it writes them, so a crash can leave the leaving voter with the newest log. One
 * change removes at most one voter. Two rules keep that voter from blocking the election:
 *
 * <table>
 *   <caption>Elections while a voter leaves</caption>
 *   <tr><th>last configuration in its log<th>what the leaving voter does
 *   <tr><td>joint
 *       <td>It runs for election, even if it has heard of the final configuration. If it wins, it completes the change
 *           and steps down.
 *   <tr><td>final
 *       <td>It cannot run for election. It grants votes and pre-votes to any log that reaches the joint entry, even to
 *           one older than its own.
 * </table>
 *
 * <p>The first rule is plain Raft. The second is safe for these reasons:
 *
 * <ol>
 *   <li>A leader writes the final entry only after it has committed a joint entry in its own term. A log that ends at
 *       or after that joint entry, by term and index, therefore contains it and every entry before it.
 *   <li>Such a candidate counts the leaving voter only while its own configuration is joint, so it also needs a
 *       majority of the new voters.
 *   <li>Every later entry is committed with a majority of the new voters. One of them votes in that election, and
 *       compares logs as usual.
 *   <li>The leaving voter still votes once per term, and the rules of admission still apply to it.
 * </ol>
 *
 * <h2>JRaft's behaviour that needs handling</h2>
 *
 * <p>{@code GroupNode} and {@code NodeInternals} hold these adaptations to JRaft 1.4.1. {@code PrivateMember} lists
 * every private member of JRaft in use, with the reason. A node checks them all before it opens its log.
 *
 * <table>
 *   <caption>JRaft's behaviour that needs handling</caption>
 *   <tr><th>JRaft<th>TriadMQ
 *   <tr><td>rejects a learner that becomes a voter in one step
 *       <td>starts the joint stage directly, after its own catch-up check
 *   <tr><td>runs no election timer on a learner, even after a promotion
 *       <td>starts the timer, so a learner also forgets a silent leader
 *   <tr><td>confirms a read with the new voters only<td>delays Raft reads while the configuration is joint
 *   <tr><td>takes the whole log for committed if there is one voter
 *       <td>resets the commit index on every node but that voter
 *   <tr><td>elects the only voter at start, even from a half-refilled log
 *       <td>hides the node's name during the start unless it may run for election
 *   <tr><td>refuses the pre-vote of a voter that its log does not name yet
 *       <td>grants it to a newer log when there is no leader
 *   <tr><td>refuses older logs on a removed voter, which cannot run for election itself
 *       <td>waives that check for a log that reaches the joint entry
 *   <tr><td>lets a removed node raise the term<td>refuses a non-voter whose log is not newer
 * </table>
 *
 * <h2>New addresses</h2>
 *
 * <p>A member binds its own entry in {@code dLegerPeers}. {@code AddressBook} says why addresses are not in the log.
 *
 * <p>An entry in {@code dLegerPeers} counts only at a start after it was edited, so it never overrides a newer address.
 * A member's own word in a probe always counts once it has entries. Another member's word counts if that member reaches
 * the node and this one does not.
 *
 * <p>The store of a group of one takes a new id only while {@code dLegerPeers} lists one node. Without a {@code roster}
 * file, the same holds for a new address. Otherwise copies of that store on several listed nodes would each lead alone.
 *
 * <h2>Forced rosters</h2>
 *
 * <p>{@code JRaftCommitLog.forceRoster} appends a configuration entry to a stopped node's log, 100,000 terms after its
 * last entry. Every member gets a new name, so former members cannot reach it; a probe tells them of the new
 * generation. All entries of that log become committed. Recovery forces one survivor. A restore forces identical logs
 * on several nodes, with a new group id.
 *
 * <h2>Limits</h2>
 *
 * <ul>
 *   <li>With one voter and asynchronous flush, a power cut can lose entries that a learner has applied. That learner
 *       then stops and keeps its store.
 *   <li>A removed node that can reach no remaining member does not learn of its removal.
 *   <li>Until the remaining voters have the final configuration, they may need the leaving voter's vote. It cannot vote
 *       if it is stopped, wiped, or not admitted again after a power cut with asynchronous flush. Start the missing
 *       voters, or use {@code triad node recover}.
 * </ul>
 *
 * <p>{@code MembershipIT}, {@code InterruptedRemovalIT}, {@code MovedGroupIT} and {@code RosterFileTest} test these
 * rules.
 */
@NullMarked
package io.triadmq.raftlog.jraft.members;

import org.jspecify.annotations.NullMarked;
