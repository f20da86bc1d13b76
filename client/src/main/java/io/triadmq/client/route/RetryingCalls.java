package io.triadmq.client.route;

import io.triadmq.client.RequestFailedException;
import io.triadmq.protocol.catalog.CatalogDelivery;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.env.Environment;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Retries idempotent requests (offsets, locks, queries, settings, send-backs) until a node answers or the time is up, so
 * that they survive a leader change. Thread-safe.
 */
public final class RetryingCalls {
    /** Longer after each attempt without an answer: more requests do not make a slow node faster. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(2);

    /** The longest timeout of one attempt, as a multiple of {@link #ATTEMPT_TIMEOUT}. */
    private static final int LONGEST_ATTEMPT = 4;

    private static final long FIRST_PAUSE_MILLIS = 10;
    private static final long MAX_PAUSE_MILLIS = 100;

    private final GroupRequests requests;
    private final ScheduledExecutorService timer;

    RetryingCalls(GroupRequests requests, ScheduledExecutorService timer) {
        this.requests = requests;
        this.timer = timer;
    }

    /**
     * @param request creates a command for each attempt
     * @return completes with the first definite response, with any code; fails with {@link RequestFailedException} when
     *     there is none in time
     */
    public CompletableFuture<Command> call(BrokerGroup group, Supplier<Command> request, Duration timeout) {
        CompletableFuture<Command> result = new CompletableFuture<>();
        attempt(
                group,
                request,
                Environment.current().nanoTime() + Settings.bounded(timeout).toNanos(),
                1,
                0,
                result);
        return result;
    }

    /** As {@link #call}, with a single attempt. */
    public CompletableFuture<Command> callOnce(BrokerGroup group, Command request, Duration timeout) {
        CompletableFuture<Command> result = new CompletableFuture<>();
        requests.toLeader(group, request, timeout, (answer, failure) -> {
            if (answer != null && isFinal(answer.code())) {
                result.complete(answer);
            } else {
                result.completeExceptionally(failureOf(group, answer, failure));
            }
        });
        return result;
    }

    /** As {@link #call}, and waits. */
    public Command callAndWait(BrokerGroup group, Supplier<Command> request, Duration timeout) {
        return await(call(group, request, timeout), Settings.bounded(timeout).plus(ATTEMPT_TIMEOUT));
    }

    /** Waits for a result of this class, and throws its failure as {@link RequestFailedException}. */
    public static <T> T await(CompletableFuture<T> result, Duration timeout) {
        try {
            return Environment.current().get(result, Settings.bounded(timeout).toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw cause instanceof RequestFailedException known
                    ? known
                    : new RequestFailedException(
                            cause.getMessage() == null ? cause.toString() : cause.getMessage(), cause);
        } catch (TimeoutException e) {
            throw new RequestFailedException("no answer within " + timeout, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RequestFailedException("interrupted while waiting for an answer", e);
        }
    }

    /** @param unanswered the number of earlier attempts without a response */
    private void attempt(
            BrokerGroup group,
            Supplier<Command> request,
            long end,
            int number,
            int unanswered,
            CompletableFuture<Command> result) {
        long left = Math.max(1, end - Environment.current().nanoTime());
        Command command = request.get();
        long longest = ATTEMPT_TIMEOUT.toNanos() * Math.min(shortestAttempt(command) + unanswered, LONGEST_ATTEMPT);
        Duration timeout = Duration.ofNanos(Math.min(left, longest));
        requests.toLeader(group, command, timeout, (answer, failure) -> {
            if (answer != null && isFinal(answer.code())) {
                result.complete(answer);
                return;
            }
            long pause = Math.min(MAX_PAUSE_MILLIS, FIRST_PAUSE_MILLIS << Math.min(number - 1, 4));
            if (Environment.current().nanoTime() + TimeUnit.MILLISECONDS.toNanos(pause) >= end) {
                result.completeExceptionally(failureOf(group, answer, failure));
                return;
            }
            int silent = unanswered + (answer == null ? 1 : 0);
            try {
                retry(
                        group,
                        command.code(),
                        pause,
                        end,
                        () -> attemptAgain(group, request, end, number + 1, silent, result),
                        () -> result.completeExceptionally(failureOf(group, answer, failure)));
            } catch (RejectedExecutionException e) {
                result.completeExceptionally(new RequestFailedException(
                        "this client is closed, and broker group " + group + " has not answered", e));
            }
        });
    }

    /** Runs either the attempt or, if an outage gives it no turn before the deadline, {@code expire}. */
    private void retry(BrokerGroup group, int code, long pauseMillis, long end, Runnable attempt, Runnable expire) {
        CompletableFuture<Runnable> first = new CompletableFuture<>();
        var unused = first.thenAccept(Runnable::run);
        if (requests.gateOf(group).retry(code, pauseMillis, () -> first.complete(attempt))) {
            long left = end - Environment.current().nanoTime();
            Future<?> deadline = timer.schedule(() -> first.complete(expire), left, TimeUnit.NANOSECONDS);
            var unusedCancel = first.thenRun(() -> deadline.cancel(false));
        }
    }

    /** In units of {@link #ATTEMPT_TIMEOUT}. An attempt must outlast the time for which a healthy leader may hold the request. */
    private static int shortestAttempt(Command request) {
        if (request.code() == TriadCode.TRANSFER_LEADER) {
            // The leader tries for up to 6 s, and a retry meanwhile could move the leadership twice.
            return LONGEST_ATTEMPT;
        }
        // The leader answers such a change after it has tried the other broker groups, for up to 3 s.
        return request.fields().get(CatalogDelivery.AWAIT) == null ? 1 : 2;
    }

    private void attemptAgain(
            BrokerGroup group,
            Supplier<Command> request,
            long end,
            int number,
            int unanswered,
            CompletableFuture<Command> result) {
        try {
            attempt(group, request, end, number, unanswered, result);
        } catch (Throwable e) { // even an Error must complete the future
            result.completeExceptionally(e);
        }
    }

    private static boolean isFinal(int code) {
        return switch (code) {
            case TriadCode.NOT_LEADER,
                    TriadCode.OUTCOME_UNKNOWN,
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    ResponseCode.SYSTEM_BUSY,
                    ResponseCode.GO_AWAY -> false;
            default -> true;
        };
    }

    private static RequestFailedException failureOf(
            BrokerGroup group, @Nullable Command answer, @Nullable Throwable failure) {
        if (answer != null) {
            return new RequestFailedException(
                    answer.code(),
                    "broker group " + group + " does not serve: code " + answer.code() + " " + answer.remark());
        }
        Throwable cause = failure == null ? new TimeoutException("no answer") : failure;
        return new RequestFailedException("broker group " + group + " does not answer: " + cause.getMessage(), cause);
    }
}
