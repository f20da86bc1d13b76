package io.triadmq.ops.console.sso;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.oauth2.sdk.pkce.CodeChallenge;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.util.MultivaluedMapUtils;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;

/**
 * An OpenID provider on the loopback address that signs one person in without a form. It checks the client secret and PKCE.
 * Unlike a real provider, it accepts a code twice.
 */
public final class FakeProvider implements AutoCloseable {
    /** Turns correct claims into the ID token. */
    public interface TokenFactory {
        JWT create(JWTClaimsSet.Builder claims) throws JOSEException;
    }

    public final Map<String, Object> metadata = new ConcurrentHashMap<>();
    public final Map<String, Object> userInfo = new ConcurrentHashMap<>();
    public final AtomicInteger frozenCalls = new AtomicInteger();
    public volatile ECKey key = newKey("first");
    public volatile TokenFactory tokens = claims -> signed(claims, key);
    /** Null for a public client. */
    public volatile String clientSecret = "client-secret";
    /** Whether a response stops after its headers. */
    public volatile boolean frozen;

    private final HttpServer server;
    private final Map<String, Map<String, String>> requestsByCode = new ConcurrentHashMap<>();
    private volatile String name = "ann";
    private volatile List<String> groups = List.of("/orders");

    /** @param tls null for plain HTTP */
    public FakeProvider(SSLContext tls) throws IOException, JOSEException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        server = tls == null ? HttpServer.create(address, 0) : HttpsServer.create(address, 0);
        if (server instanceof HttpsServer https) {
            https.setHttpsConfigurator(new HttpsConfigurator(tls));
        }
        metadata.putAll(Map.of(
                "issuer", issuer(),
                "authorization_endpoint", issuer() + "/authorize",
                "token_endpoint", issuer() + "/token",
                "jwks_uri", issuer() + "/keys",
                "userinfo_endpoint", issuer() + "/userinfo",
                "end_session_endpoint", issuer() + "/logout",
                "subject_types_supported", List.of("public")));
        server.createContext(OidcProvider.DISCOVERY_PATH, exchange -> json(exchange, 200, metadata));
        server.createContext("/keys", exchange -> json(exchange, 200, new JWKSet(key).toJSONObject()));
        server.createContext("/authorize", this::authorize);
        server.createContext("/token", this::token);
        server.createContext("/userinfo", exchange -> {
            boolean known = "Bearer access".equals(exchange.getRequestHeaders().getFirst("Authorization"));
            json(exchange, known ? 200 : 401, userInfo);
        });
        server.start();
    }

    public String issuer() {
        return (server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:"
                + server.getAddress().getPort();
    }

    public void signsIn(String person, String... personsGroups) {
        name = person;
        groups = List.of(personsGroups);
    }

    public static ECKey newKey(String id) throws JOSEException {
        return new ECKeyGenerator(Curve.P_256).keyID(id).generate();
    }

    public static JWT signed(JWTClaimsSet.Builder claims, ECKey key) throws JOSEException {
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build(), claims.build());
        token.sign(new ECDSASigner(key));
        return token;
    }

    /** Issues a code for the query of an authentication request. */
    String codeFor(String query) {
        String code = UUID.randomUUID().toString();
        requestsByCode.put(code, fields(query));
        return code;
    }

    private void authorize(HttpExchange exchange) throws IOException {
        try (exchange) {
            String code = codeFor(exchange.getRequestURI().getRawQuery());
            Map<String, String> asked = requestsByCode.get(code);
            exchange.getResponseHeaders()
                    .set("Location", asked.get("redirect_uri") + "?code=" + code + "&state=" + asked.get("state"));
            exchange.sendResponseHeaders(302, -1);
        }
    }

    private void token(HttpExchange exchange) throws IOException {
        Map<String, String> form = fields(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
        Map<String, String> asked = requestsByCode.getOrDefault(form.get("code"), Map.of());
        CodeChallenge challenge =
                CodeChallenge.compute(CodeChallengeMethod.S256, new CodeVerifier(form.get("code_verifier")));
        if (!isConsole(exchange, form)) {
            json(exchange, 401, Map.of("error", "invalid_client", "error_description", "the secret has expired"));
        } else if (!challenge.getValue().equals(asked.get("code_challenge"))) {
            json(exchange, 400, Map.of("error", "invalid_grant"));
        } else {
            json(
                    exchange,
                    200,
                    Map.of("token_type", "Bearer", "access_token", "access", "id_token", idToken(asked.get("nonce"))));
        }
    }

    private boolean isConsole(HttpExchange exchange, Map<String, String> form) {
        if (clientSecret == null) {
            return "console".equals(form.get("client_id"));
        }
        if (List.of("client_secret_post").equals(metadata.get("token_endpoint_auth_methods_supported"))) {
            return clientSecret.equals(form.get("client_secret"));
        }
        String basic = "Basic " + Base64.getEncoder().encodeToString(("console:" + clientSecret).getBytes(UTF_8));
        return basic.equals(exchange.getRequestHeaders().getFirst("Authorization"));
    }

    private String idToken(String nonce) throws IOException {
        long now = Instant.now().getEpochSecond();
        JWTClaimsSet.Builder claims = new JWTClaimsSet.Builder()
                .issuer(issuer())
                .audience("console")
                .subject("id-" + name)
                .claim("iat", now)
                .claim("exp", now + 300)
                .claim("nonce", nonce)
                .claim("preferred_username", name)
                .claim("groups", groups);
        try {
            return tokens.create(claims).serialize();
        } catch (JOSEException e) {
            throw new IOException(e);
        }
    }

    private static Map<String, String> fields(String query) {
        return MultivaluedMapUtils.toSingleValuedMap(URLUtils.parseParameters(query));
    }

    private void json(HttpExchange exchange, int status, Map<String, ?> value) throws IOException {
        byte[] body = JSONObjectUtils.toJSONString(value).getBytes(UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(status, body.length);
        if (frozen) {
            frozenCalls.incrementAndGet();
            return;
        }
        try (exchange) {
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
