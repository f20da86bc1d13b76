package io.triadmq.ops.console.messages;

import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.TriadClientException;
import io.triadmq.protocol.message.CodecUnavailableException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/** Converts message bodies to text or Base64, for the console and the CLI. */
public final class BodyText {
    private BodyText() {}

    /** A one-line preview of at most {@code most} characters, which must be at least 3. For a binary body, its size. */
    public static String line(ReceivedMessage message, int most) {
        return text(message)
                .map(text -> text.replaceAll("\\s+", " "))
                .map(line -> line.length() <= most ? line : line.substring(0, most - 3) + "...")
                .orElseGet(() -> size(message));
    }

    /** The body in Base64; empty if it is {@linkplain #text text}, or cannot be decompressed. */
    public static Optional<String> base64(ReceivedMessage message) {
        try {
            return text(message).isPresent()
                    ? Optional.empty()
                    : Optional.of(Base64.getEncoder().encodeToString(message.body()));
        } catch (TriadClientException e) {
            return Optional.empty();
        }
    }

    /** The body; empty unless it is UTF-8 without control characters other than white space. */
    public static Optional<String> text(ReceivedMessage message) {
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(message.body()))
                    .toString();
            return Optional.of(text)
                    .filter(all -> all.chars().noneMatch(c -> c == 0xfffd || (c < ' ' && !Character.isWhitespace(c))));
        } catch (CharacterCodingException _) {
            return Optional.empty();
        } catch (TriadClientException e) { // one corrupt body must not fail a whole listing
            if (e.getCause() instanceof CodecUnavailableException) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private static String size(ReceivedMessage message) {
        try {
            return message.body().length + " bytes";
        } catch (TriadClientException e) {
            return message.storedBody().length + " bytes that cannot be decompressed";
        }
    }
}
