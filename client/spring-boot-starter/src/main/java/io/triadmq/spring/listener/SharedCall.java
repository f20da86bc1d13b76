package io.triadmq.spring.listener;

import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.dedup.BatchLimit;
import io.triadmq.client.consume.dedup.MarkBatch;
import io.triadmq.client.internal.batch.CallProgress;
import io.triadmq.client.internal.batch.ExpiryChecks;
import io.triadmq.client.internal.batch.StallGuard;
import io.triadmq.spring.transaction.CallBoundary;
import io.triadmq.spring.transaction.OnceTransaction;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ReflectionUtils;

/**
 * Applies several messages of a {@code batched} method in one transaction. The interceptors surround that transaction once. Owned by the
 * consumer's calling thread.
 */
final class SharedCall {
    private static final Logger LOG = LoggerFactory.getLogger(SharedCall.class);

    private final ListenerGroup group;
    private final CallProgress progress;
    private final ListenerMethod listener;
    private final OnceTransaction once;
    private final BatchLimit limit;
    private final List<ReceivedMessage> messages;
    private final Function<List<ReceivedMessage>, @Nullable Object[]> arguments;

    /** How many messages the transaction has reached. */
    private int reached;

    private boolean committed;

    /** Null until the transaction has marked the messages. */
    private @Nullable CallBoundary boundary;

    private boolean failedAfterCommit;
    private @Nullable Exception failureOfLastCall;

    SharedCall(
            ListenerGroup group,
            CallProgress progress,
            ListenerMethod listener,
            OnceTransaction once,
            BatchLimit limit,
            List<ReceivedMessage> messages,
            Function<List<ReceivedMessage>, @Nullable Object[]> arguments) {
        this.group = group;
        this.progress = progress;
        this.listener = listener;
        this.once = once;
        this.limit = limit;
        this.messages = messages;
        this.arguments = arguments;
    }

    /**
     * Returns whether the first {@link #size} messages are applied. If not, the caller must deliver each of them alone. That includes
     * a batch that an interceptor has skipped, or whose failure it has swallowed, because that decision may concern only one message.
     */
    boolean run() {
        try {
            listener.intercept(group.name(), () -> committed ? messages.subList(0, reached) : messages, this::inPool);
            return committed;
        } catch (Throwable e) { // An Error of one call must not count against the other messages either.
            if (failedAfterCommit && e instanceof Exception failure) {
                failureOfLastCall = failure;
                return true;
            }
            if (boundary != null && boundary.hasRefusedSuspension()) {
                explainOnce("begins a second transaction");
                return false;
            }
            LOG.info(
                    "{} failed on {} messages, so they are repeated one by one: {}",
                    listener.name(),
                    messages.size(),
                    e.toString());
            return false;
        }
    }

    /** Returns for how many messages the result of {@link #run} holds; at least 1. */
    int size() {
        return reached > 0 ? reached : messages.size();
    }

    /** Returns the exception of a callback after the commit. Only the last call of a batch can have registered that callback. */
    @Nullable
    Exception failureOfLastCall() {
        return failureOfLastCall;
    }

    private void inPool() {
        if (listener.limitedByPool()) {
            once.whenPoolHasRoom(this::transact);
        } else {
            transact();
        }
    }

    private void transact() {
        // The wait for the pool may have used up a message's time. The caller then delivers each message alone, after a
        // check of its own.
        if (messages.stream().anyMatch(message -> ExpiryChecks.mayExpireWithin(message, limit.abortMillis()))) {
            return;
        }
        BatchLimit.Timer timer = limit.start();
        reached = 0;
        committed = false;
        boundary = null;
        try {
            once.runShared(messages, (marks, flush) -> runCalls(marks, flush, timer));
            committed = true;
        } finally {
            failedAfterCommit = !committed && boundary != null && boundary.isCommitted();
            committed |= failedAfterCommit;
            progress.endTraces(committed);
            if (!committed) {
                timer.failed(messages.size());
            }
        }
    }

    /** Calls the method until the messages or the time run out, or a call needs the commit. Returns how many messages it has covered. */
    private int runCalls(MarkBatch marks, Runnable flush, BatchLimit.Timer timer) {
        boolean holdsUpOthers = sizeOfNextCall() < messages.size() && progress.hasSeveralLines(messages);
        StallGuard guard = new StallGuard(() -> timer.abort(marks), limit.abortMillis(), progress, holdsUpOthers);
        Runnable beforeCommit = () -> {
            guard.stop();
            guard.requireNotAborted();
        };
        CallBoundary calls = new CallBoundary(flush, beforeCommit, guard::stop);
        boundary = calls;
        while (true) {
            guard.beforeEffect();
            invoke(marks, sizeOfNextCall());
            guard.requireNotAborted();
            if (reached == messages.size() || timer.isOver()) {
                timer.finished(reached);
                return reached;
            }
            String obstacle = calls.separate();
            guard.requireNotAborted();
            if (obstacle != null) {
                explainOnce(obstacle);
                timer.shrinkTo(reached);
                return reached;
            }
        }
    }

    /** With {@code keysInParallel}, a list holds the messages of one key, as it does without batching. */
    private int sizeOfNextCall() {
        if (!listener.signature().takesLists()) {
            return 1;
        }
        String key = messages.get(reached).shardingKey();
        return (int) messages.subList(reached, messages.size()).stream()
                .takeWhile(message -> !group.settings().keysInParallel() || Objects.equals(key, message.shardingKey()))
                .count();
    }

    private void explainOnce(String obstacle) {
        if (group.isFirstReportOf(listener.name() + obstacle)) {
            LOG.warn(
                    "{} gains less from batched = true: no call can follow one that {}. This warning appears once",
                    listener.name(),
                    obstacle);
        }
    }

    /** Calls the method with those of the next messages that are not duplicates. */
    private void invoke(MarkBatch marks, int count) {
        List<ReceivedMessage> fresh = IntStream.range(reached, reached + count)
                .filter(marks::isNew)
                .mapToObj(messages::get)
                .toList();
        reached += count;
        progress.beginEffect(messages.subList(reached - count, reached));
        if (!fresh.isEmpty()) {
            ReflectionUtils.invokeMethod(listener.method(), listener.bean(), arguments.apply(fresh));
        }
    }
}
