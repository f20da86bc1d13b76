package io.triadmq.chaos.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.scripts.Installation.Result;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker's first start creates the class archive. Each case gets a copy, and must print what a start without one prints. */
@Tag("release")
final class ClassArchiveIT {
    private static Installation installation;
    private static Path original;
    private static Result withoutArchive;

    @TempDir
    Path cache;

    private Path archive;

    @BeforeAll
    static void startABroker(@TempDir Path shared) throws Exception {
        installation = Installation.at(shared.resolve("triad mq"));
        Path first = shared.resolve("the cache");
        // The missing file ends the start as soon as Java runs.
        String[] broker = {
            installation.script("mqbroker").toString(),
            "-c",
            shared.resolve("missing").toString()
        };
        Map<String, String> off = Map.of("TRIAD_CLASS_ARCHIVE", "off");
        assertEquals(
                Installation.run(off, broker),
                Installation.run(Map.of("TRIAD_CLASS_ARCHIVE", "auto", "TRIAD_CACHE_DIR", first.toString()), broker));
        try (Stream<Path> files = Files.list(first.resolve("classes"))) {
            List<Path> left = files.filter(file -> !file.endsWith("lock")).toList();
            assertEquals(1, left.size(), left.toString());
            original = left.get(0);
        }
        withoutArchive = version(off);
        assertEquals(0, withoutArchive.exitCode(), withoutArchive.output());
    }

    @BeforeEach
    void copyArchive() throws Exception {
        Path classes = Files.createDirectory(cache.resolve("classes"));
        Files.setPosixFilePermissions(classes, PosixFilePermissions.fromString("rwx------"));
        archive = Files.copy(original, classes.resolve(original.getFileName()));
    }

    @Test
    void archiveOfTheBroker_servesTheToolToo() throws Exception {
        assertTrue(loadsArchive(""));
    }

    @Test
    void truncatedArchive_isIgnored() throws Exception {
        try (RandomAccessFile file = new RandomAccessFile(archive.toFile(), "rw")) {
            file.setLength(file.length() / 2);
        }
        assertFalse(loadsArchive(""));
    }

    @Test
    void corruptArchive_isIgnored() throws Exception {
        try (RandomAccessFile file = new RandomAccessFile(archive.toFile(), "rw")) {
            file.seek(file.length() / 2);
            file.write(new byte[1 << 20]);
        }
        assertFalse(loadsArchive(""));
    }

    @Test
    void archiveThatAnotherUserCanReplace_isIgnored() throws Exception {
        Files.setPosixFilePermissions(cache, PosixFilePermissions.fromString("rwxrwx---"));
        assertFalse(loadsArchive(""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-XX:-UseCompressedOops", "-Xshare:off"})
    void optionThatTheArchiveDoesNotFit_wins(String option) throws Exception {
        assertFalse(loadsArchive(option));
    }

    private boolean loadsArchive(String option) throws Exception {
        Path log = cache.resolve("loaded.log");
        String options = "-Xlog:class+load:file=" + log + " " + option;
        assertEquals(withoutArchive, version(Map.of("TRIAD_CACHE_DIR", cache.toString(), "TRIAD_CLI_OPTS", options)));
        return Files.readString(log).contains("io.triadmq.ops.cli.Triad source: shared objects file");
    }

    private static Result version(Map<String, String> environment) throws Exception {
        return Installation.run(environment, installation.script("triad").toString(), "--version");
    }
}
