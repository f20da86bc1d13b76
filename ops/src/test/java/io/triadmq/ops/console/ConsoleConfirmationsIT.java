package io.triadmq.ops.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestCluster;
import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.ClusterTrash;
import io.triadmq.client.admin.DeletedItem;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.TopicChange;
import io.triadmq.client.admin.TopicDeletion;
import io.triadmq.client.admin.TopicPlan;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.produce.Resolution;
import io.triadmq.client.produce.TransactionProducer;
import io.triadmq.ops.cli.ClusterWaits;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.deadletter.DeadLetterState;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.transaction.PendingMessage;
import io.triadmq.protocol.transaction.TransactionFilter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Confirms every form of the console after a conflicting change, twice, and across a change of the leader. Broker group a
 * has three nodes and owns the catalog; b has one node.
 */
@Tag("release")
final class ConsoleConfirmationsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String STALE = "The change was not made";
    private static final String MOVE_LEADER = "move-leader";
    private static final AtomicInteger NAMES = new AtomicInteger();

    private static TestCluster cluster;
    private static TestGroup owner;
    private static Admin admin;
    private static Producer producer;
    private static TransactionProducer transactions;
    private static Console console;
    private static Operator operator;

    interface Review {
        /** Creates what the form needs under this name, and leaves the review page open. */
        void open(String name) throws IOException;
    }

    /**
     * @param state describes what the form changes, so that a second execution or an overwritten change shows
     * @param confirmed the state after the reviewed change
     * @param says a part of the page that a confirmation gets after the conflict
     */
    record Case(
            String form,
            Review review,
            Function<String, Object> state,
            Object confirmed,
            Consumer<String> conflict,
            String says) {
        @Override
        public String toString() {
            return form;
        }
    }

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        cluster = new TestCluster(root);
        owner = cluster.add("a", 3, Map.of("spreadLeaders", "false"));
        cluster.add("b", 1);
        ClusterWaits.awaitRegistered(cluster, "a", "b");
        ClusterWaits.awaitOneCatalog(cluster, "a", "b");
        admin = new Admin(cluster.nameServers(), TIMEOUT);
        producer = Producer.builder("shop")
                .nameServers(cluster.nameServers())
                .sendTimeout(TIMEOUT)
                .build();
        transactions = TransactionProducer.builder("checkout")
                .nameServers(cluster.nameServers())
                .sendTimeout(TIMEOUT)
                .check((message, id) -> Resolution.UNKNOWN)
                .build();
        console = Console.start(new ConsoleConfig("127.0.0.1", 0, null, cluster.nameServers()));
        operator = new Operator(console.address());
        operator.open(console.signInLink().orElseThrow().toString());
    }

    @AfterAll
    static void stop() {
        operator.close();
        console.close();
        transactions.close();
        producer.close();
        admin.close();
        cluster.close();
    }

    static List<Case> cases() {
        List<Case> cases = new ArrayList<>(topicCases());
        cases.addAll(consumerGroupCases());
        cases.addAll(messageCases());
        cases.addAll(deadLetterCases());
        cases.addAll(accessCases());
        cases.addAll(brokerCases());
        return cases;
    }

    private static List<Case> topicCases() {
        return List.of(
                new Case(
                        "create-topic",
                        name -> form("create-topic")
                                .fill("name", name)
                                .fill("queues", "4")
                                .press("review"),
                        ConsoleConfirmationsIT::queues,
                        List.of(4, 4),
                        name -> putTopic(name, 12),
                        "already exists"),
                new Case(
                        "edit-topic",
                        name -> {
                            putTopic(name, 8);
                            form("edit-topic?topic=" + name)
                                    .fill("writeQueues", "10")
                                    .fill("readQueues", "10")
                                    .press("review");
                        },
                        ConsoleConfirmationsIT::queues,
                        List.of(10, 10),
                        name -> putTopic(name, 12),
                        "the review had “8”, and it is now “12”"),
                new Case(
                        "delete-topic",
                        name -> {
                            putTopic(name, 1);
                            form("delete-topic?topic=" + name).fill("typed", name);
                        },
                        ConsoleConfirmationsIT::queues,
                        List.of(),
                        name -> {
                            admin.deleteTopic(name);
                            putTopic(name, 1);
                        },
                        "deleted and created again"),
                new Case(
                        "undelete",
                        name -> form("undelete" + deletedTopic(name)).press("review"),
                        ConsoleConfirmationsIT::queues,
                        List.of(1, 1),
                        name -> putTopic(name, 2),
                        "there is another topic"),
                new Case(
                        "purge",
                        name -> form("purge" + deletedTopic(name)).fill("typed", name),
                        name -> queues(name) + " "
                                + trash(DeletedItem.Kind.TOPIC, name).size(),
                        "[] 0",
                        name -> admin.trash().undelete(DeletedItem.Kind.TOPIC, name),
                        "The trash has no such deletion"));
    }

    private static List<Case> consumerGroupCases() {
        return List.of(
                new Case(
                        "create-group",
                        name -> form("create-group")
                                .fill("name", name)
                                .fill("retries", "3")
                                .press("review"),
                        name -> groupValues(name, SubscriptionGroupConfig::retryMaxTimes),
                        List.of(3, 3),
                        name -> admin.consumerGroups().put(GroupSpec.of(name).withRetries(5)),
                        "already exists"),
                new Case(
                        "edit-group",
                        name -> {
                            admin.consumerGroups().put(GroupSpec.of(name).withRetries(2));
                            form("edit-group?group=" + name)
                                    .fill("retries", "3")
                                    .press("review");
                        },
                        name -> groupValues(name, SubscriptionGroupConfig::retryMaxTimes),
                        List.of(3, 3),
                        name -> admin.consumerGroups().put(GroupSpec.of(name).withRetries(5)),
                        "the review had “2”, and it is now “5”"),
                new Case(
                        "resume-group",
                        name -> {
                            admin.consumerGroups().put(new GroupSpec(name, false, true, 2));
                            form("resume-group?group=" + name);
                        },
                        name -> groupValues(name, SubscriptionGroupConfig::consumeEnable),
                        List.of(true, true),
                        name -> admin.consumerGroups().delete(name, true),
                        "no consumer group"),
                new Case(
                        "delete-group",
                        name -> {
                            admin.consumerGroups().put(GroupSpec.of(name));
                            form("delete-group?group=" + name).fill("typed", name);
                        },
                        name -> admin.consumerGroups().settingsOf(name).keySet() + " "
                                + trash(DeletedItem.Kind.GROUP, name).size(),
                        "[] 1",
                        name -> {
                            admin.consumerGroups().delete(name, true);
                            admin.consumerGroups().put(GroupSpec.of(name));
                        },
                        "Last deletion of this name"),
                new Case(
                        "reset-offsets",
                        name -> {
                            putBacklog(name);
                            form("reset-offsets?group=" + name)
                                    .fill("target", "end")
                                    .press("review");
                        },
                        ConsoleConfirmationsIT::savedOffset,
                        2L,
                        name -> admin.setOffsets(name, Map.of(queue(name), 1L)),
                        "the review had “0”, and it is now “1”"));
    }

    private static List<Case> messageCases() {
        return List.of(
                new Case(
                        "send",
                        name -> {
                            putTopicInOwner(name);
                            form("send?topic=" + name).fill("body", "x").press("review");
                        },
                        name -> queues(name).isEmpty() ? "no topic" : stored(name),
                        1L,
                        name -> admin.deleteTopic(name),
                        "there is no topic"),
                new Case(
                        "skip-message",
                        name -> {
                            putBacklog(name);
                            form("skip-message?broker=a&queue=0&offset=0&group=" + name + "&topic=" + name);
                        },
                        name -> savedOffset(name) + " " + letters(name, DeadLetterState.OPEN),
                        "1 1",
                        name -> admin.setOffsets(name, Map.of(queue(name), 2L)),
                        "has already consumed or skipped"),
                transactionCase(
                        "commit-transaction",
                        "1 0",
                        pending -> admin.transactions().rollback(pending)),
                transactionCase(
                        "rollback-transaction",
                        "0 0",
                        pending -> admin.transactions().commit(pending)),
                transactionCase(
                        "recheck-transaction",
                        "0 1",
                        pending -> admin.transactions().commit(pending)));
    }

    private static List<Case> deadLetterCases() {
        Consumer<String> discard = name -> admin.deadLetters().discard(letterQueue(name), 0, 1);
        return List.of(
                new Case(
                        "resend-letter",
                        name -> form("resend-letter?group=" + name + "&id=" + putDeadLetter(name)),
                        ConsoleConfirmationsIT::resent,
                        "1 resent, 0 discarded, 1 to deliver",
                        discard,
                        "already resent or discarded"),
                new Case(
                        "resend selected",
                        name -> selectDeadLetter(name).press("resend"),
                        ConsoleConfirmationsIT::resent,
                        "1 resent, 0 discarded, 1 to deliver",
                        discard,
                        "already resent or discarded"),
                new Case(
                        "discard selected",
                        name -> selectDeadLetter(name).press("discard"),
                        ConsoleConfirmationsIT::resent,
                        "0 resent, 1 discarded, 0 to deliver",
                        name -> admin.deadLetters()
                                .startResend(name, false)
                                .resend(admin.messages()
                                        .at(letterQueue(name), 0)
                                        .orElseThrow()),
                        "already resent or discarded"));
    }

    private static Case transactionCase(String form, String confirmed, Consumer<List<PendingMessage>> conflict) {
        return new Case(
                form,
                name -> {
                    putTopicInOwner(name);
                    transactions.send(new Message(name, new byte[] {1}), (message, id) -> Resolution.UNKNOWN);
                    String id = pending(name).getFirst().transactionId();
                    form(form + "?id=" + id);
                    if (operator.html().contains("name=\"typed\"")) {
                        operator.fill("typed", id);
                    }
                },
                name -> stored(name) + " " + pending(name).size(),
                confirmed,
                name -> conflict.accept(pending(name)),
                STALE);
    }

    private static List<Case> accessCases() {
        return List.of(
                new Case(
                        "create-user",
                        name -> form("create-user")
                                .fill("userName", name)
                                .fill("password", "first")
                                .press("review"),
                        ConsoleConfirmationsIT::user,
                        List.of("Normal enable"),
                        name -> admin.users().create(new UserInfo(name, "second", UserInfo.SUPER, null)),
                        "already exists"),
                new Case(
                        "edit-user",
                        name -> {
                            putUser(name);
                            form("edit-user?user=" + name)
                                    .fill("userType", UserInfo.SUPER)
                                    .press("review");
                        },
                        ConsoleConfirmationsIT::user,
                        List.of("Super enable"),
                        name -> admin.users().delete(name),
                        "no user"),
                new Case(
                        "delete-user",
                        name -> {
                            putUser(name);
                            form("delete-user?user=" + name).fill("typed", name);
                        },
                        ConsoleConfirmationsIT::user,
                        List.of(),
                        name -> admin.users().update(new UserInfo(name, null, UserInfo.SUPER, null)),
                        "and it is now “super user”"),
                new Case(
                        "add-rule",
                        name -> {
                            putUser(name);
                            form("add-rule?user=" + name)
                                    .fill("resourceName", "Orders")
                                    .fill("actions", "Pub")
                                    .press("review");
                        },
                        ConsoleConfirmationsIT::decisions,
                        List.of("Allow"),
                        name -> admin.users().putRules(rule(name, "Deny")),
                        "it is now “Deny Pub”"),
                new Case(
                        "delete-rule",
                        name -> {
                            putUser(name);
                            admin.users().putRules(rule(name, "Allow"));
                            form("delete-rule?resource=Topic:Orders&user=" + name);
                        },
                        ConsoleConfirmationsIT::decisions,
                        List.of(),
                        name -> admin.users().putRules(rule(name, "Deny")),
                        "it is now “Deny Pub”"));
    }

    private static List<Case> brokerCases() {
        return List.of(
                new Case(
                        "edit-setting",
                        name -> {
                            admin.nodes().changeSetting(owner.address(0), "deleteWhen", "04");
                            form("edit-setting?broker=a&key=deleteWhen")
                                    .fill("value", "05")
                                    .press("review");
                        },
                        name -> admin.nodes().settings(owner.address(0)).get("deleteWhen"),
                        "05",
                        name -> admin.nodes().changeSetting(owner.address(0), "deleteWhen", "06"),
                        "the review had “04”, and it is now “06”"),
                new Case(
                        MOVE_LEADER,
                        name -> {
                            admin.transferLeader("a", "n0");
                            owner.settled();
                            form("move-leader?broker=a&node=n1");
                        },
                        name -> owner.leaderId(),
                        "n1",
                        name -> {
                            admin.transferLeader("a", "n2");
                            owner.settled();
                        },
                        "the review had “n0”, and it is now “n2”"));
    }

    /** For the leader's own form, another change of the leader is the conflict. */
    static List<Case> casesThatKeepTheLeader() {
        return cases().stream().filter(each -> !each.form().equals(MOVE_LEADER)).toList();
    }

    @Test
    void table_hasEveryForm() {
        Set<String> forms = cases().stream().map(Case::form).collect(Collectors.toSet());
        assertEquals(
                List.of(),
                Console.actions().keySet().stream()
                        .filter(form -> !forms.contains(form))
                        .toList());
    }

    @ParameterizedTest
    @MethodSource("cases")
    void confirmationAfterAConflictingChange_saysWhatHasChanged_andKeepsThatChange(Case form) throws Exception {
        String name = newName();
        form.review().open(name);
        form.conflict().accept(name);
        Object conflicting = form.state().apply(name);

        operator.press("confirm").shows(form.says());

        assertEquals(conflicting, form.state().apply(name));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void repeatedConfirmation_getsTheFirstResult_andActsOnce(Case form) throws Exception {
        String name = newName();
        form.review().open(name);
        String typed = operator.html().contains("name=\"typed\"") ? operator.valueOf("typed") : "";
        String fields =
                "csrf=" + operator.valueOf("csrf") + "&ticket=" + operator.valueOf("ticket") + "&typed=" + typed;
        Callable<Integer> click = () -> operator.post("/confirm", fields);

        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Integer> status : threads.invokeAll(List.of(click, click))) {
                assertEquals(303, status.get());
            }
        }
        operator.press("confirm");

        assertDone(form, name);
    }

    @ParameterizedTest
    @Tag("long")
    @MethodSource("casesThatKeepTheLeader")
    void confirmationDuringAChangeOfTheLeader_actsOnce(Case form) throws Exception {
        String name = newName();
        form.review().open(name);

        CompletableFuture<Void> handover = CompletableFuture.runAsync(ConsoleConfirmationsIT::changeLeader);
        operator.press("confirm");
        handover.join();

        assertDone(form, name);
    }

    private static void assertDone(Case form, String name) {
        assertTrue(operator.html().contains("role=\"status\""), operator.text());
        assertEquals(form.confirmed(), form.state().apply(name));
    }

    @Test
    void oldFormAndOldReview_keepLaterChangesOfOtherFields() throws Exception {
        String name = newName();
        putTopic(name, 8);
        form("edit-topic?topic=" + name).fill("team", "payments");
        putTopic(name, 10);
        operator.press("review").hides("10</del>");
        admin.putTopic(TopicSpec.of(name, 12), List.of("b"));
        operator.press("confirm").shows("Team payments");
        assertEquals(List.of(10, 12), queues(name));

        form("edit-topic?topic=" + name).fill("attributes", "message.type=NORMAL");
        admin.putTopic(new TopicSpec(name, null, null, null, null, Map.of("reserve.time", "48")));
        operator.press("review").press("confirm");
        assertEquals(
                Map.of("team", "payments", "message.type", "NORMAL", "reserve.time", "48"),
                admin.catalog().placement(name).get("b").attributes());

        admin.consumerGroups().put(GroupSpec.of(name));
        form("edit-group?group=" + name).fill("team", "payments").press("review");
        admin.consumerGroups().put(new GroupSpec(name, false, true, 5));
        operator.press("confirm").shows("Team payments");
        assertEquals(List.of(false, false), groupValues(name, SubscriptionGroupConfig::consumeEnable));
        assertEquals(List.of(5, 5), groupValues(name, SubscriptionGroupConfig::retryMaxTimes));

        putUser(name);
        form("edit-user?user=" + name).fill("password", "second").press("review");
        admin.users().update(new UserInfo(name, null, null, UserInfo.DISABLE));
        operator.press("confirm").shows("Saved");
        assertEquals(List.of("Normal disable"), user(name));
    }

    /** The commands of {@code triad} read and write as these calls do. */
    @Test
    void owner_keepsTheFieldsThatAChangeLeavesOut() {
        String name = newName();
        putTopic(name, 8);
        TopicPlan team = plan(new TopicSpec(name, null, null, null, null, Map.of("team", "payments")));
        putTopic(name, 12);
        team.apply(Set.of());
        assertEquals(List.of(12, 12), queues(name));
        assertEquals(
                "payments",
                admin.catalog().placement(name).get("b").attributes().get("team"));

        admin.consumerGroups().put(GroupSpec.of(name));
        admin.consumerGroups().change(name, known -> {
            admin.consumerGroups().put(new GroupSpec(name, false, true, 16).withTeam("payments"));
            return known.withRetries(3);
        });
        assertEquals(
                List.of("false 3 payments", "false 3 payments"),
                groupValues(
                        name,
                        group -> group.consumeEnable() + " " + group.retryMaxTimes() + " "
                                + GroupSpec.from(group).team()));
    }

    @Test
    void owner_refusesStaleValues() {
        String name = newName();
        TopicPlan creation = plan(TopicSpec.of(name, 4));
        putTopic(name, 8);
        assertStale("it has been created", () -> creation.applyIfUnchanged(Set.of()));
        TopicPlan growth = plan(TopicSpec.of(name, 10));
        putTopic(name, 12);
        assertStale("a/readQueueNums was 8, and is now 12", () -> growth.apply(Set.of()));
        assertEquals(List.of(12, 12), queues(name));

        admin.consumerGroups().put(GroupSpec.of(name));
        SubscriptionGroupConfig group = admin.consumerGroups().settingsOf(name).get("a");
        GroupSpec wanted = GroupSpec.of(name).withRetries(3);
        assertStale("it has been created", () -> admin.consumerGroups().putIfUnchanged(null, wanted));
        admin.consumerGroups().put(GroupSpec.of(name).withRetries(5));
        assertStale(
                "retryMaxTimes was 16, and is now 5",
                () -> admin.consumerGroups().putIfUnchanged(group, wanted));
        admin.consumerGroups().delete(name, true);
        assertStale("it has been deleted", () -> admin.consumerGroups().putIfUnchanged(group, wanted));

        putUser(name);
        UserInfo user = new UserInfo(name, null, UserInfo.NORMAL, UserInfo.ENABLE);
        AclInfo noRules = admin.users().rulesOf("User:" + name);
        admin.users().update(new UserInfo(name, null, UserInfo.SUPER, null));
        admin.users().putRules(rule(name, "Deny"));
        assertStale("userType was Normal, and is now Super", () -> admin.users().deleteIfUnchanged(user));
        assertStale("is now Deny Pub", () -> admin.users().putRulesIfUnchanged(noRules, rule(name, "Allow")));
        assertStale("is now Deny Pub", () -> admin.users().deleteRulesIfUnchanged(noRules, "Topic:Orders"));
    }

    /** Each call is made twice, as the client does when a leader fails before its response. */
    @Test
    void newLeader_answersARetryWithSuccess_andChangesNothingMore() {
        String name = newName();
        String deleted = newName();
        String recreated = newName();
        deletedTopic(deleted);
        putTopic(recreated, 1);
        putUser(name);
        TopicPlan creation = plan(TopicSpec.of(name, 4));
        TopicDeletion deletion = admin.planTopicDeletion(recreated).orElseThrow();
        ClusterTrash.Undelete undelete =
                admin.trash().planUndelete(DeletedItem.Kind.TOPIC, deleted, null, deleted, false);
        UserInfo user = new UserInfo(name, null, UserInfo.NORMAL, UserInfo.ENABLE);
        AclInfo noRules = admin.users().rulesOf("User:" + name);
        Runnable changes = () -> {
            creation.applyIfUnchanged(Set.of());
            admin.deleteTopic(recreated, deletion);
            undelete.run();
            admin.consumerGroups().putIfUnchanged(null, GroupSpec.of(name).withRetries(3));
            admin.users().updateIfUnchanged(user, new UserInfo(name, null, null, UserInfo.DISABLE));
            admin.users().putRulesIfUnchanged(noRules, rule(name, "Allow"));
        };
        changes.run();
        putTopic(recreated, 2);
        changeLeader();

        changes.run();

        assertEquals(List.of(2, 2), queues(recreated));
        assertFalse(queues(deleted).isEmpty());
    }

    private static void assertStale(String text, Executable change) {
        RequestFailedException refusal = assertThrows(RequestFailedException.class, change);
        assertEquals(TriadCode.STALE_CHANGE, refusal.code(), refusal.getMessage());
        assertTrue(refusal.getMessage().contains(text), refusal.getMessage());
    }

    private static String newName() {
        return "name" + NAMES.incrementAndGet();
    }

    private static Operator form(String link) throws IOException {
        return operator.open("/change/" + link);
    }

    private static void changeLeader() {
        admin.transferLeader("a", owner.node(owner.follower()).id());
    }

    private static TopicPlan plan(TopicSpec spec) {
        return admin.planTopic(TopicChange.of(spec, List.of("a", "b")));
    }

    private static void putTopic(String name, int queues) {
        admin.putTopic(TopicSpec.of(name, queues));
        admin.awaitRoute(name, List.of("a", "b"));
    }

    private static void putTopicInOwner(String name) {
        admin.putTopic(TopicSpec.of(name, 1), List.of("a"));
        admin.awaitRoute(name, List.of("a"));
    }

    /** Creates a topic with 2 messages, and a consumer group of the same name that has read none. */
    private static void putBacklog(String name) {
        putTopicInOwner(name);
        producer.send(new Message(name, new byte[] {1}));
        producer.send(new Message(name, new byte[] {2}));
        admin.consumerGroups().put(GroupSpec.of(name));
        admin.setOffsets(name, Map.of(queue(name), 0L));
    }

    /** Returns the id of the dead letter's message. */
    private static String putDeadLetter(String name) {
        putBacklog(name);
        admin.consumerGroups().skip(name, queue(name), 0);
        admin.awaitRoute(SystemTopic.deadLetterTopic(name), List.of("a"));
        return admin.messages().at(queue(name), 0).orElseThrow().msgId();
    }

    private static Operator selectDeadLetter(String name) throws IOException {
        putDeadLetter(name);
        return operator.open("/dead-letters/" + name).fill("letter", "a:0:0");
    }

    private static MessageQueue letterQueue(String group) {
        return queue(SystemTopic.deadLetterTopic(group));
    }

    private static String resent(String group) {
        String retries = SystemTopic.retryTopic(group);
        long toDeliver = admin.topicSettings(retries, "a").isEmpty()
                ? 0
                : admin.content(retries, List.of("a")).getFirst().endOffset();
        return letters(group, DeadLetterState.RESENT) + " resent, " + letters(group, DeadLetterState.DISCARDED)
                + " discarded, " + toDeliver + " to deliver";
    }

    /** Creates and deletes a topic, and returns the query that selects it in the trash. */
    private static String deletedTopic(String name) {
        putTopic(name, 1);
        admin.deleteTopic(name);
        return "?kind=topic&deletedName=" + name + "&id="
                + trash(DeletedItem.Kind.TOPIC, name).getFirst().id();
    }

    private static void putUser(String name) {
        admin.users().create(new UserInfo(name, "first", UserInfo.NORMAL, UserInfo.ENABLE));
    }

    private static AclInfo rule(String user, String decision) {
        AclInfo.Entry entry = new AclInfo.Entry("Topic:Orders", List.of("Pub"), List.of(), decision);
        return new AclInfo("User:" + user, List.of(new AclInfo.Policy(null, List.of(entry))));
    }

    private static MessageQueue queue(String topic) {
        return new MessageQueue(topic, "a", 0);
    }

    private static List<Integer> queues(String topic) {
        return admin.catalog().placement(topic).values().stream()
                .map(TopicConfig::readQueueNums)
                .toList();
    }

    private static long stored(String topic) {
        return admin.content(topic).getFirst().endOffset();
    }

    private static long savedOffset(String name) {
        return admin.progress(name, name).getFirst().savedOffset();
    }

    private static long letters(String group, DeadLetterState state) {
        return admin.deadLetters().queues(group).stream()
                .mapToLong(queue -> queue.count(state))
                .sum();
    }

    private static List<PendingMessage> pending(String topic) {
        return admin.transactions()
                .list(new TransactionFilter(null, topic, null, null), 10)
                .messages();
    }

    private static List<DeletedItem> trash(DeletedItem.Kind kind, String name) {
        return admin.trash().list(kind, name);
    }

    private static List<Object> groupValues(String name, Function<SubscriptionGroupConfig, Object> value) {
        return admin.consumerGroups().settingsOf(name).values().stream()
                .map(value)
                .toList();
    }

    private static List<String> user(String name) {
        return admin.users().all().values().stream()
                .flatMap(List::stream)
                .filter(user -> name.equals(user.username()))
                .map(user -> user.userType() + " " + user.userStatus())
                .distinct()
                .toList();
    }

    private static List<String> decisions(String user) {
        return admin.users().rulesOf("User:" + user).policies().stream()
                .flatMap(policy -> policy.entries().stream())
                .map(AclInfo.Entry::decision)
                .toList();
    }
}
