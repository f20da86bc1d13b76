package io.triadmq.ops.cli.health;

import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.HealthReport;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputFormat;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.cluster.ClusterProblem;
import io.triadmq.ops.cluster.GoneGroup;
import io.triadmq.ops.cluster.Member;
import io.triadmq.ops.cluster.NodeProbe;
import io.triadmq.ops.cluster.Overview;
import io.triadmq.ops.cluster.ProblemFilter;
import io.triadmq.ops.cluster.RemoteCluster;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.ops.cluster.StopSafety;
import io.triadmq.ops.cluster.UnroutedNode;
import io.triadmq.ops.cluster.Visibility;
import io.triadmq.ops.cluster.ZoneLoss;
import io.triadmq.ops.doctor.AccessCheck;
import io.triadmq.ops.doctor.Finding;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.RestorableMoment;
import io.triadmq.protocol.condition.ConditionKind;
import io.triadmq.protocol.condition.ProblemScope;
import io.triadmq.protocol.identity.GroupIdentity;
import io.triadmq.protocol.transport.RpcClient;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * Implements {@code triad status}: queries every node that the NameServers list, and fails if the cluster is unhealthy.
 *
 * <p>With {@code -o json}, the output is always the list of nodes, and the scope or team selects only the exit code and
 * the problems on the standard error. The last lines of the text name the 3 consumer groups with the oldest backlog,
 * and a running migration.
 *
 * <p>A user without rights on the cluster sees the problems of its own topics and consumer groups in full, and of all
 * others only the kind and severity, so the exit code is the same for every user. With {@code --team}, and in the
 * console, other applications' problems are left out. Lists show such a user only its own objects, and leave no refusal
 * in the audit trail. {@code Get} on the cluster shows all problems, the users and the audit trail.
 */
@Command(
        name = "status",
        description = {
            "Show the health of every broker group and node.",
            "The verdicts of the cluster and of the applications come first, then each problem with its remedy. Errors go to the standard error.",
            "The first line names the stuck, failing and stopped consumer groups. Their states do not change the exit code.",
            "The last lines give the state and the cause of each topic in which a consumer group is not ok.",
            "BEHIND counts the committed log entries that a node has not applied. Disk use and a migration need Get on the cluster.",
            "Without that right, you see the problems and the lag of your own topics and consumer groups. Other problems have no names.",
            "If nodes have zones, a table says what the loss of each zone would mean now.",
            "JSON and YAML also have each node's Raft term, log indexes, feature levels and generation.",
            "Exit code 1 when no broker group exists, a broker group has no leader or is missing, a"
                    + " disk is nearly full, a node cannot vote yet, messages are stranded, the archive cannot be restored, a NameServer refuses other machines, or a node or every"
                    + " NameServer does not answer.",
            "With a scope or a team, only its errors give exit code 1, and so does a broker group without a leader. An unknown team gives 2."
        },
        footer = {"triad status -n 127.0.0.1:9876", "triad status --scope cluster", "triad status --team payments"},
        mixinStandardHelpOptions = true)
