package io.triadmq.ops.cli.broker;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.ConnectedProducer;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.ops.cli.input.DryRunOption;
import io.triadmq.ops.cli.input.Moments;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.protocol.body.QueryConsumeQueueResult;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code triad broker}, which inspects and manages broker groups and their nodes. */
@Command(
        name = "broker",
        description = {
            "Inspect, configure, add and drain brokers.",
            "For the health of the whole cluster, use triad status."
        },
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true,
        subcommands = {
            BrokerListCommand.class,
            BrokerConfigCommand.class,
            BrokerDrainCommand.class,
            BrokerForgetCommand.class
        })
public final class BrokerCommand {
    static final String NODE = "Node address (host:port), as shown by triad status.";

    @Spec
    private CommandSpec command;

    @Command(
            name = "show",
            description = "Show the runtime statistics of nodes.",
            footer = "triad broker show 127.0.0.1:10911",
            mixinStandardHelpOptions = true)
    int show(
            @Mixin NameServerOption nameServers,
            @Mixin OutputOption output,
            @Parameters(arity = "0..1", paramLabel = "NODE", description = NODE + " Default: all.") @Nullable
                    String node) {
        nameServers.requireOwnNode(node);
        try (Admin admin = nameServers.admin()) {
            output.show(queryNodes(admin, node, "name", admin.nodes()::numbers));
        }
        return ExitCode.OK;
    }

    /** Queries one node, or all nodes if {@code node} is null, and lists the returned name-value pairs. */
    static Listing queryNodes(
            Admin admin, @Nullable String node, String column, Function<String, Map<String, String>> ask) {
        if (node != null) {
            Listing listing = new Listing(column, "value");
            ask.apply(node).forEach(listing::row);
            return listing;
        }
        Listing listing = new Listing("node", column, "value");
        admin.groups().stream()
                .flatMap(group -> group.addresses().values().stream())
                .forEach(address -> ask.apply(address).forEach((name, value) -> listing.row(address, name, value)));
        return listing;
    }

    @Command(
            name = "add",
            description = {
                "Add a broker group that the cluster treats as a guest.",
                "A guest is a restored copy, a broker group of another cluster, or a forgotten one that runs again; triad status names it."
                        + " It brings no users and no deletions. A broker group with an empty store joins by itself."
            },
            footer = "triad broker add broker-c",
            mixinStandardHelpOptions = true)
    int add(
            @Mixin NameServerOption nameServers,
            @Parameters(paramLabel = "GROUP", description = "Broker group.") String group) {
        try (Admin admin = nameServers.admin()) {
            String remark = admin.brokerGroups().add(group);
            Terminal.say(command, "added broker group " + group + (remark.isEmpty() ? "" : ": " + remark));
        }
        return ExitCode.OK;
    }

    @Command(
            name = "promote",
            description = {
                "Let a restored copy serve at any NameServer.",
                "A copy was restored with --rename, or beside its running original. It serves only at the NameServers that it was"
                        + " restored for, and never at its original's. Promote it when it is to serve production."
            },
            footer = "triad broker promote broker-x",
            mixinStandardHelpOptions = true)
    int promote(
            @Mixin NameServerOption nameServers,
            @Parameters(paramLabel = "GROUP", description = "Broker group.") String group) {
        try (Admin admin = nameServers.admin()) {
            admin.brokerGroups().promote(group);
            Terminal.say(command, "promoted broker group " + group);
        }
        return ExitCode.OK;
    }

    @Command(
            name = "lead",
            description = "Transfer a broker group's leadership.",
            footer = "triad broker lead broker-a n1",
            mixinStandardHelpOptions = true)
    int lead(
            @Mixin NameServerOption nameServers,
            @Parameters(index = "0", paramLabel = "GROUP", description = "Broker group.") String group,
            @Parameters(
                            index = "1",
                            arity = "0..1",
                            paramLabel = "NODE",
                            description =
                                    "New leader: a node id such as n1, or a broker id from triad node list. Default: any follower.")
                    @Nullable
                    String node) {
        try (Admin admin = nameServers.admin()) {
            admin.transferLeader(group, node == null ? null : idOf(admin, group, node));
            Terminal.say(
                    command,
                    "requested a leadership transfer in " + group + (node == null ? "" : " to node " + node)
                            + "; see the leader with: triad status");
        }
        return ExitCode.OK;
    }

    /** Translates a numeric broker id, as RocketMQ's tools use, into a node id. Returns any other value unchanged. */
    private static String idOf(Admin admin, String group, String node) {
        if (!node.matches("[1-9][0-9]{0,5}")) {
            return node;
        }
        return admin.groups().stream()
                .filter(each -> each.brokerName().equals(group))
                .flatMap(each -> each.addresses().values().stream().limit(1))
                .map(admin::nodeStatus)
                .filter(status -> !status.peers().containsKey(node))
                .flatMap(status -> Stream.ofNullable(status.nodeIdOf(Integer.parseInt(node))))
                .findFirst()
                .orElse(node);
    }

    @Command(
            name = "terms",
            description = "Show the log range of each recent Raft term.",
            footer = "triad broker terms broker-a",
            mixinStandardHelpOptions = true)
    int terms(
            @Mixin NameServerOption nameServers,
            @Mixin OutputOption output,
            @Parameters(arity = "0..1", paramLabel = "GROUP", description = "Broker group. Default: all.") @Nullable
                    String only) {
        try (Admin admin = nameServers.admin()) {
            Listing listing = new Listing("broker", "node", "term", "begin", "end");
            for (GroupMembers group : admin.groups()) {
                if (only == null || only.equals(group.brokerName())) {
                    group.addresses()
                            .values()
                            .forEach(address -> admin.nodes()
                                    .terms(address)
                                    .forEach(term -> listing.row(
                                            group.brokerName(),
                                            address,
                                            term.epoch(),
                                            term.startOffset(),
                                            term.endOffset())));
                }
            }
            output.show(listing);
        }
        return ExitCode.OK;
    }

