package io.triadmq.ops.cli.store;

import static io.triadmq.ops.backup.BackupFixture.GROUP;
import static io.triadmq.ops.backup.BackupFixture.MESSAGE_BYTES;
import static io.triadmq.ops.backup.BackupFixture.files;
import static io.triadmq.ops.backup.BackupFixture.flipLastByte;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.Broker;
import io.triadmq.broker.config.ConfigException;
import io.triadmq.broker.lifecycle.StoreRestore;
import io.triadmq.ops.backup.BackupFixture;
import io.triadmq.ops.cli.Triad;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cli.output.Json;
import io.triadmq.ops.cluster.DirectoryTree;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The three backup commands on one node. Each test gets a copy of a backup with two restore points: 25 and 27 messages. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("system")
final class BackupCommandIT {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private BackupFixture source;
    private Path original;
    private JsonNode second;
    private Path directory;
    private Path backup;
    private BackupFixture target;

    @BeforeAll
    void backUpTwice(@TempDir Path shared) throws Exception {
        source = new BackupFixture(shared);
        source.start(source.configure("old"));
        original = shared.resolve("backup");
        source.send(25);
        assertEquals(0, create(original), err::toString);
        source.send(2);
        assertEquals(0, create(original, "-o", "json"), err::toString);
        second = json();
    }

    @AfterAll
    void stop() {
        source.close();
    }

    @BeforeEach
    void copyBackup(@TempDir Path own) throws IOException {
        directory = own;
        backup = own.resolve("backup");
        for (Path file : files(original)) {
            Path copy = backup.resolve(original.relativize(file));
            Files.createDirectories(copy.getParent());
            Files.copy(file, copy);
        }
        target = new BackupFixture(own);
    }

    @AfterEach
    void stopTarget() {
        target.close();
    }

    @Test
    void secondRun_fetchesLittleMoreThanTheNewMessages() {
        assertEquals(2, second.get("point").asInt());
        assertTrue(second.get("bytes").asLong() > 27 * MESSAGE_BYTES);
        assertTrue(second.get("fetchedBytes").asLong() > 2 * MESSAGE_BYTES);
        assertTrue(second.get("fetchedBytes").asLong() < 5 * MESSAGE_BYTES, second::toString);
    }

    @Test
    void olderRestorePoint_underAnotherName_survivesARebuildOfItsState_andNeedsItsOwnDirectory() throws Exception {
        Path file = target.configure("new", "brokerName=broker-b");
        assertRefused(restore(file), "add --rename");
        assertEquals(0, restore(file, "--rename", "--point", "1"), err::toString);

        Broker restored = target.start(file);
        assertEquals(25, target.readAll());
        Path again = Files.createDirectory(directory.resolve("again"));
        assertEquals(0, run("create", "broker-b", "--to", again, "-n", target.nameServers()), err::toString);
        for (Path part : files(again).stream()
                .map(each -> again.resolve(again.relativize(each).getName(0)))
                .toList()) {
            assertTrue(
                    !Files.isDirectory(part)
                            || PosixFilePermissions.toString(Files.getPosixFilePermissions(part))
                                    .equals("rwx------"),
                    part + " is private in a directory that the user made");
        }
        assertEquals(1, run("create", "broker-b", "--to", backup, "-n", target.nameServers()));
        assertTrue(err.toString().contains("holds the backup of broker group " + GROUP), err::toString);

        restored.close();
        DirectoryTree.delete(target.store("new").resolve("state"));
        target.start(file);
        assertEquals(25, target.readAll());
        assertEquals(0, run("create", "broker-b", "--to", again, "-n", target.nameServers()), err::toString);
    }

    @Test
    void interruptedRestore_leavesNoStoreThatStarts_andCanBeRunAgain() throws Exception {
        Path file = target.configure("new");
        try (StoreRestore interrupted = StoreRestore.begin(target.load(file))) {
            Files.writeString(interrupted.stateFile("CURRENT"), "half");
            Files.writeString(interrupted.segmentFile(0), "half");
            assertEquals(1, restore(file));
            assertTrue(err.toString().contains("another restore"), err::toString);
        }
        assertTrue(assertThrows(ConfigException.class, () -> target.start(file))
                .getMessage()
                .contains("has not finished"));

        assertEquals(0, restore(file), err::toString);
        target.start(file);
        assertEquals(27, target.readAll());

        List<Path> before = files(backup);
        assertEquals(1, run("create", GROUP, "--to", backup, "-n", target.nameServers()));
        assertTrue(err.toString().contains("another broker group named " + GROUP), err::toString);
        assertEquals(before, files(backup));
    }

    @Test
    void everyCorruptOrMissingFile_failsVerify() throws IOException {
        assertEquals(0, run("verify", backup, "-o", "json"), err::toString);
        assertEquals(2, json().size());
        for (Path file : files(backup)) {
            byte[] intact = Files.readAllBytes(file);
            if (intact.length > 0) {
                flipLastByte(file);
                assertEquals(1, run("verify", backup), file::toString);
                assertTrue(err.toString().contains(file.getFileName() + " is corrupt"), err::toString);
                Files.delete(file);
                assertEquals(file.getParent().endsWith("points") ? 0 : 1, run("verify", backup), file::toString);
                Files.write(file, intact);
            }
        }
    }

