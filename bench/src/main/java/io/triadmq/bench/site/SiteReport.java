package io.triadmq.bench.site;

import io.triadmq.bench.site.process.RequestCounter.Subject;
import io.triadmq.bench.site.process.SiteSize;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.ToDoubleFunction;

/** Prints each result as it arrives, and at the end the ratios and the bars. Thread-safe. */
public final class SiteReport {
    /** Ten times the site may cost 12 times as much. */
    private static final double ALLOWED_EXCESS = 1.2;

    private static final String ROW = "%-11s %15s %17s %6s %6s %15s %6s %6s %11s  %s";

    private final PrintWriter out;
    private final NavigableMap<SiteSize, Map<SiteEvent, Cost>> costs = new TreeMap<>();
    private final List<String> findings = new ArrayList<>();
    private boolean failed;

    /** @param requests those that the ratio compares */
    record Cost(Usage usage, long requests, long heapMiB, boolean verified) {}

    public SiteReport(PrintWriter out) {
        this.out = out;
    }

    synchronized void add(SiteSize size, SiteEvent event, Cost cost) {
        costs.computeIfAbsent(size, unused -> new EnumMap<>(SiteEvent.class)).put(event, cost);
        Usage usage = cost.usage();
        print(String.format(
                Locale.ROOT,
                "%s %s: %.1f s; CPU of servers %.2f s, their JIT %.2f s, clients %.2f s; heap %d MiB",
                size,
                event,
                usage.seconds(),
                usage.serverCpu(),
                usage.compilerCpu(),
                usage.clientCpu(),
                cost.heapMiB()));
        print("    at brokers      " + usage.describe(Subject.RECEIVED_BY_BROKERS));
        print("    at NameServers  " + usage.describe(Subject.RECEIVED_BY_NAME_SERVERS));
        print("    client attempts " + usage.total(Subject.ATTEMPTED) + ", refused " + usage.describe(Subject.REFUSED));
    }

    void print(String line) {
        out.println(line);
        out.flush();
    }

    /** Prints a line now, and again below the table. */
    synchronized void finding(String line) {
        findings.add(line);
        print(line);
    }

    void bar(String what, double value, double atMost) {
        finding(String.format(Locale.ROOT, "%s: %.2f; bar %.0f: %s", what, value, atMost, verdict(value <= atMost)));
    }

    public synchronized void failure(String what, Exception error) {
        failed = true;
        finding(what + " FAILED: " + (error instanceof ExecutionException ? error.getCause() : error));
    }

    public synchronized boolean hasFailures() {
        return failed;
    }

    public synchronized void printSummary() {
        if (costs.size() > 1) {
            SiteSize larger = costs.lastKey();
            printTable(costs.headMap(larger).lastKey(), larger);
        }
        print("");
        findings.forEach(this::print);
    }

    private void printTable(SiteSize smaller, SiteSize larger) {
        double bar = ALLOWED_EXCESS * larger.services() / smaller.services();
        Map<SiteEvent, Cost> ofSmaller = costs.getOrDefault(smaller, Map.of());
        Map<SiteEvent, Cost> ofLarger = costs.getOrDefault(larger, Map.of());
        Cost smallIdle = ofSmaller.get(SiteEvent.IDLE);
        Cost largeIdle = ofLarger.get(SiteEvent.IDLE);
        print("\n" + smaller + " / " + larger
                + ". A ratio extends the shorter window with idle time, and a raw ratio does not.");
        print(String.format(
                Locale.ROOT,
                ROW,
                "event",
                "seconds",
                "requests",
                "raw",
                "ratio",
                "servers' CPU s",
                "raw",
                "ratio",
                "heap MiB",
                "bar " + decimal(bar)));
        ofSmaller.forEach((event, small) -> {
            Cost large = ofLarger.get(event);
            if (large == null || smallIdle == null || largeIdle == null) {
                return;
            }
            double seconds = Math.max(small.usage().seconds(), large.usage().seconds());
            ToDoubleFunction<Usage> background = event.isBrief() ? Usage::requestsNotOfClients : Usage::requests;
            double requests = (large.requests() + padding(large, largeIdle, seconds, background))
                    / Math.max(1, small.requests() + padding(small, smallIdle, seconds, background));
            double cpu = (large.usage().serverCpu() + padding(large, largeIdle, seconds, Usage::serverCpu))
                    / (small.usage().serverCpu() + padding(small, smallIdle, seconds, Usage::serverCpu));
            print(String.format(
                    Locale.ROOT,
                    ROW,
                    event,
                    decimal(small.usage().seconds()) + " / "
                            + decimal(large.usage().seconds()),
                    small.requests() + " / " + large.requests(),
                    decimal((double) large.requests() / Math.max(1, small.requests())),
                    decimal(requests),
                    decimal(small.usage().serverCpu()) + " / "
                            + decimal(large.usage().serverCpu()),
                    decimal(large.usage().serverCpu() / small.usage().serverCpu()),
                    decimal(cpu),
                    small.heapMiB() + " / " + large.heapMiB(),
                    small.verified() && large.verified() ? verdict(requests <= bar && cpu <= bar) : "FAILED"));
        });
    }

    /** What the idle site would have added, if the event's window had lasted {@code seconds}. */
    private static double padding(Cost event, Cost idle, double seconds, ToDoubleFunction<Usage> figure) {
        return figure.applyAsDouble(idle.usage())
                / idle.usage().seconds()
                * (seconds - event.usage().seconds());
    }

    static String decimal(double value) {
        return String.format(Locale.ROOT, "%.1f", value);
    }

    private static String verdict(boolean met) {
        return met ? "met" : "MISSED";
    }
}
