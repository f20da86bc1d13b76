package io.triadmq.bench.report;

import io.triadmq.bench.measure.CpuWindow;
import io.triadmq.bench.measure.FileReads;
import io.triadmq.bench.measure.ThreadWindow;
import io.triadmq.bench.measure.WarmUp;
import io.triadmq.ops.load.Fields;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** One row of one system with one client, filled in while it is measured. Not thread-safe. */
public final class Result {
    /** The CPU time per message of all brokers, without their JIT compilers. */
    static final String BROKERS_CPU = "brokerCpuSecondsPerMillion";

    /** The same for the broker that used the most. */
    static final String BUSIEST_NODE_CPU = "busiestNodeCpuSecondsPerMillion";

    private static final int KEPT_THREADS = 40;
    private static final int PRINTED_THREADS = 6;

    private final String system;
    private final String setUp;
    private final String client;
    private final String row;
    private final String words;
    private final boolean syncFlush;
    private final Map<String, Object> figures = new LinkedHashMap<>();
    private final List<Kill> kills = new ArrayList<>();
    private final List<String> details = new ArrayList<>();
    private final Map<String, Double> variants = new LinkedHashMap<>();
    private Compared compared = Compared.THROUGHPUT;
    private @Nullable String error;

    /**
     * @param nextAckMillis from the kill to the next acknowledgement
     * @param newLeaderMillis from the kill until the name server knows another leader
     * @param gapMillis longest time without acknowledgement
     * @param errors sends that failed at the application
     */
    public record Kill(double nextAckMillis, double newLeaderMillis, double gapMillis, long errors) {}

    public Result(String system, String setUp, String client, String row, String words, boolean syncFlush) {
        this.system = system;
        this.setUp = setUp;
        this.client = client;
        this.row = row;
        this.words = words;
        this.syncFlush = syncFlush;
    }

    public Result comparedBy(Compared figure) {
        compared = figure;
        return this;
    }

    public Result failed(String reason) {
        error = reason;
        return this;
    }

    public void warmUp(WarmUp.Outcome outcome) {
        figures.put("warmUpSeconds", outcome.seconds());
        figures.put("compilersQuiet", outcome.quiet());
        figures.put("compilerCoresAtEnd", outcome.compilerCores());
    }

    /** Takes over the outcome of a warm-up that several windows share. */
    public Result afterWarmUp(Result shared) {
        shared.figures.forEach(figures::putIfAbsent);
        return this;
    }

    /** What the generator counted in the window. */
    public void load(Fields report) {
        figures.put("messagesPerSecond", report.longNumber("messages") * 1e9 / report.longNumber("nanos"));
        for (String percentile : List.of("p50", "p99", "p999", "max")) {
            figures.put(percentile + "Millis", report.longNumber(percentile) / 1e6);
        }
        if (report.values().containsKey("mean")) { // the load generator of an older commit has none
            figures.put("meanMillis", report.longNumber("mean") / 1e6);
        }
        errors(report);
    }

    /** Keeps the brokers' CPU time, their busiest threads, and the rate at which the first of them would fill a core. */
    public void threads(List<ThreadWindow.Use> busiestFirst) {
        if (!busiestFirst.isEmpty()) {
            DoubleSummaryStatistics nodes = busiestFirst.stream()
                    .collect(Collectors.groupingBy(
                            ThreadWindow.Use::node, Collectors.summingDouble(ThreadWindow.Use::microsPerMessage)))
                    .values()
                    .stream()
                    .collect(Collectors.summarizingDouble(Double::doubleValue));
            figures.put(BROKERS_CPU, nodes.getSum());
            figures.put(BUSIEST_NODE_CPU, nodes.getMax());
            figures.put("ceilingPerSecond", 1e6 / busiestFirst.get(0).microsPerMessage());
            figures.put("threads", List.copyOf(busiestFirst.subList(0, Math.min(KEPT_THREADS, busiestFirst.size()))));
        }
    }

