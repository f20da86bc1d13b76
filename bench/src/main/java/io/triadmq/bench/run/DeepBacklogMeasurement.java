package io.triadmq.bench.run;

import io.triadmq.bench.cluster.TriadCluster;
import io.triadmq.bench.measure.Footprint;
import io.triadmq.bench.measure.Proc;
import io.triadmq.bench.measure.StoreFiles;
import io.triadmq.bench.report.Result;
import io.triadmq.bench.wire.NumberedMessages;
import io.triadmq.bench.wire.Requests;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.ops.load.Fields;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.transport.RpcClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;

/** Piles up a backlog of keyed messages, and measures sends, memory, look-ups by key and a restart at that size. */
final class DeepBacklogMeasurement {
    private static final int FIFTHS = 5;
    /** The fill fails when nothing is acknowledged for so long. */
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration RESTART_TIMEOUT = Duration.ofMinutes(5);
    private static final long FILL_POLL_MILLIS = 200;
    private static final long PAUSE_MILLIS = 20;
    /** Keys per place in the backlog; the result is the median. */
    private static final int LOOK_UPS = 5;

    private static final double MIB = 1 << 20;

    private final TriadCluster cluster;
    private final String topic;
    private final long messages;
    private final Result result;

    /** @param topic exists, with the queues of the row */
    DeepBacklogMeasurement(TriadCluster cluster, String topic, long messages, Result result) {
        this.cluster = cluster;
        this.topic = topic;
        this.messages = messages;
        this.result = result;
    }

    void run(ColdReadMeasurement coldRead) throws Exception {
        BacklogRoom.require(cluster.directory(), messages, cluster.replicas());
        fill();
        coldRead.run(topic, messages, result);
        lookUp();
        restart();
    }

    /** The load never pauses, because compactions and write-back would catch up meanwhile. */
    void fill() throws Exception {
        long logBefore = cluster.commitLogBytes();
        List<Double> anonymous = new ArrayList<>();
        List<Double> heap = new ArrayList<>();
        Fields report;
        try (GeneratorProcess filler = GeneratorProcess.ofThisBuild(cluster, "fill")) {
            filler.call(Row.DEEP_BACKLOG
                    .start("keyed", topic)
                    .with("leader", cluster.brokerAddresses().get(0))
                    .with("limit", messages));
            for (int fifth = 1; fifth <= FIFTHS; fifth++) {
                awaitAcknowledged(filler, messages * fifth / FIFTHS);
                long leader = cluster.leaderPid();
                anonymous.add(Proc.anonymousBytes(List.of(leader)) / MIB);
                heap.add(Footprint.liveHeapBytes(leader) / MIB);
            }
            report = filler.call("end");
            filler.call("stop");
        }
        reportRates(report);
        result.detail(
                "memory of the leader after each fifth: anonymous %s MiB, live heap %s MiB",
                join(result.put("anonymousMebibytesByFifth", anonymous)),
                join(result.put("liveHeapMebibytesByFifth", heap)));
        Path index = cluster.storeDirectories().get(0).resolve("state");
        result.detail(
                "disk per message and node: log %.0f B, index %.0f B",
                result.put("logBytesPerMessage", (cluster.commitLogBytes() - logBefore) / (double) messages),
                result.put("indexBytesPerMessage", StoreFiles.bytes(index) / (double) messages));
    }

    static void awaitAcknowledged(GeneratorProcess filler, long wanted) throws Exception {
        long seen = 0;
        long progressNanos = System.nanoTime();
        while (seen < wanted) {
            Thread.sleep(FILL_POLL_MILLIS);
            long now = filler.call("progress").longNumber("messages");
            if (now > seen) {
                seen = now;
                progressNanos = System.nanoTime();
            } else if (System.nanoTime() - progressNanos > STALL_TIMEOUT.toNanos()) {
                throw new IllegalStateException("the backlog stalls at " + seen + " messages: "
                        + filler.call("end").text("firstError"));
            }
        }
    }

