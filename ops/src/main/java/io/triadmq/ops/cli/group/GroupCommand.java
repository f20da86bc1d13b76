package io.triadmq.ops.cli.group;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMember;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.QueueProgress;
import io.triadmq.client.admin.ResetPlan;
import io.triadmq.ops.cli.input.AttributeFlags;
import io.triadmq.ops.cli.input.DryRunOption;
import io.triadmq.ops.cli.input.Moments;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.input.OnlyBrokerOption;
import io.triadmq.ops.cli.input.OnlyClusterOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.ops.cli.trash.PurgeCommand;
import io.triadmq.ops.cli.trash.UndeleteCommand;
import io.triadmq.ops.cluster.ConsumerSurvey;
import io.triadmq.ops.cluster.OpenLetters;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.ops.migrate.SystemNames;
import io.triadmq.protocol.attribute.GroupAttributes;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.internal.ShellWords;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.transport.RpcClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code triad group}, which manages consumer groups and their offsets.
 *
 * <p>An offset reset to a time keeps the topic's waiting retries, including resent dead letters, so a message can
 * arrive both from its queue and as a retry. {@code --forward-only} drops the retries of the messages before the time,
 * and leaves alone the queues that have passed it. {@code --to now} and {@code triad group delete --topic} drop all of
 * them. {@code triad group clone} copies them over the target's. A reset counts the messages that come again, those
 * that it skips, and the waiting retries. Every broker group must have a leader.
 *
 * <p>The failed messages of POP and gRPC consumers stay in their queues, and hold the offset back. So a reset to a
 * later time also repeats the acknowledged messages after the oldest of them. Dead letters always stay. After a reset
 * that skips messages, RocketMQ's push consumer drops what it has fetched, and pauses for up to 10 s per broker group.
 */
@Command(
        name = "group",
        description = "Manage consumer groups: see lag, reset offsets.",
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true,
        subcommands = {
            GroupShowCommand.class,
            GroupSkipCommand.class,
            GroupModeCommand.class,
            GroupSettingsCommand.class,
            GroupClientCommand.class,
            GroupLoadCommand.class,
            GroupPruneCommand.class,
            PassedOverCommand.Replay.class,
            PassedOverCommand.Dismiss.class,
            UndeleteCommand.OfGroup.class,
            PurgeCommand.OfGroup.class
        })
public final class GroupCommand {
    @Spec
    private CommandSpec command;

    @Command(
            name = "list",
            description = {
                "List consumer groups with their lag and state.",
                "The column LEFT is the lag: the number of messages not yet consumed. INTERNAL marks the consumer groups of tools.",
                "STATE is ok, behind, stopped, failing or stuck. It is unknown (-) while a broker group has no leader of 0.8.0 or later, and sometimes just after an election.",
                "CAUSE is that of the worst topic; triad group show gives each topic's."
            },
            footer = "triad group list",
            mixinStandardHelpOptions = true)
    int list(@Mixin NameServerOption nameServers, @Mixin OutputOption output) throws InterruptedException {
        try (Admin admin = nameServers.admin();
                RpcClient rpc = RpcClients.create()) {
            Listing listing = new Listing(
                    "group",
                    "members",
                    "left",
                    "subscriptions",
                    "paused",
                    "internal",
                    "state",
                    "waiting retries",
                    "cause");
            ConsumerSurvey survey = ConsumerSurvey.of(rpc, admin, null);
            Set<String> paused = admin.consumerGroups().paused();
            for (String group : admin.consumerGroups().names()) {
                List<GroupMember> members = admin.consumerGroups().members(group);
                long left = admin.consumerGroups().availableProgress(group, null).stream()
                        .mapToLong(QueueProgress::lag)
                        .sum();
                listing.row(
                        group,
                        members.size(),
                        left,
                        GroupMember.agree(members) ? "agree" : "differ",
                        paused.contains(group),
                        SystemNames.isSystemGroup(group) ? "system" : null,
                        survey.label(group),
                        survey.hasLowerBounds() ? null : survey.entry(group).waitingRetries(),
                        survey.cause(group));
            }
            output.show(listing);
            nameServers.warnOfOffline(admin.catalog().offlineGroups());
        }
        return ExitCode.OK;
    }

