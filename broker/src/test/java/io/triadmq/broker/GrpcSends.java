package io.triadmq.broker;

import static io.triadmq.broker.GrpcClient.resource;
import static org.junit.jupiter.api.Assertions.assertEquals;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.EndTransactionRequest;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.RecallMessageRequest;
import apache.rocketmq.v2.RecallMessageResponse;
import apache.rocketmq.v2.RecoverOrphanedTransactionCommand;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.SendResultEntry;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.SystemProperties;
import apache.rocketmq.v2.TelemetryCommand;
import apache.rocketmq.v2.TransactionResolution;
import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.message.StoredMessage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/** Builds and makes the gRPC calls of a producer, and reads back over remoting what they stored. */
final class GrpcSends {
    private GrpcSends() {}

    static Message message(String topic, String body) {
        return message(topic, body, fields -> {});
    }

    /** With a new message id. */
    static Message message(String topic, String body, Consumer<SystemProperties.Builder> change) {
        SystemProperties.Builder fields =
                SystemProperties.newBuilder().setMessageId(UUID.randomUUID().toString());
        change.accept(fields);
        return Message.newBuilder()
                .setTopic(resource(topic))
                .setSystemProperties(fields)
                .setBody(ByteString.copyFromUtf8(body))
                .build();
    }

    static Message fifo(String topic, String group) {
        return message(topic, group, fields -> fields.setMessageGroup(group));
    }

    static Message delayed(String topic, String body, long millis) {
        return message(topic, body, fields -> fields.setDeliveryTimestamp(at(System.currentTimeMillis() + millis)));
    }

    static Message half(String topic, String body, int firstCheckSeconds) {
        return message(topic, body, fields -> fields.setMessageType(MessageType.TRANSACTION)
                .setOrphanedTransactionRecoveryDuration(Duration.newBuilder().setSeconds(firstCheckSeconds)));
    }

    static Timestamp at(long millis) {
        return Timestamp.newBuilder()
                .setSeconds(millis / 1000)
                .setNanos((int) (millis % 1000) * 1_000_000)
                .build();
    }

    static String idOf(Message message) {
        return message.getSystemProperties().getMessageId();
    }

    static SendMessageResponse send(GrpcClient client, Message... messages) {
        return client.stub()
                .sendMessage(SendMessageRequest.newBuilder()
                        .addAllMessages(List.of(messages))
                        .build());
    }

    static Code codeOf(GrpcClient client, Message... messages) {
        return send(client, messages).getStatus().getCode();
    }

    static SendResultEntry sendOk(GrpcClient client, Message message) {
        SendMessageResponse response = send(client, message);
        assertCode(Code.OK, response.getStatus());
        assertEquals(1, response.getEntriesCount());
        assertCode(Code.OK, response.getEntries(0).getStatus());
        assertEquals(idOf(message), response.getEntries(0).getMessageId());
        return response.getEntries(0);
    }

    static void assertCode(Code expected, Status status) {
        assertEquals(expected, status.getCode(), status.getMessage());
    }

    static Status end(GrpcClient client, String topic, String transactionId, TransactionResolution resolution) {
        return client.stub()
                .endTransaction(EndTransactionRequest.newBuilder()
                        .setTopic(resource(topic))
                        .setTransactionId(transactionId)
                        .setResolution(resolution)
                        .build())
                .getStatus();
    }

    static RecallMessageResponse recall(GrpcClient client, String topic, String handle) {
        return client.stub()
                .recallMessage(RecallMessageRequest.newBuilder()
                        .setTopic(resource(topic))
                        .setRecallHandle(handle)
                        .build());
    }

    static RecoverOrphanedTransactionCommand nextCheck(GrpcClient.Telemetry stream) throws InterruptedException {
        TelemetryCommand command = stream.next();
        while (!command.hasRecoverOrphanedTransactionCommand()) {
            command = stream.next();
        }
        return command.getRecoverOrphanedTransactionCommand();
    }

    /** What a remoting consumer gets from the topic's queues in one broker group, queue by queue. */
    static List<StoredMessage> stored(TestCluster cluster, int group, String topic, int queues) throws Exception {
        TestGroup brokers = cluster.group(group);
        List<StoredMessage> all = new ArrayList<>();
        for (int queue = 0; queue < queues; queue++) {
            int first = all.size();
            byte[] records;
            do {
                // An order barrier would hold an ordinary consumer group.
                Command pull = WireClient.pull("TOOLS_CONSUMER", topic, queue, all.size() - first, 0);
                records =
                        RootClient.ask(brokers.address(brokers.leader()), pull).body();
            } while (records != null && all.addAll(StoredMessage.decodeAll(records)));
        }
        return all;
    }

    static List<String> bodies(List<StoredMessage> messages) {
        return messages.stream()
                .map(message -> new String(message.body(1 << 20), StandardCharsets.UTF_8))
                .toList();
    }
}
