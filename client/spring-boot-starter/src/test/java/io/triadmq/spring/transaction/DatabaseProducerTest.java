package io.triadmq.spring.transaction;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.spring.internal.ProducerTables;
import java.time.Duration;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

final class DatabaseProducerTest {
    /** The senders hold the connections of a small pool, so the start would never get one if each of them waited for it. */
    @Test
    @Timeout(60)
    void send_doesNotWaitForAStartThatAnotherSendHasWaitedForInVain() {
        DataSource source = new DriverManagerDataSource("jdbc:h2:mem:");
        ProducerTables tables = new ProducerTables("triad_", "shop", /* outbox= */ false);
        ReplicaGuard guard =
                new ReplicaGuard("shop", source, tables, new DatabaseProducers(JdbcProducer::builder, tables));
        DatabaseProducer producer =
                new DatabaseProducer("shop", guard, JdbcProducer.builder("shop", source), neverRuns -> {});

        assertThrows(DataAccessResourceFailureException.class, () -> producer.get(Duration.ofMillis(1)));
        assertThrows(DataAccessResourceFailureException.class, () -> producer.get(Duration.ofDays(1)));
    }
}
