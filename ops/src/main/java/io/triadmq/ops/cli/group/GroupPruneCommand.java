package io.triadmq.ops.cli.group;

import io.triadmq.client.TriadClientException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.ops.cli.input.DryRunOption;
import io.triadmq.ops.cli.input.Moments;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.cluster.Answer;
import io.triadmq.ops.cluster.BacklogQuery;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.internal.Backlogs;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.transport.RpcClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Implements {@code triad group prune}, which lists all backlogs and deletes the abandoned ones. A backlog is abandoned
 * only if every broker group that knows it has seen no subscriber for its whole retention time.
 *
 * <p>A consumer group that still reads other topics loses only its offsets in the abandoned ones. The brokers measure
 * the time without a subscriber only once the upgrade is finalized. {@code triad status} warns of a backlog once it has
 * expired messages, or the disk is 70 % full.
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

    @Override
    public Integer call() {
        long beforeMillis = before == null ? Long.MAX_VALUE : Moments.parse(before);
        Listing listing = new Listing("group", "topic", "messages", "expired", "unused since", "action");
        List<String> failures = new ArrayList<>();
        try (Admin admin = nameServers.admin();
                RpcClient rpc = RpcClients.create()) {
            int deleted = 0;
            for (Map<String, Backlogs.Entry> ofGroup : survey(admin, rpc).values()) {
                deleted += prune(admin, List.copyOf(ofGroup.values()), beforeMillis, listing, failures);
            }
            output.show(listing);
            output.note(dryRun.words("deleted " + deleted + " abandoned backlog(s)"));
            if (deleted > 0 && !dryRun.isGiven()) {
                freeDisks(admin);
            }
        }
        if (!failures.isEmpty()) {
            throw new CommandFailure("some abandoned backlogs stay: " + String.join("; ", failures));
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

    /** Lists one consumer group's backlogs, deletes the abandoned ones, and returns their number. */
    private int prune(
            Admin admin, List<Backlogs.Entry> entries, long beforeMillis, Listing listing, List<String> failures) {
        String group = entries.getFirst().group();
        List<Backlogs.Entry> backlogs =
                entries.stream().filter(entry -> entry.messages() > 0).toList();
        // Open dead letters are never abandoned, so they keep their consumer group.
        boolean whole = !backlogs.isEmpty()
                && entries.stream().allMatch(entry -> entry.isAbandoned(beforeMillis))
                // A deleted lane's messages would go on waiting, and a deleted parent could return without lanes.
                && !GroupLanes.of(admin, group).isInvolved();
        boolean groupDeleted = whole
                && attempt(group, failures, () -> {
                    GroupCommand.requireNoMembers(admin, group);
                    admin.consumerGroups().delete(group, /* withOffsets= */ true);
                });
        int deleted = 0;
        for (Backlogs.Entry entry : backlogs) {
            boolean dropped = !whole
                    && entry.isAbandoned(beforeMillis)
                    && !entry.topic().equals(SystemTopic.retryTopic(group))
                    && attempt(group, failures, () -> admin.consumerGroups().dropTopic(group, entry.topic()));
            deleted += groupDeleted || dropped ? 1 : 0;
            Long idleSince = entry.idleSince();
            listing.row(
                    group,
                    entry.topic(),
                    entry.messages(),
                    entry.expired(),
                    idleSince == null ? null : Moments.text(idleSince),
                    groupDeleted ? "delete group" : dropped ? "drop topic" : "keep");
        }
        return deleted;
    }

    /** One consumer group that has just come back must not keep the others from being deleted. */
    private boolean attempt(String group, List<String> failures, Runnable deletion) {
        try {
            if (!dryRun.isGiven()) {
                deletion.run();
            }
            return true;
        } catch (TriadClientException | CommandFailure e) {
            failures.add(group + ": " + e.getMessage());
            return false;
        }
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
