package io.triadmq.client.produce.internal.reply;

import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.produce.internal.pipeline.SendCommands;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.SerializeType;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SystemTopic;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Sends the replies of request-reply messaging (protocol/PROTOCOL.md#request-and-reply). A reply goes to the
 * broker group that the request came from, because the requester is connected to that one. Thread-safe.
 */
public final class Replies {
    private final ClientRuntime runtime;
    private final String producerGroup;

    public Replies(ClientRuntime runtime, String producerGroup) {
        this.runtime = runtime;
        this.producerGroup = producerGroup;
    }

    /** See {@code Producer.reply}. */
    public boolean send(ReceivedMessage request, byte[] body, Duration timeout) {
        if (!request.expectsReply()) {
            throw new IllegalArgumentException("no producer waits for a reply to " + request);
        }
        var unused = runtime.routes().find(request.topic(), timeout.toMillis()); // Loads the broker group's addresses.
        long bornAt = Environment.current().currentTimeMillis();
        Command answer = runtime.calls()
                .callAndWait(
                        runtime.routes().group(request.queue().brokerName()),
                        () -> encode(request, body, bornAt),
                        timeout);
        return switch (answer.code()) {
            case ResponseCode.SUCCESS -> true;
            case ResponseCode.SYSTEM_ERROR -> false;
            default ->
                throw new RequestFailedException(
                        answer.code(), "replying: code " + answer.code() + " " + answer.remark());
        };
    }

    /** Uses RocketMQ's V2 send header, whose one-letter field names {@link SendCommands} explains. */
    private Command encode(ReceivedMessage request, byte[] body, long bornAt) {
        return Command.request(RequestCode.SEND_REPLY_MESSAGE_V2)
                .withSerializeType(SerializeType.BINARY)
                .with("a", producerGroup)
                .with("b", request.property(PropertyName.CLUSTER) + SystemTopic.REPLY_SUFFIX)
                .with("c", SystemTopic.TEMPLATE)
                .with("d", SendCommands.DEFAULT_TOPIC_QUEUES)
                .with("e", 0)
                .with("f", 0)
                .with("g", bornAt)
                .with("h", 0)
                .with("i", properties(request))
                .with("j", 0)
                .with("k", "false")
                .with("m", "false")
                .with("n", request.queue().brokerName())
                .withBody(body);
    }

    private static String properties(ReceivedMessage request) {
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put(PropertyName.MESSAGE_TYPE, "reply");
        for (String name : new String[] {PropertyName.CORRELATION_ID, PropertyName.REPLY_TO_CLIENT, PropertyName.TTL}) {
            String value = request.property(name);
            if (value != null) {
                properties.put(name, value);
            }
        }
        return MessageProperties.format(properties);
    }
}
