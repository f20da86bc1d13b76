package io.triadmq.raftlog.jraft.transport;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Provides the buffers for frame bodies. Large frames reuse one direct buffer, which the socket can fill without a copy. One is
 * enough, because a follower normally handles a request before it reads the next. Other frames get a new array. Thread-safe.
 */
final class BodyBuffers {
    static final int MIN_DIRECT_BYTES = 8 * 1024;

    /** Holds a full request of entries of the usual size. */
    static final int DIRECT_BYTES = 1 << 20;

    private final int capacity;
    private final AtomicBoolean taken = new AtomicBoolean();

    /** Guarded by {@link #taken}. */
    private @Nullable ByteBuffer direct;

    /** @param capacity of the direct buffer; 0 for none */
    BodyBuffers(int capacity) {
        this.capacity = capacity;
    }

    /** A buffer of exactly this size, with any content. */
    ByteBuffer take(int bytes) {
        if (bytes < MIN_DIRECT_BYTES || bytes > capacity || !taken.compareAndSet(false, true)) {
            return ByteBuffer.allocate(bytes);
        }
        if (direct == null) {
            direct = ByteBuffer.allocateDirect(capacity);
        }
        return direct.slice(0, bytes);
    }

    /** Call it once per buffer, when nothing refers to the content any more. */
    void release(ByteBuffer body) {
        if (body.isDirect()) {
            taken.set(false);
        }
    }
}
