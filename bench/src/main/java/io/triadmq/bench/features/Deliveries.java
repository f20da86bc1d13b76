package io.triadmq.bench.features;

import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts the messages that a consumer of a backlog gets. Thread-safe. */
public final class Deliveries {
    private final int expected;
    private final Set<String> ids = ConcurrentHashMap.newKeySet();
    private final AtomicInteger calls = new AtomicInteger();
    private final CountDownLatch missing;

    public Deliveries(int expected) {
        this.expected = expected;
        this.missing = new CountDownLatch(expected);
    }

    public void add(String messageId) {
        calls.incrementAndGet();
        if (ids.add(messageId)) {
            missing.countDown();
        }
    }

    public boolean isComplete() {
        return missing.getCount() == 0;
    }

    public void await() throws InterruptedException {
        missing.await();
    }

    /** Times a consumer from its start to its last message, and checks that each message came once. */
    public void time(Trial trial, Callable<AutoCloseable> start) throws Exception {
        trial.time(() -> {
            trial.closeAtEnd(start.call());
            await();
        });
        check(trial);
    }

    public void check(Trial trial) {
        trial.expect("deliveries", expected, calls.get());
    }
}
