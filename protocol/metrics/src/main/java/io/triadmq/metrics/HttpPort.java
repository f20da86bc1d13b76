package io.triadmq.metrics;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one HTTP request per connection. At its limit it closes an old connection for each new one, so idle or slow clients cannot
 * keep a health probe out. The JDK's server can only refuse the new one.
 *
 * <p>One thread owns all connections, and never waits for a peer.
 */
final class HttpPort implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpPort.class);

    private static final int MAX_CONNECTIONS = 64;
    private static final int MAX_HEAD_BYTES = 16 << 10;

    /** Each may hold megabytes. */
    private static final int MAX_UNREAD_RESPONSES = 4;

    private static final int BACKLOG = 4096;
    private static final long ACCEPT_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ServerSocketChannel listener;
    private final Selector selector;
    private final Consumer<Exchange> handler;
    private final Thread thread = new Thread(this::run, "metrics-port");

    /** Oldest first. */
    private final List<Peer> peers = new ArrayList<>();

    private volatile boolean closed;

    /** @param handler must not block; any thread may answer later */
    HttpPort(InetSocketAddress address, Consumer<Exchange> handler) throws IOException {
        this.handler = handler;
        this.listener = ServerSocketChannel.open();
        try {
            listener.bind(address, BACKLOG).configureBlocking(false);
            this.selector = Selector.open();
        } catch (IOException | RuntimeException e) {
            listener.close();
            throw e;
        }
        listener.register(selector, SelectionKey.OP_ACCEPT);
        thread.setDaemon(true);
        thread.start();
    }

    int port() {
        return listener.socket().getLocalPort();
    }

    private void run() {
        try (listener;
                selector) {
            while (!closed) {
                selector.select();
                boolean arrived = selector.selectedKeys().contains(listener.keyFor(selector));
                selector.selectedKeys().clear();
                List.copyOf(peers).forEach(Peer::advance);
                if (peers.stream().filter(Peer::isWriting).count() > MAX_UNREAD_RESPONSES) {
                    closeOldest(Peer::isWriting);
                }
                if (arrived) {
                    accept();
                }
            }
        } catch (IOException e) {
            LOG.error("the metrics port has failed", e);
        } finally {
            List.copyOf(peers).forEach(Peer::close);
        }
    }

    private void accept() {
        try {
            SocketChannel channel = listener.accept();
            if (channel != null) {
                if (peers.size() == MAX_CONNECTIONS) {
                    // The newest quarter may not have had the time to send a request.
                    boolean manySilent = peers.stream().filter(Peer::isReading).count() > MAX_CONNECTIONS / 4;
                    closeOldest(peer -> peer.isReading() == manySilent);
                }
                peers.add(new Peer(channel));
            }
        } catch (IOException e) {
            LOG.debug("cannot accept a connection to the metrics port: {}", e.toString());
            LockSupport.parkNanos(ACCEPT_PAUSE_NANOS);
        }
    }

    private void closeOldest(Predicate<Peer> which) {
        peers.stream().filter(which).findFirst().ifPresent(Peer::close);
    }

    @Override
    public void close() {
        closed = true;
        selector.wakeup();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private final class Peer {
        private final SelectionKey key;
        private final SocketChannel channel;
        private final ByteBuffer head = ByteBuffer.allocate(MAX_HEAD_BYTES);

        /** Written by the thread that answers. */
        private volatile @Nullable ByteBuffer response;

        Peer(SocketChannel channel) throws IOException {
            this.channel = channel;
            this.key = channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
        }

        boolean isReading() {
            return key.interestOps() == SelectionKey.OP_READ;
        }

        boolean isWriting() {
            return key.interestOps() == SelectionKey.OP_WRITE;
        }

        void advance() {
            try {
                ByteBuffer rest = response;
                if (isReading()) {
                    read();
                } else if (rest != null) {
                    write(rest);
                }
            } catch (IOException | RuntimeException e) {
                LOG.debug("closing a connection to the metrics port: {}", e.toString());
                close();
            }
        }

        private void read() throws IOException {
            int bytes = channel.read(head);
            String text = bytes > 0 ? new String(head.array(), 0, head.position(), StandardCharsets.ISO_8859_1) : "";
            if (text.contains("\n\r\n") || text.contains("\n\n")) {
                key.interestOps(0);
                handler.accept(new Exchange(text, channel::isOpen, answer -> {
                    response = ByteBuffer.wrap(answer);
                    selector.wakeup();
                }));
            } else if (bytes < 0 || !head.hasRemaining()) {
                close();
            }
        }

        /** In pieces, because the JDK copies all that it is offered into direct memory. */
        private void write(ByteBuffer rest) throws IOException {
            int bytes = channel.write(rest.slice(rest.position(), Math.min(rest.remaining(), 64 << 10)));
            if (rest.position(rest.position() + bytes).hasRemaining()) {
                key.interestOps(SelectionKey.OP_WRITE);
            } else {
                close();
            }
        }

        void close() {
            peers.remove(this);
            response = null;
            try {
                channel.close();
            } catch (IOException e) {
                LOG.debug("cannot close a connection to the metrics port: {}", e.toString());
            }
        }
    }
}
