package io.triadmq.protocol.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.protocol.command.BadRequestException;
import io.triadmq.protocol.vectors.CapturedFrames;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Compressed bodies and batches. */
class BodiesOfMessagesTest {
    private static final int LIMIT = 1 << 20;

    @Property(tries = 300)
    void compressedBody_expandsToItself(@ForAll BodyCompression way, @ForAll @Size(max = 5000) byte[] body) {
        byte[] packed = way.compress(body);
        assertArrayEquals(body, BodyCompression.expand(packed, 0, packed.length, way.flags(), LIMIT));
        assertTrue(BodyCompression.beginsRight(packed, way.flags()));
    }

    @Test
    void compressionThatIsNotNamed_isZlib() {
        byte[] packed = BodyCompression.ZLIB.compress(new byte[5000]);
        assertArrayEquals(new byte[5000], BodyCompression.expand(packed, 0, packed.length, SysFlag.COMPRESSED, LIMIT));
    }

    @Test
    void severalZstdFrames_expandToAllTheirBytes() {
        byte[] frame = BodyCompression.ZSTD.compress("again ".getBytes(UTF_8));
        byte[] both = ByteBuffer.allocate(1 + 2 * frame.length)
                .put((byte) 0)
                .put(frame)
                .put(frame)
                .array();
        byte[] body = BodyCompression.expand(both, 1, both.length - 1, BodyCompression.ZSTD.flags(), LIMIT);
        assertEquals("again again ", new String(body, UTF_8));
    }

    /** Several blocks of LZ4. */
    @ParameterizedTest
    @EnumSource
    void largeBody_expandsToItselfAndIsSmallOnItsWay(BodyCompression way) {
        byte[] body = "not much news here; ".repeat(50_000).getBytes(UTF_8);
        byte[] packed = way.compress(body);
        assertTrue(packed.length < body.length / 50, way + " makes " + packed.length + " bytes");
        assertArrayEquals(body, BodyCompression.expand(packed, 0, packed.length, way.flags(), LIMIT));
    }

    /** Of stock clients. */
    @ParameterizedTest
    @CsvSource({"009-, ZLIB", "168-, LZ4", "169-, ZSTD"})
    void capturedCompressedBody_expands(String file, BodyCompression way) {
        CapturedFrames.Frame frame = CapturedFrames.all().stream()
                .filter(candidate -> candidate.file().startsWith(file) && candidate.isRequest())
                .findFirst()
                .orElseThrow();
        byte[] body = frame.body();
        byte[] expanded = BodyCompression.expand(body, 0, body.length, way.flags(), LIMIT);
        assertTrue(BodyCompression.beginsRight(body, way.flags()));
        assertTrue(expanded.length >= 4096, "stock compresses from 4096 bytes, got " + expanded.length);
    }

    @ParameterizedTest
    @EnumSource
    void damagedCutOffAndOversizedBodies_areRefused(BodyCompression way) {
        byte[] packed = way.compress(new byte[100_000]);
        assertRefused("cannot be expanded", packed, packed.length - 9, way.flags(), LIMIT);
        assertRefused("more than 99999", packed, packed.length, way.flags(), 99_999);
        assertRefused("cannot be expanded", "of no such kind".getBytes(UTF_8), 15, way.flags(), LIMIT);
    }

    @Test
    void bodyCompressedInAnUnknownWay_isRefused() {
        assertRefused("unknown algorithm", new byte[9], 9, SysFlag.COMPRESSED | SysFlag.COMPRESSION_MASK, LIMIT);
    }

    private static void assertRefused(String expected, byte[] data, int length, int flags, int limit) {
        BadRequestException e =
                assertThrows(BadRequestException.class, () -> BodyCompression.expand(data, 0, length, flags, limit));
        assertTrue(e.getMessage().contains(expected), e.getMessage());
    }

    @Property
    void anyBatch_readsBackAsWritten(@ForAll @Size(min = 1, max = 6) List<@Size(max = 40) byte[]> bodies) {
        List<BatchBody.Inner> messages = new ArrayList<>();
        for (int i = 0; i < bodies.size(); i++) {
            messages.add(BatchBody.Inner.of(i, bodies.get(i), ("k\u0001" + i + "\u0002").getBytes(UTF_8)));
        }
        List<BatchBody.Inner> decoded = BatchBody.decode(BatchBody.encode(messages));
        assertEquals(bodies.size(), decoded.size());
        for (int i = 0; i < bodies.size(); i++) {
            BatchBody.Inner inner = decoded.get(i);
            assertEquals(i, inner.flag());
            assertArrayEquals(bodies.get(i), slice(inner.data(), inner.bodyAt(), inner.bodyLength()));
            byte[] properties = slice(inner.data(), inner.propertiesAt(), inner.propertiesLength());
            assertEquals("k\u0001" + i + "\u0002", new String(properties, UTF_8));
        }
    }

    private static byte[] slice(byte[] data, int at, int length) {
        return Arrays.copyOfRange(data, at, at + length);
    }

    @Property
    void damagedBatch_isRefusedOrStaysWithinItsBounds(@ForAll long seed) {
        Random random = new Random(seed);
        byte[] batch = BatchBody.encode(List.of(
                BatchBody.Inner.of(1, new byte[5], new byte[7]), BatchBody.Inner.of(2, new byte[0], new byte[0])));
        for (int i = random.nextInt(3); i >= 0; i--) {
            batch[random.nextInt(batch.length)] = (byte) random.nextInt();
        }
        byte[] cut = Arrays.copyOf(batch, random.nextInt(batch.length + 1));
        try {
            for (BatchBody.Inner inner : BatchBody.decode(cut)) {
                slice(cut, inner.bodyAt(), inner.bodyLength());
                assertTrue(inner.propertiesAt() + inner.propertiesLength() <= cut.length);
            }
        } catch (BadRequestException e) {
            assertTrue(!e.getMessage().isBlank());
        }
    }

    @Test
    void emptyBatch_isRefused() {
        assertThrows(BadRequestException.class, () -> BatchBody.decode(new byte[0]));
    }
}
