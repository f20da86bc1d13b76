package io.triadmq.raftlog;

import java.io.IOException;

/**
 * Compresses the large entries that a leader sends to its followers. A connection uses it only if both nodes have one, and all
 * nodes that have one must use the same format. The log on disk is not affected. Thread-safe.
 */
public interface PeerCompression {
    byte[] compress(byte[] payload);

    /** @throws IOException the bytes are corrupt, or expand to more than {@code maxBytes} */
    byte[] expand(byte[] compressed, int maxBytes) throws IOException;
}
