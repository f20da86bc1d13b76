package io.triadmq.ops.cli.input;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads the path arguments of all commands.
 *
 * <p>Every path is local, except that {@code triad backup} takes S3 URLs. Any other command refuses a URL such as
 * {@code s3://bucket/x}, a remote path such as {@code host:/backup}, and a {@code ~} that the shell has not expanded.
 * Mount the storage, or copy the files afterwards. For a local file with such a name, start the path with {@code ./}.
 */
public final class LocalPaths {
    /** A URL, {@code host:/path}, {@code user@host:path}, a bucket, or a Windows share. Java takes each for a relative path. */
    private static final Pattern REMOTE =
            Pattern.compile("[^/]+:/|[\\w.-]+@[\\w.-]+:|(?i:s3a?|gs|gcs|oss|cos|obs|azure|hdfs|file):|\\\\\\\\");

    private LocalPaths() {}

    /** @throws TypeConversionException if the text means something other than the path that Java would make of it */
    public static Path parse(String text) {
        boolean home = text.equals("~") || text.startsWith("~/");
        if (home || REMOTE.matcher(text).lookingAt()) {
            throw new TypeConversionException("'" + text + "' is not a local path; "
                    + (home ? "write $HOME for ~" : "mount the storage, or use a local path and copy the files")
                    + " (for a local file of this name, write ./" + text + ")");
        }
        return Path.of(text);
    }

    /** Opens a file, or the standard input for {@code -}. */
    public static InputStream open(Path file) throws IOException {
        return file.toString().equals("-") ? System.in : Files.newInputStream(file);
    }
}
