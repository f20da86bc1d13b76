package io.triadmq.broker.archive;

import io.triadmq.broker.archive.Manifest.LogPiece;
import io.triadmq.broker.config.ArchiveConfig;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.service.upkeep.backup.BackupService;
import io.triadmq.broker.state.Leadership;
import io.triadmq.broker.store.replica.Replica;
import io.triadmq.broker.store.state.Losses;
import io.triadmq.broker.store.state.TermHistory;
import io.triadmq.broker.threads.BackgroundLoop;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.RestorableMoment;
import io.triadmq.protocol.env.Environment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalDouble;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Assembles the archive of one node, and runs its three threads. The leader writes the archive through {@link
 * TailUploads} and {@link SegmentUploads}. Every node runs the {@link CheckpointRounds}, so a follower keeps the rest
 * of the log for the next leader, and knows how far a restore would go. Every node reads archived segments through a
 * {@link BlockCache}. Thread-safe.
 *
 * <p>The archive is a continuous backup in a bucket or a shared directory. It consists of periodic checkpoints (restore
 * points) and of tails, which are small files with the log entries since the last checkpoint. It has no encryption of
 * its own, and holds no configuration files, certificates or cluster key.
 *
 * <p>With small disks, {@code archiveLocalBytes} limits the local size instead of the time, or as well.
 * {@code fileReservedTime} stays the retention time, so a topic's {@code reserve.time} may exceed the local limit. A
 * new node fetches only the state and the local segments.
 *
 * <p>Without small disks, a node keeps expired segments until a checkpoint contains them. If the disk reaches
 * {@code diskSpaceCleanForciblyRatio} first, the node deletes those segments so that sends continue. If their entries
 * are not in the archive's tail files either, the archive has a gap, and continues with a new checkpoint. You cannot
 * restore to a time in a gap.
 *
 * <h2>Costs</h2>
 *
 * <p>The archive costs the leader CPU time, and requests to the storage. The leader checks the archive every 10 minutes
 * and a follower every hour, with 7 LIST, one more for each 1,000 objects, and 5 small GET; an object adds about 400
 * bytes to a listing. Each {@code archiveInterval} with new entries, and each 64 MiB of log, costs one PUT and later
 * one DELETE. With small disks, one GET reads each log file back before any node deletes its segment. A checkpoint,
 * every 4 hours with new entries, costs one PUT for each changed state file and the manifest, and about 5 listings. A
 * longer {@code archiveInterval} saves requests, but a lost site then loses more. {@code ArchiveHealthIT} counts the
 * requests of checks, tails and the read-back.
 *
 * <p>In 30 days, three idle nodes make at most 4,300 PUT, 40,000 LIST and 30,000 GET. With 2,000 incompressible
 * messages of 1 KB per second, they upload 10.4 TB with 600,000 PUT. With 72 hours of retention they then store 1.8 TB,
 * make 220,000 LIST and download about 100 GB. With 30 days on small disks they store 6.4 TB, make 730,000 LIST and
 * 110,000 GET, and download 5.5 TB. At $5 per million PUT or LIST, $0.40 per million GET and $0.023 per GB stored, that
 * is $45 or $154 a month. Downloads to another site at $0.09 per GB add $9 or $490.
 */
public final class Archiver {
    private static final int CACHE_PART_OF_HEAP = 32;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration INSPECT_TIMEOUT = Duration.ofSeconds(3);

    /**
     * The tables that determine the archive's current directory: when the broker group was created, and when it last
     * lost acknowledged messages.
     */
    public record History(TermHistory terms, Losses losses) {}

    /**
     * Decides when restore points expire.
     *
     * @param expiryMillis the time by which restore points expire; 0 while it is in doubt
     * @param keep the value of {@link ArchiveConfig#keep} that is in force
     */
    public record Expiry(LongSupplier expiryMillis, Supplier<Duration> keep) {}

    private final ArchiveConfig archive;
    private final Replica replica;
    private final Leadership leadership;
    private final BackgroundLoop tailLoop = new BackgroundLoop();
    private final BackgroundLoop checkpointLoop = new BackgroundLoop();
    private final BackgroundLoop segmentLoop = new BackgroundLoop();
    private final ArchiveLocations locations;
    private final BlockCache cache;
    private final ArchiveChecks checks;
    private final CheckpointRounds rounds;
    private final TailUploads tails;
    private final SegmentUploads segments;
    private final ArchiveConditions conditions;
    private final ArchiveInspector inspector;
    private final TermHistory terms;

    private volatile boolean finishing;

