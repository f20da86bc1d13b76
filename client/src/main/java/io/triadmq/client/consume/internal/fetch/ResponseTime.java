package io.triadmq.client.consume.internal.fetch;

import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.PullField;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.internal.ExpiryStamp;
import io.triadmq.protocol.message.PropertyName;
import java.time.Duration;

/**
 * Turns the deadlines of one response into deadlines by this process's monotonic clock.
 *
 * <p>A response proves that the broker group's time is between the read and the read plus the time in transit. The wall clock only
 * chooses within that range. So a wrong wall clock moves a deadline by at most the time in transit, and a process that was suspended
 * with the response in its socket still sees that the time has passed.
 *
 * <p>The broker does not report a hold below {@link PullField#MIN_HELD_MILLIS}, and the request's own way is part of the round trip too.
 * Both come before the read. So that much of each round trip never counts, and a deadline errs late by at most that much.
 *
 * @param wallMillis this host's wall clock at the response's arrival
 * @param transitMillis the round trip, less the time that may have passed before the read
 * @param notBefore a time of the broker group that had passed when it responded; 0 if only the stamps tell
 */
public record ResponseTime(long wallMillis, long transitMillis, long notBefore) {
    /** Keeps a deadline within the range of the monotonic clock. */
    private static final long MAX_MILLIS = Duration.ofDays(36_500).toMillis();

    /** @param sentAt when the request was sent, in monotonic milliseconds */
    public static ResponseTime of(Command response, long sentAt, long notBefore) {
        long transit = transitOf(
                ClientRuntime.monotonicMillis() - sentAt, response.fields().longOr(PullField.HELD_MILLIS, 0));
        return new ResponseTime(Environment.current().currentTimeMillis(), transit, notBefore);
    }

    static long transitOf(long roundTripMillis, long heldMillis) {
        return Math.max(0, roundTripMillis - heldMillis - PullField.MIN_HELD_MILLIS);
    }

    /** Returns the message with its deadline, or unchanged if it has no {@link ExpiryStamp}. */
    public ReceivedMessage withDeadline(ReceivedMessage message) {
        ExpiryStamp stamp = ExpiryStamp.parse(message.property(PropertyName.EXPIRY));
        return stamp == null ? message : message.expiringIn(timeLeft(stamp));
    }

    Duration timeLeft(ExpiryStamp stamp) {
        long earliest = Math.max(stamp.readAt(), notBefore);
        long now = Math.clamp(wallMillis, earliest, earliest + transitMillis);
        return Duration.ofMillis(Math.clamp(stamp.expiresAt() - now, 0, MAX_MILLIS));
    }
}
