package io.triadmq.broker.archive;

import io.triadmq.broker.archive.ArchiveLayout.Timeline;
import io.triadmq.broker.archive.Archiver.Expiry;
import io.triadmq.broker.archive.RoundRunner.Failure;
import io.triadmq.broker.config.ArchiveConfig;
import io.triadmq.broker.service.upkeep.backup.BackupService;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.protocol.env.Environment;
import io.triadmq.raftlog.jraft.identity.ForkChain;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules and runs the rounds of the {@link ArchiveChecks}. On the leader, a round also repairs the archive, adds a
 * checkpoint if one is due, and prunes the expired ones. Owned by the checkpoint thread, except for the volatile
 * results.
 *
 * <p>A checkpoint is a restore point in the archive. Each round starts with a survey, which plans a restore from the
 * archive's listings and so finds the newest restorable moment. The archive needs a repair if the writer is not
 * <i>connected</i>: a restore would not reach the entries that were uploaded last.
 */
final class CheckpointRounds {
    /** Logs under the name of the public class, by which operators configure their logging. */
    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);

    private static final Duration INSPECT_INTERVAL = Duration.ofMinutes(10);

    /** A listing of a large archive has megabytes, and a follower needs it less urgently. */
    private static final Duration FOLLOWER_INSPECT_INTERVAL = Duration.ofHours(1);

    private final TailUploads tails;
    private final OwnTimeline ownTimeline;
    private final RoundRunner runner;
    private final ArchiveConfig archive;
    private final Replica replica;
    private final ArchiveChecks checks;
    private final RestorableTracker restorable;
    private final BackupService snapshots;
    private final Supplier<List<String>> addresses;
    private final Expiry expiry;
    private final Environment environment = Environment.current();

    private volatile @Nullable Failure checkpointFailure;
    private volatile @Nullable Failure surveyFailure;
    private volatile @Nullable Failure scrubFailure;
    private volatile @Nullable String pruneFailure;
    private volatile @Nullable String repaired;
    private volatile long neededFrom;

    private @Nullable ArchiveWriter inspected;
    private boolean inspectedWithoutWriter;
    private long nextNanos = environment.nanoTime();
    private boolean backingOff;

    /** Grows with each repair that has not helped, as when the store makes every new object cold. 0 after one that has. */
    private long repairPauseNanos;

    private long nextRepairNanos = environment.nanoTime();

    CheckpointRounds(
            TailUploads tails,
            OwnTimeline ownTimeline,
            RoundRunner runner,
            ArchiveConfig archive,
            Replica replica,
            ArchiveChecks checks,
            RestorableTracker restorable,
            BackupService snapshots,
            Supplier<List<String>> addresses,
            Expiry expiry) {
        this.tails = tails;
        this.ownTimeline = ownTimeline;
        this.runner = runner;
        this.archive = archive;
        this.replica = replica;
        this.checks = checks;
        this.restorable = restorable;
        this.snapshots = snapshots;
        this.addresses = addresses;
        this.expiry = expiry;
    }

    /** Runs a round if its time has come, or if the writer has changed or needs a repair. */
    void runIfDue() {
        ArchiveWriter current = tails.writer();
        boolean withoutWriter = tails.leadsWithoutWriter();
        boolean urgent = current != inspected
                || (withoutWriter && !inspectedWithoutWriter)
                || (current != null && !current.isConnected() && !backingOff);
        inspectedWithoutWriter = withoutWriter;
        if (urgent || environment.nanoTime() - nextNanos >= 0) {
            inspected = current;
            runRound(current);
        }
    }

    /** Checks the archive, repairs it, and on the leader adds a checkpoint if one is due. */
    private void runRound(@Nullable ArchiveWriter current) {
        if (current == null) {
            pruneFailure = null;
            scrubFailure = null;
            checkpointFailure = null;
            repairPauseNanos = 0;
            nextRepairNanos = environment.nanoTime();
        }
        boolean canCheck = current != null || (ownTimeline.isKnown() && tails.expectsNoWriter());
        surveyFailure = canCheck ? runner.attempt(() -> checkAndMaintain(current)) : null;
        checks.endRound();
        if (surveyFailure != null) {
            restorable.surveyFailed();
        }
        backingOff = surveyFailure != null || checkpointFailure != null || repairPauseNanos > 0;
        Duration usual = checksFully(current) ? INSPECT_INTERVAL : FOLLOWER_INSPECT_INTERVAL;
        long pause = Math.min(usual.toNanos(), archive.checkpointInterval().toNanos());
        if (current != null && surveyFailure != null) {
            pause = 0; // the restorable moment stands still meanwhile
        } else if (backingOff || neededFrom == 0 || tails.restorable().problem() != null) {
            pause = Math.min(pause, runner.lateNanos());
        }
        nextNanos = environment.nanoTime() + pause;
    }

    private boolean checksFully(@Nullable ArchiveWriter current) {
        return current != null || tails.leadsWithoutWriter();
    }

    /** @param current null on a follower */
    private ArchiveChecks.Round round(@Nullable ArchiveWriter current) throws IOException {
        Timeline timeline = ownTimeline.current(); // another broker group may have begun to write at the same moment
        return new ArchiveChecks.Round(
                timeline,
                () -> ownTimeline.before(timeline),
                () -> current == null ? 0 : current.uploadedTo(),
                result -> {
                    RestorePoint newest = result.newest();
                    neededFrom = newest == null ? 0 : newest.manifest().endPosition();
                    if (current != null) {
                        current.surveyed(result);
                    }
                    restorable.surveyed(result.moment(), current);
                });
    }

    /** A failed survey stops the restorable moment. A failure of a later step does not. */
    private void checkAndMaintain(@Nullable ArchiveWriter current) throws IOException, InterruptedException {
        ArchiveChecks.Round round = round(current);
        RestoreSurvey.Result surveyed = checks.survey(round);
        RestoreSurvey.Result verified = checksFully(current) ? checks.verify(round, surveyed) : surveyed;
        surveyFailure = null;
        checkpointFailure = runner.attempt(() -> {
            if (current == null) {
                if (checks.uploadAgain(
                        round, verified, /* leading= */ false, line -> LOG.warn("in the archive, {}", line))) {
                    checks.survey(round);
                }
            } else {
                maintain(current, round, verified);
            }
        });
    }

    private void maintain(ArchiveWriter current, ArchiveChecks.Round round, RestoreSurvey.Result verified)
            throws IOException, InterruptedException {
        scrubFailure = runner.attempt(() -> checks.scrub(round, verified, current.isConnected()));
        RestoreSurvey.Result survey = checks.latest();
        boolean repairs = !current.isConnected();
        if (repairs && environment.nanoTime() - nextRepairNanos < 0) {
            return;
        }
        RestorePoint newest = survey.newest();
        boolean due = newest == null
                || (current.lacksContent(neededFrom)
                        && Math.abs(replica.clock().millis() - newest.manifest().logTime())
                                >= archive.checkpointInterval().toMillis());
        if (due) {
            repaired = null;
        }
        if (checks.uploadAgain(round, survey, /* leading= */ true, line -> repaired = line)) {
            survey = checks.survey(round);
        }
        if (due || !current.isConnected()) {
            boolean firstAfterTakeover = newest == null && round.timeline().generation() != 0;
            checkpoint(current, survey, firstAfterTakeover ? round.older().list() : List.of());
            String replaced = survey.moment().problem();
            // While the newest checkpoint is unusable, the older ones and their tails may be all that a restore has.
            if (checks.survey(round).moment().problem() == null) {
                if (replaced != null && newest != null) {
                    repaired = replaced + "; a new checkpoint has repaired that";
                }
                prune(current, round);
            }
            tails.wake();
        }
        long longest = archive.checkpointInterval().toNanos();
        boolean inVain = repairs && !current.isConnected();
        repairPauseNanos =
                inVain ? Math.min(longest, Math.max(archive.interval().toNanos(), 4 * repairPauseNanos)) : 0;
        nextRepairNanos = environment.nanoTime() + repairPauseNanos;
    }

    private void checkpoint(ArchiveWriter current, RestoreSurvey.Result survey, List<Timeline> inheritFrom)
            throws IOException, InterruptedException {
        List<String> nodes = addresses.get();
        long needed = neededFrom;
        neededFrom = 0; // the checkpoint may read any of the log
        try (LocalSnapshot snapshot = new LocalSnapshot(replica.wholeLog().waiting(), snapshots)) {
            Manifest manifest = current.checkpoint(
                    snapshot, survey, inheritFrom, replica.log().roster().groupId(), nodes, line -> repaired = line);
            needed = manifest.endPosition();
            LOG.info(
                    "event=archive-checkpoint index={} bytes={} in={}",
                    manifest.logIndex(),
                    manifest.bytes(),
                    current.points);
        } finally {
            neededFrom = needed;
        }
    }

    private void prune(ArchiveWriter current, ArchiveChecks.Round round) {
        Duration kept = expiry.keep().get();
        if (!kept.isZero()) {
            long oldest = expiry.expiryMillis().getAsLong() - kept.toMillis();
            Failure failure = runner.attempt(() -> {
                current.points.prune(
                        (manifest, count) -> manifest.logTime() <= oldest,
                        replica.wholeLog().minPosition());
                ForkChain takeovers = ownTimeline.takeovers();
                if (!takeovers.forks().isEmpty() && checks.latest().faults().isEmpty()) {
                    List<Timeline> timelines = new ArrayList<>(round.older().list());
                    timelines.add(round.timeline());
                    new TimelineExpiry(takeovers, current.fence).run(timelines, oldest);
                }
            });
            pruneFailure = failure == null ? null : failure.text();
        }
    }

    /** The failure of the last survey, or else of the last checkpoint. */
    @Nullable
    Failure failure() {
        Failure survey = surveyFailure;
        return survey != null ? survey : checkpointFailure;
    }

    @Nullable
    Failure scrubFailure() {
        return scrubFailure;
    }

    @Nullable
    String pruneFailure() {
        return pruneFailure;
    }

    /** The last repair since a checkpoint was due. */
    @Nullable
    String repaired() {
        return repaired;
    }

    void noteRepair(String line) {
        repaired = line;
    }

    /** See {@link Archiver#neededFrom}. */
    long neededFrom() {
        return neededFrom;
    }

    /** Gives up the log before this position, although no restore point has it. */
    void releaseLogBefore(long position) {
        neededFrom = position;
    }
}
