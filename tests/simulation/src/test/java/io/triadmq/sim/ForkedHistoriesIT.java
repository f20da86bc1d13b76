package io.triadmq.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.produce.Producer;
import io.triadmq.sim.ForkedLog.Side;
import io.triadmq.sim.ForkedLog.Start;
import io.triadmq.sim.kernel.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Draws two histories of one broker group, of which one survives. Consumers of every kind read at both, and must then get every
 * message of the survivor. {@code -Dforks.first} and {@code -Dforks.seeds} choose the seeds.
 *
 * <p>Each side is the original, a takeover with or without a proof, a recovery or a restore. It acknowledges messages,
 * and may lose its tail or reset a consumer group. Consumers crash, and stop between a commit and their first pull. The
 * system tier runs 10 seeds, one of each pair.
 *
 * <p>TriadMQ's consumers, the broker, its store, backups and restores are real. {@code WireReader} models the requests
 * of RocketMQ's consumers, and the shared consumer stands for the gRPC SDKs. A takeover is a copy of the store with new
 * terms, and the sides take turns at one address. The test leaves out the consumers that the broker cannot protect.
 */
@Tag("system")
final class ForkedHistoriesIT {
    private static final String TOPIC = "Orders";
    private static final Duration VISIT = Duration.ofSeconds(8);
    private static final Duration CATCH_UP = Duration.ofMinutes(3);

    /** Longer than the margin before a common fork, so that a return to that fork does not cover all messages. */
    private static final Duration BEFORE_FORK = Duration.ofSeconds(70);

    /** How the two histories begin. */
    private record Split(Start survivor, Start abandoned) {
        /** The operator must then choose the survivor, with another takeover. */
        boolean abandonsATakeover() {
            return abandoned == Start.PROVEN_TAKEOVER || abandoned == Start.LOSSY_TAKEOVER;
        }

        /** Otherwise nothing in the surviving log shows that there was another history. */
        boolean survivorLearnsOfIt() {
            return survivor != Start.ORIGINAL || abandonsATakeover();
        }
    }

    private static final List<Split> SPLITS = List.of(
            new Split(Start.LOSSY_TAKEOVER, Start.ORIGINAL),
            new Split(Start.PROVEN_TAKEOVER, Start.PROVEN_TAKEOVER),
            new Split(Start.RECOVERY, Start.ORIGINAL),
            new Split(Start.ORIGINAL, Start.LOSSY_TAKEOVER),
            new Split(Start.LOSSY_TAKEOVER, Start.ORIGINAL),
            new Split(Start.RESTORE, Start.ORIGINAL),
            new Split(Start.PROVEN_TAKEOVER, Start.LOSSY_TAKEOVER),
            new Split(Start.ORIGINAL, Start.RECOVERY),
            new Split(Start.LOSSY_TAKEOVER, Start.PROVEN_TAKEOVER),
            new Split(Start.ORIGINAL, Start.RESTORE));

    private final List<String> steps = new ArrayList<>();
    private final Map<String, Set<String>> handledByGroup = new TreeMap<>();
    private final List<ForkConsumer> consumers = new ArrayList<>();
    private final Map<WireReader.Kind, WireReader> readers = new EnumMap<>(WireReader.Kind.class);

    /** The readers that have been at the survivor since the split. */
    private final Set<WireReader.Kind> resumed = new HashSet<>();

    private Cluster cluster;
    private Random random;
    private Split split;
    private int sent;

