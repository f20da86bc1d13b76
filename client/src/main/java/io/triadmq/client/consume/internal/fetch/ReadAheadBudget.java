package io.triadmq.client.consume.internal.fetch;

import io.triadmq.protocol.env.Environment;

/**
 * Divides the memory for prefetched messages among the buffers of all consumers in a JVM. It refuses nothing: it tells each buffer a
 * limit, and that limit is never 0, so an empty buffer can always fetch.
 *
 * <p>A quarter of the budget is guaranteed, in equal parts to all open buffers. A buffer that stays below its part is not counted, so
 * idle queues cost only their part. The others borrow from the rest. Each borrower's limit is the free rest divided by the number of
 * borrowers. Equal borrowers thus settle at half of the rest, and a paused consumer leaves memory for a later one.
 *
 * <p>A batch holds only prefetched messages, so a small limit multiplies a batch listener's calls. The buffers of batch listeners
 * therefore divide a guaranteed quarter of their own. That quarter is not deducted from the rest, which is seldom used up.
 *
 * <p>A message that waits for a retry in memory is no read-ahead, and would keep the messages behind it from being fetched. Such messages
 * have an allowance of their own, of twice the budget. Beyond it they count as read-ahead, so that an outage cannot fill the heap.
 *
 * <p>Each share brings its own figure for the budget, so one consumer's setting does not change another consumer's. Thread-safe; the
 * lock is not held during calls to other objects.
 */
public final class ReadAheadBudget {
    /** The part of the heap. Buffers need up to twice their stored size, because G1 rounds large arrays up to whole regions. */
    private static final int HEAP_PART = 8;

    private static final int GUARANTEED_PART = 4;
    private static final int RETRY_ALLOWANCE_FACTOR = 2;

    /** Written under the lock. */
    private volatile int openShares;

    /** The open shares of batch listeners. Written under the lock. */
    private volatile int openBatchShares;

    private int borrowers;
    private long borrowedBytes;
    private long retryBytes;

    public static ReadAheadBudget ofThisProcess() {
        return Environment.current().singleton(ReadAheadBudget.class, ReadAheadBudget::new);
    }

    public static long defaultBytes() {
        return Environment.current().maxHeapBytes() / HEAP_PART;
    }

    /** Returns a share that counts from {@link Share#open} until {@link Share#close}. */
    public Share newShare(long budgetBytes) {
        return new Share(budgetBytes, /* forBatches= */ false);
    }

    /** As {@link #newShare}, for a listener that gets several messages in one call. */
    public Share newBatchShare(long budgetBytes) {
        return new Share(budgetBytes, /* forBatches= */ true);
    }

    /** One buffer's part of the budget. */
    public final class Share {
        private final long budgetBytes;
        private final boolean forBatches;

        // Guarded by the budget's lock.
        private boolean open;
        private long borrowed;
        private long heldForRetries;

        private Share(long budgetBytes, boolean forBatches) {
            this.budgetBytes = budgetBytes;
            this.forBatches = forBatches;
        }

        /** Called at most once. */
        public void open() {
            synchronized (ReadAheadBudget.this) {
                open = true;
                openShares++;
                openBatchShares += forBatches ? 1 : 0;
            }
        }

        /** Returns all bytes to the budget. Later updates have no effect. */
        public void close() {
            synchronized (ReadAheadBudget.this) {
                if (open) {
                    open = false;
                    openShares--;
                    openBatchShares -= forBatches ? 1 : 0;
                    borrow(0);
                    holdForRetries(0);
                }
            }
        }

        /** The bytes that the buffer may hold whatever the others do; at least 1. */
        long guaranteedBytes() {
            return Math.max(1, budgetBytes / GUARANTEED_PART / Math.max(1, forBatches ? openBatchShares : openShares));
        }

        /**
         * The size of a pull that the buffer may send whatever the others do; at least 1. A concurrent listener's batch comes from one
         * response, so the pulls of batch listeners divide the whole budget. The buffer borrows the part beyond its guaranteed bytes.
         */
        long guaranteedPullBytes() {
            return forBatches ? Math.max(1, budgetBytes / Math.max(1, openBatchShares)) : guaranteedBytes();
        }

        /** Records the bytes that the buffer holds now, and returns its limit. A buffer at its limit must not fetch. */
        public long update(long heldBytes) {
            synchronized (ReadAheadBudget.this) {
                long guaranteed = guaranteedBytes();
                borrow(open ? Math.max(0, heldBytes - guaranteed) : 0);
                long free = Math.max(0, budgetBytes - budgetBytes / GUARANTEED_PART - borrowedBytes);
                return guaranteed + free / (borrowed > 0 ? borrowers : borrowers + 1);
            }
        }

        /** Grants up to {@code wantedBytes}, and counts them as held in the same step, so that no other buffer is granted them too. */
        long reserve(long heldBytes, long wantedBytes) {
            synchronized (ReadAheadBudget.this) {
                long granted = Math.min(wantedBytes, update(heldBytes));
                update(heldBytes + granted);
                return granted;
            }
        }

        /** Records the bytes that wait for a retry, and returns how many of them the allowance covers. */
        long holdForRetries(long bytes) {
            synchronized (ReadAheadBudget.this) {
                long ofOthers = retryBytes - heldForRetries;
                long allowance =
                        RETRY_ALLOWANCE_FACTOR * Math.min(budgetBytes, Long.MAX_VALUE / RETRY_ALLOWANCE_FACTOR);
                heldForRetries = open ? Math.max(0, Math.min(bytes, allowance - ofOthers)) : 0;
                retryBytes = ofOthers + heldForRetries;
                return heldForRetries;
            }
        }

        private void borrow(long bytes) {
            borrowers += Long.signum(bytes) - Long.signum(borrowed);
            borrowedBytes += bytes - borrowed;
            borrowed = bytes;
        }
    }
}
