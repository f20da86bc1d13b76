package io.triadmq.ops.cli.broker;

import io.triadmq.broker.cluster.upkeep.groups.NamespaceBacklog;
import io.triadmq.broker.config.GrpcConfig;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.protocol.cluster.DrainStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code triad broker config}, which shows or changes the settings of running brokers. */
@Command(
        name = "config",
        description = {
            "Show or change broker settings.",
            "The broker also writes a change to its configuration file.",
            "A change applies to the node's whole broker group. Only diskMaxUsedSpaceRatio applies to"
                    + " the one node."
        },
        footer = {"triad broker config 127.0.0.1:10911", "triad broker config 127.0.0.1:10911 fileReservedTime=168"},
        mixinStandardHelpOptions = true)
final class BrokerConfigCommand implements Callable<Integer> {
    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OutputOption output;

    @Parameters(index = "0", arity = "0..1", paramLabel = "NODE", description = BrokerCommand.NODE + " Default: all.")
    private @Nullable String node;

    @Parameters(index = "1", arity = "0..1", paramLabel = "KEY=VALUE", description = "The setting to change.")
    private @Nullable String change;

    @Option(
            names = "--cluster",
            paramLabel = "NAME",
            description = "Change the setting on every node of this cluster. Omit NODE.")
    private @Nullable String cluster;

    @Option(
            names = "--ignore",
            paramLabel = "TOPIC",
            split = ",",
            description = "For " + GrpcConfig.NAMESPACES
                    + ": topics that no gRPC client with a namespace reads, so they may have a backlog."
                    + " A final * matches any ending.")
    private List<String> ignored = new ArrayList<>();

    @Override
    public Integer call() {
        if (cluster == null) {
            nameServers.requireOwnNode(node);
        }
        try (Admin admin = nameServers.admin()) {
            if (cluster != null) {
                if (node == null || change != null) {
                    throw new CommandFailure(ExitCode.USAGE, "--cluster takes KEY=VALUE and no NODE");
                }
                change(admin, nodesOf(admin, cluster), node);
            } else if (node != null && change != null) {
                change(admin, List.of(node), change);
            } else {
                output.show(BrokerCommand.queryNodes(admin, node, "key", admin.nodes()::settings));
            }
        }
        return ExitCode.OK;
    }

    private static List<String> nodesOf(Admin admin, String cluster) {
        List<String> nodes = admin.groups().stream()
                .filter(group -> group.cluster().equals(cluster))
                .map(GroupMembers::addresses)
                .flatMap(addresses -> addresses.values().stream())
                .toList();
        if (nodes.isEmpty()) {
            throw new CommandFailure("the NameServers know no broker of cluster " + cluster);
        }
        return nodes;
    }

    private void change(Admin admin, List<String> nodes, String setting) {
        int middle = setting.indexOf('=');
        if (middle < 1) {
            throw new CommandFailure(ExitCode.USAGE, "'" + setting + "' is not KEY=VALUE");
        }
        String value = setting.substring(middle + 1);
        if (setting.substring(0, middle).equals(GrpcConfig.NAMESPACES) && value.matches("(?i)true|false")) {
            if (!value.equalsIgnoreCase(admin.nodes().settings(nodes.get(0)).get(GrpcConfig.NAMESPACES))) {
                requireNoBacklog(admin, Boolean.parseBoolean(value));
                value += NamespaceBacklog.CHECKED;
            }
        } else if (!ignored.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, "--ignore needs " + GrpcConfig.NAMESPACES + "=true or false");
        }
        for (String each : nodes) {
            admin.nodes()
                    .changeSetting(each, setting.substring(0, middle), value)
                    .ifPresentOrElse(
                            output::note, () -> output.note("changed " + setting.substring(0, middle) + " on " + each));
        }
    }

    private void requireNoBacklog(Admin admin, boolean separate) {
        Set<String> groups = new TreeSet<>();
        admin.groups().forEach(group -> groups.add(group.brokerName()));
        for (String expected : admin.brokerGroups().expected().keySet()) {
            if (!groups.contains(expected)) {
                throw new CommandFailure(
                        "broker group " + expected + " is down, so its backlog is unknown; start it first");
            }
        }
        List<DrainStatus.Item> items = groups.stream()
                .flatMap(group -> admin.brokerGroups().drainStatus(group).items().stream())
                .filter(item -> !isIgnored(Objects.toString(item.topic(), "")))
                .toList();
        NamespaceBacklog.refusal(separate, items).ifPresent(reason -> {
            throw new CommandFailure(reason);
        });
    }

    private boolean isIgnored(String topic) {
        return ignored.stream()
                .anyMatch(name -> name.endsWith("*")
                        ? topic.startsWith(name.substring(0, name.length() - 1))
                        : topic.equals(name));
    }
}
