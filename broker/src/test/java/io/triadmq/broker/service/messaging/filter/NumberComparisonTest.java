package io.triadmq.broker.service.messaging.filter;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The comparisons for which RocketMQ gives up the whole expression. */
final class NumberComparisonTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            price > 3 OR vip = 'no'      | 9.99                 | true  |
            price > 3                    | 2.99                 | false |
            3 < price                    | 9.99                 | true  |
            price = 10                   | 10.0                 | true  |
            price = 0                    | -0.0                 | true  |
            price BETWEEN 9 AND 10       | 9.99                 | true  |
            price NOT BETWEEN 9 AND 10   | 1e3                  | true  |
            price > 3                    | 99999999999999999999 | true  |
            price > limit                | 9007199254740993     | true  |
            price > 3 OR vip = 'yes'     | free                 | true  |
            price > 3 AND vip = 'no'     | free                 | false |
            price > 3 OR vip = 'no'      | free                 | false | price=free
            NOT (price > 3)              | 9,99                 | false | price=9,99
            limit < price                | free                 | false | price=free
            price > 3.0                  | NaN                  | false | price=NaN
            missing > 3                  | free                 | false |
            TRUE = price                 | true                 | true  |
            """)
    void numbersCompareByValue_andAnotherValueIsUnknownOnlyInItsOwnComparison(
            String expression, String price, boolean taken, @Nullable String nonNumber) throws FilterSyntaxException {
        Map<String, String> properties = Map.of("price", price, "vip", "yes", "limit", "9007199254740992");
        PropertySource message = key -> properties.get(key.name());
        PropertyFilters filters = new PropertyFilters(true);

        assertEquals(taken, filters.of(expression).takes(message));
        assertEquals(nonNumber, filters.nonNumberOf(expression, message));
        assertEquals(nonNumber == null ? 0 : 1, filters.nonNumbers());
    }
}
