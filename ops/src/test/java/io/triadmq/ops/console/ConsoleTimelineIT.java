package io.triadmq.ops.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Credentials;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator who knows only an order's number finds the cause with one search, and removes it with the offered button. */
@Tag("system")
final class ConsoleTimelineIT {
    private static final Duration TIMEOUT = RestartableBroker.TIMEOUT;
    private static final Credentials ROOT = new Credentials("root", "root-secret");

    private static RestartableBroker cluster;
    private static Admin admin;
    private static Producer producer;
    private static Console console;

    private final Operator operator = new Operator(console.address());

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new RestartableBroker(
                directory,
                Map.of(
                        "messageDelayLevel", "1h 1h 1h 1h",
                        "authorizationEnabled", "true",
                        "initAuthenticationUser", "{\"username\":\"root\",\"password\":\"root-secret\"}",
                        "innerClientAuthenticationCredentials",
                                "{\"accessKey\":\"node\",\"secretKey\":\"node-secret\"}"));
        admin = new Admin(cluster.nameServers(), TIMEOUT, ROOT);
        Waiter.within(TIMEOUT)
                .await()
                .ignoreExceptionsInstanceOf(RequestFailedException.class)
                .untilAsserted(() -> admin.users().all());
        producer = Producer.builder("shop")
                .nameServers(cluster.nameServers())
                .credentials(ROOT)
                .sendTimeout(TIMEOUT)
                .build();
        console = Console.start(new ConsoleConfig("127.0.0.1", 0, null, cluster.nameServers()), null, ROOT);
    }

    @AfterAll
    static void stop() {
        console.close();
        producer.close();
        admin.close();
        cluster.close();
    }

    @BeforeEach
    void signIn() throws IOException {
        operator.open(console.signInLink().orElseThrow().toString());
    }

    @AfterEach
    void closeBrowser() {
        operator.close();
    }

    private static MessageQueue create(String topic) {
        admin.putTopic(TopicSpec.of(topic, 1));
        admin.awaitRoute(topic, List.of("broker-a"));
        return new MessageQueue(topic, "broker-a", 0);
    }

    private static Message message(String topic, String body) {
        return new Message(topic, body.getBytes(StandardCharsets.UTF_8));
    }

    private static PushConsumer consume(String group, String topic, Runnable listener) {
        return PushConsumer.builder(group)
                .nameServers(cluster.nameServers())
                .credentials(ROOT)
                .startPosition(StartPosition.first())
                .subscribe(topic, "*")
                .startConcurrent(messages -> {
                    listener.run();
                    return ConcurrentListener.Result.SUCCESS;
                });
    }

    private Operator search(String key) throws IOException {
        return operator.fill("q", key).press("explain");
    }

    @Test
    void deadLetter_showsItsErrorAsText_andIsResentWithItsButton() throws Exception {
        create("Invoices");
        admin.consumerGroups().put(new GroupSpec("billing", true, true, 0));
        String id = producer.send(message("Invoices", "<i>paid").withShardingKey("<i>17 & 18"))
                .msgId();
        AtomicBoolean repaired = new AtomicBoolean();
        try (PushConsumer unused = consume("billing", "Invoices", () -> {
            if (!repaired.get()) {
                throw new IllegalStateException("<i>no VAT rate");
            }
        })) {
            operator.openUntil("/dead-letters/billing", "<i>no VAT rate").hides("<i>");
            operator.open("/groups?find=billing").follow("1").shows(id);
            search("<i>17 & 18")
                    .shows("billing has given up", "<i>no VAT rate", "<i>paid")
                    .hides("<i>");

            repaired.set(true);
            operator.follow("Resend").hides("already resent").press("confirm").shows("resent to the consumer group: 1");
            operator.openUntil("/explain?q=" + id, "billing has committed the message,");
            operator.open("/change/resend-letter?group=billing&id=" + id).shows("Left out, because already resent");
        }
    }

    @Test
    void retry_showsItsError_onlyToUsersWhoMayReadTheMessage() throws Exception {
        create("Payroll");
        create("Canteen");
        producer.send(message("Payroll", "salary").withShardingKey("staff-3"));
        producer.send(message("Canteen", "lunch").withName("staff-3").withDelay(Duration.ofHours(1)));
        try (PushConsumer unused = consume("wages", "Payroll", () -> {
            throw new IllegalStateException("account frozen");
        })) {
            operator.openUntil("/explain?q=staff-3", "wages will retry the message.")
                    .shows("account frozen", "The next retry is due");
            operator.follow("wages").follow("Waiting retries").shows("account frozen");
            operator.follow("Timeline").shows("wages will retry the message.");
        }

        ReceivedMessage waiting = admin.scheduled()
                .list("%RETRY%wages", null, 1)
                .messages()
                .get(0)
                .message();
        assertEquals(
                "java.lang.IllegalStateException: account frozen",
                admin.stories()
                        .of(waiting)
                        .flatMap(story -> story.in("wages"))
                        .orElseThrow()
                        .attempts()
                        .error());

        admin.users().create(new UserInfo("ann", "ann-secret", null, null));
        AclInfo.Entry rule = new AclInfo.Entry("Topic:Canteen", List.of("Get"), List.of(), "Allow");
        admin.users().putRules(new AclInfo("User:ann", List.of(new AclInfo.Policy(null, List.of(rule)))));
        operator.signIn("ann", "ann-secret");
        search("staff-3")
                .shows("Canteen", "only the topics that you may read")
                .hides("Payroll", "salary", "wages", "account frozen");
        operator.open("/scheduled").shows("Canteen\t1").hides("wages");
        assertEquals(
                403,
                operator.open("/scheduled/%25RETRY%25wages")
                        .hides("account frozen")
                        .status());
    }

    @Test
    void pausedGroup_isResumed_andAResetIsUndone_withTheirButtons() throws Exception {
        MessageQueue queue = create("Parcels");
        admin.consumerGroups().put(new GroupSpec("shipping", false, true, 7));
        admin.setOffsets("shipping", Map.of(queue, 0L));
        producer.send(message("Parcels", "packed").withShardingKey("parcel-1"));

        search("parcel-1")
                .shows("shipping is paused.")
                .follow("Resume")
                .press("confirm")
                .shows("Default retry limit\n7");
        search("parcel-1").shows("No running member of shipping");

        admin.consumerGroups().reset("shipping", "Parcels", Long.MAX_VALUE);
        search("parcel-1")
                .shows("An offset reset has moved shipping")
                .follow("Reset to this message")
                .reviewAndConfirm();
        assertEquals(1, admin.progress("shipping", "Parcels").get(0).lag());

        // The button's reset never moves a queue forward.
        operator.open("/change/reset-offsets?group=shipping&topic=Parcels&target=time&resetTime=2999-01-01T00:00")
                .reviewAndConfirm()
                .shows("Reset the offsets");
        assertEquals(1, admin.progress("shipping", "Parcels").get(0).lag());
    }

    @Test
    void messageThatEveryFilterExcludes_isTheHeadline() throws Exception {
        create("Notices");
        for (String tag : List.of("SHIPPED", "delivered")) {
            producer.send(message("Notices", "text").withTag(tag).withShardingKey("notice-1"));
        }
        try (PushConsumer unused = PushConsumer.builder("sms")
                .nameServers(cluster.nameServers())
                .credentials(ROOT)
                .startPosition(StartPosition.first())
                .subscribe("Notices", "shipped || delivered")
                .startConcurrent(messages -> ConcurrentListener.Result.SUCCESS)) {
            operator.openUntil("/explain?q=notice-1", "sms\tcommitted, no failure");
            operator.openUntil("/explain?q=notice-1", "The filter of sms excludes the message.")
                    .hides("nothing stuck");
        }
    }

    @Test
    void openTransaction_leadsToItsResolution() throws Exception {
        create("Payments");
        try (TransactionProducer checkout = TransactionProducer.builder("checkout")
                .nameServers(cluster.nameServers())
                .credentials(ROOT)
                .sendTimeout(TIMEOUT)
                .check((message, id) -> Resolution.UNKNOWN)
                .build()) {
            checkout.send(
                    message("Payments", "paid").withShardingKey("payment-1"), (message, id) -> Resolution.UNKNOWN);
        }
        search("payment-1").shows("transaction is still open", "Producer group checkout");
        operator.openUntil("/explain?q=payment-1", "No producer of that group is connected");
        operator.follow("Show transactions").shows("Payments", "Roll back");
    }

    @Test
    void scheduledMessages_areCounted_paged_andNamedBeforeADeletion() throws Exception {
        create("Timeouts");
        Instant due = Instant.now().plus(Duration.ofHours(1));
        IntStream.range(0, 101)
                .mapToObj(i -> producer.sendAsync(
                        message("Timeouts", "expire").withName("unpaid-" + i).withDeliverAt(due.plusSeconds(i))))
                .toList()
                .forEach(CompletableFuture::join);

        operator.open("/scheduled").shows("Timeouts\t101");
        operator.open("/topics/Timeouts")
                .press("scheduled")
                .shows("unpaid-0", "unpaid-99")
                .hides("unpaid-100");
        operator.follow("Later").shows("unpaid-100").hides("unpaid-99");
        operator.follow("Timeline").shows("The message is scheduled for");
        operator.open("/change/delete-topic?topic=Timeouts").shows("101 scheduled messages");
        assertEquals(400, operator.open("/scheduled/Timeouts?cursor=x").status());
        assertEquals(404, operator.open("/scheduled/Misspelt").status());
    }

    @Test
    void longStory_isContinued_andAnEmptyOneSaysHowFarItLooked() throws Exception {
        create("Clicks");
        String oldest = producer.send(message("Clicks", "first").withShardingKey("visitor-1"))
                .msgId();
        IntStream.range(0, 45)
                .mapToObj(i -> producer.sendAsync(message("Clicks", "next").withShardingKey("visitor-1")))
                .toList()
                .forEach(CompletableFuture::join);

        search("visitor-1")
                .shows("No consumer group reads topic Clicks.", "has not covered all messages")
                .hides(oldest);
        while (!operator.html().contains(oldest)) {
            assertNotEquals(
                    operator.html(),
                    operator.press("continue").shows("only older messages").html());
        }

        search("visitor-2")
                .shows(
                        "No message was found.",
                        "rolled-back database transaction",
                        "held rows",
                        "How far the search looked",
                        "broker-a");
        assertEquals(400, operator.open("/explain?q=+").status());
        assertEquals(400, operator.open("/explain?q=visitor-1&from=x").status());
    }

    @Test
    void hungCall_isShownWithItsMessage_andItsQueueWithItsOwner() throws Exception {
        create("Reports");
        producer.send(message("Reports", "yearly"));
        CompletableFuture<Void> release = new CompletableFuture<>();
        try (PushConsumer consumer = consume("printing", "Reports", release::join)) {
            try {
                operator.openUntil("/groups/printing", "Reports broker-a:0:0").shows("\t1 / ");
                operator.openUntil("/groups/printing", "\t" + consumer.clientId() + "\t");
            } finally {
                release.complete(null);
            }
        }
    }
}
