package io.triadmq.chaos.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.checker.Anomaly;
import io.triadmq.chaos.checker.Result;
import io.triadmq.chaos.checker.Result.Status;
import io.triadmq.chaos.run.result.Judgement;
import io.triadmq.chaos.run.result.RunSpec;
import io.triadmq.chaos.run.result.Verdict;
import io.triadmq.chaos.workload.base.LoadSpec;
import io.triadmq.ops.cluster.FlushMode;
import io.triadmq.protocol.json.JsonMappers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

final class SoakReportTest {
    private static final RunSpec SPEC = new RunSpec(
            "soak", Duration.ofHours(1), 1, new LoadSpec(100, 1024, 1, LoadSpec.ClientKind.OWN), FlushMode.SYNC, 1);

    private final SoakTotals totals = new SoakTotals();

    @TempDir
    Path directory;

    @Test
    void flatHour_holds_butNotBeforeItHasEnded() {
        Measurements flat = measured(60, Measure.THREADS, minute -> 0);
        assertEquals(Verdict.HELD, report(flat).verdict());
        assertEquals(
                Verdict.WEAK,
                SoakReport.of(SPEC, totals, flat, List.of(), false).verdict());
    }

    @ParameterizedTest
    @CsvSource({"THREADS, no-thread-leak", "OPEN_FILES, no-file-leak", "LIVE_HEAP, no-heap-leak"})
    void growth_breaksItsOwnPromise(Measure growing, String promise) {
        SoakReport report = report(measured(60, growing, minute -> minute << 20));
        assertEquals(Verdict.BROKEN, report.verdict());
        assertEquals(
                List.of(promise),
                report.judgement().all().stream()
                        .filter(Result::isBroken)
                        .map(Result::promise)
                        .toList());
    }

    @Test
    void shortSoak_isInconclusive_andSaysWhy() {
        SoakReport report = report(measured(10, Measure.THREADS, minute -> minute));
        assertEquals(Verdict.WEAK, report.verdict());
        assertTrue(report.weaknesses().get(0).startsWith("no-thread-leak: too short to tell"));
    }

    @Test
    void promiseThatBrokeOnce_staysBroken_andItsEvidenceIsBounded() {
        totals.add(round(Status.NOT_JUDGED));
        totals.add(round(Status.HELD));
        totals.add(round(Status.NOT_JUDGED));
        assertEquals(Status.HELD, total().status());
        for (int i = 0; i < 1_000; i++) {
            totals.add(round(Status.BROKEN));
            totals.add(round(Status.HELD));
            totals.addWeakness("weakness " + i);
        }
        assertEquals(Status.BROKEN, total().status());
        assertEquals(Map.of("rounds in which it broke", 1_000L), total().counts());
        assertEquals(2_001, total().judged());
        assertEquals("round 4: lost", total().evidence().get(0));
        assertEquals(SoakTotals.MAX_LINES, total().evidence().size());
        assertEquals(SoakTotals.MAX_LINES, totals.weaknesses().size());
    }

    @Test
    void inconclusiveRound_isNotHiddenByLaterRounds_andHidesNoViolation() {
        totals.add(round(Status.HELD));
        for (int i = 0; i < SoakTotals.MAX_LINES; i++) {
            totals.add(round(Status.INCONCLUSIVE, Set.of(Anomaly.UNDELIVERED)));
        }
        totals.add(round(Status.HELD));
        assertEquals(Status.INCONCLUSIVE, total().status());

        totals.add(round(Status.BROKEN, Set.of(Anomaly.DUPLICATED)));
        assertEquals(List.of("round 23: lost"), total().evidence());
        String headline = report(measured(60, Measure.THREADS, minute -> 0)).headline();
        assertTrue(headline.startsWith("messages were duplicated; 1 promise broke"), headline);
    }

    @Test
    void files_haveEveryMeasure_andNoPassword() throws IOException {
        Path node = Files.createDirectories(directory.resolve("nodes/broker-a-n0"));
        Files.writeString(node.resolve("broker.conf"), "flushDiskType=SYNC_FLUSH\ninitAuthenticationUser=sesame\n");
        report(measured(60, Measure.THREADS, minute -> 0)).write(directory);
        String page = Files.readString(directory.resolve(Report.HTML));
        JsonNode json =
                JsonMappers.plain().readTree(directory.resolve(Report.JSON).toFile());
        for (Measure measure : Measure.values()) {
            assertTrue(page.contains(measure.title), measure.title);
            assertEquals(
                    50,
                    json.at("/timelines/" + measure.jsonName + "/broker-a-n0/0/value")
                            .asLong());
        }
        assertTrue(page.contains("flushDiskType=SYNC_FLUSH"));
        assertFalse(page.contains("sesame") || json.toString().contains("sesame"));
    }

    private Result total() {
        return totals.results().get("log").get(0);
    }

    private static Judgement round(Status status) {
        return round(status, status == Status.BROKEN ? Set.of(Anomaly.LOST) : Set.of());
    }

    private static Judgement round(Status status, Set<Anomaly> anomalies) {
        List<String> evidence = anomalies.isEmpty() ? List.of() : List.of("lost");
        long judged = status == Status.NOT_JUDGED ? 0 : 1;
        return new Judgement(Map.of(
                "log",
                List.of(new Result(
                        "acked-is-read", "", status, judged, Map.of(), evidence, "", anomalies, List.of()))));
    }

    private SoakReport report(Measurements measurements) {
        return SoakReport.of(SPEC, totals, measurements, List.of(), true);
    }

    private static Measurements measured(int minutes, Measure growing, LongUnaryOperator growth) {
        AtomicLong nanos = new AtomicLong();
        Measurements measurements = new Measurements(nanos::get);
        for (long minute = 0; minute <= minutes; minute += 2) {
            nanos.set(Duration.ofMinutes(minute).toNanos());
            for (Measure measure : Measure.values()) {
                measurements.add(measure, "broker-a-n0", 1, 50 + (measure == growing ? growth.applyAsLong(minute) : 0));
            }
        }
        return measurements;
    }
}
