package io.triadmq.raftlog.jraft.transport;

import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnsafeByteOperations;
import io.triadmq.raftlog.PeerCompression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compresses the large entries of a request, once for all followers, and expands them on the follower. Thread-safe.
 *
 * <p>A compressed request has no data. It has one value of {@link #FIELD} for each entry instead. A value of the entry's length
 * is its payload. A shorter one is the payload's CRC32C (4 bytes, big-endian) and the compressed payload. The request's own
 * checksum covers the field, so no flipped bit can make a node take compressed bytes for a payload.
 */
public final class CompressedEntries {
    /** A smaller entry compresses poorly, and is not worth the hand-over to another thread. */
    static final int MIN_BYTES = 8 << 10;

    /** Above the largest default message. The limit bounds the copies, and the time that the follower's event loop expands. */
    static final int MAX_BYTES = 5 << 20;

    /** A protobuf field that JRaft does not define. */
    private static final int FIELD = 1011;

    /** Payload bytes of the remembered entries: as many as a broker has in flight. */
    private static final long REMEMBERED_BYTES = 8 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(CompressedEntries.class);

    /** A leader never replaces an entry within its term. */
    private record Key(long leaderTerm, long index, int bytes) {}

    private final PeerCompression compression;

    // Guarded by this. The oldest first.
    private final Map<Key, Shared> remembered = new LinkedHashMap<>();
    private long rememberedBytes;

    CompressedEntries(PeerCompression compression) {
        this.compression = compression;
    }

    /** Whether a request with such an entry is compressed, and so must not be sent from an event loop. */
    public static boolean isWorthIt(long payloadBytes) {
        return payloadBytes >= MIN_BYTES && payloadBytes <= MAX_BYTES;
    }

    /** Returns any other request as it is. Blocks while it or another thread compresses. */
    Message compress(Message message) {
        if (!(message instanceof AppendEntriesRequest request)
                || request.getEntriesList().stream().noneMatch(entry -> isWorthIt(entry.getDataLen()))) {
            return message;
        }
        UnknownFieldSet.Field.Builder values = UnknownFieldSet.Field.newBuilder();
        long index = request.getPrevLogIndex();
        int from = 0;
        for (EntryMeta entry : request.getEntriesList()) {
            int bytes = (int) entry.getDataLen();
            ByteString payload = request.getData().substring(from, from + bytes);
            Key key = new Key(request.getTerm(), ++index, bytes);
            values.addLengthDelimited(isWorthIt(bytes) ? shared(key).valueOf(payload) : payload);
            from += bytes;
        }
        return request.toBuilder()
                .clearData()
                .mergeUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(FIELD, values.build())
                        .build())
                .build();
    }

    private synchronized Shared shared(Key key) {
        Shared shared = remembered.get(key);
        if (shared == null) {
            shared = new Shared();
            remembered.put(key, shared);
            rememberedBytes += key.bytes();
            for (Iterator<Key> oldest = remembered.keySet().iterator(); rememberedBytes > REMEMBERED_BYTES; ) {
                rememberedBytes -= oldest.next().bytes();
                oldest.remove();
            }
        }
        return shared;
    }

    /** One entry. The first follower's thread compresses it, and the others wait for the result. */
    private final class Shared {
        /** Empty if the payload does not shrink. */
        private @Nullable ByteString value;

        synchronized ByteString valueOf(ByteString payload) {
            if (value == null) {
                byte[] plain = payload.toByteArray();
                byte[] smaller = compressedOrPlain(plain);
                value = Integer.BYTES + smaller.length >= plain.length
                        ? ByteString.EMPTY
                        : UnsafeByteOperations.unsafeWrap(ByteBuffer.allocate(Integer.BYTES + smaller.length)
                                .putInt(checksum(plain))
                                .put(smaller)
                                .array());
            }
            return value.isEmpty() ? payload : value;
        }
    }

    /** A failure must not stop replication. */
    private byte[] compressedOrPlain(byte[] plain) {
        try {
            return compression.compress(plain);
        } catch (RuntimeException e) {
            LOG.warn("an entry of {} bytes is sent uncompressed: {}", plain.length, e.toString());
            return plain;
        }
    }

    /**
     * The bytes that {@link #expand} returns as data; 0 if the request is not compressed.
     *
     * @throws IOException they would not fit into a frame
     */
    static int expandedBytes(Message message) throws IOException {
        if (!(message instanceof AppendEntriesRequest request)
                || !request.getUnknownFields().hasField(FIELD)) {
            return 0;
        }
        long bytes = 0;
        for (EntryMeta entry : request.getEntriesList()) {
            if (entry.getDataLen() < 0 || entry.getDataLen() > Frame.MAX_BODY_BYTES - bytes) {
                throw new IOException("its entries expand to more than " + Frame.MAX_BODY_BYTES + " bytes");
            }
            bytes += entry.getDataLen();
        }
        return (int) bytes;
    }

    /** @throws IOException the result is not what the leader compressed */
    static AppendEntriesRequest expand(AppendEntriesRequest request, @Nullable PeerCompression compression)
            throws IOException {
        List<ByteString> values = request.getUnknownFields().getField(FIELD).getLengthDelimitedList();
        if (compression == null) {
            throw new IOException("it is compressed, and this node has not agreed to that");
        }
        if (values.size() != request.getEntriesCount()) {
            throw new IOException(
                    "it has " + request.getEntriesCount() + " entries and " + values.size() + " payloads");
        }
        List<ByteString> payloads = new ArrayList<>();
        for (ByteString value : values) {
            long bytes = request.getEntries(payloads.size()).getDataLen();
            payloads.add(value.size() == bytes ? value : expand(value, bytes, compression));
        }
        return request.toBuilder()
                .setUnknownFields(
                        request.getUnknownFields().toBuilder().clearField(FIELD).build())
                .setData(ByteString.copyFrom(payloads))
                .build();
    }

    private static ByteString expand(ByteString value, long bytes, PeerCompression compression) throws IOException {
        if (isWorthIt(bytes) && value.size() > Integer.BYTES) {
            byte[] plain = compression.expand(value.substring(Integer.BYTES).toByteArray(), (int) bytes);
            if (plain.length == bytes
                    && checksum(plain) == value.asReadOnlyByteBuffer().getInt()) {
                return UnsafeByteOperations.unsafeWrap(plain);
            }
        }
        throw new IOException("an entry of " + bytes + " bytes does not expand to what the leader compressed");
    }

    private static int checksum(byte[] plain) {
        CRC32C crc = new CRC32C();
        crc.update(plain);
        return (int) crc.getValue();
    }
}
