package manual.develop.deployments;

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

/** The fragments of docs/develop/deployments.md. */
abstract class Fragments extends manual.SnippetContext {
    void line6() throws Exception {
        PushConsumer.builder("billing")
                .subscribe("Orders", "paid || refunded") // version 1 has "paid"
                .start(listener);
    }

    abstract static class Line14 extends Fragments {
        JdbcTemplate database;
        TriadTemplate triad;

        @TriadListener(topic = "Orders", group = "billing", tags = "paid || refunded")
        public void book(Order order) {
            System.out.println("booking " + order.id());
        }
    }
}
