package io.triadmq.ops.cli.topic;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.client.admin.KeyValues;
import io.triadmq.client.admin.Layouts;
import io.triadmq.client.admin.TopicChange;
import io.triadmq.client.admin.TopicPlan;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.route.OrderConf;
import io.triadmq.ops.cli.input.AttributeFlags;
import io.triadmq.ops.cli.input.DryRunOption;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.input.OnlyClusterOption;
import io.triadmq.ops.cli.output.BarrierWarnings;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.protocol.attribute.TopicAttributes;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.catalog.TopicUpdate;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code triad topic create}, which creates a topic or updates its queues, permission and attributes.
 *
 * <p>The command also extends a topic to another broker group, as in {@code triad topic create Orders --group broker-b
 * --queues 8}. So do {@code triad config import} and {@code Admin.putTopic}. They copy its ordered mark and attributes,
 * unless you name others, and rewrite its order entry. The default is 8 queues, readable and writable. A
 * {@code reserve.time} must fit the {@code fileReservedTime} of each broker group that gets it, or the command changes
 * nothing. The new broker group has the consumer groups, users and quotas from the catalog. Consumer groups with
 * offsets elsewhere start with its first message, even if no member runs, and also after {@code mqadmin updateTopic}.
 * Retry topics come with a member's next heartbeat.
 */
@Command(
        name = "create",
        description = {
            "Create or update a topic.",
            "The command waits until clients can find the topic.",
            "By default, gRPC consumers get each key in order in every topic, and shared and POP consumers with"
                    + " --attributes +message.type=FIFO.",
            "An update changes only the options that you give. Removing queues needs --force, because"
                    + " consumers cannot read a removed queue's messages until it is added again.",
            "An update applies to the broker groups that have the topic. With --group or --cluster,"
                    + " other broker groups get it too, which moves sharding keys to other queues.",
            "Without --force, the keys of a topic with orderly consumers move in order, as with triad topic expand."
        },
        footer = "triad topic create Orders --queues 8",
        mixinStandardHelpOptions = true)