    static LongStream seeds() {
        long first = Long.getLong("forks.first", 1);
        return LongStream.range(first, first + Long.getLong("forks.seeds", SPLITS.size()));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void everyConsumer_getsEveryMessageOfTheSurvivingLog(long seed) {
        split = SPLITS.get((int) (seed % SPLITS.size()));
        Simulation.run(seed, sim -> {
            sim.setTimerSlack(Duration.ofMillis(500));
            random = sim.random("forks");
            cluster = new Cluster(sim, new History.Setup(List.of(1), 1, false));
            ForkedLog log = new ForkedLog(cluster);
            Side common = writeCommonHistory(log);
            runBothSides(common);
            assertEquals(Map.of(), awaitMissing(), () -> "seed " + seed + ": messages were skipped after " + steps);
        });
    }

    private Side writeCommonHistory(ForkedLog log) throws IOException {
        Side common = log.found();
        triad("triad topic create " + TOPIC + " --queues 1");
        addConsumers();
        work(/* atSurvivor= */ false);
        cluster.sim.sleep(BEFORE_FORK);
        if (split.survivor() == Start.RESTORE || split.abandoned() == Start.RESTORE) {
            log.backUp();
        }
        common.stop();
        if (random.nextInt(4) == 0) {
            steps.add("a loss that both share");
            common = common.fork(0, Start.RECOVERY);
        }
        visit("before the split", common, /* atSurvivor= */ false);
        return common;
    }

    /** Leaves the survivor running. */
    private void runBothSides(Side common) throws IOException {
        int survivorCopy = drawCopy(common, split.survivor());
        int abandonedCopy = drawCopy(common, split.abandoned());
        int sharedCopy = Math.min(survivorCopy, abandonedCopy);
        Instant sharedUntil = common.copies().get(sharedCopy).time();
        steps.add(split + " from the copies " + survivorCopy + " and " + abandonedCopy);
        Side survivor = common.fork(survivorCopy, split.survivor());
        Side abandoned = common.fork(abandonedCopy, split.abandoned());
        if (!split.survivorLearnsOfIt()) {
            exempt(WireReader.Kind.STOCK_PUSH, WireReader.Kind.STOCK_BROADCAST, WireReader.Kind.STOCK_PULL);
        }

        for (int round = random.nextInt(2); round >= 0; round--) {
            if (random.nextInt(4) > 0) {
                mayLoseTail("survivor", survivor, 5);
                visit("survivor", survivor, /* atSurvivor= */ true);
            }
            if (mayLoseTail("abandoned", abandoned, 2) < sharedCopy) {
                // The histories now part before the point that the survivor has recorded.
                exempt(WireReader.Kind.STOCK_BROADCAST, WireReader.Kind.STOCK_PULL);
            }
            visit("abandoned", abandoned, /* atSurvivor= */ false);
        }
        if (split.abandonsATakeover()) {
            if (random.nextBoolean()) {
                visit("survivor", survivor, /* atSurvivor= */ true);
            }
            steps.add("the survivor gives the other side up");
            survivor.giveUpOtherSide(sharedUntil);
        }
        survivor.start();
        send(40 + random.nextInt(40));
    }

    /** A proof needs the whole log, and a restore begins at the backup. */
    private int drawCopy(Side common, Start start) {
        int last = common.copies().size() - 1;
        return switch (start) {
            case ORIGINAL, PROVEN_TAKEOVER -> last;
            case LOSSY_TAKEOVER, RECOVERY -> random.nextBoolean() ? last : 0;
            case RESTORE -> 0;
        };
    }

    /** Cuts the power in one of {@code odds} cases. Returns the index of the newest copy that the side keeps. */
    private int mayLoseTail(String name, Side side, int odds) throws IOException {
        if (random.nextInt(odds) > 0) {
            return Integer.MAX_VALUE;
        }
        int kept = side.loseTail(random.nextInt(2));
        steps.add(name + " loses its tail after copy " + kept);
        return kept;
    }

    private void visit(String name, Side side, boolean atSurvivor) throws IOException {
        steps.add("at " + name);
        side.start();
        work(atSurvivor);
        side.stop();
        consumers.forEach(ForkConsumer::cutOff);
    }

    /** Acknowledges messages, and lets some consumers read them. */
    private void work(boolean atSurvivor) {
        send(5 + random.nextInt(30));
        if (!atSurvivor && random.nextInt(4) == 0) {
            String group = List.copyOf(handledByGroup.keySet()).get(random.nextInt(handledByGroup.size()));
            steps.add("reset of " + group);
            // The command refuses a consumer group that this history does not know.
            cluster.triad("triad group reset " + group + " --topic " + TOPIC + " --to begin");
        }
        for (ForkConsumer consumer : consumers) {
            if (random.nextInt(8) == 0) {
                steps.add(consumer.group + " crashes");
                consumer.crash();
            }
            if (random.nextInt(atSurvivor ? 3 : 6) < (atSurvivor ? 1 : 5)) {
                steps.add(consumer.group + " reads");
                consumer.connect();
            }
        }
        readers.forEach((kind, reader) -> {
            if (random.nextInt(atSurvivor ? 3 : 6) < (atSurvivor ? 1 : 5) && mayRead(kind, atSurvivor)) {
                read(kind, reader);
            }
        });
        cluster.sim.sleep(VISIT);
    }

    /**
     * RocketMQ's consumers send only an offset. One that has resumed at the survivor is safe from a later visit to the other side only
     * if it is a clustering push consumer and the fork is a takeover, or if the survivor records another loss afterwards.
     */
    private boolean mayRead(WireReader.Kind kind, boolean atSurvivor) {
        if (atSurvivor) {
            resumed.add(kind);
            return true;
        }
        return kind == WireReader.Kind.NUMBERED
                || !resumed.contains(kind)
                || split.abandonsATakeover()
                || (kind == WireReader.Kind.STOCK_PUSH && split.survivor() == Start.LOSSY_TAKEOVER);
    }

    private void read(WireReader.Kind kind, WireReader reader) {
        steps.add(groupOf(kind) + " reads");
        reader.connect();
        reader.commit();
        if (random.nextBoolean()) {
            steps.add(groupOf(kind) + " restarts between its commit and its first pull");
            cluster.sim.sleep(Duration.ofSeconds(1));
            reader.restart();
        }
        reader.readAll();
        reader.commit();
    }

    /** Returns the surviving messages that each consumer group still lacks. */
    private Map<String, List<String>> awaitMissing() {
        List<String> surviving = new ArrayList<>();
        WireReader auditor = new WireReader(cluster, WireReader.Kind.NUMBERED, "auditor", TOPIC, surviving::add);
        auditor.connect();
        auditor.readAll();
        assertTrue(surviving.contains("m" + sent), "the auditor has not read the whole log");

        consumers.forEach(ForkConsumer::connect);
        readers.forEach(this::read);
        cluster.sim.await(CATCH_UP, () -> missing(surviving).isEmpty());
        return missing(surviving);
    }

    private Map<String, List<String>> missing(List<String> surviving) {
        Map<String, List<String>> missing = new TreeMap<>();
        handledByGroup.forEach((group, handled) -> {
            if (!handled.containsAll(surviving)) {
                missing.put(
                        group,
                        surviving.stream()
                                .filter(body -> !handled.contains(body))
                                .toList());
            }
        });
        return missing;
    }

    private void addConsumers() {
        // During a split that neither side has recorded, a commit can pass a message whose retry only the other side
        // has.
        boolean failsSometimes = !split.abandonsATakeover();
        for (ForkConsumer.Kind kind : ForkConsumer.Kind.values()) {
            consumers.add(
                    new ForkConsumer(cluster, kind, TOPIC, failsSometimes, handledBy(ForkConsumer.groupOf(kind))::add));
        }
        for (WireReader.Kind kind : WireReader.Kind.values()) {
            readers.put(kind, new WireReader(cluster, kind, groupOf(kind), TOPIC, handledBy(groupOf(kind))::add));
        }
    }

    private Set<String> handledBy(String group) {
        return handledByGroup.computeIfAbsent(group, name -> new HashSet<>());
    }

    /** The manual lists these cases, in which the operator must reset the consumer group. */
    private void exempt(WireReader.Kind... kinds) {
        for (WireReader.Kind kind : kinds) {
            readers.remove(kind);
            handledByGroup.remove(groupOf(kind));
        }
    }

    private static String groupOf(WireReader.Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private void send(int count) {
        steps.add("m" + (sent + 1) + " to m" + (sent + count));
        var process = cluster.sim.newProcess("producer", Cluster.PRODUCER_HOST);
        process.run(() -> {
            Producer producer = Producer.builder("producers")
                    .nameServers(cluster.addresses())
                    .build();
            for (int i = 0; i < count; i++) {
                producer.send(new Message(TOPIC, ("m" + ++sent).getBytes(UTF_8)));
            }
        });
        process.crash();
    }

    private void triad(String command) {
        Cluster.Result result = cluster.triad(command);
        assertTrue(result.ok(), result.output());
    }
}
