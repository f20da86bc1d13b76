package io.triadmq.bench.features;

/** The work that a row's time is divided by. */
public sealed interface Baseline {
    /** The row's own task, run against RocketMQ's synchronous pair. */
    record Peer() implements Baseline {}

    /**
     * As many plain messages as the row has items, written or read through the same interface with the same concurrency.
     *
     * @param name rows that share a name and a size share one measurement
     */
    record Floor(String name, Task task) implements Baseline {}
}
