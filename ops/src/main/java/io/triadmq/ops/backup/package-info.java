/**
 * Creates, verifies and restores the backups of a broker group; see docs/operate/backup.md.
 *
 * <p>Each broker group has its own backup, so the backups of several broker groups are not of the same moment. A
 * restore point holds only what retention has left on the node, and cannot be restored in part or to an earlier time.
 * The format compresses the log but encrypts nothing, and its checksums find corruption, not deliberate changes. With
 * {@code clusterKeyFile}, a backup holds passwords only in encrypted form, apart from older log entries that retention
 * has not deleted yet.
 *
 * <p>{@code create} locks its directory, while several {@code verify} and {@code restore} commands may run together.
 * The lock needs POSIX locks, as on a local disk or NFS 4. A bucket has no lock, so only one {@code create} may run
 * there at a time, and it deletes only unused files that are more than a day old.
 */
@NullMarked
package io.triadmq.ops.backup;

import org.jspecify.annotations.NullMarked;
