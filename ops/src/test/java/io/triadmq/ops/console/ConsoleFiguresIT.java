package io.triadmq.ops.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Filter;
import io.triadmq.client.Message;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.transport.RpcClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the console says about topics and messages is true. */
@Tag("system")
final class ConsoleFiguresIT {
    private static RestartableBroker cluster;
    private static Admin admin;
    private static Console console;

    private final Operator guest = new Operator(console.address());

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new RestartableBroker(
                directory, Map.of("messageDelayLevel", "1s 1s 1s 1s 1h", "enablePropertyFilter", "true"));
        admin = new Admin(cluster.nameServers(), RestartableBroker.TIMEOUT);
        console = Console.start(new ConsoleConfig("127.0.0.1", 0, null, cluster.nameServers()));
    }

    @AfterAll
    static void stop() {
        console.close();
        admin.close();
        cluster.close();
    }

    @AfterEach
    void closeBrowser() {
        guest.close();
    }

    private static List<String> createAndSend(String topic, String... bodies) {
        admin.putTopic(TopicSpec.of(topic, 1));
        admin.awaitRoute(topic, List.of("broker-a"));
        try (Producer producer = Producer.builder("shop")
                .nameServers(cluster.nameServers())
                .sendTimeout(RestartableBroker.TIMEOUT)
                .build()) {
            return Stream.of(bodies)
                    .map(body -> producer.send(new Message(topic, body.getBytes(StandardCharsets.UTF_8)))
                            .msgId())
                    .toList();
        }
    }

    @Test
    void deadLetter_isNotShownAsConsumed() throws Exception {
        List<String> ids = createAndSend("Parcels", "never", "second time", "at once");
        admin.consumerGroups().put(new GroupSpec("shipping", true, true, 1));
        try (PushConsumer unused = PushConsumer.builder("shipping")
                .nameServers(cluster.nameServers())
                .startPosition(StartPosition.first())
                .subscribe("Parcels", "*")
                .start((ConcurrentListener) messages -> {
                    String body = new String(messages.get(0).body(), StandardCharsets.UTF_8);
                    boolean works = body.equals("at once")
                            || (body.equals("second time") && messages.get(0).reconsumeTimes() > 0);
                    return works ? ConcurrentListener.Result.SUCCESS : ConcurrentListener.Result.RETRY_LATER;
                })) {
            guest.openUntil("/dead-letters", "shipping\t1");
            guest.openUntil("/messages/" + ids.get(2), "shipping\tcommitted, no failure");
            guest.open("/messages/" + ids.get(0)).shows("shipping\tdead letter");
            guest.openUntil("/messages/" + ids.get(1), "shipping\tretried");
        }

        admin.consumerGroups().put(new GroupSpec("shipping", false, true, 1));
        admin.deadLetters()
                .resend(
                        "shipping",
                        admin.deadLetters().find("shipping", ids.get(0)).orElseThrow());
        guest.openUntil("/messages/" + ids.get(0), "shipping\tpaused").shows("has resent its dead letter");
    }

    @Test
    void dayCount_survivesARestart() throws Exception {
        createAndSend("Visits", "a", "b", "c");
        cluster.restart();
        guest.openUntil("/topics/Visits", "Last stored").shows("Sent in the last 24 h\n3\n");
    }

    @Test
    void internalTopics_areListedApart() throws Exception {
        createAndSend("Mine");
        guest.open("/topics").shows("Mine").hides("/topics/DefaultCluster", "/topics/broker-a", "TBW102");
        guest.open("/messages").hides("\"DefaultCluster", ">DefaultCluster_", "TBW102");
        guest.open("/topics?system=on")
                .shows("DefaultCluster_REPLY_TOPIC", "TBW102")
                .hides("Mine");
    }

    @Test
    void filteredMessage_andOneThatWaitsForItsFirstRetry_areNotShownAsConsumed() throws Exception {
        List<String> ids = createAndSend("Letters", "fails", "works");
        try (Producer producer = Producer.builder("shop")
                .nameServers(cluster.nameServers())
                .sendTimeout(Duration.ofSeconds(60))
                .build()) {
            producer.send(new Message("Letters", new byte[1]).withTag("Express"));
        }
        try (PushConsumer unusedByTag = reading("byTag", Filter.tags("Express"));
                PushConsumer unusedBySql = reading("bySql", Filter.sql("TAGS = 'Express'"));
                PushConsumer unusedOfAll = reading("all", Filter.tags("*"));
                RpcClient rpc = RpcClients.create()) {
            guest.openUntil("/messages/" + ids.get(1), "all\tcommitted, no failure");
            Command sendBack = Command.request(RequestCode.CONSUMER_SEND_MSG_BACK)
                    .with("group", "all")
                    .with(
                            "offset",
                            admin.messages()
                                    .byId(ids.get(0), "Letters")
                                    .orElseThrow()
                                    .commitLogOffset())
                    .with("delayLevel", 5);
            assertEquals(
                    0,
                    rpc.invoke(admin.groups().get(0).leader(), sendBack, RestartableBroker.TIMEOUT)
                            .get()
                            .code());

            guest.open("/messages/" + ids.get(0)).shows("all\tretrying");
            guest.openUntil("/messages/" + ids.get(0), "byTag\tfiltered out");
            guest.openUntil("/messages/" + ids.get(0), "bySql\tfiltered out");
        }
        // The broker remembers the filter after the last member has left.
        guest.openUntil("/groups/byTag", "No consumers.");
        guest.open("/messages/" + ids.get(0)).shows("byTag\tfiltered out");
    }

    private static PushConsumer reading(String group, Filter filter) {
        return PushConsumer.builder(group)
                .nameServers(cluster.nameServers())
                .startPosition(StartPosition.first())
                .subscribe("Letters", filter)
                .startConcurrent(messages -> ConcurrentListener.Result.SUCCESS);
    }
}
