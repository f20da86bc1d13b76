package io.triadmq.ops.cluster;

import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.transport.RpcClient;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The health of a cluster at one moment: the broker groups registered at the NameServers, and the status of each node.
 *
 * @param groups the nodes, by broker group
 * @param closed the broker groups whose writes an operator has turned off
 * @param refused one line for each refused node that is not among {@code unrouted}, and for each NameServer that lacks a broker group
 * @param gone the broker groups that host topics but have no registered node
 * @param unrouted the running nodes that are in no route
 */
public record Overview(
        SortedMap<String, List<Member>> groups,
        Set<String> closed,
        List<String> refused,
        List<GoneGroup> gone,
        List<UnroutedNode> unrouted) {
    /** Their remedy is {@code triad site return}, which refuses until an operator has chosen between diverged sites. */
    private static final Set<ConditionKind> LAYOUT_WARNINGS =
            Set.of(ConditionKind.ZONE_AT_RISK, ConditionKind.NO_SPARE_VOTER);

    /**
     * Asks the NameServers, and then all nodes at once.
     *
     * @param nameServers {@code host:port;host:port}
     * @throws ClusterException if no NameServer answers
     */
    public static Overview of(RpcClient rpc, String nameServers) throws InterruptedException {
        return read(rpc, nameServers, /* onlyOwn= */ false);
    }

    /** As {@link #of}, without the nameless problems of the applications that the user may not see. */
    public static Overview ofOwn(RpcClient rpc, String nameServers) throws InterruptedException {
        return read(rpc, nameServers, /* onlyOwn= */ true);
    }

    private static Overview read(RpcClient rpc, String nameServers, boolean onlyOwn) throws InterruptedException {
        RemoteCluster cluster = new RemoteCluster(rpc, nameServers);
        Registrations registered = cluster.registrations();
        NodeCensus census = NodeCensus.take(rpc, registered, onlyOwn);
        SortedMap<String, List<Member>> groups = census.groups();
        Set<String> closed = new TreeSet<>();
        for (String group : groups.keySet()) {
            // A drain also stops writes, but has its own warning and its own undo command.
            boolean draining = GroupConditions.of(statuses(groups.getOrDefault(group, List.of()))).stream()
                    .anyMatch(ConditionKind.DRAINING::matches);
            if (!draining && !cluster.takesWrites(group)) {
                closed.add(group);
            }
        }
        List<String> refused = Stream.concat(census.otherRefusals().stream(), registered.incomplete().stream())
                .toList();
        return new Overview(
                groups, closed, refused, census.withoutRoute(cluster.goneGroups(groups.keySet())), census.unrouted());
    }

    /** Whether this member is among the {@link #unrouted} nodes, which say more about it. */
    public boolean isUnrouted(Member member) {
        return unrouted.stream().anyMatch(node -> node.address().equals(member.address()));
    }

    /** The members and the unrouted nodes, each once. */
    public long nodeCount() {
        return routedMembers().count() + unrouted.size();
    }

    /** Those of the {@link #nodeCount} that have answered. */
    public long answerCount() {
        return routedMembers().filter(member -> member.answer().value() != null).count() + unrouted.size();
    }

    private Stream<Member> routedMembers() {
        return groups.values().stream().flatMap(List::stream).filter(member -> !isUnrouted(member));
    }

    /**
     * Describes the problems that fail a health check, including nodes that do not answer. The texts have no trailing
     * period.
     */
    public List<String> problems() {
        return all().stream()
                .filter(ClusterProblem::fails)
                .map(ClusterProblem::line)
                .toList();
    }

    /** All errors, and then all warnings. */
    public List<ClusterProblem> all() {
        List<ClusterProblem> problems = new ArrayList<>();
        refused.forEach(line -> problems.add(ClusterProblem.found(null, ConditionKind.NOT_REGISTERED.of("", line))));
        unrouted.stream()
                .map(node -> ClusterProblem.found(groups.containsKey(node.group()) ? node.group() : null, node.cause()))
                .distinct()
                .forEach(problems::add);
        gone.forEach(
                group -> problems.add(ClusterProblem.found(group.isGone() ? group.name() : null, group.condition())));
        if (groups.isEmpty() && unrouted.stream().noneMatch(UnroutedNode::hasFormerLog)) {
            problems.add(ClusterProblem.found(
                    null, ConditionKind.NO_BROKER_GROUP.of("", "no broker group is registered with the NameServers")));
        }
        groups.forEach((group, members) -> {
            members.stream()
                    .filter(member -> member.answer().value() == null && !isUnrouted(member))
                    .forEach(member -> problems.add(unreachable(group, member)));
            Set<ConditionKind> premature = hasDiverged(group) ? LAYOUT_WARNINGS : Set.of();
            Stream.concat(
                            GroupProblems.all(group, statuses(members), unfinishedTakeover(group)).stream(),
                            zones(group).warnings().stream())
                    .filter(problem -> !problem.isOneOf(premature))
                    .forEach(problems::add);
        });
        timeDifferences().forEach(problems::add);
        closed.forEach(group -> problems.add(writesOff(group)));

        problems.replaceAll(
                problem -> problem.withRemedy(GoneGroup.withoutForgetting(gone, problem.fact(), problem.remedy())));
        problems.sort(Comparator.comparing(ClusterProblem::severity));
        return problems;
    }

    public Visibility visibility() {
        return Visibility.of(groups.values().stream()
                .flatMap(members -> statuses(members).stream())
                .toList());
    }

    private boolean hasDiverged(String group) {
        return unrouted.stream().anyMatch(node -> node.group().equals(group) && node.is(ConditionKind.SITES_DIVERGED));
    }

    private Optional<NodeCondition> unfinishedTakeover(String group) {
        return unrouted.stream()
                .filter(node -> node.group().equals(group) && node.is(ConditionKind.SEALED))
                .map(UnroutedNode::cause)
                .findFirst();
    }

    /** What the loss of each zone would mean, ordered by zone and broker group. Empty for a cluster without zones. */
    public List<ZoneLoss> zoneLosses() {
        return groups.keySet().stream()
                .flatMap(group -> zones(group).losses().stream())
                .sorted(Comparator.comparing(ZoneLoss::zone))
                .toList();
    }

    private ZoneOutlook zones(String group) {
        return ZoneOutlook.of(group, statuses(groups.getOrDefault(group, List.of())));
    }

    private static ClusterProblem unreachable(String group, Member member) {
        String fact = member.name() + " of " + group + ": " + member.answer().problem();
        return ClusterProblem.found(group, ConditionKind.NODE_UNREACHABLE.of(member.name(), fact));
    }

    private static ClusterProblem writesOff(String group) {
        String remedy = "turn them on with: triad broker writes " + group + " on";
        return ClusterProblem.found(group, ConditionKind.WRITES_OFF.of(group, "writes are off for " + group, remedy));
    }

    private Stream<ClusterProblem> timeDifferences() {
        return GroupTimes.differences(groups.values().stream().flatMap(members -> statuses(members).stream())).stream()
                .map(difference -> ClusterProblem.found(
                        null, ConditionKind.GROUP_TIMES_DIFFER.of("", difference, GroupTimes.ADVICE)));
    }

    /** Describes the conditions that do not fail a health check, without trailing periods. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        groups.forEach((group, members) -> warnings.addAll(GroupConditions.warnings(group, statuses(members))));
        return warnings;
    }

    private static List<NodeStatus> statuses(List<Member> members) {
        return members.stream()
                .flatMap(member -> Stream.ofNullable(member.answer().value()))
                .toList();
    }
}
