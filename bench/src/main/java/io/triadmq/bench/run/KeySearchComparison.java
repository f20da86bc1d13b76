package io.triadmq.bench.run;

import io.triadmq.bench.cluster.TriadCluster;
import io.triadmq.bench.measure.StoreFiles;
import io.triadmq.bench.wire.NumberedMessages;
import io.triadmq.bench.wire.Requests;
import io.triadmq.ops.cluster.DirectoryTree;
import io.triadmq.ops.cluster.JvmSpec;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.ops.load.Fields;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.transport.RpcClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Fills two stores with an earlier release, and times look-ups by key before and after an upgrade to this build. */
@CommandLine.Command(
        name = "bench/key-search",
        description = "Compare look-ups by key at two sizes, and with a release.")
public final class KeySearchComparison implements Callable<Integer> {
    private static final String TOPIC = "keyed";
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration MERGES_QUIET = Duration.ofSeconds(3);
    private static final int HEAP_MIB = 1024;

    /** A broker rests 10 ms after each search, and the two brokers take turns. */
    private static final long PAUSE_MILLIS = 7;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    boolean help;

    @Option(names = "--baseline", required = true, paramLabel = "DIR", description = "The jars of the earlier release.")
    private Path baseline = Path.of("");

    @Option(
            names = "--dir",
            required = true,
            paramLabel = "DIR",
            description = "For the stores, which the measurement deletes.")
    private Path directory = Path.of("");

    @Option(names = "--backlog", paramLabel = "N", description = "Messages of the large store (default: 100000000).")
    private long messages = 100_000_000;

    @Option(names = "--small", paramLabel = "N", description = "Messages of the small store (default: 10000000).")
    private long fewer = 10_000_000;

    @Option(names = "--fill-only", description = "Keep the filled stores for a later run with the same options.")
    private boolean fillOnly;

    private final Random random = new Random(1);

    private record Medians(double small, double large) {}

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new KeySearchComparison()).execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        if (fewer < 1 || messages <= fewer || !Files.isDirectory(baseline)) {
            System.err.println(
                    "bench: --small must be positive and below --backlog, and --baseline a directory of jars");
            return 2;
        }
        JvmSpec current = JvmSpec.likeThisOne().withBrokerHeapMiB(HEAP_MIB);
        JvmSpec earlier = current.withClassPath(baseline.toAbsolutePath() + "/*");
        try (RpcClient rpc = RpcClients.create()) {
            fill(rpc, earlier, fewer);
            fill(rpc, earlier, messages);
            if (fillOnly) {
                return 0;
            }
            Medians before = measure(rpc, earlier, "baseline", 11);
            Medians after = measure(rpc, current, "this build", 401);
            System.out.printf(
                    Locale.ROOT,
                    "large : small %.2f; baseline : this build %.0f%n",
                    after.large / after.small,
                    before.large / after.large);
        }
        for (long count : List.of(fewer, messages)) {
            DirectoryTree.delete(home(count));
            Files.deleteIfExists(filledMark(count));
        }
        return 0;
    }

    private Path home(long count) {
        return directory.resolve("keys-" + count);
    }

    private Path filledMark(long count) {
        return directory.resolve("keys-" + count + ".filled");
    }

    /** A body holds only the message's number, because the key index does not depend on bodies. */
    private void fill(RpcClient rpc, JvmSpec jvm, long count) throws Exception {
        if (Files.exists(filledMark(count))) {
            return;
        }
        DirectoryTree.delete(home(count));
        BacklogRoom.require(Files.createDirectories(directory), count, 1);
        try (TriadCluster cluster = new TriadCluster(1, false, jvm, home(count), rpc)) {
            cluster.awaitReady(START_TIMEOUT);
            try (GeneratorProcess filler = GeneratorProcess.ofThisBuild(cluster, "fill")) {
                filler.call(Fields.of("create").with("topic", TOPIC).with("queues", Row.DEEP_BACKLOG.queues()));
                filler.call(Row.DEEP_BACKLOG
                        .start("keyed", TOPIC)
                        .with("bytes", Long.BYTES)
                        .with("leader", cluster.brokerAddresses().get(0))
                        .with("limit", count));
                DeepBacklogMeasurement.awaitAcknowledged(filler, count);
                filler.call("stop");
            }
        }
        Files.createFile(filledMark(count));
        System.out.printf(Locale.ROOT, "stored %,d messages%n", count);
    }

    /** Both brokers get the same number of look-ups in turn, so that neither is warmer. The first half is the warm-up. */
    private Medians measure(RpcClient rpc, JvmSpec jvm, String name, int samples) throws Exception {
        try (TriadCluster small = new TriadCluster(1, false, jvm, home(fewer), rpc);
                TriadCluster large = new TriadCluster(1, false, jvm, home(messages), rpc)) {
            small.awaitReady(START_TIMEOUT);
            large.awaitReady(START_TIMEOUT);
            awaitMerges(large);
            awaitMerges(small);
            String smallBroker = small.brokerAddresses().get(0);
            String largeBroker = large.brokerAddresses().get(0);
            double[] ofSmall = new double[samples];
            double[] ofLarge = new double[samples];
            for (int i = 0; i < 2 * samples; i++) {
                ofSmall[i % samples] = lookUpMillis(rpc, smallBroker, fewer);
                ofLarge[i % samples] = lookUpMillis(rpc, largeBroker, messages);
            }
            return new Medians(report(name, fewer, ofSmall), report(name, messages, ofLarge));
        }
    }

    private static void awaitMerges(TriadCluster cluster) throws IOException, InterruptedException {
        Path merged = cluster.storeDirectories().get(0).resolve("state/merged-keys");
        long start = System.nanoTime();
        long bytes = 0;
        long before;
        do {
            before = bytes;
            Thread.sleep(MERGES_QUIET.toMillis());
            bytes = Files.exists(merged) ? StoreFiles.bytes(merged) : 0;
        } while (bytes != before);
        if (bytes > 0) {
            System.out.printf(
                    Locale.ROOT,
                    "waited %.0f s for %,d bytes of merged files%n",
                    (System.nanoTime() - start) / 1e9,
                    bytes);
        }
    }

    private double lookUpMillis(RpcClient rpc, String broker, long count) throws Exception {
        Thread.sleep(PAUSE_MILLIS);
        long number = random.nextLong(count);
        long start = System.nanoTime();
        Command response = Requests.call(rpc, broker, NumberedMessages.search(TOPIC, number));
        double millis = (System.nanoTime() - start) / 1e6;
        NumberedMessages.verify(response, number, true);
        return millis;
    }

    private static double report(String name, long count, double[] millis) {
        Arrays.sort(millis);
        double median = millis[millis.length / 2];
        System.out.printf(
                Locale.ROOT,
                "%s, %,d messages: median %.2f ms, p90 %.2f ms%n",
                name,
                count,
                median,
                millis[millis.length * 9 / 10]);
        return median;
    }
}
