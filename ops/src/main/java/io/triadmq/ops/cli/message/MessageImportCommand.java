package io.triadmq.ops.cli.message;

import io.triadmq.client.TriadClientException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cli.input.DryRunOption;
import io.triadmq.ops.cli.input.ImportFile;
import io.triadmq.ops.cli.input.LocalPaths;
import io.triadmq.ops.cli.input.NameServerOption;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.FileErrors;
import io.triadmq.ops.cli.output.WaitProgress;
import io.triadmq.ops.imports.MessageFile;
import io.triadmq.ops.imports.QueueMerges;
import io.triadmq.ops.imports.SourceQueue;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Sends the messages of a file, after a first pass has checked all of them. */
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
    /** Longer than an election. */
    private static final Duration SEND_TIMEOUT = Duration.ofMinutes(1);
    /** Bounds the number of messages with an unknown outcome after a failure. */
    private static final int MAX_IN_FLIGHT = 256;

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

    @Option(names = "--skip", paramLabel = "N", description = "Skip the first N messages, to continue after a failure.")
    private long skip;

    private final Deque<CompletableFuture<?>> inFlight = new ArrayDeque<>();
    private long total;
    private long position;
    private long stored;

    @Override
    public Integer call() {
        try {
            if (Files.isRegularFile(file) && !file.toString().equals("-")) {
                importFrom(file);
                return ExitCode.OK;
            }
            // A pipe can be read only once.
            Path copy = Files.createTempFile("triad-import", null);
            copy.toFile().deleteOnExit();
            try (InputStream in = LocalPaths.open(file);
                    OutputStream out = Files.newOutputStream(copy)) {
                in.transferTo(out);
            }
            importFrom(copy);
            return ExitCode.OK;
        } catch (IOException e) {
            throw new CommandFailure(
                    position == 0 ? ExitCode.USAGE : ExitCode.FAILED, "cannot read " + file + ": " + FileErrors.of(e));
        }
    }

    private void importFrom(Path source) throws IOException {
        ImportFile input = new ImportFile(file);
        MessageFile messages = new MessageFile(source, topic, input.findings());
        Set<String> topics = new TreeSet<>();
        QueueMerges merges = new QueueMerges(input.findings());
        messages.read(entry -> {
            topics.add(entry.message().topic());
            SourceQueue queue = entry.source();
            String key = entry.message().shardingKey();
            if (queue != null && key != null) {
                merges.add(queue, key);
            }
            total++;
        });
        input.requireValid();
        if (skip < 0 || skip > total) {
            throw new CommandFailure(ExitCode.USAGE, "--skip is " + skip + ", expected 0 to " + total);
        }
        try (Admin admin = nameServers.admin()) {
            for (String name : topics) {
                if (admin.topic(name).isEmpty()) {
                    throw new CommandFailure(
                            ExitCode.USAGE,
                            "nothing was sent: " + admin.catalog().whyNoRoute(name));
                }
            }
        }
        input.printWarnings(command.commandLine().getErr());
        String into = topics.isEmpty() ? "" : " into " + String.join(", ", topics);
        dryRun.run("imported " + (total - skip) + " message(s)" + into, () -> send(messages, merges));
    }

    private void send(MessageFile messages, QueueMerges merges) throws IOException {
        try (Producer producer = Producer.builder("triad-admin")
                        .nameServers(nameServers.addresses())
                        .sendTimeout(SEND_TIMEOUT)
                        .maxMessageBytes(MessageCommand.MAX_MESSAGE_BYTES)
                        .build();
                WaitProgress unused = WaitProgress.start(command, "importing messages")) {
            messages.read(entry -> {
                if (++position > skip) {
                    inFlight.add(sendAsync(producer, entry, merges));
                    awaitUntil(inFlight.getLast().isCompletedExceptionally() ? 0 : MAX_IN_FLIGHT - 1);
                }
            });
            awaitUntil(0);
        }
    }

    private static CompletableFuture<?> sendAsync(Producer producer, MessageFile.Entry entry, QueueMerges merges) {
        SourceQueue source = entry.source();
        try {
            if (source == null) {
                return producer.sendAsync(entry.message());
            }
            SourceQueue target = merges.targetOf(source);
            return producer.sendAsync(entry.message(), (queues, message, key) -> target.among(queues), null);
        } catch (TriadClientException | IllegalArgumentException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Waits for the oldest sends, until at most {@code left} are in flight. */
    private void awaitUntil(int left) {
        while (inFlight.size() > left) {
            try {
                inFlight.remove().join();
                stored++;
            } catch (CompletionException e) {
                long done = skip + stored;
                throw new CommandFailure("message " + (done + 1) + " of " + total + " failed: "
                        + Objects.requireNonNullElse(e.getCause(), e).getMessage()
                        + ". The earlier ones are stored, and those up to number " + position
                        + " may be; continue with --skip " + done);
            }
        }
    }
}
