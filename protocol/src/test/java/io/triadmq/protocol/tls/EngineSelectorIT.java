package io.triadmq.protocol.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.handler.ssl.OpenSsl;
import io.netty.util.ReferenceCountUtil;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.tls.ServerTls.ClientAuth;
import io.triadmq.protocol.transport.ConnectionListener;
import io.triadmq.protocol.transport.NettyRpcClient;
import io.triadmq.protocol.transport.NettyRpcServer;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.protocol.transport.RpcServer;
import io.triadmq.protocol.transport.RpcServerConfig;
import java.io.IOException;
import java.lang.ref.PhantomReference;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Mutual TLS with each key type, under a P-256 CA. */
@Tag("system")
final class EngineSelectorIT {
    private static final String HOST = "127.0.0.1";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final RequestHandler OK = (connection, request, to) -> to.respond(Command.response(request, 0));

    @TempDir
    static Path directory;

    private ServerEngines engines;
    private RpcServer server;

    @BeforeAll
    static void makeCertificates() throws Exception {
        assumeTrue(System.getProperty("os.name").equals("Linux"), "BoringSSL is bundled only for Linux");
        OpenSsl.ensureAvailability();
        String ec = "ec -pkeyopt ec_paramgen_curve:P-";
        OpenSslTool.run(directory, "req -x509 -nodes -newkey " + ec + "256 -subj /CN=ca -keyout ca.key -out ca.crt");
        Files.writeString(directory.resolve("ext"), "subjectAltName=IP:" + HOST + "\nbasicConstraints=CA:TRUE");
        for (String bits : List.of("256", "384", "521")) {
            issue("p" + bits, ec + bits, "ca");
        }
        issue("rsa", "rsa:2048", "ca");
        issue("ed25519", "ed25519", "ca");
        issue("ed448", "ed448", "ca");
        issue("belowEd", ec + "256", "ed25519");
    }

    private static void issue(String name, String key, String issuer) throws Exception {
        OpenSslTool.run(directory, "req -nodes -newkey %s -subj /CN=%s -keyout %2$s.key -out csr".formatted(key, name));
        OpenSslTool.run(
                directory,
                "x509 -req -in csr -extfile ext -CA %s.crt -CAkey %1$s.key -set_serial 2 -out %2$s.crt"
                        .formatted(issuer, name));
        Files.write(
                directory.resolve(name + ".crt"),
                Files.readAllBytes(directory.resolve(issuer + ".crt")),
                StandardOpenOption.APPEND);
    }

    private static TlsFiles files(String name) {
        return new TlsFiles(
                directory.resolve(name + ".crt"), directory.resolve(name + ".key"), null, directory.resolve("ca.crt"));
    }

