package io.triadmq.chaos.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.triadmq.database.DatabaseServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Opens the stores, backups, archives and JDBC tables that released versions wrote. They are in {@code src/test/samples}.
 *
 * <p>The test opens each store twice: as it is, and without its RocksDB state, which replays the log. It restores each
 * backup and archive, and loads each dump into PostgreSQL and MariaDB. It compares all contents before and after {@code
 * finalize}, and then uses them: it logs in, resolves the transactions, undeletes, and relays the outbox rows. {@code
 * ImportedTopicIT} and {@code OldHistoryIT} use the samples too.
 */
@Timeout(300)
final class ReleasedStoresIT {
    private static final Map<DatabaseServer.Kind, DatabaseServer> SERVERS = new ConcurrentHashMap<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @AfterAll
    static void stopDatabases() {
        SERVERS.values().forEach(DatabaseServer::close);
        SERVERS.clear();
    }

    @Test
    void everyReleasedLevel_hasASample() throws IOException {
        for (int level = 1; level <= Release.LAST.featureLevel; level++) {
            assertTrue(Sample.all().contains(new Sample("level-" + level)), "a sample of level " + level);
        }
    }

    /** One after the other, because JRaft refuses a second copy of a node in the same JVM. */
    @ParameterizedTest
    @Execution(ExecutionMode.CONCURRENT)
    @MethodSource("io.triadmq.chaos.upgrade.Sample#all")
    void store_opensWhole_asItIs_andWithoutItsState(Sample sample) throws Exception {
        assertIsUsable(sample, directory.resolve("as-it-is"));
        assertIsReplayedWhole(sample, directory.resolve("replayed"));
    }

    private static void assertIsUsable(Sample sample, Path directory) throws Exception {
        try (SampleCluster cluster = new SampleCluster(sample, directory)) {
            SampleUse use = assertOpensWhole(sample, cluster);
            for (String topic : sample.facts().values("layout")) {
                assertTrue(cluster.admin().layouts().isOrdered(topic));
                use.consumeInOrder(topic);
            }
            for (DatabaseServer.Kind kind : SampleRecorder.DATABASES) {
                String database = kind.name().toLowerCase(Locale.ROOT);
                if (sample.has(database + ".sql")) {
                    use.useDatabase(database, createDatabase(kind));
                }
            }
            cluster.stop();
            cluster.verifyStores();
        }
    }

    private static void assertIsReplayedWhole(Sample sample, Path directory) throws Exception {
        try (SampleCluster cluster = new SampleCluster(sample, directory)) {
            cluster.deleteState();
            assertOpensWhole(sample, cluster);
        }
    }

    static List<Arguments> backupsAndArchives() throws IOException {
        List<Arguments> cases = new ArrayList<>();
        for (Sample sample : Sample.all()) {
            for (String source : List.of("backup", "archive")) {
                if (sample.has(source + "/")) {
                    cases.add(Arguments.of(sample, source));
                }
            }
        }
        return cases;
    }

    @ParameterizedTest
    @Execution(ExecutionMode.CONCURRENT)
    @MethodSource("backupsAndArchives")
    void backupOrArchive_isRestoredWhole(Sample sample, String source) throws Exception {
        try (SampleCluster cluster = new SampleCluster(sample, directory)) {
            cluster.restore(source);
            assertOpensWhole(sample, cluster);
        }
    }

    private static SampleUse assertOpensWhole(Sample sample, SampleCluster cluster) throws IOException {
        Facts facts = sample.facts();
        cluster.start();
        SampleReader reader = new SampleReader(cluster.admin(), facts);
        cluster.eventually(reader::assertSameContents);
        cluster.finalizeUpgrade();
        cluster.eventually(reader::assertSameContents);
        facts.fields("setting").forEach(setting -> assertEquals(setting.get(1), cluster.setting(setting.get(0))));
        SampleUse use = new SampleUse(cluster, facts);
        use.findByKey();
        use.logIn();
        use.resolveTransactions();
        use.undelete();
        return use;
    }

    private static String createDatabase(DatabaseServer.Kind kind) {
        assumeTrue(kind.isInstalled(), kind + " is not installed");
        return SERVERS.computeIfAbsent(kind, DatabaseServer::start)
                .createDatabase("sample_" + UUID.randomUUID().toString().replace("-", ""));
    }
}
