package io.triadmq.ops.console.sso;

import io.triadmq.protocol.text.TextFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * A file that holds one secret. Each sign-in reads the file again, so a rotation needs no restart.
 *
 * @param setting names the file in errors. They leave out the path, because an operator may have written the secret there.
 */
public record SsoSecret(Path file, String setting) {
    private static final int MAX_BYTES = 16 << 10;

    /** The secret, without white space around it. */
    String read() throws IOException {
        String secret;
        try {
            secret = TextFile.read(file, MAX_BYTES).strip();
        } catch (NoSuchFileException e) {
            throw new IOException(setting + " names a file that does not exist");
        } catch (IOException e) {
            throw new IOException("cannot read " + setting + " " + file + ": " + e.getMessage(), e);
        }
        if (secret.isEmpty() || secret.contains("\n")) {
            throw new IOException(setting + " must hold the secret alone, on one line");
        }
        return secret;
    }
}
