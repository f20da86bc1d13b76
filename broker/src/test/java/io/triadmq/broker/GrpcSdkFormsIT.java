package io.triadmq.broker;

import static io.triadmq.broker.GrpcClient.resource;
import static io.triadmq.broker.GrpcSends.assertCode;
import static io.triadmq.broker.GrpcSends.half;
import static io.triadmq.broker.GrpcSends.message;
import static io.triadmq.broker.GrpcSends.sendOk;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Encoding;
import apache.rocketmq.v2.Endpoints;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.Language;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.TelemetryCommand;
import apache.rocketmq.v2.UA;
import com.google.protobuf.ByteString;
import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Makes the calls that each SDK's source makes, with generated stubs. No SDK runs here. The last test stops a node. */
@Tag("system")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class GrpcSdkFormsIT {
    private static final String LARGE = "x".repeat((4 << 20) - 100);

    private TestCluster cluster;

    @BeforeAll
    void start(@TempDir Path root) throws Exception {
        cluster = GrpcGroups.cluster(root, 3, RootClient.SECURE);
        GrpcGroups.add(cluster, 1, RootClient.SECURE);
        RootClient.createTopic(cluster, "Both", 1);
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private GrpcClient client(String language) {
        return client(language, 0);
    }

    private GrpcClient client(String language, int node) {
        return GrpcClient.of(cluster.group(0), node, RootClient.ROOT).header("x-mq-language", language);
    }

    private static List<Endpoints> endpoints(GrpcClient client, String topic) {
        return client.route(topic).getMessageQueuesList().stream()
                .map(queue -> queue.getBroker().getEndpoints())
                .distinct()
                .toList();
    }

    private static void heartbeat(GrpcClient client, ClientType type, String group) {
        HeartbeatRequest request = HeartbeatRequest.newBuilder()
                .setClientType(type)
                .setGroup(resource(group))
                .build();
        assertCode(Code.OK, client.stub().heartbeat(request).getStatus());
    }

    private static Message zlib(String topic, String text) throws IOException {
        ByteString.Output body = ByteString.newOutput();
        try (OutputStream out = new DeflaterOutputStream(body)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return message(topic, "", fields -> fields.setBodyEncoding(Encoding.GZIP)).toBuilder()
                .setBody(body.toByteString())
                .build();
    }

    @Test
    void emptyBody_isRefusedWithACodeThatRustKnows() {
        assertEquals(Code.BAD_REQUEST, GrpcSends.codeOf(client("RUST"), message("Both", "")));
    }

    @Test
    void cpp_signsWithARegion_sendsZlibAsGzip_andGets40401WhenNothingIsLeft() throws Exception {
        RootClient.createTopic(cluster.group(0), "Cpp", 1, "");
        GrpcClient cpp = client("CPP");
        cpp.header("authorization", cpp.header("authorization").replace("=root", "=root/cn-hangzhou/RocketMQ"));
        sendOk(cpp, zlib("Cpp", "text"));

        GrpcConsumer consumer = new GrpcConsumer(cpp, "cpp", "Cpp");
        List<Message> received =
                consumer.receive(consumer.simple().clearLongPollingTimeout()).ok();
        assertEquals(List.of("text"), GrpcConsumer.bodies(received));
        assertEquals(Code.OK, consumer.ack(received.get(0)));
        for (int node = 0; node < 3; node++) {
            GrpcConsumer idle = new GrpcConsumer(client("CPP", node), "cpp", "Cpp");
            assertCode(Code.MESSAGE_NOT_FOUND, idle.receive(idle.simple()).status());
            assertCode(Code.MESSAGE_NOT_FOUND, idle.receive(idle.push()).status());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"DOTNET", "PYTHON"})
    void producerWithoutAStream_getsAnEndpointThatItTakesForNew_andThenItsChecks(String language) throws Exception {
        RootClient.createTopic(cluster.group(1), language, 1, "");
        GrpcClient producer = client(language);
        List<Endpoints> first = endpoints(producer, "Both");
        heartbeat(producer, ClientType.PRODUCER, "");
        String transaction = sendOk(producer, half(language, "open", 1)).getTransactionId();

        List<Endpoints> second = endpoints(producer, "Both");
        assertNotEquals(first, second);
        assertEquals(1, second.size());
        GrpcClient.Telemetry stream = producer.telemetry(producer.producerSettings());

        assertEquals(transaction, GrpcSends.nextCheck(stream).getTransactionId());
        assertEquals(second, endpoints(producer, language));
    }

    @Test
    void consumerWithoutAStream_isListed_andKeepsItsEndpoint() throws Exception {
        int leader = cluster.group(0).leader();
        GrpcClient consumer = client("DOTNET", leader);
        List<Endpoints> first = endpoints(consumer, "Both");
        heartbeat(consumer, ClientType.SIMPLE_CONSUMER, "listed");

        Command list = RootClient.execute(
                cluster.group(0),
                Command.request(RequestCode.GET_CONSUMER_CONNECTION_LIST).with("consumerGroup", "listed"));
        assertTrue(new String(list.body(), StandardCharsets.UTF_8).contains(consumer.clientId()));
        assertEquals(first, endpoints(consumer, "Both"));
    }

    @Test
    void rustHalfMessage_isRefusedUntilAProducerCanBeAsked() throws Exception {
        RootClient.createTopic(cluster.group(1), "Halves", 1, "");
        Status refusal = GrpcSends.send(client("RUST"), half("Halves", "m", 1)).getStatus();
        assertCode(Code.PRECONDITION_FAILED, refusal);

        GrpcClient restarted = client("RUST");
        GrpcClient.Telemetry stream = restarted.telemetry(restarted.producerSettings());
        stream.next();
        GrpcClient.Telemetry ofOneCall = restarted.telemetry(restarted.producerSettings());
        ofOneCall.next();
        ofOneCall.complete();
        String transaction = sendOk(restarted, half("Halves", "m", 1)).getTransactionId();
        assertEquals(transaction, GrpcSends.nextCheck(stream).getTransactionId());
    }

    @Test
    void rust_staysAtItsAccessPoint_andReachesAllBrokerGroups() throws Exception {
        GrpcClient rust = client("RUST");
        for (int i = 0; i < 30; i++) {
            sendOk(rust, message("Both", "m"));
        }

        assertFalse(GrpcSends.stored(cluster, 1, "Both", 1).isEmpty());
        assertEquals(List.of(rust.accessPoint()), endpoints(rust, "Both"));
    }

    @Test
    void largeBody_comesAsGzip_exceptForRust() throws Exception {
        RootClient.createTopic(cluster.group(0), "Large", 1, "");
        sendOk(client("CPP"), zlib("Large", LARGE));

        for (String language : List.of("DOTNET", "GO")) {
            GrpcConsumer consumer = new GrpcConsumer(client(language), language, "Large");
            Message received = consumer.await(1, consumer.simple()).get(0);
            assertEquals(Encoding.GZIP, received.getSystemProperties().getBodyEncoding());
        }
        GrpcConsumer rust = new GrpcConsumer(client("RUST"), "rust", "Large");
        assertCode(
                Code.MESSAGE_BODY_TOO_LARGE,
                rust.receive(rust.simple().clearLongPollingTimeout()).status());
    }

    @Test
    void halfMessage_whoseCheckTheProducerCouldNotReceive_isRefused() {
        assertEquals(Code.MESSAGE_BODY_TOO_LARGE, GrpcSends.codeOf(client("DOTNET"), half("Both", LARGE, 1)));
    }

    @Test
    void routeNamesPriority_onlyForPython() {
        Map.of("PYTHON", true, "DOTNET", false)
                .forEach((language, named) -> assertEquals(
                        named,
                        client(language)
                                .route("Both")
                                .getMessageQueues(0)
                                .getAcceptMessageTypesList()
                                .contains(MessageType.PRIORITY)));
    }

    @Test
    void refusedSettings_letAnOldPythonConsumerStart_inOrder() throws Exception {
        RootClient.createUser(cluster.group(0), "guest");
        for (var expected : Map.of("5.0.6", Code.OK, "5.1.2", Code.UNAUTHORIZED).entrySet()) {
            GrpcClient python = GrpcClient.of(cluster.group(0), 0, "guest").header("x-mq-language", "PYTHON");
            TelemetryCommand answer = python.telemetry(python.consumerSettings("closed", "Both", "*").toBuilder()
                            .setUserAgent(
                                    UA.newBuilder().setLanguage(Language.PYTHON).setVersion(expected.getKey()))
                            .build())
                    .next();
            assertCode(expected.getValue(), answer.getStatus());
            assertTrue(answer.getSettings().getSubscription().getFifo());
            GrpcConsumer consumer = new GrpcConsumer(python, "closed", "Both");
            assertCode(Code.UNAUTHORIZED, consumer.receive(consumer.push()).status());
        }
    }

    @Test
    @Tag("long")
    void acknowledgementsThroughAnotherNode_doNotFillTheClientsLimit() throws Exception {
        RootClient.createTopic(cluster.group(0), "Fast", 1, "");
        int leader = cluster.group(0).leader();
        GrpcConsumer receiving = new GrpcConsumer(client("RUST", leader), "fast", "Fast");
        GrpcConsumer acknowledging = new GrpcConsumer(client("RUST", (leader + 1) % 3), "fast", "Fast");
        Set<String> ids = new HashSet<>();
        for (int round = 0; round < 34; round++) {
            Message[] batch =
                    Stream.generate(() -> message("Fast", "m")).limit(512).toArray(Message[]::new);
            assertEquals(Code.OK, GrpcSends.codeOf(receiving.client, batch));
            List<Message> received = receiving.await(batch.length, receiving.simple());
            received.forEach(message -> ids.add(GrpcSends.idOf(message)));
            assertCode(
                    Code.OK,
                    acknowledging
                            .ack(received.stream().map(GrpcConsumer::handleOf).toList())
                            .getStatus());
        }
        assertEquals(34 * 512, ids.size());
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void goRoute_leavesOutAStoppedNode_butItsAssignmentStaysTheSame() throws Exception {
        int leader = cluster.group(0).leader();
        GrpcConsumer go = new GrpcConsumer(client("GO", leader), "go", "Both");
        var assignment = go.assignment();
        cluster.group(0).node((leader + 1) % 3).stop();

        Waits.until(
                "a route with 2 nodes",
                () -> endpoints(go.client, "Both").get(0).getAddressesCount() == 2);
        assertEquals(assignment, go.assignment());
        assertEquals(3, endpoints(client("JAVA", leader), "Both").get(0).getAddressesCount());
    }
}
