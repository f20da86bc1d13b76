package io.triadmq.client.consume.internal.concurrent;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Fate;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.internal.assignment.AssignedQueue;
import io.triadmq.client.consume.internal.concurrent.ConcurrentAssignedQueue.Slice;
import io.triadmq.client.consume.internal.listener.BatchWatch;
import io.triadmq.client.consume.internal.listener.ExpiredMessages;
import io.triadmq.client.consume.internal.listener.SendBack;
import io.triadmq.client.consume.internal.listener.WorkPool;
import io.triadmq.client.internal.ListenerCall;
import io.triadmq.client.internal.batch.CallProgress;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.LastingWork;
import io.triadmq.client.route.Settings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls a {@link ConcurrentListener}, and sends failed messages back to the broker for a retry. If the send-back fails
 * too, the listener gets the message again after 5 s, and its offset stays uncommitted. Thread-safe.
 */
public final class ConcurrentConsumption implements ConcurrentAssignedQueue.Consumer {
    private static final Logger LOG = LoggerFactory.getLogger(ConcurrentConsumption.class);

    private static final Duration PAUSE_AFTER_REFUSAL = Duration.ofSeconds(5);

    private final ConcurrentListener listener;
    private final @Nullable BatchWatch watch;
    private final WorkPool pool;
    private final ClientRuntime runtime;
    private final SendBack sendBack;
    private final ExpiredMessages expired;
    private final @Nullable RetriesInPlace inPlace;

    /** @param inPlace null unless the consumer broadcasts, and so sends back only its dead letters */
    public ConcurrentConsumption(
            ConcurrentListener listener,
            @Nullable BatchWatch watch,
            WorkPool pool,
            ClientRuntime runtime,
            SendBack sendBack,
            ExpiredMessages expired,
            @Nullable RetriesInPlace inPlace) {
        this.listener = listener;
        this.watch = watch;
        this.pool = pool;
        this.runtime = runtime;
        this.sendBack = sendBack;
        this.expired = expired;
        this.inPlace = inPlace;
    }

    @Override
    public void consume(List<Slice> slices) {
        List<Runnable> tasks = new ArrayList<>(slices.size());
        for (Slice slice : slices) {
            tasks.add(() -> attempt(slice, slice.messages()));
        }
        pool.submitAll(tasks);
    }

    private void attempt(Slice slice, List<ReceivedMessage> offered) {
        List<ReceivedMessage> messages = expired.dropFrom(offered);
        if (messages.isEmpty()) {
            finishExpired(slice, offered);
            return;
        }
        if (!slice.begin(messages, ClientRuntime.monotonicMillis())) {
            return; // the queue was revoked or reset
        }
        ListenerCall call = ListenerCall.open(() -> !slice.isRevoked(), slice::restartClock);
        ConcurrentListener.Result result;
        try (call) {
            result = call(slice, messages);
        }
        if (!slice.returned(messages)) {
            LOG.warn("the listener returned too late for {}; it will be redelivered", messages.get(0));
        } else if (call.isWithdrawn()) {
            slice.end(); // The offset stays before the slice, so the queue's next owner gets it.
        } else {
            expired.reportDropsOf(call, messages, result);
            if (!result.isConsumed(messages)) {
                callAgain(
                        slice,
                        messages.stream().filter(result::isLeftForNextCall).toList());
            }
            settle(slice, slice.retained(messages), result);
        }
    }

    /** The slice begins as for a call, because a revoked queue waits for each overtaken slice to do so. */
    private static void finishExpired(Slice slice, List<ReceivedMessage> messages) {
        if (slice.begin(messages, ClientRuntime.monotonicMillis()) && slice.returned(messages)) {
            slice.finish();
            slice.end();
        }
    }

    /** Gives messages that the listener has not begun to another call. They use no attempt. */
    private void callAgain(Slice slice, List<ReceivedMessage> messages) {
        Slice rest = slice.splitOff(messages);
        if (rest != null) {
            consume(List.of(rest));
        }
    }

