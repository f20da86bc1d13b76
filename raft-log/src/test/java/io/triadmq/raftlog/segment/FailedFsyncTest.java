package io.triadmq.raftlog.segment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.raftlog.CommitLogConfig.FlushMode;
import io.triadmq.raftlog.segment.file.SegmentNames;
import io.triadmq.testing.disk.FaultyDisk;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** After a failed fsync, Linux keeps the unwritten pages readable and counts them as written. */
class FailedFsyncTest {
    @TempDir(factory = MemoryDirectory.class)
    private Path root;

    /** The next open can read them: they have to be on disk when it says so. */
    @ParameterizedTest
    @EnumSource(FlushMode.class)
    void entriesWhoseForceFailed_areOnDiskAfterTheNextOpen(FlushMode mode) throws IOException {
        FaultyDisk disk = new FaultyDisk();
        Path directory = disk.path(root.resolve("log"));
        try (SegmentedLog log = Logs.open(directory, mode)) {
            Logs.fill(log, 10, 1, 2_000);
            log.force();
            disk.setFault((operation, file) -> {
                if (operation == FaultyDisk.Operation.FORCE) {
                    throw new IOException("Input/output error");
                }
            });
            assertThrows(IOException.class, () -> {
                Logs.fill(log, 7, 1, 2_000);
                log.force();
            });
        }
        disk.heal();
        try (SegmentedLog log = Logs.open(directory, mode)) {
            assertEquals(17, log.durableIndex());
            assertFalse(disk.isUnforced(SegmentNames.segment(root.resolve("log"), 0)));
        }
    }
}
