package io.triadmq.broker.store.kv;

/**
 * Memory bounds of the state store: about {@code cacheBytes + 2 * maxUnflushedBytes} of native memory at most.
 *
 * @param cacheBytes block cache, index and filter blocks included
 * @param flushBytes written and not yet flushed bytes at which a flush begins
 * @param maxUnflushedBytes at which writers wait for the flush
 * @param backgroundJobs flushes and compactions that RocksDB runs at a time
 */
public record StoreOptions(long cacheBytes, long flushBytes, long maxUnflushedBytes, int backgroundJobs) {
    private static final long MAX_CACHE_BYTES = 1L << 30;
    private static final int MIN_JOBS = 2;
    private static final int MAX_JOBS = 8;

    /** Fits a process of 512 MB: an index row takes some 10 to 60 bytes, so 16 MiB hold about a million messages. */
    public static final StoreOptions DEFAULT = new StoreOptions(32L << 20, 16L << 20, 48L << 20);

    /** For a broker: a sixteenth of the heap as cache and a job for every 2 processors, but no less than {@link #DEFAULT}. */
    public static StoreOptions forMachine(long heapBytes, int processors) {
        return new StoreOptions(
                Math.max(DEFAULT.cacheBytes, Math.min(MAX_CACHE_BYTES, heapBytes / 16)),
                DEFAULT.flushBytes,
                DEFAULT.maxUnflushedBytes,
                Math.max(MIN_JOBS, Math.min(MAX_JOBS, processors / 2)));
    }

    public StoreOptions(long cacheBytes, long flushBytes, long maxUnflushedBytes) {
        this(cacheBytes, flushBytes, maxUnflushedBytes, MIN_JOBS);
    }

    public StoreOptions {
        if (cacheBytes <= 0 || flushBytes <= 0 || maxUnflushedBytes < 2 * flushBytes) {
            throw new IllegalArgumentException("cacheBytes " + cacheBytes + ", flushBytes " + flushBytes
                    + ", maxUnflushedBytes " + maxUnflushedBytes + " (wants at least twice flushBytes)");
        }
    }
}
