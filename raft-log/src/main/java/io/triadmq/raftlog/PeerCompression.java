package io.triadmq.raftlog;

import java.io.IOException;

/**
 * Compresses the large entries that a leader sends to its followers. A connection uses it only if both nodes have one,
 * and all nodes that have one must use the same format. The log on disk is not affected. Thread-safe.
 *
 * <p>The leader compresses each entry of 8 KiB to 5 MiB once for all followers, with up to 8 MiB of heap. If both nodes
 * have {@code raftCompression=zstd}, the leader logs {@code entries for HOST:PORT are compressed}. Snapshots and the
 * connections of clients stay uncompressed. At low rates the entries are below 8 KiB, and bodies that producers have
 * compressed or encrypted gain nothing. {@code bench/run --rows narrow-json-1k --set raftCompression=zstd} shows the
 * effect.
 */
public interface PeerCompression {
    byte[] compress(byte[] payload);

    /** @throws IOException the bytes are corrupt, or expand to more than {@code maxBytes} */
    byte[] expand(byte[] compressed, int maxBytes) throws IOException;
}
