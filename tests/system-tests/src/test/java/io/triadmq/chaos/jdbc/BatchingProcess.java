package io.triadmq.chaos.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.Message;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.consume.PushConsumerBuilder;
import io.triadmq.client.consume.dedup.OnceListener;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcTransaction;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;

/**
 * The application of {@link BatchedOnceKillIT}. It applies each message with a batched {@code once} listener, and forwards it. It ends
 * with its standard input, so it never outlives the test.
 */
final class BatchingProcess {
    static final String INPUT = "Steps";
    static final String OUTPUT = "Applied";
    static final String GROUP = "ledger";
    static final String READY = "READY";

    /** Precedes the body of a message that has used an attempt. */
    static final String RETRIED = "RETRIED ";

    /** Precedes the body of a message whose effect was the victim of a deadlock. */
    static final String DEADLOCK = "DEADLOCK ";

    /** What the effect does after it has recorded and forwarded the message. */
    enum Action {
        NOTHING,
        LOCK_1_THEN_2,
        LOCK_2_THEN_1,
        THROW,
        SWALLOW_SQL_ERROR;

        boolean isBad() {
            return this == THROW || this == SWALLOW_SQL_ERROR;
        }
    }

    private BatchingProcess() {}

    /** The arguments are the NameServers, the database's URL, whether to use {@code keysInParallel}, and whether to use the outbox mode. */
    public static void main(String[] arguments) throws Exception {
        JdbcProducer producer = JdbcProducer.builder(GROUP, LedgerProcess.pool(arguments[1]))
                .nameServers(arguments[0])
                .outbox(Boolean.parseBoolean(arguments[3]))
                .sendTimeout(Duration.ofSeconds(60))
                .build();
        PushConsumerBuilder consumer = PushConsumer.builder(GROUP)
                .nameServers(arguments[0])
                .startPosition(StartPosition.first())
                .subscribe(INPUT, "*")
                .threads(4)
                .maxReconsumeTimes(1)
                .suspendTime(Duration.ofMillis(10));
        if (Boolean.parseBoolean(arguments[2])) {
            consumer.keysInParallel();
        }
        consumer.start(OnceListener.by(BatchingProcess::body, producer.dedupStore(GROUP), BatchingProcess::apply)
                .batched()
                .orderly());
        System.out.println(READY);
        System.in.readAllBytes();
        Runtime.getRuntime().halt(0);
    }

    /** A body has the key, the message's number and an {@link Action}. */
    private static void apply(ReceivedMessage message, JdbcTransaction tx) throws SQLException, IOException {
        String body = body(message);
        if (message.reconsumeTimes() > 0) {
            System.out.println(RETRIED + body);
        }
        Statements.update(tx.connection(), "INSERT INTO applied (body) VALUES (?)", body);
        tx.send(new Message(OUTPUT, message.body()).withShardingKey(message.shardingKey()));
        switch (actionOf(body)) {
            case NOTHING -> {}
            case LOCK_1_THEN_2 -> increment(tx, body, 1, 2);
            case LOCK_2_THEN_1 -> increment(tx, body, 2, 1);
            case THROW -> throw new IOException("a bad message");
            case SWALLOW_SQL_ERROR -> {
                try {
                    Statements.number(tx.connection(), "SELECT 1 / 0");
                } catch (SQLException swallowed) {
                    // PostgreSQL has aborted the transaction.
                }
            }
        }
    }

    private static void increment(JdbcTransaction tx, String body, int... rows) throws SQLException {
        try {
            for (int row : rows) {
                Statements.update(tx.connection(), "UPDATE hot SET n = n + 1 WHERE id = ?", row);
                Statements.execute(tx.connection(), "SELECT pg_sleep(0.002)");
            }
        } catch (SQLException e) {
            if ("40P01".equals(e.getSQLState())) {
                System.out.println(DEADLOCK + body);
            }
            throw e;
        }
    }

    static Action actionOf(String body) {
        return Action.valueOf(body.substring(body.lastIndexOf(' ') + 1));
    }

    static String body(ReceivedMessage message) {
        return new String(message.body(), UTF_8);
    }
}