    /**
     * @param addresses the client addresses of the nodes; may block for seconds
     */
    public Archiver(
            ArchiveConfig archive,
            BrokerConfig config,
            Replica replica,
            Leadership leadership,
            History history,
            BackupService snapshots,
            Supplier<List<String>> addresses,
            Expiry expiry,
            ArchivePlace place) {
        this.archive = archive;
        this.replica = replica;
        this.leadership = leadership;
        this.locations = new ArchiveLocations(
                archive.url(), config.identity().group(), replica.wholeLog().archived());
        this.terms = history.terms();
        this.inspector = new ArchiveInspector(locations, config.identity().group(), INSPECT_TIMEOUT);
        this.cache = new BlockCache(
                locations,
                replica.wholeLog().archived(),
                Environment.current().maxHeapBytes() / CACHE_PART_OF_HEAP,
                BlockSpill.in(
                        config.store().stateDirectory(), config.retention().cleanForcibly()));
        Path staging = config.store().stateDirectory().resolve("archive-staging");
        this.checks = new ArchiveChecks(archive, replica, config.store().segmentBytes(), staging);
        OwnTimeline timeline =
                new OwnTimeline(locations, config.identity().group(), history.terms(), history.losses(), replica.log());
        RoundRunner runner = new RoundRunner(archive, timeline);
        RestorableTracker restorable = new RestorableTracker();
        WriterOpener writers = new WriterOpener(
                replica, leadership, locations, timeline, checks.scrubber, config, staging, checkpointLoop::isStopped);
        this.tails = new TailUploads(
                archive, replica, leadership, locations, place, writers, restorable, runner, tailLoop, () -> {
                    checkpointLoop.wake();
                    segmentLoop.wake();
                });
        this.rounds = new CheckpointRounds(
                tails, timeline, runner, archive, replica, checks, restorable, snapshots, addresses, expiry);
        this.segments = new SegmentUploads(archive, replica, locations, tails, rounds, runner, segmentLoop);
        this.conditions = new ArchiveConditions(
                archive,
                config.identity().nodeId(),
                replica,
                leadership,
                place,
                tails,
                segments,
                rounds,
                cache,
                runner);
        replica.wholeLog().readArchiveFrom(cache);
    }

    public void start() {
        leadership.addListener(view -> tailLoop.wake());
        tailLoop.start("archive-tail", () -> {
            do {
                tails.runRound(rounds::releaseLogBefore);
            } while (tailLoop.rest(archive.interval()));
            if (finishing) {
                tails.runRound(rounds::releaseLogBefore);
            }
        });
        segmentLoop.start("archive-segment", () -> {
            while (segmentLoop.rest(archive.interval())) {
                segments.runIfDue();
            }
        });
        checkpointLoop.start("archive-checkpoint", () -> {
            while (checkpointLoop.rest(archive.interval())) {
                String unreadable = cache.failure();
                if (unreadable != null && tails.writer() != null) {
                    checks.scrubber.suspect(unreadable);
                }
                rounds.runIfDue();
            }
        });
    }

    /** The log from this position on is in no restore point yet, as far as this node knows. */
    public long neededFrom() {
        return rounds.neededFrom();
    }

    /** This node has seen the files of the archived segments on its disk up to this position, and knows of no fault in them. */
    public long storedUpTo() {
        return Math.min(segments.storedUpTo(), checks.faultyFrom(replica.log().minPosition()));
    }

    /** The bytes downloaded for readers of archived segments since this node started. */
    public long fetchedBytes() {
        return cache.fetchedBytes();
    }

    /** How long the oldest entry that a restore would miss has waited, counted from this node's election at most; 0 on a follower. */
    public long lagMillis() {
        return tails.lagMillis();
    }

    /** The newest moment to which a restore would succeed. A follower knows only the result of its last check. */
    public RestorableMoment restorable() {
        return tails.restorable();
    }

    /** The age of {@link #restorable} on the leader, and infinite if there is no such moment. Empty on a follower. */
    public OptionalDouble restorableAgeSeconds() {
        if (!leadership.current().leading()) {
            return OptionalDouble.empty();
        }
        Long age = restorable().ageMillis(replica.clock().millis());
        return OptionalDouble.of(age == null ? Double.POSITIVE_INFINITY : age / 1e3);
    }

    /** Looks at the archive for a site takeover. Works without a leader and with Raft stopped. Blocks for 3 s at most. */
    public ArchiveInspection inspect() {
        List<LogPiece> onlyArchived = replica
                .wholeLog()
                .archived()
                .between(0, replica.log().minPosition())
                .stream()
                .flatMap(segment -> LogPiece.of(segment).stream())
                .toList();
        return inspector.inspect(terms.founded(), onlyArchived);
    }

    /** Never blocks. */
    public List<NodeCondition> conditions() {
        return conditions.current();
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
}
