package io.triadmq.examples.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.micrometer.core.instrument.MeterRegistry;
import io.triadmq.client.Message;
import io.triadmq.client.produce.Producer;
import io.triadmq.examples.Setup;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Decoupling in Spring Boot 3: the shop publishes an order, and does not know the service that writes the invoice. */
@SpringBootApplication(proxyBeanMethods = false)
public class ShopApplication {
    public static void main(String[] arguments) {
        Setup.prepare(InvoiceService.TOPIC, 1, InvoiceService.GROUP);
        SpringApplication.run(ShopApplication.class, arguments).close(); // a real service keeps running
    }

    @Bean
    ApplicationRunner placeOrder(Producer producer, InvoiceService invoices, MeterRegistry registry) {
        return arguments -> {
            producer.send(new Message(InvoiceService.TOPIC, "order-1".getBytes(UTF_8)));
            Setup.await(invoices.invoiced);
            System.out.println("triadmq.consumer.messages = "
                    + registry.get("triadmq.consumer.messages").counter().count());
        };
    }
}
