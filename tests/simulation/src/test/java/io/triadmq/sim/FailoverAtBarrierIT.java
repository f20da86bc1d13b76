package io.triadmq.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PullConsumer;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.produce.Producer;
import io.triadmq.protocol.body.LockBatchRequest;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.Language;
import io.triadmq.protocol.command.PullField;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A consumer reads a topic with a barrier, and fails over to a node that knows less about it than the leader did. */
@Tag("system")
final class FailoverAtBarrierIT {
    private static final int KEYS = 10;
    private static final MessageQueue FIRST_QUEUE = new MessageQueue("Orders", "broker-a", 0);

    private final List<String> finished = new ArrayList<>();
    private Cluster cluster;
    private Probe probe;
    private Cluster.Node leader;
    private Cluster.Node follower;
    private boolean blocksOldMessages = true;
    private boolean isBlocked;

    @Test
    void nodeThatMissedTheLocks_keepsTheOrderWithoutALeader() {
        Simulation.run(1, sim -> {
            start(sim);
            isolateFollower();
            consumeOrderly();
            awaitBlockedListener();

            otherNodes().forEach(Cluster.Node::crash);

            assertNewMessagesWait();
        });
    }

    @Test
    void newLeader_doesNotCountFetchedMessagesAsConsumed() {
        Simulation.run(1, sim -> {
            start(sim);
            consumeOrderly();
            awaitBlockedListener();

            leader.crash();

            assertNewMessagesWait();
        });
    }

    @Test
    void nodeThatMissedAReset_keepsTheOrderOfTheReplay() {
        Simulation.run(1, sim -> {
            start(sim);
            blocksOldMessages = false;
            consumeOrderly();
            awaitFinished(2 * KEYS);
            sim.sleep(Duration.ofSeconds(5));
            finished.clear();
            blocksOldMessages = true;
            isolateFollower();
            triad("triad group reset readers --topic Orders --to begin");
            awaitBlockedListener();
            sim.sleep(Duration.ofSeconds(1));

            otherNodes().forEach(Cluster.Node::crash);

            assertNewMessagesWait();
        });
    }

    @Test
    void concurrentGroupThatHasPassedTheBarrier_readsOnWithoutALeader() {
        Simulation.run(1, sim -> {
            start(sim);
            sim.newProcess("consumer", Cluster.CONSUMER_HOST).run(() -> {
                try (PushConsumer unused = consumeConcurrently()) {
                    awaitFinished(2 * KEYS);
                }
            });
            send("later");
            sim.sleep(Duration.ofSeconds(15));
            otherNodes().forEach(Cluster.Node::crash);
            sim.sleep(Duration.ofSeconds(15));

            sim.newProcess("next consumer", Cluster.CONSUMER_HOST).run(this::consumeConcurrently);

            awaitFinished(3 * KEYS);
        });
    }

    @Test
    void newLeader_holdsAPullConsumerUntilItsFirstCommit() {
        Simulation.run(1, sim -> {
            start(sim);
            sim.newProcess("consumer", Cluster.CONSUMER_HOST).run(() -> {
                try (PullConsumer consumer = PullConsumer.builder("readers")
                        .nameServers(cluster.addresses())
                        .startPosition(StartPosition.first())
                        .build()) {
                    consumer.assign(consumer.queues("Orders"));
                    assertEquals(KEYS, countUntilIdle(consumer));

                    leader.crash();

                    assertEquals(0, countUntilIdle(consumer));
                    consumer.commit();
                    assertEquals(KEYS, countUntilIdle(consumer));
                }
            });
        });
    }

    @Test
    void nodeThatMissedAReset_holdsTheQueuesWhoseOffsetsHaveNotMoved() {
        Simulation.run(1, sim -> {
            startWithOldMessages(sim);
            sim.newProcess("first consumer", Cluster.CONSUMER_HOST).run(() -> {
                try (PushConsumer unused = consumeConcurrently()) {
                    awaitFinished(KEYS);
                }
            });
            finished.clear();
            send("new");
            sim.sleep(Duration.ofSeconds(15));
            isolateFollower();
            triad("triad group reset readers --topic Orders --to begin");
            consumeOrderly();
            awaitBlockedListener();
            sim.sleep(Duration.ofSeconds(1));

            otherNodes().forEach(Cluster.Node::crash);

            assertNewMessagesWait();
        });
    }

    /** Up to version 2.1.0, RocketMQ's Go client commits nothing in a queue until it has consumed a message there. */
    @Test
    void newLeader_holdsAnOrderlyGoConsumerWithoutACommitOnlyIfItHasRead() {
        Simulation.run(1, sim -> {
            start(sim);
            lock("idle");
            lock("busy");
            assertTrue(getsMessages(leader, goPull("busy", 0), 1));

            failOver();

            assertTrue(getsMessages(leader, goPull("idle", KEYS), 10));
            assertFalse(getsMessages(leader, goPull("busy", KEYS), 70));
            Cluster.Result status = cluster.triad("triad status");
            assertFalse(status.ok());
            assertTrue(status.output().contains("ERROR order-barrier"), status.output());
        });
    }

