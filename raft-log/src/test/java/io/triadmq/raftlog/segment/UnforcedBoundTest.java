package io.triadmq.raftlog.segment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.raftlog.CommitLogConfig.FlushMode;
import io.triadmq.raftlog.segment.file.SegmentNames;
import io.triadmq.testing.disk.FaultyDisk;
import io.triadmq.testing.disk.FaultyDisk.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is written and not forced stays within what recovery takes for the work of a power failure. */
class UnforcedBoundTest {
    private static final int ENTRY = 3 << 20;

    @TempDir
    private Path directory;

    private static SegmentedLogConfig config(Path directory) {
        return new SegmentedLogConfig(directory, 300 << 20, FlushMode.ASYNC, Duration.ofDays(1), Logs.CONFIGURATION, 0);
    }

    @Test
    void powerFailureAtTheBound_isNotTakenForDamage() throws IOException {
        FaultyDisk disk = new FaultyDisk();
        byte[] payload = new byte[ENTRY];
        try (SegmentedLog log = SegmentedLog.open(config(disk.path(directory)))) {
            disk.setFault((operation, file) -> {
                if (operation == Operation.FORCE && file.endsWith(SegmentNames.segment(0))) {
                    throw new IOException("the power fails");
                }
            });
            assertThrows(IOException.class, () -> {
                for (long index = 1; index < 120; index += 3) {
                    log.append(List.of(
                            new LogRecord(index, 1, Logs.DATA, payload),
                            new LogRecord(index + 1, 1, Logs.DATA, payload),
                            new LogRecord(index + 2, 1, Logs.DATA, payload)));
                }
            });
        }
        // Of all that was never forced just the first page is lost.
        try (FileChannel segment = FileChannel.open(SegmentNames.segment(directory, 0), StandardOpenOption.WRITE)) {
            segment.write(ByteBuffer.allocate(4_096 - SegmentHeader.BYTES), SegmentHeader.BYTES);
        }
        try (SegmentedLog log = SegmentedLog.open(config(directory))) {
            assertEquals(0, log.lastIndex());
        }
    }
}
