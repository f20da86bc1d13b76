package io.triadmq.ops.cli.message;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.DeadLetterQueue;
import io.triadmq.ops.cli.group.KnownGroup;
import io.triadmq.ops.cli.input.DryRunOption;
import io.triadmq.ops.cli.input.Moments;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.Details;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.protocol.deadletter.DeadLetterState;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Marks dead letters as discarded if they are still open, that is, neither resent nor discarded. */
@Command(
        name = "discard",
        description = {
            "Mark open dead letters as discarded.",
            "Select them by id, with --before or with --all. Nothing is deleted: they stay readable and can be resent,"
                    + " but no longer count as open.",
            "Exit code 1 when a message is not found. Nothing is discarded then."
        },
        footer = {"triad dlq discard billing 7F0000012A3B18B4AAC25C1D9E400000", "triad dlq discard billing --before 24h"
        },
        mixinStandardHelpOptions = true)
final class DeadLetterDiscardCommand implements Callable<Integer> {
    /** Offsets from {@code begin} to {@code end}, exclusive, of which {@code open} are open. */
    private record Range(MessageQueue queue, long begin, long end, long open) {}

    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private OutputOption output;

    @Mixin
    private DryRunOption dryRun;

    @Parameters(index = "0", paramLabel = "GROUP", description = "Name of the consumer group.")
    private String group;

    @Parameters(index = "1..*", arity = "0..*", paramLabel = "ID", description = "Ids of the messages to discard.")
    private List<String> ids = new ArrayList<>();

    @Option(
            names = "--before",
            paramLabel = "TIME",
            description = "Discard messages dead-lettered before this time: 2026-12-17T10:00, an age such as 90m, or"
                    + " epoch milliseconds.")
    private @Nullable String before;

    @Option(names = "--all", description = "Discard all open dead letters.")
    private boolean all;

    @Override
    public Integer call() {
        if (Stream.of(!ids.isEmpty(), before != null, all)
                        .filter(given -> given)
                        .count()
                != 1) {
            throw new CommandFailure(
                    ExitCode.USAGE, "select the dead letters with exactly one of: their ids, --before TIME or --all");
        }
        long beforeMillis = before == null ? Long.MAX_VALUE : Moments.parse(before);
        try (Admin admin = nameServers.admin()) {
            KnownGroup.require(admin, group);
            List<DeadLetterQueue> queues = DeadLetterCommand.trackedQueues(admin, group);
            List<Range> ranges = ids.isEmpty() ? rangesBefore(admin, queues, beforeMillis) : rangesOfIds(admin, queues);
            long discarded = 0;
            for (Range range : ranges) {
                if (range.open() > 0 && !dryRun.isGiven()) {
                    admin.deadLetters().discard(range.queue(), range.begin(), range.end());
                }
                discarded += range.open();
            }
            output.show(
                    dryRun.words("discarded " + discarded + " open dead letter(s) of " + group),
                    new Details()
                            .with("group", group)
                            .with("letters", discarded)
                            .with("dryRun", dryRun.isGiven()));
        }
        return ExitCode.OK;
    }

    private static List<Range> rangesBefore(Admin admin, List<DeadLetterQueue> queues, long millis) {
        List<Range> ranges = new ArrayList<>();
        for (DeadLetterQueue queue : queues) {
            long end = millis == Long.MAX_VALUE
                    ? queue.endOffset()
                    : Math.min(queue.endOffset(), admin.messages().firstOffsetAt(queue.queue(), millis));
            ranges.add(new Range(queue.queue(), queue.beginOffset(), end, queue.count(DeadLetterState.OPEN, end)));
        }
        return ranges;
    }

    /** Neighbours share a range, because each range costs a request. */
    private static void append(List<Range> ranges, MessageQueue queue, long offset) {
        boolean continues = !ranges.isEmpty()
                && ranges.getLast().queue().equals(queue)
                && ranges.getLast().end() == offset;
        long begin = continues ? ranges.removeLast().begin() : offset;
        ranges.add(new Range(queue, begin, offset + 1, offset + 1 - begin));
    }

    /** A message that failed again after a resend has several dead letters with one id. */
    private List<Range> rangesOfIds(Admin admin, List<DeadLetterQueue> queues) {
        Set<String> wanted = Set.copyOf(ids);
        Set<String> missing = new LinkedHashSet<>(ids);
        List<Range> ranges = new ArrayList<>();
        for (DeadLetterQueue queue : queues) {
            admin.messages().browse(queue.queue(), queue.beginOffset(), queue.endOffset(), letter -> {
                long offset = letter.queueOffset();
                missing.remove(letter.msgId());
                if (wanted.contains(letter.msgId()) && queue.stateAt(offset) == DeadLetterState.OPEN) {
                    append(ranges, queue.queue(), offset);
                }
                return true;
            });
        }
        if (!missing.isEmpty()) {
            throw new CommandFailure(
                    "nothing was discarded: " + group + " has no dead letter " + String.join(", ", missing));
        }
        return ranges;
    }
}
