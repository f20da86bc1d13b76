package io.triadmq.raftlog.segment;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.raftlog.CommitLogConfig.FlushMode;
import io.triadmq.raftlog.segment.file.SegmentNames;
import io.triadmq.testing.disk.FaultyDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Entries that the disk damaged, and the same entries from elsewhere. */
final class EntryRepairTest {
    private static final int ENTRIES = 100;

    @TempDir
    private Path directory;

    /** In a sealed segment, and in the one that is written. */
    @ParameterizedTest
    @ValueSource(longs = {3, ENTRIES})
    void damagedEntry_isReadableAfterMending_andItsSegmentHasTheSameBytesAsBefore(long index) throws IOException {
        try (SegmentedLog log = Logs.open(directory, FlushMode.SYNC)) {
            Logs.fill(log, ENTRIES, 1, 2_000);
            Path segment = directory.resolve(SegmentNames.segment(log.position(index) / Logs.SEGMENT * Logs.SEGMENT));
            byte[] before = Files.readAllBytes(segment);
            flip(segment, log.position(index) % Logs.SEGMENT + 700);
            assertThrows(DamageException.class, () -> log.entry(index));

            log.mend(List.of(Logs.record(index, 1, 2_000)));

            Logs.assertHolds(log, Logs.record(index, 1, 2_000));
            assertArrayEquals(before, Files.readAllBytes(segment));
            Logs.fill(log, 10, 1, 2_000);
            assertEquals(ENTRIES + 10, log.verify(0, Long.MAX_VALUE));
        }
    }

