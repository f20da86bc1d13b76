package io.triadmq.sim.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.sim.Cluster.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keys keep their order through topic updates that ask for none, and through a restore. Admin sends the same request as mqadmin. */
@Tag("system")
@SuppressWarnings("try") // The consumers run while their blocks do.
final class KeyMovesIT extends CatalogFixture {
    private static final int READ_ONLY = 4;

    @Override
    void setUp() throws Exception {
        addAll("a", "b");
    }

    private void startBoth() throws Exception {
        group("b").start();
        awaitRegistered("a", "b");
        until(
                "both members",
                () -> admin.catalog().status().values().stream()
                                .flatMap(Optional::stream)
                                .filter(copy -> copy.members().size() == 2)
                                .count()
                        == 2);
    }

    private NumberedKeys fifoWithBacklog(String topic, String... groups) {
        admin.putTopic(new TopicSpec(topic, 1, 1, null, null, Map.of("message.type", "FIFO")), List.of(groups));
        admin.awaitRoute(topic, List.of(groups));
        assertEquals(0, epoch(topic), "a topic without messages needs no barrier");
        NumberedKeys load = new NumberedKeys(cluster, topic);
        load.send(1_000);
        return load;
    }

    private long epoch(String topic) {
        return admin.layouts().status(topic).values().iterator().next().epoch();
    }

    private static void assertInOrder(NumberedKeys load, String group) throws Exception {
        NumberedKeys.Received received = load.new Received();
        try (PushConsumer unused = received.consume(group, StartPosition.first())) {
            received.awaitAllInOrder();
        }
    }

    /** A new producer has the current route. */
    private void sendWithNewProducer(NumberedKeys load, String topic) {
        try (NumberedKeys other = new NumberedKeys(cluster, topic)) {
            for (int i = 0; i < NumberedKeys.KEYS; i++) {
                other.producer().send(load.next());
            }
        }
    }

    @Test
    void moreQueuesAndAnotherBrokerGroup_areUsableAtOnce_andKeepOrder() {
        run(() -> {
            try (NumberedKeys load = fifoWithBacklog("Grown", "a")) {
                load.during(() -> admin.putTopic(TopicSpec.of("Grown", 3)));
                admin.awaitRoute("Grown", List.of("a", "b"));
                assertEquals(Map.of("a", 3, "b", 3), admin.layouts().of("Grown"));
                sendWithNewProducer(load, "Grown");
                assertInOrder(load, "growing");
            }
        });
    }

    @Test
    void topicWithoutWritePermissionInOneBrokerGroup_movesItsKeysInOrder() {
        run(() -> {
            try (NumberedKeys load = fifoWithBacklog("Banned", "a", "b")) {
                load.during(() -> admin.putTopic(TopicSpec.permission("Banned", READ_ONLY), List.of("b")));
                assertEquals(Map.of("a", 1), admin.layouts().of("Banned"));
                sendWithNewProducer(load, "Banned");
                assertInOrder(load, "banning");
            }
        });
    }

    @Test
    void noKeepOrder_addsNoBarrier() {
        run(() -> {
            fifoWithBacklog("Careless", "a").close();
            succeed("triad topic expand Careless -q 2 --no-keep-order");
            succeed("triad topic create Careless -q 3 --force");
            assertEquals(Map.of("a", 3), admin.layouts().of("Careless"));
            assertEquals(0, epoch("Careless"));
        });
    }

    @Test
    void whileABrokerGroupIsDown_anUpdateThatMovesKeysIsRefused() {
        run(() -> {
            fifoWithBacklog("Halved", "a", "b").close();
            fifoWithBacklog("Changed", "a", "b").close();
            admin.layouts().change("Changed", Map.of("a", 2, "b", 1), Duration.ZERO);
            group("b").crash();
            until("routes without b", () -> admin.routes("Halved").stream()
                    .allMatch(route -> route.queueDatas().size() == 1));
            String refusal = assertThrows(
                            RequestFailedException.class, () -> admin.putTopic(TopicSpec.of("Halved", 2), List.of("a")))
                    .toString();
            assertTrue(refusal.contains("cannot move in order: broker group b"), refusal);
            assertEquals(Map.of("a", 1, "b", 1), admin.layouts().of("Halved"));
            refusal = assertThrows(
                            RequestFailedException.class,
                            () -> admin.putTopic(TopicSpec.of("Changed", 3), List.of("a")))
                    .toString();
            assertTrue(refusal.contains("cannot move in order"), refusal);
        });
    }

    @Test
    void brokerGroupThatLostAChange_takesNoKeyBeforeItHasNewBarriers() {
        run(() -> {
            try (NumberedKeys load = fifoWithBacklog("Restored", "a", "b")) {
                Node node = group("b").nodes.get(0);
                Path store = node.store;
                group("b").crash();
                try (Stream<Path> tree = Files.walk(store)) {
                    for (Path path : tree.toList()) {
                        Files.copy(path, sim.directory().resolve("backup").resolve(store.relativize(path)));
                    }
                }
                cluster.logs.detachCopy(sim.directory().resolve("backup/commitlog"));
                startBoth();
                admin.layouts().change("Restored", Map.of("a", 2, "b", 1), Duration.ZERO);
                long lostTerm = node.status().term();
                group("b").crash();
                Files.move(store, sim.directory().resolve("lost"));
                Files.move(sim.directory().resolve("backup"), store);
                startBoth();

                assertEquals(
                        lostTerm, node.status().term(), "the log has lost its last term, so the node uses it again");
                sendWithNewProducer(load, "Restored");

                assertInOrder(load, "restoring");
                assertTrue(admin.layouts().status("Restored").values().stream().allMatch(status -> status.epoch() > 0));
            }
        });
    }
}