    /** After {@link #load}: so many entries, requests or fsyncs per second carried its messages. */
    public void carriedBy(String unit, double perSecond) {
        if (perSecond > 0) {
            figures.put("messagesPer" + unit, figure("messagesPerSecond").orElse(0) / perSecond);
        }
    }

    /** What the brokers read to deliver so many messages. */
    public void reads(FileReads reads, long messages) {
        figures.put("readsPerMessage", (double) reads.calls() / messages);
        figures.put("readBytesPerMessage", (double) reads.bytes() / messages);
    }

    /** What {@link #threads}, {@link #carriedBy} and {@link #reads} were told, on indented lines; empty when that was not measured. */
    String threadsInWords() {
        if (!(figures.get("threads") instanceof List<?> threads)) {
            return "";
        }
        StringBuilder text = new StringBuilder(String.format(
                Locale.ROOT,
                "\n    ceiling %,.0f msg/s",
                figure("ceilingPerSecond").orElse(0)));
        for (Cost cost : Cost.values()) {
            if (cost != Cost.P99) { // The row's own line has it.
                figure(cost.figure()).ifPresent(value -> text.append(", " + cost.format(value) + " " + cost.words()));
            }
        }
        return text.append(threads.stream()
                        .limit(PRINTED_THREADS)
                        .map(ThreadWindow.Use.class::cast)
                        .map(use -> String.format(
                                Locale.ROOT, "n%d %s %.2f", use.node(), use.thread(), use.microsPerMessage()))
                        .collect(Collectors.joining(", ", "; CPU s/M: ", "")))
                .toString();
    }

    /**
     * A backlog was consumed: the time from its first to its last message counts.
     *
     * @param scanned messages that the servers looked at for each one that was consumed
     */
    public void consumed(Fields report, int scanned) {
        figures.put(
                "messagesPerSecond",
                (report.longNumber("messages") - 1) * scanned * 1e9 / report.longNumber("consumeNanos"));
        errors(report);
    }

    /** The same load on the eight queues of one topic, measured just before. */
    public void comparedWith(Result eightQueues) {
        eightQueues.figure("messagesPerSecond").ifPresent(rate -> figures.put("eightQueuesPerSecond", rate));
    }

    /**
     * The sends of {@link #load} had a flood of searches beside them.
     *
     * @param p99Without of the same sends just before, milliseconds
     * @param searches what the generator counted of them
     */
    public void flooded(double p99Without, Fields searches) {
        figures.put("p99MillisWithoutSearches", p99Without);
        figures.put("searchesPerSecond", searches.longNumber("messages") * 1e9 / searches.longNumber("nanos"));
        figures.put("searchErrors", searches.longNumber("errors"));
    }

    /** Adds a figure that only one row has, under its name in JSON, and returns it. */
    public <T> T put(String name, T figure) {
        figures.put(name, figure);
        return figure;
    }

    /** Adds a line of text about such figures, which is printed below the row. */
    @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on this module's class path.
    public void detail(String format, Object... arguments) {
        details.add(String.format(Locale.ROOT, format, arguments));
    }

    /** Each line of {@link #detail}, indented on a line of its own. */
    String detailsInWords() {
        return String.join("", details.stream().map(line -> "\n    " + line).toList());
    }

    private void errors(Fields report) {
        figures.put("errors", report.longNumber("errors"));
        if (!report.text("firstError").isEmpty()) {
            figures.put("firstError", report.text("firstError"));
        }
    }

    public void cpu(CpuWindow.Use use, long messages) {
        figures.put("serverCpuSecondsPerMillion", use.serverSeconds() * 1e6 / messages);
        figures.put("generatorCpuSecondsPerMillion", use.generatorSeconds() * 1e6 / messages);
        figures.put("elsewhereCores", use.elsewhereCores());
    }

    /**
     * @param serverCores used by all servers in the window
     * @param compilerCores the part of it that their JIT compilers used
     */
    public void cores(double serverCores, double compilerCores) {
        figures.put("serverCores", serverCores);
        figures.put("serverCompilerCores", compilerCores);
    }

