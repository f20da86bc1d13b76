package io.triadmq.client.admin;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.copy.MessageContent;
import io.triadmq.client.internal.SendStamps;
import io.triadmq.protocol.audit.AuditCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode.SendField;
import io.triadmq.protocol.deadletter.DeadLetterCode;
import io.triadmq.protocol.deadletter.ResendBatch;
import io.triadmq.protocol.message.SystemTopic;
import java.util.List;

/**
 * Sends dead letters of one queue to their consumer group's retry topic. The sends have one producer id and consecutive sequence
 * numbers, so a broker stores each once and in order, however often a request is retried. Not thread-safe.
 */
final class LetterSender implements AutoCloseable {
    private static final String SENDER = "triad-admin";
    private static final int PERM_WRITE = 2;

    private final AdminCalls calls;
    private final SendStamps stamps;
    private final String topic;
    private final MessageQueue source;
    private final boolean onlyIfOpen;
    private SendStamps.Stamp stamp;
    private long sequence;

    /** @param onlyIfOpen whether the broker refuses a dead letter that is resent or discarded */
    LetterSender(AdminCalls calls, SendStamps stamps, String group, MessageQueue source, boolean onlyIfOpen) {
        this.calls = calls;
        this.stamps = stamps;
        this.topic = SystemTopic.retryTopic(group);
        this.source = source;
        this.onlyIfOpen = onlyIfOpen;
        this.stamp = stamps.acquire();
    }

    /**
     * Sends one request. The next call must continue with the first dead letter that is not stored, unless that one is closed.
     *
     * @param letters several only if the broker group takes batches
     * @return how many of the first dead letters are stored; 0 if the broker has found the first one closed
     */
    int send(List<ReceivedMessage> letters) {
        requireWritable();
        Command request = letters.size() == 1 ? requestFor(letters.getFirst()) : requestFor(letters);
        stamp.addTo(request).with(SendField.SEQUENCE, sequence);
        if (onlyIfOpen) {
            request.with(DeadLetterCode.LETTER_QUEUE, source.queueId());
        }
        Command answer = ask(request, letters.size());
        if (onlyIfOpen && answer.code() == ResponseCode.ILLEGAL_OPERATION) {
            // A late attempt must not take the next dead letter's sequence number for that of the closed one.
            stamps.release(stamp);
            stamp = stamps.acquire();
            sequence = 0;
            return 0;
        }
        AdminCalls.require(answer, "resending " + letters.getFirst().msgId());
        int stored = letters.size() == 1 ? 1 : answer.fields().requiredInt(DeadLetterCode.STORED);
        sequence += stored;
        return stored;
    }

    private Command ask(Command request, int letters) {
        try {
            return calls.ask(source.brokerName(), request::copy);
        } catch (RequestFailedException e) {
            RequestFailedException inDoubt = new RequestFailedException(
                    e.code(), e.getMessage() + "; up to " + letters + " further message(s) may have been resent");
            inDoubt.addSuppressed(e);
            throw inDoubt;
        }
    }

    private Command requestFor(ReceivedMessage letter) {
        ResendBatch.Letter one = contentOf(letter);
        Command request = header(one.sysFlag(), one.bornTimestamp(), one.flag())
                .with("properties", one.properties())
                .with(AuditCode.DEAD_LETTER, sourceName() + ":" + one.offset())
                .withBody(one.body());
        return onlyIfOpen
                ? request.with(DeadLetterCode.LETTER_OFFSET, one.offset())
                        .with(DeadLetterCode.LETTER_POSITION, one.position())
                : request;
    }

    private Command requestFor(List<ReceivedMessage> letters) {
        return header(0, 0, 0)
                .with(DeadLetterCode.LETTERS, letters.size())
                .with(AuditCode.DEAD_LETTER, sourceName())
                .withBody(ResendBatch.encode(
                        letters.stream().map(LetterSender::contentOf).toList()));
    }

    private String sourceName() {
        return source.brokerName() + ":" + source.queueId();
    }

    private static ResendBatch.Letter contentOf(ReceivedMessage letter) {
        MessageContent content = MessageContent.of(letter).asRedelivery(letter.topic());
        return new ResendBatch.Letter(
                letter.queueOffset(),
                letter.commitLogOffset(),
                letter.bornTimestamp(),
                content.sysFlag(),
                content.flag(),
                content.propertiesText(),
                content.body());
    }

    private Command header(int sysFlag, long bornTimestamp, int flag) {
        return Command.request(RequestCode.SEND_MESSAGE)
                .with("producerGroup", SENDER)
                .with("topic", topic)
                .with("defaultTopic", SystemTopic.TEMPLATE)
                .with("defaultTopicQueueNums", 1)
                .with("queueId", 0)
                .with("sysFlag", sysFlag)
                .with("bornTimestamp", bornTimestamp)
                .with("flag", flag)
                .with("reconsumeTimes", 0)
                .with("unitMode", "false");
    }

    /**
     * Does not rely on the route. A broker group that is being drained has no write queues there, and still takes retries. A group of
     * gRPC consumers may have no retry topic until this send creates it.
     */
    private void requireWritable() {
        String brokerName = source.brokerName();
        boolean routed = calls.route(topic).stream()
                .flatMap(route -> route.writeQueues().stream())
                .anyMatch(queue -> queue.brokerName().equals(brokerName));
        boolean writable = routed
                || new TopicSettings(calls)
                        .get(topic, brokerName)
                        .map(config -> (config.perm() & PERM_WRITE) != 0 && config.writeQueueNums() > 0)
                        .orElse(true);
        if (!writable) {
            throw new RequestFailedException(
                    ResponseCode.TOPIC_NOT_EXIST, brokerName + " has no topic " + topic + " that takes messages");
        }
    }

    @Override
    public void close() {
        stamps.release(stamp);
    }
}
