package io.triadmq.sim.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.produce.Producer;
import io.triadmq.protocol.body.ConsumeFromWhere;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.env.Environment;
import io.triadmq.sim.kernel.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A consumer group has begun to read, but has no committed offset. It must not jump to the end, or to a later time. */
@Tag("system")
final class UncommittedStartIT extends MessagingFixture {
    private final List<String> received = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void nextOwner_continuesAtTheFirstRead_onlyIfAPushConsumerMadeIt(boolean byPushConsumer, boolean atTime) {
        simulate(1, () -> {
            start(3);
            createAndSend("older", "fetched");
            fetchSecondMessage(leader(), byPushConsumer);
            crashLeader();

            consume(
                    /* orderly= */ true,
                    atTime ? StartPosition.at(Environment.current().clock().instant()) : StartPosition.last());
            send("last");
            until("the last message", () -> received.contains("last"));
            assertEquals(byPushConsumer ? List.of("fetched", "last") : List.of("last"), received);
        });
    }

    @Test
    void nextOwner_continuesAtAFirstReadThatWentToAFollower() {
        simulate(1, () -> {
            start(3);
            createAndSend("older", "fetched");
            fetchSecondMessage(follower(), /* byPushConsumer= */ true);

            consume(
                    /* orderly= */ true,
                    StartPosition.at(Environment.current().clock().instant()));
            send("last");
            until("the last message", () -> received.contains("last"));
            assertEquals(List.of("fetched", "last"), received);
        });
    }

    @Test
    void firstReadAtAFollower_besideAFrozenLeader_isServedUnderTheNextLeader_andRecorded() {
        simulate(1, () -> {
            start(3);
            createAndSend("older", "fetched");
            String follower = follower();
            try (RawClient first = new RawClient()) {
                RawClient.ok(first.ask(follower, RawClient.heartbeat("first", "billing", "Orders", "*")));
                sim.sleep(Duration.ofSeconds(1));
                brokers.leader().orElseThrow().pause(Duration.ofMinutes(5));

                until(
                        "the read",
                        () -> first.ask(follower, RawClient.pull("billing", "Orders", 0, 1, 0))
                                        .code()
                                == ResponseCode.SUCCESS);
            }
            sim.sleep(Duration.ofSeconds(5));

            consume(/* orderly= */ true, StartPosition.last());
            send("last");

            until("the last message", () -> received.contains("last"));
            assertEquals(List.of("fetched", "last"), received);
        });
    }

    /** By default, each instance of RocketMQ's consumer takes its own time: 30 minutes before its start. */
    @Test
    void rocketMqConsumerThatStartsAtATime_isToldTheFirstRead() {
        simulate(1, () -> {
            // In a young queue, the broker would report offset 0.
            start(1, "accessMessageInMemoryMaxRatio=0.0000000001");
            createAndSend("older", "fetched");
            fetchSecondMessage(leader(), /* byPushConsumer= */ true);

            try (RawClient next = new RawClient()) {
                RawClient.ok(next.ask(
                        leader(),
                        RawClient.heartbeat(
                                "next", "billing", "Orders", "*", ConsumeFromWhere.CONSUME_FROM_TIMESTAMP)));
                Command query = Command.request(RequestCode.QUERY_CONSUMER_OFFSET)
                        .with("consumerGroup", "billing")
                        .with("topic", "Orders")
                        .with("queueId", 0);
                assertEquals(1, RawClient.ok(next.ask(leader(), query)).fields().requiredLong("offset"));
            }
        });
    }

    /** The broker does not know the frozen member when it creates the topic, so it saves no start for the consumer group. */
    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void runningMember_getsAllOfATopicThatIsCreatedAgain(boolean orderly, boolean hadMessage) {
        simulate(1, () -> {
            start(1);
            createAndSend("older");
            SimProcess member = consume(orderly, StartPosition.last());
            if (hadMessage) {
                send("old");
            }
            sim.sleep(Duration.ofSeconds(2));
            received.clear();

            member.pause(Duration.ofSeconds(50));
            brokers.crash();
            brokers.start();
            awaitOutput("triad topic delete Orders", 0, "deleted");
            createAndSend("a", "b", "c");
            sim.sleep(Duration.ofSeconds(70));
            assertEquals(
                    List.of("a", "b", "c"),
                    received.stream().distinct().sorted().toList());
        });
    }

    private void fetchSecondMessage(String node, boolean byPushConsumer) throws Exception {
        try (RawClient first = new RawClient()) {
            if (byPushConsumer) {
                RawClient.ok(first.ask(node, RawClient.heartbeat("first", "billing", "Orders", "*")));
            }
            sim.sleep(Duration.ofSeconds(1)); // a follower reports its members to the leader
            RawClient.ok(first.ask(node, RawClient.pull("billing", "Orders", 0, 1, 0)));
            sim.sleep(Duration.ofSeconds(1));
        }
    }

    private SimProcess consume(boolean orderly, StartPosition position) {
        SimProcess member = sim.newProcess("member", "127.1.7.2");
        member.run(() -> {
            PushConsumerBuilder builder = PushConsumer.builder("billing")
                    .nameServers(cluster.addresses())
                    .subscribe("Orders", "*")
                    .startPosition(position);
            var unused = orderly
                    ? builder.startOrderly(all -> receive(all, OrderlyListener.Result.SUCCESS))
                    : builder.startConcurrent(all -> receive(all, ConcurrentListener.Result.SUCCESS));
        });
        return member;
    }

    private <R> R receive(List<ReceivedMessage> messages, R result) {
        messages.forEach(message -> received.add(new String(message.body(), UTF_8)));
        return result;
    }

    private void createAndSend(String... bodies) throws Exception {
        awaitOutput("triad topic create Orders --queues 1", 0, "Orders");
        send(bodies);
    }

    private void send(String... bodies) {
        try (Producer producer =
                Producer.builder("shop").nameServers(cluster.addresses()).build()) {
            for (String body : bodies) {
                producer.send(new Message("Orders", body.getBytes(UTF_8)));
            }
        }
    }
}