    /**
     * Takes the figures of the median window, or of the worse of the two middle ones. Keeps the compared figure and the errors of all
     * windows.
     */
    public void medianOf(List<Result> windows) {
        List<Result> sorted = windows.stream().sorted(compared.worstFirst()).toList();
        figures.putAll(sorted.get((sorted.size() - 1) / 2).figures);
        if (windows.size() == 1) {
            return;
        }
        figures.put(
                "windows",
                windows.stream()
                        .map(window -> window.figure(compared.figure()).orElse(0))
                        .toList());
        figures.put(
                "errors",
                windows.stream()
                        .mapToLong(window -> (long) window.figure("errors").orElse(0))
                        .sum());
        windows.stream()
                .map(window -> window.figures.get("firstError"))
                .filter(Objects::nonNull)
                .findFirst()
                .ifPresent(first -> figures.put("firstError", first));
    }

    /** The range of the compared figure; empty for a single window. */
    String rangeInWords() {
        if (!(figures.get("windows") instanceof List<?> windows)) {
            return "";
        }
        DoubleSummaryStatistics range = windows.stream()
                .mapToDouble(value -> ((Number) value).doubleValue())
                .summaryStatistics();
        String format = compared.latency().isEmpty() ? "%d windows: %,.0f to %,.0f" : "%d windows: %.2f to %.2f ms";
        return String.format(Locale.ROOT, format, range.getCount(), range.getMin(), range.getMax());
    }

    /** Takes the figures of the best window, names its variant, and keeps the compared figure of every variant. */
    public void bestOf(Map<String, Result> windowsByVariant) {
        Map.Entry<String, Result> best =
                Collections.max(windowsByVariant.entrySet(), Map.Entry.comparingByValue(compared.worstFirst()));
        figures.putAll(best.getValue().figures);
        figures.put("variant", best.getKey());
        windowsByVariant.forEach((name, window) ->
                variants.put(name, window.figure(compared.figure()).orElse(0)));
        if (compared == Compared.BUSIEST_NODE) {
            // The variant that needs less CPU time often has the longer latency, so the report shows both.
            Map<String, Double> p99s = put("p99MillisByVariant", new LinkedHashMap<>());
            windowsByVariant.forEach((name, window) -> {
                p99s.put(name, window.figure("p99Millis").orElse(0));
                detail("%s: %s, p99 %.2f ms", name, window.coresInWords(), p99s.get(name));
            });
        }
    }

    /** Writes of the whole row, warm-up included. */
    public void disk(long bytes, long messages, int bodyBytes, int replicas) {
        double perMessage = (double) bytes / messages;
        figures.put("diskBytesPerMillion", perMessage * 1e6);
        figures.put("diskBytesPerMessageByte", perMessage / bodyBytes);
        figures.put("diskBytesPerMessageByteAndReplica", perMessage / bodyBytes / replicas);
    }

    /** Growth of one replica's CommitLog in the whole row, warm-up included. */
    public void commitLog(long bytes, long messages, int bodyBytes) {
        figures.put("commitLogBytesPerMessageByte", (double) bytes / messages / bodyBytes);
    }

    /**
     * Nobody sent or consumed anything in the window.
     *
     * @param anonymousBytes memory of a broker that is no mapped file, on average
     * @param untilReady from the start of the first process until the empty cluster could be used
     */
    public void atRest(CpuWindow.Use use, Duration window, long anonymousBytes, Duration untilReady) {
        figures.put("coresAtRest", use.serverSeconds() / window.toSeconds());
        figures.put("anonymousMebibytesPerBroker", anonymousBytes / (double) (1 << 20));
        figures.put("secondsUntilReady", untilReady.toMillis() / 1e3);
        figures.put("elsewhereCores", use.elsewhereCores());
    }

