package io.triadmq.broker;

import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.json.JsonMappers;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** Builds the status of a node of the broker group {@code g} in term 1. The fields that a test does not set are empty. */
public final class NodeStatusFixture {
    private static final JsonMapper MAPPER = JsonMappers.plain();

    private final Map<String, @Nullable Object> fields = new HashMap<>(Map.of(
            "cluster",
            "c",
            "group",
            "g",
            "number",
            1,
            "term",
            1,
            "peers",
            Map.of(),
            "flush",
            "SYNC",
            "firstIndex",
            1,
            "version",
            "v"));

    private NodeStatusFixture() {}

    public static NodeStatusFixture of(String nodeId, String role) {
        return new NodeStatusFixture().with("nodeId", nodeId).with("role", role);
    }

    /** @param component the name of a component of {@link NodeStatus} */
    public NodeStatusFixture with(String component, @Nullable Object value) {
        if (Arrays.stream(NodeStatus.class.getRecordComponents())
                .noneMatch(it -> it.getName().equals(component))) {
            throw new IllegalArgumentException("NodeStatus has no component " + component);
        }
        fields.put(component, value);
        return this;
    }

    public NodeStatus build() {
        return NodeStatus.fromJson(MAPPER.valueToTree(fields).toString().getBytes(StandardCharsets.UTF_8));
    }
}
