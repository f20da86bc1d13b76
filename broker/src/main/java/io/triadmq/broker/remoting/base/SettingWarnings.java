package io.triadmq.broker.remoting.base;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.triadmq.broker.service.catalog.setting.IgnoredSettings;
import io.triadmq.broker.service.catalog.setting.SettingSupport.Scope;
import io.triadmq.broker.service.catalog.setting.SettingSupport.Treatment;
import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.command.NodeCondition;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Warns about the RocketMQ settings of consumer groups or topics that TriadMQ accepts but ignores. A harmless value is
 * only logged. Any other raises a "condition", a problem in the node's status.
 */
public enum SettingWarnings {
    GROUPS(Scope.GROUP, "consumer group ", "groupName", "groupConfigList"),
    TOPICS(Scope.TOPIC, "topic ", "topicName", "topicConfigList");

    /** The timer thread has other work, and a broker group can have 100,000 topics. */
    private static final int CHECKS_PER_CALL = 1_000;

    private final Scope scope;
    private final String noun;
    private final String nameKey;
    private final String listKey;

    /** A body with all its fields, also those that the broker does not store. */
    record Tree(JsonNode root) implements Body {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Tree {}
    }

    SettingWarnings(Scope scope, String noun, String nameKey, String listKey) {
        this.scope = scope;
        this.noun = noun;
        this.nameKey = nameKey;
        this.listKey = listKey;
    }

    /** Logs the values of a request that will raise no condition. The body has one entry or a list. */
    public void log(byte @Nullable [] body) {
        JsonNode root = BodyCodec.decode(body, Tree.class).root();
        Iterable<JsonNode> entries = root.has(listKey) ? root.path(listKey) : List.of(root);
        entries.forEach(
                entry -> IgnoredSettings.log(subject(entry), IgnoredSettings.in(scope, entry, Treatment.LOGGED)));
    }

    /** A source of conditions about stored settings. It checks each entry once, and is not thread-safe. */
    public <T> Supplier<List<NodeCondition>> watch(
            LongSupplier version, Supplier<Collection<T>> stored, Function<T, Body> wireFormat) {
        return new Supplier<>() {
            private long checkedVersion = -1;
            private Map<T, List<NodeCondition>> checked = Map.of();
            private List<NodeCondition> conditions = List.of();

            @Override
            public List<NodeCondition> get() {
                long current = version.getAsLong();
                if (current != checkedVersion) {
                    Map<T, List<NodeCondition>> next = new HashMap<>();
                    int fresh = 0;
                    for (T entry : stored.get()) {
                        List<NodeCondition> known = checked.get(entry);
                        if (known != null || ++fresh <= CHECKS_PER_CALL) {
                            next.put(entry, known == null ? check(wireFormat.apply(entry)) : known);
                        }
                    }
                    // A log entry can hold several changes, so only a pass that finds nothing new is the last.
                    checkedVersion = fresh == 0 ? current : -1;
                    checked = next;
                    conditions = next.values().stream().flatMap(List::stream).toList();
                }
                return conditions;
            }
        };
    }

    private List<NodeCondition> check(Body settings) {
        JsonNode entry = BodyCodec.decode(settings.toJson(), Tree.class).root();
        List<String> warnings = IgnoredSettings.in(scope, entry, Treatment.CONDITION);
        if (warnings.isEmpty()) {
            return List.of();
        }
        NodeCondition condition = IgnoredSettings.condition(subject(entry), warnings);
        String name = entry.path(nameKey).asString("");
        return List.of(scope == Scope.TOPIC ? condition.withTopic(name) : condition.withConsumerGroup(name));
    }

    private String subject(JsonNode entry) {
        return noun + entry.path(nameKey).asString("");
    }
}
