package io.triadmq.bench.features;

/** Prepares its input, times one piece of work with {@link Trial#time}, and checks the result with {@link Trial#expect}. */
@FunctionalInterface
public interface Task {
    void run(Trial trial) throws Exception;
}
