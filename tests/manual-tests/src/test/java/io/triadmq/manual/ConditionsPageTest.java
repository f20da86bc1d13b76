package io.triadmq.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.protocol.condition.ConditionKind;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Generates the tables of the conditions reference from {@link ConditionKind}. */
final class ConditionsPageTest {
    private static final String HEADER = GeneratedTables.header("kind", "scope", "cause", "severity", "repair");

    @Test
    void page_matchesTheDeclaredKinds() throws IOException {
        Map<String, String> tables = new TreeMap<>();
        for (ConditionKind kind : ConditionKind.values()) {
            String row = GeneratedTables.row(
                    "`" + kind.code() + "`", kind.scope().label(), kind.meaning(), kind.severityRule(), kind.remedy());
            tables.merge(kind.area().name(), row, String::concat);
        }
        tables.replaceAll((area, rows) -> HEADER + rows);
        GeneratedTables.check("docs/reference/conditions.md", tables);
    }

    @Test
    void everyCode_isTheNameOfItsConstant() {
        for (ConditionKind kind : ConditionKind.values()) {
            assertEquals(kind.name().toLowerCase(Locale.ROOT).replace('_', '-'), kind.code());
        }
    }
}
