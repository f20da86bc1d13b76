package io.triadmq.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.config.BrokerConfig;
import io.triadmq.broker.config.ConfigException;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.testing.Waiter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands for consumer groups, users and brokers, against a real broker. */
final class OperationsIT extends OneBrokerFixture {
    @Test
    void groupThatNobodyKnows_isNotShownAsOneWithoutMessages() {
        for (String command : List.of(
                "group show nonesuch",
                "group members nonesuch",
                "dlq list nonesuch",
                "dlq resend nonesuch --all",
                "dlq export nonesuch /dev/null",
                "dlq purge nonesuch")) {
            assertEquals(ExitCode.FAILED, cluster.run(command.split(" ")), command);
            assertTrue(cluster.err().contains("there is no consumer group nonesuch"), cluster.err());
        }
        done("group", "create", "idle");
        done("group", "show", "idle");
        done("group", "members", "idle");
        done("dlq", "list", "idle");
        done("dlq", "resend", "idle", "--all");
    }

    @Test
    void groupThatExists_keepsWhatIsNotNamed() throws Exception {
        SubscriptionGroupConfig wanted = BodyCodec.decode(
                ("{\"groupName\":\"careful\",\"consumeMessageOrderly\":true,\"retryMaxTimes\":3,"
                                + "\"groupRetryPolicy\":{\"type\":\"EXPONENTIAL\"},\"brokerId\":2,"
                                + "\"whichBrokerWhenConsumeSlowly\":3,"
                                + "\"attributes\":{\"colour\":\"red\"}}")
                        .getBytes(StandardCharsets.UTF_8),
                SubscriptionGroupConfig.class);
        askBroker(
                Command.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP).withBody(wanted.toJson()));
        done("group", "create", "careful", "--paused");
        done("group", "list");
        assertTrue(cluster.out().matches("(?s).*\ncareful +0 +0 +agree +true +- +ok +[-0] +-\n.*"), cluster.out());
        done("group", "create", "careful", "--retries", "5");

        Command asked =
                Command.request(RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG).with("group", "careful");
        SubscriptionGroupConfig now = BodyCodec.decode(askBroker(asked).body(), SubscriptionGroupConfig.class);
        assertFalse(now.consumeEnable());
        assertTrue(now.consumeMessageOrderly());
        assertEquals(5, now.retryMaxTimes());
        assertEquals(Map.of("colour", "red"), now.attributes());
        assertEquals(Map.of("type", "EXPONENTIAL"), now.groupRetryPolicy());
        assertEquals(2, now.brokerId());
        assertEquals(3, now.whichBrokerWhenConsumeSlowly());

