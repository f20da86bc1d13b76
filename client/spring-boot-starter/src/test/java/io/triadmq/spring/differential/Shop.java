package io.triadmq.spring.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.Message;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcTransaction;
import io.triadmq.protocol.transaction.TransactionFilter;
import io.triadmq.spring.ListenerInterceptor;
import io.triadmq.spring.SendMode;
import io.triadmq.spring.TriadListener;
import io.triadmq.spring.TriadTemplate;
import io.triadmq.spring.autoconfigure.TriadAutoConfiguration;
import io.triadmq.spring.transaction.Databases;
import io.triadmq.testing.Waiter;
import io.triadmq.testkit.EmbeddedCluster;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** An application with one connection pool, which can run a transaction without the library and through each of its APIs. */
final class Shop implements AutoCloseable {
    enum Api {
        NONE,
        RUN,
        JOIN,
        ONCE,
        SPRING,
        SPRING_ONCE
    }

    interface Sender {
        void send(String body) throws SQLException;
    }

    interface Body {
        void run(Connection connection, Sender sender) throws SQLException;
    }

    private record Job(Body body, CompletableFuture<Boolean> end) {}

    final String topic;
    final JdbcProducer producer;
    private final EmbeddedCluster cluster;
    private final DataSource pool;
    private final AnnotationConfigApplicationContext spring = new AnnotationConfigApplicationContext();
    private final Map<String, Job> jobs = new ConcurrentHashMap<>();

    /** The job that this listener thread runs. */
    @SuppressWarnings("ThreadLocalUsage") // Few shops exist, and their threads end with them.
    private final ThreadLocal<Job> running = new ThreadLocal<>();

    Shop(EmbeddedCluster cluster, String topic, DataSource pool) throws SQLException {
        this(cluster, topic, pool, SendMode.OUTBOX);
    }

