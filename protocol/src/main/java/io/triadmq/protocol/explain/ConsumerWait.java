package io.triadmq.protocol.explain;

import org.jspecify.annotations.Nullable;

/**
 * Why a consumer group is not ok in one topic. {@code docs/operate/consumer-states.md} lists the states and the causes. They are texts,
 * because a later release may add some.
 *
 * @param state {@code behind}, {@code stopped}, {@code failing} or {@code stuck}
 * @param cause a fixed name in lower case with hyphens, such as {@code no-member}
 * @param detail the cause in English, without a full stop
 * @param error a recent exception of the listener; null if there is none, or if the user may not read its message
 */
public record ConsumerWait(
        String topic,
        String state,
        String cause,
        String detail,
        @Nullable String error) {}
