/**
 * Manages the trash, which keeps deleted topics and consumer groups until retention has passed them.
 *
 * <p>Begin at {@link TrashService}, which lists and purges this broker group's entries. {@link TrashUpkeep} expires
 * them. The owner decides an undelete in {@code owner.DeletionDecisions}.
 *
 * <h2>Deleting a topic</h2>
 *
 * <p>A deletion names the topic's id, and a topic that is created again gets another. A late deletion thus cannot reach
 * the new topic, and a restored member's old queues cannot join it. They go to the trash instead.
 *
 * <p>A member that is cut off goes on taking messages for a deleted topic. Each leader logs a <em>sync checkpoint</em>:
 * the log position up to which it is known to have had the newest catalog ({@code SyncCheckpoint}). If the deleted
 * topic has later messages, {@code triad status} reports its entry in the trash.
 *
 * <h2>The trash</h2>
 *
 * <p>Each broker group keeps its own trash in its log, and the parts of one deletion have the same id. A deletion
 * touches no message ({@code TrashApplier}). It takes a topic out of the table of topics; its index, offsets, leases,
 * timers and half messages stay under its id. It moves a consumer group's offsets and leases to a name that no consumer
 * group can have. The releases of order barriers are not kept; the leader derives them again.
 *
 * <table>
 *   <caption>The trash</caption>
 *   <tr><th>subject<th>rule
 *   <tr><td>reads
 *       <td>Pulls and pops find a topic by name. A long poll checks the id and the name again before it delivers.
 *   <tr><td>reads by id or key
 *       <td>A record holds a name, not an id. It belongs to the first topic of that name that was deleted after it
 *           ({@code TopicTable.idOfRecord}). A purged or restored entry stays for this purpose until retention has
 *           passed it.
 *   <tr><td>timers, commits, waiting sends<td>They enter the trashed queues as usual, so their order is kept.
 *   <tr><td>open half messages
 *       <td>They get no check, because a check shows the message. They are not parked or listed either.
 *   <tr><td>retention
 *       <td>Trashed messages count as read, and their leases pin nothing. When retention wants a segment, the leader
 *           drops its timers and half messages and counts them in the entry ({@code LiveRecords}).
 * </table>
 *
 * <p>For an undelete, the owner checks that no part is missing and that the name is free ({@code DeletionDecisions}).
 * It then writes the record again, and each member restores its part when it copies that. Apply stores the restored
 * offsets as resets, because a running member may have read further in another topic of that name.
 *
 * <p>The record in the trash marks the parts of members that were already drained ({@code drainedAtDeletion}), and an
 * undelete does not wait for those. If a member was drained later, the owner refuses the undelete, because no barrier
 * waits for that member's unread messages.
 *
 * <p>Under a new name, the reader puts that name into each older record ({@code RenamedRecord}), and a search by key
 * ignores the topic's bits in the hash. Apply ignores the sequence numbers from before the deletion, because a producer
 * counts by topic name.
 */
@NullMarked
package io.triadmq.broker.service.catalog.trash;

import org.jspecify.annotations.NullMarked;
