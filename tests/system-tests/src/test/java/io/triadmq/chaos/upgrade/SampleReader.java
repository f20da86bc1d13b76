package io.triadmq.chaos.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.client.admin.QueueContent;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.transaction.TransactionFilter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Reads everything that a cluster holds, and compares it with a sample's facts. It changes nothing. */
final class SampleReader {
    private static final String[] KINDS =
            "topic message dead-letter group offset timer fired transaction user right quota trash".split(" ");

    /** The names in the samples. No system topic or system group matches. */
    private static final Pattern TOPIC = Pattern.compile("[A-Z][a-z]+");

    private static final Pattern GROUP = Pattern.compile("[a-z]+");

    private final Admin admin;
    private final Facts recorded;

    SampleReader(Admin admin, Facts recorded) {
        this.admin = admin;
        this.recorded = recorded;
    }

    void assertSameContents() {
        List<String> expected = expectedAt(Instant.now()).lines(KINDS);
        Facts found = new Facts();
        readTopics(found);
        readConsumerGroups(found);
        readAccess(found);
        admin.transactions()
                .list(TransactionFilter.ALL, 1_000)
                .messages()
                .forEach(pending -> found.add("transaction", pending.topic(), pending.transactionId()));
        admin.trash().list().forEach(item -> found.add("trash", item.kind(), item.name()));
        List<String> actual = found.lines(KINDS);
        assertEquals(List.of(), without(expected, actual), () -> "missing; unexpected: " + without(actual, expected));
        assertEquals(expected, actual);
    }

    private static List<String> without(List<String> lines, List<String> others) {
        return lines.stream().filter(line -> !others.contains(line)).toList();
    }

    /** A timer has fired once the sample is old enough. */
    private Facts expectedAt(Instant now) {
        Facts expected = new Facts();
        for (String line : recorded.lines(KINDS)) {
            List<String> words = List.of(line.split(" "));
            if (words.getFirst().equals("timer") && Instant.parse(words.get(4)).isBefore(now)) {
                expected.add("fired", words.get(1), words.getLast());
            } else {
                expected.addLine(line);
            }
        }
        return expected;
    }

    private void readTopics(Facts found) {
        Set<String> topics = new TreeSet<>();
        for (GroupMembers members : admin.groups()) {
            admin.topicSettings(members.brokerName()).forEach((topic, settings) -> {
                if (TOPIC.matcher(topic).matches()) {
                    topics.add(topic);
                    found.add("topic", topic, members.brokerName(), settings.writeQueueNums());
                }
            });
        }
        for (String topic : topics) {
            for (ReceivedMessage message : messages(topic)) {
                if (recorded.values("timer").contains(topic)) {
                    found.add("fired", topic, message.body());
                } else {
                    found.addFound("message", message);
                }
            }
            admin.scheduled()
                    .list(topic, null, 100)
                    .messages()
                    .forEach(timer -> found.add(
                            "timer",
                            timer.queue(),
                            Instant.ofEpochMilli(timer.dueMillis()),
                            timer.name(),
                            timer.message().body()));
        }
    }

    private void readConsumerGroups(Facts found) {
        Set<String> groups = new TreeSet<>();
        for (GroupMembers members : admin.groups()) {
            admin.consumerGroups().settings(members.brokerName()).forEach((group, settings) -> {
                if (GROUP.matcher(group).matches()) {
                    groups.add(group);
                    found.add("group", group, members.brokerName(), settings.retryMaxTimes());
                }
            });
        }
        for (String group : groups) {
            readOffsets("offset", group, found);
            if (admin.topics().contains("%DLQ%" + group)) {
                bodies("%DLQ%" + group).forEach(body -> found.add("dead-letter", group, body));
            }
        }
    }

    void readOffsets(String kind, String group, Facts found) {
        admin.progress(group, null).stream()
                .filter(queue -> TOPIC.matcher(queue.queue().topic()).matches() && queue.savedOffset() > 0)
                .forEach(queue -> found.add(kind, group, queue.queue(), queue.savedOffset()));
    }

    private void readAccess(Facts found) {
        admin.users()
                .all()
                .forEach((brokerGroup, users) ->
                        users.forEach(user -> found.add("user", brokerGroup, user.username(), user.userType())));
        admin.users()
                .rules()
                .forEach((brokerGroup, all) -> all.forEach(rules -> readRights(brokerGroup, rules, found)));
        admin.quotas()
                .all()
                .forEach((brokerGroup, quotas) -> quotas.forEach(
                        quota -> found.add("quota", brokerGroup, quota.kind(), quota.name(), quota.sendMessages())));
    }

    private static void readRights(String brokerGroup, AclInfo rules, Facts found) {
        rules.policies().stream()
                .flatMap(policy -> policy.entries().stream())
                .forEach(entry -> found.add(
                        "right",
                        brokerGroup,
                        rules.subject(),
                        entry.resource(),
                        String.join(",", entry.actions()),
                        entry.decision()));
    }

    List<ReceivedMessage> messages(String topic) {
        List<ReceivedMessage> messages = new ArrayList<>();
        for (QueueContent queue : admin.content(topic)) {
            admin.messages().browse(queue.queue(), 0, queue.endOffset(), messages::add);
        }
        return messages;
    }

    /** Sorted. */
    List<String> bodies(String topic) {
        return messages(topic).stream()
                .map(message -> new String(message.body(), UTF_8))
                .sorted()
                .toList();
    }
}
