package io.triadmq.spring;

import io.triadmq.spring.internal.UnreadableInOrderException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.util.Assert;
import org.springframework.util.backoff.BackOff;
import org.springframework.util.backoff.BackOffExecution;

/**
 * Chooses the backoff by the type of the exception, and stops retrying a message when its backoff ends. Thread-safe.
 *
 * <pre>{@code
 * new BackOffErrorHandler(new FixedBackOff(1_000, 3))
 *         .retry(ConnectException.class, new ExponentialBackOff(500, 2))
 *         .giveUp(ValidationException.class)
 *         .skip(DuplicateKeyException.class);
 * }</pre>
 *
 * <p>The rule of the nearest superclass applies. If the exception has none, its causes are tried from the outside in.
 *
 * <p>No thread waits during a backoff, but an orderly or broadcasting listener holds up its queue, or its key with
 * {@code keysInParallel}. {@code maxRetries} also ends a backoff. To give a concurrent listener more than 16 retries,
 * raise {@code maxRetries}. With {@code shared}, raise the consumer group's {@code retryMaxTimes}.
 *
 * <p>A body counts as malformed if a producer sends a new enum value before the listener's next version runs. To make
 * its key wait for that version even beyond a retry limit, add the rule {@code hold(InvalidFormatException.class)},
 * with the class of the Jackson version in use. {@code triad status} reports the wait.
 *
 * <p>Each consumer group logs one warning a minute for its held messages, and one for its retries in place. The rest is
 * logged at DEBUG.
 */
public final class BackOffErrorHandler implements ListenerErrorHandler {
    private static final long LONGEST_DELAY_MILLIS = Duration.ofDays(3).toMillis();

    private final Map<Class<?>, ListenerErrorHandler> rules = new ConcurrentHashMap<>();
    private final Set<Class<? extends Exception>> held = ConcurrentHashMap.newKeySet();
    private final BackOff otherwise;
    private volatile ListenerErrorHandler recoverer = failure -> Recovery.deadLetter(failure.reason());

    /** @param otherwise for exceptions without a rule */
    public BackOffErrorHandler(BackOff otherwise) {
        Assert.notNull(otherwise, "the backoff must not be null");
        this.otherwise = otherwise;
        rules.put(
                DeadLetterException.class,
                failure -> failure.exception() instanceof UnreadableInOrderException
                        ? backOff(otherwise, failure)
                        : recoverer.handle(failure));
    }

    /** Retries after these exceptions with their own backoff. */
    public BackOffErrorHandler retry(Class<? extends Exception> type, BackOff backOff) {
        Assert.notNull(backOff, "the backoff must not be null");
        rules.put(type, failure -> backOff(backOff, failure));
        return this;
    }

    /** Stops retrying the message at once after these exceptions. */
    public BackOffErrorHandler giveUp(Class<? extends Exception> type) {
        rules.put(type, failure -> recoverer.handle(failure));
        return this;
    }

    /** Counts the message as consumed after these exceptions. */
    public BackOffErrorHandler skip(Class<? extends Exception> type) {
        rules.put(type, failure -> Recovery.skip());
        return this;
    }

    /**
     * Answers {@link Recovery#hold} if the exception or any of its causes has this type. That takes precedence over the other rules,
     * so it also finds the parser's exception behind a {@link DeadLetterException}.
     */
    public BackOffErrorHandler hold(Class<? extends Exception> type) {
        held.add(type);
        return this;
    }

    /** Handles the messages that are not retried any more. By default they become dead letters. */
    public BackOffErrorHandler recoverer(ListenerErrorHandler handler) {
        Assert.notNull(handler, "the recoverer must not be null");
        recoverer = handler;
        return this;
    }

    @Override
    public Recovery handle(ListenerFailure failure) {
        List<Throwable> causes = withCauses(failure.exception());
        if (held.stream().anyMatch(type -> causes.stream().anyMatch(type::isInstance))) {
            return Recovery.hold();
        }
        for (Throwable cause : causes) {
            for (Class<?> type = cause.getClass(); type != null; type = type.getSuperclass()) {
                ListenerErrorHandler rule = rules.get(type);
                if (rule != null) {
                    return rule.handle(failure);
                }
            }
        }
        return backOff(otherwise, failure);
    }

    /** From the outside in. */
    private static List<Throwable> withCauses(Throwable exception) {
        Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        List<Throwable> causes = new ArrayList<>();
        for (Throwable cause = exception; cause != null && seen.add(cause); cause = cause.getCause()) {
            causes.add(cause);
        }
        return causes;
    }

    /** Replays the backoff from its start, because the earlier attempts may have run in other processes. */
    private Recovery backOff(BackOff backOff, ListenerFailure failure) {
        BackOffExecution execution = backOff.start();
        long millis = 0;
        for (int attempt = 0; attempt < failure.attempts() && millis != BackOffExecution.STOP; attempt++) {
            millis = execution.nextBackOff();
        }
        return millis == BackOffExecution.STOP
                ? recoverer.handle(failure)
                : Recovery.retryAfter(Duration.ofMillis(Math.min(millis, LONGEST_DELAY_MILLIS)));
    }
}
