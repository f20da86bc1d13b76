package io.triadmq.ops.cli.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.ops.cli.ClusterWaits;
import io.triadmq.ops.cli.TriadCli;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.transport.RpcClient;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code triad message list} shows every stored message that it can reach, and says what it cannot. */
@Tag("system")
final class MessageListIT {
    @TempDir
    Path root;

    private static void fill(TriadCli triad, int nodes) throws Exception {
        TestCluster cluster = triad.cluster();
        cluster.add("a", nodes);
        ClusterWaits.awaitRegistered(cluster, "a");
        triad.ok("topic create Orders --queues 3");
        triad.ok("message send Orders first --queue a:0");
        triad.ok("message send Orders second --queue a:2");
    }

    private static void assertListsBoth(TriadCli triad, String topic, String warning) {
        triad.ok("message list " + topic);
        assertTrue(triad.printed().contains("first") && triad.printed().contains("second"), triad.said());
        assertTrue(triad.said().contains(warning), triad.said());
    }

    @Test
    void queuesThatConsumersCannotRead_areListedAndNamed() throws Exception {
        try (TestCluster cluster = new TestCluster(root, 2);
                RpcClient rpc = RpcClients.create()) {
            TriadCli triad = new TriadCli(cluster);
            fill(triad, 1);
            triad.ok("topic create Copies");
            change(cluster, rpc, 3, 2);
            assertEquals(ExitCode.FAILED, triad.run("message list Orders"));
            assertTrue(triad.said().contains("forbidden") && triad.said().contains("a:2"), triad.said());

            for (int writeQueues : new int[] {3, 1}) {
                change(cluster, rpc, writeQueues, 6);
                assertListsBoth(triad, "Orders", "a:2");
            }
            triad.ok("topic copy Orders Copies");
            assertListsBoth(triad, "Copies", "");
            assertEquals(ExitCode.FAILED, triad.run("message list Orders --queue a:7"));
            assertTrue(triad.said().contains("no queue a:7"), triad.said());
        }
    }

    @Test
    void withoutAMajority_theSurvivorsMessagesAreListedWithAWarning() throws Exception {
        try (TestCluster cluster = new TestCluster(root, 2)) {
            TriadCli triad = new TriadCli(cluster);
            fill(triad, 3);
            triad.ok("topic create %DLQ%billing --queues 1");
            triad.ok("message send %DLQ%billing hopeless");
            triad.until("a leader", () -> !cluster.group("a").leaderId().isEmpty());
            String leader = "a/" + cluster.group("a").leaderId();
            String survivor = leader.equals("a/n0") ? "a/n1" : "a/n0";
            long committed = cluster.node(leader).broker().status().committedIndex();
            triad.until(
                    "the follower",
                    () -> cluster.node(survivor).broker().status().appliedIndex() >= committed);
            Stream.of("a/n0", "a/n1", "a/n2")
                    .filter(node -> !node.equals(survivor))
                    .forEach(node -> cluster.node(node).kill());

            assertListsBoth(triad, "Orders", "newer messages may be missing");
            triad.ok("dlq list billing");
            assertTrue(triad.printed().contains("hopeless"), triad.said());
            triad.ok("message list Orders --queue a:2 --from 1h -o json");
            assertTrue(triad.printed().contains("second"), triad.said());
            assertFalse(triad.printed().contains("first") || triad.printed().contains("missing"), triad.said());
        }
    }

    /** Leaves 1 read queue, as mqadmin does without asking. */
    private static void change(TestCluster cluster, RpcClient rpc, int writeQueues, int permission) throws Exception {
        Command change = Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                .with("topic", "Orders")
                .with("readQueueNums", 1)
                .with("writeQueueNums", writeQueues)
                .with("perm", permission);
        Command answer = rpc.invoke(cluster.node("a/n0").broker().status().address(), change, Waits.TIMEOUT)
                .get();
        assertEquals(0, answer.code(), answer.remark());
    }
}
