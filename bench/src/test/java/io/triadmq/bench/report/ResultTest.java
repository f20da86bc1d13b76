package io.triadmq.bench.report;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class ResultTest {
    private final Result result = new Result("triadmq", "", "own", "row", "", false);

    @Test
    void severalWindowsGiveTheirMedianTheirRangeAndAllErrors() {
        Result slow = Results.rate("triadmq", "row", 1_000);
        slow.put("errors", 2L);

        result.medianOf(List.of(Results.rate("triadmq", "row", 9_000), slow, Results.rate("triadmq", "row", 2_000)));

        assertShows("2,000 msg/s", "3 windows: 1,000 to 9,000", "2 errors");
    }

    @Test
    void theWorseOfTwoLatenciesCounts() {
        result.comparedBy(Compared.LATENCY)
                .medianOf(List.of(Results.paced("triadmq", 3, 1), Results.paced("triadmq", 7, 1)));

        assertShows("p99 7.00 ms", "2 windows: 3.00 to 7.00 ms");
    }

    private void assertShows(String... parts) {
        for (String part : parts) {
            assertTrue(result.toString().contains(part), result::toString);
        }
    }
}
