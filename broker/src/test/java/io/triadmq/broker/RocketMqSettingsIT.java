package io.triadmq.broker;

import static io.triadmq.broker.WireClient.ok;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.fixture.TestNameServer;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.broker.lifecycle.StartCheck;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.TopicRouteData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.testing.TestPorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Settings that have RocketMQ's effect, on one broker whose names are legal there and not in JRaft. */
final class RocketMqSettingsIT {
    @TempDir
    private static Path root;

    private static Map<String, String> settings;
    private static WireClient client;
    private static TestNameServer nameServer;
    private static Broker broker;

    @BeforeAll
    static void start() throws Exception {
        client = new WireClient();
        nameServer = new TestNameServer();
        settings = Map.of(
                "brokerName", "01-代理.east",
                "brokerClusterName", "订单.prod",
                "bindAddress", TestPorts.OWN_HOST,
                "listenPort", "0",
                "mappedFileSizeCommitLog", "1048576",
                "namesrvAddr", nameServer.address(),
                "fetchNameSrvAddrByDnsLookup", "true",
                "brokerPermission", "4",
                "rejectTransactionMessage", "true",
                "configBlackList", "deleteWhen;brokerConfigPath");
        broker = Broker.start(BrokerConfig.of(settings, root), cause -> {
            throw new AssertionError("broken", cause);
        });
        Waits.until("the default topics", () -> permission("TBW102") >= 0);
    }

    @AfterAll
    static void stop() {
        client.close();
        broker.close();
        nameServer.close();
    }

    private static Command ask(Command request) throws Exception {
        return client.ask(broker.clientAddress(), request);
    }

    private static Command change(String setting) throws Exception {
        return ask(
                Command.request(RequestCode.UPDATE_BROKER_CONFIG).withBody(setting.getBytes(StandardCharsets.UTF_8)));
    }

    /** In the NameServer's route; -1 while there is none. */
    private static int permission(String topic) {
        Command answer = client.call(
                        nameServer.address(),
                        Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC)
                                .with("topic", topic)
                                .with("acceptStandardJsonOnly", "true"))
                .join();
        return answer.code() != ResponseCode.SUCCESS
                ? -1
                : BodyCodec.decode(answer.body(), TopicRouteData.class)
                        .queueDatas()
                        .get(0)
                        .perm();
    }

    @Test
    void brokerPermission_masksRoutes_andRefusesPullsAndOrderedSends() throws Exception {
        assertEquals(4, permission("TBW102"));
        ok(ask(WireClient.send("Plain", 0, "sent on an old route", "")));
        ok(ask(Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                .with("topic", "Ordered")
                .with("order", "true")));
        assertEquals(
                ResponseCode.NO_PERMISSION,
                ask(WireClient.send("Ordered", 0, "m", "")).code());
        assertEquals(List.of("sent on an old route"), WireClient.bodies(ask(WireClient.pull("G", "Plain", 0, 0, 0))));

        ok(change("brokerPermission=2"));
        Waits.until("a write-only route", () -> permission("Plain") == 2);
        assertEquals(
                ResponseCode.NO_PERMISSION,
                ask(WireClient.pull("G", "Plain", 0, 0, 0)).code());

        ok(change("brokerPermission=6"));
        Waits.until("the template's own permission", () -> permission("TBW102") == 7);
        ok(ask(WireClient.send("Ordered", 0, "m", "")));
    }

    @Test
    void halfMessage_isRejected() throws Exception {
        String half = WireClient.property("TRAN_MSG", "true") + WireClient.property("PGROUP", "PG");
        Command answer = ask(WireClient.send("Halves", 0, "m", half));
        assertEquals(ResponseCode.NO_PERMISSION, answer.code());
        assertTrue(answer.remark().contains("rejectTransactionMessage"), answer.remark());
    }

    @Test
    void keyOnTheBlackList_cannotBeChanged() throws Exception {
        assertEquals(ResponseCode.NO_PERMISSION, change("deleteWhen=05").code());
        ok(change("fileReservedTime=24"));
    }

    @Test
    void checkBesideTheRunningBroker_findsWhatAStartWouldRefuse() throws Exception {
        assertEquals(List.of(), StartCheck.problems(BrokerConfig.of(settings, root)));
        assertProblem("brokerName", "other", "was made by '01-代理.east'");
        assertProblem("mappedFileSizeCommitLog", "2097152", "has segments of 1048576 bytes");
        // Malformed literals fail without a DNS query.
        assertProblem("brokerIP1", "[127.0.0.1", "key 'brokerIP1'");
        assertProblem("bindAddress", "[127.0.0.1", "key 'bindAddress'");
        Path file = Files.writeString(root.resolve("file"), "");
        assertProblem("storePathRootDir", file.resolve("store").toString(), "is not a directory");
    }

    private static void assertProblem(String key, String value, String expected) {
        Map<String, String> changed = new HashMap<>(settings);
        changed.put(key, value);
        List<String> problems = StartCheck.problems(BrokerConfig.of(changed, root));
        assertTrue(problems.stream().anyMatch(problem -> problem.contains(expected)), problems.toString());
    }
}
