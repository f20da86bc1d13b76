package io.triadmq.sim.messaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.json.JsonMappers;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.sim.Cluster.Node;
import io.triadmq.sim.kernel.Network;
import io.triadmq.sim.kernel.SimProcess;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The consumer group "near" reads in a follower's zone. The consumer group "far" names the same zone, but lacks the attribute. */
final class ZoneReadsIT extends MessagingFixture {
    private static final String CONSUMER_HOST = "127.1.7.2";
    private static final Duration LONGEST_STALL = Duration.ofSeconds(5);

    /** The mean round trip of the simulated network. Its latency is the same within a zone and between zones. */
    private static final long ROUND_TRIP_NANOS = 1_100_000;

    private final Map<String, Long> sentAt = new HashMap<>();

    /** By consumer group and key. */
    private final Map<String, Map<String, Long>> delays = new HashMap<>();

    /** By consumer group: the node that has served the last messages. */
    private final Map<String, String> servedBy = new HashMap<>();

    private Producer producer;
    private Node follower;

    @Test
    void medianDelay_growsByLessThanARoundTrip() {
        simulate(1, () -> {
            startReading();
            delays.values().forEach(Map::clear);

            send(300, "ok");

            long near = median("near");
            long far = median("far");
            System.out.println("median delay in ns: " + far + " from the leader, " + near + " from the follower");
            assertEquals(follower.host, servedBy.get("near"));
            assertEquals(brokers.leader().orElseThrow().host, servedBy.get("far"));
            assertTrue(near - far <= ROUND_TRIP_NANOS, near + " ns against " + far + " ns");
        });
    }

    @Test
    void followerThatIsCutOffFromTheOtherNodes_stallsNoConsumerForLong() {
        assertShortStall(node -> brokers.nodes.forEach(other -> sim.network().cut(node.host, other.host)));
    }

    @Test
    void followerThatLags_stallsNoConsumerForLong() {
        assertShortStall(node -> cluster.logs.stallWrites(node.host, Duration.ofSeconds(20)));
    }

    @Test
    void followerThatOnlyTheConsumerCannotReach_stallsNoConsumerForLong() {
        assertShortStall(node -> sim.network().cut(node.host, CONSUMER_HOST));
    }

    @Test
    void frozenFollower_stallsNoConsumerForLong() {
        assertShortStall(node -> node.pause(Duration.ofSeconds(20)));
    }

    @Test
    void killedFollower_stallsNoConsumerForLong_andServesAgainAfterItsStart() {
        assertShortStall(Node::crash, () -> {
            follower.start();
            sim.sleep(Duration.ofSeconds(30));
            awaitServedBy(follower);
        });
    }

    @Test
    void consumer_returnsToTheLeader_whenTheAttributeIsRemoved() {
        simulate(1, () -> {
            startReading();

            succeed("triad group create near --no-read-in-zone");

            awaitServedBy(brokers.leader().orElseThrow());
        });
    }

    @Test
    void consumerInAnUnknownZone_readsFromTheLeader() {
        simulate(1, () -> {
            startReading();
            succeed("triad group create lost --read-in-zone");
            consume("lost", "nowhere");

            send(20, "ok");

            assertEquals(delays.get("near").keySet(), delays.get("lost").keySet());
            assertEquals(brokers.leader().orElseThrow().host, servedBy.get("lost"));
        });
    }

    @Test
    void explainAndTheState_areThoseOfAConsumerGroupThatReadsFromTheLeader() {
        simulate(1, () -> {
            startReading();
            List<String> keys = new ArrayList<>();
            for (String tag : List.of("ok", "unwanted", "hangs", "ok", "unwanted")) {
                keys.add(send(1, tag));
            }

            for (int seconds : List.of(1, 10, 300)) {
                sim.sleep(Duration.ofSeconds(seconds));
                assertEquals(follower.host, servedBy.get("near"));
                assertEquals(stateOf("far"), stateOf("near"));
                for (String key : keys) {
                    assertEquals(verdict(key, "far"), verdict(key, "near"), key);
                }
            }
            assertFalse(stateOf("near").startsWith("State: ok"), this::output);
        });
    }

    @Test
    void messageThatAFollowerHasPassedAsExpired_isExplainedAsExpired() {
        simulate(1, () -> {
            startReading();
            // The wait has used up its time to live, so the message is stored as expired.
            producer.send(new Message("Orders", new byte[1])
                    .withTag("ok")
                    .withKeys(List.of("stale"))
                    .withTimeToLive(Duration.ofSeconds(1))
                    .putUserProperty(PropertyName.WAITED_MILLIS, "2000"));
            send(3, "ok");
            sim.sleep(Duration.ofSeconds(10));

            assertEquals(follower.host, servedBy.get("near"));
            assertContains(verdict("stale", "near"), "TTL_EXPIRED");
            assertEquals(verdict("stale", "far"), verdict("stale", "near"));
        });
    }

    @Test
    void narrowerMemberAtAFollower_passesOverNoMessageOfAWiderMember() {
        simulate(1, () -> {
            startReading();
            consume("near", follower.host, "*");
            sim.sleep(Duration.ofSeconds(1));

            send(5, "unwanted");
            send(5, "ok");

            until("all messages", () -> delays.get("near").keySet().equals(sentAt.keySet()));
        });
    }

