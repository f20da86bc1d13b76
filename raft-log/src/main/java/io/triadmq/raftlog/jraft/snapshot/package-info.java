/**
 * Snapshots: creation on the leader, transfer, installation on a follower, and log compaction. Internal to raft-log.
 *
 * <p>A node that was away too long fetches the leader's RocksDB checkpoint and segments. If its own log ends before the
 * leader's begins, it first deletes its old segments to make room.
 *
 * <p>The transfer is rate-limited ({@code maxHaTransferByteInSecond}), because the leader also serves clients. The
 * newest segments come first, so the transfer ends at the latest when retention has deleted the rest. Entries written
 * meanwhile follow at full speed.
 *
 * <p>The files of such a node are new, but its messages are not. Retention therefore dates a segment by the log time of
 * its last entry ({@code SegmentTimes}), and the node needs no more disk than the others.
 */
@NullMarked
package io.triadmq.raftlog.jraft.snapshot;

import org.jspecify.annotations.NullMarked;
