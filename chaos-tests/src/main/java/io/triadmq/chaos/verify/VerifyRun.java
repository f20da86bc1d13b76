package io.triadmq.chaos.verify;

import io.triadmq.chaos.checker.delivery.CommitShowsInTime;
import io.triadmq.chaos.cluster.Together;
import io.triadmq.chaos.history.HistoryWriter;
import io.triadmq.chaos.run.FinalRead;
import io.triadmq.chaos.run.injection.AckMeter;
import io.triadmq.chaos.run.injection.RunScreen;
import io.triadmq.chaos.run.load.LoadRecorder;
import io.triadmq.chaos.run.load.ToolStalls;
import io.triadmq.chaos.run.result.Histories;
import io.triadmq.chaos.run.result.Judgement;
import io.triadmq.chaos.run.result.Origin;
import io.triadmq.chaos.run.result.RunLog;
import io.triadmq.chaos.run.result.RunSpec;
import io.triadmq.chaos.run.result.RunningCluster;
import io.triadmq.chaos.workload.Workloads;
import io.triadmq.chaos.workload.base.Target;
import io.triadmq.chaos.workload.base.Workload;
import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cluster.ClusterException;
import io.triadmq.protocol.command.NodeStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Runs the harness's workloads on a running cluster, and leaves their histories for {@link Judgement}. Used once, by one thread.
 *
 * <p>Every broker must be up at the start, and no broker group may be draining or closed to producers. The run needs no
 * root. Exit code 1 means that the run could not be done, and 2 means wrong usage, a wrong faults file or no
 * confirmation. A run is inconclusive if it saw no fault, a replica could not be read, a fault command failed, or the
 * cluster did not recover.
 *
 * <p>The output names the first messages of each finding by producer and sequence number. The lines above the verdict
 * say what the run compared, and which faults it did and did not try. {@code report.json} has the same facts in
 * {@code coverage}. A restarted broker reports whether it had crashed, so a clean stop does not count as a crash. The
 * run recognizes isolation and pauses only with {@code --faults}. It always lists power cuts, disk faults, wrong clocks
 * and NameServer outages as not tried.
 *
 * <p>Three workloads run: ordered queues and a consumer group with two members, each at {@code --rate} (200) messages
 * per second, and transactions at a tenth of that. Ordered messages and transactions are read back from every replica
 * too. Most bodies have up to 1 KiB, and one in 200 has up to 64 KiB. Each workload has a topic on all broker groups
 * and a consumer group, named {@code triad-verify-ID-*} with a random ID. The run touches no other topic. At the end it
 * rolls back its open transactions, and deletes its topics and consumer groups with their retry and dead-letter topics.
 * With {@code --keep}, or if the clean-up fails, it prints the commands that delete them. Retention frees the disk
 * space. After a killed run, look for {@code triad-verify-} in {@code triad transaction list}, {@code triad group list}
 * and {@code triad topic list}.
 *
 * <p>If all nodes answer, the load continues until every workload has received new acknowledgements. If a workload
 * receives none within {@code --timeout}, the run is inconclusive. The run omits the check {@code recovers-by-itself}
 * in that case, and also if a node is still down. After the load, the run waits up to {@code --timeout} for nodes that
 * are down. It then waits for transaction checks, which can take 96 s on default settings. It writes the report and
 * histories of a chaos run below {@code ./chaos-runs}, and {@code triad chaos check DIR} judges them again. If the
 * working directory is read-only, as in the image, {@code chaos-runs} is in the home directory or else in {@code /tmp}.
 *
 * <p>A missed time limit gives exit code 7, also if your servers were busy: their load is part of what the run tests.
 * Only a stall of the tool itself makes the miss inconclusive, with exit code 3. A stall is a time of at least 100 ms
 * in which the tool's JVM did not run, as in a garbage collection or on an overloaded machine. The stalls must fall
 * into the slow wait, and add up to the time by which the limit was missed, or to 10 % of the wait. {@code
 * outside-load.csv} records them. No stall excuses a safety violation.
 *
 * <p>The run notices a new leader, a restart, a node without a leader, and a node that is silent for 2 s. A
 * NameServer's outage does not count as a fault. Availability is judged only for {@code --faults}. For other faults,
 * the reported wait starts when the run noticed them. With an {@code electionTimeout} above the default of 1000 ms,
 * availability, progress and the delay of commits are not judged. The run compares the messages that the replicas
 * serve. It reads neither their files nor their logs. Under {@code ASYNC_FLUSH}, a power cut of a majority can lose
 * messages. The run reports that loss with exit code 7.
 */
public final class VerifyRun {
    private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(10);
    /** A message that has not arrived counts as lost, so a short --timeout must not shorten this wait. */
    private static final Duration LEAST_DELIVERY_WAIT = Duration.ofSeconds(30);

    /** Acknowledged before the first fault, so that there is something to lose. */
    private static final long WARM_UP = 100;

    private static final int TRANSACTION_CHECKS = 3;

