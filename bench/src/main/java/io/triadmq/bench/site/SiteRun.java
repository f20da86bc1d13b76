package io.triadmq.bench.site;

import io.triadmq.bench.measure.Footprint;
import io.triadmq.bench.site.process.RefusalLog;
import io.triadmq.bench.site.process.RequestCounter.Subject;
import io.triadmq.bench.site.process.SendTimer;
import io.triadmq.bench.site.process.SiteSize;
import io.triadmq.ops.cluster.ClusterException;
import io.triadmq.ops.cluster.JvmSpec;
import io.triadmq.ops.cluster.NodePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** Takes a site of one size through its events, one at a time. */
public final class SiteRun {
    /** Clients refresh routes and send heartbeats with this period. */
    static final int IDLE_SECONDS = 30;

    /** Consumers renew long polls with this period. A shorter window would catch all renewals or none. */
    private static final int SHORTEST_WINDOW_SECONDS = 15;

    private static final int SETTLE_SECONDS = 2;
    private static final int NEW_TOPICS = 10;
    private static final double NEW_TOPIC_SECONDS = 5;
    private static final int OUTAGE_GRACE_SECONDS = 5;
    private static final int OUTAGE_SECONDS = 13;

    private final SiteSize size;
    private final Set<SiteEvent> events;
    private final SiteReport report;
    private final SiteServers servers;
    private final SiteOperator operator;
    private final ClientHosts hosts;
    private final ChildJvm sender;
    private final UsageMeter meter;
    private final RefusalLog refusals;

    private int round;
    private double healthyAttemptsPerSecond;
    /** The clients' requests to the NameServer in the first seconds of idling, exactly one period before the new topics. */
    private long periodicRouteRequests;

    private long requestsForNewTopics;
    private long refusalsInElection;

    private interface Action {
        /** @param began the reading at the start of the event */
        void run(Usage began) throws Exception;
    }

    private SiteRun(
            SiteSize size,
            Set<SiteEvent> events,
            SiteReport report,
            SiteServers servers,
            SiteOperator operator,
            ClientHosts hosts,
            ChildJvm sender,
            Path directory) {
        this.size = size;
        this.events = events;
        this.report = report;
        this.servers = servers;
        this.operator = operator;
        this.hosts = hosts;
        this.sender = sender;
        this.meter = new UsageMeter(directory, servers::pids, hosts.pids());
        this.refusals = new RefusalLog(directory);
    }

    /** @param trafficSeconds the least duration of the steady traffic around the failover */
    public static void run(
            SiteSize size, Set<SiteEvent> events, int trafficSeconds, JvmSpec jvm, Path directory, SiteReport report)
            throws Exception {
        report.print(size + ": " + size.topics().size() + " topics, " + size.services() + " consumer groups, "
                + size.clients() + " clients");
        String classPath = System.getProperty("java.class.path");
        boolean needsSecondGroup = events.contains(SiteEvent.EXPANSION) || events.contains(SiteEvent.DRAIN);
        try (SiteServers servers = new SiteServers(jvm, directory, needsSecondGroup ? 2 : 1);
                SiteOperator operator = new SiteOperator(size, servers)) {
            servers.nodes.awaitReady(SiteServers.TIMEOUT);
            operator.createTopics(List.of(SendTimer.PROBE_TOPIC));
            operator.createTopics(size.topics());
            String nameServer = servers.nodes.nameServerAddresses();
            try (ChildJvm sender = new ChildJvm(
                            "sender",
                            List.of("setsid"),
                            classPath,
                            directory,
                            List.of(SendTimer.class.getName(), nameServer, size.name()));
                    ClientHosts hosts = new ClientHosts(size, nameServer, "own", classPath, directory)) {
                new SiteRun(size, events, report, servers, operator, hosts, sender, directory)
                        .runEvents(trafficSeconds);
            }
        }
    }