    private void settle(Slice slice, List<ReceivedMessage> messages, ConcurrentListener.Result result) {
        if (result.isConsumed(messages)) {
            slice.finish();
            slice.end();
        } else {
            handBack(slice, messages, result, inPlace == null ? sendBack::send : sendBack::deadLetter);
        }
    }

    private ConcurrentListener.Result callListener(Slice slice, List<ReceivedMessage> messages) throws Exception {
        pool.beginCall(messages.get(0), messages.size());
        if (watch == null) {
            return listener.consume(messages);
        }
        CallProgress progress = watch.newProgress(messages, slice::isEnding);
        slice.follow(progress);
        return watch.call(progress, () -> listener.consume(messages), undecided -> callAgain(slice, undecided));
    }

    private ConcurrentListener.Result call(Slice slice, List<ReceivedMessage> messages) {
        try {
            return Settings.given("the listener's result", callListener(slice, Collections.unmodifiableList(messages)));
        } catch (Throwable e) { // an Error also leads to a retry
            LastingWork.failed(LOG, "the listener failed on {}", messages.get(0), e);
            return ConcurrentListener.Result.RETRY_LATER;
        }
    }

    /**
     * Sends back the messages of timed-out listener calls, whose results are then ignored. A revoked queue needs no
     * send-back, because its next owner starts at or before those messages.
     */
    public void timeOutCalls(Collection<AssignedQueue> queues, long startedBefore) {
        for (AssignedQueue queue : queues) {
            ((ConcurrentAssignedQueue) queue).giveUp(startedBefore, (slice, messages) -> {
                LOG.warn("the listener timed out on {}; it will be retried", messages.get(0));
                if (slice.isRevoked()) {
                    slice.end();
                } else {
                    handBack(
                            slice,
                            slice.retained(messages),
                            ConcurrentListener.Result.RETRY_LATER,
                            sendBack::sendOverdue);
                }
            });
        }
    }

    /**
     * Sends the failed messages back, except those that are retried in place. The committed offset may pass a message once the
     * broker has confirmed its send-back.
     */
    private void handBack(
            Slice slice,
            List<ReceivedMessage> messages,
            ConcurrentListener.Result result,
            BiFunction<ReceivedMessage, Fate, CompletableFuture<Void>> send) {
        Map<Boolean, List<ReceivedMessage>> staysHere = messages.stream()
                .filter(message -> !result.of(message).isConsumed())
                .collect(Collectors.partitioningBy(
                        message -> inPlace != null && inPlace.retries(message, result.of(message))));
        List<ReceivedMessage> staying = staysHere.getOrDefault(true, List.of());
        Queue<ReceivedMessage> refused = new ConcurrentLinkedQueue<>();
        CompletableFuture<?>[] answers = staysHere.getOrDefault(false, List.of()).stream()
                .map(message -> send.apply(message, result.of(message)).handle((done, failure) -> {
                    if (failure != null) {
                        LOG.warn("{} could not be sent back, retrying locally: {}", message, failure.getMessage());
                        refused.add(message);
                    }
                    return done;
                }))
                .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(answers).whenComplete((done, failure) -> {
            if (staying.isEmpty() && refused.isEmpty()) {
                slice.finish();
            } else {
                retryHere(
                        slice, Stream.concat(staying.stream(), refused.stream()).toList(), pauseFor(staying, result));
            }
            slice.end();
        });
    }

    /** The messages of a slice are retried together, so the longest pause counts. */
    private Duration pauseFor(List<ReceivedMessage> staying, ConcurrentListener.Result result) {
        return staying.stream()
                .map(message -> Objects.requireNonNull(inPlace).pauseAfter(result.of(message)))
                .max(Comparator.naturalOrder())
                .orElse(PAUSE_AFTER_REFUSAL);
    }

    private void retryHere(Slice slice, List<ReceivedMessage> messages, Duration pause) {
        List<ReceivedMessage> again =
                messages.stream().map(ReceivedMessage::afterLocalAttempt).toList();
        try {
            var _ = runtime.timer()
                    .schedule(() -> pool.submit(() -> attempt(slice, again)), pause.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("closed: {} is not committed and will be redelivered", slice.queue());
        }
    }
}
