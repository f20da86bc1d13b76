package io.triadmq.ops.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Credentials;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cluster.ConsumerSurvey;
import io.triadmq.ops.cluster.Overview;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.internal.ConsumerState;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.testing.Waiter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console shows the states of consumer groups, and a listener's error only to a reader of its topic. */
@Tag("system")
final class ConsoleStatesIT {
    private static final Credentials ROOT = new Credentials("root", "root-secret");
    private static final String ERROR = "wrong database password";

    private final Map<String, String> access = Map.of(
            "authorizationEnabled", "true",
            "initAuthenticationUser", "{\"username\":\"root\",\"password\":\"root-secret\"}",
            "innerClientAuthenticationCredentials", "{\"accessKey\":\"node\",\"secretKey\":\"node-secret\"}");

    @Test
    void list_putsTheWorstFirst_andOnlyReadersSeeTheError(@TempDir Path directory) throws Exception {
        try (RestartableBroker cluster = new RestartableBroker(directory, access);
                Admin admin = new Admin(cluster.nameServers(), RestartableBroker.TIMEOUT, ROOT);
                Console console = Console.start(new ConsoleConfig("127.0.0.1", 0, null, cluster.nameServers()));
                Operator root = new Operator(console.address())) {
            Waiter.within(RestartableBroker.TIMEOUT)
                    .await()
                    .ignoreExceptionsInstanceOf(RequestFailedException.class)
                    .untilAsserted(() -> admin.users().all());
            admin.putTopic(TopicSpec.of("Orders", 1));
            admin.consumerGroups().put(GroupSpec.of("archive"));
            admin.consumerGroups().put(GroupSpec.of("billing").withTeam("payments"));
            admin.consumerGroups().put(GroupSpec.of("nightly").withTeam("reports"));
            admin.setOffsets("nightly", Map.of(new MessageQueue("Orders", "broker-a", 0), 0L));
            try (Producer producer = Producer.builder("shop")
                            .nameServers(cluster.nameServers())
                            .credentials(ROOT)
                            .build();
                    PushConsumer unused = failing(cluster)) {
                IntStream.range(0, 12).forEach(i -> producer.send(new Message("Orders", new byte[1])));
                root.signIn("root", "root-secret")
                        .openUntil("/", "Applications: failing")
                        .shows("billing is failing");
                Waiter.within(RestartableBroker.TIMEOUT)
                        .until(() -> admin.progress("billing", null).stream().allMatch(queue -> queue.lag() == 0));

                root.openUntil("/groups", "billing\tfailing\t1\t0\t0\t12\t12")
                        .shows("nightly\tstopped no-member\t0\t12", "archive\tok");
                assertEquals(List.of("billing", "nightly", "archive"), rows(root));
                assertEquals(List.of("nightly", "archive", "billing"), rows(root.follow("Lag")));
                assertEquals(List.of("nightly"), rows(root.open("/groups?team=reports")));
                assertEquals(List.of("archive"), rows(root.open("/groups?team=(none)")));
                root.open("/groups/billing").shows("most recent deliveries ended in a retry", ERROR);

                assertEquals(
                        List.of(true, true, false), visibleTo(cluster, admin, "ann", "Group:billing", "Topic:Orders"));
                assertEquals(List.of(true, false, false), visibleTo(cluster, admin, "bob", "Group:billing"));
                assertEquals(
                        List.of(false, false, true), visibleTo(cluster, admin, "eve", "Group:nightly", "Topic:Orders"));
                assertEquals(List.of(true, false, true), visibleTo(cluster, admin, "joe", "Cluster:DefaultCluster"));
            }
        }
    }

    /** The third failure is an exception, which waits for the default delay of a minute. */
    private static PushConsumer failing(RestartableBroker cluster) {
        return PushConsumer.builder("billing")
                .nameServers(cluster.nameServers())
                .credentials(ROOT)
                .startPosition(StartPosition.first())
                .subscribe("Orders", "*")
                .startConcurrent(messages -> {
                    if (messages.get(0).reconsumeTimes() < 2) {
                        return ConcurrentListener.Result.retryLater(Duration.ofMillis(1));
                    }
                    throw new IllegalStateException(ERROR);
                });
    }

    private static List<String> rows(Operator page) {
        return page.text()
                .lines()
                .map(line -> line.split("\t", -1)[0])
                .filter(Set.of("archive", "billing", "nightly")::contains)
                .toList();
    }

    /** Whether a user with Get on these resources sees that billing fails, its error, and that nightly is stopped. */
    private static List<Boolean> visibleTo(RestartableBroker cluster, Admin admin, String user, String... resources)
            throws InterruptedException {
        admin.users().create(new UserInfo(user, user + "-secret", null, null));
        List<AclInfo.Entry> rules = Stream.of(resources)
                .map(resource -> new AclInfo.Entry(resource, List.of("Get"), List.of(), "Allow"))
                .toList();
        admin.users().putRules(new AclInfo("User:" + user, List.of(new AclInfo.Policy(null, rules))));
        try (RpcClient rpc = RpcClients.create(new Credentials(user, user + "-secret"))) {
            ConsumerSurvey survey = ConsumerSurvey.of(rpc, admin, null);
            boolean errorInState = survey.entry("billing").error() != null;
            assertEquals(
                    errorInState,
                    Overview.of(rpc, cluster.nameServers()).all().toString().contains(ERROR),
                    user);
            return List.of(
                    survey.state("billing") == ConsumerState.FAILING,
                    errorInState,
                    survey.state("nightly") == ConsumerState.STOPPED);
        }
    }
}
