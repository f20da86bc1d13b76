package io.triadmq.broker.store.key;

import io.triadmq.broker.store.bytes.BigEndian;
import io.triadmq.broker.store.bytes.ByteSink;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * An immutable file that maps a hash to the runs that contain it, for 2^n consecutive runs. Thread-safe.
 *
 * <p>A run is a sorted batch of about 32,000 message key hashes in the {@link KeyIndex}. With this file, a search skips
 * the runs that lack its hash.
 *
 * <p>The top n + 5 bits of a hash select a bucket. An entry holds the other bits at its top, and the run's number at
 * its bottom. Buckets are unsorted, so a merge compares nothing. {@code raft-log/FORMAT.md} has the
 * layout.
 */
final class MergedFile {
    /** 32 buckets per run make buckets of about 4 KiB. */
    static final int BUCKET_BITS_PER_RUN = 5;

    /** 16,384 runs make a file of 2 GiB. Its buckets still hold all topics' hashes of a key together. */
    static final int MAX_RUN_BITS = 14;

    /** Bounds the memory of merges and searches. A bucket with more entries overflows, and then names every run. */
    static final int MAX_BUCKET_ENTRIES = 64 << 10;

    private static final int MAGIC = 0x544b4d31; // TKM1
    private static final int OVERFLOW = -1;
    private static final int BUCKET_FRAME_BYTES = 2 * Integer.BYTES;

    final Path path;
    final List<KeyRun> runs;

    /** Of the last run's hashes. It tells this log from another one with the same positions and times. */
    final int digest;

    private final int headerCrc;

    MergedFile(Path directory, List<KeyRun> runs, int digest) {
        this.runs = List.copyOf(runs);
        this.digest = digest;
        this.path = directory.resolve(firstEnd() + "-" + lastEnd());
        byte[] header = header();
        this.headerCrc = BigEndian.getInt(header, header.length - Integer.BYTES);
    }

    /** Reads and verifies the header. */
    static MergedFile load(Path directory, Path path) throws IOException {
        try (RandomAccessFile in = new RandomAccessFile(path.toFile(), "r")) {
            ByteBuffer start = ByteBuffer.wrap(read(in, 0, 3 * Integer.BYTES));
            require(start.getInt() == MAGIC, "unknown format");
            int runBits = start.getInt();
            require(runBits > 0 && runBits <= MAX_RUN_BITS, "bad number of runs");
            ByteBuffer rest =
                    ByteBuffer.wrap(read(in, start.capacity(), ((3 * Long.BYTES) << runBits) + Integer.BYTES));
            List<KeyRun> runs = new ArrayList<>();
            while (runs.size() < 1 << runBits) {
                runs.add(new KeyRun(rest.getLong(), rest.getLong(), rest.getLong()));
            }
            MergedFile file = new MergedFile(directory, runs, start.getInt());
            require(rest.getInt() == file.headerCrc, "bad header checksum");
            require(file.path.equals(path), "incomplete file");
            return file;
        }
    }

    byte[] header() {
        ByteSink header = new ByteSink(256).putInt(MAGIC).putInt(runBits()).putInt(digest);
        for (KeyRun run : runs) {
            header.putLong(run.end()).putLong(run.firstMillis()).putLong(run.lastMillis());
        }
        return header.putInt(crc(header.array(), header.length())).toArray();
    }

    long firstEnd() {
        return runs.get(0).end();
    }

    long lastEnd() {
        return runs.get(runs.size() - 1).end();
    }

    int runBits() {
        return Integer.numberOfTrailingZeros(runs.size());
    }

    int buckets() {
        return runs.size() << BUCKET_BITS_PER_RUN;
    }

    /** Unlike a channel, this kind of file survives the interrupt of a search. */
    RandomAccessFile open() throws IOException {
        return new RandomAccessFile(path.toFile(), "r");
    }

    /** Returns the runs that may have a matching hash, oldest first. */
    List<KeyRun> find(KeyMatch match) throws IOException {
        int bucketBits = runBits() + BUCKET_BITS_PER_RUN;
        int bucket = match.first() >>> (Integer.SIZE - bucketBits);
        int top = bucket << (Integer.SIZE - bucketBits);
        try (RandomAccessFile in = open()) {
            int[] entries = readBucket(in, bucket);
            if (entries == null) {
                return runs;
            }
            BitSet found = new BitSet();
            for (int entry : entries) {
                if (match.takes(top | (entry >>> bucketBits))) {
                    found.set(entry & (runs.size() - 1));
                }
            }
            return found.isEmpty()
                    ? List.of()
                    : found.stream().mapToObj(runs::get).toList();
        }
    }

    /** Returns null for a bucket that has overflowed. */
    int @Nullable [] readBucket(RandomAccessFile in, int bucket) throws IOException {
        ByteBuffer bounds =
                ByteBuffer.wrap(read(in, in.length() - (buckets() + 1L - bucket) * Long.BYTES, 2 * Long.BYTES));
        long from = bounds.getLong();
        long length = bounds.getLong() - from;
        require(
                length >= BUCKET_FRAME_BYTES && length <= BUCKET_FRAME_BYTES + MAX_BUCKET_ENTRIES * Integer.BYTES,
                "bad bucket length");
        ByteBuffer bytes = ByteBuffer.wrap(read(in, from, (int) length));
        int crcAt = bytes.capacity() - Integer.BYTES;
        require(bytes.getInt(crcAt) == checksum(bucket, bytes.array(), crcAt), "bad bucket checksum");
        if (bytes.getInt() == OVERFLOW) {
            return null;
        }
        int[] entries = new int[(bytes.capacity() - BUCKET_FRAME_BYTES) / Integer.BYTES];
        bytes.asIntBuffer().get(entries);
        return entries;
    }

    /** @param count above {@link #MAX_BUCKET_ENTRIES} for a bucket that has overflowed */
    byte[] encodeBucket(int bucket, int[] entries, int count) {
        int stored = count > MAX_BUCKET_ENTRIES ? 0 : count;
        ByteBuffer bytes = ByteBuffer.allocate(BUCKET_FRAME_BYTES + stored * Integer.BYTES);
        bytes.asIntBuffer().put(stored == count ? count : OVERFLOW).put(entries, 0, stored);
        int crcAt = bytes.capacity() - Integer.BYTES;
        return bytes.putInt(crcAt, checksum(bucket, bytes.array(), crcAt)).array();
    }

    /** An intact bucket of another file, or at another offset, fails the check too. */
    private int checksum(int bucket, byte[] bytes, int length) {
        return crc(bytes, length) ^ headerCrc ^ bucket;
    }

    private static int crc(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    private static byte[] read(RandomAccessFile in, long offset, int length) throws IOException {
        byte[] bytes = new byte[length];
        in.seek(offset);
        in.readFully(bytes);
        return bytes;
    }

    private static void require(boolean condition, String problem) throws IOException {
        if (!condition) {
            throw new IOException(problem);
        }
    }
}
