package io.triadmq.ops.cli.message;

import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.TriadClientException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.DeadLetterQueue;
import io.triadmq.client.admin.ResendRun;
import io.triadmq.ops.cli.group.KnownGroup;
import io.triadmq.ops.cli.input.DryRunOption;
import io.triadmq.ops.cli.input.Moments;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.input.StopSignal;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.Details;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.FileErrors;
import io.triadmq.ops.cli.output.Listing;
import io.triadmq.ops.cli.output.ListingStream;
import io.triadmq.ops.cli.output.OutputOption;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.ops.cluster.DeadLetterReaders;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.deadletter.DeadLetterState;
import io.triadmq.protocol.internal.LateResend;
import io.triadmq.protocol.internal.PrivateFiles;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.protocol.message.CodecUnavailableException;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.SystemTopic;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Implements {@code triad dlq}, which lists, resends, exports and deletes the dead letters of consumer groups. */
@Command(
        name = "dlq",
        description = {
            "Inspect, resend, discard and purge dead letters.",
            "A dead letter is a message that a consumer group failed to consume after all retries, or that was skipped. It is"
                    + " open until it is resent or discarded."
        },
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true,
        subcommands = DeadLetterDiscardCommand.class)
public final class DeadLetterCommand {
    @Spec
    private CommandSpec command;

    @Command(
            name = "list",
            description = {
                "List dead letters, or count them per consumer group.",
                "The state is open, resent or discarded. It is empty while a broker group has no leader.",
                "Exit code 1 when the consumer group does not exist."
            },
            footer = {"triad dlq list", "triad dlq list billing"},
            mixinStandardHelpOptions = true)
    int list(
            @Mixin NameServerOption nameServers,
            @Mixin OutputOption output,
            @Parameters(
                            arity = "0..1",
                            paramLabel = "GROUP",
                            description = "Consumer group whose dead letters to list. Default: show only counts.")
                    @Nullable
                    String group) {
        try (Admin admin = nameServers.admin()) {
            if (group == null) {
                showCounts(admin, output);
                nameServers.warnOfMissingRows(admin.catalog().offlineGroups());
                return ExitCode.OK;
            }
            KnownGroup.require(admin, group);
            LetterStates states = new LetterStates(admin, group);
            // Reading the states would block without a leader. A scan that stops at once detects a missing leader
            // quickly.
            boolean stale = scan(admin, group, letter -> false).isStale();
            try (ListingStream listing = MessageCommand.messages(output, "state")) {
                TopicScan scan = scan(admin, group, letter -> {
                    MessageCommand.add(letter, listing, output, stale ? null : states.labelOf(letter));
                    return true;
                });
                listing.finish();
                scan.finish(command.commandLine().getErr());
            }
        }
        return ExitCode.OK;
    }

    private void showCounts(Admin admin, OutputOption output) {
        Listing listing = new Listing("group", "letters", "open", "resent", "discarded");
        List<TopicScan> scans = new ArrayList<>();
        List<String> topics =
                admin.topics().stream().filter(SystemTopic::isDeadLetter).toList();
        try {
            admin.deadLetters().counts().forEach((group, letters) -> {
                LetterStates states = new LetterStates(admin, group);
                listing.row(
                        group,
                        letters,
                        states.count(DeadLetterState.OPEN),
                        states.count(DeadLetterState.RESENT),
                        states.count(DeadLetterState.DISCARDED));
            });
        } catch (RequestFailedException e) {
            if (e.code() == ResponseCode.NO_PERMISSION) {
                throw e;
            }
            // A scan needs no leader, but it needs the right to read the messages.
            for (String topic : topics) {
                String group = topic.substring(SystemTopic.DLQ_PREFIX.length());
                TopicScan scan = scan(admin, group, letter -> false);
                listing.row(group, scan.count(), null, null, null);
                scans.add(scan);
            }
        }
        output.show(listing);
        scans.forEach(scan -> scan.finish(command.commandLine().getErr()));
    }

