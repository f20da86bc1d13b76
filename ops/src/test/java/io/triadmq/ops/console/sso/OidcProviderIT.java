package io.triadmq.ops.console.sso;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jwt.SignedJWT;
import io.triadmq.ops.console.web.Problem;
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
import java.util.Map;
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
        provider.signsIn("ann", "group".repeat(300));
        assertTrue(identify(USUAL).signOutLink().contains("id_token_hint="));
        provider.signsIn("ann", "group".repeat(1_300));
        assertFalse(identify(USUAL).signOutLink().contains("id_token_hint="));

        provider.signsIn("ann", "group".repeat(300));
        provider.tokens = claims -> FakeProvider.signed(claims.claim("tid", "an Entra tenant"), provider.key);
        assertEquals(
                provider.issuer()
                        + "/logout?client_id=console&post_logout_redirect_uri=https%3A%2F%2Flocalhost%2Fsign-in",
                identify(USUAL).signOutLink());
    }

    @Test
    void nameThatTheTokenLacks_comesFromUserInfo_andBringsNoGroups() throws Exception {
        provider.tokens = claims -> FakeProvider.signed(claims.claim("preferred_username", null), provider.key);
        provider.userInfo.putAll(Map.of("sub", "id-ann", "preferred_username", "ann", "groups", List.of("/platform")));
        assertEquals(
                new Person("id-ann", "ann", List.of("/orders")), identify(USUAL).person());

        provider.userInfo.put("sub", "id-bob");
        assertEquals(
                new Person("id-ann", "id-ann", List.of("/orders")),
                identify(USUAL).person());
    }

    @Test
    void hostedDomain_mustBeInTheToken() throws Exception {
        String settings = USUAL + "\nhostedDomain: shop.example";
        provider.userInfo.putAll(Map.of("sub", "id-ann", "hd", "shop.example"));
        assertThrows(Problem.class, () -> signIn(settings));
        provider.tokens = claims -> FakeProvider.signed(claims.claim("hd", "other.example"), provider.key);
        assertThrows(Problem.class, () -> signIn(settings));
        provider.tokens = claims -> FakeProvider.signed(claims.claim("hd", "shop.example"), provider.key);
        assertEquals("ann", signIn(settings));
    }

    @Test
    void providerWithoutASigningKey_isToldToGetOne() {
        provider.metadata.put("jwks_uri", provider.issuer() + OidcProvider.DISCOVERY_PATH); // an object without keys
        provider.tokens = claims -> {
            SignedJWT token = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), claims.build());
            token.sign(new MACSigner(new byte[32]));
            return token;
        };
        String message = assertThrows(Problem.class, () -> signIn(USUAL)).getMessage();
        assertTrue(message.contains("Signing Key"), message);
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
