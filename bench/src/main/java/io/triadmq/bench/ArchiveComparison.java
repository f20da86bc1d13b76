package io.triadmq.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.bench.cluster.PortBlocks;
import io.triadmq.bench.cluster.SeaweedServer;
import io.triadmq.bench.load.JsonBodies;
import io.triadmq.bench.measure.Footprint;
import io.triadmq.bench.measure.Proc;
import io.triadmq.bench.measure.StoreFiles;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.DirectoryTree;
import io.triadmq.ops.cluster.FlushMode;
import io.triadmq.ops.cluster.JvmSpec;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.cluster.NodePlan;
import io.triadmq.protocol.command.NodeStatus;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.HdrHistogram.ConcurrentHistogram;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares a broker group with an archive to one without, on the same messages. Main class of {@code bench/archive}. */
@Command(
        name = "bench/archive",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Measures what the archive costs sends, and how small disks read a backlog and refill a node.")
public final class ArchiveComparison implements Callable<Integer> {
    /** Gets the older half of the log, which a small disk holds nothing of. */
    private static final String OLDER = "archive";

    /** Gets the rest. Reading it warms the JVMs up, and brings no block of the older half into a cache. */
    private static final String NEWER = "archive-newer";

    private static final String GROUP = "broker-a";
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String NO_METADATA = "aws.disableEc2Metadata";
    private static final int BODY_BYTES = 1_024;

    /** About what a message takes in the log. */
    private static final int RECORD_BYTES = 1_180;

    private static final int IN_FLIGHT = 2_048;
    private static final int PACED_PER_SECOND = 2_000;

    /** The round trip to a bucket in another region. */
    private static final Duration DISTANT_BUCKET = Duration.ofMillis(60);

    /** The reads from the distant bucket end after a quarter of their topic. */
    private static final int DISTANT_PART = 4;

    private static final double MIB = 1 << 20;

    /** Both clusters take turns. The first half of the rounds is the warm-up. */
    private static final int ROUNDS = 6;

    @Option(names = "--weed", required = true, paramLabel = "FILE", description = "The SeaweedFS program.")
    private Path weed = Path.of("");

    @Option(names = "--local-mib", paramLabel = "N", description = "The local limit. The log gets 10 times as large.")
    private int localMiB = 320;

    @Option(names = "--window", paramLabel = "SECONDS", description = "Each of the 3 windows of paced sends.")
    private int windowSeconds = 10;

    @Option(names = "--reads-only", description = "Measures only the cold reads, on broker groups of one node.")
    private boolean readsOnly;

    @Option(names = "--peer-libraries", hidden = true)
    private Path unusedLibraries = Path.of("");

    private final PortBlocks ports = new PortBlocks();
    private final JsonBodies bodies = new JsonBodies(BODY_BYTES);

    public static void main(String[] args) {
        System.setProperty(NO_METADATA, "true");
        System.exit(new CommandLine(new ArchiveComparison()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        if (localMiB < 4 || localMiB > 4_096 || windowSeconds < 1 || !Files.isExecutable(weed)) {
            System.err.println("--local-mib must be from 4 to 4096, --window at least 1, and --weed a program");
            return 2;
        }
        try (DataDirectory data = DataDirectory.create(Path.of(System.getProperty("java.io.tmpdir")), false);
                SeaweedServer bucket = new SeaweedServer(weed, data.path().resolve("bucket"));
                Side off = new Side(data.path().resolve("off"), "");
                Side on = new Side(data.path().resolve("on"), bucket.url())) {
            List.of(off, on, bucket).forEach(data::started);
            List<Side> sides = List.of(off, on);
            double bucketSeconds = 0;
            for (int round = 0; round < ROUNDS; round++) {
                double before = Proc.cpuSeconds(List.of(bucket.pid()));
                for (Side side : sides) {
                    side.flood(10L * (localMiB << 10) * 1_024 / RECORD_BYTES / ROUNDS, round >= ROUNDS / 2);
                }
                bucketSeconds += round >= ROUNDS / 2 ? Proc.cpuSeconds(List.of(bucket.pid())) - before : 0;
            }
            if (!readsOnly) {
                compareSends(off, on, bucketSeconds);
            }

            String localLimit = "archiveLocalBytes=" + ((long) localMiB << 20);
            off.restart("");
            on.restart(localLimit);
            on.awaitAll(status -> status.endPosition() - status.minPosition() <= (long) localMiB << 20);
            StoreFiles.evict(List.of(data.path()));
            compareReads(off, on, bucket);
            if (!readsOnly) {
                report("seconds to replace a node (at most 0.2)", off.replace(), on.replace());
            }

            on.restart("archiveUrl=" + bucket.urlAtDistance(DISTANT_BUCKET));
            Read distant = on.warmUpAndRead("distant", DISTANT_PART, bucket);
            System.out.printf(
                    Locale.ROOT,
                    "cold reads with %d ms per request (at least 20): %,.1f MB of bodies per second%n",
                    DISTANT_BUCKET.toMillis(),
                    distant.perSecond() * BODY_BYTES / 1e6);
            return 0;
        }
    }

    private static void compareSends(Side off, Side on, double bucketSeconds) throws InterruptedException {
        report("sends per second (at least 0.85)", off.measured / off.seconds, on.measured / on.seconds);
        report(
                "brokers' CPU seconds per million",
                off.cpuSeconds * 1e6 / off.measured,
                on.cpuSeconds * 1e6 / on.measured);
        System.out.printf(
                Locale.ROOT,
                "SeaweedFS took %.1f more CPU seconds per million on this machine%n",
                bucketSeconds * 1e6 / on.measured);
        for (int round = 0; round < 3; round++) {
            off.pace();
            on.pace();
        }
        report(
                "p99 in ms at 2,000 sends per second (at most 1.3)",
                off.latencies.getValueAtPercentile(99) / 1e6,
                on.latencies.getValueAtPercentile(99) / 1e6);
    }

    private static void compareReads(Side off, Side on, SeaweedServer bucket) throws Exception {
        Read local = off.warmUpAndRead("near", 1, bucket);
        Read archived = on.warmUpAndRead("near", 1, bucket);
        report("cold reads per second (at least 0.5)", local.perSecond(), archived.perSecond());
        report(
                "brokers' CPU seconds per million reads",
                local.perMillion().brokers(),
                archived.perMillion().brokers());
        report(
                "the machine's CPU seconds per million reads",
                local.perMillion().machine(),
                archived.perMillion().machine());
        System.out.printf(
                Locale.ROOT,
                "the brokers fetched %,.1f MiB of the %,.1f MiB of log files; SeaweedFS took %.1f CPU seconds per million reads%n",
                on.fetchedBytes() / MIB,
                bucket.logBytes(GROUP) / MIB,
                archived.perMillion().bucket());
        report(
                "growth of the leader's live heap in MiB (at most its cache)",
                local.heapGrowth() / MIB,
                archived.heapGrowth() / MIB);
    }

    private static void report(String what, double off, double on) {
        System.out.printf(
                Locale.ROOT, "%s: without the archive %,.1f, with it %,.1f, ratio %.2f%n", what, off, on, on / off);
    }

    /** CPU seconds of the brokers, of SeaweedFS, and of the whole machine. */
    private record Cpu(double brokers, double bucket, double machine) {
        Cpu perMillion(Cpu before, long messages) {
            double scale = 1e6 / messages;
            return new Cpu(
                    (brokers - before.brokers) * scale,
                    (bucket - before.bucket) * scale,
                    (machine - before.machine) * scale);
        }
    }

    /** @param heapGrowth includes the warm-up */
    private record Read(double perSecond, Cpu perMillion, long heapGrowth) {}

    /** One broker group, and what was measured on it. */
    private final class Side implements AutoCloseable {
        final ConcurrentHistogram latencies = new ConcurrentHistogram(3);
        long measured;
        double seconds;
        double cpuSeconds;

        private final Map<String, Long> sent = new HashMap<>();
        private final LocalCluster cluster;
        private final Producer producer;
        private final List<Integer> metricsPorts = new ArrayList<>();

        Side(Path directory, String url) throws InterruptedException {
            JvmSpec jvm =
                    JvmSpec.likeThisOne().withBrokerHeapMiB(1_024).withArguments(List.of("-D" + NO_METADATA + "=true"));
            cluster = LocalCluster.start(ClusterSpec.in(directory)
                    .nodesPerGroup(readsOnly ? 1 : 3)
                    .flush(FlushMode.ASYNC)
                    .jvm(jvm)
                    .brokerProperty("mappedFileSizeCommitLog", Long.toString((long) (localMiB / 4) << 20))
                    .brokerProperty("archiveUrl", url)
                    .build());
            cluster.awaitReady(TIMEOUT);
            try (Admin admin = new Admin(cluster.nameServerAddresses(), TIMEOUT)) {
                for (String topic : List.of(OLDER, NEWER)) {
                    admin.putTopic(TopicSpec.of(topic, 8));
                    admin.awaitRoute(topic, List.of(GROUP));
                }
            }
            producer = Producer.builder(OLDER)
                    .nameServers(cluster.nameServerAddresses())
                    .sendTimeout(TIMEOUT)
                    .build();
        }

        /** Waits for the upload of the last message, so that none falls into the other side's turn. Only the CPU time includes that. */
        void flood(long count, boolean counts) throws InterruptedException {
            List<Long> pids = pids();
            double cpuBefore = Proc.cpuSeconds(pids);
            long began = System.nanoTime();
            send(counts ? NEWER : OLDER, count, 0);
            double took = (System.nanoTime() - began) / 1e9;
            awaitArchive();
            if (counts) {
                measured += count;
                seconds += took;
                cpuSeconds += Proc.cpuSeconds(pids) - cpuBefore;
            }
        }

        private List<Long> pids() {
            return cluster.brokersOf(GROUP).stream()
                    .map(node -> cluster.pid(node.name()))
                    .toList();
        }

        void pace() throws InterruptedException {
            send(NEWER, (long) PACED_PER_SECOND * windowSeconds, 1_000_000_000 / PACED_PER_SECOND);
        }

        /** With an interval, latency counts from the time at which a send was due. */
        private void send(String topic, long count, long intervalNanos) throws InterruptedException {
            sent.merge(topic, count, Long::sum);
            Semaphore room = new Semaphore(IN_FLIGHT);
            AtomicReference<Throwable> failed = new AtomicReference<>();
            long began = System.nanoTime();
            for (long i = 0; i < count && failed.get() == null; i++) {
                long due = began + i * intervalNanos;
                while (intervalNanos > 0 && System.nanoTime() - due < 0) {
                    LockSupport.parkNanos(due - System.nanoTime());
                }
                room.acquire();
                var unused = producer.sendAsync(new Message(topic, bodies.get()))
                        .whenComplete((result, failure) -> {
                            failed.compareAndSet(null, failure);
                            if (intervalNanos > 0) {
                                latencies.recordValue(System.nanoTime() - due);
                            }
                            room.release();
                        });
            }
            room.acquire(IN_FLIGHT);
            if (failed.get() != null) {
                throw new IllegalStateException("a send has failed", failed.get());
            }
        }

        private void awaitArchive() throws InterruptedException {
            awaitAll(status -> Objects.requireNonNullElse(status.archiveLagMillis(), 0L) == 0);
        }

        void awaitAll(Predicate<NodeStatus> condition) throws InterruptedException {
            long end = System.nanoTime() + TIMEOUT.toNanos();
            for (NodePlan node : cluster.brokersOf(GROUP)) {
                while (cluster.probe().status(node.address()).filter(condition).isEmpty()) {
                    if (System.nanoTime() - end > 0) {
                        throw new IllegalStateException(node.name() + " has not caught up; see " + node.logFile());
                    }
                    Thread.sleep(100);
                }
            }
        }

        void restart(String setting) throws IOException, InterruptedException {
            cluster.stop(cluster.brokersOf(GROUP));
            metricsPorts.clear();
            for (NodePlan node : cluster.brokersOf(GROUP)) {
                int metricsPort = ports.take(1);
                metricsPorts.add(metricsPort);
                change(
                        node,
                        List.of(
                                setting,
                                "metricsExporterType=PROM",
                                "metricsPromExporterHost=127.0.0.1",
                                "metricsPromExporterPort=" + metricsPort));
                cluster.startNode(node.name());
            }
            cluster.awaitReady(TIMEOUT);
        }

        /** Replaces the lines of the same keys. */
        private static void change(NodePlan node, List<String> settings) throws IOException {
            List<String> lines = new ArrayList<>(Files.readAllLines(node.configFile()));
            for (String setting : settings) {
                lines.removeIf(line -> line.split("=", 2)[0].strip().equals(setting.split("=", 2)[0]));
                lines.add(setting);
            }
            Files.write(node.configFile(), lines);
        }

        /** What the nodes have fetched from the archive for readers since their restart. */
        double fetchedBytes() throws IOException {
            double bytes = 0;
            for (int port : metricsPorts) {
                try (InputStream page = URI.create("http://127.0.0.1:" + port + "/metrics")
                        .toURL()
                        .openStream()) {
                    bytes += new String(page.readAllBytes(), UTF_8)
                            .lines()
                            .filter(line -> line.startsWith("triad_archive_read_bytes_total"))
                            .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                            .sum();
                }
            }
            return bytes;
        }

        /** Reads 1/{@code part} of the newer topic as a warm-up, and measures the same on the older topic. */
        Read warmUpAndRead(String consumerGroup, int part, SeaweedServer bucket) throws Exception {
            long leader = cluster.pid(cluster.awaitLeader(GROUP, TIMEOUT).name());
            long heapBefore = Footprint.liveHeapBytes(leader);
            read(consumerGroup + "-warm-up", NEWER, sent.getOrDefault(NEWER, 0L) / part);
            long count = sent.getOrDefault(OLDER, 0L) / part;
            Cpu before = cpu(bucket);
            double perSecond = read(consumerGroup, OLDER, count);
            Cpu perMillion = cpu(bucket).perMillion(before, count);
            return new Read(perSecond, perMillion, Footprint.liveHeapBytes(leader) - heapBefore);
        }

        private Cpu cpu(SeaweedServer bucket) {
            return new Cpu(Proc.cpuSeconds(pids()), Proc.cpuSeconds(List.of(bucket.pid())), Proc.busySeconds());
        }

        /** Reads {@code count} messages from offset 0 of every queue, and fails unless they come in order. Returns their rate. */
        private double read(String consumerGroup, String topic, long count) throws Exception {
            Map<MessageQueue, Long> next = new ConcurrentHashMap<>();
            AtomicLong left = new AtomicLong(count);
            CompletableFuture<Long> first = new CompletableFuture<>();
            CompletableFuture<Long> last = new CompletableFuture<>();
            try (PushConsumer unused = PushConsumer.builder(consumerGroup)
                    .nameServers(cluster.nameServerAddresses())
                    .subscribe(topic, "*")
                    .startPosition(StartPosition.first())
                    .batchMessages(32)
                    .startOrderly(messages -> {
                        first.complete(System.nanoTime());
                        for (ReceivedMessage message : messages) {
                            if (next.merge(message.queue(), 1L, Long::sum) != message.queueOffset() + 1) {
                                last.completeExceptionally(new IllegalStateException("out of order: " + message));
                            }
                        }
                        if (left.addAndGet(-messages.size()) <= 0) {
                            last.complete(System.nanoTime());
                        }
                        return OrderlyListener.Result.SUCCESS;
                    })) {
                long nanos = last.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS) - first.join();
                return count * 1e9 / nanos;
            }
        }

        /** From the start of a follower with an empty store until it has applied the log. */
        double replace() throws InterruptedException {
            NodePlan leader = cluster.awaitLeader(GROUP, TIMEOUT);
            NodePlan node = cluster.brokersOf(GROUP).stream()
                    .filter(it -> !it.equals(leader))
                    .findFirst()
                    .orElseThrow();
            long applied =
                    cluster.probe().status(leader.address()).orElseThrow().appliedIndex();
            cluster.kill(node.name());
            DirectoryTree.delete(node.storeDirectory());
            long began = System.nanoTime();
            cluster.startNode(node.name());
            awaitAll(status -> status.appliedIndex() >= applied);
            return (System.nanoTime() - began) / 1e9;
        }

        @Override
        public void close() {
            producer.close();
            cluster.close();
        }
    }
}
