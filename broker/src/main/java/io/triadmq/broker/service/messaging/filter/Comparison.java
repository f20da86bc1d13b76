package io.triadmq.broker.service.messaging.filter;

import io.triadmq.broker.service.messaging.filter.Operand.Answer;
import io.triadmq.broker.service.messaging.filter.Operand.Fraction;
import io.triadmq.broker.service.messaging.filter.Operand.Nothing;
import io.triadmq.broker.service.messaging.filter.Operand.Property;
import io.triadmq.broker.service.messaging.filter.Operand.Text;
import io.triadmq.broker.service.messaging.filter.Operand.Whole;
import org.jspecify.annotations.Nullable;

/**
 * The comparison operators of SQL92 filters. They give RocketMQ's result wherever RocketMQ has one, because existing filters
 * depend on its quirks. RocketMQ gives up the whole expression if a value is no number, or has a fraction and is compared with an
 * integer. Here numbers compare by value, and a value that is no number makes only its own comparison unknown.
 *
 * <p>Property values are strings. A string that is compared with TRUE or FALSE counts as true if it equals "true", ignoring case.
 */
enum Comparison {
    EQUAL,
    GREATER,
    GREATER_OR_EQUAL,
    LESS,
    LESS_OR_EQUAL;

    /** @param order below, at or above 0, as of a comparator */
    private Truth judge(int order) {
        return Truth.of(
                switch (this) {
                    case EQUAL -> order == 0;
                    case GREATER -> order > 0;
                    case GREATER_OR_EQUAL -> order >= 0;
                    case LESS -> order < 0;
                    case LESS_OR_EQUAL -> order <= 0;
                });
    }

    /** Returns the result when at least one operand is NULL. Equality depends on which side is NULL. */
    private Truth missing(boolean left, boolean right) {
        if (this != EQUAL) {
            return Truth.UNKNOWN;
        }
        return left && right ? Truth.YES : left ? Truth.UNKNOWN : Truth.NO;
    }

    Condition of(Operand left, Operand right) {
        if (isNumber(left) && isNumber(right)) {
            return Condition.always(judge(order(left, right)));
        }
        if (isText(left) && isText(right)) {
            return message -> compareTexts(left, right, message);
        }
        if (isText(left)) {
            return ofText(left, right, /* swapped= */ false);
        }
        return isText(right) ? ofText(right, left, /* swapped= */ true) : ofOthers(left, right);
    }

    private static boolean isText(Operand operand) {
        return operand instanceof Property || operand instanceof Text;
    }

    private static boolean isNumber(Operand operand) {
        return operand instanceof Whole || operand instanceof Fraction;
    }

    /** @param swapped the text is on the right */
    private Condition ofText(Operand text, Operand other, boolean swapped) {
        return message -> {
            String value = Operand.text(text, message);
            Truth truth = truth(other, message);
            boolean noOther = truth == Truth.UNKNOWN;
            if (value == null || noOther) {
                return swapped ? missing(noOther, value == null) : missing(value == null, noOther);
            }
            if (!isNumber(other)) {
                return Truth.of(value.equalsIgnoreCase("true") == (truth == Truth.YES));
            }
            Operand number = numberOf(text, value, message);
            return number == null ? Truth.UNKNOWN : judge(swapped ? order(other, number) : order(number, other));
        };
    }

    /** Builds the remaining comparisons, in which an operand is a condition, TRUE, FALSE or NULL. */
    private Condition ofOthers(Operand left, Operand right) {
        return message -> {
            Truth one = truth(left, message);
            Truth other = truth(right, message);
            if (one == Truth.UNKNOWN || other == Truth.UNKNOWN) {
                return missing(one == Truth.UNKNOWN, other == Truth.UNKNOWN);
            }
            return Truth.of(left instanceof Answer && right instanceof Answer && one == other);
        };
    }

    /** Evaluates an operand as a truth value. A number yields YES, which here only means "not NULL". */
    private static Truth truth(Operand operand, PropertySource message) {
        if (operand instanceof Answer answer) {
            return answer.condition().test(message);
        }
        return operand instanceof Nothing ? Truth.UNKNOWN : Truth.YES;
    }

    private Truth compareTexts(Operand left, Operand right, PropertySource message) {
        String one = Operand.text(left, message);
        String other = Operand.text(right, message);
        if (one == null || other == null) {
            return missing(one == null, other == null);
        }
        if (this == EQUAL) {
            return Truth.of(one.equals(other));
        }
        Operand leftNumber = numberOf(left, one, message);
        Operand rightNumber = numberOf(right, other, message);
        return leftNumber == null || rightNumber == null ? Truth.UNKNOWN : judge(order(leftNumber, rightNumber));
    }

    /** Null if the operand's value is no number, which the message's source then learns. */
    private static @Nullable Operand numberOf(Operand text, String value, PropertySource message) {
        Operand number = Numbers.parse(value);
        if (number == null && text instanceof Property property) {
            message.foundNoNumber(property.key(), value);
        }
        return number;
    }

    /** Compares two numbers like a comparator: as longs if both are integers, and otherwise as doubles. */
    static int order(Operand left, Operand right) {
        return left instanceof Whole one && right instanceof Whole other
                ? Long.compare(one.value(), other.value())
                : Double.compare(number(left), number(right));
    }

    /** Adding 0.0 turns -0.0 into 0.0, which {@link Double#compare} would tell apart. */
    private static double number(Operand operand) {
        return operand instanceof Whole whole ? whole.value() : ((Fraction) operand).value() + 0.0;
    }
}
