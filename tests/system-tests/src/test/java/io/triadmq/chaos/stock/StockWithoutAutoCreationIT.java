package io.triadmq.chaos.stock;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.mqadmin.StockMqadmin;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Stock clients and tools on a cluster where topics and groups come into being by command only. */
@Tag("interop")
@Tag("long")
final class StockWithoutAutoCreationIT {
    private static final Duration PATIENCE = Duration.ofSeconds(120);

    @TempDir
    static Path directory;

    private static LocalCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = LocalCluster.start(ClusterSpec.in(directory.resolve("cluster"))
                .nodesPerGroup(1)
                .brokerProperty("autoCreateTopicEnable", "false")
                .brokerProperty("autoCreateSubscriptionGroup", "false")
                .build());
        cluster.awaitReady(PATIENCE);
        try (ClusterTool tool = new ClusterTool(cluster.nameServerAddresses())) {
            tool.awaitRouted("TBW102");
            tool.put("Orders", 1);
        }
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private static StockClient client(StockVersion version) throws Exception {
        return StockClient.start(version, cluster.nameServerAddresses(), directory.resolve("clients"));
    }

    @ParameterizedTest
    @EnumSource
    void sendToAnUnknownTopic_failsWithTheCommandThatCreatesIt(StockVersion version) throws Exception {
        try (StockClient client = client(version)) {
            String failure = assertThrows(AssertionError.class, () -> client.send("sync", "Unknown", "A", "m", 1))
                    .getMessage();
            assertTrue(failure.contains("Create it with: triad topic create Unknown"), failure);
        }
    }

    @Test
    void messages_arePrintedByMqadmin() throws Exception {
        try (StockClient client = client(StockVersion.V5_5_1);
                StockMqadmin tool = new StockMqadmin(cluster.nameServerAddresses(), directory.resolve("tool"))) {
            client.send("sync", "Orders", "A", "printed", 1);
            Pattern printed = Pattern.compile("BODY: printed-0");
            String shown = tool.ask(
                    List.of("printMsg", "-n", cluster.nameServerAddresses(), "-t", "Orders", "-d", "true"),
                    printed,
                    PATIENCE);
            assertTrue(printed.matcher(shown).find(), shown);
        }
    }
}
