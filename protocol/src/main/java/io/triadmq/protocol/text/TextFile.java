package io.triadmq.protocol.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Reads a text file that a user wrote. The file is UTF-8, with or without a byte order mark. Every line end becomes {@code \n}.
 *
 * <p>An error gives the cause without the file's name, for use after "cannot read FILE: ".
 */
public final class TextFile {
    /** The cause and the cure for a file in another encoding. */
    public static final String NOT_UTF_8 = "it is not UTF-8 text; save it as UTF-8";

    /** Larger than any settings or import file, and small enough for the heap of the command-line tool. */
    private static final int DEFAULT_MAX_BYTES = 32 << 20;

    private TextFile() {}

    /** Reads a file of at most 32 MiB. */
    public static String read(Path file) throws IOException {
        return read(file, DEFAULT_MAX_BYTES);
    }

    /**
     * Reads a file or a pipe.
     *
     * @throws NoSuchFileException if the file does not exist
     * @throws IOException if it is unreadable, a directory, too large or not UTF-8
     */
    public static String read(Path file, int maxBytes) throws IOException {
        return decode(bytes(file, maxBytes));
    }

    /** As {@link #read(Path, int)}, without decoding. */
    public static byte[] bytes(Path file, int maxBytes) throws IOException {
        if (Files.isDirectory(file)) {
            throw new IOException("it is a directory");
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(maxBytes);
            if (in.read() >= 0) {
                throw new IOException("it is larger than " + maxBytes + " bytes");
            }
            return bytes;
        } catch (AccessDeniedException e) {
            throw new IOException("permission denied", e);
        }
    }

    /** @throws IOException if the bytes are not UTF-8 */
    public static String decode(byte[] bytes) throws IOException {
        try {
            return normalized(UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
        } catch (CharacterCodingException e) {
            throw new IOException(NOT_UTF_8, e);
        }
    }

    /**
     * Decodes a file whose comments may have another encoding. Invalid bytes become U+FFFD, which the caller must refuse
     * outside comments.
     *
     * @throws IOException if the bytes are UTF-16 or binary
     */
    public static String decodeLeniently(byte[] bytes) throws IOException {
        return normalized(new String(bytes, UTF_8));
    }

    private static String normalized(String text) throws IOException {
        // ASCII text in UTF-16 is valid UTF-8, with a NUL beside each character.
        if (text.indexOf('\0') >= 0) {
            throw new IOException(NOT_UTF_8);
        }
        // Concatenated files have a byte order mark at the start of each part.
        return text.replaceAll("\r\n?", "\n").replaceAll("(?md)^\uFEFF+", "");
    }
}
