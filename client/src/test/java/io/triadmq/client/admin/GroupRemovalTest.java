package io.triadmq.client.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.RequestFailedException;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.BrokerData;
import io.triadmq.protocol.body.ClientConnection;
import io.triadmq.protocol.body.ClusterInfo;
import io.triadmq.protocol.body.ConsumeFromWhere;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.ConsumerConnection;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.catalog.DroppedTopics;
import io.triadmq.protocol.catalog.GroupDeletions;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.transport.ConnectionListener;
import io.triadmq.protocol.transport.NettyRpcServer;
import io.triadmq.protocol.transport.RpcServer;
import io.triadmq.protocol.transport.RpcServerConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the deletion of many consumer groups and topics against one scripted server, which is both NameServer and broker. */
@Timeout(60)
final class GroupRemovalTest {
    private static final List<String> GROUPS = List.of("a", "b", "c");

    private final Set<String> connected = ConcurrentHashMap.newKeySet();
    private final List<String> deleted = new CopyOnWriteArrayList<>();

    /** By request code, gives the response code. With SUCCESS, the server executes the request. */
    private final Map<Integer, ToIntFunction<Command>> script = new ConcurrentHashMap<>();

    private RpcServer server;
    private Admin admin;

    @BeforeEach
    void start() throws IOException {
        server = NettyRpcServer.start(
                RpcServerConfig.of("127.0.0.1", List.of(0)),
                (_, request, responder) -> responder.respond(answer(request)),
                ConnectionListener.NONE);
        admin = new Admin(address(), Duration.ofSeconds(2));
    }

    @AfterEach
    void stop() {
        admin.close();
        server.close();
    }

    private String address() {
        return "127.0.0.1:" + server.ports().getFirst();
    }

    private Command answer(Command request) {
        int code =
                script.getOrDefault(request.code(), _ -> ResponseCode.SUCCESS).applyAsInt(request);
        Command response = Command.response(request, code);
        if (code != ResponseCode.SUCCESS) {
            return response;
        }
        return switch (request.code()) {
            case RequestCode.GET_BROKER_CLUSTER_INFO -> {
                BrokerData broker = new BrokerData("c", "broker-a", new TreeMap<>(Map.of(0L, address())));
                yield response.withBody(new ClusterInfo(Map.of("broker-a", broker), Map.of()).toJson());
            }
            case RequestCode.GET_CONSUMER_CONNECTION_LIST ->
                connected.contains(request.fields().required("consumerGroup"))
                        ? response.withBody(oneMember().toJson())
                        : Command.response(request, ResponseCode.CONSUMER_NOT_ONLINE);
            case ClusterCode.DELETE_CLUSTER_GROUP -> {
                deleted.add(request.fields().required("groupName"));
                yield response;
            }
            case ClusterCode.DELETE_CLUSTER_GROUPS -> {
                deleted.addAll(
                        BodyCodec.decode(request.body(), GroupDeletions.class).groupNames());
                yield response;
            }
            case ClusterCode.DELETE_CLUSTER_TOPIC,
                    RequestCode.DELETE_TOPIC_IN_BROKER,
                    RequestCode.DELETE_TOPIC_IN_NAMESRV,
                    ClusterCode.FORGET_SUBSCRIPTION,
                    ClusterCode.FORGET_SUBSCRIPTIONS,
                    TriadCode.DROP_SUBSCRIPTION -> response;
            case RequestCode.GET_ROUTEINFO_BY_TOPIC -> Command.response(request, ResponseCode.TOPIC_NOT_EXIST);
            default -> Command.response(request, ResponseCode.REQUEST_CODE_NOT_SUPPORTED);
        };
    }