    @Command(
            name = "members",
            description = {
                "List connected consumers and their subscriptions.",
                "Exit code 1 when the consumer group does not exist, or its members differ in"
                        + " subscription or message model (CLUSTERING, BROADCASTING). That is normal only"
                        + " during a deployment."
            },
            footer = "triad group members billing",
            mixinStandardHelpOptions = true)
    int members(
            @Mixin NameServerOption nameServers,
            @Mixin OutputOption output,
            @Parameters(paramLabel = "GROUP", description = "Name of the consumer group.") String group) {
        try (Admin admin = nameServers.admin()) {
            List<GroupMember> members = admin.consumerGroups().members(group);
            if (members.isEmpty()) {
                KnownGroup.require(admin, group);
            }
            Listing listing = new Listing("client", "address", "language", "model", "topic", "wants");
            for (GroupMember member : members) {
                new TreeMap<>(member.subscriptions())
                        .forEach((topic, wanted) -> listing.row(
                                member.clientId(), member.address(), member.language(), member.model(), topic, wanted));
            }
            output.show(listing);
            if (!GroupMember.agree(members)) {
                throw new CommandFailure("the members of " + group
                        + " differ in subscription or message model, so some may be idle, and it may miss messages; give all of them the"
                        + " same subscription and model, or separate consumer groups");
            }
        }
        return ExitCode.OK;
    }

    @Command(
            name = "filtered",
            description = {
                "Count messages skipped by tag or SQL92 filters.",
                "A node's counts restart at 0 when the node restarts."
            },
            footer = "triad group filtered billing",
            mixinStandardHelpOptions = true)
    int filtered(
            @Mixin NameServerOption nameServers,
            @Mixin OutputOption output,
            @Parameters(arity = "0..1", paramLabel = "GROUP", description = "Consumer group. Default: all.") @Nullable
                    String group) {
        try (Admin admin = nameServers.admin()) {
            Listing listing = new Listing("group", "filteredOut");
            if (group == null) {
                admin.consumerGroups().filteredOut().forEach(listing::row);
            } else {
                KnownGroup.require(admin, group);
                admin.consumerGroups()
                        .settingsOf(group); // fails for a consumer group whose counts the brokers would leave out
                listing.row(group, admin.consumerGroups().filteredOut().getOrDefault(group, 0L));
            }
            output.show(listing);
            output.warn("Each node counts since its last start. The counts of stopped nodes are missing.");
        }
        return ExitCode.OK;
    }

