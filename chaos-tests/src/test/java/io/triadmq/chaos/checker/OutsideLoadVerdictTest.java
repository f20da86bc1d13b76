package io.triadmq.chaos.checker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.checker.fault.Recovers;
import io.triadmq.chaos.checker.node.NodeLogs;
import io.triadmq.chaos.history.MicroOp;
import io.triadmq.chaos.history.OpType;
import io.triadmq.chaos.history.Operation;
import io.triadmq.chaos.report.Headline;
import io.triadmq.chaos.report.Report;
import io.triadmq.chaos.run.profile.Profiles;
import io.triadmq.chaos.run.result.Judgement;
import io.triadmq.chaos.run.result.RunLog;
import io.triadmq.protocol.json.JsonMappers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Tests the exit code and the headline of stored runs, with and without a record of outside load. */
final class OutsideLoadVerdictTest {
    private static final String SAFE = "nothing was lost, duplicated or reordered; ";
    private static final String OVERLOAD = "0,900000,80";

    @TempDir
    Path directory;

    private StoredRun run;

    @BeforeEach
    void goodRun() throws IOException {
        run = new StoredRun(directory);
    }

    @Test
    void loadWithoutAMiss_passes() throws IOException {
        load(OVERLOAD);

        assertVerdict(0, SAFE);
        assertEquals(80, json().at("/outsideLoad/meanPercent").asInt());
    }

    @Test
    void missWithoutAMeasurement_fails_andTheHeadlineSaysThatNothingWasLost() throws IOException {
        delayCommits(10);

        Report report = assertVerdict(7, SAFE + "1 time limit was missed,");
        assertTrue(Headline.facts(report).contains("outside load: not measured, so it excuses no missed time limit"));
        assertFalse(json().has("outsideLoad"));
    }

    @Test
    void missUnderLoad_isInconclusive_andTheReportsShowIt() throws IOException {
        delayCommits(10);
        load(OVERLOAD);

        assertVerdict(3, SAFE + "inconclusive: 1 time limit was missed under outside load");
        assertEquals(
                "{\"violated\":false,\"lost\":\"none\",\"duplicated\":false,\"reordered\":false}",
                json().get("safety").toString());
        assertTrue(json().get("promises").toString().contains("\"status\":\"inconclusive\",\"anomalies\":[\"late\"]"));
        assertTrue(Files.readString(directory.resolve(Report.HTML)).contains("under an outside load of 80 %"));
    }

    /** The limit is 9 s, and the commits wait from about second 8. */
    @ParameterizedTest
    @CsvSource({
        "10, '0,900000,4', 7",
        "10, '0,900000,15', 3",
        "60, '0,900000,8', 7",
        "60, '0,900000,12', 3",
        "10, '0,1000,100', 7",
        "10, '30000,900000,100', 7",
        "10, '10000,12500,100', 3"
    })
    void load_mustBeDuringTheMiss_andLargeEnoughForIt(int delaySeconds, String sample, int exitCode)
            throws IOException {
        delayCommits(delaySeconds);
        load(sample);

        assertVerdict(exitCode, SAFE);
    }

    @Test
    void lossUnderLoad_fails() throws IOException {
        delayCommits(10);
        loseOnReplicas();
        load(OVERLOAD);

        assertVerdict(7, "messages were lost; ");
        assertEquals("found", json().at("/safety/lost").asString(""));
    }

    @Test
    void messageThatAHealthyClusterNeverDelivers_isLost_alsoUnderLoad() throws IOException {
        withholdADelivery();
        load(OVERLOAD);

        assertVerdict(7, "messages were lost; 1 promise broke");
    }

    @Test
    void messageThatAStuckClusterHasNotDelivered_isNotCalledLost() throws IOException {
        withholdADelivery();
        addToCluster(120, Recovers.STUCK, "after kill-all", Map.of());
        String unknown = "it is not known whether messages were lost, and no duplicate or reordering was found; ";
        assertVerdict(7, unknown + "1 time limit was missed");

        load(OVERLOAD);
        assertVerdict(3, unknown + "inconclusive: 1 time limit was missed under outside load");

        loseOnReplicas();
        assertVerdict(7, "messages were lost; ");
    }