    private final LiveCluster cluster;
    private final RunSpec spec;
    private final VerifyOptions options;
    private final Path directory;
    private final RunScreen screen;
    private final CountDownLatch stop;
    private final Histories histories;
    private final Map<Workload, Workload.Load> loads = new LinkedHashMap<>();

    /** Nothing could be read back, so each request of a clean-up would only time out. */
    private boolean clusterDown;

    /** @param stop counting it down ends the load early */
    public VerifyRun(
            LiveCluster cluster,
            RunSpec spec,
            VerifyOptions options,
            Path directory,
            RunScreen screen,
            CountDownLatch stop) {
        this.cluster = cluster;
        this.spec = spec;
        this.options = options;
        this.directory = directory;
        this.screen = screen;
        this.stop = stop;
        this.histories = new Histories(directory);
    }

    public void run() throws Exception {
        try (histories;
                LoadRecorder unused = LoadRecorder.start(directory, histories::now, new ToolStalls());
                Admin admin = new Admin(cluster.nameServers(), ADMIN_TIMEOUT)) {
            List<Map<String, String>> settings = cluster.replicas().stream()
                    .map(node -> admin.nodes().settings(node.address()))
                    .toList();
            Duration commitLimit = commitLimit(settings);
            HistoryWriter clusterHistory = histories.open(Judgement.CLUSTER);
            RunResources resources = new RunResources(admin, spec.groups());
            describe(clusterHistory, resources);
            if (settings.stream()
                    .anyMatch(node -> Long.parseLong(
                                    node.getOrDefault("electionTimeout", "0").strip())
                            > RunningCluster.ELECTION_TIMEOUT_MILLIS)) {
                note(RunningCluster.SLOW_ELECTIONS, "electionTimeout is above its default, so waits are not judged");
            }
            try (FaultMonitor monitor = new FaultMonitor(cluster, histories, clusterHistory.newProcess(), screen)) {
                AckMeter acks = startLoad(resources, commitLimit);
                monitor.start();
                underLoad(monitor, acks);
                monitor.loadEnded();
                clusterHistory.nemesis(RunLog.PHASE, RunLog.LOAD_ENDS);
                Together.each(loads.values(), Workload.Load::endLoad);
                clusterHistory.nemesis(RunLog.ACKED, acks.now());
                clusterHistory.nemesis(RunLog.PHASE, "reading back");
                readBack(resources, Collections.max(List.of(commitLimit, options.timeout(), LEAST_DELIVERY_WAIT)));
                clusterHistory.nemesis(RunLog.PHASE, RunLog.ENDING);
            } finally {
                screen.note("closing the clients");
                Together.each(loads.values(), Workload.Load::close);
                if (options.keep() || clusterDown) {
                    resources.showDeleteCommands(screen);
                } else {
                    resources.delete(screen);
                }
            }
        }
    }

    /** How long a commit that needs a transaction check may take, by the slowest broker's settings. */
    private static Duration commitLimit(List<Map<String, String>> brokers) {
        long millis = 0;
        for (Map<String, String> settings : brokers) {
            millis = Math.max(
                    millis,
                    Long.parseLong(settings.get("transactionTimeOut"))
                            + TRANSACTION_CHECKS * Long.parseLong(settings.get("transactionCheckInterval")));
        }
        return Duration.ofMillis(millis);
    }