public final class StatusCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OutputOption output;

    @Mixin
    private OwnerOptions owner;

    @Override
    public Integer call() throws InterruptedException {
        ProblemFilter filter = owner.filter();
        try (RpcClient rpc = RpcClients.create()) {
            Overview overview = withCurrentTopics(
                    filter.team() == null
                            ? Overview.of(rpc, nameServers.addresses())
                            : Overview.ofOwn(rpc, nameServers.addresses()));
            StatusFigures figures = new StatusFigures(new NodeProbe(rpc), overview);
            Map<String, String> nameServerStates =
                    output.isTable() ? new RemoteCluster(rpc, nameServers.addresses()).nameServerStates() : Map.of();

            List<ClusterProblem> problems = new ArrayList<>(overview.all());
            problems.addAll(unreachableNameServers(nameServerStates));
            problems.addAll(openNameServers(rpc, figures.answering(), overview.visibility()));
            problems.addAll(nameServerVerdicts(rpc, figures.answering()));
            Predicate<String> consumerGroups = owner.resolveConsumerGroups(overview, problems, nameServers::admin);
            boolean namesStates = output.isTable() && filter.includes(ProblemScope.APPLICATION);
            StateSummary states = namesStates ? StateSummary.of(rpc, overview, consumerGroups) : null;
            int exitCode = HealthReport.print(
                    command, output, problems, filter, figures.summary() + (states == null ? "" : states.headline()));

            List<ZoneLoss> losses = overview.zoneLosses();
            showNodes(listing(overview, figures.diskPercents(), losses));
            showZones(losses);
            if (output.isTable()) {
                Listing servers = new Listing("nameserver", "state");
                nameServerStates.forEach(servers::row);
                output.note("\n" + servers.render(OutputFormat.TABLE));
            }
            if (output.isTable() && !overview.groups().isEmpty()) {
                output.note("\n" + figures.consumerLag(consumerGroups));
                if (states != null) {
                    states.causes().forEach(output::note);
                }
                figures.migration().ifPresent(output::note);
            }
            return exitCode;
        }
    }

    private void showNodes(Listing nodes) {
        if (nodes.rows().stream().allMatch(row -> row.get("archiveLagMs") == null)) {
            nodes.hideInTable("archive lag ms", "restorable until", "restorable age ms");
        }
        if (nodes.rows().stream().allMatch(row -> row.get("archivedBytes") == null)) {
            nodes.hideInTable("archived bytes");
        }
        output.show(nodes.hideInTable(
                "term", "committed", "applied", "level", "known level", "generation", "zone", "zone loss"));
    }

    private void showZones(List<ZoneLoss> losses) {
        Listing zones = new Listing("zone", "group", "nodes", "its loss would mean");
        losses.forEach(loss -> zones.row(loss.zone(), loss.group(), String.join(",", loss.nodes()), loss.meaning()));
        if (!zones.isEmpty()) {
            output.note("\n" + zones.render(OutputFormat.TABLE));
        }
    }

    /** The judgement of a node's zone, for JSON and YAML; null if there is none. */
    private static @Nullable Map<String, Object> zoneLoss(NodeStatus node, List<ZoneLoss> losses) {
        for (ZoneLoss loss : losses) {
            if (loss.group().equals(node.group()) && loss.zone().equals(node.zone())) {
                Map<String, Object> fields = new LinkedHashMap<>();
                fields.put("outcome", loss.outcome().code());
                fields.put("proofLacks", loss.proofLacks());
                fields.put("votersAfterTakeover", loss.votersAfterTakeover());
                fields.put("meaning", loss.meaning());
                return fields;
            }
        }
        return null;
    }

    private static List<ClusterProblem> unreachableNameServers(Map<String, String> states) {
        return states.entrySet().stream()
                .filter(state -> !state.getValue().equals(RemoteCluster.UP))
                .map(state -> ConditionKind.NAMESERVER_UNREACHABLE.of(
                        state.getKey(), "NameServer " + state.getKey() + ": " + state.getValue()))
                .map(condition -> ClusterProblem.found(null, condition))
                .toList();
    }

    private List<ClusterProblem> nameServerVerdicts(RpcClient rpc, List<String> brokers) {
        return new AccessCheck(rpc)
                .nameServerVerdicts(brokers, List.of(nameServers.addresses().split(";"))).stream()
                        .map(condition -> ClusterProblem.found(null, condition))
                        .toList();
    }

    private List<ClusterProblem> openNameServers(RpcClient rpc, List<String> brokers, Visibility visibility) {
        List<String> addresses = List.of(nameServers.addresses().split(";"));
        AccessCheck check = new AccessCheck(rpc);
        // A node that hides names requires users, and would refuse the question.
        List<Finding> found = visibility == Visibility.WHOLE_CLUSTER
                ? check.openNameServers(brokers, addresses)
                : check.openNameServers(addresses);
        return found.stream()
                .map(open -> ConditionKind.NAMESERVER_OPEN.of(
                        "", "NameServer " + open.found(), Objects.requireNonNull(open.advice())))
                .map(condition -> ClusterProblem.found(null, condition))
                .toList();
    }

    /** Null without a leader. The nodes answer at slightly different moments, so a few entries mean nothing under load. */
    private static @Nullable Long entriesBehind(NodeStatus node, List<Member> members) {
        return StopSafety.leaderAmong(Member.statuses(members))
                .map(leader -> Math.max(0, leader.committedIndex() - node.appliedIndex()))
                .orElse(null);
    }

    private Overview withCurrentTopics(Overview overview) {
        if (overview.gone().isEmpty()) {
            return overview;
        }
        try (Admin admin = new Admin(nameServers.addresses(), RemoteCluster.PATIENCE)) {
            return new Overview(
                    overview.groups(),
                    overview.closed(),
                    overview.refused(),
                    GoneGroup.withCurrentTopics(overview.gone(), admin),
                    overview.unrouted());
        }
    }

    private static Listing listing(Overview overview, Map<String, Integer> diskPercents, List<ZoneLoss> losses) {
        Listing listing = new Listing(
                "group",
                "node",
                "role",
                "term",
                "address",
                "committed",
                "applied",
                "bytes",
                "version",
                "level",
                "known level",
                "grpc",
                "generation",
                "archive lag ms",
                "archived bytes",
                "restorable until",
                "restorable age ms",
                "disk percent",
                "behind",
                "zone",
                "zone loss");
        overview.groups()
                .forEach((group, members) -> members.forEach(member -> {
                    NodeStatus status = member.answer().value();
                    if (overview.isUnrouted(member)) {
                        return;
                    }
                    if (status == null) {
                        listing.row(
                                group,
                                member.nodeId(),
                                "no answer",
                                null,
                                member.address(),
                                null,
                                null,
                                null,
                                null,
                                null,
                                null,
                                null,
                                null,
                                null,
                                null,
                                null,
                                null,
                                null,
                                null,
                                null,
                                null);
                    } else {
                        GroupIdentity identity = status.identity();
                        RestorableMoment restorable = status.serving() ? status.restorable() : null;
                        listing.row(
                                group,
                                status.nodeId(),
                                status.role().toLowerCase(Locale.ROOT),
                                status.term(),
                                member.address(),
                                status.committedIndex(),
                                status.appliedIndex(),
                                status.endPosition() - status.minPosition(),
                                status.version(),
                                status.featureLevel(),
                                status.knownLevel(),
                                status.grpcAddress(),
                                identity == null ? null : identity.generation(),
                                status.serving() ? status.archiveLagMillis() : null,
                                status.archivedOnlyBytes() == 0 ? null : status.archivedOnlyBytes(),
                                restorable == null ? null : restorable.text(),
                                restorable == null ? null : restorable.ageMillis(status.timeMillis()),
                                diskPercents.get(member.name()),
                                entriesBehind(status, members),
                                status.zone().isEmpty() ? null : status.zone(),
                                zoneLoss(status, losses));
                    }
                }));
        overview.unrouted().forEach(node -> addUnrouted(listing, node));
        return listing;
    }

    /** Leaves out the figures that compare a node with its leader. */
    private static void addUnrouted(Listing listing, UnroutedNode node) {
        NodeStatus status = node.status();
        GroupIdentity identity = status.identity();
        listing.row(
                node.group(),
                node.nodeId(),
                node.role(),
                status.term(),
                node.address(),
                status.committedIndex(),
                status.appliedIndex(),
                status.endPosition() - status.minPosition(),
                status.version(),
                status.featureLevel(),
                status.knownLevel(),
                status.grpcAddress(),
                identity == null ? null : identity.generation(),
                null,
                null,
                null,
                null,
                null,
                null,
                status.zone().isEmpty() ? null : status.zone(),
                null);
    }
}
