package io.triadmq.broker;

import static io.triadmq.broker.fixture.Waits.until;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.TopicRouteData;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.RequestSignature;
import io.triadmq.protocol.command.ResponseCode;
import java.util.List;
import java.util.Map;

/** Administers a {@link TestCluster} with remoting requests that are signed as the first user. Thread-safe. */
final class RootClient {
    static final String ROOT = "root";

    /** Turns access control on. The password of each user is {@link #passwordOf} its name. */
    static final Map<String, String> SECURE = Map.of(
            "authorizationEnabled",
            "true",
            "initAuthenticationUser",
            "{\"username\":\"root\",\"password\":\"root-secret\"}",
            "innerClientAuthenticationCredentials",
            "{\"accessKey\":\"node\",\"secretKey\":\"node-secret\"}");

    /** Shared by all tests of the JVM. A connection ends when its server stops. */
    private static final WireClient WIRE = new WireClient();

    private RootClient() {}

    static String passwordOf(String user) {
        return user + "-secret";
    }

    static AclInfo.Entry allow(String resource, String... actions) {
        return new AclInfo.Entry(resource, List.of(actions), List.of(), "Allow");
    }

    /** Sends a request to a broker or to a NameServer. */
    static Command ask(String address, Command request) {
        try {
            return WIRE.ask(address, RequestSignature.sign(request, ROOT, passwordOf(ROOT)));
        } catch (Exception e) {
            throw new AssertionError("no answer from " + address, e);
        }
    }

    /** Sends a request to the leader, which must succeed. */
    static Command execute(TestGroup group, Command request) {
        return WireClient.ok(ask(group.address(group.leader()), request));
    }

    /** Creates a topic in every broker group. */
    static void createTopic(TestCluster cluster, String topic, int queues) {
        cluster.groups().forEach(group -> createTopic(group, topic, queues, ""));
    }

    /** @param attributes such as {@code +message.type=FIFO}; empty for none */
    static void createTopic(TestGroup group, String topic, int queues, String attributes) {
        execute(
                group,
                Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                        .with("topic", topic)
                        .with("readQueueNums", queues)
                        .with("writeQueueNums", queues)
                        .with("perm", 6)
                        .with("attributes", attributes.isEmpty() ? null : attributes));
        awaitTopic(group, topic);
    }

    /** Waits until the topic's route has the broker group, and the broker group serves. */
    static void awaitTopic(TestGroup group, String topic) {
        String nameServer = group.node(0).setting("namesrvAddr");
        until("the route of " + topic, () -> {
            Command route = ask(
                    nameServer,
                    Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC).with("topic", topic));
            return route.code() == ResponseCode.SUCCESS
                    && BodyCodec.decode(route.body(), TopicRouteData.class).queueDatas().stream()
                            .anyMatch(queues -> queues.brokerName().equals(group.name()));
        });
        awaitServing(group);
    }

    /** A node refuses gRPC calls and logins after its start, and while its broker group joins the cluster. */
    static void awaitServing(TestGroup group) {
        group.awaitApplied();
        until("the leader's users", () -> group.running().stream()
                .map(node -> ask(node.address(), Command.request(RequestCode.GET_BROKER_CONFIG)))
                .allMatch(answer -> answer.code() == ResponseCode.SUCCESS));
    }

    /** Creates a normal user in every broker group. */
    static void createUser(TestCluster cluster, String user, AclInfo.Entry... rules) {
        cluster.groups().forEach(group -> createUser(group, user, rules));
    }

    static void createUser(TestGroup group, String user, AclInfo.Entry... rules) {
        execute(
                group,
                Command.request(RequestCode.AUTH_CREATE_USER)
                        .with("username", user)
                        .withBody(new UserInfo(user, passwordOf(user), "Normal", null).toJson()));
        if (rules.length > 0) {
            AclInfo acl = new AclInfo("User:" + user, List.of(new AclInfo.Policy("Custom", List.of(rules))));
            execute(
                    group,
                    Command.request(RequestCode.AUTH_CREATE_ACL)
                            .with("subject", "User:" + user)
                            .withBody(acl.toJson()));
        }
        group.awaitApplied();
    }
}
