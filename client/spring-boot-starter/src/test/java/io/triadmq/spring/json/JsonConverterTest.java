package io.triadmq.spring.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.jsontype.impl.LaissezFaireSubTypeValidator;
import io.triadmq.spring.Logs;
import io.triadmq.spring.PayloadConverter;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;

final class JsonConverterTest {
    private static final PayloadConverter DEFAULT = JsonConverter.of(new StaticListableBeanFactory());

    record Order(int orderId) {}

    record Paid(Instant at) {}

    static Stream<Object> mappers() {
        return Stream.of(
                new ObjectMapper()
                        .setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                        .activateDefaultTyping(LaissezFaireSubTypeValidator.instance),
                JsonMapper.builder()
                        .propertyNamingStrategy(tools.jackson.databind.PropertyNamingStrategies.SNAKE_CASE)
                        .activateDefaultTyping(BasicPolymorphicTypeValidator.builder()
                                .allowIfSubType(Object.class)
                                .build())
                        .build());
    }

    @ParameterizedTest
    @MethodSource("mappers")
    void applicationsMapper_isUsedWithoutItsDefaultTyping(Object mapper) throws IOException {
        PayloadConverter converter = JsonConverter.of(new StaticListableBeanFactory(Map.of("mapper", mapper)));

        assertEquals("{\"order_id\":7}", new String(converter.toBody(new Order(7)), UTF_8));
        assertEquals(
                List.of("java.util.Date", 1),
                converter.fromBody("[\"java.util.Date\",1]".getBytes(UTF_8), Object.class));
        assertThrows(IOException.class, () -> converter.fromBody("{\"order_id\":7} {}".getBytes(UTF_8), Order.class));
    }

    @Test
    void jackson2MapperBesideJackson3_isNamedInAWarning() throws IOException {
        assertUnusedWithWarning(Map.of("own", snakeCase(), "jacksonJsonMapper", new JsonMapper()), "Jackson 3");
    }

    @Test
    void twoJackson2MappersWithoutAPrimary_areNamedInAWarning() throws IOException {
        assertUnusedWithWarning(Map.of("own", snakeCase(), "other", snakeCase()), "default mapper");
    }

    @ParameterizedTest
    @MethodSource("mappers")
    void onlyMapper_causesNoWarning(Object mapper) {
        try (Logs logs = new Logs()) {
            JsonConverter.of(new StaticListableBeanFactory(Map.of("mapper", mapper)));

            assertEquals(List.of(), logs.containing("PayloadConverter"));
        }
    }

    private static void assertUnusedWithWarning(Map<String, Object> beans, String used) throws IOException {
        try (Logs logs = new Logs()) {
            PayloadConverter converter = JsonConverter.of(new StaticListableBeanFactory(beans));

            assertEquals("{\"orderId\":7}", new String(converter.toBody(new Order(7)), UTF_8));
            List<String> warnings = logs.containing("PayloadConverter");
            assertEquals(1, warnings.size(), warnings::toString);
            assertTrue(warnings.getFirst().matches(".*" + used + ".*\\bown\\b.*"), warnings::toString);
        }
    }

    private static ObjectMapper snakeCase() {
        return new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);
    }

    @Test
    void defaultMapper_writesIsoTimesAndIgnoresNewFields() throws IOException {
        assertEquals("{\"at\":\"1970-01-01T00:00:00Z\"}", new String(DEFAULT.toBody(new Paid(Instant.EPOCH)), UTF_8));
        assertEquals(new Order(7), DEFAULT.fromBody("{\"orderId\":7,\"added\":1}".getBytes(UTF_8), Order.class));
    }

    @Test
    void textAndBytes_areNotJson() throws IOException {
        assertArrayEquals("Köln".getBytes(UTF_8), DEFAULT.toBody("Köln"));
        assertArrayEquals(new byte[] {-1}, (byte[]) DEFAULT.fromBody(DEFAULT.toBody(new byte[] {-1}), byte[].class));
        assertThrows(IOException.class, () -> DEFAULT.fromBody(new byte[] {-1}, String.class));
    }
}
