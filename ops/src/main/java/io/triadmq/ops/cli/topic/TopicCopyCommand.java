package io.triadmq.ops.cli.topic;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.QueueProgress;
import io.triadmq.client.admin.QueueSpan;
import io.triadmq.client.admin.TopicLayout;
import io.triadmq.client.copy.MessageContent;
import io.triadmq.ops.cli.input.DryRunOption;
import io.triadmq.ops.cli.input.Moments;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.input.StopSignal;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.CountProgress;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.ops.cli.output.WaitProgress;
import io.triadmq.ops.copy.CopiedOffsets;
import io.triadmq.ops.copy.CopySender;
import io.triadmq.ops.copy.TopicReader;
import io.triadmq.ops.copy.TopicReader.Range;
import io.triadmq.ops.copy.TopicRules;
import io.triadmq.protocol.command.ResponseCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Copies messages from one topic to another.
 *
 * <p>The copy sends each body as it is stored, and copies nothing while a broker group of the source is down. If the
 * target has the same numbers of queues, each message keeps its queue. Otherwise a message goes to the queue of its key
 * or priority. A message with neither keeps its queue if the target has it, or else shares one queue with all messages
 * of its original queue; {@code --unread-by} spreads such messages over all queues. If a key has changed its queue, as
 * after {@code triad topic expand}, every key chooses its queue anew, and its messages follow their store times.
 */
@Command(
        name = "copy",
        description = {
            "Copy messages to another existing topic.",
            "The copy includes bodies, tags, keys, priorities and properties. It omits messages that arrive after"
                    + " it starts. The source topic does not change.",
            "The messages of a key keep their order, and so do the other messages of a queue. If the target has the same"
                    + " queues, each message keeps its queue. Running the command twice creates duplicates."
        },
        footer = "triad topic copy Orders OrdersReplay --from-time 2h",
        mixinStandardHelpOptions = true)
