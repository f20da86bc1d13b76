package io.triadmq.broker;

import static io.triadmq.broker.fixture.Waits.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.catalog.CatalogDelivery;
import io.triadmq.protocol.catalog.CatalogStatus;
import io.triadmq.protocol.catalog.TopicUpdate;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A catalog of 20,000 topics on three broker groups. It prints how long a change and a new member take. */
@Tag("long")
final class LargeCatalogIT {
    private static final int TOPICS = Integer.getInteger("triad.catalog.topics", 20_000);
    private static final int IN_FLIGHT = 16;

    @Test
    void change_reachesEveryMember_andANewMemberGetsTheWholeCatalog(@TempDir Path root) throws Exception {
        try (TestCluster cluster = GrpcGroups.cluster(root, 1, Map.of());
                WireClient wire = new WireClient()) {
            GrpcGroups.add(cluster, 1, Map.of());
            GrpcGroups.add(cluster, 1, Map.of());
            String owner = cluster.group(0).address(0);
            until("three members", () -> status(owner).members().size() == 3);
            long began = System.nanoTime();
            for (int from = 0; from < TOPICS; from += IN_FLIGHT) {
                IntStream.range(from, Math.min(TOPICS, from + IN_FLIGHT))
                        .mapToObj(number -> wire.call(owner, creation("T" + number)))
                        .toList()
                        .forEach(answer -> WireClient.ok(answer.join()));
            }
            System.out.printf("%d topics created in %d ms%n", TOPICS, millisSince(began));

            for (int round = 0; round < 5; round++) {
                began = System.nanoTime();
                Command answer = RootClient.ask(
                        cluster.group(2).address(0), creation("Last" + round).with(CatalogDelivery.AWAIT, "true"));
                System.out.printf("a change is in all broker groups and routes after %d ms%n", millisSince(began));
                assertEquals(
                        Set.of("broker-a", "broker-b", "broker-c"),
                        CatalogDelivery.of(WireClient.ok(answer)).reached());
            }

            began = System.nanoTime();
            String newcomer = GrpcGroups.add(cluster, 1, Map.of()).address(0);
            until("the new member's copy", () -> status(newcomer).members().size() == 4);
            System.out.printf("a new member has the catalog %d ms after its start%n", millisSince(began));
            assertEquals(status(owner).entries(), status(newcomer).entries());
        }
    }

    private static long millisSince(long nanos) {
        return (System.nanoTime() - nanos) / 1_000_000;
    }

    private static Command creation(String topic) {
        TopicConfig config = new TopicConfig(topic, 1, 1, 6, TopicConfig.SINGLE_TAG, 0, false, Map.of());
        Map<String, TopicConfig> parts = Map.of("broker-a", config, "broker-b", config, "broker-c", config);
        return Command.request(ClusterCode.CHANGE_TOPIC)
                .with("topic", topic)
                .withBody(new TopicUpdate(parts, TopicUpdate.KeyOrder.IF_ORDERED, 0, false).toJson());
    }

    private static CatalogStatus status(String address) {
        return BodyCodec.decode(
                WireClient.ok(RootClient.ask(address, Command.request(ClusterCode.CATALOG_STATUS)))
                        .body(),
                CatalogStatus.class);
    }
}
