package io.triadmq.ops.cli.perf;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.Details;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.ops.perf.PerfResources;
import io.triadmq.ops.perf.PerfResult;
import io.triadmq.ops.perf.PerfRun;
import io.triadmq.ops.perf.PerfSpec;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Measures a running cluster.
 *
 * <p>With {@code --rate}, latency counts from the moment when a send was due, so a stall shows as latency. The type
 * {@code ordered} uses a strict producer and an orderly consumer. With {@code transactional}, a send counts when the
 * brokers have confirmed its commit.
 *
 * <p>A run warms up for 5 s, and then measures for 30 s or until it has written about 1 GiB of log. That log stays on
 * disk until retention deletes it. The command deletes its {@code triad-perf-…} topic and consumer group, also after
 * Ctrl-C. If it cannot, it prints the command that does. With {@code --topic}, the run uses an existing topic, and that
 * topic's consumers receive the random messages of {@code send} and {@code latency}. A transactional run on such a
 * topic must roll back its own pending half messages, so it also needs the rights of {@code triad transaction}.
 *
 * <p>The result goes to the standard output, and progress to the standard error. Rates and latencies cover the
 * acknowledged or delivered messages after the warm-up, and a run that ends during its warm-up reports the warm-up.
 * {@code acknowledged}, {@code refused} and {@code unknown} count every send of the run, and {@code received} every
 * delivery, duplicates included. {@code consume} fills the topic, and measures from the first delivery to the last. The
 * exit code is 1 if a send failed, the consumer waited 30 s for messages, or the clean-up failed. It is 130 after
 * Ctrl-C. If the very first send to finish has failed, the run ends at once.
 */
@Command(
        name = "perf",
        description = {
            "Measure a cluster's throughput and latency.",
            "The command uses a temporary topic and consumer group, and deletes them at the end.",
            "It stops at --seconds or --messages, whichever comes first. Ctrl-C ends the load and still reports."
        },
        footer = {"triad perf send", "triad perf latency --type ordered --rate 1000", "triad perf consume -o json"},
        mixinStandardHelpOptions = true)
public final class PerfCommand implements Callable<Integer> {
    /** Deleting a topic frees no disk space, so a run is limited to about this much log by default. */
    private static final long DEFAULT_LOG_BYTES = 1L << 30;

    private static final int RECORD_OVERHEAD_BYTES = 200;
    private static final int MAX_BODY_BYTES = 4 << 20;
    private static final int MAX_SECONDS = 86_400;
    /** Covers the timeouts of the last sends and of both deletions. */
    private static final long STOP_TIMEOUT_SECONDS = 90;

    @Spec
    private CommandSpec command;

    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OutputOption output;

    @Parameters(
            paramLabel = "TEST",
            arity = "0..1",
            description = "send, consume, or latency from send to delivery. Default: send.")
    private PerfSpec.Test test = PerfSpec.Test.SEND;

