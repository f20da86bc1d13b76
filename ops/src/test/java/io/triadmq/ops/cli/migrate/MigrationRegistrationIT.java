package io.triadmq.ops.cli.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.ops.cli.ClusterWaits;
import io.triadmq.ops.cli.TriadCli;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.body.QueryAssignmentRequest;
import io.triadmq.protocol.body.QueryAssignmentResponse;
import io.triadmq.protocol.body.QueueData;
import io.triadmq.protocol.body.TopicConfigTable;
import io.triadmq.protocol.body.TopicRouteData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.migration.BrokerRegistration;
import io.triadmq.protocol.migration.MigratedTopic;
import io.triadmq.protocol.migration.MigratedTopic.Stage;
import io.triadmq.protocol.migration.Migration;
import io.triadmq.protocol.migration.MigrationSource;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.ConnectionListener;
import io.triadmq.protocol.transport.NettyRpcServer;
import io.triadmq.protocol.transport.Responder;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.protocol.transport.RpcServer;
import io.triadmq.protocol.transport.RpcServerConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The brokers' part of a migration, against a server that records their registrations. {@link MigrationIT} has real RocketMQ. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("system")
final class MigrationRegistrationIT {
    private static final String LOCAL = "127.0.0.1";
    private static final String GROUP = "new-a";
    private static final String NOTICE = "leaves out RocketMQ's side";

    /** The newest registration on each open connection. */
    private final Map<Connection, Command> registered = new ConcurrentHashMap<>();

    private volatile int answerCode = ResponseCode.SUCCESS;

    /** What the server answers to a route request. With null, it gives no answer. */
    private volatile List<QueueData> route;

