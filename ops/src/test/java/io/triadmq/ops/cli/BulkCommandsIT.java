package io.triadmq.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.ConsumerGroups;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.TopicChange;
import io.triadmq.client.admin.TopicPlan;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.attribute.GroupAttributes;
import io.triadmq.protocol.audit.AuditQuery;
import io.triadmq.protocol.audit.AuditRecord;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.catalog.AccountList;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.deadletter.DeadLetterState;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.protocol.message.SystemTopic;
import io.triadmq.protocol.transport.RpcClient;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command for many items needs few log entries, each of which costs an fsync, and does not collect its output. */
@Tag("system")
final class BulkCommandsIT extends OneBrokerFixture {
    private List<String> fill(String topic, int count, IntFunction<Message> message) throws Exception {
        done("topic", "create", topic, "--queues", "1");
        return IntStream.range(0, count).mapToObj(i -> producer.sendAsync(message.apply(i))).toList().stream()
                .map(sent -> sent.join().msgId())
                .toList();
    }

    private List<String> deadLetters(String group, int count) throws Exception {
        done("group", "create", group);
        String topic = "%DLQ%" + group;
        return fill(topic, count, i -> message(topic, "m" + i));
    }

    private long logIndex() {
        return admin.nodeStatus(Objects.requireNonNull(admin.groups().getFirst().leader()))
                .committedIndex();
    }

    private void assertAtMostEntries(long limit, String... command) {
        long before = logIndex();
        done(command);
        long entries = logIndex() - before;
        assertTrue(entries <= limit, entries + " log entries, expected at most " + limit);
    }

    private List<String> resent(String group) throws Exception {
        cluster.runUntilDone("topic", "route", "%RETRY%" + group);
        return browse("%RETRY%" + group).stream().map(ReceivedMessage::msgId).toList();
    }

    @Test
    void listings_arePrintedInParts() throws Exception {
        done("group", "create", "large");
        fill("%DLQ%large", 12, i -> message("%DLQ%large", "x".repeat(1 << 20)));

        for (String line : List.of("message list %DLQ%large", "dlq list large")) {
            int[] longestPart = {0};
            StringWriter out = new StringWriter() {
                @Override
                public void write(String text, int offset, int length) {
                    longestPart[0] = Math.max(longestPart[0], length);
                    super.write(text, offset, length);
                }
            };
            String[] words = (line + " -o json -n " + cluster.nameServers()).split(" ", -1);

            assertEquals(
                    ExitCode.OK,
                    Triad.commandLineFor(words).setOut(new PrintWriter(out)).execute(words));

            assertEquals(12, JsonMappers.plain().readTree(out.toString()).size());
            assertTrue(longestPart[0] < 6 << 20, line + " printed " + longestPart[0] + " characters at once");
        }
    }

    @Test
    void resend_sharesLogEntriesAndAuditRecords_andKeepsTheOrder() throws Exception {
        List<String> ids = deadLetters("many", 1_000);

        assertAtMostEntries(50, "dlq", "resend", "many", "--open");

        assertSaid("resent 1000 message(s)");
        assertEquals(ids, resent("many"));
        AuditQuery query = new AuditQuery(0, Long.MAX_VALUE, "", "Group:many", "", AuditRecord.MESSAGING, 100);
        assertEquals(2, admin.audit().search(query).records().size());
        done("dlq", "resend", "many", "--all");
        assertSaid("resent 0 message(s)");
        assertAtMostEntries(50, "dlq", "resend", "many", "--all", "--again");
        assertEquals(ids, resent("many").subList(1_000, 2_000));
    }

    @Test
    void scatteredLetters_areDiscardedAndResentTogether() throws Exception {
        List<String> ids = deadLetters("scattered", 800);
        List<String> discard = new ArrayList<>(List.of("dlq", "discard", "scattered"));
        discard.addAll(ids.subList(0, 200));
        IntStream.range(0, 10).forEach(i -> discard.add(ids.get(300 + 2 * i)));

        assertAtMostEntries(40, discard.toArray(String[]::new));
        assertAtMostEntries(29, "dlq", "resend", "scattered", "--all");

        assertEquals(ids.stream().filter(id -> !discard.contains(id)).toList(), resent("scattered"));
        assertEquals(210, admin.deadLetters().queues("scattered").getFirst().count(DeadLetterState.DISCARDED));
    }

