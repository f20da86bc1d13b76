package io.triadmq.chaos.upgrade;

import static io.triadmq.chaos.upgrade.MixedGroup.NODES;
import static io.triadmq.chaos.upgrade.MixedGroup.Version.CURRENT;
import static io.triadmq.chaos.upgrade.MixedGroup.Version.RELEASED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.store.model.Feature;
import io.triadmq.broker.store.model.FeatureLevel;
import io.triadmq.chaos.upgrade.MixedGroup.Ended;
import io.triadmq.client.Message;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.produce.Producer;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Opens stores and backups that released brokers wrote. {@link RollingUpgradeIT} covers the stores of every release. */
@Timeout(1_800) // the first run builds the releases
final class ReleasedStoresIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private interface Step {
        void run(MixedGroup group) throws Exception;
    }

    @Test
    @Tag("long")
    void storesOfTheFirstRelease_openWhole() throws Exception {
        assertEverythingSurvives(Release.V0_1_0, ReleasedStoresIT::stopBrokers);
    }

    @Test
    @Tag("long")
    void backupOfTheSecondRelease_isRestoredWhole() throws Exception {
        assertBackupIsRestoredWhole(Release.V0_2_0, "--replace");
    }

    @Test
    @Tag("release")
    void backupOfTheThirdRelease_isRestoredWhole() throws Exception {
        assertBackupIsRestoredWhole(Release.V0_3_0);
    }

    @Test
    @Tag("release")
    void backupOfTheFourthRelease_isRestoredWhole() throws Exception {
        assertBackupIsRestoredWhole(Release.V0_4_0);
    }

    @Test
    @Tag("release")
    void backupOfTheFifthRelease_isRestoredWhole() throws Exception {
        assertBackupIsRestoredWhole(Release.V0_5_0);
    }

    @Test
    @Tag("release")
    void backupOfTheSixthRelease_isRestoredWhole() throws Exception {
        assertBackupIsRestoredWhole(Release.V0_6_0);
    }

    @Test
    @Tag("release")
    void backupOfTheSeventhRelease_isRestoredWhole() throws Exception {
        assertBackupIsRestoredWhole(Release.V0_7_0);
    }

    @Test
    void backupOfTheLastRelease_isRestoredWhole() throws Exception {
        assertBackupIsRestoredWhole(Release.LAST);
    }

    private void assertBackupIsRestoredWhole(Release release, String... options) throws Exception {
        String backup = directory.resolve("backup").toString();
        assertEverythingSurvives(release, group -> {
            assertSucceeds(group.triad(RELEASED, "backup", "create", MixedGroup.NAME, "--to", backup));
            stopBrokers(group);
            restoreAllNodes(group, backup, options);
        });
    }

    @Test
    @Tag("long")
    void archiveOfTheFourthRelease_isRestoredWhole() throws Exception {
        assertArchiveIsRestoredWhole(Release.V0_4_0);
    }

    @Test
    @Tag("long")
    void archiveOfTheFifthRelease_isRestoredWhole() throws Exception {
        assertArchiveIsRestoredWhole(Release.V0_5_0);
    }

    @Test
    @Tag("release")
    void archiveOfTheSixthRelease_isRestoredWhole() throws Exception {
        assertArchiveIsRestoredWhole(Release.V0_6_0);
    }

    @Test
    @Tag("release")
    void archiveOfTheSeventhRelease_isRestoredWhole() throws Exception {
        assertArchiveIsRestoredWhole(Release.V0_7_0);
    }

    @Test
    @Tag("release")
    void archiveOfTheLastRelease_isRestoredWhole() throws Exception {
        assertArchiveIsRestoredWhole(Release.LAST);
    }

    /** A leader uploads the end of its log when it stops. */
    private void assertArchiveIsRestoredWhole(Release release) throws Exception {
        Path archive = directory.resolve("archive");
        assertEverythingSurvives(release, group -> group.archiveTo(archive), group -> {
            group.await(
                    "a checkpoint",
                    () -> group.triad(RELEASED, "backup", "verify", archive.toString())
                                    .exitCode()
                            == 0);
            stopBrokers(group);
            restoreAllNodes(group, archive.toString(), "--replace");
            group.archiveTo(directory.resolve("next-archive"));
        });
    }

    private static void restoreAllNodes(MixedGroup group, String source, String... options) throws Exception {
        assertSucceeds(group.triad(CURRENT, "backup", "verify", source));
        for (int node = 0; node < NODES; node++) {
            group.wipe(node);
            List<String> restore = new ArrayList<>(List.of(
                    "backup", "restore", source, "-c", group.config(node).toString()));
            restore.addAll(List.of(options));
            assertSucceeds(group.triad(CURRENT, restore.toArray(String[]::new)));
        }
    }

    @Test
    @Tag("long")
    void recovery_ofAnUnfinalizedBrokerGroup_enablesTheLossRecord() throws Exception {
        try (MixedGroup group = new MixedGroup(directory, Release.V0_2_0.classPath())) {
            group.startAll(RELEASED);
            group.awaitHealthy();
            stopBrokers(group);

            assertSucceeds(group.triad(
                    CURRENT, "node", "recover", "--yes", "-c", group.config(0).toString()));
            group.start(0, CURRENT);

            group.await("the survivor to serve", () -> group.awaitStatus(0).serving());
            assertEquals(Feature.LOSS_RECORD.level(), group.awaitStatus(0).featureLevel());
        }
    }

    @Test
    @Tag("long")
    void databaseTransaction_isRefusedBeforeTheUpgradeIsFinalized() throws Exception {
        try (MixedGroup group = new MixedGroup(directory, Release.V0_2_0.classPath())) {
            group.startAll(RELEASED);
            group.awaitLevel(Release.V0_2_0.featureLevel);
            try (Admin admin = group.admin()) {
                admin.putTopic(TopicSpec.of(StoredData.LOAD, 1));
                admin.awaitRoute(StoredData.LOAD, List.of(MixedGroup.NAME));
            }
            assertDatabaseTransactionIsRefused(group, "upgrade the brokers, then run triad upgrade finalize");

            stopBrokers(group);
            for (int node = 0; node < NODES; node++) {
                group.start(node, CURRENT);
            }
            group.awaitHealthy();
            assertDatabaseTransactionIsRefused(group, "need feature level 4, the broker group is at level 3");
        }
    }

    private void assertEverythingSurvives(Release release, Step handOver) throws Exception {
        assertEverythingSurvives(release, group -> {}, handOver);
    }

    /** @param handOver stops the released brokers, and leaves the stores on which the current ones start */
    private void assertEverythingSurvives(Release release, Step configure, Step handOver) throws Exception {
        try (MixedGroup group = new MixedGroup(directory, release.classPath())) {
            configure.run(group);
            group.startAll(RELEASED);
            group.awaitLevel(release.featureLevel);
            try (Admin admin = group.admin();
                    Producer producer = group.producer();
                    StoredData data = new StoredData(release, admin, producer, group)) {
                group.awaitCatalog(release, admin);
                data.fill();
                handOver.run(group);
                for (int node = 0; node < NODES; node++) {
                    group.start(node, CURRENT);
                }
                group.awaitHealthy();
                group.await(
                        "the upgrade to be finalized",
                        () -> group.triad(CURRENT, "upgrade", "finalize").exitCode() == 0);
                assertEquals(
                        FeatureLevel.KNOWN, group.awaitStatus(group.leader()).featureLevel());
                data.finishOpenWork(group);
                data.assertComplete(0);
                // Releases before 0.3.0 stored the data of every gRPC namespace under the plain names.
                Command settings = group.ask(group.leader(), Command.request(RequestCode.GET_BROKER_CONFIG));
                assertTrue(new String(settings.body(), UTF_8)
                        .contains("separateGrpcNamespaces=" + (release.compareTo(Release.V0_3_0) >= 0)));
            }
        }
    }

    private static void assertDatabaseTransactionIsRefused(MixedGroup group, String cause) throws SQLException {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:refused");
        var builder = JdbcProducer.builder("shop", database)
                .nameServers(group.nameServer())
                .sendTimeout(Duration.ofMinutes(1));
        group.access().ifPresent(user -> builder.credentials(user.credentials()).tls(user.tls()));
        try (Connection connection = database.getConnection();
                JdbcProducer producer = builder.build()) {
            SendRefusedException refusal = assertThrows(
                    SendRefusedException.class,
                    () -> producer.run(tx -> tx.send(new Message(StoredData.LOAD, "1".getBytes(UTF_8)))));

            assertTrue(refusal.getMessage().contains(cause), refusal::toString);
            assertEquals(
                    0,
                    Statements.number(
                            connection, "SELECT COUNT(*) FROM triad_outcomes WHERE producer_group <> '!sentinel'"),
                    "the database rolled back");
        }
    }

    private static void stopBrokers(MixedGroup group) throws Exception {
        int leader = group.leader();
        for (int i = 1; i <= NODES; i++) {
            group.stop((leader + i) % NODES);
        }
    }

    private static void assertSucceeds(Ended command) {
        assertEquals(0, command.exitCode(), command.output());
    }
}
