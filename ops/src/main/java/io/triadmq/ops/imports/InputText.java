package io.triadmq.ops.imports;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.protocol.text.TextFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.io.input.BOMInputStream;

/** Streams a UTF-8 file of any size, without its byte order mark. */
public record InputText(Path file) {
    private static final int HEAD_BYTES = 1024;

    /** @throws IOException if the file is unreadable, UTF-16 or binary */
    public static InputText of(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            var _ = TextFile.decodeLeniently(in.readNBytes(HEAD_BYTES));
        }
        return new InputText(file);
    }

    /** The reader throws a {@link CharacterCodingException} at bytes that are not UTF-8. */
    public BufferedReader reader() throws IOException {
        return new BufferedReader(new InputStreamReader(bytes(), UTF_8.newDecoder()));
    }

    public InputStream bytes() throws IOException {
        return BOMInputStream.builder()
                .setInputStream(Files.newInputStream(file))
                .get();
    }
}
