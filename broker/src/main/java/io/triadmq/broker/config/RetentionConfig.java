package io.triadmq.broker.config;

import java.time.Duration;
import java.util.Set;

/**
 * The settings for deleting old log segments, and the disk usage thresholds. Each ratio is the used share of the file
 * system.
 *
 * @param keep the age at which a segment expires
 * @param hours the hours of the day (0 to 23) in which expired segments are deleted
 * @param startCleaning above this ratio, expired segments are deleted at any hour
 * @param cleanForcibly above this ratio, the oldest segments are deleted before they expire. It is capped at the ratio
 *     at which writes resume; otherwise sends could stay refused until segments expire
 * @param protectUnread keeps unfinished work, such as a consumer group's backlog, whatever its age and the disk usage
 * @param stopWrites above this ratio, the node refuses sends and hands leadership over
 * @param deleteEarly if false, no segment is deleted before it expires, however full the disk is
 */
public record RetentionConfig(
        Duration keep,
        Set<Integer> hours,
        double startCleaning,
        double cleanForcibly,
        boolean protectUnread,
        double stopWrites,
        boolean deleteEarly) {
    /** Name of the setting. */
    public static final String PROTECT_UNREAD = "retention.protectUnread";

    /** Hysteresis: writes resume when disk usage is this far below {@code stopWrites}. */
    public static final double RESUME_MARGIN = 0.02;

    public RetentionConfig {
        cleanForcibly = Math.min(cleanForcibly, stopWrites - RESUME_MARGIN);
        hours = Set.copyOf(hours);
    }
}
