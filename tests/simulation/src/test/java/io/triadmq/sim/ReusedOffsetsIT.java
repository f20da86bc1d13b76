package io.triadmq.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.produce.Producer;
import io.triadmq.protocol.body.ConsumeFromWhere;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.ConsumerData;
import io.triadmq.protocol.body.HeartbeatData;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.body.SubscriptionData;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode.OffsetField;
import io.triadmq.protocol.message.SysFlag;
import io.triadmq.protocol.message.TagExpression;
import io.triadmq.protocol.transport.RpcClient;
import io.triadmq.sim.kernel.SimProcess;
import io.triadmq.sim.kernel.Simulation;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests as RocketMQ's clients send them. They do not say which store or topic of the name an offset belongs to. */
@Tag("system")
final class ReusedOffsetsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final long SUBSCRIPTION_VERSION = 1;

    private Cluster cluster;

    @ParameterizedTest
    @CsvSource({"1, 0, false", "2, 0, true", "2, 1, true"})
    void offsetFromAWipedStore_isMovedBack_ifANameServerOrTheCatalogKnewThatStore(
            int groups, int wiped, boolean nameServerRestarts) {
        Simulation.run(1, sim -> {
            start(sim, Collections.nCopies(groups, 1));
            Cluster.Node node = cluster.nodes().get(wiped);
            createAndSend(node.group, 50);
            assertEquals(50, nextOffset(node, 40));

            node.stop();
            node.wipe();
            if (nameServerRestarts) {
                restartNameServer();
            }
            node.start();
            sim.sleep(Duration.ofSeconds(40));
            createAndSend(node.group, 80);
            node.stop();
            restartNameServer();
            node.start();
            sim.sleep(Duration.ofSeconds(10));

            assertEquals(0, nextOffset(node, 50));
            assertEquals(32, nextOffset(node, 0));
        });
    }

    /** TriadMQ's client names the last loss or reset that it has followed. The number 0 is from before any of them. */
    @Test
    void pullThatHasNotFollowedTheLastReset_isMovedBack() {
        Simulation.run(1, sim -> {
            start(sim, List.of(1));
            Cluster.Node node = cluster.nodes().get(0);
            createAndSend(node.group, 50);
            Function<Command, Command> consumer = connectPushConsumer(node, MessageModel.CLUSTERING);
            assertEquals(32, nextOffset(consumer.apply(pushPull(0).with(OffsetField.LAST_RESET, 0))));

            Cluster.Result reset = cluster.triad("triad group reset readers --topic Orders --to begin");
            assertTrue(reset.ok(), reset.output());

            assertEquals(0, nextOffset(consumer.apply(pushPull(32).with(OffsetField.LAST_RESET, 0))));
        });
    }

    /** A wipe of the whole cluster leaves no record. The consumer's offset is from before it, unless the consumer has asked for it. */
    @ParameterizedTest
    @CsvSource({"false, 0", "true, 5"})
    void pushConsumerInAYoungQueue_isMovedBack_unlessItHasAskedForItsOffset(boolean asks, long expected) {
        Simulation.run(1, sim -> {
            start(sim, List.of(1));
            Cluster.Node node = cluster.nodes().get(0);
            createAndSend(node.group, 5);
            Function<Command, Command> consumer = connectPushConsumer(node, MessageModel.CLUSTERING);
            if (asks) {
                var unused = consumer.apply(about(RequestCode.QUERY_CONSUMER_OFFSET));
            }

            // The first response only keeps the messages back. The second one moves the consumer.
            var unused = consumer.apply(pushPull(3));

            assertEquals(expected, nextOffset(consumer.apply(pushPull(3))));
        });
    }

    @Test
    void broadcastingConsumer_isMovedToTheStartOfARecreatedTopic() {
        Simulation.run(1, sim -> {
            start(sim, List.of(1));
            Cluster.Node node = cluster.nodes().get(0);
            createAndSend(node.group, 20);
            Function<Command, Command> consumer = connectPushConsumer(node, MessageModel.BROADCASTING);
            assertEquals(20, nextOffset(consumer.apply(pushPull(0))));

            assertTrue(cluster.triad("triad topic delete Orders").ok());
            createAndSend(node.group, 30);

            assertEquals(0, nextOffset(consumer.apply(pushPull(20))));
            assertEquals(30, nextOffset(consumer.apply(pushPull(0))));
        });
    }

    @Test
    void commitOfAHalfMessageFromAWipedStore_doesNotHitTheOneAtItsPosition() {
        Simulation.run(1, sim -> {
            start(sim, List.of(1));
            Cluster.Node node = cluster.nodes().get(0);
            node.stop();
            node.wipe();
            node.start();
            sim.sleep(Duration.ofSeconds(10));
            createAndSend(node.group, 1);
            Command half = Command.request(RequestCode.SEND_MESSAGE)
                    .with("producerGroup", "payers")
                    .with("topic", "Orders")
                    .with("defaultTopic", "TBW102")
                    .with("defaultTopicQueueNums", 4)
                    .with("queueId", 0)
                    .with("sysFlag", SysFlag.TRANSACTION_PREPARED)
                    .with("bornTimestamp", 1)
                    .with("flag", 0)
                    .with("properties", "TRAN_MSG\u0001true\u0002PGROUP\u0001payers\u0002UNIQ_KEY\u0001NEW\u0002")
                    .withBody(new byte[1]);
            Command commit = Command.request(RequestCode.END_TRANSACTION)
                    .with("producerGroup", "payers")
                    .with("commitLogOffset", ask(node, half).fields().requiredLong("queueOffset"))
                    .with("commitOrRollback", SysFlag.TRANSACTION_COMMIT);

            ask(node, commit.copy().with("msgId", "WIPED"));
            assertEquals(1, nextOffset(node, 0));
            ask(node, commit.copy().with("msgId", "NEW"));
            assertEquals(2, nextOffset(node, 0));
        });
    }

    @Test
    void restartedStore_trustsAnyOffset() {
        Simulation.run(1, sim -> {
            start(sim, List.of(1, 1));
            Cluster.Node node = cluster.nodes().get(1);
            createAndSend(node.group, 50);
            node.stop();
            node.start();
            sim.sleep(Duration.ofSeconds(10));

            assertEquals(50, nextOffset(node, 40));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void survivor_servesNothing_ifItHasMissedADeletionAndTheCreation(boolean createdAgain) {
        Simulation.run(1, sim -> {
            start(sim, List.of(3));
            Cluster.Group group = cluster.groups.get(0);
            createAndSend(group, 50);
            sim.sleep(Duration.ofSeconds(2));
            Cluster.Node behind = group.nodes.get(2);
            behind.stop();
            sim.sleep(Duration.ofSeconds(5));
            assertTrue(cluster.triad("triad topic delete Orders").ok());
            if (createdAgain) {
                createAndSend(group, 5);
            }
            sim.sleep(Duration.ofSeconds(2));
            group.nodes.forEach(Cluster.Node::crash);
            sim.sleep(Duration.ofSeconds(40));
            behind.start();
            sim.sleep(Duration.ofSeconds(15));

            assertEquals(!createdAgain, pull(behind, 5).code() == ResponseCode.SUCCESS);
            assertEquals(
                    !createdAgain,
                    ask(behind, about(RequestCode.QUERY_CONSUMER_OFFSET)).code() == ResponseCode.SUCCESS);
            if (createdAgain) {
                group.start();
                sim.sleep(Duration.ofSeconds(10));
                group.nodes.subList(0, 2).forEach(Cluster.Node::crash);
                sim.sleep(Duration.ofSeconds(15));
                assertEquals(5, nextOffset(behind, 0), "it has caught up");
            }
        });
    }

    @Test
    void followerThatHasMissedADeletionAndTheCreation_servesNoOldMessage() {
        Simulation.run(1, sim -> {
            start(sim, List.of(3));
            Cluster.Group group = cluster.groups.get(0);
            createAndSend(group, 50);
            Cluster.Node leader = group.leader().orElseThrow();
            Cluster.Node behind = group.nodes.get((group.nodes.indexOf(leader) + 1) % 3);
            ask(leader, about(RequestCode.UPDATE_CONSUMER_OFFSET).with("commitOffset", 5));
            sim.sleep(Duration.ofSeconds(2));
            assertEquals(ResponseCode.SUCCESS, pull(behind, 5).code());

            group.nodes.forEach(other -> sim.network().cut(behind.host, other.host));
            assertTrue(cluster.triad("triad topic delete Orders").ok());
            createAndSend(group, 5);
            sim.sleep(Duration.ofSeconds(5));

            assertNotEquals(ResponseCode.SUCCESS, pull(behind, 5).code());
        });
    }

    private void start(Simulation sim, List<Integer> sizes) {
        cluster = new Cluster(sim, new History.Setup(sizes, 1, false));
        cluster.start();
        sim.sleep(Duration.ofSeconds(10));
    }

    private void restartNameServer() {
        cluster.restartNameServers();
    }

    private void createAndSend(Cluster.Group group, int count) {
        assertTrue(cluster.triad("triad topic create Orders --queues 1").ok(), cluster.output::toString);
        cluster.sim.newProcess("producer", Cluster.PRODUCER_HOST).run(() -> {
            try (Producer producer = Producer.builder("producers")
                    .nameServers(cluster.addresses())
                    .build()) {
                for (int i = 0; i < count; i++) {
                    producer.send(
                            new Message("Orders", "body".getBytes(UTF_8)), new MessageQueue("Orders", group.name, 0));
                }
            }
        });
    }

    private long nextOffset(Cluster.Node node, long offset) {
        return nextOffset(pull(node, offset));
    }

    private static long nextOffset(Command answer) {
        return answer.fields().longOr("nextBeginOffset", -1);
    }

    private Command pull(Cluster.Node node, long offset) {
        return ask(
                node,
                pullAt(offset).with("sysFlag", 4).with("subscription", "*").with("subVersion", 0));
    }

    /** A push consumer names only the version of the subscription that its heartbeat has registered. */
    private static Command pushPull(long offset) {
        return pullAt(offset).with("sysFlag", 0).with("subVersion", SUBSCRIPTION_VERSION);
    }

    private static Command pullAt(long offset) {
        return about(RequestCode.PULL_MESSAGE)
                .with("queueOffset", offset)
                .with("maxMsgNums", 32)
                .with("commitOffset", 0)
                .with("suspendTimeoutMillis", 0);
    }

    /** Sends a heartbeat, and returns a function that sends further requests on the same connection. */
    private Function<Command, Command> connectPushConsumer(Cluster.Node node, MessageModel model) {
        SimProcess process = cluster.sim.newProcess("consumer", Cluster.CONSUMER_HOST);
        RpcClient rpc = process.call(
                () -> process.newRpcClient(TIMEOUT, (connection, push, responder) -> {}, address -> {}, null));
        Function<Command, Command> consumer =
                request -> process.call(() -> process.join(rpc.invoke(node.address(), request, TIMEOUT)));
        ConsumerData data = new ConsumerData(
                "readers",
                ConsumeType.CONSUME_PASSIVELY,
                model,
                ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET,
                Set.of(SubscriptionData.ofTags("Orders", TagExpression.parse("*"), SUBSCRIPTION_VERSION)),
                /* unitMode= */ false);
        Command heartbeat = Command.request(RequestCode.HEART_BEAT)
                .withBody(new HeartbeatData("stock", List.of(), List.of(data)).toJson());
        assertEquals(ResponseCode.SUCCESS, consumer.apply(heartbeat).code());
        return consumer;
    }

    private static Command about(int code) {
        return Command.request(code)
                .with("consumerGroup", "readers")
                .with("topic", "Orders")
                .with("queueId", 0);
    }

    private Command ask(Cluster.Node node, Command request) {
        SimProcess process = cluster.sim.newProcess("consumer", Cluster.CONSUMER_HOST);
        Command answer = process.call(() ->
                process.join(process.newRpcClient(TIMEOUT, (connection, push, responder) -> {}, address -> {}, null)
                        .invoke(node.address(), request, TIMEOUT)));
        process.crash();
        return answer;
    }
}
