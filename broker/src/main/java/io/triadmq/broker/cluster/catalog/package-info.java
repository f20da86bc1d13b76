/**
 * Keeps this broker group's copy of the catalog current. The package founds or joins a cluster, copies changes from the
 * other members, and takes over the catalog at an operator's request, or after the owner's own store was replaced.
 *
 * <p>The catalog is the cluster-wide metadata, such as topics, consumer groups and users. One broker group, the owner,
 * decides its changes, and the other member broker groups copy them.
 *
 * <p>Begin at {@link CatalogLeaderLoop}, which the leader runs once a second. The loop calls three parts:
 *
 * <ul>
 *   <li>{@link ClusterJoiner} decides which cluster this broker group belongs to.
 *   <li>{@link MemberClient} exchanges a {@link PeerStatus} with each member, and {@link CatalogCopier} fetches the
 *       changes that this broker group lacks.
 *   <li>{@link Takeover} makes this broker group the owner without the former owner's help.
 * </ul>
 *
 * <p>A planned change of the owner is a handover. The successor receives {@code MOVE_OWNER} and forwards it to the
 * owner, which runs {@code MemberDecisions.handOver} in {@code service.catalog.owner}.
 *
 * <p>Three classes protect clients from an outdated copy: {@link CatchUp}, {@link CatchUpGate} and {@link LoginGuard}.
 * The package {@code service.catalog} defines the terms.
 *
 * <h2>Copying</h2>
 *
 * <p>A version is an epoch, a sequence number, and the random id of the leader's term that wrote it. Each leader sends
 * every other member its version ({@code PeerStatus}) once a second, and the owner does so after each change. The side
 * that is behind fetches the changed records. If it has missed more than 4,096, it fetches the whole catalog
 * ({@code CatalogCopier}). Any node relays, so a returning member needs only one other. A relay sends changed records
 * only from a version that it has had itself, because it misses a record that came and went in between.
 *
 * <p>{@code CatalogWriter} splits a large change into several log entries, and saves a topic's start offsets in entries
 * of their own. The entry that creates a topic in a broker group names all its consumer groups, so that no message
 * precedes their offsets. With small segments, the size of that entry limits the number of a topic's consumer groups.
 *
 * <p>A copy replaces another copy only if its history passes through the other copy's version. Otherwise
 * {@code triad status} reports {@code catalog-fork}.
 *
 * <p>A node is <em>behind</em> after its start, a pause of 5 s, or two election timeouts without a leader
 * ({@code CatchUp}). It then holds remoting requests and refuses gRPC calls until its leader has tried the other
 * members, for 20 s at most. That wait makes a stale answer rare. No safety rule depends on it.
 *
 * <p>{@code CatalogChannel} encrypts the calls between broker groups with AES-GCM, under a key from the node
 * credentials. With authentication on and no node credentials, a broker group therefore shares nothing. The calls carry
 * no RocketMQ signature: that does not cover the request code, so a false broker could reuse it.
 *
 * <h2>Members</h2>
 *
 * <p>{@code ClusterJoiner} describes how a new broker group founds a cluster of its own, and then joins the preferred
 * one. It prefers a used cluster of the same name, and otherwise the cluster of the first broker group by name. The
 * founding deletes nothing: a topic that was created meanwhile enters the catalog with the next report.
 *
 * <p>An unused cluster accepts no change while a NameServer remembers members that are down. It also refuses changes
 * while its NameServers time out, while another broker group has a leader but no catalog yet, and while another broker
 * group has other node credentials. {@code triad status} names the cause ({@code catalog-not-shared}).
 *
 * <p>A broker group passes through these states:
 *
 * <ul>
 *   <li>After its first start, it is <em>alone</em> in an unused cluster. It begins <em>joining</em> when it finds a
 *       preferred cluster. If the first change comes earlier, it stays the owner and is <em>serving</em>.
 *   <li>A joining broker group is serving once the owner admits it. {@code triad broker add} makes a guest, or a
 *       <em>forgotten</em> broker group, join.
 *   <li>{@code triad broker drain} makes it <em>draining</em>, and it is <em>drained</em> when nothing is left. An
 *       offset reset makes it draining again, and {@code drain --undo} makes it serving.
 *   <li>A restore or a recovery makes its store <em>unconfirmed</em>, until the owner records the new store id.
 *   <li>{@code triad broker forget} makes it forgotten.
 * </ul>
 *
 * <p>The catalog stores four of these states in {@code Member.State}: serving, draining, drained and forgotten. A
 * broker group derives the others from its own copy ({@code MembershipState}). A draining or drained member can also be
 * restored or forgotten. A wiped member starts again alone.
 *
 * <p>A store that was wiped, recovered, or restored at the same NameServers, is the same member with a new store id. It
 * accepts keyed sends once the owner has <em>confirmed</em> the store by recording that id. A store that was renamed or
 * restored elsewhere is a cluster of its own. No member copies from a guest.
 *
 * <p>A leader founds, renames or moves a cluster only on settings that its broker group has agreed on
 * ({@code AgreedSettings}). The new id is a hash of the old id and the new name ({@code ClusterIds}). A broker group
 * that was renamed and renamed back can therefore prove where it came from. It takes the old id again when a member of
 * that cluster calls it.
 *
 * <h2>Power cuts</h2>
 *
 * <p>Every node fsyncs a change of the catalog before it acknowledges the entry, also under {@code ASYNC_FLUSH}
 * ({@code FsyncedEntries}). A power cut can therefore take messages, but no revocation, pause, barrier or decision of
 * the owner. The broker group keeps its store id, and serves logins and keyed sends without another member. The owner
 * stays the owner.
 *
 * <p>The gap in the Raft terms tells a power cut from a recovery, which can lose fsynced entries. A disk snapshot of
 * all the nodes that is put back looks like a power cut. Such a broker group serves its old copy until it reaches a
 * member, so restore with {@code triad backup restore} instead.
 *
 * <h2>A new owner</h2>
 *
 * <p>A handover is one change of the {@code Cluster} record. The successor is the owner once it has copied that change.
 *
 * <p>A takeover follows a restored, recovered, wiped or forgotten owner; {@code Takeover} lists its steps. The
 * candidate collects a promise of a higher epoch from every other member, and continues from the newest copy. Only an
 * operator's {@code triad broker forget} lets it go on without a member, so no timeout can produce two owners.
 *
 * <h2>An example</h2>
 *
 * <p>Suppose a cluster has the members {@code broker-a} and {@code broker-b}, and {@code broker-a} is the owner. You
 * add {@code broker-c}, and later lose {@code broker-a} for good. The table gives each copy's version as
 * epoch/sequence.
 *
 * <table>
 *   <caption>An example</caption>
 *   <tr><th>step<th>what happens<th>{@code broker-a}<th>{@code broker-b}<th>{@code broker-c}
 *   <tr><td>1<td>{@code broker-c} starts empty, and founds an unused cluster of its own.<td>1/40
 *       <td>1/40
 *       <td>its own cluster
 *   <tr><td>2<td>The NameServers name the other two. Their cluster is used, so {@code broker-c} replaces its catalog by
 *           a copy of theirs.<td>1/40
 *       <td>1/40
 *       <td>1/40
 *   <tr><td>3<td>{@code broker-c} reports to the owner, which adds the member and its store id. Both members copy that
 *           change.<td>1/41
 *       <td>1/41
 *       <td>1/41
 *   <tr><td>4<td>You create a topic. {@code broker-c} copies the change. {@code broker-b} is cut off, and
 *           {@code broker-a} is lost.<td>1/42
 *       <td>1/41
 *       <td>1/42
 *   <tr><td>5<td>The members serve their existing queues. Changes of the catalog fail, and the error names
 *           {@code broker-a}.<td>lost
 *       <td>1/41
 *       <td>1/42
 *   <tr><td>6<td>{@code broker-b} is reachable again, and copies the topic from {@code broker-c}. You run
 *           {@code triad broker forget broker-a}, and {@code broker-b} gets the request.<td>lost
 *       <td>1/42
 *       <td>1/42
 *   <tr><td>7<td>{@code broker-b} chooses the epoch E, and both members log their promise of E.<td>lost<td>1/42<td>1/42
 *   <tr><td>8<td>{@code broker-b} stores one change: it is the owner, and {@code broker-a} is forgotten.
 *           {@code broker-c} copies that change.<td>lost
 *       <td>E/43
 *       <td>E/43
 * </table>
 *
 * <p>E is at least the current time in milliseconds. The new owner then removes {@code broker-a}'s queues from the
 * topics ({@code OwnerReconciler}). If {@code broker-c} had been down in step 6, the takeover would have waited for it,
 * so change 42 would not have been lost.
 *
 * <h2>Revocations</h2>
 *
 * <p>A change of a user or an ACL is confirmed when every node of every member has applied it. A node whose state may
 * have gone back refuses users with a retryable error ({@code LoginGuard}): after its start until it has caught up with
 * its leader, and after a restore, a recovery or a wipe until it has reached an intact member.
 *
 * <p>Before a user's request can change the catalog, the node copies the owner's newest users and checks the request
 * against those ({@code CatalogGate}). With {@code loginsWaitForCatalog=true}, every login waits for the owner after an
 * absence.
 */
@NullMarked
package io.triadmq.broker.cluster.catalog;

import org.jspecify.annotations.NullMarked;
