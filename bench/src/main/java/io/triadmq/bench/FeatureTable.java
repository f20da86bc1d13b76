package io.triadmq.bench;

import io.triadmq.bench.cluster.Cluster;
import io.triadmq.bench.cluster.Links;
import io.triadmq.bench.cluster.RocketMqSetUp;
import io.triadmq.bench.features.Baseline;
import io.triadmq.bench.features.Feature;
import io.triadmq.bench.features.FeatureResult;
import io.triadmq.bench.features.FeatureRunner;
import io.triadmq.bench.features.PeerRows;
import io.triadmq.bench.features.own.AdminRows;
import io.triadmq.bench.features.own.ConsumeRows;
import io.triadmq.bench.features.own.DatabaseRows;
import io.triadmq.bench.features.own.Databases;
import io.triadmq.bench.features.own.SendRows;
import io.triadmq.bench.features.spring.SpringRows;
import io.triadmq.bench.features.tool.ToolRows;
import io.triadmq.bench.report.Report;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.transport.RpcClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.logging.LogManager;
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
    private static final String STOCK_ROWS = "io.triadmq.bench.features.stock.StockRows";
    private static final String GRPC_ROWS = "io.triadmq.bench.features.grpc.GrpcRows";

    /** Each runs once before the table, if the run uses its interface. */
    private static final Set<String> WARM_UP_ROWS = Set.of(
            "java/send-sync",
            "java/send-async",
            "java/consume-concurrent",
            "spring/listener",
            "rocketmq/send-async",
            "rocketmq/consume-concurrent",
            "grpc/send-async",
            "grpc/consume-push");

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
        LogManager.getLogManager().reset(); // a closing gRPC SDK logs a stack trace for each call in flight
        System.exit(new CommandLine(new FeatureTable())
                .setOverwrittenOptionsAllowed(true)
                .execute(args));
    }

    private List<Feature> allRows(Databases databases, ToolRows tools)
            throws IOException, ReflectiveOperationException {
        List<Feature> stock = PeerRows.load(STOCK_ROWS, peerLibraries);
        Function<String, Baseline> peers = name -> stock.stream()
                .filter(row -> row.name().equals("rocketmq/" + name))
                .findFirst()
                .orElseThrow()
                .baseline();
        DatabaseRows databaseRows = new DatabaseRows(databases);
        List<Feature> rows = new ArrayList<>();
        rows.addAll(SendRows.all(peers));
        rows.addAll(ConsumeRows.all(peers));
        rows.addAll(AdminRows.all());
        rows.addAll(databaseRows.all());
        rows.addAll(new SpringRows(databases, databaseRows).all());
        rows.addAll(stock);
        rows.addAll(PeerRows.load(GRPC_ROWS, peerLibraries.resolveSibling("grpc-sdk")));
        rows.addAll(tools.all());
        return rows;
    }

    @Override
    public Integer call() throws Exception {
        try (Databases databases = new Databases();
                ToolRows tools = new ToolRows()) {
            return run(Objects.requireNonNull(spec).commandLine(), allRows(databases, tools));
        }
    }

    private int run(CommandLine command, List<Feature> all) throws Exception {
        List<Feature> rows = chosenRows(command, all);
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
            System.setProperty("user.home", data.path().toString()); // RocketMQ's clients write logs and offsets there
            for (Feature row : all) {
                boolean isUsed = row.interfaceName().equals("java")
                        || rows.stream()
                                .anyMatch(chosen -> chosen.interfaceName().equals(row.interfaceName()));
                if (isUsed && WARM_UP_ROWS.contains(row.name())) {
                    runner.warmUp(row);
                }
            }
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

    private List<Feature> chosenRows(CommandLine command, List<Feature> rows) {
        if (limitSeconds < 1) {
            throw new ParameterException(command, "--limit must be at least 1, got " + limitSeconds);
        }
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
