package io.triadmq.client.produce.internal.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.testing.VirtualThreads;
import io.triadmq.protocol.body.BrokerData;
import io.triadmq.protocol.body.QueueData;
import io.triadmq.protocol.body.TopicRouteData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.ConnectionListener;
import io.triadmq.protocol.transport.NettyRpcServer;
import io.triadmq.protocol.transport.RequestRouter;
import io.triadmq.protocol.transport.Responder;
import io.triadmq.protocol.transport.RpcServerConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two broker groups confirm a new topic at once, and the NameServer hears of it late from the second. */
@Timeout(60)
final class NewTopicsTest {
    private static final String TOPIC = "orders";

    private final List<NettyRpcServer> servers = new ArrayList<>();
    private final Map<String, String> brokers = new ConcurrentSkipListMap<>();
    private final AtomicInteger confirmations = new AtomicInteger();

    /** How many more answers about the topic omit the second broker group. */
    private final AtomicInteger incompleteAnswers = new AtomicInteger();

    private final AtomicInteger lookups = new AtomicInteger();

    /** The brokers confirm the topic when this has completed. */
    private volatile CompletableFuture<Boolean> confirming = CompletableFuture.completedFuture(true);

    private String nameServer = "";

    @BeforeEach
    void start() throws IOException {
        brokers.put("broker-a", startServer());
        brokers.put("broker-b", startServer());
        nameServer = startServer();
    }

    @AfterEach
    void stop() {
        servers.forEach(NettyRpcServer::close);
    }

    @Test
    void groupThatReportsTheTopicLate_hasItsQueuesInTheFirstSend() {
        incompleteAnswers.set(12); // more than a producer gets in its 300 ms for a topic that it did not create

        assertEquals(List.of("broker-a", "broker-b"), groupsOfTheFirstSend());
    }

    @Test
    void groupThatNeverReportsTheTopic_doesNotFailTheSend() {
        incompleteAnswers.set(Integer.MAX_VALUE);

        assertEquals(List.of("broker-a"), groupsOfTheFirstSend());
    }

    @Test
    void firstSendsOfThousandsOfThreads_shareTheirRequests() throws Exception {
        int threads = 2_000;
        confirming = new CompletableFuture<>();
        try (ClientRuntime runtime = new ClientRuntime(nameServer)) {
            QueueChooser chooser = new QueueChooser(runtime, ClientRuntime::monotonicMillis, () -> 0);
            try (var senders = VirtualThreads.start(threads, _ -> groupsOfASend(chooser))) {
                senders.awaitParked();
                confirming.complete(true);

                assertEquals(Collections.nCopies(threads, List.of("broker-a", "broker-b")), senders.results());
            }
        }
        assertTrue(confirmations.get() < threads, confirmations + " requests to create the topic");
        assertTrue(lookups.get() < threads, lookups + " route lookups");
    }

    private List<String> groupsOfTheFirstSend() {
        try (ClientRuntime runtime = new ClientRuntime(nameServer)) {
            return groupsOfASend(new QueueChooser(runtime, ClientRuntime::monotonicMillis, () -> 0));
        }
    }

    private static List<String> groupsOfASend(QueueChooser chooser) {
        return chooser.queuesToSendTo(TOPIC, ClientRuntime.monotonicMillis() + 50_000).stream()
                .map(MessageQueue::brokerName)
                .toList();
    }

    private String startServer() throws IOException {
        NettyRpcServer server = NettyRpcServer.start(
                RpcServerConfig.of("127.0.0.1", List.of(0)),
                RequestRouter.builder()
                        .on(RequestCode.GET_ROUTEINFO_BY_TOPIC, this::route)
                        .on(TriadCode.MAKE_TOPIC, (connection, request, responder) -> {
                            var _ = confirming.thenRun(() -> {
                                confirmations.incrementAndGet();
                                responder.respond(Command.response(request, ResponseCode.SUCCESS));
                            });
                        })
                        .build(),
                ConnectionListener.NONE);
        servers.add(server);
        return "127.0.0.1:" + server.ports().get(0);
    }

    private void route(Connection connection, Command request, Responder responder) {
        lookups.incrementAndGet();
        boolean ofTopic = request.fields().required("topic").equals(TOPIC);
        if (ofTopic && confirmations.get() == 0) {
            responder.respond(Command.response(request, ResponseCode.TOPIC_NOT_EXIST, "no route"));
            return;
        }
        boolean complete = !ofTopic || incompleteAnswers.getAndDecrement() <= 0;
        List<BrokerData> members = new ArrayList<>();
        List<QueueData> queues = new ArrayList<>();
        brokers.forEach((group, address) -> {
            if (complete || group.equals("broker-a")) {
                members.add(new BrokerData("c", group, new TreeMap<>(Map.of(0L, address))));
                queues.add(new QueueData(group, 1, 1, 6, 0));
            }
        });
        TopicRouteData route = new TopicRouteData(members, queues);
        responder.respond(Command.response(request, ResponseCode.SUCCESS).withBody(route.toJson()));
    }
}