    @Command(
            name = "index",
            description = "Show a queue's index entries on one node.",
            footer = "triad broker index 127.0.0.1:10911 Orders 0 100",
            mixinStandardHelpOptions = true)
    int index(
            @Mixin NameServerOption nameServers,
            @Mixin OutputOption output,
            @Parameters(index = "0", paramLabel = "NODE", description = NODE) String node,
            @Parameters(index = "1", paramLabel = "TOPIC", description = "Name of the topic.") String topic,
            @Parameters(index = "2", paramLabel = "QUEUE", description = "Queue id.") int queue,
            @Parameters(index = "3", paramLabel = "OFFSET", description = "Offset of the first message.") long offset,
            @Option(
                            names = "--count",
                            paramLabel = "N",
                            defaultValue = "10",
                            description = "Entries to show. Default: 10.")
                    int count,
            @Option(
                            names = "--group",
                            paramLabel = "GROUP",
                            description = "Mark the entries that match this consumer group's tag filter.")
                    @Nullable
                    String group) {
        nameServers.requireOwnNode(node);
        try (Admin admin = nameServers.admin()) {
            Listing listing = new Listing("offset", "position", "bytes", "tagHash", "taken");
            QueryConsumeQueueResult found = admin.nodes().queueIndex(node, topic, queue, offset, count, group);
            long next = Math.max(offset, found.minQueueIndex());
            for (QueryConsumeQueueResult.Row row : found.queueData()) {
                listing.row(
                        next++,
                        row.physicOffset(),
                        row.physicSize(),
                        row.tagsCode(),
                        group == null ? null : row.eval());
            }
            output.show(listing);
        }
        return ExitCode.OK;
    }

    @Command(
            name = "writes",
            description = {
                "Turn writes to a broker group on or off.",
                "Consumers are not affected. The setting survives a restart of the NameServers."
            },
            footer = "triad broker writes broker-a off",
            mixinStandardHelpOptions = true)
    int writes(
            @Mixin NameServerOption nameServers,
            @Parameters(index = "0", paramLabel = "GROUP", description = "Broker group.") String group,
            @Parameters(index = "1", paramLabel = "on|off", description = "Whether producers may send to it.")
                    String state) {
        boolean allowed = isOn(state);
        try (Admin admin = nameServers.admin()) {
            admin.nodes().allowWrites(group, allowed);
            Terminal.say(command, "turned writes " + state + " for broker group " + group);
        }
        return ExitCode.OK;
    }

    /** @throws CommandFailure unless it is {@code on} or {@code off} */
    public static boolean isOn(String state) {
        if (!state.equals("on") && !state.equals("off")) {
            throw new CommandFailure(ExitCode.USAGE, "expected on or off, got '" + state + "'");
        }
        return state.equals("on");
    }

    @Command(
            name = "producers",
            description = "List connected producers.",
            footer = "triad broker producers",
            mixinStandardHelpOptions = true)
    int producers(
            @Mixin NameServerOption nameServers,
            @Mixin OutputOption output,
            @Parameters(arity = "0..1", paramLabel = "GROUP", description = "Producer group. Default: all.") @Nullable
                    String group) {
        try (Admin admin = nameServers.admin()) {
            Listing listing = new Listing("group", "client", "address", "language");
            for (ConnectedProducer producer : admin.producers()) {
                if (group == null || group.equals(producer.group())) {
                    listing.row(producer.group(), producer.clientId(), producer.address(), producer.language());
                }
            }
            output.show(listing);
            nameServers.warnOfMissingRows(admin.catalog().offlineGroups());
        }
        return ExitCode.OK;
    }

    @Command(
            name = "nameservers",
            description = "Show the settings of each NameServer.",
            footer = "triad broker nameservers",
            mixinStandardHelpOptions = true)
    int nameServers(@Mixin NameServerOption nameServers, @Mixin OutputOption output) {
        try (Admin admin = nameServers.admin()) {
            Listing listing = new Listing("nameserver", "key", "value");
            admin.nodes()
                    .nameServerSettings()
                    .forEach((address, settings) -> settings.forEach((key, value) -> listing.row(address, key, value)));
            output.show(listing);
        }
        return ExitCode.OK;
    }

    @Command(
            name = "clean",
            description = {"Delete a node's expired messages now.", "The node does not wait for the hour in deleteWhen."
            },
            footer = "triad broker clean 127.0.0.1:10911 --dry-run",
            mixinStandardHelpOptions = true)
    int clean(
            @Mixin NameServerOption nameServers,
            @Mixin DryRunOption dryRun,
            @Parameters(paramLabel = "NODE", description = NODE) String node) {
        nameServers.requireOwnNode(node);
        try (Admin admin = nameServers.admin()) {
            long hours = Long.parseLong(admin.nodes().settings(node).getOrDefault("fileReservedTime", "0"));
            long oldest = Long.parseLong(admin.nodes().numbers(node).getOrDefault("earliestMessageTimeStamp", "0"));
            dryRun.run(
                    "told " + node + " to delete messages older than " + hours
                            + " hours; its oldest message was stored at "
                            + Objects.requireNonNullElse(Moments.text(oldest), "an unknown time"),
                    () -> admin.nodes().deleteExpired(node));
        }
        return ExitCode.OK;
    }
}
