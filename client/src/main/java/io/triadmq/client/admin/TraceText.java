package io.triadmq.client.admin;

import io.triadmq.client.ReceivedMessage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Parses trace messages (protocol/PROTOCOL.md#trace-records) into the steps of one message. U+0001 separates the
 * fields, and U+0002 ends a record.
 */
final class TraceText {
    private static final String SENT = "Pub";
    private static final String BEFORE_CONSUMING = "SubBefore";
    private static final String AFTER_CONSUMING = "SubAfter";

    /** The SubBefore records, by request id and message id. */
    private final Map<String, String[]> begun = new HashMap<>();

    private final String messageId;
    private final List<TraceStep> steps = new ArrayList<>();

    /** @param messageId the message of which the steps are wanted */
    TraceText(String messageId) {
        this.messageId = messageId;
    }

    void add(ReceivedMessage trace) {
        String client = trace.bornHost().getAddress().getHostAddress();
        for (String record : new String(trace.body(), StandardCharsets.UTF_8).split("\u0002")) {
            String[] fields = record.split("\u0001", -1);
            switch (fields[0]) {
                case SENT -> sent(fields, client);
                case BEFORE_CONSUMING -> begun(fields);
                case AFTER_CONSUMING -> consumed(fields, client);
                default -> {
                    // Skip the ends of transactions, and record types of newer clients.
                }
            }
        }
    }

    /** Pub, time, region, group, topic, message id, tags, keys, store host, size, cost, type, position id, success. */
    private void sent(String[] fields, String client) {
        if (fields.length >= 14 && fields[5].equals(messageId)) {
            steps.add(new TraceStep(
                    "sent", fields[3], client, number(fields[1]), number(fields[10]), fields[13].equals("true")));
        }
    }

    /** SubBefore, time, region, group, request id, message id, retries, keys. */
    private void begun(String[] fields) {
        if (fields.length >= 6) {
            begun.put(fields[4] + fields[5], fields);
        }
    }

    /** SubAfter, request id, message id, cost, success, keys, code [, time, group]. */
    private void consumed(String[] fields, String client) {
        if (fields.length >= 5 && fields[2].equals(messageId)) {
            String[] before = begun.get(fields[1] + fields[2]);
            String group = before != null ? before[3] : fields.length >= 9 ? fields[8] : "";
            long time = before != null ? number(before[1]) : fields.length >= 8 ? number(fields[7]) : 0;
            steps.add(new TraceStep("consumed", group, client, time, number(fields[3]), fields[4].equals("true")));
        }
    }

    private static long number(String text) {
        return text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
    }

    /** In the order of their times. */
    List<TraceStep> steps() {
        steps.sort(Comparator.comparingLong(TraceStep::timeMillis));
        return steps;
    }
}
