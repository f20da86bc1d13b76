package io.triadmq.broker.service.messaging.filter;

import io.triadmq.broker.service.messaging.filter.Operand.Fraction;
import io.triadmq.broker.service.messaging.filter.Operand.Whole;
import org.jspecify.annotations.Nullable;

/**
 * Reads a property's value as a number. It rejects most other strings before it parses them, because a {@link
 * NumberFormatException} for each message would cost 50 times as much as the rest of the filter.
 */
final class Numbers {
    private Numbers() {}

    /** A {@link Whole} if the text fits a long, or else a {@link Fraction}. Null if the text is no number. */
    static @Nullable Operand parse(String text) {
        if (mayBeWhole(text)) {
            try {
                return new Whole(Long.parseLong(text), /* negated= */ false);
            } catch (NumberFormatException tooLarge) {
                return fraction(text);
            }
        }
        return mayBeFraction(text) ? fraction(text) : null;
    }

    private static @Nullable Fraction fraction(String text) {
        try {
            return new Fraction(Double.parseDouble(text), /* negated= */ false);
        } catch (NumberFormatException noNumber) {
            return null;
        }
    }

    /** False: {@link Long#parseLong(String)} would fail. */
    private static boolean mayBeWhole(String text) {
        int begin = afterSign(text, 0);
        for (int i = begin; i < text.length(); i++) {
            if (Character.digit(text.charAt(i), 10) < 0) {
                return false;
            }
        }
        return text.length() > begin;
    }

    /** False: {@link Double#parseDouble(String)} would fail, or return NaN. */
    private static boolean mayBeFraction(String text) {
        int begin = 0;
        while (begin < text.length() && text.charAt(begin) <= ' ') {
            begin++;
        }
        begin = afterSign(text, begin);
        char first = begin < text.length() ? text.charAt(begin) : ' ';
        return (first >= '0' && first <= '9') || first == '.' || first == 'I'; // Infinity
    }

    private static int afterSign(String text, int at) {
        return at < text.length() && (text.charAt(at) == '-' || text.charAt(at) == '+') ? at + 1 : at;
    }
}
