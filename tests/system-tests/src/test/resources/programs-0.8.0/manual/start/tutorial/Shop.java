package manual.start.tutorial;

import io.triadmq.client.*;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.jdbc.*;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.h2.jdbcx.JdbcConnectionPool;

public final class Shop {
    public static void main(String[] arguments) throws Exception {
        var database = JdbcConnectionPool.create(
                "jdbc:h2:mem:shop;INIT=CREATE TABLE IF NOT EXISTS orders (id VARCHAR PRIMARY KEY, state VARCHAR)", "", "");
        var deadlines = new CountDownLatch(1);
        try (JdbcProducer shop = JdbcProducer.builder("shop", database).sendTimeout(Duration.ofSeconds(30)).build();
                PushConsumer consumer = PushConsumer.builder("deadlines")
                        .subscribe("PaymentDeadlines", "*")
                        .start(shop.once("deadlines", (message, tx) -> {
                            finish(tx, new String(message.body()), "cancelled");
                            deadlines.countDown();
                        }))) {
            shop.run(tx -> place(tx, "order-1"));
            shop.run(tx -> finish(tx, "order-1", "paid"));
            try {
                shop.run(tx -> {
                    place(tx, "order-2");
                    throw new IllegalStateException("order-2 is out of stock");
                });
            } catch (IllegalStateException e) {
                System.out.println(e.getMessage());
            }
            shop.run(tx -> place(tx, "order-3"));
            deadlines.await();
        }
    }

    static void place(JdbcTransaction tx, String id) throws SQLException {
        try (var insert = tx.connection().prepareStatement("INSERT INTO orders VALUES (?, 'placed')")) {
            insert.setString(1, id);
            insert.executeUpdate();
        }
        tx.send(new Message("Orders", "placed".getBytes()).withShardingKey(id));
        tx.send(new Message("PaymentDeadlines", id.getBytes()).withName(id).withDelay(Duration.ofSeconds(10)));
    }

    /** Pays or cancels an order, whichever comes first. */
    static void finish(JdbcTransaction tx, String id, String state) throws SQLException {
        try (var update = tx.connection().prepareStatement("UPDATE orders SET state = ? WHERE id = ? AND state = 'placed'")) {
            update.setString(1, state);
            update.setString(2, id);
            if (update.executeUpdate() == 1) {
                tx.send(new Message("Orders", state.getBytes()).withShardingKey(id));
                tx.cancel("PaymentDeadlines", id);
            }
        }
    }
}