    private TestCluster cluster;
    private TriadCli triad;
    private RpcServer nameServer;
    private RpcClient rpc;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        RpcServerConfig config =
                new RpcServerConfig(LOCAL, List.of(0), 1 << 20, Duration.ofMinutes(2), 1, 100, 4 << 20);
        nameServer = NettyRpcServer.start(config, this::record, new ConnectionListener() {
            @Override
            public void closed(Connection connection) {
                registered.remove(connection);
            }
        });
        rpc = RpcClients.create();
        cluster = new TestCluster(directory, 2);
        triad = new TriadCli(cluster);
        cluster.configure(GROUP, Collections.nCopies(3, LOCAL), node -> Map.of())
                .found();
        ClusterWaits.awaitRegistered(cluster, GROUP);
        triad.ok("topic create Orders");
        triad.ok("topic create Private");
    }

    private void record(Connection connection, Command request, Responder responder) {
        if (request.code() == RequestCode.GET_ROUTEINFO_BY_TOPIC) {
            List<QueueData> queues = route;
            if (queues != null) {
                responder.respond(Command.response(request, ResponseCode.SUCCESS)
                        .withBody(new TopicRouteData(List.of(), queues).toJson()));
            }
            return;
        }
        if (request.code() == RequestCode.REGISTER_BROKER) {
            registered.put(connection, request);
        }
        responder.respond(Command.response(request, answerCode));
    }

    @AfterAll
    void stop() {
        cluster.close();
        rpc.close();
        nameServer.close();
    }

    @Test
    void registration_survivesLeaderChangesAndRestarts_untilTheMigrationEnds() throws Exception {
        assertEquals(Map.of(), registered);
        MigrationSource source = source(LOCAL + ":" + nameServer.ports().get(0));
        put(new Migration(source, List.of(topic("Orders"))));
        awaitRegistered(3);
        assertEquals(
                Set.of("Orders", GROUP, "DefaultCluster_REPLY_TOPIC"),
                leaderTable().orElseThrow().topicConfigTable().keySet());

        checkAssignments();

        triad.await("topic show Orders -o json", ExitCode.OK, NOTICE);
        assertFalse(triad.printed().contains(NOTICE), "the JSON stays parsable");
        triad.await("group members absent", ExitCode.FAILED, NOTICE);
        Command brief = ask(Command.request(TriadCode.GET_MIGRATION).with(Migration.BRIEF, "true"));
        assertEquals(
                new Migration(new MigrationSource(List.of(), List.of("old-a"), false, false), List.of()),
                BodyCodec.decode(brief.body(), Migration.class));

        long term = leaderTable().orElseThrow().dataVersion().stateVersion();
        cluster.node(GROUP + "/" + cluster.group(GROUP).leaderId()).kill();
        awaitRegistered(2);
        assertTrue(leaderTable().orElseThrow().dataVersion().stateVersion() > term);

        cluster.group(GROUP).kill();
        triad.until("all nodes to leave", registered::isEmpty);
        cluster.group(GROUP).start();
        awaitRegistered(3);

        triad.await("topic create Orders --permission 4", ExitCode.OK, "");
        triad.until("the new permission", () -> leaderTable()
                .map(table -> table.topicConfigTable().get("Orders"))
                .filter(topic -> topic.perm() == 4)
                .isPresent());

        assertEquals(ExitCode.FAILED, triad.run("migrate finish --detach"), triad::said);
        answerCode = ResponseCode.SYSTEM_ERROR;
        put(new Migration(source.withFinished(true), List.of()));
        triad.until(
                "a warning", () -> triad.run("status") >= 0 && triad.said().contains("refuses this node with code 1"));
        triad.until(
                "the migration in the status",
                () -> triad.run("status") >= 0 && triad.said().contains("Migration: from RocketMQ at "));
        answerCode = ResponseCode.SUCCESS;
        triad.until("all topics", () -> leaderTable()
                .filter(table -> table.topicConfigTable().keySet().containsAll(List.of("Private", "TBW102")))
                .isPresent());

        triad.ok("topic list");
        assertFalse(triad.said().contains(NOTICE), triad::said);

        triad.ok("migrate finish --detach");
        triad.until("all nodes to leave", registered::isEmpty);
        assertEquals(
                new Migration(null, List.of()),
                BodyCodec.decode(ask(Command.request(TriadCode.GET_MIGRATION)).body(), Migration.class));
    }

    /** A consumer that leaves its rebalance to the brokers gets the readable queues of both clusters. */
    private void checkAssignments() throws Exception {
        QueueData old = new QueueData("old-a", 2, 2, /* perm= */ 6, 0);
        route = List.of(old, new QueueData(GROUP, 2, 2, /* perm= */ 0, 0));
        awaitAssignment("Orders", List.of("old-a"));
        awaitAssignment("Private", List.of(GROUP));

        route = List.of(old, new QueueData(GROUP, 2, 2, /* perm= */ 6, 0));
        awaitAssignment("Orders", List.of(GROUP, "old-a"));
        awaitAssignment("%RETRY%billing", List.of(GROUP, "old-a"));

        route = null;
        awaitAssignment("Orders", List.of(GROUP));
    }

    private void awaitAssignment(String topic, List<String> brokerGroups) throws Exception {
        byte[] body = new QueryAssignmentRequest("member", "billing", MessageModel.BROADCASTING, "AVG", topic).toJson();
        triad.until("the queues of " + topic + " in " + brokerGroups, () -> {
            Command answer = ask(Command.request(RequestCode.QUERY_ASSIGNMENT).withBody(body));
            return answer.code() == ResponseCode.SUCCESS
                    && assignedBrokerGroups(answer).equals(brokerGroups);
        });
    }

    private static List<String> assignedBrokerGroups(Command answer) {
        return BodyCodec.decode(answer.body(), QueryAssignmentResponse.class).messageQueueAssignments().stream()
                .map(assignment -> assignment.messageQueue().brokerName())
                .distinct()
                .toList();
    }

    @Test
    void invalidMigrations_areRefused() throws Exception {
        assertRefused(new Migration(source("no port"), List.of()), "expected host:port");
        assertRefused(new Migration(source(LOCAL + ":65536"), List.of()), "expected host:port");
        assertRefused(
                new Migration(new MigrationSource(List.of(), List.of(), false, false), List.of()), "expected 1 to 16");
        assertRefused(new Migration(null, List.of(topic("Orders"))), "no migration runs");
        MigrationSource source = source(LOCAL + ":" + nameServer.ports().get(0));
        assertRefused(new Migration(source, List.of(topic("Absent"))), "there is no topic Absent");
        assertRefused(new Migration(source, Collections.nCopies(201, topic("Orders"))), "at most 200 topics");
    }

    @Test
    void commands_nameWhatIsWrong() {
        assertFails(ExitCode.FAILED, "migrate status", "no migration is in progress");
        assertFails(ExitCode.FAILED, "migrate plan", "--from");
        assertFails(ExitCode.FAILED, "migrate plan --from " + cluster.nameServers(), "is not a RocketMQ NameServer");
        assertFails(ExitCode.USAGE, "migrate switch", "--all");
        assertFails(ExitCode.USAGE, "migrate switch Orders --all", "--all");
        assertFails(ExitCode.USAGE, "migrate rollback Orders --ordered --unordered", "exclude each other");
        assertFails(ExitCode.USAGE, "migrate switch Orders --settle -1", "0 or more seconds");
        assertFails(ExitCode.USAGE, "migrate finish --detach --abort", "cannot be combined");
    }

    private void assertFails(int exitCode, String line, String text) {
        assertEquals(exitCode, triad.run(line), triad::said);
        assertTrue(triad.said().contains(text), triad::said);
    }

    private static MigrationSource source(String address) {
        return new MigrationSource(List.of(address), List.of("old-a"), false, false);
    }

    private static MigratedTopic topic(String name) {
        return new MigratedTopic(name, Stage.ROCKETMQ, false, List.of("old-a"), null, null);
    }

    private Command ask(Command request) throws Exception {
        triad.until("a leader", () -> cluster.group(GROUP).leaderId().length() == 2);
        return rpc.invoke(cluster.node(GROUP + "/n0").broker().clientAddress(), request, Waits.TIMEOUT)
                .get();
    }

    private Command putting(Migration change) throws Exception {
        return ask(Command.request(TriadCode.PUT_MIGRATION).withBody(change.toJson()));
    }

    private void put(Migration change) throws Exception {
        triad.until("the change", () -> putting(change).code() == ResponseCode.SUCCESS);
    }

    private void assertRefused(Migration change, String reason) throws Exception {
        triad.until("the refusal '" + reason + "'", () -> {
            Command answer = putting(change);
            assertFalse(answer.code() == ResponseCode.SUCCESS, reason);
            return String.valueOf(answer.remark()).contains(reason);
        });
    }

    private static TopicConfigTable tableOf(Command registration) {
        return BodyCodec.decode(registration.body(), BrokerRegistration.class).topicConfigSerializeWrapper();
    }

    /** What the current leader has registered as broker id 0, with its term. */
    private Optional<TopicConfigTable> leaderTable() {
        String leader = cluster.group(GROUP).leaderId();
        if (leader.length() != 2) {
            return Optional.empty();
        }
        var broker = cluster.node(GROUP + "/" + leader).broker();
        return registered.values().stream()
                .filter(each -> "0".equals(each.fields().get("brokerId"))
                        && broker.clientAddress().equals(each.fields().get("brokerAddr")))
                .map(MigrationRegistrationIT::tableOf)
                .filter(table -> table.dataVersion().stateVersion()
                        == broker.leadership().current().term())
                .findFirst();
    }

    /** The nodes have different ids, and only the leader sends topics. */
    private void awaitRegistered(int nodes) throws Exception {
        triad.until(
                nodes + " registrations",
                () -> leaderTable()
                                .filter(table -> table.topicConfigTable().containsKey("Orders"))
                                .isPresent()
                        && registered.values().stream()
                                        .map(each -> each.fields().get("brokerId"))
                                        .distinct()
                                        .count()
                                == nodes
                        && registered.values().stream()
                                        .filter(each -> !tableOf(each)
                                                .topicConfigTable()
                                                .isEmpty())
                                        .count()
                                == 1);
    }
}
