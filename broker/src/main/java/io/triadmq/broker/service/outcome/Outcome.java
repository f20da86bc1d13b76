package io.triadmq.broker.service.outcome;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * How a request to a service ended. {@link Refused} and {@link NotLeader} promise that nothing was executed; {@link Unknown}
 * promises nothing.
 *
 * @param <T> the result of a request that was executed
 */
public sealed interface Outcome<T> {
    /** The request was executed. A change is on a majority of the broker group. */
    record Done<T>(T value) implements Outcome<T> {}

    /** The request was not executed. */
    record Refused<T>(Cause cause, String detail) implements Outcome<T> {}

    /**
     * The request was not executed, because this node does not lead.
     *
     * @param leaderAddress the leader's address for clients; null while no leader is known
     */
    record NotLeader<T>(@Nullable String leaderAddress) implements Outcome<T> {}

    /** The request may have been executed, and may still be. */
    record Unknown<T>(String detail) implements Outcome<T> {}

    static <T> Outcome<T> done(T value) {
        return new Done<>(value);
    }

    static <T> Outcome<T> refused(Cause cause, String detail) {
        return new Refused<>(cause, detail);
    }

    /** The outcome of two steps together: unknown if either is, and otherwise the first failure. */
    static Outcome<?> ofBoth(Outcome<?> first, Outcome<?> second) {
        boolean hidesUnknown = second instanceof Unknown<?> && !(first instanceof Unknown<?>);
        return first instanceof Done<?> || hidesUnknown ? second : first;
    }

    /** Calls the function of this outcome's case. A caller cannot leave a case out. */
    default <R> R match(
            Function<T, R> done,
            Function<Refused<T>, R> refused,
            Function<NotLeader<T>, R> notLeader,
            Function<Unknown<T>, R> unknown) {
        return switch (this) {
            case Done<T>(T value) -> done.apply(value);
            case Refused<T> it -> refused.apply(it);
            case NotLeader<T> it -> notLeader.apply(it);
            case Unknown<T> it -> unknown.apply(it);
        };
    }

    /** Continues with the result of an executed request; every other case stays as it is. */
    default <R> Outcome<R> then(Function<T, Outcome<R>> next) {
        return match(
                next,
                refused -> new Refused<>(refused.cause(), refused.detail()),
                notLeader -> new NotLeader<>(notLeader.leaderAddress()),
                unknown -> new Unknown<>(unknown.detail()));
    }

    /** This outcome under another result type. Only for a request that was not reported as {@link Done}. */
    default <R> Outcome<R> failure() {
        return then(value -> {
            throw new IllegalStateException("the request did not fail: " + value);
        });
    }

    default <R> Outcome<R> map(Function<T, R> function) {
        return then(value -> new Done<>(function.apply(value)));
    }
}
