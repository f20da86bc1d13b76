package io.triadmq.broker.archive;

import io.triadmq.broker.config.ArchiveConfig;
import java.io.IOException;
import java.nio.file.FileSystemException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a round of the archive's background work, and turns its exception into a result. Thread-safe. */
final class RoundRunner {
    /** Logs under the name of the public class, by which operators configure their logging. */
    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);

    /** The archive counts as late after so many intervals, and a failed checkpoint is retried after as many. */
    private static final int LATE_INTERVALS = 12;

    interface Round {
        void run() throws IOException, InterruptedException;
    }

    /**
     * Describes a failed round.
     *
     * @param needsOperator whether the archive's content or location is wrong, as opposed to an I/O error that may pass
     * @param hadTimeline whether the broker group had been founded when the round began
     */
    record Failure(String text, boolean needsOperator, boolean hadTimeline) {}

    private final ArchiveConfig archive;
    private final OwnTimeline timeline;

    RoundRunner(ArchiveConfig archive, OwnTimeline timeline) {
        this.archive = archive;
        this.timeline = timeline;
    }

    /** After this time, the archive counts as late. */
    long lateNanos() {
        return LATE_INTERVALS * archive.interval().toNanos();
    }

    /** Returns null if the round succeeds. */
    @Nullable
    Failure attempt(Round round) {
        boolean hadTimeline = timeline.isKnown();
        try {
            round.run();
            return null;
        } catch (BackupException e) {
            return new Failure(String.valueOf(e.getMessage()), /* needsOperator= */ true, hadTimeline);
        } catch (IOException | InterruptedException | RuntimeException | LinkageError | OutOfMemoryError e) {
            LOG.debug("a round of the archive failed", e); // the condition logs it once
            boolean plain = e instanceof IOException && !(e instanceof FileSystemException);
            return new Failure(
                    plain ? String.valueOf(e.getMessage()) : e.toString(), /* needsOperator= */ false, hadTimeline);
        }
    }
}
