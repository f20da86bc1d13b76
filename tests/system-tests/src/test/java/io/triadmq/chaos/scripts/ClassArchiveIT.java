package io.triadmq.chaos.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.scripts.Installation.Result;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker's first start creates the class archive. Each case gets a copy, and must print what a start without one prints. */
@Tag("long")
final class ClassArchiveIT {
    /** After this time, the broker gives up the archive and starts without one. */
    private static final Duration TRAINING_LIMIT = Duration.ofSeconds(90);

    private static Installation installation;
    private static Path original;
    private static Result withoutArchive;

    @TempDir
    Path cache;

    private Path archive;

    @BeforeAll
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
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
        Result expected = Installation.run(off, broker);
        Map<String, String> auto = Map.of("TRIAD_CLASS_ARCHIVE", "auto", "TRIAD_CACHE_DIR", first.toString());
        while (true) {
            long began = System.nanoTime();
            assertEquals(expected, Installation.run(auto, broker));
            original = onlyArchiveIn(first);
            if (Files.size(original) > 0) {
                break;
            }
            // An empty file records a failed attempt. Only the time limit excuses that, which a busy machine can
            // exceed.
            assertTrue(System.nanoTime() - began >= TRAINING_LIMIT.toNanos(), "the broker has created no archive");
            Files.delete(original);
        }
        withoutArchive = version(off);
        assertEquals(0, withoutArchive.exitCode(), withoutArchive.output());
    }

    private static Path onlyArchiveIn(Path cache) throws Exception {
        try (Stream<Path> files = Files.list(cache.resolve("classes"))) {
            List<Path> left = files.filter(file -> !file.endsWith("lock")).toList();
            assertEquals(1, left.size(), left.toString());
            return left.get(0);
        }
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
