package manual.develop.consuming;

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

/** The fragments of docs/develop/consuming.md. */
abstract class Fragments extends manual.SnippetContext {
    void line58() throws Exception {
        PushConsumer.builder("offers")
                .subscribe("Orders", Filter.sql("city = 'Köln' AND amount BETWEEN 100 AND 500"))
                .start(listener);
    }

    void line70() throws Exception {
        try (PullConsumer consumer = PullConsumer.builder("reports").subscribe("Orders", "*").build()) {
            while (running) {
                report(consumer.poll(Duration.ofSeconds(1)));
                consumer.commit(); // the queue's next owner continues here
            }
        }
    }

    abstract static class Line83 extends Fragments {
        JdbcTemplate database;
        TriadTemplate triad;

        @TriadListener(topic = "Parcels", group = "sms", tags = "shipped || delivered")
        public void sendSms(Order order, ReceivedMessage message) {
            System.out.println(order.id() + " is " + message.tag());
        }
    }
}
