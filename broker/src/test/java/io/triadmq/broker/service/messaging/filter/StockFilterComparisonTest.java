package io.triadmq.broker.service.messaging.filter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.rocketmq.filter.SqlFilter;
import org.apache.rocketmq.filter.expression.EvaluationContext;
import org.apache.rocketmq.filter.expression.Expression;
import org.apache.rocketmq.filter.expression.MQFilterException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares TriadMQ's SQL92 filter with that of RocketMQ 5.5.1: both must refuse the same expressions and match the same
 * messages. {@code -Dfilter.seed} chooses other inputs.
 */
@Tag("system")
final class StockFilterComparisonTest {
    private static final int EXPRESSIONS = Integer.getInteger("filter.expressions", 100_000);
    private static final int MESSAGES_EACH = 4;
    private static final int MAX_REPORTED = 40;

    private static final String[] NAMES = {"a", "b", "c", "TAGS", "$x", "_y1", "A", "Between1"};
    private static final String[] VALUES = {
        "x",
        "abc",
        "it's",
        "5",
        "5.0",
        "05",
        "+5",
        "-1",
        " 5",
        "5 ",
        "女",
        "true",
        "TRUE",
        "false",
        "1",
        "2",
        "18",
        "30",
        "5L",
        "5f",
        "1e1",
        "0x5",
        "Infinity",
        "0",
        "2147483647",
        "٥",
        "b",
        "."
    };

    private final List<String> differences = new ArrayList<>();

    @Test
    void sameExpressions_areRefused_andTheSameMessagesTaken() {
        long seed = Long.getLong("filter.seed", 1);
        Random random = new Random(seed);
        int compiled = 0;
        int taken = 0;
        for (int i = 0; i < EXPRESSIONS && differences.size() < MAX_REPORTED; i++) {
            String text = RandomExpression.next(random);
            Expression stock = stock(text);
            MessageFilter ours = ours(text);
            if (stock != null && ignoresTheRest(text)) {
                // An intended difference (see Parser): TriadMQ refuses text after a complete expression.
                stock = null;
            }
            if ((stock == null) != (ours == null) && !isKnown(reason(text))) {
                differences.add(
                        (stock == null ? "only ours accepts " : "only ours refuses ") + text + " " + reason(text));
            }
            if (stock == null || ours == null) {
                continue;
            }
            compiled++;
            for (int m = 0; m < MESSAGES_EACH; m++) {
                Map<String, String> message = message(random);
                Boolean expected = stockTakes(stock, message);
                if (expected == null) {
                    continue;
                }
                taken += expected ? 1 : 0;
                if (expected != ours.takes(key -> message.get(key.name()))) {
                    differences.add((expected ? "only stock takes " : "only ours takes ") + message + " by " + text);
                }
            }
        }
        assertEquals(List.of(), differences, () -> "seed " + seed + ":\n" + String.join("\n", differences) + "\n");
        // The comparison proves nothing unless enough expressions compile and match.
        assertTrue(compiled > EXPRESSIONS / 4, compiled + " compiled");
        assertTrue(taken > compiled / 4, taken + " messages taken");
    }

    /** Detects that the stock parser stops early: a parser that read the whole text would refuse a trailing AND. */
    private static boolean ignoresTheRest(String text) {
        return stock(text + "\nAND") != null;
    }

    private static Map<String, String> message(Random random) {
        Map<String, String> message = new HashMap<>();
        for (String name : NAMES) {
            if (random.nextInt(4) > 0) {
                message.put(name, VALUES[random.nextInt(VALUES.length)]);
            }
        }
        return message;
    }

    private static @Nullable MessageFilter ours(String text) {
        try {
            return io.triadmq.broker.service.messaging.filter.SqlFilter.compile(text);
        } catch (FilterSyntaxException e) {
            return null;
        }
    }

    private static String reason(String text) {
        try {
            io.triadmq.broker.service.messaging.filter.SqlFilter.compile(text);
            new SqlFilter().compile(text);
            return "";
        } catch (FilterSyntaxException | MQFilterException | RuntimeException | Error e) {
            return "(" + String.valueOf(e.getMessage()).lines().findFirst().orElse("") + ")";
        }
    }

    /** A stock broker refuses a subscription whatever is thrown here, errors of the lexer among them. */
    private static @Nullable Expression stock(String text) {
        try {
            return new SqlFilter().compile(text);
        } catch (MQFilterException | RuntimeException | Error e) {
            return null;
        }
    }

    /**
     * Recognizes the intended differences. A stock broker ignores any text after a complete expression, reads 007 as 0
     * and 07, and refuses 0.0 as too small and 1e999 as too large.
     */
    private static boolean isKnown(String reason) {
        return Stream.of(
                        "or the end",
                        "is not allowed here",
                        "is not closed",
                        "found the end",
                        "boolean value: 0)",
                        "DECIMAL_LITERAL> \"0 \"",
                        "is less than 4.9E-324",
                        "is greater than 1.79")
                .anyMatch(reason::contains);
    }

    /** Evaluates the expression as a stock broker does. Null if that fails; {@link NumberComparisonTest} has those cases, NaN and -0.0. */
    private static @Nullable Boolean stockTakes(Expression expression, Map<String, String> message) {
        try {
            return Boolean.TRUE.equals(expression.evaluate(new Context(message)));
        } catch (Exception e) {
            return null;
        }
    }

    private record Context(Map<String, String> properties) implements EvaluationContext {
        @Override
        public @Nullable Object get(String name) {
            return properties.get(name);
        }

        @Override
        public Map<String, Object> keyValues() {
            return new HashMap<>(properties);
        }
    }
}
