package io.triadmq.bench;

import io.triadmq.bench.cluster.Links;
import io.triadmq.bench.cluster.TriadCluster;
import io.triadmq.bench.cluster.TriadCluster.SetUp;
import io.triadmq.bench.measure.Footprint;
import io.triadmq.bench.report.Report;
import io.triadmq.bench.report.Rounds;
import io.triadmq.bench.report.RoundsTable;
import io.triadmq.bench.run.Effort;
import io.triadmq.bench.run.LoadClient;
import io.triadmq.bench.run.Row;
import io.triadmq.bench.run.Session;
import io.triadmq.bench.run.Turns;
import io.triadmq.ops.cluster.JvmSpec;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.transport.RpcClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Says whether this checkout is slower than another commit. Main class of {@code bench/against}. */
@Command(
        name = "bench/against",
        sortOptions = false,
        description = "Measures this checkout and another commit in short turns, so that both meet the same machine.",
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {"0:no row is slower", "1:a row is slower, or the run broke", "2:wrong arguments"})
public final class Against implements Callable<Integer> {
    private static final Duration READY_PATIENCE = Duration.ofMinutes(2);

    enum Client {
        STOCK,
        OWN
    }

    @Parameters(index = "0", paramLabel = "COMMIT", description = "The baseline, as git names it; the first argument.")
    private String commit = "";

    @Parameters(
            index = "1..*",
            paramLabel = "RUN-OPTION",
            description = "After --: continue as bench/run with these options, on this checkout's warm cluster.")
    private List<String> runArguments = new ArrayList<>();

    @Option(
            names = "--rows",
            split = ",",
            paramLabel = "ROW",
            defaultValue = "sync-128-1k,async-1k,consume-1k",
            description = "Those of bench/run, but for idle, failover, query-flood, many-topics, many-clients,"
                    + " deep-backlog, virtual-sync-1k and grpc-receive-1k (default: ${DEFAULT-VALUE}).")
    private List<String> rows = new ArrayList<>();

    @Option(names = "--client", paramLabel = "NAME", description = "Only this one: stock or own.")
    private @Nullable Client onlyClient;

    @Option(names = "--rounds", paramLabel = "N", description = "Turns of each build (default: ${DEFAULT-VALUE}).")
    private int rounds = 9;

    @Option(names = "--sync-flush", description = "SYNC_FLUSH instead of ASYNC_FLUSH.")
    private boolean syncFlush;

    @Option(names = "--secure", description = "Mutual TLS and authentication for both builds.")
    private boolean secure;

    @Option(names = "--plain-baseline", description = "With --secure: secure only this checkout, to see the cost.")
    private boolean plainBaseline;

    @Option(names = "--heap", paramLabel = "SIZE", description = "Heap of each broker (default: ${DEFAULT-VALUE}).")
    private String heap = "1g";

    @Mixin
    private ClusterOptions options = new ClusterOptions();

    @Option(
            names = "--jvm",
            split = ",",
            paramLabel = "FLAG",
            description = "Further JVM flags of this checkout's servers.")
    private List<String> ourFlags = new ArrayList<>();

    @Option(
            names = "--baseline-jvm",
            split = ",",
            paramLabel = "FLAG",
            description = "The same for the baseline's servers.")
    private List<String> baselineFlags = new ArrayList<>();

    @Mixin
    private TimeOptions times = new TimeOptions();

    @Option(
            names = "--backlog",
            paramLabel = "N",
            description = "Messages of the rows that read a backlog (default: 1000000).")
    private @Nullable Long backlog;

    @Option(names = "--json", paramLabel = "FILE", description = "Write the results there as JSON.")
    private @Nullable Path json;

    @Option(names = "--dir", paramLabel = "DIR", description = "For the data; emptied at the end.")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(names = "--keep", description = "Keep logs and data, to learn why a run breaks.")
    private boolean keep;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help message and exit.")
    private boolean help;

    @Option(names = "--baseline", required = true, hidden = true)
    private Path baseline = Path.of("");

    @Option(names = "--peer-libraries", required = true, hidden = true)
    private Path peerLibraries = Path.of("");

    private final CommandLine commandLine = new CommandLine(this);

    public static void main(String[] args) {
        System.exit(new Against()
                .commandLine
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionExceptionHandler(Against::explain)
                .execute(args));
    }

    private static int explain(Exception error, CommandLine line, CommandLine.ParseResult parsed) throws Exception {
        if (!(error instanceof IOException || error instanceof IllegalStateException)) {
            throw error;
        }
        line.getErr().println("bench: " + error.getMessage());
        return 1;
    }

