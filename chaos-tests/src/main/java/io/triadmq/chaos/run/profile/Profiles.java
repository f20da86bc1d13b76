package io.triadmq.chaos.run.profile;

import io.triadmq.chaos.checker.availability.Progress;
import io.triadmq.chaos.nemesis.Nemeses;
import io.triadmq.chaos.nemesis.base.Nemesis;
import io.triadmq.chaos.nemesis.operation.SparingRestart;
import io.triadmq.chaos.nemesis.process.InterruptRelay;
import io.triadmq.chaos.nemesis.site.SiteFault;
import io.triadmq.chaos.nemesis.store.Damage;
import io.triadmq.chaos.run.profile.Profile.Need;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Defines the built-in fault profiles of {@code triad chaos run}. Each call creates new nemeses (fault injectors),
 * because a nemesis remembers its targets.
 *
 * <p>The profile {@code gray} holds each of these faults of a leader or a follower for at least 12 s:
 *
 * <ul>
 *   <li>{@code throttle-NODE}: the node's links to the other members carry 10 Mbit/s. The workload {@code log} then
 *       sends one message of almost 4 MiB.
 *   <li>{@code choke-NODE}: the same with 1 Mbit/s.
 *   <li>{@code state-hang-NODE}: the apply thread blocks in its next write to the state database. The log and the
 *       heartbeats keep working.
 *   <li>{@code starve-NODE}: the process gets 1 ms of CPU time every 100 ms.
 * </ul>
 *
 * <p>After a gray failure of the leader, no queue may wait longer than 10 s ({@code short-waits}).
 *
 * <p>One run of {@code full} reaches only a part of all faults. Every run has a heap of 128 MiB for each broker, and 0,
 * 1 or 2 slaves by seed; a slave that leads must hand the leadership back after each fault. Every run also has a
 * snapshot installation, 40 messages of nearly {@code maxMessageSize} with a follower down, a second fault while a node
 * is being filled, and a power cut beside a lagging follower.
 *
 * <p>A run reads back everything that it stored, so retention must delete none of it, and a wiped node would never need
 * a snapshot. The profiles {@code full} and {@code corruption} therefore start with a segment that no workload reads,
 * which the fault {@code age-log} lets retention delete.
 */
public final class Profiles {
    /** The profile that runs in rounds on one cluster. */
    public static final String SOAK = "soak";

    /** The profile of rolling deployments and planned restarts. */
    public static final String DEPLOY = "deploy";

    /** The profile of applications that send in database transactions. */
    public static final String PIPELINE = "pipeline";

    /** The profile of site takeovers. */
    public static final String TWO_SITES = "two-sites";

    private static final List<String> SMOKE = List.of(
            "kill-leader",
            "kill-leader",
            "kill-leader",
            "pause-leader",
            "pause-follower",
            "isolate-leader",
            "isolate-follower");

    private static final List<String> PROCESSES = List.of(
            "kill-leader",
            "kill-leader",
            "kill-follower",
            "kill-majority",
            "kill-all",
            "kill-recovering-leader",
            "kill-recovering-all",
            "stop-leader",
            "stop-follower",
            "pause-leader",
            "pause-follower",
            "transfer-leader",
            "rolling-restart",
            "kill-name-server",
            "kill-name-servers",
            "kill-producer",
            "kill-consumer");

    private static final List<String> NETWORK = List.of(
            "isolate-leader",
            "cut-off-leader",
            "isolate-follower",
            "halves",
            "bridge",
            "one-way-from-leader",
            "one-way-to-leader",
            "clients-from-leader",
            "brokers-from-name-servers",
            "swizzle-links",
            "loss-5",
            "delay-30");

    private static final List<String> POWER = Stream.concat(
                    Collections.nCopies(8, "power-all").stream(), Stream.of("power-leader", "power-majority"))
            .toList();

    private static final List<String> TOGETHER = List.of(
            "pause-follower+kill-leader",
            "isolate-follower+kill-leader",
            "pause-leader+kill-follower",
            "isolate-leader+kill-follower",
            "kill-consumer+kill-leader",
            "kill-producer+isolate-leader",
            // A consumer that cannot fetch its committed offsets must not fall back to its start position.
            "clients-from-leader+restart-consumer",
            "clients-from-group+restart-consumer");

