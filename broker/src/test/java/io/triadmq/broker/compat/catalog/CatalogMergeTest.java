package io.triadmq.broker.compat.catalog;

import static io.triadmq.broker.compat.catalog.CatalogMember.call;
import static io.triadmq.broker.compat.catalog.CatalogMember.ok;
import static io.triadmq.broker.service.access.Need.Action.PUB;
import static io.triadmq.broker.service.access.Need.Action.SUB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.compat.format.CatalogEntry;
import io.triadmq.broker.compat.format.CatalogEntry.Origin;
import io.triadmq.broker.config.AccessConfig;
import io.triadmq.broker.config.AccessFixture;
import io.triadmq.broker.service.access.sealing.KeyRing;
import io.triadmq.broker.store.entry.ConsumerCommand;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.testing.FakeConnection;
import io.triadmq.broker.testing.Records;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Two broker groups that exchange their catalogs after changes on both sides. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class CatalogMergeTest {
    private static final long YEAR = Duration.ofDays(365).toMillis();

    private CatalogMember a;
    private CatalogMember b;

    @BeforeAll
    void start(@TempDir Path root) throws Exception {
        a = new CatalogMember(root, "a", KeyRing.EMPTY).start(false);
        b = new CatalogMember(root, "b", KeyRing.EMPTY).start(false);
        a.sync(b);
    }

    @AfterEach
    void catalogsAgree() throws Exception {
        a.skewMillis.set(0);
        a.sync(b);
        assertEquals(a.catalog.digest(), b.catalog.digest());
    }

    @AfterAll
    void stop() {
        a.close();
        b.close();
    }

    private void topicWithAMessageOnB(String topic) throws Exception {
        b.replica.createTopic(topic, 4);
        b.send(topic);
        a.sync(b);
        b.inContact();
    }

    @Test
    void lateDeletion_fromAClockThatIsAhead_leavesTheNewerTopic() throws Exception {
        topicWithAMessageOnB("Newer");
        a.skewMillis.set(YEAR);
        ok(a.service.deleteTopic("Newer"));
        b.replica.propose(new MetadataCommand.DeleteTopic("Newer"));
        b.replica.createTopic("Newer", 1);
        b.send("Newer");
        a.sync(b);
        assertEquals(1, b.messages("Newer"));
        assertEquals(Set.of("b"), a.catalog.placement("Newer").keySet());
    }

    @Test
    void deletion_fromAClockThatIsBehind_stillDeletes() throws Exception {
        topicWithAMessageOnB("Gone");
        a.skewMillis.set(-YEAR);
        ok(a.service.deleteTopic("Gone"));
        b.sync(a);
        assertNull(b.state.topics().get("Gone"));
    }

    @Test
    void topicDeletedAndCreatedDuringAnOutage_comesBackEmpty() throws Exception {
        topicWithAMessageOnB("Again");
        a.skewMillis.set(YEAR);
        ok(a.service.deleteTopic("Again"));
        ok(a.service.place("b", Records.topic("Again", 2)));
        b.sync(a);
        assertEquals(2, b.state.topics().get("Again").readQueues());
        assertEquals(0, b.messages("Again"));
    }

    @Test
    void messageForTheNewTopic_inAnIsolatedBrokerGroupsOldQueue_survives() throws Exception {
        topicWithAMessageOnB("Used");
        a.skewMillis.set(YEAR);
        ok(a.service.deleteTopic("Used"));
        ok(a.service.place("b", Records.topic("Used", 2)));
        b.send("Used");
        b.sync(a);
        b.inContact();
        b.sync(a);
        assertEquals(2, b.messages("Used"));
        assertEquals(4, b.state.topics().get("Used").readQueues());
        assertEquals(2, b.state.topics().get("Used").writeQueues());
    }

    @Test
    void deletionInOneBrokerGroup_leavesTheOthersQueues() throws Exception {
        topicWithAMessageOnB("Both");
        a.replica.createTopic("Both", 1);
        a.replica.propose(new MetadataCommand.DeleteTopic("Both"));
        a.sync(b);
        assertEquals(1, b.messages("Both"));
    }

    @Test
    void stoppedConsumerGroup_startsAtTheFirstMessageOfANewBrokerGroup_untilItIsDeleted() throws Exception {
        topicWithAMessageOnB("Grown");
        b.replica.propose(new MetadataCommand.PutGroup(GroupSettings.defaults("readers"), true));
        b.replica.propose(new ConsumerCommand.SaveOffsets(
                List.of(new ConsumerCommand.SaveOffsets.Offset("readers", b.queue("Grown"), 1)), false));
        ok(b.upkeep.publishSubscriptions());
        ok(b.service.place("a", Records.topic("Grown", 1)));
        a.sync(b);
        assertEquals(OptionalLong.of(0), a.state.offsets().get("readers", a.queue("Grown")));

        a.replica.propose(new MetadataCommand.DeleteGroup("readers", true));
        a.sync(b);

        assertEquals(
                OptionalLong.of(1),
                b.state.offsets().get("readers", b.queue("Grown")),
                "that request named one broker group");
        ok(a.service.deleteGroup("readers", true));
        a.sync(b);
        assertEquals(Map.of(), b.state.offsets().ofGroup("readers"));
    }

    @Test
    void consumerGroupDeletedInOneBrokerGroup_keepsItsSettings_untilAllHaveDeletedIt() throws Exception {
        GroupSettings fifo = Records.orderedPerKey("fifo", 3);
        GroupCommand delete = new MetadataCommand.DeleteGroup("fifo", false);
        GroupCommand heartbeat = new MetadataCommand.PutGroup(GroupSettings.defaults("fifo"), true);
        a.replica.propose(new MetadataCommand.PutGroup(fifo, false));
        for (CatalogMember each : List.of(a, b)) {
            each.replica.propose(delete);
            a.sync(b);
            assertNull(each.state.groups().get("fifo"));
            each.replica.propose(heartbeat);
            a.sync(b);
            assertEquals(fifo, a.state.groups().get("fifo"));
            assertEquals(fifo, b.state.groups().get("fifo"));
        }
        for (CatalogMember each : List.of(a, b)) {
            each.replica.propose(delete);
            a.sync(b);
        }
        a.replica.propose(heartbeat);
        assertEquals(GroupSettings.defaults("fifo"), a.state.groups().get("fifo"));
    }

    @Test
    void consumerGroupDeletedAndCreatedDuringAnOutage_losesItsOldOffsets() throws Exception {
        GroupCommand create = new MetadataCommand.PutGroup(GroupSettings.defaults("reused"), false);
        b.replica.propose(create);
        topicWithAMessageOnB("Read");
        b.replica.propose(new ConsumerCommand.SaveOffsets(
                List.of(new ConsumerCommand.SaveOffsets.Offset("reused", b.queue("Read"), 1)), false));
        a.skewMillis.set(YEAR);
        ok(a.service.deleteGroup("reused", true));
        a.replica.propose(create);
        b.sync(a);
        assertNotNull(b.state.groups().get("reused"));
        assertEquals(Map.of(), b.state.offsets().ofGroup("reused"));
    }

    @Test
    void deletionThatArrivesInParts_isNoNewTopic() throws Exception {
        a.replica.createTopic("Busy", 1);
        topicWithAMessageOnB("Busy");
        b.send("Busy");
        CatalogEntry notYetDeleted = a.catalog.get("topic/Busy/a");
        a.skewMillis.set(YEAR);
        ok(a.service.deleteTopic("Busy"));
        ok(b.service.merge(List.of(notYetDeleted, a.catalog.get("topic/Busy/b"))));
        assertNull(b.state.topics().get("Busy"));
    }

    @Test
    void subscriptionThatArrivesAfterTheTopic_getsItsStartToo() throws Exception {
        a.replica.createTopic("Late", 1);
        a.replica.propose(new ConsumerCommand.SaveOffsets(
                List.of(new ConsumerCommand.SaveOffsets.Offset("late", a.queue("Late"), 0)), false));
        a.skewMillis.set(YEAR);
        ok(a.upkeep.publishSubscriptions());
        topicWithAMessageOnB("Late");
        assertEquals(OptionalLong.of(0), b.state.offsets().get("late", b.queue("Late")));
    }

    @Test
    void concurrentChangesOfAUser_keepTheNewPasswordAndTheLesserRights() throws Exception {
        ok(a.user("ann", "leaked", UserInfo.NORMAL, null));
        a.sync(b);
        a.skewMillis.set(-YEAR);
        ok(a.user("ann", "rotated", null, UserInfo.DISABLE));
        ok(b.user("ann", null, UserInfo.SUPER, null));
        a.sync(b);
        for (CatalogMember each : List.of(a, b)) {
            assertEquals(new UserInfo("ann", "rotated", UserInfo.NORMAL, UserInfo.DISABLE), each.accounts.user("ann"));
            assertTrue(each.differences().contains("user/ann"));
        }
    }

    @Test
    void deletedUser_staysDeleted_despiteALaterChangeElsewhere() throws Exception {
        ok(a.user("bob", "p", null, null));
        a.sync(b);
        ok(call(done -> a.users.delete("bob", done)));
        ok(b.user("bob", "q", null, null));
        ok(b.rule("bob", "*", "Allow", "All"));
        a.sync(b);
        assertNull(b.accounts.user("bob"));
        ok(b.user("bob", "other", null, null));
        a.sync(b);
        assertEquals("other", a.accounts.user("bob").password());
        assertFalse(a.may("bob", PUB, "T"));
    }

    @Test
    void concurrentChangesOfAnAcl_allowOnlyWhatBothAllow() throws Exception {
        Random random = new Random(7);
        List<String> patterns = List.of("*", "x*", "x1", "y");
        for (int round = 0; round < 30; round++) {
            String user = "u" + round;
            for (int step = 0; step < 8; step++) {
                ok((step % 2 == 0 ? a : b)
                        .rule(
                                user,
                                patterns.get(random.nextInt(4)),
                                random.nextInt(4) == 0 ? "Deny" : "Allow",
                                List.of("Pub", "Sub", "All").get(random.nextInt(3))));
            }
            Set<String> both = rights(a, user);
            both.retainAll(rights(b, user));
            a.sync(b);
            assertTrue(both.containsAll(rights(a, user)), user);
            assertEquals(a.acls.find("User:" + user), b.acls.find("User:" + user));
        }
        ok(a.rule("shared", "y", "Allow", "All"));
        ok(b.rule("shared", "y", "Allow", "Sub"));
        a.sync(b);
        assertEquals(Set.of("SUB y"), rights(a, "shared"));
    }

    private static Set<String> rights(CatalogMember member, String user) {
        return Stream.of("x1", "x2", "y", "z")
                .flatMap(topic -> Stream.of(PUB, SUB)
                        .filter(action -> member.may(user, action, topic))
                        .map(action -> action + " " + topic))
                .collect(Collectors.toCollection(HashSet::new));
    }

    @Test
    void peerWithoutTheKey_getsNoEntry_andCannotAddOne() throws Exception {
        List<CatalogEntry> forged = List.of(CatalogEntry.absent("user/eve")
                .write("x@1", 1, Origin.REQUESTED, "{\"username\":\"eve\",\"password\":\"p\"}"));
        List<Command> seen = new CopyOnWriteArrayList<>();
        assertEquals(CatalogExchange.Result.FOREIGN, a.exchangeWith("x", (connection, request, responder) -> {
            seen.add(request);
            responder.respond(Command.response(request, ResponseCode.SUCCESS)
                    .withBody(new LegacyChannel.Answer(true, List.of(1L), forged).toJson()));
        }));
        assertEquals(1, seen.size(), "only the digest was sent");
        assertEquals(CatalogExchange.Result.FOREIGN, a.exchangeWith("x", b.exchange::answer), "a relayed request");

        AccessConfig.Login node = new AccessConfig.Login("node", "node-secret");
        LegacyChannel.Request request = new LegacyChannel.Request("n", 0, false, List.of(1), forged);
        for (byte[] body : List.of(
                request.toJson(),
                new LegacyChannel("C", AccessFixture.of(true, true, new AccessConfig.Login("node", "guess")))
                        .seal("a", request),
                new LegacyChannel("C", AccessFixture.of(false, false, node)).seal("a", request),
                new LegacyChannel("Other", AccessFixture.of(true, true, node)).seal("a", request))) {
            CompletableFuture<Command> answer = new CompletableFuture<>();
            a.exchange.answer(
                    new FakeConnection(1),
                    Command.request(ClusterCode.EXCHANGE_CATALOG).withBody(body),
                    answer::complete);
            assertEquals(
                    ResponseCode.NO_PERMISSION, answer.get(60, TimeUnit.SECONDS).code());
        }
        assertNull(a.accounts.user("eve"));
    }
}
