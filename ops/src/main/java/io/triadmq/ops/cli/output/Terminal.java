package io.triadmq.ops.cli.output;

import java.io.Console;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** Prints single lines to a command's standard streams. */
public final class Terminal {
    /** Control characters, line separators, and the characters that change the direction of the text around them. */
    private static final Pattern CONTROL =
            Pattern.compile("[\\p{Cc}\\x{61c}\\x{200e}\\x{200f}\\x{2028}-\\x{202e}\\x{2066}-\\x{2069}&&[^\\t]]");

    private Terminal() {}

    /** Shows control characters as escapes. Tags, keys and names come from any client, and must not control the terminal. */
    public static String escaped(String line) {
        return CONTROL.matcher(line).replaceAll(found -> {
            int character = found.group().charAt(0);
            return String.format(Locale.ROOT, character > 0xff ? "\\\\u%04x" : "\\\\x%02x", character);
        });
    }

    /** As {@link #escaped}, for a text that may have several lines. */
    static String escapedLines(String text) {
        return Stream.of(text.split("\\r?\\n", -1))
                .map(Terminal::escaped)
                .collect(Collectors.joining(System.lineSeparator()));
    }

    /** Prints the result of a command that has no {@code --output} option. */
    public static void say(CommandSpec command, String line) {
        print(command.commandLine().getOut(), line);
    }

    /** Prints progress or a hint to the standard error, which keeps it out of JSON and YAML. */
    public static void inform(CommandSpec command, String line) {
        print(command.commandLine().getErr(), line);
    }

    /** Prints the reason for a command's failure as one line. */
    public static void fail(PrintWriter err, @Nullable String message) {
        String line = Objects.toString(message, "failed").strip().replaceAll("\\s*\\R\\s*", " ");
        print(err, "triad: " + line);
    }

    private static void print(PrintWriter stream, String line) {
        stream.println(escapedLines(line));
        stream.flush();
    }

    /** Whether the input and the output are a terminal. With {@code -Djdk.console}, a console can exist without one. */
    @SuppressWarnings("SystemConsoleNull") // Java 25 returns null again when a stream is redirected.
    public static boolean isInteractive() {
        Console console = System.console();
        return console != null && console.isTerminal() && !"dumb".equals(System.getenv("TERM"));
    }
}
