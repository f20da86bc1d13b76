package io.triadmq.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.zaxxer.hikari.HikariDataSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/** With {@code spring.threads.virtual.enabled}, each request has a new thread, and thousands of them share a few connections. */
final class VirtualThreadsIT extends ClusterFixture {
    private static final int THREADS = 3_000;
    private static final int KEYS = 10;
    private static final int ROLLBACK_EVERY = 3;

    record Counted(int value) {}

    static final class RolledBack extends RuntimeException {}

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement
    static class Database {
        @Bean
        HikariDataSource pool() {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(TestApplication.newH2Url());
            pool.setConnectionTimeout(TimeUnit.MINUTES.toMillis(3));
            JdbcTemplate database = new JdbcTemplate(pool);
            database.execute("CREATE TABLE counter (id INT PRIMARY KEY, total INT)");
            IntStream.range(0, KEYS).forEach(key -> database.update("INSERT INTO counter VALUES (?, 0)", key));
            return pool;
        }

        @Bean
        JdbcTransactionManager transactionManager(DataSource pool) {
            return new JdbcTransactionManager(pool);
        }
    }

    static class Counters {
        private final JdbcTemplate database;
        private final TriadTemplate triad;

        Counters(DataSource pool, TriadTemplate triad) {
            this.database = new JdbcTemplate(pool);
            this.triad = triad;
        }

        /** The row's lock orders the transactions of a key, so its messages must count up without a gap. */
        @Transactional
        void increment(String topic, int key, boolean rollBack) {
            database.update("UPDATE counter SET total = total + 1 WHERE id = ?", key);
            int total = database.queryForObject("SELECT total FROM counter WHERE id = ?", Integer.class, key);
            triad.send(topic, "key" + key, new Counted(total));
            if (rollBack) {
                throw new RolledBack();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void transactionsOfThousandsOfVirtualThreads_deliverExactlyTheCommittedSendsInOrder(boolean outbox)
            throws Exception {
        String topic = outbox ? "CountedInOutbox" : "Counted";
        cluster.createTopic(topic, 4);
        Map<String, Object> properties = Map.of(
                "spring.threads.virtual.enabled", true, "spring.application.name", topic, SendMode.PROPERTY, outbox);
        try (AnnotationConfigApplicationContext context = start(
                properties,
                beans -> beans.register(Database.class, Counters.class, TaskExecutionAutoConfiguration.class))) {
            Counters counters = context.getBean(Counters.class);
            AsyncTaskExecutor executor = context.getBean("applicationTaskExecutor", AsyncTaskExecutor.class);
            CountDownLatch started = new CountDownLatch(THREADS);
            List<Future<?>> requests = new ArrayList<>();
            for (int i = 0; i < THREADS; i++) {
                int key = i % KEYS;
                boolean rollBack = i % ROLLBACK_EVERY == 0;
                requests.add(executor.submit(() -> {
                    assertTrue(Thread.currentThread().isVirtual());
                    started.countDown();
                    started.await();
                    if (rollBack) {
                        assertThrows(RolledBack.class, () -> counters.increment(topic, key, true));
                    } else {
                        counters.increment(topic, key, false);
                    }
                    return null;
                }));
            }
            for (Future<?> request : requests) {
                request.get(5, TimeUnit.MINUTES);
            }

            int commits = THREADS - THREADS / ROLLBACK_EVERY;
            await(() ->
                    bodiesByKey(topic).values().stream().mapToInt(List::size).sum() >= commits);
            List<String> expected = IntStream.rangeClosed(1, commits / KEYS)
                    .mapToObj(value -> "{\"value\":" + value + "}")
                    .toList();
            Map<String, List<String>> delivered = bodiesByKey(topic);
            IntStream.range(0, KEYS).forEach(key -> assertEquals(expected, delivered.get("key" + key), "key" + key));
        }
    }

    private Map<String, List<String>> bodiesByKey(String topic) {
        Map<String, List<String>> bodies = new TreeMap<>();
        cluster.admin()
                .messages()
                .browse(
                        topic,
                        0,
                        message -> bodies.computeIfAbsent(message.shardingKey(), _ -> new ArrayList<>())
                                .add(new String(message.body(), UTF_8)));
        return bodies;
    }
}
