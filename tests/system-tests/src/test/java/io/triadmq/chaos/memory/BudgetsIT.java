package io.triadmq.chaos.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.triadmq.chaos.nemesis.load.GreedyClients;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cli.Triad;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.cluster.NodePlan;
import io.triadmq.ops.cluster.NodeSite;
import io.triadmq.ops.cluster.Placement;
import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.body.ConsumeFromWhere;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.ConsumerData;
import io.triadmq.protocol.body.HeartbeatData;
import io.triadmq.protocol.body.LockBatchRequest;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.body.MessageQueue;
import io.triadmq.protocol.body.ProducerData;
import io.triadmq.protocol.body.Quota;
import io.triadmq.protocol.body.SubscriptionData;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.ClaimField;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.message.BatchBody;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.OffsetMessageId;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SysFlag;
import io.triadmq.protocol.transport.NettyRpcClient;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.testing.TestPorts;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Greedy clients ask three brokers for ten times each budget, with a heap of 256 MiB and 1,024 files. No node may end, the leader must
 * stay, a well-behaved client must go on, and a new tool must get answers. The budgets of replicated rows stay full until the end,
 * when the other budgets are exhausted at once.
 * {@code -Dbudgets.only=REGEX} selects budgets.
 */
@Tag("long")
final class BudgetsIT {
    private static final String GROUP = "broker-a";
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int TIMES = 10;
    private static final int LARGE_BYTES = 4_000_000;
    private static final String IDLE = "Idle";
    private static final String NO_MEMORY = "has no memory for this";

    /** Large rows fill a budget with fewer requests. */
    private static final String LONG_NAME = "g".repeat(110);

    @TempDir
    Path directory;

    private final Map<String, Integer> metricsPorts = new ConcurrentHashMap<>();
    private final AtomicInteger consumed = new AtomicInteger();
    private final GreedyClients greedy = new GreedyClients();
    private final List<ManagedChannel> channels = new ArrayList<>();

    /** Matches the names of the floods that run. */
    private String selected;

    private LocalCluster cluster;
    private NodePlan leader;
    private long term;
    private Producer producer;
    private int sent;

    record Group(String groupName, Map<String, String> attributes) implements Body {}

    private interface Flood {
        void run() throws Exception;
    }

    private final class FewFiles implements Placement {
        @Override
        public NodeSite siteOf(String name) {
            return Placement.LOOPBACK.siteOf(name);
        }

        @Override
        public void planned(List<NodePlan> nodes) throws IOException {
            for (NodePlan node : nodes) {
                metricsPorts.put(node.name(), TestPorts.freePort());
            }
        }

        @Override
        public List<String> commandPrefix(NodePlan node) {
            return List.of("sh", "-c", "ulimit -n 1024 && exec \"$@\"", "sh");
        }

        @Override
        public Map<String, String> brokerSettings(NodePlan node) {
            return Map.of(
                    "metricsExporterType",
                    "PROM",
                    "metricsPromExporterPort",
                    String.valueOf(metricsPorts.get(node.name())));
        }
    }

    @Test
    void connectionsResponsesAndSubscriptionsAtTenTimesTheirLimits_stopNoNode_andNoOtherClient() throws Exception {
        // Other tests run beside this one, and can stall the leader for the default election timeout.
        flood(
                "client connections|unread pulls|subscriptions",
                ClusterSpec.in(directory).brokerProperty("electionTimeout", "3000"));
    }

    @Test
    void eachBudgetAtTenTimesItsLimit_stopsNoNode_andNoOtherClient() throws Exception {
        flood(System.getProperty("budgets.only", ".*"), ClusterSpec.in(directory));
    }

