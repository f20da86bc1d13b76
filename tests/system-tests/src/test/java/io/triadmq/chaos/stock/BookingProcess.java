package io.triadmq.chaos.stock;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.zaxxer.hikari.HikariDataSource;
import io.triadmq.client.ConcurrentListener;
import io.triadmq.client.ReceivedMessage;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.consume.dedup.JdbcDedupStore;
import io.triadmq.client.consume.dedup.OnceListener;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcTransaction;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * An application that books messages with {@code once}, and relays the outbox of its producer group. It uses only the API
 * of release 0.6.0. It reads commands from its standard input, and answers each with one line.
 *
 * <pre>
 * book TOPIC FROM_OFFSET alone|batched   gives the listener the topic's messages, whether it has seen them or not
 * forget TOPIC MILLIS                    deletes the marks from before that time, as the hourly clean-up does
 * </pre>
 */
final class BookingProcess {
    static final String DONE = "done";

    private static final int BATCH_MESSAGES = 16;
    private static final int MAX_ATTEMPTS = 16;

    private BookingProcess() {}

    /** Takes the NameServers, the JDBC URL and the producer group. The consumer group has the topic's name. */
    public static void main(String[] arguments) throws Exception {
        try (HikariDataSource pool = pool(arguments[1]);
                Admin admin = new Admin(arguments[0], Duration.ofMinutes(1));
                JdbcProducer producer = JdbcProducer.builder(arguments[2], pool)
                        .nameServers(arguments[0])
                        .outbox(true)
                        .build()) {
            System.out.println(DONE);
            BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                String[] words = line.split(" ", -1);
                long number = Long.parseLong(words[2]);
                if (words[0].equals("forget")) {
                    new JdbcDedupStore(pool, "triad_consumed", words[1]).forget(Instant.ofEpochMilli(number));
                } else {
                    List<ReceivedMessage> messages = new ArrayList<>();
                    admin.messages().browse(words[1], 0, messages::add);
                    messages.removeIf(message -> message.queueOffset() < number);
                    OnceListener<JdbcTransaction> once =
                            producer.once(words[1], (message, tx) -> book(message, tx, arguments[2]));
                    boolean batched = words[3].equals("batched");
                    deliver(messages, batched ? once.batched() : once, batched ? BATCH_MESSAGES : 1);
                }
                System.out.println(DONE);
            }
        }
    }

    private static HikariDataSource pool(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(4);
        return pool;
    }

    private static void deliver(List<ReceivedMessage> messages, ConcurrentListener listener, int perCall)
            throws Exception {
        for (int from = 0; from < messages.size(); from += perCall) {
            List<ReceivedMessage> call = messages.subList(from, Math.min(messages.size(), from + perCall));
            for (int attempt = 1; !isConsumed(call, listener); attempt++) {
                if (attempt == MAX_ATTEMPTS) {
                    throw new IllegalStateException("a consumer would give up " + call);
                }
            }
        }
    }

    private static boolean isConsumed(List<ReceivedMessage> call, ConcurrentListener listener) throws Exception {
        try {
            ConcurrentListener.Result result = listener.consume(call);
            return call.stream().allMatch(message -> result.of(message).isConsumed());
        } catch (SQLException e) {
            System.err.println("retrying after " + e);
            return false;
        }
    }

    private static void book(ReceivedMessage message, JdbcTransaction tx, String booker) throws SQLException {
        try (PreparedStatement insert = tx.connection().prepareStatement("INSERT INTO booking VALUES (?, ?, ?)")) {
            insert.setString(1, message.topic());
            insert.setString(2, new String(message.body(), UTF_8).strip());
            insert.setString(3, booker);
            insert.executeUpdate();
        }
    }
}
