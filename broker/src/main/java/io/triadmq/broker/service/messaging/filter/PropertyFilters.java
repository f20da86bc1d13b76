package io.triadmq.broker.service.messaging.filter;

import io.triadmq.protocol.body.SubscriptionData;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Caches compiled SQL92 filters by expression, and holds the setting {@code enablePropertyFilter}. Thread-safe. */
public final class PropertyFilters {
    /** Limits the total length of the cached expressions. Their compiled form takes about 10 times as much memory. */
    private static final long MAX_CHARACTERS = 1 << 20;

    private final ConcurrentHashMap<String, SqlFilter> compiled = new ConcurrentHashMap<>();
    private final AtomicLong characters = new AtomicLong();
    private final LongAdder nonNumbers = new LongAdder();
    private volatile boolean enabled;

    public PropertyFilters(boolean enabled) {
        this.enabled = enabled;
    }

    public boolean enabled() {
        return enabled;
    }

    /** Returns why this expression type is refused, or null if it is supported. The text starts like RocketMQ's. */
    public @Nullable String refusal(String expressionType) {
        if (SubscriptionData.TAG.equals(expressionType) || (SubscriptionData.SQL92.equals(expressionType) && enabled)) {
            return null;
        }
        return "The broker does not support consumer to filter message by " + expressionType
                + (SubscriptionData.SQL92.equals(expressionType)
                        ? ": enablePropertyFilter is false in its configuration"
                        : ", only by TAG and SQL92");
    }

    /** @param value {@code true} or {@code false}, as written in a configuration */
    public void enable(String value) {
        if (!value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false")) {
            throw new IllegalArgumentException("enablePropertyFilter is true or false, not '" + value + "'");
        }
        enabled = value.equalsIgnoreCase("true");
    }

    /** The filter of an expression; compiles it when it was not used lately. */
    public MessageFilter of(String expression) throws FilterSyntaxException {
        return sqlFilterOf(expression);
    }

    /** The value that keeps the message from the filter because it is no number, as {@code name=value}; null if there is none. */
    public @Nullable String nonNumberOf(String expression, PropertySource message) throws FilterSyntaxException {
        return sqlFilterOf(expression).nonNumberOf(message);
    }

    /** How often a filter has excluded a message for such a value. A message counts each time that a filter evaluates it. */
    public long nonNumbers() {
        return nonNumbers.sum();
    }

    private SqlFilter sqlFilterOf(String expression) throws FilterSyntaxException {
        SqlFilter known = compiled.get(expression);
        if (known != null) {
            return known;
        }
        SqlFilter filter = SqlFilter.compile(expression, nonNumbers::increment);
        if (characters.addAndGet(expression.length()) > MAX_CHARACTERS) {
            // The cache rarely fills. Active consumers compile their filters again, which takes microseconds.
            compiled.clear();
            characters.set(expression.length());
        }
        compiled.put(expression, filter);
        return filter;
    }
}
