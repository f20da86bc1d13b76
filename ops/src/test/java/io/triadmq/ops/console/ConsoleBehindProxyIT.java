package io.triadmq.ops.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.nameserver.NameServer;
import io.triadmq.nameserver.NameServerConfig;
import java.io.IOException;
import java.net.Socket;
import org.junit.jupiter.api.Test;

/** Sends the requests of a proxy that ends TLS, such as the chart's Ingress. */
final class ConsoleBehindProxyIT {
    private static final String PASSWORD = "password-of-admin";

    @Test
    void signIn_getsASecureCookie_ifTheProxyKeepsTheHost() throws IOException {
        try (NameServer nameServer = NameServer.start(new NameServerConfig("127.0.0.1", 0, 60_000));
                Console console = Console.start(
                        new ConsoleConfig("127.0.0.1", 0, null, "127.0.0.1:" + nameServer.port(), PASSWORD))) {
            String kept = signIn(console, "mq.example.com");
            assertTrue(kept.contains("; Secure") && kept.contains("Location: /\r\n"), kept);

            String rewritten = signIn(console, "mq-triadmq-console:8080");
            assertTrue(rewritten.startsWith("HTTP/1.1 403"), rewritten);
        }
    }

    /** The JDK's HTTP client does not let a caller set the Host header. */
    private static String signIn(Console console, String host) throws IOException {
        String form = "user=admin&password=" + PASSWORD;
        String request = String.join(
                "\r\n",
                "POST /sign-in HTTP/1.1",
                "Host: " + host,
                "Origin: https://mq.example.com",
                "Content-Type: application/x-www-form-urlencoded",
                "Content-Length: " + form.length(),
                "Connection: close",
                "",
                form);
        try (Socket socket =
                new Socket(console.address().getHost(), console.address().getPort())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
