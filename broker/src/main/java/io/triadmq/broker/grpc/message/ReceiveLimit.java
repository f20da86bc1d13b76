package io.triadmq.broker.grpc.message;

import apache.rocketmq.v2.Encoding;
import apache.rocketmq.v2.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.triadmq.broker.grpc.base.SdkProfile;
import io.triadmq.broker.grpc.base.SdkTrait;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Fits a message into the 4 MiB that some SDKs receive at most. A larger message would fail the whole call there.
 *
 * <p>The Node, Go, C# and Rust SDKs have the limit. The broker expands a body that a remoting producer has compressed,
 * and gives a body that is too large to all of them but Rust as gzip. Their half messages must be 3 KiB below it, so
 * that a check fits (41301). A message cannot be delivered if it stays too large (41301), or if its compressed body is
 * corrupt or expands to more than 16 MiB (40016). Each attempt then counts as a failure, so it becomes a dead letter.
 */
public final class ReceiveLimit {
    /** Leaves room for the response or command around the message. */
    private static final int MAX_BYTES = (4 << 20) - 512;

    private ReceiveLimit() {}

    public static boolean allows(int messageBytes, SdkProfile sdk) {
        return messageBytes <= MAX_BYTES || !sdk.has(SdkTrait.RECEIVES_4_MIB);
    }

    /**
     * Returns the message itself if the client can receive it, else a copy with a gzip body, or null if it cannot take that either.
     * Compressing takes too long for an event loop.
     *
     * @param message with an uncompressed body
     */
    public static @Nullable Message fit(Message message, SdkProfile sdk) {
        if (allows(message.getSerializedSize(), sdk)) {
            return message;
        }
        if (sdk.has(SdkTrait.IGNORES_BODY_ENCODING)) {
            return null;
        }
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream gzip = new GZIPOutputStream(compressed)) {
            message.getBody().writeTo(gzip);
        } catch (IOException e) {
            throw new UncheckedIOException("memory cannot be written", e);
        }
        byte[] body = compressed.toByteArray();
        Message.Builder smaller = message.toBuilder().setBody(UnsafeByteOperations.unsafeWrap(body));
        smaller.getSystemPropertiesBuilder()
                .setBodyEncoding(Encoding.GZIP)
                .setBodyDigest(MessageConverter.digest(body, 0, body.length));
        Message result = smaller.build();
        return result.getSerializedSize() <= MAX_BYTES ? result : null;
    }
}
