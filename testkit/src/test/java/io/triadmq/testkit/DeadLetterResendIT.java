package io.triadmq.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.StartPosition;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.produce.Producer;
import io.triadmq.testing.Waiter;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
final class DeadLetterResendIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String GROUP = "billing";

    @Test
    void resendWhoseResponseIsLost_isStoredOnce_andOnlyARequestedRepeatIsStoredAgain() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1, Map.of());
                ClientNetwork network =
                        new ClientNetwork(cluster.nameServers(), cluster.admin().groups());
                Admin operator = new Admin(network.nameServers(), TIMEOUT)) {
            ReceivedMessage letter = createDeadLetter(cluster);

            network.loseResponseWith("queueOffset");
            operator.deadLetters().resend(GROUP, letter);
            assertTrue(network.hasLostTheResponse());
            assertEquals(1, countRetries(cluster.admin()));

            operator.deadLetters().resend(GROUP, letter);
            assertEquals(1, countRetries(cluster.admin()));

            operator.deadLetters().startResend(GROUP, /* dryRun= */ false).resendAgain(letter);
            assertEquals(2, countRetries(cluster.admin()));
        }
    }

    private static long countRetries(Admin admin) throws Exception {
        String topic = "%RETRY%" + GROUP;
        Waiter.within(TIMEOUT).until("the retry topic", () -> admin.topic(topic).isPresent());
        return admin.content(topic).get(0).endOffset();
    }

    private static ReceivedMessage createDeadLetter(EmbeddedCluster cluster) throws Exception {
        cluster.createTopic("Orders", 1);
        try (Producer producer = Producer.builder("shop")
                        .nameServers(cluster.nameServers())
                        .sendTimeout(TIMEOUT)
                        .build();
                PushConsumer unused = PushConsumer.builder(GROUP)
                        .nameServers(cluster.nameServers())
                        .startPosition(StartPosition.first())
                        .subscribe("Orders", "*")
                        .startConcurrent(messages -> ConcurrentListener.Result.DEAD_LETTER)) {
            String id = producer.send(new Message("Orders", new byte[1])).msgId();
            Waiter.within(TIMEOUT)
                    .until(
                            "the dead letter",
                            () -> cluster.admin().deadLetters().find(GROUP, id).isPresent());
            return cluster.admin().deadLetters().find(GROUP, id).orElseThrow();
        }
    }
}
