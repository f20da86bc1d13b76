/**
 * Knows which segments of the log are in the archive, and presents them and the local segments as one log.
 *
 * <p>With a local limit ("small disks"), the older segments are only in the archive. If a read from the bucket fails or
 * hangs, or a block is corrupt, the request fails within 3 s, and the client retries it. No consumer skips a message.
 * Consumers of local messages go on.
 *
 * <p>If the bucket is down, nodes delete no segment that the bucket lacks. From 90 % disk use, they refuse sends. They
 * drop no message early, read or unread. If the disk is 85 % full, the node also deletes archived segments that are
 * within the limit. For that reason the leader stores and reads back every full segment, however high the limit is. If
 * a consumer group has stopped, its messages stay in the archive beyond {@code fileReservedTime}, until it reads them
 * or is deleted.
 *
 * <p>The leader appends the delayed, half and leased messages of an old segment again. Until then the node keeps the
 * segment, up to twice the local limit, and beyond that reads those messages from the archive. If a file is lost for
 * good, its consumers wait, and {@code triad status} fails.
 *
 * <p>If an operator removes the limits, the segments that only the archive has stay there until they expire, so {@code
 * archiveUrl} must stay too. Before a change of {@code archiveUrl}, the operator copies the objects, because the leader
 * writes nothing to a URL that lacks them. If the whole archive is lost, the operator lowers {@code fileReservedTime}
 * to the age of the local log, resets the consumer groups that wait, and runs {@code triad broker clean}; the leader
 * then begins the archive again. A backup holds the archived segments too, and its restore puts the whole log onto the
 * disk.
 *
 * <p>The index stays on each disk, at about 20 bytes per message, which limits the retention time to weeks, not years.
 * A purged topic's bytes stay in the archive until they expire. The heap holds 2 KiB per archived GiB for readers,
 * about 20 KiB more during a check, and a block cache of 1/32 of the heap. A reader fetches blocks of 256 KiB, so a
 * queue with 1 % of the traffic fetches nearly the whole log. The readers of other queues find those blocks in a
 * temporary file of up to 2 GiB.
 */
@NullMarked
package io.triadmq.broker.store.archived;

import org.jspecify.annotations.NullMarked;
