package io.triadmq.ops.cluster;

import io.triadmq.ops.cluster.ZoneLoss.Outcome;
import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.identity.GroupIdentity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Judges what the loss of each zone would mean for one broker group, from the present statuses of its nodes. Immutable; does no I/O.
 *
 * <p>A voter survives the loss of a zone only if it answers, has its vote, and reports another zone. A silent node survives no loss,
 * so the judgement never needs its zone. A broker group in which no node reports a zone has no judgement and no warning.
 */
public final class ZoneOutlook {
    private final String group;
    private final List<String> voters;
    private final boolean hasLearners;

    /** The members of the newest generation that have answered, ordered by id. */
    private final List<NodeStatus> members;

    /** The node that counts as stopped already; null for none. */
    private final @Nullable String stopping;

    private ZoneOutlook(
            String group,
            List<String> voters,
            boolean hasLearners,
            List<NodeStatus> members,
            @Nullable String stopping) {
        this.group = group;
        this.voters = voters;
        this.hasLearners = hasLearners;
        this.members = members;
        this.stopping = stopping;
    }

    /** @param statuses of the nodes that have answered */
    public static ZoneOutlook of(String group, Collection<NodeStatus> statuses) {
        NodeStatus newest = statuses.stream()
                .max(Comparator.comparingLong(ZoneOutlook::generation)
                        .thenComparing(NodeStatus::serving)
                        .thenComparingLong(NodeStatus::appliedIndex))
                .orElse(null);
        if (newest == null) {
            return new ZoneOutlook(group, List.of(), /* hasLearners= */ false, List.of(), null);
        }
        Map<String, NodeStatus> byId = new TreeMap<>();
        statuses.stream()
                .filter(node -> generation(node) == generation(newest))
                .filter(node -> newest.voters().contains(node.nodeId()) || newest.hasLearner(node.nodeId()))
                .forEach(node -> byId.put(node.nodeId(), node));
        boolean hasLearners = newest.roster().size() > newest.voters().size();
        return new ZoneOutlook(group, newest.voters(), hasLearners, List.copyOf(byId.values()), null);
    }

    /** The outlook while this node is stopped. */
    public ZoneOutlook without(String nodeId) {
        return new ZoneOutlook(group, voters, hasLearners, members, nodeId);
    }

    /** The only zone that answers, if it has no majority. Another zone may then be lost already. */
    Optional<String> lastZone() {
        List<String> answering =
                members.stream().map(NodeStatus::zone).distinct().toList();
        boolean lacksMajority = 2 * members.stream().filter(this::isVoter).count() <= voters.size();
        return answering.size() == 1 && lacksMajority
                ? Optional.of(answering.get(0)).filter(zone -> !zone.isEmpty())
                : Optional.empty();
    }

    /** Whether a majority of the voters is intact, and no zone has a majority by itself. */
    boolean hasMajorityAcrossZones() {
        List<String> zoneOfEach = members.stream()
                .filter(node -> isVoter(node) && isIntact(node))
                .map(NodeStatus::zone)
                .toList();
        return 2 * zoneOfEach.size() > voters.size()
                && zoneOfEach.stream().allMatch(zone -> 2 * Collections.frequency(zoneOfEach, zone) <= voters.size());
    }

    /**
     * One judgement for each zone that a member reports, ordered by zone. The {@link #lastZone} gets none, because an operator would
     * read it as the result of the present outage. Neither does a broker group in the middle of a takeover.
     */
    public List<ZoneLoss> losses() {
        boolean isTakenOver = members.stream().noneMatch(NodeStatus::serving)
                && members.stream().anyMatch(node -> node.role().equals(GroupProblems.SEALED));
        return lastZone().isPresent() || isTakenOver
                ? List.of()
                : zones(members.stream()).stream().map(this::lossOf).toList();
    }

    /**
     * Warns where a broker group has less protection than its layout is meant to give. Voters that are all in one zone, with or without
     * a standby, are the operator's choice and get no warning.
     */
    public List<ClusterProblem> warnings() {
        List<NodeCondition> warnings = new ArrayList<>();
        int votingZones = zones(members.stream().filter(this::isVoter)).size();
        for (ZoneLoss loss : losses()) {
            boolean hasVoter = loss.nodes().stream().anyMatch(voters::contains);
            boolean unintended = votingZones > 1 || !loss.proofLacks().isEmpty();
            if (loss.outcome() == Outcome.LOST_MESSAGES && hasVoter && unintended) {
                warnings.add(ConditionKind.ZONE_AT_RISK.of(
                        loss.zone(),
                        "the loss of zone " + loss.zone() + " could lose messages of " + group + loss.lackingClause()));
            }
        }
        splitSite().ifPresent(warnings::add);
        if (votingZones > 0 && hasLearners && ZoneLoss.survivesNoFailure(voters.size())) {
            warnings.add(ConditionKind.NO_SPARE_VOTER.of(
                    group,
                    group + " has " + ZoneLoss.voters(voters.size()) + " and survives no failure; only "
                            + String.join(" and ", voters) + " may hold its newest messages"));
        }
        return warnings.stream()
                .map(warning -> ClusterProblem.found(group, warning))
                .toList();
    }

