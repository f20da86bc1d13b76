/**
 * Moves a cluster to one zone, and brings another zone back.
 *
 * <p>A <i>seal</i> stops Raft on a node. The <i>base</i> is the node with the newest log in the zone that takes over. A
 * <i>witness</i> is a sealed, intact node whose log is not newer than the base's.
 *
 * <p>With the same number of voters at two sites, every majority includes both. Each site therefore holds every
 * acknowledged entry, by plain Raft. A takeover finds the node that has them all, and begins a new <em>generation</em>
 * of the broker group from its log. The nodes of an older generation can no longer serve.
 *
 * <p>The command {@code triad site takeover} decides, in this package, and each node executes and stores its own steps
 * ({@code SealableLog}). No request needs a leader.
 *
 * <h2>The steps</h2>
 *
 * <p>The command seals and proves all broker groups before it forces any, and forces all before it waits for any.
 *
 * <table>
 *   <caption>The steps</caption>
 *   <tr><th>step<th>what happens
 *   <tr><td>survey
 *       <td>The command asks the NameServers for all nodes, and the nodes for their states. It waits 3 s, and asks
 *           again for 8 s before it refuses or accepts a loss. The plan counts on a catch-up only if the zone reaches
 *           the leader's log within that time.
 *   <tr><td>pause
 *       <td>If the leader and another zone answer, the leader refuses writes for up to 20 s, so that the zone catches
 *           up. If it does not, and the planned proof would fail, the command ends the pause and seals no node.
 *   <tr><td>seal
 *       <td>Each node stops Raft, fsyncs its log, stores the seal, and only then reports its term, last entry, voters
 *           and admission state.
 *   <tr><td>prove<td>The command chooses the <em>base</em>: the newest log among the zone's future voters.
 *   <tr><td>force
 *       <td>The base checks the run's id and its last entry, and writes an <em>invitation</em>: the new member names
 *           and the chain of forks.
 *   <tr><td>follow
 *       <td>Each other node stores the invitation. Every node then restarts inside its process, and rewrites its
 *           roster, identity and vote.
 *   <tr><td>elect
 *       <td>The base runs for election as soon as a majority of the new voters answers ({@code FirstElection}). A
 *           NameServer that has just lost all nodes serves routes as soon as every broker group is back.
 * </table>
 *
 * <p>The forced configuration entry makes the zone's nodes voters, and all other members learners. Each node whose log
 * equals the base's appends that entry. Any other node lacks its new name in its own log, so it can vote but cannot run
 * for election. Every leader thus has the base's log, and needs a majority of the zone from its first write.
 *
 * <h2>The proof</h2>
 *
 * <p>A takeover has a <em>proof</em> if the base certainly holds every acknowledged entry. The proof counts witnesses.
 * A node that is fenced, or has not passed admission, is no witness. There is a proof if all of these hold:
 *
 * <ul>
 *   <li>Every majority of the voters in the base's log includes a witness, in both halves of a joint configuration. The
 *       base would then win a Raft election's comparison with a holder of each committed entry, and the unsealed voters
 *       can commit nothing more.
 *   <li>The base's log has reached the previous takeover's entry.
 *   <li>No node, NameServer or archive knows a newer or a diverged generation.
 *   <li>The operator has not given {@code --other-site-took-over}.
 *   <li>Every target of an earlier run answers from the old generation.
 *   <li>The base finds every segment that only the archive has.
 * </ul>
 *
 * <table>
 *   <caption>What the proof changes</caption>
 *   <tr><th>subject<th>with a proof<th>without one
 *   <tr><td>first term<td>the highest sealed term plus 1<td>a wide {@code TermGap} later, which records a loss
 *   <tr><td>an old store's extra entries
 *       <td>They are uncommitted and of older terms, so Raft replaces them.
 *       <td>They may be acknowledged, so the node sets its store aside.
 * </table>
 *
 * <h2>Interrupted runs</h2>
 *
 * <p>Each run has an id above all that the nodes know, and that id becomes the generation. A node obeys only the
 * highest id that it has seen.
 *
 * <table>
 *   <caption>Interrupted runs</caption>
 *   <tr><th>case<th>rule
 *   <tr><td>A dead command's force is still in flight.<td>A later seal or cancel voids its id durably.
 *   <tr><td>A node may have been forced, and is silent.
 *       <td>Each seal lists its run's <em>targets</em>. A later proof or cancel needs all of them.
 *   <tr><td>A frozen node wakes to a seal request.
 *       <td>The request has a reading of the node's own clock, and expires after 12 s. The command waits longer than
 *           that.
 *   <tr><td>A node dies while it enters a generation.
 *       <td>The file {@code seal} keeps the invitation until all other files are durable, and Raft starts only
 *           afterwards.
 * </table>
 *
 * <h2>Forks</h2>
 *
 * <p>A <em>fork</em> records one takeover: its parent generation, the base's last entry, the proof, and the voters to
 * restore. Nodes keep the last 32 forks in the file {@code identity}, and probes spread them. A returning store must
 * fit every fork that it has missed.
 *
 * <p>A generation's <em>ancestors</em> are the parents in its chain, and the generations that an operator gave up with
 * {@code --accept-loss}. Two generations have <em>diverged</em> if a takeover made the newer one, and the older is not
 * among its ancestors. Their nodes fence each other.
 *
 * <p>A takeover that gives up another generation also records the <em>common fork</em>, the last entry that both
 * histories may share. {@code Divergence} compares the two chains. If no node of the other generation answers, it takes
 * this zone's last takeover, unless the other site has returned since. Otherwise it takes the end of the log.
 *
 * <h2>Nodes outside the routes</h2>
 *
 * <p>A refused node tells the NameServers so every second, and so does an empty node that waits to be added. The tools
 * ask these nodes for their statuses too ({@code NodeCensus}). If two NameServers route one name to different
 * generations, the tools take the one with the better right to the name, and report the other. {@code UnroutedCauses}
 * chooses each node's condition.
 *
 * <h2>Limits</h2>
 *
 * <ul>
 *   <li>A proof assumes that the other site has not taken over. If both do, each acknowledges messages until they meet.
 *   <li>A node judges the super user by its own state, which may be old at a site that was cut off.
 *   <li>A sealed node cannot store audit records in the log. Its audit file has each step, and the new log gets one
 *       {@code site.follow}.
 *   <li>A node that freezes while it writes its seal stays sealed, and fails {@code triad status} until a later command
 *       reaches it.
 * </ul>
 *
 * <p>{@code GroupPlannerTest}, {@code ForkChainTest}, {@code SiteTakeoverIT} and {@code SiteRunbookIT} test these
 * rules. A Spin model checks the seal, the proof and the cancel.
 */
@NullMarked
package io.triadmq.ops.site;

import org.jspecify.annotations.NullMarked;
