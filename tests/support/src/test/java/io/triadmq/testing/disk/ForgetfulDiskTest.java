package io.triadmq.testing.disk;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lists every state that the disk can leave. One too few would hide bugs, and one too many would report false ones. */
final class ForgetfulDiskTest {
    private static final int SECTOR = 512;

    @TempDir
    private Path temporary;

    private interface Work {
        void run(ForgetfulDisk disk, Path directory) throws IOException;
    }

    /** Starts from one durable file "a" with the sectors "0" and "0". Shows each sector by its first byte. */
    private Set<String> outcomesOf(Work work) throws IOException {
        Set<String> outcomes = new TreeSet<>();
        try (ForgetfulDisk disk = new ForgetfulDisk(temporary, 1)) {
            for (int cut = 0; cut < 80; cut++) {
                disk.wipe();
                Files.writeString(ForgetfulDisk.real(disk.root()).resolve("a"), "0".repeat(2 * SECTOR));
                work.run(disk, disk.root());
                disk.cutPower();
                disk.restart();
                outcomes.add(describe(disk.root()));
            }
        }
        return outcomes;
    }

    private static String describe(Path directory) throws IOException {
        StringBuilder text = new StringBuilder();
        for (String name : names(directory)) {
            text.append(' ').append(name).append('=');
            byte[] bytes = Files.readAllBytes(directory.resolve(name));
            for (int at = 0; at < bytes.length; at += SECTOR) {
                text.append(bytes[at] == 0 ? '_' : (char) bytes[at]);
            }
        }
        return text.toString().strip();
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(entry -> entry.getFileName().toString()).sorted().toList();
        }
    }

    private static void fsync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }

    private static void write(Path file, String text, int sectors) {
        assertDoesNotThrow(() -> Files.writeString(file, text.repeat(sectors * SECTOR), StandardOpenOption.CREATE));
    }

    @Test
    void unsyncedSectors_surviveIndependently() throws IOException {
        assertEquals(
                Set.of("a=00", "a=01", "a=10", "a=11"), outcomesOf((disk, root) -> write(root.resolve("a"), "1", 2)));
    }

    @Test
    void fsync_coversOnlyWhatWasWrittenBeforeItBegan() throws IOException {
        assertEquals(Set.of("a=11", "a=21"), outcomesOf((disk, root) -> {
            write(root.resolve("a"), "1", 2);
            disk.duringFsync(() -> write(root.resolve("a"), "2", 1));
            fsync(root.resolve("a"));
        }));
    }

    @Test
    void fsyncOfAFile_doesNotCoverItsName() throws IOException {
        assertEquals(Set.of("a=00", "a=00 b=1", "a=1"), outcomesOf((disk, root) -> {
            write(root.resolve("b"), "1", 1);
            fsync(root.resolve("b"));
            Files.move(root.resolve("b"), root.resolve("a"), StandardCopyOption.ATOMIC_MOVE);
        }));
    }

    @Test
    void fsyncOfADirectory_doesNotCoverItsFiles() throws IOException {
        assertEquals(Set.of("b=", "b=_", "b=1"), outcomesOf((disk, root) -> {
            write(root.resolve("b"), "1", 1);
            Files.delete(root.resolve("a"));
            fsync(root);
        }));
    }

    @Test
    void killedProcess_leavesItsChangesUnsynced_andWritesNoMore() throws IOException {
        assertEquals(Set.of("", "a=00"), outcomesOf((disk, root) -> {
            Files.delete(root.resolve("a"));
            disk.killProcess();
            disk.restart();
            assertEquals("", describe(disk.root()));
            assertThrows(IOException.class, () -> Files.createFile(root.resolve("b")));
        }));
    }
}
