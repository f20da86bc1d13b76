package io.triadmq.broker;

import static io.triadmq.broker.WireClient.ok;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.TestNameServer;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests routes after all nodes of a broker group restart empty, while the NameServer still has their old registration.
 */
@Tag("system")
final class EmptiedGroupIT {
    private static final int NODES = 3;

    @Test
    void newGroup_hasARouteForEachOfItsTopics_andNoneOfTheFormer(@TempDir Path root) throws Exception {
        try (TestNameServer nameServer = new TestNameServer();
                WireClient client = new WireClient()) {
            String address = nameServer.address();
            try (TestGroup brokers = TestGroup.found(root, NODES, Map.of("namesrvAddr", address))) {
                create("Former", client, brokers.address(brokers.leader()));
                Waits.until("the former topic", () -> hasRoute(client, address, "Former"));

                for (int node = 0; node < NODES; node++) {
                    brokers.node(node).crash();
                    Files.move(root.resolve("n" + node), root.resolve("former-n" + node));
                }
                brokers.start();

                brokers.awaitFounding();
                create("First", client, brokers.address(brokers.leader()));
                create("Second", client, brokers.address(brokers.leader()));
                Waits.until("the second topic", () -> hasRoute(client, address, "Second"));
                assertTrue(hasRoute(client, address, "First"));
                assertFalse(hasRoute(client, address, "Former"));
            }
        }
    }

    private static void create(String topic, WireClient client, String leader) throws Exception {
        ok(client.ask(
                leader,
                Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                        .with("topic", topic)
                        .with("defaultTopic", "TBW102")
                        .with("readQueueNums", 1)
                        .with("writeQueueNums", 1)
                        .with("perm", 6)
                        .with("topicFilterType", "SINGLE_TAG")
                        .with("order", "false")));
    }

    private static boolean hasRoute(WireClient client, String nameServer, String topic) {
        try {
            Command question =
                    Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC).with("topic", topic);
            return client.ask(nameServer, question).code() == ResponseCode.SUCCESS;
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
