package io.triadmq.sim.plants;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Plants a bug in {@link Directives}, and judges it in real JVMs. */
@Tag("long")
final class PlantsIT {
    private static final Path ROOT = Path.of("../..");
    private static final String EDIT = """
            @ tests/simulation/src/test/java/io/triadmq/sim/plants/Directives.java
            - line.group(1)
            """;

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    @EnabledIfSystemProperty(named = "sample.expected", matches = ".+")
    static final class Sample {
        @Test
        void readsTheValue() {
            assertEquals(List.of(System.getProperty("sample.expected")), Directives.values("key", "key right"));
        }
    }

    @Test
    void bugThatNamesNoJudge_isFoundOnlyByAJudgeThatPassesWithoutIt() throws Exception {
        assertTrue(isFound("+ line.group(0)"), this::report);
        assertTrue(report().contains("no verdict of wrong: it also fails without a planted bug"), this::report);
        assertTrue(report().contains("found by right in "), this::report);
    }

    @Test
    void bugThatDoesNotCompile_isNotFound() throws Exception {
        assertFalse(isFound("+ line.nothing()"));
        assertTrue(report().contains("does not compile"), this::report);
    }

    private boolean isFound(String newText) throws Exception {
        return new Plants(ROOT, List.of(expecting("wrong"), expecting("right")), new PrintStream(output, true, UTF_8))
                .isFound(PlantedBug.parse("bug", EDIT + newText));
    }

    private static BugJudge expecting(String value) {
        return new JUnitJudge(
                ROOT,
                value,
                "module tests/simulation\ntest " + Sample.class.getName() + "#readsTheValue\nwith -Dsample.expected="
                        + value);
    }

    private String report() {
        return output.toString(UTF_8);
    }
}
