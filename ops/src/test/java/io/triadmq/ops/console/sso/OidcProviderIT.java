package io.triadmq.ops.console.sso;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.ops.security.CertificateAuthority;
import io.triadmq.ops.security.CertificateSpec;
import io.triadmq.protocol.tls.ReloadingSslContext;
import io.triadmq.protocol.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The calls to a provider that has a certificate of a private CA. */
final class OidcProviderIT {
    private static final String USUAL = "caFile: ca.crt\nclientSecretFile: secret";

    @TempDir
    Path directory;

    private FakeProvider provider;

    @BeforeEach
    void start() throws Exception {
        Files.writeString(directory.resolve("secret"), "client-secret");
        startFor("127.0.0.1");
    }

    private void startFor(String host) throws Exception {
        CertificateAuthority ca = CertificateAuthority.create("company");
        Files.writeString(directory.resolve("ca.crt"), ca.pem());
        String pem = ca.issue(new CertificateSpec("provider", List.of(host), true), Duration.ofDays(1));
        Path certificate = Files.writeString(directory.resolve("provider.pem"), pem);
        provider = new FakeProvider(ReloadingSslContext.load(new TlsFiles(certificate, null, null, null))
                .get());
    }

    @AfterEach
    void stop() {
        provider.close();
    }

    private String signIn(String settings) throws Exception {
        return identify(settings).person().name();
    }

    private OidcProvider.Identity identify(String settings) throws Exception {
        Path file = Files.writeString(directory.resolve("sso.yaml"), settings + "\nissuer: " + provider.issuer() + """

                clientId: console
                publicUrl: https://localhost
                mappings: [{group: g, user: u, passwordFile: secret}]
                """);
        OidcProvider client = new OidcProvider(SsoFile.read(file), 1);
        SsoAttempts.Attempt attempt = new SsoAttempts(Clock.systemUTC()).begin("browser", "/");
        return client.identify(
                attempt, provider.codeFor(client.signInLink(attempt).getRawQuery()));
    }

    private void assertFails(String settings, String expected) {
        String message = assertThrows(IOException.class, () -> signIn(settings)).getMessage();
        assertTrue(message.contains(expected), message);
    }

    @Test
    void certificate_needsTheCaFileAndTheRightHost() throws Exception {
        assertEquals("ann", signIn(USUAL));
        assertFails("", "unknown CA");
        provider.close();
        startFor("other.example");
        assertFails(USUAL, "not valid for the host name");
    }

    @Test
    void client_mayPostItsSecret_orHaveNone() throws Exception {
        provider.metadata.put("token_endpoint_auth_methods_supported", List.of("client_secret_post"));
        assertEquals("ann", signIn(USUAL));
        provider.clientSecret = null;
        assertEquals("ann", signIn("caFile: ca.crt"));
    }

    @Test
    void signOutLink_leavesOutATokenThatIsTooLongForAUrl() throws Exception {
        assertTrue(identify(USUAL).signOutLink().contains("id_token_hint="));
        provider.signsIn("ann", "group".repeat(2_000));
        assertEquals(
                provider.issuer()
                        + "/logout?client_id=console&post_logout_redirect_uri=https%3A%2F%2Flocalhost%2Fsign-in",
                identify(USUAL).signOutLink());
    }

    @Test
    void badMetadata_isRefused() {
        provider.metadata.put("token_endpoint", provider.issuer().replace("https", "ftp"));
        assertFails(USUAL, "must name endpoints with https://");
        provider.metadata.put("issuer", provider.issuer() + "/");
        assertFails(USUAL, "but the provider's is " + provider.issuer() + "/");
        provider.metadata.remove("issuer");
        assertFails(USUAL, "is not the metadata");
        provider.metadata.put("padding", "x".repeat(1 << 20));
        assertFails(USUAL, "more than 1048576 bytes");
    }
}
