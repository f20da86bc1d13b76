package io.triadmq.broker.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.raftlog.CommitLogConfig.FlushMode;
import io.triadmq.raftlog.CommitLogConfig.Peer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BrokerConfigTest {
    private static final Path HOME = Path.of("/opt/triad");

    private static BrokerConfig config(String... pairs) {
        Map<String, String> keys = new java.util.HashMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            keys.put(pairs[i], pairs[i + 1]);
        }
        return BrokerConfig.of(keys, HOME);
    }

    private static String problem(String... pairs) {
        return String.valueOf(
                assertThrows(ConfigException.class, () -> config(pairs)).getMessage());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            flushDiskType=           | 'SYNC_FLUSH' is used
            FLUSHDISKTYPE=""         | 'SYNC_FLUSH' is used
            flushDiskType=${UNSET:-} | 'SYNC_FLUSH' is used
            authorizationEnabled=    | 'false' is used
            tls.server.mode=         | 'permissive' is used
            storePathRootDir=        | '/opt/triad/data' is used
            archiveUrl=              | it is not set
            aclEnable=               | it is not set
            """)
    void emptyValue_warnsWithTheValueUsed(String line, String used, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("broker.conf"), line);

        BrokerConfig config = BrokerConfig.load(file, Map.of(), Map.of(), HOME);

        assertTrue(config.warnings().toString().contains(file + " is empty, so " + used), config.warnings()::toString);
        assertEquals(List.of(), config.mistakes());
    }

    @Test
    void emptyValueOutsideTheFile_warns_butAnOverriddenOneDoesNot(@TempDir Path directory) throws IOException {
        Path tls = Files.writeString(directory.resolve("tls.properties"), "tls.server.need.client.auth=\n");
        Path file = Files.writeString(directory.resolve("broker.conf"), "flushDiskType=ASYNC_FLUSH\nzone=\n");

        BrokerConfig config = BrokerConfig.load(
                file, Map.of("flushDiskType", "", "zone", "east", "tls.config.file", tls.toString()), Map.of(), HOME);

        assertEquals(
                List.of(
                        "key 'tls.server.need.client.auth' in " + tls + " is empty, so 'none' is used",
                        "key 'flushDiskType' in the command line is empty, so 'ASYNC_FLUSH' is used"),
                config.warnings());
        assertEquals(List.of(), config.mistakes());
    }

    @Test
    void raftCompression_isOffUnlessItNamesZstd() {
        assertFalse(config().store().raftCompressed());
        assertTrue(config("raftCompression", "zstd").store().raftCompressed());
        assertTrue(problem("raftCompression", "lz4").contains("none or zstd"));
    }

    @Test
    void nothingGiven_isAGroupOfOneWithStockDefaults() {
        BrokerConfig config = config();

        assertFalse(config.replicated());
        assertEquals("broker-a", config.identity().group());
        assertEquals("n0", config.identity().nodeId());
        assertEquals(10911, config.network().listenPort());
        assertEquals(10909, config.network().vipPort());
        assertEquals(10912, config.identity().self().port());
        assertEquals(1L << 30, config.store().segmentBytes());
        assertEquals(FlushMode.SYNC, config.store().flushMode());
        assertEquals(50L << 20, config.store().maxInstallBytesPerSecond());
        assertEquals(Path.of("/opt/triad/data/commitlog"), config.store().logDirectory());
        assertEquals(Duration.ofHours(72), config.retention().keep());
        assertEquals(Set.of(4), config.retention().hours());
        assertEquals(0.75, config.retention().startCleaning());
        assertEquals(0.90, config.retention().stopWrites());
        assertEquals(4 * 1024 * 1024, config.sends().maxMessageBytes());
        assertEquals(Duration.ofSeconds(5), config.sends().outcomeTimeout());
        assertEquals(8, config.topics().defaultQueues());
        assertTrue(config.topics().autoCreateTopics());
        assertTrue(config.pulls().longPolling());
    }

    @Test
    void keys_areReadInAnyCase() {
        BrokerConfig config = config("BROKERip1", "10.1.2.3", "Listenport", "20911");

        assertEquals("10.1.2.3", config.network().advertisedHost());
        assertEquals(20911, config.network().listenPort());
    }

    @Test
    void misspeltKey_isReportedWithWhatWasMeant() {
        List<String> warnings =
                config("brokerIP1", "1.1.1.1", "maxMesageSize", "1").warnings();

        assertEquals(1, warnings.size());
        assertTrue(warnings.get(0).contains("unknown key 'maxMesageSize'"), warnings.get(0));
        assertTrue(warnings.get(0).contains("did you mean 'maxMessageSize'?"), warnings.get(0));
    }

    @Test
    void keyThatNothingResembles_isReportedWithoutGuess() {
        assertTrue(config("xyzzy", "1").warnings().stream()
                .anyMatch(line -> line.contains("'xyzzy'") && !line.contains("did you mean")));
    }

    @Test
    void keyWithoutEffect_isReportedWithTheReason() {
        assertTrue(config("mapedFileSizeConsumeQueue", "300000").remarks().stream()
                .anyMatch(line -> line.contains("mapedFileSizeConsumeQueue") && line.contains("RocksDB")));
    }

    @Test
    void bothSpellingsOfTheSegmentSize_count() {
        assertEquals(
                1 << 20, config("mapedFileSizeCommitLog", "1048576").store().segmentBytes());
        assertEquals(
                1 << 20, config("mappedFileSizeCommitLog", "1048576").store().segmentBytes());
    }

    @Test
    void peers_areReadInTheFormOfDLedger() {
        BrokerConfig config = config(
                "dLegerPeers", "n0-10.0.0.1:40911; n1-host-b.example:40911;n2-[::1]:40911", "dLegerSelfId", "n1");

        assertTrue(config.replicated());
        assertEquals(2, config.identity().number());
        assertEquals(new Peer("n1", "host-b.example", 40911), config.identity().self());
        assertEquals("[::1]", config.identity().peers().get(2).host());
    }

    @Test
    void missingSelfId_isFoundByHostAndPort() {
        BrokerConfig config = config(
                "dLegerPeers", "n0-10.9.9.9:1;n1-127.0.0.1:40912", "raftPort", "40912", "bindAddress", "127.0.0.1");

        assertEquals("n1", config.identity().nodeId());
    }

    @Test
    void peersThatCannotBe_areRefusedNamingTheKey() {
        assertTrue(problem("dLegerPeers", "n0-h:1;n1-h:2").contains("'dLegerSelfId' is missing"));
        assertTrue(problem("dLegerPeers", "n0-h:1", "dLegerSelfId", "n7").contains("'dLegerSelfId' is 'n7'"));
        assertTrue(problem("dLegerPeers", "n0-h:1;n0-h:2", "dLegerSelfId", "n0").contains("'n0' twice"));
        assertTrue(problem("dLegerPeers", "n0:h:1", "dLegerSelfId", "n0").contains("id-host:port"));
        assertTrue(problem("dLegerPeers", "n0-h:99999", "dLegerSelfId", "n0").contains("99999"));
        assertTrue(problem("dLegerPeers", "n0-h:1;n1-h:2", "dLegerSelfId", "n0", "raftPort", "5")
                .contains("'raftPort' is 5"));
        assertTrue(problem("dLegerPeers", "n0-h:1;n1-g:1;n2-H:1", "dLegerSelfId", "n0")
                .contains("'dLegerPeers' gives n0 and n2 the same address h:1"));
    }

    @Test
    void portForTheOtherNodes_isNoneForClients() {
        assertTrue(problem("raftPort", "10911").contains("'raftPort' gives n0 the port 10911"));
        assertTrue(problem("raftPort", "10909").contains("old clients connect (listenPort - 2)"));
        assertTrue(problem("listenPort", "40", "dLegerPeers", "n0-h:40;n1-h:41;n2-h:42", "dLegerSelfId", "n0")
                .contains("'dLegerPeers' gives n0 the port 40"));
        assertEquals(
                10909,
                config("raftPort", "10909", "vipChannelEnable", "false")
                        .identity()
                        .self()
                        .port());
    }

    @Test
    void wrongValues_areRefusedNamingTheKeyAndWhatIsExpected() {
        assertTrue(problem("listenPort", "ten").contains("key 'listenPort'"));
        assertTrue(problem("listenPort", "70000").contains("0 to 65535"));
        assertTrue(problem("flushDiskType", "MAYBE").contains("SYNC_FLUSH or ASYNC_FLUSH"));
        assertTrue(problem("brokerRole", "BOSS").contains("SLAVE"));
        assertTrue(problem("autoCreateTopicEnable", "yes").contains("true or false"));
        assertTrue(problem("deleteWhen", "four").contains("00 to 23"));
        assertTrue(problem("brokerName", "a b").contains("'brokerName'"));
        assertTrue(problem("brokerName", "east@a@b").contains("one '@'"));
        assertTrue(problem("namesrvAddr", "host:port").contains("'namesrvAddr'"));
        assertTrue(problem("diskMaxUsedSpaceRatio", "-1").contains("0.75 or 75"));
    }

    @Test
    void messagesLargerThanASegment_cannotBeAllowed() {
        assertTrue(config("maxMessageSize", "2000000", "mappedFileSizeCommitLog", "1048576")
                .mistakes()
                .get(0)
                .contains("'maxMessageSize' in the given settings is '2000000', expected at most 1048576"));
        assertEquals(
                1_048_576,
                config("maxMessageSize", "1048576", "mappedFileSizeCommitLog", "1048576")
                        .sends()
                        .maxMessageBytes());
        assertEquals(
                4 << 20,
                config("mappedFileSizeCommitLog", "1048576").sends().maxMessageBytes(),
                "the default does not keep a small log from starting");
    }

    @Test
    void roles_meanWhatTheyCan() {
        assertFalse(config("brokerRole", "SLAVE", "dLegerPeers", "n0-h:1;n1-h:2;n2-h:3", "dLegerSelfId", "n0")
                .identity()
                .mayLead());
        assertTrue(problem("brokerRole", "SLAVE", "dLegerPeers", "n0-h:1", "dLegerSelfId", "n0")
                .contains("list all nodes of the group in dLegerPeers"));
        BrokerConfig master = config("brokerRole", "SYNC_MASTER");
        assertTrue(master.identity().mayLead());
        assertTrue(master.remarks().stream().anyMatch(line -> line.contains("majority")));
    }

    @Test
    void keyOfRocketMqThatChangesNothingHere_isRemarkedOn() {
        assertTrue(config("sendMessageThreadPoolNums", "16").remarks().stream()
                .anyMatch(line -> line.startsWith("key 'sendMessageThreadPoolNums' has no effect: ")));
    }

    @Test
    void masterOnSeveralNodes_isWarnedAbout() {
        String peers = "n0-h:1;n1-h:2;n2-h:3";
        assertEquals(List.of(), config("brokerId", "0").warnings());
        assertEquals("0", config("brokerId", "0").effective().get("brokerId"), "shown as given");
        assertEquals(
                List.of(),
                config("brokerId", "0", "dLegerPeers", peers, "dLegerSelfId", "n0")
                        .warnings());
        assertEquals(
                List.of(),
                config("brokerId", "1", "dLegerPeers", peers, "dLegerSelfId", "n1")
                        .warnings());
        List<String> warnings = config("brokerId", "0", "dLegerPeers", peers, "dLegerSelfId", "n1")
                .warnings();
        assertEquals(1, warnings.size());
        assertTrue(warnings.get(0).contains("'brokerId' is 0 on n1"), warnings.get(0));
    }

    @Test
    void severalHours_andRatiosInPercent() {
        RetentionConfig retention = config(
                        "deleteWhen", "02;04", "diskMaxUsedSpaceRatio", "88", "fileReservedTime", "48")
                .retention();

        assertEquals(Set.of(2, 4), retention.hours());
        assertEquals(0.88, retention.startCleaning());
        assertEquals(Duration.ofHours(48), retention.keep());
    }

    @Test
    void file_thenEnvironment_thenCommandLine(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("broker.conf");
        Files.writeString(file, "brokerName = a\nnamesrvAddr=f:1\n");

        assertEquals(
                List.of("f:1"),
                load(file, Map.of(), Map.of("NAMESRV_ADDR", "e:1")).nameServers());
        assertEquals(
                List.of("c:1"),
                load(file, Map.of("namesrvAddr", "c:1"), Map.of()).nameServers());
        Files.writeString(file, "brokerName = a\n");
        assertEquals(
                List.of("e:1", "e:9876"),
                load(file, Map.of(), Map.of("NAMESRV_ADDR", "e:1;e")).nameServers());
        assertEquals(
                "9.9.9.9",
                load(file, Map.of(), Map.of("TRIAD_ADVERTISED_ADDR", "9.9.9.9"))
                        .network()
                        .advertisedHost());
    }

    @Test
    void machineName_comesFromTheEnvironment_unlessItIsSet(@TempDir Path own) throws IOException {
        Path file = Files.writeString(own.resolve("broker.properties"), "brokerName = a\n");
        Map<String, String> pod = Map.of("TRIAD_MACHINE_NAME", "worker-1");

        assertEquals("worker-1", new LiveConfig(load(file, Map.of(), pod)).machineName());
        assertEquals("rack", new LiveConfig(load(file, Map.of("machineName", "rack"), pod)).machineName());
        assertThrows(ConfigException.class, () -> load(file, Map.of("machineName", "x".repeat(256)), pod));
    }

    private static BrokerConfig load(Path file, Map<String, String> overrides, Map<String, String> environment) {
        return BrokerConfig.load(file, overrides, environment, HOME);
    }

    @Test
    void byteOrderMark_isNoPartOfTheFirstKey(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("broker.conf"), "\uFEFFbrokerName=marked\n");
        BrokerConfig config = load(file, Map.of(), Map.of());
        assertEquals("marked", config.identity().group());
        assertEquals(List.of(), config.warnings());
    }

    @Test
    void missingFile_isOneLine() {
        assertTrue(String.valueOf(
                        assertThrows(ConfigException.class, () -> load(Path.of("/does/not/exist"), Map.of(), Map.of()))
                                .getMessage())
                .contains("does not exist; check the path after -c"));
    }

    @Test
    void effectiveSettings_showWhatIsInForce() {
        Map<String, String> effective =
                config("listenport", "20911", "flushDiskType", "ASYNC_FLUSH").effective();

        assertEquals("20911", effective.get("listenPort"));
        assertEquals("20912", effective.get("raftPort"));
        assertEquals("ASYNC_FLUSH", effective.get("flushDiskType"));
        assertEquals("72", effective.get("fileReservedTime"));
    }

    @Test
    void effectiveSettings_showWhatSystemPropertiesSay() {
        System.setProperty("rocketmq.broker.diskSpaceWarningLevelRatio", "0.98");
        System.setProperty("rocketmq.broker.diskSpaceCleanForciblyRatio", "92");
        try {
            Map<String, String> effective = config().effective();
            assertEquals("0.98", effective.get("diskSpaceWarningLevelRatio"));
            assertEquals("0.92", effective.get("diskSpaceCleanForciblyRatio"));
        } finally {
            System.clearProperty("rocketmq.broker.diskSpaceWarningLevelRatio");
            System.clearProperty("rocketmq.broker.diskSpaceCleanForciblyRatio");
        }
    }

    /**
     * Writes resume slightly below the disk ratio at which they stop, so forced cleaning must reach that lower ratio.
     */
    @Test
    void oldestMessagesGo_beforeSendsAreRefusedForGood() {
        BrokerConfig config = config("diskSpaceWarningLevelRatio", "70");
        assertEquals(0.68, config.retention().cleanForcibly(), 1e-9);
        assertEquals("0.68", config.effective().get("diskSpaceCleanForciblyRatio"));
        assertEquals(0.85, config().retention().cleanForcibly());
    }

    @Test
    void aclOfRocketMq4_isNotTakenForOneThatHolds() {
        String problem = problem("aclEnable", "true");
        assertTrue(problem.contains("'aclEnable'"), problem);
        assertTrue(problem.contains("authenticationEnabled") && problem.contains("authorizationEnabled"), problem);
        assertFalse(config("aclEnable", "false").access().authenticate());
        assertTrue(config("aclEnable", "true", "authenticationEnabled", "true")
                .access()
                .authenticate());
        assertTrue(config("aclEnable", "true", "authorizationEnabled", "true")
                .access()
                .authorize());
    }

    @Test
    void address_isTheOneBoundToUnlessThatIsAny() {
        assertEquals("127.0.0.1", config("bindAddress", "127.0.0.1").network().advertisedHost());
        assertEquals("127.0.0.1", config().network().advertisedHost());
        assertTrue(config("authenticationEnabled", "false").remarks().stream()
                .anyMatch(line -> line.contains("clients are told")));
    }

    @ParameterizedTest
    @CsvSource({
        "authorizationProvider, com.example.Provider, authorizationProvider",
        "authenticationStrategy, com.example.Strategy, authenticationStrategy",
        "messageStorePlugIn, org.apache.rocketmq.tieredstore.TieredMessageStore, messageStorePlugIn",
        "authenticationEnable, true, authenticationEnabled",
        "aclEnabled, true, aclEnable",
        "flushDiskTyp, SYNC_FLUSH, flushDiskType"
    })
    void safetyThatWouldNotBeGiven_isRefused(String key, String value, String named) {
        assertTrue(problem(key, value).contains("'" + named + "'"));
    }

    @Test
    void moreCopiesThanAMajorityHolds_failTheCheck_orTheStartInControllerMode() {
        assertTrue(problem("enableControllerMode", "true", "minInSyncReplicas", "2")
                .contains("dLegerPeers"));
        String peers = "n0-127.0.0.1:1;n1-127.0.0.1:2;n2-127.0.0.1:3";
        assertEquals(
                List.of(),
                config("dLegerPeers", peers, "dLegerSelfId", "n0", "inSyncReplicas", "2")
                        .mistakes());
        assertEquals(
                1,
                config("dLegerPeers", peers, "dLegerSelfId", "n0", "inSyncReplicas", "3")
                        .mistakes()
                        .size());
        assertEquals(
                List.of(),
                config("brokerRole", "SYNC_MASTER", "inSyncReplicas", "2").mistakes());
    }
}
