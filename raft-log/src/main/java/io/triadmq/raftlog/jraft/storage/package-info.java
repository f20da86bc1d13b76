/**
 * JRaft's log and vote storage, and the repair of corrupt entries from other members. Internal to raft-log.
 *
 * <h2>Finding corruption</h2>
 *
 * <p>A node checks the end of its log at each start. A background check, the <em>scrub</em>, reads the rest once a week
 * and after an unclean start ({@code LogScrubber}). {@code StateCheck} reads RocksDB after each start and once a week.
 *
 * <p>Each read verifies the message's checksum, and repairs the entry on a mismatch. If a lookup by position finds no
 * message, the node verifies the entry there before it answers.
 *
 * <p>A message in the older format has a checksum only for its body, so a read also compares its tag with the hash in
 * the index. Between an unclean start and the end of its scrub, the node verifies each entry from before that start
 * when it first reads from it ({@code UnscrubbedEntries}).
 *
 * <p>The scrub resumes where it stopped, and wraps around. It saves its cursor in {@code commitlog/scrub} every 10 s
 * and at a stop.
 *
 * <p>A clean restart keeps the weekly schedule. A start is unclean after a crash, a fatal error or an unfinished scrub.
 * It is also unclean if the cursor is unreadable, or if a file of the log was written, replaced or copied while the
 * node was down. To force a scrub, stop the node and delete that cursor file.
 *
 * <h2>Repairing the log</h2>
 *
 * <p>A node asks the other members for a corrupt or unreadable entry by index and term. By Raft's log matching, these
 * identify one entry. The node then overwrites the entry in place ({@code LogRepairer}), together with its corrupt
 * neighbours. A disk fails in whole blocks, and accepts only a write that covers the block.
 *
 * <table>
 *   <caption>Special cases of a repair</caption>
 *   <tr><th>case<th>action<th>class
 *   <tr><td>The segment's index file is corrupt too.
 *       <td>The node derives the position from the surrounding entries.
 *       <td>{@code PlaceSearch}
 *   <tr><td>A start or apply needs the entry now.
 *       <td>The node fetches it at once, without waiting for the scrub.
 *       <td>{@code UnrepairableReadHandler}
 *   <tr><td>The end of the log is corrupt at a start.
 *       <td>The node truncates the log there, if that is safe.
 *       <td>{@code CorruptTailRecovery}
 * </table>
 *
 * <p>If no member has the entry, or the disk refuses the write, the result depends on the broker group
 * ({@code UnrepairableScrubHandler}):
 *
 * <ul>
 *   <li>A node that the majority does not need exits. Its next start discards the log and installs a snapshot.
 *   <li>A node that is needed keeps running and asks again. The only member stops and keeps its data.
 * </ul>
 *
 * <h2>Offline verification</h2>
 *
 * <p>{@code triad store verify} reads the log as a start would, but completely and without changing it
 * ({@code StoppedLog}). It opens RocksDB read-only and compares each index row with the record that it points to (the
 * broker's package {@code store.inspection}). It holds the log's lock, so the node and the tool exclude each other.
 */
@NullMarked
package io.triadmq.raftlog.jraft.storage;

import org.jspecify.annotations.NullMarked;
