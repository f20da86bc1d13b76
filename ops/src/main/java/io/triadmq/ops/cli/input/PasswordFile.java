package io.triadmq.ops.cli.input;

import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.FileErrors;
import io.triadmq.protocol.text.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads a password from a file with one line. Spaces belong to the password, and blank lines do not. Thread-safe. */
public final class PasswordFile {
    /** Large enough for the access tokens that cloud databases take as passwords. */
    private static final int MAX_BYTES = 64 << 10;

    private final String label;
    private final Path path;
    private final String first;

    /** @param label names the file in errors, such as its option */
    public PasswordFile(String label, Path path) {
        this.label = label;
        this.path = path;
        this.first = read();
    }

    /** Reads the file again, so that a changed password needs no restart. A pipe can be read only once. */
    public String current() {
        return Files.isRegularFile(path) ? read() : first;
    }

    /** Explains a refused login if the password has spaces that an editor does not show; otherwise empty. */
    public String hint() {
        String password = current();
        return password.equals(password.strip()) ? "" : " (the password in " + path + " starts or ends with a space)";
    }

    private String read() {
        List<String> lines;
        try {
            lines = TextFile.read(path, MAX_BYTES)
                    .lines()
                    .filter(line -> !line.isBlank())
                    .toList();
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.USAGE, "cannot read " + label + " " + path + ": " + FileErrors.of(e));
        }
        if (lines.size() != 1) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    label + " " + path + " has " + lines.size() + " lines; expected 1 line with only the password");
        }
        return lines.get(0);
    }
}
