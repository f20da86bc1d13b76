package io.triadmq.ops.cli.group;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.ops.cli.input.DryRunOption;
import io.triadmq.ops.cli.input.Moments;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.CountProgress;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.cluster.Answer;
import io.triadmq.ops.cluster.BacklogQuery;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.catalog.DroppedTopics;
import io.triadmq.protocol.catalog.GroupDeletions;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.internal.Backlogs;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.transport.RpcClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Implements {@code triad group prune}, which lists all backlogs and deletes the abandoned ones. A backlog is abandoned
 * only if every broker group that knows it has seen no subscriber for its whole retention time.
 *
 * <p>A consumer group that still reads other topics loses only its offsets in the abandoned ones. The brokers measure
 * the time without a subscriber only once the upgrade is finalized. {@code triad status} warns of a backlog once it has
 * expired messages, or the disk is 70 % full.
 *
 * <p>The action {@code unknown} marks a backlog whose deletion failed after it may have begun. A second run lists the
 * backlogs that are left.
 */
@Command(
        name = "prune",
        description = {
            "List backlogs, and delete the abandoned ones.",
            "A backlog is abandoned if, for the whole retention time, its topic has had no subscriber in the consumer group and no"
                    + " offset has moved. Paused consumer groups and open dead letters are spared.",
            "A consumer group that has abandoned all its topics goes to the trash, unless it is a lane or has lanes. Any other loses its offsets in the abandoned"
                    + " topics. The brokers then delete the expired messages at once."
        },
        footer = {"triad group prune --dry-run", "triad group prune"},
        mixinStandardHelpOptions = true)
