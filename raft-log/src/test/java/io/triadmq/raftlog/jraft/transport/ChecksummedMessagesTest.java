package io.triadmq.raftlog.jraft.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ChecksummedMessagesTest {
    private static final int ID = 7;

    private static final List<Message> MESSAGES = List.of(
            AppendEntriesRequest.newBuilder()
                    .setGroupId("g")
                    .setServerId("a:1")
                    .setPeerId("b:1")
                    .setTerm(3)
                    .setPrevLogTerm(3)
                    .setPrevLogIndex(10)
                    .setCommittedIndex(9)
                    .addEntries(EntryMeta.newBuilder()
                            .setTerm(3)
                            .setType(EntryType.ENTRY_TYPE_DATA)
                            .setDataLen(5))
                    .setData(ByteString.copyFromUtf8("hello"))
                    .build(),
            AppendEntriesResponse.newBuilder().setTerm(3).setSuccess(true).build());

    private static byte[] encode(Message message) {
        byte[] bytes = new byte[ChecksummedMessages.size(message)];
        ChecksummedMessages.encode(message, ID, Unpooled.wrappedBuffer(bytes).clear());
        return bytes;
    }

    @Test
    void everyFlippedBit_andAnotherRpcId_isRefused() throws IOException {
        for (Message message : MESSAGES) {
            byte[] sent = encode(message);
            assertEquals(message, ChecksummedMessages.decode(message, ByteBuffer.wrap(sent), ID));
            assertThrows(IOException.class, () -> ChecksummedMessages.decode(message, ByteBuffer.wrap(sent), ID + 1));

            for (int bit = 0; bit < 8 * sent.length; bit++) {
                byte[] arrived = sent.clone();
                arrived[bit / 8] ^= (byte) (1 << bit % 8);
                assertThrows(
                        IOException.class,
                        () -> ChecksummedMessages.decode(message, ByteBuffer.wrap(arrived), ID),
                        "bit " + bit);
            }
        }
    }

    /** Such a node uses JRaft's own serializer, which is {@code toByteArray} and {@code parseFrom}. */
    @Test
    void nodeWithoutChecksums_understandsAndIsUnderstood() throws IOException {
        for (Message message : MESSAGES) {
            Message read = message.getParserForType().parseFrom(encode(message));

            assertEquals(
                    message,
                    read.toBuilder()
                            .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                            .build());
            assertEquals(message, ChecksummedMessages.decode(message, ByteBuffer.wrap(message.toByteArray()), ID));
        }
    }

    /** A message without a checksum is recognised by its first byte. */
    @Test
    void everyMessageOfJRaft_beginsWithFieldOne() {
        for (Descriptor type : RpcRequests.getDescriptor().getMessageTypes()) {
            FieldDescriptor first = type.findFieldByNumber(1);

            assertTrue(first.isRequired(), type.getName());
            assertTrue(
                    List.of("INT32", "INT64", "BOOL", "STRING")
                            .contains(first.getType().name()),
                    type.getName());
        }
    }
}
