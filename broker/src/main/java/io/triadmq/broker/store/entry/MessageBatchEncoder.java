package io.triadmq.broker.store.entry;

import io.triadmq.broker.store.bytes.BigEndian;
import io.triadmq.broker.store.bytes.ByteSink;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.broker.store.model.NameChange;
import io.triadmq.broker.store.model.ProducerStamp;
import io.triadmq.protocol.message.MessageRecord;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes many send requests into the payload of one log entry.
 *
 * <pre>
 * offset  size    field
 * 0       10      kind 1 or 3, version, log time ({@link EntryFormat})
 * 10      4       number of requests
 * 14      4       bytes of all request heads
 * 18      ...     request heads
 * ...     ...     the records of all messages, in order, back to back
 * ...     ...     in kind 3: commands ({@link CommandCodec})
 *
 * request head:
 *         1       flags: bit 0 producer stamp present, bit 1 half message, bit 2 delayed message, with bit 3 when it
 *                 has to wait and with bit 4 when it is due (with neither, from an earlier version: log time tells),
 *                 bit 5 half messages that are checked until resolved, bit 6 keyed messages wait behind the half messages of
 *                 their keys, bit 7 more flags follow. Bits 1 and 2 together: a delayed half message
 *         [1      more flags: bit 0 the delayed message has a name, bit 1 it only cancels that name, bit 2 the
 *                 request resends a dead letter, bit 3 a message has a time to live]
 *         varint  topic id
 *         varint  queue number
 *         varint  number of messages
 *         [8      producer id]
 *         [varint producer epoch]
 *         [varint first sequence]
 *         [varint of a half message: milliseconds until its first check]
 *         [varint of a half message: bytes of its producer group, then the group]
 *         [varint of a delayed message: when it is due]
 *         [varint of a delayed message: id of the timer that it replaces + 1, or 0]
 *         [varint of a named message: bytes of its name, then the name]
 *         [varints of a resend: the dead letter's packed queue id, its offset, and that queue's first offset]
 *         per message: 4 tag hash, varint record bytes, [with bit 5: 8 order key],
 *                 [with bit 3 of the second byte: varint time to live in milliseconds, or 0]
 * </pre>
 *
 * <p>The record of a delayed message holds its due time in the field for the physical offset.
 *
 * <p>The head of a single message without a stamp takes 10 bytes, so the log is only a few percent larger than the
 * records. All heads come first, so apply can read them in one pass without parsing the records.
 *
 * <p>Not thread-safe; owned by the sequencer.
 */
public final class MessageBatchEncoder {
    static final int REQUEST_COUNT_AT = EntryFormat.PREFIX_BYTES;
    static final int HEAD_BYTES_AT = REQUEST_COUNT_AT + Integer.BYTES;
    static final int HEADS_AT = HEAD_BYTES_AT + Integer.BYTES;
    static final int STAMPED = 1;
    static final int HALF = 2;
    static final int LATER = 4;
    static final int WAITS = 8;
    static final int DUE = 16;
    static final int UNTIL_RESOLVED = 32;
    static final int KEY_ORDER = 64;
    static final int MORE_FLAGS = 128;

    // In the second byte of flags.
    static final int NAMED = 256;
    static final int CANCELS = 512;
    static final int RESENDS = 1024;
    static final int EXPIRES = 2048;

    private final ByteSink heads = new ByteSink(4096);
    private final ByteSink behind = new ByteSink(4096);
    private final FeatureLevel level;
    private int requests;
    private int recordBytes;

    public MessageBatchEncoder(FeatureLevel level) {
        this.level = level;
    }

    /** @throws IllegalArgumentException if the request cannot be encoded or applied */
    public static void check(SendRequest request) {
        if (request.messages().isEmpty()) {
            throw new IllegalArgumentException("send without a message");
        }
        for (SendRequest.Message message : request.messages()) {
            if (message.size() < MessageRecord.MIN_SIZE) {
                throw new IllegalArgumentException("record of " + message.size() + " bytes");
            }
        }
        ProducerStamp stamp = request.stamp();
        if (stamp == null && request.half() != null && request.messages().size() > 1) {
            throw new IllegalArgumentException("a batch of half messages needs a producer id");
        }
        if (stamp != null
                && (stamp.epoch() < 0
                        || stamp.firstSequence() < 0
                        || stamp.firstSequence()
                                > Long.MAX_VALUE - request.messages().size())) {
            throw new IllegalArgumentException("epoch or sequence out of range in " + stamp);
        }
    }

    /** Bytes that a request will add to the payload, at most. */
    public static long bytesOf(SendRequest request) {
        SendRequest.Half half = request.half();
        long bytes = MAX_HEAD_BYTES
                + (half == null
                        ? 0
                        : MAX_HEAD_BYTES
                                + 3L * half.producerGroup().length()
                                + (long) Long.BYTES * half.orderKeys().size())
                + bytesOf(request.later())
                + (request.resends() == null ? 0 : MAX_HEAD_BYTES);
        List<SendRequest.Message> messages = request.messages();
        for (int i = 0; i < messages.size(); i++) {
            bytes += messages.get(i).size() + MAX_MESSAGE_HEAD_BYTES;
        }
        return bytes;
    }

