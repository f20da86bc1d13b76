package io.triadmq.ops.cli.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cli.OneBroker;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.protocol.body.TopicConfig;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code triad config import} and {@code triad acl import} against one broker. */
final class ImportIT {
    @TempDir
    static Path directory;

    private static OneBroker cluster;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        cluster = new OneBroker(directory.resolve("broker"));
        cluster.runUntilDone("topic", "create", "Existing", "-q", "4");
        admin = new Admin(cluster.nameServers(), Duration.ofSeconds(60));
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '#', commentCharacter = '~', quoteCharacter = '`', textBlock = """
            {"topicName":"A","readQueueNums":4,"writeQueueNum":4}  # did you mean 'writeQueueNums'
            {"topicname":"A","readQueueNums":2}                    # did you mean 'topicName'
            {"topicName":"P2 "}                                    # has the character ' '
            {"groupName":"a.b"}                                    # has the character '.'
            {"topicName":"A","readQueueNums":0}                    # readQueueNums is 0
            {"topicName":"A","perm":9}                             # perm is 9
            {"topicName":"A","attributes":{"mesage.type":"FIFO"}}  # no topic attribute
            {"topicName":"A","attributes":{"reserve.time":"9999"}} # expected 1 to 72
            {"groupName":"g","attributes":{"team":7}}              # a team in quotes
            {"groupName":"g","attributes":{"team":"Team A"}}       # up to 63 characters
            {"groupName":"g","retryQueueNums":-1}                  # retryQueueNums is -1
            {"topicName":"A","perm":6,"perm":4}                    # Duplicate Object property "perm"
            {"topicName":"First","perm":4}                         # appears twice
            {"topicName":"A","readQueueNums":4,"writeQueueNums":8} # above readQueueNums 4
            {"topicName":"Existing","writeQueueNums":8}            # above readQueueNums 4
            {"topicName":"A"                                       # line 1
            """)
    void invalidEntry_isNamed_andTheEntryBeforeItIsNotImported(String entry, String cause) throws IOException {
        assertEquals(ExitCode.USAGE, run("config", "[{\"topicName\":\"First\"}," + entry + "]"), cluster.out());
        assertTrue(cluster.err().contains(cause), cluster.err());
        assertTrue(admin.topicSettings("First", "broker-a").isEmpty());
    }

    @Test
    void newTopicWithOnlyReadQueues_getsNoUnreadableQueue() throws IOException {
        done("config", "```json\n[{\"topicName\":\"Narrow\",\"readQueueNums\":\"4\"}]\n```\n");
        assertEquals(4, topic("Narrow").writeQueueNums());
    }

    @Test
    void unreadableQueues_areImportedOnRequest_andTheirExportImportsAgain() throws IOException {
        done("config", "{\"topicName\":\"Odd\",\"readQueueNums\":1,\"writeQueueNums\":2}", "--allow-unreadable-queues");
        done("config", "{\"groupName\":\"exported\"}");
        assertEquals(ExitCode.OK, cluster.run("config", "export", "-o", "json"));
        done("config", cluster.out());
        assertTrue(cluster.out().lines().allMatch(line -> line.startsWith("left ")), cluster.out());
        assertEquals("", cluster.err());
    }

    @Test
    void rocketMqsFiles_areImported_andWhatIsLeftOutIsNamed() throws IOException {
        done("config", """
                {"exportTime":1700000000000,"dataVersion":{"counter":3,"stateVersion":0,"timestamp":1},
                 "forbiddenTable":{"moved":{"Moved":4}},
                 "topicConfigTable":{
                  "TBW102":{"topicName":"TBW102","perm":7},
                  "perm":{"topicName":"perm"},
                  "Moved":{"attributes":{"message.type":"FIFO"},"order":false,"perm":6,"readQueueNums":3,
                   "topicFilterType":"SINGLE_TAG","topicMessageType":"FIFO","topicName":"Moved","topicSysFlag":0,
                   "writeQueueNums":3}},
                 "subscriptionGroupTable":{"moved":{"groupName":"moved","retryMaxTimes":2,"priorityFactor":100,
                   "groupRetryPolicy":{"type":"CUSTOMIZED"},"subscriptionDataSet":[{"topic":"Moved"}]}}}
                """);
        assertEquals("FIFO", topic("Moved").attributes().get("message.type"));
        assertEquals(16, topic("perm").readQueueNums());
        assertEquals(2, admin.consumerGroups().settings("broker-a").get("moved").retryMaxTimes());
        assertTrue(cluster.err().contains("forbiddenTable") && cluster.err().contains("TBW102"), cluster.err());
    }

    @Test
    void entryOfThisBrokerGroup_goesBeforeThatOfAnAbsentOne() throws IOException {
        done("config", """
                {"broker":"broker-a","settings":{"topicName":"Split","perm":4}}
                {"broker":"broker-x","settings":{"topicName":"Split","perm":2}}
                """);
        assertEquals(4, topic("Split").perm());
        assertTrue(cluster.err().contains("broker-x"), cluster.err());
    }

    @Test
    void filesSavedOnWindows_areImported() throws IOException {
        String json = "\uFEFF// 订单主题的配置\r\n[{\"topicName\":\"Saved\",\"perm\":4,},]\r\n";
        assertEquals(ExitCode.OK, run("config", json.getBytes(StandardCharsets.UTF_8)), cluster.err());
        assertEquals(4, topic("Saved").perm());
        String yaml = "\uFEFF# 订单系统的账号\r\naccounts:\r\n- accessKey: Saved\r\n  secretKey: 密码-123456\r\n";
        assertEquals(ExitCode.OK, run("acl", yaml.getBytes(StandardCharsets.UTF_8)), cluster.err());
        assertEquals(List.of("密码-123456"), passwords("Saved"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "GBK"})
    void fileInAnotherEncoding_isRefusedWithTheCure(String encoding) throws IOException {
        String yaml = "accounts:\r\n- accessKey: Encoded\r\n  secretKey: 密码-123456\r\n";
        assertEquals(ExitCode.USAGE, run("acl", yaml.getBytes(Charset.forName(encoding))), cluster.err());
        assertTrue(cluster.err().contains("save it as UTF-8"), cluster.err());
    }

    @Test
    void accounts_areImportedOnce_andReplacedOnlyOnRequest() throws IOException {
        String accounts = """
                accounts:
                  - accessKey: shop-app
                    secretKey: shop-secret-1
                    defaultGroupPerm: SUB
                    topicPerms:
                      - Orders=PUB|SUB
                  - accessKey: back-office
                    secretKey: office-secret-2
                    admin: true
                """;
        done("acl", accounts, "--dry-run");
        assertEquals(List.of(), passwords("shop-app"));
        done("acl", accounts);
        assertTrue(cluster.out().contains("created super user back-office in broker-a"), cluster.out());
        assertFalse((cluster.out() + cluster.err()).contains("-secret"), cluster.out());
        done("acl", accounts);
        assertTrue(cluster.out().lines().allMatch(line -> line.startsWith("left ")), cluster.out());

        String changed = accounts.replace("Orders", "Refunds").replace("secret-1", "secret-3");
        assertEquals(ExitCode.FAILED, run("acl", changed));
        assertEquals(List.of("shop-secret-1"), passwords("shop-app"));
        done("acl", changed, "--replace");
        assertEquals(List.of("shop-secret-3"), passwords("shop-app"));
        cluster.run("acl", "list", "shop-app");
        assertTrue(cluster.out().contains("Topic:Refunds") && !cluster.out().contains("Orders"), cluster.out());
    }

    @Test
    void invalidAccount_stopsTheAccountBeforeIt() throws IOException {
        assertEquals(ExitCode.USAGE, run("acl", """
                accounts:
                - {accessKey: early-bird, secretKey: early-secret}
                - {accessKey: late-bird, secretKey: late-secret, topicPerm: [Orders=PUB]}
                """));
        assertTrue(
                cluster.err().contains("line 3: unknown key 'topicPerm' (did you mean 'topicPerms'?)"), cluster.err());
        assertEquals(List.of(), passwords("early-bird"));
    }

    private static List<String> passwords(String name) {
        return admin.users().all().get("broker-a").stream()
                .filter(user -> name.equals(user.username()))
                .map(user -> user.password())
                .toList();
    }

    private static TopicConfig topic(String name) {
        return admin.topicSettings(name, "broker-a").orElseThrow();
    }

    private static void done(String command, String text, String... options) throws IOException {
        assertEquals(ExitCode.OK, run(command, text, options), cluster.err());
    }

    private static int run(String command, String text, String... options) throws IOException {
        return run(command, text.getBytes(StandardCharsets.UTF_8), options);
    }

    private static int run(String command, byte[] content, String... options) throws IOException {
        Path file = Files.write(directory.resolve("input"), content);
        return cluster.run(Stream.concat(Stream.of(command, "import", file.toString()), Stream.of(options))
                .toArray(String[]::new));
    }
}
