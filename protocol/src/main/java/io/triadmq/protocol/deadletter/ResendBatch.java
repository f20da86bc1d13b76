package io.triadmq.protocol.deadletter;

import io.triadmq.protocol.command.BadRequestException;
import io.triadmq.protocol.command.Command;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The body of a send that resends several dead letters of one queue; see {@link DeadLetterCode#LETTERS}.
 *
 * <pre>
 * for each: offset 8, position 8, bornTimestamp 8, sysFlag 4, flag 4, length 4, properties, length 4, body
 * </pre>
 */
public final class ResendBatch {
    /** The most dead letters in one request. */
    public static final int MAX_LETTERS = 500;

    private static final int FIXED_BYTES = 40;

    /**
     * One dead letter, with the message that is sent for it.
     *
     * @param offset in the dead-letter queue
     * @param position in the log
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Letter(
            long offset, long position, long bornTimestamp, int sysFlag, int flag, String properties, byte[] body) {}

    private ResendBatch() {}

    /** Whether a send has several dead letters. */
    public static boolean isIn(Command send) {
        return send.fields().get(DeadLetterCode.LETTERS) != null;
    }

    public static byte[] encode(List<Letter> letters) {
        ByteBuffer bytes = ByteBuffer.allocate(letters.stream()
                .mapToInt(letter -> FIXED_BYTES + propertiesOf(letter).length + letter.body().length)
                .sum());
        for (Letter letter : letters) {
            byte[] properties = propertiesOf(letter);
            bytes.putLong(letter.offset()).putLong(letter.position()).putLong(letter.bornTimestamp());
            bytes.putInt(letter.sysFlag()).putInt(letter.flag());
            bytes.putInt(properties.length).put(properties);
            bytes.putInt(letter.body().length).put(letter.body());
        }
        return bytes.array();
    }

    private static byte[] propertiesOf(Letter letter) {
        return letter.properties().getBytes(StandardCharsets.UTF_8);
    }

    /** @throws BadRequestException unless the body has exactly the stated number of dead letters */
    public static List<Letter> decode(Command send) {
        int count = send.fields().requiredInt(DeadLetterCode.LETTERS);
        byte[] body = send.body();
        if (count < 1 || count > MAX_LETTERS || body == null) {
            throw new BadRequestException("expected a body with 1 to " + MAX_LETTERS + " dead letters, got " + count);
        }
        ByteBuffer bytes = ByteBuffer.wrap(body);
        List<Letter> letters = new ArrayList<>();
        try {
            while (letters.size() < count) {
                letters.add(new Letter(
                        bytes.getLong(),
                        bytes.getLong(),
                        bytes.getLong(),
                        bytes.getInt(),
                        bytes.getInt(),
                        new String(withLength(bytes), StandardCharsets.UTF_8),
                        withLength(bytes)));
            }
        } catch (BufferUnderflowException e) {
            throw new BadRequestException(
                    "the body ends after " + letters.size() + " of " + count + " dead letters", e);
        }
        if (bytes.hasRemaining()) {
            throw new BadRequestException("the body goes on after its " + count + " dead letters");
        }
        return letters;
    }

    private static byte[] withLength(ByteBuffer bytes) {
        int length = bytes.getInt();
        if (length < 0 || length > bytes.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] value = new byte[length];
        bytes.get(value);
        return value;
    }
}
