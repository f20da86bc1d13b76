package manual.develop.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.triadmq.client.Message;
import io.triadmq.client.produce.Producer;
import io.triadmq.testkit.TriadMqExtension;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class FailoverTest {
    @RegisterExtension
    static final TriadMqExtension MQ = TriadMqExtension.threeNodes().withTopic("Orders", 1);

    @Test
    void sendsContinueAfterTheLeaderDies() {
        try (Producer producer = Producer.builder("shop")
                .nameServers(MQ.nameServers())
                .sendTimeout(Duration.ofSeconds(60))
                .build()) {
            assertEquals(0, producer.send(new Message("Orders", new byte[] {1})).queueOffset());

            String killed = MQ.killLeader();

            assertEquals(1, producer.send(new Message("Orders", new byte[] {2})).queueOffset());
            assertNotEquals(killed, MQ.awaitLeader());
        }
    }
}
