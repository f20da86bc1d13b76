package io.triadmq.spring.listener;

import io.triadmq.client.CallResult;
import io.triadmq.client.Fate;
import io.triadmq.client.OrderlyContext;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.dedup.BatchLimit;
import io.triadmq.client.internal.ErrorText;
import io.triadmq.client.internal.ListenerCall;
import io.triadmq.client.internal.batch.CallProgress;
import io.triadmq.client.internal.batch.ExpiryChecks;
import io.triadmq.client.internal.intercept.PassedLane;
import io.triadmq.spring.DeadLetterException;
import io.triadmq.spring.ListenerErrorHandler;
import io.triadmq.spring.ListenerFailure;
import io.triadmq.spring.PayloadConverter;
import io.triadmq.spring.Recovery;
import io.triadmq.spring.internal.UnreadableInOrderException;
import io.triadmq.spring.transaction.OnceTransaction;
import java.io.IOException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the messages of one call of a consumer to their methods. Consecutive messages of a method form a batch. A retried
 * message is delivered alone, so that it does not take the rest of its batch to the dead-letter topic.
 *
 * <p>Owned by the consumer's calling thread.
 */
final class Delivery {
    private static final Logger LOG = LoggerFactory.getLogger(Delivery.class);

    private static final Fate CONSUMED = new Fate(Fate.Kind.CONSUMED, null);
    private static final Fate RETRY = new Fate(Fate.Kind.AGAIN, null);
    private static final Fate NOT_BEGUN = Recovery.hold().fate();

    /** A message's values for the parameters of its method. */
    private record Converted(List<@Nullable Object> values, List<@Nullable Object> batchKey) {}

    private final ListenerCall consumerCall = ListenerCall.current();
    private final ListenerGroup group;
    private final PayloadConverter converter;
    private final List<ReceivedMessage> messages;
    private final @Nullable OrderlyContext context;
    private final IdentityHashMap<ReceivedMessage, Converted> converted = new IdentityHashMap<>();
    private final IdentityHashMap<ReceivedMessage, Exception> unconvertible = new IdentityHashMap<>();
    private final IdentityHashMap<ReceivedMessage, Fate> decided = new IdentityHashMap<>();

    /** The messages before this index are delivered one per call, because their batch has failed. */
    private int aloneUntil;

    /** Both are null unless the methods are {@code batched}. */
    private final @Nullable BatchLimit limit;

    private final BatchLimit.@Nullable Timer timer;
    private final CallProgress progress;

    Delivery(
            ListenerGroup group,
            PayloadConverter converter,
            List<ReceivedMessage> messages,
            @Nullable OrderlyContext context) {
        this.group = group;
        this.converter = converter;
        this.messages = messages;
        this.context = context;
        this.limit = group.batchLimit();
        this.timer = limit == null ? null : limit.start();
        this.progress = CallProgress.of(messages);
    }

    /**
     * Returns the function that delivers the messages one after the other, for as long as the consumer allows.
     *
     * @param leave the result for a message that is not begun
     */
    <R extends CallResult> CallResult.One<R> delivering(Function<Fate, R> results, R leave) {
        CallProgress.Steps<R> steps = new CallProgress.Steps<>() {
            @Override
            public boolean isDecided(int index) {
                return decided.containsKey(messages.get(index));
            }

            @Override
            public boolean isOutOfTime(int index) {
                return context != null && timer != null && index >= aloneUntil && timer.isOver();
            }

            @Override
            public R deliver(int index) {
                return results.apply(fateOf(index, messages.get(index)));
            }
        };
        return message -> progress.deliverNext(steps, leave);
    }

    /** Delivers the message of a call that has only one. */
    Fate fateOf(ReceivedMessage only) {
        return fateOf(0, only);
    }

    private Fate fateOf(int index, ReceivedMessage message) {
        Fate fate = deliver(index, message);
        // An interceptor may have swallowed the exception that withdrew the call.
        return consumerCall.isWithdrawn() ? NOT_BEGUN : fate;
    }

