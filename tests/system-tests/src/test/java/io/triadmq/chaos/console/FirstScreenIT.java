package io.triadmq.chaos.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.TopicChange;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.cluster.NodePlan;
import io.triadmq.ops.cluster.NodeSite;
import io.triadmq.ops.cluster.Placement;
import io.triadmq.ops.console.Console;
import io.triadmq.ops.console.ConsoleConfig;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The console's first page in Chromium at 1280 by 800 pixels, with 30 problems of applications and one dead node. The cluster has
 * two broker groups in three zones. {@code -Dconsole.screenshots=DIRECTORY} saves the pages.
 */
@Tag("long")
final class FirstScreenIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String KEY = "tenant-northwind/order-7f3c2a9e-51d4-4b8a-9c60-2e1f0a7d5b33";
    private static final String REASON = "no VAT rate for <img class=injected>";

    /** Each has two problems: an open dead letter, and a backlog while it is paused. */
    private static final List<String> PAUSED_GROUPS = List.of(
            "billing",
            "coupons",
            "credit",
            "dunning",
            "fraud",
            "invoicing",
            "ledger",
            "loyalty",
            "payouts",
            "pricing",
            "receipts",
            "refunds",
            "tax");

    private static final List<String> BLOCKED_GROUPS = List.of("customs", "packing", "routing", "shipping");
    private static final Deque<AutoCloseable> OPEN = new ArrayDeque<>();

    private static Chromium browser;
    private static Producer producer;

    /** Puts the nodes n0, n1 and n2 of each broker group into the zones az0, az1 and az2. */
    private static final class ThreeZones implements Placement {
        @Override
        public NodeSite siteOf(String name) {
            return LOOPBACK.siteOf(name);
        }

        @Override
        public Map<String, String> brokerSettings(NodePlan node) {
            return Map.of("zone", "az" + node.name().charAt(node.name().length() - 1));
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        assumeTrue(Chromium.isInstalled(), "needs chromium and chromedriver on the PATH");
        LocalCluster cluster = closedLater(LocalCluster.start(ClusterSpec.in(directory.resolve("cluster"))
                .groups(2)
                .nameServers(1)
                .placement(new ThreeZones())
                .brokerProperty("spreadLeaders", "false")
                .build()));
        cluster.awaitReady(TIMEOUT);
        String nameServers = cluster.nameServerAddresses();
        Console console = closedLater(Console.start(new ConsoleConfig("127.0.0.1", 0, null, nameServers)));
        Admin admin = closedLater(new Admin(nameServers, TIMEOUT));
        admin.planTopic(TopicChange.of(TopicSpec.of("Orders", 1).withTeam("checkout"), List.of("broker-a")))
                .apply(Set.of());
        admin.awaitRoute("Orders", List.of("broker-a"));
        producer = closedLater(Producer.builder("shop")
                .nameServers(nameServers)
                .sendTimeout(TIMEOUT)
                .build());
        sendOrder();
        BLOCKED_GROUPS.forEach(group -> block(admin, nameServers, group));
        PAUSED_GROUPS.forEach(group -> giveUpAndPause(admin, nameServers, group));
        cluster.kill("broker-b-n2");

        browser = closedLater(new Chromium(directory.resolve("profile"), console.address()));
        browser.open(console.signInLink().orElseThrow().toString());
        browser.await("30 problems, the dead node and a leader in each broker group", () -> {
            sendOrder();
            return browser.count(".kind.application .finding") == 30
                    && browser.count("#nodes .down") == 1
                    && browser.count(".kind.cluster .finding.bad") == 1;
        });
    }

    private static void sendOrder() {
        producer.send(new Message("Orders", "paid", KEY, "{\"country\":\"XK\"}".getBytes(StandardCharsets.UTF_8)));
    }

    private static void block(Admin admin, String nameServers, String group) {
        admin.consumerGroups().put(GroupSpec.of(group).withTeam("logistics"));
        closedLater(PushConsumer.builder(group)
                .nameServers(nameServers)
                .startPosition(StartPosition.first())
                .memberTimeout(Duration.ofSeconds(15))
                .subscribe("Orders", "*")
                .startOrderly(messages -> {
                    throw new IllegalStateException(REASON);
                }));
    }

    private static void giveUpAndPause(Admin admin, String nameServers, String group) {
        admin.consumerGroups().put(GroupSpec.of(group));
        try (PushConsumer unused = PushConsumer.builder(group)
                .nameServers(nameServers)
                .startPosition(StartPosition.first())
                .subscribe("Orders", "*")
                .start((ConcurrentListener) messages -> ConcurrentListener.Result.deadLetter(REASON))) {
            Waiter.within(TIMEOUT)
                    .everyMillis(100)
                    .until(
                            "a dead letter of " + group,
                            () -> admin.deadLetters().counts().getOrDefault(group, 0L) > 0);
        }
        admin.consumerGroups().put(new GroupSpec(group, /* consumes= */ false, true, 0).withTeam("payments"));
    }

    private static <T extends AutoCloseable> T closedLater(T resource) {
        OPEN.push(resource);
        return resource;
    }

    @AfterAll
    static void stop() throws Exception {
        while (!OPEN.isEmpty()) {
            OPEN.pop().close();
        }
    }

    @BeforeEach
    void resetBrowser() {
        browser.viewport(1280, 800);
        browser.open("/producers?lang=en");
        browser.script("sessionStorage.clear()");
    }

    @Test
    void verdictsDeadNodeAndCharts_areOnTheFirstScreen_inEnglish() throws IOException {
        checkFirstScreen("en", "Cluster: not healthy 1 error", "Applications: blocked 30 warnings");
    }

    @Test
    void verdictsDeadNodeAndCharts_areOnTheFirstScreen_inChinese() throws IOException {
        checkFirstScreen("zh", "集群：异常 1 个错误", "应用：消费阻塞 30 条警告");
    }

    private static void checkFirstScreen(String language, String cluster, String applications) throws IOException {
        browser.open("/?lang=" + language);
        browser.await("the charts", () -> browser.count("[data-chart] canvas") == 3);
        screenshot(language);
        assertTrue(browser.text("#verdict-cluster").startsWith(cluster), browser.text("#verdict"));
        assertTrue(browser.text("#verdict-application").startsWith(applications), browser.text("#verdict"));
        assertEquals("broker-b", browser.text("#nodes a"));
        assertEquals("n2", browser.text("#nodes .down b"));
        assertEquals(3, browser.count(".kind.application"));
        assertFirstScreen();

        browser.script("document.querySelectorAll('details').forEach(each => each.open = true)");
        assertFirstScreen();
        assertEquals(0, browser.count(".injected"));
        browser.viewport(360, 2400);
        browser.await(
                "the page to fit a phone",
                () -> Boolean.TRUE.equals(browser.script("return document.documentElement.scrollWidth <= innerWidth")));
        screenshot(language + "-phone");
        assertEquals(List.of(), browser.errors());
    }

    private static void assertFirstScreen() {
        assertEquals(0L, browser.script("return scrollY"));
        assertVisible(2, "#verdict .banner");
        assertVisible(6, "#nodes .pill");
        assertVisible(3, ".charts .card");
        assertVisible(1, ".cluster#kind-node-unreachable > summary");
    }

    /** Counts the elements that lie in the viewport, cut off none of their content, and are not covered or scrolled away. */
    private static void assertVisible(long expected, String selector) {
        String count = """
                return [...document.querySelectorAll(arguments[0])].filter(each => {
                    const box = each.getBoundingClientRect();
                    return box.top >= 0 && box.left >= 0 && box.bottom <= innerHeight && box.right <= innerWidth
                        && each.scrollWidth <= each.clientWidth + 1
                        && each.contains(document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2));
                }).length""";
        assertEquals(expected, browser.script(count, selector), selector);
    }

    @Test
    void selectedTeamAndOpenedGroup_surviveARefreshAndAReload() throws IOException {
        browser.open("/");
        browser.click("option[value=payments]");
        browser.follow("#show-team");
        browser.click("#kind-dead-letters-open > summary");
        browser.script("document.querySelector('.kind').classList.add('before-refresh')");
        sendOrder();
        browser.await("a refresh", () -> browser.count(".before-refresh") == 0);
        assertPaymentsWithOpenedLetters();
        screenshot("team");

        browser.open((String) browser.script("return location.href"));
        assertPaymentsWithOpenedLetters();
    }

    private static void assertPaymentsWithOpenedLetters() {
        assertTrue(
                browser.text("#verdict-application").matches("Team payments: .* 26 warnings.*"),
                browser.text("#verdict"));
        assertEquals("Cluster: not healthy", browser.text("#verdict-cluster b"));
        assertEquals("payments", browser.text("#problems option:checked"));
        assertEquals(26, browser.count(".finding"));
        assertEquals(1, browser.count(".kind[open]"));
        assertEquals(13, browser.count("#kind-dead-letters-open[open] .finding"));
    }

    @Test
    void verdict_leadsToTheProblemsOfItsScope() {
        browser.open("/");
        browser.follow("#verdict-cluster a");
        assertEquals(1, browser.count("#kind-node-unreachable .finding"));
        assertEquals(0, browser.count(".kind.application"));
        browser.follow("#verdict-application a");
        assertEquals(30, browser.count(".finding"));
        assertEquals(0, browser.count(".kind.cluster"));
    }

    @Test
    void lists_beginWithTheWholeKey_andTheReasonOfADeadLetter() throws IOException {
        String firstCell = "tbody tr:first-child td:first-child";
        browser.open("/dead-letters/billing");
        screenshot("letters");
        assertEquals(KEY + "Reason: " + REASON, browser.text(firstCell));
        assertVisible(1, firstCell);

        browser.open("/messages?topic=Orders");
        screenshot("messages");
        assertEquals(KEY, browser.text(firstCell));
        assertVisible(1, firstCell);
    }

    @Test
    void lists_nameTheTeam() throws IOException {
        browser.open("/topics?find=Orders");
        screenshot("topics");
        assertEquals("checkout", browser.text("tbody .team"));
        assertVisible(1, "tbody .team");

        browser.open("/groups?find=billing");
        screenshot("groups");
        assertEquals("payments", browser.text("tbody .team"));
        assertVisible(1, "tbody .team");
    }

    private static void screenshot(String name) throws IOException {
        String directory = System.getProperty("console.screenshots");
        if (directory != null) {
            browser.screenshot(Path.of(directory, "first-screen-" + name + ".png"));
        }
    }
}