    @Test
    void firstRead_isServedOnlyWhenItIsInTheLog() {
        Simulation.run(1, sim -> {
            start(sim);
            triad("triad group create readers");
            Command first = Probe.pull("readers", FIRST_QUEUE, 0);
            isolateLeader();
            assertFalse(getsMessages(leader, first, 1));
            failOver();

            assertTrue(getsMessages(follower, first, 5));

            assertFalse(getsMessages(leader, Probe.pull("readers", FIRST_QUEUE, KEYS), 10));
        });
    }

    @Test
    void readAtAFollowerBeforeTheFirstHeartbeat_countsAtALaterBarrier() {
        Simulation.run(1, sim -> {
            startWithoutBarrier(sim);
            triad("triad group create readers");
            assertTrue(getsMessages(follower, Probe.pull("readers", FIRST_QUEUE, 0), 1));

            expand();
            send("new");

            assertFalse(getsMessages(leader, Probe.pull("readers", FIRST_QUEUE, KEYS), 10));
        });
    }

    @Test
    void readAtAnIsolatedLeaderBeforeTheFirstHeartbeat_isNotServed() {
        Simulation.run(1, sim -> {
            startWithoutBarrier(sim);
            triad("triad group create readers");
            Command first = Probe.pull("readers", FIRST_QUEUE, 0);
            isolateLeader();

            assertFalse(getsMessages(leader, first, 1));

            failOver();
            assertTrue(getsMessages(leader, first, 1));
        });
    }

    @Test
    void firstReadBesideAFrozenFollower_isServedAtOnce() {
        Simulation.run(1, sim -> {
            startWithoutBarrier(sim);
            follower.freeze(Duration.ofMinutes(1));
            long before = sim.nanos();

            for (Cluster.Node node : otherNodes()) {
                String group = node == leader ? "first" : "second";
                assertTrue(getsMessages(node, Probe.pull(group, FIRST_QUEUE, 0), 1));
            }

            assertEquals(0, Duration.ofNanos(sim.nanos() - before).toSeconds());
        });
    }

    @Test
    void tools_readAnIsolatedFollower() {
        Simulation.run(1, sim -> {
            startWithoutBarrier(sim);
            triad("triad group create auditors");
            sim.sleep(Duration.ofSeconds(1));
            isolateFollower();

            Command ofOneReplica = Probe.pull("auditors", FIRST_QUEUE, 0).with(PullField.REPLICA, follower.id);
            assertTrue(getsMessages(follower, ofOneReplica, 1));
            assertTrue(getsMessages(follower, Probe.pull("TOOLS_CONSUMER", FIRST_QUEUE, 0), 1));
        });
    }

    @Test
    void readerWithoutAHeartbeat_readsASurvivor() {
        Simulation.run(1, sim -> {
            startWithoutBarrier(sim);
            triad("triad group create readers");
            sim.sleep(Duration.ofSeconds(1));

            otherNodes().forEach(Cluster.Node::crash);

            assertTrue(getsMessages(follower, Probe.pull("readers", FIRST_QUEUE, 0), 10));
        });
    }

    @Test
    void firstReadOfARecreatedConsumerGroup_isLoggedAgain() {
        Simulation.run(1, sim -> {
            start(sim);
            triad("triad group create readers");
            Command first = Probe.pull("readers", FIRST_QUEUE, 0);
            assertTrue(getsMessages(leader, first, 1));
            Command commit = Command.request(RequestCode.UPDATE_CONSUMER_OFFSET)
                    .with("consumerGroup", "readers")
                    .with("topic", "Orders")
                    .with("queueId", 0)
                    .with("commitOffset", 1);
            assertTrue(succeeds(leader, commit));
            sim.sleep(Duration.ofSeconds(5));
            triad("triad group delete readers");
            triad("triad group create readers");
            assertTrue(getsMessages(leader, first, 1));

            failOver();

            assertFalse(getsMessages(leader, Probe.pull("readers", FIRST_QUEUE, KEYS), 10));
        });
    }

    @Test
    void readerWithoutAHeartbeat_waitsUntilTheHeartbeatIsOverdue() {
        Simulation.run(1, sim -> {
            start(sim);
            triad("triad group create readers");
            assertTrue(getsMessages(leader, Probe.pull("readers", FIRST_QUEUE, 0), 1));

            failOver();

            Command next = Probe.pull("readers", FIRST_QUEUE, KEYS);
            assertFalse(getsMessages(leader, next, 22));
            assertTrue(getsMessages(leader, next, 15));
        });
    }