    /** "Aa" and "BB" have the same hash. */
    @Test
    void listByTags_isFilteredAtTheBroker() throws Exception {
        List<String> ids = fill(
                "Tagged",
                5_000,
                i -> message("Tagged", "m" + i).withTag(i % 2_000 == 7 ? "Aa" : i == 9 ? "BB" : "other"));

        done("message", "list", "Tagged", "--tags", "Aa||absent", "-o", "json");

        assertEquals(
                List.of(ids.get(7), ids.get(2_007), ids.get(4_007)),
                JsonMappers.plain().readTree(cluster.out()).findValuesAsString("id"));
        assertEquals(4_996, admin.consumerGroups().filteredOut().getOrDefault(SystemTopic.ADMIN_GROUP, 0L));
    }

    @Test
    void offsetsOfManyQueues_areSetTogether() {
        done("topic", "create", "Started", "--queues", "128");
        done("group", "create", "starting");
        Map<MessageQueue, Long> offsets =
                producer.queues("Started").stream().collect(Collectors.toMap(queue -> queue, _ -> 0L));
        long before = logIndex();

        admin.setOffsets("starting", offsets);

        long entries = logIndex() - before;
        assertTrue(entries < 2 * 128, entries + " log entries");
        assertEquals(128, admin.consumerGroups().progress("starting", null).size());
    }

    private static String fileOf(Path directory, int count, IntFunction<String> entry) throws Exception {
        return Files.writeString(
                        Files.createTempFile(directory, "settings", ".json"),
                        IntStream.range(0, count).mapToObj(entry).collect(Collectors.joining(",", "[", "]")))
                .toString();
    }

    private static String topic(String name, int queues, int permission) {
        return "{\"topicName\":\"" + name + "\",\"readQueueNums\":" + queues + ",\"writeQueueNums\":" + queues
                + ",\"perm\":" + permission + "}";
    }

    private long topicsWith(String prefix, Predicate<TopicConfig> settings) {
        return admin.topicSettings("broker-a").values().stream()
                .filter(topic -> topic.topicName().startsWith(prefix) && settings.test(topic))
                .count();
    }

    @Test
    void import_createsAndChangesTopicsTogether(@TempDir Path directory) throws Exception {
        assertAtMostEntries(20, "config", "import", fileOf(directory, 200, i -> topic("Imported" + i, 2, 6)));
        assertEquals(200, topicsWith("Imported", topic -> topic.writeQueueNums() == 2));

        // The keys of one topic move, and every tenth topic stays as it is.
        assertAtMostEntries(
                20,
                "config",
                "import",
                fileOf(directory, 200, i -> topic("Imported" + i, i == 100 ? 4 : 2, i % 10 == 0 ? 6 : 4)));

        assertEquals(180, topicsWith("Imported", topic -> topic.perm() == 4));
        assertEquals(1, topicsWith("Imported", topic -> topic.writeQueueNums() == 4));
        assertEquals(
                IntStream.range(0, 200)
                        .mapToObj(i -> (i % 10 == 0 && i != 100 ? "left" : "put") + " topic Imported" + i)
                        .toList(),
                cluster.out()
                        .lines()
                        .filter(line -> line.contains(" in broker-a"))
                        .map(line -> line.substring(0, line.indexOf(" in ")))
                        .toList());
    }

    @Test
    void import_createsConsumerGroupsTogether(@TempDir Path directory) throws Exception {
        String file = fileOf(directory, 200, i -> "{\"groupName\":\"imported" + i + "\",\"retryMaxTimes\":3}");

        assertAtMostEntries(20, "config", "import", file);

        assertEquals(
                200,
                admin.consumerGroups().settings("broker-a").values().stream()
                        .filter(group -> group.groupName().startsWith("imported") && group.retryMaxTimes() == 3)
                        .count());
    }

    @Test
    void import_changesConsumerGroupsTogether(@TempDir Path directory) throws Exception {
        done(
                "config",
                "import",
                fileOf(directory, 200, i -> "{\"groupName\":\"changed" + i + "\",\"retryMaxTimes\":3}"));
        String file = fileOf(
                directory,
                200,
                i -> "{\"groupName\":\"changed" + i + "\",\"retryMaxTimes\":" + (i % 10 == 0 ? 3 : 5) + "}");

        assertAtMostEntries(20, "config", "import", file);

        assertEquals(
                180,
                admin.consumerGroups().settings("broker-a").values().stream()
                        .filter(group -> group.groupName().startsWith("changed") && group.retryMaxTimes() == 5)
                        .count());
        assertEquals(
                IntStream.range(0, 200)
                        .mapToObj(i -> (i % 10 == 0 ? "left" : "put") + " group changed" + i)
                        .toList(),
                cluster.out()
                        .lines()
                        .map(line -> line.substring(0, line.indexOf(" in ")))
                        .toList());
    }

