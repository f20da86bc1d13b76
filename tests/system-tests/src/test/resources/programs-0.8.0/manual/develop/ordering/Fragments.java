package manual.develop.ordering;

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

/** The fragments of docs/develop/ordering.md. */
abstract class Fragments extends manual.SnippetContext {
    void line59() throws Exception {
        PushConsumer consumer = PushConsumer.builder("billing")
                .subscribe("Orders", "*")
                .keysInParallel()
                .start(orderlyListener);
    }

    void line74() throws Exception {
        Producer strict = Producer.builder("shop").strictOrder().build();
    }

    abstract static class Line86 extends Fragments {
        JdbcTemplate database;
        TriadTemplate triad;

        @Transactional
        public void pay(Order order) {
            database.update("UPDATE orders SET paid = TRUE WHERE id = ?", order.id());
            triad.send("OrderSteps", order.id(), order);
        }

        @TriadListener(topic = "OrderSteps", group = "tracking", orderly = true, keysInParallel = true)
        public void track(Order order) {
            System.out.println("tracking " + order.id());
        }
    }
}
