package io.triadmq.bench.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.bench.site.process.RequestCounter.Subject;
import io.triadmq.bench.site.process.SiteSize;
import io.triadmq.protocol.command.RequestCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class SiteReportTest {
    private final StringWriter text = new StringWriter();
    private final SiteReport report = new SiteReport(new PrintWriter(text));

    @BeforeEach
    void idle() {
        add(SiteSize.SMALL, SiteEvent.IDLE, 30, 3_000, true);
        add(SiteSize.LARGE, SiteEvent.IDLE, 30, 30_000, true);
    }

    @Test
    void linearEventThatLastsLonger_isNotChargedForItsIdleBackground() {
        add(SiteSize.SMALL, SiteEvent.START, 15, 1_500 + 500, true);
        add(SiteSize.LARGE, SiteEvent.START, 60, 60_000 + 5_000, true);

        assertEquals("start 15.0 / 60.0 2000 / 65000 32.5 10.0 2.0 / 65.0 32.5 10.0 50 / 50 met", rowOfStart());
    }

    @Test
    void quadraticEvent_missesTheBar() {
        add(SiteSize.SMALL, SiteEvent.START, 15, 1_500 + 500, true);
        add(SiteSize.LARGE, SiteEvent.START, 60, 60_000 + 50_000, true);

        assertTrue(rowOfStart().endsWith("16.9 50 / 50 MISSED"), text::toString);
    }

    @Test
    void unverifiedEvent_neverMeetsTheBar() {
        add(SiteSize.SMALL, SiteEvent.START, 15, 2_000, true);
        add(SiteSize.LARGE, SiteEvent.START, 15, 2_000, false);

        assertTrue(rowOfStart().endsWith("FAILED"), text::toString);
    }

    private void add(SiteSize size, SiteEvent event, int seconds, long requests, boolean verified) {
        Usage usage = new Usage(
                seconds,
                Map.of(Subject.RECEIVED_BY_BROKERS, Map.of(RequestCode.PULL_MESSAGE, requests)),
                requests / 1e3,
                0,
                0);
        report.add(size, event, new SiteReport.Cost(usage, requests, 50, verified));
    }

    private String rowOfStart() {
        report.printSummary();
        return text.toString()
                .lines()
                .filter(line -> line.startsWith("start"))
                .findFirst()
                .orElseThrow()
                .replaceAll(" +", " ");
    }
}