public final class TopicCreateCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OnlyClusterOption onlyCluster;

    @Mixin
    private DryRunOption dryRun;

    @Parameters(paramLabel = "TOPIC", description = "Name of the topic.")
    private String topic;

    @Option(
            names = {"-q", "--queues"},
            paramLabel = "N",
            description = "Queues in each broker group. Default: " + TopicSpec.DEFAULT_QUEUES + " for a new topic.")
    private @Nullable Integer queues;

    @Option(
            names = "--read-queues",
            paramLabel = "N",
            description = "Queues that consumers read. Set it above --queues to drain queues before removing them.")
    private @Nullable Integer readQueues;

    @Option(
            names = "--ordered",
            arity = "0..1",
            description = "Also write the topic's queues to " + KeyValues.ORDERED_TOPICS
                    + " at the NameServers, so that keys stay" + " in their queues while a whole broker group is down.")
    private @Nullable Boolean ordered;

    @Option(
            names = "--permission",
            paramLabel = "6|4|2",
            description = "6: read and write; 4: read only; 2: write only. Default: 6 for a new topic.")
    private @Nullable Integer permission;

    @Option(
            names = "--attributes",
            paramLabel = "+NAME=VALUE,-NAME",
            description = "Attributes to set and to remove, for example +dedup.uniqKey=2m.")
    private @Nullable String attributes;

    @Option(
            names = {"-g", "--group"},
            paramLabel = "GROUP",
            description = "Broker group, by name or by a node's host:port; may be repeated. Default: all for a new"
                    + " topic, otherwise those that have the topic.")
    private List<String> groups = new ArrayList<>();

    @Option(names = "--existing", description = "Only update the topic; fail if it does not exist.")
    private boolean existing;

    @Option(
            names = "--force",
            description =
                    "Remove queues even if they hold messages. If they are added again, consumers start them over.")
    private boolean force;

    @Override
    public Integer call() {
        requireSome(queues);
        requireSome(readQueues);
        Map<String, String> attributeChanges = changes(attributes);
        AttributeFlags.given(command, TopicAttributes.ALL).forEach((name, value) -> {
            if (attributeChanges.put(name, value) != null || attributeChanges.containsKey("-" + name)) {
                throw new CommandFailure(
                        ExitCode.USAGE, "attribute " + name + " is given by its own option and by --attributes");
            }
        });
        try (Admin admin = nameServers.admin()) {
            SortedMap<String, String> stale = admin.catalog().catchUp();
            Map<String, TopicConfig> present = admin.catalog().placement(topic);
            List<String> available = admin.catalog().availableGroups();
            List<String> allowed = targets(
                    admin.groups().stream()
                            .filter(group -> !groups.isEmpty() || available.contains(group.brokerName()))
                            .toList(),
                    admin.catalog().offline(topic).keySet());
            present.keySet().retainAll(allowed);
            if (existing && present.isEmpty()) {
                throw new CommandFailure(
                        "there is no topic " + topic + " in " + String.join(", ", allowed) + "; nothing is changed");
            }
            boolean spreads = !existing && (!groups.isEmpty() || onlyCluster.isGiven());
            if (queues != null && !spreads) {
                removeFormerGroups(admin, topic, present);
            }
            List<String> targets = present.isEmpty() || spreads ? allowed : List.copyOf(present.keySet());
            Integer readable = keepsLateQueue(admin, present) ? null : readable();
            TopicSpec wanted = new TopicSpec(topic, readable, queues, permission, ordered, attributeChanges);

            List<String> changed = targets.stream()
                    .filter(group -> !wanted.isNothing() || !present.containsKey(group))
                    .toList();
            if (changed.isEmpty() && !stale.isEmpty()) {
                // A stale copy may lack the topic's deletion, and the messages that follow would go to the trash.
                throw new CommandFailure(
                        "cannot confirm that topic " + topic + " exists: " + stale.get(stale.firstKey()));
            }
            TopicPlan plan = admin.planTopic(TopicChange.of(wanted, changed)
                    .withKeyOrder(
                            force ? TopicUpdate.KeyOrder.NEVER : TopicUpdate.KeyOrder.IF_ORDERED, Layouts.DEFAULT_PAUSE)
                    .withOrderEntry(Boolean.TRUE.equals(ordered)));
            Set<TopicPlan.Problem> accepted = force ? EnumSet.allOf(TopicPlan.Problem.class) : Set.of();
            plan.check(accepted);
            boolean inOrder = plan.movesKeysInOrder();
            if (inOrder) {
                BarrierWarnings.print(command, admin, topic);
            }
            if (dryRun.isGiven() && !changed.isEmpty()) {
                plan.parts().forEach(part -> dryRun.say(describe(plan, part)));
                return ExitCode.OK;
            }
            plan.apply(accepted);
            plan.awaitRoute();
            if (inOrder) {
                Terminal.say(
                        command,
                        "Each key keeps its order. RocketMQ's remoting producers are paused for "
                                + Layouts.DEFAULT_PAUSE.toSeconds() + " s.");
            }
            say(admin.catalog().placement(topic), targets, changed);
            sayOrderEntry(admin.orderEntry(topic), plan);
        }
        return ExitCode.OK;
    }

    /** A broker group without write queues has left the layout. It gets queues again only if the operator names it. */
    static void removeFormerGroups(Admin admin, String topic, Map<String, TopicConfig> present) {
        if (present.values().stream().anyMatch(now -> now.writeQueueNums() > 0)) {
            present.values()
                    .removeIf(
                            now -> now.writeQueueNums() == 0 && admin.layouts().isSupported(topic));
        }
    }

    /** Repeating the current number of queues must not fail because a change at feature level 4 has added a read queue for half messages. */
    private boolean keepsLateQueue(Admin admin, Map<String, TopicConfig> present) {
        return !force
                && readQueues == null
                && present.values().stream().allMatch(now -> Objects.equals(queues, now.writeQueueNums()))
                && present.values().stream().anyMatch(now -> now.readQueueNums() == now.writeQueueNums() + 1)
                && admin.layouts().isOrdered(topic);
    }

    /** Prints the topic's order entry, or warns if an existing entry overrides the change for producers. */
    private void sayOrderEntry(OrderConf entry, TopicPlan plan) {
        if (Boolean.TRUE.equals(ordered)) {
            Terminal.say(command, topic + " is ordered: producers use " + entry);
            return;
        }
        boolean defeats = ordered != null
                || plan.parts().stream()
                        .anyMatch(part -> entry.queues().getOrDefault(part.brokerName(), 0)
                                != part.after().writeQueueNums());
        if (defeats && !entry.equals(OrderConf.NONE)) {
            Terminal.inform(
                    command,
                    "Warning: producers still use " + entry + ", the entry of " + topic + " in "
                            + KeyValues.ORDERED_TOPICS
                            + ". To update it, add --ordered (mqadmin: -o true); to remove it: triad kv delete "
                            + KeyValues.ORDERED_TOPICS + " " + topic);
        }
    }

    private static void requireSome(@Nullable Integer number) {
        if (number != null && number < 1) {
            throw new CommandFailure(ExitCode.USAGE, "a topic needs at least one queue, got " + number);
        }
    }

    /** The requested number of read queues; null to keep the current number. */
    private @Nullable Integer readable() {
        return readQueues == null ? queues : readQueues;
    }

    /** Describes the change in one broker group for a dry run. */
    private String describe(TopicPlan plan, TopicPlan.Part part) {
        String group = part.brokerName();
        int read = part.after().readQueueNums();
        if (part.before() == null) {
            return "created " + topic + " in " + group;
        }
        if (read == part.readQueuesBefore()) {
            return "changed " + topic + " in " + group + ", keeping its queues";
        }
        return "given " + topic + " " + read + " queues in " + group + " instead of " + part.readQueuesBefore()
                + (part.hidesQueues()
                        ? ", and hidden " + plan.hiddenMessages(part) + " message(s) in the removed queues"
                        : "");
    }

    /** Reads {@code +name=value,-other}; a plain {@code name=value} counts as {@code +}. */
    private static Map<String, String> changes(@Nullable String text) {
        Map<String, String> changes = new HashMap<>();
        for (String change : text == null ? new String[0] : text.split(",")) {
            int equals = change.indexOf('=');
            if (change.startsWith("-")) {
                changes.put(change, "");
            } else if (equals > 0) {
                changes.put(change.substring(change.startsWith("+") ? 1 : 0, equals), change.substring(equals + 1));
            } else {
                throw new CommandFailure(
                        ExitCode.USAGE, "attribute '" + change + "' should be +name=value, or -name to remove it");
            }
        }
        return changes;
    }

    /** Names of the broker groups that may be changed, including those that have the topic and are offline. */
    private List<String> targets(List<GroupMembers> known, Set<String> offline) {
        if (known.isEmpty()) {
            throw new CommandFailure("the NameServers know no broker group yet; see triad status");
        }
        List<String> names = known.stream().map(GroupMembers::brokerName).toList();
        for (String group : groups) {
            if (!offline.contains(group) && known.stream().noneMatch(each -> isMeant(each, group))) {
                throw new CommandFailure("no broker group " + group + "; the cluster has " + String.join(", ", names));
            }
        }
        List<GroupMembers> targets = known.stream()
                .filter(group -> groups.isEmpty() || groups.stream().anyMatch(named -> isMeant(group, named)))
                .toList();
        onlyCluster.require(targets.stream().map(GroupMembers::cluster));
        return Stream.concat(
                        targets.stream().map(GroupMembers::brokerName),
                        offline.stream().filter(group -> groups.isEmpty() || groups.contains(group)))
                .distinct()
                .sorted()
                .toList();
    }

    private static boolean isMeant(GroupMembers group, String nameOrNode) {
        return group.brokerName().equals(nameOrNode) || group.addresses().containsValue(nameOrNode);
    }

    private void say(Map<String, TopicConfig> after, List<String> targets, List<String> changed) {
        PrintWriter out = command.commandLine().getOut();
        String permitted = permission == null ? "" : ", permission " + permission;
        for (String group : targets) {
            int now = Optional.ofNullable(after.get(group))
                    .map(TopicConfig::readQueueNums)
                    .orElse(0);
            String life = Optional.ofNullable(after.get(group))
                    .map(config -> config.attributes().get(TopicAttributes.TIME_TO_LIVE.name()))
                    .map(value -> ", time to live " + value)
                    .orElse("");
            out.println(
                    changed.contains(group)
                            ? topic + " has " + now + " queues in " + group + permitted + life
                            : topic + " exists, with " + now + " queues in " + group);
        }
        out.flush();
    }
}
