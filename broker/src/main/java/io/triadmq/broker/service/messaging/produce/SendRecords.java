package io.triadmq.broker.service.messaging.produce;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.model.NameChange;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.protocol.message.BatchBody;
import io.triadmq.protocol.message.BodyCompression;
import io.triadmq.protocol.message.HostAddress;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.MessageRecordBuilder;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SysFlag;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.message.TagExpression;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Validates the messages of a send and builds their log records. The remaining fields, such as the queue offset, are
 * set when the committed entry is applied. Thread-safe.
 */
public final class SendRecords {
    private static final String REGION = PropertyName.MSG_REGION
            + MessageProperties.NAME_SEPARATOR
            + "DefaultRegion"
            + MessageProperties.PAIR_SEPARATOR;
    private static final byte[] NOTHING = {};

    /** Limits the total length of the message ids in the response header of a batch, in characters. */
    private static final int MAX_IDS_LENGTH = 1_000_000;

    private final HostAddress storeHost;
    private final int maxBodyBytes;
    private final HalfSends halves;
    private final DelayedSends delays;
    private final ExpiringSends expiry;

    /** The encoded properties that the broker adds to every message. */
    private final byte[] always;

    /** The encoded properties that the broker adds to a request message, which expects a reply. */
    private final byte[] ofRequests;

    /** What all messages of a send have in common. */
    record Envelope(SendHeader header, TopicSettings topic, int queueId, HostAddress bornHost) {}

    /** @param storeHost this node's address for clients */
    public SendRecords(
            BrokerConfig config, HostAddress storeHost, DelayedSends delays, HalfSends halves, ExpiringSends expiry) {
        byte[] clusterProperty = MessageProperties.append(
                        "", PropertyName.CLUSTER, config.identity().cluster())
                .getBytes(StandardCharsets.UTF_8);
        this.maxBodyBytes = config.sends().maxMessageBytes();
        this.halves = halves;
        this.delays = delays;
        this.expiry = expiry;
        this.storeHost = storeHost;
        this.always = config.topics().traced() ? REGION.getBytes(StandardCharsets.UTF_8) : NOTHING;
        this.ofRequests = Arrays.copyOf(always, always.length + clusterProperty.length);
        System.arraycopy(clusterProperty, 0, ofRequests, always.length, clusterProperty.length);
    }

    /** Extracts the properties of one message of a send. */
    SendProperties propertiesOf(SendHeader header, String text) {
        return delays.withStartTime(header, new SendProperties(text));
    }

    /** See {@link ExpiringSends#isSupported}. */
    boolean takesTimeToLive() {
        return expiry.isSupported();
    }

    void checkSize(byte[] body) {
        if (body.length > maxBodyBytes) {
            throw new RefusedException(
                    Cause.ILLEGAL_MESSAGE,
                    "message body of " + body.length + " bytes, at most " + maxBodyBytes + " (maxMessageSize)");
        }
    }

    /** Builds the proposal of a send. Apply hides a half message or a delayed message from consumers until its time comes. */
    SendRequest build(Envelope envelope, byte[] body, SendProperties properties) {
        QueueId queue = new QueueId(envelope.topic.id(), envelope.queueId);
        SendHeader header = envelope.header;
        NameChange named = header.kind() == SendHeader.Kind.NAMED ? delays.nameOf(header, properties) : null;
        if (header.batch()) {
            return batch(envelope, queue, body, properties);
        }
        SendRequest.Half half =
                header.managed() ? halves.ofManaged(header, queue, List.of(properties)) : halves.of(header, properties);
        SendRequest.Later later;
        if (named != null) {
            half = halves.orderedByName(queue, named.name(), half);
            later = delays.ofNamed(envelope.topic.name(), properties, named);
        } else {
            // TriadMQ's client sends a delayed half message as DELAYED_HALF, which gives it no order key.
            later = header.kind() == SendHeader.Kind.HALVES ? null : delays.of(envelope.topic.name(), properties);
        }
        String text = DelayedSends.text(envelope.topic.name(), properties, later);
        text = half == null ? text : HalfSends.text(text, properties, half);
        // Consumers see a delayed half message only after its commit, through a timer or a copy that knows no
        // transaction.
        int transaction = half != null && later != null ? SysFlag.TRANSACTION_COMMIT : SysFlag.TRANSACTION_NONE;
        List<SendRequest.Message> one = List.of(single(envelope, body, properties, text, transaction, later));
        boolean keyOrder = half == null && later == null && halves.keepsKeyOrder(header, queue, List.of(properties));
        return new SendRequest(queue, one, header.stamp(), half, later, keyOrder);
    }

