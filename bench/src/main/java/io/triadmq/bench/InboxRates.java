package io.triadmq.bench;

import io.triadmq.bench.cluster.Cluster;
import io.triadmq.bench.cluster.KafkaCluster;
import io.triadmq.bench.cluster.Links;
import io.triadmq.bench.cluster.TriadCluster;
import io.triadmq.bench.inbox.InboxBacklog;
import io.triadmq.bench.inbox.InboxPass;
import io.triadmq.bench.inbox.InboxTable;
import io.triadmq.bench.inbox.RecipeLanguage;
import io.triadmq.bench.inbox.Variant;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.database.DatabaseServer;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.transport.RpcClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Compares the inbox recipes with those of 0.8.0, and with the same inbox on Kafka. Main class of {@code bench/inbox}. */
@Command(
        name = "bench/inbox",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Measures the inbox recipes on PostgreSQL, beside those of 0.8.0 and beside Kafka's clients.")
public final class InboxRates implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String HEAP = "1g";

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--languages", split = ",", paramLabel = "python|go|node", description = "The languages.")
    private List<RecipeLanguage> languages = new ArrayList<>(List.of(RecipeLanguage.values()));

    @Option(names = "--slow-disk", paramLabel = "MS", description = "Add this time to each fsync of every system.")
    private double fsyncMillis;

    @Option(names = "--backlog", paramLabel = "N", description = "Messages in the topic.")
    private int messages = 150_000;

    @Option(names = "--body", paramLabel = "BYTES", description = "The size of a message's body.")
    private int bodyBytes = 1_024;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "Warm-up of TriadMQ's brokers. Kafka's get a quarter.")
    private int warmUpSeconds = 40;

    @Option(names = "--window", paramLabel = "SECONDS", description = "How long a rate is measured, at most.")
    private int windowSeconds = 5;

    @Option(names = "--consumers", required = true, hidden = true)
    private Path consumers = Path.of("");

    @Option(names = "--peer-libraries", required = true, hidden = true)
    private Path peerLibraries = Path.of("");

    /** Only {@code bench/run} reads the arguments after {@code --}. */
    @Parameters(hidden = true)
    @SuppressWarnings("unused")
    private List<String> peersToFetch = new ArrayList<>();

    private final InboxTable table = new InboxTable();
    private int groups;

    public static void main(String[] args) {
        System.exit(new CommandLine(new InboxRates())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(args));
    }

    @Override
    public Integer call() throws Exception {
        if (messages < 10_000 || bodyBytes < 8 || windowSeconds < 1 || warmUpSeconds < 0 || !(fsyncMillis >= 0)) {
            throw new CommandLine.ParameterException(
                    command(),
                    "--backlog must be at least 10000, --body at least 8, --window at least 1, and --warm-up and --slow-disk at least 0");
        }
        InboxBacklog backlog = new InboxBacklog(messages, bodyBytes);
        try (DataDirectory data = DataDirectory.create(Path.of(System.getProperty("java.io.tmpdir")), false);
                DatabaseServer database = DatabaseServer.start(DatabaseServer.Kind.POSTGRESQL, /* fsync= */ true)) {
            requireSlowDisk(Long.parseLong(
                    database.execute("SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter'")));
            InboxPass pass =
                    new InboxPass(database, backlog, consumers, data.path(), Duration.ofSeconds(windowSeconds));
            String triad = measureTriad(data, pass);
            String kafka = measureKafka(data, pass);
            PrintWriter out = command().getOut();
            out.println(table.markdown());
            out.printf(
                    Locale.ROOT,
                    "Commit %s. %s. %s. PostgreSQL %s. Bodies of %d bytes. %s ms added to each fsync.%n",
                    System.getProperty("triad.bench.commit", "unknown"),
                    triad,
                    kafka,
                    database.execute("SHOW server_version"),
                    bodyBytes,
                    fsyncMillis);
        }
        return 0;
    }

    /** Returns the cluster's set-up. */
    private String measureTriad(DataDirectory data, InboxPass pass) throws Exception {
        try (RpcClient rpc = RpcClients.create();
                TriadCluster cluster = TriadCluster.withGrpc(
                        3,
                        /* syncFlush= */ true,
                        Build.own().jvm(HEAP),
                        data.path().resolve("triadmq"),
                        rpc)) {
            data.started(cluster);
            cluster.awaitReady(TIMEOUT);
            pass.backlog().sendToTriad(cluster.nameServers());
            measure(cluster, pass, List.of(Variant.RECIPE, Variant.WITH_IDLE_TOPIC, Variant.RELEASED_RECIPE));
            return cluster.setUp();
        } finally {
            data.ended();
        }
    }

    private String measureKafka(DataDirectory data, InboxPass pass) throws Exception {
        Path libraries = peerLibraries.resolveSibling("kafka");
        String ownClasses = SystemUnderTest.locationOf(InboxRates.class);
        try (KafkaCluster cluster = new KafkaCluster(
                /* secure= */ false, HEAP, libraries, ownClasses, data.path().resolve("kafka"), Links.direct())) {
            data.started(cluster);
            cluster.awaitReady(TIMEOUT);
            pass.backlog().sendToKafka(cluster.nameServers(), libraries);
            measure(cluster, pass, List.of(Variant.KAFKA));
            return cluster.setUp();
        } finally {
            data.ended();
        }
    }

    private void measure(Cluster cluster, InboxPass pass, List<Variant> variants) throws Exception {
        for (long pid : cluster.brokerPids()) {
            requireSlowDisk(pid);
        }
        // Kafka's brokers run no code per message of a fetch, so they have little to compile.
        Duration warmUp = Duration.ofSeconds(warmUpSeconds).dividedBy(cluster instanceof KafkaCluster ? 4 : 1);
        long warm = System.nanoTime() + warmUp.toNanos();
        while (System.nanoTime() - warm < 0) {
            var _ = pass.run(RecipeLanguage.GO, variants.getFirst(), cluster, newGroup(cluster));
        }
        for (RecipeLanguage language : languages) {
            for (Variant variant : variants) {
                InboxPass.Figures figures = pass.run(language, variant, cluster, newGroup(cluster));
                table.put(language, variant, figures);
                command().getErr().println("bench: " + table.row(language, variant));
            }
        }
    }

    /** Kafka creates a consumer group for its first member. */
    private String newGroup(Cluster cluster) throws Exception {
        groups++;
        String group = "billing-" + groups;
        if (cluster instanceof TriadCluster) {
            cluster.createGroupAtStart(group, InboxBacklog.TOPIC, InboxBacklog.QUEUES);
            try (Admin admin = new Admin(cluster.nameServers(), TIMEOUT)) {
                admin.consumerGroups()
                        .put(new GroupSpec(group, true, true, GroupSpec.DEFAULT_RETRIES, /* orderly= */ true));
            }
        }
        return group;
    }

    /** A process starts without the delay if its user cannot read the library. */
    private void requireSlowDisk(long pid) throws IOException {
        if (fsyncMillis > 0
                && !Files.readString(Path.of("/proc/" + pid + "/maps")).contains("slow-disk.so")) {
            throw new IOException(
                    "--slow-disk has no effect on process " + pid + "; use a checkout that all users can read");
        }
    }

    private CommandLine command() {
        return Objects.requireNonNull(spec).commandLine();
    }
}
