package io.triadmq.nameserver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.protocol.command.AccessQuestion;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.RequestSignature;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.transport.ConnectionListener;
import io.triadmq.protocol.transport.NettyRpcClient;
import io.triadmq.protocol.transport.NettyRpcServer;
import io.triadmq.protocol.transport.RequestRouter;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.protocol.transport.RpcServer;
import io.triadmq.protocol.transport.RpcServerConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A NameServer with authentication, behind a real socket. A fake broker approves the user {@code root}. */
final class SignedChangesIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String CREDENTIALS = "{\"accessKey\":\"node\",\"secretKey\":\"hid #den\"}";

    private final RpcClient client = new NettyRpcClient(
            1,
            NettyRpcClient.DEFAULT_CONNECT_TIMEOUT,
            RequestRouter.builder().build(),
            RpcClient.DisconnectListener.NONE);

    @TempDir
    Path directory;

    private NameServer server;
    private RpcServer broker;

    @BeforeEach
    void start() throws IOException {
        server = NameServer.start(
                load("authenticationEnabled=true", "innerClientAuthenticationCredentials=" + CREDENTIALS)
                        .config());
        broker = NettyRpcServer.start(
                new RpcServerConfig("127.0.0.1", List.of(0), 1 << 20, Duration.ofMinutes(2), 1, 10, 1 << 20),
                (connection, request, responder) -> {
                    boolean allowed = RequestSignature.isSignedWith(request, "hid #den")
                            && RequestSignature.isSignedWith(
                                    AccessQuestion.decode(request).request(), "first");
                    responder.respond(Command.response(
                            request,
                            allowed ? ResponseCode.SUCCESS : ResponseCode.NO_PERMISSION,
                            "the broker's verdict"));
                },
                ConnectionListener.NONE);
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
        broker.close();
    }

    private ConfigFile load(String... lines) throws IOException {
        return ConfigFile.load(Files.writeString(
                directory.resolve("namesrv.properties"),
                "bindAddress=127.0.0.1\nlistenPort=0\nnodeSilenceMillis=600000\n" + String.join("\n", lines)));
    }

    private Command ask(Command request) {
        return client.invoke("127.0.0.1:" + server.port(), request, TIMEOUT).join();
    }

    private Command asNode(Command request) {
        return ask(RequestSignature.sign(request, "node", "hid #den"));
    }

    private static Command claim(int node, String role, int port) {
        return Command.request(TriadCode.CLAIM)
                .with("c", "DefaultCluster")
                .with("b", "broker-a")
                .with("n", "n" + node)
                .with("i", node + 1)
                .with("a", "127.0.0.1:" + port)
                .with("r", role)
                .with("t", 1);
    }

    private static Command put() {
        return Command.request(RequestCode.PUT_KV_CONFIG)
                .with("namespace", "n")
                .with("key", "k")
                .with("value", "v");
    }

    private boolean isPut() {
        return ask(Command.request(RequestCode.GET_KV_CONFIG)
                                .with("namespace", "n")
                                .with("key", "k"))
                        .code()
                == ResponseCode.SUCCESS;
    }

    private static String text(Command answer) {
        return new String(Objects.requireNonNull(answer.body()), StandardCharsets.UTF_8);
    }

    @Test
    void registration_needsTheNodeCredentials_evenFromAnAdministrator() {
        Command claim = claim(0, "L", broker.ports().get(0));
        Command groups = Command.request(RequestCode.GET_BROKER_CLUSTER_INFO);

        for (Command forged : List.of(
                claim,
                RequestSignature.sign(claim, "node", "guessed"),
                RequestSignature.sign(claim, "root", "first"))) {
            assertEquals(ResponseCode.NO_PERMISSION, ask(forged).code());
        }
        assertFalse(text(ask(groups)).contains("broker-a"));

        assertEquals(ResponseCode.SUCCESS, asNode(claim).code());
        assertTrue(text(ask(groups)).contains("broker-a"));
    }

    @Test
    void codeThatIsNotDeclaredReadOnly_isRefused() {
        assertEquals(ResponseCode.NO_PERMISSION, ask(Command.request(29_999)).code());
        assertEquals(
                ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                asNode(Command.request(29_999)).code());
    }

    @Test
    void usersChange_isMadeOnlyIfABrokerApproves() {
        asNode(claim(0, "L", broker.ports().get(0)));

        assertEquals(ResponseCode.NO_PERMISSION, ask(put()).code());
        assertEquals(
                "the broker's verdict",
                ask(RequestSignature.sign(put(), "root", "guessed")).remark());
        assertFalse(isPut());

        assertEquals(
                ResponseCode.SUCCESS,
                ask(RequestSignature.sign(put(), "root", "first")).code());
        assertTrue(isPut());
    }

    @Test
    void whenTheLeaderCannotTell_aFollowerIsAsked() {
        // The NameServer itself stands in for a leader that does not know the question.
        asNode(claim(0, "L", server.port()));
        Command unverified = ask(RequestSignature.sign(put(), "root", "first"));
        assertTrue(String.valueOf(unverified.remark()).contains("no broker verified the user"), unverified.toString());
        assertFalse(isPut());

        asNode(claim(1, "F", broker.ports().get(0)));

        assertEquals(
                ResponseCode.SUCCESS,
                ask(RequestSignature.sign(put(), "root", "first")).code());
    }

    @Test
    void withoutBrokers_onlyTheNodeCredentialsWork() {
        Command refusal = ask(RequestSignature.sign(put(), "root", "first"));

        assertTrue(String.valueOf(refusal.remark()).contains("no broker is registered"), refusal.toString());
        assertFalse(isPut());
        assertEquals(ResponseCode.SUCCESS, asNode(put()).code());
    }

    @Test
    void secret_isInNoAnswer_warningOrError() throws IOException {
        ConfigFile file = load("innerClientAuthenticationCredentials=" + CREDENTIALS);
        Exception broken = assertThrows(
                IllegalArgumentException.class,
                () -> load("innerClientAuthenticationCredentials=" + CREDENTIALS.replace("}", "")));

        String shown = text(ask(Command.request(RequestCode.GET_NAMESRV_CONFIG))) + file + broken;

        assertTrue(shown.contains("authenticationEnabled=true"), shown);
        assertFalse(shown.contains("hid"), shown);
    }

    @Test
    void authenticationWithoutCredentials_doesNotStart() throws IOException {
        NameServerConfig config = load("authorizationEnabled=true").config();

        Exception refusal = assertThrows(IllegalArgumentException.class, () -> NameServer.start(config));

        assertTrue(String.valueOf(refusal.getMessage()).contains("needs innerClientAuthenticationCredentials"));
    }
}