    /** See {@link DelayedSends#recallHandle}. */
    @Nullable
    LongFunction<String> recallHandle(String topic, SendRequest built, @Nullable String uniqueKey) {
        return built.half() == null ? delays.recallHandle(topic, built.later(), uniqueKey) : null;
    }

    /** @param text of the properties, as it is to be stored */
    private SendRequest.Message single(
            Envelope envelope,
            byte[] body,
            SendProperties properties,
            String text,
            int transaction,
            SendRequest.@Nullable Later later) {
        int sysFlag = envelope.header.sysFlag();
        if (SysFlag.isCompressed(sysFlag) && !BodyCompression.beginsRight(body, sysFlag)) {
            // A stock consumer that cannot decompress a message skips the rest of that pull response.
            throw new RefusedException(
                    Cause.ILLEGAL_MESSAGE,
                    "the body is not compressed as sysFlag 0x" + Integer.toHexString(sysFlag) + " says");
        }
        MessageRecordBuilder record = begin(envelope, topicOf(envelope), transaction)
                .flag(envelope.header.flag())
                .body(body);
        return message(envelope, record, properties, text, later);
    }

    /**
     * The messages of a batch, in its order.
     *
     * @param ofHeader the properties in the request's header. Each message gets the user properties among them.
     */
    private SendRequest batch(Envelope envelope, QueueId queue, byte[] body, SendProperties ofHeader) {
        if (SystemTopic.isRetry(envelope.topic.name())) {
            throw new RefusedException(Cause.ILLEGAL_MESSAGE, "batch request does not support retry group");
        }
        if (SysFlag.isCompressed(envelope.header.sysFlag()) && !areAllCompressed(body, envelope.header.sysFlag())) {
            throw new RefusedException(
                    Cause.ILLEGAL_MESSAGE,
                    "sysFlag says that every message of the batch is compressed; a batch cannot be compressed as a whole");
        }
        refuseDelay(ofHeader);
        List<BatchBody.Inner> inners = BatchBody.decode(body);
        int most = MAX_IDS_LENGTH / (2 * (storeHost.size() + Long.BYTES) + 1);
        if (inners.size() > most) {
            throw new RefusedException(
                    Cause.ILLEGAL_MESSAGE, "a batch of " + inners.size() + " messages, at most " + most);
        }
        List<SendRequest.Message> messages = new ArrayList<>(inners.size());
        byte[] topic = topicOf(envelope);
        List<SendProperties> all = new ArrayList<>(inners.size());
        Map<String, String> shared = sharedProperties(ofHeader, inners.size());
        for (BatchBody.Inner inner : inners) {
            String own =
                    new String(inner.data(), inner.propertiesAt(), inner.propertiesLength(), StandardCharsets.UTF_8);
            all.add(propertiesOf(envelope.header, shared.isEmpty() ? own : withShared(own, shared)));
        }
        SendRequest.Half half = envelope.header.managed() ? halves.ofManaged(envelope.header, queue, all) : null;
        for (int i = 0; i < inners.size(); i++) {
            BatchBody.Inner inner = inners.get(i);
            SendProperties properties = all.get(i);
            if (half == null && HalfSends.isMarked(envelope.header, properties)) {
                throw new RefusedException(Cause.ILLEGAL_MESSAGE, "messages of a batch cannot be transactional");
            }
            refuseDelay(properties);
            MessageRecordBuilder record = begin(envelope, topic, SysFlag.TRANSACTION_NONE)
                    .flag(inner.flag())
                    .body(inner.data(), inner.bodyAt(), inner.bodyLength());
            String text = half == null ? properties.text : HalfSends.text(properties.text, properties, half);
            messages.add(message(envelope, record, properties, text, null));
        }
        boolean keyOrder = halves.keepsKeyOrder(envelope.header, queue, all);
        return new SendRequest(queue, messages, envelope.header.stamp(), half, null, keyOrder);
    }

