package io.triadmq.broker;

import static io.triadmq.broker.WireClient.ok;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.RequestSignature;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new broker group of three, with authentication on and authorization off. */
@Tag("system")
final class FeatureLevelIT {
    private static final Map<String, String> SETTINGS = Map.of(
            "authenticationEnabled",
            "true",
            "authorizationEnabled",
            "false",
            "initAuthenticationUser",
            "{\"username\":\"root\",\"password\":\"first\"}",
            "innerClientAuthenticationCredentials",
            "{\"accessKey\":\"node\",\"secretKey\":\"hidden\"}");

    @Test
    void newGroup_startsAtTheHighestLevel_andOnlyAnAdministratorMayFinalize(@TempDir Path root) throws Exception {
        try (TestGroup group = TestGroup.found(root, 3, SETTINGS);
                WireClient client = new WireClient()) {
            Waits.until(
                    "every node is at the highest level",
                    () -> IntStream.range(0, 3)
                            .allMatch(node -> group.broker(node).status().featureLevel() == FeatureLevel.KNOWN));
            group.settled();
            String follower = group.address(group.follower());
            Waits.until(
                    "the follower knows the first user",
                    () -> finalizeAs(client, follower, "root", "first").code() == ResponseCode.SUCCESS);
            assertEquals(
                    FeatureLevel.KNOWN,
                    ok(finalizeAs(client, follower, "root", "first")).fields().requiredInt("level"));

            Command create = Command.request(RequestCode.AUTH_CREATE_USER)
                    .with("username", "alice")
                    .withBody(new UserInfo("alice", "wonder", null, null).toJson());
            String leader = group.address(group.leader());
            ok(client.ask(leader, RequestSignature.sign(create, "root", "first")));
            Command refusal = finalizeAs(client, leader, "alice", "wonder");
            assertEquals(ResponseCode.NO_PERMISSION, refusal.code());
            assertTrue(String.valueOf(refusal.remark()).contains("no right to UPDATE on Cluster"), refusal.remark());
            assertEquals(
                    ResponseCode.NO_PERMISSION,
                    client.ask(follower, Command.request(TriadCode.FINALIZE_UPGRADE))
                            .code());
        }
    }

    private static Command finalizeAs(WireClient client, String node, String user, String password) {
        return client.call(node, RequestSignature.sign(Command.request(TriadCode.FINALIZE_UPGRADE), user, password))
                .join();
    }
}
