package io.triadmq.ops.cli.group;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.ResetPlan;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.OutputOption;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Chooses the direction of a reset. Only a reset to the end, or one with {@code --forward-only}, skips messages. */
final class ResetOptions {
    @Option(names = "--back-only", description = "Skip no message. This is the default for every time but now.")
    private boolean backOnly;

    @Option(
            names = "--forward-only",
            description =
                    "Skip the messages before the time, and drop their waiting retries. A queue that has passed the time"
                            + " keeps its offset.")
    private boolean forwardOnly;

    @Option(
            names = "--broker",
            paramLabel = "NAME",
            description = "With --forward-only, skip only in this broker group.")
    private @Nullable String broker;

    void requireValid() {
        if (backOnly && forwardOnly) {
            throw new CommandFailure(ExitCode.USAGE, "--back-only cannot be combined with --forward-only");
        }
        if (broker != null && !forwardOnly) {
            throw new CommandFailure(ExitCode.USAGE, "--broker needs --forward-only");
        }
    }

    /** Returns what {@link #reset} would do. */
    ResetPlan plan(Admin admin, String group, String topic, long millis) {
        return forwardOnly
                ? admin.consumerGroups().planSkipTo(group, topic, millis, broker)
                : admin.consumerGroups().planReset(group, topic, target(millis));
    }

    /** The brokers read each waiting retry for a plan. That can fail in the very incident that needs the reset. */
    Optional<ResetPlan> planIfPossible(Admin admin, String group, String topic, long millis) {
        try {
            return Optional.of(plan(admin, group, topic, millis));
        } catch (RequestFailedException _) {
            return Optional.empty();
        }
    }

    /** Returns the new offsets. */
    Map<MessageQueue, Long> reset(Admin admin, String group, String topic, long millis) {
        return forwardOnly
                ? admin.consumerGroups().skipTo(group, topic, millis, broker)
                : admin.consumerGroups().reset(group, topic, target(millis));
    }

    /** A time after all messages finds the end too, but skips nothing. */
    private long target(long millis) {
        return backOnly ? Math.min(millis, Long.MAX_VALUE - 1) : millis;
    }

    /** Says what the reset does to the consumer group's work. */
    void describe(ResetPlan plan, long millis, OutputOption output) {
        output.note("Delivered again: " + plan.again() + " message(s). Skipped: " + plan.skipped() + ", including "
                + plan.retriesDropped() + " waiting retries. To be delivered: " + plan.toDeliver() + ", including "
                + plan.retriesKept() + " waiting retries.");
        boolean keepsBacklog = plan.queues().stream()
                .anyMatch(queue -> queue.after() == queue.before() && queue.after() < queue.end());
        if (keepsBacklog && !backOnly && !forwardOnly && millis != 0) {
            output.note("A queue that is behind that time keeps its offset. To skip messages, add --forward-only.");
        }
        plan.uncounted()
                .forEach(name -> output.warn("Warning: broker group " + name
                        + " cannot count or drop waiting retries, so they still arrive."));
    }
}
