package io.triadmq.client.consume.internal.fetch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.client.Filter;
import io.triadmq.client.Message;
import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.internal.offset.OffsetCalls;
import io.triadmq.client.produce.Producer;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.testing.FakeCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that the fetcher continues after its sink fails to accept a batch. */
@Timeout(60)
class QueueFetcherTest {
    private static final MessageQueue QUEUE = new MessageQueue("orders", FakeCluster.GROUP, 0);
    private static final int MESSAGES = 6;

    /** Throws an Error the first time that it gets the second batch. */
    private static final class ShortOfMemory implements FetchSink {
        private final List<Long> taken = new ArrayList<>();
        private final CountDownLatch all = new CountDownLatch(MESSAGES);
        private int calls;

        @Override
        public synchronized void accept(List<ReceivedMessage> messages, long nextOffset) {
            if (++calls == 2) {
                throw new Error("out of memory, as told");
            }
            for (ReceivedMessage message : messages) {
                taken.add(message.queueOffset());
                all.countDown();
            }
        }

        @Override
        public boolean hasRoom() {
            return true;
        }

        @Override
        public long bufferedBytes() {
            return 0;
        }

        @Override
        public synchronized long discardUnfinished() {
            return taken.size();
        }

        @Override
        public void moved(long newOffset) {}

        @Override
        public void reset(long newOffset) {}
    }

    @Test
    void messagesThatCouldNotBeTakenOver_areReadAgain_butNotForAQueueThatWasLetGo() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                ClientRuntime runtime = new ClientRuntime(cluster.nameServers());
                Producer producer = Producer.builder("p")
                        .nameServers(cluster.nameServers())
                        .sendTimeout(Duration.ofSeconds(20))
                        .build()) {
            cluster.createTopic(QUEUE.topic(), 1);
            for (int i = 0; i < MESSAGES; i++) {
                producer.send(new Message(QUEUE.topic(), new byte[1]), QUEUE);
            }
            runtime.routes().find(QUEUE.topic(), 20_000);
            ShortOfMemory revoke = new ShortOfMemory();
            QueueFetcher neverStarted = fetcher(runtime, revoke);
            neverStarted.stop(); // the queue was revoked before its start offset arrived
            neverStarted.start(0);
            ShortOfMemory sink = new ShortOfMemory();
            QueueFetcher fetcher = fetcher(runtime, sink);
            fetcher.start(0);
            sink.all.await();
            fetcher.stop();
            assertEquals(List.of(0L, 1L, 2L, 3L, 4L, 5L), sink.taken);
            assertEquals(List.of(), revoke.taken);
        }
    }

    private static QueueFetcher fetcher(ClientRuntime runtime, FetchSink sink) {
        return new QueueFetcher(
                runtime,
                "g",
                QUEUE,
                Filter.all(),
                PullSettings.DEFAULT.withBatch(2, 1 << 20),
                new FlowLimits(10, 1 << 20),
                new PullPacer(runtime.timer(), Runnable::run, System::nanoTime, Duration.ZERO),
                new OffsetCalls(runtime, "g", Duration.ofSeconds(20)),
                sink);
    }
}
