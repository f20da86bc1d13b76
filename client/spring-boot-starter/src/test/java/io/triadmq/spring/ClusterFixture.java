package io.triadmq.spring;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.spring.autoconfigure.TriadAutoConfiguration;
import io.triadmq.testing.Waiter;
import io.triadmq.testkit.EmbeddedCluster;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.function.Executable;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;

/** One broker for tests that each start applications of their own. */
@Tag("system")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ClusterFixture {
    EmbeddedCluster cluster;

    @BeforeAll
    void startCluster() {
        cluster = EmbeddedCluster.start(1, brokerSettings());
    }

    Map<String, String> brokerSettings() {
        return Map.of();
    }

    boolean outbox() {
        return SendMode.OUTBOX;
    }

    @AfterAll
    void stopCluster() {
        cluster.close();
    }

    AnnotationConfigApplicationContext start(
            Map<String, Object> properties, Consumer<AnnotationConfigApplicationContext> beans) {
        Map<String, Object> all = new HashMap<>(Map.of(
                "triadmq.name-servers", cluster.nameServers(),
                "triadmq.producer.send-timeout", "60s",
                "triadmq.listener.suspend-time", "10ms"));
        all.put(SendMode.PROPERTY, outbox());
        all.putAll(properties);
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", all));
        beans.accept(context);
        context.register(TriadAutoConfiguration.class);
        context.refresh();
        return context;
    }

    static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        return Objects.requireNonNull(queue.poll(60, TimeUnit.SECONDS), "no message arrived");
    }

    static void assertRefused(String cause, Executable work) {
        Throwable failure = assertThrows(RuntimeException.class, work);
        List<String> errors = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .map(Throwable::toString)
                .toList();
        assertTrue(errors.stream().anyMatch(error -> error.contains(cause)), errors.toString());
    }

    static void await(BooleanSupplier condition) {
        Waiter.within(Duration.ofSeconds(60)).until(condition::getAsBoolean);
    }
}
