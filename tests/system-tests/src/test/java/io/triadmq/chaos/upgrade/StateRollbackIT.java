package io.triadmq.chaos.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.chaos.program.OwnProgram;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * This build and the last release may have different versions of RocksDB, and take turns on one state. {@link RollingUpgradeIT} writes
 * too little to be sure of a compaction.
 */
@Timeout(1_800) // the first run builds the release
@Tag("release")
final class StateRollbackIT {
    @TempDir
    Path directory;

    @Test
    void compactedStateAndItsCheckpoint_areReadByTheOtherVersion() throws Exception {
        Path tests = Path.of(StateTurn.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        String released = Release.LAST.classPath() + File.pathSeparator + tests;
        Path output = directory.resolve("output.txt");
        for (int turn = 0; turn < 4; turn++) {
            List<String> java = OwnProgram.command(StateTurn.class, directory.toString(), Integer.toString(turn));
            if (turn % 2 == 0) {
                java.set(java.indexOf("-cp") + 1, released);
            }
            Process process = new ProcessBuilder(java)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try {
                assertTrue(process.waitFor(5, TimeUnit.MINUTES), "turn " + turn + " did not end");
            } finally {
                process.destroyForcibly();
            }
            System.out.print(Files.readString(output));
            assertEquals(0, process.exitValue(), "turn " + turn + ": " + Files.readString(output));
        }
    }
}