    public void failover(double nextAckMillis, double newLeaderMillis, double gapMillis, long errors) {
        kills.add(new Kill(nextAckMillis, newLeaderMillis, gapMillis, errors));
        List<Double> acks = nextAckMillis();
        figures.put("nextAckP50Millis", median(acks));
        // Nearest rank: the longest of fewer than a hundred.
        figures.put("nextAckP99Millis", acks.get((int) Math.ceil(0.99 * acks.size()) - 1));
    }

    static double median(List<Double> ascending) {
        int middle = ascending.size() / 2;
        return ascending.size() % 2 == 1
                ? ascending.get(middle)
                : (ascending.get(middle - 1) + ascending.get(middle)) / 2;
    }

    public String system() {
        return system;
    }

    public String setUp() {
        return setUp;
    }

    public String client() {
        return client;
    }

    public String row() {
        return row;
    }

    public boolean isSyncFlush() {
        return syncFlush;
    }

    Compared compared() {
        return compared;
    }

    public @Nullable String error() {
        return error;
    }

    public boolean isFailover() {
        return !kills.isEmpty();
    }

    /** A figure by its name in JSON; empty when it was not measured. */
    public OptionalDouble figure(String name) {
        return figures.get(name) instanceof Number number
                ? OptionalDouble.of(number.doubleValue())
                : OptionalDouble.empty();
    }

    /** Whether the row ended without a failure, and some messages got through. */
    boolean isMeasured() {
        return error == null && figure("messagesPerSecond").orElse(0) > 0;
    }

    /** False when the compilers were still busy in the window. */
    public boolean isWarm() {
        return !Boolean.FALSE.equals(figures.get("compilersQuiet"));
    }

    /** Times from kill to next acknowledgement, ascending. */
    public List<Double> nextAckMillis() {
        return kills.stream().map(Kill::nextAckMillis).sorted().toList();
    }

    /** Times from kill to new leader, ascending. */
    public List<Double> newLeaderMillis() {
        return kills.stream()
                .map(Kill::newLeaderMillis)
                .sorted(Comparator.naturalOrder())
                .toList();
    }

    /** What {@link #atRest} was told, in words; empty when that was not measured. */
    String restInWords() {
        return figure("coresAtRest").isEmpty()
                ? ""
                : String.format(
                        Locale.ROOT,
                        "%.3f cores at rest, %.0f MiB per broker, ready after %.1f s",
                        figure("coresAtRest").getAsDouble(),
                        figure("anonymousMebibytesPerBroker").orElseThrow(),
                        figure("secondsUntilReady").orElseThrow());
    }

    /** What {@link #flooded} was told, in words; empty when that was not measured. */
    String floodInWords() {
        if (figure("p99MillisWithoutSearches").isEmpty()) {
            return "";
        }
        double without = figure("p99MillisWithoutSearches").getAsDouble();
        double with = figure("p99Millis").orElseThrow();
        return String.format(
                Locale.ROOT,
                "p99 %.3f ms without and %.3f ms with %,.0f searches/s (%.0f failed): %.2f times",
                without,
                with,
                figure("searchesPerSecond").orElseThrow(),
                figure("searchErrors").orElseThrow(),
                with / without);
    }

    /** The variant that won, and what the others reached; empty without variants. */
    String variantInWords() {
        if (!(figures.get("variant") instanceof String best)) {
            return "";
        }
        return variants.entrySet().stream()
                .filter(other -> !other.getKey().equals(best))
                .map(other -> !compared.latency().isEmpty()
                        ? String.format(
                                Locale.ROOT, " (%s: %s %.2f ms)", other.getKey(), compared.latency(), other.getValue())
                        : String.format(Locale.ROOT, " (%s: %,.0f)", other.getKey(), other.getValue()))
                .collect(Collectors.joining("", best, ""));
    }

