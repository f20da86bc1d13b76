package io.triadmq.protocol.internal;

import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.PropertyName;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The value of {@link PropertyName#EXPIRY}, which a broker adds to each message with a time to live when it reads the message. Both
 * times are milliseconds since 1970 by the broker group's clock, so a client can tell the remaining time without trusting its own.
 *
 * @param expiresAt the first moment at which the message is expired
 * @param readAt when the broker read the message; 0 if the node did not know the time
 */
public record ExpiryStamp(long expiresAt, long readAt) {
    private static final Pattern FORMAT = Pattern.compile("([0-9]{1,18})/([0-9]{1,18})");

    /** Returns null for a missing or malformed value. */
    public static @Nullable ExpiryStamp parse(@Nullable String text) {
        Matcher parts = text == null ? null : FORMAT.matcher(text);
        return parts == null || !parts.matches()
                ? null
                : new ExpiryStamp(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)));
    }

    /**
     * Whether a delivered record may have a stamp. A broker appends the stamp to the properties, which end the record, so this reads
     * 2 or 3 bytes of most other records.
     *
     * @param end the index after the record's last byte
     */
    public static boolean mayEndWithStamp(byte[] data, int end) {
        int at = data[end - 1] == MessageProperties.PAIR_SEPARATOR ? end - 2 : end - 1;
        while (at > 0 && data[at] >= '0' && data[at] <= '9') {
            at--;
        }
        return data[at] == '/';
    }

    /** Whether the message was expired when the broker read it. Only tools get such a message. */
    public boolean wasExpired() {
        return expiresAt <= readAt;
    }

    public String text() {
        return expiresAt + "/" + readAt;
    }
}