    @Test
    void unusableBackup_isRefusedBeforeAnythingIsWritten() throws IOException {
        Path file = target.configure("new");
        assertRefused(restore(target.configure("new", "mappedFileSizeCommitLog=2097152")), "segments of 1048576 bytes");
        target.configure("new");
        assertRefused(restore(file, "--point", "7"), "no restore point 7, only 1, 2");

        List<Path> log = files(backup.resolve("log"));
        Path last = log.get(log.size() - 1);
        flipLastByte(last);
        assertRefused(restore(file), "is corrupt");
        Files.write(last, new byte[3]);
        assertRefused(restore(file), "is corrupt");
        Files.delete(last);
        assertRefused(restore(file), "is missing");

        Files.writeString(backup.resolve("points/000000002.manifest"), "triadmq-backup 3 anything\n");
        assertRefused(restore(file), "newer format");
        assertEquals(1, create(backup));
        assertTrue(err.toString().contains("newer format"), err::toString);

        files(backup.resolve("points")).forEach(DirectoryTree::delete);
        assertRefused(restore(file), "is incomplete");
    }

    @Test
    void backupWithoutAddresses_supersedesItsOriginalOnlyOnRequest() throws Exception {
        Path manifest = backup.resolve("points/000000002.manifest");
        String old = Files.readString(manifest).split("\n", 2)[1].replaceAll("(\"addresses\"\\s*:\\s*\\[)[^]]*", "$1");
        byte[] digest = MessageDigest.getInstance("SHA-256").digest(old.getBytes(UTF_8));
        Files.writeString(manifest, "triadmq-backup 1 " + HexFormat.of().formatHex(digest) + "\n" + old);

        assertEquals(0, restore(target.configure("rehearsal")), err::toString);
        assertTrue(out.toString().contains("-copy-"), out::toString);
        assertTrue(err.toString().contains("--replace"), err::toString);
        assertEquals(2, restore(target.configure("new"), "--replace", "--rename"));
        assertEquals(0, restore(target.configure("new"), "--replace"), err::toString);
        assertFalse(out.toString().contains("-copy-"), out::toString);
    }

    @Test
    void storeThatIsNotEmpty_isLeftAlone() throws IOException {
        Path kept =
                Files.createDirectories(target.store("new").resolve("state")).resolve("kept");
        Files.writeString(kept, "data");

        assertEquals(1, restore(target.configure("new")));

        assertTrue(err.toString().contains("the store is not empty"), err::toString);
        assertEquals(List.of(kept), files(target.store("new")));
    }

    @Test
    void nextRun_repairsACorruptFile_andDeletesTheFilesOfDroppedRestorePoints() throws IOException {
        flipLastByte(files(backup.resolve("log")).get(0));

        assertEquals(0, create(backup), err::toString);
        assertTrue(err.toString().contains("fetched again"), err::toString);
        assertEquals(0, run("verify", backup, "-o", "json"), err::toString);
        assertEquals(3, json().size());

        assertEquals(0, create(backup, "--keep", "1"), err::toString);
        assertEquals(0, run("verify", backup, "-o", "json"), err::toString);
        assertEquals(List.of("4"), json().findValuesAsString("point"));
        String manifest = Files.readString(backup.resolve("points/000000004.manifest"));
        for (Path file : files(backup.resolve("state"))) {
            assertTrue(manifest.contains(file.getFileName().toString()), file::toString);
        }
    }

    @Test
    void directoryWithForeignFiles_isLeftAlone() throws IOException {
        Path foreign = Files.createDirectories(directory.resolve("home/log")).resolve("notes.txt");
        Files.writeString(foreign, "mine");

        assertEquals(1, create(directory.resolve("home")));

        assertTrue(err.toString().contains("log/notes.txt, which is not part of a backup"), err::toString);
        assertEquals(List.of(foreign), files(directory.resolve("home")));
    }

    @Test
    void wrongArguments_createNoDirectory() {
        Path fresh = directory.resolve("fresh");
        for (String rate : List.of("fast", "-1", "50", "5MBit")) {
            assertEquals(ExitCode.USAGE, create(fresh, "--rate=" + rate), rate);
        }
        assertEquals(ExitCode.USAGE, create(fresh, "--keep", "0"));
        assertEquals(1, create(fresh, "--from", "n7"));
        assertEquals(1, run("create", "broker-z", "--to", fresh, "-n", source.nameServers()));
        assertEquals(1, run("verify", fresh));
        assertFalse(Files.exists(fresh));
        assertEquals(1536 << 20, ByteSizes.rate("--rate", "1.5 GiB/s"));
        assertEquals(Long.MAX_VALUE, ByteSizes.rate("--rate", "0"));
    }

    private void assertRefused(int exitCode, String reason) {
        assertEquals(1, exitCode, err::toString);
        assertTrue(err.toString().contains(reason), err::toString);
        assertFalse(Files.exists(target.store("new")));
    }

    private int create(Path to, Object... more) {
        return run(Stream.concat(Stream.of("create", GROUP, "--to", to, "-n", source.nameServers()), Stream.of(more))
                .toArray());
    }

    private int restore(Path file, Object... more) {
        return run(Stream.concat(Stream.of("restore", backup, "-c", file), Stream.of(more))
                .toArray());
    }

    private int run(Object... arguments) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        String[] line = Stream.concat(Stream.of("backup"), Stream.of(arguments))
                .map(Object::toString)
                .toArray(String[]::new);
        return Triad.commandLineFor(line)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(line);
    }

    private JsonNode json() throws IOException {
        return Json.read(out.toString().getBytes(UTF_8));
    }
}
