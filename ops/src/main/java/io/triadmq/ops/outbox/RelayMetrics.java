package io.triadmq.ops.outbox;

import io.triadmq.client.jdbc.OutboxStatus;
import io.triadmq.metrics.Metric;
import io.triadmq.metrics.Metric.Area;
import io.triadmq.metrics.Readiness;
import io.triadmq.metrics.Readings;
import java.time.Duration;
import java.util.Objects;

/**
 * Turns a relay's status into metrics and a health check. The names and the label are those that Prometheus gives the client's
 * Micrometer gauges, so one alert covers both kinds of relay.
 */
public final class RelayMetrics {
    /** A row of this age fails the health check and {@code triad outbox status}. No election or restart delays a row so long. */
    static final Duration MAX_AGE = Duration.ofMinutes(1);

    private static final Metric ROWS = Metric.gauge(
            Area.OUTBOX,
            "triadmq_outbox_rows",
            "Committed messages that the brokers have not stored yet. The count stops at 10,000, and is NaN while it is unknown.",
            "group");
    private static final Metric HELD = Metric.gauge(
            Area.OUTBOX,
            "triadmq_outbox_held",
            "Rows that have failed, or wait for a failed row of their key.",
            "group");
    private static final Metric AGE = Metric.gauge(
            Area.OUTBOX,
            "triadmq_outbox_oldest_age_seconds",
            "Time since the oldest row was inserted. It also grows while the relay cannot read the table.",
            "group");

    private RelayMetrics() {}

    public static void read(Readings readings, String group, OutboxStatus status) {
        readings.family(ROWS).add(status.isKnown() ? (double) status.rows() : Double.NaN, group);
        readings.family(HELD).add(status.isKnown() ? (double) status.heldRows() : Double.NaN, group);
        readings.family(AGE).add(status.oldestAge().toMillis() / 1000.0, group);
    }

    public static Readiness readiness(OutboxStatus status) {
        boolean healthy =
                status.isKnown() && status.error() == null && status.oldestAge().compareTo(MAX_AGE) < 0;
        return new Readiness(healthy, describe(status));
    }

    /** One line with the figures and the error. */
    public static String describe(OutboxStatus status) {
        if (!status.isKnown()) {
            return Objects.requireNonNullElse(status.error(), "the relay has not read the table yet");
        }
        return (status.isCapped() ? "at least " : "") + status.rows() + " row(s), " + status.heldRows()
                + " held, oldest " + status.oldestAge().toSeconds() + " s"
                + (status.error() == null ? "" : ": " + status.error());
    }
}
