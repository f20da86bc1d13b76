package io.triadmq.ops.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClassArchiveCacheTest {
    private static final ClassArchiveCache.Source WORKING = work -> Files.writeString(work.resolve("out"), "classes");

    @TempDir
    Path directory;

    @Test
    void newArchive_displacesTheOldest_andTheWorkOfKilledProcesses() throws Exception {
        Files.createDirectories(directory.resolve("creating-1/data"));
        for (int i = 1; i <= 6; i++) {
            Path file = directory.resolve(i + ".jsa");
            ClassArchiveCache.create(file, WORKING);
            Files.setLastModifiedTime(file, FileTime.fromMillis(i * 1000L));
        }
        assertEquals(
                Set.of("lock", "3.jsa", "4.jsa", "5.jsa", "6.jsa"),
                Set.of(directory.toFile().list()));
    }

    @Test
    void failedAttempt_leavesNoPartialArchive_andIsRepeatedOnlyAfterADay() throws Exception {
        Path file = directory.resolve("a.jsa");
        ClassArchiveCache.Source failing = work -> {
            WORKING.writeInto(work);
            throw new IOException("No space left on device");
        };
        assertThrows(IOException.class, () -> ClassArchiveCache.create(file, failing));
        assertThrows(IOException.class, () -> ClassArchiveCache.create(file, WORKING));
        assertEquals(0, Files.size(file));
        assertEquals(Set.of("lock", "a.jsa"), Set.of(directory.toFile().list()));

        Files.setLastModifiedTime(file, FileTime.fromMillis(1000));
        ClassArchiveCache.create(file, WORKING);
        assertTrue(ClassArchiveCache.isComplete(file));
    }

    @Test
    void directoryThatOthersCanReplace_getsNoArchive() throws Exception {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwx---"));
        Path file = directory.resolve("classes/a.jsa");
        assertThrows(IOException.class, () -> ClassArchiveCache.create(file, WORKING));
        assertFalse(Files.exists(file));
    }
}