    private static int bytesOf(SendRequest.@Nullable Later later) {
        return later == null ? 0 : MAX_LATER_BYTES + (later.named() == null ? 0 : MAX_NAME_BYTES);
    }

    /** The second byte of flags, the name's length and the name. */
    private static final int MAX_NAME_BYTES = 3 + NameChange.MAX_BYTES;

    private static final int MAX_HEAD_BYTES = 40;
    private static final int MAX_LATER_BYTES = 20;
    private static final int MAX_MESSAGE_HEAD_BYTES = 16;

    public void add(SendRequest request) {
        ProducerStamp stamp = request.stamp();
        List<SendRequest.Message> messages = request.messages();
        SendRequest.Half half = request.half();
        SendRequest.Later later = request.later();
        NameChange named = later == null ? null : later.named();
        SendRequest.Letter letter = request.resends();
        boolean expires = anyExpires(messages);
        int moreFlags = flagsOf(named) | (letter == null ? 0 : RESENDS) | (expires ? EXPIRES : 0);
        heads.putByte((stamp == null ? 0 : STAMPED)
                | flagsOf(half)
                | flagsOf(later)
                | (request.keyOrder() ? KEY_ORDER : 0)
                | (moreFlags == 0 ? 0 : MORE_FLAGS));
        if (moreFlags != 0) {
            heads.putByte(moreFlags >> Byte.SIZE);
        }
        heads.putVarint(request.queue().topicId())
                .putVarint(request.queue().number())
                .putVarint(messages.size());
        if (stamp != null) {
            heads.putLong(stamp.producerId()).putVarint(stamp.epoch()).putVarint(stamp.firstSequence());
        }
        if (half != null) {
            byte[] group = half.producerGroup().getBytes(StandardCharsets.UTF_8);
            heads.putVarint(half.firstCheckMillis()).putVarint(group.length).putBytes(group);
        }
        if (later != null) {
            heads.putVarint(later.dueMillis()).putVarint(later.instead() + 1);
        }
        if (named != null) {
            byte[] name = named.name().getBytes(StandardCharsets.UTF_8);
            heads.putVarint(name.length).putBytes(name);
        }
        if (letter != null) {
            heads.putVarint(letter.queue().packed()).putVarint(letter.offset()).putVarint(letter.firstKept());
        }
        for (int i = 0; i < messages.size(); i++) {
            SendRequest.Message message = messages.get(i);
            heads.putInt(message.tagHash()).putVarint(message.size());
            if (half != null && half.untilResolved()) {
                heads.putLong(half.orderKeys().get(i));
            }
            if (expires) {
                heads.putVarint(message.timeToLive());
            }
            recordBytes += message.size();
        }
        requests++;
    }

    private static boolean anyExpires(List<SendRequest.Message> messages) {
        for (int i = 0; i < messages.size(); i++) {
            if (messages.get(i).timeToLive() != 0) {
                return true;
            }
        }
        return false;
    }

    private static int flagsOf(@Nullable NameChange named) {
        return named == null ? 0 : NAMED | (named.cancels() ? CANCELS : 0);
    }

    private static int flagsOf(SendRequest.@Nullable Half half) {
        return half == null ? 0 : HALF | (half.untilResolved() ? UNTIL_RESOLVED : 0);
    }

    private static int flagsOf(SendRequest.@Nullable Later later) {
        return later == null ? 0 : LATER | (later.waits() ? WAITS : DUE);
    }

    /**
     * The payload of everything that was added, in a new array; empties the encoder.
     *
     * @param added exactly the requests that were added, in order
     * @param commands to be put behind them, as {@link CommandCodec#encode} made them
     */
    public byte[] encode(List<SendRequest> added, List<byte[]> commands, long logTimeMillis) {
        behind.clear();
        if (!commands.isEmpty()) {
            CommandCodec.write(behind, commands);
        }
        byte[] payload = new byte[HEADS_AT + heads.length() + recordBytes + behind.length()];
        payload[EntryFormat.KIND_AT] = commands.isEmpty() ? EntryFormat.MESSAGES : EntryFormat.BOTH;
        payload[EntryFormat.VERSION_AT] = EntryFormat.VERSION;
        BigEndian.putLong(payload, EntryFormat.LOG_TIME_AT, logTimeMillis);
        BigEndian.putInt(payload, REQUEST_COUNT_AT, requests);
        BigEndian.putInt(payload, HEAD_BYTES_AT, heads.length());
        System.arraycopy(heads.array(), 0, payload, HEADS_AT, heads.length());
        int at = HEADS_AT + heads.length();
        for (int r = 0; r < added.size(); r++) {
            List<SendRequest.Message> messages = added.get(r).messages();
            SendRequest.Later later = added.get(r).later();
            for (int m = 0; m < messages.size(); m++) {
                SendRequest.Message message = messages.get(m);
                message.writeTo(payload, at);
                MessageRecord.setStoreTimestamp(payload, at, logTimeMillis);
                if (later != null) {
                    MessageRecord.setPhysicalOffset(payload, at, later.dueMillis());
                }
                RecordChecksum.extend(payload, at, level);
                at += message.size();
            }
        }
        System.arraycopy(behind.array(), 0, payload, at, behind.length());
        heads.clear();
        requests = 0;
        recordBytes = 0;
        return payload;
    }
}
