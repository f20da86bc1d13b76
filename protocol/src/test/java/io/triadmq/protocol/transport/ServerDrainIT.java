package io.triadmq.protocol.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.CommandCodec;
import io.triadmq.protocol.command.FrameBuffer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests {@link RpcServer#drain} against raw sockets, which do not close by themselves. */
final class ServerDrainIT {
    /** One more than a connection may have unanswered. The server then stops reading it. */
    private static final int TOO_MANY = 16_385;

    private final AtomicInteger unanswered = new AtomicInteger();
    private final AtomicInteger oneWays = new AtomicInteger();

    private void count(Connection connection, Command request, Responder responder) {
        (request.isOneWay() ? oneWays : unanswered).incrementAndGet();
    }

    @Test
    void unreadOneWayRequests_reachTheHandler_andASilentPeerIsNotAwaited() throws Exception {
        try (RpcPair pair = new RpcPair(this::count);
                Socket socket = connect(pair)) {
            write(socket, Command.request(1), TOO_MANY);
            RpcPair.await(() -> unanswered.get() == TOO_MANY);
            write(socket, Command.oneWay(1), 100);

            assertTimeoutPreemptively(RpcPair.LONG, () -> pair.server.drain(Duration.ofHours(1)));

            assertEquals(100, oneWays.get());
            assertEquals(-1, socket.getInputStream().read());
        }
    }

    @Test
    void peerThatNeverStopsSending_isClosedAfterTheTimeout() throws Exception {
        try (RpcPair pair = new RpcPair(this::count);
                Socket socket = connect(pair)) {
            write(socket, Command.oneWay(1), 1);
            RpcPair.await(() -> oneWays.get() == 1);

            CompletableFuture<Void> drained =
                    CompletableFuture.runAsync(() -> pair.server.drain(Duration.ofMillis(100)));

            assertTimeoutPreemptively(
                    RpcPair.LONG, () -> assertThrows(IOException.class, () -> writeUntilClosed(socket)));
            drained.get();
        }
    }

    private static Socket connect(RpcPair pair) throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), pair.server.ports().get(0));
    }

    private static void writeUntilClosed(Socket socket) throws IOException {
        while (!socket.isClosed()) {
            write(socket, Command.oneWay(1), 1);
        }
    }

    private static void write(Socket socket, Command request, int times) throws IOException {
        FrameBuffer frames = new FrameBuffer();
        for (int i = 0; i < times; i++) {
            CommandCodec.encode(request, frames);
        }
        socket.getOutputStream().write(frames.toByteArray());
    }
}
