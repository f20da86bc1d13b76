package io.triadmq.client.produce.internal.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.client.MessageQueue;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.transport.NettyRpcClient;
import io.triadmq.protocol.transport.RpcClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the client's encoding of producer fence requests, and its decoding of the responses, match a real broker.
 */
final class FenceAnswersIT {
    private static final MessageQueue QUEUE = new MessageQueue("orders", "broker-a", 0);
    private static final long PRODUCER = 77;

    private final SendCommands commands = new SendCommands("PG", false, new RequiredCluster());
    private final RpcClient rpc = new NettyRpcClient(
            1, NettyRpcClient.DEFAULT_CONNECT_TIMEOUT, (connection, request, responder) -> {}, address -> {});
    private TestGroup group;

    @BeforeEach
    void start(@TempDir Path root) throws Exception {
        group = TestGroup.found(root, 1, Map.of("brokerName", QUEUE.brokerName()));
        Command create = Command.request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                .with("topic", QUEUE.topic())
                .with("defaultTopic", "TBW102")
                .with("readQueueNums", 1)
                .with("writeQueueNums", 1)
                .with("perm", 6)
                .with("topicFilterType", "SINGLE_TAG");
        assertEquals(ResponseCode.SUCCESS, ask(create).code());
    }

    @AfterEach
    void stop() {
        rpc.close();
        group.close();
    }

    private Command ask(Command request) throws Exception {
        return rpc.invoke(group.address(0), request, Duration.ofSeconds(30)).get(60, TimeUnit.SECONDS);
    }

    private FenceAnswer fence(MessageQueue queue, int epoch) throws Exception {
        return SendCommands.readFence(ask(commands.encodeFence(queue, PRODUCER, epoch, 0)), null);
    }

    @Test
    void fence_isDone_again_andOvertakenByALaterOne() throws Exception {
        assertDone(-1, fence(QUEUE, 3));
        assertDone(-1, fence(QUEUE, 3));

        assertEquals(new FenceAnswer.Overtaken(3), fence(QUEUE, 2));
        assertDone(3, fence(QUEUE, 4));
    }

    /** Nothing was stored in the epoch before. */
    private static void assertDone(int lastEpoch, FenceAnswer answer) {
        FenceAnswer.Done done = assertInstanceOf(FenceAnswer.Done.class, answer);
        assertEquals(lastEpoch, done.lastEpoch());
        assertEquals(-1, done.lastSequence());
        assertEquals(-1, done.queueOffsetOf(0));
    }

    @Test
    void fenceOfAQueueThatIsNot_isRejected() throws Exception {
        assertTrue(fence(new MessageQueue("nowhere", "broker-a", 0), 1) instanceof FenceAnswer.Rejected);
        assertTrue(fence(new MessageQueue(QUEUE.topic(), "broker-a", 5), 1) instanceof FenceAnswer.Rejected);
    }
}
