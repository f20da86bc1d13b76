package io.triadmq.bench.run;

import com.sun.management.UnixOperatingSystemMXBean;
import io.triadmq.bench.cluster.TriadCluster;
import io.triadmq.bench.measure.CpuWindow;
import io.triadmq.bench.measure.Footprint;
import io.triadmq.bench.measure.Proc;
import io.triadmq.bench.measure.WarmUp;
import io.triadmq.bench.report.Result;
import io.triadmq.ops.load.Fields;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Lets thousands of consumers join at once, and measures the servers while all of them consume a paced flow. */
final class ManyClientsMeasurement {
    static final int GROUPS = 1_000;
    /** Members of a consumer group, and queues of the topic. */
    static final int MEMBERS = 5;

    private static final int SENDS_PER_SECOND = 5;
    private static final Duration JOIN_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration LEAST_WARM_UP = Duration.ofSeconds(1);
    private static final long POLL_MILLIS = 100;
    /** For a JVM's jars and logs. */
    private static final int SPARE_FILES = 500;

    private static final double MIB = 1 << 20;

    private final TriadCluster cluster;
    private final int groups;

    ManyClientsMeasurement(TriadCluster cluster, int groups) {
        this.cluster = cluster;
        this.groups = groups;
    }

    /** @param topic exists, with the queues of the row */
    void run(String topic, Duration longestWarmUp, Duration window, Result result) throws Exception {
        requireFiles();
        try (GeneratorProcess clients = GeneratorProcess.ofThisBuild(cluster, "clients")) {
            clients.call(Row.MANY_CLIENTS
                    .workload(topic)
                    .with("nameServer", cluster.nameServers())
                    .with("brokers", String.join(";", cluster.brokerAddresses()))
                    .with("groups", groups)
                    .with("perSecond", SENDS_PER_SECOND));
            awaitJoined(clients);
            List<Long> pids = new ArrayList<>(cluster.pids());
            pids.add(clients.pid());
            result.warmUp(WarmUp.await(pids, LEAST_WARM_UP, longestWarmUp));
            Fields before = clients.call("end");
            CpuWindow cpu = CpuWindow.open(
                    cluster.pids(), List.of(ProcessHandle.current().pid(), clients.pid()));
            clients.call("begin");
            Thread.sleep(window.toMillis());
            Fields report = clients.call("end");
            report(before, report, cpu.close(), result);
            reportFootprint(result);
            clients.call("stop");
        }
    }

    /** The generator inherits this limit. Each client connects to the NameServer, the leader and one follower. */
    private void requireFiles() throws IOException {
        long needed = (long) groups * MEMBERS * Math.min(3, 1 + cluster.replicas()) + SPARE_FILES;
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                && system.getMaxFileDescriptorCount() < needed) {
            throw new IOException("the clients need " + needed + " open files, and the limit is "
                    + system.getMaxFileDescriptorCount() + "; raise ulimit -n");
        }
    }

    private void awaitJoined(GeneratorProcess clients) throws Exception {
        long deadline = System.nanoTime() + JOIN_TIMEOUT.toNanos();
        while (clients.call("progress").number("joined") < groups * MEMBERS) {
            if (System.nanoTime() - deadline > 0) {
                Fields report = clients.call("end");
                throw new IllegalStateException(
                        report.number("joined") + " of " + groups * MEMBERS + " clients have joined after "
                                + JOIN_TIMEOUT.toSeconds() + " s: " + report.text("firstError"));
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private void report(Fields before, Fields window, CpuWindow.Use cpu, Result result) {
        double seconds = window.longNumber("nanos") / 1e9;
        result.cpu(cpu, window.longNumber("messages"));
        result.load(window.with("errors", before.longNumber("errors") + window.longNumber("errors")));
        result.detail(
                "%,d clients in %,d consumer groups joined in %.1f s, with %d reconnects and %d retried requests",
                result.put("clients", groups * MEMBERS),
                result.put("consumerGroups", groups),
                result.put("joinSeconds", window.longNumber("joinNanos") / 1e9),
                result.put("joinReconnects", window.longNumber("reconnects")),
                result.put("joinRetries", window.longNumber("joinRetries")));
        result.detail(
                "the servers use %.2f cores, with %,.0f offset commits/s",
                result.put("coresWithClients", cpu.serverSeconds() / seconds),
                result.put(
                        "commitsPerSecond", (window.longNumber("commits") - before.longNumber("commits")) / seconds));
    }

    private void reportFootprint(Result result) throws Exception {
        long leader = cluster.leaderPid();
        List<Long> nameServers = new ArrayList<>(cluster.pids());
        nameServers.removeAll(cluster.brokerPids());
        result.detail(
                "leader: %d threads, anonymous %.0f MiB, live heap %.0f MiB; NameServer: anonymous %.0f MiB",
                result.put("leaderThreads", Footprint.threads(leader)),
                result.put("leaderAnonymousMebibytes", Proc.anonymousBytes(List.of(leader)) / MIB),
                result.put("leaderLiveHeapMebibytes", Footprint.liveHeapBytes(leader) / MIB),
                result.put("nameServerAnonymousMebibytes", Proc.anonymousBytes(nameServers) / MIB));
    }
}
