package io.triadmq.bench.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes TCP connections on to one port, and delivers their bytes when a {@link Link} would. Each direction has a thread that
 * reads and a thread that writes, so bytes that follow each other are delayed together.
 */
final class LinkRelay implements AutoCloseable {
    /** The relay's own connections come from this address. */
    static final String SOURCE = "127.0.0.2";

    private static final InetAddress HOST = InetAddress.getLoopbackAddress();
    private static final int CHUNK_BYTES = 32 << 10;

    /** What a direction holds before its sender has to wait: Linux's largest send buffer. */
    private static final int BUFFER_BYTES = 4 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(LinkRelay.class);

    /** Without bytes, it ends the connection. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Chunk(byte[] bytes, long dueNanos) {}

    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    private final ServerSocket listener = new ServerSocket();
    private final int target;
    private final Supplier<Link> link;

    LinkRelay(int target, Supplier<Link> link) throws IOException {
        this.target = target;
        this.link = link;
        listener.bind(new InetSocketAddress(HOST, 0));
        start(() -> {
            while (!listener.isClosed()) {
                connect(listener.accept());
            }
        });
    }

    int port() {
        return listener.getLocalPort();
    }

    private void connect(Socket caller) throws IOException {
        Socket callee = new Socket();
        try {
            callee.bind(new InetSocketAddress(SOURCE, 0));
            callee.connect(new InetSocketAddress(HOST, target));
            callee.setTcpNoDelay(true);
            caller.setTcpNoDelay(true);
        } catch (IOException notListening) {
            callee.close();
            caller.close();
            return;
        }
        relay(caller, callee);
        relay(callee, caller);
    }

    private void relay(Socket from, Socket to) {
        BlockingQueue<Chunk> chunks = new LinkedBlockingQueue<>();
        Semaphore room = new Semaphore(BUFFER_BYTES);
        start(() -> {
            try {
                read(from, chunks, room);
            } finally {
                chunks.add(new Chunk(new byte[0], 0));
            }
        });
        start(() -> {
            try (from;
                    to) {
                for (Chunk chunk = chunks.take(); chunk.bytes.length > 0; chunk = chunks.take()) {
                    while (chunk.dueNanos - System.nanoTime() > 0) {
                        LockSupport.parkNanos(chunk.dueNanos - System.nanoTime());
                    }
                    to.getOutputStream().write(chunk.bytes);
                    room.release(chunk.bytes.length);
                }
            } finally {
                room.release(BUFFER_BYTES);
            }
        });
    }

    private void read(Socket from, BlockingQueue<Chunk> chunks, Semaphore room)
            throws IOException, InterruptedException {
        byte[] buffer = new byte[CHUNK_BYTES];
        long busyUntil = System.nanoTime();
        for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
            room.acquire(count);
            Link now = link.get();
            busyUntil += Math.max(0, System.nanoTime() - busyUntil) + now.nanosToSend(count);
            chunks.add(new Chunk(
                    Arrays.copyOf(buffer, count), busyUntil + now.roundTrip().toNanos() / 2));
        }
    }

    private void start(Work work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (IOException | InterruptedException e) {
                        LOG.debug("a socket of the relay to port {} has ended: {}", target, e.toString());
                    }
                },
                "link-" + target);
        thread.setDaemon(true);
        thread.start();
    }

    /** Open connections end with their brokers. */
    @Override
    public void close() throws IOException {
        listener.close();
    }
}
