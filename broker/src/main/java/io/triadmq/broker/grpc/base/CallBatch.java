package io.triadmq.broker.grpc.base;

import apache.rocketmq.v2.Status;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Drainable;
import io.grpc.InternalMetadata;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Several forwarded calls of one method in a single gRPC call, or their answers in the same order.
 *
 * <p>The encoding uses protobuf's varints and length-prefixed bytes, without tags: the method, the status, and then each entry
 * as the number of its header fields, their names and values, and the message.
 *
 * @param method the full name of the method
 * @param status of the batch as a whole; unset in a request
 */
public record CallBatch(String method, Status status, List<Entry> entries) {
    public static final int MAX_ENTRIES = 64;

    /** A larger request travels alone. So a batch stays below the 1 MiB that every node takes. */
    public static final int MAX_MESSAGE_BYTES = 8 << 10;

    private static final int MAX_HEADERS = 32;
    private static final CallBatch EMPTY = new CallBatch("", Status.getDefaultInstance(), List.of());

    public static final Rpc<CallBatch, CallBatch> RPC = Rpc.unary(
            MethodDescriptor.newBuilder(new Codec(), new Codec())
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .setFullMethodName(MethodDescriptor.generateFullMethodName("triadmq.v1.Forwarding", "Batch"))
                    .build(),
            CallBatch::status,
            (request, status) -> new CallBatch("", status, List.of()));

    /** @param headers of a request: those of a forwarded call; of an answer: {@link FailureTrailers}, or none */
    public record Entry(Metadata headers, ByteString message) {}

    private byte[] encode() throws IOException {
        List<byte[][]> headers = new ArrayList<>(entries.size());
        int size = CodedOutputStream.computeStringSizeNoTag(method) + CodedOutputStream.computeMessageSizeNoTag(status);
        for (Entry entry : entries) {
            byte[][] fields = InternalMetadata.serialize(entry.headers());
            headers.add(fields);
            size += CodedOutputStream.computeUInt32SizeNoTag(fields.length / 2)
                    + CodedOutputStream.computeBytesSizeNoTag(entry.message());
            for (byte[] field : fields) {
                size += CodedOutputStream.computeByteArraySizeNoTag(field);
            }
        }
        byte[] bytes = new byte[size];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        out.writeStringNoTag(method);
        out.writeMessageNoTag(status);
        for (int i = 0; i < entries.size(); i++) {
            out.writeUInt32NoTag(headers.get(i).length / 2);
            for (byte[] field : headers.get(i)) {
                out.writeByteArrayNoTag(field);
            }
            out.writeBytesNoTag(entries.get(i).message());
        }
        return bytes;
    }

    private static CallBatch decode(byte[] bytes) throws IOException {
        if (bytes.length == 0) {
            return EMPTY;
        }
        CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
        in.enableAliasing(true);
        String method = in.readString();
        Status status = Status.parseFrom(in.readBytes());
        List<Entry> entries = new ArrayList<>();
        while (!in.isAtEnd()) {
            int headers = in.readUInt32();
            if (headers < 0 || headers > MAX_HEADERS || entries.size() == MAX_ENTRIES) {
                throw new InvalidProtocolBufferException("too many entries or headers");
            }
            byte[][] fields = new byte[2 * headers][];
            for (int i = 0; i < fields.length; i++) {
                fields[i] = in.readByteArray();
            }
            entries.add(new Entry(InternalMetadata.newMetadata(fields), in.readBytes()));
        }
        return new CallBatch(method, status, entries);
    }

    private static byte[] readAll(InputStream in) throws IOException {
        if (!(in instanceof KnownLength)) {
            return in.readAllBytes();
        }
        byte[] bytes = new byte[in.available()];
        new DataInputStream(in).readFully(bytes);
        return bytes;
    }

    /** gRPC copies other streams through a buffer of its own. */
    private static final class Encoded extends ByteArrayInputStream implements Drainable {
        Encoded(byte[] bytes) {
            super(bytes);
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            return (int) transferTo(target);
        }
    }

    private static final class Codec implements MethodDescriptor.Marshaller<CallBatch> {
        @Override
        public InputStream stream(CallBatch batch) {
            try {
                return new Encoded(batch.encode());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public CallBatch parse(InputStream bytes) {
            try {
                return decode(readAll(bytes));
            } catch (IOException e) {
                throw io.grpc.Status.INTERNAL
                        .withDescription("the batch is malformed")
                        .withCause(e)
                        .asRuntimeException();
            }
        }
    }
}
