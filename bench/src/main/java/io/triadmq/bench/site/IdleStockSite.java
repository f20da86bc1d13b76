package io.triadmq.bench.site;

import io.triadmq.bench.cluster.Cluster;
import io.triadmq.bench.measure.Footprint;
import io.triadmq.bench.site.process.RequestCounter.Subject;
import io.triadmq.bench.site.process.SiteSize;
import io.triadmq.protocol.transport.RpcClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Measures an idle site of RocketMQ's clients, on TriadMQ or on RocketMQ. */
public final class IdleStockSite {
    private static final int SETTLE_SECONDS = 10;

    private IdleStockSite() {}

    /** @param classPath has RocketMQ's client */
    public static void measure(Cluster cluster, SiteSize size, String classPath, RpcClient rpc, SiteReport report)
            throws Exception {
        cluster.awaitReady(SiteServers.TIMEOUT);
        SiteTopics.create(rpc, cluster.nameServers(), size.topics());
        try (ClientHosts hosts =
                new ClientHosts(size, cluster.nameServers(), "stock", classPath, cluster.directory())) {
            UsageMeter meter = new UsageMeter(cluster.directory(), cluster::pids, hosts.pids());
            hosts.sendStockRound(0);
            hosts.deploy();
            hosts.awaitDelivery(0, 1);
            TimeUnit.SECONDS.sleep(SETTLE_SECONDS);

            Usage began = meter.read();
            UsageMeter.sleepUntil(began, SiteRun.IDLE_SECONDS);
            Usage idle = meter.read().since(began);
            report.finding(size + " idle site with RocketMQ's clients on " + cluster.setUp());
            report.finding(String.format(
                    Locale.ROOT,
                    "    cores of servers %.3f, their JIT %.3f, clients %.3f; %.0f requests per second",
                    idle.serverCpu() / idle.seconds(),
                    idle.compilerCpu() / idle.seconds(),
                    idle.clientCpu() / idle.seconds(),
                    idle.attemptsPerSecond()));
            report.print("    client requests " + idle.describe(Subject.ATTEMPTED));

            hosts.sendStockRound(1);
            hosts.awaitDelivery(1, 1);
            List<Long> heaps = new ArrayList<>();
            for (long pid : cluster.brokerPids()) {
                heaps.add(Footprint.liveHeapBytes(pid) >> 20);
            }
            report.finding("    live heap of each broker " + heaps + " MiB");
        }
    }
}