    private void flood(String names, ClusterSpec.Builder spec) throws Exception {
        selected = names;
        try (LocalCluster started =
                LocalCluster.start(spec.grpc(true).placement(new FewFiles()).build())) {
            cluster = started;
            cluster.awaitReady(TIMEOUT);
            String nameServers = cluster.nameServerAddresses();
            GreedyClients.prepare(nameServers, 4_000_000);
            try (Admin admin = new Admin(nameServers, TIMEOUT)) {
                admin.putTopic(TopicSpec.of("Orders", 2));
                admin.putTopic(TopicSpec.of(IDLE, 1));
                leader = cluster.awaitLeader(GROUP, TIMEOUT);
                term = admin.nodeStatus(leader.address()).term();
            }
            try (Producer healthy = Producer.builder("shop")
                            .nameServers(nameServers)
                            .sendTimeout(TIMEOUT)
                            .build();
                    PushConsumer consumer = PushConsumer.builder("billing")
                            .nameServers(nameServers)
                            .subscribe("Orders", "*")
                            .startPosition(StartPosition.first())
                            .startConcurrent(messages -> {
                                consumed.addAndGet(messages.size());
                                return ConcurrentListener.Result.SUCCESS;
                            })) {
                producer = healthy;
                sendAndConsume();
                floodConnections();
                floodMemory();
                floodRequests();
                floodRows();
                floodAllAtOnce();
            }
        }
    }

