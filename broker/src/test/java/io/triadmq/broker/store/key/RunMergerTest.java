package io.triadmq.broker.store.key;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.store.bytes.BigEndian;
import io.triadmq.broker.store.kv.Table;
import io.triadmq.broker.store.state.MessageKeys.Wanted;
import io.triadmq.broker.testing.ApplyDriver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Merges tiny runs. Run n has log time n, and one message at position 100 n with the keys Un, Kn and "all". */
final class RunMergerTest {
    @TempDir
    Path directory;

    private ApplyDriver driver;
    private KeyIndex index;
    private RunMerger merger;
    private Path merged;
    private long freeBytes = Long.MAX_VALUE;
    private Runnable pace = () -> {};

    @BeforeEach
    void open() {
        driver = new ApplyDriver(directory);
        index = driver.applier().keys();
        merged = directory.resolve(KeyMergeThread.DIRECTORY);
        merger = new RunMerger(driver.store(), merged, () -> freeBytes, () -> pace.run());
    }

    @AfterEach
    void close() {
        driver.close();
    }

    private void store(int from, int to, int... moreHashes) {
        RunWriter writer = new RunWriter();
        driver.store().update(batch -> {
            for (int run = from; run < to; run++) {
                long position = 100L * run;
                FreshKeys keys = new FreshKeys(position, 4);
                keys.add(KeyHash.of("U" + run), position, run);
                keys.add(KeyHash.of("K" + run, "orders"), position, run);
                keys.add(KeyHash.of("all", "orders"), position, run);
                for (int hash : moreHashes) {
                    keys.add(hash, position + 1, run);
                }
                writer.write(keys, position + 100, batch);
            }
        });
        index.load();
    }

    private int mergeAll() throws IOException {
        int merges = 0;
        while (merger.step(index.runSet())) {
            assertTrue(++merges < 1_000, "merging ends");
        }
        return merges;
    }

    private List<Long> find(String key, String topic, long from, long to) throws IOException {
        List<Long> found = new ArrayList<>();
        index.find(new Wanted(key, key.startsWith("U"), topic), from, to, found::add);
        return found;
    }

    private List<Long> find(String key) throws IOException {
        return find(key, "orders", 0, Long.MAX_VALUE);
    }

    private void assertFound(int from, int to) throws IOException {
        List<Long> all = new ArrayList<>();
        for (long run = to - 1L; run >= from; run--) {
            all.add(100 * run);
            assertEquals(List.of(100 * run), find((run % 2 == 0 ? "U" : "K") + run));
        }
        assertEquals(all, find("all"));
        assertEquals(all, find("all", "", 0, Long.MAX_VALUE));
    }

    private void assertFiles(String... names) throws IOException {
        try (Stream<Path> files = Files.list(merged)) {
            assertEquals(
                    List.of(names),
                    files.map(file -> file.getFileName().toString()).sorted().toList());
        }
    }

    @Test
    void tiers_nameOnlyTheRunsOfAKey_andSurviveARestart() throws IOException {
        store(0, 256 + 32 + 4 + 3);
        mergeAll();
        driver.closeFlushed();
        open();

        assertEquals(0, mergeAll());
        assertFound(0, 295);
        assertFiles("100-25600", "25700-28800", "28900-29200");
        assertEquals(
                new RunSet.Candidates(List.of(new KeyRun(7_800, 77, 77)), 99),
                index.runSet().candidates(25_600, KeyMatch.ofStored(new Wanted("K77", false, "orders"))));
    }

    @Test
    void timeRangesAndMovedMessages_giveTheSameResultsAfterEachMerge() throws IOException {
        store(0, 33);
        driver.store().update(batch -> {
            batch.put(Table.MOVES, BigEndian.longs(200, 950), new byte[0]);
            batch.put(Table.MOVES, BigEndian.longs(200, 1_050), new byte[0]);
        });
        do {
            assertEquals(List.of(1_100L, 1_000L, 1_050L), find("all", "orders", 10, 11));
            assertEquals(List.of(1_050L), find("K2", "orders", 10, 11));
            assertEquals(List.of(950L, 1_050L), find("K2", "%DLQ%billing", 0, 99));
            assertEquals(List.of(), find("U9", "orders", 10, 11));
            assertEquals(List.of(1_000L), find("U10", "orders", 10, 11));
        } while (merger.step(index.runSet()));
    }

