package io.triadmq.client.trace;

import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SendResult;
import io.triadmq.client.Tracing.Send;
import io.triadmq.protocol.message.OffsetMessageId;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One trace event in RocketMQ's text format (protocol/PROTOCOL.md#trace-records). U+0001 separates the fields,
 * and U+0002 ends the record. Immutable.
 *
 * @param keys the index keys: the traced message's id and keys
 */
record TraceRecord(String text, Set<String> keys) {
    private static final char FIELD_SEPARATOR = 1;
    private static final char END = 2;

    /** The brokers' default region. */
    private static final String REGION = "DefaultRegion";

    /** Replaces empty keys in the last field, because stock parsers drop an empty last field and then fail. */
    private static final String NO_KEYS = " ";

    private static final int NORMAL = 0;
    private static final int HALF = 1;
    private static final int DELAYED = 3;

    private static final int CONSUMED = 0;
    private static final int FAILED = 4;

    /** @param stored null when the message is not known to be stored */
    static TraceRecord sent(Send send, @Nullable SendResult stored, long atMillis, long costMillis) {
        Message message = send.message();
        String place = stored == null ? "" : stored.offsetMsgId();
        int type = send.half() ? HALF : message.isDelayed() ? DELAYED : NORMAL;
        return of(
                send.msgId(),
                message.keys(),
                "Pub",
                atMillis,
                REGION,
                send.group(),
                message.topic(),
                send.msgId(),
                message.tag(),
                message.keys(),
                place.isEmpty() ? "" : OffsetMessageId.parse(place).host(),
                message.body().length,
                costMillis,
                type,
                place,
                stored != null);
    }

    /** @param callId identifies the listener call; {@link #ended} gets the same id */
    static TraceRecord begun(String group, String callId, ReceivedMessage message, long atMillis) {
        return of(
                message.msgId(),
                message.keys(),
                "SubBefore",
                atMillis,
                REGION,
                group,
                callId,
                message.msgId(),
                message.reconsumeTimes(),
                message.keys() == null ? NO_KEYS : message.keys());
    }

    static TraceRecord ended(
            String group, String callId, ReceivedMessage message, boolean consumed, long atMillis, long costMillis) {
        return of(
                message.msgId(),
                message.keys(),
                "SubAfter",
                callId,
                message.msgId(),
                costMillis,
                consumed,
                message.keys(),
                consumed ? CONSUMED : FAILED,
                atMillis,
                group);
    }

    private static TraceRecord of(String messageId, @Nullable String messageKeys, @Nullable Object... fields) {
        StringBuilder text = new StringBuilder(256);
        for (Object field : fields) {
            if (text.length() > 0) {
                text.append(FIELD_SEPARATOR);
            }
            text.append(field == null ? "" : field);
        }
        Set<String> keys = new HashSet<>();
        keys.add(messageId);
        if (messageKeys != null) {
            for (String key : messageKeys.split(" ", -1)) {
                if (!key.isBlank()) {
                    keys.add(key);
                }
            }
        }
        return new TraceRecord(text.append(END).toString(), keys);
    }
}
