package io.triadmq.bench;

import io.triadmq.bench.cluster.Cluster;
import io.triadmq.bench.cluster.Links;
import io.triadmq.bench.measure.Floor;
import io.triadmq.bench.report.Chart;
import io.triadmq.bench.report.Report;
import io.triadmq.bench.report.ReportTable;
import io.triadmq.bench.report.Result;
import io.triadmq.bench.report.SavedRuns;
import io.triadmq.bench.run.Effort;
import io.triadmq.bench.run.LoadClient;
import io.triadmq.bench.run.PreWarm;
import io.triadmq.bench.run.Row;
import io.triadmq.bench.run.Session;
import io.triadmq.bench.run.Turns;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.transport.RpcClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Measures TriadMQ, Apache RocketMQ and Apache Kafka side by side. Main class of {@code bench/run}. */
@Command(
        name = "bench/run",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Measures TriadMQ, Apache RocketMQ and Apache Kafka side by side on this machine.")
public final class Bench implements Callable<Integer> {
    private static final Duration READY_PATIENCE = Duration.ofMinutes(2);
    private static final Duration FLOOR_TIME = Duration.ofSeconds(2);

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--quick", description = "Fewer rows, shorter warm-up: under ten minutes.")
    private boolean quick;

    @Option(names = "--targets", description = "The systems and rows of the performance targets: about 23 minutes.")
    private boolean targets;

    @Option(names = "--json", paramLabel = "FILE", description = "Write the results there as JSON.")
    private @Nullable Path json;

    @Option(names = "--chart", paramLabel = "FILE", description = "Draw the results there as SVG.")
    private @Nullable Path chart;

    @Option(
            names = "--from-json",
            arity = "1..*",
            paramLabel = "FILE",
            description = "Measure nothing; merge saved runs into one table, --json and --chart.")
    private List<Path> fromJson = new ArrayList<>();

    @Option(names = "--rows", split = ",", paramLabel = "ROW", description = "Only these rows.")
    private List<String> rows = new ArrayList<>();

    @Option(
            names = "--peers",
            split = ",",
            paramLabel = "PEER",
            description =
                    "Only these of: controller, controller-two-acks, controller-secure, dledger, dledger-batch-push,"
                            + " pair, pair-default, pair-proxy, pair-secure,"
                            + " unreplicated, kafka, kafka-secure, single, triadmq-secure, two-sites, one-site; or none.")
    private List<String> peers = new ArrayList<>();

    @Option(names = "--peers-only", description = "Leave TriadMQ out.")
    private boolean peersOnly;

    @Option(names = "--client", paramLabel = "NAME", description = "Load TriadMQ only with this one: stock or own.")
    private Against.@Nullable Client onlyClient;

    @Option(
            names = "--flush",
            paramLabel = "MODE",
            description = "sync (default), async or both (default of --targets).")
    private @Nullable String flush;

    @Option(names = "--heap", paramLabel = "SIZE", description = "Heap of each broker (default: ${DEFAULT-VALUE}).")
    private String heap = "1g";

    @Mixin
    private ClusterOptions options = new ClusterOptions();

    @Option(names = "--kills", paramLabel = "N", description = "Leader kills of the failover row.")
    private @Nullable Integer kills;

    @Option(
            names = "--backlog",
            paramLabel = "N",
            description = "Messages of the rows that read a backlog (default: 1000000; deep-backlog: 100000000).")
    private @Nullable Long backlog;

    @Mixin
    private TimeOptions times = new TimeOptions();

    @Option(
            names = "--windows",
            paramLabel = "N",
            description = "Windows of each load; the median counts (default: 1).")
    private int windows = 1;

    @Option(
            names = "--pre-warm",
            paramLabel = "SECONDS",
            description = "Mixed load on each system before its first row (default: none; targets: 60).")
    private @Nullable Integer preWarmSeconds;

    @Option(names = "--dir", paramLabel = "DIR", description = "For the data; emptied at the end.")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(names = "--keep", description = "Keep logs and data.")
    private boolean keep;

    @Option(names = "--peer-libraries", required = true, hidden = true)
    private Path peerLibraries = Path.of("");

    /** For the script, which fetches them before it leaves the network. */
    @Option(names = "--list-libraries", hidden = true)
    private boolean listLibraries;

    /** The results of {@link #measureOn}, which replace those of a new cluster of TriadMQ. */
    private final List<Result> onWarmCluster = new ArrayList<>();

    /** The system of that warm cluster. */
    private SystemUnderTest warmSystem = SystemUnderTest.OURS;

    public static void main(String[] args) {
        System.exit(new CommandLine(new Bench())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(args));
    }

    /**
     * Returns a run that continues {@code bench/against}: first {@link #measureOn} its cluster, and then {@link #call}.
     *
     * @param warmSystem the system that this cluster stands for
     * @throws CommandLine.ParameterException if the arguments are wrong, or need another cluster
     */
    static Bench continuing(List<String> arguments, SystemUnderTest warmSystem) {
        Bench bench = new Bench();
        bench.warmSystem = warmSystem;
        new CommandLine(bench).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(arguments.toArray(String[]::new));
        bench.effort();
        bench.preWarm();
        bench.checkFiles();
        List<Row> ours = bench.plan().getOrDefault(warmSystem, List.of());
        if (ours.isEmpty()) {
            throw bench.usage("the options after -- must include a row of " + warmSystem.name() + " with "
                    + (warmSystem.isSyncFlush() ? "SYNC_FLUSH" : "ASYNC_FLUSH"));
        }
        if (!bench.options.isDefault(ours)
                || bench.onlyClient != null
                || ours.stream().anyMatch(Row::isGrpc)) {
            throw bench.usage("the options after -- cannot have links, --set, --client or gRPC rows,"
                    + " because TriadMQ's cluster and clients are already running");
        }
        return bench;
    }

    /** Measures TriadMQ's rows in a session that is already warm. */
    void measureOn(Session warm, DataDirectory data, PrintWriter out) throws IOException, InterruptedException {
        warm.continueAs(warmSystem.name(), effort());
        for (Row row : plan().getOrDefault(warmSystem, List.of())) {
            data.checkRoom();
            onWarmCluster.addAll(warm.measure(row, result -> {
                out.println("  " + result);
                out.flush();
            }));
        }
    }

    @Override
    public Integer call() throws Exception {
        PrintWriter out = commandSpec().commandLine().getOut();
        Effort effort = effort();
        Duration preWarm = preWarm();
        Map<SystemUnderTest, List<Row>> plan = plan();
        checkFiles();
        if (!fromJson.isEmpty()) {
            return listLibraries ? 0 : merge(out);
        }
        if (listLibraries) {
            plan.forEach((system, measured) -> system.libraries(measured).forEach(out::println));
            out.flush();
            return 0;
        }
        Report report = new Report(options.describe(wantedRows(), Conditions.describe(heap)));
        if (!preWarm.isZero()) {
            report.conditions().put("preWarm", preWarm.toSeconds() + " s of mixed load on each system");
        }
        if (!onWarmCluster.isEmpty()) {
            report.conditions().put("warmCluster", "TriadMQ's cluster had run the turns of bench/against");
            report.add(onWarmCluster);
            plan.remove(warmSystem);
            save(report);
        }
        Links opened;
        try {
            opened = options.open(wantedRows());
        } catch (IOException e) {
            return failed(e);
        }
        try (Links links = opened;
                RpcClient rpc = RpcClients.create();
                DataDirectory data = DataDirectory.create(directory, keep)) {
            measureFloor(data, report, out);
            for (Map.Entry<SystemUnderTest, List<Row>> step : plan.entrySet()) {
                measure(step.getKey(), data, rpc, links, step.getValue(), effort, report, out);
                save(report);
            }
            save(report);
        } finally {
            out.println();
            out.print(ReportTable.format(report));
            out.flush();
        }
        if (chart != null) {
            try {
                Chart.write(report, chart);
            } catch (IOException e) {
                return failed(e);
            }
        }
        return report.results().stream().allMatch(result -> result.error() == null) ? 0 : 1;
    }

    /** The systems that have something to measure, with their rows, in the order of the run. */
    Map<SystemUnderTest, List<Row>> plan() {
        Map<SystemUnderTest, List<Row>> plan = new LinkedHashMap<>();
        try {
            List<Row> wanted = wantedRows();
            options.check(wanted);
            Turns.checkClient(wanted, onlyClient != Against.Client.OWN);
            for (SystemUnderTest system : SystemUnderTest.choose(!peersOnly, wantedPeers(), flushModes())) {
                List<Row> measured = wanted.stream()
                        .filter(system::measures)
                        .filter(row -> !targets || TargetsPreset.includes(system, row))
                        .toList();
                if (!measured.isEmpty()) {
                    plan.put(system, measured);
                }
            }
        } catch (IllegalArgumentException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
        return plan;
    }

    private Effort effort() {
        if (quick && targets) {
            throw usage("--quick and --targets exclude each other; shorten --targets with --pre-warm and --window");
        }
        if (windows < 1) {
            throw usage("--windows takes 1 or more, got " + windows);
        }
        Effort preset = targets ? Effort.TARGETS : quick ? Effort.QUICK : Effort.FULL;
        try {
            return times.applyTo(preset)
                    .withWindows(windows)
                    .withKills(kills)
                    .withBacklog(backlog())
                    .withDeepBacklog(backlog());
        } catch (IllegalArgumentException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
    }

    private Duration preWarm() {
        try {
            return Objects.requireNonNullElse(
                    TimeOptions.seconds("--pre-warm", preWarmSeconds),
                    targets ? TargetsPreset.PRE_WARM : Duration.ZERO);
        } catch (IllegalArgumentException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
    }

    private void checkFiles() {
        checkWritable("--json", json);
        checkWritable("--chart", chart);
    }

    /** Refuses a file before the run, which would otherwise fail after its work. */
    private void checkWritable(String option, @Nullable Path file) {
        if (file != null) {
            Path parent = file.toAbsolutePath().getParent();
            if (Files.isDirectory(file) || parent == null || !Files.isDirectory(parent)) {
                throw usage(option + " takes a file in an existing directory, got " + file);
            }
        }
    }

    private int merge(PrintWriter out) {
        try {
            Report report = SavedRuns.merge(fromJson);
            out.print(ReportTable.format(report));
            out.flush();
            save(report);
            if (chart != null) {
                Chart.write(report, chart);
            }
            return 0;
        } catch (IOException e) {
            return failed(e);
        }
    }

    private int failed(IOException cause) {
        PrintWriter err = commandSpec().commandLine().getErr();
        err.println("bench: " + cause.getMessage());
        err.flush();
        return 1;
    }

    private void save(Report report) throws IOException {
        if (json != null) {
            report.writeJson(json);
        }
    }

    /** Measures the floor for a lone message, and for the batches of {@link Row#BATCH_1K}. */
    private static void measureFloor(DataDirectory data, Report report, PrintWriter out) throws InterruptedException {
        try {
            for (int messagesPerTransfer : List.of(1, 32)) {
                Floor.Cost cost = Floor.measure(data.path(), Row.BATCH_1K.bodyBytes(), messagesPerTransfer, FLOOR_TIME);
                report.addFloor(cost);
                out.printf(
                        Locale.ROOT,
                        "floor, %d per transfer: %.1f server CPU s/M%n",
                        messagesPerTransfer,
                        cost.serverCpuSecondsPerMillion());
            }
        } catch (IOException e) {
            report.add(List.of(new Result("floor", "no broker", "", "floor", "the floor", false).failed(e.toString())));
            out.println("floor FAILED: " + e);
        }
        out.flush();
    }

    /** Measures one system; when it breaks, that is its result, and the run goes on with the next. */
    private void measure(
            SystemUnderTest system,
            DataDirectory data,
            RpcClient rpc,
            Links links,
            List<Row> wanted,
            Effort effort,
            Report report,
            PrintWriter out)
            throws IOException, InterruptedException {
        Path directoryOfSystem = data.path().resolve(system.key());
        long start = System.nanoTime();
        try (Cluster cluster = system.start(heap, peerLibraries, directoryOfSystem, rpc, options.settings(), links)) {
            data.started(cluster);
            out.printf("%n%s%n", cluster.setUp());
            out.flush();
            cluster.awaitReady(READY_PATIENCE);
            Duration untilReady = Duration.ofNanos(System.nanoTime() - start);
            measureRows(system, cluster, data, links, untilReady, wanted, effort, report, out);
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            String reason = e.getMessage() == null ? e.toString() : e.getMessage();
            report.add(
                    List.of(new Result(system.name(), "", "", "all", "all rows", system.isSyncFlush()).failed(reason)));
            out.println("  FAILED: " + reason);
            out.flush();
        }
        links.clear();
        data.ended();
        data.remove(directoryOfSystem);
    }

    private void measureRows(
            SystemUnderTest system,
            Cluster cluster,
            DataDirectory data,
            Links links,
            Duration untilReady,
            List<Row> wanted,
            Effort effort,
            Report report,
            PrintWriter out)
            throws Exception {
        List<LoadClient> all = new ArrayList<>(system.clients(peerLibraries, wanted));
        if (onlyClient != null && Report.isOurs(system.name())) {
            String other = onlyClient == Against.Client.OWN ? "stock" : "own";
            all.removeIf(client -> client.name().equals(other));
        }
        List<LoadClient> clients = targets ? TargetsPreset.clients(system, all) : all;
        Consumer<String> progress = line -> {
            out.println("  " + line);
            out.flush();
        };
        try (Session session = new Session(
                cluster,
                system.name(),
                system.isSyncFlush(),
                untilReady,
                clients,
                effort,
                row -> links.shape(options.linkOf(row)))) {
            // A lone row needs no mix: its own warm-up ends as soon as the JIT is quiet.
            if (!preWarm().isZero() && (wanted.size() > 1 || !targets)) {
                PreWarm.run(session, wanted, preWarm(), data::checkRoom, progress);
            }
            for (Row row : wanted) {
                data.checkRoom();
                report.add(session.measure(row, result -> progress.accept(result.toString())));
                save(report);
            }
        }
    }

    private List<Row> wantedRows() {
        Set<Row> wanted = EnumSet.noneOf(Row.class);
        rows.forEach(key -> wanted.add(Row.of(key)));
        if (targets) {
            return TargetsPreset.rows(wanted);
        }
        if (wanted.isEmpty()) {
            wanted.addAll(quick ? Row.QUICK : Row.FULL);
            wanted.removeIf(row -> row == Row.FAILOVER && options.hasLink(List.of(row)));
        }
        return List.copyOf(wanted);
    }

    /** A quick run leaves the pair out: it cannot fail over, and ten minutes are short. The proxy runs only for gRPC rows. */
    private List<String> wantedPeers() {
        if (peers.isEmpty() && targets) {
            return TargetsPreset.PEERS;
        }
        if (peers.isEmpty()) {
            return quick
                    ? List.of("dledger", "dledger-batch-push", "pair-proxy")
                    : List.of(
                            "controller",
                            "dledger",
                            "dledger-batch-push",
                            "pair",
                            "pair-proxy",
                            "unreplicated",
                            "kafka");
        }
        return peers.equals(List.of("none")) ? List.of() : peers;
    }

    private @Nullable Long backlog() {
        if (backlog != null && backlog < 10_000) {
            throw new CommandLine.ParameterException(
                    commandSpec().commandLine(), "--backlog takes 10000 or more messages, got " + backlog);
        }
        return backlog;
    }

    private List<Boolean> flushModes() {
        String mode = flush == null ? (targets ? "both" : "sync") : flush;
        return switch (mode) {
            case "async" -> List.of(false);
            case "sync" -> List.of(true);
            case "both" -> List.of(false, true);
            default -> throw usage("--flush takes async, sync or both, got '" + mode + "'");
        };
    }

    private CommandLine.ParameterException usage(String message) {
        return new CommandLine.ParameterException(commandSpec().commandLine(), message);
    }

    private CommandSpec commandSpec() {
        CommandSpec current = spec;
        if (current == null) {
            throw new IllegalStateException("not started by the command line");
        }
        return current;
    }
}
