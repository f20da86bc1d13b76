package io.triadmq.ops.cli;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.BrokerGroups;
import io.triadmq.client.admin.ConsumerGroups;
import io.triadmq.client.admin.DeadLetters;
import io.triadmq.client.admin.DeletedItem;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.TopicChange;
import io.triadmq.client.admin.TopicPlan;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.protocol.audit.AuditQuery;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.Quota;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.catalog.AccountList;
import io.triadmq.protocol.catalog.DroppedTopics;
import io.triadmq.protocol.transaction.PendingMessage;
import io.triadmq.protocol.transaction.TransactionFilter;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Every public call of {@link Admin} works as the first call of a new instance, which knows no route yet. */
@Timeout(120)
@Tag("system")
final class NewAdminIT {
    private static final String BROKER = "broker-a";
    private static final List<String> BROKERS = List.of(BROKER);
    private static final String TOPIC = "Orders";
    private static final String GROUP = "billing";
    private static final MessageQueue QUEUE = new MessageQueue(TOPIC, BROKER, 0);
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static OneBroker cluster;
    private static PushConsumer consumer;
    private static String node;
    private static String clientId;
    private static ReceivedMessage message;
    private static ReceivedMessage letter;

    /** @param method class and name of the method that {@code body} calls; overloads repeat the name */
    private record Call(String method, Consumer<Admin> body) {}

