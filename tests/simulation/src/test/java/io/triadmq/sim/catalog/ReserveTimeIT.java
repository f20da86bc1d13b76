package io.triadmq.sim.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.TopicSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The catalog's owner a keeps messages for 72 hours, b for 24, and c for 720. */
@Tag("system")
final class ReserveTimeIT extends CatalogFixture {

    @Override
    void setUp() throws Exception {
        add("a", 1);
        add("b", 1, "fileReservedTime=24");
        add("c", 1, "fileReservedTime=720");
        awaitOneCatalog("a", "b", "c");
        succeed("triad catalog own a");
    }

    private void put(String topic, int hours, String... groups) {
        admin.putTopic(
                new TopicSpec(topic, 1, 1, null, null, Map.of("reserve.time", Integer.toString(hours))),
                List.of(groups));
    }

    private static void assertRefusedByB(Executable change) {
        String refusal = assertThrows(RequestFailedException.class, change).toString();
        assertTrue(refusal.contains("broker group b") && refusal.contains("1 to 24 hours"), refusal);
    }

    @Test
    void timeAboveTheOwnersRetention_isAcceptedWhereTheLogIsKeptThatLong() {
        run(() -> {
            put("Long", 168, "c");

            assertEquals(
                    "168",
                    admin.topicSettings("Long", "c").orElseThrow().attributes().get("reserve.time"));
        });
    }

    @Test
    void timeAboveOneBrokerGroupsRetention_createsTheTopicNowhere() {
        run(() -> {
            assertRefusedByB(() -> put("Short", 48, "a", "b"));

            assertEquals(Map.of(), admin.catalog().placement("Short"));
        });
    }

    @Test
    void topic_isNotExtendedToABrokerGroupThatKeepsItsLogForLess() {
        run(() -> {
            put("Extended", 48, "a");
            admin.awaitRoute("Extended", List.of("a"));

            assertRefusedByB(() -> admin.layouts().change("Extended", Map.of("a", 1, "b", 1), Duration.ZERO));
            admin.layouts().change("Extended", Map.of("a", 1, "c", 1), Duration.ZERO);

            assertEquals(Set.of("a", "c"), admin.catalog().placement("Extended").keySet());
        });
    }
}
