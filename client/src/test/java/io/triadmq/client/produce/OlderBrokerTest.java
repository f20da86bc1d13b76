package io.triadmq.client.produce;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.Message;
import io.triadmq.client.SendRefusedException;
import io.triadmq.protocol.command.TriadCode;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The fake brokers know neither a time to live nor lanes, like those of 0.8.0. */
final class OlderBrokerTest extends ProducerFixture {
    @Test
    void messageThatTheBrokerWouldMisread_isRefused_andNothingIsStored() {
        try (Producer producer = builder().build()) {
            assertRefused(
                    producer,
                    new Message(TOPIC, bytes("offer")).withTimeToLive(Duration.ofSeconds(30)),
                    "a time to live");
            assertRefused(producer, Message.cancellation(TOPIC, "order-1").withLane("test"), "in a lane");
        }

        for (int queue = 0; queue < 4; queue++) {
            assertEquals(0, cluster.messages(TOPIC, queue).size());
        }
    }

    @Test
    void otherMessages_costNoRequest() {
        try (Producer producer = builder().build()) {
            producer.send(new Message(TOPIC, bytes("plain")));
            producer.send(new Message(TOPIC, bytes("marked")).withLane("test"));
        }

        assertEquals(0, cluster.leaderNode().seen(TriadCode.CHECK_SEND_FEATURES));
    }

    private static void assertRefused(Producer producer, Message message, String feature) {
        String error = assertThrows(SendRefusedException.class, () -> producer.send(message))
                .getMessage();

        assertTrue(error.contains(feature) && error.contains("older release"), error);
    }
}
