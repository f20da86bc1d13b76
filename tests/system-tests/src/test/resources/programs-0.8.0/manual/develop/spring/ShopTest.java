package shop;

import static org.awaitility.Awaitility.await;

import io.triadmq.testkit.EmbeddedCluster;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.context.DynamicPropertyRegistrar;

@SpringBootTest(properties = "triadmq.producer.send-timeout=60s")
class ShopTest {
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

    @Test
    void paidOrderIsShipped(@Autowired Shop shop, @Autowired JdbcTemplate database) {
        shop.pay(new Shop.Order("order-1", 500));

        await().atMost(Duration.ofMinutes(1)).until(() -> database.queryForList("SELECT * FROM shipments").size() == 1);
    }
}
