package io.triadmq.ops.cli.output;

import io.triadmq.protocol.internal.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Spec.Target;

/**
 * The {@code --output} and {@code --file} options. Prints a command's result as a table, JSON or YAML.
 *
 * <p>With {@code -o json}, listings are arrays, while {@code message send}, {@code show} and {@code at}, {@code group
 * skip}, and {@code dlq show}, {@code resend} and {@code discard} print one object. Field names are in camel case, and
 * a body that is not text is in {@code bodyBase64}. Output is UTF-8 in every locale, and warnings go to standard error.
 *
 * <p>{@code message list} and {@code dlq list} print while they read, so a listing can be larger than the memory. If
 * the exit code is not 0, the output may be incomplete. In a table of more than about 10,000 rows, the columns can
 * become wider further down. If the reader of a pipe ends early, as in {@code triad status | head}, the command prints
 * no error and keeps its own exit code.
 *
 * <p>{@code --file FILE} names a command's output. It replaces an existing file only if that is empty, or is earlier
 * output in the same format. Otherwise the command does nothing and exits with 2, because you may have meant the file
 * as its input. {@code triad config export} and {@code triad dlq export} have no input, and replace any file. The file
 * is private.
 */
public final class OutputOption {
    private static final int SAMPLE_BYTES = 2048;

    @Spec(Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            defaultValue = "TABLE",
            description = "Output format: table, json or yaml. Default: table.")
    private OutputFormat format = OutputFormat.TABLE;

    @Option(names = "--replace-file", hidden = true, description = "For mqadmin's exports: --file replaces any file.")
    private boolean replacesAny;

    private @Nullable Path file;

    /**
     * Checks the file before the command runs. If the write failed only after a send, a script would retry and create a
     * duplicate.
     */
    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Write the output to this file. It replaces only earlier output.")
    void setFile(@Nullable Path given) {
        try {
            if (given != null) {
                requireWritable(given);
            }
        } catch (IOException e) {
            throw new ParameterException(
                    command.commandLine(), "--file " + given + " cannot be written: " + FileErrors.of(e), e);
        }
        file = given;
    }

    private static void requireWritable(Path file) throws IOException {
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            Files.createDirectories(Objects.requireNonNull(file.toAbsolutePath().getParent()));
            Files.delete(Files.createFile(file));
        } else if (Files.isDirectory(file)) {
            throw new FileSystemException("it is a directory");
        } else if (Files.exists(file) && !Files.isWritable(file)) { // opening a pipe would give its reader EOF
            throw new AccessDeniedException(file.toString());
        }
    }

    /**
     * Refuses to replace a file that is not earlier output in the chosen format: the user may have meant it as the command's
     * input. Called before every command. An export cannot have an input, so it replaces any file.
     */
    public void protectInput() {
        if (!replacesAny && !command.name().equals("export")) {
            protectInput(format::begins);
        }
    }

    /** @param isOutput tests whether the start of the file looks like earlier output */
    public void protectInput(Predicate<String> isOutput) {
        if (file == null || !Files.isRegularFile(file) || isStandardStream(file)) {
            return;
        }
        try (InputStream in = Files.newInputStream(file)) {
            String start = new String(in.readNBytes(SAMPLE_BYTES), StandardCharsets.UTF_8);
            if (!start.isEmpty() && !isOutput.test(start)) {
                throw new CommandFailure(
                        ExitCode.USAGE,
                        "--file names the output, and " + file + " holds something else, so nothing was done; delete"
                                + " it or choose another name" + inputHint());
            }
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.USAGE, "cannot read " + file + ": " + FileErrors.of(e));
        }
    }

    private static boolean isStandardStream(Path file) {
        return file.startsWith("/dev/stdout") || file.startsWith("/dev/stderr") || file.startsWith("/dev/fd");
    }

    private String inputHint() {
        return Stream.of("--config", "--body-file")
                .filter(command.optionsMap()::containsKey)
                .map(name -> ". For an input file, use " + name)
                .collect(Collectors.joining());
    }

    public boolean isTable() {
        return format == OutputFormat.TABLE;
    }

    /** Whether the output is for a file or a program, rather than for a reader who sees the warnings too. */
    public boolean isSaved() {
        return file != null || !isTable();
    }

    public void show(Listing listing) {
        show(listing.render(format));
    }

    public void show(Details details) {
        show(details.render(format));
    }

    /** Prints the sentence in table format, and the details in JSON or YAML. */
    public void show(String sentence, Details details) {
        show(isTable() ? Terminal.escapedLines(sentence) : details.render(format));
    }

    /** Starts to print a listing that can be as large as a topic. */
    public ListingStream stream(Listing empty) {
        return new ListingStream(empty, format, new Destination());
    }

    private void show(String lines) {
        try (Destination target = new Destination()) {
            target.accept(lines + System.lineSeparator());
        }
    }

    /** The standard output, or the file, which is replaced at the first write. */
    private final class Destination implements ListingStream.Target {
        private @Nullable OutputStream opened;

        @Override
        public void accept(String text) {
            if (file == null) {
                PrintWriter out = command.commandLine().getOut();
                out.print(text);
                StandardOutput.requireWritten(out);
                return;
            }
            try {
                if (opened == null) {
                    opened = Files.newOutputStream(PrivateFiles.prepare(file));
                }
                opened.write(text.getBytes(StandardCharsets.UTF_8));
            } catch (IOException e) {
                throw cannotWrite(e);
            }
        }

        @Override
        public void close() {
            try {
                if (opened != null) {
                    opened.close();
                }
            } catch (IOException e) {
                throw cannotWrite(e);
            }
        }

        private CommandFailure cannotWrite(IOException cause) {
            return new CommandFailure("cannot write " + file + ": " + FileErrors.of(cause));
        }
    }

    /** Prints a warning. With JSON or YAML it goes to standard error, so that the output stays parsable. */
    public void warn(String line) {
        PrintWriter stream = isTable()
                ? command.commandLine().getOut()
                : command.commandLine().getErr();
        stream.println(Terminal.escapedLines(line));
        stream.flush();
    }

    /** A line for humans; left out of output for programs. */
    public void note(String line) {
        if (isTable()) {
            Terminal.say(command, line);
        }
    }
}
