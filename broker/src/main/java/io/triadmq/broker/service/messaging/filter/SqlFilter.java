package io.triadmq.broker.service.messaging.filter;

import org.jspecify.annotations.Nullable;

/** A compiled SQL92 expression. A message matches only if the expression is true, not if it is unknown. */
final class SqlFilter implements MessageFilter {
    /** Enough to recognize a value. A property can have 32 KiB. */
    private static final int MAX_SHOWN_CHARACTERS = 100;

    private final String expression;
    private final Condition condition;
    private final Runnable onNonNumber;

    private SqlFilter(String expression, Condition condition, Runnable onNonNumber) {
        this.expression = expression;
        this.condition = condition;
        this.onNonNumber = onNonNumber;
    }

    static SqlFilter compile(String expression) throws FilterSyntaxException {
        return compile(expression, () -> {});
    }

    /** @param onNonNumber runs whenever the filter excludes a message that has a {@link #nonNumberOf} */
    static SqlFilter compile(String expression, Runnable onNonNumber) throws FilterSyntaxException {
        return new SqlFilter(expression, Parser.parse(expression), onNonNumber);
    }

    @Override
    public boolean takes(PropertySource message) {
        Observed observed = new Observed(message);
        Truth result = condition.test(observed);
        if (result == Truth.UNKNOWN && observed.key != null) {
            onNonNumber.run();
        }
        return result == Truth.YES;
    }

    /** The first value that is no number, as {@code name=value}, if the expression is unknown for this message. Otherwise null. */
    @Nullable
    String nonNumberOf(PropertySource message) {
        Observed observed = new Observed(message);
        if (condition.test(observed) != Truth.UNKNOWN || observed.key == null) {
            return null;
        }
        String value = observed.value;
        return observed.key + "="
                + (value.length() > MAX_SHOWN_CHARACTERS ? value.substring(0, MAX_SHOWN_CHARACTERS) + "..." : value);
    }

    @Override
    public String toString() {
        return expression;
    }

    /** Remembers the first value of one evaluation that is no number. */
    private static final class Observed implements PropertySource {
        private final PropertySource message;
        private @Nullable PropertyKey key;
        private String value = "";

        Observed(PropertySource message) {
            this.message = message;
        }

        @Override
        public @Nullable String get(PropertyKey wanted) {
            return message.get(wanted);
        }

        @Override
        public void foundNoNumber(PropertyKey found, String text) {
            if (key == null) {
                key = found;
                value = text;
            }
        }
    }
}
