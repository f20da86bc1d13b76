package io.triadmq.testkit.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.consume.dedup.JdbcDedupStore;
import io.triadmq.client.consume.dedup.MarkBatch;
import io.triadmq.client.consume.dedup.OnceListener;
import io.triadmq.client.internal.sql.Statements;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcTransaction;
import io.triadmq.database.ConnectionPool;
import io.triadmq.protocol.message.HostAddress;
import io.triadmq.protocol.message.MessageProperties;
import io.triadmq.protocol.message.MessageRecordBuilder;
import io.triadmq.protocol.message.PropertyName;
import io.triadmq.protocol.message.StoredMessage;
import java.net.InetAddress;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.transaction.annotation.Isolation;

/** Deduplication of different messages with one id, as RocketMQ's clients send them, on every database. */
abstract class ReusedIdContract extends JdbcFixture {
    private static final String ID = "7F00000100002A9F0000000000000001";

    private enum Way {
        ONCE,
        BATCHED,
        MARK_ONCE,
        MARK_ALL
    }

    @BeforeEach
    void createBookings() throws SQLException {
        update("CREATE TABLE IF NOT EXISTS booking (test VARCHAR(20), body VARCHAR(20))");
    }

    @Test
    void reusedId_appliesEachBodyOnce() throws Exception {
        OnceListener<JdbcTransaction> listener = once(producer);

        listener.consume(withOneId("a", "b", "a", "c"));
        listener.consume(withOneId("c", "b", "a"));

        expectBooked("a", "b", "c");
    }

