package manual.develop.tracing;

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

/** The fragments of docs/develop/tracing.md. */
abstract class Fragments extends manual.SnippetContext {
    void line6() throws Exception {
        Tracing tracing = new MicrometerMetrics(registry).and(new OpenTelemetryTracing(openTelemetry)); // one for all clients
        Producer.builder("shop").tracing(tracing).build();
        PushConsumer.builder("billing").subscribe("Orders", "*").tracing(tracing).start(listener);
    }

    void line30() throws Exception {
        TraceTopic traces = TraceTopic.create(); // one for all clients; close it after them
        Producer.builder("shop").tracing(traces).build();
    }

    abstract static class Line45 extends Fragments {
        JdbcTemplate database;
        TriadTemplate triad;

        @Bean
        TraceTopic traces() {
            return TraceTopic.create(); // finds the NameServers through NAMESRV_ADDR
        }
    }
}
