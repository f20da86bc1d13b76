package io.triadmq.client.produce.internal.send;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.copy.MessageContent;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SysFlag;
import io.triadmq.protocol.message.UniqueKeys;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.ZoneId;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Turns messages of the application into sends: gives ids, encodes properties, checks limits. Thread-safe. */
public final class MessageEncoder {
    /**
     * Divides a send's timeout: the last quarter is reserved for finding out whether unanswered attempts were stored.
     * The producer does so with a fence request, after which the broker refuses those attempts.
     */
    private static final int SETTLING_SHARE = 4;

    /** The upper limit of the reserved time, which has to cover only one request. */
    private static final long MAX_SETTLING_MILLIS = 500;

    private final Clock clock = Environment.current().clock().withZone(ZoneId.systemDefault());
    private final UniqueKeys ids;
    private final int maxMessageBytes;
    private final BodyCompressor compressor;
    private final @Nullable String transactionGroup;

    /**
     * @param transactionGroup the producer group that answers checks, if all messages are half messages; otherwise null
     */
    public MessageEncoder(
            InetAddress address, int maxMessageBytes, BodyCompressor compressor, @Nullable String transactionGroup) {
        this.transactionGroup = transactionGroup;
        this.compressor = compressor;
        this.ids = new UniqueKeys(
                address,
                Environment.current().pid(),
                clock,
                Environment.current().secureRandom());
        this.maxMessageBytes = maxMessageBytes;
    }

    /** A random number that no other producer has. */
    public static long newProducerId() {
        Random random = Environment.current().secureRandom();
        long id = random.nextLong();
        while (id == 0) {
            id = random.nextLong();
        }
        return id;
    }

    /** Returns a new id, unless the added properties have one, as they do for a row of an outbox table. */
    public String messageIdFor(Map<String, String> added) {
        String given = added.get(PropertyName.UNIQ_KEY);
        return given != null ? given : ids.next();
    }

    /**
     * @param id the message's own
     * @param added properties that the message gets besides its own
     * @param now and {@code deadline}: milliseconds of the producer's monotonic clock
     * @throws SendRefusedException when no broker would take the message
     */
    public PendingSend of(
            Message message,
            String id,
            Map<String, String> added,
            MessageQueue queue,
            long now,
            long deadline,
            boolean callerWaits) {
        requireAllowedSize(message.body());
        String properties = properties(message, added, id);
        BodyCompressor.Packed body = compressor.pack(message.body());
        return new PendingSend(
                queue,
                id,
                body.bytes(),
                properties,
                message.flag(),
                body.flags()
                        | SysFlag.UNIQUE_ID
                        | (transactionGroup == null ? SysFlag.TRANSACTION_NONE : halfFlags(added)),
                clock.millis(),
                deadline,
                settleFrom(now, deadline),
                message.isDelayed() || isRequest(added),
                callerWaits);
    }

    /**
     * Encodes the content of a stored message as a new message. The body is sent as it is.
     *
     * @param envelope adds its properties, such as a delivery time
     */
    public PendingSend ofCopy(Message envelope, MessageContent content, MessageQueue queue, long now, long deadline) {
        requireAllowedSize(content.body());
        String id = ids.next();
        MessageContent copy = content.withDefaults(envelope.properties()).withId(id);
        if (!copy.hasStorableProperties()) {
            throw propertiesTooLarge();
        }
        return new PendingSend(
                queue,
                id,
                copy.body(),
                copy.propertiesText(),
                copy.flag(),
                copy.sysFlag(),
                clock.millis(),
                deadline,
                settleFrom(now, deadline),
                /* alone= */ envelope.isDelayed(),
                /* callerWaits= */ false);
    }

    private void requireAllowedSize(byte[] body) {
        if (body.length > maxMessageBytes) {
            throw rejected("the body has " + body.length + " bytes, at most " + maxMessageBytes + " are allowed");
        }
    }

    private static long settleFrom(long now, long deadline) {
        return deadline - Math.min(MAX_SETTLING_MILLIS, (deadline - now) / SETTLING_SHARE);
    }

    /** Only a row of an outbox table has its id before the send. */
    private static int halfFlags(Map<String, String> added) {
        return SysFlag.TRANSACTION_PREPARED | (added.containsKey(PropertyName.UNIQ_KEY) ? SysFlag.FROM_OUTBOX : 0);
    }

    /** A request cannot share a batch, because brokers read its reply address from the request header. */
    private static boolean isRequest(Map<String, String> added) {
        return added.containsKey(PropertyName.REPLY_TO_CLIENT);
    }

    private String properties(Message message, Map<String, String> added, String id) {
        StringBuilder text = new StringBuilder(64 + 32 * message.properties().size());
        message.properties().forEach((name, value) -> append(text, name, value));
        added.forEach((name, value) -> append(text, name, value));
        if (!added.containsKey(PropertyName.UNIQ_KEY)) {
            append(text, PropertyName.UNIQ_KEY, id);
        }
        if (transactionGroup != null) {
            append(text, PropertyName.TRANSACTION_PREPARED, "true");
            append(text, PropertyName.PRODUCER_GROUP, transactionGroup);
        }
        String encoded = text.toString();
        // A char takes at most 3 bytes in UTF-8, so only a long text needs the exact count.
        if (encoded.length() > MessageRecord.MAX_PROPERTIES_BYTES / 3
                && encoded.getBytes(StandardCharsets.UTF_8).length > MessageRecord.MAX_PROPERTIES_BYTES) {
            throw propertiesTooLarge();
        }
        return encoded;
    }

    private static void append(StringBuilder text, String name, String value) {
        text.append(name)
                .append(MessageProperties.NAME_SEPARATOR)
                .append(value)
                .append(MessageProperties.PAIR_SEPARATOR);
    }

    private static SendRefusedException propertiesTooLarge() {
        return rejected("the properties have more than " + MessageRecord.MAX_PROPERTIES_BYTES + " bytes");
    }

    private static SendRefusedException rejected(String why) {
        return new SendRefusedException(SendRefusedException.Reason.REJECTED, SendRefusedException.NO_CODE, why);
    }
}
