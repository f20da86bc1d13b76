package io.triadmq.testkit.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.CallResult;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.Message;
import io.triadmq.client.OrderlyListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.dedup.JdbcDedupStore;
import io.triadmq.client.consume.dedup.MemoryDedupStore;
import io.triadmq.client.consume.dedup.OnceListener;
import io.triadmq.client.consume.dedup.OnceListener.MessageEffect;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcTransaction;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The promises of a batched {@code once} listener on every database. The tests call the listener themselves. */
abstract class BatchedOnceContract extends ReusedIdContract {
    @Test
    void batch_appliesEachMessageOnce_inOneTransaction() throws Exception {
        List<ReceivedMessage> input = inputs("a", "b", "c", "d");
        Set<String> transactions = new HashSet<>();
        OnceListener<JdbcTransaction> listener = batched((message, tx) -> {
            transactions.add(tx.id());
            apply(message, tx);
        });
        listener.consume(input.subList(1, 2));
        transactions.clear();
        List<ReceivedMessage> withDuplicate = new ArrayList<>(input);
        withDuplicate.add(3, input.get(0).sentTo(input.get(0).topic()));

        assertEquals("+++++", fates(withDuplicate, listener.orderly().consume(withDuplicate)));
        assertEquals("++++", fates(input, listener.consume(input)));

        assertEquals(1, transactions.size());
        assertEquals(4, increments());
        expectDelivered("b", "a", "c", "d");
    }

    @Test
    void messageThatExpiresDuringTheCall_isLeftToTheConsumer() throws Exception {
        List<ReceivedMessage> input = new ArrayList<>(inputs("a", "b", "stale", "d"));
        input.set(2, input.get(2).expiringIn(Duration.ZERO));

        OrderlyListener.Result result = batched(this::apply).orderly().consume(input);

        assertTrue(result.isLeftForNextCall(input.get(2)));
        expectDelivered("a", "b");
    }

    @Test
    void badMessage_failsAlone() throws Exception {
        List<ReceivedMessage> input = inputs("a", "b", "bad", "d");
        OnceListener<JdbcTransaction> listener = batched((message, tx) -> {
            apply(message, tx);
            if (text(message).equals("bad")) {
                throw new IOException("bad message");
            }
        });

        assertEquals("++--", fates(input, listener.orderly().consume(input)));
        assertEquals(2, increments());
        assertEquals("++-+", fates(input, listener.consume(input)));

        assertEquals(3, increments());
        expectDelivered("a", "b", "d");
    }

