package io.triadmq.broker.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Configuration files as people write them, and as RocketMQ takes them. */
final class WrittenFilesTest {
    private static final Path USER_HOME = Path.of(System.getProperty("user.home"));

    @TempDir
    private Path directory;

    private BrokerConfig load(String text) throws IOException {
        return load(text, "UTF-8");
    }

    private BrokerConfig load(String text, String charset) throws IOException {
        Path file = Files.write(directory.resolve("broker.conf"), text.getBytes(charset));
        return BrokerConfig.load(file, Map.of(), Map.of("DATA", "/big", "POD_IP", "127.0.0.7", "EMPTY", ""), directory);
    }

    private String refusal(String text) {
        return assertThrows(ConfigException.class, () -> load(text)).getMessage();
    }

    private static void assertWarns(BrokerConfig config, String... parts) {
        assertTrue(
                config.warnings().stream()
                        .anyMatch(line -> List.of(parts).stream().allMatch(line::contains)),
                config.warnings().toString());
    }

    @ParameterizedTest
    @CsvSource({"GBK, 所属集群", "GB18030, 华东", "ISO-8859-1, Zürich"})
    void commentsInAnotherEncoding_areIgnored(String charset, String word) throws IOException {
        String text = "#" + word + "\r\nbrokerName=b#" + word + "\r\nzone=east # " + word + "\r\n";
        BrokerConfig config = load(text, charset);
        assertEquals("b", config.identity().group());
        assertEquals("east", config.identity().zone());
    }

    /** The second byte of 誠 in GBK is a backslash. */
    @ParameterizedTest
    @CsvSource({
        "GBK, zone=华东, line 2",
        "GBK, 区域=east, line 2",
        "GBK, zone=east # 誠, line 2",
        "ISO-8859-1, zone=Zürich, line 2",
        "ISO-8859-1, initAuthenticationUser={\"password\":\"a #ü\"}, line 2",
        "UTF-16, zone=east, it",
        "UTF-16LE, zone=east, it"
    })
    void settingInAnotherEncoding_isRefusedWithTheFileAndTheCure(String charset, String line, String subject) {
        String error = assertThrows(
                        ConfigException.class, () -> load("brokerName=b\n" + line + "\nlistenPort=1\n", charset))
                .getMessage();
        assertTrue(error.contains("broker.conf: " + subject + " is not UTF-8 text; save "), error);
    }

    @Test
    void keyThatComesAgain_hasItsLastValue_withAWarning() throws IOException {
        BrokerConfig config =
                load("autoCreateTopicEnable=false\nlistenPort=20\n\nautoCreateTopicEnable=true\nlistenPort=20");
        assertTrue(config.topics().autoCreateTopics());
        assertEquals(
                List.of("key 'autoCreateTopicEnable' has different values in lines 1 and 4; line 4 is used"),
                config.warnings());
        assertEquals(List.of(), config.mistakes());
    }

