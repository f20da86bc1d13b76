/**
 * All access to private members of JRaft. {@link io.triadmq.raftlog.jraft.reflect.PrivateMember} lists them. Internal
 * to raft-log.
 *
 * <p>{@code PrivateMember} declares each member with its reason. A node does not start if one is missing or has another
 * type.
 *
 * <table>
 *   <caption>What the private members are for</caption>
 *   <tr><th>purpose<th>members<th>why the public API is not enough
 *   <tr><td>Promote a learner (13)
 *       <td>{@code NodeImpl.confCtx}, {@code electionTimer}, {@code replicatorGroup}; {@code ConfigurationCtx.isBusy},
 *           {@code nextStage}, {@code done}, {@code stage}, {@code nchanges}, {@code oldPeers}, {@code newPeers},
 *           {@code oldLearners}, {@code newLearners}; {@code Stage.STAGE_CATCHING_UP}
 *       <td>JRaft cannot make a learner a voter in one change. It also gives a promoted learner no election timer, and
 *           no replicator that counts its acknowledgements.
 *   <tr><td>Detect a stalled leader (6)
 *       <td>{@code NodeImpl.leaderId}, {@code fsmCaller}, {@code ballotBox}, {@code logManager};
 *           {@code BallotBox.lastCommittedIndex}; {@code LogManagerImpl.lastLogIndex}
 *       <td>The getters take locks, which JRaft can hold while a disk hangs. {@code fsmCaller} also runs tasks on the
 *           apply thread. A starting node resets the commit index, because with 1 voter JRaft treats the whole log as
 *           committed.
 *   <tr><td>Append without a thread switch (6)
 *       <td>{@code NodeImpl.executeApplyingTasks}; the constructor of {@code LogEntryAndClosure}, and its
 *           {@code entry}, {@code done}, {@code expectedTerm}; {@code ThreadId.lock}
 *       <td>{@code Node.apply} passes each entry through a queue. An event loop may only try a replicator's lock, and
 *           the public method waits for it.
 *   <tr><td>Count a quorum (1)
 *       <td>{@code NodeImpl.conf}
 *       <td>Votes and reads need both halves of a joint configuration. The getter returns only the new half.
 *   <tr><td>Limit the bytes in flight (1)
 *       <td>{@code ReplicatorGroupImpl.commonOptions}
 *       <td>JRaft has no setting for the bytes in flight to a follower.
 *   <tr><td>Name a node in the log (1)<td>{@code NodeId.str}<td>JRaft caches the name, and a joining node changes it.
 * </table>
 *
 * <h2>Upgrading JRaft</h2>
 *
 * <ol>
 *   <li>Read JRaft's changes to the classes in the table above, and to {@code Replicator} and {@code FSMCallerImpl}.
 *       The check at the start finds a renamed member, but not a member whose meaning or lock has changed.
 *   <li>Review the subclasses of JRaft's classes, above all {@code GroupNode}, which overrides methods of
 *       {@code NodeImpl}.
 *   <li>Set {@code jraft.version} in the root POM, and compare the exclusions there with the new version's
 *       dependencies.
 *   <li>Remove each member from {@code PrivateMember} that now has a public replacement.
 *   <li>Run {@code .ci/release} and {@code .ci/plants}. {@code RollingUpgradeIT} runs both versions of JRaft in one
 *       broker group.
 *   <li>Run {@code bench/against} with the commit before the upgrade, because 6 of the members exist only for speed.
 * </ol>
 */
@NullMarked
package io.triadmq.raftlog.jraft.reflect;

import org.jspecify.annotations.NullMarked;
