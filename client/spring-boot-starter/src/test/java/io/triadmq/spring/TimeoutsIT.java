package io.triadmq.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.backoff.FixedBackOff;

/** Named delayed messages of {@link TriadTemplate}, with the testkit's time. */
class TimeoutsIT extends ClusterFixture {
    private static final String TOPIC = "Timeouts";
    private static final Duration HALF_HOUR = Duration.ofMinutes(30);

    static final class Timeouts {
        final BlockingQueue<String> expired = new LinkedBlockingQueue<>();

        @TriadListener(topic = TOPIC, group = "timeouts", orderly = true, fromBeginning = true)
        void expire(String order) {
            expired.add(order);
        }
    }

    static final class AllHeaders {
        final BlockingQueue<Object> seen = new LinkedBlockingQueue<>();

        @TriadListener(topic = "Deadlines", group = "headers", fromBeginning = true)
        void expire(
                Message<String> message,
                @Header(TriadHeaders.NAME) long name,
                @Header(TriadHeaders.RECEIVED_NAME) String receivedName,
                @Header(TriadHeaders.SHARDING_KEY) String key,
                @Header(TriadHeaders.TAG) String tag,
                @Header(TriadHeaders.KEYS) List<String> keys,
                @Header(TriadHeaders.DELAY) Duration delay,
                @Header(TriadHeaders.DELAY) Optional<Instant> due,
                @Header(TriadHeaders.RECEIVED_SENT_AT) OffsetDateTime sentAt,
                @Header(TriadHeaders.RECEIVED_TOPIC) String topic,
                @Header(TriadHeaders.RECEIVED_ID) String id,
                @Header(TriadHeaders.RECEIVED_QUEUE) String queue,
                @Header(TriadHeaders.RECEIVED_OFFSET) long offset,
                @Header(TriadHeaders.RECEIVED_RETRIES) int retries) {
            seen.add(List.of(
                    name,
                    receivedName,
                    key,
                    tag,
                    keys,
                    delay,
                    Duration.between(sentAt.toInstant(), due.orElseThrow()),
                    topic,
                    offset,
                    retries));
            if (retries == 0) {
                throw new IllegalStateException(id + " of " + queue + " fails once");
            }
            seen.add(message);
        }
    }

    @Test
    void timeout_hasEveryHeader_alsoInItsRetry_andIsSentOnAsAPlainMessage() throws InterruptedException {
        cluster.createTopic("Deadlines", 1);
        AllHeaders listener = new AllHeaders();
        ListenerErrorHandler handler = failure -> {
            if (!(failure.exception() instanceof IllegalStateException)) {
                listener.seen.add(failure.reason());
            }
            return new BackOffErrorHandler(new FixedBackOff(1, 1)).handle(failure);
        };
        try (var context = start(Map.of(), beans -> {
            beans.registerBean(AllHeaders.class, () -> listener);
            beans.registerBean(ListenerErrorHandler.class, () -> handler);
        })) {
            TriadTemplate triad = context.getBean(TriadTemplate.class);
            triad.send(triad.message("Deadlines", "text")
                    .withName("17")
                    .withDelay(HALF_HOUR)
                    .withTag("unpaid")
                    .withKeys(List.of("a,b", "c")));
            cluster.advanceTime(HALF_HOUR);

            for (int retries = 0; retries < 2; retries++) {
                assertEquals(
                        List.of(
                                17L,
                                "17",
                                "17",
                                "unpaid",
                                List.of("a,b", "c"),
                                HALF_HOUR,
                                HALF_HOUR,
                                "Deadlines",
                                0L,
                                retries),
                        next(listener.seen));
            }
            var forwarded = triad.message("Other", next(listener.seen));
            assertFalse(forwarded.isDelayed() || forwarded.name() != null, forwarded::toString);
        }
    }

