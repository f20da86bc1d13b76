package io.triadmq.protocol.message;

import io.triadmq.protocol.command.BadRequestException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The ways in which clients compress message bodies (protocol/PROTOCOL.md#compression), each in the frames that stock
 * clients write. Only clients compress bodies; servers store the bytes unchanged.
 */
public enum BodyCompression {
    /** The only one that all clients know. */
    ZLIB(SysFlag.COMPRESSION_ZLIB, "zlib", "repair the Java installation") {
        @Override
        byte[] compressed(byte[] body) {
            return written(body, out -> new DeflaterOutputStream(out) {
                {
                    def.setLevel(ZLIB_LEVEL);
                }
            });
        }

        @Override
        InputStream expanding(InputStream in) {
            return new InflaterInputStream(in);
        }
    },
    /** The fastest. */
    LZ4(SysFlag.COMPRESSION_LZ4, "LZ4", "keep at.yawk.lz4:lz4-java on the class path") {
        @Override
        byte[] compressed(byte[] body) {
            return written(body, Lz4Frames::compressing);
        }

        @Override
        InputStream expanding(InputStream in) throws IOException {
            return Lz4Frames.expanding(in);
        }
    },
    /** As small as zlib in a fraction of its time. */
    ZSTD(
            SysFlag.COMPRESSION_ZSTD,
            "zstd",
            "if the temporary directory is full, read-only or mounted noexec, start Java with"
                    + " -DZstdTempFolder=DIR, a directory where programs can be written and run; keep com.github.luben:zstd-jni on the class path") {
        @Override
        void load() {
            ZstdFrames.loadNativeLibrary();
            super.load();
        }

        @Override
        byte[] compressed(byte[] body) {
            return ZstdFrames.compress(body);
        }

        @Override
        InputStream expanding(InputStream in) throws IOException {
            return ZstdFrames.expanding(in);
        }
    };

    /** What stock clients use. */
    private static final int ZLIB_LEVEL = 5;

    /** Each the first four bytes of a frame, little-endian. */
    private static final int LZ4_MAGIC = 0x184D2204;

    private static final int ZSTD_MAGIC = 0xFD2FB528;

    private final int type;

    @SuppressWarnings("ImmutableEnumChecker") // A library is loaded once for the whole process.
    private final CodecLibrary library;

    BodyCompression(int type, String libraryName, String remedy) {
        this.type = type;
        this.library = new CodecLibrary(libraryName, remedy, this::load);
    }

    private interface Compressor {
        OutputStream into(OutputStream out) throws IOException;
    }

    abstract byte[] compressed(byte[] body);

    abstract InputStream expanding(InputStream in) throws IOException;

    void load() {
        compressed(new byte[1]);
    }

    /** @throws CodecUnavailableException if this process cannot load the library */
    public void requireAvailable() {
        library.require();
    }

    /** Why this process cannot expand any body with this sysFlag; null if it can, or if no process could. */
    public static @Nullable CodecUnavailableException hostFault(int sysFlag) {
        BodyCompression how = SysFlag.isCompressed(sysFlag) ? find(sysFlag) : null;
        try {
            if (how != null) {
                how.requireAvailable();
            }
            return null;
        } catch (CodecUnavailableException e) {
            return e;
        }
    }

    /** Bits that a body compressed by {@link #compress} adds to sysFlag. */
    public int flags() {
        return SysFlag.COMPRESSED | type;
    }

    /**
     * The result may be longer than the input.
     *
     * @throws CodecUnavailableException if this process cannot load the library
     */
    public byte[] compress(byte[] body) {
        requireAvailable();
        return compressed(body);
    }

    private static byte[] written(byte[] body, Compressor compressor) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(body.length / 2 + 64);
        try (OutputStream compressing = compressor.into(out)) {
            compressing.write(body);
        } catch (IOException e) {
            throw new UncheckedIOException("memory cannot be written", e);
        }
        return out.toByteArray();
    }

    /**
     * The body as the application sent it.
     *
     * @param maxBytes limit of the result, so that a small hostile body cannot fill the memory
     * @throws BadRequestException if the bytes are corrupt, exceed the limit, or use another compression
     * @throws CodecUnavailableException if this process cannot load the library
     */
    public static byte[] expand(byte[] data, int at, int length, int sysFlag, int maxBytes) {
        BodyCompression how = find(sysFlag);
        if (how == null) {
            throw new BadRequestException(
                    "body compressed with an unknown algorithm, sysFlag 0x" + Integer.toHexString(sysFlag));
        }
        how.requireAvailable();
        byte[] body;
        try {
            body = how == ZSTD ? ZstdFrames.expandIfSized(data, at, length, maxBytes) : null;
            if (body == null) {
                try (InputStream expanding = how.expanding(new ByteArrayInputStream(data, at, length))) {
                    body = expanding.readNBytes(maxBytes + 1);
                }
            }
        } catch (IOException e) {
            throw new BadRequestException("compressed body of " + length + " bytes cannot be expanded: " + e, e);
        }
        if (body.length > maxBytes) {
            throw new BadRequestException(
                    "compressed body of " + length + " bytes expands to more than " + maxBytes + " bytes");
        }
        return body;
    }

    /**
     * Whether a body starts with the header of the compression in {@code sysFlag}. Corruption further on shows only when it
     * is decompressed.
     */
    public static boolean beginsRight(byte[] body, int sysFlag) {
        switch (sysFlag & SysFlag.COMPRESSION_MASK) {
            case SysFlag.COMPRESSION_UNSAID:
            case SysFlag.COMPRESSION_ZLIB:
                // RFC 1950: method 8, and both bytes together a multiple of 31.
                return body.length > 2 && (body[0] & 0xf) == 8 && ((body[0] & 0xff) << 8 | (body[1] & 0xff)) % 31 == 0;
            case SysFlag.COMPRESSION_LZ4:
                return beginsWith(body, LZ4_MAGIC);
            case SysFlag.COMPRESSION_ZSTD:
                return beginsWith(body, ZSTD_MAGIC);
            default:
                return false;
        }
    }

    private static boolean beginsWith(byte[] body, int magic) {
        return body.length > Integer.BYTES
                && ByteBuffer.wrap(body).order(ByteOrder.LITTLE_ENDIAN).getInt() == magic;
    }

    private static @Nullable BodyCompression find(int sysFlag) {
        int type = sysFlag & SysFlag.COMPRESSION_MASK;
        if (type == SysFlag.COMPRESSION_UNSAID) {
            return ZLIB;
        }
        for (BodyCompression each : values()) {
            if (each.type == type) {
                return each;
            }
        }
        return null;
    }
}
