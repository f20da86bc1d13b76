package io.triadmq.ops.site;

import io.triadmq.ops.cluster.IdentityConflicts;
import io.triadmq.protocol.identity.GroupIdentity;
import io.triadmq.protocol.identity.IdentityRule;
import io.triadmq.protocol.internal.ShellWords;
import io.triadmq.protocol.internal.site.SiteState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Plans the takeover of one broker group: first from the survey, and again from the sealed nodes' answers. Pure. */
final class GroupPlanner {
    private final String group;
    private final String zone;
    private final List<SiteNode> surveyed;
    private final Evidence evidence;

    /**
     * What is known beside the nodes' states.
     *
     * @param newestRegistered the newest generation that a NameServer knows
     * @param zoneLags whether a leader answers, and the zone has failed to reach that leader's log
     * @param otherSiteTookOver the operator's statement
     */
    record Evidence(long newestRegistered, boolean zoneLags, boolean otherSiteTookOver) {}

    /** @param surveyed the broker group's nodes, with the findings of the zone's nodes in the archive */
    GroupPlanner(String group, String zone, List<SiteNode> surveyed, Evidence evidence) {
        this.group = group;
        this.zone = zone;
        this.surveyed = surveyed;
        this.evidence = evidence;
    }

    /** The plan before any seal. It assumes that the zone catches up with a leader that answers, unless it has failed to. */
    GroupPlan expect() {
        return plan(surveyed, 0);
    }

    /** The final plan, from the nodes that this run has sealed. */
    GroupPlan decide(List<SiteNode> sealed, long runId) {
        return plan(SiteNode.ofGroup(group, sealed), runId);
    }

    private GroupPlan plan(List<SiteNode> nodes, long runId) {
        SiteNode current = SiteNode.ofNewestGeneration(nodes.stream().filter(node -> node.isIn(zone)))
                .orElse(null);
        if (current == null) {
            return new GroupPlan.Impossible(group, "no node in zone " + zone + " answers and has a log");
        }
        GroupIdentity identity = current.identity();
        for (SiteNode node : nodes) {
            IdentityRule.Verdict verdict = IdentityRule.compare(node.identity(), identity);
            if (verdict == IdentityRule.Verdict.OUTRANKS
                    || IdentityConflicts.isFoundedAgain(identity, node.identity())) {
                return new GroupPlan.Impossible(
                        group,
                        "zone " + zone + " has a second broker group of this name, and " + node.id()
                                + " has the original; see triad status");
            }
            if (verdict.wins()) {
                return new GroupPlan.Impossible(
                        group,
                        node.id() + " runs a newer generation; first run triad site return " + ShellWords.quote(zone));
            }
        }
        List<SiteNode> members =
                nodes.stream().filter(node -> node.isOf(identity)).toList();
        SiteNode newest = Collections.max(members, SiteNode.BY_LOG);
        List<Long> rivals = rivalGenerations(identity, nodes);
        if (rivals.isEmpty() && hasMoved(newest, members) && !needsLossRecord(current, nodes)) {
            return new GroupPlan.Moved(current);
        }
        return move(newest, members, rivals, runId);
    }

    private GroupPlan move(SiteNode newest, List<SiteNode> members, List<Long> rivals, long runId) {
        List<SiteNode> candidates = members.stream()
                .filter(node -> isTarget(node, runId) && newest.log().members().contains(node.id()))
                .toList();
        if (candidates.isEmpty()) {
            return new GroupPlan.Impossible(group, "its nodes in zone " + zone + " were removed");
        }
        List<String> homeVoters = homeVoters(newest, candidates);
        List<SiteNode> voters = candidates.stream()
                .filter(node -> homeVoters.contains(node.id()))
                .toList();
        SiteNode base = Collections.max(voters, SiteNode.BY_LOG);

        List<String> gaps = new ArrayList<>();
        List<Long> abandoned = new ArrayList<>(rivals);
        rivals.forEach(generation -> gaps.add("another generation began at " + Instant.ofEpochMilli(generation)
                + ", and its messages are not in zone " + zone));
        if (evidence.otherSiteTookOver() && rivals.isEmpty()) {
            gaps.add("the other site has taken over, and its messages are not in zone " + zone);
        }
        Stream<SiteState.Run> earlierRuns = Stream.concat(surveyed.stream(), members.stream())
                .filter(node -> node.isOf(base.identity()))
                .flatMap(node -> node.seals().stream())
                .filter(run -> run.id() != runId);
        for (SiteState.Run run : Proof.unresolved(earlierRuns, members)) {
            gaps.add(Proof.describe(run));
            abandoned.add(run.id());
        }
        boolean hasLeader = members.stream().anyMatch(node -> node.state().leading());
        Proof.gap(base, members, hasLeader && !evidence.zoneLags()).ifPresent(gap -> {
            gaps.add(gap);
            if (hasLeader && evidence.zoneLags()) {
                gaps.add("zone " + zone + " does not catch up with the leader, so check the Raft link");
            }
        });
        findings(surveyed.stream().filter(node -> node.address().equals(base.address())))
                .flatMap(archive -> Stream.ofNullable(archive.missingSegments()))
                .forEach(gaps::add);
        return new GroupPlan.Move(
                base,
                members,
                SiteNode.ids(voters),
                homeVoters,
                abandoned.stream().distinct().toList(),
                rivals.isEmpty() && !evidence.otherSiteTookOver()
                        ? null
                        : Divergence.sharedIndex(base, rivals, surveyed),
                gaps);
    }