    /** One node lags while another loses the writes that it has not fsynced. Together they would be a majority. */
    private static final List<String> POWER_TOGETHER =
            List.of("pause-follower+power-leader", "isolate-follower+power-leader", "isolate-leader+power-follower");

    /** One round: 20 power cuts of one node, 12 of them while another node is paused or isolated. */
    private static final List<String> MINORITY_POWER = Stream.of(
                    Collections.nCopies(4, "power-leader"),
                    Collections.nCopies(4, "power-follower"),
                    Collections.nCopies(5, "power-with-isolated-follower"),
                    Collections.nCopies(4, "power-with-paused-follower"),
                    POWER_TOGETHER)
            .flatMap(List::stream)
            .toList();

    /** Each completes two or three changes, with its healing: 32 in one round. */
    private static final List<String> MEMBERSHIP = List.of(
            "remove-leader",
            "remove-leader+kill-follower",
            "remove-follower+kill-leader",
            "remove-dead+isolate-leader",
            "remove-two+kill-leader",
            "remove-two+isolate-leader",
            "add-two+kill-leader",
            "add-two+isolate-leader",
            "replace-leader+isolate-follower",
            "replace-leader+pause-leader",
            "replace-follower+kill-leader",
            "replace-follower+isolate-leader");

    private static final List<String> GRAY = Stream.of("throttle", "choke", "state-hang", "starve")
            .flatMap(fault -> Stream.of(fault + "-leader", fault + "-follower"))
            .toList();

    private static final List<String> PRESSURE = List.of(
            "greedy-connections",
            "greedy-readers",
            "greedy-subscriptions",
            "greedy-readers+clock-zone-follower",
            "greedy-connections+clock-zone-leader",
            "clock-zone-leader");

    /** In this order. */
    private static final List<String> GROWTH = List.of(
            "start-groups",
            "grow-to-8+kill-leader",
            "grow-to-16+kill-leader",
            "move-owner+kill-leader",
            "grow-to-24+kill-owner",
            "grow-to-32+kill-group",
            "drain-group+kill-leader",
            "regrow-to-32+kill-leader");

    /** In this order. The leader is older than the clients' routes when the restarts begin, so only its own restart waits for them. */
    private static final List<String> DEPLOYMENTS = List.of(
            "deploy-fail-unsent-tag",
            "deploy-fail-sent-tag",
            "deploy-add-tag",
            "deploy-add-topic",
            "planned-restart",
            "deploy-remove-tag",
            "deploy-remove-topic");

    private static final int BLACKOUTS = 5;

    /** A second fault while a wiped node catches up. */
    private static final List<String> WHILE_FILLING = List.of(
            "refill-follower+kill-leader",
            "refill-follower+pause-leader",
            "refill-follower+corrupt-state-follower+pause-leader");

    /** One run of {@code full} reaches only a part of all faults; it always reaches these. */
    private static final List<String> ALWAYS_IN_FULL = List.of(
            "kill-leader",
            "large-with-killed-follower",
            "power-with-isolated-follower",
            "refill-follower+corrupt-state-follower+pause-leader");

    private static final List<String> CORRUPTION = Stream.concat(
                    Stream.of("wipe-leader", "wipe-follower"),
                    Nemeses.names().stream().filter(Profiles::isDamage))
            .toList();

    private static final int SEGMENT_BYTES = 64 << 20;

    /**
     * Starts the log with more than a segment of filler, and enables retention at every hour, so that {@code age-log}
     * deletes segments at once. A wiped node then needs a snapshot.
     */
    private static final Profile.Scene DELETABLE_PREFIX = new Profile.Scene(
            List.of(),
            Map.of(
                    "mappedFileSizeCommitLog",
                    Integer.toString(SEGMENT_BYTES),
                    "deleteWhen",
                    IntStream.range(0, 24).mapToObj("%02d"::formatted).collect(Collectors.joining(";"))),
            SEGMENT_BYTES / 4 * 5);

