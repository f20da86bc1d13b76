package io.triadmq.manual;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.config.ConfigKey;
import io.triadmq.broker.config.ConfigKey.Agreement;
import io.triadmq.nameserver.NameServerConfig;
import io.triadmq.nameserver.NameServerKey;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Generates the tables of the settings reference from the declared keys. The text around them is edited in the page. */
final class SettingsPageTest {
    private static final String PAGE = "docs/reference/settings.md";
    private static final String HEADER = "| key | default | meaning |\n|---|---|---|\n";
    private static final String BROKER_HEADER = "| key | default | nodes | meaning |\n|---|---|---|---|\n";
    private static final String NAME_SERVERS = "NameServerKey";
    private static final long MIB = 1 << 20;

    @Test
    void page_matchesTheDeclaredKeys() throws IOException {
        Map<String, String> tables = rowsByTable();
        tables.replaceAll((name, rows) -> (name.equals(NAME_SERVERS) ? HEADER : BROKER_HEADER) + rows);
        tables.putAll(AttributesPageTest.tables());
        GeneratedTables.check(PAGE, tables);
    }

    private static Map<String, String> rowsByTable() {
        Map<String, String> rows = new TreeMap<>();
        for (ConfigKey key : ConfigKey.all()) {
            if (key.noEffect() == null) {
                rows.merge(
                        key.section().name(),
                        row(key.name(), key.defaultValue(), wordFor(key.agreement()) + " | ", key.description()),
                        String::concat);
            }
        }
        for (NameServerKey key : NameServerKey.values()) {
            String row = row(key.key(), key.shownIn(NameServerConfig.defaults()), "", key.description());
            rows.merge(NAME_SERVERS, row, String::concat);
        }
        return rows;
    }

    private static String wordFor(Agreement agreement) {
        return switch (agreement) {
            case PER_NODE -> "each";
            case SHARED -> "same";
            case RETENTION -> "retention";
            case PROTECTION -> "protection";
            case IDENTITY -> "identity";
        };
    }

    /** @param furtherCells those before the description, each with its separator */
    private static String row(String key, String defaultValue, String furtherCells, String description) {
        assertFalse(description.isBlank(), key + " has no description");
        String[] parts = description.replace('\n', ' ').replace("|", "\\|").split(" Default: ", 2);
        assertTrue(parts.length == 1 || defaultValue.isEmpty(), key + " has two defaults");
        return "| `" + key + "` | " + (parts.length == 2 ? parts[1] : shown(defaultValue)) + " | " + furtherCells
                + parts[0] + " |\n";
    }

    private static String shown(String value) {
        if (value.matches("[1-9]\\d*") && Long.parseLong(value) % MIB == 0) {
            return "`" + value + "` (" + Long.parseLong(value) / MIB + " MiB)";
        }
        return value.isEmpty() ? "–" : "`" + value + "`";
    }
}
