package io.triadmq.bench.run;

import io.triadmq.bench.cluster.Cluster;
import io.triadmq.bench.measure.CpuWindow;
import io.triadmq.bench.measure.WarmUp;
import io.triadmq.bench.report.Result;
import io.triadmq.ops.load.Fields;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Measures gRPC receives in passes over one backlog, each by a new consumer group. A pass ends with the window or shortly
 * before the backlog does, so the row takes bounded time on a slow system and never measures an empty long poll.
 */
final class ReceiveMeasurement {
    private static final Row ROW = Row.GRPC_RECEIVE_1K;
    private static final Duration FILL_TIMEOUT = Duration.ofMinutes(10);
    private static final long POLL_MILLIS = 100;

    /** The consumers of each pass connect to random nodes. */
    private static final int PASSES = 3;

    private record Pass(Fields report, CpuWindow.Use cpu) {
        double rate() {
            return (double) report.longNumber("messages") / report.longNumber("nanos");
        }
    }

    private final Cluster cluster;
    private final Session session;
    private final GeneratorProcess filler;
    private final GeneratorProcess generator;
    private final Effort effort;
    private int groups;

    /** @param filler a remoting client, whose batches fill the backlog many times faster than single gRPC sends */
    ReceiveMeasurement(
            Cluster cluster, Session session, GeneratorProcess filler, GeneratorProcess generator, Effort effort) {
        this.cluster = cluster;
        this.session = session;
        this.filler = filler;
        this.generator = generator;
        this.effort = effort;
    }

    void run(String topic, Result result) throws Exception {
        fill(topic);
        warmUp(topic, result);
        List<Pass> passes = new ArrayList<>();
        for (int i = 0; i < PASSES; i++) {
            passes.add(pass(topic, effort.window()));
        }
        passes.sort(Comparator.comparingDouble(Pass::rate));
        Pass shown = passes.stream() // errors are never hidden
                .filter(pass -> pass.report().longNumber("errors") > 0)
                .findFirst()
                .orElse(passes.get(PASSES / 2));
        if (shown.report().longNumber("messages") == 0) {
            throw new IllegalStateException(
                    "no message was received in a pass: " + shown.report().text("firstError"));
        }
        result.cpu(shown.cpu(), shown.report().longNumber("messages"));
        result.load(shown.report());
    }

    private void fill(String topic) throws IOException, InterruptedException {
        filler.call(ROW.fill(topic, effort.backlog()));
        try {
            filler.awaitMessages(effort.backlog() - effort.backlog() % 32, FILL_TIMEOUT, "filling the backlog");
        } finally {
            filler.call("stop");
        }
    }

    private void warmUp(String topic, Result result) throws Exception {
        long start = System.nanoTime();
        Duration left = effort.firstWarmUp();
        WarmUp.Outcome warm;
        do {
            WarmUp.Watch watch = session.watchCompilers();
            pass(topic, left);
            warm = watch.outcome();
            left = effort.firstWarmUp().minusNanos(System.nanoTime() - start);
        } while (!warm.quiet() && !left.isNegative());
        result.warmUp(new WarmUp.Outcome((System.nanoTime() - start) / 1e9, warm.quiet(), warm.compilerCores()));
    }

    private Pass pass(String topic, Duration longest) throws Exception {
        String group = topic + "-group-" + groups++;
        cluster.createGroupAtStart(group, topic, ROW.queues());
        generator.call(ROW.workload(topic).with("group", group));
        receive(ROW.runUp(), effort.backlog() / 4);
        CpuWindow cpu = session.openWindow();
        generator.call("begin");
        receive(longest, effort.backlog() * 3 / 4);
        Pass pass = new Pass(generator.call("end"), cpu.close());
        generator.call("stop");
        return pass;
    }

    /** Returns when the time is over, or the group has received {@code messages} in all. */
    private void receive(Duration longest, long messages) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + longest.toNanos();
        do {
            Thread.sleep(POLL_MILLIS);
        } while (System.nanoTime() - deadline < 0 && generator.call("progress").longNumber("messages") < messages);
    }
}
