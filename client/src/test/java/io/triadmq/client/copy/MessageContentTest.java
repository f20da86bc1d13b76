package io.triadmq.client.copy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.protocol.message.PropertyName;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class MessageContentTest {
    @Test
    void waitThatAnOlderBrokerHasStored_isNotSentAgain() {
        MessageContent stored =
                new MessageContent(new byte[1], 0, 0, Map.of("region", "eu", PropertyName.WAITED_MILLIS, "90000"));

        assertEquals(Set.of("region"), stored.asCopyIn("Copies").properties().keySet());
        assertEquals(
                Set.of("region", PropertyName.RETRY_TOPIC),
                stored.asRedelivery("Offers").properties().keySet());
    }
}
