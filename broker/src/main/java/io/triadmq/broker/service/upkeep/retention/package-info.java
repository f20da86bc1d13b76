/**
 * Deletes expired log segments, and protects the node from a full disk.
 *
 * <p>All topics of a broker group share one log, which consists of segment files. Each node deletes whole segments by
 * itself, oldest first, from its own knowledge of the consumers. It judges age by the broker group's time, and expires
 * nothing while that time is in doubt.
 *
 * <table>
 *   <caption>What keeps a segment</caption>
 *   <tr><th>kept<th>reason or limit
 *   <tr><td>entries that a restart would apply again
 *       <td>Retention goes by what RocksDB has on disk. So it needs no flush to delete older segments.
 *   <tr><td>backlogs, skipped messages and open dead letters
 *       <td>until they are finished, or the leader has appended them again. {@code UnfinishedWork} defines them.
 *   <tr><td>unexpired messages of a queue that no consumer group reads
 *       <td>When the disk is full, the leader appends them again.
 *   <tr><td>everything, on a node that has not applied all committed entries
 *       <td>Its offsets may be outdated. This ends when the disk is 90 % full.
 *   <tr><td>half messages, pending timers and leased messages<td>until they end, or the leader has appended them again
 * </table>
 *
 * <p>A backlog begins at a consumer group's offset or recorded start, and includes its waiting retries. Tools,
 * broadcasting consumers, and a consumer with assigned queues that has saved no offset keep nothing. Neither do deleted
 * topics and consumer groups in the trash: their messages count as read, and the leader drops those that are pending.
 *
 * <p>Neither age nor a full disk deletes an unfinished message. A few of them in an expired segment are moved to the
 * end of the log, while a large backlog keeps its segment and all later ones.
 *
 * <p>With {@code retention.protectUnread=false}, backlogs and dead letters keep nothing. A lease that no consumer has
 * asked for in a whole retention period then becomes a dead letter, and a half message that has been parked for three
 * quarters of that period is rolled back.
 *
 * <p>Every 10 s, {@code BacklogConditions} looks for the backlogs that will fill the disk. The leader also records
 * since when a consumer group has not used a topic ({@code IdleTimes}). That record is in the log, so a failover does
 * not restart the time after which {@code triad group prune} deletes a backlog.
 *
 * <h2>Live records</h2>
 *
 * <p>A <em>live record</em> is one that the broker still needs. Retention deletes only the oldest segment, so one live
 * record there would keep the whole log. {@code LogCompactor} on the leader therefore appends such records again, for
 * itself and for each follower that needs room. {@code LiveRecords} lists them.
 *
 * <table>
 *   <caption>How a live record leaves its segment</caption>
 *   <tr><th>live record<th>step<th>afterwards
 *   <tr><td>half message, waiting send<td>{@code CopyRecord}<td>It keeps its position. Producers resolve it as before.
 *   <tr><td>unread message, retry or dead letter
 *       <td>{@code CopyRecord}, when its segment expires or the disk is 85 % full, also out of the archive
 *       <td>It keeps its offset and its ids.
 *   <tr><td>timer<td>a send that replaces the timer<td>The timer points to the new record.
 *   <tr><td>lease<td>{@code KeepMessage}<td>The lease points to the copy, one for each consumer group.
 *   <tr><td>half message or timer in the trash<td>a rollback or a recall<td>It is gone.
 * </table>
 *
 * <p>The row of a {@code CopyRecord} maps the first position to the copy ({@code RecordCopies}), and the reader looks
 * there only after the log has reported a position as deleted. A queue keeps its last index rows before the log's start
 * while each has a copy. Further rows keep the keys of each copy, and lead from the first position of a timer or a
 * lease to its new record. Searches by key and lookups by id thus find the message for as long as the copy exists.
 *
 * <h2>When the leader copies</h2>
 *
 * <p>The leader sums up the live bytes of the oldest 1, 2, 4, … segments that retention could delete. It copies only if
 * some such prefix is at least one eighth free. A disk full of delayed messages is thus left alone, while a live
 * segment in front of consumed ones is moved.
 *
 * <table>
 *   <caption>The limits of copying</caption>
 *   <tr><th>limit<th>reason
 *   <tr><td>More than 200,000 unread messages are not copied.<td>They are a backlog. Each copy takes a row in RocksDB.
 *   <tr><td>One call copies about one segment, in rounds of up to 4 MiB.
 *       <td>The disk is nearly full, and sends wait behind a round.
 * </table>
 *
 * <p>If the oldest segment stays held for 10 s, the warning {@code log-held} names its three largest holders and the
 * reason. {@code triad status}, {@code triad doctor} and the console show it. Below 85 %, a backlog raises only
 * {@code backlog-holds-log}, which concerns its application.
 *
 * <h2>Archived segments</h2>
 *
 * <p>With small disks, a node keeps only the newest segments, and reads the older ones from the archive. The log then
 * has two starts. Raft and snapshots know only the local one. Readers, the index and retention use {@code WholeLog},
 * which puts the archived segments in front of the local ones.
 *
 * <table>
 *   <caption>The life of an archived segment</caption>
 *   <tr><th>step<th>who<th>rule
 *   <tr><td>{@code AddSegment} lists a finished segment and its files.
 *       <td>the leader's {@code SegmentUploads}
 *       <td>The files are stored and read back, and the tails have passed the segment. A listed segment is never
 *           replaced. A full disk allows this command.
 *   <tr><td>The segment leaves a disk.
 *       <td>each node's {@code LocalRetention}
 *       <td>The node has applied the command, and has seen the files. The index keeps its rows.
 *   <tr><td>A read misses the {@code BlockCache}.
 *       <td>any reader
 *       <td>It gets an {@code ArchiveReadException}, never "gone". Pulls and pops return what is at hand, or continue
 *           when the block has come. Only tools, send-backs and retention wait for it.
 *   <tr><td>{@code DropSegments} moves the start of the whole log.
 *       <td>the leader's {@code RetentionService}
 *       <td>The rules above apply, except that a full disk deletes nothing early. Files are pruned only afterwards.
 * </table>
 *
 * <p>A snapshot may lack segments that were listed after its state was taken. So a node drops index rows only after a
 * Raft read, and a follower answers "not the leader" for such a hole.
 *
 * <h2>Retention per topic</h2>
 *
 * <p>All topics share the log, so a topic can only be kept for less time than the log. With the attribute
 * {@code reserve.time}, its queues start at the first message that is young enough ({@code TopicRetention}), as if the
 * log began there.
 *
 * <p>The cut follows from the attribute, the messages' timestamps and log time, which all nodes share. A message that
 * is leased to a POP consumer stays.
 *
 * <h2>Full disks</h2>
 *
 * <p>A log whose write has failed cannot be used again, so {@code DiskWatch} stops writes before the disk is full.
 *
 * <table>
 *   <caption>What a full disk refuses</caption>
 *   <tr><th>disk in use<th>effect
 *   <tr><td>from 90 %
 *       <td>The node refuses clients' sends ({@code ClientSends}), and offers leadership to a node with free space. The
 *           remaining space is for writes that free space: offset commits and re-appended records.
 *   <tr><td>from 96 %
 *       <td>The node writes nothing except the first entry of a term. Without that entry, a leader could not even
 *           refuse requests.
 * </table>
 *
 * <p>{@code triad status} and {@code triad doctor} name the full disk. From 85 % on, retention runs every second
 * instead of every 10 s.
 *
 * <p>With default settings, the broker logs warnings from 70 % of the disk on, and {@code triad status} also names the
 * backlogs in the older half of the log. From 75 % it deletes expired messages at any hour. From 85 % it deletes
 * younger ones that every consumer group has read, except in the mode for small disks. A refused send gets code 14,
 * "disk full", first from the fullest node.
 *
 * <p>{@code LogDiskUse} counts a segment that will not fit on a small disk. A follower accepts only entries that it has
 * room for ({@code FollowerSpace}), and the leader refuses sends when no majority has room ({@code FollowerDisks}).
 * RocksDB's flush waits for room, because a failed flush ends the node.
 */
@NullMarked
package io.triadmq.broker.service.upkeep.retention;

import org.jspecify.annotations.NullMarked;
