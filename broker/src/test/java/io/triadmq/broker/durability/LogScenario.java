package io.triadmq.broker.durability;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.raftlog.CommitLogConfig.FlushMode;
import io.triadmq.raftlog.SegmentInfo;
import io.triadmq.raftlog.jraft.base.DirectoryTrees;
import io.triadmq.raftlog.segment.LogRecord;
import io.triadmq.raftlog.segment.SegmentedLog;
import io.triadmq.raftlog.segment.SegmentedLogConfig;
import io.triadmq.raftlog.segment.file.SegmentNames;
import io.triadmq.testing.disk.ForgetfulDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/** Calls the segmented log as JRaft and retention do. After each outage the log must open, and hold what its calls have promised. */
final class LogScenario {
    private static final byte DATA = 1;
    private static final byte CONFIGURATION = 3;

    private enum Activity {
        APPEND,
        APPEND_SEGMENTS,
        APPEND_DURING_FSYNC,
        FSYNC,
        TRUNCATE,
        RETENTION,
        RESET,
        ADOPT,
        REPAIR,
        REOPEN
    }

    /** The bounds of a log's content. */
    private static final class Promise {
        /** All entries that the log may hold. */
        final NavigableMap<Long, LogRecord> entries = new ConcurrentSkipListMap<>();
        /** The log holds at least the entries from this index up to {@link #durableIndex}. */
        long keptIndex;

        long durableIndex;
        long minPosition;

        Promise(long firstIndex) {
            keptIndex = firstIndex;
            durableIndex = firstIndex - 1;
        }
    }

    private final PowerTrial trial;
    private final Random random;
    private final ForgetfulDisk disk;
    private final boolean flushesOften;
    private SegmentedLog log;
    private Promise promise = new Promise(1);
    /** While all segments are being replaced, either promise may hold. The new entries lie beyond all old ones. */
    private @Nullable Promise replacement;

    private long term = 1;

    LogScenario(PowerTrial trial) throws IOException {
        this.trial = trial;
        this.random = trial.random;
        this.disk = trial.newDisk();
        this.flushesOften = trial.seed % 4 == 3;
    }

    void run(int rounds) throws Exception {
        try {
            for (int round = 0; round < rounds; round++) {
                while (trial.oneIn(3)) {
                    trial.cutOrKillDuring("open the log", disk, this::open);
                    restart();
                }
                open();
                for (int i = random.nextInt(4); i > 0; i--) {
                    Activity earlier = trial.pick(List.of(Activity.values()));
                    trial.note(earlier.name());
                    prepare(earlier).run();
                }
                Activity activity = trial.pick(List.of(Activity.values()));
                trial.cutOrKillDuring("log " + activity, disk, prepare(activity));
                restart();
            }
            open();
        } finally {
            disk.killProcess();
            restart();
        }
    }

    private void restart() throws IOException {
        try {
            if (log != null) {
                log.close();
            }
        } catch (IOException diskIsOff) {
            // The log has still stopped its threads.
        }
        disk.restart();
    }

    private SegmentedLogConfig config(Path directory) {
        Duration interval = flushesOften ? Duration.ofMillis(1) : Duration.ofDays(1);
        return new SegmentedLogConfig(directory, PowerTrial.SEGMENT_BYTES, trial.flushMode, interval, CONFIGURATION, 0);
    }

    private void open() throws IOException {
        log = SegmentedLog.open(config(disk.root().resolve("store/log")));
        if (replacement != null && log.firstIndex() >= replacement.keptIndex) {
            promise = replacement;
        }
        replacement = null;
        String holds = "the log holds the entries " + log.firstIndex() + " to " + log.lastIndex();
        assertTrue(log.firstIndex() <= promise.keptIndex, holds + ", but had to keep " + promise.keptIndex);
        assertTrue(log.lastIndex() >= promise.durableIndex, holds + ", but " + promise.durableIndex + " was durable");
        assertTrue(log.minPosition() >= promise.minPosition, holds + ", so deleted segments are back");
        for (long index = log.firstIndex(); index <= log.lastIndex(); index++) {
            LogRecord expected = promise.entries.get(index);
            assertNotNull(expected, holds + ", but entry " + index + " was removed");
            assertEquals(expected.term(), log.term(index), "term of entry " + index);
            assertArrayEquals(expected.payload(), log.entry(index).payload(), "entry " + index);
        }
        promise.entries.tailMap(log.lastIndex(), false).clear();
        promise.durableIndex = log.lastIndex(); // JRaft acknowledges whatever it finds in the log.
        term++;
    }

    /** Does what the activity needs beforehand, and returns the part that an outage may hit. */
    private PowerTrial.Action prepare(Activity activity) throws Exception {
        return switch (activity) {
            case APPEND -> () -> append(1 + random.nextInt(6), trial.pick(List.of(100, 3000)));
            case APPEND_SEGMENTS -> this::appendSegments;
            case APPEND_DURING_FSYNC -> this::appendDuringFsync;
            case FSYNC -> flushesOften ? this::awaitPeriodicFsync : this::fsync;
            case TRUNCATE -> prepareTruncation();
            case RETENTION -> prepareRetention();
            case RESET -> this::reset;
            case ADOPT -> prepareAdoption();
            case REPAIR -> repair();
            case REOPEN -> this::reopen;
        };
    }

