package io.triadmq.ops.cli.node;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.cluster.Member;
import io.triadmq.ops.cluster.Overview;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.ops.cluster.UnroutedNode;
import io.triadmq.protocol.body.GroupRoster;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.transport.RpcClient;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Lists the members of broker groups.
 *
 * <p>{@code PERCENT} is how much of the leader's log a node holds, and {@code BROKER ID} is its id in routes while it
 * follows.
 */
@Command(
        name = "list",
        description = {
            "List voters and learners with replication progress.",
            "Running nodes that are refused, or wait to be added, are listed too.",
            "Exit code 1 when a broker group has no leader. The list then comes from one of its running nodes."
        },
        footer = "triad node list broker-a",
        mixinStandardHelpOptions = true)
final class NodeListCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OutputOption output;

    @Parameters(arity = "0..1", paramLabel = "GROUP", description = "Broker group. Default: all.")
    private @Nullable String only;

    @Override
    public Integer call() throws InterruptedException {
        Listing listing = listing();
        List<String> problems = new ArrayList<>();
        try (RpcClient rpc = RpcClients.create();
                Admin admin = nameServers.admin()) {
            Overview overview = Overview.of(rpc, nameServers.addresses());
            SortedMap<String, List<Member>> known = new TreeMap<>(overview.groups());
            overview.unrouted().forEach(node -> known.putIfAbsent(node.group(), List.of()));
            UpgradeCommand.chosen(known, only).forEach((group, members) -> {
                ZoneWarnings.print(command, group, Member.statuses(members));
                List<UnroutedNode> unrouted = overview.unrouted().stream()
                        .filter(node -> node.group().equals(group))
                        .toList();
                Map<String, String> states = new HashMap<>();
                List<UnroutedNode> outsiders = new ArrayList<>();
                for (UnroutedNode node : unrouted) {
                    if (members.stream().anyMatch(member -> node.address().equals(member.address()))) {
                        states.put(node.nodeId(), node.state());
                    } else {
                        outsiders.add(node);
                    }
                }
                if (members.stream().noneMatch(Member::leads)) {
                    problems.add(group + " has no leader; " + leaderAdvice(members, unrouted));
                    addKnownRows(listing, members, states);
                } else {
                    try {
                        addRows(listing, admin.brokerMembers().list(group), states);
                    } catch (RequestFailedException e) {
                        problems.add(String.valueOf(e.getMessage()));
                        addKnownRows(listing, members, states);
                    }
                }
                outsiders.forEach(node -> listing.row(
                        group,
                        node.nodeId(),
                        "none",
                        node.status().peers().get(node.nodeId()),
                        null,
                        node.state(),
                        null));
            });
        }
        output.show(listing);
        if (!problems.isEmpty()) {
            throw new CommandFailure(String.join("; ", problems));
        }
        return ExitCode.OK;
    }

    /** A recovery loses messages that a takeover, or the return of refused nodes, would keep. */
    private static String leaderAdvice(List<Member> members, List<UnroutedNode> unrouted) {
        boolean hasZones =
                Member.statuses(members).stream().anyMatch(node -> !node.zone().isEmpty());
        return hasZones || unrouted.stream().anyMatch(UnroutedNode::isRefused)
                ? "see triad status"
                : "if its majority is lost for good, see triad node recover";
    }

    static Listing listing() {
        return new Listing("group", "node", "role", "raft address", "broker id", "state", "percent");
    }

    static Listing addRows(Listing listing, GroupRoster roster) {
        return addRows(listing, roster, Map.of());
    }

    /** @param states the states of the members that are in no route, by id */
    private static Listing addRows(Listing listing, GroupRoster roster, Map<String, String> states) {
        for (GroupRoster.Node node : roster.nodes()) {
            listing.row(
                    roster.group(),
                    node.id(),
                    role(node.id().equals(roster.leaderId()), node.voter()),
                    node.raftAddress(),
                    node.number(),
                    states.getOrDefault(
                            node.id(), !node.reachable() ? "no answer" : node.caughtUp() ? "caught up" : "catching up"),
                    node.reachable() ? node.percent() : null);
        }
        return listing;
    }

    /**
     * Lists the members from the nodes' statuses. Used if there is no leader, or the leader's release cannot report
     * progress.
     */
    private static void addKnownRows(Listing listing, List<Member> members, Map<String, String> states) {
        List<NodeStatus> running = members.stream()
                .flatMap(member -> Stream.ofNullable(member.answer().value()))
                .toList();
        running.stream()
                .max(Comparator.comparingLong(NodeStatus::appliedIndex))
                .ifPresent(newest -> newest.roster()
                        .forEach(entry -> listing.row(
                                newest.group(),
                                entry.id(),
                                role(
                                        running.stream()
                                                .anyMatch(node -> node.serving()
                                                        && node.nodeId().equals(entry.id())),
                                        entry.voter()),
                                newest.peers().get(entry.id()),
                                entry.number(),
                                running.stream().anyMatch(node -> node.nodeId().equals(entry.id()))
                                        ? "runs"
                                        : states.getOrDefault(entry.id(), "no answer"),
                                null)));
    }

    private static String role(boolean leads, boolean voter) {
        return leads ? "leader" : voter ? "voter" : "learner";
    }
}
