package io.triadmq.broker.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.archive.Manifest.LogPiece;
import io.triadmq.broker.archive.Manifest.StateFile;
import io.triadmq.broker.archive.objects.DirectoryStore;
import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules that work on names alone: which files continue the log, and which may be deleted. */
final class ArchiveFormatTest {
    private static final String SUM = "ab".repeat(32);
    private static final long SEGMENT = 1 << 20;

    @TempDir
    Path root;

    private BackupDirectory directory;
    private boolean deposed;

    @BeforeEach
    void open() {
        directory = new BackupDirectory(new DirectoryStore(root), root.resolve("incoming"), null, () -> {
            if (deposed) {
                throw new IOException("deposed");
            }
        });
    }

    @Test
    void overlappingTailsOfTwoLeaders_formOneChain_thatEndsAtAGap() throws IOException {
        Manifest first = point(piece(0, 100));
        tail(50, 200);
        tail(100, 300);
        tail(200, SEGMENT - 10);
        tail(SEGMENT - 10, SEGMENT + 500);
        tail(SEGMENT + 600, SEGMENT + 700);
        LogChain chain = new LogChain(directory, 1, first);

        assertEquals(
                List.of(300L, 200L),
                chain.after(100).stream().map(LogChain.Link::to).toList());
        assertEquals(SEGMENT - 10, chain.after(300).get(0).to());
        assertEquals(SEGMENT, chain.after(SEGMENT - 10).get(0).from());
        assertEquals(List.of(), chain.after(SEGMENT + 500));
        assertTrue(chain.continuesBeyond(SEGMENT + 500));
        assertFalse(chain.continuesBeyond(SEGMENT + 700));
    }

    @Test
    void pruning_keepsAllThatAKeptMomentNeeds_andStopsWithTheTerm() throws IOException {
        point(piece(0, 50));
        point(piece(0, 100));
        point(piece(SEGMENT, SEGMENT + 200));
        point(piece(SEGMENT, SEGMENT + 200), piece(SEGMENT + 200, SEGMENT + 300));
        point(piece(SEGMENT, SEGMENT + 200), piece(SEGMENT + 200, SEGMENT + 300), piece(SEGMENT + 300, SEGMENT + 400));
        List<String> unneeded = List.of(piece(0, 50).path(), tail(50, 100), tail(SEGMENT + 200, SEGMENT + 300));
        List<String> needed = List.of(
                store(piece(SEGMENT + 410, SEGMENT + 420).path()), // no manifest lists it yet, but nodes read it
                piece(0, 100).path(),
                tail(100, 900),
                tail(SEGMENT + 300, SEGMENT + 400),
                tail(SEGMENT + 400, SEGMENT + 500));
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.toList()) {
                Files.setLastModifiedTime(file, FileTime.fromMillis(0));
            }
        }
        String inFlight = store(piece(SEGMENT + 400, SEGMENT + 450).path());

        deposed = true;
        assertThrows(IOException.class, () -> directory.prune((manifest, count) -> count == 4, Long.MAX_VALUE));
        assertEquals(5, directory.points().size());
        deposed = false;
        directory.prune((manifest, count) -> count == 4, SEGMENT + 410);

        assertEquals(List.of(2, 3, 4, 5), directory.points());
        unneeded.forEach(path -> assertFalse(Files.exists(root.resolve(path)), path));
        needed.forEach(path -> assertTrue(Files.exists(root.resolve(path)), path));
        assertTrue(Files.exists(root.resolve(inFlight)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s3://me:hunter2@bucket/x",
                "s3://bucket?secretKey=hunter2",
                "s3://bucket?hunter2",
                "s3://bucket?endpoint=http://me:hunter2@127.0.0.1",
                "s3://bucket/../hunter2",
                "s3://bucket?kmsKey=hunter2",
                "gs://hunter2",
                "hunter2"
            })
    void invalidUrl_isRefused_withoutBeingRepeated(String url) {
        String message = assertThrows(ConfigException.class, () -> BrokerConfig.of(Map.of("archiveUrl", url), root))
                .getMessage();
        assertTrue(message.contains("archiveUrl") && !message.contains("hunter2"), message);
    }

    private static LogPiece piece(long from, long to) {
        return new LogPiece(from, to, SUM, true);
    }

    private String tail(long after, long to) throws IOException {
        return store(LogChain.tailPath(after, piece(after, to)));
    }

    private Manifest point(LogPiece... log) throws IOException {
        Manifest manifest = new Manifest(
                1,
                "C",
                "broker-a",
                "n0",
                "1",
                1,
                1,
                1,
                1,
                SEGMENT,
                5,
                3,
                List.of(),
                List.of(new StateFile("CURRENT", 0, SUM)),
                List.of(log),
                "id",
                List.of(),
                true,
                0);
        for (Manifest.StoredFile file : manifest.files().toList()) {
            store(file.path());
        }
        directory.publish(manifest);
        return manifest;
    }

    private String store(String path) throws IOException {
        Files.writeString(directory.incoming(), "");
        directory.keep(path);
        return path;
    }
}
