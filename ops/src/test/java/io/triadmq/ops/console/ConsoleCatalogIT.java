package io.triadmq.ops.console;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cli.ClusterWaits;
import io.triadmq.ops.cli.Triad;
import io.triadmq.ops.cli.TriadCli;
import io.triadmq.ops.cli.output.ExitCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console, and the commands that read, while broker group b is down or has no majority. */
@Tag("long")
final class ConsoleCatalogIT {
    @Test
    void topicOfABrokerGroupThatIsDown_isShown_notCreatedAgain_andCanBeDeleted(@TempDir Path root) throws Exception {
        try (TestCluster cluster = new TestCluster(root, 2);
                Admin admin = new Admin(cluster.eachNameServer().get(0), Waits.TIMEOUT)) {
            TriadCli triad = new TriadCli(cluster);
            cluster.add("a", 1);
            cluster.add("b", 1);
            ClusterWaits.awaitRegistered(cluster, "a", "b");
            triad.ok("topic create Ledger --group b");
            triad.await("doctor", ExitCode.OK, "no copies differ");
            triad.until("the topics of b", () -> admin.brokerGroups().expected().containsKey("b"));
            cluster.group("b").kill();
            triad.until("the end of b", () -> admin.catalog().offlineGroups().contains("b"));

            try (Console console = Console.start(new ConsoleConfig(
                            "127.0.0.1", 0, null, cluster.eachNameServer().get(0)));
                    Operator operator = new Operator(console.address())) {
                operator.open(console.signInLink().orElseThrow().toString());
                operator.open("/").shows("Catalog owner", "b gone", "Applications: unknown");
                operator.open("/topics").shows("Ledger", "b (down)");
                operator.follow("Create topic")
                        .fill("name", "Ledger")
                        .press("review")
                        .shows("Ledger already exists");
                operator.open("/topics/Ledger")
                        .follow("Delete")
                        .fill("typed", "Ledger")
                        .press("confirm")
                        .shows("Broker group b has yet to get this change");
                assertEquals(Map.of(), admin.catalog().placement("Ledger"));
            }
        }
    }

    @Test
    void brokerGroupWithoutAMajority_isReadWithAWarning(@TempDir Path root) throws Exception {
        try (TestCluster cluster = new TestCluster(root, 2);
                Producer producer = Producer.builder("p")
                        .nameServers(cluster.nameServers())
                        .sendTimeout(Waits.TIMEOUT)
                        .build()) {
            TriadCli triad = new TriadCli(cluster);
            cluster.add("a", 1);
            cluster.add("b", 3);
            ClusterWaits.awaitRegistered(cluster, "a", "b");
            triad.await("doctor", ExitCode.OK, "no copies differ");
            triad.ok("topic create Ledger --group b");
            triad.ok("topic create Orders --queues 1");
            triad.ok("group create billing");
            triad.ok("group reset billing --topic Orders --to begin");
            String dead = "%DLQ%billing";
            triad.ok("topic create " + dead + " --queues 1");
            String id = producer.send(new Message(dead, new byte[] {1}), new MessageQueue(dead, "b", 0))
                    .msgId();
            String survivor = Stream.of("b/n0", "b/n1", "b/n2")
                    .filter(node -> cluster.node(node).broker().status().serving())
                    .findFirst()
                    .orElseThrow();
            Stream.of("b/n0", "b/n1", "b/n2")
                    .filter(node -> !node.equals(survivor))
                    .forEach(node -> cluster.node(node).kill());
            triad.until(
                    "the step-down",
                    () -> !cluster.node(survivor).broker().status().serving());

            Map<String, String> expected = Map.of(
                    "group show billing",
                    "Orders",
                    "config export",
                    "Ledger",
                    "dlq list",
                    "billing",
                    "dlq list billing",
                    id,
                    "dlq show billing " + id,
                    "given up by",
                    "dlq export billing " + root.resolve("letters"),
                    "wrote 1 ");
            // Together, because each waits for its timeout.
            List<CompletableFuture<Void>> reads = expected.entrySet().stream()
                    .map(read -> CompletableFuture.runAsync(
                            () -> assertWarnsAndPrints(read.getKey() + " -n " + cluster.nameServers(), read.getValue()),
                            task -> new Thread(task).start()))
                    .toList();
            try (Console console = Console.start(new ConsoleConfig("127.0.0.1", 0, null, cluster.nameServers()));
                    Operator operator = new Operator(console.address())) {
                operator.open(console.signInLink().orElseThrow().toString());
                assertAll(
                        () -> operator.open("/topics").shows("Ledger", "b (down)"),
                        () -> assertAll(reads.stream().map(read -> read::join)));
            }
        }
    }

    private static void assertWarnsAndPrints(String line, String text) {
        StringWriter said = new StringWriter();
        String[] words = line.split(" ", -1);
        int code = Triad.commandLineFor(words)
                .setOut(new PrintWriter(said))
                .setErr(new PrintWriter(said))
                .execute(words);
        assertEquals(line.startsWith("dlq export") ? ExitCode.FAILED : ExitCode.OK, code, line + ": " + said);
        assertTrue(
                said.toString().contains(text) && said.toString().matches("(?si).*warning: .* b .*"),
                line + ": " + said);
    }
}
