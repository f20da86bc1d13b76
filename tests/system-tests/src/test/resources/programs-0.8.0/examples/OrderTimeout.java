package io.triadmq.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.triadmq.client.Message;
import io.triadmq.client.StartPosition;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.jdbc.JdbcProducer;
import io.triadmq.client.jdbc.JdbcTransaction;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import javax.sql.DataSource;

/**
 * Store the order, and cancel it in 30 minutes unless it is paid. One database transaction inserts the order and sends its timeout,
 * a delayed message that is named after the order. The payment's transaction cancels that name.
 */
public final class OrderTimeout implements AutoCloseable {
    static final String TOPIC = "ExampleUnpaidOrders";
    private static final String GROUP = "example-order-timeouts";

    private final JdbcProducer shop;
    private final PushConsumer timeouts;

    /** @param onTimeout gets each order whose timeout has arrived */
    OrderTimeout(String nameServers, DataSource database, Consumer<String> onTimeout) throws SQLException {

        try (Connection connection = database.getConnection()) {
            update(connection, "CREATE TABLE orders (id VARCHAR(20) PRIMARY KEY, state VARCHAR(20))");
        }
        shop = JdbcProducer.builder("example-shop", database)
                .nameServers(nameServers)
                .outbox(Setup.outboxMode())
                .sendTimeout(Duration.ofSeconds(30))
                .build();
        timeouts = PushConsumer.builder(GROUP)
                .nameServers(nameServers)
                .subscribe(TOPIC, "*")
                .startPosition(StartPosition.first())
                .start(shop.once(GROUP, (message, tx) -> {
                    String order = new String(message.body(), UTF_8);
                    cancelIfUnpaid(tx.connection(), order);
                    onTimeout.accept(order);
                }));
    }

    public static void main(String[] arguments) throws SQLException, InterruptedException {
        Setup.prepare(TOPIC, 1, GROUP);
        DataSource database = new UrlDataSource("jdbc:h2:mem:shop;DB_CLOSE_DELAY=-1");
        CountDownLatch unpaid = new CountDownLatch(1);
        // Closing waits for the consumer's commit.
        try (OrderTimeout orders =
                new OrderTimeout(System.getenv("NAMESRV_ADDR"), database, order -> unpaid.countDown())) {
            try {
                orders.shop.run(tx -> {
                    orders.place(tx, "order-1", Duration.ofSeconds(2));
                    throw new IllegalStateException("out of stock");
                });
            } catch (IllegalStateException e) {
                System.out.println("order-1 is rolled back, and has no timeout");
            }
            orders.place("order-2", Duration.ofMinutes(30));
            orders.pay("order-2");
            orders.place("order-3", Duration.ofSeconds(2));
            Setup.await(unpaid);
        }
    }

    void place(String order, Duration timeToPay) throws SQLException {
        shop.run(tx -> place(tx, order, timeToPay));
    }

    private void place(JdbcTransaction tx, String order, Duration timeToPay) throws SQLException {
        update(tx.connection(), "INSERT INTO orders VALUES (?, 'unpaid')", order);
        tx.send(new Message(TOPIC, order.getBytes(UTF_8)).withName(order).withDelay(timeToPay));
    }

    void pay(String order) throws SQLException {
        shop.run(tx -> {
            if (update(tx.connection(), "UPDATE orders SET state = 'paid' WHERE id = ? AND state = 'unpaid'", order)
                    == 1) {
                tx.cancel(TOPIC, order);
                System.out.println(order + " is paid, and its timeout is removed");
            }
        });
    }

    /** The timeout can fire just before a payment stores its cancel, so the state decides. */
    private static void cancelIfUnpaid(Connection connection, String order) throws SQLException {
        int changed =
                update(connection, "UPDATE orders SET state = 'cancelled' WHERE id = ? AND state = 'unpaid'", order);
        System.out.println(order + (changed == 1 ? " is unpaid, and is cancelled" : " is paid, and stays"));
    }

    private static int update(Connection connection, String sql, String... values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setString(i + 1, values[i]);
            }
            return statement.executeUpdate();
        }
    }

    @Override
    public void close() {
        timeouts.close();
        shop.close();
    }
}
