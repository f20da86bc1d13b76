package io.triadmq.client.consume.internal.fetch;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the prefetch buffer of one queue. Fetching pauses at either limit; the last batch may exceed it.
 *
 * <p>With a share of the {@link ReadAheadBudget}, the byte limit and the size of the pulls follow the budget. Only the queue's
 * {@link QueueFetcher} changes the limit, under its lock, and resumes if that has made room. Any thread may read the limits.
 */
public final class FlowLimits {
    /**
     * How far consumption may run ahead of the first unfinished message, as a multiple of {@code maxMessages}. A slow
     * message holds back the committed offset, so the queue's next owner redelivers the later ones. Each finished
     * message also costs 30 to 60 bytes until its offset can be committed.
     */
    static final int SPAN_FACTOR = 10;

    private final int maxMessages;
    private final long configuredBytes;
    private final ReadAheadBudget.@Nullable Share share;
    private final BooleanSupplier hasFreeThread;

    /** The buffer's bytes that counted against the budget at the last update. */
    private long readAheadBytes;

    private volatile long maxBytes;

    /** Limits outside the budget. */
    public FlowLimits(int maxMessages, long maxBytes) {
        this(maxMessages, maxBytes, null, () -> false);
    }

    /**
     * @param share null for limits outside the budget
     * @param hasFreeThread whether the consumer could begin a listener call for another message at once
     */
    public FlowLimits(
            int maxMessages, long maxBytes, ReadAheadBudget.@Nullable Share share, BooleanSupplier hasFreeThread) {
        this.maxMessages = maxMessages;
        this.configuredBytes = maxBytes;
        this.maxBytes = maxBytes;
        this.share = share;
        this.hasFreeThread = hasFreeThread;
    }

    public int maxMessages() {
        return maxMessages;
    }

    /** The current limit; at least 1. */
    public long maxBytes() {
        return maxBytes;
    }

    /**
     * Whether fetching may continue.
     *
     * @param messages the number of unfinished messages
     * @param bytes their size
     * @param span the number of all messages from the first unfinished one on
     */
    public boolean leaveRoom(int messages, long bytes, int span) {
        return messages < maxMessages && bytes < maxBytes && span < (long) SPAN_FACTOR * maxMessages;
    }

    void joinBudget() {
        if (share != null) {
            share.open();
        }
    }

    void leaveBudget() {
        if (share != null) {
            share.close();
        }
    }

    /**
     * Reports the buffer's size to the budget, and adopts the budget's limit. The budget does not hold back a message for a free
     * thread, because such a message is no read-ahead.
     *
     * @param reservedBytes the size of a response that is about to arrive
     * @return whether the queue has used up its guaranteed bytes, so that the caller must repeat the update soon
     */
    boolean update(FetchSink sink, int reservedBytes) {
        if (share == null) {
            return false;
        }
        long buffered = sink.bufferedBytes();
        boolean isLarge = buffered + reservedBytes >= share.guaranteedBytes();
        long forRetries = share.holdForRetries(isLarge ? Math.min(buffered, sink.retryBytes()) : 0);
        readAheadBytes = buffered - forRetries;
        long budgetedBytes = Math.min(configuredBytes, share.update(readAheadBytes + reservedBytes));
        long limit = Math.min(configuredBytes, budgetedBytes + forRetries);
        boolean starvesAThread = buffered >= limit && hasFreeThread.getAsBoolean() && sink.canUseFreeThread();
        maxBytes = starvesAThread ? configuredBytes : limit;
        return isLarge;
    }

    /** The size of a pull that reserves nothing. The budget can take such a response from all queues at once. */
    int longPollBytes(int wanted) {
        return share == null ? wanted : shrink(wanted, share.guaranteedPullBytes());
    }

    /** Reserves the response of a pull for a known backlog. Returns its size, or 0 if a long poll may be as large. */
    int reserveBacklogPull(int wanted) {
        int longPollBytes = longPollBytes(wanted);
        if (share == null || longPollBytes == wanted) {
            return 0;
        }
        int granted = shrink(wanted, share.reserve(readAheadBytes, Math.min(wanted, configuredBytes)));
        int reserved = granted > longPollBytes ? granted : 0;
        share.update(readAheadBytes + reserved);
        return reserved;
    }

    /** Rounds down to a power of two, because a broker reads ahead from its disk only for pulls of equal size. */
    private static int shrink(int wanted, long limit) {
        return wanted <= limit ? wanted : (int) Long.highestOneBit(limit);
    }
}
