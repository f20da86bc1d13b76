package io.triadmq.client.consume.internal.shared;

import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.internal.explain.FailureReport;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Tracks this member's lease on one POP message, and renews it until the listener has finished.
 *
 * <p>The pop time identifies the lease across renewals. The requests for a message run one at a time, because a late
 * renewal would overwrite its retry delay.
 *
 * <p>Thread-safe, never blocks; the lock guards the state below. Times are monotonic milliseconds.
 */
public final class LeasedMessage {
    private enum State {
        WAITING,
        BEGUN,
        ENDED
    }

    private final ReceivedMessage message;
    private final LeaseCalls calls;
    private final Duration lease;
    private final long popTime;
    private final boolean ordered;
    private State state = State.WAITING;

    /** Completes when no renewal is in flight. */
    private CompletableFuture<?> lastRequest = CompletableFuture.completedFuture(null);

    private boolean renewing;

    /** The earliest time at which the lease can expire. */
    private long endsAt;

    /** When the message arrived, or when its listener call started. */
    private long since;

    /**
     * @param lease the length of the lease, and of each renewal
     * @param askedAt when the member asked for the message. The lease began no earlier, however late the response came.
     */
    LeasedMessage(
            ReceivedMessage message,
            long popTime,
            boolean ordered,
            LeaseCalls calls,
            Duration lease,
            long askedAt,
            long now) {
        this.message = message;
        this.popTime = popTime;
        this.ordered = ordered;
        this.calls = calls;
        this.lease = lease;
        this.endsAt = askedAt + lease.toMillis();
        this.since = now;
    }

    public ReceivedMessage message() {
        return message;
    }

    /** In milliseconds since 1970, by the broker's clock. */
    public long takenAt() {
        return popTime;
    }

    /** Whether the broker holds back later messages until this one is finished. */
    boolean isOrdered() {
        return ordered;
    }

    /** Whether the listener has the message now. */
    synchronized boolean isRunning() {
        return state == State.BEGUN;
    }

    synchronized boolean isWaiting() {
        return state == State.WAITING;
    }

    /** Starts the listener call. Returns false if the message was withdrawn, or its lease may have expired. */
    synchronized boolean begin(long now) {
        if (state != State.WAITING || now >= endsAt) {
            return false;
        }
        state = State.BEGUN;
        since = now;
        return true;
    }

    /**
     * Whether the lease is half over, and the message has waited too long for a thread. Releasing it now uses no
     * attempt, whereas the broker counts an expired lease as a failure.
     */
    synchronized boolean isOverdue(long now, long consumeTimeoutMillis) {
        return state == State.WAITING && !renewing && isHalfOver(now) && now - since >= consumeTimeoutMillis;
    }

    /** The call still waits to begin, so the time until now does not count as its duration. */
    synchronized void restartClock(long now) {
        since = now;
    }

    private boolean isHalfOver(long now) {
        return endsAt - now <= lease.toMillis() / 2;
    }

    /**
     * Renews the lease if it is half over.
     *
     * @param consumeTimeoutMillis the consume timeout, after which the renewals stop
     */
    void renewIfDue(long now, long consumeTimeoutMillis) {
        CompletableFuture<?> before;
        CompletableFuture<?> after = new CompletableFuture<>();
        synchronized (this) {
            boolean due = isHalfOver(now) && now - since < consumeTimeoutMillis;
            if (state == State.ENDED || renewing || !due) {
                return;
            }
            renewing = true;
            before = lastRequest;
            lastRequest = after;
        }
        var unused = before.thenRun(() -> calls.changeTime(message, popTime, lease, /* untried= */ false)
                .whenComplete((done, failure) -> {
                    renewed(now, failure);
                    after.complete(null);
                }));
    }

    /** Completes when no request about this message is in flight. Never fails. */
    synchronized CompletableFuture<?> requestsEnded() {
        return lastRequest;
    }

    private synchronized void renewed(long askedAt, @Nullable Throwable failure) {
        if (failure == null) {
            renewing = false;
            endsAt = askedAt + lease.toMillis();
        } else if (isLost(failure)) {
            endsAt = askedAt; // renewing stays true, which prevents further renewals
        } else {
            renewing = false;
        }
    }

    /** Renews the lease now. Fails if the broker does not confirm that this member still holds it. */
    CompletableFuture<Void> keep() {
        CompletableFuture<?> before;
        CompletableFuture<?> after = new CompletableFuture<>();
        synchronized (this) {
            before = lastRequest;
            lastRequest = after;
        }
        return before.thenCompose(ready -> calls.changeTime(message, popTime, lease, /* untried= */ false))
                .whenComplete((done, failure) -> after.complete(null));
    }

    /** Whether a request failed because this member has lost the lease. */
    static boolean isLost(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof RequestFailedException answered && answered.code() == ResponseCode.NO_MESSAGE;
    }

    /** Acknowledges the message, after any renewal in flight. */
    CompletableFuture<Void> acknowledge() {
        return end().thenCompose(ready -> calls.acknowledge(message, popTime));
    }

    /** Schedules a retry at any member after this delay. */
    CompletableFuture<Void> retryAfter(Duration delay, FailureReport failure) {
        return end().thenCompose(ready -> calls.retryAfter(message, popTime, delay, failure));
    }

    /** Keeps the message from the listener. Returns false if its call has started, or it was already withdrawn. */
    synchronized boolean withdraw() {
        boolean waiting = state == State.WAITING;
        if (waiting) {
            state = State.ENDED;
        }
        return waiting;
    }

    /** Releases an undelivered message to the other members at once, without using an attempt. */
    CompletableFuture<Void> giveBack() {
        return end().thenCompose(ready -> calls.changeTime(message, popTime, Duration.ZERO, /* untried= */ true));
    }

    private synchronized CompletableFuture<?> end() {
        state = State.ENDED;
        return lastRequest;
    }
}
