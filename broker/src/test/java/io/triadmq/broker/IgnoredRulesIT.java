package io.triadmq.broker;

import static io.triadmq.broker.RootClient.allow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.config.ConfigException;
import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.TestNode;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.broker.lifecycle.StartCheck;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.RequestCode;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class IgnoredRulesIT {
    @Test
    void brokerThatLosesItsAuthorizationLine_failsTheCheckAndTheStart_untilTheLineIsBack(@TempDir Path root)
            throws Exception {
        try (TestCluster cluster = GrpcGroups.cluster(root, 1, passwordsWithAuthorization("true"))) {
            RootClient.createTopic(cluster, "Orders", 1);
            RootClient.createUser(cluster, "shop", allow("Topic:Orders", "Pub"));
            TestNode node = cluster.group(0).node(0);
            node.stop();

            String refusal =
                    String.valueOf(assertThrows(ConfigException.class, () -> node.start("authorizationEnabled="))
                            .getMessage());

            assertTrue(
                    refusal.contains("authorizationEnabled=true") && refusal.contains("authorizationEnabled=false"),
                    refusal);
            assertEquals(List.of(refusal), StartCheck.problems(node.config()));

            node.start("authorizationEnabled=true");
            RootClient.execute(
                    cluster.group(0), Command.request(RequestCode.AUTH_GET_ACL).with("subject", "User:shop"));
            assertEquals(List.of(), StartCheck.problems(node.config()));
        }
    }

    @Test
    void brokerWithAuthorizationStatedOff_serves_andWarnsOnlyOnceItStoresARule(@TempDir Path root) throws Exception {
        try (TestCluster cluster = GrpcGroups.cluster(root, 1, passwordsWithAuthorization("false"))) {
            RootClient.createTopic(cluster, "Orders", 1);
            assertEquals(List.of(), StartCheck.problems(cluster.group(0).node(0).config()));
            assertEquals(List.of(), ignoredRules(cluster));

            RootClient.createUser(cluster, "shop", allow("Topic:Orders", "Pub"));

            Waits.until("the warning", () -> ignoredRules(cluster).equals(List.of("security-half-open")));
        }
    }

    private static Map<String, String> passwordsWithAuthorization(String value) {
        Map<String, String> settings = new HashMap<>(RootClient.SECURE);
        settings.put("authenticationEnabled", "true");
        settings.put("authorizationEnabled", value);
        return settings;
    }

    private static List<String> ignoredRules(TestCluster cluster) {
        return cluster.group(0).broker(0).status().conditions().stream()
                .filter(condition -> condition.problem().contains("authorizationEnabled"))
                .map(NodeCondition::kind)
                .toList();
    }
}
