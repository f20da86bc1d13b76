package io.triadmq.ops.cli.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.Broker;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.fixture.TestNameServer;
import io.triadmq.client.Message;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.StartPosition;
import io.triadmq.client.Tls;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.nameserver.NameServer;
import io.triadmq.nameserver.NameServerConfig;
import io.triadmq.ops.cli.MonitoredGroup;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.ops.console.Console;
import io.triadmq.ops.console.ConsoleConfig;
import io.triadmq.ops.doctor.CertificateCheck;
import io.triadmq.ops.doctor.Finding;
import io.triadmq.ops.doctor.Verdict;
import io.triadmq.ops.security.CertificateAuthority;
import io.triadmq.ops.security.CertificateSpec;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.tls.PemFiles;
import io.triadmq.protocol.tls.ReloadingSslContext;
import io.triadmq.protocol.tls.ServerTls;
import io.triadmq.protocol.tls.TlsFiles;
import io.triadmq.protocol.tls.TlsPolicy;
import io.triadmq.protocol.tls.TlsSettings;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.testing.TestPorts;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A NameServer and a broker that accept only TLS with a client certificate. */
final class ClientTlsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Waiter WAIT = Waiter.within(TIMEOUT).everyMillis(50);
    private static final Duration YEAR = Duration.ofDays(365);
    private static final CertificateSpec SERVER = new CertificateSpec("server", List.of("127.0.0.1"), true);
    private static final CertificateAuthority CA = CertificateAuthority.create("Test CA");
    private static final CertificateAuthority OTHER_CA = CertificateAuthority.create("Other CA");

    @TempDir
    static Path directory;

    private static Path ca;
    private static Path brokerCertificate;
    private static Tls client;
    private static NameServer nameServer;
    private static Broker broker;

    @BeforeAll
    static void start() throws IOException {
        ca = write("ca.crt", CA.pem());
        Path own = write("client.pem", CA.issue(CertificateSpec.ofClient("client"), YEAR));
        client = Tls.trusting(ca).withCertificate(own, own);
        nameServer = nameServer(CA.issue(SERVER, YEAR));
        brokerCertificate = write("broker.pem", CA.issue(SERVER, YEAR));
        Map<String, String> settings = new HashMap<>(Map.of(
                "tls.server.mode", "enforcing",
                "tls.server.certPath", brokerCertificate.toString(),
                "tls.server.trustCertPath", ca.toString(),
                "tls.server.need.client.auth", "require",
                "useTLS", "true",
                "tls.client.certPath", own.toString(),
                "tls.client.trustCertPath", ca.toString()));
        settings.putAll(Map.of(
                "bindAddress", "127.0.0.1",
                "listenPort", "0",
                "raftPort", Integer.toString(TestPorts.freePort()),
                "namesrvAddr", address(nameServer),
                "metricsExporterType", "PROM",
                "metricsPromExporterPort", "0",
                "mappedFileSizeCommitLog", "1048576"));
        broker = Broker.start(BrokerConfig.of(settings, directory), cause -> {});
    }

    @AfterAll
    static void stop() {
        broker.close();
        nameServer.close();
    }

    private static Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private static NameServer nameServer(String certificate) throws IOException {
        Path file = Files.writeString(Files.createTempFile(directory, "namesrv", ".pem"), certificate);
        ServerTls tls = new ServerTls(
                ServerTls.Mode.ENFORCING,
                new TlsFiles(file, null, null, ca),
                ServerTls.ClientAuth.REQUIRE,
                true,
                TlsPolicy.DEFAULT,
                Set.of());
        return NameServer.start(
                new NameServerConfig("127.0.0.1", 0, TestNameServer.NODE_SILENCE_MILLIS), new TlsSettings(tls, null));
    }

    private static String address(NameServer server) {
        return "127.0.0.1:" + server.port();
    }

    private static void assertRefused(String cause, String nameServers, Tls tls) {
        try (Admin admin = new Admin(nameServers, TIMEOUT, null, tls)) {
            String message =
                    assertThrows(RequestFailedException.class, admin::groups).getMessage();
            assertTrue(message.contains(cause), message);
        }
    }

    private static Certificate presentedAt(int port) throws IOException {
        try (SSLSocket socket =
                (SSLSocket) client.load().context().get().getSocketFactory().createSocket("127.0.0.1", port)) {
            return socket.getSession().getPeerCertificates()[0];
        }
    }

    private static List<String> conditions() {
        return broker.status().conditions().stream().map(NodeCondition::kind).toList();
    }

    private static String metrics() throws Exception {
        return MonitoredGroup.get("127.0.0.1:" + broker.metricsPort(), "/metrics")
                .body();
    }

    @Test
    void producerAndConsumer_workWithTheBuilderOption() throws Exception {
        try (Admin admin = new Admin(address(nameServer), TIMEOUT, null, client)) {
            WAIT.until(() -> admin.route("TBW102").isPresent());
        }
        try (Producer producer = Producer.builder("shop")
                        .nameServers(address(nameServer))
                        .tls(client)
                        .sendTimeout(TIMEOUT)
                        .build();
                PullConsumer consumer = PullConsumer.builder("billing")
                        .nameServers(address(nameServer))
                        .tls(client)
                        .startPosition(StartPosition.first())
                        .build()) {
            consumer.assign(
                    List.of(producer.send(new Message("Orders", new byte[77])).messageQueue()));

            assertEquals(77, consumer.poll(TIMEOUT).get(0).body().length);
        }
    }

    @Test
    void eachUsualMistake_getsOneErrorThatNamesIt() throws IOException {
        String address = address(nameServer);
        Path foreign = write("foreign.pem", OTHER_CA.issue(CertificateSpec.ofClient("client"), YEAR));
        Instant lastYear = Instant.now().minus(YEAR);
        Path old = write("old.pem", CA.issue(CertificateSpec.ofClient("client"), lastYear, Duration.ofDays(1)));

        assertRefused("accepts only TLS", address, Tls.off());
        assertRefused("unknown CA", address, Tls.trusting(write("other.crt", OTHER_CA.pem())));
        assertRefused(
                "not valid for the host name localhost; it names [127.0.0.1]",
                "localhost:" + nameServer.port(),
                client);
        assertRefused("requires a client certificate", address, Tls.trusting(ca));
        assertRefused("refused the client certificate", address, client.withCertificate(foreign, foreign));
        assertRefused("refused the client certificate", address, client.withCertificate(old, old));
        try (NameServer expired = nameServer(CA.issue(SERVER, lastYear, Duration.ofDays(1)));
                NameServer impostor =
                        nameServer(CA.issue(new CertificateSpec("client", SERVER.hosts(), false), YEAR))) {
            assertRefused("'CN=server' expired at", address(expired), client);
            assertRefused("key usage", address(impostor), client.withoutHostNameCheck());
        }
        try (Admin anyName =
                new Admin("localhost:" + nameServer.port(), TIMEOUT, null, client.withoutHostNameCheck())) {
            anyName.groups();
        }
    }

    @Test
    void sendWithoutTls_isRefusedAndNotUnknown() {
        try (Producer producer = Producer.builder("shop")
                .nameServers(address(nameServer))
                .tls(Tls.off())
                .sendTimeout(Duration.ofSeconds(2))
                .build()) {
            String message = assertThrows(
                            SendRefusedException.class, () -> producer.send(new Message("Orders", new byte[1])))
                    .getMessage();
            assertTrue(message.contains("accepts only TLS"), message);
        }
    }

    @Test
    void changedCertificate_isUsedWithoutARestart_andABrokenOneIsReported() throws Exception {
        Command status = Command.request(TriadCode.NODE_STATUS);
        try (RpcClient open = RpcClients.create(null, client)) {
            open.invoke(broker.clientAddress(), status.copy(), TIMEOUT).get();
            String renewed = CA.issue(SERVER, Duration.ofDays(3));
            Files.writeString(brokerCertificate, renewed);
            Certificate expected = PemFiles.certificates(brokerCertificate).get(0);
            WAIT.until(() -> presentedAt(broker.port()).equals(expected));

            Files.writeString(brokerCertificate, renewed.substring(0, renewed.length() - 60));
            WAIT.until(() -> presentedAt(broker.port()).equals(expected)
                    && conditions().containsAll(List.of("certificate-expiry", "certificate-not-reloaded")));

            assertTrue(metrics().contains("triad_tls_reload_failed{use=\"server\"} 1"), metrics());
            assertTrue(metrics().contains("triad_tls_certificate_expiry_timestamp_seconds{use=\"server\"}"));
            assertTrue(open.isConnected(broker.clientAddress()));
            assertEquals(
                    0,
                    open.invoke(broker.clientAddress(), status.copy(), TIMEOUT)
                            .get()
                            .code());
        }
    }

    @Test
    void expiredReplacement_doesNotDisplaceAValidCertificate() throws IOException {
        Path file = write("replaced.pem", CA.issue(SERVER, YEAR));
        ReloadingSslContext context = ReloadingSslContext.load(new TlsFiles(file, null, null, ca));

        Files.writeString(file, CA.issue(SERVER, Instant.now().minus(YEAR), Duration.ofDays(1)));
        context.reload();
        assertTrue(context.certificate().orElseThrow().reloadFailure().contains("expired at"));
        assertTrue(context.certificate().orElseThrow().expiry().isAfter(Instant.now()));

        Files.writeString(file, CA.issue(SERVER, YEAR));
        context.reload();
        assertEquals(null, context.certificate().orElseThrow().reloadFailure());
    }

    @Test
    void doctor_warnsBeforeCertificatesExpire() {
        List<String> nameServers = List.of(address(nameServer));
        Map.of(0, Verdict.OK, 360, Verdict.WARN, 370, Verdict.FAIL).forEach((days, verdict) -> {
            List<Finding> findings = CertificateCheck.ofCluster(
                    client, nameServers, Instant.now().plus(Duration.ofDays(days)));
            assertEquals(
                    List.of(verdict, verdict),
                    findings.stream().map(Finding::verdict).toList(),
                    findings::toString);
        });
    }

    @Test
    void console_servesHttpsWithASecureCookie_andFollowsItsCertificateFile() throws Exception {
        Path file = write("console.pem", CA.issue(SERVER, YEAR));
        ReloadingSslContext https = ReloadingSslContext.load(new TlsFiles(file, null, null, null));
        try (Console console = Console.start(new ConsoleConfig("127.0.0.1", 0, null, address(nameServer)), https)) {
            URI link = console.signInLink().orElseThrow();
            HttpResponse<Void> answer = HttpClient.newBuilder()
                    .sslContext(client.load().context().get())
                    .build()
                    .send(HttpRequest.newBuilder(link).build(), HttpResponse.BodyHandlers.discarding());
            assertEquals("https", link.getScheme());
            assertTrue(answer.headers().firstValue("Set-Cookie").orElseThrow().endsWith("; Secure"));

            Certificate before = presentedAt(link.getPort());
            Files.writeString(file, CA.issue(SERVER, YEAR));
            https.reload();
            assertFalse(presentedAt(link.getPort()).equals(before));
        }
    }
}