    /** Entries of equal size line up with the remains of removed ones, which recovery must not take for their successors. */
    private List<LogRecord> newEntries(Promise target, long firstIndex, int count, int maxBytes) {
        List<LogRecord> records = new ArrayList<>();
        boolean equalSizes = random.nextBoolean();
        for (long index = firstIndex; index < firstIndex + count; index++) {
            byte[] payload = new byte[equalSizes ? maxBytes : 1 + random.nextInt(maxBytes)];
            Arrays.fill(payload, (byte) (1 + random.nextInt(255)));
            records.add(new LogRecord(index, term, DATA, payload));
        }
        records.forEach(record -> target.entries.put(record.index(), record));
        return records;
    }

    private void append(int count, int maxBytes) throws IOException {
        log.append(newEntries(promise, log.lastIndex() + 1, count, maxBytes));
        promise.durableIndex = Math.max(
                promise.durableIndex, trial.flushMode == FlushMode.SYNC ? log.lastIndex() : log.durableIndex());
    }

    private void appendSegments() throws IOException {
        append(3 + random.nextInt(9), 20_000);
    }

    private void fsync() throws IOException {
        log.force();
        promise.durableIndex = log.lastIndex();
    }

    private void awaitPeriodicFsync() throws Exception {
        assertTrue(log.awaitDurable(log.lastIndex(), StoreNode.TIMEOUT), "the log is not fsynced at its interval");
        promise.durableIndex = log.lastIndex();
    }

    /** The disk's hook plays the appending thread. A SYNC log has no fsync in flight between its appends. */
    private void appendDuringFsync() throws Exception {
        append(1, 3000);
        Thread caller = Thread.currentThread();
        FutureTask<Void> overtaking = new FutureTask<>(() -> {
            append(1, 3000);
            return null;
        });
        disk.duringFsync(() -> {
            if (Thread.currentThread().equals(caller)) {
                overtaking.run();
            }
        });
        try {
            log.force();
        } finally {
            disk.duringFsync(() -> {});
        }
        overtaking.run();
        overtaking.get();
        promise.durableIndex = Math.max(promise.durableIndex, log.durableIndex());
        if (random.nextBoolean()) {
            fsync();
        }
    }

    private PowerTrial.Action prepareTruncation() throws IOException {
        if (random.nextBoolean()) {
            appendSegments();
        }
        long lastKept = Math.max(promise.keptIndex - 1, log.lastIndex() - 1 - random.nextInt(12));
        return () -> {
            promise.durableIndex = Math.min(promise.durableIndex, lastKept);
            log.truncateSuffix(lastKept);
            promise.entries.tailMap(lastKept, false).clear();
            term++;
            if (trial.oneIn(3)) {
                append(1 + random.nextInt(3), 3000);
            }
        };
    }

    private PowerTrial.Action prepareRetention() throws IOException {
        appendSegments();
        fsync();
        return () -> {
            promise.keptIndex = Math.max(promise.keptIndex, log.lastIndex() - random.nextInt(4));
            log.truncatePrefix(promise.keptIndex);
            promise.minPosition = log.deleteBefore(log.endPosition());
        };
    }

    private void reset() throws IOException {
        Promise empty = new Promise(log.lastIndex() + 10);
        replacement = empty;
        log.reset(empty.keptIndex, log.minPosition() + random.nextInt(4) * (long) PowerTrial.SEGMENT_BYTES + 1000);
        promise = empty;
    }

    /** The staged segments often have the names of the log's own. */
    private PowerTrial.Action prepareAdoption() throws IOException {
        Promise adopted = new Promise(log.lastIndex() + 10);
        Path scratch = disk.root().resolve("install");
        DirectoryTrees.delete(scratch);
        Path staging = Files.createDirectories(scratch.resolve("segments"));
        long end;
        try (SegmentedLog leader = SegmentedLog.open(config(scratch.resolve("leader")))) {
            leader.reset(adopted.keptIndex, log.minPosition() + random.nextInt(3) * (long) PowerTrial.SEGMENT_BYTES);
            leader.append(newEntries(adopted, adopted.keptIndex, 1 + random.nextInt(8), 20_000));
            for (SegmentInfo segment : leader.segments()) {
                long base = segment.basePosition();
                byte[] bytes = Files.readAllBytes(SegmentNames.segment(leader.directory(), base));
                Files.write(SegmentNames.segment(staging, base), Arrays.copyOf(bytes, (int)
                        (segment.endPosition() - base)));
            }
            adopted.durableIndex = leader.lastIndex();
            end = leader.endPosition();
        }
        return () -> {
            replacement = adopted;
            log.adopt(staging, adopted.durableIndex + 1, end);
            promise = adopted;
        };
    }

    /** The outage follows the repair. A log that is still corrupt needs other members, so {@link GroupScenario} cuts inside it. */
    private PowerTrial.Action repair() throws IOException {
        append(3, 3000);
        reopen();
        long index = log.lastIndex() - 1;
        PowerTrial.corrupt(log.directory(), log.payloadPosition(index));
        log.mend(List.of(promise.entries.get(index)));
        return () -> {};
    }

    private void reopen() throws IOException {
        log.close();
        if (disk.isOn()) {
            promise.durableIndex = log.lastIndex();
        }
        open();
    }
}
