package io.triadmq.chaos.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.zaxxer.hikari.HikariDataSource;
import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.SendException;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcTransaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** A service that makes transfers or applies them. It ends with its standard input, so it never outlives the test. */
final class LedgerProcess {
    static final String TOPIC = "Ledger";
    static final String GROUP = "ledger";
    static final String READY = "READY";

    /** Precedes the id of a transaction whose commit has returned. */
    static final String COMMITTED = "COMMITTED ";

    static final int ACCOUNTS = 200;
    static final int UNRESOLVED_TRANSFERS = 20;

    /** Input gives the transfers full speed for this long. Otherwise they are slow, so that restarts get the CPU. */
    private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(600);

    private static final AtomicLong LAST_INPUT = new AtomicLong(System.nanoTime());

    enum Role {
        TRANSFER,
        /** Commits every second of its transfers, and tells the brokers no outcome. */
        LEAVE_UNRESOLVED,
        APPLY
    }

    private LedgerProcess() {}

    public static void main(String[] arguments) throws Exception {
        Role role = Role.valueOf(arguments[0]);
        HikariDataSource pool = pool(arguments[2]);
        JdbcProducer producer = JdbcProducer.builder(role == Role.APPLY ? "replica" : GROUP, pool)
                .nameServers(arguments[1])
                .outbox(Boolean.parseBoolean(arguments[3]))
                .sendTimeout(Duration.ofSeconds(30))
                .build();
        switch (role) {
            case TRANSFER -> IntStream.range(0, 8).forEach(i -> new Thread(() -> transferForever(producer)).start());
            case LEAVE_UNRESOLVED -> leaveUnresolved(producer, pool);
            case APPLY ->
                PushConsumer.builder("replica")
                        .nameServers(arguments[1])
                        .startPosition(StartPosition.first())
                        .subscribe(TOPIC, "*")
                        .start(producer.once("replica", LedgerProcess::apply).orderly());
        }
        System.out.println(READY);
        while (System.in.read() >= 0) {
            LAST_INPUT.set(System.nanoTime());
        }
        Runtime.getRuntime().halt(0);
    }

    static HikariDataSource pool(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMinimumIdle(0);
        pool.setConnectionTimeout(5_000);
        return pool;
    }

    private static void transferForever(JdbcProducer producer) {
        while (true) {
            if (System.nanoTime() - LAST_INPUT.get() > BURST_NANOS) {
                LockSupport.parkNanos(BURST_NANOS);
            }
            try {
                String id = producer.call(tx -> {
                    transfer(tx);
                    if (ThreadLocalRandom.current().nextInt(20) == 0) {
                        throw new SQLException("rolled back on purpose");
                    }
                    return tx.id();
                });
                System.out.println(COMMITTED + id);
            } catch (SQLException | SendException e) {
                System.err.println(e);
            }
        }
    }

    private static void leaveUnresolved(JdbcProducer producer, DataSource pool) throws SQLException {
        for (int i = 0; i < UNRESOLVED_TRANSFERS; i++) {
            try (Connection connection = pool.getConnection()) {
                connection.setAutoCommit(false);
                JdbcTransaction tx = producer.join(connection);
                transfer(tx);
                tx.prepare();
                if (i % 2 == 0) {
                    connection.commit();
                }
            }
        }
    }

    private static void transfer(JdbcTransaction tx) throws SQLException {
        int from = ThreadLocalRandom.current().nextInt(ACCOUNTS - 1);
        int to = ThreadLocalRandom.current().nextInt(from + 1, ACCOUNTS);
        long amount = ThreadLocalRandom.current().nextLong(1, 1_000_000_000);
        Statements.update(tx.connection(), "INSERT INTO transfer VALUES (?)", tx.id());
        book(tx, from, -amount);
        book(tx, to, amount);
    }

    private static void book(JdbcTransaction tx, int account, long amount) throws SQLException {
        Statements.update(
                tx.connection(),
                "UPDATE account SET version = version + 1, balance = balance + ? WHERE id = ?",
                amount,
                account);
        Long version = Statements.number(tx.connection(), "SELECT version FROM account WHERE id = ?", account);
        tx.send(new Message(TOPIC, (account + " " + version + " " + amount + " " + tx.id()).getBytes(UTF_8))
                .withShardingKey("account-" + account));
    }

    /** Applies any message, and counts those that do not have the account's next version. */
    private static void apply(ReceivedMessage message, JdbcTransaction tx) throws SQLException {
        long[] fields = Stream.of(new String(message.body(), UTF_8).split(" ", -1))
                .limit(3)
                .mapToLong(Long::parseLong)
                .toArray();
        Statements.update(
                tx.connection(),
                "UPDATE mirror SET misplaced = misplaced + CASE WHEN version + 1 = ? THEN 0 ELSE 1 END,"
                        + " version = version + 1, balance = balance + ? WHERE id = ?",
                fields[1],
                fields[2],
                fields[0]);
    }
}
