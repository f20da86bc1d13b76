package io.triadmq.broker.config;

import io.triadmq.protocol.text.TextFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the file that {@code clusterKeyFile} names: one 256-bit key a line, in Base64 or hex. Empty lines and comments
 * after {@code #} are ignored. No message repeats a line of the file.
 *
 * <p>Brokers encrypt the stored passwords with these keys. The file has several keys during a rotation.
 */
public final class ClusterKeyFile {
    public static final String KEY = "clusterKeyFile";

    private static final int KEY_BYTES = 32;
    private static final int MAX_FILE_BYTES = 64 << 10;

    private ClusterKeyFile() {}

    /**
     * @param file null when the setting is absent
     * @return the keys in the file's order; empty only without a file
     * @throws ConfigException if the file cannot be read, holds no key, or has a line that is not a key
     */
    public static List<byte[]> read(@Nullable Path file) {
        if (file == null) {
            return List.of();
        }
        List<String> lines;
        try {
            lines = TextFile.read(file, MAX_FILE_BYTES).lines().toList();
        } catch (NoSuchFileException e) {
            throw problem(file, "which does not exist");
        } catch (AccessDeniedException e) {
            throw problem(file, "which this user may not read");
        } catch (IOException e) {
            throw problem(file, "which cannot be read (" + e.getMessage() + ")");
        }
        List<byte[]> keys = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            String text = lines.get(i).replaceFirst("#.*", "").replaceAll("^\\h+|\\h+$", "");
            if (!text.isEmpty()) {
                keys.add(decode(text, file, i + 1));
            }
        }
        if (keys.isEmpty()) {
            throw problem(file, "which holds no key");
        }
        return keys;
    }

    private static byte[] decode(String text, Path file, int line) {
        if (text.matches("\\p{XDigit}{64}")) {
            return HexFormat.of().parseHex(text);
        }
        if (text.matches("[A-Za-z0-9+/]{43}=?")) {
            return Base64.getDecoder().decode(text);
        }
        throw problem(file, "whose line " + line + " is not " + KEY_BYTES + " bytes in Base64 or hex");
    }

    private static ConfigException problem(Path file, String what) {
        return new ConfigException(
                "key '" + KEY + "' is '" + file + "', " + what
                        + "; copy the file from another node, or make the first key of a cluster with: openssl rand -base64 32");
    }
}
