package io.triadmq.client.consume.dedup;

import io.triadmq.client.CallResult;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.dedup.OnceListener.MessageEffect;
import io.triadmq.client.internal.ErrorText;
import io.triadmq.client.internal.batch.CallProgress;
import io.triadmq.client.internal.batch.ExpiryChecks;
import io.triadmq.client.internal.batch.StallGuard;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the messages of one call of a batched {@link OnceListener}, several in each database transaction. The
 * transaction holds each message's effect (the application's work) and its mark (a row that makes a redelivery skip the
 * effect).
 *
 * <p>After any failure of a shared transaction, its messages are repeated one per transaction, so only a message that
 * fails alone counts as failed. The marks make that safe even if the failed commit has taken effect. Owned by the
 * consumer's calling thread.
 */
final class BatchedCall<T> {
    /** Logs under the name of the public class, by which applications configure their logging. */
    private static final Logger LOG = LoggerFactory.getLogger(OnceListener.class);

    private final BatchDedupStore<T> store;
    private final Function<ReceivedMessage, DedupKey> key;
    private final MessageEffect<? super T> effect;
    private final BatchLimit limit;
    private final List<ReceivedMessage> messages;
    private final BatchLimit.Timer callTimer;
    private final CallProgress progress;

    /** A shared transaction has committed the messages from its first one up to this index, exclusive. */
    private int committedUntil;

    /** The messages before this index run alone, because their shared transaction has failed. */
    private int aloneUntil;

    /** How many messages the current shared transaction has reached. */
    private int reached;

    /** @param key throws for a message that has no key */
    BatchedCall(
            BatchDedupStore<T> store,
            Function<ReceivedMessage, DedupKey> key,
            MessageEffect<? super T> effect,
            BatchLimit limit,
            List<ReceivedMessage> messages) {
        this.store = store;
        this.key = key;
        this.effect = effect;
        this.limit = limit;
        this.messages = messages;
        this.callTimer = limit.start();
        this.progress = CallProgress.of(messages);
    }

    /**
     * Returns the function that applies the call's messages one after the other, and throws for a message that fails.
     *
     * @param endsInTime whether the call leaves its remaining messages when it has used up its time
     */
    <R extends CallResult> CallResult.One<R> applying(R success, R leave, boolean endsInTime) {
        CallProgress.Steps<R> steps = new CallProgress.Steps<>() {
            @Override
            public boolean isDecided(int index) {
                return index < committedUntil;
            }

            @Override
            public boolean isOutOfTime(int index) {
                return endsInTime && index >= aloneUntil && callTimer.isOver();
            }

            @Override
            public R deliver(int index) throws Exception {
                apply(index);
                return success;
            }
        };
        return message -> progress.deliverNext(steps, leave);
    }

    private void apply(int index) throws Exception {
        if (index >= committedUntil && index >= aloneUntil) {
            tryShared(index);
        }
        if (index >= committedUntil) {
            runAlone(messages.get(index));
        }
    }

    private void tryShared(int from) {
        List<DedupKey> keys = sharedKeys(from);
        if (keys.size() < 2) {
            return;
        }
        BatchLimit.Timer timer = limit.start();
        reached = 0;
        try {
            store.runBatchOf(keys, (marks, transaction) -> {
                boolean holdsUpOthers = progress.hasSeveralLines(messages.subList(from, from + keys.size()));
                StallGuard guard =
                        new StallGuard(() -> timer.abort(marks), limit.abortMillis(), progress, holdsUpOthers);
                timer.runEffects(guard, keys.size(), () -> {
                    int index = reached++;
                    progress.beginEffect(List.of(messages.get(from + index)));
                    if (marks.isNew(index)) {
                        effect.run(messages.get(from + index), transaction);
                    }
                });
                marks.keepFirst(reached);
                timer.finished(reached);
            });
            committedUntil = from + reached;
        } catch (Throwable e) { // An Error of one effect must not count against the other messages either.
            progress.endTraces(/* committed= */ false);
            timer.failed(keys.size());
            aloneUntil = from + (reached > 0 ? reached : keys.size());
            LOG.info(
                    "a transaction of {} messages has failed, so they are repeated one by one: {}",
                    keys.size(),
                    ErrorText.withCause(e));
        }
    }

    /** Returns the keys of the messages that may share a transaction. A retried message would probably fail the others. */
    private List<DedupKey> sharedKeys(int from) {
        List<DedupKey> keys = new ArrayList<>();
        for (ReceivedMessage message : messages.subList(from, Math.min(messages.size(), from + limit.size()))) {
            boolean mayShare = message.reconsumeTimes() == 0
                    && progress.owns(message)
                    && !ExpiryChecks.mayExpireWithin(message, limit.abortMillis());
            DedupKey mark = mayShare ? keyOrNull(message) : null;
            if (mark == null) {
                break;
            }
            keys.add(mark);
        }
        return keys;
    }

    private @Nullable DedupKey keyOrNull(ReceivedMessage message) {
        try {
            return key.apply(message);
        } catch (RuntimeException reportedWhenItRunsAlone) {
            return null;
        }
    }

    private void runAlone(ReceivedMessage message) throws Exception {
        progress.beginEffect(List.of(message));
        for (int tries = 1; !ExpiryChecks.drop(message); tries++) {
            BatchLimit.Timer timer = limit.start();
            try {
                boolean unused = store.runOnce(key.apply(message), transaction -> effect.run(message, transaction));
                timer.finished(1);
                return;
            } catch (Exception e) {
                if (!BatchLimit.repeatsAlone(e, tries)) {
                    throw e;
                }
            }
        }
    }
}
