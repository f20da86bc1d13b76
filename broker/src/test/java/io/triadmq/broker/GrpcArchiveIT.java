package io.triadmq.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import apache.rocketmq.v2.Message;
import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.TriadCode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A gRPC consumer of three nodes with small disks, one of which needs a snapshot. */
@Tag("system")
final class GrpcArchiveIT {
    private static final int SEGMENT_BYTES = 1 << 20;

    @Test
    void consumer_getsEveryMessageFromOffsetZero_alsoAfterANodeWasRefilled(@TempDir Path root) throws Exception {
        String size = Integer.toString(SEGMENT_BYTES);
        Map<String, String> settings = Map.of(
                "archiveUrl",
                root.resolve("archive").toString(),
                "archiveInterval",
                "100",
                "archiveLocalBytes",
                size,
                "mappedFileSizeCommitLog",
                size);
        try (TestCluster cluster = GrpcGroups.cluster(root, 3, settings)) {
            TestGroup brokers = cluster.group(0);
            RootClient.createTopic(cluster, "Orders", 1);
            GrpcConsumer consumer =
                    new GrpcConsumer(GrpcClient.of(cluster.group(0), brokers.leader()), "billing", "Orders");
            assertEquals(List.of(), consumer.receive(consumer.simple()).messages()); // it starts at the end
            int behind = brokers.follower();
            brokers.node(behind).stop();
            List<String> sent =
                    IntStream.range(0, 240).mapToObj(Integer::toString).toList();
            for (String number : sent) {
                RootClient.execute(cluster.group(0), WireClient.send("Orders", 0, number + " ".repeat(50_000), ""));
            }
            IntPredicate isSmall = node -> brokers.broker(node).status().archivedOnlyBytes() >= 10 * SEGMENT_BYTES;
            Waits.until(
                    "the deletion",
                    () -> IntStream.range(0, 3).filter(node -> node != behind).allMatch(isSmall));
            brokers.node(behind).start();
            Waits.until("the snapshot", () -> isSmall.test(behind));
            brokers.settled();
            RootClient.ask(
                    brokers.address(brokers.leader()),
                    Command.request(TriadCode.TRANSFER_LEADER)
                            .with("target", brokers.broker(behind).status().nodeId()));
            Waits.until("the transfer", () -> brokers.broker(behind).status().serving());
            brokers.settled();

            List<Message> received = consumer.await(sent.size(), consumer.simple());
            assertEquals(
                    sent,
                    received.stream()
                            .map(it -> it.getBody().toStringUtf8().strip())
                            .toList());
        }
    }
}
