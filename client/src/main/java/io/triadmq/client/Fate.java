package io.triadmq.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A listener's result for one message: consumed, to be retried, or dead-lettered.
 *
 * @param delay before the retry of {@link Kind#AGAIN}; null for the default of the consumer or the brokers
 * @param reason why the message becomes a dead letter: the first 1,000 characters, with spaces for control characters. Null if the
 *     listener gave no reason, or a blank one
 * @param held whether an orderly consumer retries the message beyond its retry limit; only for {@link Kind#AGAIN}
 */
public record Fate(
        Kind kind, @Nullable Duration delay, @Nullable String reason, boolean held) {
    /** The kinds of outcome. */
    public enum Kind {
        /** The message is consumed. The consumer group does not get it again. */
        CONSUMED,
        /** The message is retried after a delay. */
        AGAIN,
        /** The message goes to the consumer group's dead-letter topic. */
        DEAD_LETTER
    }

    static final Fate CONSUMED = new Fate(Kind.CONSUMED, null);
    static final Fate AGAIN = new Fate(Kind.AGAIN, null);
    static final Fate HELD = new Fate(Kind.AGAIN, null, null, /* held= */ true);
    static final Fate DEAD_LETTER = new Fate(Kind.DEAD_LETTER, null);

    /** The brokers' limit for the invisible time of a POP message. */
    private static final Duration LONGEST = Duration.ofDays(3);

    /** The reason shares 32 KiB with the message's other properties. */
    private static final int MAX_REASON_LENGTH = 1_000;

    /**
     * Creates an outcome.
     *
     * @throws IllegalArgumentException if the delay is negative or longer than 3 days
     */
    public Fate {
        if (delay != null && (delay.isNegative() || delay.compareTo(LONGEST) > 0)) {
            throw new IllegalArgumentException("the retry delay must be 0 to 3 days, got " + delay);
        }
        reason = reason == null ? null : asLine(reason);
    }

    /**
     * Creates an outcome without a reason, to which the retry limit applies.
     *
     * @throws IllegalArgumentException if the delay is negative or longer than 3 days
     */
    public Fate(Kind kind, @Nullable Duration delay) {
        this(kind, delay, null, /* held= */ false);
    }

    private static @Nullable String asLine(String text) {
        String line = text.substring(0, Math.min(text.length(), MAX_REASON_LENGTH))
                .replaceAll("\\p{Cntrl}+", " ")
                .strip();
        return line.isEmpty() ? null : line;
    }

    static Fate deadLetter(String reason) {
        return new Fate(Kind.DEAD_LETTER, null, reason, /* held= */ false);
    }

    static Fate again(Duration delay) {
        return new Fate(Kind.AGAIN, delay);
    }

    /** Whether the kind is {@link Kind#CONSUMED}. */
    public boolean isConsumed() {
        return kind == Kind.CONSUMED;
    }
}
