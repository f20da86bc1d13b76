package io.triadmq.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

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
    void rowOfWrongWidth_isRefused() {
        assertThrows(IllegalArgumentException.class, () -> listing.row("only one"));
    }
}
