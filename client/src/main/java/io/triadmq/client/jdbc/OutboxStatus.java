package io.triadmq.client.jdbc;

import io.triadmq.client.jdbc.internal.outbox.OutboxMonitor;
import io.triadmq.client.jdbc.internal.outbox.OutboxSurvey;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Describes the rows that a producer group has in its outbox table. All processes of the producer group see the same rows.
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