    private final List<Call> calls = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new OneBroker(directory);
        cluster.runUntilDone("topic", "create", TOPIC, "--queues", "1");
        ConcurrentListener givesUp = messages -> ConcurrentListener.Result.DEAD_LETTER;
        consumer = PushConsumer.builder(GROUP)
                .nameServers(cluster.nameServers())
                .subscribe(TOPIC, "*")
                .start(givesUp);
        try (Admin admin = newAdmin();
                Producer producer = Producer.builder("shop")
                        .nameServers(cluster.nameServers())
                        .sendTimeout(Duration.ofSeconds(60))
                        .build()) {
            producer.send(new Message(TOPIC, new byte[1]));
            List<ReceivedMessage> letters = new ArrayList<>();
            while (letters.isEmpty() || admin.topic("%RETRY%" + GROUP).isEmpty()) {
                Thread.sleep(50);
                admin.deadLetters().browse(GROUP, letters::add);
            }
            node = admin.groups().get(0).leader();
            letter = letters.get(0);
            message = admin.messages().at(QUEUE, 0).orElseThrow();
            clientId = admin.members(GROUP).iterator().next();
        }
    }

    @AfterAll
    static void stop() {
        consumer.close();
        cluster.close();
    }

    private static Admin newAdmin() {
        return new Admin(cluster.nameServers(), TIMEOUT);
    }

    @Test
    void everyCall_worksOnANewAdmin() {
        listCalls();
        assertAll(calls.stream().<Executable>map(call -> () -> {
            try (Admin admin = newAdmin()) {
                assertDoesNotThrow(() -> call.body().accept(admin), call.method());
            }
        }));
    }

    @Test
    void everyPublicMethod_isInTheList() {
        listCalls();
        Stream<Class<?>> parts =
                publicMethods(Admin.class).filter(NewAdminIT::returnsAPart).map(Method::getReturnType);
        List<String> unlisted = new ArrayList<>(Stream.concat(Stream.of(Admin.class), parts)
                .flatMap(NewAdminIT::publicMethods)
                .filter(method -> !returnsAPart(method) && !method.getName().equals("close"))
                .map(method -> method.getDeclaringClass().getSimpleName() + "." + method.getName())
                .toList());
        calls.forEach(call -> unlisted.remove(call.method()));
        assertEquals(List.of(), unlisted, "add a call of these methods to this test");
    }

    @Test
    void queueOfAnUnknownBrokerGroup_isRefusedByName() {
        try (Admin admin = newAdmin()) {
            RequestFailedException refused = assertThrows(
                    RequestFailedException.class,
                    () -> admin.messages().browse(new MessageQueue(TOPIC, "broker-x", 0), 0, 1, each -> true));
            assertEquals("the NameServers know no broker group broker-x", refused.getMessage());
        }
    }

    private static Stream<Method> publicMethods(Class<?> type) {
        return Arrays.stream(type.getDeclaredMethods())
                .filter(method ->
                        Modifier.isPublic(method.getModifiers()) && !Modifier.isStatic(method.getModifiers()));
    }

    private static boolean returnsAPart(Method method) {
        Class<?> type = method.getReturnType();
        return type.getPackageName().equals(Admin.class.getPackageName()) && !type.isRecord();
    }

    private void call(String method, Consumer<Admin> body) {
        calls.add(new Call(method, body));
    }

    private void listPermissionCalls() {
        call(
                "ConsumerGroups.settingsOf",
                admin -> assertTrue(admin.consumerGroups().settingsOf(GROUP).containsKey(BROKER)));
        call("Permissions.listOnlyPermitted", admin -> admin.permissions().listOnlyPermitted(true));
        call(
                "Permissions.topicsWithGet",
                admin -> assertEquals(List.of(TOPIC), admin.permissions().topicsWithGet(List.of(TOPIC))));
        call(
                "Permissions.groupsWithGet",
                admin -> assertEquals(List.of(GROUP), admin.permissions().groupsWithGet(List.of(GROUP))));
        call(
                "Permissions.lacksGetOnTopic",
                admin -> assertFalse(admin.permissions().lacksGetOnTopic(TOPIC)));
        call(
                "Permissions.lacksGetOnGroup",
                admin -> assertFalse(admin.permissions().lacksGetOnGroup(GROUP)));
        call(
                "Permissions.listsAllTopics",
                admin -> assertTrue(admin.permissions().listsAllTopics()));
        call(
                "Permissions.listsAllGroups",
                admin -> assertTrue(admin.permissions().listsAllGroups()));
        call("Permissions.hidesTopic", admin -> assertFalse(admin.permissions().hidesTopic(TOPIC)));
        call("Permissions.hidesGroup", admin -> assertFalse(admin.permissions().hidesGroup(GROUP)));
        call(
                "Permissions.cannotSearch",
                admin -> assertFalse(admin.permissions().cannotSearch(TOPIC)));
    }

    private void listCalls() {
        calls.add(new Call("Stories.ofKey", admin -> admin.stories().ofKey(message.msgId(), TOPIC, null)));
        calls.add(new Call("Stories.of", admin -> admin.stories().of(letter)));
        calls.add(new Call("Stories.at", admin -> admin.stories().at(QUEUE, 0)));
        listAdminCalls();
        listMessageCalls();
        listGroupCalls();
        listNodeCalls();
        listMemberCalls();
        listBrokerGroupCalls();
        listUserCalls();
        listCatalogCalls();
        listLayoutCalls();
        listTransactionCalls();
        listTrashCalls();
        listPermissionCalls();
        call("Teams.names", admin -> assertTrue(admin.teams().names().isEmpty()));
        call("Teams.ofTopic", admin -> assertEquals("", admin.teams().ofTopic(TOPIC)));
        call("Teams.ofConsumerGroup", admin -> assertEquals("", admin.teams().ofConsumerGroup(GROUP)));
        call("Nodes.confirmClock", admin -> admin.nodes().confirmClock(BROKER, false));
        call(
                "Messages.volume",
                admin -> assertEquals(1, admin.messages().volume(TOPIC, BROKERS).messages()));
        call(
                "Users.permittedTopics",
                admin -> assertTrue(admin.users().permittedTopics().contains(TOPIC)));
        call(
                "Users.permittedGroups",
                admin -> assertTrue(admin.users().permittedGroups().contains(GROUP)));
        call("AuditLog.actFor", admin -> admin.audit().actFor("ann@test"));
        call("AuditLog.report", admin -> admin.audit().report("test", "Topic:Spare", "done", ""));
        call("AuditLog.search", admin -> admin.audit().search(new AuditQuery(0, Long.MAX_VALUE, "", "", "", "", 1)));
    }

    private void listTrashCalls() {
        DeletedItem.Kind topic = DeletedItem.Kind.TOPIC;
        call("ClusterTrash.list", admin -> admin.trash().list());
        call(
                "ClusterTrash.list",
                admin -> assertEquals(1, admin.trash().list(topic, "Spare").size()));
        call("ClusterTrash.undelete", admin -> admin.trash().undelete(topic, "Spare"));
        call("ClusterTrash.planPurge", admin -> admin.trash().planPurge(DeletedItem.Kind.GROUP, "idle", null));
        call(
                "ClusterTrash.purge",
                admin -> admin.trash().purge(admin.trash().planPurge(DeletedItem.Kind.GROUP, "idle", null)));
    }

    private void listAdminCalls() {
        call("Admin.groups", Admin::groups);
        call("Admin.putTopic", admin -> admin.putTopic(TopicSpec.of("Spare", 1)));
        call("Admin.putTopic", admin -> admin.putTopic(TopicSpec.of("Spare", 2), BROKERS));
        call("Admin.createTopicIfAbsent", admin -> admin.createTopicIfAbsent(TopicSpec.of("Spare", 1)));
        call("Admin.putTopicUnordered", admin -> admin.putTopicUnordered(TopicSpec.of("Spare", 2), BROKERS));
        call(
                "Admin.topicSettings",
                admin -> assertTrue(admin.topicSettings(TOPIC, BROKER).isPresent()));
        call("Admin.topicSettings", admin -> admin.topicSettings(BROKER));
        call("Admin.awaitRoute", admin -> admin.awaitRoute(TOPIC, BROKERS));
        call("Admin.route", admin -> assertTrue(admin.route(TOPIC).isPresent()));
        call("Admin.routes", admin -> admin.routes(TOPIC));
        call("Admin.orderEntry", admin -> admin.orderEntry(TOPIC));
        call(
                "Admin.planTopicDeletion",
                admin -> assertTrue(admin.planTopicDeletion(TOPIC).isPresent()));
        Function<Admin, TopicPlan> plan = admin -> admin.planTopic(TopicChange.of(TopicSpec.of("Spare", 3), BROKERS));
        call(
                "TopicPlan.parts",
                admin -> assertEquals(2, plan.apply(admin).parts().get(0).writeQueuesBefore()));
        call(
                "TopicPlan.refusals",
                admin -> assertEquals(List.of(), plan.apply(admin).refusals()));
        call("TopicPlan.movesKeys", admin -> assertTrue(plan.apply(admin).movesKeys()));
        call("TopicPlan.movesKeysInOrder", admin -> plan.apply(admin).movesKeysInOrder());
        call("TopicPlan.orderEntry", admin -> plan.apply(admin).orderEntry());
        call("TopicPlan.hiddenMessages", admin -> {
            TopicPlan made = plan.apply(admin);
            made.hiddenMessages(made.parts().get(0));
        });
        call("TopicPlan.check", admin -> plan.apply(admin).check(Set.of()));
        call("TopicPlan.apply", admin -> plan.apply(admin).apply(Set.of()));
        call("TopicPlan.awaitRoute", admin -> plan.apply(admin).awaitRoute());
        call("TopicPlan.applyIfUnchanged", admin -> plan.apply(admin).applyIfUnchanged(Set.of()));
        call("Admin.deleteTopic", admin -> admin.deleteTopic("Spare"));
        call("Admin.deleteTopic", admin -> {
            admin.putTopic(TopicSpec.of("Planned", 1));
            admin.deleteTopic("Planned", admin.planTopicDeletion("Planned").orElseThrow());
        });
        call("Admin.topics", Admin::topics);
        call("Admin.topic", admin -> assertTrue(admin.topic(TOPIC).isPresent()));
        call("Admin.content", admin -> admin.content(TOPIC));
        call("Admin.content", admin -> admin.content(TOPIC, BROKERS));
        call("Admin.progress", admin -> admin.progress(GROUP, TOPIC));
        call("Admin.members", admin -> assertEquals(1, admin.members(GROUP).size()));
        call("Admin.setOffsets", admin -> admin.setOffsets("idle", Map.of(QUEUE, 0L)));
        call("Admin.producers", Admin::producers);
        call("Admin.traffic", admin -> admin.traffic(TOPIC, null));
        call("Admin.consumersOf", admin -> admin.consumersOf(TOPIC));
        call("Admin.nodeStatus", admin -> admin.nodeStatus(node));
        call("Admin.transferLeader", admin -> admin.transferLeader(BROKER, "n0"));
    }

    private void listBrokerGroupCalls() {
        call("BrokerGroups.drain", admin -> admin.brokerGroups().drain(BROKER, Duration.ZERO, List.of()));
        call("BrokerGroups.drainStatus", admin -> admin.brokerGroups().drainStatus(BROKER));
        call("DeadLetters.resend", admin -> admin.deadLetters().resend(GROUP, letter)); // also during a drain
        call("BrokerGroups.undoDrain", admin -> admin.brokerGroups().undoDrain(BROKER));
        call(
                "BrokerGroups.drain",
                admin -> admin.brokerGroups()
                        .drain(BROKER, Duration.ZERO, List.of(), BrokerGroups.KeyOrder.NONE, Duration.ZERO));
        call("BrokerGroups.undoDrain", admin -> admin.brokerGroups().undoDrain(BROKER, Duration.ZERO));
        call("BrokerGroups.expected", admin -> admin.brokerGroups().expected());
        call(
                "BrokerGroups.add",
                admin -> assertEquals(
                        "no broker group broker-x waits to be added",
                        assertThrows(
                                        RequestFailedException.class,
                                        () -> admin.brokerGroups().add("broker-x"))
                                .getMessage()));
        call("BrokerGroups.promote", admin -> {
            String refusal = assertThrows(
                            RequestFailedException.class,
                            () -> admin.brokerGroups().promote(BROKER))
                    .getMessage();
            assertTrue(refusal.contains("is no restored copy"), refusal);
        });
        call("BrokerGroups.forgetMember", admin -> admin.brokerGroups().forgetMember("broker-x"));
        call("BrokerGroups.forget", admin -> admin.brokerGroups().forget("broker-x"));
    }

    private void listMessageCalls() {
        call(
                "Messages.byId",
                admin ->
                        assertTrue(admin.messages().byId(message.msgId(), TOPIC).isPresent()));
        call("Messages.unroutedGroups", admin -> admin.messages().unroutedGroups(TOPIC));
        call("Messages.copies", admin -> admin.messages().copies(message));
        call("Messages.byKey", admin -> admin.messages().byKey(TOPIC, "key", 0, Long.MAX_VALUE, 1));
        call("ScheduledMessages.count", admin -> admin.scheduled().count(TOPIC));
        call("Messages.byKey", admin -> admin.messages().byKey(TOPIC, "key", 0, Long.MAX_VALUE, 1, _ -> {}));
        call("ScheduledMessages.count", admin -> admin.scheduled().count(null, 1));
        call("ScheduledMessages.list", admin -> admin.scheduled().list(TOPIC, null, 1));
        call("LiveConsumers.activity", admin -> admin.liveConsumers().activity(GROUP));
        call("Messages.byName", admin -> admin.messages().byName(TOPIC, "name"));
        call("Messages.trace", admin -> admin.messages().trace(message.msgId()));
        call("Messages.at", admin -> assertTrue(admin.messages().at(QUEUE, 0).isPresent()));
        call("Messages.spans", admin -> admin.messages().spans(TOPIC, 0, Long.MAX_VALUE));
        call("Messages.availableSpans", admin -> admin.messages().availableSpans(TOPIC, BROKER, 0, Long.MAX_VALUE));
        call("Messages.deliveryState", admin -> admin.messages().deliveryState(message, GROUP));
        call("Messages.firstOffsetAt", admin -> assertEquals(0, admin.messages().firstOffsetAt(QUEUE, 0)));
        call(
                "ConsumerGroups.updateAll",
                admin -> admin.consumerGroups()
                        .updateAll(
                                List.of(
                                        new ConsumerGroups.Update(null, SubscriptionGroupConfig.defaults("first")),
                                        new ConsumerGroups.Update(null, SubscriptionGroupConfig.defaults("second"))),
                                List.of("broker-a"),
                                _ -> {}));
        call(
                "ConsumerGroups.dropTopics",
                admin -> assertEquals(
                        Map.of(),
                        admin.consumerGroups()
                                .dropTopics(List.of(
                                        new DroppedTopics.Item("first", TOPIC),
                                        new DroppedTopics.Item("second", TOPIC)))));
        call("ConsumerGroups.requireNoMembers", admin -> admin.consumerGroups().requireNoMembers("first"));
        call(
                "ConsumerGroups.deleteAll",
                admin -> assertEquals(Map.of(), admin.consumerGroups().deleteAll(List.of("first", "second"))));
        call("Messages.browse", admin -> admin.messages().browse(QUEUE, 0, 1, "paid", each -> true));
        call("Messages.browse", admin -> admin.messages().browse(TOPIC, 0, each -> true));
        call("Messages.browse", admin -> {
            List<ReceivedMessage> seen = new ArrayList<>();
            admin.messages().browse(QUEUE, 0, 1, seen::add);
            assertEquals(1, seen.size());
        });
        call("DeadLetters.counts", admin -> admin.deadLetters().counts());
        call("DeadLetters.browse", admin -> admin.deadLetters().browse(GROUP, each -> true));
        call("DeadLetters.browse", admin -> admin.deadLetters().browse(GROUP, 0, each -> true));
        call(
                "DeadLetters.find",
                admin -> assertTrue(
                        admin.deadLetters().find(GROUP, letter.msgId()).isPresent()));
        call(
                "DeadLetters.givenUpAt",
                admin -> assertTrue(admin.deadLetters().givenUpAt(letter) >= letter.storeTimestamp()));
        call("DeadLetters.resend", admin -> admin.deadLetters().resend(GROUP, letter));
        call(
                "DeadLetters.startResend",
                admin -> admin.deadLetters().startResend(GROUP, true).resend(letter));
        call(
                "DeadLetters.queues",
                admin -> assertEquals(1, admin.deadLetters().queues(GROUP).size()));
        call("DeadLetters.discard", admin -> admin.deadLetters().discard(letter.queue(), 0, 1));
        call("DeadLetters.discard", admin -> admin.deadLetters().discard(List.of(DeadLetters.Range.of(letter))));
        call("ConsumerGroups.blockingMessages", admin -> admin.consumerGroups().blockingMessages(GROUP));
        call("ConsumerGroups.skip", admin -> {
            admin.consumerGroups().reset("stopped", TOPIC, 0);
            assertTrue(admin.consumerGroups().skip("stopped", QUEUE, 0).skipped());
        });
        call("DeadLetters.checkResend", admin -> admin.deadLetters().checkResend(GROUP, letter));
        call("DeadLetters.purge", admin -> admin.deadLetters().purge("idle"));
        call("LiveConsumers.info", admin -> admin.liveConsumers().info(GROUP, clientId, false));
        call("LiveConsumers.consume", admin -> admin.liveConsumers().consume(message, GROUP, clientId));
    }

    private void listGroupCalls() {
        call("ConsumerGroups.names", admin -> admin.consumerGroups().names());
        call("ConsumerGroups.paused", admin -> admin.consumerGroups().paused());
        call("ConsumerGroups.filteredOut", admin -> admin.consumerGroups().filteredOut());
        call("ConsumerGroups.settings", admin -> admin.consumerGroups().settings(BROKER));
        call(
                "ConsumerGroups.put",
                admin -> admin.consumerGroups().put(SubscriptionGroupConfig.defaults("idle"), BROKERS));
        call("ConsumerGroups.put", admin -> admin.consumerGroups().put(GroupSpec.of("idle")));
        call(
                "ConsumerGroups.putIfUnchanged",
                admin -> admin.consumerGroups().putIfUnchanged(null, GroupSpec.of("unseen")));
        call(
                "ConsumerGroups.update",
                admin -> admin.consumerGroups().update(null, SubscriptionGroupConfig.defaults("unseen"), BROKERS));
        call("ConsumerGroups.change", admin -> admin.consumerGroups().change("idle", known -> known));
        call("ConsumerGroups.share", admin -> admin.consumerGroups().share("idle", TOPIC, true, 0));
        call("ConsumerGroups.members", admin -> admin.consumerGroups().members(GROUP));
        call("ConsumerGroups.progress", admin -> admin.consumerGroups().progress(GROUP, null));
        call("ConsumerGroups.offsetsAt", admin -> admin.consumerGroups().offsetsAt(TOPIC, 0));
        call("ConsumerGroups.reset", admin -> admin.consumerGroups().reset("idle", TOPIC, 0));
        call("ConsumerGroups.rewind", admin -> admin.consumerGroups().rewind("idle", TOPIC, 0));
        call("ConsumerGroups.skipTo", admin -> admin.consumerGroups().skipTo("idle", TOPIC, 0, null));
        call("ConsumerGroups.planReset", admin -> admin.consumerGroups().planReset("idle", TOPIC, 0));
        call("ConsumerGroups.planSkipTo", admin -> admin.consumerGroups().planSkipTo("idle", TOPIC, 0, null));
        call(
                "ConsumerGroups.brokerGroupsWithoutRetryCounts",
                admin -> admin.consumerGroups().brokerGroupsWithoutRetryCounts("idle"));
        call("ConsumerGroups.waitingRetries", admin -> admin.consumerGroups().waitingRetries("idle", null));
        call("ConsumerGroups.resetQueue", admin -> admin.consumerGroups().resetQueue("idle", QUEUE, 0));
        call("ConsumerGroups.replayPassedOver", admin -> admin.consumerGroups().replayPassedOver(GROUP, TOPIC));
        call("ConsumerGroups.dismissPassedOver", admin -> admin.consumerGroups().dismissPassedOver(GROUP, TOPIC));
        call(
                "ConsumerGroups.dismissPassedOverBefore",
                admin -> admin.consumerGroups().dismissPassedOverBefore(GROUP, TOPIC, Instant.EPOCH));
        call("ConsumerGroups.checkDropTopic", admin -> admin.consumerGroups().checkDropTopic("idle", TOPIC));
        call("ConsumerGroups.dropTopic", admin -> admin.consumerGroups().dropTopic("idle", TOPIC));
        call("ConsumerGroups.cloneOffsets", admin -> admin.consumerGroups().cloneOffsets(GROUP, "idle", null));
        call("ConsumerGroups.delete", admin -> admin.consumerGroups().delete("idle", true));
    }

    private void listNodeCalls() {
        call("Nodes.numbers", admin -> admin.nodes().numbers(node));
        call("Nodes.settings", admin -> admin.nodes().settings(node));
        call("Nodes.queueIndex", admin -> admin.nodes().queueIndex(node, TOPIC, 0, 0, 1, null));
        call("Nodes.terms", admin -> admin.nodes().terms(node));
        call("Nodes.nameServerSettings", admin -> admin.nodes().nameServerSettings());
        call("Nodes.changeSetting", admin -> admin.nodes().changeSetting(node, "enablePropertyFilter", "true"));
        call("Nodes.deleteExpired", admin -> admin.nodes().deleteExpired(node));
        call("Nodes.allowWrites", admin -> admin.nodes().allowWrites(BROKER, true));
        call("Nodes.allowWritesTo", admin -> admin.nodes().allowWritesTo(TOPIC, true));
        call("KeyValues.put", admin -> admin.keyValues().put("space", "key", "value"));
        call("KeyValues.list", admin -> admin.keyValues().list("space"));
        call("KeyValues.delete", admin -> admin.keyValues().delete("space", "key"));
    }

    /** Each of these changes already holds, so the broker group stays as it is. */
    private void listMemberCalls() {
        call("BrokerMembers.list", admin -> admin.brokerMembers().list(BROKER));
        call(
                "BrokerMembers.addLearner",
                admin -> admin.brokerMembers()
                        .addLearner(
                                BROKER, "n0-" + admin.nodeStatus(node).peers().get("n0")));
        call("BrokerMembers.promote", admin -> admin.brokerMembers().promote(BROKER, List.of("n0")));
        call("BrokerMembers.replace", admin -> admin.brokerMembers().replace(BROKER, "gone", "n0"));
        call("BrokerMembers.remove", admin -> admin.brokerMembers().remove(BROKER, "gone"));
    }

    private void listUserCalls() {
        UserInfo user = new UserInfo("alice", "a test password", UserInfo.NORMAL, UserInfo.ENABLE);
        AclInfo.Entry entry = new AclInfo.Entry("Topic:" + TOPIC, List.of("Pub"), List.of(), "Allow");
        AclInfo rules = new AclInfo("User:alice", List.of(new AclInfo.Policy(null, List.of(entry))));
        call("Users.create", admin -> admin.users().create(user));
        call("Users.update", admin -> admin.users().update(user));
        call("Users.rotatePassword", admin -> admin.users().rotatePassword("alice", "rotated"));
        call("Users.dropPreviousPassword", admin -> admin.users().dropPreviousPassword("alice"));
        call("Users.putAt", admin -> admin.users().putAt(node, user));
        call(
                "Users.putAllAt",
                admin -> assertTrue(admin.users()
                        .putAllAt(
                                node, new AccountList(List.of(new AccountList.Account("alice", null, rules)), false))));
        call("Users.all", admin -> admin.users().all());
        call("Users.at", admin -> admin.users().at(node));
        call("Users.putRules", admin -> admin.users().putRules(rules));
        call("Users.putRulesAt", admin -> admin.users().putRulesAt(node, rules));
        call("Users.rules", admin -> admin.users().rules());
        call("Users.rulesAt", admin -> admin.users().rulesAt(node));
        call("Users.deleteRules", admin -> admin.users().deleteRules("User:alice", null));
        call("Users.deleteRulesAt", admin -> {
            admin.users().putRulesAt(node, rules);
            admin.users().deleteRulesAt(node, "User:alice");
        });
        AclInfo none = new AclInfo("User:alice", List.of());
        call("Users.putRulesIfUnchanged", admin -> admin.users().putRulesIfUnchanged(none, rules));
        call(
                "Users.rulesOf",
                admin -> assertFalse(
                        admin.users().rulesOf("User:alice").policies().isEmpty()));
        call("Users.deleteRulesIfUnchanged", admin -> admin.users().deleteRulesIfUnchanged(rules, entry.resource()));
        call("Users.updateIfUnchanged", admin -> admin.users().updateIfUnchanged(user, user));
        call("Users.delete", admin -> admin.users().delete("alice"));
        call("Users.deleteIfUnchanged", admin -> {
            admin.users().create(user);
            admin.users().deleteIfUnchanged(user);
        });
        call("Quotas.put", admin -> admin.quotas().put(Quota.ofUser("alice").withSendMessages(1)));
        call("Quotas.all", admin -> admin.quotas().all());
        call("Quotas.delete", admin -> admin.quotas().delete(Quota.USER, "alice"));
    }

    private void listCatalogCalls() {
        call("ClusterCatalog.status", admin -> admin.catalog().status());
        call(
                "ClusterCatalog.ownership",
                admin -> assertTrue(admin.catalog().ownership().isPresent()));
        call(
                "ClusterCatalog.catchUp",
                admin -> assertEquals(Map.of(), admin.catalog().catchUp()));
        call("ClusterCatalog.moveOwner", admin -> admin.catalog().moveOwner(BROKER, false));
        call("ClusterCatalog.listen", admin -> admin.catalog().listen((group, catchesUp) -> {}));
        call("ClusterCatalog.placement", admin -> admin.catalog().placement(TOPIC));
        call("ClusterCatalog.offlineGroups", admin -> admin.catalog().offlineGroups());
        call("ClusterCatalog.offline", admin -> admin.catalog().offline(TOPIC));
        call("ClusterCatalog.offlineTopics", admin -> admin.catalog().offlineTopics());
        call(
                "ClusterCatalog.adopt",
                admin -> assertTrue(assertThrows(
                                RequestFailedException.class,
                                () -> admin.catalog().adopt("group/" + GROUP, BROKER))
                        .toString()
                        .contains("cannot differ")));
        call("ClusterCatalog.readEach", admin -> admin.catalog().readEach(admin::topicSettings));
        call("ConsumerGroups.availableProgress", admin -> admin.consumerGroups().availableProgress(GROUP, TOPIC));
        call("Transactions.anyPendingIn", admin -> admin.transactions().anyPendingIn(TOPIC, List.of(BROKER)));
        call("ClusterCatalog.whyNoRoute", admin -> admin.catalog().whyNoRoute("Absent"));
        call("ClusterCatalog.availableGroups", admin -> admin.catalog().availableGroups());
    }

    private void listLayoutCalls() {
        call("Layouts.of", admin -> admin.layouts().of(TOPIC));
        call("Layouts.status", admin -> admin.layouts().status(TOPIC));
        call("Layouts.uncommittedReaders", admin -> admin.layouts().uncommittedReaders(TOPIC));
        call("Layouts.isSupported", admin -> admin.layouts().isSupported(TOPIC));
        call("Layouts.isOrdered", admin -> admin.layouts().isOrdered(TOPIC));
        call("Layouts.change", admin -> admin.layouts().change(TOPIC, Map.of(BROKER, 2), Duration.ZERO));
        call("Layouts.release", admin -> admin.layouts().release(TOPIC, GROUP));
    }

    private void listTransactionCalls() {
        call("Transactions.list", admin -> admin.transactions().list(TransactionFilter.ALL, 1));
        call("Transactions.list", admin -> admin.transactions().list(TransactionFilter.ALL, Map.of(BROKER, 0L), 1));
        call(
                "Transactions.contentOf",
                admin -> admin.transactions()
                        .contentOf(new PendingMessage(
                                "t", "m", BROKER, 1, TOPIC, 0, "shop", PendingMessage.OPEN, 0, 0, false, null)));
        call("Transactions.find", admin -> admin.transactions().find("absent"));
        call("Transactions.find", admin -> admin.transactions().find("absent", null, BROKER));
        call("Transactions.commit", admin -> admin.transactions().commit(List.of()));
        call("Transactions.rollback", admin -> admin.transactions().rollback(List.of()));
        call("Transactions.recheck", admin -> admin.transactions().recheck(List.of()));
    }
}
