package io.triadmq.raftlog.segment;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.triadmq.raftlog.segment.checkpoint.PrefixFile;
import io.triadmq.raftlog.segment.file.Directories;
import io.triadmq.raftlog.segment.file.DirectoryContents;
import io.triadmq.raftlog.segment.file.DirectoryLock;
import io.triadmq.raftlog.segment.file.SegmentNames;
import io.triadmq.raftlog.segment.format.EntryFormat;
import io.triadmq.raftlog.segment.format.Offsets;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Finds every intact entry of a stopped log that has lost segments or parts of them, and makes the log whole again. Entries without
 * content take the place of the lost ones, so all others keep their indexes and positions. Not thread-safe.
 */
public final class LogSalvage {
    private static final int FIRST_OFFSET = SegmentHeader.BYTES;
    private static final int EMPTY_BYTES = EntryFormat.HEADER_BYTES;

    /** Lost entries: those from {@code firstIndex} up to {@code nextIndex} stood between the two positions. */
    public record Gap(long from, long to, long firstIndex, long nextIndex, long term) {}

    /** Sees the intact entries in order. */
    public interface Visitor {
        void entry(LogRecord entry, long payloadPosition) throws IOException;
    }

    private final Path directory;
    private final int segmentBytes;
    private final byte emptyType;
    private final List<Gap> gaps = new ArrayList<>();

    /** By base position, the index of the first entry of each segment that has one. */
    private final NavigableMap<Long, Long> firstIndexes = new TreeMap<>();

    private long begin;
    private long firstEnd;
    private long end;
    private long lastIndex;
    private long lastTerm;

    /**
     * Reads the whole log, and changes nothing.
     *
     * @param emptyType the type of the entries that fill a gap
     */
    public LogSalvage(Path directory, long segmentBytes, byte emptyType) throws IOException {
        this.directory = directory;
        this.segmentBytes = (int) segmentBytes;
        this.emptyType = emptyType;
        if (Files.isDirectory(directory)) {
            try (DirectoryLock unused = DirectoryLock.acquire(directory)) {
                scan(0, (cursor, file, position) -> note(cursor.index(), cursor.term(), position, cursor.total()));
            }
        }
    }

    private interface Finder {
        void found(EntryCursor cursor, SegmentFile file, long position) throws IOException;
    }

    private void scan(long from, Finder finder) throws IOException {
        long previous = 0;
        for (long base : DirectoryContents.of(directory).bases()) {
            SegmentFile file = new SegmentFile(SegmentNames.segment(directory, base));
            try {
                SegmentHeader header = SegmentHeader.read(file);
                if (header != null && header.segmentBytes() != segmentBytes) {
                    throw new IOException("the log has segments of " + header.segmentBytes()
                            + " bytes, and the configuration says " + segmentBytes);
                }
                int limit = base < from ? 0 : (int) Math.min(segmentBytes, file.size());
                EntryCursor cursor = new EntryCursor(file, base, limit);
                for (int offset = FIRST_OFFSET; offset != Offsets.NONE; ) {
                    if (cursor.look(offset) == EntryCursor.Found.ENTRY && cursor.index() > previous) {
                        previous = cursor.index();
                        finder.found(cursor, file, base + offset);
                        offset += cursor.total();
                    } else {
                        offset = cursor.nextMagic(offset + 1, limit);
                    }
                }
            } finally {
                file.retire();
            }
        }
    }

    private void note(long index, long term, long position, int bytes) {
        if (lastIndex == 0) {
            begin = position;
            firstEnd = position + bytes;
        } else if (index > lastIndex + 1) {
            gaps.add(new Gap(end, position, lastIndex + 1, index, lastTerm));
        }
        firstIndexes.putIfAbsent(baseOf(position), index);
        end = position + bytes;
        lastIndex = index;
        lastTerm = term;
    }

    private long baseOf(long position) {
        return position - position % segmentBytes;
    }

    /** Declares that the log once reached this entry and position. It then continues in a new segment. */
    public void reached(long index, long term, long position) {
        if (index > lastIndex) {
            long next = baseOf(Math.max(end, position) - 1) + segmentBytes + FIRST_OFFSET;
            if (lastIndex == 0) {
                note(index + 1, term, next, 0);
                lastIndex = index;
            }
            lastTerm = Math.max(lastTerm, term);
            gaps.add(new Gap(end, next + EMPTY_BYTES, lastIndex + 1, index + 2, lastTerm));
            end = next + EMPTY_BYTES;
            lastIndex = index + 1;
        }
    }

    public List<Gap> gaps() {
        return List.copyOf(gaps);
    }

    /** 1 for a log without entries. */
    public long firstIndex() {
        return lastIndex == 0 ? 1 : firstIndexes.firstEntry().getValue();
    }

    /** The position of the first entry. */
    public long begin() {
        return begin;
    }

    public long end() {
        return end;
    }

    public long lastIndex() {
        return lastIndex;
    }

    public long lastTerm() {
        return lastTerm;
    }

