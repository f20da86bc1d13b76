package io.triadmq.broker.store.key;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes one {@link MergedFile} from 2^n sources of equal size. Each bucket of the sources splits into 2^n buckets. */
final class MergedFileWriter {
    /** The file need not be durable. The fsyncs only keep its dirty pages from delaying an fsync of the log. */
    private static final long FSYNC_BYTES = 8 << 20;

    private static final int BUFFER_BYTES = 64 << 10;
    private static final int USUAL_BUCKET_ENTRIES = 2048;

    /** Supplies the entries of a run or a smaller file. */
    interface Source {
        /** Is called for each bucket in order. Returns null if the bucket has overflowed. */
        int @Nullable [] bucket(int number) throws IOException;
    }

    private final MergedFile file;
    private final List<Source> sources;
    private final int[][] entries;
    private final int[] counts;

    MergedFileWriter(MergedFile file, List<Source> sources) {
        this.file = file;
        this.sources = sources;
        this.entries = new int[sources.size()][USUAL_BUCKET_ENTRIES];
        this.counts = new int[sources.size()];
    }

    /** @param hashes of one run, in unsigned order */
    static Source sourceOf(int[] hashes) {
        return new Source() {
            private int next;

            @Override
            public int[] bucket(int number) {
                int from = next;
                while (next < hashes.length
                        && hashes[next] >>> (Integer.SIZE - MergedFile.BUCKET_BITS_PER_RUN) == number) {
                    next++;
                }
                int[] bucket = Arrays.copyOfRange(hashes, from, next);
                for (int i = 0; i < bucket.length; i++) {
                    bucket[i] <<= MergedFile.BUCKET_BITS_PER_RUN;
                }
                return bucket;
            }
        };
    }

    /** @param pace runs between steps; it may wait, or throw to cancel the merge */
    void write(Runnable pace) throws IOException {
        Path temporary = file.path.resolveSibling("merging.tmp");
        try {
            try (FileOutputStream out = new FileOutputStream(temporary.toFile())) {
                writeTo(out, pace);
            }
            Files.move(temporary, file.path, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private void writeTo(FileOutputStream target, Runnable pace) throws IOException {
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(target, BUFFER_BYTES));
        out.write(file.header());
        long[] offsets = new long[file.buckets() + 1];
        offsets[0] = out.size();
        long synced = 0;
        for (int bucket = 0; bucket < file.buckets(); bucket++) {
            int part = bucket % sources.size();
            if (part == 0) {
                pace.run();
                split(bucket / sources.size());
            }
            byte[] bytes = file.encodeBucket(bucket, entries[part], counts[part]);
            out.write(bytes);
            offsets[bucket + 1] = offsets[bucket] + bytes.length;
            if (offsets[bucket] - synced >= FSYNC_BYTES) {
                target.getFD().sync();
                synced = offsets[bucket];
            }
        }
        for (long offset : offsets) {
            out.writeLong(offset);
        }
        out.flush();
    }

    private void split(int sourceBucket) throws IOException {
        Arrays.fill(counts, 0);
        for (int source = 0; source < sources.size(); source++) {
            int[] bucket = sources.get(source).bucket(sourceBucket);
            if (bucket == null) {
                Arrays.fill(counts, MergedFile.MAX_BUCKET_ENTRIES + 1);
            } else {
                distribute(bucket, source);
            }
        }
    }

    private void distribute(int[] bucket, int source) {
        int splitBits = Integer.numberOfTrailingZeros(sources.size());
        int runsPerSource = file.runs.size() / sources.size();
        int runMask = runsPerSource - 1;
        for (int entry : bucket) {
            int part = entry >>> (Integer.SIZE - splitBits);
            int at = counts[part]++;
            if (at < MergedFile.MAX_BUCKET_ENTRIES) {
                if (at == entries[part].length) {
                    entries[part] = Arrays.copyOf(entries[part], 2 * at);
                }
                entries[part][at] = ((entry & ~runMask) << splitBits) | (source * runsPerSource) | (entry & runMask);
            }
        }
    }
}