    @Test
    void consumerGroupsChangedTogether_keepAConcurrentChangeOfAnotherSetting() {
        List<ConsumerGroups.Update> updates = new ArrayList<>();
        for (String group : List.of("racing0", "racing1")) {
            done("group", "create", group);
            SubscriptionGroupConfig known =
                    admin.consumerGroups().settingsOf(group).firstEntry().getValue();
            updates.add(new ConsumerGroups.Update(
                    known, known.withAttributes(Map.of(GroupAttributes.TEAM.name(), "shop"))));
        }
        admin.consumerGroups()
                .change("racing1", spec -> new GroupSpec(spec.name(), false, spec.broadcasts(), spec.retries()));
        long before = logIndex();

        admin.consumerGroups().updateAll(updates, List.of("broker-a"), _ -> {});

        assertTrue(logIndex() - before < 6, "the changes have not shared a request");
        assertEquals(Set.of("racing1"), admin.consumerGroups().paused());
        assertEquals(
                "shop",
                admin.consumerGroups()
                        .settingsOf("racing1")
                        .firstEntry()
                        .getValue()
                        .attributes()
                        .get(GroupAttributes.TEAM.name()));
    }

    private static String accountsFile(Path directory, String topic) throws Exception {
        return Files.writeString(
                        directory.resolve(topic + ".yml"),
                        IntStream.range(0, 100)
                                .mapToObj(i -> "- {accessKey: account" + i + ", secretKey: secret-of-" + i
                                        + ", topicPerms: [" + topic + i + "=PUB]}\n")
                                .collect(Collectors.joining("", "accounts:\n", "")))
                .toString();
    }

    @Test
    void accounts_areImportedTogether_andTheAuditTrailHasTheirRulesButNoPassword(@TempDir Path directory)
            throws Exception {
        assertAtMostEntries(25, "acl", "import", accountsFile(directory, "First"), "--replace");
        assertAtMostEntries(25, "acl", "import", accountsFile(directory, "Second"), "--replace");

        done("acl", "import", accountsFile(directory, "Second"));
        assertEquals(
                100,
                cluster.out()
                        .lines()
                        .filter(line -> line.startsWith("left user"))
                        .count());
        AuditQuery query = new AuditQuery(0, Long.MAX_VALUE, "", "User:account30", "", AuditRecord.CHANGE, 100);
        String records = admin.audit().search(query).records().toString();
        assertTrue(records.contains("User:account30.Topic:Second30=Allow") && !records.contains("secret-of"), records);
    }

    /** One user at a time would need 3 entries each: the change, and 2 audit records. */
    @Test
    void passwords_areReplacedWithRequestsInFlightTogether(@TempDir Path directory) throws Exception {
        Path file = Path.of(accountsFile(directory, "Rotated"));
        String accounts = Files.readString(file).replace("accessKey: account", "accessKey: rotated");
        done("acl", "import", Files.writeString(file, accounts).toString());
        Files.writeString(file, accounts.replace("secret-of-", "changed-of-"));

        assertAtMostEntries(290, "acl", "import", file.toString(), "--replace");

        assertEquals(
                100,
                cluster.out()
                        .lines()
                        .filter(line -> line.startsWith("replaced user"))
                        .count());
        List<UserInfo> users = admin.users().all().firstEntry().getValue();
        assertEquals(
                100,
                users.stream()
                        .filter(user -> String.valueOf(user.username())
                                .replace("rotated", "changed-of-")
                                .equals(user.password()))
                        .count());
    }

    /** A copy from a node to itself adds the rules that the node has. */
    @Test
    void rules_areCopiedTogether_andAUserWithoutRulesInTheListKeepsThem(@TempDir Path directory) throws Exception {
        done("acl", "import", accountsFile(directory, "Copied"), "--replace");
        String leader = Objects.requireNonNull(admin.groups().getFirst().leader());
        List<AclInfo> before = admin.users().rulesAt(leader);

        assertAtMostEntries(25, "acl", "copy", leader, leader);
        assertSaid("copied the rules for User:account99");
        assertTrue(admin.users()
                .putAllAt(
                        leader,
                        new AccountList(
                                List.of(new AccountList.Account("account0", null, new AclInfo(null, List.of()))),
                                /* replacesRules= */ false)));

        assertEquals(before, admin.users().rulesAt(leader));
    }

