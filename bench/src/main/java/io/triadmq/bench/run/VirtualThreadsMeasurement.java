package io.triadmq.bench.run;

import io.triadmq.bench.report.Result;
import io.triadmq.ops.load.Fields;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Measures synchronous keyed sends from 10,000 virtual threads and from 128 platform threads in turn, through the same producer. */
final class VirtualThreadsMeasurement {
    private static final Row VIRTUAL = Row.VIRTUAL_SYNC_1K;
    private static final Row PLATFORM = Row.KEYED_SYNC_1K;

    /** The pair with the median ratio is the result. */
    private static final int PAIRS = 5;

    private record Pair(Result virtual, Result platform) {
        double ratio() {
            return rate(virtual) / rate(platform);
        }
    }

    private final Session session;
    private final GeneratorProcess generator;
    private final String topic;
    private final Duration window;

    VirtualThreadsMeasurement(Session session, GeneratorProcess generator, String topic, Duration window) {
        this.session = session;
        this.generator = generator;
        this.topic = topic;
        this.window = window;
    }

    void run(Result result) throws Exception {
        // In a warm-up, the JIT compilers take the CPU first, so sends may time out on a small machine.
        long warmUpErrors = 0;
        for (Row row : List.of(PLATFORM, VIRTUAL)) {
            session.startLoad(row, topic, generator, result);
            warmUpErrors += generator.call("stop").longNumber("errors");
        }
        if (result.put("warmUpErrors", warmUpErrors) > 0) {
            result.detail("%,d failed sends or duplicates in the warm-up", warmUpErrors);
        }
        List<Pair> pairs = new ArrayList<>();
        for (int i = 0; i < PAIRS; i++) {
            // The order alternates, so that a machine that speeds up or slows down favours neither load.
            boolean virtualFirst = i % 2 == 0;
            Result first = turn(virtualFirst ? VIRTUAL : PLATFORM);
            Result second = turn(virtualFirst ? PLATFORM : VIRTUAL);
            pairs.add(virtualFirst ? new Pair(first, second) : new Pair(second, first));
        }
        pairs.sort(Comparator.comparingDouble(Pair::ratio));
        Pair median = pairs.get(PAIRS / 2);
        result.medianOf(List.of(median.virtual));
        result.detail(
                "%.2f (%.2f to %.2f) of the %,.0f msg/s of 128 platform threads; each send succeeded, in its key's order",
                result.put("virtualToPlatformRatio", median.ratio()),
                pairs.getFirst().ratio(),
                pairs.getLast().ratio(),
                result.put("platformThreadsPerSecond", rate(median.platform)));
    }

    private Result turn(Row row) throws Exception {
        generator.call(row.workload(topic));
        Thread.sleep(row.runUp().toMillis());
        Result turn = session.newResult(row, generator);
        session.measureWindow(generator, () -> Thread.sleep(window.toMillis()), turn);
        stop(row);
        if (rate(turn) == 0) {
            throw new IllegalStateException("no message got through in a window of " + row.key());
        }
        return turn;
    }

    /** The generator fails a stop if a message is missing or has overtaken another. It cannot tell that after a failed send. */
    private void stop(Row row) throws Exception {
        Fields stopped = generator.call("stop");
        if (stopped.longNumber("errors") > 0) {
            throw new IllegalStateException(stopped.longNumber("errors") + " failed sends or duplicates among "
                    + stopped.longNumber("messages") + " messages of " + row.key() + "; the first: "
                    + generator.call("end").text("firstError"));
        }
    }

    private static double rate(Result result) {
        return result.figure("messagesPerSecond").orElse(0);
    }
}
