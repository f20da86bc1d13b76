package io.triadmq.broker.metrics;

import io.triadmq.broker.service.messaging.filter.PropertyFilters;
import io.triadmq.metrics.Metric;
import io.triadmq.metrics.Metric.Area;
import io.triadmq.metrics.Readings;

/** Publishes the values that SQL92 filters could not compare. */
public final class FilterReadings {
    private static final Metric NON_NUMBERS = Metric.counter(
            Area.CONSUMERS,
            "triad_filter_non_numbers_total",
            "Times that an SQL92 filter excluded a message because it needed a number, and the property's value was none.");

    private FilterReadings() {}

    public static void read(PropertyFilters filters, Readings readings) {
        readings.set(NON_NUMBERS, filters.nonNumbers());
    }
}
