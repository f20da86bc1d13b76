package io.triadmq.client.produce;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.NoReplyException;
import io.triadmq.client.testing.FakeCluster;
import io.triadmq.client.testing.VirtualThreads;
import io.triadmq.testing.Waiter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Thousands of virtual threads send synchronously through one producer. */
final class VirtualSendersTest extends ProducerFixture {
    private static final int THREADS = 10_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(50);

    @Test
    void leaderFailsUnderTenThousandSenders_eachKeyIsStoredOnceAndInOrder() throws Exception {
        try (Producer producer = builder().sendTimeout(TIMEOUT).build()) {
            producer.send(new Message(TOPIC, bytes("opens the connection")));
            loseAnswers();
            try (var senders = VirtualThreads.start(THREADS, key -> sendNumbered(producer, key, 3, 8))) {
                senders.awaitParked();
                failOverAndAnswer();
                senders.results();
            }
        }
        assertEachKeyInOrder(THREADS, 3, 8);
    }

    @Test
    void sendersThatOverfillTheBuffer_allGetTheirTurn() throws Exception {
        try (Producer producer =
                        builder().sendTimeout(TIMEOUT).maxBufferBytes(8 << 20).build();
                var senders = VirtualThreads.start(THREADS, key -> sendNumbered(producer, key, 1, 2_000))) {
            senders.results();
        }
        assertEachKeyInOrder(THREADS, 1, 2_000);
    }

    @Test
    void strictKeysThatChangeTheirQueue_eachWaitsForItsEarlierSend() throws Exception {
        int keys = 2_000;
        try (Producer producer = builder().sendTimeout(TIMEOUT).strictOrder().build()) {
            producer.send(new Message(TOPIC, bytes("opens the connection")));
            loseAnswers();
            int before = storedIn(1);
            try (var senders = VirtualThreads.start(keys, key -> {
                Message message = new Message(TOPIC, bytes("m")).withShardingKey("key-" + key);
                var first = producer.sendAsync(message, new MessageQueue(TOPIC, FakeCluster.GROUP, 0));
                producer.send(message, new MessageQueue(TOPIC, FakeCluster.GROUP, 1));
                return first.join();
            })) {
                senders.awaitParked();
                assertEquals(before, storedIn(1));

                failOverAndAnswer();
                senders.results();
            }
            assertEquals(before + keys, storedIn(1));
        }
    }

    @Test
    void moreWaitingRequestersThanAsynchronousRequestsMayBe_noneIsRefused() throws Exception {
        int requesters = THREADS + 100;
        try (Producer producer = builder().build();
                var waiting = VirtualThreads.start(requesters, _ -> {
                    try {
                        producer.request(new Message(TOPIC, bytes("?")), TIMEOUT);
                        return "replied";
                    } catch (NoReplyException _) {
                        return "interrupted";
                    }
                })) {
            Waiter.within(TIMEOUT)
                    .until(
                            "all requests are stored or refused",
                            () -> IntStream.range(0, requesters)
                                                    .filter(index -> waiting.result(index)
                                                            .isDone())
                                                    .count()
                                            + IntStream.range(0, 4)
                                                    .map(this::storedIn)
                                                    .sum()
                                    == requesters);
            IntStream.range(0, requesters).forEach(waiting::interrupt);

            assertEquals(Collections.nCopies(requesters, "interrupted"), waiting.results());
        }
    }

    private void loseAnswers() {
        for (int node = 0; node < 3; node++) {
            cluster.node(node).loseAnswersOf(request -> request.fields().get("pid") != null);
        }
    }

    private void failOverAndAnswer() throws IOException {
        cluster.failOver(0);
        for (int node = 0; node < 3; node++) {
            cluster.node(node).answerAgain();
        }
    }

    private int storedIn(int queue) {
        return cluster.messages(TOPIC, queue).size();
    }

    private static int sendNumbered(Producer producer, int key, int count, int bodyBytes) {
        for (int number = 0; number < count; number++) {
            byte[] body =
                    ByteBuffer.allocate(bodyBytes).putInt(key).putInt(number).array();
            producer.send(new Message(TOPIC, body).withShardingKey("key-" + key));
        }
        return count;
    }

    private void assertEachKeyInOrder(int keys, int count, int bodyBytes) {
        int[] next = new int[keys];
        for (int queue = 0; queue < 4; queue++) {
            cluster.messages(TOPIC, queue).stream()
                    .map(message -> ByteBuffer.wrap(message.body(1 << 20)))
                    .filter(body -> body.remaining() == bodyBytes)
                    .forEach(body -> assertEquals(next[body.getInt()]++, body.getInt()));
        }
        assertTrue(Arrays.stream(next).allMatch(stored -> stored == count));
    }
}
