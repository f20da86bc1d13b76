package io.triadmq.bench.features;

/** The work that a row's time is divided by. Rows with equal baselines and sizes share one measurement. */
public sealed interface Baseline {
    Task task();

    /** The same work with RocketMQ's client or gRPC SDK, on RocketMQ's synchronous pair. */
    record Peer(Task task) implements Baseline {}

    /**
     * As many plain messages as the row has items, written or read through the same interface with the same concurrency.
     * If the feature both reads and writes, or runs the application's SQL, the floor does so too.
     */
    record Floor(String name, Task task) implements Baseline {}
}