    @Test
    void followerThatMissedAReset_holdsAPullThatShowsNoSignOfIt() {
        Simulation.run(1, sim -> {
            startWithReleasedGroup(sim);
            Command pull = Probe.pull("readers", FIRST_QUEUE, KEYS);
            assertTrue(getsMessages(follower, pull, 1));

            isolateFollower();
            triad("triad group reset readers --topic Orders --to begin");

            assertFalse(getsMessages(follower, pull, 15));
        });
    }

    @Test
    void frozenLeaderThatMissedAReset_holdsAPullThatShowsNoSignOfIt() {
        Simulation.run(1, sim -> {
            startWithReleasedGroup(sim);
            lock("readers");
            Command pull = Probe.pull("readers", FIRST_QUEUE, KEYS);
            assertTrue(getsMessages(leader, pull, 1));

            Duration pause = Duration.ofSeconds(25);
            long frozenAt = sim.nanos();
            leader.freeze(pause);
            isolateLeader();
            sim.sleep(Duration.ofSeconds(10));
            triad("triad group reset readers --topic Orders --to begin");
            sim.sleep(pause.minusNanos(sim.nanos() - frozenAt).minusMillis(100));

            assertFalse(getsMessages(leader, pull, 1));
        });
    }

    @Test
    void leaderWithAFrozenFollower_servesAReleasedGroupAtOnce() {
        Simulation.run(1, sim -> {
            startWithReleasedGroup(sim);
            follower.freeze(Duration.ofMinutes(1));
            long before = sim.nanos();

            for (int pull = 0; pull < 10; pull++) {
                assertTrue(getsMessages(leader, Probe.pull("readers", FIRST_QUEUE, KEYS), 1));
            }

            assertEquals(0, Duration.ofNanos(sim.nanos() - before).toSeconds());
        });
    }

    @Test
    void scriptThatStopsWhenNothingIsNew_readsToTheQueuesEnd() {
        Simulation.run(1, sim -> {
            start(sim);
            long offset = 0;
            int pulls = 0;
            Command response;

            do {
                assertTrue(++pulls < 200, "the script's pulls are not paced");
                response = sim.join(probe.ask(leader, Probe.pull("script", FIRST_QUEUE, offset)))
                        .orElseThrow();
                offset = response.fields().requiredLong("nextBeginOffset");
            } while (response.code() != ResponseCode.PULL_NOT_FOUND);

            assertEquals(response.fields().requiredLong("maxOffset"), offset);
        });
    }

    @Test
    void followerThatLags_delaysOnlyTheFirstPull() {
        Simulation.run(1, sim -> {
            start(sim);
            Command pull = Probe.pull("readers", FIRST_QUEUE, 0);
            assertTrue(getsMessages(leader, pull, 1));
            sim.sleep(Duration.ofSeconds(1));
            // The lag grows in steps, so that the follower keeps its leader.
            for (int step = 1; step <= 25; step++) {
                cluster.logs.setLag(follower.host, Duration.ofMillis(200L * step));
                send("later");
                sim.sleep(Duration.ofMillis(100));
            }
            assertTrue(getsMessages(follower, pull, 1));

            long before = sim.nanos();
            assertTrue(getsMessages(follower, pull, 1));

            assertEquals(0, Duration.ofNanos(sim.nanos() - before).toSeconds());
        });
    }

    @Test
    void readerWhosePullCreatesItsConsumerGroup_stopsAtTheBarrier() {
        Simulation.run(1, sim -> {
            start(sim);
            Command pull = Probe.pull("readers", FIRST_QUEUE, KEYS - 1);

            Command response = sim.join(probe.ask(leader, pull)).orElseThrow();

            assertEquals(KEYS, response.fields().requiredLong("nextBeginOffset"));
        });
    }

    private void lock(String group) {
        triad("triad group create " + group);
        var queue = new io.triadmq.protocol.body.MessageQueue("Orders", "broker-a", 0);
        byte[] lock = new LockBatchRequest(group, "go", Set.of(queue), /* onlyThisBroker= */ false).toJson();
        assertTrue(succeeds(leader, Command.request(RequestCode.LOCK_BATCH_MQ).withBody(lock)));
    }

    private static Command goPull(String group, long offset) {
        return Probe.pull(group, FIRST_QUEUE, offset).withLanguage(Language.GO);
    }

    /** Pulls once per second. */
    private boolean getsMessages(Cluster.Node node, Command pull, int attempts) {
        for (int attempt = 0; attempt < attempts; attempt++) {
            if (succeeds(node, pull.copy())) {
                return true;
            }
            cluster.sim.sleep(Duration.ofSeconds(1));
        }
        return false;
    }