    @Test
    void seeksOfAPullConsumerAtAFollower_areExplainedAsAtTheLeader() {
        simulate(1, () -> {
            startReading();
            succeed("triad group create nearPulls --read-in-zone");
            List<PullConsumer> consumers = Stream.of("nearPulls", "farPulls")
                    .map(group -> PullConsumer.builder(group)
                            .nameServers(cluster.addresses())
                            .zone(follower.host)
                            .subscribe("Orders", "*")
                            .startPosition(StartPosition.first())
                            .build())
                    .toList();
            MessageQueue queue = new MessageQueue("Orders", BROKER_GROUP, 0);
            List<String> keys = new ArrayList<>();
            for (int seek : List.of(0, 0, 3, 0, -2, 0, 0)) {
                int end = sentAt.size();
                for (int i = 0; i < 5; i++) {
                    keys.add(send(1, "ok"));
                }
                for (PullConsumer consumer : consumers) {
                    if (seek != 0) {
                        consumer.seek(queue, end + seek);
                    }
                    until(
                            "the last message",
                            () -> consumer.poll(Duration.ofMillis(100)).stream()
                                    .anyMatch(message -> message.queueOffset() == end + 4));
                    consumer.commit();
                }
            }
            sim.sleep(Duration.ofSeconds(1));

            assertEquals(follower.host, servedBy.get("nearPulls"));
            for (String key : keys) {
                assertEquals(verdict(key, "farPulls"), verdict(key, "nearPulls"), key);
            }
        });
    }

    private String stateOf(String group) {
        return succeed("triad group show " + group)
                .lines()
                .filter(line -> line.startsWith("State: "))
                .findFirst()
                .orElseThrow()
                .split("[.,]", 2)[0];
    }

    private String verdict(String key, String group) {
        String json = succeed("triad explain " + key + " -o json");
        return JsonMappers.plain().readTree(json).findParents("group").stream()
                .filter(story -> story.get("group").asString("").equals(group))
                .map(story -> story.get("state").asString("") + ", may be processed: " + story.get("mayBeProcessed"))
                .findFirst()
                .orElseThrow(() -> new AssertionError(json));
    }

    private void assertShortStall(Consumer<Node> fault) {
        assertShortStall(fault, () -> {});
    }

    private void assertShortStall(Consumer<Node> fault, SimProcess.Action afterwards) {
        simulate(1, () -> {
            startReading();

            fault.accept(follower);
            send(200, "ok");

            assertEquals(sentAt.keySet(), delays.get("near").keySet());
            long longest =
                    delays.get("near").values().stream().max(Long::compare).orElseThrow();
            System.out.println("longest delay in ms: " + longest / 1_000_000);
            assertTrue(longest < LONGEST_STALL.toNanos(), longest + " ns");
            assertEquals(brokers.leader().orElseThrow().host, servedBy.get("near"));
            afterwards.run();
        });
    }

    private void startReading() throws Exception {
        cluster.logs.paceCommits();
        brokers = configure(BROKER_GROUP, 3);
        brokers.nodes.forEach(node -> node.edit("zone=" + node.host));
        brokers.start();
        Node leader = awaitLeader();
        follower = brokers.nodes.stream()
                .filter(node -> !node.equals(leader))
                .findFirst()
                .orElseThrow();
        until("the topic", () -> exitCode("triad topic create Orders --queues 1") == 0);
        assertContains(
                succeed("triad group create near --read-in-zone") + succeed("triad group settings near"),
                "read.in.zone");
        sim.network().observeWith(new Network.ResponseObserver() {
            @Override
            public void sent(Command request, Command response) {
                if (request.code() == RequestCode.PULL_MESSAGE && response.code() == ResponseCode.SUCCESS) {
                    servedBy.put(
                            request.fields().required("consumerGroup"),
                            SimProcess.current().host());
                }
            }
        });
        producer = Producer.builder("shop").nameServers(cluster.addresses()).build();
        consume("near", follower.host);
        consume("far", follower.host);
        awaitServedBy(follower);
        send(10, "ok");
    }

    private void awaitServedBy(Node node) throws Exception {
        until("messages from " + node, () -> {
            send(3, "ok");
            return node.host.equals(servedBy.get("near"));
        });
    }

    private void consume(String group, String zone) {
        consume(group, zone, "ok || hangs");
    }

    private void consume(String group, String zone, String tags) {
        Map<String, Long> ofGroup = delays.computeIfAbsent(group, _ -> new LinkedHashMap<>());
        sim.newProcess(group, CONSUMER_HOST)
                .run(() -> PushConsumer.builder(group)
                        .nameServers(cluster.addresses())
                        .zone(zone)
                        .subscribe("Orders", tags)
                        .startPosition(StartPosition.first())
                        .startConcurrent(messages -> {
                            ReceivedMessage message = messages.getFirst();
                            String key = new String(message.body(), StandardCharsets.UTF_8);
                            ofGroup.putIfAbsent(key, sim.nanos() - sentAt.get(key));
                            if ("hangs".equals(message.tag())) {
                                sim.sleep(Duration.ofHours(1));
                            }
                            return ConcurrentListener.Result.SUCCESS;
                        }));
    }

    /** Returns the last key. The pause is no divisor of a heartbeat's period. */
    private String send(int count, String tag) {
        String key = "";
        for (int i = 0; i < count; i++) {
            key = "k" + sentAt.size();
            sentAt.put(key, sim.nanos());
            producer.send(new Message("Orders", key.getBytes(StandardCharsets.UTF_8))
                    .withTag(tag)
                    .withKeys(List.of(key)));
            sim.sleep(Duration.ofMillis(61));
        }
        return key;
    }

    private long median(String group) {
        List<Long> sorted = delays.get(group).values().stream().sorted().toList();
        return sorted.get(sorted.size() / 2);
    }
}
