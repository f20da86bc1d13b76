package io.triadmq.broker.store.apply;

import io.triadmq.broker.store.deadletter.DeadLetterTable;
import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.entry.MessageBatchCursor;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.entry.SendResult;
import io.triadmq.broker.store.entry.SendResult.Status;
import io.triadmq.broker.store.index.IndexWriter;
import io.triadmq.broker.store.index.ProducerChain;
import io.triadmq.broker.store.kv.StoreBatch;
import io.triadmq.broker.store.model.HalfMessage;
import io.triadmq.broker.store.model.QueueId;
import io.triadmq.broker.store.model.Timer;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.protocol.deadletter.DeadLetterState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies the sends of a log entry: drops duplicates, assigns queue offsets, and writes index rows.
 *
 * <p>An idempotent producer's request is stored if it starts at the next sequence number of its queue. It is a
 * duplicate if it ends at or before the last stored sequence. Any other request is refused as a whole.
 *
 * <p>Deterministic; owned by the apply thread.
 */
final class SendApplier {
    private static final long[] NO_POSITIONS = {};

    private final TopicRegistry topics;
    private final ProducerTable producers;
    private final HalfApplier halves;
    private final TimerApplier timers;
    private final IndexWriter writer;
    private final UniqueKeySends byUniqueKey;
    private final DuplicateOffsetLookup duplicateOffsets;
    private final GaplessLogTime gaplessTime;
    private final DeadLetterTable deadLetters;

    SendApplier(
            TopicRegistry topics,
            ProducerTable producers,
            UniqueKeyTable uniqueKeys,
            HalfApplier halves,
            TimerApplier timers,
            IndexWriter writer,
            DuplicateOffsetLookup duplicateOffsets,
            GaplessLogTime gaplessTime,
            DeadLetterTable deadLetters) {
        this.topics = topics;
        this.producers = producers;
        this.writer = writer;
        this.halves = halves;
        this.timers = timers;
        this.byUniqueKey = new UniqueKeySends(uniqueKeys, writer, this.halves, this.timers);
        this.duplicateOffsets = duplicateOffsets;
        this.gaplessTime = gaplessTime;
        this.deadLetters = deadLetters;
    }

    SendResult[] apply(MessageBatchCursor batchOfMessages, long entryPosition, long storeTime, StoreBatch batch) {
        SendResult[] results = new SendResult[batchOfMessages.requestCount()];
        for (int i = 0; i < results.length; i++) {
            batchOfMessages.nextRequest();
            results[i] = applyRequest(batchOfMessages, entryPosition, storeTime, batch, results, i);
        }
        writer.endEntry(storeTime, batch);
        return results;
    }

    private SendResult applyRequest(
            MessageBatchCursor request,
            long entryPosition,
            long storeTime,
            StoreBatch batch,
            SendResult[] results,
            int slot) {
        TopicSettings topic = topics.get(request.topicId());
        if (topic == null || request.queueNumber() >= topic.queueCount()) {
            request.skipMessages();
            return notStored(Status.NO_SUCH_QUEUE, storeTime, 0);
        }
        if (!timers.makeRoom(request, batch)) {
            request.skipMessages();
            return notStored(Status.NO_SUCH_TIMER, storeTime, 0);
        }
        if (!request.stamped()) {
            // The broker's own copy of a delayed message must not count as a duplicate.
            boolean again = request.later() && request.instead() != Timer.NONE;
            long window = again ? 0 : topic.uniqueKeyWindowMillis();
            if (window > 0) {
                return byUniqueKey.store(request, window, entryPosition, storeTime, batch);
            }
            return request.half()
                    ? storeHalf(request, entryPosition, storeTime, HalfMessage.NONE, batch)
                    : storeNowOrLater(request, entryPosition, storeTime, Timer.NONE, batch);
        }
        boolean apart = request.half() || request.later();
        long queue = ProducerTable.lane(request.topicId(), request.queueNumber(), apart);
        ProducerRow row = producers.get(queue, request.producerId());
        SendResult refused = judge(request, row, storeTime, results, slot);
        SendRequest.Letter letter = request.resends();
        // The sequence comes first, so that the retry of a stored resend is a duplicate and not a refusal.
        if (refused == null && letter != null) {
            refused = markResent(letter, storeTime, batch);
        }
        if (refused != null) {
            request.skipMessages();
            return refused;
        }
        if (row == null) {
            row = new ProducerRow(request.epoch());
        } else if (request.epoch() > row.epoch) {
            row.startEpoch(request.epoch());
        }
        if (apart) {
            return storeApart(request, entryPosition, storeTime, queue, row, batch);
        }
        SendResult stored = store(request, entryPosition, storeTime, row, batch);
        row.lastSequence = request.firstSequence() + request.messageCount() - 1;
        row.lastSentMillis = gaplessTime.at(storeTime);
        producers.changed(queue, request.producerId(), row, batch);
        return stored;
    }

