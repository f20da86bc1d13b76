package io.triadmq.broker;

import static io.triadmq.broker.GrpcClient.resource;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Address;
import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Endpoints;
import apache.rocketmq.v2.GetOffsetRequest;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.HeartbeatResponse;
import apache.rocketmq.v2.Language;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.Permission;
import apache.rocketmq.v2.PullMessageRequest;
import apache.rocketmq.v2.QueryOffsetRequest;
import apache.rocketmq.v2.QueryRouteResponse;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.SyncLiteSubscriptionRequest;
import apache.rocketmq.v2.TelemetryCommand;
import apache.rocketmq.v2.UA;
import apache.rocketmq.v2.UpdateOffsetRequest;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.broker.grpc.base.Statuses;
import io.triadmq.protocol.body.AllProducers;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.ConsumerConnection;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.message.SysFlag;
import io.triadmq.testing.TestPorts;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Routes, sessions and the port, with a broker group of three nodes and one of a single node. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("system")
final class GrpcFrontIT {
    private static final Endpoints LOAD_BALANCER = GrpcClient.endpoints("192.0.2.1", 443);

    private static final Set<Integer> WITHOUT_GRPC = new HashSet<>();

    private static TestCluster cluster;
    private static TestGroup a;
    private static TestGroup b;

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        cluster = GrpcGroups.cluster(root, 3, node -> {
            Map<String, String> keys = new HashMap<>(Map.of(
                    "metricsExporterType", "PROM", "metricsPromExporterPort", "0", "messageDelayLevel", "2s 1m"));
            if (WITHOUT_GRPC.contains(node)) {
                keys.put("grpcPort", "0");
            }
            return keys;
        });
        a = cluster.group(0);
        b = GrpcGroups.add(
                cluster,
                1,
                Map.of(
                        "autoCreateTopicEnable",
                        "false",
                        "transactionCheckInterval",
                        "1000",
                        "transactionTimeOut",
                        "1000"));
        RootClient.createTopic(cluster, "orders", 2);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static GrpcClient atFollower() throws Exception {
        return GrpcClient.of(a, a.follower());
    }

    /** Each queue as its broker group, its id and the ports of its endpoint. */
    private static List<String> queues(QueryRouteResponse route) {
        assertEquals(Statuses.OK, route.getStatus());
        return route.getMessageQueuesList().stream()
                .map(queue -> queue.getBroker().getName() + "/" + queue.getId()
                        + queue.getBroker().getEndpoints().getAddressesList().stream()
                                .map(Address::getPort)
                                .toList())
                .toList();
    }

    private static List<String> orders(List<Integer> portsOfA, List<Integer> portsOfB) {
        return List.of(
                "broker-a/0" + portsOfA, "broker-a/1" + portsOfA, "broker-b/0" + portsOfB, "broker-b/1" + portsOfB);
    }

    private static List<String> ordersWithAllMembers() {
        return orders(
                List.of(GrpcGroups.port(a, 0), GrpcGroups.port(a, 1), GrpcGroups.port(a, 2)),
                List.of(GrpcGroups.port(b, 0)));
    }

    private static void assertStatus(Code code, String part, Status status) {
        assertEquals(code, status.getCode(), status.getMessage());
        assertTrue(status.getMessage().contains(part), status.getMessage());
    }

    @Test
    void everyNode_givesTheSameRoute_withAllMembersOfAllBrokerGroups() throws Exception {
        for (GrpcClient client :
                List.of(GrpcClient.of(a, 0), GrpcClient.of(a, 1), GrpcClient.of(a, 2), GrpcClient.of(b, 0))) {
            Waits.until("the whole route", () -> queues(client.route("orders")).equals(ordersWithAllMembers()));
            for (MessageQueue queue : client.route("orders").getMessageQueuesList()) {
                assertEquals(0, queue.getBroker().getId());
                assertEquals(Permission.READ_WRITE, queue.getPermission());
                assertTrue(queue.getAcceptMessageTypesList().contains(MessageType.FIFO));
            }
        }
    }

    @Test
    void nodeSdk_getsOneAddressPerBrokerGroup() throws Exception {
        GrpcClient client = GrpcClient.of(a, 1).header("x-mq-language", "HTTP");
        List<String> expected = orders(List.of(GrpcGroups.port(a, 1)), List.of(GrpcGroups.port(b, 0)));
        Waits.until("the route", () -> queues(client.route("orders")).equals(expected));
    }

    @Test
    void loadBalancer_isEchoedForEveryBrokerGroup() {
        assertEquals(
                orders(List.of(443), List.of(443)), queues(GrpcClient.of(a, 0).route("orders", LOAD_BALANCER)));
    }