    private void reportRates(Fields report) {
        List<Double> rates = new ArrayList<>();
        long before = 0;
        for (int fifth = 1; fifth <= FIFTHS; fifth++) {
            long end = report.longNumber("endNanos" + fifth);
            rates.add(messages * 1e9 / FIFTHS / Math.max(1, end - before));
            before = end;
        }
        result.detail(
                "%,d messages, by fifth %s msg/s: last : second %.2f; slowest batch %.0f ms, %d retried",
                result.put("backlogMessages", messages),
                join(result.put("messagesPerSecondByFifth", rates)),
                result.put("lastFifthToSecond", rates.get(FIFTHS - 1) / rates.get(1)),
                result.put("slowestBatchMillis", report.longNumber("max") / 1e6),
                result.put("batchesRetried", report.longNumber("errors")));
    }

    private static String join(List<Double> values) {
        return values.stream()
                .map(value -> String.format(Locale.ROOT, "%,.0f", value))
                .collect(Collectors.joining(" / "));
    }

    /** The first look-up finds nothing in the page cache; the others find what it has read. */
    void lookUp() throws Exception {
        try (RpcClient rpc = RpcClients.create()) {
            String leader = cluster.brokerAddresses().get(0);
            StoreFiles.evict(cluster.storeDirectories());
            result.detail(
                    "look-up by key: cold %.0f ms; then old %.1f, middle %.1f, new %.1f, absent %.1f ms",
                    result.put("lookUpMillisCold", lookUpMillis(rpc, leader, messages / 4)),
                    result.put("lookUpMillisOld", medianMillis(rpc, leader, 0)),
                    result.put("lookUpMillisMiddle", medianMillis(rpc, leader, messages / 2)),
                    result.put("lookUpMillisNew", medianMillis(rpc, leader, messages - LOOK_UPS)),
                    result.put("lookUpMillisAbsent", medianMillis(rpc, leader, messages)));
        }
    }

    private double medianMillis(RpcClient rpc, String broker, long first) throws Exception {
        List<Double> millis = new ArrayList<>();
        for (int i = 0; i < LOOK_UPS; i++) {
            millis.add(lookUpMillis(rpc, broker, first + i));
        }
        millis.sort(null);
        return millis.get(LOOK_UPS / 2);
    }

    private double lookUpMillis(RpcClient rpc, String broker, long number) throws Exception {
        Thread.sleep(PAUSE_MILLIS); // a broker rests 10 ms after each search
        long start = System.nanoTime();
        Command response = Requests.call(rpc, broker, NumberedMessages.search(topic, number));
        double millis = (System.nanoTime() - start) / 1e6;
        NumberedMessages.verify(response, number, number < messages);
        return millis;
    }

    /** Kills all brokers and starts them with their stores evicted. Afterwards both ends of the backlog must be there. */
    void restart() throws Exception {
        List<String> brokers = cluster.brokerAddresses();
        cluster.killBrokers();
        StoreFiles.evict(cluster.storeDirectories());
        try (RpcClient rpc = RpcClients.create()) {
            long start = System.nanoTime();
            cluster.startBrokers();
            String serving = awaitSend(rpc, brokers, start + RESTART_TIMEOUT.toNanos());
            result.detail(
                    "restart after kill -9, cold: first acknowledged send after %.1f s",
                    result.put("restartSeconds", (System.nanoTime() - start) / 1e9));
            lookUpMillis(rpc, serving, 0);
            lookUpMillis(rpc, serving, messages - 1);
        }
    }

    /** Returns the broker that acknowledged a send. */
    private String awaitSend(RpcClient rpc, List<String> brokers, long deadlineNanos) throws InterruptedException {
        String problem = "";
        for (int attempt = 0; System.nanoTime() - deadlineNanos < 0; attempt++) {
            String broker = brokers.get(attempt % brokers.size());
            try {
                Command response =
                        Requests.call(rpc, broker, Requests.send(topic, 0, new byte[Row.DEEP_BACKLOG.bodyBytes()]));
                if (response.code() == ResponseCode.SUCCESS) {
                    return broker;
                }
                problem = String.valueOf(response.remark());
            } catch (ExecutionException e) {
                problem = String.valueOf(e.getCause());
            }
            Thread.sleep(PAUSE_MILLIS);
        }
        throw new IllegalStateException(
                "no send is acknowledged " + RESTART_TIMEOUT.toSeconds() + " s after the restart: " + problem);
    }
}
