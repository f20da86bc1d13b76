package io.triadmq.client.jdbc.internal.outcome;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * A FIFO queue with one entry for each waiting thread of the application. A thread removes its entry in constant time, whereas the
 * JDK's queues would scan the entries of thousands of virtual threads. Thread-safe.
 */
final class WaitQueue<T> {
    private final SequencedSet<T> entries = new LinkedHashSet<>();

    synchronized void add(T entry) {
        entries.add(entry);
    }

    synchronized void remove(T entry) {
        entries.remove(entry);
    }

    /** Removes the oldest entry; null if there is none. */
    synchronized @Nullable T poll() {
        return entries.isEmpty() ? null : entries.removeFirst();
    }

    synchronized boolean isEmpty() {
        return entries.isEmpty();
    }
}
