package io.triadmq.nameserver.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.protocol.cluster.RouteRules;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class RegistrationBudgetTest extends RegistryFixture {
    private static final int LIMIT = 1 << 20;

    @BeforeEach
    void registerARealGroup() {
        registry.budget().setLimit(LIMIT);
        allClaim(0, 1);
        registry.topicTable("broker-a", "connection0", 7, 0, 1, topics("real", 1_000));
    }

    @AfterEach
    void realGroup_stillReconnectsAndReplacesItsTable() {
        registry.disconnected("connection1");
        allClaim(1, 2);
        registry.topicTable("broker-a", "connection1", 8, 0, 1, topics("next", 1_000));
        assertEquals(8, registry.topicChanges("broker-a", 7, 8, List.of(), List.of()));
        assertEquals(1_000, registry.topicCount("broker-a"));
        assertTrue(registry.budget().used() <= 2 * LIMIT);
    }

    private static List<TopicQueues> topics(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(n -> queues(prefix + n)).toList();
    }

    private void claim(String group, int node) {
        registry.claim(
                new Claim("c", group, "n" + node, node + 1, group + ":" + node, false, 1, -1, "", "id", 1), "greedy");
    }

    private static void flood(IntConsumer step) {
        String refusal = assertThrows(IllegalArgumentException.class, () -> IntStream.range(0, 1_000)
                        .forEach(step))
                .getMessage();
        assertTrue(String.valueOf(refusal).contains("registration budget"), refusal);
    }

    @Test
    void inventedGroups_areRefused_untilOthersExpire() {
        flood(n -> claim("invented" + n, 0));
        registry.disconnected("greedy");
        pass(31_000);
        allClaim(0, 1);
        registry.expire();
        claim("newcomer", 0);
    }

    @Test
    void inventedNodes_areRefused() {
        flood(n -> claim("invented", n));
    }

    @Test
    void endlessTable_isRefused() {
        claim("invented", 0);
        flood(n -> registry.topicTable("invented", "greedy", 1, n, 10_000, topics(n + "t", 100)));
    }

    @Test
    void endlessChanges_areRefused() {
        claim("invented", 0);
        registry.topicTable("invented", "greedy", 0, 0, 1, List.of());
        flood(n -> registry.topicChanges("invented", n, n + 1L, topics(n + "t", 100), List.of()));
    }

    @Test
    void rulesOfInventedClusters_areRefused() {
        flood(n -> registry.setRules(
                new RouteRules(
                        "id" + n,
                        "other",
                        1,
                        1,
                        List.of(),
                        List.of(),
                        Map.of(),
                        List.of(),
                        List.of(),
                        Map.of("t", "x".repeat(50_000))),
                "connection"));
    }
}
