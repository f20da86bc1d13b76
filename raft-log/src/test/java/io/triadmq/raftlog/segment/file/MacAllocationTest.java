package io.triadmq.raftlog.segment.file;

import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@link Allocation} against a fake of macOS's C library. */
final class MacAllocationTest {
    private static final byte[] CONTENT = {1, 2, 3, 4};

    private final MacLibC libc = new MacLibC();
    private Path file;

    @BeforeEach
    void write(@TempDir Path directory) throws IOException {
        file = Files.write(directory.resolve("segment"), CONTENT);
    }

    @Test
    void writtenBytes_areNotSkipped() {
        assertEquals(1, Allocation.nextData(libc, file, 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void reserve_asksForTheMissingBlocks_andExtendsTheFileEitherWay(boolean supported) throws IOException {
        libc.preallocates = supported;

        Allocation.reserve(libc, file, 100);

        assertEquals(List.of(96L), libc.requestedBytes);
        assertArrayEquals(Arrays.copyOf(CONTENT, 100), Files.readAllBytes(file));
    }

    @Test
    void reserve_neverShortensAFile() throws IOException {
        Allocation.reserve(libc, file, 2);

        assertArrayEquals(CONTENT, Files.readAllBytes(file));
    }

    private static final class MacLibC implements LibC {
        private static final int SEEK_HOLE = 3;

        final List<Long> requestedBytes = new ArrayList<>();
        boolean preallocates = true;

        @Override
        public boolean isMacOs() {
            return true;
        }

        @Override
        public int open(Path file, int flags) {
            return 7;
        }

        @Override
        public int posixFallocate(int descriptor, long offset, long length) {
            throw new UnsatisfiedLinkError("posix_fallocate");
        }

        @Override
        public long lseek(int descriptor, long offset, int whence) {
            return whence == SEEK_HOLE ? CONTENT.length : offset;
        }

        @Override
        public int fcntl(int descriptor, int command, MemorySegment request) {
            requestedBytes.add(request.get(JAVA_LONG, 16));
            request.set(JAVA_LONG, 24, preallocates ? request.get(JAVA_LONG, 16) : 0);
            return preallocates ? 0 : -1;
        }

        @Override
        public void close(int descriptor) {}
    }
}
