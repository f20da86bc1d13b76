package io.triadmq.client.produce.internal.send;

import io.triadmq.protocol.env.Environment;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory of a producer's pending sends, for backpressure. Thread-safe; while no thread waits, acquiring and
 * releasing each cost one atomic update.
 *
 * <p>A release reserves the free space for the oldest waiters, and wakes only those. So its cost does not grow with the number of
 * waiters, and small messages cannot starve a large one.
 *
 * <p>A waiter that has used half of its timeout is <i>late</i>, and gets space only while no other thread waits. In strict arrival
 * order, a lasting overload would admit every send just before its deadline, and hardly any would be stored in time.
 */
public final class SendBudget {
    private static final class Waiter {
        final int bytes;

        /** The waiter is admitted when its bytes fit below this limit, or when the buffer is empty. */
        final long limit;

        /** Completes when the bytes are reserved. */
        final CompletableFuture<Boolean> admitted = new CompletableFuture<>();

        Waiter(int bytes, long limit) {
            this.bytes = bytes;
            this.limit = limit;
        }
    }

    private final long maxBytes;
    private final AtomicLong used = new AtomicLong();

    // Both are oldest first, and guarded by this.
    private final SequencedSet<Waiter> early = new LinkedHashSet<>();
    private final SequencedSet<Waiter> late = new LinkedHashSet<>();

    /** A new waiter sets this before it reads {@link #used}, and a release reads it after it has changed that. So one sees the other. */
    private volatile boolean hasWaiters;

    public SendBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Reserves space if there is enough, even if other threads wait. An empty buffer accepts a message above the limit. */
    public boolean tryAcquire(int bytes) {
        return reserve(bytes, maxBytes);
    }

    /** Takes the room even if there is none, for a message that is in memory already. */
    public void take(int bytes) {
        used.addAndGet(bytes);
    }

    /** Waits for space. After a timeout, which returns false, or an interrupt, nothing is reserved. */
    public boolean acquire(int bytes, long timeoutMillis) throws InterruptedException {
        if (!hasWaiters && tryAcquire(bytes)) {
            return true;
        }
        return await(new Waiter(bytes, maxBytes), timeoutMillis / 2, timeoutMillis);
    }

    public void release(long bytes) {
        used.addAndGet(-bytes);
        if (hasWaiters) {
            admit();
        }
    }

    /** Waits until all space is released. Returns false at the timeout. */
    public boolean awaitEmpty(long timeoutMillis) throws InterruptedException {
        return await(new Waiter(0, 0), /* earlyMillis= */ 0, timeoutMillis);
    }

    public long usedBytes() {
        return used.get();
    }

    private boolean reserve(int bytes, long limit) {
        for (long before = used.get(); before + bytes <= limit || before == 0; before = used.get()) {
            if (used.compareAndSet(before, before + bytes)) {
                return true;
            }
        }
        return false;
    }

    private boolean await(Waiter waiter, long earlyMillis, long timeoutMillis) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        long start = Environment.current().nanoTime();
        enter(waiter);
        try {
            if (isAdmittedBy(waiter, start, earlyMillis)) {
                return true;
            }
            markLate(waiter);
            return isAdmittedBy(waiter, start, timeoutMillis) || !leave(waiter);
        } catch (InterruptedException e) {
            if (!leave(waiter)) {
                release(waiter.bytes);
            }
            throw e;
        }
    }

    /** Waits until {@code millis} have passed since {@code startNanos}. */
    private static boolean isAdmittedBy(Waiter waiter, long startNanos, long millis) throws InterruptedException {
        Environment environment = Environment.current();
        long left = TimeUnit.MILLISECONDS.toNanos(millis) - (environment.nanoTime() - startNanos);
        try {
            return left > 0 && environment.get(waiter.admitted, left, TimeUnit.NANOSECONDS);
        } catch (TimeoutException _) {
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException("an admission never fails", e);
        }
    }

    private synchronized void enter(Waiter waiter) {
        early.add(waiter);
        hasWaiters = true;
        admit();
    }

    private synchronized void markLate(Waiter waiter) {
        if (early.remove(waiter)) {
            late.add(waiter);
            admit();
        }
    }

    /** Returns false if the waiter has been admitted meanwhile. */
    private synchronized boolean leave(Waiter waiter) {
        boolean waited = early.remove(waiter) || late.remove(waiter);
        admit(); // the next waiter may need less
        return waited;
    }

    private synchronized void admit() {
        hasWaiters = !(admitAll(early) && admitAll(late));
    }

    /** Stops at the first waiter that does not fit, and returns false then. */
    private boolean admitAll(SequencedSet<Waiter> waiters) {
        while (!waiters.isEmpty()) {
            Waiter oldest = waiters.getFirst();
            if (!reserve(oldest.bytes, oldest.limit)) {
                return false;
            }
            waiters.removeFirst().admitted.complete(true);
        }
        return true;
    }
}
