package io.triadmq.broker.service.messaging.filter;

import org.jspecify.annotations.Nullable;

/** Gives a filter the properties of the message that it evaluates. */
public interface PropertySource {
    /** Null when the message has no such property. */
    @Nullable
    String get(PropertyKey key);

    /** Called for each value that a comparison needed as a number, and that is none. */
    default void foundNoNumber(PropertyKey key, String value) {}
}
