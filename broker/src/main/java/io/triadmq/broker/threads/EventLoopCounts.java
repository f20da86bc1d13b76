package io.triadmq.broker.threads;

import io.triadmq.protocol.env.Environment;

/**
 * Sizes the event loops of the two client ports. The JVM counts only the processors that a container's limit allows.
 *
 * <p>A container without a CPU limit sees all processors of its host, and each loop keeps buffers. So the heap limits the loops too.
 */
public record EventLoopCounts(int processors, long heapBytes) {
    private static final int ALWAYS_AFFORDABLE = 4;
    private static final int MAX_LOOPS = 16;
    private static final long HEAP_BYTES_PER_LOOP = 128 << 20;

    public static EventLoopCounts ofThisProcess() {
        return new EventLoopCounts(
                Environment.current().availableProcessors(),
                Environment.current().maxHeapBytes());
    }

    /** One for each of the first 4 processors. On a larger machine as many as for gRPC. */
    public int remoting() {
        return Math.max(Math.min(ALWAYS_AFFORDABLE, processors), grpc());
    }

    /** Half of the processors, because the log needs the others. A forwarded call that changes loops also wakes a thread twice. */
    public int grpc() {
        long affordable = Math.max(ALWAYS_AFFORDABLE, Math.min(MAX_LOOPS, heapBytes / HEAP_BYTES_PER_LOOP));
        return (int) Math.max(1, Math.min(affordable, processors / 2));
    }
}
