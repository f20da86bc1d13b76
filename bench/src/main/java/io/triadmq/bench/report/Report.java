package io.triadmq.bench.report;

import io.triadmq.bench.measure.Floor;
import io.triadmq.protocol.json.JsonMappers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** All results of a run, and the ratios between them. Not thread-safe. */
public final class Report {
    /** System whose results stand above the line of each ratio. */
    public static final String OURS = "triadmq";

    /** The same with TLS and authentication. */
    public static final String OURS_SECURE = "triadmq-secure";

    /** Two nodes at each of two sites. The run's link lies only between the sites. */
    public static final String OURS_TWO_SITES = "two-sites";

    /** Three nodes without the run's link. */
    public static final String OURS_ONE_SITE = "one-site";

    /** Kafka with TLS and authentication. */
    public static final String KAFKA_SECURE = "kafka-secure";

    /** The rows of TriadMQ that are compared with other rows of TriadMQ. */
    private static final Map<String, List<String>> OWN_RIVALS = Map.of(
            "ordered-async-1k", List.of("ordered-sync-1k"),
            "relay-1k", List.of("outbox-1k", "jdbc-1k"),
            "relay-paced", List.of("jdbc-paced"),
            "hot-row-relay", List.of("hot-row-outbox"),
            "hot-row-spring", List.of("hot-row-outbox"),
            "hot-row-jdbc", List.of("hot-row-outbox", "hot-row-plain"));

    private final Map<String, Object> conditions;
    private final List<Result> results = new ArrayList<>();
    private final List<Floor.Cost> floor = new ArrayList<>();

    /**
     * One comparison.
     *
     * @param peer another system, or the row of ours that this one is compared with
     * @param compared which figure, and which way round
     * @param ratio above 1 when ours is better
     * @param serverCpu server CPU per message, ours : peer; null when not measured
     */
    public record Ratio(
            String row,
            String flush,
            String client,
            String peer,
            String compared,
            double ratio,
            @Nullable Double serverCpu) {}

    /** @param conditions machine, versions, commit and settings of the run */
    public Report(Map<String, Object> conditions) {
        this.conditions = new LinkedHashMap<>(conditions);
    }

    public static boolean isOurs(String system) {
        return List.of(OURS, OURS_SECURE, OURS_TWO_SITES, OURS_ONE_SITE).contains(system);
    }

    /** Kafka does not fsync, and is compared with both flush modes. */
    public static boolean isKafka(String system) {
        return system.equals("kafka") || system.equals(KAFKA_SECURE);
    }

    public static boolean isSecure(String system) {
        return system.endsWith("-secure");
    }

    public void add(List<Result> more) {
        results.addAll(more);
    }

    public void addFloor(Floor.Cost cost) {
        floor.add(cost);
    }

    List<Floor.Cost> floor() {
        return List.copyOf(floor);
    }

    public List<Targets.Target> targets() {
        return Targets.of(results);
    }

    public List<Result> results() {
        return List.copyOf(results);
    }

    public Map<String, Object> conditions() {
        return conditions;
    }

    /**
     * Each of our results against each peer's result of the same row, flush mode and security, and against its
     * {@link #OWN_RIVALS}.
     */
    public List<Ratio> ratios() {
        List<Ratio> ratios = new ArrayList<>();
        for (Result ours : results) {
            if (isOurs(ours.system())) {
                results.stream()
                        .filter(peer -> peer.isSyncFlush() == ours.isSyncFlush() || isKafka(peer.system()))
                        .filter(peer -> isSecure(peer.system()) == isSecure(ours.system()))
                        .filter(peer -> isOurs(peer.system())
                                ? isComparedWith(ours, peer)
                                : peer.row().equals(ours.row()))
                        .map(peer -> ratio(ours, peer))
                        .filter(Objects::nonNull)
                        .forEach(ratios::add);
            }
        }
        return ratios;
    }

    private static boolean isComparedWith(Result ours, Result other) {
        return OWN_RIVALS.getOrDefault(ours.row(), List.of()).contains(other.row())
                && ours.client().equals(other.client());
    }

    private static @Nullable Ratio ratio(Result ours, Result peer) {
        double ratio = ours.compared().ratio(ours, peer);
        if (!Double.isFinite(ratio)) {
            return null;
        }
        double cpu = Compared.quotient(ours, peer, "serverCpuSecondsPerMillion");
        return new Ratio(
                ours.row(),
                ours.isSyncFlush() ? "SYNC_FLUSH" : "ASYNC_FLUSH",
                ours.client(),
                isOurs(peer.system()) ? peer.row() : peer.system(),
                ours.compared().words(),
                ratio,
                Double.isNaN(cpu) ? null : cpu);
    }

    /** Replaces a regular file in one step, so that a run that is killed leaves the previous results in it. */
    public void writeJson(Path file) throws IOException {
        byte[] json = JsonMappers.plain().writerWithDefaultPrettyPrinter().writeValueAsBytes(toMap());
        if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            Path next = Files.write(file.resolveSibling(file.getFileName() + ".tmp"), json);
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } else {
            Files.write(file, json);
        }
    }

    Map<String, Object> toMap() {
        Map<String, Object> root = new LinkedHashMap<>();
        root.put("conditions", conditions);
        root.put("results", results.stream().map(Result::toMap).toList());
        root.put("ratios", ratios());
        root.put("floor", floor);
        root.put("targets", targets());
        return root;
    }
}
