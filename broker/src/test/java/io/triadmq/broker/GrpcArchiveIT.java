package io.triadmq.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import apache.rocketmq.v2.Message;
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
        try (GrpcCluster cluster = new GrpcCluster(root, 3, settings)) {
            BrokerGroup brokers = cluster.brokers();
            cluster.createTopic("Orders", 1);
            GrpcConsumer consumer = new GrpcConsumer(cluster.client(brokers.leader()), "billing", "Orders");
            assertEquals(List.of(), consumer.receive(consumer.simple()).messages()); // it starts at the end
            int behind = brokers.follower();
            brokers.stop(behind);
            List<String> sent =
                    IntStream.range(0, 240).mapToObj(Integer::toString).toList();
            for (String number : sent) {
                cluster.group(0).admin(WireClient.send("Orders", 0, number + " ".repeat(50_000), ""));
            }
            IntPredicate isSmall =
                    node -> brokers.broker(node).status().extensions().getArchivedOnlyBytes() >= 10 * SEGMENT_BYTES;
            BrokerGroup.until(
                    "the deletion",
                    () -> IntStream.range(0, 3).filter(node -> node != behind).allMatch(isSmall));
            brokers.start(behind);
            BrokerGroup.until("the snapshot", () -> isSmall.test(behind));
            brokers.settled();
            cluster.ask(
                    brokers.address(brokers.leader()),
                    Command.request(TriadCode.TRANSFER_LEADER)
                            .with("target", brokers.broker(behind).status().nodeId()));
            BrokerGroup.until(
                    "the transfer", () -> brokers.broker(behind).status().serving());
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
