package io.triadmq.broker.service.messaging.produce;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.protocol.internal.TimeToLive;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ExpiringSendsTest {
    private static final TopicSettings OFFERS =
            new TopicSettings(1, "Offers", 1, 1, 6, 0, false, Map.of("message.ttl", "30s"));

    private static long timeToLive(int level, @Nullable String own, @Nullable String waited) {
        SendProperties properties = new SendProperties("");
        properties.timeToLive = own;
        properties.waited = waited;
        return new ExpiringSends(() -> level, () -> 0).timeToLive(OFFERS, properties, null);
    }

    @Test
    void ownTimeToLive_replacesTheTopics_andAWaitShortensBoth() {
        assertEquals(30_000, timeToLive(9, null, null));
        assertEquals(60_000, timeToLive(9, "1m", null));
        assertEquals(20_000, timeToLive(9, null, "10000"));
        assertEquals(IndexRow.NO_TIME_LEFT, timeToLive(9, "1m", "70000"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"30", "0s", "-1s", "1.5s", "366d", "soon", "99999999999d", "PT30S"})
    void valueThatIsNoDuration_isRefused(String value) {
        RefusedException refusal = assertThrows(RefusedException.class, () -> timeToLive(9, value, null));
        assertEquals("property TRIAD_TTL is '" + value + "', expected " + TimeToLive.LIMITS, refusal.getMessage());
    }

    @Test
    void levelEight_refusesATimeToLive_andTakesAnOutboxRowWithoutOne() {
        RefusedException refusal = assertThrows(RefusedException.class, () -> timeToLive(8, "30s", null));
        assertTrue(String.valueOf(refusal.getMessage()).contains("triad upgrade finalize"), refusal::getMessage);
        assertEquals(0, timeToLive(8, null, "500"));
    }
}
