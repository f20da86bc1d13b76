package io.triadmq.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Code;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.ConfigException;
import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.client.Credentials;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.RequestSignature;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.condition.ConditionKind;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two broker groups in the middle of a rotation: n0 of each still signs with the old node secret, and the other nodes with the new
 * one. A user's password changes meanwhile.
 */
@Tag("system")
final class TwoSecretsIT {
    private static final String ROUND_1 = "{\"accessKey\":\"node\",\"secretKey\":\"old\",\"nextSecretKey\":\"new\"}";
    private static final String ROUND_2 =
            "{\"accessKey\":\"node\",\"secretKey\":\"new\",\"previousSecretKey\":\"old\"}";

    @TempDir
    static Path root;

    private static TestCluster cluster;
    private static Admin admin;
    private static WireClient wire;

    @BeforeAll
    static void start() throws Exception {
        Path key = Files.writeString(root.resolve("cluster.key"), "ab".repeat(32));
        IntFunction<Map<String, String>> settings = node -> {
            Map<String, String> keys = new HashMap<>(RootClient.SECURE);
            keys.put("innerClientAuthenticationCredentials", node == 0 ? ROUND_1 : ROUND_2);
            keys.put("clusterKeyFile", key.toString());
            return keys;
        };
        cluster = GrpcGroups.cluster(root.resolve("stores"), 3, settings);
        RootClient.createTopic(GrpcGroups.add(cluster, 1, settings), "far", 1, "");
        admin = adminAs(RootClient.ROOT);
        wire = new WireClient();
    }

    @AfterAll
    static void stop() {
        wire.close();
        admin.close();
        cluster.close();
    }

    private static Admin adminAs(String user) {
        return new Admin(cluster.nameServers(), Waits.TIMEOUT, new Credentials(user, RootClient.passwordOf(user)));
    }

    /** The passwords that all nodes accept, over both protocols. Fails if the nodes disagree. */
    private static List<String> valid(String user, String... passwords) throws Exception {
        List<String> valid = new ArrayList<>();
        for (String password : passwords) {
            Set<Boolean> accepted = new HashSet<>();
            for (int i = 0; i < 4; i++) {
                TestGroup group = cluster.group(i / 3);
                Command check = Command.request(RequestCode.CHECK_CLIENT_CONFIG)
                        .withBody("{}".getBytes(StandardCharsets.UTF_8));
                Command answer = wire.ask(group.address(i % 3), RequestSignature.sign(check, user, password));
                accepted.add(answer.code() != ResponseCode.NO_PERMISSION);
                // The nodes of broker-a forward this call to broker-b, with their own node secret.
                Code code = GrpcSends.codeOf(
                        GrpcClient.of(group, i % 3).signedAs(user, password), GrpcSends.message("far", "x"));
                assertTrue(code == Code.OK || code == Code.UNAUTHORIZED, code::toString);
                accepted.add(code == Code.OK);
            }
            assertEquals(1, accepted.size(), "the nodes disagree on " + password);
            if (accepted.contains(true)) {
                valid.add(password);
            }
        }
        return valid;
    }

    private static void assertRefused(String reason, Executable change) {
        String message = String.valueOf(
                assertThrows(RequestFailedException.class, change).getMessage());
        assertTrue(message.contains(reason), message);
    }

    @Test
    void previousPassword_isValidEverywhereUntilItIsDropped_andIsSealed() throws Exception {
        RootClient.createUser(cluster, "shop", RootClient.allow("Topic:far", "Pub"));
        String first = RootClient.passwordOf("shop");
        String second = "second-of-shop";

        admin.users().rotatePassword("shop", second);
        admin.users().rotatePassword("shop", second);
        admin.users().update(new UserInfo("shop", null, null, UserInfo.ENABLE));
        assertRefused("still has a previous password", () -> admin.users().rotatePassword("shop", "third"));
        assertEquals(List.of(first, second), valid("shop", first, second, "third"));

        admin.users().dropPreviousPassword("shop");
        assertEquals(List.of(second), valid("shop", first, second));
        assertRefused("no previous one", () -> admin.users().rotatePassword("shop", second));

        // These two changes undo a drop that came too early.
        admin.users().rotatePassword("shop", first);
        admin.users().rotatePassword("shop", second);
        assertEquals(List.of(first, second), valid("shop", first, second));

        admin.users().update(new UserInfo("shop", "third", null, null));
        assertEquals(List.of("third"), valid("shop", first, second, "third"));
        try (Stream<Path> files = Files.walk(root.resolve("stores/broker-b"))) {
            for (Path file : files.filter(each -> each.toString().contains("commitlog") && Files.isRegularFile(each))
                    .toList()) {
                String text = Files.readString(file, StandardCharsets.ISO_8859_1);
                assertFalse(text.contains(first) || text.contains(second), file.toString());
            }
        }
    }

    @Test
    void normalUser_cannotRotateOrDropTheSuperUsersPassword() throws Exception {
        RootClient.createUser(cluster, "clerk", RootClient.allow("*", "All"));
        try (Admin clerk = adminAs("clerk")) {
            assertRefused("only a super user", () -> clerk.users().rotatePassword(RootClient.ROOT, "other"));
            assertRefused("only a super user", () -> clerk.users().dropPreviousPassword(RootClient.ROOT));
        }
    }

    @Test
    void everyNode_namesTheNodesThatStillSignWithThePreviousSecret() throws Exception {
        for (int node : List.of(1, 2)) {
            Waits.until("the report of n" + node, () -> cluster.group(0).broker(node).status().conditions().stream()
                    .filter(ConditionKind.SECOND_NODE_SECRET::matches)
                    .map(NodeCondition::problem)
                    .anyMatch(problem -> problem.contains("is used by")
                            && problem.contains(cluster.group(0).address(0))
                            && problem.contains(cluster.group(1).address(0))
                            && !problem.contains(cluster.group(0).address(1))));
        }
    }

    @Test
    void contradictoryNodeCredentials_areRefused() {
        Map.of(
                        ROUND_2.replace("}", ",\"nextSecretKey\":\"newer\"}"),
                        "finish one rotation",
                        ROUND_2.replace("new", "old"),
                        "the same value")
                .forEach((credentials, reason) -> {
                    Map<String, String> settings = Map.of("innerClientAuthenticationCredentials", credentials);
                    String message =
                            String.valueOf(assertThrows(ConfigException.class, () -> BrokerConfig.of(settings, root))
                                    .getMessage());
                    assertTrue(message.contains(reason), message);
                });
    }
}
