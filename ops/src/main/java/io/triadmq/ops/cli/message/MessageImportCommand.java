package io.triadmq.ops.cli.message;

import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cli.input.DryRunOption;
import io.triadmq.ops.cli.input.ImportFile;
import io.triadmq.ops.cli.input.LocalPaths;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.input.StopSignal;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.CountProgress;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.FileErrors;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.ops.copy.CopySender;
import io.triadmq.ops.copy.QueueRule;
import io.triadmq.ops.copy.SourceQueue;
import io.triadmq.ops.imports.MessageFile;
import io.triadmq.ops.imports.QueueMerges;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Sends the messages of a file, after a first pass has checked all of them.
 *
 * <p>The file holds an array or one message per line. It may also be the JSON or YAML output of {@code message show}
 * and {@code find}. An export of dead letters includes the resent and the discarded ones. Give either {@code body},
 * which is sent as UTF-8, or {@code bodyBase64}. {@code flag} and {@code queue} are whole numbers, with or without
 * quotes. All other values are strings. The command refuses what it cannot use, such as an unknown field, a {@code
 * broker} without a {@code queue}, or the property {@code DELAY}. Do not add a numeric field named {@code sent} or
 * {@code stored}: the command then takes the object for a line of {@code triad dlq export}, and reads its {@code body}
 * as Base64.
 *
 * <p>A copy keeps the body, tag, keys, sharding key or selector's key, priority, name, flag and the application's
 * properties. It gets a new id, and has no retries behind it. It has no delay, unless the field {@code deliverAt} gives
 * a time such as {@code 2030-01-31T12:00:00Z}.
 *
 * <p>Messages that shared a queue, as the fields {@code broker} and {@code queue} say, keep the file's order. An entry
 * with a name and {@code deliverAt}, or a listed message or dead letter with a sharding key, goes to the queue of that
 * name or key. Any other entry with a {@code queue} keeps that queue. If the topic lacks it, all its messages go to one
 * other queue, the last one if they have a priority, and queues that share a sharding key in the file become one. An
 * entry without a {@code queue} goes to the queue of its key or priority, or else to any. A message with {@code
 * deliverAt} has no fixed order among those without it. {@code triad message find} lists the newest message first.
 *
 * <p>After a failed send, the line also says which later messages may be stored. These are at most 256, and they can
 * arrive twice. None of them has overtaken a refused message of its key or original queue. After {@code kill -9}, take
 * N from the last progress line.
 */
@Command(
        name = "import",
        description = {
            "Send the messages of a file.",
            "The file comes from triad dlq export or triad store export, or from triad message list with -o json or -o yaml, or has one"
                    + " JSON object per line.",
            "Nothing is sent if an entry is invalid or a topic does not exist. Running the command twice creates"
                    + " duplicates."
        },
        footer = "triad message import dead-letters.jsonl --topic OrdersReplay",
        mixinStandardHelpOptions = true)
final class MessageImportCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @Mixin
    private NameServerOption nameServers;

    @Mixin
    private DryRunOption dryRun;

    @Parameters(paramLabel = "FILE", description = "File to import, or - for the standard input.")
    private Path file;

    @Option(
            names = {"-t", "--topic"},
            paramLabel = "TOPIC",
            description = "Send all messages to this topic. Default: the topic that each one names.")
    private @Nullable String topic;

    @Option(
            names = "--skip",
            paramLabel = "N",
            description = "Skip the first N messages, to continue after a failure or Ctrl-C.")
    private long skip;

    private long total;

    @Override
    public Integer call() {
        try {
            if (Files.isRegularFile(file) && !file.toString().equals("-")) {
                return importFrom(file);
            }
            // A pipe can be read only once.
            Path copy = Files.createTempFile("triad-import", null);
            copy.toFile().deleteOnExit();
            try (InputStream in = LocalPaths.open(file);
                    OutputStream out = Files.newOutputStream(copy)) {
                in.transferTo(out);
            }
            return importFrom(copy);
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.USAGE, cannotRead(e));
        }
    }

    private String cannotRead(IOException cause) {
        return "cannot read " + file + ": " + FileErrors.of(cause);
    }

    private int importFrom(Path source) throws IOException {
        ImportFile input = new ImportFile(file);
        MessageFile messages = new MessageFile(source, topic, input.findings());
        Set<String> topics = new TreeSet<>();
        QueueMerges merges = new QueueMerges(input.findings());
        messages.read(entry -> {
            topics.add(entry.envelope().topic());
            SourceQueue queue = entry.source();
            String key = entry.content().orderKey();
            if (queue != null && key != null) {
                merges.add(queue, key);
            }
            total++;
            return true;
        });
        input.requireValid();
        if (skip < 0 || skip > total) {
            throw new CommandFailure(ExitCode.USAGE, "--skip is " + skip + ", expected 0 to " + total);
        }
        requireTopics(topics);
        input.printWarnings(command.commandLine().getErr());
        String done = "imported " + (total - skip) + " message(s)"
                + (topics.isEmpty() ? "" : " into " + String.join(", ", topics));
        if (dryRun.isGiven()) {
            dryRun.say(done);
            return ExitCode.OK;
        }
        // After Ctrl-C, the JVM lives only until the signal is closed. So a thrown failure might not be printed.
        try (StopSignal _ = StopSignal.interrupting();
                CopySender sender = new CopySender(nameServers.addresses())) {
            String problem = send(messages, merges, sender);
            if (problem != null) {
                Terminal.fail(command.commandLine().getErr(), problem);
                return ExitCode.FAILED;
            }
            dryRun.say(done);
            return ExitCode.OK;
        }
    }

    private void requireTopics(Set<String> topics) {
        try (Admin admin = nameServers.admin()) {
            for (String name : topics) {
                if (admin.topic(name).isEmpty()) {
                    throw new CommandFailure(
                            ExitCode.USAGE,
                            "nothing was sent: " + admin.catalog().whyNoRoute(name));
                }
            }
        }
    }

    /** Returns why the import has stopped, and how to continue it; null if all messages are stored. */
    private @Nullable String send(MessageFile messages, QueueMerges merges, CopySender sender) {
        CountProgress progress = new CountProgress(command, "importing", total);
        long[] position = {0};
        String readProblem = file + " has changed during the import";
        try {
            messages.read(entry -> {
                if (++position[0] <= skip) {
                    return !Thread.currentThread().isInterrupted();
                }
                progress.update(skip + sender.stored());
                return position[0] <= total
                        && sender.send(entry.envelope(), entry.content().compressed(), ruleFor(entry, merges));
            });
        } catch (IOException e) {
            readProblem = cannotRead(e);
        }
        CopySender.Outcome outcome = sender.finish();
        long stored = skip + outcome.stored();
        if (stored == total) {
            return null;
        }
        String uncertain = outcome.started() == outcome.stored()
                ? ""
                : ", and those up to number " + (skip + outcome.started()) + " may be";
        return "stopped at message " + (stored + 1) + " of " + total + ": "
                + Objects.requireNonNullElse(outcome.problem(), readProblem) + ". The earlier ones are stored"
                + uncertain + "; continue with --skip " + stored;
    }

    private static @Nullable QueueRule ruleFor(MessageFile.Entry entry, QueueMerges merges) {
        SourceQueue source = entry.source();
        String key = entry.content().orderKey();
        if (source != null) {
            boolean ranked = key == null && entry.content().priority() >= 0;
            return new QueueRule.LikeSource(merges.targetOf(source), ranked);
        }
        return key == null || entry.envelope().name() != null ? null : new QueueRule.ByKey(key);
    }
}
