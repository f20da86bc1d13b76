package io.triadmq.bench.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.bench.load.ScriptedClient;
import io.triadmq.ops.load.Fields;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The load generator as a process of its own, with a client that needs no servers. */
@Tag("long")
class GeneratorProcessIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    private GeneratorProcess generator;

    @BeforeEach
    void start() throws Exception {
        LoadClient client =
                new LoadClient("scripted", ScriptedClient.class.getName(), System.getProperty("java.class.path"));
        generator = new GeneratorProcess(client, "nowhere:1", directory);
    }

    @AfterEach
    void end() throws InterruptedException {
        generator.close();
    }

    @Test
    void windowOfASyncLoad_countsMessagesAndLatencies() throws Exception {
        generator.call(Row.SYNC_32_1K.workload("topic"));
        generator.call("begin");
        generator.awaitMessages(1_000, PATIENCE, "the load");
        Fields report = generator.call("end");
        long stopped = generator.call("stop").longNumber("messages");
        assertTrue(report.longNumber("messages") > 0, report.format());
        assertTrue(report.longNumber("p50") >= TimeUnit.MILLISECONDS.toNanos(1) * 9 / 10, report.format());
        assertTrue(report.longNumber("p99") >= report.longNumber("p50"), report.format());
        assertEquals(0, report.longNumber("errors"));
        assertTrue(stopped >= report.longNumber("allMessages"), report.format());
    }

    @Test
    void delayedMessages_countWhenTheyAreConsumed_andTheirSendsAreTimed() throws Exception {
        generator.call(Row.DELAY_1K.workload("topic"));
        Fields report = generator.call("end");
        while (report.longNumber("p50") == 0) {
            report = generator.call("end");
        }
        // Not stopped: that would wait for what was sent, which this client never delivers.
        assertEquals(ScriptedClient.BACKLOG, report.longNumber("allMessages"), report.format());
        assertEquals(0, report.longNumber("errors"), report.format());
    }

    @Test
    void pacedSends_areNeverMoreThanTheirRate() throws Exception {
        long start = System.nanoTime();
        generator.call(Row.QUERY_FLOOD.workload("topic"));
        generator.awaitMessages(500, PATIENCE, "the load");
        Fields report = generator.call("end");
        long due = (System.nanoTime() - start) * 2_000 / TimeUnit.SECONDS.toNanos(1) + 4;
        assertTrue(report.longNumber("messages") <= due, due + " were due: " + report.format());
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc")
    void searchesFromElsewhere_leaveTheProcessorsToOthers() throws Exception {
        Path own = directory.resolve("searches");
        try (GeneratorProcess searcher = GeneratorProcess.elsewhere(
                new LoadClient("scripted", ScriptedClient.class.getName(), System.getProperty("java.class.path")),
                "nowhere:1",
                own)) {
            searcher.call(QueryFloodMeasurement.flood("topic"));
            searcher.awaitMessages(100, PATIENCE, "the searches");
            String stat = Files.readString(Path.of("/proc", Long.toString(searcher.pid()), "stat"));
            String niceness = stat.substring(stat.lastIndexOf(')') + 2).split(" ")[16];
            assertEquals("19", niceness, stat);
        }
    }

    @Test
    void failedSends_areCountedAndNamed() throws Exception {
        generator.call(Row.ASYNC_1K.workload("broken"));
        Fields report = generator.call("end");
        while (report.longNumber("errors") == 0) {
            report = generator.call("end");
        }
        assertTrue(report.text("firstError").contains("refused"), report.format());
        assertEquals(0, report.longNumber("messages"));
    }

    @Test
    void consumption_reportsTheTimeBetweenFirstAndLastMessage() throws Exception {
        generator.call(Row.CONSUME_1K.workload("topic").with("group", "g"));
        generator.awaitMessages(1_000, PATIENCE, "the load");
        Fields report = generator.call("end");
        assertTrue(report.longNumber("consumeNanos") > 0, report.format());
    }

    @Test
    void failedCommand_isAnExceptionHere() {
        IllegalStateException e = assertThrows(
                IllegalStateException.class,
                () -> generator.call(Fields.of("create").with("topic", "broken").with("queues", 1)));
        assertTrue(e.getMessage().contains("no such topic"), e.getMessage());
    }

    @Test
    void loadThatGetsNowhere_isNotWaitedForForever() throws Exception {
        generator.call(Row.SYNC_32_1K.workload("broken"));
        IllegalStateException e = assertThrows(
                IllegalStateException.class, () -> generator.awaitMessages(1, Duration.ofMillis(200), "the load"));
        assertTrue(e.getMessage().contains("0 of 1"), e.getMessage());
    }
}
