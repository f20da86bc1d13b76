/**
 * The format of backups, and the continuous archive that the leader writes in it.
 *
 * <p>The leader copies the log and the state to a bucket or a shared directory. No send, election or apply waits for
 * that. {@code broker/BACKUP-FORMAT.md} describes the objects. With <em>small disks</em>, a node keeps only the newest
 * segments, and reads older ones from the archive; the package {@code service.upkeep.retention} describes when a
 * segment leaves the disk.
 *
 * <h2>What the leader writes</h2>
 *
 * <table>
 *   <caption>What the leader writes</caption>
 *   <tr><th>what<th>when<th>kept
 *   <tr><td>a <em>tail</em>: the new log entries, compressed
 *       <td>every {@code archiveInterval}, and at a clean stop
 *       <td>until the second checkpoint after it
 *   <tr><td>with small disks, each full segment<td>when it is full<td>until it has expired, and no checkpoint uses it
 *   <tr><td>a <em>checkpoint</em>: a restore point as in a backup
 *       <td>every {@code archiveCheckpointInterval}, if the log has grown
 *       <td>for {@code archiveReservedTime}
 * </table>
 *
 * <p>After each checkpoint, the leader also prunes the timelines that a proven takeover has ended.
 * {@code TimelineExpiry} asks the node's own record of its takeovers for the proof, because a timeline's name does not
 * show it.
 *
 * <p>Every entry is thus uploaded twice. The first checkpoint uploads the whole store, and nothing can be restored
 * until it is complete. Later ones upload the new log and the changed state files. They reuse the other files without
 * reading them.
 *
 * <p>Idle consumers renew locks and save unchanged offsets. A restore needs neither, so those entries cause no tail and
 * no checkpoint. They are uploaded with the next other entry, or when their segment is full.
 *
 * <p>With small disks, the leader reads each file of a segment back once, and only then lists the segment in the log. A
 * node deletes the segment when it is beyond the local limit, the node has found its files at its own
 * {@code archiveUrl}, and its last check saw no fault in them.
 *
 * <h2>The restorable moment</h2>
 *
 * <p>The <em>restorable moment</em> is the newest time to which a restore would succeed. A periodic <em>survey</em>
 * finds it, and {@code triad status} reports it.
 *
 * <p>{@code RestoreSurvey} plans a restore with the code of the restore itself: {@code RestorePoint.startFor} chooses
 * the checkpoint, and {@code LogChain.next} each following file. A restore judges a file by downloading it, and the
 * survey by {@code TimelineListing}. If the checkpoint has an unusable file, the survey tries the time just before that
 * checkpoint, and at last the earlier timelines. The result is the time of the last entry that such a restore reaches.
 *
 * <table>
 *   <caption>The faults of an archived file</caption>
 *   <tr><th>fault<th>how a node finds it
 *   <tr><td>missing<td>The listing lacks the object.
 *   <tr><td>cold
 *       <td>One byte is requested of each object whose class is in doubt, and of the oldest objects of each directory.
 *           The latter also finds stores that list no classes, and a lost right to read.
 *   <tr><td>wrong size
 *       <td>A manifest has the size of a state file. For a compressed file that it has not uploaded, the leader reads
 *           the block table once, and again when the listed size changes.
 *   <tr><td>corrupt
 *       <td>The scrub, the read-back, a failed read of a consumer, or a new leader's read of the last file. A corrupt
 *           file is read again when it changes, and every {@code archiveCheckpointInterval}.
 * </table>
 *
 * <p>Between two surveys, {@code RestorableTracker} moves the moment forward with each completed upload, and with time
 * while nothing is left to upload.
 *
 * <p>Followers survey too. A new leader that cannot reach the bucket reports its last result as a follower. While the
 * leader's release reports no moment, the tools combine its lag with the followers' results.
 *
 * <h2>Repairs</h2>
 *
 * <ol>
 *   <li>A node that has an unusable log file's bytes uploads the file again. The name fixes the content, so that needs
 *       no leadership. Followers do it only for archived segments.
 *   <li>If a fault remains, the leader takes a checkpoint. It replaces state files and tails, and takes log files from
 *       earlier timelines.
 *   <li>A file without any copy is <em>lost</em>. Later checkpoints still list it, so it counts again as soon as it
 *       returns. The leader prunes nothing meanwhile, because older checkpoints and tails may be all that a restore
 *       has.
 * </ol>
 *
 * <p>A repair that does not help is repeated after ever longer pauses, up to {@code archiveCheckpointInterval}.
 *
 * <h2>The scrub</h2>
 *
 * <p>The scrub reads archived files back to find corruption, within a budget of bytes.
 *
 * <p>The budget accrues with time, and a file is read only when the budget covers all of it. The order mixes old and
 * new files. The leader stores its position, the spent budget and its findings in the timeline's {@code scrub.json},
 * and charges that record before it downloads. The record is not in the log, so it needs no feature level, and it
 * causes no tail in an idle broker group.
 *
 * <h2>Reading from the archive</h2>
 *
 * <p>A node with a small disk fetches archived log in blocks of 256 KiB, and no thread of the pulls waits for the
 * bucket.
 *
 * <table>
 *   <caption>Reading from the archive</caption>
 *   <tr><th>mechanism<th>rule
 *   <tr><td>{@code BlockCache}
 *       <td>It takes 1/32 of the heap. One request fetches up to 32 blocks, and readers get each block as it arrives.
 *   <tr><td>{@code ReadAheadWindows}
 *       <td>Readers that move through the log together share a window. It opens if they use more than half of the
 *           blocks, in any order, and grows to 16 MiB or 3/8 of the cache.
 *   <tr><td>{@code BlockSpill}
 *       <td>A block holds messages of many queues. An evicted block with unread bytes goes to a temporary file, where
 *           the readers of the other queues find it.
 *   <tr><td>{@code KeySearch}<td>Up to 32 hits of a search wait for their blocks together.
 *   <tr><td>{@code ReplicaChoice}
 *       <td>One follower serves the archived messages of all queues, so only one node fetches each block.
 * </table>
 *
 * <p>The temporary file is on the state's disk. It takes at most 2 GiB, or a quarter of the free space, and grows only
 * while the disk's usage is 10 points below {@code diskSpaceCleanForciblyRatio}. The node deletes it 5 points below
 * that ratio, and after 5 idle minutes. Readers that are further apart than the file is large each fetch the blocks
 * themselves.
 */
@NullMarked
package io.triadmq.broker.archive;

import org.jspecify.annotations.NullMarked;