    private static final String INSTALL = "age-log+wipe-leader";
    private static final String INTERRUPTED_INSTALL = "age-log+interrupt-install-any";

    private Profiles() {}

    private static boolean isDamage(String fault) {
        return Stream.of(Damage.values()).anyMatch(damage -> fault.startsWith(damage.word() + "-"));
    }

    public static List<Profile> all() {
        return Stream.of(
                        "smoke",
                        "standard",
                        "full",
                        "power",
                        "minority-power",
                        "blackout",
                        "corruption",
                        "mixed",
                        "membership",
                        "gray",
                        "pressure",
                        "growth",
                        "growth-calm",
                        DEPLOY,
                        PIPELINE,
                        TWO_SITES,
                        SOAK)
                .flatMap(name -> named(name).stream())
                .toList();
    }

    public static Optional<Profile> named(String name) {
        return switch (name) {
            case "smoke" -> Optional.of(smoke());
            case "standard" -> Optional.of(standard());
            case "full" -> Optional.of(full());
            case "power" -> Optional.of(power());
            case "minority-power" -> Optional.of(minorityPower());
            case "blackout" -> Optional.of(blackout());
            case "corruption" -> Optional.of(corruption());
            case "mixed" -> Optional.of(mixed());
            case "membership" -> Optional.of(membership());
            case "gray" -> Optional.of(gray());
            case "pressure" -> Optional.of(pressure());
            case "growth" -> Optional.of(growth(name, "with kills of leaders and of the catalog's owner", GROWTH, 8));
            case "growth-calm" ->
                Optional.of(growth(
                        name,
                        "without faults",
                        GROWTH.stream()
                                .map(step -> step.replaceAll("\\+.*", ""))
                                .toList(),
                        4));
            case DEPLOY -> Optional.of(deploy());
            case PIPELINE -> Optional.of(pipeline());
            case TWO_SITES -> Optional.of(twoSites());
            case SOAK -> Optional.of(soak());
            default -> Optional.empty();
        };
    }

    private static Profile smoke() {
        List<Nemesis> first = nemeses(SMOKE, List.of("kill-all", "bitflip-log"));
        return new Profile(
                "smoke",
                "one or two minutes of faults that need no root",
                Duration.ofSeconds(80),
                first,
                nemeses(SMOKE),
                Set.of(Need.RELAY),
                Duration.ofSeconds(2),
                Duration.ofSeconds(5),
                Duration.ofSeconds(2),
                first.size(),
                20_000,
                Profile.Scene.NONE);
    }

    private static Profile standard() {
        return new Profile(
                "standard",
                "eight minutes of process and network faults",
                Duration.ofMinutes(8),
                nemeses(PROCESSES, NETWORK),
                Set.of(Need.NETWORK, Need.CLIENTS),
                Duration.ofSeconds(3),
                Duration.ofSeconds(10),
                Duration.ofSeconds(4),
                15,
                200_000);
    }

    private static Profile full() {
        return new Profile(
                "full",
                "six minutes of all faults that this machine supports; --runs 10 gives an hour with ten seeds",
                Duration.ofMinutes(6),
                nemeses(List.of(INSTALL), ALWAYS_IN_FULL),
                nemeses(Nemeses.names(), TOGETHER, POWER_TOGETHER, WHILE_FILLING, List.of(INTERRUPTED_INSTALL)),
                Set.of(Need.NETWORK, Need.DISKS, Need.STATE_DISKS, Need.CLOCKS, Need.CLIENTS),
                Duration.ofSeconds(2),
                Duration.ofSeconds(12),
                Duration.ofSeconds(4),
                10,
                200_000,
                DELETABLE_PREFIX);
    }

    private static Profile power() {
        return new Profile(
                "power",
                "ten minutes of power cuts, mostly of all nodes at once",
                Duration.ofMinutes(10),
                nemeses(POWER, POWER_TOGETHER),
                Set.of(Need.NETWORK, Need.DISKS),
                Duration.ofSeconds(1),
                Duration.ofSeconds(4),
                Duration.ofSeconds(4),
                15,
                100_000);
    }