    private static ConsumerConnection oneMember() {
        return new ConsumerConnection(
                Set.of(new ClientConnection("client", "127.0.0.1:1", "JAVA", 1, null, Map.of(), false)),
                Map.of(),
                ConsumeType.CONSUME_PASSIVELY,
                MessageModel.CLUSTERING,
                ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
    }

    private static <T> Set<T> unknownIn(Map<T, RequestFailedException> failures) {
        return failures.entrySet().stream()
                .filter(each -> each.getValue().code() == TriadCode.OUTCOME_UNKNOWN)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private static List<DroppedTopics.Item> topicsOfGroups(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new DroppedTopics.Item("g" + i, "Orders"))
                .toList();
    }

    @Test
    void consumerGroupWithAMember_isLeftOutOfTheSharedRequest() {
        connected.add("b");

        var failures = admin.consumerGroups().deleteAll(GROUPS);

        assertEquals(List.of("a", "c"), deleted);
        assertEquals(Set.of("b"), failures.keySet());
        assertEquals(Set.of(), unknownIn(failures));
    }

    @Test
    void memberThatJoinsDuringSingleDeletions_keepsItsConsumerGroup() {
        script.put(ClusterCode.DELETE_CLUSTER_GROUPS, _ -> ResponseCode.REQUEST_CODE_NOT_SUPPORTED);
        script.put(ClusterCode.DELETE_CLUSTER_GROUP, _ -> {
            connected.add("b");
            return ResponseCode.SUCCESS;
        });

        var failures = admin.consumerGroups().deleteAll(GROUPS);

        assertEquals(List.of("a", "c"), deleted);
        assertEquals(Set.of("b"), failures.keySet());
        assertEquals(Set.of(), unknownIn(failures));
    }

    @Test
    void afterASharedRequestFailsHalfWay_onlyARefusedDeletionProvesThatTheConsumerGroupStays() {
        script.put(ClusterCode.DELETE_CLUSTER_GROUPS, _ -> {
            connected.add("a");
            return ResponseCode.SYSTEM_ERROR;
        });
        script.put(
                ClusterCode.DELETE_CLUSTER_GROUP,
                request -> request.fields().required("groupName").equals("b")
                        ? ResponseCode.SYSTEM_ERROR
                        : ResponseCode.SUCCESS);

        var failures = admin.consumerGroups().deleteAll(GROUPS);

        assertEquals(Set.of("a", "b"), failures.keySet());
        assertEquals(Set.of("a"), unknownIn(failures));
    }

    @ParameterizedTest
    @ValueSource(ints = {ResponseCode.NO_PERMISSION, ResponseCode.SYSTEM_ERROR})
    void failedLookupOfMembers_deletesNothing(int code) {
        script.put(RequestCode.GET_CONSUMER_CONNECTION_LIST, _ -> code);

        var failures = admin.consumerGroups().deleteAll(GROUPS);

        assertEquals(List.of(), deleted);
        assertEquals(Set.copyOf(GROUPS), failures.keySet());
        assertEquals(Set.of(), unknownIn(failures));
    }

    @Test
    void outageInTheSecondPart_leavesTheFirstDropped_theSecondUnknown_andTheThirdUnchanged() {
        int size = DroppedTopics.MAX_ITEMS;
        List<DroppedTopics.Item> items = topicsOfGroups(3 * size);
        script.put(
                ClusterCode.FORGET_SUBSCRIPTIONS,
                request -> BodyCodec.decode(request.body(), DroppedTopics.class)
                                .droppedTopics()
                                .contains(items.getFirst())
                        ? ResponseCode.SUCCESS
                        : ResponseCode.SERVICE_NOT_AVAILABLE);

        var failures = admin.consumerGroups().dropTopics(items);

        assertEquals(Set.copyOf(items.subList(size, 3 * size)), failures.keySet());
        assertEquals(Set.copyOf(items.subList(size, 2 * size)), unknownIn(failures));
    }

    @Test
    void refusalAfterTheOffsetsAreDropped_isUnknown_andOneBeforeIsNot() {
        List<DroppedTopics.Item> items = topicsOfGroups(2);
        script.put(
                TriadCode.DROP_SUBSCRIPTION,
                request -> request.fields().required("group").equals("g0")
                        ? ResponseCode.ILLEGAL_OPERATION
                        : ResponseCode.SUCCESS);
        script.put(ClusterCode.FORGET_SUBSCRIPTION, _ -> ResponseCode.SYSTEM_ERROR);

        var failures = admin.consumerGroups().dropTopics(items);

        assertEquals(Set.copyOf(items), failures.keySet());
        assertFalse(unknownIn(failures).contains(items.get(0)));
        assertTrue(unknownIn(failures).contains(items.get(1)));
    }
}
