package io.triadmq.protocol.json;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.NullNode;

/**
 * Creates every JSON mapper, with the defaults of Jackson 2. Stored rows, checksummed manifests and RocketMQ's bodies rely on those
 * defaults: a primitive field may be missing or null, text may follow the value, properties keep their declared order, and an enum is
 * written by its name.
 *
 * <p>A mapper throws the unchecked {@code JacksonException}, also for an I/O error. Its message can quote the input.
 */
public final class JsonMappers {
    private static final int MAX_DEPTH = 1000;
    private static final int MAX_STRING_CHARS = 20_000_000;

    /** Created on first use, because the frame codec needs only a factory. */
    private static final class Plain {
        static final JsonMapper MAPPER = builder().build();
    }

    private JsonMappers() {}

    /** The shared mapper without further settings. */
    public static JsonMapper plain() {
        return Plain.MAPPER;
    }

    public static JsonMapper.Builder builder() {
        return JsonMapper.builder(factory()).configureForJackson2();
    }

    public static JsonFactory factory() {
        return JsonFactory.builderWithJackson2Defaults()
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(MAX_DEPTH)
                        .maxStringLength(MAX_STRING_CHARS)
                        .build())
                .streamWriteConstraints(StreamWriteConstraints.builder()
                        .maxNestingDepth(MAX_DEPTH)
                        .build())
                .build();
    }

    /** Converts maps, lists and scalars to a tree. */
    public static JsonNode tree(@Nullable Object value) {
        return value == null ? NullNode.getInstance() : plain().valueToTree(value);
    }
}
