package io.triadmq.ops.cli.topic;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.ScheduledMessages;
import io.triadmq.client.admin.TopicDeletion;
import io.triadmq.ops.cli.input.DryRunOption;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.input.OnlyClusterOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Deletes a topic. */
@Command(
        name = "delete",
        description = {
            "Delete a topic and its messages.",
            "It stays in the trash until retention ends; see triad topic undelete. A new topic of that name gets none of its messages."
        },
        footer = "triad topic delete Orders --dry-run",
        mixinStandardHelpOptions = true)
final class TopicDeleteCommand implements Callable<Integer> {
    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OnlyClusterOption onlyCluster;

    @Mixin
    private DryRunOption dryRun;

    @Parameters(paramLabel = "TOPIC", description = "Name of the topic.")
    private String topic;

    @Override
    public Integer call() {
        try (Admin admin = nameServers.admin()) {
            onlyCluster.require(admin);
            TopicDeletion plan = admin.planTopicDeletion(topic)
                    .orElseThrow(() -> new CommandFailure(admin.catalog().whyNoRoute(topic)));
            nameServers.warnOfOffline(plan.offline());
            if (plan.pendingTransactions()) {
                nameServers.warn(
                        "the deletion includes pending transactional messages; see triad transaction list --topic "
                                + topic);
            }
            dryRun.run(
                    "deleted topic " + topic + " with " + plan.messages()
                            + " message(s)"
                            + (plan.offline().isEmpty()
                                    ? ""
                                    : ", the uncounted ones in " + String.join(", ", plan.offline()))
                            + ", and " + delayedMessages(admin, plan),
                    () -> admin.deleteTopic(topic, plan));
        }
        return ExitCode.OK;
    }

    /** Gives no number if none is known, as with a broker group that is down or of an older release. */
    private String delayedMessages(Admin admin, TopicDeletion plan) {
        if (plan.offline().isEmpty()) {
            ScheduledMessages.Counts counts = admin.scheduled().count(topic);
            if (counts.complete() || counts.of(topic) > 0) {
                return (counts.complete() ? "" : "at least ") + counts.of(topic) + " pending delayed message(s)";
            }
        }
        return "its pending delayed messages";
    }
}