    public void forEachAfter(long index, Visitor visitor) throws IOException {
        if (Files.isDirectory(directory)) {
            long from = firstIndexes.entrySet().stream()
                    .filter(it -> it.getValue() <= index)
                    .mapToLong(Map.Entry::getKey)
                    .reduce(0, Math::max);
            scan(from, (cursor, file, position) -> {
                if (cursor.index() > index) {
                    byte[] payload = new byte[cursor.total() - EMPTY_BYTES];
                    file.read(position % segmentBytes + EMPTY_BYTES, ByteBuffer.wrap(payload));
                    visitor.entry(
                            new LogRecord(cursor.index(), cursor.term(), cursor.type(), payload),
                            position + EMPTY_BYTES);
                }
            });
        }
    }

    /**
     * Fills the gaps, and drops what is unreadable before the first entry and after the last. Durable when it returns. A log with gaps
     * also loses entry 1, its first configuration, because a node would rebuild its state from a log that starts there.
     */
    public void repair() throws IOException {
        try (DirectoryLock unused = DirectoryLock.acquire(directory)) {
            for (String name : List.of(SegmentNames.TAIL, SegmentNames.DURABLE)) {
                Files.deleteIfExists(directory.resolve(name));
            }
            if (firstIndex() == 1 && !gaps.isEmpty()) {
                begin = firstEnd;
                firstIndexes.put(0L, 2L);
            }
            skipToBegin();
            for (Gap gap : gaps) {
                fill(gap);
            }
            for (long base : DirectoryContents.of(directory).bases()) {
                Long first = firstIndexes.get(base);
                if (first == null) {
                    Files.deleteIfExists(SegmentNames.index(directory, base));
                    Files.delete(SegmentNames.segment(directory, base));
                } else {
                    try (FileChannel file = FileChannel.open(SegmentNames.segment(directory, base), WRITE)) {
                        ByteBuffer header = ByteBuffer.allocate(FIRST_OFFSET);
                        new SegmentHeader(segmentBytes, base, first).put(header);
                        write(file, 0, header.flip());
                        file.force(true);
                    }
                }
            }
            change(end - 1, file -> file.truncate(end - baseOf(end - 1)));
            PrefixFile.write(directory, firstIndex());
            Directories.force(directory);
        }
    }

    private void skipToBegin() throws IOException {
        long base = baseOf(begin);
        if (begin > base + FIRST_OFFSET) {
            EntryFormat format = new EntryFormat();
            format.encodeFiller(
                    base + FIRST_OFFSET, (int) (begin - base - FIRST_OFFSET), firstIndex(), EntryFormat.GAP);
            change(
                    base,
                    file -> write(
                            file,
                            FIRST_OFFSET,
                            ByteBuffer.wrap(format.scratch(), format.scratchOffset(), EMPTY_BYTES)));
        }
    }

    /** Works backwards, so that the part which must be filled exactly gets the most and thus the smallest entries. */
    private void fill(Gap gap) throws IOException {
        long firstBase = baseOf(gap.from() - 1);
        long next = gap.nextIndex();
        for (long base = baseOf(gap.to() - 1); base >= firstBase; base -= segmentBytes) {
            long from = Math.max(gap.from(), base + FIRST_OFFSET);
            long room = Math.min(gap.to(), base + segmentBytes) - from;
            long segmentsBefore = Math.max(0, (base - firstBase) / segmentBytes - 1);
            long count = Math.min(room / EMPTY_BYTES, next - gap.firstIndex() - segmentsBefore);
            boolean exact = gap.to() <= base + segmentBytes;
            next -= count;
            if (count < ((base == firstBase && !exact) || room == 0 ? 0 : 1)
                    || (base == firstBase && next != gap.firstIndex())) {
                throw new IOException("the segments in " + directory + " are not from one log: entries "
                        + gap.firstIndex() + " to " + (gap.nextIndex() - 1) + " cannot have been between positions "
                        + gap.from() + " and " + gap.to());
            }
            if (base > firstBase) {
                firstIndexes.put(base, next);
            }
            writeEmpty(from, exact ? room : count * EMPTY_BYTES, next, count, gap.term(), !exact);
        }
    }

    private void writeEmpty(long from, long bytes, long firstIndex, long count, long term, boolean endsSegment)
            throws IOException {
        long base = baseOf(from - 1);
        change(base, file -> {
            OutputStream out = new BufferedOutputStream(Channels.newOutputStream(file.position(from - base)));
            EntryFormat format = new EntryFormat();
            long position = from;
            for (long i = 0; i < count; i++) {
                byte[] zeros = new byte[(int) ((from + bytes - position) / (count - i)) - EMPTY_BYTES];
                format.encode(position, firstIndex + i, term, emptyType, zeros);
                out.write(format.scratch(), format.scratchOffset(), EMPTY_BYTES);
                out.write(zeros);
                position += EMPTY_BYTES + zeros.length;
            }
            out.flush();
            if (endsSegment) {
                file.truncate(position - base);
            }
        });
    }

    private interface Change {
        void make(FileChannel file) throws IOException;
    }

    /** The next open indexes the segment again. */
    private void change(long position, Change change) throws IOException {
        Files.deleteIfExists(SegmentNames.index(directory, baseOf(position)));
        try (FileChannel file = FileChannel.open(SegmentNames.segment(directory, baseOf(position)), CREATE, WRITE)) {
            change.make(file);
            file.force(true);
        }
    }

    private static void write(FileChannel file, long offset, ByteBuffer bytes) throws IOException {
        Channels.newOutputStream(file.position(offset))
                .write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
    }
}
