package io.triadmq.broker.store.entry;

import io.triadmq.broker.store.bytes.BigEndian;
import io.triadmq.broker.store.bytes.ByteCursor;
import io.triadmq.broker.store.model.HalfMessage;
import io.triadmq.broker.store.model.NameChange;
import io.triadmq.broker.store.model.ProducerStamp;
import io.triadmq.broker.store.model.QueueId;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Walks over a message batch ({@link MessageBatchEncoder} has the layout) without an object per request or message:
 * {@link #open}, then for each of {@link #requestCount()} requests {@link #nextRequest} and for each of its messages
 * {@link #nextMessage}, all of them.
 *
 * <p>Not thread-safe; owned by the apply thread.
 */
public final class MessageBatchCursor {
    /** Those of feature level 1. */
    private static final int KNOWN_FLAGS = MessageBatchEncoder.STAMPED
            | MessageBatchEncoder.HALF
            | MessageBatchEncoder.LATER
            | MessageBatchEncoder.WAITS
            | MessageBatchEncoder.DUE;

    /** Those of later feature levels. */
    private static final int ADDED_FLAGS = MessageBatchEncoder.UNTIL_RESOLVED
            | MessageBatchEncoder.KEY_ORDER
            | MessageBatchEncoder.MORE_FLAGS
            | MessageBatchEncoder.NAMED
            | MessageBatchEncoder.CANCELS
            | MessageBatchEncoder.RESENDS
            | MessageBatchEncoder.EXPIRES;

    private final ByteCursor heads = new ByteCursor();
    private byte[] payload = new byte[0];
    private int requestCount;
    private int nextRecordAt;

    private int topicId;
    private int queueNumber;
    private int messageCount;
    private boolean stamped;
    private long producerId;
    private int epoch;
    private long firstSequence;
    private boolean half;
    private boolean untilResolved;
    private boolean keyOrder;
    private long orderKey;
    private long firstCheckMillis;
    private String producerGroup = "";
    private boolean later;
    private int whetherDue;
    private long dueMillis;
    private long instead;
    private @Nullable NameChange named;
    private SendRequest.@Nullable Letter resends;

    private boolean expires;

    private long timeToLive;
    private int tagHash;
    private int recordAt;
    private int recordBytes;

    /** Starts on a payload whose kind is a message batch. */
    public void open(byte[] batch) {
        try {
            payload = batch;
            requestCount = BigEndian.getInt(batch, MessageBatchEncoder.REQUEST_COUNT_AT);
            int headBytes = BigEndian.getInt(batch, MessageBatchEncoder.HEAD_BYTES_AT);
            nextRecordAt = Math.addExact(MessageBatchEncoder.HEADS_AT, headBytes);
            if (requestCount < 0 || headBytes < 0 || nextRecordAt > batch.length) {
                throw damaged("heads of " + headBytes + " bytes for " + requestCount + " requests");
            }
            heads.over(batch, MessageBatchEncoder.HEADS_AT, nextRecordAt);
        } catch (IndexOutOfBoundsException | ArithmeticException e) {
            throw damaged(e.toString());
        }
    }

    /** Where the records begin, which fill the rest of the payload; before the first message only. */
    public int recordsAt() {
        return nextRecordAt;
    }

    public int requestCount() {
        return requestCount;
    }

    public void nextRequest() {
        try {
            int flags = Byte.toUnsignedInt(heads.getByte());
            if ((flags & MessageBatchEncoder.MORE_FLAGS) != 0) {
                flags |= Byte.toUnsignedInt(heads.getByte()) << Byte.SIZE;
            }
            if ((flags & ~(KNOWN_FLAGS | ADDED_FLAGS)) != 0) {
                throw new NewerEntryException("a send has request flags " + flags + " of a newer version");
            }
            topicId = heads.getCount();
            queueNumber = heads.getCount();
            messageCount = heads.getCount();
            stamped = (flags & MessageBatchEncoder.STAMPED) != 0;
            if (stamped) {
                producerId = heads.getLong();
                epoch = heads.getCount();
                firstSequence = heads.getVarint();
            }
            half = (flags & MessageBatchEncoder.HALF) != 0;
            untilResolved = (flags & MessageBatchEncoder.UNTIL_RESOLVED) != 0;
            keyOrder = (flags & MessageBatchEncoder.KEY_ORDER) != 0;
            expires = (flags & MessageBatchEncoder.EXPIRES) != 0;
            if (half) {
                firstCheckMillis = heads.getVarint();
                producerGroup = new String(heads.getBytes(heads.getCount()), StandardCharsets.UTF_8);
            }
            later = (flags & MessageBatchEncoder.LATER) != 0;
            whetherDue = flags & (MessageBatchEncoder.WAITS | MessageBatchEncoder.DUE);
            if (later) {
                dueMillis = heads.getVarint();
                instead = heads.getVarint() - 1;
            }
            named = (flags & MessageBatchEncoder.NAMED) == 0
                    ? null
                    : new NameChange(
                            new String(heads.getBytes(heads.getCount()), StandardCharsets.UTF_8),
                            (flags & MessageBatchEncoder.CANCELS) != 0);
            resends = (flags & MessageBatchEncoder.RESENDS) == 0
                    ? null
                    : new SendRequest.Letter(QueueId.unpack(heads.getVarint()), heads.getVarint(), heads.getVarint());
        } catch (IndexOutOfBoundsException e) {
            throw damaged(e.toString());
        }
    }

    public void nextMessage() {
        try {
            tagHash = heads.getInt();
            recordBytes = heads.getCount();
            orderKey = untilResolved ? heads.getLong() : HalfMessage.UNORDERED;
            timeToLive = expires ? heads.getVarint() : 0;
        } catch (IndexOutOfBoundsException e) {
            throw damaged(e.toString());
        }
        recordAt = nextRecordAt;
        if (recordBytes > payload.length - recordAt) {
            throw damaged("record of " + recordBytes + " bytes at " + recordAt);
        }
        nextRecordAt += recordBytes;
    }

    /** Passes over the messages of the current request. */
    public void skipMessages() {
        for (int i = 0; i < messageCount; i++) {
            nextMessage();
        }
    }

    /** Where in the payload the records end, once all messages were passed. */
    public int end() {
        return nextRecordAt;
    }

    public int topicId() {
        return topicId;
    }

    public int queueNumber() {
        return queueNumber;
    }

    public int messageCount() {
        return messageCount;
    }

    /** Whether the current request has a producer stamp; the three below are meaningless otherwise. */
    public boolean stamped() {
        return stamped;
    }

    public long producerId() {
        return producerId;
    }

    public int epoch() {
        return epoch;
    }

    public long firstSequence() {
        return firstSequence;
    }

    /** Whether the current request's message is a half message; the two below are meaningless otherwise. */
    public boolean half() {
        return half;
    }

    public long firstCheckMillis() {
        return firstCheckMillis;
    }

    public String producerGroup() {
        return producerGroup;
    }

    /** Whether the current request is a delayed message. The next 3 methods are meaningless otherwise. */
    public boolean later() {
        return later;
    }

    /**
     * Whether the message must wait. The leader decides this by its clock, because log time can stay ahead long after a
     * brief clock error.
     */
    public boolean isBeforeItsTime(long logTime) {
        return whetherDue == 0 ? dueMillis > logTime : whetherDue == MessageBatchEncoder.WAITS;
    }

    public long dueMillis() {
        return dueMillis;
    }

    /** Id of the timer that it replaces; -1 when it is new. */
    public long instead() {
        return instead;
    }

    /** Null unless the current request sets or cancels a named message. */
    public @Nullable NameChange named() {
        return named;
    }

    /** See {@link SendRequest#resends}. */
    public SendRequest.@Nullable Letter resends() {
        return resends;
    }

    /** Returns the current request's stamp. Allocates, so it is not for the hot path. */
    public @Nullable ProducerStamp stamp() {
        return stamped ? new ProducerStamp(producerId, epoch, firstSequence) : null;
    }

    /** Whether the current request's half messages are checked until they are resolved. */
    public boolean untilResolved() {
        return untilResolved;
    }

    /** See {@link SendRequest#keyOrder}. */
    public boolean keyOrder() {
        return keyOrder;
    }

    public long orderKey() {
        return orderKey;
    }

    /** See {@link SendRequest.Message#timeToLive}. */
    public long timeToLive() {
        return timeToLive;
    }

    public int tagHash() {
        return tagHash;
    }

    /** The entry; not to be changed. */
    public byte[] payload() {
        return payload;
    }

    /** Offset of the current message's record in the payload. */
    public int recordAt() {
        return recordAt;
    }

    public int recordBytes() {
        return recordBytes;
    }

    private UnreadableEntryException damaged(String what) {
        return new UnreadableEntryException("message batch of " + payload.length + " bytes: " + what);
    }
}
