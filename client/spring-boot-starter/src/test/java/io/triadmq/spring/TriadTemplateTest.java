package io.triadmq.spring;

import static io.triadmq.spring.ClusterFixture.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.spring.json.JsonConverter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.messaging.support.GenericMessage;

/** Every send joins a transaction here, so the template needs no producer. */
final class TriadTemplateTest {
    private static final String ORDER = "(topic, key, payload)";

    private final List<Message> sent = new ArrayList<>();
    private final TriadTemplate triad =
            new TriadTemplate(null, JsonConverter.of(new StaticListableBeanFactory()), sent::add);

    record Order(int id) {}

    static final class WithoutToString {}

    @Test
    void key_isAlsoTheIndexKey_unlessTheMessageHasOneOrTheKeyIsUnfit() {
        triad.send("T", "order-1", new Order(1));
        triad.send("T", "order-1", new GenericMessage<>(new Order(1), Map.of(TriadHeaders.KEYS, "own")));
        triad.send("T", "two words", new Order(1));
        triad.send("T", "x".repeat(256), new Order(1));

        assertEquals(
                Arrays.asList("order-1", "own", null, null),
                sent.stream().map(Message::keys).toList());
    }

    @Test
    void keyThatCannotBeOne_isRefusedWithTheOrderOfTheArguments() {
        assertRefused(ORDER, () -> triad.send("T", new GenericMessage<>(new Order(1)), "order-1"));
        assertRefused(ORDER, () -> triad.send("T", new WithoutToString(), "order-1"));
        assertRefused(ORDER, () -> triad.sendAsync("T", new byte[] {1}, 1));
        assertEquals(List.of(), sent);
    }

    @Test
    void argumentsThatLookSwapped_areSentWithOneWarningPerType() {
        try (Logs logs = new Logs()) {
            triad.send("T", UUID.randomUUID(), new Order(1));
            triad.send("T", new Order(1), new Order(1));
            triad.send("T", new Order(1), "{\"id\":1}");
            triad.send("T", "key", "text");
            assertEquals(List.of(), logs.containing(ORDER));

            triad.send("T", new Order(1), "order-1");
            triad.send("T", new Order(2), 2L);
            triad.send("T", "{\"id\":1}", "order-1");

            assertEquals(2, logs.containing(ORDER).size());
            assertEquals(7, sent.size());
        }
    }

    @Test
    void headers_becomeTheFieldsAndPropertiesOfTheMessage() {
        Map<String, Object> headers =
                Map.of(TriadHeaders.KEYS, "a b", TriadHeaders.DELAY, Duration.ofSeconds(1), "bytes", new byte[] {'x'});

        assertTrue(triad.sendAsync("T", new GenericMessage<>("text", headers)).isDone());

        assertEquals(
                Map.of("KEYS", "a b", "TIMER_DELAY_MS", "1000", "bytes", "x"),
                sent.get(0).properties());
    }

    @Test
    void timeToLive_isADurationOrItsText() {
        for (Object value : List.of(Duration.ofSeconds(30), "30s")) {
            triad.send("T", new GenericMessage<>("text", Map.of(TriadHeaders.TIME_TO_LIVE, value)));
            assertEquals(Map.of("TRIAD_TTL", "30s"), sent.getLast().properties());
        }
        assertRefused(
                "from 1ms to 365d",
                () -> triad.send("T", new GenericMessage<>("text", Map.of(TriadHeaders.TIME_TO_LIVE, 30))));
    }

    @Test
    void headerThatCannotBeSent_isRefusedByItsName() {
        Map.of("UNIQ_KEY", "reserved", "object", new Object(), "binary", new byte[] {-1}, TriadHeaders.DELAY, 5)
                .forEach((name, value) -> assertRefused(
                        "'" + name + "'", () -> triad.send("T", new GenericMessage<>("text", Map.of(name, value)))));
    }
}
