package io.triadmq.bench.features.tool;

import io.triadmq.bench.features.Feature;
import io.triadmq.bench.features.Patterns;
import io.triadmq.bench.features.Trial;
import io.triadmq.bench.features.own.Plain;
import io.triadmq.bench.features.own.SendRows;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.produce.Producer;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.transport.RpcClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The rows of the commands that change many topics, consumer groups, users or offsets. */
final class SettingsRows {
    private static final int ITEMS = 10;
    private static final int ACCOUNTS = 5;
    private static final int QUEUES = 5;

    private SettingsRows() {}

    static List<Feature> all() {
        return List.of(
                new Feature("triad/reset-forward-only", QUEUES, SettingsRows::resetForward, Floors.WRITE),
                new Feature("triad/import-accounts", ACCOUNTS, SettingsRows::importAccounts, Floors.WRITE),
                new Feature("triad/import-new-groups", ITEMS, trial -> importGroups(trial, false), Floors.WRITE),
                new Feature("triad/import-changed-groups", ITEMS, trial -> importGroups(trial, true), Floors.WRITE),
                new Feature("triad/import-topics", ITEMS, SettingsRows::importTopics, Floors.WRITE),
                new Feature("mqadmin/update-topic-list", ITEMS, SettingsRows::updateTopicList, SendRows.ASYNC));
    }

    /** An item is a queue with one message. */
    private static void resetForward(Trial trial) throws Exception {
        String topic = trial.newTopic(trial.items(), "");
        Producer producer = Plain.producer(trial);
        List<MessageQueue> queues = producer.queues(topic);
        Patterns.inLoop(queues.size(), item -> producer.sendAsync(new Message(topic, trial.body()), queues.get(item)));
        Admin admin = Plain.admin(trial);
        String group = trial.newName();
        admin.consumerGroups().put(GroupSpec.of(group));
        new Tool(trial).time("group", "reset", group, "--topic", topic, "--to", "now", "--forward-only");
        trial.expect(
                "moved queues",
                trial.items(),
                admin.progress(group, topic).stream()
                        .filter(queue -> queue.savedOffset() == 1)
                        .count());
    }

    private static void importAccounts(Trial trial) throws Exception {
        String prefix = trial.newName() + "_user";
        Tool tool = new Tool(trial);
        Path file = Files.writeString(
                tool.file("plain_acl.yml"),
                names(trial, prefix).stream()
                        .map(name -> "- {accessKey: " + name + ", secretKey: secret-of-" + name
                                + ", topicPerms: [Orders=PUB]}\n")
                        .collect(Collectors.joining("", "accounts:\n", "")));
        tool.time("acl", "import", file);
        trial.expect(
                "users",
                trial.items(),
                Plain.admin(trial).users().all().firstEntry().getValue().stream()
                        .filter(user -> String.valueOf(user.username()).startsWith(prefix))
                        .count());
    }

    private static void importGroups(Trial trial, boolean exist) throws Exception {
        String prefix = trial.newName() + "_";
        Tool tool = new Tool(trial);
        if (exist) {
            tool.run("config", "import", groupsFile(trial, tool, prefix, 2));
        }
        tool.time("config", "import", groupsFile(trial, tool, prefix, 3));
        Admin admin = Plain.admin(trial);
        trial.expect(
                "consumer groups",
                trial.items(),
                admin.consumerGroups().settings(brokers(admin).brokerName()).values().stream()
                        .filter(group -> group.groupName().startsWith(prefix) && group.retryMaxTimes() == 3)
                        .count());
    }

    private static Path groupsFile(Trial trial, Tool tool, String prefix, int retries) throws IOException {
        return Files.writeString(
                tool.file("groups.json"),
                list(trial, prefix, name -> "{\"groupName\":\"" + name + "\",\"retryMaxTimes\":" + retries + "}"));
    }

    private static void importTopics(Trial trial) throws Exception {
        String prefix = trial.newName() + "_";
        Tool tool = new Tool(trial);
        tool.time(
                "config",
                "import",
                Files.writeString(tool.file("topics.json"), list(trial, prefix, SettingsRows::topic)));
        expectTopics(trial, prefix);
    }

    /** Sends the one request of {@code mqadmin updateTopicList}. */
    private static void updateTopicList(Trial trial) throws Exception {
        String prefix = trial.newName() + "_";
        String body = "{\"topicConfigList\":" + list(trial, prefix, SettingsRows::topic) + "}";
        Command request = Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC_LIST)
                .withBody(body.getBytes(StandardCharsets.UTF_8));
        String leader = Objects.requireNonNull(brokers(Plain.admin(trial)).leader());
        RpcClient rpc = trial.closeAtEnd(RpcClients.create());
        trial.time(() -> rpc.invoke(leader, request, Duration.ofMinutes(1)).get());
        expectTopics(trial, prefix);
    }

    private static String topic(String name) {
        return "{\"topicName\":\"" + name + "\",\"readQueueNums\":1,\"writeQueueNums\":1,\"perm\":6}";
    }

    private static void expectTopics(Trial trial, String prefix) {
        Admin admin = Plain.admin(trial);
        trial.expect(
                "topics",
                trial.items(),
                admin.topicSettings(brokers(admin).brokerName()).keySet().stream()
                        .filter(name -> name.startsWith(prefix))
                        .count());
    }

    private static GroupMembers brokers(Admin admin) {
        return admin.groups().getFirst();
    }

    private static List<String> names(Trial trial, String prefix) {
        return IntStream.range(0, trial.items()).mapToObj(item -> prefix + item).toList();
    }

    private static String list(Trial trial, String prefix, Function<String, String> entry) {
        return names(trial, prefix).stream().map(entry).collect(Collectors.joining(",", "[", "]"));
    }
}
