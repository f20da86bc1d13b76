package io.triadmq.raftlog.jraft.transport;

import static io.triadmq.raftlog.PeerSecurity.Mode.DISABLED;
import static io.triadmq.raftlog.PeerSecurity.Mode.ENFORCING;
import static io.triadmq.raftlog.PeerSecurity.Mode.PERMISSIVE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.util.Endpoint;
import io.triadmq.raftlog.PeerCredentials;
import io.triadmq.raftlog.PeerSecurity;
import io.triadmq.raftlog.PeerSecurity.Mode;
import io.triadmq.testing.TestPorts;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MutualTlsTest {
    private static final String PASSWORD = "only-a-test";

    private static KeyStore nodeKey;
    private static KeyStore clientKey;
    private static SSLContext node;

    private final Wire wire = new Wire();

    @BeforeAll
    static void makeKeys(@TempDir Path directory) throws Exception {
        nodeKey = selfSigned(directory.resolve("node.p12"));
        clientKey = selfSigned(directory.resolve("client.p12"));
        node = context(nodeKey, nodeKey);
    }

    @AfterEach
    void close() throws Exception {
        wire.close();
    }

    /** Both certificates have the same subject, and it is no host of the test. */
    private static KeyStore selfSigned(Path file) throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-genkeypair", "-keyalg", "EC", "-dname", "CN=elsewhere"));
        command.addAll(List.of("-storepass", PASSWORD, "-keystore", file.toString()));
        Process keytool = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        assertEquals(0, keytool.waitFor());
        return KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
    }

    private static SSLContext context(@Nullable KeyStore own, KeyStore trusted) throws Exception {
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(own, PASSWORD.toCharArray());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    private static PeerSecurity security(Mode mode, SSLContext context) {
        return new PeerSecurity(mode, () -> context, PeerCredentials.NONE);
    }

    /** Whether a new client's entries are answered. If not, the server must not have processed them either. */
    private boolean reaches(PeerSecurity caller, PeerServer server) throws Exception {
        wire.received.clear();
        try (PeerClient client = wire.client(caller)) {
            assertEquals(
                    700_000,
                    Wire.ask(client, Wire.addressOf(server), Wire.entries(1, 700_000))
                            .getLastLogIndex());
            return true;
        } catch (ExecutionException e) {
            assertEquals(RemotingException.class, e.getCause().getClass());
            assertEquals(List.of(), wire.received);
            return false;
        }
    }

    @Test
    void neighbouringModes_workTogether_andDisabledAndEnforcingDoNot() throws Exception {
        for (Mode called : Mode.values()) {
            PeerServer server = wire.server(security(called, node));
            for (Mode caller : Mode.values()) {
                boolean neighbours = Math.abs(called.compareTo(caller)) < ENFORCING.compareTo(DISABLED);

                assertEquals(neighbours, reaches(security(caller, node), server), caller + " calls " + called);
            }
        }
    }

    @Test
    void permissiveNode_triesTlsFirst() throws Exception {
        ServerSocket port = wire.closing(TestPorts.bindOwnPort());
        Endpoint address = new Endpoint(port.getInetAddress().getHostAddress(), port.getLocalPort());

        var unused = wire.client(security(PERMISSIVE, node)).connect(address);

        assertEquals(
                PeerTls.HANDSHAKE_RECORD,
                wire.closing(port.accept()).getInputStream().read());
    }

    @Test
    void callerWithoutANodeCertificate_isRefused() throws Exception {
        PeerServer server = wire.server(security(ENFORCING, node));

        assertFalse(reaches(security(ENFORCING, context(null, nodeKey)), server), "no certificate");
        assertFalse(reaches(security(ENFORCING, context(clientKey, nodeKey)), server), "a client's certificate");
        assertFalse(reaches(security(PERMISSIVE, context(clientKey, nodeKey)), server), "nor by falling back");
    }

    @Test
    void serverWithoutANodeCertificate_getsNoEntries() throws Exception {
        PeerServer server = wire.server(security(PERMISSIVE, context(clientKey, nodeKey)));

        assertFalse(reaches(security(ENFORCING, node), server));
    }

    @Test
    void wrongCertificate_cutsNoNodeOffWhileBothArePermissive() throws Exception {
        PeerServer server = wire.server(security(PERMISSIVE, node));

        assertTrue(reaches(security(PERMISSIVE, context(clientKey, nodeKey)), server));
    }

    @Test
    void newContext_appliesToTheNextConnection() throws Exception {
        AtomicReference<SSLContext> current = new AtomicReference<>(node);
        PeerServer server = wire.server(new PeerSecurity(ENFORCING, current::get, PeerCredentials.NONE));
        SSLContext renewed = context(clientKey, clientKey);
        assertFalse(reaches(security(ENFORCING, renewed), server));

        current.set(renewed);

        assertTrue(reaches(security(ENFORCING, renewed), server));
        assertFalse(reaches(security(ENFORCING, node), server));
    }
}
