package io.triadmq.ops.cli.trash;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.ClusterTrash;
import io.triadmq.client.admin.DeletedItem;
import io.triadmq.ops.cli.input.DryRunOption;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.input.OnlyClusterOption;
import io.triadmq.ops.cli.output.ExitCode;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Brings a topic or a consumer group back from the trash.
 *
 * <p>A topic comes back with its settings, messages, consumer offsets, POP leases, and delayed and half messages. Its
 * sharding keys map to the same queues as before, and an ordered topic keeps its order entry. If a delayed message fell
 * due while the topic was in the trash, the message is in its queue afterwards. So is a half message that its producer
 * committed. A consumer group comes back with its settings, offsets and leases, and with the retry and dead-letter
 * topics that were deleted with it. Running consumers go back to their saved offsets.
 *
 * <p>If {@code Orders} comes back with {@code --as OldOrders}, all clients see the new name, also in old messages.
 * Rights, quotas, write bans and POP modes belong to the name {@code Orders}: they stay after the deletion, and do not
 * move to {@code OldOrders}. Dead letters that stayed behind after {@code triad group delete} keep their old name too.
 * If a name was deleted several times, the undelete takes the last deletion. To choose another, give {@code --id} the
 * ID from {@code triad trash list}.
 *
 * <p>Each broker group keeps its own part of a deletion. The catalog's owner restores all parts in one change, so keys
 * keep their order. Suppose that {@code Orders} was on {@code broker-a} and {@code broker-b}, and {@code broker-b} is
 * down. The undelete then refuses. With {@code --force}, it restores the part on {@code broker-a} now, and keys can
 * lose their order. The other part returns when {@code broker-b} does. A consumer group's undelete needs no
 * {@code --force} for that.
 *
 * <p>If {@code broker-b} returns while it cannot learn of the undelete, consumers continue at the offsets in its trash,
 * and get those messages again when the undelete arrives. A consumer group that was meant to start anew then gets the
 * former backlog too. If {@code broker-b} runs but is cut off from the other broker groups, start the consumers only
 * after it has got the undelete. Otherwise they get their backlog there after newer messages.
 *
 * <p>A deletion can end a drain, because messages in the trash count as read. If {@code broker-b} was drained after the
 * deletion, the undelete refuses too. Start {@code broker-b}, run {@code triad broker drain broker-b --undo}, and
 * repeat the undelete. A broker group that was cut off may have acknowledged messages after the deletion. Those
 * messages are in its trash, and {@code triad status} warns with {@code acknowledged-after-deletion}.
 */
public abstract class UndeleteCommand implements Callable<Integer> {
    /** For {@code triad topic}. */
    @Command(
            name = "undelete",
            description = {
                "Bring back a deleted topic.",
                "It returns with its messages, offsets, delayed messages and half messages."
            },
            footer = "triad topic undelete Orders --as OldOrders",
            mixinStandardHelpOptions = true)
    public static final class OfTopic extends UndeleteCommand {
        @Parameters(paramLabel = "TOPIC", description = "Name of the deleted topic.")
        private String name;

        @Override
        public Integer call() {
            return run(DeletedItem.Kind.TOPIC, name);
        }
    }

    /** For {@code triad group}. */
    @Command(
            name = "undelete",
            description = {
                "Bring back a deleted consumer group.",
                "It returns with its settings, offsets, leases and retries."
            },
            footer = "triad group undelete billing",
            mixinStandardHelpOptions = true)
    public static final class OfGroup extends UndeleteCommand {
        @Parameters(paramLabel = "GROUP", description = "Name of the deleted consumer group.")
        private String name;

        @Override
        public Integer call() {
            return run(DeletedItem.Kind.GROUP, name);
        }
    }

    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OnlyClusterOption onlyCluster;

    @Mixin
    private DryRunOption dryRun;

    @Option(names = "--as", paramLabel = "NAME", description = "Give it another name. Default: its old name.")
    private @Nullable String newName;

    @Option(
            names = "--id",
            paramLabel = "ID",
            description = "The deletion to undo, from triad trash list. Default: the last one.")
    private @Nullable Long id;

    @Option(
            names = "--force",
            description = "Continue although a broker group's part is missing. Keys can then lose their order.")
    private boolean force;

    final int run(DeletedItem.Kind kind, String name) {
        try (Admin admin = nameServers.admin()) {
            onlyCluster.require(admin);
            ClusterTrash.Undelete plan =
                    admin.trash().planUndelete(kind, name, id, newName == null ? name : newName, force);
            dryRun.run(
                    "undeleted " + TrashCommand.describe(plan.item())
                            + (plan.name().equals(name) ? "" : " as " + plan.name()),
                    plan::run);
            if (plan.expired() > 0) {
                nameServers.warn("retention has taken " + plan.expired() + " message(s) that were not consumed");
            }
        }
        return ExitCode.OK;
    }
}
