package io.triadmq.client.produce;

import io.triadmq.client.produce.internal.send.BodyCompressor;
import io.triadmq.protocol.message.BodyCompression;
import org.jspecify.annotations.Nullable;

/**
 * The algorithm with which a producer compresses large bodies. Consumers always get the original body.
 *
 * <p>Bodies stay compressed in the log. Small bodies compress poorly one by one, but brokers can compress them together
 * between their nodes.
 *
 * <p>zstd unpacks a native library into the temporary directory. If that directory is mounted {@code noexec}, start
 * Java with {@code -DZstdTempFolder=DIR}. A process that cannot load the library logs this remedy, and uses up no
 * delivery attempts. Until the library loads, the queue of a push or pull consumer waits at the first zstd message, and
 * a poll that finds no other message throws. A shared consumer gives the message back, and leaves that broker group's
 * part of the topic to the other members. A producer sends bodies uncompressed.
 */
public enum Compression {
    /** Bodies are stored as they are. */
    NONE(null),
    /** Every client of RocketMQ can read it. */
    ZLIB(BodyCompression.ZLIB),
    /** Costs the least time. RocketMQ's clients can read it from 4.9.4 on. */
    LZ4(BodyCompression.LZ4),
    /** As small as {@link #ZLIB} in less time. RocketMQ's clients can read it from 4.9.4 on. */
    ZSTD(BodyCompression.ZSTD);

    /** The stock clients' threshold. Compressing a smaller body saves little, and costs each consumer time. */
    static final int DEFAULT_THRESHOLD_BYTES = 4096;

    private final @Nullable BodyCompression algorithm;

    Compression(@Nullable BodyCompression algorithm) {
        this.algorithm = algorithm;
    }

    BodyCompressor compressor(int thresholdBytes) {
        return new BodyCompressor(algorithm, thresholdBytes);
    }
}
