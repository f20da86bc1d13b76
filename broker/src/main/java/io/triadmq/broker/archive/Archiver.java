package io.triadmq.broker.archive;

import io.triadmq.broker.archive.ArchiveLayout.Timeline;
import io.triadmq.broker.config.ArchiveConfig;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.service.upkeep.backup.BackupService;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.archived.ArchivedSegment;
import io.triadmq.broker.store.entry.ArchiveCommand;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.store.state.Losses;
import io.triadmq.broker.store.state.TermHistory;
import io.triadmq.broker.threads.BackgroundLoop;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.RestorableMoment;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.condition.Severity;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.identity.GroupIdentity;
import io.triadmq.raftlog.AppendOutcome;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the archive on one node. The leader writes it through an {@link ArchiveWriter}. Every node runs the {@link CheckpointRounds}, so a follower
 * keeps the rest of the log for the next leader, and knows how far a restore would go. Every node reads archived segments through a {@link BlockCache}. Thread-safe.
 */
public final class Archiver {
    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);

    /** The archive counts as late after so many intervals, and a failed checkpoint is retried after as many. */
    private static final int LATE_INTERVALS = 12;

    private static final int CACHE_PART_OF_HEAP = 32;

    private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    interface Round {
        void run() throws IOException, InterruptedException;
    }

    /** @param atLevel whether the broker group had the archive's feature level when the attempt began */
    record Failure(String text, boolean needsOperator, boolean atLevel) {}

    /** The tables that name the current timeline: a new founding or a loss starts another one. */
    public record History(TermHistory terms, Losses losses) {}

    /**
     * Decides when restore points expire.
     *
     * @param expiryMillis the time by which restore points expire; 0 while it is in doubt
     * @param keep the value of {@link ArchiveConfig#keep} that is in force
     */
    public record Expiry(LongSupplier expiryMillis, Supplier<Duration> keep) {}

    private final ArchiveConfig archive;
    private final BrokerConfig config;
    private final Replica replica;
    private final Leadership leadership;
    private final TermHistory terms;
    private final FeatureLevel featureLevel;
    private final Losses losses;
    private final ArchivePlace place;
    private final Environment environment = Environment.current();
    private final BackgroundLoop tailLoop = new BackgroundLoop();
    private final BackgroundLoop checkpointLoop = new BackgroundLoop();
    private final BackgroundLoop segmentLoop = new BackgroundLoop();
    private final ArchiveLocations locations;
    private final BlockCache cache;
    private final ArchiveChecks checks;
    private final CheckpointRounds rounds;
    private final RestorableTracker restorable = new RestorableTracker();

    private volatile @Nullable Failure segmentFailure;
    private volatile long storedUpTo;
    private volatile @Nullable ArchiveWriter writer;
    private volatile @Nullable Failure tailFailure;
    private volatile @Nullable String lacking;
    private volatile boolean finishing;

    /** Everything that was applied at this time can be restored, or this node did not lead then. */
    private volatile long completeNanos = environment.nanoTime();

    /** The same for the tails alone. */
    private volatile long copiedNanos = completeNanos;

    /** When this node last saw that it did not lead. */
    private volatile long followedNanos = completeNanos;

    /** Owned by the segment thread. A segment that does not come back intact is uploaded again only after a pause. */
    private long nextSegmentNanos = completeNanos;

    /**
     * @param addresses the client addresses of the nodes; may block for seconds
     */
    public Archiver(
            ArchiveConfig archive,
            BrokerConfig config,
            Replica replica,
            Leadership leadership,
            History history,
            FeatureLevel featureLevel,
            BackupService snapshots,
            Supplier<List<String>> addresses,
            Expiry expiry,
            ArchivePlace place) {
        this.place = place;
        this.archive = archive;
        this.config = config;
        this.replica = replica;
        this.leadership = leadership;
        this.terms = history.terms();
        this.featureLevel = featureLevel;
        this.losses = history.losses();
        this.locations = new ArchiveLocations(
                archive.url(), config.identity().group(), replica.wholeLog().archived());
        this.cache = new BlockCache(
                locations,
                replica.wholeLog().archived(),
                environment.maxHeapBytes() / CACHE_PART_OF_HEAP,
                BlockSpill.in(
                        config.store().stateDirectory(), config.retention().cleanForcibly()));
        this.checks = new ArchiveChecks(archive, replica, config.store().segmentBytes(), staging());
        this.rounds = new CheckpointRounds(
                new Uploads(), archive, replica, featureLevel, checks, restorable, snapshots, addresses, expiry);
        replica.wholeLog().readArchiveFrom(cache);
    }

    private Path staging() {
        return config.store().stateDirectory().resolve("archive-staging");
    }

    public void start() {
        leadership.addListener(view -> tailLoop.wake());
        tailLoop.start("archive-tail", () -> {
            do {
                tailFailure = attempt(this::copyTails);
            } while (tailLoop.rest(archive.interval()));
            if (finishing) {
                tailFailure = attempt(this::copyTails);
            }
        });
        segmentLoop.start("archive-segment", () -> {
            while (segmentLoop.rest(archive.interval())) {
                if (environment.nanoTime() - nextSegmentNanos >= 0) {
                    Failure failure = attempt(this::storeSegments);
                    segmentFailure = failure;
                    boolean pauses = failure != null && failure.needsOperator();
                    nextSegmentNanos = environment.nanoTime() + (pauses ? lateNanos() : 0);
                }
            }
        });
        checkpointLoop.start("archive-checkpoint", () -> {
            while (checkpointLoop.rest(archive.interval())) {
                String unreadable = cache.failure();
                if (unreadable != null && writer != null) {
                    checks.scrubber.suspect(unreadable);
                }
                rounds.runIfDue();
            }
        });
    }

    private long lateNanos() {
        return LATE_INTERVALS * archive.interval().toNanos();
    }

    private @Nullable Failure attempt(Round round) {
        boolean atLevel = recordsLosses();
        try {
            round.run();
            return null;
        } catch (BackupException e) {
            return new Failure(String.valueOf(e.getMessage()), true, atLevel);
        } catch (IOException | InterruptedException | RuntimeException | LinkageError | OutOfMemoryError e) {
            LOG.debug("a round of the archive failed", e); // the condition logs it once
            boolean plain = e instanceof IOException && !(e instanceof FileSystemException);
            return new Failure(plain ? String.valueOf(e.getMessage()) : e.toString(), false, atLevel);
        }
    }

    private void copyTails() throws IOException, InterruptedException {
        Leadership.View view = leadership.current();
        ArchiveWriter current = writer;
        if (!view.leading()) {
            writer = null;
            completeNanos = copiedNanos = followedNanos = environment.nanoTime();
            if (archive.url().directory() != null) {
                place.look(locations.root());
            }
            return;
        }
        if (!place.canCheckUrl()) {
            if (environment.nanoTime() - completeNanos > lateNanos()) {
                throw new IOException("the leader cannot compare its archiveUrl with a majority of the nodes");
            }
            return;
        }
        requirePlace();
        if (current == null || current.term != view.term()) {
            writer = null;
            requireOlderSegments();
            Timeline timeline = timeline();
            ArchiveLayout.requireNoOriginal(
                    locations.root(),
                    config.identity().group(),
                    new GroupIdentity(replica.log().roster().groupId(), terms.founded(), 0, false));
            current = new ArchiveWriter(
                    view.term(),
                    timeline.store(),
                    locations,
                    replica,
                    config.store().segmentBytes(),
                    staging(),
                    () -> confirm(view.term()),
                    checks.scrubber);
            writer = current;
        }
        // A round that took longer than the interval is followed by the next one at once.
        for (boolean more = true; more; ) {
            long now = environment.nanoTime();
            long nowMillis = replica.clock().millis();
            long end = current.tailTarget();
            while (current.copyTail(end)) {
                tailFailure = null;
            }
            copiedNanos = now;
            current.copiedAt(nowMillis);
            restorable.uploaded(current, nowMillis);
            if (current.isConnected()) {
                completeNanos = now;
                place.record(current.points);
            }
            checkpointLoop.wake();
            segmentLoop.wake();
            more = environment.nanoTime() - now > archive.interval().toNanos() && !tailLoop.isStopped();
        }
    }

    /** Ends the writer too, so the next one continues from what the right place holds. */
    private void requirePlace() throws IOException {
        try {
            place.requireWritable(locations.root());
        } catch (BackupException wrongPlace) {
            writer = null;
            throw wrongPlace;
        }
    }

    /** Under a wrong URL, the leader would split the only copy of the log between two places. */
    private void requireOlderSegments() throws IOException {
        long start = replica.log().minPosition();
        if (!locations.continuesArchiveBefore(start)) {
            rounds.releaseLogBefore(start); // lets the older segments expire
            String parent = replica.wholeLog().archived().parent();
            throw new BackupException(
                    "it lacks the older segments that the nodes have deleted from their disks, so nothing is written there; "
                            + (parent == null
                                    ? "correct archiveUrl, or copy the former archive's objects"
                                    : "make " + parent
                                            + " readable, from which this broker group was restored, or correct archiveUrl")
                            + ". If those are lost for good,"
                            + " lower fileReservedTime to their age and run triad broker clean");
        }
    }

    /** On a leader with a small disk, stores the sealed segments and lists them in the log. Every node then looks for their files. */
    private void storeSegments() throws IOException, InterruptedException {
        findStored();
        ArchiveWriter current = writer;
        if (current == null || archive.local() == null) {
            return;
        }
        if (!featureLevel.allows(Feature.ARCHIVED_SEGMENTS)) {
            if (replica.log().segments().size() > 1) {
                throw new IOException("small disks need feature level " + Feature.ARCHIVED_SEGMENTS.level()
                        + "; run triad upgrade finalize");
            }
            return;
        }
        for (ArchivedSegment segment;
                !segmentLoop.isStopped() && (segment = current.storeSegment(rounds::noteRepair)) != null; ) {
            CompletableFuture<AppendOutcome<CommandResult>> outcome = new CompletableFuture<>();
            replica.proposals().propose(new ArchiveCommand.AddSegment(segment), outcome::complete);
            if (!(environment.join(outcome) instanceof AppendOutcome.Applied)) {
                return;
            }
            findStored();
        }
    }

    /** A node trusts only its own URL, because a directory may not be shared after all. */
    private void findStored() throws IOException {
        List<String> missing = new ArrayList<>();
        long from = Math.max(storedUpTo, replica.log().minPosition());
        long end = locations.storedUpTo(from, missing::add);
        storedUpTo = end > from ? end : storedUpTo;
        lacking = missing.isEmpty() ? null : missing.get(0);
    }

    private boolean recordsLosses() {
        return featureLevel.allows(Feature.LOSS_RECORD);
    }

    private Timeline timeline() throws IOException {
        if (!recordsLosses()) {
            throw new IOException("the broker group is below feature level " + Feature.LOSS_RECORD.level()
                    + "; run triad upgrade finalize");
        }
        return ArchiveLayout.own(locations.root(), config.identity().group(), terms.founded(), losses.last());
    }

    /** Throws unless this node still leads the term, as a majority confirms. */
    private void confirm(long term) throws IOException {
        try {
            environment.get(replica.log().readBarrier(CONFIRM_TIMEOUT));
        } catch (ExecutionException | InterruptedException e) {
            throw new IOException("no majority confirms this node as the leader", e);
        }
        Leadership.View view = leadership.current();
        if (!view.leading() || view.term() != term || checkpointLoop.isStopped()) {
            throw new IOException("this node no longer leads");
        }
    }

    /** The log from this position on is in no restore point yet, as far as this node knows. */
    public long neededFrom() {
        return rounds.neededFrom();
    }

    /** This node has seen the files of the archived segments on its disk up to this position, and knows of no fault in them. */
    public long storedUpTo() {
        return Math.min(storedUpTo, checks.faultyFrom(replica.log().minPosition()));
    }

    /** For readers of archived segments, since the start. */
    public long fetchedBytes() {
        return cache.fetchedBytes();
    }

    /** How long the oldest entry that a restore would miss has waited, counted from this node's election at most; 0 on a follower. */
    public long lagMillis() {
        ArchiveWriter current = writer;
        return !leadership.current().leading() || (current != null && current.isCaughtUp())
                ? 0
                : Math.max(1, TimeUnit.NANOSECONDS.toMillis(environment.nanoTime() - completeNanos));
    }

    /** The newest moment to which a restore would succeed. A follower knows only the result of its last check. */
    public RestorableMoment restorable() {
        return restorable.current(
                leadership.current().leading() ? writer : null, replica.clock().millis());
    }

    /** The age of {@link #restorable} on the leader, and infinite if there is no such moment. Empty on a follower. */
    public OptionalDouble restorableAgeSeconds() {
        if (!leadership.current().leading()) {
            return OptionalDouble.empty();
        }
        Long age = restorable().ageMillis(replica.clock().millis());
        return OptionalDouble.of(age == null ? Double.POSITIVE_INFINITY : age / 1e3);
    }

    /** On the leader: why a restore of the newest entries would fail, unless {@code behind} already says so. */
    private @Nullable String whyUnrestorable(@Nullable Failure failure, boolean behind) {
        RestorableMoment moment = restorable();
        if (moment.problem() != null) {
            return moment.describe();
        }
        Long age = moment.ageMillis(replica.clock().millis());
        String cause = failure == null ? "" : ": " + failure.text();
        if (age == null) {
            return "the leader has not checked the archive yet" + cause;
        }
        // Until its first check, a new leader has the older moment that it found as a follower.
        boolean stale = TimeUnit.MILLISECONDS.toNanos(age) > lateNanos()
                && environment.nanoTime() - followedNanos > lateNanos();
        return stale && !behind
                ? new RestorableMoment(moment.untilMillis(), "the leader cannot check the archive" + cause).describe()
                : null;
    }

    /** Never blocks. */
    public List<NodeCondition> conditions() {
        String node = config.identity().nodeId();
        String name = "the archive " + archive.url();
        Failure failure = Stream.of(tailFailure, rounds.failure(), segmentFailure, rounds.scrubFailure())
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        long lag = lagMillis();
        List<NodeCondition> found = new ArrayList<>();
        NodeCondition missing = place.condition();
        if (missing != null) {
            found.add(missing);
        } else if (lag > TimeUnit.NANOSECONDS.toMillis(lateNanos())) {
            boolean onlyCheckpoint = failure == null && environment.nanoTime() - copiedNanos < lateNanos();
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
                                    : "sends go on" + (archive.local() == null ? "" : " until the disk is full")
                                            + ", and the archive catches up after the repair")));
        } else if (failure != null && failure.atLevel()) { // a new broker group reaches the level within seconds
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
        String unreadable = cache.failure();
        if (unreadable != null) {
            found.add(
                    ConditionKind.ARCHIVE_UNREADABLE.of(
                            node,
                            node + " cannot read older messages from " + name + ": " + unreadable,
                            "their consumers wait and skip nothing; repair the storage or the file, or skip the messages with triad group reset"));
        }
        if (lacking != null) {
            found.add(ConditionKind.ARCHIVE_INCOMPLETE.of(
                    node, node + " keeps its segments, because it does not find " + lacking + " in " + name));
        }
        ArchiveWriter current = writer;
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
        return found;
    }

    /** Stores the last entries, if this node still leads and the storage answers soon. Call when sends have ended. */
    public void finish() {
        finishing = true;
        tailLoop.stop(STOP_TIMEOUT);
    }

    /** Does not wait for storage that hangs. Idempotent. */
    public void stop() {
        checkpointLoop.stop(STOP_TIMEOUT);
        tailLoop.stop(STOP_TIMEOUT.dividedBy(4));
        segmentLoop.stop(STOP_TIMEOUT.dividedBy(4));
        cache.close();
        locations.close();
    }

    private final class Uploads implements CheckpointRounds.Node {
        @Override
        public @Nullable ArchiveWriter writer() {
            return writer;
        }

        @Override
        public boolean leadsWithoutWriter() {
            return writer == null && tailFailure != null && leadership.current().leading();
        }

        @Override
        public boolean checksWithoutWriter() {
            return recordsLosses()
                    && terms.founded() != 0
                    && (!leadership.current().leading() || leadsWithoutWriter());
        }

        @Override
        public Timeline timeline() throws IOException {
            return Archiver.this.timeline();
        }

        @Override
        public List<Timeline> timelines() throws IOException {
            return ArchiveLayout.timelines(
                    locations.root().child(config.identity().group()));
        }

        @Override
        public RestorableMoment restorable() {
            return Archiver.this.restorable();
        }

        @Override
        public long lateNanos() {
            return Archiver.this.lateNanos();
        }

        @Override
        public @Nullable Failure attempt(Round round) {
            return Archiver.this.attempt(round);
        }

        @Override
        public void checkpointed() {
            tailLoop.wake();
        }
    }
}
