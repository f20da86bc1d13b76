package io.triadmq.client.jdbc.internal.outcome;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/**
 * Generates and parses transaction ids. Each producer has one instance. Thread-safe.
 *
 * <p>An id has 50 characters:
 *
 * <ul>
 *   <li>13 digits for the start time in milliseconds. The time comes first, so that new rows are adjacent in the index
 *       and old rows form a range.
 *   <li>16 hexadecimal digits that identify the producer instance, and 8 for a counter.
 *   <li>13 zeros. Stored ids of release 0.3.0 have a time there.
 * </ul>
 */
public final class TransactionIds {
    private static final int TIME_DIGITS = 13;
    private static final int INSTANCE_DIGITS = 16;
    private static final String NO_HEARTBEAT = prefixAt(0);
    private static final Pattern FORMAT = Pattern.compile("[0-9]{13}[0-9A-F]{24}[0-9]{13}");
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private final String instance = HEX.toHexDigits(new SecureRandom().nextLong());
    private final AtomicInteger counter = new AtomicInteger();

    public String next() {
        return prefixAt(System.currentTimeMillis())
                + instance
                + HEX.toHexDigits(counter.incrementAndGet())
                + NO_HEARTBEAT;
    }

    /** Whether this instance has generated the id. */
    public boolean isOwnId(String id) {
        return instanceOf(id).equals(instance);
    }

    private static String instanceOf(String id) {
        return id.substring(TIME_DIGITS, TIME_DIGITS + INSTANCE_DIGITS);
    }

    /** Returns the key of a transaction's fence row: the id without its zeros. No other id sorts between the two. */
    static String fenceOf(String id) {
        return id.substring(0, id.length() - TIME_DIGITS);
    }

    /** Returns the key of a continuation row, which sorts between the transaction's fence row and its id. */
    public static String continuationOf(String id, int index) {
        return fenceOf(id) + "+" + index;
    }

    /** Returns the prefix of the ids of this time. The ids of all earlier transactions sort before it. */
    static String prefixAt(long millis) {
        String digits = Long.toString(Math.max(0, millis));
        return "0".repeat(TIME_DIGITS - digits.length()) + digits;
    }

    public static boolean isValid(String id) {
        return FORMAT.matcher(id).matches();
    }

    /** Returns the transaction's start time, by the sender's clock. */
    public static long millisOf(String id) {
        return Long.parseLong(id, 0, TIME_DIGITS, 10);
    }
}
