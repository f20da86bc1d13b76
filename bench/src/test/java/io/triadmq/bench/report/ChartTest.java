package io.triadmq.bench.report;

import static io.triadmq.bench.report.Results.paced;
import static io.triadmq.bench.report.Results.rate;
import static io.triadmq.bench.report.Results.report;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.protocol.json.JsonMappers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

class ChartTest {
    private final Report report = report(
            rate("triadmq", "async-1k", 40_000),
            rate("kafka", "async-1k", 20_000),
            rate("pair", "async-1k", 30_000).failed("broker ended"),
            paced("triadmq", 2, 0.5),
            paced("kafka", 8, 0.25));

    @TempDir
    private Path directory;

    @Test
    void bars_areProportionalWithinTheirPanel_andAFailedRowHasNone() throws Exception {
        Path svg = directory.resolve("chart.svg");
        Chart.write(report, svg);

        NodeList rectangles = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(svg.toFile())
                .getElementsByTagName("rect");
        List<String> bars = IntStream.range(1, rectangles.getLength()) // the first is the background
                .mapToObj(i -> (Element) rectangles.item(i))
                .map(bar -> bar.getAttribute("class") + " " + bar.getAttribute("width"))
                .toList();
        assertEquals(List.of("ours 168", "peer 84", "ours 42", "peer 168", "ours 168", "peer 84"), bars);
    }

    @Test
    void savedRun_givesTheSameChart() throws IOException {
        Path json = directory.resolve("run.json");
        report().writeJson(json); // a run saves again after each row
        report.writeJson(json);
        Chart.write(report, directory.resolve("live.svg"));
        Chart.write(SavedRuns.merge(List.of(json)), directory.resolve("saved.svg"));

        assertEquals(Files.readString(directory.resolve("live.svg")), Files.readString(directory.resolve("saved.svg")));
    }

    @Test
    void partsOfARun_mergeIntoTheWhole_andARepeatedRowReplacesTheEarlierOne() throws IOException {
        Path first = directory.resolve("first.json");
        Path second = directory.resolve("second.json");
        Result ours = rate("triadmq", "ordered-sync-1k", 3_000);
        Result pair = rate("pair", "ordered-sync-1k", 2_000);
        report(paced("kafka", 8, 1), ours, rate("pair", "ordered-sync-1k", 1)).writeJson(first);
        report(pair).writeJson(second);
        Report merged = SavedRuns.merge(List.of(first, second));

        assertEquals(ReportTable.format(report(paced("kafka", 8, 1), ours, pair)), ReportTable.format(merged));
        assertEquals(1.5, merged.targets().get(0).ratio());
    }

    @Test
    void secureSystems_comeFirstInTheirOwnPanel_andThenTransactions() {
        Report run = report(rate("pair", "async-1k", 1), rate("pair-secure", "async-1k", 1), rate("pair", "tx-1k", 1));

        assertEquals(
                List.of("Async-1k, TLS and authentication", "Transactional, 128 threads, 1 KiB", "Async-1k"),
                ChartPanel.throughput(
                                JsonMappers.plain().valueToTree(run.toMap()).path("results"))
                        .stream()
                        .map(ChartPanel::title)
                        .toList());
    }

    @Test
    void fileThatIsNoReport_isRefusedByName() throws IOException {
        Path svg = directory.resolve("chart.svg");
        for (String content : List.of("", "a table", "{\"results\": [7]}")) {
            Path json = Files.writeString(directory.resolve("other.json"), content);
            IOException refusal =
                    assertThrows(IOException.class, () -> Chart.write(SavedRuns.merge(List.of(json)), svg));
            assertTrue(String.valueOf(refusal.getMessage()).contains("other.json"), refusal.toString());
        }
        assertFalse(Files.exists(svg));
    }
}
