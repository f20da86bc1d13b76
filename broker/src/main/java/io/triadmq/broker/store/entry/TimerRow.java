package io.triadmq.broker.store.entry;

import io.protostuff.Tag;
import org.jspecify.annotations.Nullable;

/**
 * The Protostuff form of timer commands. They are frequent, so they have their own class with nullable fields, which
 * take no bytes when unset.
 */
public final class TimerRow {
    @Tag(1)
    public @Nullable Long due;

    @Tag(2)
    public @Nullable Long id;

    /** Packed id. */
    @Tag(3)
    public @Nullable Long queue;

    /** Position of the record. */
    @Tag(4)
    public @Nullable Long position;

    @Tag(5)
    public @Nullable Integer size;

    @Tag(6)
    public @Nullable Integer tagHash;

    @Tag(7)
    public @Nullable Integer reconsumeTimes;

    @Tag(8)
    public @Nullable Long origin;

    @Tag(9)
    public @Nullable Boolean once;

    @Tag(10)
    public @Nullable Long millis;

    @Tag(11)
    public @Nullable Long timeToLive;
}