    /**
     * After the other site's takeover, even a zone that has all votes must record a loss. The exception is an interrupted run without
     * a proof, which only has to be finished.
     */
    private boolean needsLossRecord(SiteNode current, List<SiteNode> nodes) {
        SiteState.Takeover last = current.state().takeover();
        boolean isUnfinished = last != null
                && !last.proven()
                && nodes.stream()
                        .anyMatch(node -> node.isIn(zone)
                                && !node.isOf(current.identity())
                                && !node.seals().isEmpty());
        return evidence.otherSiteTookOver() && !isUnfinished;
    }

    /** A node that was still empty in the survey is not among the targets that the seals list, so it must not be forced. */
    private boolean isTarget(SiteNode node, long runId) {
        return node.isIn(zone)
                && node.hasLog()
                && node.seals().stream()
                        .noneMatch(run -> run.id() == runId && !run.targets().contains(node.id()));
    }

    /** The zone of a silent voter is known only if the last takeover chose that voter. */
    private boolean hasMoved(SiteNode newest, List<SiteNode> members) {
        Set<String> inZone = new HashSet<>(
                SiteNode.ids(members.stream().filter(node -> node.isIn(zone)).toList()));
        SiteState.Takeover last = newest.state().takeover();
        if (last != null && last.zone().equals(zone)) {
            inZone.addAll(last.voters());
        }
        return inZone.containsAll(newest.log().voters())
                && inZone.containsAll(newest.log().oldVoters())
                && members.stream().allMatch(node -> node.seals().isEmpty());
    }

    /** The present voters, and those that have not returned since the last takeover. A standby has none of them, and replaces them all. */
    private static List<String> homeVoters(SiteNode newest, List<SiteNode> candidates) {
        SortedSet<String> voters = new TreeSet<>(newest.log().voters());
        SiteState.Takeover last = newest.state().takeover();
        if (last != null) {
            voters.addAll(last.homeVoters());
        }
        voters.retainAll(newest.log().members());
        List<String> ofZone = SiteNode.ids(candidates);
        return Collections.disjoint(voters, ofZone) ? ofZone : List.copyOf(voters);
    }

    /** The newer or diverged generations that a node, a NameServer or the archive knows. */
    private List<Long> rivalGenerations(GroupIdentity own, List<SiteNode> nodes) {
        Stream<Long> ofNodes = Stream.concat(surveyed.stream(), nodes.stream())
                .flatMap(node -> Stream.concat(
                        Stream.of(node.identity()),
                        Stream.ofNullable(node.state().fencedBy())))
                .filter(other -> IdentityRule.compare(other, own) == IdentityRule.Verdict.SUPERSEDES
                        || IdentityRule.haveDiverged(other, own))
                .flatMap(other -> Stream.concat(
                        Stream.of(other.generation()),
                        other.ancestors().stream().filter(ancestor -> isUnknownTo(own, ancestor))));
        Stream<Long> ofOthers = Stream.concat(
                        Stream.of(evidence.newestRegistered()),
                        findings(surveyed.stream()).map(SiteState.Archive::newestGeneration))
                .filter(generation -> generation > own.generation());
        return Stream.concat(ofNodes, ofOthers).distinct().sorted().toList();
    }

    private static boolean isUnknownTo(GroupIdentity own, long generation) {
        long oldestKnown =
                own.ancestors().isEmpty() ? own.recovered() : own.ancestors().get(0);
        return generation > oldestKnown
                && generation != own.recovered()
                && !own.ancestors().contains(generation);
    }

    /** Why the archive could not be checked for a newer generation. */
    Optional<String> archiveProblem() {
        return findings(surveyed.stream())
                .flatMap(archive -> Stream.ofNullable(archive.unreachable()))
                .findFirst();
    }

    private static Stream<SiteState.Archive> findings(Stream<SiteNode> nodes) {
        return nodes.flatMap(node -> Stream.ofNullable(node.state().archive()));
    }
}