    private void runEvents(int trafficSeconds) throws Exception {
        Runnable status = operator.status();
        ask("round 0 " + SiteSize.QUEUES);
        ask("probe 0");
        ask("slowest");
        Usage setUp = meter.read();
        if (Stream.of(Subject.values()).anyMatch(subject -> subject != Subject.REFUSED && setUp.total(subject) == 0)) {
            throw new IllegalStateException("some processes do not count their requests: " + setUp.counts());
        }

        measure(SiteEvent.START, began -> {
            hosts.deploy();
            hosts.awaitDelivery(0, SiteSize.QUEUES);
        });
        measure(SiteEvent.IDLE, this::idle);
        measure(SiteEvent.NEW_TOPIC, this::newTopics);
        measure(SiteEvent.SCRAPE, began -> operator.scrape());
        measure(SiteEvent.STATUS, began -> status.run());
        if (events.contains(SiteEvent.FAILOVER)) {
            try {
                failoverUnderTraffic(trafficSeconds);
            } catch (IOException | ExecutionException | TimeoutException e) {
                report.failure(size + " traffic", e);
            }
        }
        measure(SiteEvent.DEPLOYMENT, began -> {
            hosts.deploy();
            checkDelivery();
        });
        measure(SiteEvent.EXPANSION, began -> {
            operator.expand();
            checkDelivery();
        });
        measure(SiteEvent.DRAIN, began -> {
            operator.drain();
            checkDelivery();
        });
        measure(SiteEvent.OUTAGE, this::outage);
        report.finding(size + ": live heap of the leader at the end: "
                + (Footprint.liveHeapBytes(servers.nodes.pid(servers.leader().name())) >> 20) + " MiB");
    }

