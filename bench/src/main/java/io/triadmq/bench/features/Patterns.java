package io.triadmq.bench.features;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/** The ways in which a row makes its calls. A row and its floor use the same one. */
public final class Patterns {
    /** The callers of {@link #inThreads}. */
    public static final int THREADS = 16;

    private static final int IN_FLIGHT = 256;

    private Patterns() {}

    @FunctionalInterface
    public interface Call {
        void run(int item) throws Exception;
    }

    @FunctionalInterface
    public interface AsyncCall {
        CompletableFuture<?> start(int item) throws Exception;
    }

    /** Makes one synchronous call per item, from {@link #THREADS} threads. */
    public static void inThreads(int items, Call call) throws Exception {
        AtomicInteger next = new AtomicInteger();
        Callable<Boolean> caller = () -> {
            for (int item; !Thread.currentThread().isInterrupted() && (item = next.getAndIncrement()) < items; ) {
                call.run(item);
            }
            return true;
        };
        try (ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
            for (Future<Boolean> result : threads.invokeAll(Collections.nCopies(THREADS, caller))) {
                result.get();
            }
        }
    }

    /** Makes one synchronous call per item, from this thread. */
    public static void inTurn(int items, Call call) throws Exception {
        for (int item = 0; item < items; item++) {
            call.run(item);
        }
    }

    /** As {@link #inLoop}, for RocketMQ's clients. They have no backpressure, and fail when too many calls wait. */
    public static void inBoundedLoop(int items, AsyncCall call) throws Exception {
        Semaphore room = new Semaphore(IN_FLIGHT);
        inLoop(items, item -> {
            room.acquire();
            return call.start(item).whenComplete((_, _) -> room.release());
        });
    }

    /** Starts one call per item from one thread, and then waits for all of them. */
    public static void inLoop(int items, AsyncCall call) throws Exception {
        List<CompletableFuture<?>> calls = new ArrayList<>(items);
        for (int item = 0; item < items; item++) {
            calls.add(call.start(item));
        }
        for (CompletableFuture<?> each : calls) {
            each.get();
        }
    }
}
