package io.triadmq.client.internal.batch;

import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.internal.ListenerCall;
import java.time.Duration;

/**
 * Checks deadlines within a listener call. The consumer checks before the call, but earlier effects, repeats and the wait for a
 * connection pool take time. Runs on the consumer's calling thread.
 */
public final class ExpiryChecks {
    private ExpiryChecks() {}

    /** Returns whether the message is expired. The listener must then report it as consumed, and the consumer counts it as expired. */
    public static boolean drop(ReceivedMessage message) {
        boolean expired = message.isExpired();
        if (expired) {
            ListenerCall.current().expired(message);
        }
        return expired;
    }

    /** Whether the message may expire within a transaction of that length. Such a message runs alone, after a check of its own. */
    public static boolean mayExpireWithin(ReceivedMessage message, long millis) {
        Duration left = message.timeLeft();
        return left != null && left.toMillis() <= millis;
    }
}
