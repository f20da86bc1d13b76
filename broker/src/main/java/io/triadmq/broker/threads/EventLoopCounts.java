package io.triadmq.broker.threads;

import io.triadmq.protocol.env.Environment;

/**
 * Sizes the event loops of the two client ports. The JVM counts only the processors that a container's limit allows.
 *
 * <p>A container without a CPU limit sees all processors of its host, and each loop keeps buffers. So the heap limits
 * the loops too.
 *
 * <p>gRPC gets event loops for half of the processors, at most 16, and more than 4 only with 128 MiB of heap for each.
 * Remoting gets as many, but at least one for each processor up to 4. RocksDB's flushes and compactions get half of the
 * processors, from 2 to 8. Sends have no thread pool to tune, while {@code pullMessageThreadPoolNums} helps if many
 * consumers read old messages from disk.
 *
 * <p>On machines with fewer than 8 cores, one broker group per set of machines is best, because the followers already
 * use a third to a half of the CPU. Three broker groups split the sends over three logs, so each entry holds about a
 * third as many messages, and each message costs more CPU. They also share the disks, so only CPU and outgoing
 * bandwidth grow.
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
