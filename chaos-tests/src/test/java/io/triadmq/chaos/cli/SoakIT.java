package io.triadmq.chaos.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.program.OwnProgram;
import io.triadmq.chaos.report.Report;
import io.triadmq.chaos.run.result.Verdict;
import io.triadmq.chaos.soak.SoakRun;
import io.triadmq.ops.cli.Triad;
import io.triadmq.protocol.json.JsonMappers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Runs the command in a process of its own, because a secure run sets system properties, and a soak measures its own JVM. */
@Tag("system")
final class SoakIT {
    private static final Set<String> LEAK_CHECKS = Set.of("no-thread-leak", "no-file-leak", "no-heap-leak");

    /** Which fault a round has decides whether these are judged. */
    private static final Set<String> OF_SOME_FAULTS = Set.of("short-waits", "follower-slows-nobody");

    @TempDir
    Path directory;

    @Test
    @Tag("long")
    void shortSoak_holdsEveryPromise_andIsTooShortToTellOfLeaks() throws Exception {
        Path soak = directory.resolve("soak");

        int exitCode =
                triad("chaos", "run", "--profile", "soak", "--minutes", "1", "--seed", "1", "--dir", soak.toString());

        assertEquals(Verdict.WEAK.exitCode(), exitCode, output());
        JsonNode report = JsonMappers.plain().readTree(soak.resolve(Report.JSON).toFile());
        assertEquals(LEAK_CHECKS.size(), report.get("weaknesses").size(), output());
        report.get("weaknesses")
                .forEach(weakness -> assertTrue(weakness.asString("").contains("-leak: too short to tell")));
        for (JsonNode promise : report.get("promises")) {
            String name = promise.get("promise").asString("");
            if (!LEAK_CHECKS.contains(name) && !OF_SOME_FAULTS.contains(name)) {
                assertEquals("held", promise.get("status").asString(""), promise.toString());
            }
        }
        assertEquals("enforcing", report.at("/settings/raftTlsMode").asString(""));
        assertEquals("true", report.at("/settings/authorizationEnabled").asString(""));
        assertEquals("SYNC_FLUSH", report.at("/settings/flushDiskType").asString(""));
        assertMeasuredThroughout(report);
        assertOnlyTheLastRoundStays(soak);
    }

    private static void assertMeasuredThroughout(JsonNode report) {
        int rounds = report.get("rounds").asInt();
        assertTrue(rounds >= 2, "rounds: " + rounds);
        for (String process : List.of("broker-a-n0", "namesrv-0", "harness")) {
            List<String> pids = report.at("/timelines/liveHeapBytes/" + process).findValuesAsString("pid");
            assertEquals(rounds, pids.size(), process);
            assertEquals(1, Set.copyOf(pids).size(), process);
        }
        report.get("timelines").forEach(timeline -> assertFalse(timeline.isEmpty(), report.get("timelines")::toString));
    }

    private void assertOnlyTheLastRoundStays(Path soak) throws Exception {
        assertFalse(Files.exists(soak.resolve(SoakRun.ARCHIVE)));
        try (Stream<Path> listing = Files.list(soak.resolve(SoakRun.ROUNDS))) {
            List<Path> rounds = listing.toList();
            assertEquals(1, rounds.size());
            assertEquals(0, triad("chaos", "check", rounds.get(0).toString()), output());
        }
    }

    private int triad(String... arguments) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(OwnProgram.command(Triad.class, arguments))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output.txt").toFile())
                .start();
        try {
            assertTrue(process.waitFor(30, TimeUnit.MINUTES), "the command has not ended");
            return process.exitValue();
        } finally {
            process.destroy();
        }
    }

    private String output() throws IOException {
        return Files.readString(directory.resolve("output.txt"));
    }
}
