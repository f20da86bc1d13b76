package io.triadmq.broker;

import static io.triadmq.broker.RootClient.allow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.catalog.AccountList;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class IgnoredRulesIT {
    private static final AclInfo RULES =
            new AclInfo("User:shop", List.of(new AclInfo.Policy("Custom", List.of(allow("Topic:Orders", "Pub")))));

    @Test
    void brokerWithOnlyAuthentication_refusesRules_andStillStoresUsers(@TempDir Path root) throws Exception {
        try (TestCluster cluster = GrpcGroups.cluster(root, 1, onlyAuthentication())) {
            TestGroup group = cluster.group(0);
            RootClient.createTopic(cluster, "Orders", 1);
            RootClient.createUser(cluster, "shop");
            RootClient.execute(group, importOf("audit", new AclInfo(null, List.of())));

            for (Command request : List.of(
                    ruleRequest(RequestCode.AUTH_CREATE_ACL).withBody(RULES.toJson()),
                    ruleRequest(RequestCode.AUTH_UPDATE_ACL).withBody(RULES.toJson()),
                    importOf("billing", RULES))) {
                Command answer = RootClient.ask(group.address(group.leader()), request);
                assertTrue(String.valueOf(answer.remark()).contains("authorizationEnabled=true"), answer.toString());
            }

            Command stored = RootClient.ask(group.address(group.leader()), ruleRequest(RequestCode.AUTH_GET_ACL));
            assertEquals(ResponseCode.POLICY_NOT_EXIST, stored.code());
        }
    }

    @Test
    void brokerWithAuthorizationStatedOff_storesARule_andWarns(@TempDir Path root) throws Exception {
        Map<String, String> settings = onlyAuthentication();
        settings.put("authorizationEnabled", "false");
        try (TestCluster cluster = GrpcGroups.cluster(root, 1, settings)) {
            RootClient.createTopic(cluster, "Orders", 1);
            assertEquals(List.of(), ignoredRules(cluster));

            RootClient.createUser(cluster, "shop", allow("Topic:Orders", "Pub"));

            Waits.until("the warning", () -> ignoredRules(cluster).equals(List.of("security-half-open")));
        }
    }

    private static Map<String, String> onlyAuthentication() {
        Map<String, String> settings = new HashMap<>(RootClient.SECURE);
        settings.remove("authorizationEnabled");
        settings.put("authenticationEnabled", "true");
        return settings;
    }

    private static Command ruleRequest(int code) {
        return Command.request(code).with("subject", "User:shop");
    }

    private static Command importOf(String name, AclInfo rules) {
        UserInfo user = new UserInfo(name, RootClient.passwordOf(name), "Normal", null);
        AccountList accounts =
                new AccountList(List.of(new AccountList.Account(name, user, rules)), /* replacesRules= */ false);
        return Command.request(ClusterCode.PUT_ACCOUNTS).withBody(accounts.toJson());
    }

    private static List<String> ignoredRules(TestCluster cluster) {
        return cluster.group(0).broker(0).status().conditions().stream()
                .filter(condition -> condition.problem().contains("authorizationEnabled"))
                .map(NodeCondition::kind)
                .toList();
    }
}
