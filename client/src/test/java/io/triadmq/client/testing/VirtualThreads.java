package io.triadmq.client.testing;

import io.triadmq.testing.Waiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Runs a test's tasks on one virtual thread each. Closing interrupts the remaining threads. Owned by the test's thread. */
public final class VirtualThreads<T extends @Nullable Object> implements AutoCloseable {
    private final List<Thread> threads = new ArrayList<>();
    private final List<CompletableFuture<T>> results = new ArrayList<>();

    /** The work of one thread. */
    public interface Task<T extends @Nullable Object> {
        T run(int index) throws Exception;
    }

    public static <T extends @Nullable Object> VirtualThreads<T> start(int count, Task<T> task) {
        VirtualThreads<T> all = new VirtualThreads<>();
        for (int i = 0; i < count; i++) {
            int index = i;
            all.add(() -> task.run(index));
        }
        return all;
    }

    public void add(Callable<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        results.add(result);
        threads.add(Thread.startVirtualThread(() -> {
            try {
                result.complete(task.call());
            } catch (Exception | AssertionError e) {
                result.completeExceptionally(e);
            }
        }));
    }

    /** Waits until each thread is parked or has ended. */
    public void awaitParked() {
        Waiter.within(Duration.ofSeconds(40))
                .everyMillis(2)
                .until(
                        "all threads wait",
                        () -> threads.stream()
                                .map(Thread::getState)
                                .noneMatch(state -> state == Thread.State.NEW
                                        || state == Thread.State.RUNNABLE
                                        || state == Thread.State.BLOCKED));
    }

    public void interrupt(int index) {
        threads.get(index).interrupt();
    }

    public CompletableFuture<T> result(int index) {
        return results.get(index);
    }

    /** Waits for all results, and returns them in the order of the tasks. */
    public List<T> results() throws InterruptedException, ExecutionException {
        List<T> all = new ArrayList<>();
        for (CompletableFuture<T> result : results) {
            all.add(result.get());
        }
        return all;
    }

    @Override
    public void close() {
        threads.forEach(Thread::interrupt);
    }
}
