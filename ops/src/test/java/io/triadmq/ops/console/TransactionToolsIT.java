package io.triadmq.ops.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.client.produce.TransactionResult;
import io.triadmq.ops.cli.ClusterWaits;
import io.triadmq.ops.cli.TriadCli;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.cluster.DrainStatus;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SysFlag;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.transport.RpcClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The command line, the console and RocketMQ's request on the transactions of two broker groups. */
@Tag("system")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class TransactionToolsIT {
    private static final Duration TIMEOUT = Waits.TIMEOUT;
    private static final List<String> GROUPS = List.of("broker-a", "broker-b");
    private static TestCluster cluster;
    private static TriadCli triad;
    private static Admin admin;
    private static RpcClient rpc;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        cluster = new TestCluster(root, 2);
        triad = new TriadCli(cluster);
        for (String group : GROUPS) {
            cluster.add(
                    group,
                    1,
                    Map.of(
                            "transactionTimeOut",
                            "200",
                            "transactionCheckInterval",
                            "200",
                            "transactionCheckMax",
                            "1",
                            "syncFlushTimeout",
                            "60000"));
        }
        ClusterWaits.awaitOneCatalog(cluster, "broker-a", "broker-b");
        admin = new Admin(cluster.nameServers(), TIMEOUT);
        rpc = RpcClients.create();
        List<String> topics = List.of("Ordered", "Parked", "Shown", "Busy");
        topics.forEach(topic -> admin.putTopic(TopicSpec.of(topic, 1)));
        topics.forEach(topic -> admin.awaitRoute(topic, GROUPS));
    }

    @AfterAll
    static void stop() {
        rpc.close();
        admin.close();
        cluster.close();
    }

    private static Command ask(String group, Command request) {
        return rpc.invoke(cluster.node(group + "/n0").broker().clientAddress(), request, TIMEOUT)
                .join();
    }

    /** The topic is also the producer group. This connection answers no check. */
    private static void sendHalf(String group, String topic, String id, Map<String, String> marks) {
        Command send = Command.request(TriadCode.SEND_HALF_MESSAGES)
                .with("a", topic)
                .with("b", topic)
                .with("c", "TBW102")
                .with("d", 1)
                .with("e", 0)
                .with("f", SysFlag.TRANSACTION_PREPARED)
                .with("g", 0)
                .with("h", 0)
                .with("i", MessageProperties.append(MessageProperties.format(marks), PropertyName.UNIQ_KEY, id))
                .withBody(new byte[1]);
        Command answer = ask(group, send);
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
    }

    private static void sendToBoth(String topic, String transaction, String key) {
        GROUPS.forEach(group -> sendHalf(
                group,
                topic,
                transaction + "@" + group,
                Map.of(
                        PropertyName.SHARED_TRANSACTION_ID,
                        transaction,
                        PropertyName.CHECK_UNTIL_RESOLVED,
                        "true",
                        PropertyName.COMMIT_ORDER,
                        "true",
                        PropertyName.SHARDING_KEY,
                        key)));
    }

    private static List<String> delivered(String topic, String group) {
        List<String> ids = new ArrayList<>();
        admin.content(topic).stream()
                .filter(content -> content.queue().brokerName().equals(group))
                .forEach(content -> admin.messages()
                        .browse(content.queue(), 0, content.endOffset(), message -> ids.add(message.msgId())));
        return ids;
    }

    private static void assertFails(String line, int code, String text) {
        assertEquals(code, triad.run(line), triad::said);
        assertTrue(triad.said().contains(text), triad::said);
    }

    @Test
    void databaseTransaction_isResolvedInAllBrokerGroups_inTheOrderOfItsKey() throws Exception {
        List.of("first", "second", "third").forEach(id -> sendToBoth("Ordered", id, "k"));
        sendToBoth("Ordered", "other", "another key");
        triad.until(
                "more checks than the limit",
                () -> admin.transactions().find("first").get(0).checks() > 2);
        triad.ok("transaction commit first --dry-run");
        triad.ok("transaction commit third --broker broker-b");
        assertFails("transaction rollback third", 1, "third@broker-b is committed");
        triad.ok("transaction commit third");
        triad.ok("transaction commit other@broker-a");
        assertEquals(List.of("other@broker-b"), delivered("Ordered", "broker-b"));
        triad.await("transaction show third", 0, "first");
        triad.await("transaction list --state waiting --count 1", 0, "there are more");

        triad.ok("transaction rollback second");
        triad.ok("transaction commit first");
        for (String group : GROUPS) {
            triad.until("the release", () -> delivered("Ordered", group).size() == 3);
            assertEquals(List.of("other@" + group, "first@" + group, "third@" + group), delivered("Ordered", group));
        }
        assertFails("transaction show first", 1, "no pending message");
        assertFails("transaction recheck", 2, "--parked");
    }

    @Test
    void parkedTransaction_isReported_checkedAgain_andDelivered() throws Exception {
        sendHalf("broker-a", "Parked", "late", Map.of());
        triad.until(
                "the warning", () -> triad.run("status") == 0 && triad.said().contains("ran out of checks"));
        MessageQueue shown = new MessageQueue(SystemTopic.TRANSACTION_GIVEN_UP, "broker-a", 0);
        Command resume = Command.request(RequestCode.RESUME_CHECK_HALF_MESSAGE)
                .with("msgId", admin.messages().at(shown, 0).orElseThrow().offsetMsgId());
        assertEquals(ResponseCode.SUCCESS, ask("broker-a", resume.copy()).code());
        triad.until(
                "the second parking", () -> delivered(shown.topic(), "broker-a").size() == 2);

        try (TransactionProducer producer = TransactionProducer.builder("Parked")
                .nameServers(cluster.nameServers())
                .check((message, id) -> Resolution.COMMIT)
                .build()) {
            assertEquals(2, producer.queues("Parked").size());
            // The single check may go out before the broker knows this producer.
            triad.until(
                    "the delivery",
                    () -> triad.run("transaction recheck --parked") == 0
                            && delivered("Parked", "broker-a").equals(List.of("late")));
        }
        assertEquals(
                ResponseCode.ILLEGAL_OPERATION, ask("broker-a", resume.copy()).code());
        assertEquals(
                ResponseCode.SYSTEM_ERROR,
                ask("broker-a", resume.copy().with("msgId", "x")).code());
    }

    @Test
    void console_resolvesAfterAConfirmation() throws Exception {
        sendToBoth("Shown", "dropped", "k");
        sendToBoth("Shown", "kept", "k");
        try (Console console = Console.start(new ConsoleConfig("127.0.0.1", 0, null, cluster.nameServers()));
                Operator operator = new Operator(console.address())) {
            operator.open(console.signInLink().orElseThrow().toString());
            operator.open("/transactions?id=kept")
                    .follow("Recheck")
                    .press("confirm")
                    .shows("Restarted the checks");
            operator.open("/transactions?id=kept")
                    .follow("Commit")
                    .fill("typed", "kept")
                    .press("confirm")
                    .shows("committed, waiting");
            operator.follow("behind an earlier one")
                    .follow("Roll back")
                    .shows("dropped@broker-a", "dropped@broker-b")
                    .fill("typed", "dropped")
                    .press("confirm");
        }
        triad.until("the release", () -> delivered("Shown", "broker-b").equals(List.of("kept@broker-b")));
    }

    @Test
    void threadsThatShareRequests_eachGetTheirOwnResolutionAndOffset() throws Exception {
        MessageQueue queue = new MessageQueue("Busy", "broker-a", 0);
        ExecutorService threads = Executors.newFixedThreadPool(32);
        try (TransactionProducer producer = TransactionProducer.builder("Busy")
                .nameServers(cluster.nameServers())
                .sendTimeout(TIMEOUT)
                .resolveTimeout(TIMEOUT)
                .firstCheckAfter(Duration.ofHours(1))
                .check((message, id) -> Resolution.UNKNOWN)
                .build()) {
            List<Callable<TransactionResult>> sends = IntStream.range(0, 400)
                    .<Callable<TransactionResult>>mapToObj(i -> () -> producer.send(
                            new Message("Busy", new byte[1]),
                            queue,
                            (message, id) -> i % 2 == 0 ? Resolution.COMMIT : Resolution.ROLLBACK))
                    .toList();
            List<Future<TransactionResult>> results = threads.invokeAll(sends);
            List<String> ids = delivered("Busy", "broker-a");
            assertEquals(200, ids.size());
            for (int i = 0; i < results.size(); i++) {
                TransactionResult result = results.get(i).get();
                assertEquals(i % 2 == 0 ? Resolution.COMMIT : Resolution.ROLLBACK, result.confirmed());
                assertEquals(ids.indexOf(result.transactionId()), result.queueOffset());
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void databaseTransaction_blocksADrain_andIsNotResolvedInPartWhileABrokerGroupIsDown() throws Exception {
        sendToBoth("Shown", "split", "k");
        admin.brokerGroups().drain("broker-a", Duration.ZERO, List.of("Shown"));
        assertTrue(admin.brokerGroups()
                .drainStatus("broker-a")
                .items()
                .contains(new DrainStatus.Item(DrainStatus.Item.UNRESOLVED, "Shown", null, 1, true)));

        for (String address : cluster.eachNameServer()) {
            try (Admin one = new Admin(address, TIMEOUT)) {
                triad.until(
                        "the expected broker group",
                        () -> one.brokerGroups().expected().containsKey("broker-b"));
            }
        }
        cluster.group("broker-b").kill();
        assertFails("transaction commit split", 1, "broker-b");
        assertFails("transaction list", 1, "split");
    }
}