    @Override
    public Integer call() throws Exception {
        List<Row> wanted = checkedRows();
        Bench next = runArguments.isEmpty() ? null : continuation(wanted);
        Build other = Build.in(baseline);
        PrintWriter out = commandLine.getOut();
        Map<String, Object> conditions = options.describe(wanted, Conditions.describe(heap));
        conditions.put("further JVM flags", ourFlags + ", baseline " + baselineFlags);
        conditions.put("baseline", commit);
        conditions.put("flush", syncFlush ? "SYNC_FLUSH" : "ASYNC_FLUSH");
        if (secure) {
            conditions.put("mutual TLS and authentication", plainBaseline ? "only this checkout" : "both builds");
        }
        conditions.forEach((name, value) -> out.println(name + ": " + value));
        out.println();
        List<Rounds> results = new ArrayList<>();
        save(conditions, results); // A file that cannot be written fails the run before its work.
        try (Links links = options.open(wanted);
                RpcClient rpc = RpcClients.create();
                DataDirectory data = DataDirectory.create(directory, keep);
                TriadCluster ours = start(
                        Build.own(),
                        ourFlags,
                        "this",
                        new SetUp(3, syncFlush, secure, hasGrpcRow(), options.settings(), links),
                        data,
                        rpc);
                Session ourSession = open(ours, Build.own(), "this", links)) {
            try (TriadCluster theirs = start(
                            other,
                            baselineFlags,
                            "base",
                            new SetUp(3, syncFlush, secure && !plainBaseline, hasGrpcRow(), Map.of(), links),
                            data,
                            rpc);
                    Session theirSession = open(theirs, clientOf(other, wanted), "baseline", links)) {
                Turns turns = new Turns(ourSession, theirSession, rounds);
                for (Row row : wanted) {
                    data.checkRoom();
                    turns.measure(row, result -> {
                        results.add(result);
                        out.println("  " + result);
                        out.flush();
                    });
                    save(conditions, results);
                }
                printLiveHeap(ours, theirs, out);
            } finally {
                out.printf("%n%s%n", RoundsTable.format(results)); // Also the rows before a failure.
                out.flush();
            }
            if (next != null) {
                data.remove(data.path().resolve("base"));
                next.measureOn(ourSession, data, out);
            }
        }
        int nextExitCode = next == null ? 0 : next.call();
        return results.stream().anyMatch(result -> result.verdict() == Rounds.Verdict.SLOWER) ? 1 : nextExitCode;
    }

    /** The run that the arguments after {@code --} describe. */
    private Bench continuation(List<Row> wanted) {
        if (!ourFlags.isEmpty() || !options.isDefault(wanted)) {
            throw new CommandLine.ParameterException(
                    commandLine, "the options after -- need default brokers; leave out --jvm, --set and links");
        }
        List<String> arguments =
                new ArrayList<>(List.of("--peer-libraries=" + peerLibraries, "--heap=" + heap, "--dir=" + directory));
        arguments.addAll(runArguments);
        return Bench.continuing(
                arguments, new SystemUnderTest(secure ? Report.OURS_SECURE : Report.OURS, null, syncFlush));
    }

    private void save(Map<String, Object> conditions, List<Rounds> results) throws IOException {
        if (json != null) {
            Rounds.writeJson(conditions, results, json);
        }
    }

    private static void printLiveHeap(TriadCluster ours, TriadCluster theirs, PrintWriter out)
            throws IOException, InterruptedException {
        double ourHeap = liveHeapMiB(ours);
        double theirHeap = liveHeapMiB(theirs);
        out.printf(
                Locale.ROOT,
                "%nlive heap of 3 brokers: %.1f MiB, baseline %.1f MiB, ratio %.2f%n",
                ourHeap,
                theirHeap,
                ourHeap / theirHeap);
    }

    /** An older load generator lacks the loads of the rows with a link, an orderly consumer or a database. */
    private Build clientOf(Build other, List<Row> wanted) {
        if (wanted.stream()
                .anyMatch(row -> row.exceedsStockClient()
                        || row == Row.KEYED_SYNC_1K
                        || row.hasKeyedBacklog()
                        || row.needsDatabase())) {
            return other.withThisGenerator();
        }
        return options.hasLink(wanted) ? Build.own() : other;
    }

    private static double liveHeapMiB(TriadCluster cluster) throws IOException, InterruptedException {
        long bytes = 0;
        for (long pid : cluster.brokerPids()) {
            bytes += Footprint.liveHeapBytes(pid);
        }
        return bytes / (double) (1 << 20);
    }

    private List<Row> checkedRows() {
        try {
            effort();
            List<Row> wanted = rows.stream().map(Row::of).toList();
            options.check(wanted);
            Turns.check(wanted, rounds, onlyClient != Client.OWN);
            if (plainBaseline && !secure) {
                throw new IllegalArgumentException("--plain-baseline needs --secure");
            }
            if (secure && hasGrpcRow()) {
                throw new IllegalArgumentException("the gRPC load has no credentials; leave --secure out");
            }
            return wanted;
        } catch (IllegalArgumentException e) {
            throw new CommandLine.ParameterException(commandLine, e.getMessage(), e);
        }
    }

    /** @throws IllegalArgumentException if an option is out of range */
    private Effort effort() {
        if (backlog != null && backlog < 10_000) {
            throw new IllegalArgumentException("--backlog takes 10000 or more messages, got " + backlog);
        }
        return times.applyTo(Effort.TURNS).withBacklog(backlog);
    }

    private boolean hasGrpcRow() {
        return rows.stream().map(Row::of).anyMatch(Row::isGrpc);
    }

    private TriadCluster start(
            Build build, List<String> flags, String name, SetUp setUp, DataDirectory data, RpcClient rpc)
            throws InterruptedException {
        JvmSpec jvm = build.jvm(heap);
        JvmSpec flagged = jvm.withArguments(
                Stream.concat(jvm.arguments().stream(), flags.stream()).toList());
        TriadCluster cluster = new TriadCluster(setUp, flagged, data.path().resolve(name), rpc);
        data.started(cluster);
        return cluster;
    }

    private Session open(TriadCluster cluster, Build build, String name, Links links) throws Exception {
        cluster.awaitReady(READY_PATIENCE);
        List<LoadClient> clients = new ArrayList<>();
        if (onlyClient != Client.OWN) {
            clients.add(SystemUnderTest.stockClient(peerLibraries));
        }
        if (onlyClient != Client.STOCK) {
            clients.add(build.client());
        }
        if (hasGrpcRow()) {
            clients.add(SystemUnderTest.grpcClient(peerLibraries));
        }
        return new Session(
                cluster, name, syncFlush, Duration.ZERO, clients, effort(), row -> links.shape(options.linkOf(row)));
    }
}
