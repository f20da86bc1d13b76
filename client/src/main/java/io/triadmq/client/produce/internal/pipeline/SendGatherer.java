package io.triadmq.client.produce.internal.pipeline;

import io.triadmq.client.produce.internal.send.PendingSend;
import io.triadmq.client.route.LastingWork;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a producer's new sends to one topic in one broker group while many earlier ones have no response. It then releases the
 * held sends together, so each queue gets one large request instead of many small ones. The leader would not have stored them
 * much earlier, because it normally keeps one log entry in flight.
 *
 * <p>Held sends also leave when all synchronous senders wait, because then none can join them. The leader can so put all
 * senders into one entry. On a slow disk, each would otherwise wait for two fsyncs.
 *
 * <p>A send below that load leaves at once, on its caller's thread. Sends keep their order. Thread-safe; never blocks.
 */
final class SendGatherer {
    private static final Logger LOG = LoggerFactory.getLogger(SendGatherer.class);

    /**
     * Holding splits the senders into two groups that take turns, and each turn costs a log entry. That pays only if a turn has
     * several messages per queue, or so many messages that the entry's cost is small. It also leaves room for the held sends
     * among the 5 requests that a queue has in flight by default.
     */
    static final int BUSY_MESSAGES_PER_QUEUE = 4;

    private static final int MAX_BUSY_MESSAGES = 256;

    /**
     * The held sends leave when they are this many times the messages in flight. The responses to one log entry are handled one
     * by one, while the first senders already send again. With a factor of 2, requests and entries were a tenth smaller.
     */
    static final int MAX_HELD_PER_IN_FLIGHT = 4;

    /** A larger release makes no request cheaper, and the leader starts a further entry at about this size. */
    static final int MAX_HELD_BYTES = 256 << 10;

    /** After this time, the next {@link #tick} releases the sends, whatever is in flight. */
    static final long MAX_HOLD_MILLIS = 5;

    private final Consumer<Deque<PendingSend>> pipelines;
    private final LongSupplier clock;

    // Guarded by this.
    private Deque<PendingSend> held = new ArrayDeque<>();
    private long heldBytes;
    private long heldSince;
    private int queues;
    private final SenderCount senders = new SenderCount();

    /** The held sends must leave now, whatever is in flight. */
    private boolean urgent;

    /** A thread passes sends to the pipelines. Only one thread does so at a time, which keeps the order. */
    private boolean releasing;

    /** Messages without a response that were transmitted in the current {@link #generation}. */
    private int inFlight;

    /** Grows when responses are overdue, so that requests which wait at a broker hold up later sends only once. */
    private long generation;

    /**
     * @param pipelines takes released sends in their order, and removes each one that it has taken
     * @param clock monotonic milliseconds
     */
    SendGatherer(Consumer<Deque<PendingSend>> pipelines, LongSupplier clock) {
        this.pipelines = pipelines;
        this.clock = clock;
    }

    /** The producer has begun to use one more queue. */
    synchronized void addQueue() {
        queues++;
    }

    void send(PendingSend message) {
        Deque<PendingSend> due;
        synchronized (this) {
            if (held.isEmpty()) {
                heldSince = clock.getAsLong();
            }
            held.add(message);
            heldBytes += message.bytes();
            // A message that shares no request gains nothing by waiting. A half message's sender often holds database
            // locks.
            urgent |= message.isAlone() || message.isHalf();
            urgent |= message.callerWaits() && senders.began(clock.getAsLong());
            due = takeDue();
        }
        release(due);
    }

    /** A synchronous send has its outcome. Call it before its thread wakes. */
    void callerReturns() {
        senders.ended();
    }

    /** Counts the messages of a request that leaves. Returns the generation to pass to {@link #answered}. */
    synchronized long transmitted(int messages) {
        inFlight += messages;
        return generation;
    }

    /** A request has ended, with or without a response. */
    void answered(long requestGeneration, int messages) {
        Deque<PendingSend> due;
        synchronized (this) {
            if (requestGeneration == generation) {
                inFlight -= messages;
            }
            due = takeDue();
        }
        release(due);
    }

    /** Releases sends that have waited too long. Returns whether the gatherer needs another tick. */
    boolean tick() {
        synchronized (this) {
            if (held.isEmpty()) {
                return releasing;
            }
            if (clock.getAsLong() - heldSince < MAX_HOLD_MILLIS) {
                return true;
            }
            generation++;
            inFlight = 0;
        }
        flush();
        return true;
    }

    /** Releases all held sends. If another thread is releasing sends, that thread does it. */
    void flush() {
        Deque<PendingSend> due;
        synchronized (this) {
            urgent |= !held.isEmpty();
            due = takeDue();
        }
        release(due);
    }

    /** Holds the lock. The caller must pass the result to {@link #release}. */
    private @Nullable Deque<PendingSend> takeDue() {
        if (releasing || held.isEmpty() || !isDue()) {
            return null;
        }
        Deque<PendingSend> due = held;
        held = new ArrayDeque<>(due.size());
        heldBytes = 0;
        urgent = false;
        releasing = true;
        return due;
    }

    private boolean isDue() {
        int busy = Math.min(MAX_BUSY_MESSAGES, BUSY_MESSAGES_PER_QUEUE * queues);
        return urgent
                || inFlight < busy
                || held.size() >= (long) MAX_HELD_PER_IN_FLIGHT * inFlight
                || heldBytes >= MAX_HELD_BYTES;
    }

    private void release(@Nullable Deque<PendingSend> first) {
        Deque<PendingSend> due = first;
        while (due != null) {
            try {
                pipelines.accept(due);
            } catch (Throwable e) { // such as OutOfMemoryError
                putBack(due);
                LastingWork.failed(LOG, "passing on {} sends failed; retrying", due.size(), e);
                return;
            }
            synchronized (this) {
                releasing = false;
                due = takeDue();
            }
        }
    }

    /** The next send, response or tick releases them again. */
    private synchronized void putBack(Deque<PendingSend> notTaken) {
        releasing = false;
        notTaken.descendingIterator().forEachRemaining(held::addFirst);
        urgent = true;
    }
}
