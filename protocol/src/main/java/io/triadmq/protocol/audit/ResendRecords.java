package io.triadmq.protocol.audit;

import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.OffsetRuns;
import io.triadmq.protocol.deadletter.ResendBatch;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SystemTopic;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Writes and reads the audit record of a resend. Several dead letters in one request share a record, so that a large resend does not
 * push the other records out. No record has a message's body or properties.
 */
public final class ResendRecords {
    /** A larger request is recorded only by its offsets. */
    private static final int MAX_IDS = 50;

    /** Keeps a value below the length at which a record cuts it. */
    private static final int RUNS_PER_VALUE = 20;

    private static final String OFFSETS = "offsets.";
    private static final String FIRST_POSITION = "firstPosition";
    private static final String LAST_POSITION = "lastPosition";

    private ResendRecords() {}

    /** The consumer group, and the ids of the messages. */
    public static List<String> objectsOf(Command send) {
        List<String> properties = ResendBatch.isIn(send)
                ? ResendBatch.decode(send).stream()
                        .map(ResendBatch.Letter::properties)
                        .toList()
                : List.of(send.fields().required("properties"));
        return Stream.concat(
                        Stream.of("Group:" + send.fields().required("topic").replace(SystemTopic.RETRY_PREFIX, "")),
                        properties.stream()
                                .limit(properties.size() > MAX_IDS ? 0 : MAX_IDS)
                                .map(each -> "Message:" + MessageProperties.get(each, PropertyName.UNIQ_KEY)))
                .toList();
    }

    public static Map<String, String> parametersOf(Command send) {
        Map<String, String> values = new LinkedHashMap<>();
        values.put(AuditCode.DEAD_LETTER, send.fields().required(AuditCode.DEAD_LETTER));
        if (!ResendBatch.isIn(send)) {
            return values;
        }
        List<ResendBatch.Letter> letters = ResendBatch.decode(send);
        LongSummaryStatistics positions =
                letters.stream().mapToLong(ResendBatch.Letter::position).summaryStatistics();
        values.put(FIRST_POSITION, Long.toString(positions.getMin()));
        values.put(LAST_POSITION, Long.toString(positions.getMax()));
        String runs = OffsetRuns.format(
                letters.stream().mapToLong(ResendBatch.Letter::offset).toArray());
        List<List<String>> parts = Stream.of(runs.split(",", -1))
                .gather(Gatherers.windowFixed(RUNS_PER_VALUE))
                .toList();
        for (int i = 0; i < parts.size(); i++) {
            values.put(OFFSETS + i, String.join(",", parts.get(i)));
        }
        return values;
    }

    /** Whether the recorded request had several dead letters. */
    public static boolean isBatch(AuditRecord record) {
        return record.request().containsKey(FIRST_POSITION);
    }

    /**
     * Whether the recorded request had this dead letter. Offsets restart after a purge, so the id or the log position must match too.
     *
     * @param queue as {@code broker group:queue}
     */
    public static boolean names(AuditRecord record, String queue, long offset, long position, String id) {
        Map<String, String> values = record.request();
        String first = values.get(FIRST_POSITION);
        String last = values.get(LAST_POSITION);
        if (first == null || last == null) {
            return (queue + ":" + offset).equals(values.get(AuditCode.DEAD_LETTER))
                    && record.objects().contains("Message:" + id);
        }
        return queue.equals(values.get(AuditCode.DEAD_LETTER))
                && Long.parseLong(first) <= position
                && position <= Long.parseLong(last)
                && values.entrySet().stream()
                        .filter(each -> each.getKey().startsWith(OFFSETS))
                        .flatMapToLong(
                                each -> Arrays.stream(OffsetRuns.parse(each.getValue(), ResendBatch.MAX_LETTERS)))
                        .anyMatch(each -> each == offset);
    }
}
