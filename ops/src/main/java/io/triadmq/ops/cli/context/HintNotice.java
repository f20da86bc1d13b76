package io.triadmq.ops.cli.context;

import java.io.PrintWriter;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import picocli.CommandLine;

/**
 * Prints one warning to the standard error after the first output that suggests a command.
 *
 * <p>Brokers write many of the suggestions, so this class watches the streams. It changes no output, because a message's
 * body can look like a suggestion. It does not wait for the command's end, because some commands run until Ctrl-C.
 */
final class HintNotice {
    /** A command that may use a context and names none, or the line with the address of a new cluster. */
    private static final Pattern HINT = Pattern.compile(
            "\\btriad (?!cluster|context|cert|init|dev|demo|chaos (?!verify))[a-z](?!.{0,200} --context )|^clients:  ");

    private final PrintWriter err;
    private final Supplier<Optional<String>> warning;
    private final AtomicBoolean warned = new AtomicBoolean();

    private HintNotice(PrintWriter err, Supplier<Optional<String>> warning) {
        this.err = err;
        this.warning = warning;
    }

    /** @param warning gives nothing if the suggestions reach the right cluster */
    static void install(CommandLine command, Supplier<Optional<String>> warning) {
        HintNotice notice = new HintNotice(command.getErr(), warning);
        command.setOut(notice.new Watched(command.getOut()));
        command.setErr(notice.new Watched(command.getErr()));
    }

    private final class Watched extends PrintWriter {
        private volatile boolean hasHint;

        Watched(PrintWriter stream) {
            super(stream, true);
        }

        @Override
        public void write(String text, int offset, int length) {
            super.write(text, offset, length);
            if (!hasHint && HINT.matcher(text).region(offset, offset + length).find()) {
                hasHint = true;
            }
        }

        /** The automatic flush of a line does not call {@link #flush}. */
        @Override
        public void println() {
            super.println();
            flush();
        }

        @Override
        public void flush() {
            super.flush();
            if (hasHint && warned.compareAndSet(false, true)) {
                warning.get().ifPresent(text -> err.println("Warning: " + text));
                err.flush();
            }
        }
    }
}