    @Test
    void deadlineThatHasPassed_isDueAtOnce() {
        cluster.createTopic("Passed", 1);
        try (var context = start(
                Map.of("triadmq.listener.groups.timeouts.topic", "Passed"),
                beans -> beans.registerBean(Timeouts.class))) {
            TriadTemplate triad = context.getBean(TriadTemplate.class);
            triad.scheduleAt("Passed", 1, Instant.now().plus(HALF_HOUR), "replaced");
            triad.schedule("Passed", 1, Duration.ofMillis(-1), "negative");
            triad.scheduleAt("Passed", 2, Instant.EPOCH, "long ago");
            triad.scheduleAt("Passed", 3, Instant.now().plus(HALF_HOUR), "not due");
            context.getBean(TriadListeners.class).awaitIdle(Duration.ofMinutes(1));
            assertEquals(Set.of("negative", "long ago"), Set.copyOf(context.getBean(Timeouts.class).expired));
        }
    }

    record Expiry(JdbcTemplate database, BlockingQueue<String> steps) {
        @TriadListener(topic = "Races", group = "expiry", fromBeginning = true, orderly = true)
        void expire(String order) {
            steps.add("fired");
            database.update("UPDATE orders SET state = 'expired' WHERE id = ? AND state = 'unpaid'", order);
        }
    }

    @Test
    void timeoutThatFiresBeforeTheCancelCommits_losesAgainstAConditionalUpdate() {
        cluster.createTopic("Races", 1);
        DataSource source = new DriverManagerDataSource(TestApplication.newH2Url());
        JdbcTemplate database = new JdbcTemplate(source);
        database.execute(
                "CREATE TABLE orders (id VARCHAR(9), state VARCHAR(9)); INSERT INTO orders VALUES ('1', 'unpaid')");
        Expiry expiry = new Expiry(database, new LinkedBlockingQueue<>());
        try (var context = start(Map.of(), beans -> {
            beans.registerBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(source));
            beans.registerBean(Expiry.class, () -> expiry);
        })) {
            TriadTemplate triad = context.getBean(TriadTemplate.class);
            triad.schedule("Races", 1, HALF_HOUR, "1");
            new TransactionTemplate(context.getBean(JdbcTransactionManager.class)).executeWithoutResult(status -> {
                database.update("UPDATE orders SET state = 'paid' WHERE id = '1' AND state = 'unpaid'");
                triad.cancel("Races", 1);
                cluster.advanceTime(HALF_HOUR);
                await(() -> expiry.steps().contains("fired"));
            });
            context.getBean(TriadListeners.class).awaitIdle(Duration.ofMinutes(1));
            assertEquals("paid", database.queryForObject("SELECT state FROM orders", String.class));
        }
    }

    @Test
    void cancel_countsOutsideATransaction_andInsideOneThatCommits() throws InterruptedException {
        cluster.createTopic(TOPIC, 1);
        DataSource database = new DriverManagerDataSource(TestApplication.newH2Url());
        JdbcTransactionManager manager = new JdbcTransactionManager(database);
        try (AnnotationConfigApplicationContext context = start(Map.of(), beans -> {
            beans.registerBean(DataSource.class, () -> database);
            beans.registerBean(JdbcTransactionManager.class, () -> manager);
            beans.registerBean(Timeouts.class);
        })) {
            TriadTemplate triad = context.getBean(TriadTemplate.class);
            TransactionTemplate transactions = new TransactionTemplate(context.getBean(JdbcTransactionManager.class));
            transactions.executeWithoutResult(status -> triad.schedule(TOPIC, 1, HALF_HOUR, "cancelled outside"));
            triad.schedule(TOPIC, 2, HALF_HOUR, "cancelled inside");
            triad.schedule(TOPIC, 3, HALF_HOUR, "replaced");
            triad.cancel(TOPIC, 1);
            transactions.executeWithoutResult(status -> {
                triad.cancel(TOPIC, 2);
                triad.schedule(TOPIC, 3, HALF_HOUR, "unpaid");
            });
            transactions.executeWithoutResult(status -> {
                triad.cancel(TOPIC, 3);
                status.setRollbackOnly();
            });

            cluster.advanceTime(HALF_HOUR);

            BlockingQueue<String> expired = context.getBean(Timeouts.class).expired;
            assertEquals("unpaid", next(expired));
            await(() -> Stream.of("1", "2", "3")
                    .allMatch(name ->
                            cluster.admin().messages().byName(TOPIC, name).isEmpty()));
            triad.send(TOPIC, "last");
            assertEquals("last", next(expired));
        }
    }
}
