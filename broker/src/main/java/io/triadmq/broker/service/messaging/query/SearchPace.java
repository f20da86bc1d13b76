package io.triadmq.broker.service.messaging.query;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * Throttles one key search, so that it does not delay sends. A send passes through about 10 threads. With few cores,
 * each may wait 1 ms or more until the scheduler preempts the search, whatever the thread priorities. A search
 * therefore works in short steps, and sleeps while a send is in flight.
 *
 * <p>Owned by the searching thread.
 */
public final class SearchPace {
    /** Longer than most sends take. */
    static final long NAP_NANOS = TimeUnit.MICROSECONDS.toNanos(200);

    /** Limits the sleeps per step, so that a search still makes about 1,000 steps per second under constant sends. */
    static final int NAPS_PER_STEP = 4;

    /** Limits the total sleep of a search to 100 ms. */
    static final int NAPS_PER_SEARCH = 500;

    /**
     * The pause after each response while the broker is writing. A search's request, Raft read and response use threads that also serve sends.
     */
    static final long REST_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Each this many response bytes add another pause, which limits large responses to 16 MiB per second. */
    static final int BYTES_PER_REST = 160 << 10;

    private final BooleanSupplier sending;
    private final LongConsumer sleep;
    private int napsLeft = NAPS_PER_SEARCH;

    /**
     * @param sending whether a send is in flight; polled often
     * @param sleep sleeps for the given nanoseconds
     */
    public SearchPace(BooleanSupplier sending, LongConsumer sleep) {
        this.sending = sending;
        this.sleep = sleep;
    }

    /** To be called before each step, which should take some dozen microseconds at most. */
    void step() {
        for (int naps = 0; naps < NAPS_PER_STEP && napsLeft > 0 && sending.getAsBoolean(); naps++) {
            napsLeft--;
            sleep.accept(NAP_NANOS);
        }
    }

    /** @param isWriting whether the broker has stored anything lately */
    void answered(int bytes, boolean isWriting) {
        long rest = REST_NANOS * bytes / BYTES_PER_REST;
        if (isWriting) {
            sleep.accept(REST_NANOS + rest);
        } else if (rest >= REST_NANOS) {
            sleep.accept(rest);
        }
    }
}