    /** Checks a request's epoch and sequence. Returns null if it must be stored, and otherwise its result. */
    private @Nullable SendResult judge(
            MessageBatchCursor request, @Nullable ProducerRow row, long storeTime, SendResult[] results, int slot) {
        if (row != null && request.epoch() < row.epoch) {
            return notStored(Status.FENCED, storeTime, row.epoch);
        }
        long last = row == null || request.epoch() > row.epoch ? ProducerRow.NONE : row.lastSequence;
        if (request.firstSequence() == last + 1) {
            return null;
        }
        long lastOfRequest = request.firstSequence() + request.messageCount() - 1;
        if (row == null || lastOfRequest > last) {
            return notStored(Status.SEQUENCE_GAP, storeTime, last + 1);
        }
        duplicateOffsets.answer(
                results,
                slot,
                new QueueId(request.topicId(), request.queueNumber()),
                request.half()
                        ? DuplicateOffsetLookup.Kind.HALF
                        : request.later() ? DuplicateOffsetLookup.Kind.DELAYED : DuplicateOffsetLookup.Kind.ORDINARY,
                row.lastQueueOffset,
                last - lastOfRequest,
                request.messageCount());
        return notStored(Status.DUPLICATE, storeTime, request.queueNumber());
    }

    /** Closes an open dead letter. Returns null if its resend must be stored, and otherwise the send's result. */
    private @Nullable SendResult markResent(SendRequest.Letter letter, long storeTime, StoreBatch batch) {
        if (!topics.hasQueue(letter.queue())) {
            return notStored(Status.LETTER_NOT_MARKED, storeTime, 0);
        }
        if (deadLetters.of(letter.queue()).of(letter.offset()) != DeadLetterState.OPEN) {
            return notStored(Status.LETTER_CLOSED, storeTime, 0);
        }
        ConsumerCommand.MarkDeadLetters mark = new ConsumerCommand.MarkDeadLetters(
                letter.queue(), letter.offset(), letter.offset() + 1, DeadLetterState.RESENT, letter.firstKept());
        return deadLetters.mark(mark, batch) instanceof CommandResult.Done
                ? null
                : notStored(Status.LETTER_NOT_MARKED, storeTime, 0);
    }

    /** Stores half or delayed messages, which have their own sequence space and are identified by log position. */
    private SendResult storeApart(
            MessageBatchCursor request,
            long entryPosition,
            long storeTime,
            long lane,
            ProducerRow row,
            StoreBatch batch) {
        SendResult stored = request.half()
                ? storeHalf(request, entryPosition, storeTime, row.lastQueueOffset, batch)
                : storeNowOrLater(request, entryPosition, storeTime, row.lastQueueOffset, batch);
        row.lastSequence = request.firstSequence() + request.messageCount() - 1;
        row.lastQueueOffset = stored.positions()[request.messageCount() - 1];
        row.lastSentMillis = gaplessTime.at(storeTime);
        producers.changed(lane, request.producerId(), row, batch);
        return stored;
    }

    private SendResult storeNowOrLater(
            MessageBatchCursor request, long entryPosition, long storeTime, long previous, StoreBatch batch) {
        if (!TimerApplier.waits(request, storeTime)) {
            return store(request, entryPosition, storeTime, null, batch);
        }
        request.nextMessage();
        return timers.set(request, entryPosition, storeTime, previous, batch);
    }

    private SendResult storeHalf(
            MessageBatchCursor request, long entryPosition, long storeTime, long previous, StoreBatch batch) {
        long[] positions = new long[request.messageCount()];
        for (int i = 0; i < positions.length; i++) {
            request.nextMessage();
            long before = i == 0 ? previous : positions[i - 1];
            positions[i] =
                    halves.store(request, entryPosition, storeTime, before).positions()[0];
        }
        return new SendResult(Status.STORED, positions[0], positions, storeTime, 0);
    }

    /** @param producer whose chain of messages is continued; null for a send that is in no chain */
    private SendResult store(
            MessageBatchCursor request,
            long entryPosition,
            long storeTime,
            @Nullable ProducerRow producer,
            StoreBatch batch) {
        long firstOffset = writer.open(request.topicId(), request.queueNumber());
        long offset = firstOffset;
        long[] positions = new long[request.messageCount()];
        boolean mayWait = halves.mayHoldBack(request);
        List<Integer> waiting = mayWait ? new ArrayList<>() : List.of();
        for (int i = 0; i < positions.length; i++) {
            request.nextMessage();
            positions[i] = entryPosition + request.recordAt();
            long previous = producer == null ? ProducerRow.NONE : producer.lastQueueOffset;
            long stored;
            if (mayWait
                    && halves.holdBack(
                            request,
                            request.recordAt(),
                            request.tagHash(),
                            request.timeToLive(),
                            entryPosition,
                            storeTime,
                            previous)) {
                waiting.add(i);
                stored = ProducerChain.waitingAt(positions[i]);
            } else {
                long link = ProducerChain.link(offset, previous);
                long expiresAt = TimerApplier.expiresAt(request, storeTime);
                writer.append(
                        positions[i], request.recordBytes(), request.tagHash(), link, expiresAt, storeTime, batch);
                stored = offset++;
            }
            if (producer != null) {
                producer.lastQueueOffset = stored;
            }
        }
        return new SendResult(
                Status.STORED, offset == firstOffset ? -1 : firstOffset, positions, storeTime, 0, waiting);
    }

    private static SendResult notStored(Status status, long storeTime, long detail) {
        return new SendResult(status, -1, NO_POSITIONS, storeTime, detail);
    }
}