    /**
     * A takeover gives votes to one zone only. So a misspelt zone shows as a node that would survive the loss of a zone, and then be
     * left out. Names are not compared, because real zones often differ in one letter.
     */
    private Optional<NodeCondition> splitSite() {
        if (members.stream().filter(node -> isVoter(node) && isIntact(node)).count() < voters.size()) {
            return Optional.empty();
        }
        for (ZoneLoss loss : losses()) {
            boolean isOnlyVotingZone = loss.nodes().containsAll(voters);
            List<NodeStatus> rest = members.stream()
                    .filter(node -> !node.zone().equals(loss.zone()) && (isOnlyVotingZone || isVoter(node)))
                    .toList();
            List<String> others = zones(rest.stream());
            // Standbys with one node each are a plausible layout.
            boolean isSuspect = isOnlyVotingZone
                    ? loss.votersAfterTakeover() > 1
                            && others.stream()
                                    .anyMatch(zone -> nodesIn(zone, rest).size() == 1)
                    : loss.outcome() == Outcome.TAKEOVER;
            if (isSuspect && others.size() > 1) {
                return Optional.of(ConditionKind.ZONE_AT_RISK.of(
                        group,
                        "after the loss of zone " + loss.zone() + ", a takeover of " + group + " would keep only "
                                + ZoneLoss.voters(loss.votersAfterTakeover())
                                + ", because the other nodes report different zones: "
                                + others.stream()
                                        .map(zone -> zone + " (" + String.join(", ", nodesIn(zone, rest)) + ")")
                                        .collect(Collectors.joining(", ")),
                        "if a zone is misspelt, correct that node's setting zone, and restart it"));
            }
        }
        return Optional.empty();
    }

    private static List<String> nodesIn(String zone, List<NodeStatus> nodes) {
        return ids(nodes.stream().filter(node -> node.zone().equals(zone)));
    }

    private ZoneLoss lossOf(String zone) {
        List<String> inside = ids(members.stream().filter(node -> node.zone().equals(zone)));
        List<NodeStatus> outside = members.stream()
                .filter(node -> !node.zone().equals(zone) && isIntact(node))
                .toList();
        List<String> survivors = ids(outside.stream().filter(this::isVoter));
        List<String> withoutZone =
                ids(outside.stream().filter(node -> isVoter(node) && node.zone().isEmpty()));
        Outcome outcome = Outcome.of(survivors.size(), voters.size());
        if (outcome != Outcome.of(survivors.size() - withoutZone.size(), voters.size())) {
            return new ZoneLoss(zone, group, inside, Outcome.UNKNOWN, List.of(), withoutZone, 0);
        }
        List<String> missing = voters.stream()
                .filter(id -> !inside.contains(id) && !survivors.contains(id))
                .toList();
        boolean proofNeedsThem = outcome == Outcome.LOST_MESSAGES
                && Outcome.of(survivors.size() + missing.size(), voters.size()) != Outcome.LOST_MESSAGES;
        return new ZoneLoss(
                zone,
                group,
                inside,
                outcome,
                proofNeedsThem ? missing : List.of(),
                List.of(),
                outcome == Outcome.NOTHING ? 0 : votersAfterTakeover(outside));
    }

    /** A takeover gives a vote to each node of one zone. A zone with a voter goes before a standby, and then the largest one. */
    private int votersAfterTakeover(List<NodeStatus> remaining) {
        List<String> voting = zones(remaining.stream().filter(this::isVoter));
        List<String> zoneOfEach = remaining.stream().map(NodeStatus::zone).toList();
        List<String> candidates = voting.isEmpty() ? zones(remaining.stream()) : voting;
        return candidates.stream()
                .mapToInt(zone -> Collections.frequency(zoneOfEach, zone))
                .max()
                .orElse(0);
    }

    private boolean isVoter(NodeStatus node) {
        return voters.contains(node.nodeId());
    }

    /** A voter that was wiped or has lost its tail has no vote until it has caught up. */
    private boolean isIntact(NodeStatus node) {
        return !node.nodeId().equals(stopping) && GroupProblems.withoutVote(node) == null;
    }

    private static long generation(NodeStatus node) {
        GroupIdentity identity = node.identity();
        return identity == null ? 0 : identity.generation();
    }

    private static List<String> zones(Stream<NodeStatus> nodes) {
        return nodes.map(NodeStatus::zone)
                .filter(zone -> !zone.isEmpty())
                .distinct()
                .sorted()
                .toList();
    }

    private static List<String> ids(Stream<NodeStatus> nodes) {
        return nodes.map(NodeStatus::nodeId).toList();
    }
}
