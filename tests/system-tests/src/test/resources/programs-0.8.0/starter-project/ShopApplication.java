package shop;

import io.triadmq.client.admin.TopicSpec;
import java.util.UUID;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Places one order, pays for it, and listens until Ctrl-C. */
@SpringBootApplication
public class ShopApplication {
    /** The starter creates a declared topic if it is missing. */
    @Bean
    TopicSpec paidOrders() {
        return TopicSpec.of("PaidOrders", 4);
    }

    @Bean
    TopicSpec orderTimeouts() {
        return TopicSpec.of("OrderTimeouts", 4);
    }

    public static void main(String[] arguments) {
        Orders orders = SpringApplication.run(ShopApplication.class, arguments).getBean(Orders.class);
        String id = "order-" + UUID.randomUUID();
        orders.place(id);
        orders.pay(id);
    }
}
