package io.triadmq.ops.export;

import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.ProducerCommand;
import io.triadmq.protocol.command.BadRequestException;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.StoredMessage;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.raftlog.CommittedEntry;
import java.io.IOException;
import java.io.Writer;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import tools.jackson.databind.json.JsonMapper;

/**
 * Writes the messages after the fork as the JSON lines that {@code triad message import} reads, in the {@link QueueOrder}.
 * A first pass finds the {@link SendOutcomes}. A producer's retry is written again, because a duplicate does less harm
 * than a wrong guess at which attempt the broker kept.
 */
public final class MessageExport {
    /** Bounds the memory for one decompressed body. */
    private static final int MAX_BODY_BYTES = 256 << 20;

    /**
     * @param written all lines
     * @param unresolved the lines of half messages whose transactions have no outcome in the old log
     * @param withdrawn left out, because they were rolled back, recalled, cancelled or replaced
     * @param internal left out, because they are retries, dead letters, traces or the broker's own copies
     */
    public record Counts(long written, long unresolved, long withdrawn, long internal) {}

    private final JsonMapper json = JsonMappers.plain();
    private final SendOutcomes outcomes = new SendOutcomes();
    private final String brokerGroup;
    private final QueueOrder order;
    private long written;
    private long unresolved;
    private long withdrawn;
    private long internal;

    private MessageExport(String brokerGroup, Writer out) {
        this.brokerGroup = brokerGroup;
        this.order = new QueueOrder(out);
    }

    /** @param brokerGroup empty if the store does not name it */
    public static Counts write(OldLog log, String brokerGroup, Fork fork, Writer out) throws IOException {
        MessageExport export = new MessageExport(brokerGroup, out);
        log.readAfter(fork.position(), export.outcomes);
        log.readAfter(fork.position(), (entry, header) -> export.read(entry));
        return new Counts(export.written, export.unresolved, export.withdrawn, export.internal);
    }

    private void read(CommittedEntry entry) throws IOException {
        for (GroupCommand command : LoggedSend.read(entry, this::add)) {
            if (command instanceof ProducerCommand.ResolveHalf end) {
                order.resolved(end.position());
            }
        }
    }

    private void add(LoggedSend send) throws IOException {
        StoredMessage message = send.message();
        if (send.isCopy() || isInternal(message)) {
            internal++;
        } else if (outcomes.isWithdrawn(send)) {
            order.sent(send, "", outcomes.resolutionsOf(send));
            withdrawn++;
        } else {
            order.sent(send, json.writeValueAsString(fields(send, message)) + "\n", outcomes.resolutionsOf(send));
            written++;
            unresolved += outcomes.isUnresolved(send) ? 1 : 0;
        }
    }

    private static boolean isInternal(StoredMessage message) {
        String topic = message.topic();
        return SystemTopic.isSystem(topic)
                || SystemTopic.isRetry(topic)
                || SystemTopic.isDeadLetter(topic)
                || message.property(PropertyName.CANCELS_MOVED_NAME) != null;
    }

    private Map<String, Object> fields(LoggedSend send, StoredMessage message) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (outcomes.isUnresolved(send)) {
            fields.put("waiting", "commit");
        }
        fields.put("topic", message.topic());
        if (!brokerGroup.isEmpty()) {
            fields.put("broker", brokerGroup);
        }
        fields.put("queue", send.request().queueNumber());
        fields.put("id", Objects.requireNonNullElse(message.uniqueKey(), ""));
        fields.put("stored", Instant.ofEpochMilli(send.logTime()).toString());
        fields.put("keys", Objects.requireNonNullElse(message.property(PropertyName.KEYS), ""));
        if (send.request().later()) {
            fields.put(
                    "deliverAt",
                    Instant.ofEpochMilli(send.request().dueMillis()).toString());
        }
        Map<String, String> properties = new LinkedHashMap<>(message.properties());
        PropertyName.DELAYS.forEach(properties::remove);
        fields.put("flag", message.flag());
        fields.put("properties", properties);
        try {
            fields.put("bodyBase64", message.body(MAX_BODY_BYTES));
        } catch (BadRequestException undecodable) {
            fields.put("storedBody", message.storedBody());
        }
        return fields;
    }
}
