package io.triadmq.bench.cluster;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class LinkRelayTest {
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();

    @Test
    void bytes_arriveWhole_andNoEarlierThanTheLinkAllows() throws IOException {
        byte[] sent = new byte[50_000];
        new Random(1).nextBytes(sent);
        Link link = new Link(Duration.ofMillis(40), 8);
        try (ServerSocket server = new ServerSocket(0, 1, HOST);
                LinkRelay relay = new LinkRelay(server.getLocalPort(), () -> link);
                Socket caller = new Socket(HOST, relay.port());
                Socket callee = server.accept()) {
            long start = System.nanoTime();
            caller.getOutputStream().write(sent);
            assertArrayEquals(sent, callee.getInputStream().readNBytes(sent.length));
            callee.getOutputStream().write(7);
            callee.shutdownOutput();
            assertEquals(7, caller.getInputStream().read());

            assertTrue(System.nanoTime() - start >= Duration.ofMillis(50 + 40).toNanos());
            assertEquals(-1, caller.getInputStream().read());
        }
    }
}