final class GroupPruneCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OutputOption output;

    @Mixin
    private DryRunOption dryRun;

    @Option(
            names = "--before",
            paramLabel = "TIME",
            description =
                    "Also spare the backlogs that have had a subscriber since this time: 2026-12-17T10:00, an age such as 90m,"
                            + " or epoch milliseconds.")
    private @Nullable String before;

    /** What has happened to a backlog. */
    private enum Action {
        DELETE_GROUP("delete group"),
        DROP_TOPIC("drop topic"),
        KEEP("keep"),
        UNKNOWN("unknown");

        final String text;

        Action(String text) {
            this.text = text;
        }
    }

    /** The result of one run so far. */
    private static final class Report {
        final Listing listing = new Listing("group", "topic", "messages", "expired", "unused since", "action");

        /** The consumer groups, by the text of their failure. One outage fails many. */
        final Map<String, Set<String>> failures = new LinkedHashMap<>();

        int deleted;
    }

    @Override
    public Integer call() {
        long beforeMillis = before == null ? Long.MAX_VALUE : Moments.parse(before);
        Report report = new Report();

        try (Admin admin = nameServers.admin();
                RpcClient rpc = RpcClients.create()) {
            List<List<Backlogs.Entry>> groups = survey(admin, rpc).values().stream()
                    .map(ofGroup -> List.copyOf(ofGroup.values()))
                    .toList();
            Set<String> deletable = deletableGroups(admin, groups, beforeMillis);
            new CountProgress(command, "pruning", groups.size(), "consumer groups")
                    .inParts(
                            groups,
                            GroupDeletions.MAX_GROUPS,
                            part -> prune(admin, part, beforeMillis, deletable, report));
            output.show(report.listing);
            output.note(dryRun.words("deleted " + report.deleted + " abandoned backlog(s)"));
            if (report.deleted > 0 && !dryRun.isGiven()) {
                freeDisks(admin);
            }
        }
        if (!report.failures.isEmpty()) {
            throw new CommandFailure(report.failures.entrySet().stream()
                    .map(each -> String.join(", ", each.getValue()) + ": " + each.getKey())
                    .collect(Collectors.joining("; ", "some deletions have failed: ", "")));
        }
        return ExitCode.OK;
    }

    /** The backlogs of the whole cluster, by consumer group and topic. */
    private static Map<String, Map<String, Backlogs.Entry>> survey(Admin admin, RpcClient rpc) {
        Set<String> offline = admin.catalog().offlineGroups();
        if (!offline.isEmpty()) {
            throw unanswered(String.join(", ", offline), "it is down");
        }
        Map<String, Map<String, Backlogs.Entry>> found = new TreeMap<>();
        for (GroupMembers brokers : admin.groups()) {
            String leader = brokers.addresses().get(0L);
            Answer<Backlogs> answer =
                    leader == null ? new Answer<>(null, "it has no leader") : BacklogQuery.ask(rpc, leader);
            Backlogs backlogs = answer.value();
            if (backlogs == null) {
                throw unanswered(brokers.brokerName(), answer.problem());
            }
            backlogs.entries()
                    .forEach(entry -> found.computeIfAbsent(entry.group(), _ -> new TreeMap<>())
                            .merge(entry.topic(), entry, Backlogs.Entry::plus));
        }
        return found;
    }

    private static CommandFailure unanswered(String brokerGroup, @Nullable String reason) {
        return new CommandFailure(
                "nothing is deleted, because broker group " + brokerGroup + " has not listed its backlogs: " + reason);
    }

    /** The consumer groups that may go as a whole. A failure here comes before the first deletion. */
    private static Set<String> deletableGroups(Admin admin, List<List<Backlogs.Entry>> groups, long beforeMillis) {
        // Open dead letters are never abandoned, so they keep their consumer group.
        Set<String> abandoned = groups.stream()
                .filter(entries -> backlogsIn(entries).findAny().isPresent()
                        && entries.stream().allMatch(entry -> entry.isAbandoned(beforeMillis)))
                .map(entries -> entries.getFirst().group())
                .collect(Collectors.toCollection(TreeSet::new));
        // A deleted lane's messages would go on waiting, and a deleted parent could return without lanes.
        abandoned.removeAll(GroupLanes.involvedAmong(admin, abandoned));
        return abandoned;
    }

    /** Lists the backlogs of some consumer groups, and deletes the abandoned ones. */
    private void prune(
            Admin admin, List<List<Backlogs.Entry>> groups, long beforeMillis, Set<String> deletable, Report report) {
        List<String> wholeGroups = new ArrayList<>();
        List<DroppedTopics.Item> topics = new ArrayList<>();
        for (List<Backlogs.Entry> entries : groups) {
            String group = entries.getFirst().group();
            if (deletable.contains(group)) {
                wholeGroups.add(group);
            } else {
                backlogsIn(entries)
                        .filter(entry -> entry.isAbandoned(beforeMillis)
                                && !entry.topic().equals(SystemTopic.retryTopic(group)))
                        .forEach(entry -> topics.add(new DroppedTopics.Item(group, entry.topic())));
            }
        }
        Map<String, Action> ofGroups =
                attempt(wholeGroups, group -> group, admin.consumerGroups()::deleteAll, Action.DELETE_GROUP, report);
        Map<DroppedTopics.Item, Action> ofTopics = attempt(
                topics, DroppedTopics.Item::group, admin.consumerGroups()::dropTopics, Action.DROP_TOPIC, report);
        for (Backlogs.Entry entry :
                groups.stream().flatMap(GroupPruneCommand::backlogsIn).toList()) {
            Action action = ofGroups.getOrDefault(
                    entry.group(),
                    ofTopics.getOrDefault(new DroppedTopics.Item(entry.group(), entry.topic()), Action.KEEP));
            report.deleted += action == Action.DELETE_GROUP || action == Action.DROP_TOPIC ? 1 : 0;
            Long idleSince = entry.idleSince();
            report.listing.row(
                    entry.group(),
                    entry.topic(),
                    entry.messages(),
                    entry.expired(),
                    idleSince == null ? null : Moments.text(idleSince),
                    action.text);
        }
    }

    private static Stream<Backlogs.Entry> backlogsIn(List<Backlogs.Entry> entries) {
        return entries.stream().filter(entry -> entry.messages() > 0);
    }

    /** Returns what has happened to each item, or would happen without the dry run. Records the failures. */
    private <T> Map<T, Action> attempt(
            List<T> items,
            Function<T, String> groupOf,
            Function<List<T>, Map<T, RequestFailedException>> deletion,
            Action ifDone,
            Report report) {
        Map<T, Action> actions = new HashMap<>();
        items.forEach(item -> actions.put(item, ifDone));
        if (!dryRun.isGiven()) {
            deletion.apply(items).forEach((item, failure) -> {
                actions.put(item, failure.code() == TriadCode.OUTCOME_UNKNOWN ? Action.UNKNOWN : Action.KEEP);
                report.failures
                        .computeIfAbsent(String.valueOf(failure.getMessage()), _ -> new TreeSet<>())
                        .add(groupOf.apply(item));
            });
        }
        return actions;
    }

    private void freeDisks(Admin admin) {
        for (GroupMembers brokers : admin.groups()) {
            for (String node : new TreeSet<>(brokers.addresses().values())) {
                try {
                    admin.nodes().deleteExpired(node);
                } catch (TriadClientException e) {
                    output.warn("Warning: " + node + " deletes its expired messages only at its usual time: "
                            + e.getMessage());
                }
            }
        }
    }
}
