package io.triadmq.broker.store.entry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.protocol.message.MessageRecordBuilder;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RecordChecksumTest {
    @ParameterizedTest
    @CsvSource({"6, 0", "6, 40", "200, 40"})
    void everyFlippedBit_isFound(int topicBytes, int bodyBytes) {
        byte[] wire = record(topicBytes, bodyBytes);
        byte[] stored = extended(wire);

        for (int bit = 0; bit < stored.length * Byte.SIZE; bit++) {
            byte[] read = stored.clone();
            read[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            assertFalse(RecordChecksum.restoreAndVerify(read, 0, read.length), "bit " + bit);
        }
        assertTrue(RecordChecksum.restoreAndVerify(stored, 0, stored.length));
        assertArrayEquals(wire, stored);
    }

    /** Zeros also look like an empty body with its correct checksum. */
    @Test
    void zeroedSector_isFound_whereverItStarts() {
        byte[] stored = extended(record(6, 40));

        for (int start = 0; start < stored.length; start++) {
            byte[] read = stored.clone();
            Arrays.fill(read, start, read.length, (byte) 0);
            assertFalse(RecordChecksum.restoreAndVerify(read, 0, read.length), "from byte " + start);
        }
    }

    private static byte[] record(int topicBytes, int bodyBytes) {
        return new MessageRecordBuilder()
                .topic("t".repeat(topicBytes).getBytes(UTF_8))
                .body("b".repeat(bodyBytes).getBytes(UTF_8))
                .properties("TAGS\u0001paid\u0002".getBytes(UTF_8))
                .build();
    }

    private static byte[] extended(byte[] wire) {
        byte[] stored = wire.clone();
        RecordChecksum.extend(stored, 0, () -> 7);
        return stored;
    }
}
