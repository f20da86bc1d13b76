package io.triadmq.ops.cli.output;

import io.triadmq.protocol.text.TextFile;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;

/**
 * Describes a file system error for the user. For the most common errors, the JDK's message has only the path and no
 * reason.
 */
public final class FileErrors {
    private FileErrors() {}

    public static String of(IOException error) {
        if (error instanceof AccessDeniedException) {
            return "permission denied";
        } else if (error instanceof NoSuchFileException) {
            return "no such file or directory";
        } else if (error instanceof CharacterCodingException) {
            return TextFile.NOT_UTF_8;
        } else if (error instanceof FileAlreadyExistsException inTheWay) {
            return inTheWay.getFile() + " is in the way";
        } else if (error instanceof FileSystemException other && other.getReason() != null) {
            return other.getReason();
        }
        return Objects.requireNonNullElse(error.getMessage(), "input/output error");
    }
}