    private boolean succeeds(Cluster.Node node, Command request) {
        return cluster.sim
                .join(probe.ask(node, request))
                .filter(it -> it.code() == ResponseCode.SUCCESS)
                .isPresent();
    }

    private void failOver() {
        leader.crash();
        cluster.sim.sleep(Duration.ofSeconds(5));
        findRoles();
    }

    private void assertNewMessagesWait() {
        cluster.sim.sleep(Duration.ofSeconds(20));
        assertEquals(List.of(), finished);

        assertTrue(cluster.heal());
        blocksOldMessages = false;
        awaitFinished(2 * KEYS);
        for (int key = 0; key < KEYS; key++) {
            assertTrue(finished.indexOf("old" + key) < finished.indexOf("new" + key), finished::toString);
        }
    }

    private static int countUntilIdle(PullConsumer consumer) {
        int count = consumer.poll(Duration.ofSeconds(15)).size();
        return count == 0 ? 0 : count + countUntilIdle(consumer);
    }

    private void awaitFinished(int count) {
        assertTrue(
                cluster.sim.await(
                        Duration.ofSeconds(60),
                        () -> finished.stream().distinct().count() == count),
                finished::toString);
    }

    private void awaitBlockedListener() {
        assertTrue(cluster.sim.await(Duration.ofSeconds(30), () -> isBlocked));
    }

    private void start(Simulation sim) {
        startWithOldMessages(sim);
        send("new");
        sim.sleep(Duration.ofSeconds(2));
    }

    private void startWithReleasedGroup(Simulation sim) {
        startWithOldMessages(sim);
        sim.newProcess("consumer", Cluster.CONSUMER_HOST).run(() -> {
            try (PushConsumer unused = consumeConcurrently()) {
                awaitFinished(KEYS);
            }
        });
        send("new");
        sim.sleep(Duration.ofSeconds(15));
    }

    private void startWithOldMessages(Simulation sim) {
        startWithoutBarrier(sim);
        expand();
    }

    private void startWithoutBarrier(Simulation sim) {
        cluster = new Cluster(sim, new History.Setup(List.of(3), 1, false));
        cluster.start();
        sim.sleep(Duration.ofSeconds(5));
        triad("triad topic create Orders --queues 1");
        send("old");
        probe = new Probe(cluster, null);
        findRoles();
    }

    private void expand() {
        triad("triad topic expand Orders -q 5");
    }

    private void findRoles() {
        leader = cluster.groups.get(0).servingLeader().orElseThrow();
        follower = cluster.nodes().stream()
                .filter(it -> it != leader && it.runs())
                .findFirst()
                .orElseThrow();
    }

    private void triad(String line) {
        assertTrue(cluster.triad(line).ok(), cluster.output::toString);
    }

    private List<Cluster.Node> otherNodes() {
        return cluster.nodes().stream().filter(it -> it != follower).toList();
    }

    private void isolateLeader() {
        cluster.nodes().stream()
                .filter(it -> it != leader)
                .forEach(it -> cluster.sim.network().cut(it.host, leader.host));
    }

    private void isolateFollower() {
        otherNodes().forEach(it -> cluster.sim.network().cut(it.host, follower.host));
    }

    private void send(String prefix) {
        cluster.sim.newProcess("producer", Cluster.PRODUCER_HOST).run(() -> {
            try (Producer producer = Producer.builder("producers")
                    .nameServers(cluster.addresses())
                    .build()) {
                for (int key = 0; key < KEYS; key++) {
                    producer.send(new Message("Orders", (prefix + key).getBytes(UTF_8)).withShardingKey("k" + key));
                }
            }
        });
    }

    private PushConsumerBuilder member() {
        return PushConsumer.builder("readers")
                .nameServers(cluster.addresses())
                .subscribe("Orders", "*")
                .startPosition(StartPosition.first());
    }

    private PushConsumer consumeConcurrently() {
        return member().startConcurrent(all -> {
            all.forEach(it -> finished.add(new String(it.body(), UTF_8)));
            return ConcurrentListener.Result.SUCCESS;
        });
    }

    private void consumeOrderly() {
        cluster.sim.newProcess("consumer", Cluster.CONSUMER_HOST).run(() -> member().startOrderly(all -> {
            all.forEach(it -> handle(new String(it.body(), UTF_8)));
            return OrderlyListener.Result.SUCCESS;
        }));
    }

    private void handle(String body) {
        if (blocksOldMessages && body.startsWith("old")) {
            isBlocked = true;
            assertTrue(cluster.sim.await(Duration.ofMinutes(2), () -> !blocksOldMessages));
        }
        finished.add(body);
    }
}
