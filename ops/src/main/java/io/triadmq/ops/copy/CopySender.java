package io.triadmq.ops.copy;

import io.triadmq.client.Message;
import io.triadmq.client.QueueSelector;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.copy.MessageContent;
import io.triadmq.client.produce.CopyProducer;
import io.triadmq.client.produce.Producer;
import io.triadmq.protocol.env.Environment;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Sends copies of stored messages in the caller's order, with many in flight, so that they share requests and fsyncs. It stops at
 * the first failure, or when its thread is interrupted, and then knows how many of the first copies are stored. Not thread-safe.
 */
public final class CopySender implements AutoCloseable {
    /** Longer than an election. */
    private static final Duration SEND_TIMEOUT = Duration.ofMinutes(1);

    /** How long the sender waits for the sends in flight after an interrupt. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    /** Bounds the number of copies that can be stored behind a failed one. The producer's buffer bounds their bytes. */
    private static final int MAX_IN_FLIGHT = 256;

    /** The highest value. Compressed and plain bodies share no request, so a mix of them needs many requests. */
    private static final int MAX_REQUESTS_PER_QUEUE = 8;

    /** The largest possible maxMessageSize. Each broker enforces its own limit. */
    private static final int MAX_MESSAGE_BYTES = 8 << 20;

    /**
     * @param stored this many copies are stored without a gap, counted from the first one
     * @param started the copies between {@code stored} and this number may be stored
     * @param problem why the sender has stopped; null if it has not
     */
    public record Outcome(
            long stored, long started, @Nullable String problem) {}

    private final CopyProducer producer;

    /** Each completes with the send's failure, or with null. The send's own future would keep its body in memory. */
    private final Deque<CompletableFuture<@Nullable Throwable>> inFlight = new ArrayDeque<>();

    private long started;
    private long stored;
    private boolean interrupted;
    private @Nullable String failure;

    /** Set by any failed send, also by one that is not the oldest. */
    private volatile boolean anyFailed;

    public CopySender(String nameServers) {
        producer = new CopyProducer(Producer.builder("triad-admin")
                .nameServers(nameServers)
                .sendTimeout(SEND_TIMEOUT)
                .closeTimeout(Duration.ofMillis(1)) // finish has waited
                .maxRequestsInFlight(MAX_REQUESTS_PER_QUEUE)
                .maxMessageBytes(MAX_MESSAGE_BYTES));
    }

    /** The envelope of a copy that is delivered at once. */
    public static Message envelope(String topic) {
        return new Message(topic, new byte[0]);
    }

    /**
     * Starts to send a copy. Waits while too many are in flight.
     *
     * @param envelope has the topic, and perhaps a delivery time and a name
     * @param original the sender removes the properties that belong to the original
     * @param rule null if the name or the priority chooses the queue, or if any queue will do
     * @return false if the caller must stop, and call {@link #finish}
     */
    public boolean send(Message envelope, MessageContent original, @Nullable QueueRule rule) {
        interrupted |= Thread.interrupted();
        if (interrupted || anyFailed) {
            return false;
        }
        started++;
        inFlight.add(start(envelope, original, rule).handle((_, problem) -> {
            if (problem != null) {
                anyFailed = true;
            }
            return problem;
        }));
        try {
            while (failure == null && !inFlight.isEmpty() && (inFlight.size() >= MAX_IN_FLIGHT || isOldestDone())) {
                settleOldest(SEND_TIMEOUT.toNanos());
            }
        } catch (InterruptedException _) {
            interrupted = true;
        }
        return !interrupted && !anyFailed;
    }

    private boolean isOldestDone() {
        return inFlight.getFirst().isDone();
    }

    private CompletableFuture<?> start(Message envelope, MessageContent original, @Nullable QueueRule rule) {
        if (original.priority() >= 0) {
            envelope.withPriority(original.priority());
        }
        QueueSelector selector = rule == null ? null : (queues, _, _) -> rule.among(queues);
        try {
            // A delayed copy has no order among the others.
            return producer.sendAsync(
                    envelope, original.asCopyIn(envelope.topic()), selector, envelope.isDelayed() ? null : rule);
        } catch (TriadClientException | IllegalArgumentException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Returns false if the oldest send has no outcome within the time. */
    private boolean settleOldest(long timeoutNanos) throws InterruptedException {
        Throwable problem;
        try {
            problem = Environment.current().get(inFlight.getFirst(), timeoutNanos, TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            problem = e.getCause();
        } catch (TimeoutException _) {
            return false;
        }
        var _ = inFlight.removeFirst();
        if (problem == null) {
            stored++;
        } else {
            Throwable cause = problem instanceof CompletionException ? problem.getCause() : problem;
            failure = String.valueOf(Objects.requireNonNullElse(cause, problem).getMessage());
        }
        return true;
    }

    /** How many of the first copies are known to be stored. */
    public long stored() {
        return stored;
    }

    /** Waits for the sends in flight, up to the first that has failed. Clears the thread's interrupt. */
    public Outcome finish() {
        interrupted |= Thread.interrupted();
        try {
            while (!interrupted && failure == null && !inFlight.isEmpty()) {
                settleOldest(SEND_TIMEOUT.toNanos());
            }
        } catch (InterruptedException _) {
            interrupted = true;
        }
        if (interrupted) {
            settleBriefly();
        }
        return new Outcome(stored, started, interrupted ? "interrupted" : failure);
    }

    private void settleBriefly() {
        long deadline = Environment.current().nanoTime() + STOP_TIMEOUT.toNanos();
        try {
            boolean inTime = true;
            while (inTime && failure == null && !inFlight.isEmpty()) {
                inTime = settleOldest(deadline - Environment.current().nanoTime());
            }
        } catch (InterruptedException _) {
            // A second interrupt ends the wait. The outcome counts the remaining sends as unknown.
        }
    }

    @Override
    public void close() {
        producer.close();
    }
}
