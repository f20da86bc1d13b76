package io.triadmq.ops.cli.group;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.QueueProgress;
import io.triadmq.ops.cli.input.Moments;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Saves a consumer group's start offsets for {@code triad group create}. Never moves an offset, so a deployment script may repeat
 * the command.
 */
final class StartOptions {
    @Option(
            names = {"-t", "--topic"},
            paramLabel = "TOPIC",
            split = ",",
            description = "Save start offsets in this topic, so that later messages count as lag and wait for the first"
                    + " member. Existing offsets stay.")
    private Set<String> topics = new LinkedHashSet<>();

    @Option(
            names = "--from",
            paramLabel = "TIME",
            description =
                    "With --topic, where to start: begin, now, 2026-12-17T10:00, or an age such as 90m. Default: now.")
    private @Nullable String from;

    /** Refuses what {@link #save} could do only in part. */
    void require(Admin admin) {
        if (from != null && topics.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, "--from needs --topic");
        }
        for (String topic : topics) {
            if (admin.consumerGroups().offsetsAt(topic, startMillis()).isEmpty()) {
                throw new CommandFailure(topic + " has no readable queue, so nothing is changed");
            }
            Set<String> down = admin.catalog().offline(topic).keySet();
            if (!down.isEmpty()) {
                throw new CommandFailure("broker group " + String.join(", ", down) + " is down and has queues of "
                        + topic + ", so nothing is changed");
            }
        }
    }

    void save(Admin admin, String group, Consumer<String> lines) {
        for (String topic : topics) {
            Map<MessageQueue, Long> starts = admin.consumerGroups().offsetsAt(topic, startMillis());
            List<QueueProgress> known = admin.progress(group, topic);
            known.forEach(queue -> starts.remove(queue.queue()));
            if (starts.isEmpty()) {
                lines.accept(group + " reads " + topic + " already, and keeps its offsets");
                continue;
            }
            if (known.isEmpty()) {
                // Atomic in each broker group, so a repeated command finds all of its queues saved or none.
                if (from == null) {
                    // A consumer group that was created earlier keeps the messages since then.
                    admin.consumerGroups().rewind(group, topic, startMillis());
                } else {
                    admin.consumerGroups().skipTo(group, topic, startMillis(), null);
                }
            } else {
                admin.setOffsets(group, starts);
            }
            lines.accept("Saved the start of " + group + " in " + starts.size() + " queue(s) of " + topic);
        }
    }

    private long startMillis() {
        return Moments.parse(from == null ? "now" : from);
    }
}
