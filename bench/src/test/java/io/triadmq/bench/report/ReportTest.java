package io.triadmq.bench.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.bench.measure.CpuWindow;
import io.triadmq.ops.load.Fields;
import io.triadmq.protocol.json.JsonMappers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

class ReportTest {
    @TempDir
    private Path directory;

    @Test
    void ratios_areOursToThePeersOfTheSameRowAndFlush() throws IOException {
        Report report = new Report(Map.of("machine", "test"));
        report.add(List.of(
                load("triadmq", "sync-128-1k", false, 20_000, 1.0),
                load("triadmq", "sync-128-1k", true, 8_000, 1.0),
                load("dledger", "sync-128-1k", false, 5_000, 2.0),
                load("dledger", "async-1k", false, 7_000, 2.0)));
        assertEquals(
                List.of(new Report.Ratio(
                        "sync-128-1k", "ASYNC_FLUSH", "stock", "dledger", "msg/s, ours : peer", 4.0, 0.125)),
                report.ratios());

        Path file = directory.resolve("report.json");
        report.writeJson(file);
        JsonNode json = JsonMappers.plain().readTree(file.toFile());
        assertEquals("test", json.at("/conditions/machine").asString(""));
        assertEquals(20_000, json.at("/results/0/messagesPerSecond").asDouble(), 1);
        assertEquals(4.0, json.at("/ratios/0/ratio").asDouble());
        String table = ReportTable.format(report);
        assertTrue(table.contains("20,000"), table);
        assertTrue(table.contains("4.00"), table);
    }

    @Test
    void manyOrderedSendsUnderWay_areComparedWithOneAfterTheOther_byTheSameClient() {
        Report report = new Report(Map.of());
        report.add(List.of(
                load("triadmq", "ordered-sync-1k", false, 2_000, 1.0),
                load("triadmq", "ordered-async-1k", false, 30_000, 0.5),
                load("triadmq", "ordered-async-1k", true, 20_000, 0.5),
                load("dledger", "ordered-sync-1k", true, 1_000, 1.0)));
        assertEquals(
                List.of(new Report.Ratio(
                        "ordered-async-1k",
                        "ASYNC_FLUSH",
                        "stock",
                        "ordered-sync-1k",
                        "msg/s, ours : peer",
                        15.0,
                        0.5 / 15)),
                report.ratios());
    }

    @Test
    void rowWhosePaceIsGiven_isComparedByLatency() {
        Report report = new Report(Map.of());
        report.add(List.of(
                load("triadmq", "e2e-500", false, 500, 1.0, 4_000_000).comparedBy(Compared.LATENCY),
                load("dledger", "e2e-500", false, 500, 2.0, 50_000_000).comparedBy(Compared.LATENCY)));
        assertEquals(12.5, report.ratios().get(0).ratio());
        String table = ReportTable.format(report);
        assertTrue(table.contains("p99, peer : ours"), table);
    }

    @Test
    void clusterAtRest_isComparedByItsCores() {
        Report report = new Report(Map.of());
        report.add(List.of(atRest("triadmq", 1.5), atRest("dledger", 9)));
        assertEquals(6.0, report.ratios().get(0).ratio(), 1e-9);
        String table = ReportTable.format(report);
        assertTrue(table.contains("0.050 cores at rest, 400 MiB per broker, ready after 2.5 s"), table);
    }

    @Test
    void floodOfSearches_isToldByWhatItDidToTheSends() {
        Result result = load("triadmq", "query-flood", false, 2_000, 1.0, 300_000);
        Fields searches = Fields.of("report").with("nanos", 2_000_000_000L).with("messages", 500);
        result.flooded(0.25, searches.with("errors", 3));
        Report report = new Report(Map.of());
        report.add(List.of(result));
        String table = ReportTable.format(report);
        String words = "p99 0.250 ms without and 0.300 ms with 250 searches/s (3 failed): 1.20 times";
        assertTrue(table.contains(words), table);
        assertTrue(result.toString().contains(words), result.toString());
    }

    @Test
    void failoverRatio_isThePeersTimeToOurs() {
        Report report = new Report(Map.of());
        report.add(List.of(failover("triadmq", 500, 700, 600), failover("dledger", 12_000, 6_000)));
        assertEquals(15.0, report.ratios().get(0).ratio());
        assertTrue(ReportTable.format(report).contains("next ack"));
    }

    @Test
    void failoverP99_isTheLongestButOneOfAHundredKills() {
        Result result = failover(
                "triadmq", IntStream.rangeClosed(1, 100).asDoubleStream().toArray());
        assertEquals(99, result.figure("nextAckP99Millis").orElseThrow());
        assertEquals(50.5, result.figure("nextAckP50Millis").orElseThrow());
    }

    @Test
    void failoverThatBrokeAfterSomeKills_saysSo() {
        Report report = new Report(Map.of());
        report.add(List.of(failover("triadmq", 500).failed("no new leader")));
        assertTrue(ReportTable.format(report).contains("no new leader"));
    }

    @Test
    void resultThatFailed_hasNoRatio() {
        Report report = new Report(Map.of());
        report.add(List.of(
                result("triadmq", "async-1k", false).failed("broke"), load("dledger", "async-1k", false, 7_000, 2.0)));
        assertEquals(List.of(), report.ratios());
        assertTrue(ReportTable.format(report).contains("broke"));
    }

    private static Result load(String system, String row, boolean syncFlush, long perSecond, double cpuSeconds) {
        return load(system, row, syncFlush, perSecond, cpuSeconds, 1_000_000);
    }

    private static Result load(
            String system, String row, boolean syncFlush, long perSecond, double cpuSeconds, long latencyNanos) {
        Result result = result(system, row, syncFlush);
        Fields report = Fields.of("report")
                .with("nanos", 1_000_000_000L)
                .with("messages", perSecond)
                .with("errors", 0)
                .with("firstError", "");
        for (String percentile : List.of("p50", "p99", "p999", "max")) {
            report = report.with(percentile, latencyNanos);
        }
        result.load(report);
        result.cpu(new CpuWindow.Use(cpuSeconds, 0, 0), perSecond);
        return result;
    }

    private static Result atRest(String system, double cpuSeconds) {
        Result result = result(system, "idle", false).comparedBy(Compared.REST);
        CpuWindow.Use use = new CpuWindow.Use(cpuSeconds, 0, 0);
        result.atRest(use, Duration.ofSeconds(30), 400L << 20, Duration.ofMillis(2_500));
        return result;
    }

    private static Result failover(String system, double... nextAckMillis) {
        Result result = result(system, "failover", false).comparedBy(Compared.FAILOVER);
        for (double millis : nextAckMillis) {
            result.failover(millis, millis, millis, 0);
        }
        return result;
    }

    private static Result result(String system, String row, boolean syncFlush) {
        return new Result(system, "set-up", "stock", row, row, syncFlush);
    }
}
