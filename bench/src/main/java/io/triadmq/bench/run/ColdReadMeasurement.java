package io.triadmq.bench.run;

import io.triadmq.bench.cluster.TriadCluster;
import io.triadmq.bench.measure.CpuWindow;
import io.triadmq.bench.measure.Footprint;
import io.triadmq.bench.measure.StoreFiles;
import io.triadmq.bench.report.Result;
import io.triadmq.ops.load.Fields;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Times the sends of a steady load alone and beside a consumer that reads a backlog from disk, in turn. */
final class ColdReadMeasurement {
    /** After the eviction, which also takes the hot pages of the store. */
    private static final Duration SETTLE = Duration.ofSeconds(1);

    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final long POLL_MILLIS = 250;

    /** The p99 of a few seconds moves by a third by itself. The pair with the middle ratio is the result. */
    private static final int PAIRS = 7;

    /** A window without the reader, and one with it right after. */
    private record Pair(double p99Alone, Fields beside, CpuWindow.Use cpu, double readPerSecond, long deviceBytes) {
        double ratio() {
            return p99Millis(beside) / p99Alone;
        }
    }

    private final TriadCluster cluster;
    private final Session session;
    private final GeneratorProcess sender;
    private final LoadClient client;
    private final Duration window;
    private int groups;

    ColdReadMeasurement(
            TriadCluster cluster, Session session, GeneratorProcess sender, LoadClient client, Duration window) {
        this.cluster = cluster;
        this.session = session;
        this.sender = sender;
        this.client = client;
        this.window = window.dividedBy(4);
    }

    /** @param messages that {@code backlog} holds */
    void run(String backlog, long messages, Result result) throws Exception {
        String topic = backlog + "-live";
        sender.call(Fields.of("create").with("topic", topic).with("queues", Session.queues()));
        List<Pair> pairs = new ArrayList<>();
        try (GeneratorProcess reader = GeneratorProcess.inIdleSession(
                client, cluster.nameServers(), cluster.directory().resolve("generator-reader"))) {
            // Warm with the reader, so that neither window has more to compile than the other.
            startReading(reader, backlog);
            session.startLoad(Row.DEEP_BACKLOG, topic, sender, result);
            reader.call("stop");
            for (int i = 0; i < PAIRS; i++) {
                pairs.add(pair(reader, backlog, messages));
            }
        }
        sender.call("stop");
        report(pairs, result);
    }

    private Pair pair(GeneratorProcess reader, String backlog, long messages) throws Exception {
        StoreFiles.evict(cluster.storeDirectories());
        Thread.sleep(SETTLE.toMillis());
        sender.call("begin");
        Thread.sleep(window.toMillis());
        double p99Alone = p99Millis(sender.call("end"));

        startReading(reader, backlog);
        long deviceBefore = deviceReadBytes();
        CpuWindow cpu = session.openWindow();
        reader.call("begin");
        sender.call("begin");
        long deadline = System.nanoTime() + window.toNanos();
        do { // a small backlog ends the window early
            Thread.sleep(POLL_MILLIS);
        } while (System.nanoTime() - deadline < 0 && reader.call("progress").longNumber("messages") < messages);
        Fields beside = sender.call("end");
        Fields read = reader.call("end");
        Pair pair = new Pair(
                p99Alone,
                beside,
                cpu.close(),
                read.longNumber("messages") * 1e9 / read.longNumber("nanos"),
                deviceReadBytes() - deviceBefore);
        reader.call("stop");
        return pair;
    }

    /** Each reader is a new consumer group, which starts at the oldest message. */
    private void startReading(GeneratorProcess reader, String backlog) throws Exception {
        groups++;
        reader.call(Row.CONSUME_1K.workload(backlog).with("group", backlog + "-reader-" + groups));
        reader.awaitMessages(1, START_TIMEOUT, "the start of the backlog's reader");
    }

    private long deviceReadBytes() throws IOException {
        long bytes = 0;
        for (long pid : cluster.brokerPids()) {
            bytes += Footprint.deviceReadBytes(pid);
        }
        return bytes;
    }

    private static void report(List<Pair> pairs, Result result) {
        pairs.sort(Comparator.comparingDouble(Pair::ratio));
        Pair middle = pairs.get(PAIRS / 2);
        Pair shown = pairs.stream() // errors are never hidden
                .filter(pair -> pair.beside.longNumber("errors") > 0)
                .findFirst()
                .orElse(middle);
        result.cpu(shown.cpu, shown.beside.longNumber("messages"));
        result.load(shown.beside);
        result.detail(
                "send p99 %.2f ms alone and %.2f ms beside a cold reader: %.2f times (pairs: %s)",
                result.put("p99MillisAlone", shown.p99Alone),
                p99Millis(shown.beside),
                result.put("p99BesideReaderToAlone", shown.ratio()),
                String.join(
                        " ",
                        pairs.stream()
                                .map(pair -> String.format(Locale.ROOT, "%.2f", pair.ratio()))
                                .toList()));
        result.detail(
                "the reader got %,.0f msg/s, and the brokers read %,.0f MB/s from the device",
                result.put("readerMessagesPerSecond", shown.readPerSecond),
                result.put("deviceReadMegabytesPerSecond", shown.deviceBytes * 1e3 / shown.beside.longNumber("nanos")));
    }

    private static double p99Millis(Fields window) {
        return window.longNumber("p99") / 1e6;
    }
}
