package manual.develop.rocketmq_spring;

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

/** The fragments of docs/develop/rocketmq-spring.md. */
abstract class Fragments extends manual.SnippetContext {
    abstract static class Line9 extends Fragments {
        JdbcTemplate database;
        TriadTemplate triad;

        @Transactional
        public void pay(Order order) {
            database.update("INSERT INTO payments VALUES (?, ?)", order.id(), order.amount());
            triad.send("Orders", order.id(), order);
        }

        @TriadListener(topic = "Orders", group = "shipping", orderly = true)
        public void ship(Order order) {
            database.update("INSERT INTO shipments VALUES (?)", order.id());
        }
    }
}
