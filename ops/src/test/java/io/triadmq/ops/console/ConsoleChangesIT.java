package io.triadmq.ops.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.DeletedItem;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.console.brokers.BrokerChanges;
import io.triadmq.ops.console.groups.GroupChanges;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.deadletter.DeadLetterState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes through the console, on a broker without authentication. */
@Tag("system")
final class ConsoleChangesIT {
    private static RestartableBroker cluster;
    private static Admin admin;
    private static Console console;

    private final Operator operator = new Operator(console.address());

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new RestartableBroker(directory, Map.of());
        admin = new Admin(cluster.nameServers(), RestartableBroker.TIMEOUT);
        console = Console.start(new ConsoleConfig("127.0.0.1", 0, null, cluster.nameServers()));
    }

    @AfterAll
    static void stop() {
        console.close();
        admin.close();
        cluster.close();
    }

    @BeforeEach
    void signIn() throws IOException {
        operator.open(console.signInLink().orElseThrow().toString()).shows("Sign out");
    }

    @AfterEach
    void closeBrowser() {
        operator.close();
    }

    private static Optional<TopicConfig> topic(String name) {
        return admin.topicSettings(name, "broker-a");
    }

    private static void create(String topic, int messages) {
        admin.putTopic(TopicSpec.of(topic, 1));
        admin.awaitRoute(topic, List.of("broker-a"));
        try (Producer producer = Producer.builder("shop")
                .nameServers(cluster.nameServers())
                .sendTimeout(RestartableBroker.TIMEOUT)
                .build()) {
            IntStream.range(0, messages).forEach(i -> producer.send(new Message(topic, new byte[] {1})));
        }
    }

    @Test
    void topic_isCreatedEditedAndDeleted_onlyAfterEachConfirmation() throws Exception {
        operator.open("/topics")
                .follow("Create topic")
                .fill("name", "A%|b")
                .fill("queues", "4")
                .fill("attributes", "reserve.time=24")
                .press("review");
        assertTrue(topic("A%|b").isEmpty());
        operator.press("confirm").shows("Created A%|b.", "reserve.time=24");

        operator.follow("Edit")
                .fill("writeQueues", "2")
                .fill("readQueues", "2")
                .fill("permission", "4")
                .fill("attributes", "message.type=FIFO");
        operator.press("review")
                .shows("4 → 2", "removed queues hold 0")
                .fill("typed", "A%|b")
                .press("confirm");
        assertEquals(
                new TopicConfig("A%|b", 2, 2, 4, TopicConfig.SINGLE_TAG, 0, false, Map.of("message.type", "FIFO")),
                topic("A%|b").orElseThrow());

        operator.follow("Delete").fill("typed", "other").press("confirm").shows("Type A%|b to confirm.");
        operator.shows("Cluster: 127.0.0.1:");
        assertTrue(topic("A%|b").isPresent());
        operator.fill("typed", "A%|b").press("confirm").shows("Deleted A%|b.");
        assertTrue(topic("A%|b").isEmpty());
    }

    @Test
    @Tag("release")
    void blockingMessage_isSkippedWithItsButton_andItsDeadLetterIsDiscarded() throws Exception {
        create("Blocked", 1);
        try (PushConsumer unused = PushConsumer.builder("blocked")
                .nameServers(cluster.nameServers())
                .startPosition(StartPosition.first())
                .memberTimeout(Duration.ofSeconds(6))
                .suspendTime(Duration.ofHours(1))
                .subscribe("Blocked", "*")
                .startOrderly(messages -> OrderlyListener.Result.SUSPEND)) {
            operator.openUntil("/groups/blocked", "Blocking messages")
                    .follow("Skip message")
                    .shows("broker-a:0", "consumed without it")
                    .press("confirm")
                    .shows("The message is now a dead letter.");
        }
        operator.openUntil("/dead-letters/blocked", "Blocked")
                .fill("letter", "broker-a:0:0")
                .press("discard")
                .shows("Discarding deletes nothing");
        assertEquals(1, admin.deadLetters().queues("blocked").get(0).count(DeadLetterState.OPEN));
        operator.press("confirm").shows("discarded");
        assertEquals(1, admin.deadLetters().queues("blocked").get(0).count(DeadLetterState.DISCARDED));
    }

    @Test
    void team_isSetInTheForms_shownInTheLists_andSelectedOnTheFirstPage() throws Exception {
        operator.open("/change/create-topic")
                .fill("name", "Owned")
                .fill("team", "payments")
                .reviewAndConfirm()
                .shows("Team payments");
        operator.follow("Edit").fill("attributes", "reserve.time=24").reviewAndConfirm();
        assertEquals(
                Map.of("team", "payments", "reserve.time", "24"),
                topic("Owned").orElseThrow().attributes());
        operator.open("/change/create-group")
                .fill("name", "owned")
                .fill("team", "logistics")
                .reviewAndConfirm()
                .shows("Team logistics");

        operator.open("/topics").follow("payments").shows("Team payments: healthy");
        operator.open("/groups").follow("logistics").shows("Team logistics: healthy");
        operator.fill("team", "(none)").press("show-team").shows("Applications without a team:");

        operator.open("/change/edit-topic?topic=Owned")
                .fill("team", "")
                .press("review")
                .shows("payments → –")
                .press("confirm");
        operator.open("/change/edit-group?group=owned")
                .fill("team", "")
                .reviewAndConfirm()
                .hides("logistics");
        assertEquals(404, operator.open("/?team=payments").status());
    }

    @Test
    void invalidTeamOrScope_isRefused_andStaysText() throws Exception {
        for (String form : List.of("create-topic", "create-group")) {
            operator.open("/change/" + form)
                    .fill("name", "Unowned")
                    .fill("team", "<i>x")
                    .press("review")
                    .shows("<i>x")
                    .hides("<i>x", "id=\"confirm\"");
        }
        operator.open("/?team=%3Ci%3Ex").shows("belongs to team <i>x").hides("<i>x");
        assertEquals(400, operator.open("/?scope=other").status());
    }

    @Test
    void badInput_isNamed_andTheFormKeepsIt() throws Exception {
        create("Taken", 0);
        operator.open("/change/create-topic")
                .fill("name", "\"><b>x")
                .press("review")
                .shows("allowed are a-z")
                .hides("<b>x");
        assertEquals("\"><b>x", operator.valueOf("name"));
        operator.fill("name", "Taken").press("review").shows("Taken already exists.");
        operator.fill("name", "Fine")
                .fill("queues", "0")
                .press("review")
                .shows("Queues: expected a whole number from 1 to 16,384");
        operator.fill("queues", "1")
                .fill("attributes", "a=b,+c=d")
                .press("review")
                .shows("is not a valid attribute");
        assertEquals(400, operator.status());
        operator.open("/change/delete-topic?topic=TBW102").shows("TBW102 is internal.");
        operator.open("/change/send?topic=Mistyped")
                .fill("body", "x")
                .press("review")
                .shows("there is no topic Mistyped");
        operator.fill("topic", "Taken")
                .fill("encoding", "hex")
                .fill("body", "0g")
                .press("review")
                .shows("pairs of hex digits");
    }

    @Test
    void attributeThatTheBrokersWouldRefuse_getsNoReview() throws Exception {
        operator.open("/change/create-topic")
                .fill("name", "Forever")
                .fill("attributes", "reserve.time=720")
                .press("review")
                .shows("expected 1 to")
                .hides("id=\"confirm\"");
        assertEquals(400, operator.status());
        operator.fill("attributes", "reserve.tiem=24").press("review").shows("there is no topic attribute");
    }

    @Test
    void messages_areFilteredByTagAndBody_andTheirTopicHasASize() throws Exception {
        admin.putTopic(TopicSpec.of("Haystack", 2));
        admin.awaitRoute("Haystack", List.of("broker-a"));
        try (Producer producer = Producer.builder("shop")
                .nameServers(cluster.nameServers())
                .sendTimeout(RestartableBroker.TIMEOUT)
                .build()) {
            producer.send(new Message("Haystack", "rare", "k", "a Needle".getBytes(StandardCharsets.UTF_8)));
            producer.send(new Message("Haystack", "rare", "k", "a pin".getBytes(StandardCharsets.UTF_8)));
            for (int i = 0; i < 300; i++) {
                producer.send(
                        new Message("Haystack", "common", "", "hay ".repeat(256).getBytes(StandardCharsets.UTF_8)));
            }
        }
        operator.open("/messages?topic=Haystack").hides("Needle").shows("hay hay", "of 302 messages");
        for (String more : List.of("", "&from=2020-01-01T00:00", "&key=k", "&live=on")) {
            operator.open("/messages?topic=Haystack&tag=rare" + more)
                    .shows("a Needle", "a pin")
                    .hides("hay hay");
            operator.open("/messages?topic=Haystack&body=nEEdle" + more)
                    .shows("a Needle")
                    .hides("a pin");
            operator.open("/messages?topic=Haystack&tag=common&body=needle" + more)
                    .hides("a Needle");
        }
        operator.open("/topics?find=Haystack");
        assertTrue(
                operator.text().matches("(?s).*Haystack\t2\t302\t≈ 3\\d\\d\\.\\d KiB\t[\\d.]+\t.*"), operator.text());
    }

    @Test
    void deletedTopic_isListedUndeletedAndPurged() throws Exception {
        create("Binned", 3);
        admin.deleteTopic("Binned");
        String query = "?kind=topic&deletedName=Binned&id="
                + admin.trash().list(DeletedItem.Kind.TOPIC, "Binned").get(0).id();
        operator.open("/topics").follow("Trash").shows("Binned", "Undelete", "Purge");
        operator.open("/change/undelete" + query)
                .fill("name", "TBW102")
                .press("review")
                .shows("TBW102 is reserved");
        operator.fill("name", "Rescued").reviewAndConfirm().shows("Undeleted Rescued.");
        assertEquals(3, admin.content("Rescued").get(0).endOffset());
        operator.open("/change/purge" + query).shows("The trash has no such deletion of Binned.");

        admin.deleteTopic("Rescued");
        operator.open("/change/purge?kind=topic&deletedName=Rescued&id="
                        + admin.trash()
                                .list(DeletedItem.Kind.TOPIC, "Rescued")
                                .get(0)
                                .id())
                .shows("It cannot be undone.")
                .fill("typed", "Rescued")
                .press("confirm")
                .shows("Purged Rescued.");
        assertEquals(List.of(), admin.trash().list(DeletedItem.Kind.TOPIC, "Rescued"));
    }

    @Test
    void consumerGroup_isCreatedEditedAndDeleted() throws Exception {
        operator.open("/groups")
                .follow("Create consumer group")
                .fill("name", "audit")
                .fill("retries", "3")
                .fill("orderly", "on")
                .reviewAndConfirm();
        assertEquals(Optional.of(new GroupSpec("audit", true, true, 3, true)), GroupChanges.settingsOf(admin, "audit"));
        operator.follow("Edit").fill("consumes", "off").reviewAndConfirm().shows("paused");
        assertEquals(
                Optional.of(new GroupSpec("audit", false, true, 3, true)), GroupChanges.settingsOf(admin, "audit"));
        operator.follow("Edit").fill("orderPerKey", "on").reviewAndConfirm().shows("Order per key");
        assertTrue(GroupChanges.settingsOf(admin, "audit").orElseThrow().orderPerKey());
        operator.follow("Edit")
                .fill("readInZone", "on")
                .reviewAndConfirm()
                .shows("Read in zone", "read from a node there");
        assertEquals(
                "true",
                GroupChanges.settingsOf(admin, "audit")
                        .orElseThrow()
                        .attributes()
                        .get("read.in.zone"));
        operator.follow("Delete").fill("typed", "audit").press("confirm");
        assertEquals(Optional.empty(), GroupChanges.settingsOf(admin, "audit"));
    }

    @Test
    void consumerGroupForm_recordsOnlyWhatTheUserChooses() throws Exception {
        operator.open("/groups")
                .follow("Create consumer group")
                .fill("name", "chooser")
                .reviewAndConfirm()
                .shows("no limit for ordered delivery");
        GroupSpec untouched = GroupChanges.settingsOf(admin, "chooser").orElseThrow();
        assertFalse(untouched.hasRetryLimit() || untouched.declinesOrder());

        operator.follow("Edit").fill("retries", "16").fill("orderly", "off").reviewAndConfirm();
        operator.follow("Edit").fill("consumes", "off").reviewAndConfirm();
        GroupSpec chosen = GroupChanges.settingsOf(admin, "chooser").orElseThrow();
        assertTrue(chosen.hasRetryLimit() && chosen.declinesOrder());

        operator.follow("Delete").fill("typed", "chooser").press("confirm");
    }

    @Test
    void offsetReset_doesWhatItsPreviewShows() throws Exception {
        create("Ledger", 5);
        admin.consumerGroups().put(GroupSpec.of("books"));
        admin.setOffsets("books", Map.of(new MessageQueue("Ledger", "broker-a", 0), 3L));

        operator.open("/groups/books")
                .follow("Reset offsets")
                .fill("target", "end")
                .press("review");
        operator.shows("broker-a:0\t3\t5\t+2\t0", "never receive the 2 skipped");
        assertEquals(3, admin.progress("books", "Ledger").get(0).savedOffset());
        operator.press("confirm");
        assertEquals(5, admin.progress("books", "Ledger").get(0).savedOffset());

        operator.follow("Reset offsets")
                .fill("resetTime", "1960-01-01T00:00")
                .press("review")
                .shows("broker-a:0\t5\t0\t-5\t5");
        operator.press("confirm");
        assertEquals(0, admin.progress("books", "Ledger").get(0).savedOffset());

        operator.follow("Reset offsets").fill("target", "end").press("review");
        admin.setOffsets("books", Map.of(new MessageQueue("Ledger", "broker-a", 0), 1L));
        operator.press("confirm").shows("The offset in broker-a:0");
        assertEquals(1, admin.progress("books", "Ledger").get(0).savedOffset());
    }

    @Test
    void message_isStoredAsTyped_andOnceForTwoClicks() throws Exception {
        create("Typed", 0);
        operator.open("/topics/Typed")
                .follow("Send message")
                .fill("tag", "T")
                .fill("keys", "k1 k2")
                .fill("properties", "region=华东");
        operator.fill("body", " <i>一</i>\n+%20 ").press("review");
        String form = "csrf=" + operator.valueOf("csrf") + "&ticket=" + operator.valueOf("ticket");
        operator.press("confirm").follow("Open").shows("<i>一</i>", "华东");
        assertEquals(303, operator.post("/confirm", form));

        List<ReceivedMessage> stored = admin.messages().byKey("Typed", "k2", 0, Long.MAX_VALUE, 10);
        assertEquals(1, stored.size());
        assertEquals(" <i>一</i>\n+%20 ", new String(stored.get(0).body(), StandardCharsets.UTF_8));

        operator.open("/change/send?topic=Typed")
                .fill("encoding", "hex")
                .fill("body", "00 ff\n41")
                .reviewAndConfirm();
        operator.follow("Open").shows("00 ff 41", "..A");
    }

    @Test
    void brokerSetting_changes_andABadValueIsRefused() throws Exception {
        String node = admin.groups().get(0).leader();
        operator.open("/brokers?find=fileReserved")
                .follow("Edit")
                .fill("value", "48")
                .press("review")
                .shows("72\t48");
        operator.press("confirm");
        assertEquals("48", admin.nodes().settings(node).get("fileReservedTime"));

        for (String key : BrokerChanges.LIVE_SETTINGS) {
            operator.open("/change/edit-setting?broker=broker-a&key=" + key)
                    .press("review")
                    .shows("Nothing has been changed yet");
            operator.open("/change/edit-setting?broker=broker-a&key=" + key)
                    .fill("value", "soon:x")
                    .press("review")
                    .shows("soon:x")
                    .hides("id=\"confirm\"");
        }
        assertEquals("48", admin.nodes().settings(node).get("fileReservedTime"));
    }

    @Test
    void badSourceAddress_getsNoReview() throws Exception {
        admin.users().create(new UserInfo("remote", "secret", UserInfo.NORMAL, UserInfo.ENABLE));
        operator.open("/change/add-rule?user=remote")
                .fill("resourceName", "Orders")
                .fill("actions", "Pub")
                .fill("sources", "10.0.0.300")
                .press("review")
                .shows("is not an address")
                .hides("id=\"confirm\"");
    }

    @Test
    void address_cannotClaimAResend() throws Exception {
        operator.open("/dead-letters/nobody?resent=5").hides("Messages resent");
        assertEquals(200, operator.status());
    }

    @Test
    void liveSettings_areThoseThatTheBrokerCanChange() {
        String refusal = assertThrows(
                        RequestFailedException.class,
                        () -> admin.nodes().changeSetting(admin.groups().get(0).leader(), "maxConnections", "7"))
                .getMessage();
        List<String> changeable = new ArrayList<>(BrokerChanges.LIVE_SETTINGS);
        changeable.remove("messageDelayLevel");
        assertTrue(refusal.contains(changeable + " and, by itself, messageDelayLevel"), refusal);
    }

    @Test
    void change_needsASession_itsCsrfToken_andItsOwnTicket() throws Exception {
        create("Kept", 0);
        operator.open("/change/delete-topic?topic=Kept");
        String csrf = "csrf=" + operator.valueOf("csrf");
        String ticket = "&typed=Kept&ticket=" + operator.valueOf("ticket");
        assertEquals(403, operator.post("/confirm", "csrf=" + ticket));
        assertEquals(403, operator.post("/confirm?" + csrf, ticket));
        assertEquals(409, operator.post("/confirm", csrf + "&typed=Kept&ticket=guess"));
        operator.open("/confirm?" + csrf + ticket);
        try (Operator other = new Operator(console.address())) {
            other.open("/change/delete-topic?topic=Kept").shows("User name");
            assertEquals(403, other.post("/confirm", csrf + ticket));
            assertEquals(403, other.post("/dead-letters/any", "letter=broker-a:0:0"));
            other.open(console.signInLink().orElseThrow().toString());
            assertEquals(403, other.post("/confirm", csrf + ticket));
            assertEquals(409, other.post("/confirm", "csrf=" + other.valueOf("csrf") + ticket));
        }
        operator.press("leave").shows("Read-only");
        assertEquals(403, operator.post("/confirm", csrf + ticket));
        assertTrue(topic("Kept").isPresent());
    }

    @Test
    void brokerWithoutAuthentication_letsNoUserSignIn() throws Exception {
        admin.users().create(new UserInfo("eve", "secret", UserInfo.SUPER, UserInfo.ENABLE));
        try (Operator eve = new Operator(console.address())) {
            eve.signIn("eve", "secret").shows("Wrong user name or password.");
        }
    }

    @Test
    void adminPasswordAlone_guardsEveryPage_butTheHealthCheck() throws Exception {
        try (Console guarded =
                        Console.start(new ConsoleConfig("127.0.0.1", 0, null, cluster.nameServers(), " pass word "));
                Operator visitor = new Operator(guarded.address())) {
            assertEquals(Optional.empty(), guarded.signInLink());
            assertEquals(200, visitor.post("/healthz", ""));
            assertEquals(403, visitor.post("/topics", ""));
            visitor.open("/charts/rates").shows("User name");
            visitor.open("/topics?system=on")
                    .hides("TBW102")
                    .fill("user", "admin")
                    .fill("password", "wrong!")
                    .press("sign-in")
                    .hides("wrong!");
            visitor.fill("password", " pass word ").press("sign-in").shows("TBW102");
            visitor.open("/sign-in?next=//elsewhere.invalid/");
            assertEquals("/", visitor.valueOf("next"));
        }
    }
}