    /** Reads a consumer group's dead letters, also from a broker group without a majority. */
    private TopicScan scan(Admin admin, String group, Predicate<ReceivedMessage> visitor) {
        String topic = SystemTopic.deadLetterTopic(group);
        TopicScan scan = new TopicScan(command, admin, topic, visitor);
        if (admin.route(topic).isPresent()) {
            scan.run(0, Long.MAX_VALUE, null);
        }
        return scan;
    }

    @Command(
            name = "show",
            description = {
                "Show one dead letter.",
                "The output has its original queue, the time and number of failures, the last error, its properties and"
                        + " its body. Unknown values are empty.",
                "Exit code 1 when the message is not found."
            },
            footer = "triad dlq show billing 7F0000012A3B18B4AAC25C1D9E400000",
            mixinStandardHelpOptions = true)
    int show(
            @Mixin NameServerOption nameServers,
            @Mixin OutputOption output,
            @Parameters(index = "0", paramLabel = "GROUP", description = "Name of the consumer group.") String group,
            @Parameters(index = "1", paramLabel = "ID", description = "Message id, as shown by triad dlq list GROUP.")
                    String id) {
        try (Admin admin = nameServers.admin()) {
            List<ReceivedMessage> found = new ArrayList<>();
            TopicScan scan = scan(admin, group, each -> {
                if (each.msgId().equals(id)) {
                    found.add(each);
                }
                return found.isEmpty();
            });
            scan.finish(command.commandLine().getErr());
            ReceivedMessage letter = found.stream()
                    .findFirst()
                    .orElseThrow(() -> new CommandFailure(group + " has no dead letter " + id));
            // Looking up the original message and the dead-letter time needs a leader.
            String first = letter.property(PropertyName.DLQ_ORIGIN_MESSAGE_ID);
            Optional<ReceivedMessage> original =
                    first == null || scan.isStale() ? Optional.empty() : original(admin, first, letter);
            MessageOutcomes outcome = scan.isStale()
                    ? MessageOutcomes.UNKNOWN
                    : MessageOutcomes.of(admin, letter, output).in(group);
            Details details = new Details()
                    .with("given up by", group)
                    .with("state", scan.isStale() ? null : new LetterStates(admin, group).labelOf(letter))
                    .with(
                            "given up",
                            scan.isStale()
                                    ? null
                                    : Moments.text(admin.deadLetters().givenUpAt(letter)))
                    .with("outcome", outcome.states().get(group))
                    .with("last error", outcome.errors().get(group))
                    .with("original topic", letter.topic())
                    .with(
                            "original broker",
                            original.map(m -> m.queue().brokerName()).orElse(null))
                    .with(
                            "original queue",
                            original.map(m -> m.queue().queueId()).orElse(null))
                    .with(
                            "original offset",
                            original.map(ReceivedMessage::queueOffset).orElse(null));
            output.show(MessageCommand.addAll(
                    letter, Math.max(letter.reconsumeTimes(), outcome.failures(letter)), details, output));
        }
        return ExitCode.OK;
    }

    private static Optional<ReceivedMessage> original(Admin admin, String id, ReceivedMessage letter) {
        try {
            return admin.messages().byId(id, letter.topic());
        } catch (RequestFailedException e) {
            if (e.code() != ResponseCode.NO_PERMISSION) {
                throw e;
            }
            return Optional.empty(); // the user may lack the right to read the original topic
        }
    }

