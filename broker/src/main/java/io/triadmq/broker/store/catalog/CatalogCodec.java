package io.triadmq.broker.store.catalog;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.triadmq.protocol.json.JsonMappers;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Converts the records of the catalog (the cluster's shared metadata), and the messages that carry them, to JSON and
 * back. Thread-safe.
 */
public final class CatalogCodec {

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "kind")
    private interface Tagged {}

    private static final JsonMapper MAPPER = JsonMappers.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
            .changeDefaultVisibility(visibility -> visibility.withIsGetterVisibility(Visibility.NONE))
            .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .addMixIn(CatalogRecord.class, Tagged.class)
            .registerSubtypes(kindsOf(CatalogRecord.class).toList())
            .build();

    private CatalogCodec() {}

    private static Stream<Class<?>> kindsOf(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(CatalogCodec::kindsOf)
                : Stream.of(type);
    }

    public static String encode(Object value) {
        return MAPPER.writeValueAsString(value);
    }

    public static <T> T decode(String json, Class<T> type) {
        try {
            return MAPPER.readValue(json, type);
        } catch (JacksonException e) {
            // The parser's message quotes its input, which may hold a password.
            throw new IllegalArgumentException("the text is no " + type.getSimpleName() + ": "
                    + e.getClass().getSimpleName());
        }
    }
}
