package io.triadmq.testkit.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.triadmq.client.internal.sql.ConnectionLease;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.OutboxStatus;
import io.triadmq.client.jdbc.internal.database.Schema;
import io.triadmq.client.jdbc.internal.outbox.UnsentRows;
import io.triadmq.database.DatabaseServer;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The outbox mode's promises that need a database server. The tests run behind Druid's filters, which must refuse no statement. */
abstract class OutboxServerContract extends OutboxMistakesContract {
    private final DatabaseServer.Kind kind;
    DatabaseServer server;

    OutboxServerContract(DatabaseServer.Kind kind) {
        this.kind = kind;
    }

    @Override
    String createDatabase(String name) {
        assumeTrue(kind.isInstalled(), kind + " is not installed");
        if (server == null) {
            server = DatabaseServer.start(kind);
        }
        return server.createDatabase(name);
    }

    @Override
    void stopDatabase() {
        if (server != null) {
            server.close();
        }
    }

    @Test
    @Tag("release")
    void frozenRelay_losesItsTurn_andDeliversNothingTwice() throws Exception {
        CountDownLatch frozen = new CountDownLatch(1);
        CountDownLatch thaw = new CountDownLatch(1);
        DataSource freezing = atFirstRound(real -> {
            frozen.countDown();
            thaw.await();
            real.commit();
        });
        insert("key", "a");
        try (JdbcProducer first =
                builder(topic, freezing).sendTimeout(Duration.ofSeconds(2)).build()) {
            assertTrue(frozen.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
            try (JdbcProducer second = relay()) {
                second.run(tx -> tx.send(message("b")));
                awaitBodies("a", "b");
            } finally {
                thaw.countDown();
            }
            first.run(tx -> tx.send(message("c")));
            awaitBodies("a", "b", "c");
        }
    }

    /** Half of the rows are held. {@code -Doutbox.rows=N} sets the table's least size. */
    @Test
    @Tag("release")
    void startRoundsAndStatus_readABoundedPartOfALargeTable() throws Exception {
        String heldTopic = newTopic();
        try (HikariDataSource large = pool(server.createDatabase("large"), 6);
                Connection connection = large.getConnection()) {
            try (JdbcProducer relay = builder(topic, large).build()) {
                insertOn(connection, "key", "held", "topic", heldTopic, "priority", -1);
                awaitStatus(relay, "negative");
            }
            Statements.update(connection, "UPDATE triad_outbox SET priority = NULL, last_error = NULL");
            insertOn(connection, "key", "ready");
            String columns = "producer_group, topic, sharding_key, body, held_key";
            for (int rows = 2; rows < Integer.getInteger("outbox.rows", 130_000); rows *= 2) {
                Statements.update(
                        connection,
                        "INSERT INTO triad_outbox (" + columns + ") SELECT " + columns + " FROM triad_outbox");
            }

            ReadCounter reads = new ReadCounter(kind);
            try (JdbcProducer relay = builder(topic, reads.around(large))
                    .closeTimeout(Duration.ofMillis(1))
                    .build()) {
                assertTrue(relay.outboxStatus().rows() >= OutboxStatus.MAX_COUNT);
                for (String name : List.of(topic, heldTopic)) {
                    await(
                            "several rounds",
                            () -> cluster.admin().content(name).get(0).endOffset() >= 3_000);
                }
            }
            try (ConnectionLease lease = ConnectionLease.readCommitted(reads.around(large))) {
                UnsentRows shown = new UnsentRows(
                        lease.get(), Schema.open(lease.get(), "triad_", /* createTables= */ false), topic);
                assertEquals(
                        List.of(5, 5),
                        List.of(shown.waiting(5).size(), shown.held(5).size()));
            }
            System.out.println(reads);
            // The largest listing has 32,000 rows.
            assertTrue(reads.most() >= OutboxStatus.MAX_COUNT && reads.most() < 50_000, reads::toString);
        }
    }

    @Test
    void relay_leavesItsSessionUnchanged() throws Exception {
        String query = kind == DatabaseServer.Kind.POSTGRESQL
                ? "SELECT current_setting('idle_in_transaction_session_timeout') || current_setting('enable_seqscan')"
                : "SELECT @@session.wait_timeout";
        try (HikariDataSource one = pool(url, 1)) {
            String before;
            try (Connection connection = one.getConnection()) {
                before = Statements.text(connection, query);
            }
            try (JdbcProducer sender = builder(topic, one).build()) {
                sender.run(tx -> tx.send(message("a")));
                awaitBodies("a");
                try (Connection connection = one.getConnection()) {
                    assertEquals(before, Statements.text(connection, query));
                }
            }
        }
    }
}