    @Test
    void reusedIdInABatch_appliesEachBodyOnce_inOneTransaction() throws Exception {
        List<String> transactions = new ArrayList<>();
        OnceListener<JdbcTransaction> listener = producer.once(topic, (message, tx) -> {
                    transactions.add(tx.id());
                    book(message, tx.connection());
                })
                .batched(TIMEOUT);

        listener.consume(withOneId("a", "b", "a", "c"));
        assertEquals(1, transactions.stream().distinct().count());
        listener.consume(withOneId("c", "d", "a", "e"));

        expectBooked("a", "b", "c", "d", "e");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void marksThatABatchTakesBack_leaveTheirBodiesUnmarked(int kept) throws Exception {
        List<ReceivedMessage> input = withOneId("a", "b", "c");
        producer.run(tx -> {
            MarkBatch marks = tx.markAll(topic, input);
            for (int index = 0; index < kept; index++) {
                assertTrue(marks.isNew(index));
                book(input.get(index), tx.connection());
            }
            marks.keepFirst(kept);
        });

        once(producer).consume(withOneId("c", "b", "a"));

        expectBooked("a", "b", "c");
    }

    @Test
    void markOnce_tellsBodiesApart_withinATransactionAndAcrossThem() throws Exception {
        try (Connection connection = begin();
                JdbcTransaction tx = producer.joinManaged(connection)) {
            assertEquals(List.of(true, true, false), markEach(tx, "a", "b", "a"));
            tx.commit();
        }
        try (Connection connection = begin();
                JdbcTransaction tx = producer.joinManaged(connection)) {
            assertEquals(List.of(true, false, false, true, false), markEach(tx, "c", "a", "b", "d", "c"));
            tx.commit();
        }
        try (Connection connection = begin();
                JdbcTransaction tx = producer.join(connection)) {
            assertEquals(List.of(false, true), markEach(tx, "d", "e"));
            tx.commit();
        }
    }

    /** A consumer retries a call that the database refuses, so the test does too. */
    @ParameterizedTest
    @EnumSource(value = Isolation.class, mode = EnumSource.Mode.EXCLUDE, names = "DEFAULT")
    void bodiesThatArriveAtOnce_areEachAppliedOnce(Isolation level) throws Exception {
        int threads = 4;
        CyclicBarrier together = new CyclicBarrier(threads);
        List<String> expected = new ArrayList<>();
        try (ConnectionPool.Open database = ConnectionPool.HIKARI.open(url, threads + 2, level);
                JdbcProducer owner = builder(topic, database).build()) {
            for (int round = 0; round < 2 * Way.values().length; round++) {
                Way way = Way.values()[round / 2];
                List<ReceivedMessage> input = new ArrayList<>();
                for (String body : List.of("a", "b", "c")) {
                    input.add(received(ID + round, round + body));
                    expected.add(round + body);
                }
                inParallel(IntStream.range(0, threads)
                        .<Callable<Boolean>>mapToObj(thread -> () -> {
                            List<ReceivedMessage> own = List.of(input.get(thread % 3), input.get((thread + 1) % 3));
                            together.await();
                            await("a call that succeeds", () -> tryToApply(owner, database, way, own));
                            return true;
                        })
                        .toList());
            }
        }

        expectBooked(expected.toArray(String[]::new));
    }

    /** Otherwise a producer that always reuses one id would use up the attempts of its messages. */
    @ParameterizedTest
    @EnumSource(
            value = Isolation.class,
            names = {"READ_COMMITTED", "REPEATABLE_READ"})
    void laterBodies_neitherWaitForEachOtherNorFail(Isolation level) throws Exception {
        once(producer).consume(withOneId("a"));
        CyclicBarrier bothMarked = new CyclicBarrier(2);
        try (ConnectionPool.Open database = ConnectionPool.HIKARI.open(url, 4, level);
                JdbcProducer owner = builder(topic, database).build()) {
            OnceListener<JdbcTransaction> listener = owner.once(topic, (message, tx) -> {
                book(message, tx.connection());
                bothMarked.await();
            });

            inParallel(List.of(() -> listener.consume(withOneId("b")), () -> listener.consume(withOneId("c"))));
        }

        expectBooked("a", "b", "c");
    }

    @Test
    void producerThatComparesNoContent_goesByTheIdAlone() throws Exception {
        once(producer).consume(List.of(received(ID + "0", "a")));
        try (JdbcProducer owner = builder(topic, pool).compareContent(false).build()) {
            once(owner).consume(List.of(received(ID + "0", "b"), received(ID, "c"), received(ID, "d")));
            owner.run(tx -> assertEquals(List.of(false), markEach(tx, "e")));
        }

        expectBooked("a", "c");
    }

    @Test
    void messagesOfOwnProducers_takeOneRowEach() throws Exception {
        producer.run(tx -> {
            tx.send(message("a"));
            tx.send(message("b"));
        });
        await("the messages", () -> messages(topic).size() == 2);

        once(producer).consume(messages(topic));

        assertEquals(2, number("SELECT COUNT(*) FROM triad_consumed WHERE scope = ?", topic));
    }

    @Test
    void markOfTheIdAlone_matchesEveryBody() throws Exception {
        producer.run(tx -> assertTrue(tx.markOnce(topic, topic + ":" + ID)));

        once(producer).consume(withOneId("a", "b"));
        once(producer).batched().consume(List.of(received(ID, "c"), received(ID + "0", "d")));

        expectBooked("d");
    }

    @Test
    void cleanUp_keepsTheMarkOfAnIdAsLongAsThatOfItsLastBody() throws Exception {
        once(producer).consume(withOneId("a"));
        update("UPDATE triad_consumed SET marked_at = marked_at - ? WHERE scope = ?", days(10), topic);
        Instant beforeSecondBody = Instant.now();
        once(producer).consume(withOneId("b"));

        new JdbcDedupStore(pool, "triad_consumed", topic).forget(beforeSecondBody);

        producer.run(tx -> assertFalse(tx.markOnce(topic, topic + ":" + ID)));
        once(producer).consume(withOneId("b", "c"));
        expectBooked("a", "b", "c");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void interruptedCleanUp_neitherRepeatsNorHidesABody(boolean comparesContent) throws Exception {
        once(producer).consume(withOneId("a"));
        update("UPDATE triad_consumed SET marked_at = marked_at - ? WHERE scope = ?", days(10), topic);
        update("DELETE FROM triad_consumed WHERE scope = ? AND message_key = ?", topic, topic + ":" + ID);

        if (comparesContent) {
            once(producer).consume(withOneId("a", "b", "b"));
        } else {
            OnceListener.by(
                            message -> topic + ":" + message.msgId(),
                            producer.dedupStore(topic),
                            (message, tx) -> book(message, tx.connection()))
                    .consume(withOneId("b"));
            once(producer).consume(withOneId("b"));
        }

        expectBooked("a", "b");
    }

    @Test
    void storeOfTheApplication_tellsBodiesApartUnderAnyId() throws Exception {
        JdbcDedupStore store = new JdbcDedupStore(pool, "own_marks", topic);
        store.createTable();
        List<String> ids = List.of("1", "1 ", "12", "nul\0", "x".repeat(255), "x".repeat(254) + "y");
        List<ReceivedMessage> input = new ArrayList<>();
        List<String> expected = new ArrayList<>();
        for (int index = 0; index < ids.size(); index++) {
            for (String body : List.of(index + "a", index + "b")) {
                input.add(received(ids.get(index), body));
                expected.add(body);
            }
        }
        OnceListener<Connection> listener = OnceListener.byMessageId(store, this::book);

        listener.batched(TIMEOUT).consume(input);
        listener.consume(input);

        expectBooked(expected.toArray(String[]::new));
    }

    private boolean tryToApply(JdbcProducer owner, DataSource database, Way way, List<ReceivedMessage> input)
            throws Exception {
        try {
            switch (way) {
                case ONCE -> once(owner).consume(input);
                case BATCHED -> {
                    var result = once(owner).batched(TIMEOUT).consume(input);
                    return input.stream().allMatch(message -> result.of(message).isConsumed());
                }
                default -> applyInJoinedTransaction(owner, database, input, way == Way.MARK_ALL);
            }
            return true;
        } catch (SQLException refused) {
            return false;
        }
    }

    private void applyInJoinedTransaction(
            JdbcProducer owner, DataSource database, List<ReceivedMessage> input, boolean together)
            throws SQLException {
        try (Connection connection = database.getConnection()) {
            connection.setAutoCommit(false);
            try (JdbcTransaction tx = owner.join(connection)) {
                MarkBatch marks = together ? tx.markAll(topic, input) : null;
                for (int index = 0; index < input.size(); index++) {
                    if (marks != null ? marks.isNew(index) : tx.markOnce(topic, input.get(index))) {
                        book(input.get(index), connection);
                    }
                }
                tx.commit();
            } catch (SQLException e) {
                connection.rollback();
                throw e;
            }
        }
    }

    private List<Boolean> markEach(JdbcTransaction tx, String... bodies) throws SQLException {
        List<Boolean> results = new ArrayList<>();
        for (ReceivedMessage message : withOneId(bodies)) {
            results.add(tx.markOnce(topic, message));
        }
        return results;
    }

    private OnceListener<JdbcTransaction> once(JdbcProducer owner) {
        return owner.once(topic, (message, tx) -> book(message, tx.connection()));
    }

    private void book(ReceivedMessage message, Connection connection) throws SQLException {
        Statements.update(connection, "INSERT INTO booking VALUES (?, ?)", topic, new String(message.body(), UTF_8));
    }

    private void expectBooked(String... bodies) throws SQLException {
        assertEquals(bodies.length, number("SELECT COUNT(*) FROM booking WHERE test = ?", topic));
        for (String body : bodies) {
            assertEquals(1, number("SELECT COUNT(*) FROM booking WHERE test = ? AND body = ?", topic, body), body);
        }
    }

    private static long days(int count) {
        return Duration.ofDays(count).toMillis();
    }

    private List<ReceivedMessage> withOneId(String... bodies) {
        return Stream.of(bodies).map(body -> received(ID, body)).toList();
    }

    /** Returns a message as one of RocketMQ's clients sends it. */
    private ReceivedMessage received(String id, String body) {
        HostAddress host = HostAddress.of(InetAddress.getLoopbackAddress(), 1);
        byte[] record = new MessageRecordBuilder()
                .bornHost(host)
                .storeHost(host)
                .topic(topic.getBytes(UTF_8))
                .properties(MessageProperties.format(Map.of(PropertyName.UNIQ_KEY, id))
                        .getBytes(UTF_8))
                .body(body.getBytes(UTF_8))
                .build();
        return new ReceivedMessage(StoredMessage.decode(record, 0), new MessageQueue(topic, "broker-a", 0));
    }
}
