package io.triadmq.ops.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.TestNode;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.client.Credentials;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cluster.ClusterException;
import io.triadmq.ops.members.MemberChanges;
import io.triadmq.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A node joins a broker group only with the cluster key that seals the group's users. */
@Tag("system")
final class NewNodeKeyIT {
    @TempDir
    Path root;

    private Map<String, String> secured(String... keys) throws IOException {
        Path file = Files.write(
                Files.createTempFile(root, "cluster", ".key"),
                Stream.of(keys).map(key -> key.repeat(64)).toList());
        return Map.of(
                "authorizationEnabled", "true",
                "initAuthenticationUser", "{\"username\":\"root\",\"password\":\"a test password\"}",
                "innerClientAuthenticationCredentials", "{\"accessKey\":\"node\",\"secretKey\":\"between-nodes\"}",
                "clusterKeyFile", file.toString());
    }

    private AutoCloseable startNew(TestGroup group, String node, String... keys) throws IOException {
        TestNode joiner = group.nodeWithoutPeers("n1");
        for (Map.Entry<String, String> setting : secured(keys).entrySet()) {
            joiner.file(setting.toString());
        }
        String founder = "n0-" + group.broker(0).status().peers().get("n0");
        joiner.start("dLegerPeers=" + founder + ";" + node, "dLegerSelfId=n1");
        return joiner::stop;
    }

    @Test
    void nodeWithAnotherKey_getsNoVote_untilItHasTheKey() throws Exception {
        try (TestCluster cluster = new TestCluster(root, 2);
                Admin admin =
                        new Admin(cluster.nameServers(), Waits.TIMEOUT, new Credentials("root", "a test password"))) {
            TestGroup group = cluster.add("a", 1, secured("1"));
            Waits.until("the first user", () -> hasUsers(admin));
            String node = "n1-" + TestPorts.OWN_HOST + ":"
                    + group.nodeWithoutPeers("n1").setting("raftPort");
            MemberChanges changes = new MemberChanges(admin, Waits.TIMEOUT);

            try (AutoCloseable unused = startNew(group, node, "2")) {
                assertRefused(() -> changes.addLearners("a", List.of(node)));
                assertRefused(() -> changes.add("a", List.of(node)));
                assertRefused(() -> changes.replace("a", "n0", node));
                assertEquals(List.of("n0"), changes.list("a").voters());
            }
            try (AutoCloseable unused = startNew(group, node, "2", "1")) {
                assertEquals(
                        List.of("n0", "n1"), changes.add("a", List.of(node)).voters());
            }
        }
    }

    private static boolean hasUsers(Admin admin) {
        try {
            return !admin.users().all().getOrDefault("a", List.of()).isEmpty();
        } catch (RequestFailedException notYet) {
            return false;
        }
    }

    private static void assertRefused(Executable change) {
        String reason = assertThrows(ClusterException.class, change).getMessage();
        assertTrue(reason.contains("n1 lacks the cluster key"), reason);
    }
}
