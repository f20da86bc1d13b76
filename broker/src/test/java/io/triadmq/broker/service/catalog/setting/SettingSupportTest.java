package io.triadmq.broker.service.catalog.setting;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Settings;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.triadmq.broker.service.catalog.setting.SettingSupport.Scope;
import io.triadmq.broker.service.catalog.setting.SettingSupport.Treatment;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.json.JsonMappers;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Fails for a field without a row. {@code RocketMqFieldsTest} does the same with RocketMQ's own classes. */
final class SettingSupportTest {
    private static Set<String> names(Scope scope) {
        return SettingSupport.of(scope).stream().map(SettingSupport::name).collect(Collectors.toSet());
    }

    @Test
    void everyFieldOfConsumerGroupsAndTopics_hasARow() {
        Map.of(Scope.GROUP, SubscriptionGroupConfig.class, Scope.TOPIC, TopicConfig.class)
                .forEach((scope, type) -> {
                    for (RecordComponent field : type.getRecordComponents()) {
                        assertTrue(names(scope).contains(field.getName()), field.getName());
                    }
                });
    }

    @Test
    void everyFieldOfTheSdkSettings_hasARow() {
        assertEquals(names(Scope.SDK), fields("", Settings.getDescriptor()).collect(Collectors.toSet()));
    }

    private static Stream<String> fields(String prefix, Descriptor type) {
        return type.getFields().stream().flatMap(field -> {
            String path = prefix + field.getName();
            return names(Scope.SDK).contains(path) || field.getJavaType() != FieldDescriptor.JavaType.MESSAGE
                    ? Stream.of(path)
                    : fields(path + ".", field.getMessageType());
        });
    }

    @Test
    void everyValueWithoutEffect_isNamed() throws IOException {
        for (SettingSupport row : SettingSupport.ALL) {
            if (row.scope() != Scope.SDK && row.treatment() != Treatment.HONOURED) {
                Map<String, String> field = Map.of(row.name(), "-7");
                boolean attribute = row.scope() == Scope.GROUP_ATTRIBUTE || row.scope() == Scope.TOPIC_ATTRIBUTE;
                Scope owner =
                        row.scope() == Scope.GROUP || row.scope() == Scope.GROUP_ATTRIBUTE ? Scope.GROUP : Scope.TOPIC;
                JsonNode json = JsonMappers.plain().valueToTree(attribute ? Map.of("attributes", field) : field);
                assertEquals(
                        List.of(row.name() + "=-7 has no effect: " + row.instead()),
                        IgnoredSettings.in(owner, json, row.treatment()));
            }
        }
    }

    @Test
    void defaults_causeNoWarning() throws IOException {
        JsonNode json = JsonMappers.plain()
                .readTree(SubscriptionGroupConfig.defaults("g").toJson());
        for (Treatment treatment : Treatment.values()) {
            assertEquals(List.of(), IgnoredSettings.in(Scope.GROUP, json, treatment));
        }
    }

    @Test
    void manual_namesEveryRow() throws IOException {
        String page = Files.readString(Path.of("..", "docs/reference/settings.md"));
        for (SettingSupport row : SettingSupport.ALL) {
            assertTrue(page.contains("`" + row.name() + "`"), row.name());
        }
    }
}
