package io.triadmq.broker;

import static io.triadmq.broker.GrpcConsumer.millis;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import apache.rocketmq.v2.Message;
import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The broker tells a gRPC consumer that dies whenever it receives one certain message from one that only fails. */
@Tag("system")
final class GrpcFatalMessageIT {
    private static final int MESSAGES = 24;
    private static final String FATAL = "m10";

    private final Set<String> consumed = new HashSet<>();
    private GrpcConsumer process;
    private int crashes;

    private static void prepare(TestCluster cluster, int retries) throws Exception {
        RootClient.createTopic(cluster, "jobs", 4);
        String group = "{\"groupName\":\"G\",\"retryMaxTimes\":" + retries + "}";
        RootClient.execute(
                cluster.group(0),
                Command.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP)
                        .withBody(group.getBytes(StandardCharsets.UTF_8)));
        for (int i = 0; i < MESSAGES; i++) {
            RootClient.execute(cluster.group(0), WireClient.send("jobs", i % 4, "m" + i, ""));
        }
    }

    private void receiveOnce(TestCluster cluster) {
        List<Message> batch = process.receive(process.simple().setBatchSize(32).setInvisibleDuration(millis(1_000)))
                .ok();
        if (GrpcConsumer.bodies(batch).contains(FATAL)) {
            crashes++;
            process.client.close();
            process = new GrpcConsumer(GrpcClient.of(cluster.group(0), 0), "G", "jobs");
        } else {
            consumed.addAll(GrpcConsumer.bodies(batch));
            batch.forEach(process::ack);
        }
    }

    @Test
    void healthyMessages_surviveAllAttemptsOfTheFatalOne(@TempDir Path root) throws Exception {
        try (TestCluster cluster = GrpcGroups.cluster(root, 1, Map.of())) {
            prepare(cluster, 2);
            process = new GrpcConsumer(GrpcClient.of(cluster.group(0), 0), "G", "jobs");

            await().atMost(Duration.ofSeconds(45))
                    .pollInterval(Duration.ofMillis(10))
                    .pollInSameThread()
                    .untilAsserted(() -> {
                        receiveOnce(cluster);
                        assertEquals(3, crashes);
                        assertEquals(MESSAGES - 1, consumed.size());
                    });
        }
    }

    @Test
    void pushConsumerWhoseBackOffEqualsItsLease_leavesNoIsolatedAttempt(@TempDir Path root) throws Exception {
        try (TestCluster cluster = GrpcGroups.cluster(root, 1, Map.of())) {
            prepare(cluster, 1);
            GrpcConsumer buggy = new GrpcConsumer(GrpcClient.of(cluster.group(0), 0), "G", "jobs");
            for (Message message : buggy.await(MESSAGES, buggy.push().setInvisibleDuration(millis(5_000)))) {
                buggy.retryAfter(message, 5_000);
            }
            buggy.client.close();

            assertRepairHoldsAllAtOnce(cluster);
        }
    }

    @Test
    void simpleConsumerThatFailedBySilence_andWasStoppedWithOpenLeases_leavesNoIsolatedAttempt(@TempDir Path root)
            throws Exception {
        try (TestCluster cluster = GrpcGroups.cluster(root, 1, Map.of())) {
            prepare(cluster, 2);
            GrpcConsumer buggy = new GrpcConsumer(GrpcClient.of(cluster.group(0), 0), "G", "jobs");
            List<Message> failed = new ArrayList<>();
            Waits.until("two attempts of each message", () -> {
                failed.addAll(buggy.receive(buggy.simple().setInvisibleDuration(millis(1_000)))
                        .ok());
                return failed.size() >= 2 * MESSAGES;
            });
            // The receive that has brought the second attempts may have begun before the first ones expired.
            RootClient.createTopic(cluster, "idle", 1);
            GrpcConsumer sameProcess = new GrpcConsumer(buggy.client, "G", "idle");
            assertEquals(List.of(), sameProcess.receive(sameProcess.simple()).ok());
            buggy.client.close();

            assertRepairHoldsAllAtOnce(cluster);
        }
    }

    private static void assertRepairHoldsAllAtOnce(TestCluster cluster) throws Exception {
        GrpcConsumer repaired = new GrpcConsumer(GrpcClient.of(cluster.group(0), 0), "G", "jobs");
        assertEquals(MESSAGES, repaired.await(MESSAGES, repaired.simple()).size());
    }
}
