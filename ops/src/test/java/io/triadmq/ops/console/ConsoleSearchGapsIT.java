package io.triadmq.ops.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cli.OneBroker;
import io.triadmq.ops.jdbc.JdbcUrl;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The answer for a key names the places that the search cannot see. */
@Tag("system")
final class ConsoleSearchGapsIT {
    private static final Waiter WAIT = Waiter.within(Duration.ofSeconds(60)).everyMillis(100);
    private static final String UNSENT = "unsent rows are not visible here";

    @TempDir
    private Path directory;

    private OneBroker cluster;
    private Console console;
    private Operator operator;

    @BeforeEach
    void start() throws Exception {
        cluster = new OneBroker(directory.resolve("a"));
        cluster.runUntilDone("topic", "create", "Orders", "--queues", "1");
        console = Console.start(new ConsoleConfig("127.0.0.1", 0, null, cluster.nameServers()));
        operator = new Operator(console.address());
        operator.open(console.signInLink().orElseThrow().toString());
    }

    @AfterEach
    void stop() {
        operator.close();
        console.close();
        cluster.close();
    }

    @Test
    void messageFromAnOutbox_warnsOfUnsentRows_andOneOfTheDefaultModeDoesNot() throws Exception {
        send("order-1", /* outbox= */ true);
        send("order-2", /* outbox= */ false);

        assertEquals(0, cluster.run("explain", "order-1"), cluster.err());
        assertTrue(cluster.out().contains(UNSENT), cluster.out());
        JsonNode answer = json("order-1");
        JsonNode message = answer.path("messages").path(0);
        assertTrue(message.path("fromOutbox").asBoolean(), cluster.out());
        assertEquals(
                message.path("producerGroup"),
                answer.path("outboxProducerGroups").path(0));
        operator.open("/explain?q=order-1")
                .shows(UNSENT, message.path("producerGroup").asString(""));

        assertEquals(0, cluster.run("explain", "order-2"), cluster.err());
        assertFalse(cluster.out().contains("outbox"), cluster.out());
        assertEquals("[]", json("order-2").path("outboxProducerGroups").toString());
        operator.open("/explain?q=order-2").hides("outbox");
    }

    @Test
    void brokerGroupThatIsDown_isTheHeadline() throws Exception {
        cluster.join("broker-b", directory.resolve("b"));
        cluster.runUntilDone("topic", "create", "Later", "-g", "broker-b");
        try (Admin admin = new Admin(cluster.nameServers(), WAIT.timeout())) {
            WAIT.until(() -> admin.brokerGroups().expected().containsKey("broker-a"));
        }
        cluster.runUntilDone("topic", "create", "Reminders", "-g", "broker-b");
        cluster.runUntilDone("topic", "create", "Both", "--queues", "2");
        try (Producer producer = Producer.builder("shop")
                .nameServers(cluster.nameServers())
                .sendTimeout(WAIT.timeout())
                .build()) {
            for (String topic : List.of("Later", "Reminders")) {
                producer.send(new Message(topic, new byte[1])
                        .withKeys(List.of("order-4"))
                        .withDelay(Duration.ofHours(1)));
            }
        }
        operator.openUntil("/explain?q=order-4", "nothing stuck");
        operator.open("/topics").hides("do not answer").shows("This page shows the state of ");
        operator.open("/messages?topic=Both").hides("cannot be read");
        cluster.stopFirst();

        operator.openUntil("/explain?q=order-3", "could not be searched").hides("No message was found");
        assertTrue(
                operator.html()
                        .matches("(?s).*<div id=\"answer\">\\s*<section[^>]*><h2>Broker group broker-a could not.*"),
                operator::html);
        operator.open("/explain?q=order-4")
                .shows("broker-a could not be searched", "Reminders")
                .hides("nothing stuck");

        for (String list : List.of("/topics", "/groups", "/producers", "/dead-letters", "/users", "/quotas")) {
            operator.open(list).shows("broker groups that do not answer: broker-a");
        }
        operator.open("/messages?topic=Both").shows("Broker group broker-a cannot be read");
        operator.open("/messages?topic=Both&key=order-4").shows("Broker group broker-a cannot be read");
        operator.open("/messages?topic=Later&key=order-4").hides("cannot be read");
        for (String list :
                List.of("message list Both", "message find Both order-4", "user list", "acl list", "quota list")) {
            assertEquals(0, cluster.run(list.split(" ", -1)), cluster.err());
            assertTrue(cluster.err().contains("broker group broker-a"), list + ": " + cluster.err());
        }
    }

    private void send(String key, boolean outbox) throws Exception {
        JdbcUrl database = new JdbcUrl("jdbc:h2:" + directory.resolve(key));
        try (var keepsItOpen = database.getConnection();
                JdbcProducer shop = JdbcProducer.builder("shop", database)
                        .nameServers(cluster.nameServers())
                        .outbox(outbox)
                        .build()) {
            assertTrue(keepsItOpen.isValid(0));
            shop.run(tx -> tx.send(new Message("Orders", new byte[1]).withShardingKey(key)));
            WAIT.until(
                    cluster::out,
                    () -> cluster.run("explain", key) == 0 && cluster.out().contains("in queue"));
        }
    }

    private JsonNode json(String key) throws IOException {
        assertEquals(0, cluster.run("explain", key, "-o", "json"), cluster.err());
        return JsonMappers.plain().readTree(cluster.out());
    }
}
