package io.triadmq.broker.config;

import io.triadmq.raftlog.CommitLogConfig.FlushMode;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the keys of the log and its retention. */
final class StoreKeys {
    /** Bytes per second of a snapshot transfer. It leaves over half of a 1 Gbit/s link to the leader's clients. */
    private static final long DEFAULT_INSTALL_BYTES = 50L << 20;

    private StoreKeys() {}

    static StoreConfig store(ConfigValues values, StorePaths paths) {
        String bothSpellings =
                values.text("mappedFileSizeCommitLog") != null ? "mappedFileSizeCommitLog" : "mapedFileSizeCommitLog";
        return new StoreConfig(
                paths.log(),
                paths.state(),
                values.clampedNumber(bothSpellings, 1L << 30, 64 * 1024, 1L << 30),
                flushMode(values),
                Duration.ofMillis(values.clamped("flushIntervalCommitLog", 500, 1, 60_000)),
                Duration.ofMillis(values.integer("electionTimeout", 1000, 100, 60_000)),
                values.number("maxInFlightBytes", defaultInFlight(), 64 * 1024, 1L << 30),
                values.clampedNumber("maxHaTransferByteInSecond", DEFAULT_INSTALL_BYTES, 1L << 20, Long.MAX_VALUE),
                RaftTlsConfig.of(values),
                isRaftCompressed(values));
    }

    private static boolean isRaftCompressed(ConfigValues values) {
        String text = values.textOr("raftCompression", "none");
        if (!text.equalsIgnoreCase("none") && !text.equalsIgnoreCase("zstd")) {
            throw values.wrong("raftCompression", text, "none or zstd");
        }
        return text.equalsIgnoreCase("zstd");
    }

    private static long defaultInFlight() {
        return HeapBudget.defaultInFlightBytes(Runtime.getRuntime().maxMemory());
    }

    private static FlushMode flushMode(ConfigValues values) {
        String type = values.textOr("flushDiskType", "SYNC_FLUSH");
        return switch (type.toUpperCase(Locale.ROOT)) {
            case "SYNC_FLUSH" -> FlushMode.SYNC;
            case "ASYNC_FLUSH" -> FlushMode.ASYNC;
            default -> throw values.wrong("flushDiskType", type, "SYNC_FLUSH or ASYNC_FLUSH");
        };
    }

    static RetentionConfig retention(ConfigValues values) {
        Set<Integer> hours = deletionHours(values);
        return new RetentionConfig(
                Duration.ofHours(values.clamped("fileReservedTime", 72, 1, 24 * 3650)),
                hours,
                values.percent("diskMaxUsedSpaceRatio", 0.75, 10, 95),
                diskLimit(values, "diskSpaceCleanForciblyRatio", 0.85, 30, 85),
                values.flag(RetentionConfig.PROTECT_UNREAD, true),
                diskLimit(values, "diskSpaceWarningLevelRatio", 0.90, 35, 90),
                values.flag("cleanFileForciblyEnable", true));
    }

    /** Parses {@code deleteWhen}. Numbers outside 0 to 23 are ignored, as they are in RocketMQ. */
    private static Set<Integer> deletionHours(ConfigValues values) {
        String text = values.textOr("deleteWhen", "04");
        String expected = "hours from 00 to 23, several separated by ';'";
        Set<Integer> hours;
        try {
            hours = Stream.of(text.split("[;,]"))
                    .map(part -> Integer.parseInt(part.trim()))
                    .collect(Collectors.toCollection(TreeSet::new));
        } catch (NumberFormatException e) {
            throw values.wrong("deleteWhen", text, expected);
        }
        if (hours.removeIf(hour -> hour < 0 || hour > 23)) {
            values.ignorePart("deleteWhen", expected);
        }
        return hours;
    }

    /**
     * A limit that RocketMQ also reads as a system property.
     *
     * @param low RocketMQ's lowest value, in percent
     * @param high RocketMQ's highest value, in percent
     */
    private static double diskLimit(ConfigValues values, String key, double otherwise, int low, int high) {
        String name = "rocketmq.broker." + key;
        String value = System.getProperty(name);
        double property = value == null
                ? otherwise
                : ConfigValues.of("-D" + name, Map.of(key, value)).ratio(key, otherwise);
        double limit = values.percent(key, property, low, high);
        if (value != null && limit != property) {
            values.warn(values.name(key) + " is used, not -D" + name + "=" + value + "; remove one of them");
        }
        return limit;
    }
}