    @Command(
            name = "resend",
            description = {
                "Redeliver dead letters to their consumer group.",
                "Select them with --open, by id, with --from or with --all. Each open dead letter is sent once, so the"
                        + " command is safe to repeat. Its retry count restarts, and it stays in the list as resent.",
                "Exit code 1 when a message is not found or not sent. JSON and YAML output still report"
                        + " how many were sent."
            },
            footer = {"triad dlq resend billing --open", "triad dlq resend billing --from 2h"},
            mixinStandardHelpOptions = true)
    int resend(
            @Mixin NameServerOption nameServers,
            @Mixin OutputOption output,
            @Mixin DryRunOption dryRun,
            @Parameters(index = "0", paramLabel = "GROUP", description = "Name of the consumer group.") String group,
            @Parameters(
                            index = "1..*",
                            arity = "0..*",
                            paramLabel = "ID",
                            description = "Ids of the messages to resend.")
                    @Nullable
                    List<String> ids,
            @Option(
                            names = "--from",
                            paramLabel = "TIME",
                            description =
                                    "Resend messages dead-lettered since this time: 2026-12-17T10:00, an age such as 90m, or"
                                            + " epoch milliseconds.")
                    @Nullable
                    String from,
            @Option(names = "--all", description = "Select all dead letters.") boolean all,
            @Option(names = "--open", description = "Resend the dead letters that are neither resent nor discarded.")
                    boolean open,
            @Option(
                            names = "--again",
                            description = "Also send the selected dead letters that are already resent or discarded.")
                    boolean again) {
        Set<String> missing = new LinkedHashSet<>(ids == null ? List.of() : ids);
        boolean byId = !missing.isEmpty();
        if (Stream.of(byId, from != null, all, open).filter(given -> given).count() != 1) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "select the dead letters with exactly one of: their ids, --from TIME or --all, or --open");
        }
        if (open && again) {
            throw new CommandFailure(ExitCode.USAGE, "--again cannot be combined with --open; use --all");
        }
        long fromMillis = from == null ? 0 : Moments.parse(from);
        ResendRun run = null;
        String trouble;
        // After Ctrl-C, the JVM lives only until the signal is closed. So a thrown failure might not be printed.
        try (StopSignal stop = new StopSignal()) {
            try (Admin admin = nameServers.admin()) {
                KnownGroup.require(admin, group);
                DeadLetterReaders.of(admin, group)
                        .forEach(reader -> output.warn("Warning: consumer group " + reader
                                + " reads these dead letters, and may have handled them already."));
                run = admin.deadLetters().startResend(group, dryRun.isGiven());
                LetterResend resend = new LetterResend(command, admin, group, run, again, stop);
                trouble = open ? resend.open() : byId ? resend.byId(missing) : resend.since(fromMillis);
            } catch (TriadClientException e) {
                trouble = "then: " + e.getMessage();
            }
            return report(output, dryRun, group, run, missing, trouble);
        }
    }

    /** @param trouble why the command has not resent all that it should; null if it has */
    private int report(
            OutputOption output,
            DryRunOption dryRun,
            String group,
            @Nullable ResendRun run,
            Set<String> missing,
            @Nullable String trouble) {
        int sent = run == null ? 0 : run.sent();
        if (run != null && run.late() > 0) {
            output.warn("Warning: " + run.late() + " of the messages " + (run.late() == 1 ? "is " : "are ")
                    + LateResend.RISK + ".");
        }
        int leftOut = run == null ? 0 : run.leftOut();
        if (leftOut > 0) {
            output.warn(leftOut + " dead letter(s) are already resent or discarded, and are left out. To send such a"
                    + " dead letter, add --again.");
        }
        String done = dryRun.words("resent " + sent + " message(s) to " + group);
        // After a failure too: a script has to know what it must not send again.
        if (trouble == null || !output.isTable()) {
            output.show(
                    done,
                    new Details()
                            .with("group", group)
                            .with("letters", sent)
                            .with("leftOut", leftOut)
                            .with("idsLeft", missing)
                            .with("dryRun", dryRun.isGiven()));
        }
        if (trouble != null) {
            Terminal.fail(command.commandLine().getErr(), done + ", " + trouble);
            return ExitCode.FAILED;
        }
        return ExitCode.OK;
    }

    /**
     * The dead-letter queues. Fails if a broker group stores no states, because every run would treat all dead
     * letters as open.
     */
    static List<DeadLetterQueue> trackedQueues(Admin admin, String group) {
        List<DeadLetterQueue> queues = admin.deadLetters().queues(group);
        for (DeadLetterQueue queue : queues) {
            if (!queue.isTracked()) {
                throw new CommandFailure("nothing changed: broker group "
                        + queue.queue().brokerName() + " does not store the states of dead letters");
            }
        }
        return queues;
    }

    @Command(
            name = "export",
            description = {
                "Export a consumer group's dead letters to a file.",
                "The file has one JSON object per line, with bodies in Base64. triad message import reads it."
            },
            footer = "triad dlq export billing dead-letters.jsonl",
            mixinStandardHelpOptions = true)
    int export(
            @Mixin NameServerOption nameServers,
            @Parameters(index = "0", paramLabel = "GROUP", description = "Name of the consumer group.") String group,
            @Parameters(index = "1", paramLabel = "FILE", description = "Output file. An existing file is overwritten.")
                    Path file) {
        int letters;
        try (Admin admin = nameServers.admin()) {
            KnownGroup.require(admin, group); // before the file is overwritten
            letters = write(admin, group, file);
        } catch (IOException e) {
            throw new CommandFailure("cannot write " + file + ": " + FileErrors.of(e));
        }
        Terminal.say(command, "wrote " + letters + " dead letter(s) of " + group + " to " + file);
        return ExitCode.OK;
    }

    private int write(Admin admin, String group, Path file) throws IOException {
        int[] count = {0};
        JsonMapper mapper = JsonMappers.plain();
        try (PrintWriter lines = new PrintWriter(Files.newBufferedWriter(PrivateFiles.prepare(file)))) {
            TopicScan scan = scan(admin, group, letter -> {
                lines.println(line(mapper, letter));
                count[0]++;
                return true;
            });
            if (lines.checkError()) {
                throw new CommandFailure(file + " was not written completely; check the free disk space");
            }
            scan.finish(command.commandLine().getErr());
            if (scan.isStale()) { // A script may purge after an export that passes.
                throw new CommandFailure("wrote " + count[0] + " dead letter(s) to " + file + ", which may not be all");
            }
        }
        return count[0];
    }

    private static String line(JsonMapper mapper, ReceivedMessage letter) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", letter.msgId());
        fields.put("topic", letter.topic());
        fields.put("sent", letter.bornTimestamp());
        fields.put("stored", letter.storeTimestamp());
        fields.put("flag", letter.flag());
        fields.put("properties", letter.properties());
        try {
            fields.put("body", letter.body());
        } catch (TriadClientException e) { // an undecodable body may be why consumption failed
            if (e.getCause() instanceof CodecUnavailableException) {
                throw e;
            }
            fields.put("storedBody", letter.storedBody());
        }
        try {
            return mapper.writeValueAsString(fields);
        } catch (JacksonException e) {
            throw new IllegalStateException("texts, numbers and bytes can always be written", e);
        }
    }

    @Command(
            name = "purge",
            description = "Delete all dead letters of a consumer group.",
            footer = "triad dlq purge billing --dry-run",
            mixinStandardHelpOptions = true)
    int purge(
            @Mixin NameServerOption nameServers,
            @Mixin DryRunOption dryRun,
            @Parameters(paramLabel = "GROUP", description = "Name of the consumer group.") String group) {
        try (Admin admin = nameServers.admin()) {
            KnownGroup.require(admin, group);
            long letters = admin.deadLetters().queues(group).stream()
                    .mapToLong(queue -> queue.endOffset() - queue.beginOffset())
                    .sum();
            dryRun.run(
                    "deleted " + letters + " dead letter(s) of " + group,
                    () -> admin.deadLetters().purge(group));
        }
        return ExitCode.OK;
    }
}
