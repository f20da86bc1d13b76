package io.triadmq.chaos.workload.base;

import io.triadmq.chaos.stock.StockVersion;
import java.time.Duration;

/**
 * The settings that all workloads of a run share.
 *
 * @param perSecond messages per second of each workload that sends
 * @param maxBodyBytes the size of the occasional large bodies
 * @param seed seeds the workloads' random choices
 * @param client the client library that sends and consumes
 * @param longestGap the longest allowed stall of a queue while a majority is healthy
 * @param stockVersion the version of {@link ClientKind#STOCK}
 */
public record LoadSpec(
        int perSecond, int maxBodyBytes, long seed, ClientKind client, Duration longestGap, StockVersion stockVersion) {
    public LoadSpec {
        if (perSecond < 1 || perSecond > 1_000_000) {
            throw new IllegalArgumentException("the rate must be 1..1000000 messages per second, got " + perSecond);
        }
        if (maxBodyBytes < SMALLEST_MAX_BODY_BYTES) {
            throw new IllegalArgumentException("the maximum body size must be at least " + SMALLEST_MAX_BODY_BYTES
                    + " bytes, got " + maxBodyBytes);
        }
    }

    /** Uses {@link #STOCK_VERSION}. */
    public LoadSpec(int perSecond, int maxBodyBytes, long seed, ClientKind client, Duration longestGap) {
        this(perSecond, maxBodyBytes, seed, client, longestGap, STOCK_VERSION);
    }

    /** Allows stalls of up to {@link #LONGEST_GAP}. */
    public LoadSpec(int perSecond, int maxBodyBytes, long seed, ClientKind client) {
        this(perSecond, maxBodyBytes, seed, client, LONGEST_GAP);
    }

    /** Far above the expected stall of any fault, so that a busy machine causes no false violation. */
    public static final Duration LONGEST_GAP = Duration.ofSeconds(30);

    /** The version that {@code --client stock} uses. A scenario may choose another one. */
    public static final StockVersion STOCK_VERSION = StockVersion.V5_5_1;

    /** The default size of the largest bodies. */
    public static final int LARGEST_BODY_BYTES = 64 * 1024;

    private static final int SMALLEST_MAX_BODY_BYTES = 1024;

    /** The client library that the workloads use. */
    public enum ClientKind {
        /** TriadMQ's own. */
        OWN,
        /** An unmodified client of RocketMQ, in a process of its own. */
        STOCK,
        /** RocketMQ's unmodified gRPC SDK for Java, on its default settings and in a process of its own. */
        GRPC
    }
}
