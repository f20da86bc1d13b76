package io.triadmq.metrics;

import java.util.List;

/**
 * Declares one metric. Keep it in a {@code static final} field of the class that reads its value into {@link Readings}.
 * The tables of {@code docs/reference/metrics.md} are generated from all such fields. A released name, type or label
 * never changes.
 *
 * <p>To add a metric, declare it, and set its value in a method {@code readMetrics(Readings)}, which the metrics port
 * calls on its own threads. With labels, call {@code readings.family(METRIC).add(value, labelValues)}, and pass names
 * that clients choose through a {@code BoundedLabel}. Register the method where the wiring builds the class; the
 * classes in {@code broker.metrics} are registered already. Then generate the reference pages, as {@code
 * CONTRIBUTING.md} shows.
 *
 * @param name follows Prometheus: a counter ends in {@code _total}, and a metric with a unit ends in it ({@code
 *     _seconds}, {@code _bytes}, {@code _ratio})
 * @param help a sentence for the {@code HELP} line and the manual
 */
public record Metric(Area area, Type type, String name, String help, List<String> labels) {
    static final String COUNTER_SUFFIX = "_total";

    /** The table of the manual that lists a metric. */
    public enum Area {
        PRODUCERS,
        CONSUMERS,
        NODE,
        ARCHIVE,
        NAME_SERVER,
        PROCESS,
        BUDGETS,
        TLS,
        GRPC,
        OUTBOX,
        /** A copy of another metric under RocketMQ's name. */
        ROCKETMQ
    }

    public enum Type {
        COUNTER,
        GAUGE,
        HISTOGRAM
    }

    public Metric {
        if (type == Type.COUNTER && !name.endsWith(COUNTER_SUFFIX)) {
            throw new IllegalArgumentException("counter " + name + " does not end in " + COUNTER_SUFFIX);
        }
        labels = List.copyOf(labels);
    }

    /** A number that only grows while the process lives. */
    public static Metric counter(Area area, String name, String help, String... labels) {
        return new Metric(area, Type.COUNTER, name, help, List.of(labels));
    }

    /** A number that goes up and down. */
    public static Metric gauge(Area area, String name, String help, String... labels) {
        return new Metric(area, Type.GAUGE, name, help, List.of(labels));
    }

    /** A distribution of observations over buckets. */
    public static Metric histogram(Area area, String name, String help) {
        return new Metric(area, Type.HISTOGRAM, name, help, List.of());
    }
}
