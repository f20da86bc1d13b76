package io.triadmq.raftlog.segment.file;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.testing.disk.FaultyDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class InterruptSafeChannelTest {
    private static final byte[] BYTES = {1, 2, 3};

    @TempDir
    Path directory;

    @AfterEach
    void clearInterrupt() {
        var _ = Thread.interrupted();
    }

    /** A second fsync would succeed even if the first had failed. */
    @Test
    void interruptDuringAnFsync_doesNotRepeatIt() throws IOException {
        FaultyDisk disk = new FaultyDisk();
        InterruptSafeChannel channel = writerOf(disk.path(directory.resolve("file")));
        AtomicInteger fsyncs = new AtomicInteger();
        disk.setFault((operation, _) -> {
            if (operation == FaultyDisk.Operation.FORCE && fsyncs.incrementAndGet() == 1) {
                Thread.currentThread().interrupt();
            }
        });

        channel.force();

        assertEquals(1, fsyncs.get());
        assertTrue(Thread.interrupted());
        channel.retire();
    }

    @Test
    void interruptedThread_writesAndFsyncs_untilTheFileIsRetired() throws IOException {
        Path file = directory.resolve("file");
        InterruptSafeChannel channel = writerOf(file);
        channel.close();

        Thread.currentThread().interrupt();
        channel.write(0, ByteBuffer.wrap(BYTES));
        channel.force();

        assertTrue(Thread.interrupted());
        assertArrayEquals(BYTES, Files.readAllBytes(file));
        channel.retire();
        assertThrows(SegmentRetiredException.class, channel::force);
    }

    private static InterruptSafeChannel writerOf(Path file) throws IOException {
        InterruptSafeChannel channel = new InterruptSafeChannel(Files.createFile(file), StandardOpenOption.WRITE);
        channel.write(0, ByteBuffer.allocate(1));
        return channel;
    }
}