    /** Delivers the batch that starts with this message, unless an earlier batch had it. */
    private Fate deliver(int index, ReceivedMessage message) {
        if (consumerCall.isWithdrawn()) {
            return NOT_BEGUN;
        }
        Fate known = decided.get(message);
        if (known != null) {
            return known;
        }
        if (ExpiryChecks.drop(message)) {
            return CONSUMED;
        }
        ListenerMethod method = group.methodFor(message);
        if (method == null) {
            progress.beginEffect(List.of(message));
            return unsubscribed(message);
        }
        List<ReceivedMessage> batch = batchFrom(index, method);
        OnceTransaction once = method.once();
        if (limit != null && once != null) {
            return batch.size() <= 1
                    ? deliverAlone(method, limit, message)
                    : deliverShared(
                            index,
                            method,
                            batch,
                            new SharedCall(group, progress, method, once, limit, batch, argumentsOf(method)));
        }
        Exception failure = batch.isEmpty() ? unconvertible.get(message) : call(method, batch);
        if (failure != null && batch.size() <= 1) {
            return recover(method, new ListenerFailure(group.name(), message, failure));
        }
        if (failure != null) {
            ErrorText.log(
                    LOG,
                    failure,
                    () -> LOG.warn(
                            "{} failed on {} messages, starting with {}",
                            method.name(),
                            batch.size(),
                            describe(message),
                            failure));
            if (method.errorHandler() != null) {
                aloneUntil = index + batch.size();
                batch.forEach(converted::remove); // the method may have changed the payloads
                return deliver(index, message);
            }
            batch.forEach(each -> consumerCall.failed(each, failure));
        }
        Fate fate = failure == null ? CONSUMED : RETRY;
        batch.forEach(each -> decided.put(each, fate));
        return fate;
    }

    private Fate deliverShared(int index, ListenerMethod method, List<ReceivedMessage> batch, SharedCall call) {
        boolean applied = call.run();
        List<ReceivedMessage> reached = batch.subList(0, call.size());
        if (applied) {
            reached.forEach(each -> decided.put(each, CONSUMED));
            Exception failure = call.failureOfLastCall();
            if (failure != null) {
                ReceivedMessage last = reached.get(reached.size() - 1);
                decided.put(last, recover(method, new ListenerFailure(group.name(), last, failure)));
            }
            return deliver(index, batch.get(0));
        }
        aloneUntil = index + reached.size();
        reached.forEach(converted::remove); // the method may have changed the payloads
        return deliver(index, batch.get(0));
    }

    /** Delivers one message of a {@code batched} method. A conflict with another thread's batch uses no attempt. */
    private Fate deliverAlone(ListenerMethod method, BatchLimit limit, ReceivedMessage message) {
        progress.beginEffect(List.of(message));
        for (int tries = 1; !ExpiryChecks.drop(message); tries++) {
            BatchLimit.Timer single = limit.start();
            Exception failure =
                    convert(message, method) == null ? unconvertible.get(message) : call(method, List.of(message));
            if (failure == null) {
                single.finished(1);
                return CONSUMED;
            }
            if (!BatchLimit.repeatsAlone(failure, tries)) {
                return recover(method, new ListenerFailure(group.name(), message, failure));
            }
            converted.remove(message);
        }
        return CONSUMED;
    }

    /** Empty if the first message cannot be converted. */
    private List<ReceivedMessage> batchFrom(int index, ListenerMethod method) {
        int most = limit == null ? method.batchSize() : Math.min(method.batchSize(), limit.size());
        int size = index < aloneUntil || !mayShareCall(messages.get(index)) ? 1 : most;
        List<ReceivedMessage> batch = new ArrayList<>();
        Converted first = null;
        for (ReceivedMessage next : messages.subList(index, Math.min(messages.size(), index + size))) {
            boolean fits = first == null
                    || (mayShareCall(next) && progress.owns(next) && method.equals(group.methodFor(next)));
            Converted values = fits ? convert(next, method) : null;
            if (values == null || (first != null && !first.batchKey().equals(values.batchKey()))) {
                break;
            }
            first = first == null ? values : first;
            batch.add(next);
        }
        return List.copyOf(batch);
    }

    /** A method gets a list at once, but the calls of a shared transaction follow each other. */
    private boolean mayShareCall(ReceivedMessage message) {
        boolean mayExpire =
                limit == null ? message.isExpired() : ExpiryChecks.mayExpireWithin(message, limit.abortMillis());
        return message.reconsumeTimes() == 0 && !mayExpire;
    }

    private @Nullable Converted convert(ReceivedMessage message, ListenerMethod method) {
        if (!converted.containsKey(message) && !unconvertible.containsKey(message)) {
            try {
                IncomingMessage incoming = new IncomingMessage(message, converter, method.name());
                converted.put(message, new Converted(method.signature().convert(incoming), method.batchKey(message)));
            } catch (DeadLetterException e) {
                boolean ordered = group.settings().orderly() || consumerCall.isOrderedByBroker();
                unconvertible.put(message, ordered ? new UnreadableInOrderException(e) : e);
            } catch (IOException | RuntimeException e) {
                unconvertible.put(message, e);
            }
        }
        return converted.get(message);
    }