    private void describe(HistoryWriter clusterHistory, RunResources resources) throws InterruptedException {
        clusterHistory.nemesis(
                RunLog.STARTED, Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
        clusterHistory.nemesis(RunLog.COMMIT, Origin.commit());
        clusterHistory.nemesis(RunLog.VERSION, Origin.version());
        clusterHistory.nemesis(RunLog.STAGE, "NameServers: " + cluster.nameServers());
        for (String group : cluster.groups()) {
            GroupView view = cluster.latest(group);
            view.statuses()
                    .forEach((id, status) -> clusterHistory.nemesis(
                            RunLog.STAGE,
                            view.nameOf(id) + " at " + status.address() + ": version " + status.version() + ", "
                                    + status.flush() + "_FLUSH"));
        }
        clusterHistory.nemesis(
                RunLog.STAGE,
                "Replicas were compared by the messages that they served. Their files and logs were not read.");
        note(RunLog.STAGE, "topics and consumer groups: " + resources.prefix() + "*");
        clusterHistory.nemesis(RunLog.PHASE, RunLog.ALL_UP);
    }

    private AckMeter startLoad(RunResources resources, Duration commitLimit) throws Exception {
        List<Workload> workloads = Workloads.named("log,queue,transactions");
        spec.write(directory, workloads);
        Map<String, Workload.Load> named = new LinkedHashMap<>();
        for (Workload workload : workloads) {
            HistoryWriter history = histories.open(workload.name());
            history.nemesis(CommitShowsInTime.ALLOWED, commitLimit.toMillis());
            Target target = new Target(
                    resources,
                    cluster.nameServers(),
                    directory.resolve(workload.name()),
                    false,
                    pid -> {},
                    (endpoint, pid) -> {},
                    death -> {});
            Workload.Load load = workload.start(target, spec.load(), history);
            loads.put(workload, load);
            named.put(workload.name(), load);
        }
        AckMeter acks = new AckMeter(named);
        String obstacle = acks.awaitFirst(WARM_UP, LEAST_DELIVERY_WAIT);
        if (!obstacle.isEmpty()) {
            throw new ClusterException(obstacle + "; the histories in " + directory + " have the brokers' errors");
        }
        return acks;
    }

    private void underLoad(FaultMonitor monitor, AckMeter acks) throws InterruptedException {
        long begin = System.nanoTime();
        ScheduledExecutorService progress = Executors.newSingleThreadScheduledExecutor();
        Future<?> unused = progress.scheduleWithFixedDelay(
                () -> screen.show(
                        Collections.min(List.of(Duration.ofNanos(System.nanoTime() - begin), spec.length())),
                        spec.length(),
                        acks.now(),
                        acks.sinceLastAck(),
                        monitor.current()),
                1,
                1,
                TimeUnit.SECONDS);
        FaultsFile file = options.faults();
        screen.note("the load is running" + (file == null ? "; stop or isolate brokers now" : "")
                + ". Ctrl-C ends the load and judges it");
        try {
            if (file == null) {
                stop.await(spec.length().toMillis(), TimeUnit.MILLISECONDS);
                requireService(monitor, acks);
            } else {
                FaultCommands commands = new FaultCommands(
                        file, directory.resolve("faults.log"), options.timeout(), options.environment());
                new FaultInjector(cluster, commands, monitor, screen, stop, options.timeout())
                        .run(
                                new FaultSchedule(file.faults(), cluster.groups(), options.hold(), spec.seed()),
                                spec.length(),
                                acks);
            }
        } catch (IOException | ClusterException e) {
            note(RunLog.TROUBLE, String.valueOf(e.getMessage()));
        } finally {
            progress.shutdown();
        }
    }

    /** Nodes that answer may still refuse every send. A node that is down is left to the read-back. */
    private void requireService(FaultMonitor monitor, AckMeter acks) throws IOException, InterruptedException {
        for (String group : cluster.groups()) {
            GroupView view = cluster.survey(group);
            if (!view.statuses().keySet().containsAll(view.members().keySet())) {
                monitor.recoveryUnseen("a node of " + group + " was down at the end of the load");
                return;
            }
        }
        List<String> waiting = acks.awaitMore(FaultInjector.PROOF_OF_LIFE, options.timeout());
        if (!waiting.isEmpty()) {
            String problem = "in the last " + options.timeout().toSeconds()
                    + " s of the load, too little was acknowledged to " + String.join(", ", waiting);
            monitor.recoveryUnseen(problem);
            throw new IOException(problem);
        }
    }

    /** A node that is down or behind has an unknown copy. It makes the run inconclusive, and does not count as a loss. */
    private void readBack(RunResources resources, Duration wait) throws Exception {
        Map<String, String> unready = awaitNodes();
        unready.forEach((node, problem) -> note(RunningCluster.INCOMPLETE, node + " was not read back: it " + problem));
        resources.readFrom(cluster.replicas().stream()
                .filter(node -> !unready.containsKey(node.name()))
                .toList());
        boolean led = checkLeaders();
        clusterDown = !led && resources.replicas().isEmpty();
        if (clusterDown) {
            return;
        }
        screen.note("reading back " + resources.replicas().size() + " replicas; waiting up to " + wait.toSeconds()
                + " s for transaction checks and consumers");
        List<Long> terms = terms();
        long begin = System.nanoTime();
        new FinalRead(loads, histories).run(wait, RunningCluster.INCOMPLETE);
        boolean timedOut = System.nanoTime() - begin >= wait.toNanos();
        if (led && checkLeaders() && timedOut && !terms.equals(terms())) {
            note(RunningCluster.LEADERLESS, "a failover interrupted the read-back, and its time ran out");
        }
    }

    private List<Long> terms() {
        return cluster.groups().stream()
                .map(group ->
                        cluster.latest(group).leader().map(NodeStatus::term).orElse(-1L))
                .toList();
    }

    private Map<String, String> awaitNodes() throws InterruptedException {
        Map<String, String> unready = cluster.awaitWhole(Duration.ZERO);
        if (unready.isEmpty()) {
            return unready;
        }
        screen.note("the load has ended; waiting up to " + options.timeout().toSeconds() + " s for all nodes: "
                + LiveCluster.inWords(unready));
        return cluster.awaitWhole(options.timeout());
    }

    /** Returns whether every broker group has a leader, and records the first that has none. */
    private boolean checkLeaders() throws InterruptedException {
        for (String group : cluster.groups()) {
            if (cluster.survey(group).leader().isEmpty()) {
                note(RunningCluster.LEADERLESS, group + " had no leader at the end");
                return false;
            }
        }
        return true;
    }

    private void note(String operation, String text) {
        screen.note(text);
        histories.nemesis(operation, text, Map.of());
    }
}