    /** PostgreSQL aborts the transaction at an error. The other databases undo only the statement. */
    @ParameterizedTest
    @ValueSource(strings = {"INSERT INTO account VALUES (1, 0)", "ROLLBACK"})
    void effectThatSwallowsAnErrorOrRollsBack_endsAsWithoutBatching(String sql) throws Exception {
        MessageEffect<JdbcTransaction> effect = (message, tx) -> {
            increment(tx.connection(), 1);
            if (text(message).equals("odd")) {
                try {
                    Statements.execute(tx.connection(), sql);
                } catch (SQLException swallowed) {
                    // The effect goes on as if the statement had worked.
                }
            }
        };
        List<ReceivedMessage> input = inputs("a", "odd", "c", "odd");
        OnceListener<JdbcTransaction> plain = producer.once(topic + "-plain", effect);
        String expected = fates(input, ConcurrentListener.Result.each(input, one -> plain.consume(List.of(one))));
        long applied = increments();

        assertEquals(expected, fates(input, batched(effect).consume(input)));

        assertEquals(expected.replace("-", "").length(), applied);
        assertEquals(2 * applied, increments());
        assertEquals(applied, marks());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void unknownCommitOutcome_appliesEachMessageOnce_andUsesNoAttempt(boolean tookEffect) throws Exception {
        List<ReceivedMessage> input = inputs("a", "b", "c");
        AtomicBoolean breaksCommit = new AtomicBoolean();
        Thread caller = Thread.currentThread();
        DataSource unreliable = intercept(DataSource.class, pool, "getConnection", () -> {
            Connection real = pool.getConnection();
            return intercept(Connection.class, real, "commit", () -> {
                boolean breaks = Thread.currentThread().equals(caller) && breaksCommit.getAndSet(false);
                if (!breaks || tookEffect) {
                    real.commit();
                }
                if (breaks) {
                    throw new SQLException("the connection broke", "08006");
                }
                return null;
            });
        });
        try (JdbcProducer sender = builder(topic, unreliable).build()) {
            OnceListener<JdbcTransaction> listener = sender.once(topic, (message, tx) -> increment(tx.connection(), 1))
                    .batched(TIMEOUT);
            for (List<ReceivedMessage> call : List.of(input.subList(0, 2), input.subList(2, 3))) {
                breaksCommit.set(true);
                assertTrue(listener.orderly().consume(call).isConsumed(call));
                assertFalse(breaksCommit.get());
            }
        }

        assertEquals(3, increments());
    }

    @Test
    void transactionThatRunsOutOfTime_commitsItsEffects_andLeavesTheOtherMessagesUnmarked() throws Exception {
        List<ReceivedMessage> input = inputs("a", "b", "c");
        OrderlyListener listener =
                producer.once(topic, this::apply).batched(Duration.ofNanos(1)).orderly();

        OrderlyListener.Result result = listener.consume(input);

        assertEquals("+..", fates(input, result));
        assertEquals(1, marks());
        assertEquals("+++", fates(input, batched(this::apply).consume(input)));
        expectDelivered("a", "b", "c");
    }

    @Test
    void conflictOfASingleMessage_isRepeatedWithoutAnAttempt_butNotForEver() throws Exception {
        List<ReceivedMessage> input = inputs("twice", "always");
        AtomicInteger conflicts = new AtomicInteger();
        OnceListener<JdbcTransaction> listener = batched((message, tx) -> {
            apply(message, tx);
            if (text(message).equals("always") || conflicts.incrementAndGet() <= 3) {
                throw new IllegalStateException(new SQLException("deadlock", "40001"));
            }
        });

        assertEquals("+-", fates(input, listener.orderly().consume(input)));

        expectDelivered("twice");
    }

    /** In a shared transaction, the second transaction would wait for the first effect's lock for ever. */
    @Test
    void effectThatBeginsASecondTransaction_runsAlone() throws Exception {
        List<ReceivedMessage> input = inputs("a", "nested", "c");
        OnceListener<JdbcTransaction> listener = batched((message, tx) -> {
            if (!text(message).equals("nested")) {
                apply(message, tx);
                return;
            }
            try {
                producer.run(second -> apply(message, second));
            } catch (SQLException swallowed) {
                // The batch must fail all the same.
            }
        });

        assertEquals("+++", fates(input, listener.orderly().consume(input)));

        expectDelivered("a", "nested", "c");
    }

    @Test
    void ownKeysInAStoreOfTheApplication_areBatchedExactly() throws Exception {
        List<ReceivedMessage> input = inputs("k ", "k", "none", "k", "nul\0", "K", "x".repeat(256), "j");
        JdbcDedupStore store = new JdbcDedupStore(pool, "own_marks", topic);
        store.createTable();

        for (Duration time : List.of(Duration.ofNanos(1), TIMEOUT)) {
            OnceListener<Connection> listener = OnceListener.by(
                            message -> text(message).equals("none") ? null : text(message),
                            store,
                            (message, connection) -> increment(connection, 1))
                    .batched(time);
            assertEquals("++-+++-+", fates(input, listener.consume(input)));
            assertEquals(5, increments());
        }
    }

    @Test
    void storeWithoutTransactions_cannotBeBatched() {
        OnceListener<?> listener = OnceListener.byMessageId(new MemoryDedupStore(1), (message, none) -> {});

        String error =
                assertThrows(IllegalStateException.class, listener::batched).getMessage();

        assertTrue(error.contains("database transactions"), error);
    }

    private OnceListener<JdbcTransaction> batched(MessageEffect<JdbcTransaction> effect) {
        return producer.once(topic, effect).batched(TIMEOUT);
    }

    private void apply(ReceivedMessage message, JdbcTransaction tx) throws SQLException {
        increment(tx.connection(), 1);
        tx.send(message(text(message)));
    }

    private long marks() throws SQLException {
        return number("SELECT COUNT(*) FROM triad_consumed WHERE scope = ?", topic);
    }

    /** Returns received messages with these bodies, from a topic of their own. */
    List<ReceivedMessage> inputs(String... bodies) throws Exception {
        String source = newTopic();
        producer.run(tx -> {
            for (String body : bodies) {
                tx.send(new Message(source, body.getBytes(UTF_8)).withShardingKey("key"));
            }
        });
        await("the input", () -> messages(source).size() == bodies.length);
        return messages(source);
    }

    private static String text(ReceivedMessage message) {
        return new String(message.body(), UTF_8);
    }

    /** One character for each message: {@code +} is consumed, {@code .} is left for the next call, and {@code -} is neither. */
    static String fates(List<ReceivedMessage> messages, CallResult result) {
        return messages.stream()
                .map(message -> result.of(message).isConsumed() ? "+" : result.isLeftForNextCall(message) ? "." : "-")
                .collect(Collectors.joining());
    }
}
