package manual.develop.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.client.Message;
import io.triadmq.client.produce.Producer;
import io.triadmq.testkit.TriadMqExtension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class TimeoutTest {
    @RegisterExtension
    static final TriadMqExtension MQ = TriadMqExtension.singleBroker().withTopic("Timeouts", 1);

    @Test
    void onlyTheUnpaidOrderTimesOut() {
        try (Producer producer = Producer.builder("shop").nameServers(MQ.nameServers()).build()) {
            for (String order : List.of("paid", "unpaid")) {
                producer.send(new Message("Timeouts", order.getBytes()).withName(order).withDelay(Duration.ofMinutes(30)));
            }
            producer.cancel("Timeouts", "paid");
        }

        MQ.advanceTime(Duration.ofMinutes(30));

        List<String> timedOut = new ArrayList<>();
        MQ.admin().messages().browse("Timeouts", 0, message -> timedOut.add(message.name()));
        assertEquals(List.of("unpaid"), timedOut);
    }
}
