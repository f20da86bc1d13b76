package io.triadmq.broker.service.messaging.filter;

import io.triadmq.broker.service.messaging.filter.Operand.Answer;
import io.triadmq.broker.service.messaging.filter.Operand.Fraction;
import io.triadmq.broker.service.messaging.filter.Operand.Nothing;
import io.triadmq.broker.service.messaging.filter.Operand.Property;
import io.triadmq.broker.service.messaging.filter.Operand.Text;
import io.triadmq.broker.service.messaging.filter.Operand.Whole;
import io.triadmq.broker.service.messaging.filter.Token.Kind;
import java.util.Set;

/** Builds the predicates of an SQL92 filter for {@link Parser}. Rejects the same operand types as RocketMQ's broker. */
final class Comparisons {
    private Comparisons() {}

    static Condition equal(Operand left, Operand right, int position) throws FilterSyntaxException {
        if (isNull(left) || isNull(right)) {
            throw new FilterSyntaxException(position, "NULL cannot be compared; write IS NULL or IS NOT NULL");
        }
        if (left instanceof Answer answer && answer.constant() && isConstant(right) && !(right instanceof Answer)) {
            throw new FilterSyntaxException(position, "TRUE and FALSE cannot be compared with numbers and strings");
        }
        return Comparison.EQUAL.of(left, right);
    }

    static Condition ordered(Comparison order, Operand left, Operand right, int position) throws FilterSyntaxException {
        for (Operand operand : new Operand[] {left, right}) {
            if (operand instanceof Text || operand instanceof Answer || isNull(operand)) {
                throw new FilterSyntaxException(position, "only numbers and properties can be greater or less");
            }
        }
        return order.of(left, right);
    }

    static Condition isNull(Operand operand, boolean not) {
        Truth missing = Truth.of(!not);
        if (operand instanceof Nothing) {
            return Condition.always(missing);
        }
        if (operand instanceof Property property) {
            return message -> message.get(property.key()) == null ? missing : missing.not();
        }
        if (operand instanceof Answer answer) {
            return message -> answer.condition().test(message) == Truth.UNKNOWN ? missing : missing.not();
        }
        return Condition.always(missing.not());
    }

    static Condition between(Operand value, Operand low, Operand high, boolean not, int position)
            throws FilterSyntaxException {
        // Only here does a stock broker look at the order of the limits, and only when both are plain numbers.
        if (!not && isPlainNumber(low) && isPlainNumber(high) && Comparison.order(low, high) > 0) {
            throw new FilterSyntaxException(position, "BETWEEN needs the lower limit first");
        }
        return not
                ? Condition.any(
                        ordered(Comparison.LESS, value, low, position),
                        ordered(Comparison.GREATER, value, high, position))
                : Condition.all(
                        ordered(Comparison.GREATER_OR_EQUAL, value, low, position),
                        ordered(Comparison.LESS_OR_EQUAL, value, high, position));
    }

    static Condition in(Operand operand, Set<String> strings, boolean not, int position) throws FilterSyntaxException {
        if (!(operand instanceof Property property)) {
            throw new FilterSyntaxException(position, "IN needs a property on its left");
        }
        return message -> {
            String value = message.get(property.key());
            return value == null ? Truth.UNKNOWN : Truth.of(strings.contains(value) != not);
        };
    }

    /**
     * Builds CONTAINS, STARTSWITH or ENDSWITH. With a missing property or an empty {@code part}, the test and its NOT
     * form are both false.
     */
    static Condition text(Kind test, Operand operand, String part, boolean not) {
        if (part.isEmpty()) {
            return Condition.always(Truth.NO);
        }
        if (!(operand instanceof Property || operand instanceof Text)) {
            return Condition.always(Truth.NO);
        }
        return message -> {
            String value = Operand.text(operand, message);
            return value == null ? Truth.NO : Truth.of(holds(test, value, part) != not);
        };
    }

    private static boolean holds(Kind test, String value, String part) {
        return switch (test) {
            case CONTAINS -> value.contains(part);
            case STARTSWITH -> value.startsWith(part);
            default -> value.endsWith(part);
        };
    }

    private static boolean isNull(Operand operand) {
        return operand instanceof Nothing nothing && nothing.literal();
    }

    private static boolean isConstant(Operand operand) {
        return operand instanceof Text
                || isPlainNumber(operand)
                || (operand instanceof Answer answer && answer.constant());
    }

    /**
     * Whether the operand is a number without a minus sign. RocketMQ validates only constants, and a negated number is
     * not a constant there.
     */
    private static boolean isPlainNumber(Operand operand) {
        return (operand instanceof Whole whole && !whole.negated())
                || (operand instanceof Fraction fraction && !fraction.negated());
    }
}
