package io.triadmq.ops.cli;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMember;
import io.triadmq.client.admin.QueueProgress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The progress of a consumer group. */
@Command(
        name = "show",
        description = {"Shows how far a group is in each queue.", "Exit code 1 when there is no such group or topic."},
        mixinStandardHelpOptions = true)
final class GroupShowCommand implements Callable<Integer> {
    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OutputOption output;

    @Parameters(paramLabel = "GROUP", description = "Name of the group.")
    private String group;

    @Option(
            names = {"-t", "--topic"},
            paramLabel = "TOPIC",
            description = "Only this topic.")
    private @Nullable String topic;

    @Option(
            names = "--clients",
            description = "Which member consumes each queue, too; ? (null) if that may be one that does not tell.")
    private boolean withClients;

    @Override
    public Integer call() {
        try (Admin admin = nameServers.admin()) {
            List<QueueProgress> progress = admin.progress(group, topic);
            if (progress.isEmpty()) {
                KnownGroup.require(admin, group);
                if (topic != null && admin.topic(topic).isEmpty()) { // or a slip of the pen would pass for no backlog
                    throw new CommandFailure("there is no topic " + topic);
                }
            }
            List<GroupMember> members = admin.consumerGroups().members(group);
            QueueHolders holders = QueueHolders.ask(admin, group, withClients ? members : List.of());
            output.show(listing(progress, holders));
            holders.doubts().forEach(output::warn);
            if (members.stream().anyMatch(member -> member.model().equals("BROADCASTING"))) {
                output.warn("Members that broadcast keep their own offsets; for theirs: triad group client " + group
                        + " CLIENT");
            }
            if (!GroupMember.agree(members)) {
                output.warn("Its members differ in what they want or in their message model, so it misses messages:"
                        + " triad group members " + group);
            }
        }
        return ExitCode.OK;
    }

    private Listing listing(List<QueueProgress> progress, QueueHolders holders) {
        List<String> columns =
                new ArrayList<>(List.of("topic", "broker", "queue", "end", "saved", "left", "lastConsumed"));
        if (withClients) {
            columns.add("clients");
        }
        Listing listing = new Listing(columns.toArray(String[]::new));
        for (QueueProgress queue : progress) {
            List<@Nullable Object> row = new ArrayList<>();
            Collections.<@Nullable Object>addAll(
                    row,
                    queue.queue().topic(),
                    queue.queue().brokerName(),
                    queue.queue().queueId(),
                    queue.endOffset(),
                    queue.savedOffset(),
                    queue.lag(),
                    Moments.text(queue.lastConsumedMillis()));
            if (withClients) {
                row.add(cell(holders.of(queue.queue()), holders.doubts().isEmpty()));
            }
            listing.row(row.toArray());
        }
        return listing;
    }

    private @Nullable Object cell(List<String> clients, boolean allHaveTold) {
        if (clients.isEmpty() && !allHaveTold) {
            return output.isTable() ? "?" : null;
        }
        if (!output.isTable()) {
            return clients;
        }
        return clients.isEmpty() ? null : String.join(",", clients);
    }
}