    /** Reports the event's cost also if it fails, because the counts often show why. */
    private void measure(SiteEvent event, Action action) throws Exception {
        if (!events.contains(event)) {
            return;
        }
        Usage began = meter.read();
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            action.run(began);
            if (!event.isBrief() && event != SiteEvent.IDLE) {
                TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
                UsageMeter.sleepUntil(began, SHORTEST_WINDOW_SECONDS);
            }
            servers.checkAlive();
            return true;
        });
        new Thread(task, event.toString()).start();
        boolean verified = false;
        try {
            verified = task.get(SiteServers.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            task.cancel(true);
            report.failure(size + " " + event, e);
        }
        Usage usage = meter.read().since(began);
        long requests = event.isBrief() ? usage.requestsNotOfClients() : usage.requests();
        if (event == SiteEvent.NEW_TOPIC) {
            requests += requestsForNewTopics;
        }
        report.add(size, event, new SiteReport.Cost(usage, requests, servers.heapMiB(), verified));
        printRefusals();
        String slowestMillis = ask("slowest");
        if (!slowestMillis.equals("0")) {
            report.print("    slowest send    " + slowestMillis + " ms");
        }
        if (!verified || event == SiteEvent.FAILOVER) {
            restoreServers();
        }
    }

    private void printRefusals() throws IOException {
        refusals.readNew().forEach(refusal -> report.print("    refusal         " + refusal));
    }

    private void restoreServers() throws InterruptedException {
        try {
            servers.startAll();
            servers.awaitReady(Duration.ofMinutes(1));
        } catch (ClusterException | IOException e) {
            report.failure(size + " restart of the servers", e);
        }
    }

    private void idle(Usage began) throws InterruptedException {
        UsageMeter.sleepUntil(began, NEW_TOPIC_SECONDS);
        periodicRouteRequests = meter.read().since(began).total(Subject.ATTEMPTED_AT_NAME_SERVERS);
        UsageMeter.sleepUntil(began, IDLE_SECONDS);
        Usage usage = meter.read().since(began);
        healthyAttemptsPerSecond = usage.attemptsPerSecond();
        if (usage.total(Subject.ATTEMPTED) < size.clients()) {
            throw new IllegalStateException("the clients have stopped polling");
        }
    }

    private void newTopics(Usage began) throws InterruptedException {
        for (int n = 1; n <= NEW_TOPICS; n++) {
            operator.createTopics(List.of("unused-" + n));
            UsageMeter.sleepUntil(began, NEW_TOPIC_SECONDS * n / NEW_TOPICS);
        }
        long all = meter.read().since(began).total(Subject.ATTEMPTED_AT_NAME_SERVERS);
        requestsForNewTopics = Math.max(0, all - periodicRouteRequests);
        int clients = size.clients() + size.senders() + 1; // with the probe's consumer
        report.bar(
                size + ": requests per client for an unused new topic (" + all + " for " + NEW_TOPICS + " topics, "
                        + periodicRouteRequests + " when idle)",
                (double) requestsForNewTopics / clients / NEW_TOPICS,
                1);
    }

    private void failoverUnderTraffic(int seconds) throws Exception {
        Usage began = meter.read();
        CompletableFuture<String> traffic = sender.ask("traffic");
        try {
            TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
            measure(SiteEvent.FAILOVER, unused -> failover());
            UsageMeter.sleepUntil(began, seconds);
        } finally {
            ask("stop");
        }
        String[] sends =
                traffic.get(SiteServers.TIMEOUT.toSeconds(), TimeUnit.SECONDS).split(" ", -1);
        ask("slowest");
        Usage usage = meter.read().since(began);
        report.finding(size + ": " + sends[0] + " timed sends in " + Math.round(usage.seconds()) + " s, " + sends[1]
                + " failed; refused requests " + usage.describe(Subject.REFUSED) + ", " + refusalsInElection
                + " of them in the election");
        printRefusals();
        report.bar(
                size + ": failed sends, and refusals outside the election",
                (double) (Long.parseLong(sends[1]) + usage.total(Subject.REFUSED) - refusalsInElection),
                0);
        report.bar(size + ": seconds of the slowest send", Long.parseLong(sends[2]) / 1e3, 5);
        servers.scrape()
                .lines()
                .filter(line -> line.matches("triad_budget_refusals_total.* [1-9]\\S*"))
                .forEach(line -> report.finding(size + ": a budget has refused: " + line));
    }

    private void failover() throws Exception {
        NodePlan leader = servers.leader();
        Usage before = meter.read();
        long killed = System.nanoTime();
        servers.nodes.kill(leader.name());
        long delivered = Long.parseLong(ask("probe 1"));
        refusalsInElection = meter.read().since(before).total(Subject.REFUSED);
        checkDelivery();
        reportRecovery("the leader's kill", killed, delivered);
    }

    private void outage(Usage began) throws Exception {
        for (NodePlan node : servers.nodes.brokersOf(SiteServers.MAIN_GROUP)) {
            servers.nodes.kill(node.name());
        }
        Usage down = meter.read();
        UsageMeter.sleepUntil(down, OUTAGE_GRACE_SECONDS);
        Usage afterGrace = meter.read();
        UsageMeter.sleepUntil(down, OUTAGE_SECONDS);
        Usage outage = meter.read().since(afterGrace);
        report.print(size + ": attempts in the outage " + outage.describe(Subject.ATTEMPTED));
        report.bar(
                size + ": attempts per second in the outage (" + Math.round(outage.attemptsPerSecond())
                        + ") against idle (" + Math.round(healthyAttemptsPerSecond) + ")",
                outage.attemptsPerSecond() / healthyAttemptsPerSecond,
                2);

        long restarted = System.nanoTime();
        servers.startAll();
        long delivered = Long.parseLong(ask("probe 2"));
        checkDelivery();
        reportRecovery("the restart after the outage", restarted, delivered);
    }

    private void reportRecovery(String cause, long since, long firstDelivery) {
        report.finding(String.format(
                Locale.ROOT,
                "%s: from %s to the next delivery %.2f s, to a delivery in every topic %.2f s",
                size,
                cause,
                (firstDelivery - since) / 1e9,
                (System.nanoTime() - since) / 1e9));
    }

    /** Sends a message to each topic, and waits until the consumers have them all. */
    private void checkDelivery() throws Exception {
        int number = ++round;
        ask("round " + number + " 1");
        hosts.awaitDelivery(number, 1);
    }

    private String ask(String command) throws InterruptedException, ExecutionException, TimeoutException {
        return sender.ask(command).get(SiteServers.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
}
