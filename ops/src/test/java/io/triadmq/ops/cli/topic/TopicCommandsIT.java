package io.triadmq.ops.cli.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.QueueSelector;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.admin.QueueProgress;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.ops.cli.OneBrokerFixture;
import io.triadmq.ops.cli.output.ExitCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.message.MessageProperties;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Copying and expanding topics, against a real broker. */
final class TopicCommandsIT extends OneBrokerFixture {
    @Test
    void copy_hasWhatApplicationsGaveTheMessages_inTheOrderOfTheirKeys() {
        done("topic", "create", "From", "--queues", "3");
        done("topic", "create", "To", "--queues", "5");
        for (int i = 0; i < 300; i++) {
            producer.send(new Message(
                            "From", "paid", "order-" + i, Integer.toString(i).getBytes(StandardCharsets.UTF_8))
                    .withShardingKey("key" + i % 7)
                    .withFlag(i)
                    .putUserProperty("city", "Köln"));
        }
        done("topic", "copy", "From", "To", "--dry-run");
        assertSaid("would have copied 300 message(s)");
        assertEquals(List.of(), browse("To"));

        done("topic", "copy", "From", "To");
        List<ReceivedMessage> copies = browse("To");
        assertEquals(300, copies.size());
        int[] last = new int[7];
        for (ReceivedMessage copy : copies) {
            int number = Integer.parseInt(new String(copy.body(), StandardCharsets.UTF_8));
            assertEquals("paid", copy.tag());
            assertEquals("order-" + number, copy.keys());
            assertEquals("key" + number % 7, copy.shardingKey());
            assertEquals(number, copy.flag());
            assertEquals("Köln", copy.property("city"));
            assertTrue(number >= last[number % 7], "key" + number % 7 + ": " + number + " after " + last[number % 7]);
            last[number % 7] = number;
        }
        assertEquals(ExitCode.FAILED, cluster.run("topic", "copy", "From", "Nowhere"));
        assertTrue(cluster.err().contains("triad topic create Nowhere"), cluster.err());
    }

    @ParameterizedTest
    @ValueSource(strings = {"copy", "json", "yaml"})
    void copyIntoTheSameShape_equalsTheOriginal(String way, @TempDir Path directory) {
        String source = "Odd-" + way;
        String target = "Twin-" + way;
        done("topic", "create", source, "--queues", "4");
        done("topic", "create", target, "--queues", "4");
        for (int i = 0; i < 24; i++) {
            producer.send(message(source, "order " + i), QueueSelector.byHash(), (long) i % 4);
        }
        for (int i = 0; i < 6; i++) {
            producer.send(message(source, "urgent " + i).withPriority(i));
            producer.send(message(source, "selected " + i), QueueSelector.byHash(), "key" + i);
        }
        producer.send(new Message(source, new byte[0]));
        producer.send(message(source, "compressed ".repeat(1000)));
        sendUnchecked(source, Map.of("BUYER_ID", "7", "a b", "x\u0001y", "KEYS", " a  \t", "<<", "no", "TAGS", " "));
        sendUnchecked(source, Map.of("full", "x".repeat(32_767 - 26 - "full".length() - 1)));
        if (!way.equals("yaml")) { // YAML's parser needs seconds for it.
            try (Producer large = Producer.builder("shop")
                    .nameServers(cluster.nameServers())
                    .sendTimeout(TIMEOUT)
                    .maxMessageBytes(32 << 20)
                    .build()) {
                large.send(message(source, "x".repeat(20_000_001)));
            }
        }

        if (way.equals("copy")) {
            done("topic", "copy", source, target);
        } else {
            String file = directory.resolve("saved").toString();
            done("message", "list", source, "-o", way, "--file", file);
            done("message", "import", file, "--topic", target);
        }

        assertEquals(contents(source), contents(target));
    }

    /** Sends properties that only another client would accept, and no id. */
    private void sendUnchecked(String topic, Map<String, String> properties) {
        try (ClientRuntime runtime = new ClientRuntime(cluster.nameServers())) {
            var _ = runtime.routes().find(topic, TIMEOUT.toMillis());
            Command answer = runtime.calls()
                    .call(
                            runtime.routes().group("broker-a"),
                            () -> Command.request(RequestCode.SEND_MESSAGE)
                                    .with("producerGroup", "other")
                                    .with("topic", topic)
                                    .with("defaultTopic", "TBW102")
                                    .with("defaultTopicQueueNums", 4)
                                    .with("queueId", 1)
                                    .with("sysFlag", 0)
                                    .with("bornTimestamp", 1)
                                    .with("flag", -1)
                                    .with(
                                            "properties",
                                            MessageProperties.format(properties).replaceFirst(".$", ""))
                                    .withBody(new byte[] {-1}),
                            TIMEOUT)
                    .join();
            assertEquals(0, answer.code(), answer.remark());
        }
    }

