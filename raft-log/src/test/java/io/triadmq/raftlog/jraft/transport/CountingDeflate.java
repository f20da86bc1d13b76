package io.triadmq.raftlog.jraft.transport;

import io.triadmq.raftlog.PeerCompression;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;

/** Compresses with zlib, and records its calls. */
public class CountingDeflate implements PeerCompression {
    /** The thread of each call of {@link #compress}. */
    public final List<String> compressedOn = new CopyOnWriteArrayList<>();

    public final AtomicInteger expanded = new AtomicInteger();

    @Override
    public byte[] compress(byte[] payload) {
        compressedOn.add(Thread.currentThread().getName());
        try (DeflaterInputStream in = new DeflaterInputStream(new ByteArrayInputStream(payload))) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public byte[] expand(byte[] compressed, int maxBytes) throws IOException {
        expanded.incrementAndGet();
        try (InflaterInputStream in = new InflaterInputStream(new ByteArrayInputStream(compressed))) {
            return in.readNBytes(maxBytes);
        }
    }
}
