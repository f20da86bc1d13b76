package io.triadmq.spring.listener;

import io.triadmq.client.consume.AllocationStrategy;
import io.triadmq.protocol.internal.LaneNames;
import io.triadmq.spring.TriadListener;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;

/** The attributes of {@link TriadListener} that configure the consumer, and so must be equal for all methods of a consumer group. */
record ConsumerOptions(
        boolean orderly,
        boolean keysInParallel,
        boolean shared,
        boolean broadcasting,
        boolean batched,
        int batchMillis,
        int threads,
        int maxRetries,
        boolean fromBeginning,
        boolean autoStartup,
        @Nullable AllocationStrategy allocation,
        String lane) {
    /** As for a consumer group on the brokers, which do not count the retries of a broadcasting listener. */
    private static final int BROADCASTING_RETRIES = 16;

    ConsumerOptions {
        Assert.isTrue(!(orderly && shared), "orderly cannot be combined with shared");
        Assert.isTrue(!(broadcasting && shared), "broadcasting cannot be combined with shared");
        Assert.isTrue(orderly || !keysInParallel, "keysInParallel needs orderly");
        Assert.isTrue(
                allocation == null || !(shared || broadcasting),
                "allocation cannot be combined with shared or broadcasting: every member then reads all queues");
        Assert.isTrue(!(batched && shared), "batched cannot be combined with shared");
        Assert.isTrue(batchMillis > 0, "batchMillis must be positive, got " + batchMillis);
        Assert.isTrue(threads >= 0, "threads must not be negative, got " + threads);
        Assert.isTrue(maxRetries >= -1, "maxRetries must be at least -1, got " + maxRetries);
        Assert.isTrue(
                !shared || maxRetries == -1,
                "maxRetries cannot be combined with shared: set the consumer group's retryMaxTimes on the brokers");
    }

    static ConsumerOptions of(
            TriadListener listener, boolean autoStartup, @Nullable AllocationStrategy allocation, String lane) {
        boolean needsLimit = listener.broadcasting() && !listener.orderly() && listener.maxRetries() == -1;
        return new ConsumerOptions(
                listener.orderly(),
                listener.keysInParallel(),
                listener.shared(),
                listener.broadcasting(),
                listener.batched(),
                listener.batchMillis(),
                listener.threads(),
                needsLimit ? BROADCASTING_RETRIES : listener.maxRetries(),
                listener.fromBeginning(),
                autoStartup,
                allocation,
                lane.isEmpty() ? lane : LaneNames.require(lane));
    }

    /** A broadcasting consumer has no retry topic. */
    boolean retriesInPlace() {
        return orderly || broadcasting;
    }

    boolean isLastAttempt(int attempt) {
        return maxRetries >= 0 && attempt > maxRetries;
    }
}
