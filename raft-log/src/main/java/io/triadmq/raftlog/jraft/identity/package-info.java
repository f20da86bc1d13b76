/**
 * Keeps apart the stores of different groups and generations, and detects copied and rolled-back stores.
 *
 * <p>A {@code brokerName} does not say whose messages a node holds: stores get wiped, copied, rolled back, recovered
 * and restored. So each broker group has an identity, which nodes, NameServers and tools compare.
 *
 * <table>
 *   <caption>The parts of an identity</caption>
 *   <tr><th>part<th>value<th>stored in
 *   <tr><td>group id
 *       <td>a fingerprint of the founding members, or the id that a restore assigned
 *       <td>the file {@code roster}
 *   <tr><td>founding time<td>the log time of the first term under that id<td>the replicated state
 *   <tr><td>origin<td>the founding time of the first generation<td>the founding time, or the end of a restored group id
 *   <tr><td>generation
 *       <td>the time of the last recovery or site takeover, or of a restored broker group's first term; otherwise 0
 *       <td>the member names, or the founding time
 * </table>
 *
 * <p>A generation is a time, because a backup cannot count the recoveries and restores that followed it. A recovery
 * always exceeds the generations that its store knows. A restore always exceeds those that its backup and the
 * NameServers know, so a wrong clock does not change their order. It appends the newest of them to the hash in the
 * group id, as 12 hex digits.
 *
 * <h2>The rule</h2>
 *
 * <p>{@code IdentityRule} compares two identities without a clock, file or network. The first row that applies decides.
 *
 * <table>
 *   <caption>The rule</caption>
 *   <tr><th>the two<th>verdict<th>the loser
 *   <tr><td>one does not know its founding time yet<td>none<td>
 *   <tr><td>have diverged: two sites have each taken over
 *       <td>neither may serve
 *       <td>both are fenced until an operator chooses
 *   <tr><td>have one origin
 *       <td>the newer generation <em>supersedes</em> the older
 *       <td>is fenced for good, or until {@code triad site return}
 *   <tr><td>one is a restored copy of the other
 *       <td>the original <em>outranks</em> the copy
 *       <td>is fenced until it restarts
 *   <tr><td>both are <em>established</em>, that is, at least a day old
 *       <td>they are <em>rivals</em>; the holder keeps the name
 *       <td>stays out of the routes
 *   <tr><td>one is established<td>it outranks the other<td>is fenced until it restarts
 *   <tr><td>neither is established<td>the older outranks the newer<td>is fenced until it restarts
 * </table>
 *
 * <p>A <em>fenced</em> node refuses clients, appends, votes and entries, and steps down. It tells the NameServers every
 * second, so {@code triad status} and {@code triad doctor} fail. A superseded node records its successor in the file
 * {@code commitlog/identity}, and passes it on to its peers.
 *
 * <h2>Where the rule runs</h2>
 *
 * <table>
 *   <caption>Where the rule runs</caption>
 *   <tr><th>place<th>class<th>effect
 *   <tr><td>every probe between nodes, once a second
 *       <td>{@code IdentityGuard}
 *       <td>A node takes no Raft request from another identity, and a newer generation fences it.
 *   <tr><td>a start, before the Raft port opens
 *       <td>{@code StartProbe}
 *       <td>The same, before the node votes or serves. Silent peers cost up to 2 s.
 *   <tr><td>every registration at a NameServer, which the code calls a claim
 *       <td>{@code NameGuard}
 *       <td>The winner takes the name at once. A NameServer remembers the newest generation until it restarts.
 *   <tr><td>a refused claim
 *       <td>{@code ClaimService}
 *       <td>The node compares itself with the holder. An only voter waits up to 1 s for the first answer before it
 *           serves.
 *   <tr><td>an outranked node without {@code dLegerPeers}
 *       <td>{@code Rejoin}
 *       <td>If the winner has it as a member, it sets its store aside and restarts empty.
 *   <tr><td>{@code status}, {@code doctor}, {@code node recover}, {@code backup restore}
 *       <td>{@code IdentityConflicts}, {@code SurvivorSearch}, {@code OriginalSearch}
 *       <td>They fail or refuse.
 * </table>
 *
 * <p>A broker group that does not win gets a name when the holder has left or has been absent for 30 s. It gets the
 * name at once if the holder has no node with data left, and it was restored or has the holder's founders.
 *
 * <p>A restored generation may be a rehearsal that could not reach its original. Unless it was restored with
 * {@code --replace}, {@code NameGuard} fences it until its restart if its first claim finds the original running. If a
 * restarted NameServer hears the restored node first, an original that started earlier has 30 s to claim.
 *
 * <p>A claim can fence a broker group, so turn on authentication at the NameServers too.
 *
 * <p>A rival that is refused in its first 3 s stops claiming until it restarts. Otherwise it would get the name at the
 * holder's next restart.
 *
 * <h2>Stores</h2>
 *
 * <p>The file {@code identity} holds the store id, the times of the node's last 8 starts, and a <em>mark</em> for each
 * other member. A mark is that member's store id, last start, and newest entry that was committed and fsynced. Probes
 * carry the marks.
 *
 * <p>A store is rolled back if a peer's mark has a later id, a start that the store does not remember, or an entry that
 * it lacks ({@code StoreHistory}). The node then goes through admission as if it had lost its store. It takes a new
 * store id, as after any loss, which voids the old marks.
 *
 * <p>A node refuses a copied store under another id. Under the same id, {@code StartProbe} finds the running original.
 * Without a reachable peer, the NameServers keep the node that started first, and the copy is fenced after about 3 s.
 *
 * <h2>Models</h2>
 *
 * <p>{@code IdentitySimTest} runs these rules in a seeded model with two NameServers, slaves, clones, recoveries and
 * restores. Every route must lead to all acknowledged messages that still exist and were not given up, and name only
 * one generation. The model also finds the faults of simpler rules. {@code -Dsim.seeds=N} runs more seeds.
 */
@NullMarked
package io.triadmq.raftlog.jraft.identity;

import org.jspecify.annotations.NullMarked;
