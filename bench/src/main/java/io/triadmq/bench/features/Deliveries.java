package io.triadmq.bench.features;

import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;

/** Counts the messages that a consumer of a backlog gets. A duplicate costs time, and is not counted. Thread-safe. */
public final class Deliveries {
    private final int expected;
    private final Set<String> ids = ConcurrentHashMap.newKeySet();
    private final CountDownLatch missing;

    public Deliveries(int expected) {
        this.expected = expected;
        this.missing = new CountDownLatch(expected);
    }

    public void add(String messageId) {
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

    /** Times a consumer from its start to its last message, and checks their number. */
    public void time(Trial trial, Callable<AutoCloseable> start) throws Exception {
        trial.time(() -> {
            trial.closeAtEnd(start.call());
            await();
        });
        check(trial);
    }

    public void check(Trial trial) {
        trial.expect("distinct messages", expected, ids.size());
    }
}
