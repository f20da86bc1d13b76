package io.triadmq.broker.grpc.send;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.SendResultEntry;
import apache.rocketmq.v2.SystemProperties;
import io.triadmq.broker.grpc.base.Call;
import io.triadmq.broker.grpc.base.CallRefusal;
import io.triadmq.broker.grpc.base.Statuses;
import io.triadmq.broker.service.catalog.layout.QueueChoice;
import io.triadmq.broker.service.messaging.produce.ProduceRequest;
import io.triadmq.broker.service.messaging.produce.ProduceResult;
import io.triadmq.broker.service.messaging.produce.ProduceService;
import io.triadmq.broker.service.messaging.produce.SendHeader;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.broker.threads.PullPool;
import io.triadmq.protocol.internal.ShellWords;
import io.triadmq.protocol.message.HostAddress;
import io.triadmq.protocol.message.SysFlag;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Hands the validated messages of a SendMessage call to {@link ProduceService}, on the leader. Several messages become one batch,
 * which is stored or refused as a whole. Thread-safe; never blocks.
 */
public final class SendExecution {
    private final ProduceService produce;
    private final TopicTable topics;
    private final PullPool pool;
    private final String ownGroup;
    private final int maxBodyBytes;

    /** @param pool expands compressed bodies; all other sends stay on the calling thread */
    public SendExecution(ProduceService produce, TopicTable topics, PullPool pool, String ownGroup, int maxBodyBytes) {
        this.produce = produce;
        this.topics = topics;
        this.pool = pool;
        this.ownGroup = ownGroup;
        this.maxBodyBytes = maxBodyBytes;
    }

    int maxBodyBytes() {
        return maxBodyBytes;
    }

    /**
     * The producer group is the topic's name, as in RocketMQ. A send names no template, so it creates no topic.
     *
     * @param queueId below 0: any queue
     * @param compression the compression bits of the sysFlag
     */
    static SendHeader header(List<Message> messages, MessageType type, int queueId, int compression) {
        Message first = messages.get(0);
        SystemProperties fields = first.getSystemProperties();
        String topic = first.getTopic().getName();
        return new SendHeader(
                topic,
                topic,
                "",
                0,
                queueId,
                compression | (type == MessageType.TRANSACTION ? SysFlag.TRANSACTION_PREPARED : 0),
                fields.hasBornTimestamp()
                        ? StoredProperties.millis(fields.getBornTimestamp())
                        : System.currentTimeMillis(),
                0,
                StoredProperties.of(first, type),
                0,
                -1,
                messages.size() > 1,
                null,
                SendHeader.Kind.STOCK,
                type == MessageType.FIFO ? new QueueChoice.ByKey(fields.getMessageGroup()) : QueueChoice.Plain.ANY);
    }

    CompletableFuture<Outcome<SendMessageResponse>> execute(
            Call call, List<Message> messages, MessageType type, int queueId) {
        String name = messages.get(0).getTopic().getName();
        TopicSettings topic = topics.get(name);
        if (topic == null) {
            // A change of the topic's queues may be about to create the topic here. That refusal can be retried.
            Outcome<SendMessageResponse> fenced = produce.layoutRefusal(header(messages, type, queueId, 0));
            if (fenced != null) {
                return CompletableFuture.completedFuture(fenced);
            }
            throw noSuchTopic(name);
        }
        MessageTypes.checkAccepted(type, topic);
        CompletableFuture<Outcome<SendMessageResponse>> answer = new CompletableFuture<>();
        if (!StoredBody.mayExpand(messages)) {
            store(call, messages, type, queueId, answer);
        } else if (!pool.tryExecute(() -> store(call, messages, type, queueId, answer))) {
            answer.complete(Outcome.refused(Cause.OVERLOADED, pool.fullness()));
        }
        return answer;
    }

    private void store(
            Call call,
            List<Message> messages,
            MessageType type,
            int queueId,
            CompletableFuture<Outcome<SendMessageResponse>> answer) {
        try {
            StoredBody body = StoredBody.of(messages, type, maxBodyBytes);
            if (call.isCancelled()) {
                // The producer has gone on. Stored now, the message could follow a later one of its message group.
                throw new CallRefusal(Code.REQUEST_TIMEOUT, "the call ended before the message was stored");
            }
            ProduceRequest request = new ProduceRequest(
                    header(messages, type, queueId, body.sysFlag()),
                    body.bytes(),
                    HostAddress.of(call.remoteAddress()),
                    null,
                    /* oneWay= */ false,
                    call.user(),
                    /* letter= */ null);
            produce.send(
                    request,
                    outcome -> answer.complete(outcome.map(result -> response(messages, type, stored(result)))));
        } catch (RuntimeException e) {
            answer.completeExceptionally(e);
        }
    }

    private static ProduceResult.Stored stored(ProduceResult result) {
        return switch (result) {
            case ProduceResult.Stored stored -> stored;
            case ProduceResult.SequenceGap _, ProduceResult.Fenced _ ->
                throw new IllegalStateException("a gRPC send has no sequence number, but its result is " + result);
        };
    }

    private SendMessageResponse response(List<Message> messages, MessageType type, ProduceResult.Stored stored) {
        SendMessageResponse.Builder response = SendMessageResponse.newBuilder().setStatus(Statuses.OK);
        for (int i = 0; i < messages.size(); i++) {
            SendResultEntry.Builder entry = SendResultEntry.newBuilder()
                    .setStatus(Statuses.OK)
                    .setMessageId(messages.get(i).getSystemProperties().getMessageId())
                    .setOffset(stored.queueOffset() + i);
            if (type == MessageType.TRANSACTION) {
                entry.setTransactionId(new TransactionId(ownGroup, stored.queueOffset()).format());
            }
            if (stored.recallHandle() != null) {
                entry.setRecallHandle(stored.recallHandle());
            }
            response.addEntries(entry);
        }
        return response.build();
    }

    static CallRefusal noSuchTopic(String topic) {
        return new CallRefusal(
                Code.TOPIC_NOT_FOUND,
                "topic " + topic + " does not exist; create it with: triad topic create " + ShellWords.quote(topic));
    }
}