    @Test
    void corruptTruncatedOrMissingFile_changesNoResult_andIsRebuilt() throws IOException {
        store(0, 4);
        mergeAll();
        Path file = merged.resolve("100-400");
        byte[] intact = Files.readAllBytes(file);
        for (int at = 0; at < intact.length; at += 50) {
            byte[] corrupt = intact.clone();
            for (int i = at; i < Math.min(at + 50, intact.length); i++) {
                corrupt[i] ^= 0x10;
            }
            for (byte[] content : List.of(corrupt, Arrays.copyOf(intact, at))) {
                Files.write(file, content);
                index.load();
                mergeAll();
                assertFound(0, 4);
                mergeAll();
            }
        }
        Files.delete(file);
        assertFound(0, 4);
        assertEquals(1, mergeAll());

        // A merge, not a search, meets the flipped bit.
        intact[intact.length / 4] ^= 1;
        Files.write(file, intact);
        store(4, 32);
        assertEquals(7 + 3, mergeAll());
        assertFiles("100-3200");
        assertFound(0, 32);
    }

    @Test
    void retention_deletesAFileWithItsLastRun_andACrashMayBringRunsBack() throws IOException {
        store(0, 12);
        driver.closeFlushed();
        open();
        mergeAll();
        index.dropBefore(600);
        assertEquals(0, mergeAll());
        assertFiles("500-800", "900-1200");
        assertFound(6, 12);
        index.load();
        assertEquals(0, mergeAll());

        close();
        open();
        assertEquals(1, mergeAll());
        assertFound(0, 12);
    }

    @Test
    void filesOfAnotherHistory_areNotUsedAfterAnInstallOrACrash(@TempDir Path snapshot) throws IOException {
        store(0, 6);
        driver.applier().checkpoint(snapshot);
        store(6, 12);
        mergeAll();

        driver.applier().install(snapshot);
        store(6, 8, KeyHash.of("Uinstall"));
        assertEquals(1, mergeAll());
        assertFiles("100-400", "500-800");
        assertEquals(List.of(701L, 601L), find("Uinstall"));

        close();
        Files.writeString(merged.resolve("merging.tmp"), "torn");
        open();
        store(6, 8, KeyHash.of("Ucrash"));
        assertEquals(1, mergeAll());
        assertEquals(List.of(701L, 601L), find("Ucrash"));
    }

    @Test
    void fullDiskFailedWriteOrStop_onlyPostponesTheMerge() throws IOException {
        store(0, 4);
        freeBytes = 100 << 20;
        assertEquals(0, mergeAll());
        assertFalse(Files.exists(merged));

        freeBytes = Long.MAX_VALUE;
        Path temporary = Files.createDirectories(merged.resolve("merging.tmp"));
        assertThrows(IOException.class, this::mergeAll);
        pace = () -> {
            if (Files.exists(temporary)) {
                throw new CancellationException();
            }
        };
        assertThrows(CancellationException.class, this::mergeAll);
        assertFiles();
        assertFound(0, 4);

        pace = () -> {};
        assertEquals(1, mergeAll());
    }

    @Test
    void overflowedBucket_losesNoKey() throws IOException {
        int[] neighbours = new int[MergedFile.MAX_BUCKET_ENTRIES];
        int hash = KeyHash.of("U2");
        Arrays.setAll(neighbours, i -> hash ^ (i + 1));
        store(0, 1, neighbours);
        store(1, 32);
        mergeAll();

        assertFound(0, 32);
        assertEquals(
                32,
                index.runSet()
                        .candidates(3_200, new KeyMatch(hash, hash, false))
                        .runs()
                        .size());
    }
}