    /** The servers' CPU use under a load with a given pace; empty for other rows. */
    String coresInWords() {
        if (compared == Compared.BUSIEST_NODE && figure(BUSIEST_NODE_CPU).isPresent()) {
            return String.format(
                    Locale.ROOT,
                    "busiest node %.1f CPU s/M",
                    figure(BUSIEST_NODE_CPU).getAsDouble());
        }
        return compared.latency().isEmpty() || figure("serverCores").isEmpty()
                ? ""
                : String.format(
                        Locale.ROOT,
                        "%s%.2f server cores (JIT %.2f)",
                        compared == Compared.MEAN_LATENCY
                                ? String.format(
                                        Locale.ROOT,
                                        "mean %.2f ms, ",
                                        figure("meanMillis").orElse(0))
                                : "",
                        figure("serverCores").getAsDouble(),
                        figure("serverCompilerCores").orElseThrow());
    }

    /** The reverse of {@link #toMap}. */
    static Result fromJson(JsonNode saved, JsonMapper json) {
        Result result = new Result(
                saved.path("system").asString(""),
                saved.path("setUp").asString(""),
                saved.path("client").asString(""),
                saved.path("row").asString(""),
                saved.path("what").asString(""),
                saved.path("flush").asString("").equals("SYNC_FLUSH"));
        for (Compared each : Compared.values()) {
            if (each.figure().equals(saved.path("comparedBy").asString(""))) {
                result.compared = each;
            }
        }
        result.error = saved.path("error").stringValue(null);
        saved.path("kills").forEach(kill -> result.kills.add(json.convertValue(kill, Kill.class)));
        saved.path("variants")
                .properties()
                .forEach(variant ->
                        result.variants.put(variant.getKey(), variant.getValue().asDouble(0)));
        Set<String> known = result.toMap().keySet();
        saved.properties().stream()
                .filter(field -> !known.contains(field.getKey()))
                .forEach(
                        field -> result.figures.put(field.getKey(), json.convertValue(field.getValue(), Object.class)));
        result.figures.computeIfPresent(
                "threads", (name, threads) -> List.of(json.convertValue(threads, ThreadWindow.Use[].class)));
        return result;
    }

    /** For JSON. */
    public Map<String, Object> toMap() {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("row", row);
        map.put("what", words);
        map.put("system", system);
        map.put("setUp", setUp);
        map.put("client", client);
        map.put("flush", syncFlush ? "SYNC_FLUSH" : "ASYNC_FLUSH");
        map.put("comparedBy", compared.figure());
        map.putAll(figures);
        if (!variants.isEmpty()) {
            map.put("variants", variants);
        }
        if (!kills.isEmpty()) {
            map.put("kills", kills);
        }
        if (error != null) {
            map.put("error", error);
        }
        return map;
    }

    /** One line for the progress of a run. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(row).append(' ').append(client).append(':');
        text.append(restInWords().isEmpty() ? "" : " " + restInWords());
        figure("messagesPerSecond").ifPresent(value -> text.append(String.format(Locale.ROOT, " %,.0f msg/s", value)));
        figure("p99Millis").ifPresent(value -> text.append(String.format(Locale.ROOT, ", p99 %.2f ms", value)));
        text.append(floodInWords().isEmpty() ? "" : ", " + floodInWords());
        figure("serverCpuSecondsPerMillion")
                .ifPresent(value -> text.append(String.format(Locale.ROOT, ", %.1f server CPU s/M", value)));
        text.append(coresInWords().isEmpty() ? "" : ", " + coresInWords());
        text.append(rangeInWords().isEmpty() ? "" : ", " + rangeInWords());
        text.append(variantInWords().isEmpty() ? "" : ", " + variantInWords());
        figure("errors").stream()
                .filter(errors -> errors > 0)
                .forEach(errors -> text.append(String.format(Locale.ROOT, ", %.0f errors", errors)));
        figure("warmUpSeconds").ifPresent(value -> text.append(String.format(Locale.ROOT, ", warm-up %.0f s", value)));
        if (!kills.isEmpty()) {
            text.append(" next ack after ms ")
                    .append(nextAckMillis().stream().map(Math::round).toList());
        }
        text.append(detailsInWords()).append(threadsInWords());
        return error == null
                ? text.toString()
                : text.append(" FAILED: ").append(error).toString();
    }
}
