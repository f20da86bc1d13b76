package io.triadmq.bench.features;

import java.time.Duration;

/** How a trial ended. */
public sealed interface Outcome {
    /** The counts are the leader's, and 0 on RocketMQ. */
    record Timed(long nanos, long entries, long fsyncs) implements Outcome {}

    record TooSlow(Duration limit) implements Outcome {}

    record Failed(String reason) implements Outcome {}
}
