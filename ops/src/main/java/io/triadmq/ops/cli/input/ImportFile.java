package io.triadmq.ops.cli.input;

import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.imports.Findings;
import io.triadmq.protocol.text.TextFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads and parses the input file of an import command, and turns its errors into a {@link CommandFailure}. */
public final class ImportFile {
    private final Path path;
    private final Findings findings = new Findings();

    /** Parses the text of a file. */
    public interface Parser<T> {
        T parse(String text, Findings findings) throws IOException;
    }

    public ImportFile(Path path) {
        this.path = path;
    }

    /** @throws CommandFailure if the file is unreadable or has errors */
    public <T> T read(Parser<T> parser) {
        try {
            // Text copied from Markdown keeps its code fence. The lines stay, so line numbers are right.
            String text = TextFile.read(path).replaceAll("(?m)^```\\w*[ \\t]*$", "");
            T content = parser.parse(text, findings);
            requireValid();
            return content;
        } catch (NoSuchFileException e) {
            throw new CommandFailure(ExitCode.USAGE, "cannot read " + path + ": there is no such file");
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.USAGE, "cannot read " + path + ": " + e.getMessage());
        }
    }

    public Findings findings() {
        return findings;
    }

    /** @throws CommandFailure if an error has been found */
    public void requireValid() {
        if (findings.hasErrors()) {
            throw new CommandFailure(ExitCode.USAGE, "nothing changed: " + path + ": " + findings.errors());
        }
    }

    public void printWarnings(PrintWriter err) {
        findings.warnings().forEach(warning -> err.println("triad: warning: " + warning));
        err.flush();
    }
}