    @Command(
            name = "create",
            description = {"Create or update a consumer group.", "An update changes only the options that you give."},
            footer = {
                "triad group create billing --retries 5",
                "triad group create billing --topic Orders",
                "triad group create billing-test --lane-of billing --lane test"
            },
            mixinStandardHelpOptions = true)
    int create(
            @Mixin NameServerOption nameServers,
            @Mixin OnlyClusterOption onlyCluster,
            @Mixin OnlyBrokerOption onlyBroker,
            @Parameters(paramLabel = "GROUP", description = "Name of the consumer group.") String group,
            @Option(
                            names = "--retries",
                            paramLabel = "N",
                            description = "Retries before a message becomes a dead letter. Default: "
                                    + GroupSpec.DEFAULT_RETRIES + ", and no limit for ordered delivery.")
                    @Nullable
                    Integer retries,
            @Option(names = "--default-retries", description = "Undo --retries.") boolean defaultRetries,
            @Option(names = "--paused", negatable = true, description = "Pause or resume consumption.") @Nullable
                    Boolean paused,
            @Option(
                            names = "--orderly",
                            negatable = true,
                            description =
                                    "Deliver all topics, or none, in order to gRPC and shared consumers."
                                            + " Default: FIFO topics, and for gRPC consumers also the keyed messages of other topics.")
                    @Nullable
                    Boolean orderly,
            @Option(names = "--default-order", description = "Undo --orderly, --no-orderly and --order-per-key.")
                    boolean defaultOrder,
            @Mixin StartOptions start) {
        CommandSpec create =
                Objects.requireNonNull(command.subcommands().get("create")).getCommandSpec();
        Map<String, String> attributes = AttributeFlags.given(create, GroupAttributes.ALL);
        if (GroupAttributes.ORDER_PER_KEY.read(attributes) && Boolean.FALSE.equals(orderly)) {
            throw new CommandFailure(ExitCode.USAGE, "--order-per-key implies --orderly; leave out --no-orderly");
        }
        if (defaultOrder && (orderly != null || GroupAttributes.ORDER_PER_KEY.read(attributes))) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--default-order undoes the other options for order; give only one");
        }
        if (attributes.containsKey(GroupAttributes.LANE_OF.name())
                        != attributes.containsKey(GroupAttributes.LANE.name())
                || Stream.of(GroupAttributes.LANE_OF, GroupAttributes.LANE)
                        .anyMatch(part -> "".equals(attributes.get(part.name())))) {
            throw new CommandFailure(ExitCode.USAGE, "a lane needs both --lane-of GROUP and --lane LANE");
        }
        if (defaultRetries && retries != null) {
            throw new CommandFailure(ExitCode.USAGE, "--default-retries undoes --retries; give only one");
        }
        if (retries != null && retries < 0) {
            throw new CommandFailure(ExitCode.USAGE, "--retries must be 0 or more, got " + retries);
        }
        try (Admin admin = nameServers.admin()) {
            onlyCluster.require(admin);
            onlyBroker.require(admin);
            start.require(admin);
            boolean existed = admin.consumerGroups().names().contains(group);
            boolean endsLanes = existed
                    && attributes.containsKey(GroupAttributes.LANES.name())
                    && !GroupAttributes.LANES.read(attributes)
                    && GroupLanes.of(admin, group).hasLanes();
            admin.consumerGroups().change(group, known -> {
                GroupSpec spec = new GroupSpec(
                        group,
                        paused == null ? known.consumes() : !paused,
                        known.broadcasts(),
                        known.retries(),
                        null,
                        attributes);
                spec = retries == null ? spec : spec.withRetries(retries);
                spec = defaultRetries ? spec.withDefaultRetries() : spec;
                spec = orderly == null ? spec : spec.withOrderly(orderly);
                return defaultOrder ? spec.withDefaultOrder() : spec;
            });
            boolean named = retries != null
                    || defaultRetries
                    || paused != null
                    || orderly != null
                    || defaultOrder
                    || !attributes.isEmpty();
            Terminal.say(
                    command,
                    !existed
                            ? "Created consumer group " + group
                            : named ? "Changed consumer group " + group : "Consumer group " + group + " exists");
            if (endsLanes) {
                Terminal.inform(
                        command,
                        "All messages that waited for a lane of " + group + " are given up. " + group
                                + " gets every later message, whatever its lane.");
            } else if (!existed && attributes.containsKey(GroupAttributes.LANE_OF.name())) {
                Terminal.inform(
                        command,
                        "Consumer groups without lanes get this lane's messages too. To keep them from one, run:"
                                + " triad group create GROUP --lanes");
            }
            start.save(admin, group, line -> Terminal.say(command, line));
        }
        return ExitCode.OK;
    }

    @Command(
            name = "reset",
            description = {
                "Reset a consumer group's offsets to a point in time.",
                "A reset to a time skips nothing: a queue that is behind the time keeps its offset. A reset to now skips the"
                        + " backlog, and drops the topic's waiting retries. Consumers may keep running.",
                "The reset is atomic within each broker group. It starts only if every broker group has a leader."
            },
            footer = {
                "triad group reset billing --topic Orders --to begin",
                "triad group reset billing --topic Orders --to 90m --dry-run"
            },
            mixinStandardHelpOptions = true)
    int reset(
            @Mixin NameServerOption nameServers,
            @Mixin OutputOption output,
            @Parameters(paramLabel = "GROUP", description = "Name of the consumer group.") String group,
            @Option(
                            names = {"-t", "--topic"},
                            paramLabel = "TOPIC",
                            required = true,
                            description = "Topic whose offsets to reset.")
                    String topic,
            @Option(
                            names = "--to",
                            paramLabel = "TIME",
                            required = true,
                            description =
                                    "Target time: begin, now, 2026-12-17T10:00, an age such as 90m, or epoch milliseconds.")
                    String time,
            @Mixin ResetOptions options,
            @Option(names = "--dry-run", description = "Show the new offsets, and change nothing.") boolean dryRun) {
        options.requireValid();
        long millis = Moments.parse(time);
        try (Admin admin = nameServers.admin()) {
            Map<MessageQueue, Long> before = new HashMap<>();
            admin.progress(group, topic).forEach(queue -> before.put(queue.queue(), queue.savedOffset()));
            Optional<ResetPlan> plan;
            Map<MessageQueue, Long> after = new TreeMap<>();
            if (dryRun) {
                plan = Optional.of(options.plan(admin, group, topic, millis));
                plan.get().queues().forEach(queue -> after.put(queue.queue(), queue.after()));
            } else {
                plan = options.planIfPossible(admin, group, topic, millis);
                after.putAll(options.reset(admin, group, topic, millis));
            }
            Listing listing = new Listing("broker", "queue", "before", dryRun ? "would be" : "now");
            after.forEach(
                    (queue, offset) -> listing.row(queue.brokerName(), queue.queueId(), before.get(queue), offset));
            output.show(listing);
            plan.ifPresentOrElse(
                    counted -> options.describe(counted, millis, output),
                    () -> output.warn("Warning: the brokers could not count the messages that this reset affects."));
            admin.catalog()
                    .offline(topic)
                    .keySet()
                    .forEach(down -> output.warn("Warning: broker group " + down
                            + " is down and keeps its offsets. Repeat the reset when it is back."));
            if (!dryRun) {
                output.note("reset the offsets of " + group + " in " + after.size() + " queue(s) of " + topic);
            }
            GroupLanes.of(admin, group).describe().ifPresent(output::note);
            if (!admin.consumerGroups().names().contains(group)) {
                output.warn(
                        "Consumer group " + group
                                + " does not exist yet; check the name. A new consumer group of that name starts at these offsets.");
            }
            List<GroupMember> members = admin.consumerGroups().members(group);
            if (members.stream().anyMatch(GroupMember::pops)
                    && plan.filter(counted -> counted.skipped() > 0).isPresent()) {
                output.warn("Warning: running gRPC and POP consumers still handle the skipped messages that they"
                        + " have already fetched. Restart them to prevent that.");
            }
            if (members.stream().anyMatch(member -> member.model().equals("BROADCASTING"))) {
                output.warn("Broadcasting consumers keep their own offsets. Some may ignore the reset, and the lag"
                        + " shown does not fall as they consume.");
            }
        }
        return ExitCode.OK;
    }

    @Command(
            name = "clone",
            description = {
                "Copy offsets to another consumer group.",
                "The waiting retries are copied too, and replace the target's. Dead letters are not. Stop the target's"
                        + " consumers first."
            },
            footer = "triad group clone billing billing-v2 --topic Orders",
            mixinStandardHelpOptions = true)
    int clone(
            @Mixin NameServerOption nameServers,
            @Mixin OutputOption output,
            @Parameters(index = "0", paramLabel = "FROM", description = "Source consumer group.") String from,
            @Parameters(index = "1", paramLabel = "TO", description = "Target consumer group.") String to,
            @Option(
                            names = {"-t", "--topic"},
                            paramLabel = "TOPIC",
                            description = "Only this topic.")
                    @Nullable
                    String topic,
            @Option(names = "--dry-run", description = "Show the new offsets, and change nothing.") boolean dryRun) {
        try (Admin admin = nameServers.admin()) {
            List<QueueProgress> source = admin.progress(from, topic).stream()
                    .filter(queue -> topic != null || !queue.queue().topic().equals(SystemTopic.retryTopic(from)))
                    .toList();
            if (source.isEmpty()) {
                throw new CommandFailure(
                        "consumer group " + from + " has no offsets" + (topic == null ? "" : " in topic " + topic)
                                + ", so nothing is changed; see triad group list");
            }
            long retries = admin.consumerGroups().waitingRetries(from, topic);
            warnOfWorkThatACloneLoses(admin, from, to, topic, output);
            GroupLanes target = GroupLanes.of(admin, to);
            GroupLanes.of(admin, from).checkClone(target, output);
            if (!dryRun) {
                admin.consumerGroups().cloneOffsets(from, to, topic);
                output.note("copied the offsets of " + source.size() + " queue(s) from " + from + " to " + to
                        + ", with " + (target.isInvolved() && retries > 0 ? "at most " : "") + retries
                        + " waiting retries");
                return ExitCode.OK;
            }
            admin.consumerGroups().requireNoMembers(to);
            Map<MessageQueue, Long> before = new HashMap<>();
            admin.progress(to, topic).forEach(queue -> before.put(queue.queue(), queue.savedOffset()));
            Listing listing = new Listing("topic", "broker", "queue", "before", "would be");
            for (QueueProgress queue : source) {
                listing.row(
                        queue.queue().topic(),
                        queue.queue().brokerName(),
                        queue.queue().queueId(),
                        before.get(queue.queue()),
                        queue.savedOffset());
            }
            output.show(listing);
            if (retries > 0) {
                output.note("would have copied " + retries + " waiting retries too");
            }
        }
        return ExitCode.OK;
    }

    private static void warnOfWorkThatACloneLoses(
            Admin admin, String from, String to, @Nullable String topic, OutputOption output) {
        long letters = OpenLetters.count(admin, from);
        if (letters > 0) {
            output.warn("Warning: " + letters + " open dead letter(s) stay with " + from + ", and are not copied.");
        }
        for (String name : admin.consumerGroups().brokerGroupsWithoutRetryCounts(from)) {
            output.warn("Warning: broker group " + name + " cannot count or copy waiting retries, so " + to
                    + " does not get them.");
        }
        long replaced = admin.consumerGroups().waitingRetries(to, topic);
        if (replaced > 0) {
            output.warn("Warning: the clone drops up to " + replaced + " waiting retries of " + to + ".");
        }
    }

    @Command(
            name = "delete",
            description = {
                "Delete a consumer group, or one of its topics.",
                "Its offsets and pending retries go to the trash with it; see triad group undelete. Stop its consumers first.",
                "With --topic, only its offsets and retries in that topic are deleted, and not to the trash. Consumers of its other topics may"
                        + " keep running."
            },
            footer = {"triad group delete billing --dry-run", "triad group delete billing --topic Refunds"},
            mixinStandardHelpOptions = true)
    int delete(
            @Mixin NameServerOption nameServers,
            @Mixin OnlyClusterOption onlyCluster,
            @Mixin OnlyBrokerOption onlyBroker,
            @Mixin DryRunOption dryRun,
            @Parameters(paramLabel = "GROUP", description = "Name of the consumer group.") String group,
            @Option(
                            names = "--keep-offsets",
                            description = "Keep the offsets for a later consumer group of the same name.")
                    boolean keepOffsets,
            @Option(
                            names = {"-t", "--topic"},
                            paramLabel = "TOPIC",
                            description = "Drop only this topic, which no member subscribes to.")
                    @Nullable
                    String topic) {
        if (topic != null && keepOffsets) {
            throw new CommandFailure(ExitCode.USAGE, "--topic deletes only offsets; leave out --keep-offsets");
        }
        try (Admin admin = nameServers.admin()) {
            onlyCluster.require(admin);
            onlyBroker.require(admin);
            if (topic != null) {
                dropTopic(admin, dryRun, group, topic);
                return ExitCode.OK;
            }
            admin.consumerGroups().requireNoMembers(group);
            KnownGroup.requireDeletable(admin, group, keepOffsets);
            GroupLanes lanes = GroupLanes.of(admin, group);
            lanes.requireDeletable();
            long retries = visibleRetries(admin, group);
            long letters = OpenLetters.count(admin, group);
            dryRun.run(
                    "deleted consumer group " + group + (keepOffsets ? " and kept its offsets" : "")
                            + (retries == 0 ? "" : "; its " + retries + " waiting retries go to the trash")
                            + (letters == 0 ? "" : "; its " + letters + " open dead letter(s) stay")
                            + lanes.afterDeletion(),
                    () -> admin.consumerGroups().delete(group, !keepOffsets));
        }
        return ExitCode.OK;
    }

    /** Returns 0 if the user may not count them, because a deletion needs no Get. */
    private static long visibleRetries(Admin admin, String group) {
        try {
            return admin.consumerGroups().waitingRetries(group, null);
        } catch (RequestFailedException e) {
            if (e.code() != ResponseCode.NO_PERMISSION) {
                throw e;
            }
            return 0;
        }
    }

    private void dropTopic(Admin admin, DryRunOption dryRun, String group, String topic) {
        KnownGroup.require(admin, group);
        List<QueueProgress> queues = admin.consumerGroups().availableProgress(group, null).stream()
                .filter(queue -> queue.queue().topic().equals(topic))
                .toList();
        if (queues.isEmpty()) {
            throw new CommandFailure("consumer group " + group + " does not read topic " + topic
                    + ", so nothing is changed; see triad group show " + ShellWords.quote(group));
        }
        admin.consumerGroups().checkDropTopic(group, topic);
        long unread = queues.stream().mapToLong(QueueProgress::lag).sum();
        long retries = admin.consumerGroups().waitingRetries(group, topic);
        dryRun.run(
                "dropped topic " + topic + " from consumer group " + group + ", with " + unread + " unread message(s)"
                        + (retries == 0 ? "" : " and " + retries + " waiting retries"),
                () -> admin.consumerGroups().dropTopic(group, topic));
        admin.catalog()
                .offline(topic)
                .keySet()
                .forEach(down -> Terminal.say(
                        command,
                        "Broker group " + down
                                + " is down and keeps its offsets. Repeat the command when it is back."));
    }
}
