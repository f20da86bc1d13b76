package io.triadmq.ops.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClassArchiveTest {
    @TempDir
    Path directory;

    @Test
    void anotherBuild_hasAnotherArchive() throws IOException {
        Path jar = Files.writeString(directory.resolve("a.jar"), "1");
        ClassArchive first = ClassArchive.of(jvm(jar)).orElseThrow();
        assertEquals(first, ClassArchive.of(jvm(jar)).orElseThrow());
        assertTrue(first.file().startsWith(System.getProperty("user.home")), "others may write elsewhere");
        Files.writeString(jar, "22");
        assertNotEquals(first, ClassArchive.of(jvm(jar)).orElseThrow());
    }

    @Test
    void classesThatAreInNoJar_cannotBeArchived() throws IOException {
        Path jar = Files.writeString(directory.resolve("a.jar"), "1");
        assertTrue(ClassArchive.of(jvm(jar, directory)).isEmpty());
    }

    @Test
    void archiveThatCouldNotBeMadeOrThatOthersCanWrite_isNotUsed() throws IOException {
        Path file = directory.resolve("x.jsa");
        ClassArchive archive = new ClassArchive(file, jvm().javaHome(), "a.jar");
        assertEquals(List.of(), archive.options());
        Files.createFile(file);
        assertEquals(List.of(), archive.options());
        Files.writeString(file, "classes");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        assertTrue(archive.options().contains("-XX:SharedArchiveFile=" + file.toRealPath()));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-r--"));
        assertEquals(List.of(), archive.options());
    }

    private static JvmSpec jvm(Path... classPath) {
        String path = String.join(
                File.pathSeparator,
                List.of(classPath).stream().map(Path::toString).toList());
        return new JvmSpec(Path.of(System.getProperty("java.home")), path, 64, 32, List.of());
    }
}
