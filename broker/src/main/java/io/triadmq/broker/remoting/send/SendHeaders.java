package io.triadmq.broker.remoting.send;

import io.triadmq.broker.service.catalog.layout.QueueChoice;
import io.triadmq.broker.service.messaging.produce.SendHeader;
import io.triadmq.broker.store.model.ProducerStamp;
import io.triadmq.protocol.command.BadRequestException;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.HeaderFields;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.layout.QueueLayout;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.PropertyName;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the header of a send. SEND_MESSAGE and SEND_REPLY_MESSAGE use long field names, and the other codes use
 * single letters. The C++ client marks a batch only by the header field, not by the request code.
 *
 * <p>TriadMQ's client adds a "stamp" (producer id, epoch and sequence number) for deduplication, and the "layout", the
 * list of queues over which it has hashed the sharding key.
 *
 * <p>The C++ client's batch field is {@code batch} or {@code m}, and both {@code true} and {@code 1} count. That client
 * also sends numbers without quotes and enums as numbers, which the broker accepts. Apache's Python and Node remoting
 * clients wrap it. A batch that is delayed, transactional or compressed as a whole is refused with
 * {@code MESSAGE_ILLEGAL}.
 */
final class SendHeaders {
    private SendHeaders() {}

    static SendHeader decode(Command request) {
        return decode(request, QueueLayout::parse);
    }

    /** @param layouts parses a layout as {@link QueueLayout#parse} does */
    static SendHeader decode(Command request, Function<String, QueueLayout> layouts) {
        HeaderFields fields = request.fields();
        boolean longNames =
                request.code() == RequestCode.SEND_MESSAGE || request.code() == RequestCode.SEND_REPLY_MESSAGE;
        String properties = fields.get(longNames ? "properties" : "i");
        return new SendHeader(
                fields.required(longNames ? "producerGroup" : "a"),
                fields.required(longNames ? "topic" : "b"),
                fields.required(longNames ? "defaultTopic" : "c"),
                fields.requiredInt(longNames ? "defaultTopicQueueNums" : "d"),
                fields.requiredInt(longNames ? "queueId" : "e"),
                fields.requiredInt(longNames ? "sysFlag" : "f"),
                fields.requiredLong(longNames ? "bornTimestamp" : "g"),
                fields.requiredInt(longNames ? "flag" : "h"),
                properties == null ? "" : properties,
                fields.intOr(longNames ? "reconsumeTimes" : "j", 0),
                fields.intOr(longNames ? "maxReconsumeTimes" : "l", -1),
                request.code() == RequestCode.SEND_BATCH_MESSAGE || fields.booleanOr(longNames ? "batch" : "m", false),
                stamp(fields),
                kind(request),
                request.code() == TriadCode.SEND_NAMED_MESSAGE
                        ? choiceOfNamed(fields, properties, layouts)
                        : choice(fields, layouts));
    }

    private static SendHeader.Kind kind(Command request) {
        return switch (request.code()) {
            case TriadCode.SEND_HALF_MESSAGES -> SendHeader.Kind.HALVES;
            case TriadCode.SEND_DELAYED_HALF_MESSAGE -> SendHeader.Kind.DELAYED_HALF;
            case TriadCode.SEND_NAMED_MESSAGE -> SendHeader.Kind.NAMED;
            default ->
                request.fields().booleanOr(SendField.KEY_ORDER, false)
                        ? SendHeader.Kind.KEY_ORDER
                        : SendHeader.Kind.STOCK;
        };
    }

    private static @Nullable ProducerStamp stamp(HeaderFields fields) {
        if (fields.get(SendField.PRODUCER_ID) == null) {
            return null;
        }
        long producerId = fields.requiredLong(SendField.PRODUCER_ID);
        int epoch = fields.requiredInt(SendField.PRODUCER_EPOCH);
        long sequence = fields.requiredLong(SendField.SEQUENCE);
        if (producerId == 0 || epoch < 0 || sequence < 0) {
            throw new BadRequestException(
                    "the producer id must not be 0, and the epoch and sequence must not be negative; got pid="
                            + producerId + " pep=" + epoch + " psq=" + sequence);
        }
        return new ProducerStamp(producerId, epoch, sequence);
    }

    private static QueueChoice choiceOfNamed(
            HeaderFields fields, @Nullable String properties, Function<String, QueueLayout> layouts) {
        String name = MessageProperties.get(properties, PropertyName.MESSAGE_NAME);
        return name != null && Boolean.parseBoolean(MessageProperties.get(properties, PropertyName.CANCELS_MOVED_NAME))
                ? new QueueChoice.MovedName(name)
                : choice(fields, layouts);
    }

    private static QueueChoice choice(HeaderFields fields, Function<String, QueueLayout> layouts) {
        String text = fields.get(SendField.LAYOUT);
        if (text == null || text.equals(SendField.ANY_LAYOUT)) {
            return text == null ? QueueChoice.Plain.UNSTATED : QueueChoice.Plain.ANY;
        }
        QueueLayout used = layouts.apply(text);
        String route = fields.get(SendField.ROUTE_LAYOUT);
        return new QueueChoice.FromLayout(used, route == null ? used : QueueLayout.parse(route));
    }
}
