package io.triadmq.bench.site;

import io.triadmq.bench.site.process.SiteSize;
import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cli.Triad;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.cluster.DrainStatus;
import io.triadmq.protocol.transport.RpcClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import picocli.CommandLine;

/** Does an operator's work at a site, and verifies each result. */
final class SiteOperator implements AutoCloseable {
    private static final int SCRAPES = 3;
    private static final int PARALLEL_EXPANSIONS = 8;
    private static final int ADDED_QUEUES = 4;

    private final SiteSize size;
    private final SiteServers servers;
    private final RpcClient rpc = RpcClients.create();

    SiteOperator(SiteSize size, SiteServers servers) {
        this.size = size;
        this.servers = servers;
    }

    void createTopics(List<String> names) throws InterruptedException {
        SiteTopics.create(rpc, servers.nodes.nameServerAddresses(), names);
    }

    void scrape() throws IOException {
        for (int n = 0; n < SCRAPES; n++) {
            if (!servers.scrape().contains("consumer_group=\"service-")) {
                throw new IllegalStateException("the metrics name none of the site's consumer groups");
            }
        }
    }

    /** Returns the work of {@code triad status}. Loading the commands takes a second, which is no part of that work. */
    Runnable status() {
        StringWriter text = new StringWriter();
        CommandLine triad = Triad.commandLine().setOut(new PrintWriter(text)).setErr(new PrintWriter(text));
        return () -> {
            if (triad.execute("status", "-n", servers.nodes.nameServerAddresses()) != 0) {
                throw new IllegalStateException("triad status does not pass:\n"
                        + text.toString().lines().limit(30).collect(Collectors.joining("\n")));
            }
        };
    }

    /** Adds queues to each keyed topic, in key order. One topic of each service gets them in the second broker group. */
    void expand() throws InterruptedException, ExecutionException {
        Map<String, Integer> inPlace = Map.of(SiteServers.MAIN_GROUP, SiteSize.QUEUES + ADDED_QUEUES);
        Map<String, Integer> spread =
                new TreeMap<>(Map.of(SiteServers.MAIN_GROUP, SiteSize.QUEUES, SiteServers.SECOND_GROUP, ADDED_QUEUES));
        ExecutorService pool = Executors.newFixedThreadPool(PARALLEL_EXPANSIONS);
        try (Admin admin = admin()) {
            List<Future<?>> changes = new ArrayList<>();
            for (String topic : size.keyedTopics()) {
                Map<String, Integer> layout = changes.size() % SiteSize.TOPICS_PER_SERVICE == 0 ? spread : inPlace;
                changes.add(pool.submit(() -> {
                    admin.layouts().change(topic, layout, Duration.ZERO);
                    checkLayout(admin, topic, layout);
                }));
            }
            for (Future<?> change : changes) {
                change.get();
            }
        } finally {
            pool.shutdownNow();
        }
    }

    /** Drains the second broker group, and polls as {@code triad broker drain --wait} does. */
    void drain() throws InterruptedException {
        try (Admin admin = admin()) {
            admin.brokerGroups().drain(SiteServers.SECOND_GROUP, Duration.ZERO, List.of());
            long deadline =
                    System.nanoTime() + SiteServers.TIMEOUT.minusMinutes(1).toNanos();
            DrainStatus status = admin.brokerGroups().drainStatus(SiteServers.SECOND_GROUP);
            while (!status.state().equals(DrainStatus.DRAINED)) {
                if (System.nanoTime() - deadline > 0) {
                    throw new IllegalStateException("the drain waits for "
                            + status.items().stream()
                                    .filter(DrainStatus.Item::blocks)
                                    .limit(5)
                                    .toList());
                }
                Thread.sleep(500);
                status = admin.brokerGroups().drainStatus(SiteServers.SECOND_GROUP);
            }
            checkLayout(admin, size.keyedTopics().get(0), Map.of(SiteServers.MAIN_GROUP, SiteSize.QUEUES));
        }
    }

    private static void checkLayout(Admin admin, String topic, Map<String, Integer> expected) {
        Map<String, Integer> found = admin.layouts().of(topic);
        if (!found.equals(expected)) {
            throw new IllegalStateException(topic + " has the layout " + found + ", expected " + expected);
        }
    }

    private Admin admin() {
        return new Admin(servers.nodes.nameServerAddresses(), Duration.ofMinutes(1));
    }

    @Override
    public void close() {
        rpc.close();
    }
}
