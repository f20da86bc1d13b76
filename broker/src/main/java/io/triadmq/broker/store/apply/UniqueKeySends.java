package io.triadmq.broker.store.apply;

import io.triadmq.broker.store.entry.MessageBatchCursor;
import io.triadmq.broker.store.entry.RecordChecksum;
import io.triadmq.broker.store.entry.SendResult;
import io.triadmq.broker.store.entry.SendResult.Status;
import io.triadmq.broker.store.index.IndexWriter;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.model.HalfMessage;
import io.triadmq.broker.store.model.IndexRow;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecord;
import io.triadmq.protocol.message.PropertyName;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Deduplicates the sends of unmodified RocketMQ clients by UNIQ_KEY, in topics that enable it. RocketMQ's clients
 * create that key once per message and repeat it in every retry.
 *
 * <p>A message is a duplicate if the topic has stored the same key and body checksum within the window. The response
 * gives the original's offset, whichever queue the retry names. For a half, waiting or delayed message it gives the log
 * position. A batch is a duplicate if all its messages are consecutive in one queue; otherwise all of it is stored. A
 * rolled-back or recalled message does not count, so the application may send it again.
 *
 * <p>Not detected are a retry to another broker group, a retry after the window, and a message whose key is missing or
 * longer than {@link UniqueKeyTable#MAX_KEY_BYTES}. A deliberate second send of one message object is wrongly dropped,
 * because the object keeps its key.
 *
 * <p>Owned by the apply thread.
 *
 * <p>Beyond 1,000,000 keys in a broker group, the topic with the most keys loses its oldest, and {@code
 * triad_unique_keys_forgotten_early_total} counts them. At 2,000 messages per second that is after about 8 minutes. The
 * broker warns when it sees one message object sent twice, except in batches.
 */
final class UniqueKeySends {
    private static final byte[] UNIQ_KEY = PropertyName.UNIQ_KEY.getBytes(StandardCharsets.US_ASCII);

    private final UniqueKeyTable keys;
    private final IndexWriter writer;
    private final HalfApplier halves;
    private final TimerApplier timers;

    UniqueKeySends(UniqueKeyTable keys, IndexWriter writer, HalfApplier halves, TimerApplier timers) {
        this.keys = keys;
        this.writer = writer;
        this.halves = halves;
        this.timers = timers;
    }

    /**
     * One message of the request.
     *
     * @param repeated an earlier one of the request has the same key and body; that one is remembered
     */
    private record Part(
            @Nullable String key,
            int bodyCrc,
            int recordAt,
            int recordBytes,
            int tagHash,
            long timeToLive,
            boolean repeated) {}

    SendResult store(
            MessageBatchCursor request, long windowMillis, long entryPosition, long logTime, StoreBatch batch) {
        Part[] parts = new Part[request.messageCount()];
        Set<String> seen = new HashSet<>();
        for (int i = 0; i < parts.length; i++) {
            request.nextMessage();
            parts[i] = read(request, seen);
        }
        SendResult known = known(request, parts, logTime);
        if (known != null) {
            return known;
        }
        if (!request.half() && !TimerApplier.waits(request, logTime)) {
            return store(request, parts, windowMillis, entryPosition, logTime, batch);
        }
        SendResult waiting = request.half()
                ? halves.store(request, entryPosition, logTime, HalfMessage.NONE)
                : timers.set(request, entryPosition, logTime, Timer.NONE, batch);
        long position = waiting.positions()[0];
        remember(request, parts[0], windowMillis, position, position, logTime, batch);
        return waiting;
    }

    private static Part read(MessageBatchCursor message, Set<String> seen) {
        byte[] data = message.payload();
        int at = message.recordAt();
        int propertiesAt = MessageRecord.propertiesAt(data, at);
        long found = MessageProperties.find(data, propertiesAt, MessageRecord.propertiesLength(data, at), UNIQ_KEY);
        int length = (int) found;
        String key = found < 0 || length > UniqueKeyTable.MAX_KEY_BYTES
                ? null
                : new String(data, (int) (found >>> Integer.SIZE), length, StandardCharsets.UTF_8);
        int bodyCrc = RecordChecksum.bodyCrc(data, at);
        boolean repeated = key != null && message.messageCount() > 1 && !seen.add(bodyCrc + key);
        return new Part(key, bodyCrc, at, message.recordBytes(), message.tagHash(), message.timeToLive(), repeated);
    }

    private @Nullable SendResult known(MessageBatchCursor request, Part[] parts, long logTime) {
        int topicId = request.topicId();
        List<Integer> waiting = new ArrayList<>(0);
        long[] positions = new long[parts.length];
        UniqueKeyTable.Row first = null;
        int queueNumber = 0;
        for (int i = 0; i < parts.length; i++) {
            String key = parts[i].key;
            UniqueKeyTable.Row row = key == null ? null : keys.get(topicId, key, parts[i].bodyCrc, logTime);
            if (row == null
                    || halves.isRolledBack(row.position())
                    || timers.isRecalled(topicId, row.position(), logTime)) {
                return null;
            }
            positions[i] = row.position();
            if (request.keyOrder() && row.queueOffset() == row.position()) {
                waiting.add(i);
                queueNumber = row.queueNumber();
                continue;
            }
            first = first == null ? row : first;
            boolean follows = row.queueNumber() == first.queueNumber()
                    && row.queueOffset() == first.queueOffset() + i - waiting.size();
            if (!follows && !parts[i].repeated) {
                return null;
            }
        }
        return first == null
                ? new SendResult(Status.DUPLICATE, -1, positions, logTime, queueNumber, waiting)
                : new SendResult(
                        Status.DUPLICATE,
                        first.queueOffset(),
                        positions,
                        first.logTime(),
                        first.queueNumber(),
                        waiting);
    }

    private SendResult store(
            MessageBatchCursor request,
            Part[] parts,
            long windowMillis,
            long entryPosition,
            long logTime,
            StoreBatch batch) {
        long firstOffset = writer.open(request.topicId(), request.queueNumber());
        long offset = firstOffset;
        long[] positions = new long[parts.length];
        boolean mayWait = halves.mayHoldBack(request);
        List<Integer> waiting = new ArrayList<>(0);
        for (int i = 0; i < parts.length; i++) {
            Part part = parts[i];
            positions[i] = entryPosition + part.recordAt;
            boolean waits = mayWait
                    && halves.holdBack(
                            request,
                            part.recordAt,
                            part.tagHash,
                            part.timeToLive,
                            entryPosition,
                            logTime,
                            HalfMessage.NONE);
            if (waits) {
                waiting.add(i);
            } else {
                long expiresAt = IndexRow.deadline(logTime, part.timeToLive);
                writer.append(positions[i], part.recordBytes, part.tagHash, 0, expiresAt, logTime, batch);
            }
            long place = waits ? positions[i] : offset++;
            if (!part.repeated) {
                remember(request, part, windowMillis, place, positions[i], logTime, batch);
            }
        }
        return new SendResult(Status.STORED, offset == firstOffset ? -1 : firstOffset, positions, logTime, 0, waiting);
    }

    private void remember(
            MessageBatchCursor request,
            Part part,
            long windowMillis,
            long queueOffset,
            long position,
            long logTime,
            StoreBatch batch) {
        if (part.key != null) {
            UniqueKeyTable.Row row = new UniqueKeyTable.Row(
                    logTime,
                    keys.expiry(logTime, windowMillis),
                    part.bodyCrc,
                    request.queueNumber(),
                    queueOffset,
                    position);
            keys.put(request.topicId(), part.key, row, batch);
        }
    }
}
