package io.triadmq.client.consume.internal.assignment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.route.ClientRuntime;
import io.triadmq.client.route.Heartbeats;
import io.triadmq.client.testing.FakeCluster;
import io.triadmq.client.testing.FakeNode;
import io.triadmq.protocol.body.HeartbeatData;
import io.triadmq.protocol.command.RequestCode;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class QueueLocksTest {
    private static final Set<MessageQueue> QUEUES = Set.of(new MessageQueue("orders", FakeCluster.GROUP, 0));

    @Test
    void memberWhoseHeartbeatsFailAfterAReconnect_renewsOnlyOnce_untilAHeartbeatSucceeds() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                ClientRuntime runtime = new ClientRuntime(cluster.nameServers())) {
            FakeNode node = cluster.node(0);
            cluster.createTopic("orders", 1);
            runtime.routes().find("orders", 20_000);
            Heartbeats heartbeats =
                    new Heartbeats(runtime, () -> new HeartbeatData(runtime.clientId(), List.of(), List.of()));
            CountDownLatch cutOff = new CountDownLatch(1);
            heartbeats.onCutOff(group -> cutOff.countDown());
            heartbeats.start();
            QueueLocks locks =
                    new QueueLocks(runtime, heartbeats, "g", MemberTimeout.DEFAULT, /* skipsFinished= */ false);
            assertEquals(QUEUES, lock(locks));

            node.ignore(RequestCode.HEART_BEAT);
            node.kill();
            cutOff.await();
            node.restart();
            int before = node.seen(RequestCode.LOCK_BATCH_MQ);
            assertThrows(CompletionException.class, () -> lock(locks));
            assertThrows(CompletionException.class, () -> lock(locks));
            assertEquals(before + 1, node.seen(RequestCode.LOCK_BATCH_MQ));

            node.freeze(false);
            heartbeats.tellAll();
            assertEquals(QUEUES, lock(locks));
        }
    }

    private static Set<MessageQueue> lock(QueueLocks locks) {
        return locks.lock(FakeCluster.GROUP, QUEUES).join().keySet();
    }
}
