package io.triadmq.client.produce;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.SendException;
import io.triadmq.client.SendResult;
import io.triadmq.client.testing.FakeCluster;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.testing.Waiter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A producer with so many sends in flight that it holds further ones. */
final class GatheredSendsTest extends ProducerFixture {
    private static final String WIDE = "wide";
    private static final int QUEUES = 64;
    private static final int PER_QUEUE = 20;

    private List<CompletableFuture<SendResult>> sendToAllQueues(Producer producer) {
        List<CompletableFuture<SendResult>> sends = new ArrayList<>();
        for (int i = 0; i < QUEUES * PER_QUEUE; i++) {
            Message message = new Message(WIDE, bytes(Integer.toString(i / QUEUES)));
            sends.add(producer.sendAsync(message, new MessageQueue(WIDE, FakeCluster.GROUP, i % QUEUES)));
        }
        return sends;
    }

    @Test
    void responsesLostInAFailover_eachSendIsStoredOnceAndInOrder() throws Exception {
        cluster.createTopic(WIDE, QUEUES);
        try (Producer producer = builder().build()) {
            producer.send(new Message(TOPIC, bytes("opens the connection")));
            cluster.leaderNode()
                    .loseAnswersOf(request -> WIDE.equals(request.fields().get("b")));
            List<CompletableFuture<SendResult>> sends = sendToAllQueues(producer);
            cluster.failOver(0);
            sends.forEach(CompletableFuture::join);
        }
        List<String> expected =
                IntStream.range(0, PER_QUEUE).mapToObj(Integer::toString).toList();
        for (int queue = 0; queue < QUEUES; queue++) {
            List<String> stored = cluster.messages(WIDE, queue).stream()
                    .map(message -> new String(message.body(100), StandardCharsets.UTF_8))
                    .toList();
            assertEquals(expected, stored);
        }
    }

    @Test
    void delayedSends_whichShareNoRequest_areInFlightByTheHundred() {

        try (Producer producer = builder().closeTimeout(Duration.ofMillis(1)).build()) {
            cluster.leaderNode().ignore(RequestCode.SEND_MESSAGE_V2);
            for (int i = 0; i < 200; i++) {
                Message delayed = new Message(TOPIC, bytes("later")).withDelay(Duration.ofMinutes(1));
                var _ = producer.sendAsync(delayed, new MessageQueue(TOPIC, FakeCluster.GROUP, 0));
            }

            Waiter.within(Duration.ofSeconds(10))
                    .until(
                            "200 requests without a response",
                            () -> cluster.leaderNode().seen(RequestCode.SEND_MESSAGE_V2) >= 200);
        }
    }

    @Test
    void closeWithoutResponses_givesEverySendAnOutcome() {
        cluster.createTopic(WIDE, QUEUES);
        List<CompletableFuture<SendResult>> sends;
        try (Producer producer = builder().closeTimeout(Duration.ofMillis(1)).build()) {
            for (int node = 0; node < 3; node++) {
                cluster.node(node).loseAnswersOf(request -> request.fields().get("pid") != null);
            }
            sends = sendToAllQueues(producer);
        }
        for (CompletableFuture<SendResult> send : sends) {
            assertInstanceOf(
                    SendException.class,
                    assertThrows(CompletionException.class, send::join).getCause());
        }
    }
}
