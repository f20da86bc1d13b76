package io.triadmq.protocol.attribute;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class AttributeTest {
    private static final Attribute<Long> SIZE = Attribute.of(
                    "max.size", AttributeType.number(1, 10), 0L, "Limits the size.")
            .build();

    @Test
    void valueWithinTheLimits_isRead() {
        assertEquals(10, SIZE.read(Map.of("max.size", "10")));
        assertEquals(Duration.ofSeconds(30), TopicAttributes.UNIQUE_KEY_WINDOW.read(Map.of("dedup.uniqKey", "30s")));
        assertEquals(Duration.ofMinutes(10), TopicAttributes.UNIQUE_KEY_WINDOW.read(Map.of("dedup.uniqKey", "10m")));
        assertTrue(TopicAttributes.RESERVE_TIME.isDefault(Map.of("reserve.time", "-1")));
    }

    @Test
    void invalidValue_isAProblem_andReadsAsTheDefault() {
        for (String text : List.of("", "0", "11", "x", "1.5", "9".repeat(30))) {
            Map<String, String> attributes = Map.of("max.size", text);
            assertEquals(Optional.of("max.size is '" + text + "', expected 1 to 10"), SIZE.problem(attributes));
            assertEquals(0, SIZE.read(attributes));
        }
        for (String text : List.of("", "s", "29s", "601s", "60", "1h", "-1m", "00030s")) {
            assertTrue(
                    TopicAttributes.UNIQUE_KEY_WINDOW
                            .problem(Map.of("dedup.uniqKey", text))
                            .isPresent(),
                    text);
        }
    }
}
