package io.triadmq.chaos.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.SendResult;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.cluster.NodePlan;
import io.triadmq.ops.console.Console;
import io.triadmq.ops.console.ConsoleConfig;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.Quota;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.body.UserInfo;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * The console in Chromium, on a broker group of three processes. With {@code -Dconsole.screenshots=DIRECTORY} it saves every
 * page in both languages and at both widths.
 *
 * <p>The directory must exist. Its {@code en-1360-89.png} is the manual's {@code images/console.png}. {@code
 * FirstScreenIT} has the same option.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("release")
final class ConsoleBrowserIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String BROKERS = "broker-a";
    private static final String MARKUP = "\"><img class=injected src=/x onerror=alert(1)>";
    private static final String STALL_LINK = ".finding a[href='/groups/invoicing']";
    private static final int DESKTOP = 1360;
    private static final int PHONE = 360;

    private static final Deque<AutoCloseable> OPEN = new ArrayDeque<>();

    private static LocalCluster cluster;
    private static Admin admin;
    private static Producer producer;
    private static Chromium browser;
    private static String jsonId;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        assumeTrue(Chromium.isInstalled(), "needs chromium and chromedriver on the PATH");
        cluster = closedLater(
                LocalCluster.start(ClusterSpec.in(directory.resolve("cluster")).build()));
        cluster.awaitReady(TIMEOUT);
        String nameServers = cluster.nameServerAddresses();
        admin = closedLater(new Admin(nameServers, TIMEOUT));
        admin.putTopic(TopicSpec.of("Orders", 2));
        admin.awaitRoute("Orders", List.of(BROKERS));
        admin.consumerGroups().put(new GroupSpec("billing", true, true, 0));
        admin.audit().actFor(MARKUP + "@test");
        admin.users().create(new UserInfo(MARKUP, "secret", UserInfo.NORMAL, UserInfo.ENABLE));
        admin.users()
                .putRules(new AclInfo(
                        "User:" + MARKUP,
                        List.of(new AclInfo.Policy(
                                null,
                                List.of(new AclInfo.Entry(
                                        "Topic:Orders", List.of("Pub", "Sub"), List.of(), "Allow"))))));
        producer = closedLater(Producer.builder("shop")
                .nameServers(nameServers)
                .sendTimeout(TIMEOUT)
                .build());
        byte[] json =
                "{\"order\":10042,\"paid\":true,\"city\":\"杭州\",\"items\":[{\"sku\":\"<img class=injected>\",\"price\":19.90}]}"
                        .getBytes(StandardCharsets.UTF_8);
        jsonId = producer.send(new Message("Orders", MARKUP, MARKUP, json).putUserProperty(MARKUP, MARKUP))
                .msgId();
        closedLater(PushConsumer.builder("billing")
                .nameServers(nameServers)
                .startPosition(StartPosition.first())
                .subscribe("Orders", "*")
                .start((ConcurrentListener)
                        messages -> MARKUP.equals(messages.get(0).tag())
                                ? ConcurrentListener.Result.deadLetter(MARKUP)
                                : ConcurrentListener.Result.SUCCESS));
        stageStuckOrder(nameServers);
        Console console = closedLater(Console.start(new ConsoleConfig("127.0.0.1", 0, null, nameServers)));
        browser = closedLater(new Chromium(directory.resolve("profile"), console.address()));
        browser.viewport(DESKTOP, 800);
        browser.open(console.signInLink().orElseThrow().toString());
    }

    /** Invoicing fails on the payment of order 17, which blocks order 18. Shipping consumes both, and timeouts are pending. */
    private static void stageStuckOrder(String nameServers) {
        for (String topic : List.of("OrderEvents", "Reminders")) {
            admin.putTopic(TopicSpec.of(topic, 1));
            admin.awaitRoute(topic, List.of(BROKERS));
        }
        producer.send(event("placed", 17));
        producer.send(event("paid", 17));
        producer.send(event("placed", 18));
        for (String name : List.of("order-17", MARKUP)) {
            producer.send(new Message("Reminders", "review", name.getBytes(StandardCharsets.UTF_8))
                    .withName(name)
                    .withDelay(Duration.ofHours(20)));
        }
        for (String group : List.of("invoicing", "shipping")) {
            closedLater(PushConsumer.builder(group)
                    .nameServers(nameServers)
                    .startPosition(StartPosition.first())
                    .memberTimeout(Duration.ofSeconds(15))
                    .subscribe("OrderEvents", "*")
                    .startOrderly(messages -> {
                        if (group.equals("invoicing")
                                && "paid".equals(messages.get(0).tag())) {
                            throw new IllegalStateException("no VAT rate for country XK");
                        }
                        return OrderlyListener.Result.SUCCESS;
                    }));
        }
        try (TransactionProducer checkout = TransactionProducer.builder("checkout")
                .nameServers(nameServers)
                .sendTimeout(TIMEOUT)
                .check((message, id) -> Resolution.UNKNOWN)
                .build()) {
            checkout.send(event("placed", 19), (message, id) -> Resolution.UNKNOWN);
        }
    }

    private static Message event(String tag, int order) {
        String body = "{\"order\":" + order + ",\"status\":\"" + tag + "\",\"country\":\"XK\"}";
        return new Message("OrderEvents", tag, body.getBytes(StandardCharsets.UTF_8)).withShardingKey("order-" + order);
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

    @Test
    @Order(1)
    void charts_showRatesLagAndDisk() throws IOException {
        browser.open("/?lang=en");
        assertFalse(browser.find(".burger").isDisplayed());
        browser.await("a send rate above 0", () -> {
            producer.send(new Message("Orders", "paid", "order-7", "plain text".getBytes(StandardCharsets.UTF_8)));
            return browser.text("[data-chart$=rates] .u-series:nth-child(2) .u-value")
                    .matches(".*[1-9].*");
        });
        browser.await(
                "the lag of billing", () -> browser.text("[data-chart$=lag]").contains("billing"));
        assertTrue(
                browser.text("[data-chart$=disk]").matches(".*broker-a/n0[\\d.]+%.*"),
                browser.text("[data-chart$=disk]"));
        assertEquals(3, browser.count("[data-chart] canvas"));
        check("en", 89);
    }

    @Test
    @Order(2)
    void handover_isConfirmed_andGetsATimeline() {
        browser.open("/?lang=en");
        browser.follow("a[href*=move-leader]");
        browser.follow("#confirm");
        assertTrue(browser.text("[role=status]").contains("has handed leadership"), browser.text("main"));
        browser.await("the timeline", () -> browser.text(".failover.handover").contains("registered as leader"));
        assertTrue(
                browser.text(".failover.handover").contains("began to hand over"), browser.text(".failover.handover"));
    }

    @Test
    @Order(3)
    void killedLeader_changesThePictureWithoutAReload_andGetsATimeline() throws Exception {
        cluster.awaitReady(TIMEOUT);
        browser.open("/?lang=en");
        browser.find(".raft .pill.good");
        String old = browser.text(".node.leader .id");
        browser.script("window.samePage = true");

        cluster.kill(cluster.awaitLeader(BROKERS, TIMEOUT).name());
        browser.await(
                "another leader",
                () -> browser.text(".node.down .id").equals(old) && browser.count(".node.leader") == 1);
        browser.find(".raft header .pill.warn");
        assertEquals(true, browser.script("return window.samePage"));
        String next = browser.text(".node.leader .id");

        browser.open("/failovers");
        browser.await("the timeline", () -> browser.text(".failover.crash").contains("registered as leader"));
        String timeline = browser.text(".failover.crash");
        for (String step : List.of(
                old + " → " + next,
                "last heard from leader " + old,
                "found " + old + " dead",
                "became a candidate",
                "voted for " + next,
                "won the election",
                "committed the first entry",
                "accepts writes")) {
            assertTrue(timeline.contains(step), () -> "no '" + step + "' in " + timeline);
        }
        assertTrue(browser.text(".failover.crash .total").matches("[\\d,]+ ms"), timeline);
    }

    @Test
    @Order(4)
    void everyPage_fitsAPhone_inBothLanguages_andKeepsUsersTextAsText() throws Exception {
        browser.await("the dead letter", () -> admin.deadLetters().counts().getOrDefault("billing", 0L) > 0);
        browser.open("/?lang=en");
        browser.find(STALL_LINK);
        browser.errors();
        String markup = URLEncoder.encode(MARKUP, StandardCharsets.UTF_8);
        String user = "user=" + markup;
        List<String> links = List.of(
                "/",
                "/explain?q=order-17",
                "/explain?q=order-18",
                "/explain?q=order-19",
                "/explain?q=nothing",
                "/explain?q=" + markup,
                "/groups/invoicing",
                "/change/skip-message?group=invoicing&topic=OrderEvents&broker=broker-a&queue=0&offset=1",
                "/scheduled",
                "/scheduled/Reminders",
                "/transactions",
                "/trash",
                "/failovers",
                "/topics",
                "/topics/Reminders",
                "/groups",
                "/groups/billing",
                "/producers",
                "/messages?topic=Orders",
                "/messages/" + jsonId,
                "/messages/" + jsonId + "?view=hex",
                "/dead-letters",
                "/dead-letters/billing",
                "/brokers",
                "/brokers?runtime=on",
                "/users",
                "/quotas",
                "/audit",
                "/audit?object=" + markup + "&user=" + markup,
                "/messages?topic=Orders&live=on&tag=" + markup + "&body="
                        + URLEncoder.encode("<img", StandardCharsets.UTF_8),
                "/sign-in",
                "/change/create-topic",
                "/change/edit-topic?topic=Orders",
                "/change/delete-topic?topic=Reminders",
                "/change/edit-group?group=billing",
                "/change/send?topic=Orders",
                "/change/edit-user?" + user,
                "/change/add-rule?" + user,
                "/change/edit-setting?broker=broker-a&key=deleteWhen",
                "/change/reset-offsets?group=billing");
        for (String language : List.of("en", "zh")) {
            browser.open("/producers?lang=" + language);
            for (int i = 0; i < links.size(); i++) {
                browser.open(links.get(i));
                check(language, i);
            }
            browser.follow("#review");
            assertEquals(2, browser.count("#preview tbody tr"));
            check(language, links.size());
        }
    }

    private static void check(String language, int number) throws IOException {
        String page = (String) browser.script("return location.href");
        assertEquals(language, browser.script("return document.documentElement.lang"), page);
        assertEquals(0, browser.count(".injected"), page);
        for (int width : List.of(PHONE, DESKTOP)) {
            browser.viewport(width, 800);
            browser.await(
                    page + " to fit " + width + " px",
                    () -> Boolean.TRUE.equals(
                            browser.script("return document.documentElement.scrollWidth <= innerWidth")));
            String directory = System.getProperty("console.screenshots");
            if (directory != null) {
                browser.viewport(width, width == PHONE ? 1500 : 1000);
                browser.screenshot(Path.of(directory, "%s-%d-%02d.png".formatted(language, width, number)));
            }
        }
        assertEquals(List.of(), browser.errors(), page);
    }

    @Test
    @Order(5)
    void onAPhone_aDeadLetterIsResentThroughTheMenu() {
        browser.viewport(PHONE, 800);
        browser.open("/topics?lang=en");
        assertFalse(browser.find("nav a[href='/dead-letters']").isDisplayed());
        browser.find(".burger").click();
        browser.follow("nav a[href='/dead-letters']");
        browser.follow("main a[href='/dead-letters/billing']");
        assertTrue(browser.text("tbody").contains(MARKUP));
        browser.find("#all").click();
        browser.follow("#resend");
        browser.follow("#confirm");
        assertEquals("Messages resent to the consumer group: 1", browser.text("[role=status]"));
        assertTrue(browser.text("tbody .pill.good").startsWith("resent "), browser.text("tbody"));
    }

    @Test
    @Order(6)
    void liveTail_showsNewMatchingMessages_asText_withoutAReload() throws IOException {
        browser.viewport(DESKTOP, 800);
        browser.open("/messages?lang=en&topic=Orders&tag=tail");
        browser.follow("#live");
        browser.script("window.samePage = true");
        producer.send(new Message("Orders", "other", "k", "skipped".getBytes(StandardCharsets.UTF_8)));
        producer.send(new Message("Orders", "tail", MARKUP, MARKUP.getBytes(StandardCharsets.UTF_8)));
        browser.await("the new message", () -> browser.text("#found .long").equals(MARKUP));
        assertEquals(true, browser.script("return window.samePage"));
        assertEquals(1, browser.count("#found tbody tr"));
        check("en", 90);
        browser.open("/audit?action=user");
        assertTrue(browser.text("tbody").contains("User:" + MARKUP), browser.text("tbody"));
        check("en", 91);
        browser.open("/dead-letters/billing");
        check("en", 92);
    }

    @Test
    @Order(7)
    void blockedOrder_isFoundFromTheWarningAndTheSearchBox_andItsBlockerIsSkipped() throws IOException {
        browser.open("/?lang=en");
        browser.click("#kind-listener-stalled > summary");
        browser.follow(STALL_LINK);
        assertEquals("order-17", browser.text("#blockers a"));
        assertTrue(browser.text("#blockers .error-text").contains("no VAT rate"), browser.text("main"));
        browser.open("/groups?find=invoicing");
        assertEquals("blocked", browser.text("tbody .pill.bad"));

        browser.find(".lookup input").sendKeys("order-18");
        browser.follow("#explain");
        assertTrue(browser.text(".answer").contains("The blocking message is order-17"), browser.text("main"));
        browser.follow(".answer a[href*=skip-message]");
        assertTrue(browser.text(".facts").contains("no VAT rate"), browser.text("main"));
        browser.follow("#confirm");
        awaitText("/dead-letters/invoicing", "skipped");
        check("en", 93);
        awaitText("/explain?q=order-18", "invoicing has committed the message,");
        check("en", 94);
        awaitText("/explain?q=order-17", "An operator has skipped the message");
        check("en", 95);
    }

    @Test
    @Order(8)
    void oldReviewOfATopic_keepsTheQueuesThatWereAddedSince() {
        browser.open("/change/create-topic?lang=en");
        browser.find("[name=name]").sendKeys("Raised");
        browser.follow("#review");
        admin.putTopic(TopicSpec.of("Raised", 10));
        browser.follow("#confirm");
        assertTrue(browser.text("main").contains("Raised already exists"), browser.text("main"));
        browser.errors(); // the browser logs the status 409

        browser.open("/change/edit-topic?topic=Raised");
        browser.find("[name=team]").sendKeys("payments");
        browser.follow("#review");
        admin.putTopic(TopicSpec.of("Raised", 12));
        browser.follow("#confirm");

        TopicConfig topic = admin.topicSettings("Raised", BROKERS).orElseThrow();
        assertEquals("payments", topic.attributes().get("team"), browser.text("main"));
        assertEquals(List.of(12, 12), List.of(topic.readQueueNums(), topic.writeQueueNums()));
    }

    @Test
    @Order(9)
    void oldReviewOfAPassword_leavesADisabledUserDisabled() {
        admin.users().create(new UserInfo("leaver", "first", UserInfo.NORMAL, UserInfo.ENABLE));
        browser.open("/change/edit-user?lang=en&user=leaver");
        browser.find("[name=password]").sendKeys("second");
        browser.follow("#review");
        admin.users().update(new UserInfo("leaver", null, null, UserInfo.DISABLE));
        browser.follow("#confirm");

        assertTrue(browser.text("[role=status]").contains("leaver"), browser.text("main"));
        assertTrue(admin.users().all().get(BROKERS).stream()
                .anyMatch(user -> "leaver".equals(user.username()) && UserInfo.DISABLE.equals(user.userStatus())));
    }

    @Test
    @Order(10)
    void doubleClickOnConfirm_showsTheResult() {
        browser.open("/change/create-topic?lang=en");
        browser.find("[name=name]").sendKeys("Clicked");
        browser.follow("#review");
        // A second click drops the first response. Chromium merges clicks that come too fast, so the script sends the
        // first.
        browser.script("const form = document.querySelector('form.dialog');"
                + "fetch(form.action, {method: 'POST', redirect: 'manual', keepalive: true,"
                + " body: new URLSearchParams(new FormData(form))});");
        browser.follow("#confirm");

        assertEquals("Created Clicked.", browser.text("[role=status]").strip(), browser.text("main"));
    }

    @Test
    @Order(20)
    void selectAll_resendsOnlyOpenDeadLetters_unlessTheUserAsksAgain() {
        failAll("returns", 3, ConcurrentListener.Result.DEAD_LETTER);
        browser.await("the dead letters", () -> admin.deadLetters().counts().getOrDefault("returns", 0L) == 3);
        changeLetters("#resend", "input[name=letter][value$=':0']");
        changeLetters("#discard", "input[name=letter][value$=':1']");

        changeLetters("#resend", "#all");
        assertEquals("Messages resent to the consumer group: 1", browser.text("[role=status]"));
        assertEquals(2, admin.content("%RETRY%returns").getFirst().endOffset());

        changeLetters("#resend", "#all", "#again");
        assertEquals(5, admin.content("%RETRY%returns").getFirst().endOffset());
    }

    private static void changeLetters(String button, String... boxes) {
        browser.open("/dead-letters/returns?lang=en");
        List.of(boxes).forEach(browser::click);
        browser.follow(button);
        browser.follow("#confirm");
    }

    @Test
    @Order(21)
    void reset_countsWaitingRetries_andSkipsOnlyWhenAsked() {
        failAll("claims", 5, ConcurrentListener.Result.retryLater(Duration.ofHours(1)));
        browser.await("the retries", () -> admin.consumerGroups().waitingRetries("claims", null) == 5);
        producer.send(new Message("claims", new byte[1]));

        String facts = reviewReset("time&resetTime=2999-01-01T00:00");
        assertTrue(facts.contains("Messages skipped 0") && facts.contains("with retries 6"), facts);
        browser.follow("#confirm");
        assertEquals(1, admin.progress("claims", "claims").getFirst().lag());

        facts = reviewReset("end");
        assertTrue(facts.contains("Messages skipped 6") && facts.contains("retries dropped 5"), facts);
        browser.follow("#confirm");
        assertEquals(0, admin.consumerGroups().waitingRetries("claims", null));
    }

    private static String reviewReset(String target) {
        browser.open("/change/reset-offsets?lang=en&group=claims&topic=claims&target=" + target);
        browser.follow("#review");
        return (String) browser.script("return document.querySelector('.facts').innerText.replace(/\\s+/g, ' ')");
    }

    /** Lets a new consumer group fail once on each message of a new topic with the same name. */
    private static void failAll(String name, int messages, ConcurrentListener.Result failure) {
        admin.putTopic(TopicSpec.of(name, 1));
        admin.awaitRoute(name, List.of(BROKERS));
        for (int i = 0; i < messages; i++) {
            producer.send(new Message(name, new byte[1]));
        }
        try (PushConsumer _ = PushConsumer.builder(name)
                .nameServers(cluster.nameServerAddresses())
                .startPosition(StartPosition.first())
                .saveInterval(Duration.ofMillis(100))
                .subscribe(name, "*")
                .startConcurrent(all -> failure)) {
            browser.await(
                    "the commit of " + name,
                    () -> admin.progress(name, name).stream().anyMatch(queue -> queue.savedOffset() == messages));
        }
    }

    @Test
    @Order(40)
    void newestMessages_haveNoGap_andTheOthersAreOnTheNextPages() throws IOException {
        admin.putTopic(TopicSpec.of("Skewed", 8));
        admin.awaitRoute("Skewed", List.of(BROKERS));
        List<MessageQueue> queues = producer.queues("Skewed");
        List<String> early = sendToSkewed(200, "early", number -> queues.get(number % 8));
        long lastEarly = System.currentTimeMillis();
        browser.await("a later millisecond", () -> System.currentTimeMillis() > lastEarly + 1);
        List<String> late = sendToSkewed(100, "late", _ -> queues.get(3));

        browser.viewport(DESKTOP, 800);
        browser.open("/messages?lang=en&topic=Skewed");
        assertEquals(late.reversed(), bodies());
        sendToSkewed(1, "meanwhile", _ -> queues.get(0));
        browser.follow("#next-page");
        check("en", 120);
        assertEquals(
                early.stream().sorted().toList(),
                bodiesOfAllPages().stream().sorted().toList());

        browser.open("/messages?topic=Skewed&from=2026-01-01T00:00");
        List<String> since = bodiesOfAllPages();
        assertEquals(Set.copyOf(early), Set.copyOf(since.subList(0, 200)));
        assertEquals(late, since.subList(200, 300));
        assertEquals(List.of("meanwhile-0"), since.subList(300, since.size()));

        browser.open("/messages?topic=Skewde&key=order-7");
        assertEquals("there is no topic Skewde", browser.text(".dialog [role=alert]"));
        browser.errors();
    }

    /** Returns the bodies. */
    private static List<String> sendToSkewed(int count, String prefix, IntFunction<MessageQueue> queueOf) {
        List<String> bodies = new ArrayList<>();
        List<CompletableFuture<SendResult>> sends = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            bodies.add(prefix + "-" + i);
            sends.add(producer.sendAsync(
                    new Message("Skewed", bodies.getLast().getBytes(StandardCharsets.UTF_8)), queueOf.apply(i)));
        }
        sends.forEach(CompletableFuture::join);
        return bodies;
    }

    private static List<String> bodies() {
        return List.of(((String) browser.script(
                        "return [...document.querySelectorAll('#found .long')].map(cell => cell.textContent).join()"))
                .split(",", -1));
    }

    private static List<String> bodiesOfAllPages() {
        List<String> all = new ArrayList<>(bodies());
        while (browser.count("#next-page") > 0) {
            browser.follow("#next-page");
            all.addAll(bodies());
        }
        return all;
    }

    @Test
    @Order(41)
    void transactionsQuotasAuditAndBodies_showWhatTheyHold() throws IOException {
        browser.viewport(DESKTOP, 800);
        browser.open("/transactions?lang=en");
        assertEquals("order-19", browser.text(".content b"));
        assertTrue(browser.text(".content").contains("\"status\":\"placed\""), browser.text("main"));
        check("en", 121);

        admin.quotas().put(Quota.ofUser(MARKUP).withConsumeMessages(Quota.UNLIMITED));
        admin.quotas().put(Quota.ofTopic("Reminders").withSendMessages(5_000).withSendBytes(10 << 20));
        browser.follow("nav a[href='/quotas']");
        assertEquals(
                "triad quota set topic Reminders --send-messages 5000 --send-bytes 10485760", browser.text(".command"));
        assertTrue(browser.text("tbody").contains("10.0 MiB"), browser.text("tbody"));
        check("en", 122);

        browser.open("/audit?object=Reminders");
        assertTrue(browser.text("tbody").contains("topic.put"), browser.text("tbody"));
        browser.click("option[value=refusal]");
        browser.follow(".query button");
        assertEquals("Nothing was found.", browser.text("tbody").strip());
        assertEquals("Refusals", browser.text("option:checked"));
        check("en", 123);

        String id = producer.send(new Message("Orders", "\n\nthird line".getBytes(StandardCharsets.UTF_8)))
                .msgId();
        browser.open("/messages/" + id + "?topic=Orders");
        assertEquals("\n\nthird line", browser.text("#body"));
        check("en", 124);
    }

    /** Ends the cluster, so it runs last. */
    @Test
    @Order(100)
    void duringAnOutage_thePageIsCurrentOrSaysSinceWhen_andSignInNamesTheCause() throws Exception {
        browser.viewport(DESKTOP, 800);
        browser.open("/?lang=en");
        browser.script("getSelection().selectAllChildren(document.querySelector('main'))");
        for (NodePlan broker : cluster.brokersOf(BROKERS)) {
            cluster.kill(broker.name());
        }
        browser.await(
                "no running node", () -> browser.text("#nodes h2 .problem").equals("0 / 0"));
        browser.find("#verdict-cluster.bad");

        browser.open("/sign-in");
        browser.find("[name=user]").sendKeys("ann");
        browser.find("[name=password]").sendKeys("secret");
        browser.follow("form[action='/sign-in'] button");
        assertTrue(browser.text("main").contains("The password cannot be checked"), browser.text("main"));
        screenshot("sign-in");

        browser.open("/");
        List<NodePlan> nameServers =
                cluster.nodes().stream().filter(node -> !node.isBroker()).toList();
        for (NodePlan nameServer : nameServers) {
            cluster.kill(nameServer.name());
        }
        browser.find("#stale:not([hidden])");
        assertTrue(browser.text("#stale").matches(".*the state of [\\d-]+ [\\d:]+,.*"), browser.text("#stale"));
        screenshot("stale");
        browser.open("/");
        browser.find("#retrying");
        screenshot("retrying");
        cluster.startNode(nameServers.getFirst().name());
        browser.find("#verdict-cluster");
    }

    private static void screenshot(String name) throws IOException {
        String directory = System.getProperty("console.screenshots");
        if (directory != null) {
            browser.screenshot(Path.of(directory, name + ".png"));
        }
    }

    private static void awaitText(String link, String text) {
        browser.await(text, () -> {
            browser.open(link);
            return browser.text("main").contains(text);
        });
    }
}
