package io.triadmq.chaos.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.client.Credentials;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.console.Console;
import io.triadmq.ops.console.ConsoleConfig;
import io.triadmq.ops.console.sso.SsoConfig;
import io.triadmq.ops.console.sso.SsoFile;
import io.triadmq.ops.text.AuditText;
import io.triadmq.protocol.audit.AuditQuery;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.testing.TestPorts;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Single sign-on in Chromium with a real Keycloak. The console is at {@code localhost} and Keycloak at {@code 127.0.0.1}, so
 * the browser applies its rules for cookies and redirects between two sites.
 */
@Tag("long")
final class KeycloakIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    @Test
    void twoPeople_haveTheRightsOfTheirGroups_andTheAuditTrailNamesEach() throws Exception {
        assumeTrue(Chromium.isInstalled(), "needs chromium and chromedriver on the PATH");
        assumeTrue(Files.exists(Keycloak.ARCHIVE), "needs Keycloak; .ci/install --keycloak gets it");
        URI url = URI.create("http://localhost:" + TestPorts.freePort());
        try (Keycloak keycloak = new Keycloak(directory.resolve("keycloak"), url.toString());
                LocalCluster cluster = LocalCluster.start(oneNodeWithAuthorization());
                Admin admin =
                        new Admin(cluster.nameServerAddresses(), TIMEOUT, new Credentials("root", "root-secret"))) {
            cluster.awaitReady(TIMEOUT.multipliedBy(2));
            Waiter.within(TIMEOUT)
                    .await()
                    .ignoreExceptionsInstanceOf(RequestFailedException.class)
                    .untilAsserted(() -> admin.users().all());
            addTeam(admin, "orders");
            addTeam(admin, "billing");
            ConsoleConfig config = new ConsoleConfig(
                    "127.0.0.1", url.getPort(), null, cluster.nameServerAddresses(), null, sso(keycloak, url));
            try (Console console = Console.start(config);
                    Chromium browser = new Chromium(directory.resolve("profile"), url)) {
                keycloak.awaitReady();
                browser.viewport(1280, 800);
                work(browser, "ann", "orders", "billing");
                work(browser, "bob", "billing", "orders");
                assertAudited(admin, "ann", "orders");
                assertAudited(admin, "bob", "billing");

                signIn(browser, "eve");
                shows(browser, "eve is in no group");
                screenshot(browser, "sso-refused");

                keycloak.kill();
                browser.open("/audit");
                browser.follow("#sso");
                shows(browser, "Single sign-on is unavailable");
                browser.find("[name=user]").sendKeys("root");
                browser.find("[name=password]").sendKeys("root-secret");
                browser.follow("#sign-in");
                shows(browser, "billing for bob@");
                screenshot(browser, "sso-audit");
            }
        }
    }

    /** Ends by signing out at Keycloak too, without which the next person would get no form. */
    private static void work(Chromium browser, String person, String team, String otherTeam) throws IOException {
        signIn(browser, person);
        shows(browser, team + "-events");
        assertEquals(person + " (" + team + ")", browser.text("#who"));
        assertFalse(browser.text("main").contains(otherTeam));
        screenshot(browser, "sso-topics");

        reviewNewTopic(browser, team + "-new");
        browser.follow("#confirm");
        shows(browser, "Created " + team + "-new");
        reviewNewTopic(browser, otherTeam + "-foreign");
        shows(browser, "no right on Topic:" + otherTeam);
        reviewNewTopic(browser, "shared-new");
        browser.follow("#confirm");
        shows(browser, "does not have the right");

        browser.follow("#leave");
        shows(browser, "You have signed out");
        screenshot(browser, "sso-signed-out");
        browser.follow("#leave-provider");
        shows(browser, "Sign in with single sign-on");
    }

    private static void assertAudited(Admin admin, String person, String team) {
        String actor = team + " for " + person + "@127.0.0.1|sub:id-" + person;
        AuditQuery query = new AuditQuery(0, Long.MAX_VALUE, person, "", "topic.put", "", 100);
        Waiter.within(TIMEOUT)
                .await()
                .untilAsserted(() -> assertEquals(
                        List.of(actor + " [Topic:" + team + "-new] done", actor + " [Topic:shared-new] denied"),
                        admin.audit().search(query).records().stream()
                                .map(record -> AuditText.user(record) + " " + record.objects() + " " + record.result())
                                .distinct()
                                .toList()));
    }

    private static void signIn(Chromium browser, String person) {
        browser.open("/topics?lang=en");
        browser.follow("#sso");
        browser.find("#username").sendKeys(person);
        browser.find("#password").sendKeys(person + "-password");
        browser.follow("#kc-login");
    }

    private static void reviewNewTopic(Chromium browser, String topic) {
        browser.open("/change/create-topic");
        browser.find("[name=name]").sendKeys(topic);
        browser.follow("#review");
    }

    private static void shows(Chromium browser, String text) {
        browser.await(text, () -> browser.text("main").contains(text));
    }

    private static void screenshot(Chromium browser, String name) throws IOException {
        String target = System.getProperty("console.screenshots");
        if (target != null) {
            browser.screenshot(Path.of(target, name + ".png"));
        }
    }

    private ClusterSpec oneNodeWithAuthorization() {
        return ClusterSpec.in(directory.resolve("cluster"))
                .nodesPerGroup(1)
                .nameServers(1)
                .brokerProperty("authorizationEnabled", "true")
                .brokerProperty("initAuthenticationUser", "{\"username\":\"root\",\"password\":\"root-secret\"}")
                .brokerProperty(
                        "innerClientAuthenticationCredentials",
                        "{\"accessKey\":\"node\",\"secretKey\":\"node-secret\"}")
                .build();
    }

    private void addTeam(Admin admin, String team) throws IOException {
        Files.writeString(directory.resolve(team), team + "-secret");
        admin.users().create(new UserInfo(team, team + "-secret", null, null));
        List<AclInfo.Entry> rules = List.of(
                new AclInfo.Entry("Topic:" + team + "-*", List.of("Get", "Create"), List.of(), "Allow"),
                new AclInfo.Entry("Topic:shared-*", List.of("Get"), List.of(), "Allow"));
        admin.users().putRules(new AclInfo("User:" + team, List.of(new AclInfo.Policy(null, rules))));
        admin.putTopic(TopicSpec.of(team + "-events", 1));
        admin.awaitRoute(team + "-events", List.of("broker-a"));
    }

    private SsoConfig sso(Keycloak keycloak, URI console) throws IOException {
        Files.writeString(directory.resolve("client"), "client-secret");
        String urls = "issuer: " + keycloak.issuer() + "\npublicUrl: " + console + "\n";
        return SsoFile.read(Files.writeString(directory.resolve("sso.yaml"), urls + """
                clientId: triadmq-console
                clientSecretFile: client
                mappings:
                  - {group: /orders, user: orders, passwordFile: orders}
                  - {group: /billing, user: billing, passwordFile: billing}
                """));
    }
}
