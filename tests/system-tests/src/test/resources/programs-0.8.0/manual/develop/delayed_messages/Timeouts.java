package manual.develop.delayed_messages;

import io.triadmq.client.*;
import io.triadmq.client.consume.PushConsumer;
import io.triadmq.client.jdbc.*;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.h2.jdbcx.JdbcConnectionPool;

public final class Timeouts {
    public static void main(String[] arguments) throws Exception {
        var database = JdbcConnectionPool.create(
                "jdbc:h2:mem:shop;INIT=CREATE TABLE IF NOT EXISTS orders (id VARCHAR PRIMARY KEY, state VARCHAR)", "", "");
        var expired = new CountDownLatch(1);
        try (JdbcProducer shop = JdbcProducer.builder("shop", database).sendTimeout(Duration.ofSeconds(30)).build()) {
            for (String id : new String[] {"order-1", "order-2"}) {
                shop.run(tx -> {
                    update(tx, "INSERT INTO orders VALUES (?, 'unpaid')", id);
                    tx.send(timeout(id, Duration.ofMinutes(30)));
                });
            }
            shop.run(tx -> {
                update(tx, "UPDATE orders SET state = 'paid' WHERE id = ?", "order-1");
                tx.cancel("Timeouts", "order-1");
            });
            shop.run(tx -> tx.send(timeout("order-2", Duration.ofSeconds(1)))); // replaces the first timeout

            try (PushConsumer consumer = PushConsumer.builder("timeouts")
                    .subscribe("Timeouts", "*")
                    .startPosition(StartPosition.first())
                    .start(shop.once("timeouts", (message, tx) -> {
                        String id = new String(message.body());
                        if (update(tx, "UPDATE orders SET state = 'expired' WHERE id = ? AND state = 'unpaid'", id)) {
                            System.out.println(id + " has expired");
                            expired.countDown();
                        }
                    }))) {
                expired.await();
            }
        }
    }

    static Message timeout(String id, Duration delay) {
        return new Message("Timeouts", id.getBytes()).withName(id).withDelay(delay);
    }

    static boolean update(JdbcTransaction tx, String sql, String id) throws SQLException {
        try (var statement = tx.connection().prepareStatement(sql)) {
            statement.setString(1, id);
            return statement.executeUpdate() == 1;
        }
    }
}
