package io.triadmq.ops.cli.access;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.triadmq.broker.Broker;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.TestNameServer;
import io.triadmq.broker.fixture.TestNode;
import io.triadmq.broker.remoting.RequestTable;
import io.triadmq.client.Credentials;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.AuditLog;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.produce.Producer;
import io.triadmq.nameserver.NameServerConfig;
import io.triadmq.nameserver.access.AccessSettings;
import io.triadmq.nameserver.audit.NameServerAudit;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.ops.text.AuditText;
import io.triadmq.protocol.audit.AuditCode;
import io.triadmq.protocol.audit.AuditQuery;
import io.triadmq.protocol.audit.AuditRecord;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.Quota;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.RequestSignature;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.testing.Waiter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The audit trail of a broker group of three and a NameServer, all with authentication. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("system")
final class AuditIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Waiter WAIT = Waiter.within(TIMEOUT);
    private static final String NODE = "{\"accessKey\":\"node\",\"secretKey\":\"node-secret\"}";
    private static final Credentials ROOT = new Credentials("root", "root-secret");

    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final ch.qos.logback.classic.Logger file =
            (ch.qos.logback.classic.Logger) LoggerFactory.getLogger("triadmq.audit");
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
        }
    };

    private TestNameServer nameServer;
    private TestGroup group;
    private String nameServers;
    private Admin admin;
    private RpcClient rpc;

    @BeforeAll
    void start(@TempDir Path root) throws Exception {
        appender.start();
        file.setLevel(ch.qos.logback.classic.Level.INFO);
        file.setAdditive(false);
        file.addAppender(appender);
        nameServer = new TestNameServer(open -> new NameServerConfig(
                open.bindAddress(),
                open.listenPort(),
                open.nodeSilenceMillis(),
                open.maxConnections(),
                open.metrics(),
                open.disclosure(),
                0,
                AccessSettings.OPEN.withEnabled(true).withCredentials(NODE)));
        nameServers = nameServer.address();
        group = TestGroup.found(
                root,
                3,
                Map.of(
                        "brokerName", "broker-a",
                        "namesrvAddr", nameServers,
                        "authorizationEnabled", "true",
                        "initAuthenticationUser", "{\"username\":\"root\",\"password\":\"root-secret\"}",
                        "innerClientAuthenticationCredentials", NODE));
        admin = new Admin(nameServers, TIMEOUT, ROOT);
        rpc = RpcClients.create(null);
        for (Broker broker : brokers()) {
            WAIT.until(() -> ask(broker.clientAddress(), ROOT, Command.request(RequestCode.AUTH_LIST_USER))
                            .code()
                    == 0);
        }
        WAIT.until(() ->
                admin.groups().size() == 1 && admin.groups().get(0).addresses().size() == 3);
    }

    @AfterAll
    void stop() {
        rpc.close();
        admin.close();
        group.kill();
        nameServer.close();
        file.detachAppender(appender);
    }

    @Test
    void topicChanges_haveTheirSenderAndBothValues() {
        admin.audit().actFor("ann@shell");
        admin.putTopic(TopicSpec.of("Orders", 2));
        admin.putTopic(TopicSpec.of("Orders", 4));
        admin.deleteTopic("Orders");
        admin.audit().actFor(null);

        List<AuditRecord> records = search("ann", "Orders", "topic");
        assertEquals(
                List.of("topic.put", "topic.put", "topic.delete"),
                records.stream().map(AuditRecord::action).toList());
        assertEquals(Map.of(), records.get(0).before());
        assertEquals(
                Map.of("readQueueNums", "2", "writeQueueNums", "2"),
                records.get(1).before());
        assertEquals(
                Map.of("readQueueNums", "4", "writeQueueNums", "4"),
                records.get(1).after());
        AuditRecord deletion = records.get(2);
        assertEquals("4", deletion.before().get("writeQueueNums"));
        assertEquals(Map.of(), deletion.after());
        assertEquals(AuditRecord.DONE, deletion.result());
        assertEquals("root", deletion.actor().user());
        assertTrue(
                deletion.actor().authenticated() && deletion.actor().address().startsWith("127.0.0.1:"));
        assertTrue(lines.contains(new String(deletion.toJson(), StandardCharsets.UTF_8)));

        long time = deletion.timeMillis();
        assertEquals(
                deletion,
                admin.audit()
                        .search(new AuditQuery(time, time, "", "Topic:Orders", "topic.delete", "", 5))
                        .records()
                        .get(0));
        assertEquals(
                List.of(),
                admin.audit()
                        .search(new AuditQuery(0, time - 1, "", "Orders", "topic.delete", "", 5))
                        .records());
        assertEquals(List.of(), search("bob", "Orders", ""));
        AuditLog.Page cut =
                admin.audit().search(new AuditQuery(0, Long.MAX_VALUE, "ann", "Orders", "topic.put", "", 1));
        assertEquals(List.of(records.get(1)), cut.records());
        assertTrue(cut.more());
    }

    @Test
    void eachKindOfObject_hasItsOldAndNewValue() throws Exception {
        admin.putTopic(TopicSpec.of("Stock", 1));
        admin.awaitRoute("Stock", List.of("broker-a"));
        try (Producer producer = producer()) {
            producer.send(new Message("Stock", new byte[1]));
            producer.send(new Message("Stock", new byte[1]));
        }
        admin.consumerGroups().put(new GroupSpec("billing", true, true, 3));
        admin.consumerGroups().put(new GroupSpec("billing", true, true, 5));
        assertChanged("group.put", "billing", "retryMaxTimes: 3 → 5");
        admin.setOffsets("billing", Map.of(new MessageQueue("Stock", "broker-a", 0), 1L));
        admin.setOffsets("billing", Map.of(new MessageQueue("Stock", "broker-a", 0), 2L));
        assertChanged("offset.set", "billing", "Stock/0: 1 → 2");
        admin.consumerGroups().reset("billing", "Stock", 0);
        assertChanged("offset.reset", "Stock", "Stock/0: 2 → 0");
        admin.consumerGroups().share("idle", "Stock", true, 0);
        assertChanged("group.mode", "idle", "mode: pull → pop");
        admin.quotas().put(new Quota(Quota.TOPIC, "Stock", 1000L, null, null, null));
        admin.quotas().put(new Quota(Quota.TOPIC, "Stock", 2000L, null, null, null));
        assertChanged("quota.put", "Topic:Stock", "sendMessages: 1000 → 2000");
        admin.nodes().changeSetting(follower().clientAddress(), "fileReservedTime", "100");
        admin.nodes().changeSetting(follower().clientAddress(), "fileReservedTime", "200");
        assertChanged("config.update", "fileReservedTime", "fileReservedTime: 100 → 200");
        assertEquals(2, search("", "fileReservedTime", "").size(), "only the receiving node records");
        admin.nodes().allowWritesTo("Stock", false);
        assertChanged("write-ban.add", "Stock", "writeBan: false → true");
        admin.keyValues().put("notes", "owner", "ann");
        admin.keyValues().put("notes", "owner", "bob");
        assertChanged("kv.put", "notes/owner", "value: ann → bob");
        admin.consumerGroups().delete("billing", true);
        assertChanged("group.delete", "billing", "retryMaxTimes: 5 → -");
    }

    @Test
    void forcedCommit_namesItsTransaction() throws Exception {
        admin.putTopic(TopicSpec.of("Payments", 1));
        Command half = send("Payments")
                .with("sysFlag", 4)
                .with("properties", "TRAN_MSG\1true\2PGROUP\1shop\2UNIQ_KEY\1tx-1\2");
        assertEquals(0, ask(follower().clientAddress(), ROOT, half).code());
        admin.transactions().commit(admin.transactions().find("tx-1"));
        assertChanged("transaction.resolve", "tx-1", "messages.0.state: open → -");
        assertEquals("commit", search("", "tx-1", "").get(0).request().get("action"));
    }

    @Test
    void noRecord_holdsASecret() throws Exception {
        admin.users().create(new UserInfo("eve", "first-hunter2", null, null));
        admin.users().update(new UserInfo("eve", "second-hunter2", null, "disable"));
        assertChanged("user.update", "eve", "userStatus: enable → disable");
        assertEquals(
                "(hidden)", search("", "eve", "user.update").get(0).request().get("password"));
        admin.users().putRules(rules("eve", "Topic:Eve*"));
        assertChanged("acl.put", "eve", "Topic:Eve*: - → Allow [Get]");
        admin.users().delete("eve");
        String node = follower().clientAddress();
        for (String body :
                List.of("{\"password\":hunter2}", "hunter2", "[\"hunter2\"]", "{\"password\":[\"hunter2\"]}")) {
            ask(node, ROOT, withBody(RequestCode.AUTH_CREATE_USER, body).with("username", "x"));
        }
        for (String body : List.of(
                "innerClientAuthenticationCredentials={\"accessKey\":\"a\",\"secretKey\":\"hunter2\"}",
                "initAuthenticationUser={\"username\":\"a\",\"password\":\"hunter2\"}",
                "misspelt={\"password\":\"hunter2\"}",
                "tls.server.keyPassword=hunter2")) {
            ask(node, ROOT, withBody(RequestCode.UPDATE_BROKER_CONFIG, body));
            ask(nameServers, ROOT, withBody(RequestCode.UPDATE_NAMESRV_CONFIG, body));
        }
        assertEquals(4, search("", "User:x", "user.create").size());
        String all = lines + " " + search("", "", "");
        for (String secret : List.of("hunter2", "root-secret", "node-secret", "Signature")) {
            assertFalse(all.contains(secret), secret);
        }
    }

    @Test
    void usersText_cannotForgeARecord() throws Exception {
        String node = follower().clientAddress();
        String forged = "x\"}\n{\"action\":\"forged\"}\r\u2028\u001b[2J\u202e";
        ask(
                node,
                ROOT,
                Command.request(RequestCode.DELETE_TOPIC_IN_BROKER)
                        .with("topic", forged)
                        .with("onBehalfOf", forged));
        ask(node, new Credentials(forged, "s"), Command.request(RequestCode.AUTH_LIST_USER));
        String records = "[" + lines.get(0).replaceFirst("\"action\":\"[^\"]*", "\"action\":\"forged") + "]";
        assertEquals(
                ResponseCode.NO_PERMISSION,
                ask(node, ROOT, withBody(AuditCode.APPEND_AUDIT, records)).code());
        Command hidden = Command.request(RequestCode.DELETE_TOPIC_IN_BROKER)
                .with("topic", "Any")
                .with(TriadCode.SendField.FORWARDED_FOR, "127.0.0.1:1");
        assertEquals(ResponseCode.NO_PERMISSION, ask(node, ROOT, hidden).code());
        admin.audit().report("forged", "Topic:Reported", "done", "");

        assertEquals("reported.forged", search("root", "Reported", "").get(0).action());
        assertEquals(List.of(), search("", "", "forged"));
        assertEquals(2, lines.stream().filter(line -> line.contains("[2J")).count());
        for (String line : lines) {
            assertFalse(Pattern.compile("[\\p{Cc}\u2028\u202e]").matcher(line).find(), line);
            assertNotEquals(
                    "forged", JsonMappers.plain().readTree(line).get("action").asString(""));
        }
    }

    @Test
    void refusals_nameTheUserAndTheObject() throws Exception {
        admin.users().create(new UserInfo("bob", "bob-hunter2", null, null));
        Credentials bob = new Credentials("bob", "bob-hunter2");
        String leader = leader().clientAddress();
        ask(leader, bob, Command.request(RequestCode.DELETE_TOPIC_IN_BROKER).with("topic", "Payroll"));
        ask(leader, bob, send("Payroll"));
        ask(leader, new Credentials("bob", "wrong"), send("Payroll"));
        ask(
                nameServers,
                bob,
                Command.request(RequestCode.WIPE_WRITE_PERM_OF_BROKER).with("brokerName", "broker-a"));
        assertEquals(
                ResponseCode.NO_PERMISSION,
                ask(leader, bob, Command.request(AuditCode.SEARCH_AUDIT)).code());

        WAIT.until(() -> search("bob", "", "").size() == 5);
        assertEquals(
                Set.of(
                        "topic.delete [Topic:Payroll] true",
                        "access [Topic:Payroll] true",
                        "login [] false",
                        "write-ban.add [BrokerGroup:broker-a] true",
                        "access [Cluster:DefaultCluster] true"),
                search("bob", "", "").stream()
                        .filter(record -> record.result().equals(AuditRecord.DENIED))
                        .map(record -> record.action() + " " + record.objects() + " "
                                + record.actor().authenticated())
                        .collect(Collectors.toSet()));
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void floodOfReports_fromAUserWithoutRights_displacesNoOtherRecord() throws Exception {
        admin.putTopic(TopicSpec.of("Ledger", 1));
        admin.users().create(new UserInfo("mia", "mia-hunter2", null, null));
        Credentials mia = new Credentials("mia", "mia-hunter2");
        String leader = leader().clientAddress();
        ask(
                leader,
                ROOT,
                Command.request(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET)
                        .with("group", "books")
                        .with("topic", "Ledger")
                        .with("timestamp", 0)
                        .with("isForce", "true"));
        assertEquals(1, search("root", "books", "offset.reset").size());

        String longest = "漢".repeat(500);
        // 65 rounds are more than the storage of a kind.
        int rounds = Integer.getInteger("triad.audit.reportRounds", 5);
        int linesBefore = lines.size();
        for (int round = 0; round < rounds; round++) {
            Command report = Command.request(AuditCode.REPORT_AUDIT)
                    .with("object", longest)
                    .with("detail", longest)
                    .with("onBehalfOf", longest)
                    .with("result", round % 10 == 0 ? "denied" : "done");
            IntStream.range(0, 250)
                    .mapToObj(n -> report.copy().with("event", n + longest))
                    .map(each ->
                            rpc.invoke(leader, RequestSignature.sign(each, mia.accessKey(), mia.secretKey()), TIMEOUT))
                    .toList()
                    .forEach(answer -> assertEquals(0, answer.join().code()));
        }
        ask(leader, mia, Command.request(RequestCode.DELETE_TOPIC_IN_BROKER).with("topic", "Ledger"));

        assertEquals(1, search("root", "books", "offset.reset").size());
        assertTrue(
                lines.stream().anyMatch(line -> line.contains("mia") && line.contains("topic.delete")),
                "the refusal is recorded");
        assertTrue(lines.size() - linesBefore < 250 * rounds / 2, "most reports are only counted");
    }

    @Test
    void emptyList_needsNoRight_andLeavesNoRecord() throws Exception {
        admin.users().create(new UserInfo("max", "max-hunter2", null, null));
        Credentials max = new Credentials("max", "max-hunter2");
        for (int code : List.of(
                RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST)) {
            for (String body : List.of("{}", "{\"topicConfigList\":[],\"groupConfigList\":[]}")) {
                ask(leader().clientAddress(), max, withBody(code, body));
            }
        }

        assertEquals(List.of(), search("max", "", ""));
    }

    /** The requests lack their arguments, so most of them fail. That is recorded too. */
    @Test
    @Order(Order.DEFAULT + 1)
    void everyChangingRequest_leavesOneRecord() throws Exception {
        // A node records at most 50 failures a minute of one address, so the followers take turns.
        Broker leader = leader();
        List<Broker> followers =
                brokers().stream().filter(broker -> !broker.equals(leader)).toList();
        int turn = 0;
        for (int code : RequestTable.codes()) {
            if (RequestTable.audit(code) != null) {
                assertRecorded(followers.get(turn++ % followers.size()).clientAddress(), code);
            }
        }
        for (int code : NameServerAudit.CHANGES.keySet()) {
            assertRecorded(nameServers, code);
        }
    }

    private void assertRecorded(String address, int code) throws Exception {
        Command request = Command.request(code)
                .with("producerGroup", "triad-admin")
                .with("topic", "%RETRY%nobody")
                .with("target", "none")
                .with("onBehalfOf", "code" + code + "@test");
        Command answer = ask(address, ROOT, request);
        assertDoesNotThrow(
                () -> WAIT.until(() -> search("code" + code, "", "").stream()
                        .anyMatch(it -> !it.result().equals(AuditRecord.STARTED))),
                () -> "code " + code + " was answered with " + answer.remark());
        assertEquals(1, search("code" + code, "", "").size(), "code " + code);
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void floodOfRefusals_leavesFewRecords_whileSendsGoOn() throws Exception {
        int refusals = Integer.getInteger("triad.audit.refusals", 5_000);
        admin.putTopic(TopicSpec.of("Busy", 1));
        admin.awaitRoute("Busy", List.of("broker-a"));
        String leader = leader().clientAddress();
        Semaphore inFlight = new Semaphore(200);
        AtomicInteger refused = new AtomicInteger();
        int before = lines.size();
        long start = System.nanoTime();
        try (Producer producer = producer()) {
            for (int i = 0; i < refusals; i++) {
                inFlight.acquire();
                var unused = rpc.invoke(leader, RequestSignature.sign(send("Busy"), "guess" + i, "wrong"), TIMEOUT)
                        .whenComplete((answer, failure) -> {
                            refused.addAndGet(answer != null && answer.code() == ResponseCode.NO_PERMISSION ? 1 : 0);
                            inFlight.release();
                        });
                if (i % 250 == 0) {
                    producer.send(new Message("Busy", new byte[1]));
                }
            }
            inFlight.acquire(200);
        }
        long minutes = Duration.ofNanos(System.nanoTime() - start).toMinutes() + 2;
        int records = lines.size() - before;
        System.out.println(
                refused + " refusals, " + records + " records, " + (System.nanoTime() - start) / 1_000_000 + " ms");
        assertEquals(refusals, refused.get());
        assertTrue(records > 0 && records <= 51 * minutes, records + " records");
        assertEquals(refusals / 250, admin.content("Busy").get(0).endOffset());
    }

    @Test
    @Order(Order.DEFAULT + 3)
    void records_surviveTheNodeThatMadeThem() throws Exception {
        admin.putTopic(TopicSpec.of("Doomed", 1));
        TestNode leader = group.node(group.leader());
        Command delete = Command.request(RequestCode.DELETE_TOPIC_IN_BROKER).with("topic", "Doomed");
        assertEquals(0, ask(leader.address(), ROOT, delete).code());
        leader.kill();
        leader();

        WAIT.until(() -> !search("root", "Doomed", "topic.delete").isEmpty());
        assertEquals(
                AuditRecord.DONE,
                search("root", "Doomed", "topic.delete").get(0).result());
        admin.keyValues().put("notes", "late", "x");
        WAIT.until(() -> search("root", "notes/late", "").stream()
                .anyMatch(it -> it.result().equals(AuditRecord.DONE)));
    }

    private void assertChanged(String action, String object, String change) {
        // A server answers without its record if storing that takes 2 s.
        WAIT.await().untilAsserted(() -> {
            List<AuditRecord> records = search("root", object, action);
            assertFalse(records.isEmpty(), action);
            AuditRecord last = records.get(records.size() - 1);
            assertTrue(AuditText.details(last).contains(change), last::toString);
        });
    }

    private List<AuditRecord> search(String user, String object, String action) {
        return admin.audit()
                .search(new AuditQuery(0, Long.MAX_VALUE, user, object, action, "", 1000))
                .records();
    }

    private Producer producer() {
        return Producer.builder("shop")
                .nameServers(nameServers)
                .credentials(ROOT)
                .sendTimeout(TIMEOUT)
                .build();
    }

    private static AclInfo rules(String user, String resource) {
        AclInfo.Entry rule = new AclInfo.Entry(resource, List.of("Get"), List.of(), "Allow");
        return new AclInfo("User:" + user, List.of(new AclInfo.Policy(null, List.of(rule))));
    }

    private static Command send(String topic) {
        return withBody(RequestCode.SEND_MESSAGE, "body")
                .with("producerGroup", "shop")
                .with("topic", topic)
                .with("defaultTopic", "TBW102")
                .with("defaultTopicQueueNums", 1)
                .with("queueId", 0)
                .with("sysFlag", 0)
                .with("bornTimestamp", 1)
                .with("flag", 0);
    }

    private static Command withBody(int code, String body) {
        return Command.request(code).withBody(body.getBytes(StandardCharsets.UTF_8));
    }

    private Command ask(String address, Credentials user, Command request) throws Exception {
        return rpc.invoke(address, RequestSignature.sign(request, user.accessKey(), user.secretKey()), TIMEOUT)
                .get();
    }

    private Broker leader() throws Exception {
        return await(true);
    }

    private Broker follower() throws Exception {
        await(true);
        return await(false);
    }

    private List<Broker> brokers() {
        return group.running().stream().map(TestNode::broker).toList();
    }

    private Broker await(boolean leading) throws Exception {
        List<Broker> found = new ArrayList<>();
        WAIT.until(() -> found.addAll(brokers().stream()
                .filter(broker -> broker.leadership().current().leading() == leading)
                .toList()));
        return found.get(0);
    }
}
