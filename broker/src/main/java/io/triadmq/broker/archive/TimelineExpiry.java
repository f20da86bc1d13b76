package io.triadmq.broker.archive;

import io.triadmq.broker.archive.ArchiveLayout.Timeline;
import io.triadmq.raftlog.jraft.identity.Fork;
import io.triadmq.raftlog.jraft.identity.ForkChain;
import java.io.IOException;
import java.util.List;

/**
 * Deletes what has expired in the timelines that a proven site takeover has ended. Such a timeline loses its restore
 * points as the current one does, and goes as a whole once a later timeline covers all times that a restore may choose.
 *
 * <p>Every other timeline stays untouched, because it may have the only copy of acknowledged messages: one that a loss
 * has ended, one of an abandoned generation, and one of whose end this node knows nothing.
 *
 * <p>Requires that the newest restore point of the current timeline is usable. That restore point lists the whole
 * retained log, so no node needs an earlier timeline's file. For the checkpoint thread.
 *
 * <p>Until an ended timeline expires by {@code archiveReservedTime}, the bucket holds one more copy of the log.
 * Timelines that had not expired at a {@code triad node recover} stay too. An operator deletes the directories of those
 * that stay. With small disks, that must wait until {@code triad backup verify} passes for the new timeline, whose
 * first checkpoint copies the older segments.
 */
final class TimelineExpiry {
    private final ForkChain takeovers;
    private final BackupDirectory.Fence fence;

    TimelineExpiry(ForkChain takeovers, BackupDirectory.Fence fence) {
        this.takeovers = takeovers;
        this.fence = fence;
    }

    /**
     * Goes from the oldest timeline to the newest, so that an interrupted run leaves no gap between two that expire.
     *
     * @param timelines oldest first; the last is the current one
     * @param oldestMillis the oldest time to which a restore must still reach
     */
    void run(List<Timeline> timelines, long oldestMillis) throws IOException {
        for (int i = 0; i < timelines.size() - 1; i++) {
            List<Timeline> later = timelines.subList(i + 1, timelines.size());
            if (isContinued(timelines.get(i), later)) {
                BackupDirectory directory = new BackupDirectory(timelines.get(i).store(), null, null, fence);
                if (anyReaches(later, oldestMillis)) {
                    directory.deleteTimeline();
                } else {
                    directory.prune((manifest, count) -> manifest.logTime() <= oldestMillis, Long.MAX_VALUE);
                }
            }
        }
    }

    /** Whether a proven takeover has ended the timeline, and this broker group has gone on from there without a loss. */
    private boolean isContinued(Timeline timeline, List<Timeline> later) {
        // Before the first takeover, a timeline's name has no generation.
        List<Fork> proven = takeovers.forks().stream()
                .dropWhile(fork -> timeline.generation() != 0 && fork.parent() != timeline.generation())
                .takeWhile(fork -> fork.order().proven())
                .toList();
        return later.stream()
                .anyMatch(next -> next.loss() == timeline.loss()
                        && proven.stream().anyMatch(fork -> fork.generation() == next.generation()));
    }

    /** Whether a restore to this time would start in one of the timelines. */
    private static boolean anyReaches(List<Timeline> timelines, long millis) throws IOException {
        for (Timeline timeline : timelines) {
            if (timeline.hadBegunAt(millis) && oldestPointMillis(timeline) <= millis) {
                return true;
            }
        }
        return false;
    }

    /** {@link Long#MAX_VALUE} if no manifest is readable. */
    private static long oldestPointMillis(Timeline timeline) throws IOException {
        try (BackupDirectory directory = BackupDirectory.forReading(timeline.store())) {
            for (int point : directory.points()) {
                Manifest manifest = directory.readableManifest(point);
                if (manifest != null) {
                    return manifest.logTime();
                }
            }
        }
        return Long.MAX_VALUE;
    }
}
