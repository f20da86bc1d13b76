package io.triadmq.ops.cli.broker;

import static io.triadmq.broker.fixture.Waits.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Credentials;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.ops.cli.ClusterWaits;
import io.triadmq.ops.cli.TriadCli;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.protocol.message.StoredMessage;
import io.triadmq.protocol.transaction.TransactionFilter;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.testing.TestPorts;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands in a cluster with authentication, whose broker group b stops and returns. */
@Tag("system")
final class CatalogCommandsIT {
    private static TestCluster cluster;
    private static TriadCli triad;
    private static Admin admin;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        cluster = new TestCluster(root, 2);
        triad = new TriadCli(cluster);
        System.setProperty("triad.accessKey", "root");
        System.setProperty("triad.secretKey", "root-secret");
        for (String group : List.of("a", "b")) {
            cluster.add(
                    group,
                    1,
                    Map.of(
                            "authenticationEnabled",
                            "true",
                            "authorizationEnabled",
                            "false",
                            "accessMessageInMemoryMaxRatio",
                            "0",
                            "initAuthenticationUser",
                            "{\"username\":\"root\",\"password\":\"root-secret\"}",
                            "innerClientAuthenticationCredentials",
                            "{\"accessKey\":\"node\",\"secretKey\":\"node-secret\"}",
                            "metricsExporterType",
                            "PROM",
                            "metricsPromExporterHost",
                            TestPorts.OWN_HOST,
                            "metricsPromExporterPort",
                            Integer.toString(TestPorts.ownPort())));
        }
        ClusterWaits.awaitRegistered(cluster, "a", "b");
        triad.await("topic create Open --queues 1 --group b", ExitCode.OK, "");
        admin = new Admin(cluster.nameServers(), TIMEOUT);
    }

    @AfterAll
    static void stop() {
        System.clearProperty("triad.accessKey");
        System.clearProperty("triad.secretKey");
        admin.close();
        cluster.close();
    }

    @BeforeEach
    void startB() throws Exception {
        cluster.group("b").start();
        ClusterWaits.awaitRegistered(cluster, "a", "b");
        awaitAgreement();
    }

    private static void awaitAgreement() throws Exception {
        triad.until("one catalog", () -> {
            var copies = admin.catalog().status();
            return copies.size() == 2
                    && copies.values().stream()
                            .allMatch(copy ->
                                    copy.isPresent() && copy.get().members().size() == 2)
                    && copies.values().stream()
                                    .map(copy -> copy.orElseThrow().digest())
                                    .distinct()
                                    .count()
                            == 1;
        });
    }

    private static void stopB() throws Exception {
        awaitAgreement();
        awaitAtEachNameServer(
                "the topics of b", one -> one.brokerGroups().expected().containsKey("b"));
        cluster.group("b").kill();
        awaitAtEachNameServer(
                "the end of b", one -> one.catalog().offlineGroups().equals(Set.of("b")));
    }

    private static void awaitAtEachNameServer(String what, Predicate<Admin> condition) throws Exception {
        for (String address : cluster.eachNameServer()) {
            try (Admin one = new Admin(address, TIMEOUT)) {
                triad.until(what, () -> condition.test(one));
            }
        }
    }

    private static void assertSays(String line, int code, String text) {
        assertEquals(code, triad.run(line), triad::said);
        assertTrue(triad.said().contains(text), triad::said);
    }

    private static void sendToB(String topic, int count) {
        sendToB(new Credentials("root", "root-secret"), topic, count);
    }

    private static void sendToB(Credentials user, String topic, int count) {
        try (Producer producer = Producer.builder("p")
                .credentials(user)
                .nameServers(cluster.nameServers())
                .sendTimeout(TIMEOUT)
                .build()) {
            for (int i = 0; i < count; i++) {
                producer.send(new Message(topic, new byte[] {1}), new MessageQueue(topic, "b", 0));
            }
        }
    }

    @Test
    void changesWhileABrokerGroupIsDown_nameIt_andHoldThereWhenItReturns() throws Exception {
        triad.ok("user create former --password secret-1");
        triad.ok("topic create Old --queues 1");
        triad.ok("topic create Kept --queues 1");

        triad.ok("group create retired");
        triad.ok("group reset retired --topic Kept --to begin");
        stopB();

        for (String change : List.of("user update former --status disable", "user delete former")) {
            assertSays(change, ExitCode.FAILED, "not in force in b");
        }
        triad.await("status", ExitCode.FAILED, "b lacks a change of users or rights");
        for (String change : List.of(
                "user create hired --password secret-2",
                "topic delete Old",
                "topic create Kept --permission 4",
                "group create fresh --retries 3",
                "group delete retired",
                "quota set topic Kept --send-messages 5")) {
            assertSays(change, ExitCode.OK, "Broker group b has yet to get this change");
        }
        assertSays("catalog status", ExitCode.OK, "down");
        startB();

        sendToB(new Credentials("hired", "secret-2"), "Open", 1);
        assertThrows(SendRefusedException.class, () -> sendToB(new Credentials("former", "secret-1"), "Open", 1));
        assertEquals(Map.of(), admin.catalog().placement("Old"));
        assertEquals(4, admin.topicSettings("Kept", "b").orElseThrow().perm());
        assertEquals(3, admin.consumerGroups().settings("b").get("fresh").retryMaxTimes());
        assertEquals(List.of(), admin.progress("retired", null));
        assertEquals(1, admin.quotas().all().get("b").size());
        triad.await("status", ExitCode.OK, "");
        triad.await("doctor", ExitCode.OK, "no copies differ");
    }

    @Test
    void topicOfABrokerGroupThatIsDown_isListed_andNotCreatedAgain(@TempDir Path directory) throws Exception {
        triad.ok("topic create Ledger --queues 2 --group b");
        triad.ok("topic create Scrap --queues 1 --group b");
        triad.ok("topic create Abandoned --queues 1 --group b");
        awaitAtEachNameServer(
                "the new topic", one -> one.brokerGroups().expected().toString().contains("Abandoned"));
        stopB();

        assertSays("topic list", ExitCode.OK, "Ledger");
        assertSays("config export", ExitCode.OK, "Ledger");
        assertSays("config export -o json", ExitCode.FAILED, "add --partial");
        assertSays("config export -o json --partial", ExitCode.OK, "Ledger");
        assertSays("topic copy Ledger Orders", ExitCode.FAILED, "nothing was copied");
        for (String line : List.of(
                "topic show Ledger", "topic route Ledger", "message list Ledger", "topic create Ledger --group a")) {
            assertSays(line, ExitCode.FAILED, "topic Ledger exists, but its broker groups are down: b");
        }
        assertSays("topic create Ledger", ExitCode.OK, "Ledger exists, with 2 queues in b");
        Path file = Files.writeString(directory.resolve("topics.json"), "[{\"topicName\":\"Ledger\",\"perm\":4}]");
        assertSays("config import " + file, ExitCode.OK, "not created in a while b is down");
        admin.putTopic(TopicSpec.of("Ledger", 2));
        assertSays("topic create Ledger --queues 4", ExitCode.FAILED, "could reorder messages");
        triad.ok("topic delete Scrap");
        triad.ok("topic delete Abandoned");
        assertSays("status", ExitCode.FAILED, "b is gone");
        assertFalse(triad.said().contains("Abandoned"), triad::said);
        assertEquals(Set.of("b"), admin.catalog().placement("Ledger").keySet());
        assertEquals(Map.of(), admin.catalog().placement("Scrap"));

        triad.ok("broker forget b");
        assertSays("topic create Ledger --queues 1", ExitCode.OK, "Ledger has 1 queues in a");

        assertSays("broker add b", ExitCode.FAILED, "no broker group b waits to be added");
        cluster.group("b").start();
        triad.await("status", ExitCode.FAILED, "triad broker add b");
        triad.ok("topic create Meanwhile --queues 1");
        assertSays("broker add b", ExitCode.OK, "added broker group b");
        startB();
        triad.ok("topic undelete Open");
        assertSays("topic undelete Ledger", ExitCode.FAILED, "there is another topic Ledger");
        assertEquals(Set.of("a"), admin.catalog().placement("Ledger").keySet());
        assertEquals(Set.of("b"), admin.catalog().placement("Open").keySet());
        assertEquals(Map.of(), admin.catalog().placement("Scrap"));
    }

    @Test
    void queuesAddedByMqadmin_areTheBacklogOfAStoppedConsumerGroup() throws Exception {
        triad.ok("topic create Orders --queues 1 --group a");
        consume("billing", "Orders", 0);
        try (RpcClient rpc = RpcClients.create()) {
            Command update = Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                    .with("topic", "Orders")
                    .with("readQueueNums", 1)
                    .with("writeQueueNums", 1);
            assertEquals(
                    ResponseCode.SUCCESS,
                    rpc.invoke(admin.groups().get(1).leader(), update, TIMEOUT)
                            .get()
                            .code());
        }
        admin.awaitRoute("Orders", List.of("b"));
        assertBacklogOnB("billing", "Orders");
    }

    @Test
    void queuesOfABrokerGroupThatWasDown_areTheBacklogOfAConsumerGroupThatBeganMeanwhile() throws Exception {
        triad.ok("topic create Parcels --queues 1");
        stopB();
        consume("labels", "Parcels", 0);
        consume("shipping", "Parcels", 0);
        startB();
        triad.until("the queue of b", () -> admin.progress("labels", "Parcels").size() == 2);
        assertBacklogOnB("shipping", "Parcels");

        try (RpcClient rpc = RpcClients.create()) {
            Command fromEnd = Command.request(RequestCode.POP_MESSAGE)
                    .with("consumerGroup", "labels")
                    .with("topic", "Parcels")
                    .with("queueId", 0)
                    .with("maxMsgNums", 32)
                    .with("invisibleTime", 1000)
                    .with("pollTime", 0)
                    .with("bornTime", System.currentTimeMillis())
                    .with("initMode", 1);
            assertEquals(
                    10,
                    StoredMessage.decodeAll(rpc.invoke(admin.groups().get(1).leader(), fromEnd, TIMEOUT)
                                    .get()
                                    .body())
                            .size());
        }
    }

    private static void assertBacklogOnB(String group, String topic) throws Exception {
        triad.until("the queue of b", () -> admin.progress(group, topic).size() == 2);
        sendToB(topic, 10);
        triad.ok("group create audit");
        triad.ok("group reset audit --topic " + topic + " --to now");
        triad.until(
                "the backlog",
                () -> triad.run("group show " + group + " -o json") == ExitCode.OK
                        && JsonMappers.plain()
                                .readTree(triad.printed())
                                .findValuesAsString("left")
                                .contains("10"));
        triad.until("the drain's item", () -> {
            triad.run("broker drain b --check");
            return triad.printed()
                    .lines()
                    .anyMatch(line -> line.matches("unread +" + topic + " +" + group + " +10 .*"));
        });
        triad.until("the metric", () -> {
            try (InputStream page = URI.create("http://" + TestPorts.OWN_HOST + ":"
                            + cluster.node("b/n0").broker().metricsPort() + "/metrics")
                    .toURL()
                    .openStream()) {
                return new String(page.readAllBytes(), StandardCharsets.UTF_8)
                        .contains(
                                "triad_consumer_backlog{consumer_group=\"" + group + "\",topic=\"" + topic + "\"} 10");
            }
        });
        consume(group, topic, 10);
    }

    /** The consumer would start at the end of a queue in which its consumer group has no offset. */
    private static void consume(String group, String topic, int count) throws Exception {
        Set<Long> offsets = ConcurrentHashMap.newKeySet();
        try (PushConsumer consumer = PushConsumer.builder(group)
                .nameServers(cluster.nameServers())
                .subscribe(topic, "*")
                .startPosition(StartPosition.last())
                .startConcurrent(messages -> {
                    messages.forEach(message -> offsets.add(message.queueOffset()));
                    return ConcurrentListener.Result.SUCCESS;
                })) {
            triad.until(
                    count + " messages",
                    () -> offsets.size() == count
                            && admin.consumerGroups().names().contains(group)
                            && !admin.progress(group, topic).isEmpty());
        }
    }

    @Test
    void status_warnsOfANameServerWithoutAuthentication() {
        triad.run("status");
        assertTrue(triad.said().contains("accepts unsigned registrations"), triad::said);
    }

    @Test
    void topicWithAPendingMessage_isDeletedWithAWarning() throws Exception {
        triad.ok("topic create Payments --queues 1");
        try (TransactionProducer producer = TransactionProducer.builder("payer")
                .nameServers(cluster.nameServers())
                .sendTimeout(TIMEOUT)
                .check((message, id) -> Resolution.UNKNOWN)
                .build()) {
            producer.send(new Message("Payments", new byte[] {1}), (message, id) -> Resolution.UNKNOWN);
        }

        assertSays("topic delete Payments --dry-run", ExitCode.OK, "triad transaction list --topic Payments");
        assertEquals(2, admin.catalog().placement("Payments").size());
        assertSays("topic delete Payments", ExitCode.OK, "pending transactional messages");
        assertEquals(Map.of(), admin.catalog().placement("Payments"));
        admin.transactions()
                .rollback(admin.transactions().list(TransactionFilter.ALL, 1).messages());
    }

    @Test
    void namespaceSwitch_isRefusedWhileAnotherBrokerGroupHasABacklog() throws Exception {
        triad.ok("topic create prod%Jobs --queues 1 --group b");
        sendToB("prod%Jobs", 1);
        String node = admin.groups().get(0).leader();
        triad.ok("broker config " + node + " separateGrpcNamespaces=true --ignore *");
        String change = "broker config " + node + " separateGrpcNamespaces=false";

        assertSays(change, ExitCode.FAILED, "1 no-consumer in prod%Jobs");
        triad.ok(change + " --ignore prod%*");
        assertEquals("false", admin.nodes().settings(node).get("separateGrpcNamespaces"));
    }

    @Test
    @Tag("long")
    void brokerGroupWithoutAMajority_holdsUpNoChange(@TempDir Path root) throws Exception {
        try (TestCluster own = new TestCluster(root, 2)) {
            TriadCli atOwn = new TriadCli(own);
            own.add("a", 3);
            own.add("b", 1);
            ClusterWaits.awaitRegistered(own, "a", "b");
            atOwn.await("doctor", ExitCode.OK, "no copies differ");
            atOwn.ok("catalog own b");
            atOwn.ok("user create former --password secret-1");
            atOwn.ok("topic create Old --queues 1");
            atOwn.await("doctor", ExitCode.OK, "no copies differ");
            own.node("a/n0").kill();
            own.node("a/n1").kill();

            assertEquals(ExitCode.FAILED, atOwn.run("user delete former"), atOwn::said);
            assertTrue(atOwn.said().contains("not in force in a"), atOwn::said);
            for (String change : List.of("topic create New", "topic delete Old")) {
                atOwn.ok(change);
                assertTrue(atOwn.said().contains("Broker group a has yet"), atOwn::said);
            }
        }
    }

    @Test
    @Tag("long")
    void brokerGroupsWithDifferentNodeCredentials_areNamedByStatus(@TempDir Path root) throws Exception {
        try (TestCluster own = new TestCluster(root, 2)) {
            TriadCli atOwn = new TriadCli(own);
            for (String group : List.of("a", "b")) {
                String login = "{\"accessKey\":\"node\",\"secretKey\":\"secret-of-" + group + "\"}";
                own.add(
                        group,
                        1,
                        Map.of("innerClientAuthenticationCredentials", login, "authenticationEnabled", "false"));
            }
            atOwn.until(
                    "the condition",
                    () -> own.node("b/n0").broker().status().conditions().stream()
                            .anyMatch(condition -> condition.toString().contains("catalog-not-shared")));
            atOwn.await("status", ExitCode.OK, "cannot join the cluster of a; give all broker groups the same");
        }
    }
}
