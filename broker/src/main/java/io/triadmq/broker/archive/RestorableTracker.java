package io.triadmq.broker.archive;

import io.triadmq.protocol.command.RestorableMoment;
import org.jspecify.annotations.Nullable;

/**
 * Holds the newest moment to which a restore would succeed. Each survey sets it. Between two surveys the leader's
 * uploads move it forward, but only if the last survey ran in the same term and found nothing wrong. No clock and no
 * I/O. Thread-safe.
 *
 * <p>A survey is the periodic check that plans a restore from the archive's listings ({@link RestoreSurvey}).
 *
 * <p>The moment appears as {@code restorableUntil} (a time, {@code none} or {@code unknown}) and
 * {@code restorableAgeMs} in {@code triad status -o json}, in the console, and as
 * {@code triad_archive_restorable_age_seconds}, which is infinite without such a moment. A healthy age is at most
 * {@code archiveInterval} and the time of one upload, and 0 while the broker group is idle.
 *
 * <p>The moment stands still while uploads fail, go to another URL, or the leader cannot read the bucket. It moves back
 * when a needed file is missing, corrupt, of the wrong size, or cold: in a storage class such as GLACIER, which GET
 * cannot read. The leader surveys after its election and then every 10 minutes. The moment says nothing about restores
 * to earlier times, or about the cluster key.
 *
 * <p>After a damaged file has been put back, the status passes within a minute, if a listing shows the change.
 * Checkpoints go on meanwhile, and the leader deletes nothing from the archive. If the file is lost for good, the
 * status fails until its messages have expired and no backlog keeps them.
 *
 * <p>The moment can be wrong between surveys. A corrupt file can go unnoticed for 10 minutes, and a manifest that
 * changes in place for {@code archiveCheckpointInterval}. Only {@code triad backup verify} finds a corrupt file that
 * the leader has not read, or that only older checkpoints need. The leader replaces such an object once an operator
 * deletes it. With small disks, the object must stay unless a node still has its segment, because its other blocks
 * remain readable.
 *
 * <p>If a file of an archived segment is lost, the status shows the moment before the first checkpoint that needs the
 * file, or {@code none}. A restore onto small disks still succeeds with a warning, and its consumers wait at those
 * messages. If a new leader cannot reach the bucket, the status shows the moment that it found as a follower, which can
 * be an hour too old; {@code unknown} after its restart. If only a follower still has the segment of a corrupt file,
 * the status shows a failure, until that follower's hourly survey. The moment is that of a restore without
 * {@code --point}, even if an older checkpoint would reach a later time.
 */
final class RestorableTracker {
    private RestorableMoment moment = new RestorableMoment(RestorableMoment.UNKNOWN, null);

    /** The writer whose uploads count; null while none does. */
    private @Nullable ArchiveWriter verified;

    /** @param writer null on a follower */
    synchronized void surveyed(RestorableMoment found, @Nullable ArchiveWriter writer) {
        moment = found;
        verified = found.problem() == null ? writer : null;
        if (writer != null) {
            uploaded(writer, Math.max(found.untilMillis(), writer.copiedMillis()));
        }
    }

    /** A restore could not read the archive either, so the moment stands still. */
    synchronized void surveyFailed() {
        verified = null;
    }

    /** Learns that the writer has uploaded every entry that was applied at this time. */
    synchronized void uploaded(ArchiveWriter writer, long millis) {
        if (counts(writer)) {
            moment = new RestorableMoment(millis, null);
        }
    }

    private boolean counts(ArchiveWriter writer) {
        return writer == verified && writer.isConnected();
    }

    /** @param writer null unless this node leads and writes */
    synchronized RestorableMoment current(@Nullable ArchiveWriter writer, long nowMillis) {
        if (writer != null && writer.isCaughtUp()) {
            uploaded(writer, nowMillis);
        }
        return moment;
    }
}