    @Test
    void keyInTwoSpellings_hasTheValueThatRocketMqReads() throws IOException {
        BrokerConfig config = load("storePathRootDir=/a\nStorePathRootDir=/b\n");
        assertEquals(Path.of("/a/commitlog"), config.store().logDirectory());
        assertWarns(config, "line 1 is used");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "brokerId = 0 # the leading one | brokerId | 0",
                "listenPort=20911#端口 | listenPort | 20911",
                "listenPort=20911 // for clients | listenPort | 20911",
                "brokerIP1=127.0.0.1 # public address | brokerIP1 | 127.0.0.1",
                "brokerIP1=${POD_IP} | brokerIP1 | 127.0.0.7",
                "brokerName=b-${ORDINAL:-0} | brokerName | b-0",
                "namesrvAddr=\"a:1;b:2\" # both | namesrvAddr | a:1;b:2",
                "zone='rack #3' | zone | rack #3",
                "storePathRootDir=/data/mq # the big disk | storePathRootDir | /data/mq",
                "storePathRootDir=\"/data/m q\" | storePathRootDir | /data/m q",
                "storePathRootDir=$DATA/mq | storePathRootDir | /big/mq"
            })
    void commentsQuotesAndVariables_areReadAsMeant_withAWarning(String line, String key, String value)
            throws IOException {
        BrokerConfig config = load(line);
        assertEquals(value, config.effective().get(key));
        assertWarns(config, "'" + key + "'", "is read as '" + value + "'");
        assertEquals(List.of(), config.mistakes());
    }

    @Test
    void hashThatBelongsToAValue_stays() throws IOException {
        BrokerConfig config = load("""
                storePathRootDir=/data/disk#2
                zone=rack \\#3
                initAuthenticationUser={"username":"root","password":"old"}
                initAuthenticationUser={"username":"root","password":"a #b ${DATA} //c"} # the first user
                """);
        assertEquals(Path.of("/data/disk#2/commitlog"), config.store().logDirectory());
        assertEquals("rack #3", config.identity().zone());
        assertEquals("a #b ${DATA} //c", config.access().firstUser().secret());
        assertEquals(
                List.of("key 'initAuthenticationUser' has different values in lines 3 and 4; line 4 is used"),
                config.warnings());
    }

    @ParameterizedTest
    @ValueSource(strings = {"~/store-of-a-test", "${user.home}/store-of-a-test"})
    void homeDirectory_isExpanded(String path) throws IOException {
        assertEquals(
                USER_HOME.resolve("store-of-a-test/commitlog"),
                load("storePathRootDir=" + path).store().logDirectory());
    }

    @ParameterizedTest
    @ValueSource(strings = {"${NO_SUCH}", "$EMPTY", "~somebody"})
    void pathWithAVariableThatHasNoValue_isRefused(String variable) {
        String refusal = refusal("storePathRootDir=" + variable + "/store");
        assertTrue(refusal.contains("'storePathRootDir'") && refusal.endsWith(variable + " is not set"), refusal);
    }

    @ParameterizedTest
    @ValueSource(strings = {"data # the big disk", "${user.name}", "${NO_SUCH}"})
    void storeUnderTheLiteralName_isStillUsed(String name) throws IOException {
        Path literal = directory.resolve(name);
        Files.writeString(Files.createDirectories(literal.resolve("commitlog")).resolve("brokerName"), "broker-a");
        BrokerConfig config = load("storePathRootDir=" + literal);
        assertEquals(literal.resolve("commitlog"), config.store().logDirectory());
        assertEquals(literal.resolve("state"), config.store().stateDirectory());
        assertWarns(config, "is taken literally");
    }

    @Test
    void literalDirectoryWithoutAStore_isNotUsed() throws IOException {
        Files.createDirectories(directory.resolve("data # big/native"));
        Files.writeString(Files.createDirectories(directory.resolve("log")).resolve("brokerName"), "broker-a");
        BrokerConfig config =
                load("storePathRootDir=" + directory + "/data # big\nstorePathCommitLog=" + directory + "/log");
        assertEquals(directory.resolve("data/state"), config.store().stateDirectory());
    }

    @Test
    void logPathOfDLedger_isUsed_unlessALogExistsElsewhere() throws IOException {
        String text = "storePathDLedgerCommitLog=" + directory.resolve("dledger");
        assertEquals(directory.resolve("dledger"), load(text).store().logDirectory());
        Path former = Files.createDirectories(directory.resolve("data/commitlog"));
        Files.writeString(former.resolve("brokerName"), "broker-a");
        assertEquals(former, load(text).store().logDirectory());
        assertWarns(load(text), "'storePathDLedgerCommitLog'", "is not used");
    }

    @Test
    void listOfLogDirectories_isNotTakenForOneName() throws IOException {
        BrokerConfig config = load("storePathCommitLog=/disk1/log,/disk2/log");
        assertEquals(Path.of("/disk1/log"), config.store().logDirectory());
        assertEquals(1, config.mistakes().size());
    }

    @ParameterizedTest
    @CsvSource({
        "pullMessageThreadPoolNums, 512, 256",
        "fileReservedTime, 0, 1",
        "transactionCheckInterval, 9223372036854775807, 86400000",
        "mappedFileSizeCommitLog, 2147483647, 1073741824",
        "diskMaxUsedSpaceRatio, 120, 95",
        "messageDelayLevel, 0s 05s, 1s 5s"
    })
    void valueBeyondOurRange_startsWithTheNearest_andFailsACheck(String key, String given, String used)
            throws IOException {
        BrokerConfig config = load(key + "=" + given);
        assertEquals(used, config.effective().get(key));
        assertEquals(1, config.mistakes().size(), config.mistakes().toString());
        assertWarns(config, "'" + key + "'", used + " is used");
    }

    @Test
    void runningBroker_refusesAValueBeyondTheRange() throws IOException {
        LiveConfig live = new LiveConfig(load("deleteWhen=04;24"));
        assertEquals(Set.of(4), live.retention().hours());
        assertThrows(ConfigException.class, () -> live.change("fileReservedTime", "0"));
        live.change("fileReservedTime", "5");
        assertEquals(Duration.ofHours(5), live.keep());
    }

    @Test
    void wordThatRocketMqReadsAsFalse_isFalseOnlyIfItSaysSo() throws IOException {
        assertFalse(load("autoCreateTopicEnable=no").topics().autoCreateTopics());
        assertEquals("false", load("autoCreateTopicEnable=Off").effective().get("autoCreateTopicEnable"));
        assertTrue(refusal("autoCreateTopicEnable=yes").contains("RocketMQ reads every other word as false"));
    }

    @Test
    void nameServers_maySeparateAsPeopleTypeThem() throws IOException {
        assertEquals(
                List.of("a:1", "b:2", "c:3"), load("namesrvAddr=a:1；b：2 c : 3;").nameServers());
    }

    @Test
    void everyKeyOfRocketMq_isDeclaredOrNamedInAWarning() {
        for (String key : RocketMqKeys.names()) {
            ConfigValues values = ConfigValues.of("a file", Map.of(key, "7"));
            List<String> remarks = new ArrayList<>();
            try {
                values.review(remarks);
            } catch (ConfigException refusal) {
                values.mistake(String.valueOf(refusal.getMessage()));
            }
            ConfigKey declared = ConfigKey.find(key);
            String said = values.warnings() + " " + values.mistakes() + (declared == null ? "" : remarks);
            assertEquals(
                    declared == null || declared.noEffect() != null,
                    said.toLowerCase(Locale.ROOT).contains(key),
                    key);
        }
    }

    @Test
    void keysOfRocketMq_failACheckOnlyIfTheyAskForSomethingThatMatters() throws IOException {
        BrokerConfig harmless = load("osPageCacheBusyTimeOutMills=2000\nenableLmq=false\nuseTLS=false\ntraceOn=true");
        assertEquals(List.of(), harmless.mistakes());
        assertEquals(2, harmless.warnings().size(), harmless.warnings().toString());
        for (String line : List.of(
                "enableLmq=true",
                "authenticationWhitelist=10",
                "asyncLearner=true",
                "defaultMessageRequestMode=POP",
                "enableControllerMode=true",
                "fetchNamesrvAddrByAddressServer=true")) {
            List<String> mistakes = load(line).mistakes();
            assertEquals(1, mistakes.size(), line);
            assertTrue(mistakes.get(0).startsWith("key '" + line.substring(0, line.indexOf('='))), mistakes.get(0));
        }
    }

    @Test
    void forcedCleaning_canBeSwitchedOff() throws IOException {
        assertFalse(load("cleanFileForciblyEnable=false").retention().deleteEarly());
    }

    @Test
    void brokenEscape_isRefusedWithItsLine() {
        assertTrue(refusal("brokerName=a\nstorePathRootDir=D:\\users\\mq").contains("line 2"));
    }
}
