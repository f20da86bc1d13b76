package io.triadmq.protocol.body;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.triadmq.protocol.command.BadRequestException;
import io.triadmq.protocol.json.JsonMappers;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/**
 * Reads and writes bodies (protocol/PROTOCOL.md#json-bodies). Writes standard JSON with sorted fields and without nulls, except that maps
 * keyed by a queue have bare objects as keys, because stock peers read nothing else. Reads what old and new stock peers
 * write: bare integer or object keys, single quotes, unknown and missing fields, nulls, text after the end.
 */
public final class BodyCodec {
    static final JsonMapper MAPPER = JsonMappers.builder()
            .enable(JsonReadFeature.ALLOW_UNQUOTED_PROPERTY_NAMES)
            .enable(JsonReadFeature.ALLOW_SINGLE_QUOTES)
            .enable(JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(EnumFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL)
            // Go clients say BroadCasting where Java clients say BROADCASTING.
            .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_ENUMS)
            // Keep the sender's order: what is logged, compared or passed on looks as it came.
            .addModule(new SimpleModule().addAbstractTypeMapping(Set.class, LinkedHashSet.class))
            .enable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
            .disable(MapperFeature.SORT_CREATOR_PROPERTIES_FIRST)
            .changeDefaultPropertyInclusion(
                    _ -> JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
            .build();

    private BodyCodec() {}

    static byte[] encode(Body body) {
        try {
            return MAPPER.writeValueAsBytes(body);
        } catch (JacksonException e) {
            throw new IllegalStateException("a body of our own types can always be written: " + body, e);
        }
    }

    /**
     * @param bytes a frame's body; null when the frame had none
     * @throws BadRequestException if there is none or it is no JSON of this type
     */
    public static <T extends Body> T decode(byte @Nullable [] bytes, Class<T> type) {
        return decode(bytes, MAPPER.constructType(type), type.getSimpleName());
    }

    /** As {@link #decode(byte[], Class)}, for a body that is a bare array. */
    public static <T extends Body> List<T> decodeList(byte @Nullable [] bytes, Class<T> type) {
        JavaType list = MAPPER.getTypeFactory().constructCollectionType(List.class, type);
        return decode(bytes, list, "list of " + type.getSimpleName());
    }

    /** As {@link #decode(byte[], Class)}, into maps, lists and scalars. */
    public static Object decodeUntyped(byte @Nullable [] bytes) {
        return decode(bytes, MAPPER.constructType(Object.class), "JSON value");
    }

    private static <T> T decode(byte @Nullable [] bytes, JavaType type, String name) {
        if (bytes == null || bytes.length == 0) {
            throw new BadRequestException("expected a body with " + name + ", got none");
        }
        T body;
        try {
            body = MAPPER.readValue(ObjectKeys.quote(bytes), type);
        } catch (JacksonException e) {
            throw new BadRequestException("body is not a valid " + name + ": " + e.getMessage(), e);
        }
        if (body == null) {
            throw new BadRequestException("expected a body with " + name + ", got null");
        }
        return body;
    }
}
