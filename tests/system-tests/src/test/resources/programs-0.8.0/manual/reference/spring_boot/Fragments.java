package manual.reference.spring_boot;

import java.nio.file.*;
import java.time.*;
import java.util.*;
import java.util.concurrent.*;
import io.triadmq.client.*;
import io.triadmq.client.admin.*;
import io.triadmq.client.consume.*;
import io.triadmq.client.consume.dedup.*;
import io.triadmq.client.jdbc.*;
import io.triadmq.client.micrometer.*;
import io.triadmq.client.opentelemetry.*;
import io.triadmq.client.produce.*;
import io.triadmq.client.trace.*;
import io.triadmq.testkit.*;
import io.triadmq.spring.*;
import java.net.ConnectException;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.test.context.DynamicPropertyRegistrar;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.util.backoff.*;

/** The fragments of docs/reference/spring-boot.md. */
abstract class Fragments extends manual.SnippetContext {
    abstract static class Line36 extends Fragments {
        JdbcTemplate database;
        TriadTemplate triad;

        @Bean
        static SendInterceptor tenantHeader() {
            return message -> {
                String tenant = TENANT.get();
                if (tenant != null) {
                    message.putUserProperty("tenant", tenant);
                }
            };
        }
    }

    abstract static class Line56 extends Fragments {
        JdbcTemplate database;
        TriadTemplate triad;

        @Bean
        TopicSpec ordersTopic() {
            return TopicSpec.of("Orders", 8).withAttribute("message.type", "FIFO");
        }
    }

    abstract static class Line77 extends Fragments {
        JdbcTemplate database;
        TriadTemplate triad;

        @Transactional
        public void place(Order order) {
            database.update("INSERT INTO payments VALUES (?, ?)", order.id(), order.amount());
            triad.schedule("Cancellations", order.id(), Duration.ofMinutes(30), order);
        }

        @Transactional
        public void confirm(Order order) {
            database.update("UPDATE payments SET confirmed = TRUE WHERE id = ?", order.id());
            triad.cancel("Cancellations", order.id());
        }
    }

    abstract static class Line157 extends Fragments {
        JdbcTemplate database;
        TriadTemplate triad;

        @TriadListener(topic = "Orders", group = "shipping", orderly = true)
        public void ship(Order order, @Header("region") String region, @Header(TriadHeaders.RECEIVED_RETRIES) int retries) {
            System.out.println("shipping " + order + " to " + region);
        }
    }

    abstract static class Line233 extends Fragments {
        JdbcTemplate database;
        TriadTemplate triad;

        @Bean
        ListenerErrorHandler errorHandler() {
            return new BackOffErrorHandler(new FixedBackOff(1_000, 3))
                    .retry(ConnectException.class, new ExponentialBackOff(500, 2))
                    .giveUp(IllegalArgumentException.class)
                    .skip(DuplicateKeyException.class);
        }
    }
}
