package io.triadmq.spring;

import io.triadmq.client.Fate;
import java.time.Duration;

/** The decision of a {@link ListenerErrorHandler}. The listener's {@code maxRetries} ends all retries but {@link #hold}. */
public record Recovery(Fate fate) {
    /** Delivers the message again after the listener's default delay. */
    public static Recovery retry() {
        return new Recovery(new Fate(Fate.Kind.AGAIN, null));
    }

    /** Delivers the message again after this delay, of at most 3 days. No thread waits meanwhile. */
    public static Recovery retryAfter(Duration delay) {
        return new Recovery(new Fate(Fate.Kind.AGAIN, delay));
    }

    /**
     * Makes the message wait for a version of the application that can process it. An orderly or broadcasting listener gets the
     * message again after its default delay, whatever the exception and {@code maxRetries}, and the key's later messages wait.
     * Any other listener retries the message within its limit, also after a {@link DeadLetterException}.
     */
    public static Recovery hold() {
        return new Recovery(new Fate(Fate.Kind.AGAIN, null, null, /* held= */ true));
    }

    /** Moves the message to the dead-letter topic, with the reason as its property {@code DLQ_REASON}. */
    public static Recovery deadLetter(String reason) {
        return new Recovery(new Fate(Fate.Kind.DEAD_LETTER, null, reason, /* held= */ false));
    }

    /** Counts the message as consumed. {@code triad explain} shows it as dropped by the application. */
    public static Recovery skip() {
        return new Recovery(new Fate(Fate.Kind.CONSUMED, null));
    }
}
