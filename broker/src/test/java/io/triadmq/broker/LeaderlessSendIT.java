package io.triadmq.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.broker.fixture.TestGroup;
import io.triadmq.broker.fixture.TestNameServer;
import io.triadmq.broker.fixture.Waits;
import io.triadmq.client.Message;
import io.triadmq.client.SendRefusedException;
import io.triadmq.client.produce.Producer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests TriadMQ's producer, without idempotence, against a broker group that has lost its majority. */
@Tag("system")
final class LeaderlessSendIT {
    @Test
    void sendThatNobodyCouldExecute_isCertainlyNotStored(@TempDir Path root) throws Exception {
        try (TestNameServer nameServer = new TestNameServer()) {
            String address = nameServer.address();
            try (TestGroup brokers = TestGroup.found(root, 3, Map.of("namesrvAddr", address));
                    Producer producer = Producer.builder("plain")
                            .nameServers(address)
                            .withoutIdempotence()
                            .build()) {
                brokers.settled();
                producer.send(new Message("orders", new byte[1]), Duration.ofSeconds(60));
                int last = brokers.follower();
                for (int node = 0; node < 3; node++) {
                    if (node != last) {
                        brokers.node(node).crash();
                    }
                }
                Waits.until(
                        "nobody leads",
                        () -> brokers.broker(last).leadership().current().leaderAddress() == null);

                SendRefusedException refused = assertThrows(
                        SendRefusedException.class,
                        () -> producer.send(new Message("orders", new byte[1]), Duration.ofSeconds(20)));

                assertEquals(SendRefusedException.Reason.TIMED_OUT, refused.reason());
            }
        }
    }
}
