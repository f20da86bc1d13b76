package io.triadmq.ops.cli.output;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The standard output of the process. It bypasses System.out, which hides write errors and prints question marks for characters
 * outside the locale's charset.
 */
public final class StandardOutput extends PrintWriter {
    // The file types of stat(2).
    private static final int TYPE_MASK = 0xf000;
    private static final int PIPE = 0x1000;
    private static final int SOCKET = 0xc000;

    public StandardOutput() {
        super(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
    }

    /**
     * Flushes a command's output. A closed pipe is no failure: its reader, such as {@code head}, has all that it wants. The command
     * then ends with its own exit code.
     *
     * @throws CommandFailure if any other write has failed
     */
    public static void requireWritten(PrintWriter out) {
        if (out.checkError() && !(out instanceof StandardOutput && isPipe())) {
            throw new CommandFailure("cannot write to the standard output; check the free disk space");
        }
    }

    /** Asks for the file's type, because the text of a write error depends on the locale. Some shells use sockets for pipes. */
    private static boolean isPipe() {
        try {
            int type = (Integer) Files.getAttribute(Path.of("/dev/fd/1"), "unix:mode") & TYPE_MASK;
            return type == PIPE || type == SOCKET;
        } catch (IOException | UnsupportedOperationException _) {
            return false;
        }
    }
}
