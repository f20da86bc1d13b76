package io.triadmq.bench;

import io.triadmq.bench.cluster.Cluster;
import io.triadmq.bench.cluster.Links;
import io.triadmq.bench.cluster.RocketMqSetUp;
import io.triadmq.bench.features.Baseline;
import io.triadmq.bench.features.Feature;
import io.triadmq.bench.features.FeatureResult;
import io.triadmq.bench.features.FeatureRunner;
import io.triadmq.bench.features.own.SendRows;
import io.triadmq.bench.report.Report;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.transport.RpcClient;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Starts the clusters of {@code bench/features}, measures the chosen rows, and prints the table. */
@Command(
        name = "bench/features",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Times every feature at two sizes, beside its peer or its floor. Prints a Markdown table.")
public final class FeatureTable implements Callable<Integer> {
    private static final String HEAP = "1g";
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final int WARM_UP_MESSAGES = 50_000;

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--rows", split = ",", paramLabel = "PREFIX", description = "Only the rows whose names start so.")
    private List<String> prefixes = new ArrayList<>();

    @Option(names = "--list", description = "Print the names of the rows, and measure nothing.")
    private boolean list;

    @Option(names = "--limit", paramLabel = "SECONDS", description = "Time limit of a trial, with its preparation.")
    private int limitSeconds = 30;

    @Option(names = "--slow-disk", paramLabel = "MS", description = "Add this time to each fsync of every system.")
    private double fsyncMillis = 5;

    @Option(names = "--peer-libraries", required = true, hidden = true)
    private Path peerLibraries = Path.of("");

    public static void main(String[] args) {
        System.exit(new CommandLine(new FeatureTable())
                .setOverwrittenOptionsAllowed(true)
                .execute(args));
    }

    private List<Feature> allRows() {
        List<Feature> rows = new ArrayList<>();
        rows.addAll(SendRows.all());
        return rows;
    }

    @Override
    public Integer call() throws Exception {
        CommandLine command = Objects.requireNonNull(spec).commandLine();
        List<Feature> rows = chosenRows(command);
        PrintWriter out = command.getOut();
        if (list) {
            rows.forEach(row -> out.println(row.name()));
            return 0;
        }
        try {
            ClusterOptions.checkSlowDisk(fsyncMillis);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(command, e.getMessage(), e);
        }
        boolean needsPeer = rows.stream().anyMatch(row -> row.baseline() instanceof Baseline.Peer);
        try (RpcClient rpc = RpcClients.create();
                DataDirectory data = DataDirectory.create(Path.of(System.getProperty("java.io.tmpdir")), false);
                Cluster ours = start(new SystemUnderTest(Report.OURS, null, true), data, rpc);
                Cluster peer = needsPeer
                        ? start(new SystemUnderTest("pair-proxy", RocketMqSetUp.PAIR_PROXY, true), data, rpc)
                        : null) {
            Map<String, Object> conditions = Conditions.describe(HEAP);
            out.printf(
                    "%s; %s ms added to each fsync. Commit %s on %s.%n%n",
                    ours.setUp(), fsyncMillis, conditions.get("commit"), conditions.get("machine"));
            FeatureRunner runner = new FeatureRunner(ours, peer, rpc, Duration.ofSeconds(limitSeconds));
            runner.warmUp(SendRows.ASYNC.task(), WARM_UP_MESSAGES);
            out.println(FeatureResult.HEADER);
            boolean passed = true;
            for (Feature row : rows) {
                FeatureResult result = runner.measure(row);
                out.println(result.line());
                passed &= result.passed();
            }
            return passed ? 0 : 1;
        }
    }

    private List<Feature> chosenRows(CommandLine command) {
        if (limitSeconds < 1) {
            throw new ParameterException(command, "--limit must be at least 1, got " + limitSeconds);
        }
        List<Feature> rows = allRows();
        for (String prefix : prefixes) {
            if (rows.stream().noneMatch(row -> row.name().startsWith(prefix))) {
                throw new ParameterException(command, "no row starts with '" + prefix + "'; --list prints the rows");
            }
        }
        return rows.stream()
                .filter(row -> prefixes.isEmpty() || prefixes.stream().anyMatch(row.name()::startsWith))
                .toList();
    }

    private Cluster start(SystemUnderTest system, DataDirectory data, RpcClient rpc) throws Exception {
        Cluster cluster =
                system.start(HEAP, peerLibraries, data.path().resolve(system.key()), rpc, Map.of(), Links.direct());
        data.started(cluster);
        cluster.awaitReady(START_TIMEOUT);
        return cluster;
    }
}
