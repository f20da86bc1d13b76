package io.triadmq.broker.grpc.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.SystemProperties;
import com.google.protobuf.Timestamp;
import io.triadmq.broker.grpc.base.SdkProfile;
import io.triadmq.protocol.command.BadRequestException;
import io.triadmq.protocol.message.BodyCompression;
import io.triadmq.protocol.message.HostAddress;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecordBuilder;
import io.triadmq.protocol.message.OffsetMessageId;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class MessageConverterTest {
    private static final HostAddress HOST = HostAddress.of(InetAddress.getLoopbackAddress(), 10911);

    private static MessageRecordBuilder record(byte[] body, Map<String, String> properties) {
        return new MessageRecordBuilder()
                .bornHost(HOST)
                .storeHost(HOST)
                .physicalOffset(77)
                .topic("orders".getBytes(StandardCharsets.UTF_8))
                .body(body)
                .properties(MessageProperties.format(properties).getBytes(StandardCharsets.UTF_8));
    }

    private static Message convert(MessageRecordBuilder record) {
        return MessageConverter.toMessage(record.build(), 0, "orders").build();
    }

    private static SystemProperties systemOf(Map<String, String> properties) {
        return convert(record(new byte[1], properties)).getSystemProperties();
    }

    @Test
    void reservedProperties_becomeFieldsAndTheType() {
        SystemProperties fifo = systemOf(Map.of("__SHARDINGKEY", "order-1"));
        SystemProperties delayed = systemOf(Map.of("TIMER_DELIVER_MS", "1500"));
        SystemProperties urgent = systemOf(Map.of("_SYS_MSG_PRIORITY_", "3"));

        assertEquals(MessageType.FIFO, fifo.getMessageType());
        assertEquals("order-1", fifo.getMessageGroup());
        assertEquals(MessageType.DELAY, delayed.getMessageType());
        assertEquals(
                Timestamp.newBuilder().setSeconds(1).setNanos(500_000_000).build(), delayed.getDeliveryTimestamp());
        assertEquals(MessageType.PRIORITY, urgent.getMessageType());
        assertEquals(3, urgent.getPriority());
        assertEquals(
                MessageType.TRANSACTION, systemOf(Map.of("TRAN_MSG", "true")).getMessageType());
    }

    @Test
    void recordWithoutAnId_getsItsOffsetId_andBadNumbersAreLeftOut() {
        SystemProperties system = convert(
                        record(new byte[1], Map.of("TIMER_DELIVER_MS", "soon")).bornTimestamp(-5))
                .getSystemProperties();

        assertEquals(OffsetMessageId.format(HOST, 77), system.getMessageId());
        assertFalse(system.hasDeliveryTimestamp() || system.hasTag());
        assertEquals(Timestamp.getDefaultInstance(), system.getBornTimestamp());
    }

    @Test
    void bodyThatExpandsBeyondTheLimit_isRefused() {
        byte[] stored = BodyCompression.ZSTD.compress(new byte[MessageConverter.MAX_EXPANDED_BYTES + 1]);

        assertThrows(
                BadRequestException.class,
                () -> convert(record(stored, Map.of()).sysFlag(BodyCompression.ZSTD.flags())));
    }

    @Test
    void largestIncompressibleBody_fitsEveryClientButNode() {
        byte[] body = new byte[4 << 20];
        new Random(1).nextBytes(body);
        Message message = convert(record(body, Map.of()));

        assertSame(message, ReceiveLimit.fit(message, SdkProfile.JAVA));
        assertNull(ReceiveLimit.fit(message, SdkProfile.NODE));
    }
}