    /** The user properties of a batch itself, as a {@code SendMessageHook} of RocketMQ's client adds them. */
    private Map<String, String> sharedProperties(SendProperties ofHeader, int messages) {
        if (ofHeader.text.isEmpty()) {
            return Map.of();
        }
        Map<String, String> shared = MessageProperties.parse(ofHeader.text);
        shared.keySet().removeIf(PropertyName.RESERVED::contains);
        long bytes = (long) messages * MessageProperties.format(shared).getBytes(StandardCharsets.UTF_8).length;
        if (bytes > maxBodyBytes) {
            throw new RefusedException(
                    Cause.ILLEGAL_MESSAGE,
                    "the properties of the batch take " + bytes + " bytes in its " + messages + " messages, at most "
                            + maxBodyBytes + " (maxMessageSize)");
        }
        return shared;
    }

    /** The batch's value wins, as a hook's value does in a single message. */
    private static String withShared(String own, Map<String, String> shared) {
        Map<String, String> merged = MessageProperties.parse(own);
        merged.putAll(shared);
        return MessageProperties.format(merged);
    }

    private void refuseDelay(SendProperties properties) {
        if (delays.asksForDelay(properties)) {
            throw new RefusedException(Cause.ILLEGAL_MESSAGE, "messages of a batch cannot be delayed");
        }
    }

    /** Each message of a batch gets the sysFlag of the header, so consumers expand each body by itself. */
    private static boolean areAllCompressed(byte[] batch, int sysFlag) {
        return !BodyCompression.beginsRight(batch, sysFlag)
                && BatchBody.decode(batch).stream()
                        .allMatch(inner -> BodyCompression.beginsRight(
                                Arrays.copyOfRange(
                                        batch,
                                        inner.bodyAt(),
                                        inner.bodyAt() + Math.min(Long.BYTES, inner.bodyLength())),
                                sysFlag));
    }

    private static byte[] topicOf(Envelope envelope) {
        return envelope.topic.name().getBytes(StandardCharsets.UTF_8);
    }

    private MessageRecordBuilder begin(Envelope envelope, byte[] topic, int transaction) {
        SendHeader header = envelope.header;
        return new MessageRecordBuilder()
                .topic(topic)
                .queueId(envelope.queueId)
                // A half message is not stored as prepared. The reader sets its transaction state.
                .sysFlag(SysFlag.withTransaction(header.sysFlag(), transaction))
                .bornTimestamp(header.bornTimestamp())
                .bornHost(envelope.bornHost)
                .storeHost(storeHost)
                .reconsumeTimes(header.reconsumeTimes());
    }

    private SendRequest.Message message(
            Envelope envelope,
            MessageRecordBuilder record,
            SendProperties properties,
            String propertiesText,
            SendRequest.@Nullable Later later) {
        String stored = properties.wasDelivered
                ? DeliveryProperties.removed(propertiesText, envelope.topic.name())
                : propertiesText;
        if (properties.waited != null) {
            stored = MessageProperties.remove(stored, PropertyName.WAITED_MILLIS);
        }
        byte[] text = stored.getBytes(StandardCharsets.UTF_8);
        byte[] more = properties.replyTo == null ? always : ofRequests;
        int separator = more.length == 0 ? 0 : 1;
        if (text.length + separator + more.length > MessageRecord.MAX_PROPERTIES_BYTES) {
            throw new RefusedException(
                    Cause.ILLEGAL_MESSAGE,
                    "message properties of " + text.length + " bytes, at most " + MessageRecord.MAX_PROPERTIES_BYTES);
        }
        record.properties(text);
        record.moreProperties(more);
        return new SendRequest.Message(
                record, TagExpression.hash(properties.tag), expiry.timeToLive(envelope.topic, properties, later));
    }
}
