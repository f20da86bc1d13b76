package io.triadmq.bench;

import io.triadmq.bench.cluster.Cluster;
import io.triadmq.bench.cluster.Links;
import io.triadmq.bench.cluster.RocketMqSetUp;
import io.triadmq.bench.site.IdleStockSite;
import io.triadmq.bench.site.SiteEvent;
import io.triadmq.bench.site.SiteReport;
import io.triadmq.bench.site.SiteRun;
import io.triadmq.bench.site.process.SiteSize;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.transport.RpcClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Compares the cost of ordinary events at two sizes of a site. Main class of {@code bench/site}. */
@Command(
        name = "bench/site",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Measures how requests, CPU time and heap grow with the size of a site.")
public final class SiteBench implements Callable<Integer> {
    /** Both systems get the heap that {@code bench/run} gives them. */
    private static final String PAIR_HEAP = "1g";

    @Spec
    private @Nullable CommandSpec spec;

    @Option(
            names = "--sizes",
            split = ",",
            paramLabel = "SIZE",
            description = "Of tiny, small and large: 20, 100 and 1,000 clients.")
    private List<SiteSize> sizes = new ArrayList<>(List.of(SiteSize.SMALL, SiteSize.LARGE));

    @Option(
            names = "--events",
            split = ",",
            paramLabel = "EVENT",
            description = "start and idle always run, and drain needs expansion.")
    private List<SiteEvent> events = new ArrayList<>(List.of(SiteEvent.values()));

    @Option(
            names = "--traffic",
            paramLabel = "SECONDS",
            description = "Least time of steady traffic around the large site's failover.")
    private int trafficSeconds = 120;

    @Option(names = "--heap", paramLabel = "MIB", description = "Heap of each broker during the events.")
    private int heapMiB = 512;

    @Option(
            names = "--pair",
            paramLabel = "SIZE",
            description = "Instead of the events, compare this idle site with RocketMQ's pair.")
    private @Nullable SiteSize pairSize;

    @Option(names = "--dir", paramLabel = "DIR", description = "Where the stores and logs go.")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(names = "--keep", description = "Keep the stores and logs.")
    private boolean keep;

    @Option(names = "--peer-libraries", required = true, hidden = true)
    private Path peerLibraries = Path.of("");

    public static void main(String[] args) {
        System.exit(new CommandLine(new SiteBench())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(args));
    }

    @Override
    public Integer call() throws Exception {
        CommandLine command = Objects.requireNonNull(spec).commandLine();
        if (trafficSeconds < 0 || heapMiB < 64) {
            throw new CommandLine.ParameterException(command, "--traffic must be at least 0, and --heap at least 64");
        }
        SiteReport report = new SiteReport(command.getOut());
        try (DataDirectory data = DataDirectory.create(directory, keep)) {
            Map<String, Object> conditions = Conditions.describe("");
            conditions.put("heap", (pairSize == null ? heapMiB + "m" : PAIR_HEAP) + " per broker");
            conditions.put("directory", data.path());
            conditions.forEach((name, value) -> command.getOut().println(name + ": " + value));
            if (pairSize == null) {
                measureEvents(data, report);
            } else {
                compareWithPair(pairSize, data, report);
            }
            report.printSummary();
        }
        return report.hasFailures() ? 1 : 0;
    }

    private void measureEvents(DataDirectory data, SiteReport report) {
        // Linux shares the CPU out by session. In the clients' session, a server would compete with thousands of
        // threads.
        System.clearProperty("triad.bench.sharedSession");
        Set<SiteEvent> chosen = EnumSet.of(SiteEvent.START, SiteEvent.IDLE);
        chosen.addAll(events);
        if (chosen.contains(SiteEvent.DRAIN)) {
            chosen.add(SiteEvent.EXPANSION);
        }
        for (SiteSize size : new TreeSet<>(sizes)) {
            try {
                Path own = Files.createDirectory(data.path().resolve(size.toString()));
                SiteRun.run(
                        size,
                        chosen,
                        size == SiteSize.LARGE ? trafficSeconds : 0,
                        Build.own().jvm(heapMiB + "m"),
                        own,
                        report);
            } catch (Exception e) {
                report.failure(size + " site", e);
            }
        }
    }

    private void compareWithPair(SiteSize size, DataDirectory data, SiteReport report) {
        String classPath = SystemUnderTest.stockClient(peerLibraries).classPath();
        for (SystemUnderTest system :
                List.of(SystemUnderTest.OURS, new SystemUnderTest("pair", RocketMqSetUp.PAIR, false))) {
            try (RpcClient rpc = RpcClients.create();
                    Cluster cluster = system.start(
                            PAIR_HEAP,
                            peerLibraries,
                            data.path().resolve(system.key()),
                            rpc,
                            Map.of(),
                            Links.direct())) {
                data.started(cluster);
                IdleStockSite.measure(cluster, size, classPath, rpc, report);
            } catch (Exception e) {
                report.failure(system.key(), e);
            }
            data.ended();
        }
    }
}
