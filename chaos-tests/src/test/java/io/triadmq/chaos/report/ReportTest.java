package io.triadmq.chaos.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.checker.StoredRun;
import io.triadmq.chaos.checker.fault.FaultWindows;
import io.triadmq.chaos.history.Keyword;
import io.triadmq.chaos.history.MicroOp;
import io.triadmq.chaos.history.OpType;
import io.triadmq.chaos.history.Operation;
import io.triadmq.chaos.run.profile.Profiles;
import io.triadmq.chaos.run.result.Judgement;
import io.triadmq.protocol.json.JsonMappers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the report of a 1-hour run in which the leader was killed every 20 s, and clients waited 3 s each time. */
final class ReportTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int SECONDS = 3600;
    private static final int SECONDS_OF_EACH_FAULT = 20;
    private static final int FAULTS = SECONDS / SECONDS_OF_EACH_FAULT;
    private static final int WAIT_SECONDS = 3;
    private static final int SENDS_PER_SECOND = 20;
    private static final long MOST_BYTES = 5L << 20;

    @TempDir
    Path directory;

    private final List<Operation> history = new ArrayList<>();

    @Test
    @Tag("system")
    void longRun_isOneSmallPage_withEveryChart() throws IOException {
        write(StoredRun.LOG, this::sendsAndFaults);
        write(Judgement.CLUSTER, this::faults);
        write("terms", this::leaders);
        Report.of(directory, StoredRun.SPEC, Profiles.named("smoke").orElseThrow())
                .write(directory);

        Path file = directory.resolve(Report.HTML);
        String page = Files.readString(file);
        assertTrue(Files.size(file) < MOST_BYTES, () -> page.length() + " characters");
        assertFalse(
                Pattern.compile("\\b(src|href)=|@import|url\\(").matcher(page).find(), "needs something beside itself");
        assertEquals(
                List.of("Faults", "Leaders", "log: acknowledgements per second", "log: send latency"), charts(page));
        assertEquals(4 * FAULTS, count(page, "class='fault'"), "each chart shades each fault");
        assertEquals(FAULTS, count(page, "leads term \\d+</title>"));
        assertTrue(count(page, "class='ok'") > SECONDS / 2, "a bar for each second, and points");
        assertTrue(count(page, "<circle [^>]* class='info'") > FAULTS / 2, "sends of unknown outcome");
        List<Duration> waits = Collections.nCopies(FAULTS, Duration.ofSeconds(WAIT_SECONDS));
        assertTrue(page.contains(WaitBars.of(waits)), "the histogram of the waits");
        Map<?, ?> json =
                JsonMappers.plain().readValue(directory.resolve(Report.JSON).toFile(), Map.class);
        // An acknowledgement takes one millisecond.
        int wait = WAIT_SECONDS * 1000 + 1;
        assertEquals(
                Map.of("times", FAULTS, "p50Millis", wait, "p99Millis", wait, "maxMillis", wait),
                ((Map<?, ?>) json.get("waits")).get("kill-leader"));
    }

    /** The report omits names and addresses. */
    @Test
    void settingsThatAllBrokersWereGiven_areTold() throws IOException {
        for (String node : List.of("broker-a-n0", "broker-a-n1")) {
            Path file = directory.resolve(Judgement.NODES).resolve(node).resolve("broker.conf");
            Files.createDirectories(file.getParent());
            Files.write(
                    file,
                    List.of(
                            "brokerName=broker-a",
                            "dLegerSelfId=" + node,
                            "flushDiskType=SYNC_FLUSH",
                            "deleteWhen=04"));
        }
        Files.createDirectories(directory.resolve(Judgement.NODES).resolve("namesrv-0"));
        assertEquals(Map.of("flushDiskType", "SYNC_FLUSH", "deleteWhen", "04"), BrokerSettings.of(directory));
        String page = ClusterSection.of(
                Report.of(directory, StoredRun.SPEC, Profiles.named("smoke").orElseThrow()));
        assertTrue(page.contains("deleteWhen=04, flushDiskType=SYNC_FLUSH"), page);
    }

    /** The first words of each chart's title. */
    private static List<String> charts(String page) {
        return Pattern.compile("<figcaption>([^,(<]*[^,(< ])")
                .matcher(page)
                .results()
                .map(title -> title.group(1))
                .toList();
    }

    private static long count(String page, String regex) {
        return Pattern.compile(regex).matcher(page).results().count();
    }

    private void write(String workload, Runnable making) throws IOException {
        history.clear();
        making.run();
        Path file = directory.resolve(workload).resolve("history.edn");
        Files.createDirectories(file.getParent());
        Files.write(file, history.stream().map(Operation::toEdn).toList());
    }

    private void faults() {
        for (int second = 0; second < SECONDS; second += SECONDS_OF_EACH_FAULT) {
            fault(second, FaultWindows.BEGIN);
            fault(second + WAIT_SECONDS, FaultWindows.END);
        }
    }

    private void sendsAndFaults() {
        long value = 0;
        for (int second = 0; second < SECONDS; second++) {
            int ofFault = second % SECONDS_OF_EACH_FAULT;
            int process = second - ofFault + 1;
            if (ofFault == 0) {
                fault(second, FaultWindows.BEGIN);
                add(second * SECOND, process, OpType.INVOKE, "send", MicroOp.send(0, ++value), Map.of());
            } else if (ofFault == WAIT_SECONDS) {
                add(second * SECOND, process, OpType.INFO, "send", MicroOp.send(0, value), Map.of());
                fault(second, FaultWindows.END);
            }
            for (int i = 0; i < SENDS_PER_SECOND && ofFault >= WAIT_SECONDS; i++) {
                long time = second * SECOND + i * SECOND / SENDS_PER_SECOND;
                add(time, 0, OpType.INVOKE, "send", MicroOp.send(0, ++value), Map.of());
                add(time + SECOND / 1000, 0, OpType.OK, "send", MicroOp.send(0, value), Map.of());
            }
        }
    }

    private void leaders() {
        for (long term = 1; term <= FAULTS; term++) {
            Map<Keyword, Object> said = Map.of(
                    Keyword.of("node"),
                    "broker-a-n" + term % 3,
                    Keyword.of("group"),
                    "broker-a",
                    Keyword.of("term"),
                    term,
                    Keyword.of("serving"),
                    true);
            add((term - 1) * SECONDS_OF_EACH_FAULT * SECOND, 0, OpType.OK, "observe", said, Map.of());
        }
    }

    private void fault(int second, String phase) {
        Map<String, Object> extras =
                Map.of(FaultWindows.FAULT, "kill-leader", FaultWindows.PHASE, phase, FaultWindows.MINORITY, true);
        add(second * SECOND, Operation.NEMESIS, OpType.INFO, "kill", "broker-a-n0", extras);
    }

    private void add(long time, int process, OpType type, String f, Object value, Map<String, Object> extras) {
        history.add(new Operation(history.size(), time, process, type, f, value, null, extras));
    }
}
