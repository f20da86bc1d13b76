package io.triadmq.ops.cli.health;

import io.triadmq.ops.cluster.Answer;
import io.triadmq.ops.cluster.Member;
import io.triadmq.ops.cluster.NodeProbe;
import io.triadmq.ops.cluster.Overview;
import io.triadmq.ops.cluster.Visibility;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.env.Environment;
import io.triadmq.protocol.internal.ConsumerLags;
import io.triadmq.protocol.migration.MigratedTopic;
import io.triadmq.protocol.migration.Migration;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Collects the disk use, the consumer lag and the migration for {@code triad status}. Without Get on the cluster, a user gets
 * only the lag of its own consumer groups. A missing figure is shown as unknown, and never changes the verdict.
 */
final class StatusFigures {
    private static final int NAMED_GROUPS = 3;

    private final NodeProbe probe;
    private final Overview overview;

    /** The address of each broker group's leader. */
    private final SortedMap<String, String> leaders = new TreeMap<>();

    StatusFigures(NodeProbe probe, Overview overview) {
        this.probe = probe;
        this.overview = overview;
        overview.groups()
                .forEach((group, members) ->
                        members.stream().filter(Member::leads).forEach(leader -> leaders.put(group, leader.name())));
    }

    /** The addresses of the nodes that have answered. */
    List<String> answering() {
        return overview.groups().values().stream()
                .flatMap(List::stream)
                .filter(member -> member.answer().value() != null)
                .map(Member::name)
                .toList();
    }

    /** Leaves out the nodes that would refuse the request. A periodic health check must not fill the audit trail with refusals. */
    private List<String> permitted(Collection<String> addresses, Visibility needed) {
        List<String> permitted = new ArrayList<>(addresses);
        overview.groups().values().stream().flatMap(List::stream).forEach(member -> {
            NodeStatus status = member.answer().value();
            if (status != null && Visibility.of(status).compareTo(needed) > 0) {
                permitted.remove(member.name());
            }
        });
        return permitted;
    }

    String summary() {
        return "Broker groups with a leader: " + leaders.size() + " of "
                + allGroups().size() + ". Nodes that answer: " + overview.answerCount() + " of " + overview.nodeCount()
                + "."
                + (overview.visibility() == Visibility.OWN
                        ? " Your user sees only its own topics and consumer groups."
                        : "");
    }

    private Set<String> allGroups() {
        Set<String> groups = new TreeSet<>(overview.groups().keySet());
        overview.gone().forEach(group -> groups.add(group.name()));
        return groups;
    }

    /** The use of the disk that holds each node's log, rounded up as by {@code df}, by address. */
    Map<String, Integer> diskPercents() throws InterruptedException {
        Map<String, Integer> percents = new HashMap<>();
        if (Environment.current().isSimulated()) { // a seed must replay on any disk
            return percents;
        }
        probe.numbers(permitted(answering(), Visibility.WHOLE_CLUSTER)).forEach((address, answer) -> {
            Map<String, String> numbers = answer.value();
            String ratio = numbers == null ? "" : numbers.getOrDefault("commitLogDiskRatio", "");
            if (ratio.matches("[01]\\.\\d+")) {
                percents.put(
                        address,
                        new BigDecimal(ratio)
                                .movePointRight(2)
                                .setScale(0, RoundingMode.CEILING)
                                .intValue());
            }
        });
        return percents;
    }

    /** Names the selected consumer groups with the oldest backlog, and the broker groups whose lag is unknown. */
    String consumerLag(Predicate<String> selected) throws InterruptedException {
        Map<String, Answer<ConsumerLags>> answers = probe.consumerLags(permitted(leaders.values(), Visibility.OWN));
        Map<String, ConsumerLags.Lag> lags = new TreeMap<>();
        Set<String> unknown = allGroups();
        leaders.forEach((group, address) -> {
            Answer<ConsumerLags> answer = answers.get(address);
            ConsumerLags reported = answer == null ? null : answer.value();
            if (reported != null) {
                unknown.remove(group);
                reported.groups().forEach((name, lag) -> lags.merge(name, lag, ConsumerLags.Lag::plus));
            }
        });

        lags.keySet().removeIf(selected.negate());
        List<String> parts = new ArrayList<>();
        lags.entrySet().stream()
                .sorted(Comparator.comparingLong(lag -> -lag.getValue().millis()))
                .limit(NAMED_GROUPS)
                .forEach(lag -> parts.add(lag.getKey() + " "
                        + TimeUnit.MILLISECONDS.toSeconds(lag.getValue().millis()) + " s, "
                        + lag.getValue().messages() + " message(s)"));
        if (lags.size() > NAMED_GROUPS) {
            parts.add((lags.size() - NAMED_GROUPS) + " more in triad group list");
        }
        if (!unknown.isEmpty()) {
            parts.add("unknown in " + String.join(", ", unknown) + " (it takes a leader and a user)");
        }
        String none = overview.visibility() == Visibility.OWN
                ? "none in the consumer groups on which your user has Get; unknown in the others"
                : "none";
        return "Consumer lag: " + (parts.isEmpty() ? none : String.join("; ", parts));
    }

    /** Empty unless a leader reports a migration. Tools write to the broker groups in name order, so the first has the newest record. */
    Optional<String> migration() throws InterruptedException {
        for (Answer<Migration> answer : probe.migrations(permitted(leaders.values(), Visibility.WHOLE_CLUSTER))
                .values()) {
            Migration migration = answer.value();
            if (migration != null && migration.source() != null) {
                long switched = migration.topics().stream()
                        .filter(topic -> topic.stage() == MigratedTopic.Stage.TRIADMQ)
                        .count();
                return Optional.of("Migration: from RocketMQ at "
                        + String.join(";", migration.source().nameServers()) + ", " + switched + " of "
                        + migration.topics().size() + " topic(s) switched; see triad migrate status");
            }
        }
        return Optional.empty();
    }
}