    Shop(EmbeddedCluster cluster, String topic, DataSource pool, boolean outbox) throws SQLException {
        this.topic = topic;
        this.cluster = cluster;
        this.pool = pool;
        cluster.createTopic(topic, 1);
        cluster.createTopic(topic + "-jobs", 1);
        producer = JdbcProducer.builder(topic, pool)
                .nameServers(cluster.nameServers())
                .sendTimeout(Duration.ofMinutes(1))
                .outbox(outbox)
                .build();
        spring.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource(
                        "test",
                        Map.of(
                                "spring.application.name",
                                topic + "-spring",
                                "triadmq.name-servers",
                                cluster.nameServers(),
                                "triadmq.producer.send-timeout",
                                "60s",
                                "triadmq.transaction.outbox",
                                outbox,
                                "jobs",
                                topic + "-jobs")));
        spring.registerBean(DataSource.class, () -> new DelegatingDataSource(pool));
        spring.registerBean(ListenerInterceptor.class, () -> this::reportEnd);
        spring.registerBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(springSource()));
        spring.registerBean(Listeners.class, () -> new Listeners(this));
        spring.register(TriadAutoConfiguration.class);
        spring.refresh();
    }

    /** Runs and commits a transaction. Unless the isolation is DEFAULT, the API's usual call sets it on the connection. */
    void transaction(Api api, Isolation isolation, Body body) throws Exception {
        Body isolated = (connection, sender) -> {
            if (isolation != Isolation.DEFAULT) {
                connection.setTransactionIsolation(isolation.value());
            }
            body.run(connection, sender);
        };
        switch (api) {
            case NONE, JOIN -> onOwnConnection(api, isolated);
            case RUN -> producer.run(tx -> run(isolated, tx));
            case ONCE -> producer.dedupStore(topic).runOnce(UUID.randomUUID().toString(), tx -> run(isolated, tx));
            case SPRING -> {
                TransactionTemplate template = new TransactionTemplate(spring.getBean(JdbcTransactionManager.class));
                template.setIsolationLevel(isolation.value());
                template.executeWithoutResult(status -> runInSpring(body));
            }
            case SPRING_ONCE -> {
                String id = UUID.randomUUID().toString();
                Job job = new Job(body, new CompletableFuture<>());
                jobs.put(id, job);
                triad().sendNow(triad().message(topic + "-jobs", id).withTag(isolation.name()));
                job.end.get(2, TimeUnit.MINUTES);
            }
        }
    }

    private void onOwnConnection(Api api, Body body) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            connection.setAutoCommit(false);
            if (api == Api.NONE) {
                body.run(connection, text -> {});
                connection.commit(); // After an exception, the pool rolls back.
                return;
            }
            try (JdbcTransaction tx = producer.join(connection)) {
                try {
                    body.run(connection, text -> tx.send(message(text)));
                    tx.commit();
                } catch (SQLException e) {
                    connection.rollback();
                    tx.closeAfterRollback();
                    throw e;
                }
            }
        }
    }

    private void run(Body body, JdbcTransaction tx) throws SQLException {
        body.run(tx.connection(), text -> tx.send(message(text)));
    }

    /** The sharding key is the text before the first blank. */
    Message message(String text) {
        return new Message(topic, text.getBytes(UTF_8)).withShardingKey(text.split(" ", 2)[0]);
    }

    /** Spring would close the pool if the pool itself were a bean. */
    private DataSource springSource() {
        return spring.getBean(DataSource.class);
    }

    void awaitEmptyOutbox() {
        Waiter.within(Duration.ofMinutes(1))
                .everyMillis(2)
                .until(() -> producer.countOutboxRows() == 0
                        && !spring.getBean(Databases.class).hasOutboxRows());
    }

    /** The delivered bodies in their order, once no message is unresolved or in the outbox table. */
    List<String> delivered() throws InterruptedException {
        awaitEmptyOutbox();
        TransactionFilter ofShop = new TransactionFilter(null, topic, null, null);
        Waiter.within(Duration.ofMinutes(1)).until("a transaction stays open", () -> cluster.admin()
                .transactions()
                .list(ofShop, 1)
                .messages()
                .isEmpty());
        List<String> bodies = new ArrayList<>();
        cluster.admin().messages().browse(topic, 0, message -> bodies.add(new String(message.body(), UTF_8)));
        return bodies;
    }

    private TriadTemplate triad() {
        return spring.getBean(TriadTemplate.class);
    }

    private void runInSpring(Body body) {
        try {
            body.run(DataSourceUtils.getConnection(springSource()), text -> triad().send(message(text)));
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private void runJob(String id) {
        Job job = jobs.remove(id);
        if (job == null) {
            return; // A redelivery.
        }
        running.set(job);
        runInSpring(job.body);
    }

    /** The starter commits a listener's transaction, so only an interceptor sees the error of that commit. */
    private void reportEnd(ListenerInterceptor.Call call) {
        running.remove();
        try {
            call.proceed();
            if (running.get() != null) {
                running.get().end.complete(true);
            }
        } catch (Exception e) {
            if (running.get() == null) {
                throw new IllegalStateException(e);
            }
            running.get().end.completeExceptionally(e);
        }
    }

    @Override
    public void close() {
        try (producer) {
            spring.close();
        }
    }

    @EnableTransactionManagement
    static class Listeners {
        private final Shop shop;

        Listeners(Shop shop) {
            this.shop = shop;
        }

        @TriadListener(topic = "${jobs}", group = "${jobs}", tags = "DEFAULT", once = true, fromBeginning = true)
        void byDefault(String id) {
            shop.runJob(id);
        }

        @Transactional(isolation = Isolation.READ_UNCOMMITTED)
        @TriadListener(
                topic = "${jobs}",
                group = "${jobs}",
                tags = "READ_UNCOMMITTED",
                once = true,
                fromBeginning = true)
        void readUncommitted(String id) {
            shop.runJob(id);
        }

        @Transactional(isolation = Isolation.READ_COMMITTED)
        @TriadListener(topic = "${jobs}", group = "${jobs}", tags = "READ_COMMITTED", once = true, fromBeginning = true)
        void readCommitted(String id) {
            shop.runJob(id);
        }

        @Transactional(isolation = Isolation.REPEATABLE_READ)
        @TriadListener(
                topic = "${jobs}",
                group = "${jobs}",
                tags = "REPEATABLE_READ",
                once = true,
                fromBeginning = true)
        void repeatableRead(String id) {
            shop.runJob(id);
        }

        @Transactional(isolation = Isolation.SERIALIZABLE)
        @TriadListener(topic = "${jobs}", group = "${jobs}", tags = "SERIALIZABLE", once = true, fromBeginning = true)
        void serializable(String id) {
            shop.runJob(id);
        }
    }
}
