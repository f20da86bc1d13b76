package io.triadmq.client.consume.internal.orderly;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.OrderlyContext;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.internal.assignment.LockedQueue;
import io.triadmq.client.consume.internal.fetch.FetchSink;
import io.triadmq.client.consume.internal.fetch.FlowLimits;
import io.triadmq.client.consume.internal.fetch.QueueFetcher;
import io.triadmq.client.internal.batch.CallProgress;
import io.triadmq.protocol.body.FinishedOffsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Buffers one queue's messages for an orderly listener, and delivers one batch at a time while the queue lock is valid.
 *
 * <p>Thread-safe; the monitor guards the state and is not held during calls to other objects. Only the scheduled thread
 * is between {@link #nextBatch} and {@link #settle}.
 */
public final class OrderlyAssignedQueue extends LockedQueue implements OrderlyLine {
    private final int batchMessages;
    private final FlowLimits limits;
    private final java.util.function.Consumer<OrderlyLine> schedule;
    private final ArrayDeque<ReceivedMessage> buffer = new ArrayDeque<>();
    private final DeliveryTimer timer = new DeliveryTimer();
    private final FinishedAhead finishedAhead = new FinishedAhead();
    private long bytes;

    /** Whether a task for this line is queued or running. */
    private boolean scheduled;

    private boolean running;

    /** The number of messages at the head of the buffer that belong to the running batch. */
    private int batchRemaining;

    private int attemptsOfFirst;

    /** The size of the failed batch. A retry keeps that size, so that newer messages do not inherit its attempts. */
    private int failedTogether;

    private long suspendedUntil;

    /**
     * @param schedule has a thread call {@link OrderlyConsumption#work}
     * @param clock monotonic milliseconds
     */
    public OrderlyAssignedQueue(
            MessageQueue queue,
            int batchMessages,
            FlowLimits limits,
            Function<FetchSink, QueueFetcher> newFetcher,
            java.util.function.Consumer<OrderlyLine> schedule,
            LongSupplier clock) {
        super(queue, newFetcher, clock);
        this.batchMessages = batchMessages;
        this.limits = limits;
        this.schedule = schedule;
        this.suspendedUntil = clock.getAsLong();
    }

    @Override
    public void accept(List<ReceivedMessage> fetched, long nextOffset) {
        synchronized (this) {
            if (isReleased()) {
                return;
            }
            for (ReceivedMessage message : fetched) {
                if (!finishedAhead.contains(message.queueOffset())) {
                    buffer.add(message);
                    bytes += message.storeSize();
                }
            }
            fetched(nextOffset);
        }
        wake();
    }

    @Override
    public synchronized long bufferedBytes() {
        return bytes;
    }

    @Override
    public synchronized boolean hasRoom() {
        return buffer.size() < limits.maxMessages() && bytes < limits.maxBytes();
    }

    @Override
    public OrderlyContext context() {
        return new OrderlyContext(queue(), lockEpoch());
    }

    @Override
    public void wake() {
        synchronized (this) {
            if (scheduled || !mayWork()) {
                return;
            }
            scheduled = true;
            timer.callIsDue(attemptsOfFirst, now());
        }
        schedule.accept(this);
    }

    private boolean mayWork() {
        return !isReleased() && !buffer.isEmpty() && now() >= suspendedUntil && !lockHasLapsed();
    }

    @Override
    public synchronized List<ReceivedMessage> nextBatch(int limit) {
        if (!mayWork()) {
            scheduled = false;
            return List.of();
        }
        running = true;
        int most = attemptsOfFirst == 0 ? Math.min(batchMessages, limit) : failedTogether;
        List<ReceivedMessage> batch = new ArrayList<>(Math.min(most, buffer.size()));
        Iterator<ReceivedMessage> each = buffer.iterator();
        while (each.hasNext() && batch.size() < most) {
            ReceivedMessage next = each.next();
            batch.add(attemptsOfFirst == 0 ? next : next.afterLocalAttempts(attemptsOfFirst));
        }
        batchRemaining = batch.size();
        timer.callBegins(buffer.getFirst().queueOffset(), attemptsOfFirst, now());
        return batch;
    }

    @Override
    public synchronized void follow(CallProgress progress) {
        timer.follow(progress);
    }

    @Override
    public synchronized int attempts() {
        return attemptsOfFirst;
    }

    @Override
    public void settle(int count) {
        boolean madeRoom;
        synchronized (this) {
            boolean wasFull = !hasRoom();
            for (int i = Math.min(count, batchRemaining); i > 0; i--) {
                bytes -= buffer.removeFirst().storeSize();
                batchRemaining--;
            }
            failedTogether = batchRemaining;
            if (batchRemaining == 0) {
                running = false;
                attemptsOfFirst = 0;
            }
            madeRoom = wasFull && hasRoom();
        }
        resumeIf(madeRoom);
    }

    @Override
    public synchronized void suspend(int failed, long until) {
        running = false;
        if (batchRemaining > 0) { // otherwise a reset has dropped the batch, and no retry is left to wait for
            attemptsOfFirst++;
            failedTogether = Math.min(failed, batchRemaining);
            suspendedUntil = until;
        }
        batchRemaining = 0;
    }

    @Override
    public synchronized void endCall() {
        running = false;
        batchRemaining = 0;
    }

    @Override
    public synchronized void leave() {
        scheduled = false;
        endCall();
    }

    @Override
    public void forgetFetched() {
        buffer.clear();
        finishedAhead.clear();
        bytes = 0;
        batchRemaining = 0; // the running batch's result must not settle newly fetched messages
        attemptsOfFirst = 0;
        suspendedUntil = now();
    }

    @Override
    public synchronized boolean isQuiet() {
        return !running || isAbandoned();
    }

    @Override
    public synchronized List<Delivery> deliveries() {
        return running || attemptsOfFirst > 0 ? List.of(timer.at(now(), running, attemptsOfFirst)) : List.of();
    }

    @Override
    public synchronized boolean failsInBatch(long offset) {
        return attemptsOfFirst > 0 && failedTogether > 1 && isAt(offset);
    }

    /** Whether the running or failed batch has the message at this offset. */
    private boolean isAt(long offset) {
        int batch = Math.max(batchRemaining, attemptsOfFirst > 0 ? failedTogether : 0);
        return buffer.stream().limit(batch).anyMatch(message -> message.queueOffset() == offset);
    }

    @Override
    public boolean retryNow(long offset) {
        synchronized (this) {
            if (!isAt(offset)) {
                return false;
            }
            suspendedUntil = now();
        }
        wake();
        return true;
    }

    @Override
    public synchronized long doneBefore() {
        ReceivedMessage first = buffer.peekFirst();
        return first == null ? fetchedBefore() : first.queueOffset();
    }

    @Override
    public long restore(FinishedOffsets progress) {
        finishedAhead.restore(progress);
        return progress.offset();
    }

    @Override
    public synchronized FinishedOffsets progress() {
        return finishedAhead.progressAt(doneBefore());
    }
}
