package io.triadmq.broker.service.messaging.zone;

/**
 * The offsets of one read of a queue, or of several consecutive ones.
 *
 * @param from the first offset that was looked at
 * @param first the first delivered offset; {@code next} if no message was delivered
 * @param afterLast the offset after the last delivered message; {@code next} if no message was delivered
 * @param next the offset of the next pull
 * @param filtered the messages that the filter has left out
 * @param takesAll whether the pull had no filter
 * @param expiryMillis the read has left out each message that was expired at this time; 0 if it has left out none
 */
public record ReadSpan(
        long from,
        long first,
        long afterLast,
        long next,
        long messages,
        long bytes,
        long filtered,
        boolean takesAll,
        long expiryMillis) {
    /** A pull that has found nothing new. */
    public static ReadSpan empty(long offset, boolean takesAll) {
        return new ReadSpan(offset, offset, offset, offset, 0, 0, 0, takesAll, 0);
    }

    boolean isEmpty() {
        return next <= from;
    }

    boolean hasPassedExpired() {
        return expiryMillis != 0;
    }

    /** The sum has no {@link #expiryMillis}, because that time holds for one read only. */
    ReadSpan plus(ReadSpan later) {
        boolean endsWithoutMessages = later.messages == 0 && messages > 0;
        return new ReadSpan(
                from,
                messages > 0 ? first : later.first,
                endsWithoutMessages ? afterLast : later.afterLast,
                later.next,
                messages + later.messages,
                bytes + later.bytes,
                filtered + later.filtered,
                takesAll,
                0);
    }
}
