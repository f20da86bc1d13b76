package io.triadmq.chaos.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.checker.StoredRun;
import io.triadmq.chaos.checker.fault.FaultWindows;
import io.triadmq.chaos.history.MicroOp;
import io.triadmq.chaos.history.OpType;
import io.triadmq.chaos.history.Operation;
import io.triadmq.chaos.run.profile.Profiles;
import io.triadmq.chaos.run.result.Judgement;
import io.triadmq.chaos.run.result.Verdict;
import io.triadmq.protocol.json.JsonMappers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The figures at the top of a report. */
final class HeadlineTest {
    private static final long SECOND = 1_000_000_000L;

    @TempDir
    Path directory;

    private final FaultWindows faults = new FaultWindows();
    private long now;

    @Test
    void promiseThatWasNotJudged_isNamed_andNotClaimed() throws IOException {
        // No follower is hurt in the history of the workload log.
        Report report = report(new StoredRun(directory));
        assertEquals(Verdict.HELD, report.verdict());
        String expected =
                (report.judgement().all().size() - 1) + " promises held, 1 not judged (follower-slows-nobody of log)";
        String page = Files.readString(directory.resolve(Report.HTML));
        assertTrue(
                page.contains("<b>Nothing was lost, duplicated or reordered; " + expected + ".</b>"),
                Headline.of(report));
        assertFalse(page.contains("very promise held"));
        assertEquals("log", json().at("/notJudged/follower-slows-nobody/0").asString(""));
        Campaign campaign = new Campaign();
        campaign.add(report);
        assertTrue(campaign.lines().get(1).endsWith("held, 1 not judged"), campaign.lines()::toString);
    }

    @Test
    void faultsOfTheProfileThatNeverRan_areNamed() throws IOException {
        Report report = report(new StoredRun(directory));
        String ran = report.runLog().faults().get(0).name();
        assertEquals(ran, json().at("/coverage/faultsTried/0").asString(""));
        String line = Headline.facts(report).stream()
                .filter(fact -> fact.startsWith("faults not tried: "))
                .findFirst()
                .orElseThrow();
        assertFalse(List.of(line.split("[:,] ", -1)).contains(ran), line);
    }

    @Test
    void dateCommitAndRate_comeFromTheRun_notFromWhenItIsJudged() throws IOException {
        StoredRun run = new StoredRun(directory);
        run.change(Judgement.CLUSTER, history -> {
            List<Operation> all = new ArrayList<>(history);
            all.add(note(0, "started", "2020-02-03T04:05:06Z"));
            all.add(note(0, "commit", "0123abcd"));
            all.add(note(2 * SECOND, "phase", "start of the load"));
            all.add(note(12 * SECOND, "phase", "end of the load"));
            return all;
        });
        report(run);
        String page = Files.readString(directory.resolve(Report.HTML));
        assertTrue(page.contains("2020-02-03T04:05:06Z, commit 0123abcd"));
        assertTrue(page.contains("500 acknowledgements per second"), "5,000 in 10 s");
        assertEquals("2020-02-03T04:05:06Z", json().get("started").asString(""));
        assertEquals("0123abcd", json().get("commit").asString(""));
        assertEquals(500, json().get("acknowledgedPerSecond").asInt());
    }

    @Test
    void sendsThatWaitOutAnOutage_leaveAGapInTheRate() {
        Series series = new Series(Set.of("send"));
        for (int i = 0; i < 3; i++) {
            series.accept(new Operation(i, i * SECOND, i, OpType.INVOKE, "send", MicroOp.send(0, i), null, Map.of()));
        }
        for (int i = 0; i < 3; i++) {
            series.accept(new Operation(3 + i, 3 * SECOND, i, OpType.OK, "send", MicroOp.send(0, i), null, Map.of()));
        }
        assertEquals(List.of(0L, 0L, 0L, 3L), series.acknowledgedBySecond());
    }

    @Test
    void powerCut_countsAsCombined_onlyWhileAnotherNodeIsAway() {
        together("power-leader", "n0");
        together("power-with-paused-follower", "n1");
        together("pause-follower", "n1", "power-leader", "n0");
        together("isolate-follower", "n0>n1,n1>n0,n1>n2,n2>n1", "power-leader", "n0");
        together("isolate-leader", "n0>n1,n0>n2,n1>n0,n2>n0", "power-any", "n0");
        together("pause-leader", "n0");
        together("power-follower", "n2");
        together("power-majority", "n0,n1");
        together("power-all", "n0,n1,n2");
        assertEquals(new PowerCuts(6, 3, 1, 1), PowerCuts.of(faults.all()));
    }

    private void together(String... namesAndTargets) {
        for (String phase : List.of(FaultWindows.BEGIN, FaultWindows.END)) {
            for (int i = 0; i < namesAndTargets.length; i += 2) {
                Map<String, Object> extras = Map.of(FaultWindows.FAULT, namesAndTargets[i], FaultWindows.PHASE, phase);
                faults.accept(new Operation(
                        0, ++now, Operation.NEMESIS, OpType.INFO, "fault", namesAndTargets[i + 1], null, extras));
            }
        }
    }

    private static Operation note(long time, String f, String value) {
        return new Operation(0, time, Operation.NEMESIS, OpType.INFO, f, value, null, Map.of());
    }

    private Report report(StoredRun run) throws IOException {
        run.write();
        Report report =
                Report.of(directory, StoredRun.SPEC, Profiles.named("smoke").orElseThrow());
        report.write(directory);
        return report;
    }

    private JsonNode json() throws IOException {
        return JsonMappers.plain().readTree(directory.resolve(Report.JSON).toFile());
    }
}
