package io.triadmq.protocol.message;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reuses native compression contexts, whose creation costs more than compressing a small body. It keeps one per core, and not
 * one per thread, because an application may send from thousands of threads. Thread-safe.
 */
final class ContextPool<C> {
    private final BlockingQueue<C> idle =
            new ArrayBlockingQueue<>(Runtime.getRuntime().availableProcessors());
    private final Supplier<C> create;
    private final Consumer<C> free;

    ContextPool(Supplier<C> create, Consumer<C> free) {
        this.create = create;
        this.free = free;
    }

    /** A context whose work has thrown is not used again. */
    byte[] use(Function<C, byte[]> work) {
        C reused = idle.poll();
        C context = reused == null ? create.get() : reused;
        boolean kept = false;
        try {
            byte[] result = work.apply(context);
            kept = idle.offer(context);
            return result;
        } finally {
            if (!kept) {
                free.accept(context);
            }
        }
    }
}