    private List<List<Object>> contents(String topic) {
        return browse(topic).stream()
                .map(message -> {
                    Map<String, String> properties = new TreeMap<>(message.properties());
                    properties.remove("UNIQ_KEY");
                    return List.<Object>of(
                            message.queue().queueId(), Arrays.hashCode(message.body()), message.flag(), properties);
                })
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void keyThatHasChangedItsQueue_isCopiedToOneQueueInOrder(int targetQueues) {
        String source = "Moved" + targetQueues;
        String target = "Joined" + targetQueues;
        done("topic", "create", source, "--queues", "2");
        done("topic", "create", target, "--queues", Integer.toString(targetQueues));
        for (int i = 0; i < 80; i++) {
            producer.send(
                    message(source, "m").withShardingKey("key").withFlag(i),
                    new MessageQueue(source, "broker-a", i < 40 ? 1 : 0));
        }

        done("topic", "copy", source, target);

        List<ReceivedMessage> copies = browse(target);
        assertEquals(1, copies.stream().map(ReceivedMessage::queue).distinct().count());
        assertEquals(
                IntStream.range(0, 80).boxed().toList(),
                copies.stream().map(ReceivedMessage::flag).toList());
    }

    @Test
    void copyOfAnExpandedTopic_putsEachKeyWhereItsNextMessageWillGo() {
        done("topic", "create", "Grown", "--queues", "2");
        done("topic", "create", "Successor", "--queues", "4");
        List<String> keys = IntStream.range(0, 8).mapToObj(i -> "key-" + i).toList();
        keys.forEach(key -> producer.send(message("Grown", key).withShardingKey(key)));
        done("topic", "expand", "Grown", "--queues", "4");

        done("topic", "copy", "Grown", "Successor");

        keys.forEach(key -> producer.send(message("Successor", key).withShardingKey(key)));
        assertEquals(
                keys.size(),
                browse("Successor").stream()
                        .map(copy -> List.of(copy.shardingKey(), copy.queue()))
                        .distinct()
                        .count());
    }

    @Test
    void copyOfWhatAGroupHasNotConsumed_letsItGoOnBehind() throws Exception {
        done("topic", "create", "Backlog", "--queues", "2");
        done("topic", "create", "Relief", "--queues", "5");
        MessageQueue even = new MessageQueue("Backlog", "broker-a", 0);
        MessageQueue odd = new MessageQueue("Backlog", "broker-a", 1);
        for (int i = 0; i < 12; i++) {
            producer.send(message("Backlog", Integer.toString(i)), i % 2 == 0 ? even : odd);
        }
        String[] copy = {"topic", "copy", "Backlog", "Relief", "--unread-by", "slow"};
        assertEquals(ExitCode.FAILED, cluster.run(copy));
        assertTrue(cluster.err().contains("slow has consumed nothing of Backlog"), cluster.err());
        admin.setOffsets("slow", Map.of(even, 2L, odd, 4L));
        try (PushConsumer member = PushConsumer.builder("slow")
                .nameServers(cluster.nameServers())
                .subscribe("Orders", "*")
                .start((ConcurrentListener) messages -> ConcurrentListener.Result.SUCCESS)) {
            cluster.runUntilDone("group", "client", "slow", member.clientId());
            assertEquals(ExitCode.FAILED, cluster.run(copy));
            assertTrue(cluster.err().contains("slow has 1 member(s); stop them first"), cluster.err());
        }
        cluster.runUntilDone("topic", "copy", "Backlog", "Relief", "--unread-by", "slow", "--dry-run");
        assertSaid("would have copied 6 message(s) from Backlog to Relief, and moved the offsets of slow past them");
        assertEquals(6, left("slow", "Backlog"));

        done(copy);
        List<Integer> copied = browse("Relief").stream()
                .map(message -> Integer.valueOf(new String(message.body(), StandardCharsets.UTF_8)))
                .sorted()
                .toList();
        assertEquals(List.of(4, 6, 8, 9, 10, 11), copied);
        assertEquals(
                5,
                browse("Relief").stream().map(ReceivedMessage::queue).distinct().count());
        producer.send(message("Backlog", "later"));
        assertEquals(1, left("slow", "Backlog"));
        assertEquals(6, left("slow", "Relief"), "it has the copies still to consume");
    }

    private long left(String group, String topic) {
        return admin.progress(group, topic).stream()
                .mapToLong(QueueProgress::lag)
                .sum();
    }

    @Test
    void topic_isExpandedAndNeverCut() {
        done("topic", "create", "Wide", "--queues", "4", "--attributes", "+dedup.uniqKey=2m");
        done("topic", "expand", "Wide", "--queues", "6", "--dry-run");
        assertSaid("would have expanded Wide from 4 to 6 queues in broker-a");
        assertEquals(4, admin.topic("Wide").orElseThrow().writeQueues().size());
        done("topic", "expand", "Wide", "--queues", "6");
        assertSaid("No consumer group has lag");
        assertEquals(6, admin.topic("Wide").orElseThrow().writeQueues().size());

        assertEquals(ExitCode.FAILED, cluster.run("topic", "expand", "Wide", "--queues", "5"));
        assertTrue(cluster.err().contains("updateTopic -c DefaultCluster -t Wide -r 6 -w 5"), cluster.err());
        assertEquals(6, admin.topic("Wide").orElseThrow().readQueues().size());
    }

    /** Both RocketMQ's and TriadMQ's producers use only the queues in the topic's order entry. */
    @Test
    void orderedTopic_isExpandedForItsProducersToo() {
        done("topic", "create", "Strict", "--queues", "4");
        done("kv", "put", "ORDER_TOPIC_CONFIG", "Strict", "gone:2;broker-a:2");
        assertSaid("set Strict in ORDER_TOPIC_CONFIG");
        assertEquals(2, admin.topic("Strict").orElseThrow().writeQueues().size());
        done("topic", "expand", "Strict", "--queues", "6", "--dry-run");
        assertSaid("would have told producers to use gone:2;broker-a:6 instead of gone:2;broker-a:2");
        assertEquals(2, admin.topic("Strict").orElseThrow().writeQueues().size());
        done("topic", "expand", "Strict", "--queues", "6");
        assertEquals("gone:2;broker-a:6", admin.route("Strict").orElseThrow().orderTopicConf());
        assertEquals(6, admin.topic("Strict").orElseThrow().writeQueues().size());
        done("topic", "expand", "Strict", "--queues", "6");
        assertSaid("Strict has 6 queues already");
    }
}
