package io.triadmq.manual;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.service.catalog.setting.SettingSupport;
import io.triadmq.broker.service.catalog.setting.SettingSupport.Scope;
import io.triadmq.broker.service.catalog.setting.SettingSupport.Treatment;
import io.triadmq.protocol.attribute.Attribute;
import io.triadmq.protocol.attribute.GroupAttributes;
import io.triadmq.protocol.attribute.TopicAttributes;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Generates the settings reference's tables about topics, consumer groups and gRPC SDKs. */
final class AttributesPageTest {
    /** The tables by the names in their markers. {@link SettingsPageTest} writes them to the page. */
    static Map<String, String> tables() {
        return Map.of(
                Scope.TOPIC_ATTRIBUTE.name(),
                table(TopicAttributes.ALL),
                Scope.GROUP_ATTRIBUTE.name(),
                table(GroupAttributes.ALL),
                "FIELDS",
                fields());
    }

    @Test
    void everyConstant_isInItsList() throws IllegalAccessException {
        assertListed(TopicAttributes.class, TopicAttributes.ALL);
        assertListed(GroupAttributes.class, GroupAttributes.ALL);
    }

    private static void assertListed(Class<?> declarations, List<Attribute<?>> all) throws IllegalAccessException {
        for (Field field : declarations.getFields()) {
            if (field.get(null) instanceof Attribute<?> attribute) {
                assertTrue(
                        all.contains(attribute),
                        "add " + field.getName() + " to " + declarations.getSimpleName() + ".ALL");
            }
        }
    }

    private static String table(List<Attribute<?>> declared) {
        StringBuilder table = new StringBuilder(GeneratedTables.header("attribute", "values", "default", "effect"));
        for (Attribute<?> attribute : declared) {
            table.append(GeneratedTables.row(
                    "`" + attribute.name() + "`",
                    attribute.type().limits(),
                    attribute.defaultText(),
                    attribute.help()
                            + attribute
                                    .flag()
                                    .map(flag -> " Its option is `" + flag + "`.")
                                    .orElse("")));
        }
        return table.toString();
    }

    /** RocketMQ's fields, and its attributes without effect. Those that the broker treats alike share a row. */
    private static String fields() {
        Map<List<String>, List<String>> names = new LinkedHashMap<>();
        for (SettingSupport row : SettingSupport.ALL) {
            boolean attribute = row.scope() == Scope.GROUP_ATTRIBUTE || row.scope() == Scope.TOPIC_ATTRIBUTE;
            if (!attribute || row.treatment() != Treatment.HONOURED) {
                String treatment = row.treatment().name().toLowerCase(Locale.ROOT);
                names.computeIfAbsent(List.of(word(row.scope()), treatment, row.instead()), _ -> new ArrayList<>())
                        .add("`" + row.name() + "`");
            }
        }
        StringBuilder table =
                new StringBuilder(GeneratedTables.header("of", "field", "treatment", "what happens instead"));
        names.forEach((cells, fields) ->
                table.append(GeneratedTables.row(cells.get(0), String.join(", ", fields), cells.get(1), cells.get(2))));
        return table.toString();
    }

    private static String word(Scope scope) {
        return switch (scope) {
            case GROUP -> "consumer group";
            case GROUP_ATTRIBUTE -> "consumer group attribute";
            case TOPIC -> "topic";
            case TOPIC_ATTRIBUTE -> "topic attribute";
            case SDK -> "gRPC SDK";
        };
    }
}
