package io.triadmq.chaos.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.console.Console;
import io.triadmq.ops.console.ConsoleConfig;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.UserInfo;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Changes of users and rules in Chromium, and what the affected users see. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("release")
final class AccessChangesIT {
    private TwoTeams teams;
    private Console console;
    private Chromium browser;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        assumeTrue(Chromium.isInstalled(), "needs chromium and chromedriver on the PATH");
        teams = new TwoTeams(ClusterSpec.in(directory.resolve("cluster")));
        console = Console.start(new ConsoleConfig("127.0.0.1", 0, null, teams.nameServers()));
        browser = new Chromium(directory.resolve("profile"), console.address());
        browser.viewport(1360, 800);
    }

    @AfterAll
    void stop() throws Exception {
        try (TwoTeams cluster = teams;
                Console server = console;
                Chromium chromium = browser) {
            // Closes those that have started, the last one first.
        }
    }

    @Test
    void openPageOfADisabledUser_signsOutByItself() {
        createReader("leaver");
        signIn("leaver", "secret");
        browser.open("/");
        shows("plain error");

        teams.root().users().update(new UserInfo("leaver", null, null, UserInfo.DISABLE));

        browser.await("the end of the session", () -> !text().isEmpty() && !text().contains("Sign out"));
        assertFalse(text().contains("plain error"), this::text);
    }

    @Test
    void openPage_closesWhenItsRuleIsRemoved() {
        createReader("mover");
        AclInfo.Entry onCluster = new AclInfo.Entry("Cluster:*", List.of("Get"), List.of(), "Allow");
        teams.root().users().putRules(new AclInfo("User:mover", List.of(new AclInfo.Policy(null, List.of(onCluster)))));
        signIn("mover", "secret");
        browser.open("/failovers");
        browser.find("[data-live]");

        teams.root().users().deleteRules("User:mover", null);

        shows("Your user has no right on the cluster");
    }

    @Test
    void ruleThatCanMatchNothing_isRefused_andATypedKindIsNotDoubled() {
        teams.root().users().create(new UserInfo("typist", "secret", null, null));
        signIn("root", "root-password");
        for (String name : List.of("orders-new,orders-old", "*-new", "Group:billing")) {
            reviewRule(name);
            shows("can match nothing");
        }
        reviewRule("Topic:Orders");
        browser.follow("#confirm");
        shows("Topic:Orders");
        assertFalse(text().contains("Topic:Topic:"), this::text);
    }

    @Test
    void auditPage_showsANewPasswordTogetherWithADisable() {
        teams.root().users().create(new UserInfo("audited", "secret", null, null));
        signIn("root", "root-password");
        browser.open("/change/edit-user?user=audited");
        fill("password", "hunter2");
        disableAndConfirm();

        browser.open("/audit?object=audited&action=user.update");
        shows("userStatus: enable → disable");
        shows("password=(hidden)");
        assertFalse(text().contains("hunter2"), this::text);
    }

    @Test
    void onlySuperUser_isNotDisabled() {
        signIn("root", "root-password");
        browser.open("/change/edit-user?user=root");
        disableAndConfirm();
        shows("only enabled super user");
    }

    @Test
    void anotherTeamsName_getsTheAnswerOfAnUnusedOne() {
        signIn("ann", "ann-password");
        assertEquals(creation("topic", "nobodys-events"), creation("topic", "payroll-events"));
        assertEquals(creation("group", "nobodys-billing"), creation("group", "payroll-billing"));
        assertTrue(creation("topic", "orders-events").contains("already exists"));
        for (String link : List.of(
                "/topics/payroll-events",
                "/groups/payroll-billing",
                "/dead-letters/payroll-mail",
                "/scheduled/payroll-events",
                "/messages?topic=payroll-events",
                "/change/edit-topic?topic=payroll-events",
                "/change/delete-topic?topic=payroll-events",
                "/change/send?topic=payroll-events",
                "/change/edit-group?group=payroll-billing",
                "/change/delete-group?group=payroll-billing",
                "/change/reset-offsets?group=payroll-billing")) {
            browser.open(link.replace("payroll", "nobodys"));
            String unused = textWithoutTime();
            browser.open(link);
            assertEquals(unused, textWithoutTime().replace("payroll", "nobodys"), link);
        }
    }

    private String textWithoutTime() {
        return browser.text("main").replaceAll("the state of [\\d-]+ [\\d:]+", "the state of now");
    }

    /** The error that the form shows, with the same word for both teams' prefixes. */
    private String creation(String kind, String name) {
        browser.open("/change/create-" + kind);
        fill("name", name);
        browser.follow("#review");
        return browser.find("main .banner.bad:not([hidden])").getText().replace("payroll", "nobodys");
    }

    private void createReader(String name) {
        teams.root().users().create(new UserInfo(name, "secret", null, null));
        List<AclInfo.Entry> rules = List.of(
                new AclInfo.Entry("Topic:orders-*", List.of("Get"), List.of(), "Allow"),
                new AclInfo.Entry("Group:orders-*", List.of("Get"), List.of(), "Allow"));
        teams.root().users().putRules(new AclInfo("User:" + name, List.of(new AclInfo.Policy(null, rules))));
    }

    private void reviewRule(String name) {
        browser.open("/change/add-rule?user=typist");
        fill("resourceName", name);
        browser.script("document.querySelector('[name=actions][value=Sub]').checked = true");
        fill("decision", "Deny");
        browser.follow("#review");
    }

    private void disableAndConfirm() {
        browser.script("document.querySelector('main [name=enabled]').checked = false");
        browser.follow("#review");
        browser.follow("#confirm");
    }

    private void signIn(String user, String password) {
        browser.open("/sign-in");
        fill("user", user);
        fill("password", password);
        browser.follow("#sign-in");
    }

    private void fill(String field, String value) {
        browser.script("arguments[0].value = arguments[1]", browser.find("main [name=" + field + "]"), value);
    }

    private void shows(String expected) {
        browser.await(expected, () -> text().contains(expected));
    }

    private String text() {
        return browser.text("body");
    }
}
