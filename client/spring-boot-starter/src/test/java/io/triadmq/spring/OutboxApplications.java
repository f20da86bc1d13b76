package io.triadmq.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.triadmq.client.jdbc.JdbcProducer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Starts applications in outbox mode, and reads their topic, their gauges and their health. Each test has its own topic. */
abstract class OutboxApplications extends ClusterFixture {
    static final ThreadLocal<String> TENANT = new ThreadLocal<>();

    /** The name of the topic and of the application. */
    String name;

    @BeforeEach
    void createTopic() {
        name = "t" + UUID.randomUUID();
        cluster.createTopic(name, 1);
    }

    @AfterEach
    void leaveTenant() {
        TENANT.remove();
    }

    @Override
    boolean outbox() {
        return true;
    }

    AnnotationConfigApplicationContext application(PlatformTransactionManager manager, Map<String, Object> properties) {
        Map<String, Object> all = new HashMap<>(Map.of("spring.application.name", name));
        all.putAll(properties);
        return start(all, beans -> {
            beans.registerBean("main", PlatformTransactionManager.class, () -> manager);
            beans.registerBean(SimpleMeterRegistry.class, () -> new SimpleMeterRegistry());
        });
    }

    /** Starts an application that leaves its tables to a migration tool. */
    AnnotationConfigApplicationContext migratedApplication(DataSource source, boolean outbox) {
        return application(
                new JdbcTransactionManager(source),
                Map.of("triadmq.transaction.create-tables", false, SendMode.PROPERTY, outbox));
    }

    /** Chooses the other database for the tenant "other", and for read-only transactions. */
    static DataSource router(DataSource main, DataSource other) {
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return TransactionSynchronizationManager.isCurrentTransactionReadOnly() ? "other" : TENANT.get();
            }
        };
        router.setDefaultTargetDataSource(main);
        router.setTargetDataSources(Map.of("other", other));
        router.initialize();
        return router;
    }

    void createTables(DataSource source, boolean outbox) throws SQLException {
        JdbcProducer.builder(name, source)
                .nameServers(cluster.nameServers())
                .outbox(outbox)
                .build()
                .close();
    }

    void insertRow(DataSource source, String body) {
        new JdbcTemplate(source)
                .update(
                        "INSERT INTO triad_outbox (producer_group, topic, body) VALUES (?, ?, ?)",
                        name,
                        name,
                        body.getBytes(UTF_8));
    }

    void send(ApplicationContext context, String body) {
        context.getBean(TriadTemplate.class).send(name, "key", body);
    }

    void sendInTransaction(ApplicationContext context, String body) {
        new TransactionTemplate(context.getBean(PlatformTransactionManager.class))
                .executeWithoutResult(status -> send(context, body));
    }

    List<String> bodies() {
        List<String> bodies = new ArrayList<>();
        cluster.admin().messages().browse(name, 0, message -> bodies.add(new String(message.body(), UTF_8)));
        return bodies;
    }

    void awaitBodies(String... expected) {
        await(() -> bodies().size() >= expected.length);
        assertEquals(List.of(expected), bodies());
    }

    static Health health(ApplicationContext context) {
        return context.getBean(HealthIndicator.class).health();
    }

    static String detail(ApplicationContext context, String key) {
        return String.valueOf(health(context).getDetails().get(key));
    }

    /** Null if the gauge does not exist. */
    static Double gauge(ApplicationContext context, String suffix) {
        var gauge = context.getBean(MeterRegistry.class)
                .find("triadmq.outbox." + suffix)
                .gauge();
        return gauge == null ? null : gauge.value();
    }
}