    private void floodConnections() throws Exception {
        int many = TIMES * 320;
        Command route = Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC).with("topic", "Orders");
        check("idle connections", "connection", () -> toAll(NodePlan::address, many, client -> List.of()));
        check(
                "client connections",
                "connection",
                () -> toAll(NodePlan::address, many, client -> List.of(heartbeat(client))));
        check(
                "tool connections",
                "connection",
                () -> toAll(NodePlan::address, many, client -> List.of(Command.request(RequestCode.GET_MIN_OFFSET))));
        check("gRPC connections", "connection", () -> toAll(NodePlan::grpcAddress, many, client -> List.of()));
        check(
                "Raft connections",
                "",
                () -> toAll(node -> "127.0.0.1:" + node.raftPort(), TIMES * 128, client -> List.of()));
        check(
                "metrics connections",
                "",
                () -> toAll(node -> "127.0.0.1:" + metricsPorts.get(node.name()), TIMES * 64, client -> List.of()));
        check(
                "NameServer connections",
                "",
                () -> greedy.connect(cluster.nameServerAddresses(), TIMES * 710, client -> List.of(route)));
        check("registrations", "", () -> {
            // The invented nodes name a port of this test that accepts nothing.
            try (Socket nowhere = new Socket()) {
                nowhere.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                ask(
                        cluster.nameServerAddresses(),
                        TIMES * 1_000,
                        NO_MEMORY,
                        n -> Command.request(TriadCode.CLAIM)
                                .with(ClaimField.CLUSTER, "invented")
                                .with(ClaimField.GROUP, "invented" + n)
                                .with(ClaimField.NODE, "n0")
                                .with(ClaimField.NUMBER, 1)
                                .with(ClaimField.ADDRESS, "127.0.0.1:" + nowhere.getLocalPort())
                                .with(ClaimField.ROLE, "F")
                                .with(ClaimField.TERM, 1));
            }
        });
    }

    private void floodMemory() throws Exception {
        check("unread pulls", "response-memory", () -> toAll(NodePlan::address, 200, GreedyClients::pulls));
        check(
                "unread pops",
                "",
                () -> greedy.connect(
                        leader.address(), 200, client -> List.of(pop("popper" + client, GreedyClients.TOPIC, 1, 0))));
        check("unread lookups", "response-memory", () -> {
            long position;
            try (Producer large = Producer.builder("large")
                    .nameServers(cluster.nameServerAddresses())
                    .sendTimeout(TIMEOUT)
                    .build()) {
                byte[] body = new byte[4_000_000];
                new Random(2).nextBytes(body);
                position = OffsetMessageId.parse(large.send(new Message(GreedyClients.TOPIC, body))
                                .offsetMsgId())
                        .position();
            }
            greedy.connect(
                    leader.address(),
                    200,
                    client -> Collections.nCopies(
                            2, Command.request(RequestCode.VIEW_MESSAGE_BY_ID).with("offset", position)));
        });
        check("unread gRPC receives", "response-memory", () -> {
            for (int client = 0; client < 100; client++) {
                receiveWithoutReading("receiver" + client);
            }
        });
        check("subscriptions", "subscription", () -> toAll(NodePlan::address, TIMES * 8, GreedyClients::subscription));
    }

    private void floodRequests() throws Exception {
        check(
                "large polls",
                "long-poll",
                () -> toAll(NodePlan::address, tenTimes("poll-memory", LARGE_BYTES), this::largePoll));
        check(
                "large requests",
                "request-memory",
                () -> toAll(NodePlan::address, tenTimes("request-memory", LARGE_BYTES), this::largeRequest));
        check(
                "incomplete requests",
                "read-buffer",
                () -> greedy.connectAndStall(
                        leader.address(),
                        tenTimes("read-buffer", LARGE_BYTES),
                        largePoll(0).get(0)));
        check("unread small pulls", "write-buffer|response-memory", () -> {
            fill("Small", 1, 60_000);
            int each = tenTimes("write-buffer", 60_000) / 60;
            greedy.connect(leader.address(), 60, client -> Collections.nCopies(each, pull("Small")));
        });
        check("waiting pulls", "long-poll", () -> {
            int each = tenTimes("poll-memory", 1_000) / 280;
            greedy.connect(leader.address(), 280, client -> Collections.nCopies(each, pull(IDLE)));
        });
        check("large gRPC requests", "request-memory", () -> {
            ByteString padding = ByteString.copyFrom(new byte[LARGE_BYTES]);
            for (int client = tenTimes("grpc-request-memory", LARGE_BYTES); client > 0; client--) {
                receive(newChannel(), "waiting", IDLE, padding);
            }
        });
        check("waiting gRPC receives", "long-poll", () -> {
            int each = tenTimes("grpc-poll-memory", 4_096) / 40;
            for (int client = 0; client < 40; client++) {
                ManagedChannel channel = newChannel();
                for (int call = 0; call < each; call++) {
                    receive(channel, "waiting", IDLE, ByteString.EMPTY);
                }
            }
        });
        check("waiting pops", "long-poll", () -> {
            int each = tenTimes("poll-memory", 1_000) / 280;
            greedy.connect(leader.address(), 280, client -> Collections.nCopies(each, pop("waiting", IDLE, 1, 20_000)));
        });
    }

    /** Each flood leaves the next one a lower limit. */
    private void floodRows() throws Exception {
        check("leases", "lease", () -> {
            fill("Leased", 8_000, 1);
            int pops = tenTimes("lease", 32);
            ask(
                    leader.address(),
                    pops,
                    "",
                    n -> pop("leaser" + n % (pops / 250), "Leased", 32, 0).with("invisibleTime", 3_600_000));
        });
        check("half messages", "half-message", () -> {
            fill("Halves", 1, 1);
            ask(leader.address(), tenTimes("half-message", 20), "too many messages wait", BudgetsIT::halves);
        });
        checkRows(
                "topics",
                "topic",
                33_000,
                n -> Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                        .with("topic", "topic" + n)
                        .with("readQueueNums", 256)
                        .with("writeQueueNums", 256)
                        .with("perm", 6)
                        .with("topicFilterType", "SINGLE_TAG")
                        .with("order", "false"));
        checkRows(
                "consumer groups",
                "consumer-group",
                16_000,
                n -> Command.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP)
                        .withBody(new Group("group" + n, Map.of("note", "n".repeat(8_000))).toJson()));
        checkRows(
                "users and quotas",
                "access-rule",
                2_000,
                n -> n % 2 == 0
                        ? Command.request(RequestCode.AUTH_CREATE_USER)
                                .with("username", LONG_NAME + n)
                                .withBody(new UserInfo(LONG_NAME + n, "p".repeat(400), null, null).toJson())
                        : Command.request(TriadCode.PUT_QUOTA)
                                .withBody(new Quota(Quota.USER, LONG_NAME + n, 1L, null, null, null).toJson()));
        Set<MessageQueue> queues = Set.of(new MessageQueue("Orders", GROUP, 0), new MessageQueue("Orders", GROUP, 1));
        checkRows(
                "offsets and locks",
                "offset",
                1_300,
                n -> n % 2 == 0
                        ? Command.request(RequestCode.LOCK_BATCH_MQ)
                                .withBody(new LockBatchRequest(LONG_NAME.repeat(4) + n, "client", queues).toJson())
                        : Command.request(RequestCode.UPDATE_CONSUMER_OFFSET)
                                .with("consumerGroup", LONG_NAME + n + "s")
                                .with("topic", "Orders")
                                .with("queueId", 0)
                                .with("commitOffset", 1));
        check("subscriptions in the catalog", "offset", () -> {
            Set<SubscriptionData> topics = IntStream.range(0, 100)
                    .mapToObj(n ->
                            new SubscriptionData("topic" + n, "*", Set.of(), Set.of(), 1, SubscriptionData.TAG, false))
                    .collect(Collectors.toSet());
            AtomicInteger groups = new AtomicInteger();
            try (RpcClient rpc = new NettyRpcClient(1, TIMEOUT, (connection, push, responder) -> {}, closed -> {})) {
                until("a refused heartbeat", () -> {
                    ConsumerData consumer = new ConsumerData(
                            "group" + groups.getAndIncrement(),
                            ConsumeType.CONSUME_ACTIVELY,
                            MessageModel.CLUSTERING,
                            ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET,
                            topics,
                            false);
                    Command beat = Command.request(RequestCode.HEART_BEAT)
                            .withBody(new HeartbeatData("subscriber", List.of(), List.of(consumer)).toJson());
                    return String.valueOf(rpc.invoke(leader.address(), beat, TIMEOUT)
                                    .join()
                                    .remark())
                            .contains(NO_MEMORY);
                });
            }
        });
    }

    /** On top of the rows. The leader has connections for only about 50 clients of each kind. */
    private void floodAllAtOnce() throws Exception {
        check("all at once", "subscription", () -> {
            greedy.connect(leader.address(), 40, GreedyClients::subscription);
            greedy.connect(leader.address(), 40, client -> Collections.nCopies(1_500, pull(IDLE)));
            greedy.connect(leader.address(), 60, this::largePoll);
            for (int client = 0; client < 30; client++) {
                receiveWithoutReading("receiver" + client);
            }
            greedy.connect(leader.address(), 50, GreedyClients::pulls);
            greedy.connectAndStall(leader.address(), 60, largePoll(0).get(0));
            greedy.connect(leader.address(), 1_000, client -> List.of());
        });
    }

    private void checkRows(String name, String budget, int rowBytes, IntFunction<Command> request) throws Exception {
        check(name, budget, () -> ask(leader.address(), tenTimes(budget, rowBytes), NO_MEMORY, request));
    }

    /** How many things of this size are ten times the leader's present limit. */
    private int tenTimes(String budget, int size) throws IOException {
        String series = "triad_budget_limit{budget=\"" + budget + "\"} ";
        String line = get(leader, "/metrics")
                .lines()
                .filter(each -> each.startsWith(series))
                .findFirst()
                .orElseThrow();
        System.out.println(line);
        return (int) Math.ceil(TIMES * Double.parseDouble(line.substring(series.length())) / size);
    }

    private String get(NodePlan node, String path) throws IOException {
        URLConnection http = URI.create("http://127.0.0.1:" + metricsPorts.get(node.name()) + path)
                .toURL()
                .openConnection();
        http.setReadTimeout((int) TIMEOUT.toMillis());
        try (InputStream body = http.getInputStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Creates a topic with one queue, and sends messages that do not compress. */
    private void fill(String topic, int messages, int bodyBytes) {
        try (Admin admin = new Admin(cluster.nameServerAddresses(), TIMEOUT)) {
            admin.putTopic(TopicSpec.of(topic, 1));
        }
        byte[] body = new byte[bodyBytes];
        new Random(3).nextBytes(body);
        IntStream.range(0, messages)
                .mapToObj(n -> producer.sendAsync(new Message(topic, body)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** It waits for 20 s if the topic is empty. */
    private static Command pull(String topic) {
        return GreedyClients.pulls(0)
                .get(0)
                .copy()
                .with("topic", topic)
                .with("sysFlag", 6)
                .with("suspendTimeoutMillis", 20_000);
    }

    private List<Command> largePoll(int client) {
        return List.of(pull(IDLE).withBody(new byte[LARGE_BYTES]));
    }

    /** The broker postpones the last pull, because the client does not read the responses before it. */
    private List<Command> largeRequest(int client) {
        List<Command> requests = new ArrayList<>(GreedyClients.pulls(client));
        requests.add(pull(GreedyClients.TOPIC).with("sysFlag", 4).withBody(new byte[LARGE_BYTES]));
        return requests;
    }

    /** Twenty half messages that keep the order of their keys until they are resolved. */
    private static Command halves(int batch) {
        List<BatchBody.Inner> messages = IntStream.range(20 * batch, 20 * batch + 20)
                .mapToObj(n -> MessageProperties.format(Map.of(
                        PropertyName.TRANSACTION_PREPARED, "true",
                        PropertyName.CHECK_UNTIL_RESOLVED, "true",
                        PropertyName.COMMIT_ORDER, "true",
                        PropertyName.SHARDING_KEY, "key" + n)))
                .map(properties -> BatchBody.Inner.of(0, new byte[1], properties.getBytes(StandardCharsets.UTF_8)))
                .toList();
        return Command.request(TriadCode.SEND_HALF_MESSAGES)
                .with("a", "halves")
                .with("b", "Halves")
                .with("c", "TBW102")
                .with("d", 1)
                .with("e", 0)
                .with("f", SysFlag.TRANSACTION_PREPARED)
                .with("g", 0)
                .with("h", 0)
                .with("m", "true")
                .with(SendField.PRODUCER_ID, batch + 1L)
                .with(SendField.PRODUCER_EPOCH, 0)
                .with(SendField.SEQUENCE, 0)
                .withBody(BatchBody.encode(messages));
    }

    /** @param budget matches the name in the condition that the flood must raise; empty for none */
    private void check(String name, String budget, Flood flood) throws Exception {
        if (!name.matches(selected)) {
            return;
        }
        long start = System.nanoTime();
        try (greedy) {
            flood.run();
            sendAndConsume();
            try (Admin tool = new Admin(cluster.nameServerAddresses(), TIMEOUT)) {
                until(
                        name + ": the condition",
                        () -> budget.isEmpty()
                                || tool.nodeStatus(leader.address()).conditions().stream()
                                        .anyMatch(condition -> condition.fails()
                                                && condition.kind().matches("(" + budget + ")-limit")));
                sendAndConsume();
                for (NodePlan node : cluster.brokersOf(GROUP)) {
                    assertEquals(term, tool.nodeStatus(node.address()).term(), name);
                    assertEquals("alive\n", get(node, "/healthz"), name);
                }
            }
            StringWriter out = new StringWriter();
            Triad.commandLine()
                    .setOut(new PrintWriter(out))
                    .setErr(new PrintWriter(out))
                    .execute("status", "-n", cluster.nameServerAddresses());
            assertTrue(out.toString().contains(leader.address()), name + ": " + out);
            System.out.println(
                    "passed in " + Duration.ofNanos(System.nanoTime() - start).toSeconds() + " s: " + name);
        } finally {
            channels.forEach(ManagedChannel::shutdownNow);
            channels.clear();
            assertAllRun();
        }
    }

    private void assertAllRun() {
        cluster.nodes().forEach(node -> assertEquals(Optional.empty(), cluster.endOf(node.name()), node.name()));
    }

    private void sendAndConsume() throws Exception {
        for (int i = 0; i < 20; i++) {
            assertAllRun();
            producer.send(new Message("Orders", new byte[1_000]));
            sent++;
        }
        until("the consumer", () -> consumed.get() >= sent);
    }

    private void until(String what, BooleanSupplier condition) throws InterruptedException {
        Waiter.within(TIMEOUT).everyMillis(100).until(what, () -> {
            if (condition.getAsBoolean()) {
                return true;
            }
            assertAllRun();
            return false;
        });
    }

    private void toAll(Function<NodePlan, String> port, int count, IntFunction<List<Command>> requests)
            throws IOException {
        for (NodePlan node : cluster.brokersOf(GROUP)) {
            greedy.connect(port.apply(node), count, requests);
        }
    }

    /** Sends the requests 500 at a time. More than half of the answers must contain the text of a refusal, unless that is empty. */
    private void ask(String address, int count, String refusal, IntFunction<Command> request) throws Exception {
        try (RpcClient rpc = new NettyRpcClient(1, TIMEOUT, (connection, push, responder) -> {}, closed -> {})) {
            int refused = 0;
            String last = "";
            for (int from = 0; from < count; from += 500) {
                for (CompletableFuture<Command> answer : IntStream.range(from, Math.min(count, from + 500))
                        .mapToObj(n -> rpc.invoke(address, request.apply(n), TIMEOUT))
                        .toList()) {
                    last = String.valueOf(answer.get().remark());
                    refused += last.contains(refusal) ? 1 : 0;
                }
            }
            assertTrue(refused > count / 2, refused + " of " + count + " were refused; the last answer: " + last);
        }
    }

    private static Command heartbeat(int client) {
        return Command.request(RequestCode.HEART_BEAT)
                .withBody(new HeartbeatData("client" + client, List.of(new ProducerData("leak", false)), List.of())
                        .toJson());
    }

    private static Command pop(String group, String topic, int messages, int pollMillis) {
        return Command.request(RequestCode.POP_MESSAGE)
                .with("consumerGroup", group)
                .with("topic", topic)
                .with("queueId", 0)
                .with("maxMsgNums", messages)
                .with("invisibleTime", 60_000)
                .with("pollTime", pollMillis)
                .with("bornTime", System.currentTimeMillis())
                .with("initMode", 0)
                .with("order", "false");
    }

    private void receiveWithoutReading(String group) {
        receive(newChannel(), group, GreedyClients.TOPIC, ByteString.EMPTY);
    }

    private ManagedChannel newChannel() {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", leader.grpcPort())
                .usePlaintext()
                .flowControlWindow(64 << 10)
                .build();
        channels.add(channel);
        return channel;
    }

    /** Reads no response. The padding travels in a field that the protocol does not define. */
    private static void receive(ManagedChannel channel, String group, String topic, ByteString padding) {
        ClientCall<ReceiveMessageRequest, ReceiveMessageResponse> call = channel.newCall(
                MessagingServiceGrpc.getReceiveMessageMethod(),
                CallOptions.DEFAULT.withDeadlineAfter(60, TimeUnit.SECONDS));
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("x-mq-client-id", Metadata.ASCII_STRING_MARSHALLER), group);
        call.start(new ClientCall.Listener<>() {}, headers);
        ReceiveMessageRequest.Builder request =
                ReceiveMessageRequest.newBuilder().setBatchSize(1);
        request.getGroupBuilder().setName(group);
        request.getMessageQueueBuilder().getTopicBuilder().setName(topic);
        request.setUnknownFields(UnknownFieldSet.newBuilder()
                .addField(
                        1_000,
                        UnknownFieldSet.Field.newBuilder()
                                .addLengthDelimited(padding)
                                .build())
                .build());
        request.getMessageQueueBuilder().getBrokerBuilder().setName(GROUP);
        request.getInvisibleDurationBuilder().setSeconds(60);
        request.getLongPollingTimeoutBuilder().setSeconds(10);
        request.getFilterExpressionBuilder().setExpression("*");
        call.sendMessage(request.build());
        call.halfClose();
    }
}
