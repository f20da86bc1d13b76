package io.triadmq.chaos.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.zaxxer.hikari.HikariDataSource;
import io.triadmq.client.Message;
import io.triadmq.client.SendException;
import io.triadmq.client.SendResult;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcTransaction;
import io.triadmq.client.produce.Producer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The application of {@link ShopKillIT}. Its threads take numbered steps from the sequence {@code step}, up to the number in table
 * {@code goal}. It ends with its standard input, so it never outlives the test.
 */
final class ShopProcess {
    static final String TOPIC = "Shop";
    static final String READY = "READY";

    /** Precedes the message id and the queue offset of a plain send that succeeded. */
    static final String SENT = "SENT ";

    static final int STEPS_PER_KEY = 2;
    static final int STEPS_PER_NAME = 3;

    /** So many steps lie between two changes of a name, so that some timeouts are due by then. */
    private static final int NAMES_PER_ROUND = 50;

    private static final int THREADS = 8;
    private static final Duration SEND_TIMEOUT = Duration.ofSeconds(10);

    enum Role {
        /** Changes an order in a transaction, and then sends the order's committed version without one. */
        MIXED,
        /** Stores an order with a delayed message, and rolls every third back after its message is stored. */
        DELAYED,
        /** Sets, replaces or cancels an order's timeout, and records that in table {@code changes}. */
        NAMED
    }

    private final HikariDataSource pool;
    private final JdbcProducer transactions;
    private final Producer plain;

    private ShopProcess(String nameServers, String url, boolean outbox) throws SQLException {
        pool = LedgerProcess.pool(url);
        transactions = JdbcProducer.builder("shop", pool)
                .nameServers(nameServers)
                .outbox(outbox)
                .sendTimeout(SEND_TIMEOUT)
                .build();
        plain = Producer.builder("plain")
                .nameServers(nameServers)
                .sendTimeout(SEND_TIMEOUT)
                .build();
    }

    public static void main(String[] arguments) throws Exception {
        Role role = Role.valueOf(arguments[0]);
        ShopProcess shop = new ShopProcess(arguments[1], arguments[2], Boolean.parseBoolean(arguments[3]));
        for (int i = 0; i < THREADS; i++) {
            new Thread(() -> shop.work(role)).start();
        }
        System.out.println(READY);
        System.in.readAllBytes();
        Runtime.getRuntime().halt(0);
    }

    private void work(Role role) {
        while (true) {
            try {
                long step = number(
                        "SELECT CASE WHEN (SELECT last_value FROM step) < n THEN nextval('step') ELSE -1 END FROM goal");
                if (step < 0) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
                } else if (role == Role.MIXED) {
                    changeAndReport(step);
                } else if (role == Role.NAMED) {
                    changeTimeout(step);
                } else {
                    placeWithTimeout(step);
                }
            } catch (SQLException | SendException e) {
                System.err.println(e);
            }
        }
    }

    /** Neighbouring steps have the same key, so threads of both processes work on it at the same time. */
    private void changeAndReport(long step) throws SQLException {
        // The steps after the last key make up for those that a kill has cut short.
        long key = number(
                "SELECT COALESCE((SELECT id FROM orders WHERE id = ?), (SELECT MIN(id) FROM orders WHERE version = 0), 0)",
                step / STEPS_PER_KEY);
        transact(step % 11 != 0, tx -> {
            long version = Statements.number(
                    tx.connection(), "UPDATE orders SET version = version + 1 WHERE id = ? RETURNING version", key);
            tx.send(message(key, "changed " + version));
        });
        long committed = number("SELECT version FROM orders WHERE id = ?", key);
        SendResult sent = plain.send(message(key, "seen " + committed));
        System.out.println(SENT + sent.msgId() + " " + sent.queueOffset());
    }

    private void placeWithTimeout(long step) throws SQLException {
        long delay = step % 4 == 0 ? 1_000 : step * 37 % 8_000;
        long due = System.currentTimeMillis() + delay;
        Message timeout = message(step, "due " + due);
        transact(step % 3 != 0, tx -> {
            Statements.update(tx.connection(), "INSERT INTO orders VALUES (?, 1)", step);
            tx.send(
                    switch ((int) (step % 4)) {
                        case 0 -> timeout.withDelayLevel(1);
                        case 1 -> timeout.withDeliverAt(Instant.ofEpochMilli(due));
                        default -> timeout.withDelay(Duration.ofMillis(delay));
                    });
        });
    }

    /** Rolls every 11th transaction back after its message is stored. */
    private void changeTimeout(long step) throws SQLException {
        long order = step / (STEPS_PER_NAME * NAMES_PER_ROUND) * NAMES_PER_ROUND + step % NAMES_PER_ROUND;
        String name = Long.toString(order);
        try (Connection connection = pool.getConnection()) {
            connection.setAutoCommit(false);
            try (JdbcTransaction tx = transactions.join(connection)) {
                long version = Statements.number(
                        tx.connection(),
                        "INSERT INTO orders VALUES (?, 1) ON CONFLICT (id) DO UPDATE SET version = orders.version + 1 RETURNING version",
                        order);
                boolean cancels = version > 1 && (order + version) % 3 == 0;
                long due = System.currentTimeMillis() + step * 37 % 5_000;
                if (cancels) {
                    tx.cancel(TOPIC, name);
                } else {
                    tx.send(message(order, "step " + step).withName(name).withDeliverAt(Instant.ofEpochMilli(due)));
                }
                tx.prepare();
                Statements.update(
                        connection,
                        "INSERT INTO changes VALUES (?, ?, ?, ?, ?, ?)",
                        step,
                        order,
                        version,
                        cancels,
                        due,
                        System.currentTimeMillis());
                if (step % 11 == 0) {
                    connection.rollback();
                } else {
                    connection.commit();
                }
            }
        }
    }

    private interface Work {
        void run(JdbcTransaction tx) throws SQLException;
    }

    private void transact(boolean commit, Work work) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            connection.setAutoCommit(false);
            try (JdbcTransaction tx = transactions.join(connection)) {
                work.run(tx);
                if (commit) {
                    tx.commit();
                } else {
                    tx.prepare();
                    connection.rollback();
                }
            }
        }
    }

    private static Message message(long key, String body) {
        return new Message(TOPIC, body.getBytes(UTF_8)).withShardingKey(Long.toString(key));
    }

    private long number(String sql, Object... values) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            return Statements.number(connection, sql, values);
        }
    }
}
