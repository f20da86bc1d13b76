package io.triadmq.nameserver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.metrics.MetricsConfig;
import io.triadmq.nameserver.access.AccessSettings;
import io.triadmq.nameserver.handler.Disclosure;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.ClaimField;
import io.triadmq.protocol.transport.NettyRpcClient;
import io.triadmq.protocol.transport.RequestRouter;
import io.triadmq.protocol.transport.RpcClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a NameServer that gets more connections than its limit allows. */
final class ConnectionLimitIT {
    private static final int MAX_CONNECTIONS = 30;

    private final List<Socket> idle = new ArrayList<>();
    private NameServer server;

    @BeforeEach
    void start() throws Exception {
        MetricsConfig metrics = new MetricsConfig(false, "", 0);
        server = NameServer.start(new NameServerConfig(
                "127.0.0.1", 0, 60_000, MAX_CONNECTIONS, metrics, Disclosure.ALL, 0, AccessSettings.OPEN));
        fill(MAX_CONNECTIONS);
    }

    /**
     * Opens twice the allowed number of connections, and waits until the server has closed all but {@code remaining}.
     */
    private void fill(int remaining) throws Exception {
        for (int i = 0; i < 2 * MAX_CONNECTIONS; i++) {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
            socket.setSoTimeout(1);
            idle.add(socket);
        }
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (idle.stream().filter(ConnectionLimitIT::isOpen).count() != remaining) {
            assertTrue(System.nanoTime() < end, "not " + remaining + " connections after 30 s");
        }
    }

    private static boolean isOpen(Socket socket) {
        try {
            return socket.getInputStream().read() >= 0;
        } catch (SocketTimeoutException e) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : idle) {
            socket.close();
        }
        server.close();
    }

    private static NettyRpcClient newClient() {
        return new NettyRpcClient(
                1,
                NettyRpcClient.DEFAULT_CONNECT_TIMEOUT,
                RequestRouter.builder().build(),
                RpcClient.DisconnectListener.NONE);
    }

    private int answerTo(NettyRpcClient client, Command request) throws Exception {
        return client.invoke("127.0.0.1:" + server.port(), request, Duration.ofSeconds(10))
                .get(20, TimeUnit.SECONDS)
                .code();
    }

    private static Command claim() {
        return Command.request(TriadCode.CLAIM)
                .with(ClaimField.CLUSTER, "c")
                .with(ClaimField.GROUP, "broker-a")
                .with(ClaimField.NODE, "n0")
                .with(ClaimField.NUMBER, 1)
                .with(ClaimField.ADDRESS, "127.0.0.1:1")
                .with(ClaimField.ROLE, "L")
                .with(ClaimField.TERM, 1);
    }

    @Test
    void brokerFindsAPlace_andKeepsItWhateverComesAfterwards() throws Exception {
        try (NettyRpcClient broker = newClient()) {
            assertEquals(ResponseCode.SUCCESS, answerTo(broker, claim()));
            fill(MAX_CONNECTIONS - 1);
            assertEquals(
                    ResponseCode.TOPIC_NOT_EXIST,
                    answerTo(
                            broker,
                            Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC).with("topic", "T")));
        }
    }

    @Test
    void clientsReplaceSilentConnections_andOneTooManyIsToldSo_untilOthersLeave() throws Exception {
        Command question = Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC).with("topic", "T");
        List<NettyRpcClient> clients = new ArrayList<>();
        try {
            for (int i = 0; i < MAX_CONNECTIONS * 9 / 10; i++) {
                clients.add(newClient());
                assertEquals(ResponseCode.TOPIC_NOT_EXIST, answerTo(clients.get(i), question));
            }
            try (NettyRpcClient client = newClient()) {
                assertEquals(ResponseCode.SYSTEM_BUSY, answerTo(client, question));
            }
        } finally {
            clients.forEach(NettyRpcClient::close);
        }
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        int answer = ResponseCode.SYSTEM_BUSY;
        while (answer == ResponseCode.SYSTEM_BUSY && System.nanoTime() < end) {
            try (NettyRpcClient client = newClient()) {
                answer = answerTo(client, question);
            }
        }
        assertEquals(ResponseCode.TOPIC_NOT_EXIST, answer);
    }
}
