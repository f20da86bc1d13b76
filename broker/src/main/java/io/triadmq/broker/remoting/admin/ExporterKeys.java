package io.triadmq.broker.remoting.admin;

import io.triadmq.broker.service.messaging.stats.SendTimes;
import io.triadmq.raftlog.LogStatus;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;

/**
 * The runtime keys about the store that rocketmq-exporter parses. It drops a broker whose answer lacks one of them.
 *
 * <p>The distribution and the percentiles of send times cover the last minute, and the percentiles are interpolated
 * from buckets. {@code putMessageEntireTimeMax} is the slowest send since the start, in ms. {@link RuntimeInfoHandler}
 * adds the other keys.
 */
final class ExporterKeys {
    private static final List<String> BUCKETS = List.of(
            "<=0ms",
            "0~10ms",
            "10~50ms",
            "50~100ms",
            "100~200ms",
            "200~500ms",
            "500ms~1s",
            "1~2s",
            "2~3s",
            "3~4s",
            "4~5s",
            "5~10s",
            "10s~");

    private ExporterKeys() {}

    static void add(SendTimes times, LogStatus log, Map<String, String> table) {
        long[] counts = times.lastMinuteInRocketMqBuckets();
        StringJoiner distribution = new StringJoiner(" ");
        for (int i = 0; i < counts.length; i++) {
            distribution.add("[" + BUCKETS.get(i) + "]:" + Math.min(counts[i], Integer.MAX_VALUE));
        }
        table.put("putMessageDistributeTime", distribution.toString());
        table.put("putLatency99", millis(times.lastMinuteQuantile(0.99)));
        table.put("putLatency999", millis(times.lastMinuteQuantile(0.999)));
        table.put("putMessageEntireTimeMax", Long.toString(Math.round(times.longestSeconds() * 1e3)));
        table.put("remainHowManyDataToFlush", unflushedBytes(log) + " B");
        // Pulls are not timed.
        table.put("getMessageEntireTimeMax", "-1");
        // TriadMQ has none of these three features. The values are RocketMQ's when it does not use them.
        table.put("dispatchMaxBuffer", "0");
        table.put("startAcceptSendRequestTimeStamp", "0");
        table.put("remainTransientStoreBufferNumbs", Integer.toString(Integer.MAX_VALUE));
    }

    private static String millis(double seconds) {
        return String.format(Locale.ROOT, "%.2f", seconds * 1e3);
    }

    /** An estimate: the entries that are not fsynced, times the mean size of an entry. */
    private static long unflushedBytes(LogStatus log) {
        long entries = Math.max(1, log.lastIndex() - log.firstIndex() + 1);
        long unflushed = Math.max(0, Math.min(entries, log.lastIndex() - log.durableIndex()));
        return unflushed * (Math.max(0, log.endPosition() - log.minPosition()) / entries);
    }
}
