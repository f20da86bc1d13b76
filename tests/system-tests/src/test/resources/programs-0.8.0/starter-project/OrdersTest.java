package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.triadmq.spring.TriadListeners;
import io.triadmq.testkit.EmbeddedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.test.context.DynamicPropertyRegistrar;

/** Runs the service against a real broker in the test's JVM. */
@SpringBootTest(properties = "triadmq.producer.send-timeout=60s")
class OrdersTest {
    @TestConfiguration
    static class Broker {
        @Bean
        EmbeddedCluster cluster() {
            return EmbeddedCluster.start(1, Map.of());
        }

        @Bean
        DynamicPropertyRegistrar nameServers(EmbeddedCluster cluster) {
            return properties -> properties.add("triadmq.name-servers", cluster::nameServers);
        }
    }

    @Autowired
    Orders orders;

    @Autowired
    TriadListeners listeners;

    @Test
    void paidOrder_isShipped() {
        orders.place("order-1");
        orders.pay("order-1");

        listeners.awaitIdle(Duration.ofMinutes(1));
        assertEquals("SHIPPED", orders.state("order-1"));
    }

    @Test
    void onlyTheUnpaidOrder_timesOut(@Autowired EmbeddedCluster cluster) {
        orders.place("paid");
        orders.place("unpaid");
        orders.pay("paid");

        cluster.advanceTime(Orders.TIME_TO_PAY);

        listeners.awaitIdle(Duration.ofMinutes(1));
        assertEquals("EXPIRED", orders.state("unpaid"));
        assertEquals("SHIPPED", orders.state("paid"));
        List<String> timeouts = new ArrayList<>();
        cluster.admin().messages().browse("OrderTimeouts", 0, message -> timeouts.add(message.name()));
        assertEquals(List.of("unpaid"), timeouts);
    }
}
