package io.triadmq.ops.cli.output;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.yaml.snakeyaml.Yaml;

final class ListingTest {
    private final Listing listing =
            new Listing("node", "term").row("broker-a-n0", 7).row("n", null);

    @Test
    void table_isAlignedAndShowsMissingValuesAsDash() {
        assertEquals("NODE         TERM\nbroker-a-n0  7\nn            -", listing.render(OutputFormat.TABLE));
    }

    /** Listings of many thousand messages are usual. */
    @Test
    void table_takesATimeThatGrowsWithItsRowsOnly() {
        int[] read = {0};
        Object value = new Object() {
            @Override
            public String toString() {
                read[0]++;
                return "x";
            }
        };
        Listing many = new Listing("value");
        for (int i = 0; i < 1_000; i++) {
            many.row(value);
        }
        many.render(OutputFormat.TABLE);
        assertTrue(read[0] <= 2_000, read[0] + " cells for 1000 rows");
    }

    @Test
    void json_isAnArrayOfObjectsWithTypedValues() {
        String json = listing.render(OutputFormat.JSON).replaceAll("\\s+", "");
        assertEquals("[{\"node\":\"broker-a-n0\",\"term\":7},{\"node\":\"n\",\"term\":null}]", json);
    }

    @Test
    void nameOfSeveralWords_isOneWordForPrograms() {
        Listing reset = new Listing("would be").row(3);
        assertEquals("WOULD BE\n3", reset.render(OutputFormat.TABLE));
        assertEquals("- wouldBe: 3", reset.render(OutputFormat.YAML));
    }

    @Test
    void table_showsControlCharactersInsteadOfSendingThemToTheTerminal() {
        assertEquals(
                "KEYS\na\\x1b[2J\\x0ab", new Listing("keys").row("a\033[2J\nb").render(OutputFormat.TABLE));
    }

    @Test
    void table_showsDirectionalControls_andKeepsTheJoinersOfWords() {
        assertEquals(
                "KEYS\na\\u202eb\\u2066\\u2028می\u200cروم",
                new Listing("keys").row("a\u202eb\u2066\u2028می\u200cروم").render(OutputFormat.TABLE));
    }

    @Test
    void yaml_isReadBackAsItWas_whateverSendersPutIntoMessages() {
        Map<String, String> properties = new LinkedHashMap<>();
        IntStream.concat(IntStream.range(0, 0x100), IntStream.of(0x2028, 0x4e2d, 0xfeff, 0xffff, 0x1f600))
                .mapToObj(Character::toString)
                .forEach(text -> properties.put(text, "a" + text + "b"));
        for (String text : List.of("", "<<", "no", "null", "0x1F", "2026-12-17", "long".repeat(400))) {
            properties.put(text, text);
        }
        String yaml = new Listing("properties").row(properties).render(OutputFormat.YAML);
        assertEquals(List.of(Map.of("properties", properties)), new Yaml().load(yaml));
    }

    @ParameterizedTest
    @EnumSource(OutputFormat.class)
    void partsOfAListing_joinToTheTextOfTheWhole(OutputFormat format) {
        Listing whole = new Listing("node", "properties");
        Listing inParts = new Listing("node", "properties");
        assertEquals(whole.render(format), new Listing("node", "properties").takePart(format, true, true));
        StringBuilder text = new StringBuilder();

        for (int i = 0; i < 6; i++) {
            whole.row("a\n" + i, Map.of("key", " ]\n"));
            inParts.row("a\n" + i, Map.of("key", " ]\n"));
            if (i % 2 == 1) {
                text.append(inParts.takePart(format, i == 1, i == 5));
            }
        }

        assertEquals(whole.render(format), text.toString());
    }

    @Test
    void rowOfWrongWidth_isRefused() {
        assertThrows(IllegalArgumentException.class, () -> listing.row("only one"));
    }
}
