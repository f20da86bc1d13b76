package io.triadmq.broker.archive;

import io.triadmq.broker.archive.RoundRunner.Failure;
import io.triadmq.broker.config.ArchiveConfig;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.RestorableMoment;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.condition.Severity;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the results of the archive's uploads, checks and reads into conditions: the problems that a node reports in its
 * status, log and metrics. Thread-safe; never blocks.
 *
 * <p>The archive is unrestorable until its first checkpoint, which uploads the whole store, and for some seconds after
 * a start. It is behind when the oldest entry that is not uploaded has waited for 12 intervals, counted at most from
 * the leader's election. It is unreadable for 15 s after a reader was refused.
 *
 * <p>A node that finds the archive missing writes nothing there and hands leadership over; if that archive is lost for
 * good, the operator creates the empty directory that the text names. The warning of a replaced file stays until the
 * next regular checkpoint.
 */
final class ArchiveConditions {
    private final ArchiveConfig archive;
    private final String node;
    private final Replica replica;
    private final Leadership leadership;
    private final ArchivePlace place;
    private final TailUploads tails;
    private final SegmentUploads segments;
    private final CheckpointRounds rounds;
    private final BlockCache cache;
    private final RoundRunner runner;

    ArchiveConditions(
            ArchiveConfig archive,
            String node,
            Replica replica,
            Leadership leadership,
            ArchivePlace place,
            TailUploads tails,
            SegmentUploads segments,
            CheckpointRounds rounds,
            BlockCache cache,
            RoundRunner runner) {
        this.archive = archive;
        this.node = node;
        this.replica = replica;
        this.leadership = leadership;
        this.place = place;
        this.tails = tails;
        this.segments = segments;
        this.rounds = rounds;
        this.cache = cache;
        this.runner = runner;
    }

    List<NodeCondition> current() {
        String name = "the archive " + archive.url();
        Failure failure = Stream.of(tails.failure(), rounds.failure(), segments.failure(), rounds.scrubFailure())
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        long lag = tails.lagMillis();
        List<NodeCondition> found = new ArrayList<>();
        // Report only the first that applies: a missing directory, a lag, or a failure.
        NodeCondition missing = place.condition();
        if (missing != null) {
            found.add(missing);
        } else if (lag > TimeUnit.NANOSECONDS.toMillis(runner.lateNanos())) {
            boolean onlyCheckpoint = failure == null && tails.nanosSinceUpload() < runner.lateNanos();
            String cause = failure != null
                    ? failure.text()
                    : onlyCheckpoint ? "a full checkpoint is in progress" : "its storage is slow or does not answer";
            found.add(ConditionKind.ARCHIVE_BEHIND.of(
                    node,
                    onlyCheckpoint ? Severity.WARNING : Severity.ERROR,
                    name + " is " + lag / 1_000 + " s behind: " + cause,
                    "a restore would lose the messages since; "
                            + (onlyCheckpoint
                                    ? "wait for the checkpoint"
                                    : "sends continue" + (archive.local() == null ? "" : " until the disk is full")
                                            + ", and the archive catches up after the repair")));
        } else if (failure != null && failure.hadTimeline()) { // earlier failures are normal in a new broker group
            found.add(ConditionKind.ARCHIVE_FAILING.of(
                    node,
                    failure.needsOperator() ? Severity.ERROR : Severity.WARNING,
                    node + " cannot use " + name + ": " + failure.text()));
        }
        boolean behind = found.stream().anyMatch(NodeCondition::fails);
        String unrestorable = leadership.current().leading() ? whyUnrestorable(failure, behind) : null;
        if (unrestorable != null) {
            found.add(ConditionKind.ARCHIVE_UNRESTORABLE.of(
                    node, "a restore from " + name + " would fail or lose messages: " + unrestorable));
        }
        addFileProblems(name, found);
        return found;
    }

    private void addFileProblems(String name, List<NodeCondition> found) {
        String unreadable = cache.failure();
        if (unreadable != null) {
            found.add(
                    ConditionKind.ARCHIVE_UNREADABLE.of(
                            node,
                            node + " cannot read older messages from " + name + ": " + unreadable,
                            "their consumers wait and skip nothing; repair the storage or the file; if it is lost for good, see docs/operate/backup.md#is-the-archive-restorable"));
        }
        String lacking = segments.lacking();
        if (lacking != null) {
            found.add(ConditionKind.ARCHIVE_INCOMPLETE.of(
                    node, node + " keeps its segments, because it does not find " + lacking + " in " + name));
        }
        ArchiveWriter current = tails.writer();
        String lost = current == null ? null : current.firstLost();
        if (lost != null) {
            found.add(ConditionKind.ARCHIVE_LOST.of(
                    node,
                    name + " has no intact copy of " + lost + ", and neither has " + node,
                    "put an earlier version of the file back; its messages cannot be read until then"));
        }
        String pruneFailure = rounds.pruneFailure();
        if (pruneFailure != null) {
            found.add(ConditionKind.ARCHIVE_NOT_PRUNED.of(
                    node,
                    name + " keeps its expired files: " + pruneFailure,
                    "allow deletions, or set " + ArchiveConfig.KEEP + "=0"));
        }
        String repaired = rounds.repaired();
        if (repaired != null) {
            found.add(ConditionKind.ARCHIVE_CORRUPT.of(node, "in " + name + ", " + repaired));
        }
    }

    /** On the leader: why a restore of the newest entries would fail, unless {@code behind} already says so. */
    private @Nullable String whyUnrestorable(@Nullable Failure failure, boolean behind) {
        RestorableMoment moment = tails.restorable();
        if (moment.problem() != null) {
            return moment.describe();
        }
        Long age = moment.ageMillis(replica.clock().millis());
        String cause = failure == null ? "" : ": " + failure.text();
        if (age == null) {
            return "the leader has not checked the archive yet" + cause;
        }
        // Until its first check, a new leader has the older moment that it found as a follower.
        boolean stale =
                TimeUnit.MILLISECONDS.toNanos(age) > runner.lateNanos() && tails.nanosAsLeader() > runner.lateNanos();
        return stale && !behind
                ? new RestorableMoment(moment.untilMillis(), "the leader cannot check the archive" + cause).describe()
                : null;
    }
}
