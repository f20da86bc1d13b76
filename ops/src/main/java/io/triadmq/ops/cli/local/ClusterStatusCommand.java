package io.triadmq.ops.cli.local;

import io.triadmq.ops.cli.input.ClusterDirectory;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.HealthReport;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.cluster.ClusterProblem;
import io.triadmq.ops.cluster.GroupProblems;
import io.triadmq.ops.cluster.LocalCluster;
import io.triadmq.ops.cluster.NodeView;
import io.triadmq.ops.cluster.ProblemFilter;
import io.triadmq.ops.cluster.RemoteCluster;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.condition.ConditionKind;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Shows the nodes of a local cluster. */
@Command(
        name = "status",
        description = {
            "Show each node's role, term, address and process.",
            "Exit code 1 when a broker group has no leader, a disk is nearly full, messages are"
                    + " stranded, or a running node does not answer or cannot vote yet. A stopped node is not a"
                    + " failure while its broker group has a leader."
        },
        footer = "triad cluster status",
        mixinStandardHelpOptions = true)
final class ClusterStatusCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @Mixin
    private ClusterDirectory directory;

    @Mixin
    private OutputOption output;

    @Override
    public Integer call() throws InterruptedException {
        try (LocalCluster cluster = directory.attach()) {
            List<NodeView> nodes = cluster.view(RemoteCluster.PATIENCE);
            if (nodes.stream().allMatch(node -> node.pid() == 0)) {
                output.show(ClusterListing.of(nodes));
                throw new CommandFailure("the cluster in " + cluster.directory()
                        + " is stopped; start it again with its data: triad cluster start");
            }
            String summary = "Nodes that answer: "
                    + nodes.stream().filter(NodeView::answers).count() + " of " + nodes.size() + ". The logs are below "
                    + cluster.directory();
            int exitCode =
                    HealthReport.print(command, output, problems(nodes, cluster.groups()), ProblemFilter.ALL, summary);
            output.show(ClusterListing.of(nodes));
            return exitCode;
        }
    }

    /** Collects the problems of each broker group. A running node that does not answer is a problem too. */
    private static List<ClusterProblem> problems(List<NodeView> nodes, List<String> groups) {
        List<ClusterProblem> problems = new ArrayList<>();
        for (NodeView node : nodes) {
            if (node.pid() != 0 && !node.answers()) {
                String name = node.plan().name();
                problems.add(ClusterProblem.found(
                        null,
                        ConditionKind.NODE_UNREACHABLE.of(name, name + ": " + node.silence(), "check the node's log")));
            }
        }
        for (String group : groups) {
            List<NodeStatus> statuses = nodes.stream()
                    .filter(node -> node.plan().group().equals(group))
                    .flatMap(node -> Stream.ofNullable(node.status()))
                    .toList();
            problems.addAll(GroupProblems.all(group, statuses));
        }
        return problems;
    }
}