        done("group", "create", "careful", "--no-paused");
        done("group", "list");
        assertTrue(cluster.out().matches("(?s).*\ncareful +0 +0 +agree +false +- +ok +[-0] +-\n.*"), cluster.out());
    }

    private Command askBroker(Command request) throws Exception {
        String node = admin.groups().get(0).leader();
        try (RpcClient rpc = RpcClients.create()) {
            return rpc.invoke(node, request, TIMEOUT).get(60, TimeUnit.SECONDS);
        }
    }

    @Test
    void orderlySwitch_makesAFifoGroup_untilItIsTurnedOff() {
        done("group", "create", "sequenced", "--orderly");
        assertSaid("Created consumer group sequenced");
        done("group", "create", "sequenced");
        assertSaid("Consumer group sequenced exists");
        done("group", "create", "sequenced", "--retries", "2");
        assertSaid("Changed consumer group sequenced");
        done("group", "settings", "sequenced");
        assertLine("broker-a consumeMessageOrderly true");

        done("group", "create", "sequenced", "--order-per-key");
        done("group", "create", "sequenced", "--retries", "3");
        done("group", "settings", "sequenced");
        assertSaid("\"order.per.key\":\"true\"");

        done("group", "create", "sequenced", "--no-orderly");
        done("group", "settings", "sequenced");
        assertLine("broker-a consumeMessageOrderly false");
    }

    @Test
    void choiceOfADefaultValue_isRecorded_andSurvivesOtherChangesAndAnExport(@TempDir Path directory) {
        String file = directory.resolve("groups.json").toString();
        done("group", "create", "chooser", "--retries", "16", "--no-orderly");
        done("group", "create", "chooser", "--paused");
        done("config", "export", "--groups", "-o", "json", "--file", file);

        done("group", "create", "chooser", "--default-retries", "--default-order");
        done("group", "settings", "chooser");
        assertLine("broker-a attributes \\{}");

        done("config", "import", file);
        done("group", "settings", "chooser");
        assertSaid("\"retries.chosen\":\"true\"");
        assertSaid("\"unordered.chosen\":\"true\"");
    }

    @Test
    void users_areCreatedChangedAndDeletedWithTheirRules() {
        done("user", "create", "alice", "--password", "wonder");
        assertSaid("created user alice");
        assertEquals(ExitCode.FAILED, cluster.run("user", "create", "alice", "--password", "other"));
        done("user", "update", "alice", "--type", "super", "--status", "disable");
        assertSaid("updated user alice");
        done("user", "list");
        assertTrue(cluster.out().matches("(?s).*broker-a +alice +Super +disable\n"), cluster.out());
        assertFalse(cluster.out().contains("wonder"), cluster.out());

        done("acl", "create", "alice", "Topic:Orders,Topic:Bills", "Pub,Sub", "--source", "10.0.0.0/8");
        done("acl", "update", "alice", "Topic:Bills", "All", "--decision", "deny");
        assertSaid("denied All on Topic:Bills for User:alice");
        done("acl", "list", "alice");
        assertTrue(
                cluster.out()
                        .matches(
                                "(?s).*User:alice +Topic:Bills +All +- +Deny +Custom\n.*User:alice +Topic:Orders +Pub,Sub"
                                        + " +10.0.0.0/8 +Allow +Custom\n"),
                cluster.out());
        done("acl", "delete", "alice", "Topic:Bills", "--dry-run");
        done("acl", "delete", "alice", "Topic:Bills");
        done("acl", "list");
        assertFalse(cluster.out().contains("Bills"), cluster.out());

        done("user", "delete", "alice", "--dry-run");
        assertSaid("would have deleted user alice");
        done("user", "delete", "alice");
        assertEquals(ExitCode.FAILED, cluster.run("user", "delete", "alice"));
        done("acl", "list");
        assertFalse(cluster.out().contains("alice"), cluster.out());
    }

    @Test
    void lists_markInternalEntries() throws Exception {
        done("topic", "create", "%RETRY%marked");
        cluster.runUntilDone("topic", "show", "%RETRY%marked");
        done("topic", "list");
        assertLine("Orders 2 broker-a -");
        assertLine("TBW102 \\d+ broker-a system");
        assertLine("broker-a \\d+ broker-a system");
        assertLine("%RETRY%marked \\d+ broker-a retry");
        done("group", "create", "TOOLS_CONSUMER");
        done("group", "list");
        assertLine("TOOLS_CONSUMER 0 0 agree false system ok [-0] -");
    }

    @Test
    void status_listsNameServers_andKeepsRaftsColumnsForPrograms() {
        done("status");
        assertLine("GROUP NODE ROLE ADDRESS BYTES VERSION GRPC DISK PERCENT BEHIND");
        assertTrue(cluster.out().startsWith("Healthy"), cluster.out());
        assertLine("broker-a n0 leader .* \\d{1,3} \\d+");
        assertLine(cluster.nameServers() + " up");
        done("status", "-o", "json");
        for (String field : List.of("term", "committed", "applied", "level", "knownLevel", "generation")) {
            assertSaid("\"" + field + "\" : ");
        }
        assertTrue(cluster.out().strip().endsWith("} ]"), cluster.out());
    }

    @ParameterizedTest
    @CsvSource({"fileReservedTime=30d, hours", "transactionTimeOut=6s, milliseconds", "maxMessageSize=4M, bytes"})
    void numberWithAUnit_isRefusedWithTheUnitOfItsKey(String setting, String unit) {
        ConfigException refusal = assertThrows(
                ConfigException.class,
                () -> BrokerConfig.of(Map.of(setting.split("=", 2)[0], setting.split("=", 2)[1]), Path.of("")));
        assertTrue(refusal.getMessage().contains("a whole number of " + unit), refusal.getMessage());
    }

    @Test
    void groupWithoutWrites_isNamedByStatus() throws Exception {
        done("broker", "writes", "broker-a", "off");
        try {
            assertSaid("turned writes off for broker group broker-a");
            done("status");
            assertLine("Warning writes-off");
            assertSaid("triad broker writes broker-a on");
        } finally {
            done("broker", "writes", "broker-a", "on");
        }
        done("status");
        assertFalse(cluster.out().contains("writes"), cluster.out());
    }

    @Test
    void dryRuns_changeNothing() {
        done("topic", "create", "Read", "--queues", "1");
        for (int i = 0; i < 3; i++) {
            producer.send(message("Read", "x"));
        }
        done("group", "create", "ahead");
        done("group", "create", "behind");
        done("group", "reset", "ahead", "--topic", "Read", "--to", "now");
        done("group", "clone", "ahead", "behind", "--topic", "Read", "--dry-run");
        assertTrue(cluster.out().matches("(?s).*WOULD BE\nRead +broker-a +0 +\\S+ +3\n"), cluster.out());
        assertTrue(admin.progress("behind", "Read").stream().noneMatch(queue -> queue.savedOffset() == 3));

        String node = admin.groups().get(0).addresses().values().iterator().next();
        done("broker", "clean", node, "--dry-run");
        assertSaid("would have told " + node + " to delete messages older than 72 hours");
    }

    @Test
    void settingOfABrokerWithoutAFile_isSaidToBeForgotten() {
        String node = admin.groups().get(0).addresses().values().iterator().next();
        done("broker", "config", node, "enablePropertyFilter=true");
        assertSaid("enablePropertyFilter=true applies only until the broker stops");
    }

    @Test
    void membersThatWantDifferentMessages_areFoundByEverybodyWhoLooks() throws Exception {
        try (PushConsumer all = wanting("*");
                PushConsumer some = wanting("paid")) {
            Waiter.within(TIMEOUT)
                    .everyMillis(10)
                    .until(
                            "the broker does not know both",
                            () -> admin.consumerGroups().members("torn").size() >= 2);
            done("group", "list");
            assertTrue(
                    cluster.out().matches("(?s).*\ntorn +2 +\\d+ +differ +false +- +\\w+ +[-0] +\\S+\n.*"),
                    cluster.out());
            done("group", "show", "torn");
            assertSaid("triad group members torn");
            done("group", "show", "torn", "-o", "json");
            assertFalse(cluster.out().contains("misses"), cluster.out());
            assertTrue(cluster.err().contains("triad group members torn"), cluster.err());
            assertEquals(ExitCode.FAILED, cluster.run("group", "members", "torn"));
            assertTrue(cluster.out().matches("(?s).*" + all.clientId() + " .* Orders +\\*\n.*"), cluster.out());
            assertTrue(cluster.out().matches("(?s).*" + some.clientId() + " .* Orders +paid\n.*"), cluster.out());
            assertNotEquals(ExitCode.OK, cluster.run("doctor"));
            assertSaid("members have different subscriptions or message models in torn");
        }
    }

    @Test
    void memberThatBroadcasts_isFoundAmongThoseThatShare(@TempDir Path directory) throws Exception {
        ConcurrentListener listener = messages -> ConcurrentListener.Result.SUCCESS;
        PushConsumerBuilder sharing =
                PushConsumer.builder("mixed").nameServers(cluster.nameServers()).subscribe("Orders", "*");
        PushConsumerBuilder broadcasting = PushConsumer.builder("mixed")
                .nameServers(cluster.nameServers())
                .subscribe("Orders", "*")
                .broadcasting(directory.resolve("offsets"));
        try (PushConsumer one = sharing.start(listener);
                PushConsumer other = broadcasting.start(listener)) {
            Waiter.within(TIMEOUT)
                    .everyMillis(10)
                    .until(
                            "the broker does not know both",
                            () -> admin.consumerGroups().members("mixed").size() >= 2);
            assertEquals(ExitCode.FAILED, cluster.run("group", "members", "mixed"));
            assertTrue(cluster.out().matches("(?s).*" + one.clientId() + " .* CLUSTERING +Orders .*"), cluster.out());
            assertTrue(
                    cluster.out().matches("(?s).*" + other.clientId() + " .* BROADCASTING +Orders .*"), cluster.out());
            assertNotEquals(ExitCode.OK, cluster.run("doctor"));
            assertSaid("or message models in mixed");
            done("group", "reset", "mixed", "--topic", "Orders", "--to", "now", "--dry-run");
            assertSaid("Broadcasting consumers keep their own offsets");
            done("group", "show", "mixed");
            assertSaid("Broadcasting consumers keep their own offsets");
        }
    }

    @Test
    void messagesThatAFilterLeftOut_areCountedForItsGroup() throws Exception {
        done("topic", "create", "Tagged", "--queues", "1");
        CountDownLatch got = new CountDownLatch(1);
        ConcurrentListener listener = messages -> {
            got.countDown();
            return ConcurrentListener.Result.SUCCESS;
        };
        PushConsumer picky = PushConsumer.builder("picky")
                .nameServers(cluster.nameServers())
                .subscribe("Tagged", "paid")
                .start(listener);
        try (picky) {
            for (String tag : List.of("open", "open", "paid")) {
                producer.send(message("Tagged", tag).withTag(tag));
            }
            assertTrue(got.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        }
        done("group", "filtered");
        assertLine("picky 2");
        done("group", "create", "modest");
        done("group", "filtered", "modest");
        assertLine("modest 0");
        assertFalse(cluster.out().contains("picky"), cluster.out());
        assertEquals(ExitCode.FAILED, cluster.run("group", "filtered", "mistyped"));
    }

    private PushConsumer wanting(String tags) {
        return PushConsumer.builder("torn")
                .nameServers(cluster.nameServers())
                .subscribe("Orders", tags)
                .start((ConcurrentListener) messages -> ConcurrentListener.Result.SUCCESS);
    }

    @Test
    void doctor_findsAHealthyCluster() {
        done("doctor", "-o", "json");
        assertSaid("\"verdict\" : \"OK\"");
        assertSaid("the members of each group agree");
    }
}
