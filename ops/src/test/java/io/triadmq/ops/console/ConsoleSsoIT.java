package io.triadmq.ops.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.triadmq.client.Credentials;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.ops.console.signin.SingleSignOn;
import io.triadmq.ops.console.sso.FakeProvider;
import io.triadmq.ops.console.sso.SsoConfig;
import io.triadmq.ops.console.sso.SsoFile;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.testing.TestPorts;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Single sign-on with a fake provider and a real broker. */
@Tag("system")
final class ConsoleSsoIT {
    private static final Credentials ROOT = new Credentials("root", "root-secret");
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final String UNKNOWN_ATTEMPT = "began in another browser";

    private static RestartableBroker cluster;
    private static Admin admin;

    @TempDir
    Path directory;

    private final Logger logger = (Logger) LoggerFactory.getLogger(SingleSignOn.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private Duration idleTimeout = Duration.ofHours(1);
    private FakeProvider provider;
    private Console console;
    private Operator browser;

    /** A browser that the provider is about to send back. */
    private record Return(String cookie, String link) {}

    @BeforeAll
    static void startCluster(@TempDir Path store) throws Exception {
        cluster = new RestartableBroker(store, secured(/* authorization= */ "TRUE"));
        admin = new Admin(cluster.nameServers(), RestartableBroker.TIMEOUT, ROOT);
        awaitFirstUser(admin);
        admin.users().create(new UserInfo("orders", "orders-secret", null, null));
        AclInfo.Entry rule = new AclInfo.Entry("Topic:Orders*", List.of("Get", "Create"), List.of(), "Allow");
        admin.users().putRules(new AclInfo("User:orders", List.of(new AclInfo.Policy(null, List.of(rule)))));
        admin.putTopic(TopicSpec.of("Payroll", 1));
        admin.awaitRoute("Payroll", List.of("broker-a"));
    }

    private static Map<String, String> secured(String authorization) {
        return Map.of(
                "authenticationEnabled",
                "TRUE",
                "authorizationEnabled",
                authorization,
                "initAuthenticationUser",
                "{\"username\":\"root\",\"password\":\"root-secret\"}",
                "innerClientAuthenticationCredentials",
                "{\"accessKey\":\"node\",\"secretKey\":\"node-secret\"}");
    }

    private static void awaitFirstUser(Admin root) {
        Waiter.within(RestartableBroker.TIMEOUT)
                .await()
                .ignoreExceptionsInstanceOf(RequestFailedException.class)
                .untilAsserted(() -> root.users().all());
    }

    @AfterAll
    static void stopCluster() {
        admin.close();
        cluster.close();
    }

    @BeforeEach
    void start() throws Exception {
        log.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(log);
        provider = new FakeProvider(null);
        for (String name : List.of("client", "root", "orders", "temp")) {
            Files.writeString(directory.resolve(name), name + "-secret\n");
        }
        startConsole(cluster, "http://127.0.0.1");
    }

    private void startConsole(RestartableBroker brokers, String publicHost) throws IOException {
        if (console != null) {
            browser.close();
            console.close();
        }
        int port = TestPorts.freePort();
        String urls = "issuer: " + provider.issuer() + "\npublicUrl: " + publicHost + ":" + port + "\n";
        SsoConfig file = SsoFile.read(Files.writeString(directory.resolve("sso.yaml"), urls + """
                clientId: console
                clientSecretFile: client
                mappings:
                  - {group: /platform, user: root, passwordFile: root}
                  - {group: /orders, user: orders, passwordFile: orders}
                  - {group: /temp, user: temp, passwordFile: temp}
                """));
        // The file cannot hold a timeout below 1 minute.
        SsoConfig sso = new SsoConfig(
                file.issuer(),
                file.clientId(),
                file.clientSecret(),
                file.publicUrl(),
                file.tls(),
                file.scopes(),
                file.nameClaim(),
                file.groupsClaim(),
                idleTimeout,
                file.sessionLifetime(),
                file.mappings(),
                null);
        console = Console.start(
                new ConsoleConfig("127.0.0.1", port, null, brokers.nameServers(), "admin-secret", sso), null, ROOT);
        browser = new Operator(console.address());
    }

    @AfterEach
    void stop() {
        logger.detachAppender(log);
        logger.setLevel(null);
        browser.close();
        console.close();
        provider.close();
    }

    @Test
    void peopleWhoShareAUser_haveItsRights_andTheAuditTrailNamesEach() throws Exception {
        browser.open("/topics").press("sso").shows("ann (orders)").hides("Payroll");
        try (Operator bob = new Operator(console.address())) {
            provider.signsIn("bob", "/staff", "/orders");
            bob.open("/change/create-topic")
                    .press("sso")
                    .fill("name", "OrdersOfBob")
                    .reviewAndConfirm()
                    .shows("Created");
            bob.press("leave")
                    .shows("You have signed out", "Sign out there too")
                    .hides("bob (orders)");
            bob.open("/topics").shows("Sign in with single sign-on");
        }
        browser.open("/change/create-topic")
                .fill("name", "OrdersOfAnn")
                .reviewAndConfirm()
                .shows("Created");
        browser.open("/change/create-topic")
                .fill("name", "Salaries")
                .press("review")
                .shows("Topic:Salaries");
        assertEquals(200, browser.open("/").hides("Payroll").status());
        assertEquals(403, browser.open("/audit").status());

        provider.signsIn("pat", "/orders", "/platform");
        browser.open("/sign-in?next=/topics")
                .press("sso")
                .shows("pat (root)", "Payroll", "rights of /platform only", "/orders")
                .hides("Salaries");
        browser.open("/audit?user=ann&action=topic")
                .shows("orders for ann@127.0.0.1|sub:id-ann", "OrdersOfAnn")
                .hides("OrdersOfBob");
        browser.open("/audit?object=OrdersOfBob").shows("orders for bob@127.0.0.1|sub:id-bob");
    }

    @Test
    void personWithoutAMapping_getsNothing() throws Exception {
        provider.signsIn("admin", "/sales", "root");
        assertRefused(signIn(), "admin is in no group");
        browser.signIn("root", "root-secret")
                .openUntil("/audit?action=reported", "sub:id-admin")
                .shows("denied");
    }

    @Test
    void groupsThatTheTokenLacks_comeFromUserInfo_ofTheSamePerson() throws Exception {
        provider.userInfo.putAll(Map.of("sub", "id-ann", "groups", List.of("/orders")));
        assertSignedIn(signInWith("groups", null));
        assertRefused(signInWith("groups", List.of("/sales")), "is in no group");
        provider.userInfo.put("sub", "id-bob");
        assertRefused(signInWith("groups", null), "is in no group");
        provider.metadata.put("userinfo_endpoint", provider.issuer() + "/missing");
        assertRefused(signInWith("groups", null), "is in no group");
        assertLogged("/missing answered with HTTP status 404");
    }

    @Test
    void log_hasTheProvidersReasons() throws Exception {
        provider.signsIn("ann");
        assertRefused(signInWith("_claim_names", Map.of("groups", "src1")), "is in no group");
        assertLogged("too many groups");

        Return back = begin("/", "");
        String denied = back.link().replaceFirst("code=[^&]*", "error=access_denied&error_description=not%0Aassigned");
        assertRefused(get(denied, back.cookie()), "access_denied");
        assertLogged("not assigned");

        provider.clientSecret = "new-secret";
        assertRefused(signIn(), "invalid_client");
        assertLogged("the secret has expired");
    }

    private void assertLogged(String text) {
        synchronized (log) { // the appender's own lock
            assertTrue(
                    log.list.stream()
                            .anyMatch(line -> line.getFormattedMessage().contains(text)),
                    log.list::toString);
        }
    }

    @Test
    void manyPeopleAtOnce_allReachTheProvider() {
        HttpRequest begin = request("/sign-in/sso", "").build();
        Stream.generate(() -> HTTP.sendAsync(begin, HttpResponse.BodyHandlers.discarding()))
                .limit(30)
                .toList()
                .forEach(call -> assertEquals(303, call.join().statusCode()));
    }

    @Test
    void invalidTokens_areRefused() throws Exception {
        long now = Instant.now().getEpochSecond();
        assertRefused(signInWith("iss", provider.issuer() + "/other"), "issuer");
        assertRefused(signInWith("aud", "wiki"), "audience");
        assertRefused(signInWith("nonce", "other"), "nonce");
        assertRefused(signInWith("nonce", null), "nonce");
        assertRefused(signInWith("sub", null), "subject");
        assertRefused(signInWith("exp", now - 61), "Expired");
        assertRefused(signInWith("iat", now + 3600), "ahead of current time");
        provider.tokens = claims -> FakeProvider.signed(claims, FakeProvider.newKey(provider.key.getKeyID()));
        assertRefused(signIn(), "Invalid signature");
        provider.tokens = claims -> new PlainJWT(claims.build());
        assertRefused(signIn(), "Signed ID token expected");
        provider.tokens = claims -> {
            SignedJWT token = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), claims.build());
            token.sign(new MACSigner(provider.key.toPublicKey().getEncoded()));
            return token;
        };
        assertRefused(signIn(), "signs its tokens with the client secret");
        assertSignedIn(signInWith("iat", now + 45));
    }

    @Test
    void rotatedSigningKey_worksAtOnce_andTheOldOneDoesNot() throws Exception {
        assertSignedIn(signIn());
        ECKey old = provider.key;
        provider.key = FakeProvider.newKey("second");
        assertSignedIn(signIn());
        provider.tokens = claims -> FakeProvider.signed(claims, old);
        assertRefused(signIn(), "no matching key");
    }

    @Test
    void callback_worksOnce_andOnlyWithItsStateCodeAndBrowser() throws Exception {
        Return own = begin("/", "");
        Return secondTab = begin("/", own.cookie());
        Return other = begin("/", "");
        assertRefused(get(own.link().replace("state=", "state=00"), own.cookie()), UNKNOWN_ATTEMPT);
        assertRefused(get(own.link().replaceAll("&state=.*", ""), own.cookie()), UNKNOWN_ATTEMPT);
        assertRefused(get(own.link(), ""), UNKNOWN_ATTEMPT);
        assertRefused(get(own.link(), other.cookie()), UNKNOWN_ATTEMPT);
        String state = own.link().substring(own.link().indexOf("&state="));
        assertRefused(get(other.link().replaceAll("&state=.*", state), own.cookie()), "invalid_grant");
        assertRefused(get("/sign-in/callback?error=access_denied" + state, own.cookie()), "access_denied");

        assertSignedIn(get(own.link(), secondTab.cookie()));
        assertSignedIn(get(secondTab.link(), secondTab.cookie()));
        assertRefused(get(own.link(), own.cookie()), UNKNOWN_ATTEMPT);
    }

    @Test
    void returnAddressOnAnotherSite_isIgnored() throws Exception {
        for (String next :
                List.of("https://other.invalid/", "//other.invalid", "/\\other.invalid", "/\t/other.invalid")) {
            Return back = begin(next, "");
            assertEquals("/", header(get(back.link() + "&next=//other.invalid", back.cookie()), "Location"));
        }
    }

    @Test
    void changedSecrets_needNoRestart_andADeletedUserLosesAccess() throws Exception {
        provider.signsIn("tim", "/temp");
        admin.users().create(new UserInfo("temp", "new-password", UserInfo.SUPER, null));
        provider.clientSecret = "new-secret";
        assertRefused(signIn(), "invalid_client");
        Files.writeString(directory.resolve("client"), "new-secret");
        assertRefused(signIn(), "The brokers refuse the user temp");
        Files.writeString(directory.resolve("temp"), "new-password");
        browser.open("/topics").press("sso").shows("Payroll");

        admin.users().delete("temp");
        browser.open("/topics").hides("Payroll", "Sign out");
        assertRefused(signIn(), "The brokers refuse the user temp");
    }

    @Test
    void behindAProxyWithTls_cookiesAreSecure_andSigningOutEndsTheSession() throws Exception {
        startConsole(cluster, "https://localhost");
        String origin = "https://localhost:" + console.address().getPort();
        Return back = begin("/", "");
        assertTrue(back.cookie().startsWith("__Host-"), back.cookie());
        HttpResponse<String> signedIn = get(back.link().replace(origin, ""), back.cookie());
        assertTrue(header(signedIn, "Set-Cookie").endsWith("; Secure"));

        String csrf =
                get("/topics", cookie(signedIn)).body().replaceFirst("(?s).*name=\"csrf\" value=\"(\\w+).*", "$1");
        HttpRequest signOut = request("/sign-out", cookie(signedIn))
                .header("Origin", origin)
                .POST(HttpRequest.BodyPublishers.ofString("csrf=" + csrf))
                .build();
        assertEquals(
                200, HTTP.send(signOut, HttpResponse.BodyHandlers.discarding()).statusCode());
        assertEquals("/sign-in?next=%2Ftopics", header(get("/topics", cookie(signedIn)), "Location"));
    }

    @Test
    void pageThatOnlyRefreshesItself_doesNotKeepItsSession() throws Exception {
        idleTimeout = Duration.ofSeconds(2);
        startConsole(cluster, "http://127.0.0.1");
        HttpRequest poll =
                request("/topics", cookie(signIn())).header("X-Poll", "1").build();
        Waiter.within(RestartableBroker.TIMEOUT)
                .everyMillis(200)
                .until(
                        "the session did not end",
                        () -> HTTP.send(poll, HttpResponse.BodyHandlers.discarding())
                                        .statusCode()
                                == 303);
    }

    @Test
    void frozenOrStoppedProvider_leavesPasswordsAndSessionsWorking() throws Exception {
        browser.open("/topics").press("sso");
        provider.frozen = true;
        HttpRequest begin = request("/sign-in/sso", "").build();
        List<CompletableFuture<HttpResponse<Void>>> waiting = Stream.generate(
                        () -> HTTP.sendAsync(begin, HttpResponse.BodyHandlers.discarding()))
                .limit(40)
                .toList();
        browser.open("/topics").shows("ann (orders)");
        browser.signIn("root", "root-secret").open("/topics").shows("Payroll");
        waiting.forEach(call -> assertEquals(503, call.join().statusCode()));
        assertTrue(provider.frozenCalls.get() < waiting.size(), "every sign-in held a thread");
        provider.frozen = false;
        assertSignedIn(signIn());

        provider.close();
        startConsole(cluster, "http://127.0.0.1");
        browser.open("/topics").press("sso").shows("Single sign-on is unavailable");
        browser.fill("user", "admin")
                .fill("password", "admin-secret")
                .press("sign-in")
                .shows("Payroll");
    }

    @Test
    void brokersThatEnforceNoRules_getNoSingleSignOn() throws Exception {
        for (Map<String, String> settings : List.of(Map.<String, String>of(), secured(/* authorization= */ "false"))) {
            try (RestartableBroker open =
                            new RestartableBroker(Files.createTempDirectory(directory, "store"), settings);
                    Admin root = new Admin(open.nameServers(), RestartableBroker.TIMEOUT, ROOT)) {
                awaitFirstUser(root);
                root.users().create(new UserInfo("orders", "orders-secret", null, null));
                startConsole(open, "http://127.0.0.1");
                assertRefused(signIn(), "needs authorizationEnabled");
            }
        }
    }

    private HttpResponse<String> signInWith(String claim, Object value) throws Exception {
        provider.tokens = claims -> FakeProvider.signed(claims.claim(claim, value), provider.key);
        return signIn();
    }

    private HttpResponse<String> signIn() throws Exception {
        Return back = begin("/", "");
        return get(back.link(), back.cookie());
    }

    private Return begin(String next, String cookie) throws Exception {
        HttpResponse<String> begun =
                get("/sign-in/sso?next=" + URLEncoder.encode(next, StandardCharsets.UTF_8), cookie);
        return new Return(cookie(begun), header(get(header(begun, "Location"), ""), "Location"));
    }

    private void assertSignedIn(HttpResponse<String> callback) throws Exception {
        assertEquals(200, get("/topics", cookie(callback)).statusCode());
    }

    private static void assertRefused(HttpResponse<String> callback, String reason) {
        assertEquals(403, callback.statusCode(), () -> alert(callback));
        assertTrue(alert(callback).contains(reason), () -> alert(callback));
        assertEquals(List.of(), callback.headers().allValues("Set-Cookie"));
    }

    private static String alert(HttpResponse<String> page) {
        return page.body().replaceFirst("(?s).*role=\"alert\">([^<]*).*", "$1");
    }

    /** Follows no redirect. */
    private HttpResponse<String> get(String link, String cookie) throws Exception {
        return HTTP.send(request(link, cookie).build(), HttpResponse.BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(String link, String cookie) {
        return HttpRequest.newBuilder(console.address().resolve(link)).header("Cookie", cookie);
    }

    private static String cookie(HttpResponse<String> response) {
        return header(response, "Set-Cookie").replaceFirst(";.*", "");
    }

    private static String header(HttpResponse<String> response, String name) {
        return response.headers()
                .firstValue(name)
                .orElseThrow(() -> new AssertionError("no " + name + ": " + alert(response)));
    }
}
