package io.triadmq.client.jdbc;

import io.triadmq.client.jdbc.internal.outbox.OutboxMonitor;
import io.triadmq.client.jdbc.internal.outbox.OutboxSurvey;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Describes the rows that a producer group has in its outbox table. All processes of the producer group see the same rows.
 *
 * <p>With 10,000 rows or more, the age is that of the oldest among the first 10,000 ready rows, held rows, and rows of
 * the whole table. It is exact unless another producer group has 10,000 older rows. The counts are unknown when a
 * measurement fails or is 30 s overdue. No round of the relay waits for a measurement.
 *
 * <p>Every producer that uses the same tables reports the rows of a producer group without a relay. It does so once
 * their producer group's relays have written no heartbeat for 20 s, or have left its first ready row for that long. It
 * checks the first 100 producer groups that have rows. A producer in the default mode needs SELECT on the table, and
 * measures every 10 s. An instance in outbox mode also reports instances in the default mode as its error.
 *
 * @param rows the number of committed messages that the brokers have not stored yet, up to {@link #MAX_COUNT}; or {@link #UNKNOWN}
 * @param heldRows how many of those rows have failed, or wait for a failed row of their key; with the same cap, or unknown too
 * @param oldestAge the time since the oldest row was inserted; zero without rows. It includes the rows of other producer groups
 *     that have no live relay. While the rows are unknown, it keeps growing from the last measurement.
 * @param error why rows are not sent, or may be overtaken; null if no problem is known
 */
public record OutboxStatus(
        long rows,
        long heldRows,
        Duration oldestAge,
        @Nullable String error) {
    /** A producer stops counting at this number of rows, so that a large table costs no more than a small one. */
    public static final long MAX_COUNT = OutboxSurvey.MAX_COUNT;

    /** The value of both counts while the producer cannot measure the table. The error then gives the cause. */
    public static final long UNKNOWN = OutboxMonitor.UNKNOWN;

    /** Whether the counts come from a current measurement. */
    public boolean isKnown() {
        return rows != UNKNOWN;
    }

    /** Whether the table may have more rows than {@link #rows} says. */
    public boolean isCapped() {
        return rows >= MAX_COUNT;
    }

    /** Returns the total of two tables, with the greater age and one of the errors. The counts are unknown if either table's are. */
    public OutboxStatus plus(OutboxStatus other) {
        boolean known = isKnown() && other.isKnown();
        return new OutboxStatus(
                known ? rows + other.rows : UNKNOWN,
                known ? heldRows + other.heldRows : UNKNOWN,
                oldestAge.compareTo(other.oldestAge) >= 0 ? oldestAge : other.oldestAge,
                error != null ? error : other.error);
    }
}
