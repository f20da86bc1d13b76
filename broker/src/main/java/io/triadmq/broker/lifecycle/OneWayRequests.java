package io.triadmq.broker.lifecycle;

import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts the one-way requests that this node has read and not finished, so that a clean stop can wait for them. No
 * client retries such a request, because no client learns of its failure.
 *
 * <p>A request counts until its handler responds, wherever it waits meanwhile: on a pool, for a leader, or for the log.
 * The transport drops that response. Thread-safe.
 *
 * <p>RocketMQ's clients send transaction commits, rollbacks, some offset commits and {@code sendOneway} that way, and
 * Seata commits its half messages so. For each kind of one-way request, the broker queues at most 1 MiB of requests
 * larger than 2 KiB, and drops the others.
 */
public final class OneWayRequests {
    private final LongSupplier nanoClock;
    private final AtomicInteger unfinished = new AtomicInteger();

    /** Null until the first request arrives. */
    private volatile @Nullable Long lastArrivalNanos;

    public OneWayRequests(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /**
     * Returns a handler that counts one-way requests, and passes all requests to {@code next}.
     *
     * @param counted the request codes to count; their handlers must also respond to one-way requests
     */
    public RequestHandler before(IntPredicate counted, RequestHandler next) {
        return (connection, request, responder) -> {
            if (!request.isOneWay() || !counted.test(request.code())) {
                next.handle(connection, request, responder);
                return;
            }
            CountedRequest counting = new CountedRequest();
            lastArrivalNanos = nanoClock.getAsLong();
            unfinished.incrementAndGet();
            try {
                next.handle(connection, request, counting);
            } catch (RuntimeException e) {
                counting.finish();
                throw e;
            }
        };
    }

    public boolean areFinished() {
        return unfinished.get() == 0;
    }

    public boolean noneArrivedFor(Duration time) {
        Long last = lastArrivalNanos;
        return last == null || nanoClock.getAsLong() - last >= time.toNanos();
    }

    private final class CountedRequest implements Responder {
        private final AtomicBoolean finished = new AtomicBoolean();

        @Override
        public void respond(Command response) {
            finish();
        }

        void finish() {
            if (finished.compareAndSet(false, true)) {
                unfinished.decrementAndGet();
            }
        }
    }
}
