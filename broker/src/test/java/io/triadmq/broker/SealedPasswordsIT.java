package io.triadmq.broker;

import static io.triadmq.broker.WireClient.ok;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.config.ClusterKeyFile;
import io.triadmq.broker.config.ConfigException;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.RequestSignature;
import io.triadmq.protocol.command.ResponseCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Searches every file of real stores for passwords. The passwords are random, so compression leaves them as they are. */
@Tag("system")
final class SealedPasswordsIT {
    private static final String ROOT = "Zq7vK1xTfw93LmbR5c";
    private static final String ALICE = "hN2dYg8uEo4PjsW6ai";

    @TempDir
    Path directory;

    private final Map<String, String> settings = new HashMap<>(Map.of(
            "authorizationEnabled", "true",
            "initAuthenticationUser", "{\"username\":\"root\",\"password\":\"" + ROOT + "\"}",
            "innerClientAuthenticationCredentials", "{\"accessKey\":\"node\",\"secretKey\":\"between-nodes\"}"));

    private final WireClient client = new WireClient();

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void newCluster_neverWritesAPassword_andRotatesItsKeyNodeByNode() throws Exception {
        useKeys(1);
        try (TestGroup group = TestGroup.found(stores(), 3, settings)) {
            createAlice(group);
            String shown = new String(
                    Objects.requireNonNull(
                            ok(as(group, 0, "root", ROOT, Command.request(RequestCode.GET_BROKER_CONFIG)))
                                    .body()),
                    StandardCharsets.UTF_8);
            assertFalse(shown.contains(ROOT) || shown.contains("between-nodes") || shown.contains(key(1)), shown);

            useKeys(2, 1);
            restart(group, 0);
            Waits.until("the warning about the new key", () -> !keyConditions(group, 0)
                    .isEmpty());
            restart(group, 1);
            restart(group, 2);
            Waits.until("the new key has sealed all users", () -> keyConditions(group, 0)
                    .isEmpty());

            useKeys(2);
            restart(group, 0);
        }

        assertEquals(List.of(), filesWith(stores(), ROOT));
        assertEquals(List.of(), filesWith(stores(), ALICE));
        assertNotEquals(List.of(), filesWith(stores(), "user/alice"), "the search reads the right files");
    }

    @Test
    void existingUsers_areSealed_andLeaveTheStateFiles() throws Exception {
        Path state = stores().resolve("n0").resolve("state");
        try (TestGroup group = TestGroup.found(stores(), 1, settings)) {
            createAlice(group);
            group.node(0).stop();
            assertNotEquals(List.of(), filesWith(state, ALICE));

            useKeys(1);
            group.node(0).start();

            Waits.until(
                    "the state holds no password", () -> filesWith(state, ALICE).isEmpty());
            awaitAlice(group, 0);
        }
        assertEquals(List.of(), filesWith(state, ALICE));
        assertEquals(List.of(), filesWith(state, ROOT));
    }

    @Test
    void nodeWithAWrongOrNoKey_stopsWithOneError_andLosesNothing() throws Exception {
        useKeys(1);
        try (TestGroup group = TestGroup.found(stores(), 1, settings)) {
            createAlice(group);
            group.node(0).stop();

            useKeys(9);
            assertTrue(reasonToStop(group).contains("n0's clusterKeyFile holds only"));
            settings.remove(ClusterKeyFile.KEY);
            assertTrue(reasonToStop(group).contains("n0 has no clusterKeyFile"));

            useKeys(1);
            group.node(0).start();
            awaitAlice(group, 0);
        }
    }

    private static String reasonToStop(TestGroup group) throws Exception {
        group.node(0).start();
        Throwable reason = group.node(0).awaitExit();
        return String.valueOf(assertInstanceOf(ConfigException.class, reason).getMessage());
    }

    private Path stores() {
        return directory.resolve("stores");
    }

    private static String key(int number) {
        return "%02x".formatted(number).repeat(32);
    }

    /** For the nodes that start from now on. */
    private void useKeys(int... numbers) throws IOException {
        Path file = Files.write(
                Files.createTempFile(directory, "cluster", ".key"),
                Arrays.stream(numbers).mapToObj(SealedPasswordsIT::key).toList());
        settings.put(ClusterKeyFile.KEY, file.toString());
    }

    private void restart(TestGroup group, int node) throws Exception {
        group.node(node).stop();
        group.node(node).start();
        group.settled();
        awaitAlice(group, node);
    }

    private static List<NodeCondition> keyConditions(TestGroup group, int node) {
        return group.broker(node).status().conditions().stream()
                .filter(condition -> condition.kind().startsWith("cluster-key"))
                .toList();
    }

    private void createAlice(TestGroup group) throws Exception {
        Command create = Command.request(RequestCode.AUTH_CREATE_USER)
                .with("username", "alice")
                .withBody(new UserInfo("alice", ALICE, UserInfo.SUPER, null).toJson());
        Waits.until(
                "root creates a user", () -> as(group, 0, "root", ROOT, create).code() == ResponseCode.SUCCESS);
        awaitAlice(group, 0);
    }

    private void awaitAlice(TestGroup group, int node) throws Exception {
        Command request = Command.request(RequestCode.AUTH_LIST_USER);
        Waits.until(
                "n" + node + " serves alice",
                () -> as(group, node, "alice", ALICE, request).code() == ResponseCode.SUCCESS);
    }

    /** A node that has just restarted may not be reachable yet. */
    private Command as(TestGroup group, int node, String user, String password, Command request) {
        return client.call(group.address(node), RequestSignature.sign(request, user, password))
                .exceptionally(failure -> Command.response(request, ResponseCode.SYSTEM_ERROR, failure.toString()))
                .join();
    }

    /** A file that vanishes during the search counts as a match, so a running store is searched again. */
    private static List<Path> filesWith(Path root, String text) {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    found.add(file);
                }
            }
        } catch (IOException | UncheckedIOException vanished) {
            found.add(root);
        }
        return found;
    }
}
