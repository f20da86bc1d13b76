package io.triadmq.broker.config;

import java.time.Duration;

/**
 * @param longPolling whether a pull may wait for messages
 * @param shortPolling how long a pull waits when long polling is off
 * @param threads threads that read messages for pulls
 * @param queryThreads threads for queries, but searches by key, and administration, apart so that they cannot delay clients
 * @param clientThreads threads for what clients ask besides pulls, offsets for instance; as many again for messages sent back
 * @param memoryShare share of the machine's memory, 0 to 1: what lies further back in the log counts as "on disk"
 * @param propertyFilter whether consumers may choose messages by SQL92 expressions, when the broker starts
 * @param filterRetries whether these apply to retried messages too
 */
public record PullConfig(
        boolean longPolling,
        Duration shortPolling,
        int threads,
        int queryThreads,
        int clientThreads,
        double memoryShare,
        boolean propertyFilter,
        boolean filterRetries) {}
