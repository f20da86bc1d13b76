package io.triadmq.client.produce.internal.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.SendStatus;
import io.triadmq.client.produce.internal.send.PendingSend;
import io.triadmq.client.produce.internal.send.SendBudget;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.testing.FakeCluster;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class PipelineRunnerTest {
    private static final MessageQueue QUEUE = new MessageQueue("orders", FakeCluster.GROUP, 0);

    /** A pipeline looks at the clock when it begins to work, and again when it sends. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void errorWhileAPipelineWorks_costsNoMessage(int look) throws Exception {
        AtomicInteger looks = new AtomicInteger();
        LongSupplier clock = () -> {
            if (looks.incrementAndGet() == look) {
                throw new Error("out of memory, as told");
            }
            return 0;
        };
        try (FakeCluster cluster = new FakeCluster(1);
                ClientRuntime runtime = new ClientRuntime(cluster.nameServers())) {
            cluster.createTopic(QUEUE.topic(), 1);
            runtime.routes().find(QUEUE.topic(), 20_000);
            PipelineRunner pipeline = new PipelineRunner(
                    QUEUE,
                    runtime.routes().group(FakeCluster.GROUP),
                    new SendGatherer(messages -> {}, clock),
                    PipelineLimits.DEFAULT,
                    new PipelineRunner.Shared(
                            runtime.requests(),
                            new SendCommands("p", false, new RequiredCluster()),
                            Duration.ofSeconds(20),
                            new SendBudget(1 << 20),
                            Runnable::run,
                            clock));
            PendingSend message = new PendingSend(QUEUE, "m", new byte[1], "", 0, 0, 0, 100, 75, false, false);
            assertTrue(pipeline.offer(message));
            pipeline.work();
            while (!message.isDone()) {
                pipeline.tick(0);
                LockSupport.parkNanos(1_000_000);
            }
            assertEquals(SendStatus.SEND_OK, message.join().status());
        }
    }
}
