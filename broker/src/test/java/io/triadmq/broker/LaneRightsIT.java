package io.triadmq.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.RequestSignature;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A lane takes messages from its parent, so its declaration needs the right to change the parent. */
final class LaneRightsIT {
    @Test
    void lane_needsTheRightToChangeItsParent(@TempDir Path root) throws Exception {
        try (TestCluster cluster = GrpcGroups.cluster(root, 1, RootClient.SECURE);
                WireClient wire = new WireClient()) {
            TestGroup brokers = cluster.group(0);
            RootClient.execute(brokers, put("billing", Map.of()));
            RootClient.createUser(cluster, "stranger", RootClient.allow("Group:canary", "Create"));
            RootClient.createUser(
                    cluster,
                    "owner",
                    RootClient.allow("Group:canary", "Create"),
                    RootClient.allow("Group:billing", "Create"));

            for (String sign : List.of("", "+")) {
                Command lane = put("canary", Map.of(sign + "lane.of", "billing", sign + "lane.name", "test"));
                assertEquals(
                        ResponseCode.NO_PERMISSION,
                        wire.ask(brokers.address(0), signed(lane, "stranger")).code());
            }
            Command lane = put("canary", Map.of("lane.of", "billing", "lane.name", "test"));
            WireClient.ok(wire.ask(brokers.address(0), signed(lane, "owner")));

            // RocketMQ's tools leave the attributes out, and delete in one broker group.
            RootClient.execute(brokers, put("billing", Map.of()));
            RootClient.execute(brokers, put("canary", Map.of()));
            RootClient.execute(
                    brokers,
                    Command.request(TriadCode.CHECK_LANE)
                            .with("group", "canary")
                            .with("lane", "test"));
            Command refusal = RootClient.ask(
                    brokers.address(0),
                    Command.request(RequestCode.DELETE_SUBSCRIPTIONGROUP).with("groupName", "billing"));
            assertTrue(String.valueOf(refusal.remark()).contains("still has lanes"), refusal::toString);
        }
    }

    private static Command put(String group, Map<String, String> attributes) {
        return Command.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP)
                .withBody(SubscriptionGroupConfig.defaults(group)
                        .withAttributes(attributes)
                        .toJson());
    }

    private static Command signed(Command request, String user) {
        return RequestSignature.sign(request, user, RootClient.passwordOf(user));
    }
}
