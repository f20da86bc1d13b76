package io.triadmq.ops.cli.message;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.DeadLetterQueue;
import io.triadmq.client.admin.DeadLetters;
import io.triadmq.ops.cli.group.KnownGroup;
import io.triadmq.ops.cli.input.DryRunOption;
import io.triadmq.ops.cli.input.Moments;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.CountProgress;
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
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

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
    /** How many ranges are discarded between two reports of progress. */
    private static final int RANGES_PER_PART = 1_024;

    /** @param open the number of open dead letters in the range */
    private record Selection(DeadLetters.Range range, long open) {}

    @Spec
    private CommandSpec command;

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
            List<Selection> selected =
                    ids.isEmpty() ? selectBefore(admin, queues, beforeMillis) : selectIds(admin, queues);
            List<DeadLetters.Range> ranges = selected.stream()
                    .filter(each -> each.open() > 0)
                    .map(Selection::range)
                    .toList();
            if (!dryRun.isGiven()) {
                new CountProgress(command, "discarding", ranges.size())
                        .inParts(ranges, RANGES_PER_PART, admin.deadLetters()::discard);
            }
            long discarded = selected.stream().mapToLong(Selection::open).sum();
            output.show(
                    dryRun.words("discarded " + discarded + " open dead letter(s) of " + group),
                    new Details()
                            .with("group", group)
                            .with("letters", discarded)
                            .with("dryRun", dryRun.isGiven()));
        }
        return ExitCode.OK;
    }

    private static List<Selection> selectBefore(Admin admin, List<DeadLetterQueue> queues, long millis) {
        List<Selection> ranges = new ArrayList<>();
        for (DeadLetterQueue queue : queues) {
            long end = millis == Long.MAX_VALUE
                    ? queue.endOffset()
                    : Math.min(queue.endOffset(), admin.messages().firstOffsetAt(queue.queue(), millis));
            ranges.add(new Selection(
                    new DeadLetters.Range(queue.queue(), queue.beginOffset(), end),
                    queue.count(DeadLetterState.OPEN, end)));
        }
        return ranges;
    }

    /** A message that failed again after a resend has several dead letters with one id. */
    private List<Selection> selectIds(Admin admin, List<DeadLetterQueue> queues) {
        Set<String> wanted = Set.copyOf(ids);
        Set<String> missing = new LinkedHashSet<>(ids);
        List<Selection> ranges = new ArrayList<>();
        CountProgress progress = new CountProgress(
                command,
                "searching",
                queues.stream()
                        .mapToLong(queue -> queue.endOffset() - queue.beginOffset())
                        .sum());
        long[] searched = {0};
        for (DeadLetterQueue queue : queues) {
            admin.messages().browse(queue.queue(), queue.beginOffset(), queue.endOffset(), letter -> {
                progress.update(searched[0]++);
                long offset = letter.queueOffset();
                missing.remove(letter.msgId());
                if (wanted.contains(letter.msgId()) && queue.stateAt(offset) == DeadLetterState.OPEN) {
                    ranges.add(new Selection(DeadLetters.Range.of(letter), 1));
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