    private static Profile minorityPower() {
        return new Profile(
                "minority-power",
                "at least 20 power cuts of one node, more than half of them with another node paused or isolated",
                Duration.ofMinutes(3),
                nemeses(MINORITY_POWER),
                Set.of(Need.NETWORK, Need.DISKS),
                Duration.ofSeconds(1),
                Duration.ofSeconds(2),
                Duration.ofSeconds(2),
                MINORITY_POWER.size(),
                50_000);
    }

    private static Profile blackout() {
        return new Profile(
                "blackout",
                "at least 5 power cuts of all nodes at once",
                Duration.ofMinutes(1),
                nemeses(Collections.nCopies(BLACKOUTS, "power-all")),
                Set.of(Need.DISKS),
                Duration.ofSeconds(1),
                Duration.ofSeconds(2),
                Duration.ofSeconds(6),
                BLACKOUTS,
                5_000);
    }

    /**
     * A corrupted node recovers from the leader's log until retention has shortened that log, and from a snapshot
     * afterwards.
     */
    private static Profile corruption() {
        return new Profile(
                "corruption",
                "ten minutes of file corruption, on one node at a time",
                Duration.ofMinutes(10),
                List.of(),
                nemeses(CORRUPTION, List.of(INTERRUPTED_INSTALL)),
                Set.of(),
                Duration.ofSeconds(1),
                Duration.ofSeconds(4),
                Duration.ofSeconds(4),
                15,
                100_000,
                DELETABLE_PREFIX);
    }

    private static Profile mixed() {
        return new Profile(
                "mixed",
                "ten minutes of combined faults",
                Duration.ofMinutes(10),
                nemeses(TOGETHER, POWER_TOGETHER),
                Set.of(Need.NETWORK, Need.DISKS, Need.CLIENTS),
                Duration.ofSeconds(3),
                Duration.ofSeconds(12),
                Duration.ofSeconds(4),
                15,
                200_000);
    }

    private static Profile membership() {
        return new Profile(
                "membership",
                "at least 30 changes of the members of a broker group, with kills and partitions in the middle",
                Duration.ofMinutes(3),
                nemeses(MEMBERSHIP),
                Set.of(Need.NETWORK, Need.FIVE_NODES),
                Duration.ofSeconds(2),
                Duration.ofSeconds(4),
                Duration.ofSeconds(2),
                MEMBERSHIP.size(),
                20_000);
    }

    /** Each fault outlasts the 10 s within which sends must resume. */
    private static Profile gray() {
        return new Profile(
                "gray",
                "three minutes of gray failures of one node: slow links, a hung state disk, too little CPU",
                Duration.ofMinutes(3),
                nemeses(GRAY),
                Set.of(Need.NETWORK, Need.STATE_DISKS),
                Duration.ofSeconds(12),
                Duration.ofSeconds(15),
                Duration.ofSeconds(4),
                GRAY.size(),
                20_000);
    }

    private static Profile pressure() {
        return new Profile(
                "pressure",
                "two minutes of greedy clients and a clock that is eight hours off",
                Duration.ofMinutes(2),
                List.of(),
                nemeses(PRESSURE),
                Set.of(Need.CLOCKS),
                Duration.ofSeconds(6),
                Duration.ofSeconds(12),
                Duration.ofSeconds(4),
                PRESSURE.size(),
                20_000,
                new Profile.Scene(List.of(), Map.of("maxConnections", "200"), 0));
    }

    /** The least numbers of faults and acknowledgements apply to each round. */
    private static Profile soak() {
        return new Profile(
                SOAK,
                "an hour, or days, on production settings with changing clients, topics and nodes; finds leaks",
                Duration.ofHours(1),
                SparingRestart.all(),
                Set.of(Need.SECURITY, Need.GRPC),
                Progress.SHORTEST_JUDGED.plusSeconds(1),
                Duration.ofSeconds(12),
                Duration.ZERO,
                1,
                ProfileDefaults.WARM_UP);
    }

