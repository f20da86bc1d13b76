package io.triadmq.broker;

import static io.triadmq.broker.fixture.Waits.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Code;
import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.catalog.CatalogDelivery;
import io.triadmq.protocol.catalog.CatalogStatus;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.RequestSignature;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Changes of the catalog while broker-b is down, with access control on. broker-c is another cluster on the same NameServer. */
@Tag("system")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class CatalogIT {
    private static final int NODES = 3;

    private final WireClient wire = new WireClient();
    private TestCluster cluster;
    private TestGroup a;
    private TestGroup b;

    @BeforeAll
    void start(@TempDir Path root) throws Exception {
        cluster = GrpcGroups.cluster(root, 1, RootClient.SECURE);
        a = cluster.group(0);
        b = GrpcGroups.add(cluster, NODES, RootClient.SECURE);
        awaitAgreement();
    }

    @AfterAll
    void stop() {
        wire.close();
        cluster.close();
    }

    private void awaitAgreement() throws Exception {
        until("broker-b to have the catalog", () -> {
            CatalogDelivery delivery = CatalogDelivery.of(atA(Command.request(ClusterCode.CATALOG_STATUS)));
            return delivery != null && delivery.reached().contains("broker-b");
        });
    }

    private Command atA(Command request) {
        return RootClient.ask(a.address(0), request.with(CatalogDelivery.AWAIT, "true"));
    }

    private void stopB() throws Exception {
        awaitAgreement();
        b.awaitApplied();
        b.crash();
        until(
                "routes without broker-b",
                () -> RootClient.ask(
                                        cluster.nameServers(),
                                        Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC)
                                                .with("topic", "broker-b"))
                                .code()
                        == ResponseCode.TOPIC_NOT_EXIST);
    }

    private void startB() throws Exception {
        b.start();
    }

    private int send(String user, String address, String topic) {
        return wire.call(
                        address,
                        RequestSignature.sign(WireClient.send(topic, 0, user, ""), user, RootClient.passwordOf(user)))
                .join()
                .code();
    }

    @Test
    void layoutChange_extendsATopicToAnotherBrokerGroup() throws Exception {
        RootClient.createTopic(a, "Extended", 1, "");
        until(
                "the change",
                () -> atA(Command.request(ClusterCode.CHANGE_LAYOUT)
                                        .with("topic", "Extended")
                                        .with("layout", "broker-a:1;broker-b:1")
                                        .with("pauseMillis", 0))
                                .code()
                        == ResponseCode.SUCCESS);

        until("the topic at broker-b", () -> topicAt(b, "Extended") == ResponseCode.SUCCESS);
    }

    @Test
    void returningBrokerGroup_appliesTheDeletionsAndTheNewUser_beforeItServes() throws Exception {
        RootClient.createTopic(cluster, "Kept", 1);
        RootClient.createTopic(cluster, "Dropped", 1);
        RootClient.createUser(a, "leaver", RootClient.allow("Topic:Kept", "Pub"));
        until(
                "a user of broker-a to send to broker-b",
                () -> send("leaver", b.address(0), "Kept") == ResponseCode.SUCCESS);
        stopB();
        try {
            Command deleted = WireClient.ok(
                    atA(Command.request(RequestCode.AUTH_DELETE_USER).with("username", "leaver")));
            assertEquals(Set.of("broker-b"), CatalogDelivery.of(deleted).pending());
            WireClient.ok(atA(Command.request(ClusterCode.DELETE_CLUSTER_TOPIC).with("topic", "Dropped")));
            WireClient.ok(atA(Command.request(ClusterCode.PLACE_TOPIC)
                    .with("topic", "Placed")
                    .with("brokerName", "broker-b")));
            RootClient.createUser(a, "joiner", RootClient.allow("Topic:Kept", "Pub"));
        } finally {
            startB();
        }
        for (int node = 0; node < NODES; node++) {
            String address = b.address(node);
            until("the refusal of the deleted user", () -> {
                int code = send("leaver", address, "Kept");
                assertNotEquals(ResponseCode.SUCCESS, code);
                return code == ResponseCode.NO_PERMISSION;
            });
            until("the new user's send", () -> send("joiner", address, "Kept") == ResponseCode.SUCCESS);
        }
        until("the topic's deletion", () -> topicAt(b, "Dropped") == ResponseCode.TOPIC_NOT_EXIST);
        until("the new topic", () -> topicAt(b, "Placed") == ResponseCode.SUCCESS);
    }

    private int topicAt(TestGroup group, String topic) {
        return RootClient.ask(
                        group.address(0),
                        Command.request(RequestCode.GET_TOPIC_CONFIG).with("topic", topic))
                .code();
    }

    @Test
    void topicOfABrokerGroupThatIsDown_isNotCreatedElsewhere() throws Exception {
        RootClient.createTopic(b, "Fifo", 4, "+message.type=FIFO");
        RootClient.createTopic(b, "Plain", 4, "");
        GrpcClient client = GrpcClient.of(a, 0, RootClient.ROOT);
        stopB();
        try {
            until(
                    "broker-a to miss broker-b",
                    () -> !CatalogDelivery.of(atA(Command.request(ClusterCode.CATALOG_STATUS)))
                            .pending()
                            .isEmpty());
            for (String topic : List.of("Fifo", "Plain")) {
                GrpcSends.assertCode(Code.HA_NOT_AVAILABLE, client.route(topic).getStatus());
                assertEquals(Code.HA_NOT_AVAILABLE, GrpcSends.codeOf(client, GrpcSends.fifo(topic, "key")));
                assertEquals(ResponseCode.SYSTEM_ERROR, send(RootClient.ROOT, a.address(0), topic));
                Command made = atA(Command.request(TriadCode.MAKE_TOPIC)
                        .with("topic", topic)
                        .with("queues", 4));
                assertTrue(made.remark().contains("lives on broker-b"), made.remark());
            }
            until(
                    "a topic that is really new",
                    () -> client.route("New").getStatus().getCode() == Code.OK);
        } finally {
            startB();
        }
        awaitAgreement();
        for (String topic : List.of("Fifo", "Plain")) {
            assertNotEquals(
                    ResponseCode.SUCCESS, send(RootClient.ROOT, a.address(0), topic), "a retry with the old route");
            assertEquals(ResponseCode.TOPIC_NOT_EXIST, topicAt(a, topic));
            until("the old queues", () -> client.route(topic).getMessageQueuesCount() == 4);
        }
    }

    @Test
    void clustersThatShareANameServer_stayApart() throws Exception {
        Map<String, String> settings = new HashMap<>(RootClient.SECURE);
        settings.put("brokerClusterName", "Other");
        TestGroup c = GrpcGroups.add(cluster, 1, settings);
        RootClient.createUser(c, "stranger");
        awaitAgreement();
        Command status = WireClient.ok(atA(Command.request(ClusterCode.CATALOG_STATUS)));
        assertEquals(
                List.of("broker-a", "broker-b"),
                BodyCodec.decode(status.body(), CatalogStatus.class).members());
        assertEquals(
                ResponseCode.USER_NOT_EXIST,
                atA(Command.request(RequestCode.AUTH_GET_USER).with("username", "stranger"))
                        .code());
    }
}
