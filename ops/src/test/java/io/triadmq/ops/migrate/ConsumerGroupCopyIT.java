package io.triadmq.ops.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.ops.cli.OneBrokerFixture;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.transport.RpcClient;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The start of a migration creates its consumer groups, topics, start offsets and users in few log entries. */
@Tag("system")
final class ConsumerGroupCopyIT extends OneBrokerFixture {
    @Test
    void missingConsumerGroups_areCreatedTogether_andAnExistingOneKeepsItsSettings() {
        admin.consumerGroups().put(GroupSpec.of("moved7").withRetries(3));
        String leader = Objects.requireNonNull(admin.groups().getFirst().leader());
        long before = admin.nodeStatus(leader).committedIndex();

        try (RpcClient rpc = RpcClients.create()) {
            ClusterCalls calls = new ClusterCalls("TriadMQ", List.of(cluster.nameServers()), rpc, "");
            Brokers brokers = new Brokers(calls, calls.lookUpGroups());
            brokers.addConsumerGroups(IntStream.range(0, 200)
                    .mapToObj(i -> SubscriptionGroupConfig.defaults("moved" + i))
                    .toList());

            assertEquals(
                    200,
                    brokers.consumerGroups().keySet().stream()
                            .filter(name -> name.startsWith("moved"))
                            .count());
        }

        long entries = admin.nodeStatus(leader).committedIndex() - before;
        assertTrue(entries <= 20, entries + " log entries");
        assertEquals(
                3,
                admin.consumerGroups()
                        .settingsOf("moved7")
                        .firstEntry()
                        .getValue()
                        .retryMaxTimes());
    }

    @Test
    void topics_areCreatedTogether_withTheSettingsOfASingleCreation() {
        List<TopicConfig> topics = IntStream.range(0, 121)
                .mapToObj(i -> new TopicConfig(
                        "Closed" + i,
                        3,
                        3,
                        Brokers.CLOSED,
                        TopicConfig.SINGLE_TAG,
                        0,
                        true,
                        Map.of("message.type", "FIFO")))
                .toList();
        copy(brokers ->
                brokers.put(group(), topics.getFirst(), topics.getFirst().attributes()));

        assertAtMostEntries(20, brokers -> brokers.putAll(group(), topics));

        Map<String, TopicConfig> stored = admin.topicSettings(group());
        topics.forEach(topic -> assertEquals(topic, stored.get(topic.topicName())));
    }

    @Test
    void startOffsets_areSavedTogether_andASavedOneStays() {
        done("topic", "create", "Started", "--queues", "8");
        MessageQueue used = producer.send(message("Started", "first")).messageQueue();
        List<Reader> readers = IntStream.range(0, 25)
                .mapToObj(i -> new Reader("starter" + i, new TreeMap<>(), false))
                .toList();
        copy(brokers -> brokers.addConsumerGroups(readers.stream()
                .map(reader -> SubscriptionGroupConfig.defaults(reader.group()))
                .toList()));
        admin.setOffsets("starter7", Map.of(used, 0L));

        assertAtMostEntries(200, brokers -> new Readers(brokers).saveStartOffsets(Map.of("Started", readers)));

        copy(brokers -> readers.forEach(reader -> {
            for (int queue = 0; queue < 8; queue++) {
                long expected = queue == used.queueId() && !reader.group().equals("starter7") ? 1 : 0;
                assertEquals(
                        Optional.of(expected),
                        new Readers(brokers).savedOffset(group(), reader.group(), "Started", queue));
            }
        }));
    }

    @Test
    void users_areCreatedTogetherWithTheirRules_andAnExistingOneStays() {
        admin.users().create(new UserInfo("user7", "own-secret", null, null));
        Map<String, UserInfo> users = new TreeMap<>();
        Map<String, AclInfo> rules = new TreeMap<>();
        for (int i = 0; i < 100; i++) {
            String name = "user" + i;
            users.put(name, new UserInfo(name, i == 9 ? null : "secret-" + i, "Normal", "enable"));
            rules.put(
                    "User:" + name,
                    BodyCodec.decode(
                            ("{\"subject\":\"User:" + name + "\",\"policies\":[{\"policyType\":\"Custom\",\"entries\":"
                                            + "[{\"resource\":\"Topic:Orders\",\"actions\":[\"Pub\"],\"decision\":\"Allow\"}]}]}")
                                    .getBytes(StandardCharsets.UTF_8),
                            AclInfo.class));
        }
        List<String> progress = new ArrayList<>();

        assertAtMostEntries(20, brokers -> new UserCopier(brokers, brokers).store(users, rules, progress::add));

        Map<String, String> passwords = admin.users().at(leader()).stream()
                .collect(Collectors.toMap(
                        user -> String.valueOf(user.username()), user -> String.valueOf(user.password())));
        users.forEach((name, user) -> {
            boolean existed = name.equals("user7");
            assertEquals(existed ? "own-secret" : user.password(), passwords.get(name));
            assertEquals(
                    existed ? 0 : 1,
                    admin.users().rulesOf("User:" + name).policies().size(),
                    name);
        });
        assertEquals("copying: 99 of 99 users", progress.getLast());
    }

    private String group() {
        return admin.groups().getFirst().brokerName();
    }

    private String leader() {
        return Objects.requireNonNull(admin.groups().getFirst().leader());
    }

    private void copy(Consumer<Brokers> work) {
        try (RpcClient rpc = RpcClients.create()) {
            ClusterCalls calls = new ClusterCalls("TriadMQ", List.of(cluster.nameServers()), rpc, "");
            work.accept(new Brokers(calls, calls.lookUpGroups()));
        }
    }

    private void assertAtMostEntries(long limit, Consumer<Brokers> work) {
        long before = admin.nodeStatus(leader()).committedIndex();
        copy(work);
        long entries = admin.nodeStatus(leader()).committedIndex() - before;
        assertTrue(entries <= limit, entries + " log entries");
    }
}
