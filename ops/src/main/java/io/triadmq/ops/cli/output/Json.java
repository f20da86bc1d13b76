package io.triadmq.ops.cli.output;

import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.json.JsonMappers;
import tools.jackson.databind.JsonNode;

/** Converts protocol bodies, such as topic settings, to JSON trees with the field names of the wire format. */
public final class Json {
    private Json() {}

    public static JsonNode of(Body body) {
        return read(body.toJson());
    }

    public static JsonNode read(byte[] text) {
        return JsonMappers.plain().readTree(text);
    }
}
