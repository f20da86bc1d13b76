package io.triadmq.ops.cli.node;

import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.ops.cluster.ClusterException;
import io.triadmq.ops.cluster.ClusterProblem;
import io.triadmq.ops.cluster.NodeProbe;
import io.triadmq.ops.cluster.RemoteCluster;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.ops.cluster.ZoneOutlook;
import io.triadmq.protocol.body.BrokerData;
import io.triadmq.protocol.body.GroupRoster;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.transport.RpcClient;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Prints the warnings of {@link ZoneOutlook} for the node commands. They go to the standard error, and change no exit code.
 *
 * <p>{@code triad node list}, {@code add}, {@code remove} and {@code replace} print all of them, except the one for a
 * site that has not returned. {@code safe-to-stop} and {@code prepare-stop} print those that would hold while the node
 * is stopped.
 */
final class ZoneWarnings {
    /** A node that was just added counts as silent until it has registered with the NameServers. */
    private static final Duration REGISTRATION = Duration.ofSeconds(5);

    private static final long POLL_MILLIS = 200;

    private ZoneWarnings() {}

    static void beforeStop(CommandSpec command, List<ClusterProblem> warnings) {
        warnings.forEach(warning -> warn(command, "while the node is stopped, " + warning.fact()));
    }

    static void print(CommandSpec command, String group, Collection<NodeStatus> statuses) {
        ZoneOutlook.of(group, statuses).warnings().forEach(warning -> warn(command, warning.fact()));
    }

    /** Asks the members of a broker group that has just changed. */
    static void afterChange(CommandSpec command, String nameServers, GroupRoster roster) throws InterruptedException {
        List<String> reachable = roster.nodes().stream()
                .filter(GroupRoster.Node::reachable)
                .map(GroupRoster.Node::id)
                .toList();
        long deadline = System.nanoTime() + REGISTRATION.toNanos();
        try (RpcClient rpc = RpcClients.create()) {
            Collection<NodeStatus> statuses = ask(rpc, nameServers, roster.group());
            while (statuses.stream().anyMatch(node -> !node.zone().isEmpty())
                    && !statuses.stream().map(NodeStatus::nodeId).toList().containsAll(reachable)
                    && System.nanoTime() - deadline < 0) {
                Thread.sleep(POLL_MILLIS);
                statuses = ask(rpc, nameServers, roster.group());
            }
            print(command, roster.group(), statuses);
        } catch (ClusterException e) {
            // The change is made, so the command must not fail because the NameServers have fallen silent since.
        }
    }

    private static Collection<NodeStatus> ask(RpcClient rpc, String nameServers, String group)
            throws InterruptedException {
        BrokerData registered = new RemoteCluster(rpc, nameServers).groups().get(group);
        return registered == null
                ? List.of()
                : new NodeProbe(rpc)
                        .statuses(List.copyOf(registered.brokerAddrs().values()))
                        .values();
    }

    private static void warn(CommandSpec command, String fact) {
        Terminal.inform(command, "warning: " + Terminal.escaped(fact));
    }
}