    private static Profile growth(String name, String faults, List<String> steps, int holdSeconds) {
        List<Nemesis> nemeses = nemeses(steps);
        Duration hold = Duration.ofSeconds(holdSeconds);
        return new Profile(
                        name,
                        "from 1 to 3 to 2 broker groups and from 4 to 32 queues, " + faults,
                        Duration.ofMinutes(2),
                        nemeses,
                        Set.of(Need.GROWTH),
                        hold,
                        hold,
                        Duration.ZERO,
                        steps.size(),
                        200_000)
                .withScript(oneAfterTheOther(nemeses, hold));
    }

    private static Profile deploy() {
        List<Nemesis> nemeses = nemeses(DEPLOYMENTS);
        return new Profile(
                        DEPLOY,
                        "failed and healthy rollouts that add and remove tags and topics, and a planned restart of every broker",
                        Duration.ofMinutes(6),
                        nemeses,
                        Set.of(Need.GRPC),
                        Duration.ZERO,
                        Duration.ZERO,
                        Duration.ZERO,
                        nemeses.size(),
                        50_000)
                .withScript(oneAfterTheOther(nemeses, Duration.ZERO))
                // A new subscription reads a young queue from its start, which would hide skipped messages.
                // With this share of memory, a few kilobytes of log make a queue old.
                .withBrokerSettings(Map.of("accessMessageInMemoryMaxRatio", "0.0000001"));
    }

    /** A pause of 15 s outlasts the relay's database session, and one of 40 s also the time that the other instances get to take over. */
    private static Profile pipeline() {
        List<TimedFault> script = List.of(
                timed(0, 1, "kill-relay-before-send", 2),
                timed(1, 1, "kill-relay-after-commit", 2),
                timed(2, 1, "pause-relay-before-commit", 40),
                timed(3, 1, "pause-relay-before-send", 15),
                timed(4, 1, "pause-relay-after-commit", 15),
                timed(5, 1, "kill-all", 120),
                timed(5, 30, "kill-producer", 2),
                // This kill hits the first round that drains the outage's backlog.
                timed(5, 121, "kill-relay-before-commit", 2),
                timed(6, 1, "kill-consumer", 2),
                timed(7, 1, "kill-leader", 5));
        List<Nemesis> nemeses = script.stream().map(TimedFault::nemesis).toList();
        int faultsOfBothModes = (int) nemeses.stream()
                .filter(fault -> !(fault instanceof InterruptRelay))
                .count();
        return new Profile(
                        PIPELINE,
                        "database transactions through two minutes without brokers, and kills and pauses of the outbox relay",
                        Duration.ofMinutes(4),
                        nemeses,
                        Set.of(Need.CLIENTS),
                        Duration.ZERO,
                        Duration.ZERO,
                        Duration.ZERO,
                        faultsOfBothModes,
                        25_000)
                .withScript(script);
    }

    private static Profile twoSites() {
        List<Nemesis> nemeses =
                nemeses(SiteFault.all().stream().map(SiteFault::name).toList());
        return new Profile(
                        TWO_SITES,
                        "at least " + nemeses.size() + " takeovers and returns of a site, most of them interrupted",
                        Duration.ofMinutes(10),
                        nemeses,
                        Set.of(Need.DISKS),
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(3),
                        Duration.ofSeconds(3),
                        nemeses.size(),
                        10_000)
                .atTwoSites(2);
    }

    private static TimedFault timed(int act, int beginSeconds, String fault, int holdSeconds) {
        return new TimedFault(
                act,
                Duration.ofSeconds(beginSeconds),
                Nemeses.named(fault).orElseThrow(),
                Duration.ofSeconds(holdSeconds));
    }

    private static List<TimedFault> oneAfterTheOther(List<Nemesis> nemeses, Duration hold) {
        return IntStream.range(0, nemeses.size())
                .mapToObj(act -> new TimedFault(act, Duration.ofSeconds(1), nemeses.get(act), hold))
                .toList();
    }

    @SafeVarargs
    private static List<Nemesis> nemeses(List<String>... names) {
        return Arrays.stream(names)
                .flatMap(List::stream)
                .map(name ->
                        Nemeses.named(name).orElseThrow(() -> new IllegalStateException("no nemesis is named " + name)))
                .toList();
    }
}
