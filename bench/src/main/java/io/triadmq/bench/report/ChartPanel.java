package io.triadmq.bench.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** One figure of one row, with a bar for each system that measured it. */
record ChartPanel(String title, String unit, List<Bar> bars) {
    private static final String PACED_ROW = "e2e-500";
    private static final String SECURE = ", TLS and authentication";
    private static final String RATE = Compared.THROUGHPUT.figure();

    /** These panels follow those with TLS and authentication, with these titles. */
    private static final List<Map.Entry<String, String>> FIRST = List.of(
            Map.entry("once-1k", "Applied once to PostgreSQL, in order, 1 KiB"),
            Map.entry("once-send-1k", "Applied once, and each effect sends, 1 KiB"),
            Map.entry("ordered-sync-1k", "Ordered, one send at a time, 1 KiB"),
            Map.entry("ordered-async-1k", "Ordered, 1,024 in flight, 1 KiB"),
            Map.entry("keyed-sync-1k", "Ordered, 128 threads, 1 KiB"),
            Map.entry("tx-1k", "Transactional, 128 threads, 1 KiB"));

    private static final Map<String, String> SYSTEMS = Map.ofEntries(
            Map.entry(Report.OURS, "TriadMQ"),
            Map.entry("single", "TriadMQ, 1 node"),
            Map.entry("kafka", "Kafka"),
            Map.entry("pair", "RocketMQ pair"),
            Map.entry("pair-default", "RocketMQ pair, no wait"),
            Map.entry("pair-proxy", "RocketMQ pair, proxy"),
            Map.entry("unreplicated", "RocketMQ, 1 copy"),
            Map.entry("dledger", "DLedger"),
            Map.entry("dledger-batch-push", "DLedger, batch push"),
            Map.entry("controller", "RocketMQ controller"),
            Map.entry("controller-two-acks", "Controller, 2 acks"));

    /** @param text the value as it is printed */
    record Bar(String label, double value, String text, boolean isOurs, boolean isWarm) {}

    /** A panel for each row whose load goes as fast as it can. */
    static List<ChartPanel> throughput(JsonNode results) {
        Map<String, List<JsonNode>> rows = new LinkedHashMap<>();
        FIRST.forEach(first -> rows.put(first.getValue(), new ArrayList<>()));
        for (JsonNode result : results) {
            String row = result.path("row").asString("");
            // Files of earlier versions do not say by which figure a row is compared.
            boolean isPaced = row.equals(PACED_ROW)
                    || !result.path("comparedBy").asString(RATE).equals(RATE);
            if (!isPaced && has(result, RATE)) {
                String security = Report.isSecure(result.path("system").asString("")) ? SECURE : "";
                rows.computeIfAbsent(title(row, result.path("what").asString("")) + security, key -> new ArrayList<>())
                        .add(result);
            }
        }
        return rows.entrySet().stream()
                .filter(row -> !row.getValue().isEmpty())
                .sorted(Comparator.comparing(row -> !row.getKey().endsWith(SECURE)))
                .map(row -> of(row.getKey(), "messages/s, more is better", row.getValue(), RATE, "%,.0f"))
                .toList();
    }

    /** The row's description, or its key when the description does not fit above a panel. */
    private static String title(String row, String words) {
        for (Map.Entry<String, String> first : FIRST) {
            if (first.getKey().equals(row)) {
                return first.getValue();
            }
        }
        if (words.isEmpty() || words.length() > 46) {
            return row;
        }
        return words.startsWith("gRPC") ? words : words.substring(0, 1).toUpperCase(Locale.ROOT) + words.substring(1);
    }

    /** Latency and CPU at 500 messages per second. */
    static List<ChartPanel> lowRate(JsonNode results) {
        List<JsonNode> paced = new ArrayList<>();
        for (JsonNode result : results) {
            if (result.path("row").asString("").equals(PACED_ROW)) {
                paced.add(result);
            }
        }
        return List.of(
                        of("End-to-end p99 at 500 messages/s", "ms, less is better", paced, "p99Millis", "%,.1f"),
                        of("Server CPU at 500 messages/s", "cores, less is better", paced, "serverCores", "%.2f"))
                .stream()
                .filter(panel -> !panel.bars().isEmpty())
                .toList();
    }

    private static ChartPanel of(String title, String unit, List<JsonNode> results, String figure, String format) {
        List<Bar> bars = new ArrayList<>();
        for (JsonNode result : results) {
            if (has(result, figure)) {
                double value = result.get(figure).asDouble(0);
                bars.add(new Bar(
                        label(result),
                        value,
                        String.format(Locale.ROOT, format, value),
                        Report.isOurs(result.path("system").asString("")),
                        result.path("compilersQuiet").asBoolean(true)));
            }
        }
        bars.sort(Comparator.comparing(bar -> !bar.isOurs()));
        return new ChartPanel(title, unit, bars);
    }

    private static boolean has(JsonNode result, String figure) {
        return !result.has("error")
                && result.path(figure).isNumber()
                && result.get(figure).asDouble(0) > 0;
    }

    private static String label(JsonNode result) {
        String system = result.path("system").asString("").replace("-secure", "");
        return SYSTEMS.getOrDefault(system, system)
                + (result.path("client").asString("").equals("own") ? ", own client" : "")
                + (result.has("variant") ? ", " + result.get("variant").asString("") : "")
                + (result.path("flush").asString("").equals("SYNC_FLUSH") ? ", fsync" : "");
    }
}
