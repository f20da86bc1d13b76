package io.triadmq.chaos.plant;

import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.entry.SendResult;
import io.triadmq.broker.store.sequencer.Sequencer;
import io.triadmq.raftlog.AppendOutcome;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The hooks of {@link PlantedBug#STALL_NEW_LEADER}. */
public final class StallNewLeader {
    /** {@code short-waits} allows 5 s for a killed leader. */
    private static final Duration STALL = Duration.ofSeconds(8);

    private static final String THREAD = "planted-stall";

    /** All sends pass through this one thread, so they keep their order. */
    private static final Executor SENDS = Executors.newSingleThreadExecutor(task -> {
        Thread thread = new Thread(task, THREAD);
        thread.setDaemon(true);
        return thread;
    });

    /** The first leader does not stall, because it follows no failover. */
    private static final AtomicBoolean HAS_FOLLOWED = new AtomicBoolean();

    private StallNewLeader() {}

    public static void noteLeader(Object applier, @Nullable String leaderId) {
        if (leaderId != null) {
            HAS_FOLLOWED.set(true);
        }
    }

    public static void stall(Object applier) {
        if (HAS_FOLLOWED.get()) {
            long end = System.nanoTime() + STALL.toNanos();
            SENDS.execute(() -> {
                while (end - System.nanoTime() > 0) {
                    LockSupport.parkNanos(end - System.nanoTime());
                }
            });
        }
    }

    public static boolean enqueue(Sequencer sequencer, SendRequest request, Consumer<AppendOutcome<SendResult>> done) {
        if (Thread.currentThread().getName().equals(THREAD)) {
            return false;
        }
        SENDS.execute(() -> sequencer.send(request, done));
        return true;
    }
}
