package io.triadmq.raftlog.segment.file;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link Allocation} against the real C library. */
@EnabledOnOs(OS.LINUX)
final class LinuxAllocationTest {
    private static final byte[] CONTENT = {1, 2, 3, 4};
    private static final int MIB = 1 << 20;
    private static final int O_RDWR = 2;
    private static final int EBADF = 9;
    private static final int F_GETLK = 5;
    private static final short F_UNLCK = 2;

    private final LibC libc = SystemLibC.find().orElseThrow();
    private Path file;

    @BeforeEach
    void write(@TempDir Path directory) throws IOException {
        file = Files.write(directory.resolve("段 segment"), CONTENT);
    }

    @Test
    void fallocate_extendsAFileWhoseNameIsNotAscii() throws IOException {
        int descriptor = libc.open(file, O_RDWR);
        assertEquals(0, libc.posixFallocate(descriptor, 0, 100));
        libc.close(descriptor);

        assertArrayEquals(Arrays.copyOf(CONTENT, 100), Files.readAllBytes(file));
    }

    @Test
    void seeks_findTheBytesAroundAHole() throws IOException {
        try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.seek(8L * MIB);
            sparse.write(CONTENT);
            sparse.setLength(16L * MIB);
        }

        long hole = Allocation.nextHole(file, 0);

        assertTrue(hole >= CONTENT.length && hole < 8L * MIB, "the hole starts at " + hole);
        assertEquals(8L * MIB, Allocation.nextData(file, hole));
        assertEquals(Allocation.NO_DATA, Allocation.nextData(file, 12L * MIB));
    }

    @Test
    void failedSeek_returnsItsErrorNumber() {
        assertEquals(-EBADF, libc.lseek(-1, 0, 0));
    }

    @Test
    void missingFile_isNeverReportedAsEmpty() {
        assertEquals(7, Allocation.nextData(file.resolveSibling("missing"), 7));
    }

    /** The first field of a {@code struct flock} is the type, in which the kernel answers that the file has no lock. */
    @Test
    void fcntl_passesItsVariadicPointer() {
        int descriptor = libc.open(file, O_RDWR);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment lock = arena.allocate(32, Long.BYTES);

            assertEquals(0, libc.fcntl(descriptor, F_GETLK, lock));
            assertEquals(F_UNLCK, lock.get(ValueLayout.JAVA_SHORT, 0));
        } finally {
            libc.close(descriptor);
        }
    }
}
