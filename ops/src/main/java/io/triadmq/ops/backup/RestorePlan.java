package io.triadmq.ops.backup;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;

import io.triadmq.broker.archive.ArchiveLayout.Timeline;
import io.triadmq.broker.archive.BackupDirectory;
import io.triadmq.broker.archive.BackupException;
import io.triadmq.broker.archive.CheckedReader;
import io.triadmq.broker.archive.EntrySplitter;
import io.triadmq.broker.archive.Manifest;
import io.triadmq.broker.archive.Manifest.LogPiece;
import io.triadmq.broker.archive.Manifest.StateFile;
import io.triadmq.broker.archive.Progress;
import io.triadmq.broker.archive.RestorePoint;
import io.triadmq.broker.archive.Sha256;
import io.triadmq.broker.archive.objects.StoreUrl;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.lifecycle.StoreRestore;
import io.triadmq.broker.store.archived.ArchivedSegment;
import io.triadmq.broker.store.kv.StoreException;
import io.triadmq.broker.store.replica.StateReplay;
import io.triadmq.protocol.env.Environment;
import io.triadmq.raftlog.CommittedEntry;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Plans and runs the restore of one broker group: a restore point, plus the archived log after it up to a chosen entry.
 * Call {@link #scan}, {@link #verify} and {@link #write} in this order. Not thread-safe.
 *
 * <p>A restore point is a copy of the RocksDB state and the CommitLog as of one entry. The archive is a continuous
 * backup, which also has the entries after its restore points (checkpoints). It begins a new timeline whenever the
 * broker group loses acknowledged entries.
 *
 * <p>A node with a small disk, which reads older segments from the archive, gets only the segments that were not yet
 * archived at that entry. The original nodes had all those segments on their disks. The choice depends only on the log,
 * so it is the same on every host.
 */
final class RestorePlan implements Closeable {
    /** A time may be this far ahead of this machine's clock, because it may come from another machine's. */
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

    final int point;
    final Manifest manifest;
    final LogReplay log;

    private final BackupDirectory directory;
    private final String manifestHash;

    private final boolean smallDisk;

    /**
     * The segments that stay in the archive, oldest first. The archived log may have a gap where a salvage gave up lost
     * segments. A node's local log must be contiguous, so the segments before a gap stay even if the disk is large.
     */
    private final List<ArchivedSegment> remote;

    /** The base of the first segment after {@link #remote}. */
    private long firstLocal;

    /**
     * The archived log is replayed up to this entry timestamp. {@code Long.MAX_VALUE} replays all of it, and null
     * restores only the restore point.
     */
    private final @Nullable Long untilMillis;

    private RestorePlan(BackupDirectory directory, @Nullable Integer only, @Nullable Long time, boolean smallDisk)
            throws IOException {
        this.directory = directory;
        this.smallDisk = smallDisk;
        this.point = choose(directory, directory.requirePoints(only), time == null ? Long.MAX_VALUE : time);
        Manifest whole;
        try {
            whole = directory.manifest(point);
        } catch (BackupException e) {
            throw refusal(String.valueOf(e.getMessage()), /* continuous= */ false);
        }
        // A small disk starts at the restore point's last segment, if the source is an archive. Any other restore
        // starts after the log's last gap.
        this.manifest = whole.from(
                smallDisk && whole.continuous() ? baseOf(whole.endPosition() - 1, whole) : whole.connectedFrom());
        this.firstLocal = baseOf(manifest.startPosition(), whole);
        this.remote = segmentsBefore(firstLocal, whole);
        if (time != null && !manifest.continuous()) {
            throw new BackupException(
                    directory + " is a backup, not an archive; choose one of its restore points with --point");
        }
        this.manifestHash = Sha256.of(directory.manifestBytes(point));
        this.untilMillis = time == null && only == null && manifest.continuous() ? Long.valueOf(Long.MAX_VALUE) : time;
        this.log = new LogReplay(manifest);
    }

    private static long baseOf(long position, Manifest manifest) {
        return position - position % manifest.segmentBytes();
    }

    private static List<ArchivedSegment> segmentsBefore(long position, Manifest manifest) {
        return manifest.log().stream()
                .filter(piece -> piece.from() < position)
                .collect(Collectors.groupingBy(
                        piece -> baseOf(piece.from(), manifest), TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(pieces -> LogPiece.segmentOf(pieces, pieces.get(0).from(), manifest.logTime()))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /**
     * Chooses the timeline and the restore point. Reads only the manifests, which list each restore point's files.
     *
     * @param only the restore point to start from; null for the last one before the time
     * @param time null for exactly restore point {@code only}, or else for the newest entry
     */
    static RestorePlan open(
            List<Timeline> timelines, @Nullable Integer only, @Nullable Long time, boolean smallDisk, Progress progress)
            throws IOException {
        for (int i = timelines.size() - 1; ; i--) {
            if (i > 0 && time != null && !timelines.get(i).hadBegunAt(time)) {
                continue;
            }
            if (time != null
                    && i + 1 < timelines.size()
                    && timelines.get(i).wasAbandonedAt(time, timelines.get(i + 1))) {
                throw new BackupException("the timeline of " + Instant.ofEpochMilli(time)
                        + " has expired; choose a time before the loss at "
                        + Instant.ofEpochMilli(timelines.get(i + 1).loss() / 1_000) + ", or after the takeover at "
                        + Instant.ofEpochMilli(timelines.get(i + 1).sinceMillis()));
            }
            BackupDirectory directory =
                    BackupDirectory.forReading(timelines.get(i).store());
            try {
                if (i == 0 || !directory.points().isEmpty()) {
                    return new RestorePlan(directory, only, time, smallDisk);
                }
            } catch (IOException | RuntimeException e) {
                directory.close();
                throw e;
            }
            directory.close();
            progress.warn("the broker group "
                    + (timelines.get(i).loss() == timelines.get(i - 1).loss()
                            ? "moved to another site"
                            : "accepted a loss")
                    + " at "
                    + Instant.ofEpochMilli(timelines.get(i).sinceMillis())
                    + " and has finished no checkpoint since, so the restore ends before that time");
        }
    }

    /** Skips a corrupt manifest only in an archive, where an older checkpoint leads to the same result. */
    private static int choose(BackupDirectory directory, List<Integer> points, long time) throws IOException {
        int newest = points.get(points.size() - 1);
        RestorePoint start = RestorePoint.startFor(time, points, directory::readableManifest);
        if (start != null) {
            return start.manifest().continuous() ? start.number() : newest;
        }
        for (int point : points) {
            Manifest tooNew = directory.readableManifest(point);
            if (tooNew != null) {
                throw new BackupException(directory + " has no restore point at or before " + Instant.ofEpochMilli(time)
                        + "; the next one is of " + Instant.ofEpochMilli(tooNew.logTime()));
            }
        }
        return newest;
    }

    /** Checks the log after the restore point, finds the last entry, and decides which segments stay in the archive. */
    void scan(Progress progress) throws IOException {
        if (untilMillis == null) {
            return;
        }
        long now = Environment.current().currentTimeMillis();
        log.scan(directory, point, untilMillis, Long.MAX_VALUE, progress);
        Instant end = Instant.ofEpochMilli(log.end().logTime());
        // An archive that reaches the time proves that the time has passed, whatever this machine's clock says.
        boolean endsEarlier = untilMillis > log.end().logTime() && !log.passedTime();
        boolean isChosen = untilMillis != Long.MAX_VALUE;
        if (isChosen && endsEarlier && untilMillis > now + CLOCK_SKEW.toMillis()) {
            throw new BackupException("--time " + Instant.ofEpochMilli(untilMillis) + " is in the future: it is "
                    + Instant.ofEpochMilli(now) + " now, and the archive of " + manifest.group() + " ends at " + end
                    + ". Check the time zone, or omit --time for the newest entry. Nothing was written");
        }
        if (log.problem() != null && untilMillis > log.end().logTime()) {
            throw new BackupException("in " + directory + ", " + log.problem() + ". Nothing was written; --time " + end
                    + " restores everything before that position");
        }
        if (isChosen && endsEarlier) {
            progress.warn("the archive of " + manifest.group() + " ends at " + end + ", before the given time");
        }
        if (smallDisk) {
            leaveArchivedSegments(progress);
        }
    }

    /** Adds the segments that the leader has archived since the restore point to {@link #remote}. */
    private void leaveArchivedSegments(Progress progress) throws IOException {
        CheckedReader reader = new CheckedReader(directory, bytes -> {});
        for (ArchivedSegment segment; (segment = log.archivedSegment(firstLocal)) != null; ) {
            boolean lacksItsStart = segment.start() > segment.base() && segment.base() > manifest.startPosition();
            if (lacksItsStart) {
                return;
            }
            try {
                for (LogPiece piece : LogPiece.of(segment)) {
                    reader.copy(piece, OutputStream.nullOutputStream());
                }
            } catch (BackupException e) {
                progress.warn("in " + directory + ", " + e.getMessage()
                        + "; other files have the same entries, so the log from there on goes onto the disk");
                return;
            }
            remote.add(segment);
            firstLocal += manifest.segmentBytes();
        }
    }

    /** Checks every byte of the restore point that goes onto the disk, and that the files of the older segments exist. */
    void verify(Progress progress) throws IOException {
        progress.begin("verifying", manifest.bytes());
        String problem = new BackupVerifier(directory, progress).problemOf(manifest);
        if (problem != null) {
            throw refusal(problem, manifest.continuous());
        }
        Set<String> held = remote.isEmpty() ? Set.of() : directory.files();
        remote.stream()
                .flatMap(segment -> LogPiece.of(segment).stream())
                .map(LogPiece::path)
                .filter(path -> !held.contains(path))
                .forEach(path -> progress.warn(
                        "in " + directory + ", " + path + " is missing; consumers will wait at its messages"));
    }

    /** Never falls back to an older restore point by itself: the other nodes may have intact copies of this one. */
    private BackupException refusal(String problem, boolean continuous) throws IOException {
        return new BackupException("restore point " + point + " in " + directory + " cannot be used: " + problem
                + ". Nothing was written"
                + (directory.points().size() > 1
                        ? "; triad backup verify shows which restore points are intact, and --point chooses one"
                                + (continuous ? ", from which --time continues" : "")
                        : ""));
    }

    /** A fingerprint of the restored data. Plans that restore different data have different fingerprints. */
    String identity() {
        return manifestHash
                + (log.bytes() == 0 ? "" : "+" + log.end().logIndex())
                + (remote.isEmpty() ? "" : " small")
                + (firstLocal > manifest.startPosition() ? " from " + firstLocal : "");
    }

    /** The base of the first segment that goes onto the disk. */
    long firstLocal() {
        return firstLocal;
    }

    boolean leavesLogBehind() {
        return !remote.isEmpty();
    }

    String location() {
        return directory.toString();
    }

    /** @param from the base of the first segment to write: {@link #firstLocal}, or a later one to drop the messages before it */
    void write(BrokerConfig config, long from, StoreUrl source, String groupId, Progress progress) throws IOException {
        progress.begin("restoring", manifest.bytes() + log.bytes());
        CheckedReader reader = new CheckedReader(directory, progress::advance);
        try (StoreRestore store = StoreRestore.begin(config)) {
            try {
                for (StateFile file : manifest.state()) {
                    try (OutputStream out = Files.newOutputStream(store.stateFile(file.name()), CREATE_NEW)) {
                        reader.copy(file, out);
                    }
                }
                for (LogPiece piece : manifest.log()) {
                    if (piece.from() < from) {
                        progress.advance(piece.bytes());
                        continue;
                    }
                    try (OutputStream out = segment(store, piece.from())) {
                        reader.copy(piece, out);
                    }
                }
                if (log.bytes() > 0) {
                    try (StateReplay state = new StateReplay(
                                    config.store().stateDirectory(), manifest.logIndex(), manifest.segmentBytes());
                            Appender appender = new Appender(store, state, from)) {
                        log.replay(reader, appender);
                        state.finish();
                    }
                }
                store.finish(
                        log.end().logIndex(),
                        log.end().position(),
                        log.end().logTime(),
                        groupId,
                        remote,
                        source.textOf(directory.store()));
            } catch (IOException | StoreException | BackupException e) {
                throw new BackupException(
                        "the restore failed: " + e.getMessage()
                                + ". No node starts from the unfinished store; run the restore again",
                        e);
            }
        }
    }

    private OutputStream segment(StoreRestore store, long position) throws IOException {
        return new BufferedOutputStream(
                Files.newOutputStream(store.segmentFile(baseOf(position, manifest)), CREATE, APPEND), 1 << 16);
    }

    /** Adds the entries up to the plan's end to the state, and those from a position on to the segments. */
    private final class Appender implements EntrySplitter.Sink, Closeable {
        private final StoreRestore store;
        private final StateReplay state;
        private final long from;
        private OutputStream out;

        Appender(StoreRestore store, StateReplay state, long from) throws IOException {
            this.store = store;
            this.state = state;
            this.from = from;
            this.out = open(manifest.endPosition() - 1);
        }

        private OutputStream open(long position) throws IOException {
            return position < from ? OutputStream.nullOutputStream() : RestorePlan.this.segment(store, position);
        }

        @Override
        public void segment(long base, byte[] header) throws IOException {
            if (base < log.end().position()) {
                out.close();
                out = open(base);
                out.write(header);
            }
        }

        @Override
        public void entry(byte type, CommittedEntry entry, byte[] header) throws IOException {
            if (entry.logIndex() <= log.end().logIndex()) {
                out.write(header);
                out.write(entry.payload());
                state.apply(type, entry);
            }
        }

        @Override
        public void close() throws IOException {
            out.close();
        }
    }

    @Override
    public void close() throws IOException {
        directory.close();
    }
}
