package io.triadmq.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.Tracing;
import io.triadmq.client.Tracing.Consuming;
import io.triadmq.database.ConnectionPool;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Applications with {@code triadmq.transaction.outbox}. */
final class OutboxModeIT extends ClusterFixture {
    private static final ThreadLocal<String> TENANT = new ThreadLocal<>();

    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
    private String name;

    @BeforeEach
    void createTopic() {
        name = "t" + UUID.randomUUID();
        cluster.createTopic(name, 1);
    }

    @AfterEach
    void leaveTenant() {
        TENANT.remove();
    }

    final class Receiver {
        @TriadListener(topic = "${name}", group = "${name}", orderly = true, fromBeginning = true)
        void receive(String text, ReceivedMessage message) {
            received.add(message.property("tenant") + " " + text);
        }
    }

    /** Copies the thread's context into each message, as a tracer does. */
    static final class TenantTracing implements Tracing {
        @Override
        public Sending sending(Tracing.Send send, BiConsumer<String, String> properties) {
            properties.accept("tenant", String.valueOf(TENANT.get()));
            return (stored, failure) -> {};
        }

        @Override
        public Consuming consuming(Tracing.Consumption consumption) {
            return consumed -> {};
        }
    }

    @Test
    void applicationWithListenersAndTenants_startsCommitsAndIsHealthy_withoutABroker() throws Exception {
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return TENANT.get();
            }
        };
        router.setTargetDataSources(Map.of(
                "a",
                new DriverManagerDataSource(TestApplication.newH2Url()),
                "b",
                new DriverManagerDataSource(TestApplication.newH2Url())));
        router.initialize();
        JdbcTransactionManager manager = new JdbcTransactionManager(router);
        cluster.killLeader();
        try (var context = application(manager)) {
            TriadTemplate triad = context.getBean(TriadTemplate.class);
            for (String tenant : List.of("a", "b")) {
                TENANT.set(tenant);
                new TransactionTemplate(manager).executeWithoutResult(status -> {
                    triad.send(name, tenant, "rolled back");
                    status.setRollbackOnly();
                });
                new TransactionTemplate(manager).executeWithoutResult(status -> triad.send(name, tenant, "inside"));
                triad.send(name, tenant, "outside");
            }

            MeterRegistry meters = context.getBean(MeterRegistry.class);
            await(() -> meters.get("triadmq.outbox.rows").gauge().value() == 4);
            await(() -> meters.get("triadmq.outbox.oldest.age").timeGauge().value() > 0);
            HealthIndicator indicator = context.getBean(HealthIndicator.class);
            await(() -> !indicator.health().toString().contains("not answered yet"));
            Health health = indicator.health();
            assertEquals(Status.UP, health.getStatus());
            assertTrue(health.getDetails().get("outbox").toString().contains("b={rows=2"), health::toString);

            cluster.restartKilledNodes();
            assertEquals(
                    List.of("a inside", "a outside", "b inside", "b outside"),
                    Stream.of(next(received), next(received), next(received), next(received))
                            .sorted(Comparator.comparing(text -> text.charAt(0)))
                            .toList());
            await(() -> meters.get("triadmq.outbox.rows").gauge().value() == 0);
            assertTrue(meters.get("triadmq.producer.messages")
                            .tag("outcome", "stored")
                            .counter()
                            .count()
                    >= 4);
            assertEquals(
                    0,
                    meters.get("triadmq.producer.messages")
                            .tag("outcome", "one_way")
                            .counter()
                            .count());
        } finally {
            cluster.restartKilledNodes();
        }
    }

    @Tag("release")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keyedSendAfterTheCommit_keepsItsOrder_withoutASecondConnection(boolean jpa) throws Exception {
        try (ConnectionPool.Open one = ConnectionPool.HIKARI.open(TestApplication.newH2Url(), 1, Isolation.DEFAULT)) {
            LocalContainerEntityManagerFactoryBean factory = new TestApplication().entityManagerFactory(one);
            factory.afterPropertiesSet();
            PlatformTransactionManager manager =
                    jpa ? new JpaTransactionManager(factory.getObject()) : new JdbcTransactionManager(one);
            try (var context = application(manager)) {
                TriadTemplate triad = context.getBean(TriadTemplate.class);
                TENANT.set("a");
                new TransactionTemplate(manager).executeWithoutResult(status -> {
                    triad.send(name, "key", "inside");
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCommit() {
                            triad.send(name, "key", "committed");
                        }

                        @Override
                        public void afterCompletion(int outcome) {
                            triad.send(name, "key", "completed");
                        }
                    });
                });

                assertEquals(
                        List.of("a inside", "a committed", "a completed"),
                        List.of(next(received), next(received), next(received)));
            } finally {
                factory.destroy();
            }
        }
    }

    /** Spring's test framework keeps the contexts of earlier test classes open. */
    @Test
    void twoContextsOnOneDatabaseAndCluster_bothPassTheirTimersToAdvanceTime() throws Exception {
        DataSource source = new DriverManagerDataSource(TestApplication.newH2Url());
        try (var first = application(new JdbcTransactionManager(source));
                var second = application(new JdbcTransactionManager(source))) {
            for (var context : List.of(first, second)) {
                context.getBean(TriadTemplate.class).schedule(name, context.getId(), Duration.ofHours(1), "due");
                cluster.advanceTime(Duration.ofHours(1));
                assertEquals("null due", next(received));
            }
        }
    }

    private AnnotationConfigApplicationContext application(PlatformTransactionManager manager) {
        return start(
                Map.of("name", name, "spring.application.name", name, "triadmq.transaction.outbox", true), beans -> {
                    beans.registerBean(PlatformTransactionManager.class, () -> manager);
                    beans.registerBean(Receiver.class, () -> new Receiver());
                    beans.registerBean(SimpleMeterRegistry.class, () -> new SimpleMeterRegistry());
                    beans.register(TenantTracing.class);
                });
    }
}
