package io.triadmq.client.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.testing.FakeCluster;
import io.triadmq.protocol.body.ConsumeFromWhere;
import io.triadmq.protocol.body.ConsumeType;
import io.triadmq.protocol.body.ConsumerData;
import io.triadmq.protocol.body.HeartbeatData;
import io.triadmq.protocol.body.MessageModel;
import io.triadmq.protocol.command.RequestCode;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class HeartbeatsTest {
    private static final ConsumerData MEMBER = new ConsumerData(
            "g",
            ConsumeType.CONSUME_PASSIVELY,
            MessageModel.CLUSTERING,
            ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET,
            Set.of(),
            false);

    /** A NameServer has its own connection to a broker, so it can notice the broker's death before the client does. */
    @Test
    void cutOffFromAllNodes_isNoticed_whenTheRouteHasForgottenTheLastOneBefore() throws Exception {
        CountDownLatch cutOff = new CountDownLatch(1);
        try (FakeCluster cluster = new FakeCluster(2);
                ClientRuntime runtime = new ClientRuntime(cluster.nameServers())) {
            cluster.createTopic("orders", 1);
            runtime.routes().find("orders", 20_000);
            Heartbeats heartbeats =
                    new Heartbeats(runtime, () -> new HeartbeatData(runtime.clientId(), List.of(), List.of(MEMBER)));
            heartbeats.onCutOff(group -> cutOff.countDown());
            heartbeats.start();
            for (int node = 0; node < 2; node++) {
                heartbeats.whenTold(cluster.node(node).address()).join();
            }

            cluster.node(0).kill();
            cluster.node(1).list(false);
            runtime.routes().refresh("orders").join();
            assertEquals(1, cutOff.getCount());

            cluster.node(1).kill();
            cutOff.await();
        }
    }

    @Test
    void waitersForASlowNode_shareOneHeartbeat_untilItsContentChanges() throws Exception {
        try (FakeCluster cluster = new FakeCluster(1);
                ClientRuntime runtime = new ClientRuntime(cluster.nameServers())) {
            cluster.node(0).ignore(RequestCode.HEART_BEAT);
            AtomicInteger built = new AtomicInteger();
            Heartbeats heartbeats = new Heartbeats(runtime, () -> {
                built.incrementAndGet();
                return new HeartbeatData(runtime.clientId(), List.of(), List.of(MEMBER));
            });
            for (int queue = 0; queue < 32; queue++) {
                var unused = heartbeats.whenTold(cluster.node(0).address());
            }
            int shared = built.get();
            assertTrue(shared <= 3, shared + " heartbeats"); // 1, unless one times out on a busy machine

            heartbeats.tellAll();
            var unused = heartbeats.whenTold(cluster.node(0).address());
            assertEquals(shared + 1, built.get());
        }
    }
}