    @Test
    void missingTopic_isCreatedThroughAFollower_unlessThatIsTurnedOff() throws Exception {
        assertStatus(
                Code.TOPIC_NOT_FOUND,
                "triad topic create fresh",
                GrpcClient.of(b, 0).route("fresh").getStatus());
        GrpcClient client = atFollower();
        Waits.until("the topic", () -> client.route("fresh").getMessageQueuesCount() == 8);
        RootClient.execute(a, Command.request(RequestCode.GET_TOPIC_CONFIG).with("topic", "fresh"));
        assertStatus(
                Code.ILLEGAL_TOPIC,
                "character ' '",
                atFollower().route("no good").getStatus());
    }

    @Test
    void queuePermissions_followTheTopic() throws Exception {
        RootClient.execute(
                b,
                Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                        .with("topic", "shrunk")
                        .with("readQueueNums", 2)
                        .with("writeQueueNums", 1)
                        .with("perm", 6));
        assertEquals(
                List.of(Permission.READ_WRITE, Permission.READ),
                GrpcClient.of(b, 0).route("shrunk").getMessageQueuesList().stream()
                        .map(MessageQueue::getPermission)
                        .toList());
    }

    @Test
    void producerOnAFollower_getsItsSettings_andIsListedUntilItLeaves() throws Exception {
        GrpcClient client = atFollower().header("x-mq-language", "GO");
        TelemetryCommand answer =
                client.telemetry(client.producerSettings("orders")).next();
        assertEquals(Statuses.OK, answer.getStatus());
        assertEquals(4 << 20, answer.getSettings().getPublishing().getMaxBodySize());
        assertTrue(answer.getSettings().getBackoffPolicy().hasExponentialBackoff());
        assertEquals(Statuses.OK, client.heartbeat());
        Waits.until("the producer in the list", () -> producers(a, "orders").contains(client.clientId() + " GO"));
        assertEquals(Statuses.OK, client.terminate());
        assertFalse(producers(a, "orders").contains(client.clientId() + " GO"));
    }

    private static List<String> producers(TestGroup group, String topic) {
        Command answer = RootClient.ask(group.address(0), Command.request(RequestCode.GET_ALL_PRODUCER_INFO));
        if (answer.code() != ResponseCode.SUCCESS) {
            return List.of(); // an election
        }
        return BodyCodec.decode(answer.body(), AllProducers.class).data().getOrDefault(topic, List.of()).stream()
                .map(producer -> producer.clientId() + " " + producer.language())
                .toList();
    }

    @Test
    void consumerOnAFollower_getsItsGroupsSettings_andIsListedUntilItsConnectionBreaks() throws Exception {
        RootClient.execute(
                a,
                Command.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP)
                        .withBody("{\"groupName\":\"billing\",\"consumeMessageOrderly\":true,\"retryMaxTimes\":4}"
                                .getBytes(StandardCharsets.UTF_8)));
        GrpcClient client = atFollower();
        Settings own = client.consumerSettings("billing", "orders", "a||b");
        GrpcClient.Telemetry telemetry = client.telemetry(own);
        Settings settings = telemetry.next().getSettings();
        assertTrue(settings.getSubscription().getFifo());
        assertEquals(32, settings.getSubscription().getReceiveBatchSize());
        assertEquals(5, settings.getBackoffPolicy().getMaxAttempts());
        assertEquals(
                60,
                settings.getBackoffPolicy().getCustomizedBackoff().getNext(1).getSeconds());

        telemetry.write(own.toBuilder()
                .setUserAgent(UA.newBuilder().setLanguage(Language.NODE_JS))
                .build());
        assertEquals(
                2,
                telemetry
                        .next()
                        .getSettings()
                        .getBackoffPolicy()
                        .getExponentialBackoff()
                        .getInitial()
                        .getSeconds());
        Supplier<Command> members = () -> RootClient.ask(
                a.address(0),
                Command.request(RequestCode.GET_CONSUMER_CONNECTION_LIST).with("consumerGroup", "billing"));
        Waits.until("the consumer in the list", () -> members.get().code() == ResponseCode.SUCCESS);
        ConsumerConnection listed = BodyCodec.decode(members.get().body(), ConsumerConnection.class);
        assertEquals(client.clientId(), listed.connectionSet().iterator().next().clientId());
        assertEquals(Set.of("a", "b"), listed.subscriptionTable().get("orders").tagsSet());

