package io.triadmq.client.internal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;

/**
 * Merges the operations for one broker group that start at about the same time. Batches leave in the order of their
 * operations, and no batch waits for the response to another. Thread-safe; never blocks.
 *
 * @param <T> an operation
 * @param <R> its result
 */
public final class RequestBatcher<T, R> {
    /** Long enough for a loop over a consumer's queues, and short compared with a rebalance. */
    public static final long LINGER_MILLIS = 2;

    private record Entry<T, R>(T operation, CompletableFuture<R> result) {}

    private final ScheduledExecutorService timer;
    private final int maxSize;
    private final BiPredicate<T, T> mergeable;
    private final BiFunction<String, List<T>, List<CompletableFuture<R>>> sender;

    /** By broker group. Guarded by this. */
    private final Map<String, List<Entry<T, R>>> waiting = new HashMap<>();

    /**
     * @param timer has a single thread, which calls the sender
     * @param mergeable whether two successive operations may share a batch
     * @param sender sends a batch to a broker group, and returns one result for each operation
     */
    public RequestBatcher(
            ScheduledExecutorService timer,
            int maxSize,
            BiPredicate<T, T> mergeable,
            BiFunction<String, List<T>, List<CompletableFuture<R>>> sender) {
        this.timer = timer;
        this.maxSize = maxSize;
        this.mergeable = mergeable;
        this.sender = sender;
    }

    /** @param lingerMillis how long the operation waits for others, if it is the first */
    public synchronized CompletableFuture<R> add(String brokerName, T operation, long lingerMillis) {
        if (!waiting.containsKey(brokerName) || timer.isShutdown()) {
            try {
                var unused = timer.schedule(() -> flush(brokerName), lingerMillis, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException e) {
                return CompletableFuture.failedFuture(new IllegalStateException("this client is closed", e));
            }
        }
        Entry<T, R> entry = new Entry<>(operation, new CompletableFuture<>());
        waiting.computeIfAbsent(brokerName, name -> new ArrayList<>()).add(entry);
        return entry.result();
    }

    private synchronized List<Entry<T, R>> take(String brokerName) {
        List<Entry<T, R>> entries = waiting.remove(brokerName);
        return entries == null ? List.of() : entries;
    }

    private void flush(String brokerName) {
        List<Entry<T, R>> entries = take(brokerName);
        int start = 0;
        for (int end = 1; end <= entries.size(); end++) {
            if (end == entries.size()
                    || end - start == maxSize
                    || !mergeable.test(
                            entries.get(end - 1).operation(), entries.get(end).operation())) {
                send(brokerName, entries.subList(start, end));
                start = end;
            }
        }
    }

    private void send(String brokerName, List<Entry<T, R>> batch) {
        try {
            List<CompletableFuture<R>> results = sender.apply(
                    brokerName, batch.stream().map(Entry::operation).toList());
            for (int i = 0; i < batch.size(); i++) {
                CompletableFuture<R> result = batch.get(i).result();
                var unused = results.get(i)
                        .handle((value, failure) ->
                                failure == null ? result.complete(value) : result.completeExceptionally(failure));
            }
        } catch (Throwable e) { // even an Error must complete the futures
            batch.forEach(entry -> entry.result().completeExceptionally(e));
        }
    }
}
