package io.triadmq.broker.service.messaging.produce;

import io.triadmq.broker.service.messaging.stats.TrafficMeter;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.ProposalOutcomes;
import io.triadmq.broker.store.entry.SendResult;
import io.triadmq.raftlog.AppendOutcome;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A proposed send that waits for its outcome. It reports the log's outcome or the timeout, whichever comes first. It extends
 * {@link AtomicBoolean} (true once it has reported) to save one allocation per send.
 */
final class SendInFlight extends AtomicBoolean implements Consumer<AppendOutcome<SendResult>> {
    private static final long serialVersionUID = 1L;

    private final transient Context context;
    private final transient Consumer<Outcome<ProduceResult>> done;
    private final boolean oneWay;
    private final long recordBytes;
    private final String topic;
    private final int queueId;
    private final @Nullable String uniqueKey;
    private final transient @Nullable LongFunction<String> recallHandle;
    final long startNanos;

    /** The objects that all sends of a node share. */
    record Context(ProposalOutcomes outcomes, SendDeadlines deadlines, MessageIds ids, TrafficMeter traffic) {}

    /** @param recallHandle builds the recall handle from the message's log position; null if the message cannot be recalled */
    SendInFlight(
            Context context,
            ProduceRequest request,
            String topic,
            int queueId,
            long recordBytes,
            @Nullable String uniqueKey,
            @Nullable LongFunction<String> recallHandle,
            Consumer<Outcome<ProduceResult>> done) {
        this.context = context;
        this.done = done;
        this.oneWay = request.oneWay();
        this.recordBytes = recordBytes;
        this.topic = topic;
        this.queueId = queueId;
        this.uniqueKey = uniqueKey;
        this.recallHandle = recallHandle;
        this.startNanos = context.deadlines.now();
    }

    boolean isAnswered() {
        return get();
    }

    @Override
    public void accept(AppendOutcome<SendResult> outcome) {
        count(outcome);
        if (!compareAndSet(false, true)) {
            return;
        }
        switch (outcome) {
            case AppendOutcome.Applied<SendResult> applied -> report(applied.result());
            case AppendOutcome.Refused<SendResult> refused -> done.accept(context.outcomes.refused(refused));
            case AppendOutcome.Unknown<SendResult> unknown -> done.accept(new Outcome.Unknown<>(unknown.detail()));
        }
    }

    /** Ends a send that the log did not accept, without a report. */
    void abandon() {
        set(true);
    }

    /** Reports a timeout. The message may still be stored later. */
    void expire(long afterMillis) {
        if (compareAndSet(false, true)) {
            done.accept(new Outcome.Unknown<>(
                    "no majority confirmed the message within " + afterMillis + " ms; it may still be stored"));
        }
    }

    private void count(AppendOutcome<SendResult> outcome) {
        // A send that the log has refused may be retried, at this node or at the next leader.
        if (oneWay && !(outcome instanceof AppendOutcome.Refused)) {
            context.traffic.endedOneWay();
        }
        if (outcome instanceof AppendOutcome.Applied<SendResult> applied
                && applied.result().status() == SendResult.Status.STORED) {
            context.traffic.stored(
                    topic, applied.result().positions().length, recordBytes, context.deadlines.now() - startNanos);
        }
    }

    private void report(SendResult result) {
        switch (result.status()) {
            case STORED ->
                done.accept(stored(result, context.ids.fresh(result.positions()), queueId, /* duplicate= */ false));
            // A duplicate gets the ids of the first attempt, which may name an earlier leader.
            case DUPLICATE ->
                context.ids.original(
                        result,
                        (found, ids) -> done.accept(stored(found, ids, found.detail(), /* duplicate= */ true)),
                        done);
            case SEQUENCE_GAP -> done.accept(Outcome.done(new ProduceResult.SequenceGap(result.detail())));
            case FENCED -> done.accept(Outcome.done(new ProduceResult.Fenced(result.detail())));
            case LETTER_CLOSED ->
                done.accept(Outcome.refused(Cause.ILLEGAL_OPERATION, "the dead letter is already resent or discarded"));
            case LETTER_NOT_MARKED ->
                done.accept(Outcome.refused(
                        Cause.INVALID_REQUEST,
                        "the dead letters have just been purged, or their states alternate too often; resend or discard"
                                + " them in order"));
            default ->
                done.accept(Outcome.refused(
                        Cause.NO_SUCH_TOPIC, "topic[" + topic + "] has no queue " + queueId + " any more"));
        }
    }

    private Outcome<ProduceResult> stored(SendResult result, String messageIds, long queue, boolean duplicate) {
        return Outcome.done(new ProduceResult.Stored(
                messageIds,
                queue,
                result.firstQueueOffset(),
                uniqueKey,
                recallHandle(result),
                duplicate,
                result.waiting()));
    }

    /** For a message that is still delayed, apply reports the log position in place of a queue offset. */
    private @Nullable String recallHandle(SendResult result) {
        if (recallHandle == null || result.positions().length != 1) {
            return null;
        }
        boolean delayed = result.positions()[0] == result.firstQueueOffset();
        return delayed ? recallHandle.apply(result.firstQueueOffset()) : null;
    }
}