    @Option(names = "--type", paramLabel = "TYPE", description = "plain, ordered or transactional. Default: plain.")
    private PerfSpec.Type type = PerfSpec.Type.PLAIN;

    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            description = "Use this existing topic. Its consumers get the test messages; consume only reads it.")
    private @Nullable String topic;

    @Option(
            names = "--queues",
            paramLabel = "N",
            description = "Queues of the temporary topic in each broker group. Default: 8.")
    private @Nullable Integer queues;

    @Option(names = "--size", paramLabel = "BYTES", description = "Size of a body. Default: 1024.")
    private int size = 1024;

    @Option(names = "--seconds", paramLabel = "N", description = "Longest measurement. Default: 30.")
    private int seconds = 30;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "Unmeasured sends first, at most a fifth of --messages. Default: 5.")
    private int warmUp = 5;

    @Option(
            names = "--messages",
            paramLabel = "N",
            description = "Most messages. Default: as many as fill about 1 GiB of log.")
    private @Nullable Long messages;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Sends per second; 0 is unlimited. Default: 500 for latency, otherwise 0.")
    private @Nullable Integer rate;

    @Option(
            names = "--in-flight",
            paramLabel = "N",
            description = "Most sends in flight. Default: 1024, or 128 transactions.")
    private @Nullable Integer inFlight;

    @Option(names = "--keys", paramLabel = "N", description = "Sharding keys of ordered messages. Default: 1000.")
    private @Nullable Integer keys;

    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean stopped;

    @Override
    public Integer call() throws Exception {
        PerfSpec spec = spec();
        Runtime.getRuntime().addShutdownHook(new Thread(this::stopAndWait, "perf-stop"));
        try (Admin admin = nameServers.admin()) {
            PerfResources resources = new PerfResources(admin, spec);
            List<String> leftovers;
            try {
                resources.create();
                inform("Measuring on topic " + resources.topic() + ". Ctrl-C ends the run early.");
                PerfResult result =
                        new PerfRun(nameServers.addresses(), spec, resources, () -> stopped, this::inform).run();
                output.show(details(spec, resources.topic(), result));
                if (result.window().nanos() < TimeUnit.SECONDS.toNanos(1)) {
                    inform("Warning: the measurement lasted less than 1 s, so its rate is unreliable.");
                }
                if (result.problem() != null) {
                    throw new CommandFailure(result.problem());
                }
            } finally {
                leftovers = resources.delete();
                leftovers.forEach(deletion -> inform("Warning: a clean-up step failed. To repeat it: " + deletion));
            }
            return leftovers.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
        } finally {
            ended.countDown();
        }
    }

    private void stopAndWait() {
        stopped = true;
        try {
            if (!ended.await(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                inform("Warning: the clean-up timed out. Look for triad-perf-* in the topics and consumer groups.");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void inform(String line) {
        Terminal.inform(command, line);
    }

    private PerfSpec spec() {
        if (topic != null && queues != null) {
            throw new CommandFailure(ExitCode.USAGE, "--queues is for the temporary topic; leave it or --topic out");
        }
        if (keys != null && type != PerfSpec.Type.ORDERED) {
            throw new CommandFailure(ExitCode.USAGE, "--keys needs --type ordered");
        }
        boolean isLatency = test == PerfSpec.Test.LATENCY;
        boolean needsThreads = type == PerfSpec.Type.TRANSACTIONAL;
        return new PerfSpec(
                test,
                type,
                topic,
                within("--queues", Objects.requireNonNullElse(queues, TopicSpec.DEFAULT_QUEUES), 1, 1024),
                within("--size", size, isLatency ? Long.BYTES : 1, MAX_BODY_BYTES),
                messages == null
                        ? DEFAULT_LOG_BYTES / (size + RECORD_OVERHEAD_BYTES)
                        : within("--messages", messages, 1, 1_000_000_000_000L),
                within("--rate", Objects.requireNonNullElse(rate, isLatency ? 500 : 0), 0, 100_000_000),
                within(
                        "--in-flight",
                        Objects.requireNonNullElse(inFlight, needsThreads ? 128 : 1024),
                        1,
                        needsThreads ? 1024 : 65_536),
                within("--keys", Objects.requireNonNullElse(keys, 1000), 1, 1_000_000),
                Duration.ofSeconds(within("--warm-up", warmUp, 0, MAX_SECONDS)),
                Duration.ofSeconds(within("--seconds", seconds, 1, MAX_SECONDS)));
    }

    private static <T extends Number> T within(String option, T value, long min, long max) {
        if (value.longValue() < min || value.longValue() > max) {
            throw new CommandFailure(ExitCode.USAGE, option + " takes " + min + " to " + max + ", got " + value);
        }
        return value;
    }

    private Details details(PerfSpec spec, String usedTopic, PerfResult result) {
        PerfResult.Window window = result.window();
        Details details = new Details()
                .with("test", spec.test().name().toLowerCase(Locale.ROOT))
                .with("type", spec.type().name().toLowerCase(Locale.ROOT))
                .with("topic", usedTopic)
                .with("measured seconds", Listing.rounded(window.nanos() / 1e9))
                .with("measured messages", window.messages())
                .with("messages per second", Math.round(window.perSecond()))
                .with("mebibytes per second", Listing.rounded(window.perSecond() * window.bodyBytes() / (1 << 20)));
        for (String percentile : PerfResult.Window.PERCENTILES) {
            Long nanos = window.latencyNanos().get(percentile);
            details.with(percentile + " millis", nanos == null ? null : Listing.rounded(nanos / 1e6));
        }
        return details.with("acknowledged", result.sends().acknowledged())
                .with("refused", result.sends().refused())
                .with("unknown", result.sends().unknown())
                .with("received", result.received())
                .with("first error", result.sends().firstError())
                .with("interrupted", stopped);
    }
}
