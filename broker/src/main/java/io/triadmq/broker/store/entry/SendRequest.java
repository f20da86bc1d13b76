package io.triadmq.broker.store.entry;

import io.triadmq.broker.store.model.NameChange;
import io.triadmq.broker.store.model.ProducerStamp;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.protocol.message.MessageRecordBuilder;
import java.util.List;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one send request, all for one queue.
 *
 * @param stamp identity for recognising retries; null for stock clients
 * @param half null unless the messages wait for their resolutions; several need a stamp
 * @param later null unless there is one message, which waits for its time. The sequences of messages that wait are
 *     counted apart from those of others.
 * @param keyOrder whether a message with a key waits behind the pending half messages of that key; only without {@code half} and
 *     {@code later}
 * @param resends null unless the message is stored only if this dead letter is open; needs a stamp
 */
public record SendRequest(
        QueueId queue,
        List<Message> messages,
        @Nullable ProducerStamp stamp,
        @Nullable Half half,
        @Nullable Later later,
        boolean keyOrder,
        @Nullable Letter resends) {
    public SendRequest(
            QueueId queue,
            List<Message> messages,
            @Nullable ProducerStamp stamp,
            @Nullable Half half,
            @Nullable Later later,
            boolean keyOrder) {
        this(queue, messages, stamp, half, later, keyOrder, null);
    }

    public SendRequest(
            QueueId queue,
            List<Message> messages,
            @Nullable ProducerStamp stamp,
            @Nullable Half half,
            @Nullable Later later) {
        this(queue, messages, stamp, half, later, false);
    }

    public SendRequest(QueueId queue, List<Message> messages, @Nullable ProducerStamp stamp) {
        this(queue, messages, stamp, null, null);
    }

    public SendRequest(QueueId queue, List<Message> messages, @Nullable ProducerStamp stamp, @Nullable Half half) {
        this(queue, messages, stamp, half, null);
    }

    public SendRequest resending(Letter letter) {
        return new SendRequest(queue, messages, stamp, half, later, keyOrder, letter);
    }

    /**
     * The dead letter that a send resends.
     *
     * @param firstKept as in {@link ConsumerCommand.MarkDeadLetters}
     */
    public record Letter(QueueId queue, long offset, long firstKept) {}

    /**
     * The transaction data of half messages.
     *
     * @param producerGroup receives the transaction checks
     * @param firstCheckMillis the minimum delay before the first check
     * @param orderKeys empty for RocketMQ's kind of transaction. Otherwise the messages are checked until they are
     *     resolved, and this has the order key of each
     */
    public record Half(String producerGroup, long firstCheckMillis, List<Long> orderKeys) {
        public Half(String producerGroup, long firstCheckMillis) {
            this(producerGroup, firstCheckMillis, List.of());
        }

        public boolean untilResolved() {
            return !orderKeys.isEmpty();
        }
    }

    /**
     * The delivery time of a delayed message.
     *
     * @param dueMillis since 1970
     * @param instead for a copy of a pending message, the id of the timer that it replaces; the copy is dropped if that
     *     timer is gone. {@link Timer#NONE} for a new message
     * @param waits false if the time has passed by the leader's clock, so that the message is visible at once
     * @param named null for a message without a name
     */
    public record Later(
            long dueMillis,
            long instead,
            boolean waits,
            @Nullable NameChange named) {
        public Later(long dueMillis, long instead, boolean waits) {
            this(dueMillis, instead, waits, null);
        }
    }

    /**
     * One record in the stock layout (protocol/PROTOCOL.md#message-records). Its queue offset, physical offset and store timestamp are
     * zero and filled in later. The caller must not change any array that it has passed in.
     */
    public static final class Message {
        private final ObjIntConsumer<byte[]> writer;
        private final int size;
        private final int tagHash;
        private final long timeToLive;

        /** A message that does not expire. */
        public Message(byte[] record, int tagHash) {
            this(record, tagHash, 0);
        }

        public Message(byte[] record, int tagHash, long timeToLive) {
            this(
                    (target, at) -> System.arraycopy(record, 0, target, at, record.length),
                    record.length,
                    tagHash,
                    timeToLive);
        }

        /**
         * A record that is written straight into its entry, which saves one copy of the body. Takes over the builder.
         *
         * @throws io.triadmq.protocol.message.MessageFormatException if the record cannot be written
         */
        public Message(MessageRecordBuilder record, int tagHash, long timeToLive) {
            this(record::writeTo, record.size(), tagHash, timeToLive);
            record.check();
        }

        private Message(ObjIntConsumer<byte[]> writer, int size, int tagHash, long timeToLive) {
            this.writer = writer;
            this.size = size;
            this.tagHash = tagHash;
            this.timeToLive = timeToLive;
        }

        public int size() {
            return size;
        }

        public int tagHash() {
            return tagHash;
        }

        /** Milliseconds for which the message lives once it is deliverable; 0 if it never expires. */
        public long timeToLive() {
            return timeToLive;
        }

        void writeTo(byte[] target, int at) {
            writer.accept(target, at);
        }

        /** A copy of the record. */
        public byte[] record() {
            byte[] record = new byte[size];
            writeTo(record, 0);
            return record;
        }
    }
}
