package io.triadmq.ops.console.messages;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.ScheduledMessages;
import io.triadmq.ops.console.web.Formats;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The numbers of scheduled messages in the topics that a user may read. A number says when it is only a lower bound.
 *
 * <p>The counts cover each broker group's first 200,000 timers, or 2 million on the first page of Scheduled and before
 * a deletion. Beyond that, or if a broker group cannot answer, a count is shown as a lower bound or as a question mark.
 */
public final class ScheduledCounts {
    /** The timers that a page examines if the count is only one of its figures. Brokers have no counter, and scan. */
    public static final long QUICK_SCAN = 200_000;

    /** The timers that a page examines if the count is its purpose, or precedes a deletion. */
    public static final long FULL_SCAN = 2_000_000;

    private final Map<String, ScheduledMessages.Count> topics = new TreeMap<>();

    private final Set<String> failures = new TreeSet<>();
    private boolean complete = true;

    private ScheduledCounts() {}

    public static ScheduledCounts ofTopic(Admin admin, String topic, long maxExamined) {
        ScheduledCounts counts = new ScheduledCounts();
        counts.add(admin.scheduled().count(topic, maxExamined));
        return counts;
    }

    /** Counts all topics that the user may read. */
    public static ScheduledCounts ofAll(Admin admin, long maxExamined) {
        ScheduledCounts counts = new ScheduledCounts();
        counts.add(admin.scheduled().count(null, maxExamined));
        return counts;
    }

    private void add(ScheduledMessages.Counts scan) {
        topics.putAll(scan.topics());
        scan.failures().values().forEach(failure -> failures.add(String.valueOf(failure.getMessage())));
        complete &= scan.complete();
    }

    /** The exact number, a lower bound such as {@code ≥ 40}, or {@code ?}. */
    public String text(String topic) {
        ScheduledMessages.Count count = topics.get(topic);
        if (count == null) {
            return complete ? "0" : "?";
        }
        return (complete ? "" : "≥ ") + Formats.text(count.messages());
    }

    public boolean foundIn(String topic) {
        return topics.containsKey(topic);
    }

    /** The topics in which the scan has found messages. */
    Map<String, ScheduledMessages.Count> topics() {
        return topics;
    }

    boolean complete() {
        return complete;
    }

    Set<String> failures() {
        return failures;
    }
}
