package io.triadmq.broker.metrics;

import io.triadmq.broker.service.messaging.zone.ZoneFollower;
import io.triadmq.metrics.Metric;
import io.triadmq.metrics.Metric.Area;
import io.triadmq.metrics.Readings;

/** Publishes whether a follower serves the consumers of its zone. */
public final class ZoneReadings {
    private static final Metric ZONE_READS_READY = Metric.gauge(
            Area.CONSUMERS,
            "triad_zone_reads_ready",
            "1 while this follower is current and serves the consumers in its zone. Absent on a leader, and unless a consumer group reads in its zone.");

    private ZoneReadings() {}

    public static void read(ZoneFollower follower, Readings readings) {
        if (follower.reports()) {
            readings.set(ZONE_READS_READY, follower.isCurrent() ? 1 : 0);
        }
    }
}
