package io.triadmq.bench.features.tool;

import io.triadmq.bench.features.Baseline;
import io.triadmq.bench.features.Feature;
import io.triadmq.bench.features.Patterns;
import io.triadmq.bench.features.Trial;
import io.triadmq.client.Message;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cluster.ClusterSpec;
import io.triadmq.ops.cluster.DirectoryTree;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.protocol.json.JsonMappers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.JsonNode;

/**
 * The rows of {@code triad backup}. Their times are the tool's CPU times, beside the same command with only the first compiler tier, which
 * {@code bin/triad} gives to short commands. A backup covers a whole broker group, so each size has a broker of its own.
 */
final class BackupRows implements AutoCloseable {
    private static final int ITEMS = 5_000;
    private static final String FIRST_TIER = "-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=4";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** A restored node needs the segment size of the original. */
    private static final String SEGMENT_SETTING = "mappedFileSizeCommitLog";

    private static final String SEGMENT_BYTES = Integer.toString(64 << 20);

    /** Linux reports CPU times in these units, whatever the kernel's own tick. */
    private static final Duration TICK = Duration.ofMillis(10);

    /** A broker that holds one message per item, and its backup. */
    private record Source(LocalCluster broker, Path backup) {
        String group() {
            return broker.groups().getFirst();
        }
    }

    private interface Step {
        void run(Trial trial, Tool tool, Source source) throws Exception;
    }

    private final Map<Integer, Source> sources = new ConcurrentHashMap<>();

    List<Feature> all() {
        return List.of(
                row("triad/backup-create-cpu", BackupRows::create),
                row("triad/backup-verify-cpu", BackupRows::verify),
                row("triad/backup-restore-cpu", BackupRows::restore));
    }

    private Feature row(String name, Step step) {
        return new Feature(
                name,
                ITEMS,
                trial -> step.run(trial, new Tool(trial), source(trial)),
                new Baseline.Floor(
                        "first compiler tier alone",
                        trial -> step.run(trial, new Tool(trial).withJvmOptions(FIRST_TIER), source(trial))));
    }

    private Source source(Trial trial) throws Exception {
        Source source = sources.get(trial.items());
        if (source == null) {
            LocalCluster broker = LocalCluster.start(ClusterSpec.in(trial.newDirectory())
                    .nodesPerGroup(1)
                    .nameServers(1)
                    .brokerProperty(SEGMENT_SETTING, SEGMENT_BYTES)
                    .build());
            source = new Source(broker, trial.newDirectory());
            try {
                fill(trial, broker);
                new Tool(trial)
                        .at(broker.nameServerAddresses())
                        .run("backup", "create", source.group(), "--to", source.backup(), "--rate", 0);
            } catch (Exception e) {
                broker.close();
                throw e;
            }
            sources.put(trial.items(), source);
        }
        return source;
    }

    private static void fill(Trial trial, LocalCluster broker) throws Exception {
        broker.awaitReady(TIMEOUT);
        try (Admin admin = new Admin(broker.nameServerAddresses(), TIMEOUT);
                Producer producer = Producer.builder("backup")
                        .nameServers(broker.nameServerAddresses())
                        .build()) {
            admin.putTopic(TopicSpec.of("Orders", Trial.QUEUES));
            Patterns.inLoop(
                    trial.items(),
                    _ -> producer.sendAsync(new Message("Orders", trial.body())).thenRun(() -> {}));
        }
    }

    private static void create(Trial trial, Tool tool, Source source) throws Exception {
        tool.at(source.broker().nameServerAddresses());
        JsonNode result = timeCpu(
                trial, tool, "backup", "create", source.group(), "--to", scratch(trial), "--rate", 0, "-o", "json");
        expectAllBodies(trial, result.path("fetchedBytes").asLong());
    }

    private static void verify(Trial trial, Tool tool, Source source) throws Exception {
        JsonNode result = timeCpu(trial, tool, "backup", "verify", source.backup(), "-o", "json");
        expectAllBodies(trial, result.path(0).path("bytes").asLong());
    }

    /** The restored node never starts. Its other name keeps it apart from the original. */
    private static void restore(Trial trial, Tool tool, Source source) throws Exception {
        Path settings = Files.write(
                tool.file("broker.conf"),
                List.of(
                        "brokerName=restored",
                        "brokerIP1=127.0.0.1",
                        SEGMENT_SETTING + "=" + SEGMENT_BYTES,
                        "namesrvAddr=" + source.broker().nameServerAddresses(),
                        "storePathRootDir=" + scratch(trial)));
        JsonNode result =
                timeCpu(trial, tool, "backup", "restore", source.backup(), "-c", settings, "--rename", "-o", "json");
        expectAllBodies(trial, result.path("bytes").asLong());
    }

    private static Path scratch(Trial trial) throws IOException {
        Path directory = trial.newDirectory();
        trial.closeAtEnd(() -> DirectoryTree.delete(directory));
        return directory;
    }

    private static void expectAllBodies(Trial trial, long bytes) {
        trial.expect(
                "bodies' worth of bytes, at least",
                trial.items(),
                Math.min(trial.items(), bytes / trial.body().length));
    }

    private static JsonNode timeCpu(Trial trial, Tool tool, Object... words) throws Exception {
        Duration before = cpuOfEndedChildren();
        tool.run(words);
        trial.report(cpuOfEndedChildren().minus(before));
        return JsonMappers.plain().readTree(tool.output());
    }

    /** Adds cutime and cstime, which are fields 16 and 17 of proc_pid_stat(5). Field 3 follows the command's name. */
    private static Duration cpuOfEndedChildren() throws IOException {
        String stat = Files.readString(Path.of("/proc/self/stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return TICK.multipliedBy(Long.parseLong(fields[16 - 3]) + Long.parseLong(fields[17 - 3]));
    }

    @Override
    public void close() {
        sources.values().forEach(source -> source.broker().close());
    }
}