final class TopicCopyCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private DryRunOption dryRun;

    @Parameters(index = "0", paramLabel = "FROM", description = "Source topic.")
    private String from;

    @Parameters(index = "1", paramLabel = "TO", description = "Target topic.")
    private String to;

    @Option(
            names = {"--from-time", "--from"},
            paramLabel = "TIME",
            description =
                    "Earliest store time: 2026-12-17T10:00, an age such as 90m, or epoch milliseconds. Default: begin.")
    private @Nullable String time;

    @Option(
            names = "--unread-by",
            paramLabel = "GROUP",
            description = {
                "Copy only this consumer group's backlog, then move its offsets past the copied messages.",
                "Stop its consumers first and restart them afterwards. POP consumers share queues and"
                        + " need no second topic.",
                "If the target has other queues, messages without a key are spread over all of them, and lose their order."
            })
    private @Nullable String reader;

    @Option(
            names = "--for",
            paramLabel = "GROUP",
            description = "With --unread-by, the consumer group that will read the copies, from the first one."
                    + " Default: the same consumer group, which then subscribes to both topics.")
    private @Nullable String nextReader;

    @Override
    public Integer call() {
        if (from.equals(to)) {
            throw new CommandFailure(ExitCode.USAGE, "the source and target topics must differ");
        }
        if (time != null && reader != null) {
            throw new CommandFailure(ExitCode.USAGE, "--from-time cannot be combined with --unread-by");
        }
        if (nextReader != null && reader == null) {
            throw new CommandFailure(ExitCode.USAGE, "--for needs --unread-by");
        }
        long millis = time == null ? 0 : Moments.parse(time);
        try (Admin admin = nameServers.admin()) {
            requireWholeSource(admin);
            List<QueueSpan> spans = admin.messages().spans(from, millis, Long.MAX_VALUE);
            List<Range> parts = parts(admin, spans);
            List<MessageQueue> targets =
                    admin.topic(to).map(TopicLayout::writeQueues).orElse(List.of());
            if (targets.isEmpty()) {
                throw new CommandFailure("there is no topic " + to + " that takes messages; create it with: triad topic"
                        + " create " + to);
            }
            TopicRules rules = new TopicRules(
                    spans.stream().map(QueueSpan::queue).toList(),
                    targets,
                    /* spreads= */ reader != null,
                    keysHaveMoved(admin));
            long all =
                    parts.stream().mapToLong(part -> part.end() - part.begin()).sum();
            String what = "copied " + all + " message(s) from " + from + " to " + to;
            String then = reader == null ? "" : ", and moved the offsets of " + reader + " past them";
            if (dryRun.isGiven()) {
                dryRun.say(what + then);
                return ExitCode.OK;
            }
            // After Ctrl-C, the JVM lives only until the signal is closed. So a thrown failure might not be printed.
            try (StopSignal _ = StopSignal.interrupting()) {
                String problem = copyAndSkip(admin, parts, rules, all);
                if (problem != null) {
                    Terminal.fail(command.commandLine().getErr(), problem);
                    return ExitCode.FAILED;
                }
                dryRun.say(what + then);
                return ExitCode.OK;
            }
        }
    }

    /** Returns why the copy is incomplete, and what a second run does; null if it is complete. */
    private @Nullable String copyAndSkip(Admin admin, List<Range> parts, TopicRules rules, long all) {
        String group = reader;
        Map<MessageQueue, Long> saved = group == null ? Map.of() : saved(admin, group, from);
        if (group != null) {
            commitStartOffsets(admin, nextReader == null ? group : nextReader);
        }
        CopiedOffsets copied = new CopiedOffsets();
        CopySender.Outcome outcome = copy(new TopicReader(admin.messages()), parts, rules, all, copied);
        String count = "copied " + outcome.stored() + " of " + all + " message(s)";
        Map<MessageQueue, Long> ends = outcome.problem() == null
                ? parts.stream().collect(Collectors.toMap(Range::queue, Range::end))
                : copied.endsAfter(outcome.stored());
        String notSkipped = group == null ? null : skip(admin, group, ends, saved);
        if (notSkipped != null) {
            return count + ", but " + group + " will consume them too: " + notSkipped;
        }
        if (outcome.problem() == null) {
            return outcome.stored() < all ? count + "; the others expired during the copy" : null;
        }
        long uncertain = outcome.started() - outcome.stored();
        return count + (uncertain > 0 ? ", and perhaps " + uncertain + " more" : "") + ", then: " + outcome.problem()
                + (group == null
                        ? ". A second run copies them again, so first delete and create " + to
                                + " if it has nothing else"
                        : ". The offsets of " + group + " have passed the " + outcome.stored()
                                + ", so the same command copies the rest");
    }

    /** Without the right to ask, only the copied messages can show it. */
    private boolean keysHaveMoved(Admin admin) {
        try {
            return admin.layouts().status(from).values().stream().anyMatch(layout -> layout.epoch() > 0);
        } catch (RequestFailedException e) {
            if (e.code() != ResponseCode.NO_PERMISSION) {
                throw e;
            }
            return false;
        }
    }

    /** The route omits a broker group that is down, so the copy would lack its messages without a sign. */
    private void requireWholeSource(Admin admin) {
        Set<String> down = admin.catalog().offlineGroups().isEmpty()
                ? Set.of()
                : admin.catalog().offline(from).keySet();
        if (!down.isEmpty()) {
            throw new CommandFailure("nothing was copied: a part of " + from + " is in broker group "
                    + String.join(" and ", down) + ", which is down; see triad status");
        }
    }

    private static Map<MessageQueue, Long> saved(Admin admin, String group, String topic) {
        return admin.progress(group, topic).stream()
                .filter(queue -> queue.savedOffset() >= 0)
                .collect(Collectors.toMap(QueueProgress::queue, QueueProgress::savedOffset));
    }

    /**
     * Commits the target topic's current end where the consumer group has no offset. Otherwise a new consumer would
     * start after the copies.
     */
    private void commitStartOffsets(Admin admin, String group) {
        Map<MessageQueue, Long> ends = new TreeMap<>(admin.consumerGroups().offsetsAt(to, Long.MAX_VALUE));
        ends.keySet().removeAll(saved(admin, group, to).keySet());
        admin.setOffsets(group, ends);
    }

    /** The saved offsets of {@code --unread-by}; empty without that option. */
    private Map<MessageQueue, Long> firstUnread(Admin admin) {
        String group = reader;
        if (group == null) {
            return Map.of();
        }
        admin.consumerGroups().requireNoMembers(group);
        List<QueueProgress> progress = admin.progress(group, from);
        if (progress.isEmpty()) {
            throw new CommandFailure(group + " has consumed nothing of " + from + " yet; see triad group list");
        }
        return progress.stream().collect(Collectors.toMap(QueueProgress::queue, QueueProgress::savedOffset));
    }

    private List<Range> parts(Admin admin, List<QueueSpan> spans) {
        Map<MessageQueue, Long> unread = firstUnread(admin);
        List<Range> parts = new ArrayList<>();
        for (QueueSpan span : spans) {
            // A consumer group's progress names a queue that it cannot read only while it has a backlog there.
            boolean onlyIfNamed = reader != null && !span.consumable();
            long begin =
                    Math.max(span.beginOffset(), unread.getOrDefault(span.queue(), onlyIfNamed ? span.endOffset() : 0));
            if (begin >= span.endOffset()) {
                continue;
            }
            if (onlyIfNamed) {
                throw new CommandFailure(reader + " has unread messages in "
                        + span.queue().describe() + ", which consumers cannot read; triad status names the remedy");
            }
            parts.add(new Range(span.queue(), begin, span.endOffset()));
        }
        return parts;
    }

    /** Returns after all messages that could be read are stored, or after the first failure. */
    private CopySender.Outcome copy(
            TopicReader source, List<Range> parts, TopicRules rules, long all, CopiedOffsets copied) {
        if (rules.needsInspection() && parts.size() > 1) {
            try (WaitProgress _ = WaitProgress.start(command, "checking the queues of the keys")) {
                source.read(parts, message -> rules.inspect(message.queue(), MessageContent.of(message)));
            }
        }
        CountProgress progress = new CountProgress(command, "copying", all);
        try (CopySender sender = new CopySender(nameServers.addresses())) {
            String readProblem = null;
            try {
                source.read(parts, message -> {
                    progress.update(sender.stored());
                    copied.add(message, sender.stored());
                    MessageContent content = MessageContent.of(message);
                    return sender.send(CopySender.envelope(to), content, rules.ruleFor(message.queue(), content));
                });
            } catch (TriadClientException e) {
                readProblem = String.valueOf(e.getMessage());
            }
            CopySender.Outcome outcome = sender.finish();
            return outcome.problem() != null
                    ? outcome
                    : new CopySender.Outcome(outcome.stored(), outcome.started(), readProblem);
        }
    }

    /** Moves the consumer group to the offsets. Returns why it has not; null if it has. */
    private @Nullable String skip(
            Admin admin, String group, Map<MessageQueue, Long> ends, Map<MessageQueue, Long> savedBefore) {
        try {
            if (!admin.consumerGroups().members(group).isEmpty()
                    || !saved(admin, group, from).equals(savedBefore)) {
                return "its consumers were started during the copy";
            }
            admin.setOffsets(group, ends);
            return null;
        } catch (TriadClientException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