    /** With the entry before it, or alone; a file that was cut ends with its last entry then, as one that was copied. */
    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void endOfAClosedSegment_hasTheSameBytesAfterMending(boolean entryToo, boolean cut) throws IOException {
        try (SegmentedLog log = Logs.open(directory, FlushMode.SYNC)) {
            Logs.fill(log, ENTRIES, 1, 2_000);
            long last = log.indexAt(Logs.SEGMENT) - 1;
            Path segment = directory.resolve(SegmentNames.segment(0));
            byte[] before = Files.readAllBytes(segment);
            long end = log.position(last) + SegmentedLog.ENTRY_HEADER_BYTES + 2_000;
            try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
                file.truncate(entryToo ? end - 700 : end);
                if (!cut) {
                    file.write(ByteBuffer.allocate(1), before.length - 1);
                }
            }

            if (entryToo) {
                log.mend(List.of(Logs.record(last, 1, 2_000)));
            }
            for (long index = log.firstIndex(); index <= log.lastIndex(); index++) {
                log.mendFillerBehind(index);
            }

            byte[] after = Files.readAllBytes(segment);
            assertArrayEquals(Arrays.copyOf(before, cut ? (int) end : before.length), after);
        }
    }

    @Test
    void anotherEntryThanTheStoredOne_isRefused() throws IOException {
        try (SegmentedLog log = Logs.open(directory, FlushMode.SYNC)) {
            Logs.fill(log, 10, 1, 2_000);
            assertThrows(IllegalArgumentException.class, () -> log.mend(List.of(Logs.record(4, 2, 2_000))));
            assertThrows(IllegalArgumentException.class, () -> log.mend(List.of(Logs.record(4, 1, 1_999))));
            Logs.fill(log, 1, 1, 2_000);
            assertEquals(11, log.verify(0, Long.MAX_VALUE));
        }
    }

    /** Then the segment tells where it stood, by what is good around it; also at the segment's ends. */
    @ParameterizedTest
    @CsvSource({"1, 1", "1, 3", "7, 7", "7, 10", "31, 32", "32, 32"})
    void entriesAreDamaged_andTheIndexFileThatSaysWhereTheyStand_areReadableAfterMending(long first, long last)
            throws IOException {
        Path segment = directory.resolve(SegmentNames.segment(0));
        Path index = SegmentNames.indexOf(segment);
        byte[] before;
        try (SegmentedLog log = Logs.open(directory, FlushMode.SYNC)) {
            Logs.fill(log, ENTRIES, 1, 2_000);
            assertEquals(32, log.indexAt(Logs.SEGMENT) - 1);
            before = Files.readAllBytes(segment);
        }
        byte[] indexBefore = Files.readAllBytes(index);
        // Not the last entry's own place: a start looks at that.
        for (int entry = 1; entry < 32; entry++) {
            flip(index, indexBefore.length - (34 - entry) * Integer.BYTES + 2);
        }
        try (SegmentedLog log = Logs.open(directory, FlushMode.SYNC)) {
            for (long entry = first; entry <= last; entry++) {
                flip(segment, SegmentHeader.BYTES + (entry - 1) * 2_032 + 5);
            }
            for (long entry = first; entry <= last; entry++) {
                long damaged = entry;
                assertThrows(DamageException.class, () -> log.entry(damaged));
            }
            long[] run = log.damagedWith(last);
            assertArrayEquals(LongStream.rangeClosed(first, last).toArray(), run);

            log.mend(Arrays.stream(run)
                    .mapToObj(each -> Logs.record(each, 1, 2_000))
                    .toList());

            assertArrayEquals(before, Files.readAllBytes(segment));
            assertEquals(ENTRIES, log.verify(0, Long.MAX_VALUE));
            Logs.fill(log, 10, 1, 2_000);
        }
        assertArrayEquals(indexBefore, Files.readAllBytes(index));
    }

    /** An uncommitted end is cut where another leader's entries begin, whatever the index file says. */
    @Test
    void logIsCutAtTheRightPlace_whenTheIndexFileIsDamaged() throws IOException {
        try (SegmentedLog log = Logs.open(directory, FlushMode.SYNC)) {
            Logs.fill(log, ENTRIES, 1, 2_000);
        }
        Path index = SegmentNames.indexOf(directory.resolve(SegmentNames.segment(0)));
        flip(index, Files.size(index) - 13 * Integer.BYTES + 2);
        try (SegmentedLog log = Logs.open(directory, FlushMode.SYNC)) {
            log.truncateSuffix(20);
            assertEquals(SegmentHeader.BYTES + 20 * 2_032, log.endPosition());
            assertEquals(log.endPosition(), log.durablePosition());
            Logs.fill(log, 10, 2, 2_000);
            assertEquals(30, log.verify(0, Long.MAX_VALUE));
        }
    }

    /** A block takes only a write that covers it, so what shares it has to be mended together. */
    @ParameterizedTest
    @ValueSource(longs = {30, 2 * ENTRIES - 20})
    void entriesInAnUnreadableBlock_areReadableAfterMending(long index) throws IOException {
        FaultyDisk disk = new FaultyDisk();
        try (SegmentedLog log = Logs.open(disk.path(directory), FlushMode.SYNC)) {
            Logs.fill(log, 2 * ENTRIES, 1, 600);
            spoil(disk, log, index);
            assertThrows(DamageException.class, () -> log.entry(index));
            assertEquals(index, log.indexAt(log.payloadPosition(index - 20) + 20 * 632 + 599));

            long[] damaged = log.damagedWith(index);
            assertTrue(damaged.length > 4, () -> Arrays.toString(damaged));
            log.mend(Arrays.stream(damaged)
                    .mapToObj(each -> Logs.record(each, 1, 600))
                    .toList());

            assertEquals(2 * ENTRIES, log.verify(0, Long.MAX_VALUE));
            Logs.fill(log, 10, 1, 600);
        }
    }

    /** Here it also has the segment's header. */
    @Test
    void blockThatTheEntriesDoNotCover_staysDamaged_andTheLogGoesOn() throws IOException {
        FaultyDisk disk = new FaultyDisk();
        try (SegmentedLog log = Logs.open(disk.path(directory), FlushMode.SYNC)) {
            Logs.fill(log, ENTRIES, 1, 5_000);
            spoil(disk, log, 1);
            log.mend(List.of(Logs.record(1, 1, 5_000)));
            assertThrows(DamageException.class, () -> log.entry(1));
            Logs.fill(log, ENTRIES, 1, 5_000);
            Logs.assertHolds(log, Logs.record(2, 1, 5_000));
        }
    }

    /** The block in which the entry begins. */
    private void spoil(FaultyDisk disk, SegmentedLog log, long index) throws IOException {
        long position = log.position(index);
        long base = position / Logs.SEGMENT * Logs.SEGMENT;
        disk.spoil(SegmentNames.segment(directory, base), position - base, position - base + 1);
    }

    private static void flip(Path file, long at) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            channel.read(one, at);
            one.put(0, (byte) (one.get(0) ^ 0x10)).rewind();
            channel.write(one, at);
        }
    }
}
