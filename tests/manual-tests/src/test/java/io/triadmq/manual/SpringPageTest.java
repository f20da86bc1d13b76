package io.triadmq.manual;

import static io.triadmq.manual.GeneratedTables.header;
import static io.triadmq.manual.GeneratedTables.row;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Generates the table of Spring properties from the starter's configuration metadata, which IDEs show too. */
final class SpringPageTest {
    /** Spring Boot's annotation processor writes this file from the Javadoc of {@code TriadProperties}. */
    private static final Path METADATA =
            Path.of("../../client/spring-boot-starter/target/classes/META-INF/spring-configuration-metadata.json");

    private static final String PREFIX = "triadmq.";

    /** Environment variables, dotted property names and a lone asterisk. The metadata is plain text, and marks none of them. */
    private static final Pattern CODE = Pattern.compile("\\b[A-Z]+(_[A-Z]+)+\\b|\\b[a-z]+(\\.[a-z]+)+\\b|\\*");

    @Test
    void propertiesTable_matchesTheStartersMetadata() throws IOException {
        assertTrue(Files.exists(METADATA), METADATA + " is missing; build the starter with Maven first");
        String rows = JsonMapper.shared()
                .readTree(METADATA)
                .get("properties")
                .valueStream()
                .sorted(Comparator.comparingInt(SpringPageTest::section).thenComparing(SpringPageTest::name))
                .map(SpringPageTest::describe)
                .collect(Collectors.joining());

        GeneratedTables.check(
                "docs/develop/spring.md", Map.of("properties", header("property", "default", "meaning") + rows));
    }

    private static String name(JsonNode property) {
        return property.get("name").asString();
    }

    /** Sorts the properties directly below the prefix first, and those of other prefixes last. */
    private static int section(JsonNode property) {
        String name = name(property);
        if (!name.startsWith(PREFIX)) {
            return 2;
        }
        return name.indexOf('.', PREFIX.length()) < 0 ? 0 : 1;
    }

    private static String describe(JsonNode property) {
        String description = property.path("description").asString("");
        assertFalse(description.isBlank(), name(property) + " has no description");
        boolean isMap = property.path("type").asString("").startsWith(Map.class.getName());
        return row(
                "`" + name(property) + (isMap ? ".*" : "") + "`",
                property.has("defaultValue")
                        ? "`" + property.get("defaultValue").asString() + "`"
                        : "",
                CODE.matcher(description.replaceAll("\\s+", " ")).replaceAll("`$0`"));
    }
}
