package io.triadmq.nameserver.handler;

import io.triadmq.nameserver.route.Registry;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Handles WATCH_ROUTES, a long poll that returns when the routes' revision differs from the client's. It serves
 * the watches that {@link TopicWatchHandler} does not take.
 *
 * <p>Above {@link #MAX_WAITERS}, a request gets SYSTEM_BUSY at once, with a retry interval, and the client falls back
 * to polling. Thread-safe.
 */
final class WatchHandler implements RequestHandler {
    static final int MAX_WAITERS = 20_000;

    /** At this interval, 100,000 clients above the limit cause 20,000 small requests per second. */
    static final long RETRY_MILLIS = 5_000;

    /** Below the clients' request timeout of 30 s. */
    private static final long MAX_WAIT_MILLIS = 25_000;

    private record Waiter(Connection connection, Command request, Responder responder, long deadlineNanos) {}

    private final Registry registry;
    private final LongSupplier nanoTime;
    private final int maxWaiters;
    private List<Waiter> waiters = new ArrayList<>();

    WatchHandler(Registry registry, LongSupplier nanoTime, int maxWaiters) {
        this.registry = registry;
        this.nanoTime = nanoTime;
        this.maxWaiters = maxWaiters;
        registry.onChange(change -> answerAll());
    }

    @Override
    public void handle(Connection connection, Command request, Responder responder) {
        String known = request.fields().get("rev");
        Waiter waiter = new Waiter(connection, request, responder, nanoTime.getAsLong() + waitNanos(request));
        boolean unchanged;
        synchronized (this) {
            // Compare under the lock, so that any later change finds the waiter in the list.
            unchanged = revision().equals(known);
            if (unchanged && waiters.size() < maxWaiters) {
                waiters.add(waiter);
                return;
            }
        }
        if (unchanged) {
            responder.respond(Command.response(
                            request,
                            ResponseCode.SYSTEM_BUSY,
                            maxWaiters + " watches are open, which is the limit; ask again later")
                    .with("rev", known)
                    .with("retryMillis", RETRY_MILLIS));
        } else {
            answer(waiter);
        }
    }

    static long waitNanos(Command request) {
        long millis = Math.min(request.fields().longOr("waitMillis", MAX_WAIT_MILLIS), MAX_WAIT_MILLIS);
        return Math.max(millis, 0) * 1_000_000;
    }

    /** Answers the expired long polls, and drops those of closed connections. Call it about once a second. */
    void expire() {
        long now = nanoTime.getAsLong();
        List<Waiter> due = new ArrayList<>();
        synchronized (this) {
            waiters.removeIf(waiter -> {
                if (!waiter.connection.isOpen()) {
                    return true;
                }
                return waiter.deadlineNanos - now <= 0 && due.add(waiter);
            });
        }
        due.forEach(this::answer);
    }

    private void answerAll() {
        List<Waiter> due;
        synchronized (this) {
            due = waiters;
            waiters = new ArrayList<>();
        }
        due.forEach(this::answer);
    }

    private void answer(Waiter waiter) {
        waiter.responder.respond(
                Command.response(waiter.request, ResponseCode.SUCCESS).with("rev", revision()));
    }

    private String revision() {
        return Long.toString(registry.routes().revision());
    }
}