        client.close();
        Waits.until("the consumer to go", () -> members.get().code() == ResponseCode.CONSUMER_NOT_ONLINE);
    }

    @Test
    void producerBehindALoadBalancer_isAskedByAnotherBrokerGroup() throws Exception {
        RootClient.createTopic(b, "payments", 1, "");
        GrpcClient client = atFollower();
        GrpcClient.Telemetry telemetry = client.telemetry(client.producerSettings("payments").toBuilder()
                .setAccessPoint(LOAD_BALANCER)
                .build());
        assertEquals(Statuses.OK, telemetry.next().getStatus());
        Waits.until(
                "the producer at the other broker group",
                () -> client.heartbeat().equals(Statuses.OK)
                        && producers(b, "payments").contains(client.clientId() + " JAVA"));

        try (WireClient crashing = new WireClient()) {
            String properties = WireClient.property("TRAN_MSG", "true")
                    + WireClient.property("PGROUP", "payments")
                    + WireClient.property("UNIQ_KEY", "half-1");
            WireClient.ok(crashing.ask(
                    b.address(0),
                    WireClient.send("payments", 0, "half", properties)
                            .with("a", "payments")
                            .with("f", SysFlag.TRANSACTION_PREPARED)));
        }
        Message asked = telemetry.next().getRecoverOrphanedTransactionCommand().getMessage();
        assertEquals("half-1", asked.getSystemProperties().getMessageId());

        assertEquals(Statuses.OK, client.terminate());
        Waits.until(
                "the producer to go there too", () -> producers(b, "payments").isEmpty());
    }

    @Test
    void badSettings_getAnErrorWithValuesThatLetTheSdkStart() throws Exception {
        GrpcClient client = GrpcClient.of(a, 0);
        GrpcClient.Telemetry telemetry = client.telemetry(client.consumerSettings("no good", "orders", "*"));
        assertStatus(Code.ILLEGAL_CONSUMER_GROUP, "no good", telemetry.next().getStatus());
        telemetry.write(Settings.getDefaultInstance());
        assertStatus(
                Code.UNRECOGNIZED_CLIENT_TYPE, "client type", telemetry.next().getStatus());
        telemetry.write(client.producerSettings(
                IntStream.range(0, 1001).mapToObj(i -> "t" + i).toArray(String[]::new)));
        assertStatus(Code.PAYLOAD_TOO_LARGE, "1000 topics", telemetry.next().getStatus());
        telemetry.write(client.consumerSettings("g", "orders", "*").toBuilder()
                .setClientType(ClientType.LITE_PUSH_CONSUMER)
                .build());
        TelemetryCommand lite = telemetry.next();
        assertStatus(Code.NOT_IMPLEMENTED, "lite topics", lite.getStatus());
        assertTrue(lite.getSettings().hasBackoffPolicy());
    }

    @Test
    void liteTopicsAndPulls_areRefusedWithTheReason() {
        MessagingServiceGrpc.MessagingServiceBlockingStub stub =
                GrpcClient.of(a, 0).stub();
        assertStatus(
                Code.NOT_IMPLEMENTED,
                "lite topics",
                stub.syncLiteSubscription(SyncLiteSubscriptionRequest.newBuilder()
                                .setTopic(resource("orders"))
                                .build())
                        .getStatus());
        for (Status status : List.of(
                stub.pullMessage(PullMessageRequest.getDefaultInstance()).next().getStatus(),
                stub.updateOffset(UpdateOffsetRequest.getDefaultInstance()).getStatus(),
                stub.getOffset(GetOffsetRequest.getDefaultInstance()).getStatus(),
                stub.queryOffset(QueryOffsetRequest.getDefaultInstance()).getStatus())) {
            assertStatus(Code.NOT_IMPLEMENTED, "SimpleConsumer", status);
        }
    }

    @Test
    void malformedCalls_getTheProtocolsStatusCodes() {
        assertStatus(
                Code.CLIENT_ID_REQUIRED,
                "x-mq-client-id",
                GrpcClient.of(a, 0).header("x-mq-client-id", null).heartbeat());
        MethodDescriptor<HeartbeatRequest, HeartbeatResponse> heartbeat = MessagingServiceGrpc.getHeartbeatMethod();
        MethodDescriptor.Marshaller<byte[]> raw = new MethodDescriptor.Marshaller<>() {
            @Override
            public InputStream stream(byte[] bytes) {
                return new ByteArrayInputStream(bytes);
            }

            @Override
            public byte[] parse(InputStream bytes) {
                throw new UnsupportedOperationException();
            }
        };
        HeartbeatResponse response = ClientCalls.blockingUnaryCall(
                GrpcClient.of(a, 0).channel(),
                heartbeat.toBuilder(raw, heartbeat.getResponseMarshaller()).build(),
                CallOptions.DEFAULT,
                new byte[] {-1, -1, -1});
        assertStatus(Code.BAD_REQUEST, "not a valid protobuf", response.getStatus());
    }

    @Test
    void tls_isServedOnTheSamePort_withTheCertificateOfTheRemotingPort() throws Exception {
        try (GrpcClient client = new GrpcClient(TestPorts.OWN_HOST, GrpcGroups.port(a, 0), GrpcClient.trustingTls())) {
            assertEquals(Statuses.OK, client.heartbeat());
        }
        assertEquals(certificateAt(a.broker(0).port()), certificateAt(GrpcGroups.port(a, 0)));
    }

    private static Certificate certificateAt(int port) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, GrpcClient.trustingAnyone(), null);
        try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(TestPorts.OWN_HOST, port)) {
            return socket.getSession().getPeerCertificates()[0];
        }
    }

    @Test
    void statusAndMetrics_showThePort() throws Exception {
        GrpcClient client = GrpcClient.of(a, 2);
        assertEquals(Statuses.OK, client.heartbeat());
        assertEquals(
                TestPorts.OWN_HOST + ":" + GrpcGroups.port(a, 2),
                a.broker(2).status().grpcAddress());
        URI metrics =
                URI.create("http://" + TestPorts.OWN_HOST + ":" + a.broker(2).metricsPort() + "/metrics");
        String text = HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(metrics).build(), HttpResponse.BodyHandlers.ofString())
                .body();
        for (String series : List.of(
                "triad_grpc_calls_total{code=\"OK\",method=\"Heartbeat\"}",
                "triad_grpc_connections{transport=\"plain\"}",
                "triad_grpc_clients")) {
            assertTrue(
                    Pattern.compile("(?m)^" + Pattern.quote(series) + " [1-9]")
                            .matcher(text)
                            .find(),
                    series);
        }
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void leaderCrash_changesNoRoute_andCallsReachTheNewLeader() throws Exception {
        GrpcClient client = atFollower();
        Waits.until("the whole route", () -> queues(client.route("orders")).equals(ordersWithAllMembers()));
        int leader = a.leader();
        a.node(leader).crash();
        assertEquals(ordersWithAllMembers(), queues(client.route("orders")));
        Waits.until(
                "a topic from the new leader",
                () -> client.route("after-crash").getStatus().equals(Statuses.OK));
        assertEquals(ordersWithAllMembers(), queues(client.route("orders")));
        WITHOUT_GRPC.add(leader);
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void plannedStop_endsStreams_andNoRouteSendsClientsToTheStoppedBrokerGroup() throws Exception {
        GrpcClient client = GrpcClient.of(b, 0);
        GrpcClient.Telemetry telemetry = client.telemetry(client.producerSettings("orders"));
        assertEquals(Statuses.OK, telemetry.next().getStatus());
        b.node(0).stop();
        assertEquals(io.grpc.Status.Code.OK, telemetry.end().getCode());
        GrpcClient other = atFollower();
        Waits.until("a route without the stopped node", () -> queues(other.route("orders")).stream()
                .noneMatch(queue -> queue.contains("" + GrpcGroups.port(b, 0))));
    }

    @Test
    @Order(Order.DEFAULT + 3)
    void memberWithoutGrpcAndRemovedMember_leaveTheRoute() throws Exception {
        for (int node : WITHOUT_GRPC) {
            a.node(node).start();
        }
        int leader = a.leader();
        List<Integer> serving = IntStream.range(0, 3)
                .filter(node -> !WITHOUT_GRPC.contains(node))
                .boxed()
                .toList();
        int removed = serving.get(serving.get(0) == leader ? 1 : 0);
        int kept = serving.get(serving.get(0) == leader ? 0 : 1);
        GrpcClient atRemoved = GrpcClient.of(a, removed);
        GrpcClient atKept = GrpcClient.of(a, kept);
        String both = "broker-a/0"
                + serving.stream().map(node -> GrpcGroups.port(a, node)).toList();
        Waits.until("a route without the member", () -> queues(atRemoved.route("orders"))
                .contains(both));

        GrpcClient.Telemetry telemetry = atRemoved.telemetry(atRemoved.producerSettings("orders"));
        Command remove = Command.request(TriadCode.REMOVE_MEMBER).with(TriadCode.MemberField.ID, "n" + removed);
        Waits.until(
                "the removal",
                () -> RootClient.ask(a.address(kept), remove.copy()).code() == ResponseCode.SUCCESS);
        assertEquals(io.grpc.Status.Code.UNAVAILABLE, telemetry.end().getCode());
        Waits.until("a route without the removed member", () -> queues(atKept.route("orders"))
                .contains("broker-a/0" + List.of(GrpcGroups.port(a, kept))));
    }
}