    /** Returns the failure, if any. A withdrawn call has not failed. */
    private @Nullable Exception call(ListenerMethod method, List<ReceivedMessage> batch) {
        try {
            method.call(group.name(), batch, argumentsOf(method));
            return null;
        } catch (Exception e) {
            return consumerCall.isWithdrawn() ? null : e;
        }
    }

    private Function<List<ReceivedMessage>, @Nullable Object[]> argumentsOf(ListenerMethod method) {
        return some -> method.signature()
                .arguments(
                        some.stream().map(converted::get).map(Converted::values).toList(), context);
    }

    private Fate recover(ListenerMethod method, ListenerFailure failure) {
        consumerCall.failed(failure.message(), failure.exception());
        Fate fate = decide(method.errorHandler(), failure);
        boolean malformed = failure.exception() instanceof DeadLetterException
                && !(failure.exception() instanceof UnreadableInOrderException);
        boolean lastAttempt = group.settings().isLastAttempt(failure.attempts());
        boolean givesUp = fate.held() ? lastAttempt && !group.settings().retriesInPlace() : malformed || lastAttempt;
        if (fate.kind() == Fate.Kind.AGAIN && givesUp) {
            fate = Recovery.deadLetter(failure.reason()).fate();
        }
        if (fate.isConsumed()) {
            consumerCall.dropped(failure.message());
        }
        Fate decision = fate;
        ErrorText.log(LOG, failure.exception(), () -> logOutcome(method, failure, decision, malformed));
        return decision;
    }

    private void logOutcome(ListenerMethod method, ListenerFailure failure, Fate fate, boolean malformed) {
        String message = describe(failure.message());
        switch (fate.kind()) {
            case CONSUMED -> LOG.info("{} skips {}: {}", method.name(), message, failure.reason());
            case AGAIN -> logRetry(method, failure, fate);
            case DEAD_LETTER -> logDeadLetter(failure.message(), fate, malformed ? null : failure.exception());
        }
    }

    private static Fate decide(@Nullable ListenerErrorHandler handler, ListenerFailure failure) {
        try (PassedLane _ = PassedLane.of(failure.message())) {
            return handler == null ? RETRY : handler.handle(failure).fate();
        } catch (RuntimeException e) {
            LOG.warn("the error handler failed on {}", describe(failure.message()), e);
            return RETRY;
        }
    }

    /** Another member may get the next retry. An orderly consumer retries in place, and would block its retry queue. */
    private Fate unsubscribed(ReceivedMessage message) {
        String reason = "no @TriadListener method receives topic " + message.topic() + " with tag " + message.tag();
        if (group.settings().retriesInPlace()) {
            Fate fate = Recovery.deadLetter(reason).fate();
            logDeadLetter(message, fate, null);
            return fate;
        }
        LOG.warn("consumer group {} retries message {} later: {}", group.name(), message.msgId(), reason);
        return RETRY;
    }

    private void logRetry(ListenerMethod method, ListenerFailure failure, Fate fate) {
        String message = describe(failure.message());
        if (fate.held()) {
            LOG.atLevel(group.holdWarnings().nextLevel())
                    .setCause(failure.exception())
                    .log(
                            "{} holds {} for another version; further holds of this minute are logged at DEBUG",
                            method.name(),
                            message);
        } else if (group.settings().retriesInPlace() && failure.attempts() > 1) {
            LOG.atLevel(group.retryWarnings().nextLevel())
                    .setCause(failure.exception())
                    .log(
                            "{} failed on {} again; further retries of this minute are logged at DEBUG",
                            method.name(),
                            message);
        } else {
            LOG.warn("{} failed on {}", method.name(), message, failure.exception());
        }
    }

    private void logDeadLetter(ReceivedMessage message, Fate fate, @Nullable Exception cause) {
        LOG.atWarn()
                .setCause(cause)
                .log(
                        "consumer group {} moves {} to its dead-letter topic: {}",
                        group.name(),
                        describe(message),
                        fate.reason());
    }

    private static String describe(ReceivedMessage message) {
        return "message " + message.msgId() + " of topic " + message.topic();
    }
}
