package io.triadmq.bench.run;

import io.triadmq.bench.cluster.Cluster;
import io.triadmq.bench.measure.CpuWindow;
import io.triadmq.bench.report.Result;
import io.triadmq.ops.load.Fields;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Times the sends of a steady load without and with a flood of searches by key, in turn. */
final class QueryFloodMeasurement {
    /** After the flood began or ended. */
    private static final Duration SETTLE = Duration.ofSeconds(2);

    private static final int CONNECTIONS = 8;

    /** The p99 of a few seconds moves by a third by itself. The pair with the middle ratio is the result. */
    private static final int PAIRS = 7;

    /** A window without searches, and one with them right after it. */
    private record Pair(double p99Without, Fields with, CpuWindow.Use cpu, Fields searches) {
        double ratio() {
            return p99Millis(with) / p99Without;
        }
    }

    private final Cluster cluster;
    private final Session session;
    private final GeneratorProcess generator;
    private final LoadClient client;
    private final Duration window;

    QueryFloodMeasurement(
            Cluster cluster, Session session, GeneratorProcess generator, LoadClient client, Duration window) {
        this.cluster = cluster;
        this.session = session;
        this.generator = generator;
        this.client = client;
        this.window = window.dividedBy(2);
    }

    void run(String topic, Result result) throws Exception {
        Fields flood = flood(topic);
        try (GeneratorProcess searcher = GeneratorProcess.elsewhere(
                client, cluster.nameServers(), cluster.directory().resolve("generator-searches"))) {
            // Warm with the flood, so that neither window has more to compile than the other.
            searcher.call(flood);
            session.startLoad(Row.QUERY_FLOOD, topic, generator, result);
            searcher.call("stop");
            List<Pair> pairs = new ArrayList<>();
            for (int i = 0; i < PAIRS; i++) {
                pairs.add(pair(flood, searcher));
            }
            pairs.sort(Comparator.comparingDouble(Pair::ratio));
            Pair middle = pairs.get(PAIRS / 2);
            result.cpu(middle.cpu, middle.with.longNumber("messages"));
            result.load(middle.with);
            result.flooded(middle.p99Without, middle.searches);
        }
        generator.call("stop");
    }

    private Pair pair(Fields flood, GeneratorProcess searcher) throws Exception {
        double p99Without = p99Millis(window());
        searcher.call(flood);
        searcher.call("begin");
        CpuWindow cpu = session.openWindow();
        Fields with = window();
        CpuWindow.Use use = cpu.close();
        Fields searches = searcher.call("end");
        searcher.call("stop");
        return new Pair(p99Without, with, use, searches);
    }

    private static double p99Millis(Fields window) {
        return window.longNumber("p99") / 1e6;
    }

    /** The command that starts the searches. */
    static Fields flood(String topic) {
        return Fields.of("start")
                .with("workload", "searches")
                .with("topic", topic)
                .with("bytes", Row.QUERY_FLOOD.bodyBytes())
                .with("connections", CONNECTIONS);
    }

    private Fields window() throws Exception {
        Thread.sleep(SETTLE.toMillis());
        generator.call("begin");
        Thread.sleep(window.toMillis());
        return generator.call("end");
    }
}
