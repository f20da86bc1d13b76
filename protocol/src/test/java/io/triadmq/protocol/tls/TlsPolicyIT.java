package io.triadmq.protocol.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.transport.ConnectionListener;
import io.triadmq.protocol.transport.NettyRpcServer;
import io.triadmq.protocol.transport.RpcServer;
import io.triadmq.protocol.transport.RpcServerConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a server accepts from a client that uses the JDK's sockets. */
@Tag("system")
final class TlsPolicyIT {
    private static final String REFUSED = "refused";
    private static final Path JDK = Path.of(System.getProperty("java.home"), "bin");

    @TempDir
    Path directory;

    private static RpcServer serve(Properties system) throws IOException {
        return NettyRpcServer.start(
                RpcServerConfig.of("127.0.0.1", List.of(0)),
                ServerEngines.load(
                        TlsSettings.read(Map.of(), "", system, warning -> {}).server()),
                (connection, request, to) -> to.respond(Command.response(request, 0)),
                ConnectionListener.NONE);
    }

    private static SSLContext client(KeyManager... keys) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys, new TrustManager[] {PeerTrust.ofAnyone()}, null);
        return context;
    }

    /** Sends a request, and returns the cipher suite if it is answered. */
    private static String call(SSLContext client, int port, String protocol) {
        try (SSLSocket socket = (SSLSocket) client.getSocketFactory().createSocket("127.0.0.1", port)) {
            socket.setSoTimeout(30_000);
            socket.setEnabledProtocols(new String[] {protocol});
            byte[] header = "{\"code\":1,\"opaque\":1,\"flag\":0}".getBytes(StandardCharsets.UTF_8);
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(8 + header.length)
                            .putInt(4 + header.length)
                            .putInt(header.length)
                            .put(header)
                            .array());
            return socket.getInputStream().read() < 0
                    ? REFUSED
                    : socket.getSession().getCipherSuite();
        } catch (IOException e) {
            return REFUSED;
        }
    }

    @ParameterizedTest
    @CsvSource({
        "tls.protocols, TLSv1.3, refused, TLS_.*",
        "tls.protocols, 'TLSv1.1,TLSv1.2', TLS_.*, refused",
        "tls.ciphers, TLS_CHACHA20_POLY1305_SHA256, refused, TLS_CHACHA20_POLY1305_SHA256",
        "tls.ciphers, 'TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256', .*AES_128_GCM_SHA256, refused"
    })
    void protocolsAndCiphers_areObeyed(String key, String value, String withTls12, String withTls13) throws Exception {
        Properties system = new Properties();
        system.setProperty(key, value);
        try (RpcServer server = serve(system)) {
            String both = call(client(), server.ports().get(0), "TLSv1.2") + " "
                    + call(client(), server.ports().get(0), "TLSv1.3");
            assertTrue(both.matches(withTls12 + " " + withTls13), both);
        }
    }

    /** Serves until its standard input ends. */
    public static void main(String[] unused) throws Exception {
        try (RpcServer server = serve(new Properties())) {
            System.out.println("port " + server.ports().get(0));
            System.in.readAllBytes();
        }
    }

    @Test
    void protocolThatTheJdkDisables_isRefused() throws Exception {
        Path policy = Files.writeString(
                directory.resolve("security"), "jdk.tls.disabledAlgorithms=SSLv3, TLSv1, TLSv1.1, TLSv1.2");
        Process server = new ProcessBuilder(
                        JDK.resolve("java").toString(),
                        "-Djava.security.properties=" + policy,
                        "-cp",
                        System.getProperty("java.class.path"),
                        getClass().getName())
                .redirectErrorStream(true)
                .start();
        try {
            int port = Integer.parseInt(server.inputReader()
                    .lines()
                    .filter(line -> line.startsWith("port "))
                    .findFirst()
                    .orElseThrow()
                    .substring(5));
            assertEquals(REFUSED, call(client(), port, "TLSv1.2"));
            assertTrue(call(client(), port, "TLSv1.3").startsWith("TLS_"));
        } finally {
            server.destroyForcibly().waitFor();
        }
    }

    /** Prints which implementation a server gets. */
    static final class PrintEngine {
        static void main() throws IOException {
            boolean boringSsl = ServerEngines.testMode().selector(false).boringSsl() != null;
            System.out.println(boringSsl ? "engine BoringSSL" : "engine JDK");
        }
    }

    @ParameterizedTest
    @EnabledOnOs(OS.LINUX)
    @CsvSource(delimiter = '|', textBlock = """
            rsa_pkcs1_sha1 usage HandshakeSignature | other=1                                             | BoringSSL
            TLSv1.2, secp224r1, x448                | other=1                                             | BoringSSL
            EC keySize < 384                        | other=1                                             | JDK
            x25519                                  | other=1                                             | JDK
            rsa_pkcs1_sha256                        | other=1                                             | JDK
            RSASSA-PSS                              | other=1                                             | JDK
            SSLv3                                   | jdk.tls.namedGroups=secp384r1                       | JDK
            SSLv3                                   | jdk.tls.server.SignatureSchemes=rsa_pss_rsae_sha256 | JDK
            """)
    void boringSsl_servesOnlyIfTheJdkAllowsAllItsAlgorithms(String disabled, String property, String engine)
            throws Exception {
        Path policy = Files.writeString(directory.resolve("security"), "jdk.tls.disabledAlgorithms=" + disabled);
        Process jvm = new ProcessBuilder(
                        JDK.resolve("java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.security.properties=" + policy,
                        "-D" + property,
                        "-cp",
                        System.getProperty("java.class.path"),
                        PrintEngine.class.getName())
                .redirectErrorStream(true)
                .start();

        String output = jvm.inputReader().readAllAsString();

        assertTrue(output.contains("engine " + engine), output);
    }

    /** The cipher suite of TLS 1.3 makes the server use the JDK. */
    @Test
    void expiredClientCertificate_cannotResumeItsSession() throws Exception {
        Path store = directory.resolve("client.p12");
        String options = "-genkeypair -alias c -keyalg EC -dname CN=c -startdate -1d+15S -validity 1 -storepass secret";
        List<String> keytool = new ArrayList<>(List.of(JDK.resolve("keytool").toString()));
        keytool.addAll(List.of(options.split(" ")));
        keytool.addAll(List.of("-keystore", store.toString()));
        assertEquals(0, new ProcessBuilder(keytool).start().waitFor());
        KeyStore keys = KeyStore.getInstance(store.toFile(), "secret".toCharArray());
        X509Certificate certificate = (X509Certificate) keys.getCertificate("c");
        KeyManagerFactory own = KeyManagerFactory.getInstance("SunX509");
        own.init(keys, "secret".toCharArray());
        Path trusted = Files.writeString(
                directory.resolve("client.crt"),
                "-----BEGIN CERTIFICATE-----\n" + Base64.getMimeEncoder().encodeToString(certificate.getEncoded())
                        + "\n-----END CERTIFICATE-----\n");
        Properties system = new Properties();
        system.setProperty("tls.server.need.client.auth", "require");
        system.setProperty("tls.server.trustCertPath", trusted.toString());
        Properties onJdk = (Properties) system.clone();
        onJdk.setProperty("tls.ciphers", "TLS_AES_128_GCM_SHA256");
        SSLContext first = client(own.getKeyManagers());
        SSLContext second = client(own.getKeyManagers());
        try (RpcServer boringSsl = serve(system);
                RpcServer jdk = serve(onJdk)) {
            Supplier<List<String>> calls = () -> List.of(
                    call(first, boringSsl.ports().get(0), "TLSv1.2"),
                    call(second, jdk.ports().get(0), "TLSv1.3"));
            List<String> valid = calls.get();
            long left = certificate.getNotAfter().toInstant().toEpochMilli() - System.currentTimeMillis();
            assertTrue(left <= 0 || !valid.contains(REFUSED), valid::toString);
            Thread.sleep(Math.max(0, left) + 1_000);

            assertEquals(List.of(REFUSED, REFUSED), calls.get());
        }
    }
}
