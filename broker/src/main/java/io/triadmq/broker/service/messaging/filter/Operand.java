package io.triadmq.broker.service.messaging.filter;

import org.jspecify.annotations.Nullable;

/**
 * An operand of a comparison in an SQL92 filter. Its type is known at compile time, but its value may depend on the
 * message.
 */
sealed interface Operand {
    /** A message property. Its value is a string, or NULL if the message lacks the property. */
    record Property(PropertyKey key) implements Operand {}

    record Text(String value) implements Operand {}

    /** @param negated written with a minus */
    record Whole(long value, boolean negated) implements Operand {}

    record Fraction(double value, boolean negated) implements Operand {}

    /** A condition in brackets, TRUE or FALSE. */
    record Answer(Condition condition, boolean constant) implements Operand {}

    /** The literal NULL, or a minus sign applied to an operand that is not a number. */
    record Nothing(boolean literal) implements Operand {}

    /** The text of a {@link Property} or {@link Text}; null when the message has no such property. */
    static @Nullable String text(Operand operand, PropertySource message) {
        return operand instanceof Property property ? message.get(property.key) : ((Text) operand).value;
    }
}