    @Test
    void messageThatIsMissingAfterAFailedWarmUp_isNotCalledLost() throws IOException {
        withholdADelivery();
        addToCluster(120, RunLog.TROUBLE, "before any fault, too few operations were acknowledged", Map.of());
        addToCluster(120, RunLog.PHASE, RunLog.LOAD_ENDS, Map.of());

        assertVerdict(3, "it is not known whether messages were lost");
    }

    @Test
    void nodeThatExitsInsteadOfRecovering_fails_alsoUnderLoad() throws IOException {
        addToCluster(4, Recovers.STUCK, "after kill-all: broker-a-n0 exited", Map.of());
        load(OVERLOAD);

        assertVerdict(7, SAFE + "1 promise broke");
    }

    @ParameterizedTest
    @CsvSource({"ERROR Heartbeat timeout, 3", "ERROR java.lang.NullPointerException, 7"})
    void ofTheErrorsInALog_loadExplainsOnlyALatePeer(String line, int exitCode) throws IOException {
        run.append("broker-a-n0/broker.log", line);
        addToCluster(5, NodeLogs.LENGTHS, Map.of("broker-a-n0/broker.log", 10_000L), Map.of());
        load(OVERLOAD);

        assertVerdict(exitCode, SAFE);
    }

    @Test
    void runOfAnOlderRelease_isJudgedByTheLoadAtItsRecoveries() throws IOException {
        delayCommits(10);
        addToCluster(40, Recovers.RECOVERED, 812L, Map.of("others", 70L));

        assertVerdict(3, SAFE + "inconclusive");
    }

    @Test
    void malformedRecordOfTheLoad_isRefused() throws IOException {
        load("0,1000,101");

        String message = assertThrows(IOException.class, this::report).getMessage();
        assertTrue(message.contains("outside-load.csv has the line '0,1000,101'"), message);
    }

    private void delayCommits(int seconds) {
        run.change(StoredRun.TRANSACTIONS, history -> {
            Operation next = history.get((int) last(history, "send").index() + 1);
            return StoredRun.pausedBefore(history, next, Duration.ofSeconds(seconds));
        });
    }

    private void loseOnReplicas() {
        run.change(StoredRun.LOG, history -> {
            long lost = MicroOp.of(last(history, "send")).get(0).value();
            return StoredRun.withReadings(history, (reader, message) -> message.value() == lost ? null : message);
        });
    }

    private void withholdADelivery() {
        run.change(StoredRun.QUEUE, history -> {
            Object value = last(history, "enqueue").value();
            return history.stream()
                    .map(operation -> operation.f().equals("dequeue") && value.equals(operation.value())
                            ? operation.withValue(null)
                            : operation)
                    .toList();
        });
    }

    private static Operation last(List<Operation> history, String f) {
        return history.stream()
                .filter(operation -> operation.f().equals(f) && operation.type() == OpType.OK)
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }

    private void addToCluster(int second, String f, Object value, Map<String, Object> extras) {
        Operation event = StoredRun.nemesis(0, Duration.ofSeconds(second).toNanos(), f, value, extras);
        run.change(Judgement.CLUSTER, history -> StoredRun.with(history, event));
    }

    private void load(String sample) throws IOException {
        Files.write(directory.resolve("outside-load.csv"), List.of("fromMillis,toMillis,percent", sample));
    }

    private Report assertVerdict(int exitCode, String headlineStart) throws IOException {
        Report report = report();
        String headline = Headline.of(report);
        assertEquals(exitCode, report.verdict().exitCode(), () -> headline + "\n" + report.judgement());
        assertTrue(headline.startsWith(headlineStart), headline);
        report.write(directory);
        return report;
    }

    private Report report() throws IOException {
        run.write();
        return Report.of(directory, StoredRun.SPEC, Profiles.named("smoke").orElseThrow());
    }

    private JsonNode json() throws IOException {
        return JsonMappers.plain().readTree(directory.resolve(Report.JSON).toFile());
    }
}