    @Test
    void accountList_changesNothing_ifOneUserExistsWithAnotherPassword() {
        admin.users().create(new UserInfo("taken", "first-secret", null, null));
        AccountList accounts = new AccountList(
                Stream.of("free", "taken")
                        .map(name -> new AccountList.Account(
                                name, new UserInfo(name, "other-secret", null, null), new AclInfo(null, List.of())))
                        .toList(),
                /* replacesRules= */ true);
        String leader = Objects.requireNonNull(admin.groups().getFirst().leader());

        assertFalse(admin.users().putAllAt(leader, accounts));

        assertEquals(
                List.of(),
                admin.users().at(leader).stream()
                        .filter(user -> "other-secret".equals(user.password()))
                        .toList());
    }

    /** The visitor sends a further match, which shifts the pages that the search has yet to read. */
    @Test
    void searchByKey_readsOnePageAtATime_andPassesEachMatchOnce() throws Exception {
        List<String> ids = fill("Keyed", 2_500, i -> message("Keyed", "m" + i).withKeys(List.of("hot")));
        List<String> found = new ArrayList<>();

        admin.messages().byKey("Keyed", "hot", 0, Long.MAX_VALUE, 5_000, match -> {
            if (found.isEmpty()) {
                producer.send(message("Keyed", "late").withKeys(List.of("hot")));
            }
            found.add(match.msgId());
        });
        assertEquals(ids.reversed(), found);

        // A search that had read all pages beforehand would not notice the deletion.
        found.clear();
        admin.messages().byKey("Keyed", "hot", 0, Long.MAX_VALUE, 5_000, match -> {
            if (found.isEmpty()) {
                admin.deleteTopic("Keyed");
            }
            found.add(match.msgId());
        });
        assertEquals(1_000, found.size());
    }

    @Test
    void plansAppliedTogether_stopAtOneThatIsOutdated_andReportTheEarlierOnes() {
        List<TopicPlan> plans = Stream.of("Planned0", "Planned1", "Planned2")
                .map(name -> admin.planTopic(
                        TopicChange.of(new TopicSpec(name, 2, 2, null, null, Map.of()), List.of("broker-a"))))
                .toList();
        done("topic", "create", "Planned1", "--queues", "8");
        List<TopicPlan> applied = new ArrayList<>();

        var refusal =
                assertThrows(RequestFailedException.class, () -> TopicPlan.applyAll(plans, Set.of(), applied::add));

        assertTrue(refusal.getMessage().contains("Planned1 has changed"), refusal.getMessage());
        assertEquals(plans.subList(0, 1), applied);
        assertEquals(1, topicsWith("Planned", topic -> topic.readQueueNums() == 2));
        assertEquals(1, topicsWith("Planned", topic -> topic.readQueueNums() == 8));
    }

    @Test
    void topicListOfMqadmin_sharesLogEntries_andTheLastEntryOfANameApplies() throws Exception {
        String list = IntStream.range(0, 201)
                .mapToObj(i -> i == 150 ? topic("Listed149", 2, 4) : topic("Listed" + i, 2, 6))
                .collect(Collectors.joining(",", "{\"topicConfigList\":[", "]}"));
        Command request = Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC_LIST)
                .withBody(list.getBytes(StandardCharsets.UTF_8));
        long before = logIndex();

        try (RpcClient rpc = RpcClients.create()) {
            Command answer = rpc.invoke(
                            Objects.requireNonNull(admin.groups().getFirst().leader()), request, TIMEOUT)
                    .get();
            assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        }

        long entries = logIndex() - before;
        assertTrue(entries <= 20, entries + " log entries");
        assertEquals(199, topicsWith("Listed", topic -> topic.perm() == 6));
        assertEquals(1, topicsWith("Listed", topic -> topic.perm() == 4));
    }

    @Test
    void forwardReset_isOneChangeForAllQueues() {
        done("topic", "create", "Wide", "--queues", "32");
        done("group", "create", "skipping");
        producer.queues("Wide").forEach(queue -> producer.send(message("Wide", "old"), queue));

        assertAtMostEntries(6, "group", "reset", "skipping", "--topic", "Wide", "--to", "now", "--forward-only");

        assertEquals(
                32,
                admin.consumerGroups().progress("skipping", null).stream()
                        .filter(queue -> queue.savedOffset() == 1)
                        .count());
    }
}
