package io.triadmq.ops.cli.local;

import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.FileErrors;
import io.triadmq.ops.cluster.FlushMode;
import io.triadmq.ops.demo.Demo;
import io.triadmq.ops.demo.DemoSpec;
import io.triadmq.ops.demo.LineSource;
import io.triadmq.ops.demo.LiveScreen;
import io.triadmq.ops.demo.PlainScreen;
import io.triadmq.ops.demo.Screen;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Implements {@code triad demo}, which kills the leaders of a temporary cluster under load and checks that no message
 * is lost.
 */
@Command(
        name = "demo",
        description = {
            "Kill leaders under load and check every message.",
            "The demo starts one NameServer and three brokers, streams a file through an ordered"
                    + " topic and kills the leader with kill -9. It then compares consumed with acknowledged"
                    + " messages, in order per key.",
            "Exit code 0 when nothing was lost, duplicated or reordered. Ctrl-C leaves no process behind."
        },
        footer = {"triad demo", "triad demo --input orders.csv --key-column 2 --kills 3"},
        mixinStandardHelpOptions = true)
public final class DemoCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @Option(
            names = "--input",
            paramLabel = "FILE",
            description = "Text or CSV file to send. Default: the bundled order events.")
    private @Nullable Path input;

    @Option(
            names = "--key-column",
            paramLabel = "N",
            description = "Column that holds the key, counted from 1. Default: the key is the line's hash.")
    private @Nullable Integer keyColumn;

    @Option(
            names = "--separator",
            paramLabel = "TEXT",
            description = "Column separator; \\t for a tab. Default: a comma, semicolon, tab or bar is detected.")
    private @Nullable String separator;

    @Option(
            names = "--header",
            negatable = true,
            description = "Whether the first row of a CSV file names the columns. Default: detected.")
    private @Nullable Boolean header;

    @Option(
            names = "--kills",
            paramLabel = "N",
            defaultValue = "2",
            description = "Number of times to kill the leader. Default: ${DEFAULT-VALUE}.")
    private int kills;

    @Option(
            names = "--flush",
            paramLabel = "sync|async",
            defaultValue = "SYNC",
            description = "sync: every acknowledged message is on disk at a majority. Default: sync.")
    private FlushMode flush = FlushMode.SYNC;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Lines per second; 0 for no limit. Default: the rate that sends the file in 25 s.")
    private @Nullable Integer linesPerSecond;

    @Option(names = "--headless", description = "Print plain lines instead of a live display.")
    private boolean headless;

    @Option(names = "--keep", description = "Keep the cluster's files. By default they are kept only after a failure.")
    private boolean keep;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "New or empty directory for the cluster. Default: a temporary directory.")
    private @Nullable Path directory;

    @Override
    public Integer call() throws IOException, InterruptedException {
        requireFreshDirectory();
        LineSource lines = lines();
        int pace = linesPerSecond == null ? DemoSpec.defaultRate(lines) : linesPerSecond;
        PrintWriter out = command.commandLine().getOut();
        boolean live = !headless && System.console() != null && !"dumb".equals(System.getenv("TERM"));
        try (Screen screen = live ? new LiveScreen(out) : new PlainScreen(out)) {
            DemoSpec spec = spec(lines, pace);
            return new Demo(spec, screen).run() ? ExitCode.OK : ExitCode.FAILED;
        }
    }

    /** Rejects a non-empty directory, because the messages of an earlier demo would count as duplicates. */
    private void requireFreshDirectory() throws IOException {
        if (directory == null) {
            return;
        }
        if (!Files.exists(directory)) {
            create(directory);
        }
        if (!Files.isDirectory(directory)) {
            throw new CommandFailure(
                    ExitCode.USAGE, directory + " is not a directory; give --dir a directory that is new or empty");
        }
        try (Stream<Path> content = Files.list(directory)) {
            if (content.findAny().isPresent()) {
                throw new CommandFailure(
                        ExitCode.USAGE, directory + " is not empty; give --dir a directory that is new or empty");
            }
        }
    }

    private static void create(Path missing) {
        try {
            Files.createDirectories(missing);
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    missing + " cannot be created; give --dir a writable directory (" + FileErrors.of(e) + ")");
        }
    }

    private DemoSpec spec(LineSource lines, int pace) {
        try {
            return new DemoSpec(lines, kills, flush, pace, keep || directory != null, directory);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()));
        }
    }

    private LineSource lines() throws IOException {
        if (input == null) {
            if (keyColumn != null || separator != null) {
                throw new CommandFailure(ExitCode.USAGE, "--key-column and --separator need --input");
            }
            if (header != null) {
                throw new CommandFailure(ExitCode.USAGE, "--header needs --input");
            }
            return LineSource.orders();
        }
        if (keyColumn != null && keyColumn < 1) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--key-column counts from 1, got " + keyColumn + "; leave it out for the hash of the line");
        }
        String between = "\\t".equals(separator) ? "\t" : separator;
        if (between != null && between.isEmpty()) {
            throw new CommandFailure(ExitCode.USAGE, "--separator is the text between columns and cannot be empty");
        }
        if (!Files.isReadable(input) || Files.isDirectory(input)) {
            throw new CommandFailure(ExitCode.USAGE, "cannot read " + input + "; give a text file with --input");
        }
        try {
            LineSource lines = LineSource.detect(input, keyColumn == null ? 0 : keyColumn, between, header);
            if (lines.count() == 0) {
                throw new CommandFailure(ExitCode.USAGE, input + " has no lines to send");
            }
            return lines;
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.USAGE, "cannot read " + input + ": " + FileErrors.of(e));
        }
    }
}