    private void serve(String key) throws IOException {
        engines = ServerEngines.load(new ServerTls(
                ServerTls.Mode.ENFORCING, files(key), ClientAuth.REQUIRE, true, TlsPolicy.DEFAULT, Set.of()));
        server = NettyRpcServer.start(RpcServerConfig.of(HOST, List.of(0)), engines, OK, ConnectionListener.NONE);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private EngineSelector call(String host, TlsFiles files) throws Exception {
        ClientEngines tls = ClientEngines.load(new ClientTls(files, ClientTls.Verification.CHAIN_AND_HOST_NAME));
        try (RpcClient client = new NettyRpcClient(1, TIMEOUT, OK, RpcClient.DisconnectListener.NONE, tls)) {
            assertEquals(
                    0,
                    client.invoke(host + ":" + server.ports().get(0), Command.request(1), TIMEOUT)
                            .get()
                            .code());
        }
        return tls.selector(false);
    }

    private void assertRefused(String cause, String host, TlsFiles files) {
        String message =
                assertThrows(ExecutionException.class, () -> call(host, files)).getMessage();
        assertTrue(message.contains(cause), message);
    }

    private static boolean isNative(EngineSelector selector, String host) {
        return ReferenceCountUtil.release(selector.newEngine(host, -1));
    }

    @ParameterizedTest
    @CsvSource({
        "p256, rsa, true",
        "rsa, p384, true",
        "p384, p256, true",
        "ed25519, p521, false",
        "p521, p256, false",
        "ed25519, rsa, false",
        "ed448, p256, false",
        "belowEd, p256, false"
    })
    void firstCall_succeeds_withBoringSslWhereTheKeysAllowIt(String serverKey, String clientKey, boolean boringSsl)
            throws Exception {
        serve(serverKey);

        assertEquals(boringSsl, isNative(call(HOST, files(clientKey)), HOST));
        assertEquals(boringSsl, isNative(engines.selector(false), HOST));
    }

    @ParameterizedTest
    @ValueSource(strings = {"p521", "ed25519", "ed448", "belowEd"})
    void clientKeyThatBoringSslLacks_connectsAtOnce_besideUsualKeysOfItsHost(String key) throws Exception {
        serve("p256");
        call(HOST, files(key));
        call(HOST, files("rsa"));
        call(HOST, files(key));
        assertTrue(isNative(engines.selector(false), HOST));
    }

    @Test
    void clientHello_tellsBoringSslFromTheJdk_andInDoubtChoosesTheJdk() throws Exception {
        serve("p256");
        EngineSelector client = call(HOST, files("p256"));
        ByteBuffer usual = hello(client.newEngine(HOST, -1));
        assertFalse(ClientHello.mayNeedJdk(usual));
        assertTrue(ClientHello.mayNeedJdk(hello(client.jdkEngine(null, -1))));
        for (int length = 0; length < 60; length++) {
            assertTrue(ClientHello.mayNeedJdk(usual.slice(0, length)));
        }
    }

    private static ByteBuffer hello(SSLEngine engine) throws IOException {
        ByteBuffer record = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), record);
        ReferenceCountUtil.release(engine);
        return record.flip();
    }

    @ParameterizedTest
    @ValueSource(strings = {"p256", "ed25519"})
    void bothImplementations_checkHostNamesAndClientCertificates(String key) throws Exception {
        serve(key);
        OpenSslTool.run(
                directory, "req -x509 -nodes -newkey rsa:2048 -subj /CN=x -keyout foreign.key -out foreign.crt");

        assertRefused("not valid for the host name localhost", "localhost", files(key));
        assertRefused("refused the client certificate", HOST, files("foreign"));
        assertRefused(
                "requires a client certificate",
                HOST,
                new TlsFiles(null, null, null, files(key).trusted()));
    }

    @Test
    void missingCertificate_keepsItsHostOnTheJdkOnlyUntilAUsualKeyArrives() throws Exception {
        serve("p256");
        assertRefused(
                "requires a client certificate",
                HOST,
                new TlsFiles(null, null, null, files("ca").trusted()));
        awaitJdk();

        call(HOST, files("rsa"));

        assertTrue(isNative(engines.selector(false), HOST));
    }

    /** The client may see the failure before the server has handled it. */
    private void awaitJdk() {
        assertTimeoutPreemptively(TIMEOUT, () -> {
            while (isNative(engines.selector(false), HOST) && !Thread.interrupted()) {
                Thread.onSpinWait();
            }
        });
    }

    @Test
    @Timeout(60)
    void reload_freesThePreviousNativeContext() throws Exception {
        issue("renewed", "rsa:2048", "ca");
        serve("renewed");
        call(HOST, files("p256"));
        engines.selector(false).newEngine(HOST, -1); // as for a connection that closes before its handshake
        ReferenceQueue<Object> freed = new ReferenceQueue<>();
        Reference<Object> previous =
                new PhantomReference<>(engines.selector(false).boringSsl(), freed);

        issue("renewed", "rsa:2048", "ca");
        engines.context().orElseThrow().reload();
        call(HOST, files("p256"));

        while (freed.remove(50) == null) {
            System.gc();
        }
        assertTrue(previous.refersTo(null));
    }
}
