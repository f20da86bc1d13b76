package io.triadmq.spring.internal;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Declares the keys below {@code triadmq.listener.groups.GROUP}, for the starter and for IDEs. A component replaces the attribute of
 * {@code TriadListener}, or the {@code triadmq.listener} property, that has its name. Null means that the key is not set.
 *
 * @param topic Topics of the only method, as a list or separated by commas.
 * @param tags Tags of the only method, as a list or separated by ||.
 * @param sql SQL filter of the only method.
 * @param lane Name of the lane that the consumer group must be.
 * @param orderly Whether each queue is delivered in order.
 * @param keysInParallel Whether the keys of a queue are processed at the same time.
 * @param allocation Name of an AllocationStrategy bean.
 * @param shared Whether the members share messages instead of queues.
 * @param broadcasting Whether every process gets all messages.
 * @param once Whether a call runs in a transaction that skips duplicates.
 * @param batched Whether waiting messages share a transaction.
 * @param batchMillis Time after which a shared transaction commits; milliseconds if it has no unit.
 * @param batchSize Most messages in a call of a method that takes lists.
 * @param threads Most calls at a time.
 * @param maxRetries Retries before a message becomes a dead letter.
 * @param fromBeginning Whether a new consumer group starts at the oldest message.
 * @param errorHandler Name of a ListenerErrorHandler bean.
 * @param autoStartup Whether the listener starts with the application.
 * @param closeTimeout Time that a shutdown waits for running calls.
 * @param consumeTimeout Time after which the messages of a running call are delivered again.
 * @param suspendTime Delay before an orderly listener gets a failed message again.
 * @param memberTimeout Time after which other members get the queues of a frozen process.
 * @param invisibleTime Time after which other members get the messages of a shared listener that has died.
 * @param maxPullPause Longest pause between the pulls of a queue.
 */
public record GroupProperties(
        @Nullable List<String> topic,
        @Nullable List<String> tags,
        @Nullable String sql,
        @Nullable String lane,
        @Nullable Boolean orderly,
        @Nullable Boolean keysInParallel,
        @Nullable String allocation,
        @Nullable Boolean shared,
        @Nullable Boolean broadcasting,
        @Nullable Boolean once,
        @Nullable Boolean batched,
        @Nullable Duration batchMillis,
        @Nullable Integer batchSize,
        @Nullable Integer threads,
        @Nullable Integer maxRetries,
        @Nullable Boolean fromBeginning,
        @Nullable String errorHandler,
        @Nullable Boolean autoStartup,
        @Nullable Duration closeTimeout,
        @Nullable Duration consumeTimeout,
        @Nullable Duration suspendTime,
        @Nullable Duration memberTimeout,
        @Nullable Duration invisibleTime,
        @Nullable Duration maxPullPause) {
    public static final String PREFIX = "triadmq.listener.groups";
}
